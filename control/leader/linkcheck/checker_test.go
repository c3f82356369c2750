package linkcheck_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/leader/linkcheck"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// fakeLinks is a Store in memory, and a transport that answers for the hosts.
type fakeLinks struct {
	links  []state.Checked // all in bucket 7
	dead   []state.Checked // that were changed
	busy   []state.Checked // with many clicks
	answer func(r *http.Request) (*http.Response, error)

	mu      sync.Mutex
	asked   []string // method, URL and when, in the order of requests
	asking  map[string]bool
	noted   map[string][]string // why links are gone, by URL
	batches int
}

func (w *fakeLinks) add(failures int, urls ...string) {
	for _, url := range urls {
		w.links = append(w.links, state.Checked{Key: []byte(url), URLs: strings.Fields(url), Failures: failures})
	}
}

func (w *fakeLinks) Links(_ context.Context, buckets []uint16) ([]state.Checked, error) {
	if !slices.Contains(buckets, 7) {
		return nil, nil
	}
	return slices.Clone(w.links), nil
}

func (w *fakeLinks) Visited(context.Context) ([]state.Checked, error) { return w.busy, nil }

func (w *fakeLinks) Corrected(context.Context) ([]state.Checked, error) { return w.dead, nil }

func (w *fakeLinks) Note(_ context.Context, checks []*statepb.Checkup) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.batches++
	for _, c := range checks {
		w.noted[string(c.GetKey())] = append(w.noted[string(c.GetKey())], c.GetFailure())
	}
	return nil
}

func (w *fakeLinks) RoundTrip(r *http.Request) (*http.Response, error) {
	host := r.URL.Host
	w.mu.Lock()
	if w.asking[host] {
		w.mu.Unlock()
		return nil, errors.New("two requests at a time to " + host)
	}
	w.asking[host] = true
	w.asked = append(w.asked, fmt.Sprintf("%s %s %s", r.Method, r.URL, time.Now().Format("15:04:05")))
	w.mu.Unlock()
	time.Sleep(100 * time.Millisecond)
	defer func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.asking[host] = false
	}()
	response, err := w.answer(r)
	if response != nil {
		response.Request = r
		response.Body = io.NopCloser(strings.NewReader("x"))
	}
	return response, err
}

// run runs the checker for a number of rounds on a fake clock, and returns the
// results stored for each link, joined by commas.
func (w *fakeLinks) run(t *testing.T, rounds int) map[string]string {
	t.Helper()
	const round = 8 * time.Hour
	synctest.Test(t, func(t *testing.T) {
		w.asking, w.noted = map[string]bool{}, map[string][]string{}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		c := linkcheck.New(linkcheck.Config{Store: w, Transport: w, Every: round})
		go func() { defer close(done); c.Run(ctx) }()
		time.Sleep(time.Duration(rounds) * round)
		cancel()
		<-done
	})
	all := map[string]string{}
	for url, reasons := range w.noted {
		all[url] = strings.Join(reasons, ", ")
	}
	return all
}

func status(code int, header ...string) *http.Response {
	response := &http.Response{StatusCode: code, Header: http.Header{}}
	for i := 0; i < len(header); i += 2 {
		response.Header.Set(header[i], header[i+1])
	}
	return response
}

func TestFindings(t *testing.T) {
	refused := &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
	w := &fakeLinks{}
	w.answer = func(r *http.Request) (*http.Response, error) {
		switch name, _, _ := strings.Cut(r.URL.Host, "."); name {
		case "there", "app":
			if r.URL.Path == "/app" {
				return status(302, "Location", "weixin://dl/x"), nil
			}
			return status(200), nil
		case "gone":
			return status(404), nil
		case "headless": // it answers only GET
			if r.Method == http.MethodHead {
				return status(404), nil
			}
			return status(200), nil
		case "guarded":
			return status(403), nil
		case "ill":
			return status(500), nil
		case "nowhere":
			return nil, &net.DNSError{Err: "no such host", Name: r.URL.Host, IsNotFound: true}
		case "closed":
			return nil, refused
		case "silent":
			time.Sleep(5 * time.Second)
			return nil, &net.OpError{Op: "dial", Err: syscall.EHOSTUNREACH}
		case "forged":
			return nil, errors.New("x509: certificate signed by unknown authority")
		case "moved":
			return status(301, "Location", "https://gone.example/new"), nil
		case "circle":
			return status(302, "Location", "/again"), nil
		}
		return nil, errors.New("no such case")
	}
	names := []string{"there", "gone", "headless", "guarded", "ill", "nowhere", "closed", "silent", "forged", "moved", "circle"}
	for _, name := range names {
		w.add(0, "https://"+name+".example/")
	}
	w.add(0, "weixin://dl/x", "https://there.example/app")
	w.add(1, "https://there.example/back", "https://ill.example/still")
	w.add(state.DeadAfter, "https://gone.example/dead")
	// All of a link's addresses count.
	w.add(1, "https://there.example/a weixin://dl/x https://guarded.example/b", "https://there.example/c https://ill.example/d",
		"https://ill.example/e https://moved.example/f https://there.example/g")
	got := w.run(t, 1)
	want := map[string]string{
		"https://gone.example/": "it answers 404", "https://nowhere.example/": "its host has no address",
		"https://closed.example/": "its host refuses connections", "https://silent.example/": "its host does not respond",
		"https://moved.example/": "it answers 404 (it redirects to https://gone.example/new)", "https://there.example/back": "",
		"https://there.example/a weixin://dl/x https://guarded.example/b":       "",
		"https://ill.example/e https://moved.example/f https://there.example/g": "it answers 404 (https://moved.example/f, which redirects to https://gone.example/new)",
	}
	if !maps.Equal(got, want) {
		t.Errorf("stored %q\nwant   %q", got, want)
	}
	if w.batches > 12 {
		t.Errorf("%d commands for %d links", w.batches, len(got))
	}
}

