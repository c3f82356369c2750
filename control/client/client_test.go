package client_test

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/client"
	"suodi/control/lib/pipe"
)

// script answers each request with the next of its answers, and then with the last one.
type script struct {
	answers []http.HandlerFunc

	mu       sync.Mutex
	requests []*http.Request
	bodies   []string // of the requests
}

func (s *script) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	s.mu.Lock()
	s.requests, s.bodies = append(s.requests, r), append(s.bodies, string(body))
	answer := s.answers[min(len(s.requests), len(s.answers))-1]
	s.mu.Unlock()
	answer(w, r)
}

// asked returns the requests that arrived. The lock is needed after a lost connection, too:
// the client may notice it before the handler has returned.
func (s *script) asked() []*http.Request {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.requests)
}

// sent returns the bodies of the requests.
func (s *script) sent() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.bodies)
}

func start(t *testing.T, answers ...http.HandlerFunc) (*script, *client.Client) {
	t.Helper()
	s := &script{answers: answers}
	return s, serve(t, s, client.Config{Token: "secret", Pause: time.Nanosecond})
}

// serve returns a client of a server with this handler.
func serve(t *testing.T, handler http.Handler, config client.Config) *client.Client {
	t.Helper()
	var network pipe.Network
	listener, err := network.Listen("")
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: handler, ErrorLog: log.New(io.Discard, "", 0)}
	served := make(chan error, 1)
	go func() { served <- server.Serve(listener) }()
	config.URL, config.Dial = "http://"+listener.Addr().String(), network.Dial
	c, err := client.New(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		c.Close()
		if err := server.Close(); err != nil {
			t.Error(err)
		}
		if err := <-served; !errors.Is(err, http.ErrServerClosed) {
			t.Error(err)
		}
	})
	return c
}

func answer(status int, text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		_, _ = io.WriteString(w, text)
	}
}

func hangUp(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

// proxy answers as a proxy whose server does not.
func proxy(status int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html")
		w.WriteHeader(status)
	}
}

var (
	unavailable = answer(http.StatusServiceUnavailable, `{"status":503,"title":"Service Unavailable","detail":"not now"}`)
	unknown     = answer(http.StatusServiceUnavailable, `{"type":"urn:suodi:problem:outcome-unknown","status":503,"detail":"not known"}`)
	created     = answer(http.StatusCreated, `{"domain":"s.example","slug":"x","url":"https://example.org/","short_url":"https://s.example/x"}`)
)

// TestRetry checks that a change whose answer is lost is sent again with the same key.
func TestRetry(t *testing.T) {
	t.Parallel()
	for name, fails := range map[string]http.HandlerFunc{"connection lost": hangUp, "unavailable": unavailable, "outcome unknown": unknown} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, c := start(t, fails, fails, fails, created)
			made, got, err := c.CreateLink(t.Context(), client.CreateLinkRequest{Body: client.NewLink{URL: "https://example.org/"}})
			if err != nil || got.Status != http.StatusCreated || made.ShortURL != "https://s.example/x" || made.Slug != "x" {
				t.Fatalf("got %+v, %+v, %v", made, got, err)
			}
			if len(s.asked()) != 4 {
				t.Errorf("it was sent %d times, want 4", len(s.asked()))
			}
			key := s.asked()[0].Header.Get("Idempotency-Key")
			for i, r := range s.asked() {
				if r.Header.Get("Idempotency-Key") != key || key == "" || s.sent()[i] != `{"url":"https://example.org/"}` || r.Header.Get("Authorization") != "Bearer secret" {
					t.Errorf("request %d: %v %s", i, r.Header, s.sent()[i])
				}
			}
		})
	}
}

