package e2e_test

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"
)

// signInOrigin signs connections in, as NTLM does.
func signInOrigin(t *testing.T) string {
	t.Helper()
	var states sync.Map // by a connection's address
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		state, _ := states.Load(r.RemoteAddr)
		switch said := r.Header.Get("Authorization"); {
		case state == "signed in":
		case said == "NTLM hello":
			states.Store(r.RemoteAddr, "challenged")
			w.Header().Set("Www-Authenticate", "NTLM challenge")
			w.WriteHeader(http.StatusUnauthorized)
		case said == "NTLM mara" && state == "challenged":
			states.Store(r.RemoteAddr, "signed in")
		default:
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	t.Cleanup(origin.Close)
	return origin.URL
}

func ownPage() rawVisit {
	visit := visitTo("/me")
	visit.host = siteDomain
	return visit
}

// signIn sends the messages of a sign-in over one connection, and returns the last status.
func (d door) signIn() (status int) {
	d.t.Helper()
	conn, err := net.DialTimeout("tcp", d.address, patience)
	must(d.t, err)
	defer func() { _ = conn.Close() }() // the answers have been read
	must(d.t, conn.SetDeadline(time.Now().Add(patience)))
	reader := bufio.NewReader(conn)
	for _, message := range []string{"hello", "mara"} {
		visit := ownPage()
		visit.headers = append(visit.headers, "Authorization: NTLM "+message)
		_, err = io.WriteString(conn, visit.String())
		must(d.t, err)
		response, err := http.ReadResponse(reader, nil)
		must(d.t, err)
		must(d.t, response.Body.Close())
		status = response.StatusCode
	}
	return status
}

func TestClusterWorkerSharesNoSignIn(t *testing.T) {
	t.Parallel()
	c := newClusterOf(t, plainProgram, "--private-origins", "127.0.0.1")
	site := fields{"origin": signInOrigin(t)}
	c.want(http.StatusOK, c.call(http.MethodPut, "/v1/domains/"+siteDomain+"?wait=edges", site, nil))
	for name := range runtimes {
		worker := c.startWorker(t, name, "--edge", newTap(t, c.edge).url)
		worker.ask(ownPage())
		if status := worker.signIn(); (status == http.StatusOK) != (name == "node") {
			t.Errorf("%s: the sign-in ends with %d", name, status)
		}
		for range 5 {
			if got := worker.ask(ownPage()).status; got != http.StatusUnauthorized {
				t.Errorf("%s: a visitor without credentials gets %d", name, got)
			}
		}
	}
}
