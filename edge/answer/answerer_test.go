package answer_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/crypto/argon2"

	"suodi/control/protocol/feed/explain"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/answer"
	"suodi/wasm/abi"
	classify "suodi/wasm/visit"
)

// Visits are answered without a server, a socket or a disk.
func TestAnswer(t *testing.T) {
	t.Parallel()
	ios, _ := classify.Shipped().ByID("ios")
	var onlyIOS abi.Set
	onlyIOS.Add(ios.Number)
	s := newSite(t)
	for slug, change := range map[string]func(*link.RecordFields){
		"permanent": func(f *link.RecordFields) { f.Status = 308 },
		"ios":       func(f *link.RecordFields) { f.Allow = link.Platforms(onlyIOS) },
		"banned":    func(f *link.RecordFields) { f.State = link.StateBanned },
		"expired":   func(f *link.RecordFields) { f.NotAfter = 1 },
		"fallback":  func(f *link.RecordFields) { f.NotAfter, f.Fallback = 1, elsewhere },
		"forward":   func(f *link.RecordFields) { f.Query, f.UTM = link.QueryVisitorWins, "utm_source=news" },
		"german":    func(f *link.RecordFields) { f.Routes = []link.RouteFields{{Countries: "DE", To: elsewhere}} },
	} {
		s.put(t, slug, change)
	}
	unsupported := newRequest("/plain")
	unsupported.Unsupported = true
	var response answer.Response // is reused, as a door does
	for _, c := range []struct {
		name     string
		request  *answer.Request
		status   int
		location string
	}{
		{"a link", newRequest("/plain"), 302, destination},
		{"its own status", newRequest("/permanent"), 308, destination},
		{"absolute form", newRequest("http://GO.example:80/plain"), 302, destination},
		{"attached text", newRequest("/plain)."), 302, destination},
		{"an allowed platform", newRequest("/ios", "User-Agent: "+iPhone), 302, destination},
		{"another platform", newRequest("/ios", "User-Agent: "+android), 403, ""},
		{"banned", newRequest("/banned"), 451, ""},
		{"expired", newRequest("/expired"), 410, ""},
		{"a fallback", newRequest("/fallback"), 302, elsewhere},
		{"a forwarded query", newRequest("/forward?a=1&_s=poster"), 302, destination + "?utm_source=news&a=1"},
		{"a route by country", newRequest("/german"), 302, elsewhere},
		{"a preview", newRequest("/plain+"), 200, ""},
		{"a file", newRequest("/robots.txt"), 200, ""},
		{"no link", newRequest("/nowhere"), 404, ""},
		{"a broken escape", newRequest("/%zz"), 400, ""},
		{"a long target", newRequest("/" + strings.Repeat("a", answer.MaxTarget)), 414, ""},
		{"a POST", newPost("/plain", "a=1"), 405, ""},
		{"another protocol", unsupported, 400, ""},
		{"a panic", newRequest("/panics"), 500, ""},
		{"a link after it", newRequest("/plain"), 302, destination},
	} {
		s.Answer(c.request, &response)
		if location := string(response.Field("Location")); response.Status != c.status || location != c.location {
			t.Errorf("%s: %d to %q, want %d to %q", c.name, response.Status, location, c.status, c.location)
		}
		if wantBody := c.location == "" && c.status != 500; (len(response.Body) > 0) != wantBody {
			t.Errorf("%s: the body has %d bytes", c.name, len(response.Body))
		}
	}
	if counts := s.Counts(); counts.Visits != 20 || counts.Failures != 1 || counts.ByOutcome["redirected"] != 8 {
		t.Errorf("%d visits, %d failures, by outcome %v", counts.Visits, counts.Failures, counts.ByOutcome)
	}
}

// A visit that waits for a lease begins again and is one click. Only visits that count use up the quota.
func TestQuotaAndClicks(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.put(t, "twice", func(f *link.RecordFields) { f.Quota = 2 })
	person := "User-Agent: " + android
	var statuses []int
	for _, headers := range [][]string{{person}, {person, "Sec-Purpose: prefetch"}, {person}, {person}} {
		statuses = append(statuses, s.get("/twice", headers...).Status)
	}
	if want := []int{302, 302, 302, 410}; !slices.Equal(statuses, want) {
		t.Errorf("statuses %d, want %d", statuses, want)
	}
	if want := []string{"twice 302", "twice 302", "twice 410"}; !slices.Equal(s.clicks.recorded, want) {
		t.Errorf("clicks %q, want %q", s.clicks.recorded, want)
	}
}