// TestGivenUp checks the error when no try succeeds.
func TestGivenUp(t *testing.T) {
	t.Parallel()
	remove := func(c *client.Client) error {
		_, err := c.DeleteLink(t.Context(), client.DeleteLinkRequest{Domain: "s.example", Slug: "x"})
		return err
	}
	read := func(c *client.Client) error { _, _, err := c.ListFleet(t.Context()); return err }
	makeCode := func(c *client.Client) error {
		_, _, err := c.CreateSessionCode(t.Context(), client.CreateSessionCodeRequest{})
		return err
	}
	renew := func(c *client.Client) error { _, err := c.RenewLiveLinks(t.Context()); return err }
	makeToken := func(c *client.Client) error {
		_, _, err := c.CreateToken(t.Context(), client.CreateTokenRequest{Body: client.TokenFields{Name: "x"}})
		return err
	}
	decode := func(c *client.Client) error {
		_, _, err := c.DecodeQR(t.Context(), client.DecodeQRRequest{Body: client.Bytes([]byte("GIF89a"), "image/gif")})
		return err
	}
	for _, test := range []struct {
		name    string
		fails   http.HandlerFunc
		call    func(*client.Client) error
		tries   int
		want    error
		unknown bool // the outcome is
		key     bool // the error has the idempotency key
	}{
		{"change, connection lost", hangUp, remove, 4, client.ErrLost, true, true},
		{"change, unavailable", unavailable, remove, 4, client.ErrUnavailable, false, false},
		{"change, outcome unknown", unknown, remove, 4, client.ErrUnavailable, true, true},
		{"reading, connection lost", hangUp, read, 4, client.ErrLost, false, false},
		{"reading, unavailable", unavailable, read, 4, client.ErrUnavailable, false, false},
		{"shown once, connection lost", hangUp, makeToken, 1, client.ErrLost, true, false},
		{"shown once, unavailable", unavailable, makeToken, 1, client.ErrUnavailable, false, false},
		{"no key, connection lost", hangUp, makeCode, 1, client.ErrLost, true, false},
		{"no key, unavailable", unavailable, makeCode, 4, client.ErrUnavailable, false, false},
		{"no key, outcome unknown", unknown, makeCode, 1, client.ErrUnavailable, true, false},
		{"no key but repeatable, connection lost", hangUp, renew, 4, client.ErrLost, true, false},
		{"no key but repeatable, outcome unknown", unknown, renew, 4, client.ErrUnavailable, true, false},
		{"safe, connection lost", hangUp, decode, 4, client.ErrLost, false, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			s, c := start(t, test.fails)
			err := test.call(c)
			if !errors.Is(err, test.want) || errors.Is(err, client.ErrOutcomeUnknown) != test.unknown {
				t.Errorf("got %v", err)
			}
			var lost *client.UnknownOutcomeError
			if errors.As(err, &lost) != test.unknown || test.unknown && (lost.IdempotencyKey != "") != test.key {
				t.Errorf("got %#v", err)
			}
			if got := len(s.asked()); got != test.tries {
				t.Errorf("it was sent %d times, want %d", got, test.tries)
			}
		})
	}
}

// TestUnsettled checks that the outcome of a change whose answer was lost stays unknown until
// the API has stored the result of a repetition.
func TestUnsettled(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name    string
		then    http.HandlerFunc
		unknown bool
	}{
		{"the token was revoked", answer(http.StatusUnauthorized, `{"status":401}`), true},
		{"too many requests", answer(http.StatusTooManyRequests, `{"status":429}`), true},
		{"only the proxy answers", proxy(http.StatusBadGateway), true},
		{"another server answers", answer(http.StatusNotFound, ""), true},
		{"it is refused", answer(http.StatusConflict, `{"status":409}`), true},
		{"it is refused for all tries", func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Suodi-Recorded", "true")
			answer(http.StatusConflict, `{"status":409}`)(w, r)
		}, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			_, c := start(t, hangUp, test.then)
			_, err := c.DeleteLink(t.Context(), client.DeleteLinkRequest{Domain: "s.example", Slug: "x"})
			if err == nil || errors.Is(err, client.ErrOutcomeUnknown) != test.unknown {
				t.Errorf("got %v", err)
			}
		})
	}
}

