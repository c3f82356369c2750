package fleet

import (
	"runtime"
	"strings"

	"suodi/control/cli/output"
	"suodi/control/client"
	"suodi/control/cluster/doctor"
)

// Problems lists what needs attention in a fleet.
func Problems(fleet *client.Fleet) (found []doctor.Finding) {
	find := func(where, what, mend string) {
		found = append(found, doctor.Finding{Where: where, What: what, Mend: mend})
	}
	if len(fleet.SilentNodes) > 0 {
		find("edges", unlisted(fleet), "see `suodi cluster status`")
	} else if len(fleet.Edges) == 0 {
		find("edges", "no edge is connected", "start suodi-edge with --upstream; its log says why it cannot connect")
	}
	versions, slower := map[string]bool{}, []string{}
	for i := range fleet.Edges {
		e := &fleet.Edges[i]
		versions[e.Version] = true
		if !e.IoUring && runtime.GOOS == "linux" {
			slower = append(slower, e.ID)
		}
		where := "edge " + e.ID
		switch {
		case e.Stale:
			find(where, "it may be out of date", "see its log; it may have lost its connection to the control nodes")
		case e.Duplicate:
			find(where, "another edge has the same id", "give one of them a different --id")
		case e.LastError != "":
			find(where, e.LastError, "see its log")
		}
	}
	for _, server := range OriginServers(fleet) {
		if server.IsFailing() {
			find("origin "+server.URL+" of "+server.Site, server.state(),
				"mend it, or take it out with `suodi domain set`; edges try it again by themselves")
		}
	}
	if len(slower) > 0 {
		find("edges", "io_uring is not available, so each visit takes more CPU time: "+strings.Join(slower, ", "),
			"their logs say why; it requires Linux 5.19, `sysctl kernel.io_uring_disabled=0` and, in a container, a security profile that allows it")
	}
	if len(versions) > 1 {
		find("edges", "they run different versions", "upgrade them to the same version; `suodi fleet` shows which one each edge runs")
	}
	for _, e := range fleet.Lost {
		find("edge "+e.ID, "it disappeared at "+output.Time(e.Since), "bring it back, or remove it from the list with `suodi fleet remove "+e.ID+"`")
	}
	for i := range fleet.Certificates {
		cert := &fleet.Certificates[i]
		find("certificate "+cert.Name, cert.State, "`suodi certificate show "+cert.Name+"` says what to do")
	}
	return found
}

// unlisted says which control nodes' edges a fleet lacks.
func unlisted(fleet *client.Fleet) string {
	nodes := output.Printable(strings.Join(fleet.SilentNodes, ", "))
	return "edges that follow " + nodes + " are not listed, because there was no response from there"
}
