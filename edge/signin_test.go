package edge_test

import (
	"io"
	"net/http"
	"sync"
	"testing"

	"suodi/edge"
)

// signingIn is an origin that signs connections in, as NTLM and Negotiate do.
type signingIn struct {
	states sync.Map // by a connection's address: "challenged" or "signed in"
}

func (o *signingIn) serve(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	state, _ := o.states.Load(r.RemoteAddr)
	switch said := r.Header.Get("Authorization"); {
	case state == "signed in":
	case said == "NTLM hello":
		o.states.Store(r.RemoteAddr, "challenged")
		w.Header().Set("Www-Authenticate", "NTLM challenge")
		w.WriteHeader(http.StatusUnauthorized)
	case said == "NTLM mara" && state == "challenged", said == "negotiate ticket":
		o.states.Store(r.RemoteAddr, "signed in")
	default:
		w.Header().Set("Www-Authenticate", "NTLM")
		w.WriteHeader(http.StatusUnauthorized)
	}
}

// signIn sends the messages of a sign-in, and returns the last status.
func (b browser) signIn(t *testing.T, method string, messages []string) (status int) {
	t.Helper()
	for _, message := range messages {
		status = b.do(t, method, "/me", "", "Authorization: "+message).status
	}
	return status
}

// expectSignedOut checks both ways to the origin.
func (b browser) expectSignedOut(t *testing.T) {
	t.Helper()
	for _, method := range []string{http.MethodGet, http.MethodPost} {
		if status := b.do(t, method, "/me", "").status; status != http.StatusUnauthorized {
			t.Errorf("a %s without credentials gets %d", method, status)
		}
	}
}

var signIns = [][]string{{"NTLM hello", "NTLM mara"}, {"negotiate ticket"}}

func TestClusterSignedInConnectionServesOneVisitor(t *testing.T) {
	server := openInFront(t, openSite, startOrigin(t, new(signingIn).serve))
	for _, protocol := range []string{"HTTP", "HTTPS", "HTTP2"} {
		for _, method := range []string{http.MethodGet, http.MethodPost} {
			for _, messages := range signIns {
				mara := newBrowser(t, server, protocol)
				if status := mara.signIn(t, method, messages); status != http.StatusOK {
					t.Errorf("%s, %s, %q: the sign-in ends with %d", protocol, method, messages, status)
				}
				newBrowser(t, server, protocol).expectSignedOut(t)
				if status := mara.get(t, "/me").status; status != http.StatusOK {
					t.Errorf("%s, %s, %q: her next request gets %d", protocol, method, messages, status)
				}
			}
		}
	}
}

// A proxy sends the next visitor's request over the same connection, and that visitor may have the same address.
func TestClusterSignInBehindAProxy(t *testing.T) {
	trust := func(c *edge.Config) { c.Proxies = loopback }
	server := openInFront(t, openSite, startOrigin(t, new(signingIn).serve), trust)
	proxy := newBrowser(t, server, "HTTP")
	for _, messages := range signIns {
		if status := proxy.signIn(t, http.MethodGet, messages); status != http.StatusOK {
			t.Errorf("%q: the sign-in ends with %d", messages, status)
		}
		proxy.expectSignedOut(t)
		if status := proxy.signIn(t, http.MethodGet, []string{"NTLM stranger"}); status != http.StatusUnauthorized {
			t.Errorf("%q: a stranger with wrong credentials gets %d", messages, status)
		}
	}
}
