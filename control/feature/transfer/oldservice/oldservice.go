// Package oldservice says which addresses people may name as the service that their imported links come from. A node
// requests every link there, so nobody must reach hosts of the node's own network that way: the node's transport
// refuses private addresses, and this package everything that looks like an address, has a port of its own, or is the
// cluster itself. It knows no HTTP server.
package oldservice

import (
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// hostName matches hosts that are names: no top-level domain begins with a digit, while every
// notation of an address ends in a number or a bracket.
var hostName = regexp.MustCompile(`(^|\.)[a-z][a-z0-9-]*$`)

// usualPorts has the schemes that are allowed.
var usualPorts = map[string]string{"http": "80", "https": "443"}

// Error refuses an address.
type Error struct{ Reason string }

func (e *Error) Error() string { return e.Reason }

// Parse returns the address of a service in canonical form, or an Error.
func Parse(r raftstore.Reader, view *catalog.View, text string) (*url.URL, error) {
	address := plainAddress(text)
	if address == nil {
		return nil, &Error{
			Reason: "compare " + strconv.Quote(text) + " must be an address like https://bit.ly, with a host name and no port",
		}
	}
	certificate, err := state.GetCertificate(r, address.Host)
	if err != nil {
		return nil, err
	}
	_, servesLinks := view.Domains[link.Domain(address.Host)]
	servesConsole := certificate != nil && certificate.GetConsole()
	if servesLinks || servesConsole {
		return nil, &Error{
			Reason: "compare " + strconv.Quote(text) + " is on one of your own domains, which edges serve; `suodi import verify` can compare with any address",
		}
	}
	return address, nil
}

// plainAddress returns a URL of the web that has a host's name and at most a path; nil: the text is something else.
func plainAddress(text string) *url.URL {
	parsed, err := url.Parse(strings.TrimSpace(text))
	if err != nil || parsed.User != nil || parsed.RawQuery != "" || parsed.Fragment != "" {
		return nil
	}
	usualPort, isWeb := usualPorts[parsed.Scheme]
	if !isWeb || parsed.Port() != "" && parsed.Port() != usualPort {
		return nil
	}
	host, err := link.ParseDomain(parsed.Hostname())
	if err != nil || !hostName.MatchString(string(host)) {
		return nil
	}
	return &url.URL{Scheme: parsed.Scheme, Host: string(host), Path: parsed.Path}
}