// A refusal that has overtaken the first try must not tell anybody that nothing was changed.
func TestOvertakingRefusal(t *testing.T) {
	t.Parallel()
	refusal := `{"type":"urn:suodi:problem:needs-confirmation","status":409,"detail":"Nothing was changed"}`
	_, c := start(t, hangUp, answer(http.StatusConflict, refusal))
	_, err := c.DeleteLink(t.Context(), client.DeleteLinkRequest{Domain: "s.example", Slug: "x"})
	unknown, isUnknown := errors.AsType[*client.UnknownOutcomeError](err)
	if !isUnknown || unknown.Refusal == nil || errors.As(err, new(*client.Problem)) {
		t.Errorf("got %#v", err)
	}
}

// TestRepeatable checks that changes without an idempotency key are repeated after a lost
// answer if that is harmless, and that a refusal of the repetition, which the first try may
// have caused, leaves the outcome unknown.
func TestRepeatable(t *testing.T) {
	t.Parallel()
	for name, call := range map[string]func(context.Context, *client.Client) error{
		"cancel-edit": func(ctx context.Context, c *client.Client) error {
			_, err := c.CancelEdit(ctx, client.CancelEditRequest{ID: "x"})
			return err
		},
		"cancel-import": func(ctx context.Context, c *client.Client) error {
			_, err := c.CancelImport(ctx, client.CancelImportRequest{ID: "x"})
			return err
		},
		"end-session": func(ctx context.Context, c *client.Client) error {
			_, err := c.EndSession(ctx, client.EndSessionRequest{ID: "x"})
			return err
		},
		"finalize-cluster": func(ctx context.Context, c *client.Client) error {
			_, _, err := c.FinalizeCluster(ctx)
			return err
		},
		"remove-node": func(ctx context.Context, c *client.Client) error {
			_, _, err := c.RemoveNode(ctx, client.RemoveNodeRequest{ID: "x"})
			return err
		},
		"renew-live-links": func(ctx context.Context, c *client.Client) error {
			_, err := c.RenewLiveLinks(ctx)
			return err
		},
		"set-voters": func(ctx context.Context, c *client.Client) error {
			_, _, err := c.SetVoters(ctx, client.SetVotersRequest{Body: client.VotersInput{Voters: 3}})
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, c := start(t, hangUp, answer(http.StatusOK, "{}"))
			if err := call(t.Context(), c); err != nil || len(s.asked()) != 2 {
				t.Errorf("got %v after %d tries, want success after 2", err, len(s.asked()))
			}
			_, c = start(t, hangUp, answer(http.StatusNotFound, `{"status":404}`))
			if err := call(t.Context(), c); !errors.Is(err, client.ErrNotFound) || !errors.Is(err, client.ErrOutcomeUnknown) {
				t.Errorf("refused the second time: got %v", err)
			}
			_, c = start(t, answer(http.StatusNotFound, `{"status":404}`))
			if err := call(t.Context(), c); !errors.Is(err, client.ErrNotFound) || errors.Is(err, client.ErrOutcomeUnknown) {
				t.Errorf("refused the first time: got %v", err)
			}
		})
	}
}

// after answers after a delay.
func after(wait time.Duration, answer http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-time.After(wait):
			answer(w, r)
		case <-r.Context().Done():
		}
	}
}