// If no host answers, our own network may be down.
func TestOutage(t *testing.T) {
	w := &fakeLinks{answer: func(*http.Request) (*http.Response, error) {
		return nil, &net.OpError{Op: "dial", Err: syscall.ENETUNREACH}
	}}
	w.add(0, "https://a.example/", "https://b.example/", "https://c.example/")
	if got := w.run(t, 5); len(got) != 0 {
		t.Errorf("noted %q", got)
	}
}

// A host gets one request at a time, with pauses, and its Retry-After is obeyed.
func TestPoliteness(t *testing.T) {
	w := &fakeLinks{answer: func(r *http.Request) (*http.Response, error) {
		if r.URL.Host == "busy.example" {
			return status(429, "Retry-After", "36000"), nil
		}
		return status(200), nil
	}}
	for i := range 20 {
		w.add(1, fmt.Sprintf("https://shop.example/%d", i), fmt.Sprintf("https://busy.example/%d", i))
	}
	if got := w.run(t, 3); len(got) != 20 {
		t.Errorf("%d links noted: %q", len(got), got)
	}
	seconds, busy := map[string]int{}, 0
	for _, one := range w.asked {
		if strings.Contains(one, "busy") {
			busy++
			continue
		}
		seconds[one[strings.LastIndexByte(one, ' '):]]++
	}
	for at, n := range seconds {
		if n > 1 {
			t.Errorf("%d requests to a host in the second %s", n, at)
		}
	}
	// It asked for ten hours, which is more than one round and less than two.
	if busy != 2 || len(w.asked) != 62 {
		t.Errorf("%d requests to the busy host, %d in all", busy, len(w.asked))
	}
}

// A corrected dead link is checked once, before the next round.
func TestCorrected(t *testing.T) {
	w := &fakeLinks{answer: func(r *http.Request) (*http.Response, error) {
		if r.URL.Host == "gone.example" {
			return status(404), nil
		}
		return status(200), nil
	}}
	w.add(state.DeadAfter, "https://there.example/", "https://gone.example/")
	w.links, w.dead = nil, w.links
	for i := range w.dead {
		w.dead[i].Revision = link.Revision{Epoch: 1, Index: 7}
	}
	began := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC) // where synctest starts
	got := w.run(t, 1)
	if _, live := got["https://there.example/"]; len(got) != 1 || !live || len(w.asked) != 3 {
		t.Fatalf("noted %q, asked %q", got, w.asked)
	}
	for _, one := range w.asked {
		if at := one[strings.LastIndexByte(one, ' ')+1:]; at > began.Add(time.Minute).Format("15:04:05") {
			t.Errorf("%s is late", one)
		}
	}
}

// Links with many clicks are checked every twenty minutes.
func TestVisited(t *testing.T) {
	w := &fakeLinks{answer: func(*http.Request) (*http.Response, error) { return status(404), nil }}
	w.add(0, "https://gone.example/")
	w.links, w.busy = nil, w.links
	if w.run(t, 1); len(w.noted["https://gone.example/"]) != 23 {
		t.Errorf("noted %q", w.noted)
	}
}

// One request to an unreachable host decides on all its links.
func TestHostOutOfReach(t *testing.T) {
	w := &fakeLinks{answer: func(r *http.Request) (*http.Response, error) {
		if r.URL.Scheme == "https" {
			return nil, &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
		}
		return status(200), nil
	}}
	for i := range 50 {
		w.add(0, fmt.Sprintf("https://closed.example/%d", i))
	}
	w.add(1, "http://closed.example/")
	got := w.run(t, 1)
	if len(got) < 50 || len(w.asked) > 2 || got["https://closed.example/7"] != "its host refuses connections" || got["http://closed.example/"] != "" {
		t.Errorf("%d links noted with %q", len(got), w.asked)
	}
}

// When there are more links than fit into the queues, the rest are checked in other
// rounds, not always the same ones.
func TestTooMany(t *testing.T) {
	w := &fakeLinks{answer: func(*http.Request) (*http.Response, error) { return status(404), nil }}
	for i := range 3000 {
		w.add(0, fmt.Sprintf("https://large.example/%d", i))
	}
	if got := w.run(t, 4); len(got) <= 750 || len(got) > 2004 {
		t.Errorf("%d of 3000 links noted", len(got))
	}
}
