package compare_test

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"testing"
	"time"

	"suodi/control/feature/transfer/exchange/compare"
)

func TestDiffer(t *testing.T) {
	t.Parallel()
	moved := compare.Answer{Status: 302, Location: "https://example.org/a"}
	for name, c := range map[string]struct {
		other  compare.Answer
		differ string
		alike  bool
	}{
		"same":              {moved, "", true},
		"written otherwise": {compare.Answer{Status: 302, Location: "HTTPS://Example.org:443/a"}, "", true},
		"for good":          {compare.Answer{Status: 301, Location: moved.Location}, "status", true},
		"elsewhere":         {compare.Answer{Status: 302, Location: "https://example.org/b"}, "location", false},
		"gone":              {compare.Answer{Status: 404}, "status", false},
		"silent":            {compare.Answer{Err: errors.New("no answer")}, "answer", false},
	} {
		if differ, alike := compare.Differ(moved, c.other), compare.Alike(moved, c.other); differ != c.differ || alike != c.alike {
			t.Errorf("%s: %q, alike %v", name, differ, alike)
		}
	}
	if !compare.Alike(compare.Answer{Status: 410}, compare.Answer{Status: 404}) {
		t.Error("404 and 410 are not alike")
	}
}

// transport answers without a network.
type transport func(*http.Request) (*http.Response, error)

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestAsk(t *testing.T) {
	t.Parallel()
	var asked []string
	service := compare.New(compare.Config{
		URL: &url.URL{Scheme: "https", Host: "old.example", Path: "/go/"}, Agent: "Test",
		Transport: transport(func(r *http.Request) (*http.Response, error) {
			asked = append(asked, r.Method+" "+r.URL.String()+" "+cmp.Or(r.Host, r.URL.Host)+" "+r.UserAgent())
			status := map[string]int{"/go/get": http.StatusMethodNotAllowed, "/go/busy": http.StatusTooManyRequests}[r.URL.Path]
			switch {
			case r.URL.Path == "/go/silent":
				return nil, errors.New("refused")
			case status == 0 || r.Method == http.MethodGet:
				status = http.StatusFound
			}
			return &http.Response{StatusCode: status, Body: http.NoBody, Request: r, Header: http.Header{"Location": {"https://old.example/go/next"}, "Retry-After": {"7"}}}, nil
		}),
	})
	if got := service.Ask(t.Context(), "", "a b", "c=d"); got.Status != 302 || got.Location != "https://old.example/go/next" || got.Requests != 1 || got.Later != 0 {
		t.Errorf("%+v", got)
	}
	if got := service.Ask(t.Context(), "other.example", "get", ""); got.Status != 302 || got.Requests != 2 {
		t.Errorf("without HEAD: %+v", got)
	}
	if got := service.Ask(t.Context(), "", "busy", ""); got.Later != 7*time.Second {
		t.Errorf("busy: %+v", got)
	}
	if got := service.Ask(t.Context(), "", "silent", ""); got.Err == nil || got.String() != "no answer" {
		t.Errorf("silent: %+v", got)
	}
	want := []string{
		"HEAD https://old.example/go/a%20b?c=d old.example Test", "HEAD https://old.example/go/get other.example Test", "GET https://old.example/go/get other.example Test",
		"HEAD https://old.example/go/busy old.example Test", "HEAD https://old.example/go/silent old.example Test",
	}
	if !slices.Equal(asked, want) {
		t.Errorf("asked %q", asked)
	}
}