// TestTimeout checks how long one try may take.
func TestTimeout(t *testing.T) {
	t.Parallel()
	create := func(ctx context.Context, c *client.Client, change client.Change) error {
		_, _, err := c.CreateLink(ctx, client.CreateLinkRequest{Change: change})
		return err
	}
	createMany := func(ctx context.Context, c *client.Client, change client.Change) error {
		_, _, err := c.CreateLinks(ctx, client.CreateLinksRequest{Change: change})
		return err
	}
	export := func(ctx context.Context, c *client.Client, _ client.Change) error {
		body, _, _, err := c.ExportLinks(ctx, client.ExportLinksRequest{})
		if err == nil {
			_, err = io.Copy(io.Discard, body)
			err = errors.Join(err, body.Close())
		}
		return err
	}
	audit := func(ctx context.Context, c *client.Client, _ client.Change) error {
		_, _, _, err := c.ExportAudit(ctx)
		return err
	}
	long := func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusOK)
		_ = http.NewResponseController(w).Flush()
		after(time.Hour, created)(w, r)
	}
	for _, test := range []struct {
		name    string
		call    func(context.Context, *client.Client, client.Change) error
		change  client.Change
		answers http.HandlerFunc
		want    time.Duration // 0: it succeeds
	}{
		{"a change", create, client.Change{}, after(29*time.Second, created), 0},
		{"a change that takes too long", create, client.Change{}, after(time.Hour, created), 30 * time.Second},
		{"a change that waits for edges", create, client.Change{WaitEdges: true, WaitSeconds: 60}, after(69*time.Second, created), 0},
		{"a batch whose body arrives slowly", createMany, client.Change{}, after(89*time.Second, answer(http.StatusOK, "{}")), 0},
		{"a batch that takes too long", createMany, client.Change{}, after(time.Hour, answer(http.StatusOK, "{}")), 90 * time.Second},
		{"a long download", export, client.Change{}, long, 0},
		{"a download that does not begin", audit, client.Change{}, after(time.Hour, created), 30 * time.Second},
		{"an export whose header arrives with its first rows", export, client.Change{}, after(time.Hour, answer(http.StatusOK, "{}")), 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c := serve(t, &script{answers: []http.HandlerFunc{test.answers}}, client.Config{Tries: 1})
				started := time.Now()
				err := test.call(t.Context(), c, test.change)
				if took := time.Since(started); (err != nil) != (test.want > 0) || err != nil && took != test.want {
					t.Errorf("got %v after %s, want a timeout after %s", err, took, test.want)
				}
			})
		})
	}
}

// refuse answers with a Retry-After header.
func refuse(status int, after string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Retry-After", after)
		answer(status, fmt.Sprintf(`{"status":%d}`, status))(w, r)
	}
}

// TestRetryAfter checks that a request is repeated after the wait that the answer asks for.
func TestRetryAfter(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name      string
		refuses   http.HandlerFunc
		once      bool
		want      error
		took      time.Duration // up to a quarter more if throttled
		throttled bool
	}{
		{"rate exceeded", refuse(http.StatusTooManyRequests, "7"), false, nil, 7 * time.Second, true},
		{"rate exceeded by what is sent once", refuse(http.StatusTooManyRequests, "7"), true, nil, 7 * time.Second, true},
		{"until a time", refuse(http.StatusTooManyRequests, "Sat, 01 Jan 2000 00:00:05 GMT"), false, nil, 5 * time.Second, true},
		{"sooner than the client would", refuse(http.StatusTooManyRequests, "0"), false, nil, 150 * time.Millisecond, true},
		{"longer than the client waits", refuse(http.StatusTooManyRequests, "31"), false, client.ErrTooMany, 0, false},
		{"too many jobs", answer(http.StatusTooManyRequests, `{"status":429}`), false, client.ErrTooMany, 0, false},
		{"no leader", refuse(http.StatusServiceUnavailable, "1"), false, nil, time.Second, false},
		{"no leader for what is sent once", refuse(http.StatusServiceUnavailable, "1"), true, client.ErrUnavailable, 0, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var throttled []time.Duration
				c := serve(t, &script{answers: []http.HandlerFunc{test.refuses, answer(http.StatusOK, "{}")}}, client.Config{
					Throttled: func(wait time.Duration) { throttled = append(throttled, wait) },
				})
				started := time.Now()
				_, err := c.Do(t.Context(), client.Call{Method: http.MethodPost, Path: "/v1/links", Once: test.once}, nil)
				took := time.Since(started)
				if !errors.Is(err, test.want) || took < test.took || took > test.took*5/4 || !test.throttled && took != test.took {
					t.Errorf("got %v after %s, want %v after %s", err, took, test.want, test.took)
				}
				if test.throttled != (len(throttled) == 1 && throttled[0] == took) || !test.throttled && len(throttled) > 0 {
					t.Errorf("Throttled was called with %v, the wait was %s", throttled, took)
				}
			})
		})
	}
	t.Run("the context ends first", func(t *testing.T) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			c := serve(t, refuse(http.StatusTooManyRequests, "20"), client.Config{})
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			started := time.Now()
			if _, err := c.DeleteLink(ctx, client.DeleteLinkRequest{}); !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, client.ErrOutcomeUnknown) || time.Since(started) != 3*time.Second {
				t.Errorf("got %v after %s", err, time.Since(started))
			}
		})
	})
}

