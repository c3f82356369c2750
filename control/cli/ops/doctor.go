package ops

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/daemon"
	"suodi/control/cli/fleet"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
	"suodi/control/cluster"
	machine "suodi/control/cluster/doctor"
	"suodi/control/feature/domains/domaincheck"
	"suodi/control/protocol/link"
)

const (
	// patience is how long all checks may take.
	patience = 3 * time.Second
	// diskPatience is how long a disk may take for the writes that try it.
	diskPatience = 10 * time.Second
	here         = "this machine"
	// maxSkew is how far this machine's clock may be from the control node's.
	maxSkew = 3 * time.Second
	// domainsAtOnce is how many domains are checked at a time.
	domainsAtOnce = 50
)

// doctor collects findings.
type doctor struct {
	mu    sync.Mutex
	found []machine.Finding
}

// skip notes what could not be checked, which may hide a problem. explained is err as people read it.
func (d *doctor) skip(where string, err, explained error) {
	d.find(where, "this was not checked: "+explained.Error(), adviceFor(err))
}

// adviceFor returns what to do about an error that prevented a check.
func adviceFor(err error) string {
	switch {
	case errors.Is(err, fs.ErrPermission):
		return "run the command again as root"
	case errors.Is(err, fs.ErrNotExist):
		return "pass the node's data folder as --data"
	case errors.Is(err, client.ErrUnauthorized), errors.Is(err, client.ErrForbidden):
		return "run the command again with an admin's token, or as root on a control node's machine"
	default:
		return "run the command again once `suodi cluster status` shows no problems, or ask another node with --addr"
	}
}

func (d *doctor) find(where, what, mend string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.found = append(d.found, machine.Finding{Where: where, What: what, Mend: mend})
}

// DoctorCommand returns the command doctor.
func DoctorCommand(c *command.Line) *cobra.Command {
	data := ""
	cmd := c.Remote(&cobra.Command{
		Use: "doctor", Short: "Look for problems on this machine and in the cluster", Args: usage.Args(), ValidArgsFunction: cobra.NoFileCompletions,
		Long: `Look for problems on this machine and in the cluster: configuration files, the nodes' disks,
file descriptors, clocks and versions, firewalls between nodes, edges, io_uring, proxies that hide
visitors' addresses, certificates, and the domains' DNS. The command shows each problem and what to
do about it, and everything that it could not check within three seconds. It fails if there is
anything to show. Run it as root, because only root can read the services' files.`,
		Example: "  sudo suodi doctor\n  suodi doctor --data /var/lib/suodi",
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), patience)
			defer cancel()
			d := &doctor{found: []machine.Finding{}}
			var checks sync.WaitGroup
			checks.Go(func() {
				if err := daemon.CheckUsual(ctx, c); err != nil {
					d.find(here, err.Error(), "correct the file, then restart the service; `suodi config example` explains every key")
				}
			})
			checks.Go(func() {
				if answered := d.cluster(ctx, c); !answered || data != "" { // nodes that run examine their machines themselves
					d.machine(data)
				}
			})
			checks.Wait()
			slices.SortFunc(d.found, func(a, b machine.Finding) int { return strings.Compare(a.Where+a.What, b.Where+b.What) })
			err := error(nil)
			if c.JSON {
				err = c.WriteJSON(map[string]any{"findings": d.found})
			} else {
				for _, f := range d.found {
					c.Say("%s: %s\n  %s", f.Where, output.Printable(f.What), f.Mend)
				}
			}
			if err == nil && len(d.found) > 0 {
				return fmt.Errorf("%s to look at", output.Count(len(d.found), "thing"))
			}
			if !c.JSON {
				c.Say("no problems found")
			}
			return err
		},
	})
	cmd.Flags().StringVar(&data, "data", data, "data `folder` of this machine's node; its disk is checked (default: ./data, or the service's)")
	_ = cmd.MarkFlagDirname("data") // fails only for a flag that is not there
	return cmd
}

// machine checks what a node on this machine depends on.
func (d *doctor) machine(data string) {
	for _, usual := range []string{command.DefaultData, command.ServiceData} {
		if _, err := os.Stat(usual); data == "" && !errors.Is(err, fs.ErrNotExist) {
			data = usual
		}
	}
	if data == "" {
		return // it has no node
	}
	free, _, err := cluster.FreeSpace(data)
	if err != nil {
		d.skip(here, err, err)
		return
	}
	for _, problem := range append(machine.Examine(data, free, 0), tryDisk(data)...) {
		what, mend, _ := strings.Cut(problem, "; ")
		d.find(here, what, mend)
	}
}

// tryDisk is machine.TryDisk, but does not wait for a disk that hangs.
func tryDisk(data string) (problems []string) {
	tried := make(chan []string, 1)
	go func() { tried <- machine.TryDisk(data) }() // ends at the latest with the program
	select {
	case problems = <-tried:
		return problems
	case <-time.After(diskPatience):
		return []string{fmt.Sprintf("the disk holding %s has not completed a few small writes after %s; see /manual/disks#a-disk-that-hangs on any control node", data, diskPatience)}
	}
}

// cluster checks what the control plane knows of itself, its edges and domains, and reports whether it answers.
func (d *doctor) cluster(ctx context.Context, c *command.Line) (answered bool) {
	s, err := c.Connect()
	if err != nil {
		d.find("control plane", err.Error(), "`suodi fleet --help` explains how to connect to one and authenticate")
		return false
	}
	is, got, err := s.GetCluster(ctx)
	if err != nil {
		d.find("control plane", s.Explain(err).Error(), "if it should run here, see its log: journalctl -u suodi")
		return false
	}
	if at, err := http.ParseTime(got.Header.Get("Date")); err == nil {
		if skew := time.Since(at); skew > maxSkew || skew < -maxSkew {
			d.find("clocks", fmt.Sprintf("node %s's clock differs from this machine's by %s", is.Node, skew.Abs().Round(time.Second)), "synchronize the clocks of all machines (NTP)")
		}
	}
	for _, hint := range is.Hints {
		d.find("cluster", hint, "see `suodi cluster status` for details")
	}
	if edges, _, err := s.ListFleet(ctx); err != nil {
		d.skip("edges", err, s.Explain(err))
	} else {
		for _, f := range fleet.Problems(edges) {
			d.find(f.Where, f.What, f.Mend)
		}
	}
	domains, _, err := s.ListDomains(ctx)
	if err != nil {
		d.skip("domains", err, s.Explain(err))
		return true
	}
	var checks sync.WaitGroup
	slots := make(chan struct{}, domainsAtOnce)
	for _, domain := range domains.Domains {
		checks.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			checked, _, err := s.CheckDomain(ctx, client.CheckDomainRequest{Domain: link.Domain(domain.Name)})
			if err != nil {
				d.find("domain "+domain.Name, "this was not checked: "+s.Explain(err).Error(), "run `suodi domain check "+domain.Name+"`, which waits longer")
				return
			}
			for _, one := range checked.Checks {
				if one.Result == domaincheck.Lacking {
					d.find("domain "+domain.Name, one.Name+": "+one.Detail, "run `suodi domain check "+domain.Name+"` to check again")
				}
			}
		})
	}
	checks.Wait()
	return true
}