// A visit that names no link is not a click of the link that its slot served before.
func TestClickWithoutLink(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	domain := &feedpb.Domain{Name: siteDomain, Default: true, RootUrl: "http://" + siteDomain + "/"}
	routing, err := answer.NewRouting([]answer.Domain{{Name: siteDomain, Message: domain}}, classify.Shipped())
	check(t, err)
	s.settings.Routing.Store(routing)
	s.get("/plain")
	if status := s.get("/").Status; status != 404 {
		t.Errorf("a bare domain that leads to itself: status %d", status)
	}
	if want := []string{"plain 302"}; !slices.Equal(s.clicks.recorded, want) {
		t.Errorf("clicks %q, want %q", s.clicks.recorded, want)
	}
}

// What may wait or store something is declined before anything of it has happened.
func TestAnswerAtOnce(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.put(t, "twice", func(f *link.RecordFields) { f.Quota = 2 })
	var response answer.Response
	for _, request := range []*answer.Request{
		newRequest("/twice"), newRequest("/plain+"), newRequest("/.conversion"), newPost("/plain", ""),
		newRequest("http://" + siteDomain + "/.conversion"), newRequest("/plain", "Expect: 100-continue"),
	} {
		if s.AnswerAtOnce(request, &response) {
			t.Errorf("%s %s is answered at once", request.Method, request.Target)
		}
	}
	if visits := s.Counts().Visits; visits != 0 || len(s.clicks.recorded) != 0 {
		t.Errorf("%d visits and the clicks %q are counted", visits, s.clicks.recorded)
	}
	if !s.AnswerAtOnce(newRequest("/panics"), &response) || response.Status != 500 {
		t.Errorf("a visit that panics: status %d", response.Status)
	}
}

// Only a few visits are explained at a time: further requests by header are refused, and those of the control plane
// wait.
func TestExplainConcurrencyLimit(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	header := explain.Header + ": " + explain.Sign(explainKey, time.Now().Add(explain.MaxValidity/2))
	visit := &feedpb.ExplainVisit{Domain: siteDomain, Slug: "plain"}
	release := s.HoldTraces()
	if r := s.get("/plain", header); r.Status != 503 || len(r.Field("Retry-After")) == 0 {
		t.Errorf("status %d, Retry-After %q", r.Status, r.Field("Retry-After"))
	}
	if r := s.get("/plain"); r.Status != 302 {
		t.Errorf("a normal visit: status %d", r.Status)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.Explain(ctx, visit); !errors.Is(err, context.Canceled) {
		t.Errorf("the control plane gets %v", err)
	}
	release()
	for i := range 10 { // each releases its place
		if r := s.get("/plain", header); r.Status != 200 {
			t.Fatalf("explanation %d: status %d", i, r.Status)
		}
		_, err := s.Explain(t.Context(), visit)
		check(t, err)
	}
}

// Only a few passwords may wait to be checked, and redirects do not wait for them.
func TestPasswordsDoNotStarveRedirects(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.put(t, "secret/door", func(f *link.RecordFields) { f.Password = hashOf("a") })
	release := s.HoldPasswords()
	var served, turnedAway atomic.Int32
	var visitors sync.WaitGroup
	for range 24 {
		visitors.Go(func() {
			got := s.send(newPost("/secret/door", "password=a"))
			switch {
			case got.Status == 303:
				served.Add(1)
			case got.Status == 503 && len(got.Field("Retry-After")) > 0:
				turnedAway.Add(1)
			default:
				t.Errorf("status %d", got.Status)
			}
		})
	}
	for turnedAway.Load() < 16 { // the others wait: checking is blocked
		if got := s.get("/plain"); got.Status != 302 || string(got.Field("Location")) != destination {
			t.Errorf("meanwhile: status %d to %q", got.Status, got.Field("Location"))
		}
	}
	release()
	visitors.Wait()
	if served.Load() != 8 || turnedAway.Load() != 16 {
		t.Errorf("%d served, %d turned away", served.Load(), turnedAway.Load())
	}
}

// hashOf hashes a password with the least possible work.
func hashOf(password string) string {
	salt := []byte("saltsaltsaltsalt")
	return link.PasswordHash{
		Memory:  8,
		Passes:  1,
		Threads: 1,
		Salt:    salt,
		Hash:    argon2.IDKey([]byte(password), salt, 1, 8, 1, 32),
	}.String()
}