// TestRateShared checks that requests which are sent at once all succeed although each
// second has room for few of them.
func TestRateShared(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const requests, perSecond = 16, 2
		var mu sync.Mutex
		second, taken := time.Time{}, 0
		c := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			mu.Lock()
			if now := time.Now().Truncate(time.Second); now != second {
				second, taken = now, 0
			}
			taken++
			full := taken > perSecond
			mu.Unlock()
			if full {
				refuse(http.StatusTooManyRequests, "1")(w, r)
				return
			}
			created(w, r)
		}), client.Config{})
		var sending sync.WaitGroup
		for range requests {
			sending.Go(func() {
				if _, _, err := c.CreateLink(t.Context(), client.CreateLinkRequest{}); err != nil {
					t.Error(err)
				}
			})
		}
		started := time.Now()
		sending.Wait()
		if took := time.Since(started); took > 20*time.Second {
			t.Errorf("it took %s", took)
		}
	})
}

// TestRateExceeded checks how long a request is repeated that is always throttled, and that
// it does not use up the tries for other failures.
func TestRateExceeded(t *testing.T) {
	t.Parallel()
	throttled := refuse(http.StatusTooManyRequests, "10")
	for _, test := range []struct {
		name     string
		answers  []http.HandlerFunc
		tries    int
		want     error
		min, max int // requests
	}{
		{"always", []http.HandlerFunc{throttled}, 0, client.ErrTooMany, 24, 31},
		{"always, and sent once", []http.HandlerFunc{throttled}, 1, client.ErrTooMany, 1, 1},
		{"between other failures", []http.HandlerFunc{throttled, hangUp, throttled, hangUp, throttled, hangUp, throttled, created}, 0, nil, 8, 8},
		{"before other failures", []http.HandlerFunc{throttled, throttled, hangUp}, 0, client.ErrLost, 6, 6},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := &script{answers: test.answers}
				c := serve(t, s, client.Config{Tries: test.tries})
				started := time.Now()
				_, _, err := c.CreateLink(t.Context(), client.CreateLinkRequest{})
				if sent := len(s.asked()); !errors.Is(err, test.want) || sent < test.min || sent > test.max || time.Since(started) > 5*time.Minute {
					t.Errorf("got %v after %d requests and %s", err, sent, time.Since(started))
				}
			})
		})
	}
}

// TestBodyTimeout checks that a timeout while an answer's body is read is not taken for the
// caller's cancellation.
func TestBodyTimeout(t *testing.T) {
	t.Parallel()
	for _, http2 := range []bool{false, true} {
		t.Run(fmt.Sprintf("HTTP/2 %t", http2), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var network pipe.Network
				listener, err := network.Listen("")
				if err != nil {
					t.Fatal(err)
				}
				ended := make(chan struct{})
				server := &httptest.Server{Listener: listener, EnableHTTP2: http2, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if (r.ProtoMajor == 2) != http2 {
						t.Errorf("the protocol is %s", r.Proto)
					}
					w.WriteHeader(http.StatusOK)
					_ = http.NewResponseController(w).Flush()
					<-ended
				})}}
				server.StartTLS()
				defer server.Close()
				defer close(ended)
				trusted := x509.NewCertPool()
				trusted.AddCert(server.Certificate())
				c, err := client.New(client.Config{
					URL: "https://" + listener.Addr().String(), Dial: network.Dial, Tries: 1,
					TLS: &tls.Config{RootCAs: trusted, ServerName: "example.com"},
				})
				if err != nil {
					t.Fatal(err)
				}
				defer c.Close()
				_, _, err = c.ListFleet(t.Context())
				if !errors.Is(err, client.ErrLost) || errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "no response within 30s") {
					t.Errorf("got %v", err)
				}
			})
		})
	}
}

