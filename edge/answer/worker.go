package answer

import (
	"bytes"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/explain"
)

// A worker is this package in somebody else's runtime. It gets its data from native edges, and hands on to them the
// visits that need a secret or shared state.

// PathWorkers begins the paths at which workers ask.
const PathWorkers = "/.worker/"

// Supply serves workers.
type Supply interface {
	// Serve answers a request below PathWorkers, unless it does not claim to be a worker's. It may wait. The connection
	// isPrivate if nobody else can read it.
	Serve(request *Request, response *Response, isPrivate bool) (isServed bool)
}

// supplies has a worker's own request answered.
func (a *Answerer) supplies(request *Request, response *Response) bool {
	if a.config.Supply == nil || request.IsOfWorker || !bytes.HasPrefix(request.Target, []byte(PathWorkers)) {
		return false
	}
	isPrivate := request.TLS || request.Peer.IsLoopback()
	if scheme := request.header("X-Forwarded-Proto"); scheme != nil && a.config.trusts(request.Peer) {
		isPrivate = bytes.EqualFold(scheme, []byte("https"))
	}
	response.reset()
	return a.config.Supply.Serve(request, response, isPrivate)
}

// Header returns the first value of a header, whose name may be in any case; nil if there is none.
func (r *Request) Header(name string) []byte { return r.header(name) }

// SetBody makes the response one with a status and a body, which no cache keeps.
func (r *Response) SetBody(status int, contentType string, body []byte) {
	r.reset()
	r.Status = status
	r.add(fieldCacheControl, cacheNever)
	r.setBody(contentType, body)
}

// NeedsFleet reports whether a request needs one of the fleet's secrets or its shared state, whichever link it is for.
func (r *Request) NeedsFleet() bool {
	path, query := cutAt(r.Target, '?')
	if string(path) == pathSale || bytes.HasPrefix(path, []byte(pathChallenge)) || r.header(explain.Header) != nil {
		return true
	}
	for p := parametersOf(bytes.TrimPrefix(query, []byte{'?'})); p.next(); {
		if string(p.name()) == clicks.OwnParameter {
			return true
		}
	}
	return false
}

// HostName returns a Host header as the name of a domain, or "" if it is not valid.
func HostName(header []byte) string {
	var room [maxHost]byte
	host, _ := normalizeHost(room[:], header)
	return string(host)
}

// DomainOf returns the name of the domain that answers a host.
func (r *Routing) DomainOf(host string) string { return string(r.domainOf([]byte(host)).name) }

// HTTPSUntil returns that of a domain, as in Domain.
func (r *Routing) HTTPSUntil(name string) int64 { return r.domainOf([]byte(name)).httpsUntil }
