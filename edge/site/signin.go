package site

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
)

// NTLM and Negotiate sign in a connection, not a request: whoever uses that connection next is taken for the same
// person. So requests with them never use an origin's shared connections.

// signInSchemes are the schemes of Authorization that do so, in lower case.
var signInSchemes = []string{"ntlm", "negotiate", "nego2", "kerberos"}

// maxSignedIn is how many idle connections are kept for one visitor at one origin; HTTP/2 may need several.
const maxSignedIn = 6

// Caller is one visitor's connection to the edge, and owns the connections to origins that were signed in over it. The
// zero value has none. It is safe for concurrent use.
type Caller struct {
	// IsShared says that the connection is a proxy's, which sends the requests of many visitors over it. A connection
	// to an origin is then kept only from the origin's challenge to the visitor's response.
	IsShared bool

	mu         sync.Mutex
	transports map[signIn]*http.Transport
	isClosed   bool
}

// signIn says who has signed in where.
type signIn struct {
	origin *origin
	client netip.Addr
}

// isSignInScheme reports whether a word names one of signInSchemes.
func isSignInScheme(word string) bool {
	return slices.ContainsFunc(signInSchemes, func(scheme string) bool { return strings.EqualFold(scheme, word) })
}

// signsIn reports whether a request may sign its connection in.
func signsIn(request *http.Request) bool {
	for _, value := range request.Header["Authorization"] {
		words := strings.FieldsFunc(value, func(r rune) bool { return r <= ' ' || r == ',' })
		if slices.ContainsFunc(words, isSignInScheme) {
			return true
		}
	}
	return false
}

// isChallenge reports whether an answer continues a sign-in, which is therefore not complete.
func isChallenge(response *http.Response) bool {
	hasToken := func(value string) bool {
		scheme, token, _ := strings.Cut(value, " ")
		return isSignInScheme(scheme) && token != ""
	}
	return response.StatusCode == http.StatusUnauthorized &&
		slices.ContainsFunc(response.Header["Www-Authenticate"], hasToken)
}

// RoundTrip implements http.RoundTripper.
func (t *transfer) RoundTrip(request *http.Request) (*http.Response, error) {
	caller, who, isSigningIn := t.visit.Caller(), signIn{t.origin, t.passage.Client}, signsIn(request)
	if caller.IsShared && !isSigningIn {
		return t.origin.RoundTrip(request)
	}
	private := caller.take(who)
	if private == nil && !isSigningIn {
		return t.origin.RoundTrip(request)
	}
	if private == nil {
		private = t.origin.newTransport(maxSignedIn)
	}
	response, err := private.RoundTrip(request)
	if caller.IsShared && (err != nil || !isChallenge(response)) {
		private.CloseIdleConnections() // also this one, once its answer is read
	} else {
		caller.keep(who, private)
	}
	return response, err
}

// take returns the connections of a visitor who has begun to sign in; nil if there are none. On a shared connection
// only one request gets them.
func (c *Caller) take(who signIn) *http.Transport {
	c.mu.Lock()
	defer c.mu.Unlock()
	private := c.transports[who]
	if c.IsShared {
		delete(c.transports, who)
	}
	return private
}

// maxSignIns bounds the visitors and origins for which one connection to the edge keeps connections.
const maxSignIns = 64

// keep keeps connections for a visitor's next request.
func (c *Caller) keep(who signIn, private *http.Transport) {
	c.mu.Lock()
	defer c.mu.Unlock()
	before := c.transports[who]
	if before == private {
		return
	}
	if before != nil {
		before.CloseIdleConnections()
	}
	if c.isClosed {
		private.CloseIdleConnections()
		return
	}
	if c.transports == nil || len(c.transports) >= maxSignIns {
		c.forgetAll()
		c.transports = map[signIn]*http.Transport{}
	}
	c.transports[who] = private
}

// Close closes the connections to origins, those in use when their answers end.
func (c *Caller) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isClosed = true
	c.forgetAll()
}

func (c *Caller) forgetAll() {
	for _, private := range c.transports {
		private.CloseIdleConnections()
	}
	c.transports = nil
}
