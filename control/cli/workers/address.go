package workers

import (
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

var hostName = regexp.MustCompile(`^[\w.-]+$`)

// isHost reports whether a text is an ASCII name, or an IP address without a zone.
func isHost(text string) bool {
	ip, err := netip.ParseAddr(text)
	return hostName.MatchString(text) || err == nil && ip.Zone() == ""
}

func isPort(text string) bool {
	_, err := strconv.ParseUint(text, 10, 16)
	return err == nil
}

// parseEdge returns the URL of an edge as a worker gets it: scheme, host and port.
func parseEdge(text string) (string, error) {
	u, err := url.Parse(text)
	if err != nil || !isOrigin(u) {
		return "", usage.New(fmt.Sprintf("--edge: %q is not the URL of an edge; "+
			"give one without a path, such as https://edge.example.com", text))
	}
	if command.InClear(u) {
		return "", usage.New(fmt.Sprintf("--edge: %q would send the token over the network unencrypted; "+
			"use https:// instead", text))
	}
	return u.Scheme + "://" + u.Host, nil
}

// isOrigin reports whether a URL names a web server and nothing else.
func isOrigin(u *url.URL) bool {
	isWeb := u.Scheme == "http" || u.Scheme == "https"
	hasMore := u.User != nil || strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != ""
	return isWeb && !hasMore && isHost(u.Hostname()) && (u.Port() == "" || isPort(u.Port()))
}

func checkListen(address string) error {
	host, port, err := net.SplitHostPort(address)
	if err != nil || !isHost(host) || !isPort(port) {
		return usage.New(fmt.Sprintf("--listen: %q is not a host and a port, such as %s", address, defaultListen))
	}
	return nil
}

// localEdge returns the URL of the edge on this machine, as `suodi dev` has one; empty: no domain names it. Other base
// URLs are of no use: their names are those that the worker takes over.
func localEdge(domains []client.Domain) (found string) {
	for i := range domains {
		base, err := url.Parse(domains[i].BaseURL)
		if err != nil || !isOrigin(base) || !command.IsLoopback(base.Hostname()) {
			continue
		}
		if found == "" || domains[i].Default {
			found = base.Scheme + "://" + base.Host
		}
	}
	return found
}

// isLocal reports whether only this machine can reach an edge's URL.
func isLocal(edge string) bool {
	u, err := url.Parse(edge)
	return err == nil && command.IsLoopback(u.Hostname())
}
