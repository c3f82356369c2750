package domains

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// poolFlags are the flags of domain set for the servers of a site and of its paths.
type poolFlags struct{ servers, forPaths, hosts, healthPaths []string }

func (f *poolFlags) register(c *command.Line, cmd *cobra.Command) {
	add := func(values *[]string, flag, field, text string) {
		cmd.Flags().StringArrayVar(values, flag, nil, text)
		c.Labels["body."+field] = "--" + flag
		usage.Complete(cmd, flag, cobra.NoFileCompletions)
	}
	add(&f.servers, "origin", "origin",
		"`URL` of the site's server, which gets every request that no link or rule answers; "+
			"repeat it to name all servers; empty: none")
	add(&f.forPaths, "origin-for", "origin_paths",
		"a server for a path and everything below it, as `/PATH=URL`; repeat it to name all of the path's servers; "+
			"/PATH= removes a path, and '' all")
	add(&f.hosts, "origin-host", "origin_host",
		"`name` that the servers get as Host, or /PATH=NAME for those of a path; empty: the visitor's")
	add(&f.healthPaths, "origin-health", "origin_health",
		"`path` at which edges ask the servers whether they work, or /PATH=/HEALTH for those of a path; empty: none")
	c.Labels["body.origins"] = "--origin"
}

func (f *poolFlags) areGiven() bool {
	return len(f.servers)+len(f.forPaths)+len(f.hosts)+len(f.healthPaths) > 0
}

// read adds the flags that were given to the fields of a domain. Paths that they do not name stay as they are.
func (f *poolFlags) read(current *client.Domain, fields map[string]any) error {
	f.readServers(current, fields)
	paths, err := changePaths(current.OriginPaths, f.forPaths)
	if err != nil {
		return err
	}
	settings := []struct {
		flag   string
		values []string
		ofPath func(*client.OriginPath) *string
	}{
		{"origin-host", f.hosts, func(p *client.OriginPath) *string { return &p.Host }},
		{"origin-health", f.healthPaths, func(p *client.OriginPath) *string { return &p.Health }},
	}
	for _, setting := range settings {
		for _, given := range setting.values {
			path, value, isForPath := cutPath(given)
			if !isForPath {
				fields[fieldOf(setting.flag)] = given
				continue
			}
			at := indexOfPath(paths, path)
			if at < 0 {
				return fmt.Errorf("--%s: %s has no servers of its own; add one with --origin-for", setting.flag, path)
			}
			*setting.ofPath(&paths[at]) = value
		}
	}
	if len(paths)+len(current.OriginPaths) > 0 {
		fields["origin_paths"] = paths
	}
	return nil
}

func (f *poolFlags) readServers(current *client.Domain, fields map[string]any) {
	if len(f.servers) == 0 {
		return
	}
	servers := slices.DeleteFunc(slices.Clone(f.servers), func(server string) bool { return server == "" })
	fields["origin"] = ""
	if len(servers) > 0 {
		fields["origin"] = servers[0]
	}
	if len(servers) > 1 || len(current.Origins) > 0 { // An older control plane does not know the field.
		fields["origins"] = servers
	}
}

// changePaths applies the values of --origin-for.
func changePaths(had []client.OriginPath, values []string) ([]client.OriginPath, error) {
	paths := append([]client.OriginPath{}, had...)
	isRenewed := map[string]bool{}
	for _, given := range values {
		if given == "" {
			paths = paths[:0]
			continue
		}
		path, server, isForPath := cutPath(given)
		if !isForPath {
			return nil, fmt.Errorf("--origin-for: write %q like /blog=http://10.0.0.7:8080", given)
		}
		at := indexOfPath(paths, path)
		if at < 0 {
			at = len(paths)
			paths = append(paths, client.OriginPath{Path: path})
		}
		if !isRenewed[paths[at].Path] {
			isRenewed[paths[at].Path] = true
			paths[at].Origins = nil
		}
		if server != "" {
			paths[at].Origins = append(paths[at].Origins, server)
		}
	}
	return slices.DeleteFunc(paths, func(p client.OriginPath) bool { return len(p.Origins) == 0 }), nil
}

// cutPath reads /PATH=VALUE. An equals sign in a query is not that one.
func cutPath(text string) (path, value string, found bool) {
	path, value, found = strings.Cut(text, "=")
	return path, value, found && strings.HasPrefix(path, "/") && !strings.Contains(path, "?")
}

// indexOfPath finds a path however it is spelled.
func indexOfPath(paths []client.OriginPath, path string) int {
	canonical := func(path string) string {
		if decoded, err := url.PathUnescape(path); err == nil {
			path = decoded
		}
		return strings.TrimSuffix(path, "/")
	}
	return slices.IndexFunc(paths, func(p client.OriginPath) bool { return canonical(p.Path) == canonical(path) })
}

// poolPairs returns what domain show says about the servers of a site.
func poolPairs(d *client.Domain) (pairs [][2]string) {
	whole := client.OriginPath{Origins: d.Origins, Host: d.OriginHost, Health: d.OriginHealth}
	if len(whole.Origins) == 0 { // An older control plane knows only one.
		whole.Origins = []string{d.Origin}
	}
	for _, pool := range append([]client.OriginPath{whole}, d.OriginPaths...) {
		var suffix string
		if pool.Path != "" {
			suffix = " for " + pool.Path
		}
		pairs = append(pairs,
			[2]string{"origin" + suffix, strings.Join(pool.Origins, ", ")},
			[2]string{"origin host" + suffix, pool.Host},
			[2]string{"origin health" + suffix, pool.Health},
		)
	}
	return pairs
}
