package fleet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/client"
)

// OriginServer is a server of a site, as all edges find it.
type OriginServer struct {
	Site string // the domain, and the path if the server is only for one
	URL  string

	working, failing []string  // ids of edges
	since            time.Time // when the first of them left it out
	failure          string    // by that one
}

// OriginServers returns the servers that edges report, sorted by site.
func OriginServers(fleet *client.Fleet) (servers []*OriginServer) {
	known := map[[2]string]*OriginServer{}
	for i := range fleet.Edges {
		for _, report := range fleet.Edges[i].OriginServers {
			key := [2]string{report.Domain + report.Path, report.URL}
			if known[key] == nil {
				known[key] = &OriginServer{Site: key[0], URL: key[1]}
				servers = append(servers, known[key])
			}
			known[key].note(fleet.Edges[i].ID, report)
		}
	}
	slices.SortFunc(servers, func(a, b *OriginServer) int {
		return cmp.Or(strings.Compare(a.Site, b.Site), strings.Compare(a.URL, b.URL))
	})
	return servers
}

func (s *OriginServer) note(edge string, report client.OriginServer) {
	if report.FailingSince == nil {
		s.working = append(s.working, edge)
		return
	}
	if !s.IsFailing() || report.FailingSince.Before(s.since) {
		s.since, s.failure = *report.FailingSince, report.Failure
	}
	s.failing = append(s.failing, edge)
}

// IsFailing reports whether any edge leaves the server out.
func (s *OriginServer) IsFailing() bool { return len(s.failing) > 0 }

func (s *OriginServer) state() string {
	if !s.IsFailing() {
		return "ok"
	}
	var where string
	if len(s.working) > 0 { // The fault may be on the way from there.
		where = " for " + strings.Join(s.failing, ", ")
	}
	return fmt.Sprintf("FAILING%s since %s: %s", where, output.Time(s.since), s.failure)
}

func showOrigins(c *command.Line, fleet *client.Fleet) error {
	var rows [][]string
	for _, server := range OriginServers(fleet) {
		rows = append(rows, []string{server.Site, server.URL, server.state()})
	}
	if len(rows) == 0 {
		return nil
	}
	if _, err := fmt.Fprintln(c.Stdout); err != nil {
		return err
	}
	return c.Table("SITE", "SERVER", "STATE").Write(rows)
}
