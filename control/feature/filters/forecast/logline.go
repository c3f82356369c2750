package forecast

import (
	"bytes"
	"slices"

	"suodi/control/feature/filters/model"
	"suodi/control/lib/accesslog"
	"suodi/control/protocol/link"
	"suodi/wasm/abi"
)

// lineRequests makes requests of the lines of a log.
type lineRequests struct {
	*Replay
	needs        abi.Facts
	open, closed link.Record

	// These belong to the line at hand, and are used again for the next.
	request model.Request
	geo     model.Geo
	host    []byte // in lower case, without a port; empty: nobody has named one

	lacksHost, lacksAddress bool
}

func newLineRequests(replay *Replay, manifests []abi.Manifest) *lineRequests {
	l := &lineRequests{
		Replay: replay, open: model.PlainLink(link.StateActive), closed: model.PlainLink(link.StatePaused),
	}
	for _, manifest := range manifests {
		l.needs |= manifest.Facts()
		if manifest.Name == "" { // A module without a manifest gets these.
			l.needs |= abi.AllFacts
		}
	}
	l.request.TLS = true
	if replay.KeepsHosts {
		l.request.Amend = func(facts *abi.Visit) { facts.Host = l.host }
	}
	return l
}

var (
	nameOfUserAgent = []byte("User-Agent")
	nameOfReferrer  = []byte("Referer")
	anyHost         = []byte(model.AnyHost)
)

// of returns the request of a line, which is valid as long as the line and until the next call.
func (l *lineRequests) of(line *accesslog.Line) *model.Request {
	request := &l.request
	request.Method, request.Target, request.Address, request.Time = line.Method, line.Target, line.Address, line.Time
	request.Headers = append(request.Headers[:0],
		model.Header{Name: nameOfUserAgent, Value: line.UserAgent},
		model.Header{Name: nameOfReferrer, Value: line.Referrer})
	l.setHost(line)
	if l.needs&(abi.FactCountry|abi.FactASN) != 0 {
		found := l.Countries.Lookup(line.Address.As16())
		l.geo = model.Geo{Country: found.Country, Region: found.Region, ASN: found.ASN}
		request.Geo = &l.geo
	}
	isOriginsPage := l.isOriginsPage(line)
	request.IsMissing = !isOriginsPage || line.Status == statusNotFound || line.Status == statusGone
	request.Link = nil
	if !l.Setup.HasLinks() && !isOriginsPage {
		request.Link = l.linkOf(line)
	}
	l.lacksAddress = l.lacksAddress || !line.Address.IsValid() || line.Format == accesslog.Edge
	return request
}

func (l *lineRequests) setHost(line *accesslog.Line) {
	l.host = append(l.host[:0], line.Host...)
	if len(l.host) == 0 {
		l.host = append(l.host, l.Host...)
		l.lacksHost = true
	}
	if colon := bytes.LastIndexByte(l.host, ':'); colon > bytes.LastIndexByte(l.host, ']') {
		l.host = l.host[:colon]
	}
	if slices.ContainsFunc(l.host, func(c byte) bool { return 'A' <= c && c <= 'Z' }) {
		l.host = bytes.ToLower(l.host)
	}
	l.request.Host = l.host
	if len(l.host) == 0 {
		l.request.Host = anyHost
	}
}

const (
	statusNotFound = 404
	statusGone     = 410
)

// isOriginsPage reports whether a site's origin has answered a request. Other servers' logs do not say, but a link
// would have redirected it.
func (l *lineRequests) isOriginsPage(line *accesslog.Line) bool {
	if line.Format == accesslog.Edge {
		return model.Outcome(line.Answer) == model.Passed
	}
	isRedirect := line.Status/100 == 3 && line.Status != 304
	return !isRedirect && (l.Sites[string(l.host)] || l.Setup.HasLinks())
}

// linkOf returns the link that a request has found as far as its line says, or nil.
func (l *lineRequests) linkOf(line *accesslog.Line) link.Record {
	switch model.Outcome(line.Answer) {
	case model.NotFound, model.Root, model.Reserved, model.BadRequest:
		return nil
	case model.Paused, model.Banned, model.Expired, model.Countdown, model.ToHTTPS, model.Moved:
		// No filter sees these.
		return l.closed
	}
	if line.Format != accesslog.Edge && line.Status == statusNotFound {
		return nil
	}
	return l.open
}

// lacking names what some versions read, and the log has not told.
func (l *lineRequests) lacking(manifests []abi.Manifest) []string {
	absent := abi.FactLanguage | abi.FactRequestedWith
	if !l.Setup.HasLinks() {
		absent |= abi.FactLink | abi.FactLabels
	}
	if l.lacksHost {
		absent |= abi.FactHost
	}
	if l.lacksAddress {
		absent |= abi.FactIP | abi.FactVisitor | abi.FactHash
	}
	unknown, _ := abi.FactsNamed(l.Countries.Unknown())
	names := (l.needs & (absent | unknown)).Names()
	for _, manifest := range manifests {
		names = withUnrecorded(names, manifest.Asked())
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == abi.AskMethod }) // Each line has it.
}