// TestLongAnswer checks the error for an answer that is too long: it is a control plane's, and
// the outcome is known.
func TestLongAnswer(t *testing.T) {
	t.Parallel()
	s, c := start(t, hangUp, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		for part := make([]byte, 1<<20); ; {
			if _, err := w.Write(part); err != nil {
				return
			}
		}
	})
	got, err := c.DeleteLink(t.Context(), client.DeleteLinkRequest{Domain: "s.example", Slug: "x"})
	if !errors.Is(err, client.ErrAnswerTooLong) || errors.Is(err, client.ErrOutcomeUnknown) || errors.Is(err, client.ErrNotControlPlane) || got == nil || got.Status != http.StatusOK || len(s.asked()) != 2 {
		t.Errorf("got %.200v after %d tries", err, len(s.asked()))
	}
}

// TestTLS checks that the caller's TLS configuration is not modified.
func TestTLS(t *testing.T) {
	t.Parallel()
	config := &tls.Config{}
	c := serve(t, answer(http.StatusOK, "{}"), client.Config{TLS: config})
	if _, _, err := c.ListFleet(t.Context()); err != nil {
		t.Fatal(err)
	}
	if len(config.NextProtos) > 0 {
		t.Errorf("the client set the protocols %q", config.NextProtos)
	}
}

// TestProblem checks how callers distinguish refusals.
func TestProblem(t *testing.T) {
	t.Parallel()
	_, c := start(t, answer(http.StatusConflict, `{"title":"Conflict","status":409,"detail":"slug x is taken",
		"errors":[{"location":"body.slug","message":"is taken; choose another","value":"x"}]}`))
	_, _, err := c.GetLink(t.Context(), client.GetLinkRequest{Domain: "s.example", Slug: "a/b"})
	var p *client.Problem
	if !errors.As(err, &p) || !errors.Is(err, client.ErrConflict) || errors.Is(err, client.ErrNotFound) || err.Error() != "slug x is taken" {
		t.Fatalf("got %#v", err)
	}
	wrong := p.Field("body.slug")
	if wrong == nil || wrong.Field() != "slug" || wrong.Hint() != "choose another" || wrong.Value != "x" || p.Field("body.url") != nil {
		t.Errorf("got %+v", wrong)
	}
}

// TestOtherServer checks that another web server is not taken for a control plane.
func TestOtherServer(t *testing.T) {
	t.Parallel()
	_, c := start(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "<h1>It works!</h1>") })
	if _, _, err := c.ListDomains(t.Context()); !errors.Is(err, client.ErrNotControlPlane) {
		t.Errorf("got %v", err)
	}
}

// TestInterrupted checks that a request ends with its context.
func TestInterrupted(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	_, c := start(t, func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	})
	if _, _, err := c.ListFleet(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

// TestContent checks that a body that is not JSON is sent again only when it can be read
// again.
func TestContent(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		content io.Reader
		tries   int
	}{
		"from memory": {strings.NewReader("rules"), 4},
		"from a pipe": {io.MultiReader(strings.NewReader("rules")), 1},
	} {
		s, c := start(t, unavailable)
		_, _, err := c.PushFilter(t.Context(), client.PushFilterRequest{Name: "x", Body: client.Content{Reader: test.content, Type: "application/yaml"}})
		if !errors.Is(err, client.ErrUnavailable) || len(s.asked()) != test.tries {
			t.Errorf("%s: %d tries, want %d (%v)", name, len(s.asked()), test.tries, err)
		}
		for i, text := range s.sent() {
			if text != "rules" || s.asked()[i].Header.Get("Content-Type") != "application/yaml" {
				t.Errorf("%s: try %d sent %q", name, i+1, text)
			}
		}
	}
}

