package exchange

import (
	"errors"
	"slices"
	"strings"

	"suodi/control/feature/transfer/patterns"
	"suodi/control/protocol/link"
)

// nginxServer is what decides whether nginx gives a request to one of a file's servers.
type nginxServer struct {
	// hosts is shared by the servers of a file.
	hosts map[link.Domain]*nginxHost
	names map[link.Domain]bool

	isSecure, hasPort80, hasOtherPort bool
}

// nginxHost says that some server has a name.
type nginxHost struct {
	// isSecure says that one of them is for HTTPS.
	isSecure bool
}

// note takes a directive of the server.
func (s *nginxServer) note(words []string) {
	switch {
	case words[0] == "server_name":
		for _, name := range words[1:] {
			s.addName(canonical(link.Domain(strings.TrimPrefix(name, "."))))
		}
	case words[0] == "listen" && len(words) > 1:
		port := words[1][strings.LastIndexByte(words[1], ':')+1:]
		s.hasPort80 = s.hasPort80 || port == "80"
		s.hasOtherPort = s.hasOtherPort || port != "80"
		if !s.isSecure && (port == "443" || slices.Contains(words, "ssl")) {
			s.secure()
		}
	}
}

func (s *nginxServer) addName(name link.Domain) {
	s.names[name] = true
	if s.hosts[name] == nil {
		s.hosts[name] = &nginxHost{}
	}
	s.hosts[name].isSecure = s.hosts[name].isSecure || s.isSecure
}

func (s *nginxServer) secure() {
	s.isSecure = true
	for name := range s.names {
		s.hosts[name].isSecure = true
	}
}

var errOtherServer = errors.New("is in a server that nginx did not use for this site; " +
	"import it in a file of its own if it should apply")

// checkServes returns why the server did not answer a site's visitors, if another one of the file did.
func (s *nginxServer) checkServes(site link.Domain) error {
	own := s.hosts[site]
	switch {
	case own == nil:
		return nil
	case !s.names[site] && (own.isSecure || !s.isSecure):
		return errOtherServer
	case own.isSecure && s.hasPort80 && !s.hasOtherPort:
		return patterns.ErrOnlyHTTP
	}
	return nil
}

// checkServer refuses a redirect that would take the pages of a site from the server that had them, unless the options
// move its host there by name.
func (r *Reader) checkServer(record Record, host, domain link.Domain) error {
	if record.server == nil || !r.isSite(domain) {
		return nil
	}
	_, isNamed := r.options.Domains[canonical(host)]
	if isNamed || record.server.hosts[domain] == nil {
		return record.server.checkServes(canonical(host))
	}
	return record.server.checkServes(domain)
}
