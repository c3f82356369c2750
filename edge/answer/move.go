package answer

import "bytes"

// move is where all paths of a domain lead.
type move struct {
	url  []byte // a scheme and a host
	host string
}

// moveTo returns nil for an empty URL.
func moveTo(url []byte) *move {
	_, host, found := bytes.Cut(url, []byte("://"))
	if !found {
		return nil
	}
	return &move{url: url, host: HostName(host)}
}

// hasMoved reports whether a request is to follow its domain to another host.
func (v *visit) hasMoved(host []byte) bool {
	if string(host) == v.domain.movedTo.host { // That host is not registered, and the default domain answers for it.
		return false
	}
	_, isPending := v.challengeProof(v.request.Target)
	return !isPending
}

// takesAnyMethod reports whether the domain of the request has an answer for every method.
func (v *visit) takesAnyMethod() bool {
	return v.routing != nil && v.routing.domainOf([]byte(HostName(v.request.Host))).movedTo != nil ||
		v.routing.IsSite(v.request.Host)
}
