package api_test

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// addLargeLinks adds links whose export exceeds all buffers of the connection.
func (n *node) addLargeLinks(count int) {
	n.t.Helper()
	for i := range count {
		l := &link.Link{Domain: "go.example.com", Slug: link.Slug("large-" + string(rune('a'+i/26)) + string(rune('a'+i%26))), URL: "https://example.org/" + strings.Repeat("x", 8000)}
		if wrong := l.Normalize(link.DestinationPolicy{}); len(wrong) > 0 {
			n.t.Fatal(wrong)
		}
		n.state.Do(&statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: &statepb.CreateLink{Link: state.FromLink(l)}}})
	}
}

// export starts an export and returns its body.
func (n *node) export() io.ReadCloser {
	n.t.Helper()
	r, err := http.NewRequestWithContext(n.t.Context(), http.MethodGet, n.url+"/v1/exports", nil)
	if err != nil {
		n.t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+n.token)
	answer, err := n.client.Do(r)
	if err != nil {
		n.t.Fatal(err)
	}
	if answer.StatusCode != http.StatusOK {
		n.t.Fatalf("status %d", answer.StatusCode)
	}
	return answer.Body
}

// Revoking a token aborts its downloads, and the client sees that they are incomplete.
func TestRevokedTokenEndsExports(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		n.addLargeLinks(300)
		made := n.do("POST", "/v1/tokens", `{"name":"reader","scopes":["links:read"]}`).want(201)
		body := n.as(made.get("token").(string)).export()
		defer func() { _ = body.Close() }()
		n.do("DELETE", "/v1/tokens/"+made.get("id").(string), "").want(204)
		time.Sleep(5 * time.Second) // the export blocks until body is read
		if read, err := io.Copy(io.Discard, body); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("received %d bytes, then %v; want %v", read, err, io.ErrUnexpectedEOF)
		}
	})
}

// Responses are aborted when the client does not read for long, but not for a short pause.
func TestClientsThatDoNotRead(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		pause time.Duration
		want  error
	}{{30 * time.Second, nil}, {2 * time.Minute, io.ErrUnexpectedEOF}} {
		t.Run(test.pause.String(), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				n := open(t)
				n.addLargeLinks(300)
				body := n.export()
				defer func() { _ = body.Close() }()
				time.Sleep(test.pause)
				if read, err := io.Copy(io.Discard, body); !errors.Is(err, test.want) {
					t.Errorf("after %s, received %d bytes, then %v; want %v", test.pause, read, err, test.want)
				}
			})
		})
	}
}