// TestEarlyAnswer checks that a body is repeated in full after an answer that arrived while the
// body was still being sent.
func TestEarlyAnswer(t *testing.T) {
	t.Parallel()
	content := strings.Repeat("0123456789", 1<<20)
	tries, got := 0, []byte(nil)
	c := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if tries++; tries < 4 {
			_, _ = io.CopyN(io.Discard, r.Body, 1<<20)
			unavailable(w, r)
			return
		}
		got, _ = io.ReadAll(r.Body)
		answer(http.StatusOK, "{}")(w, r)
	}), client.Config{Pause: time.Nanosecond})
	_, _, err := c.PushFilter(t.Context(), client.PushFilterRequest{Name: "x", Body: client.Content{Reader: strings.NewReader(content), Type: "application/yaml"}})
	if err != nil || string(got) != content {
		t.Errorf("%d of %d bytes arrived at try %d: %v", len(got), len(content), tries, err)
	}
}

// TestGivenKey checks that the caller's key is also sent with requests that are not repeated.
func TestGivenKey(t *testing.T) {
	t.Parallel()
	s, c := start(t, answer(http.StatusOK, "{}"))
	for _, key := range []string{"k", ""} {
		if _, err := c.Do(t.Context(), client.Call{Method: http.MethodPost, Path: "/v1/edits", Once: true, Change: client.Change{IdempotencyKey: key}}, nil); err != nil {
			t.Fatal(err)
		}
		asked := s.asked()
		if got := asked[len(asked)-1].Header.Get("Idempotency-Key"); got != key {
			t.Errorf("key %q was sent as %q", key, got)
		}
	}
}

// TestPages iterates over a list of three pages, of which one is empty.
func TestPages(t *testing.T) {
	t.Parallel()
	s, c := start(t,
		answer(http.StatusOK, `{"links":[{"slug":"a"},{"slug":"b"}],"next_cursor":"2"}`),
		answer(http.StatusOK, `{"links":[],"next_cursor":"3"}`),
		answer(http.StatusOK, `{"links":[{"slug":"c"}]}`),
	)
	all := c.AllLinks(t.Context(), client.ListLinksRequest{Tag: "x"})
	var slugs []string
	for l, err := range all {
		if err != nil {
			t.Fatal(err)
		}
		slugs = append(slugs, string(l.Slug))
	}
	for _, err := range all { // from the first page again
		if err != nil {
			t.Error(err)
		}
	}
	var asked []string
	for _, r := range s.asked() {
		asked = append(asked, r.URL.RawQuery)
	}
	if !slices.Equal(slugs, []string{"a", "b", "c"}) || !slices.Equal(asked, []string{"tag=x", "cursor=2&tag=x", "cursor=3&tag=x", "tag=x"}) {
		t.Errorf("%q, asked for %q", slugs, asked)
	}
	for _, err := range c.AllLinks(t.Context(), client.ListLinksRequest{}) {
		if err != nil {
			t.Error(err)
		}
		break // a caller may stop early
	}
}

// TestWatch watches an import whose stream breaks, until it is done.
func TestWatch(t *testing.T) {
	t.Parallel()
	events := func(texts ...string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "text/event-stream")
			for _, text := range texts {
				_, _ = io.WriteString(w, "event: import\ndata: "+text+"\n\n")
			}
		}
	}
	s, c := start(t, events(`{"status":"running","rows":1}`), events(`{"status":"running","rows":2}`, `{"status":"done","rows":3}`, `{"rows":4}`))
	var rows []int
	lost := 0
	for event, err := range c.WatchImport(t.Context(), "job") {
		switch {
		case errors.Is(err, client.ErrLost):
			lost++
		case err != nil:
			t.Fatal(err)
		default:
			rows = append(rows, event.Value.Rows)
		}
	}
	if !slices.Equal(rows, []int{1, 2, 3}) || lost != 1 || s.asked()[0].URL.Path != "/v1/imports/job/events" {
		t.Errorf("rows %v, lost %d times", rows, lost)
	}
	_, c = start(t, answer(http.StatusNotFound, `{"status":404,"detail":"there is no import"}`))
	failures := 0
	for _, err := range c.WatchImport(t.Context(), "job") {
		if failures++; !errors.Is(err, client.ErrNotFound) {
			t.Errorf("got %v", err)
		}
	}
	if failures != 1 {
		t.Errorf("%d errors, want 1", failures)
	}
}

