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

// privateConnections are those of one visitor. They keep the visitor with their server.
type privateConnections struct {
	server *server
	idle   idleList
}

func newPrivateConnections(s *server) *privateConnections {
	return &privateConnections{server: s, idle: idleList{most: maxSignedIn, shares: s.idle.shares}}
}

// close closes the connections, those in use when their answers end. They may be nil.
func (p *privateConnections) close() {
	if p != nil {
		p.idle.close()
	}
}

// Caller is one visitor's connection to the edge, and owns the connections to origins that were signed in over it. The
// zero value has none. It is safe for concurrent use.
type Caller struct {
	// IsShared says that the connection is a proxy's, which sends the requests of many visitors over it. A connection
	// to an origin is then kept only from the origin's challenge to the visitor's response.
	IsShared bool

	mu       sync.Mutex
	signedIn map[signIn]*privateConnections
	isClosed bool
}

// signIn says who has signed in where.
type signIn struct {
	pool   *poolState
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

// sendAs sends the request of the trip over the connections that its visitor may use.
func (t *trip) sendAs(caller *Caller, client netip.Addr, request *http.Request) (*http.Response, error) {
	who, isSigningIn := signIn{t.pool.poolState, client}, signsIn(request)
	if isSigningIn || !caller.IsShared {
		t.private = caller.take(who)
	}
	t.isPrivate = isSigningIn || t.private != nil
	response, err := t.send(request)
	switch {
	case t.private == nil:
	case caller.IsShared && (err != nil || !isChallenge(response)):
		t.private.close()
	default:
		caller.keep(who, t.private)
	}
	return response, err
}

// take returns the connections of a visitor who has begun to sign in; nil if there are none. On a shared connection
// only one request gets them.
func (c *Caller) take(who signIn) *privateConnections {
	c.mu.Lock()
	defer c.mu.Unlock()
	private := c.signedIn[who]
	if c.IsShared {
		delete(c.signedIn, who)
	}
	return private
}

// maxSignIns bounds the visitors and origins for which one connection to the edge keeps connections.
const maxSignIns = 64

// keep keeps connections for a visitor's next request.
func (c *Caller) keep(who signIn, private *privateConnections) {
	c.mu.Lock()
	defer c.mu.Unlock()
	before := c.signedIn[who]
	if before == private || !private.idle.isOpen() {
		return
	}
	before.close()
	if c.isClosed {
		private.close()
		return
	}
	if c.signedIn == nil || len(c.signedIn) >= maxSignIns {
		c.forgetAll()
		c.signedIn = map[signIn]*privateConnections{}
	}
	c.signedIn[who] = private
}

// Close closes the connections to origins, those in use when their answers end.
func (c *Caller) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.isClosed = true
	c.forgetAll()
}

func (c *Caller) forgetAll() {
	for _, private := range c.signedIn {
		private.close()
	}
	c.signedIn = nil
}