// TestWatchEnds checks that a watch survives a proxy's answers and silence during a restart,
// and that it ends with the error of its context.
func TestWatchEnds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		stream := func(rest http.HandlerFunc) http.HandlerFunc {
			return func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "text/event-stream")
				_, _ = io.WriteString(w, "data: {\"status\":\"running\"}\n\n")
				_ = http.NewResponseController(w).Flush()
				rest(w, r)
			}
		}
		c := serve(t, &script{answers: []http.HandlerFunc{
			stream(hangUp), proxy(http.StatusBadGateway), proxy(http.StatusServiceUnavailable), unavailable,
			after(time.Hour, hangUp), stream(after(time.Hour, hangUp)),
		}}, client.Config{})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		seen, lost, last := 0, 0, error(nil)
		for _, err := range c.WatchImport(ctx, "job") {
			switch last = err; {
			case errors.Is(err, client.ErrLost):
				lost++
			case err == nil:
				seen++
			}
		}
		if seen != 2 || lost != 5 || !errors.Is(last, context.DeadlineExceeded) {
			t.Errorf("%d states, lost %d times, ended with %v", seen, lost, last)
		}
	})
}

// TestWatchUnreachable checks that a watch survives that the control plane's machine cannot be
// reached for a while.
func TestWatchUnreachable(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var serving sync.WaitGroup
		defer serving.Wait()
		dials := 0
		c, err := client.New(client.Config{URL: "http://control.example", Dial: func(context.Context, string, string) (net.Conn, error) {
			if dials++; dials == 2 {
				return nil, &net.OpError{Op: "dial", Err: syscall.EHOSTUNREACH}
			}
			near, far := net.Pipe()
			serving.Go(func() {
				_, readErr := http.ReadRequest(bufio.NewReader(far))
				_, writeErr := io.WriteString(far, "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\ndata: {\"status\":\"running\"}\n\n")
				if err := errors.Join(readErr, writeErr, far.Close()); err != nil {
					t.Error(err)
				}
			})
			return near, nil
		}})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		seen := 0
		for _, err := range c.WatchImport(t.Context(), "job") {
			if err != nil && !errors.Is(err, client.ErrLost) {
				t.Fatal(err)
			}
			if err == nil {
				seen++
			}
			if seen == 2 {
				break
			}
		}
	})
}

// TestWatchUnconnected checks that a watch ends if its first request fails, except by a broken
// connection.
func TestWatchUnconnected(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		fails http.HandlerFunc
		want  error
	}{
		"a proxy answers": {proxy(http.StatusBadGateway), client.ErrNotControlPlane},
		"no leader":       {unavailable, client.ErrUnavailable},
		"no answer":       {after(time.Hour, hangUp), nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c := serve(t, test.fails, client.Config{})
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				var failures []error
				for _, err := range c.WatchFleet(ctx) {
					failures = append(failures, err)
				}
				if len(failures) != 1 || errors.Is(failures[0], client.ErrLost) || test.want != nil && !errors.Is(failures[0], test.want) {
					t.Errorf("got %v", failures)
				}
			})
		})
	}
}

// TestPatch checks the JSON of fields that are set, cleared and unchanged.
func TestPatch(t *testing.T) {
	t.Parallel()
	patch := client.LinkPatch{Title: client.Set(""), NotAfter: client.Clear[time.Time](), Guard: client.Set([]string{})}
	text, err := json.Marshal(patch)
	if want := `{"guard":[],"not_after":null,"title":""}`; err != nil || string(text) != want {
		t.Errorf("got %s, want %s (%v)", text, want, err)
	}
	var read client.LinkPatch
	if err := json.Unmarshal(text, &read); err != nil {
		t.Fatal(err)
	}
	if again, err := json.Marshal(read); err != nil || string(again) != string(text) {
		t.Errorf("decoded and encoded again it is %s (%v)", again, err)
	}
}
