package forecast_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/model"
	"suodi/control/protocol/link"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func name(n uint8) string { return fmt.Sprint("platform ", n) }

// compiled is a rule set with one rule.
func compiled(t testing.TB, when, then string) wasm.Binding {
	t.Helper()
	filter, _ := version(t, "rules:\n  - when: "+when+"\n    then: "+then+"\n")
	return filter
}

// recorded returns ten samples, of which every other one is from WeChat and has a long user agent.
func recorded(t testing.TB) []forecast.Sample {
	t.Helper()
	var records [][]byte
	for i := range 10 {
		v := abi.Visit{
			Facts: abi.AllFacts &^ abi.FactClock, Host: []byte("s.example"), Path: []byte("/a"),
			Platform: 2, Country: [2]byte{'C', 'N'}, IP: [16]byte{15: 77},
			UserAgent: fmt.Append(nil, "agent ", i, strings.Repeat(" "+weChat+strings.Repeat("\xff", 500), i%2)),
		}
		var buf [abi.BufferSize]byte
		n, err := v.Encode(buf[:], abi.AllFacts, nil)
		check(t, err)
		records = append(records, buf[:n])
	}
	return forecast.DecodeSamples(append(records, []byte("no visit")), nil, nil)
}

func sample(t testing.TB) (visits []abi.Visit) {
	t.Helper()
	for _, sample := range recorded(t) {
		visits = append(visits, sample.Visit)
	}
	return visits
}

// decide returns a filter's decisions on the recorded visits.
func decide(ctx context.Context, t *testing.T, filter wasm.Binding) ([]forecast.Decision, error) {
	t.Helper()
	var requests []*model.Request
	for _, sample := range recorded(t) {
		request := sample.Request(time.Now())
		request.Link = model.PlainLink(link.StateActive)
		requests = append(requests, request)
	}
	return forecast.Decide(ctx, model.Alone(visit.Shipped()), filter, requests)
}

func TestForecast(t *testing.T) {
	visits := sample(t)
	if len(visits) != 10 {
		t.Fatalf("%d visits are read", len(visits))
	}
	run := func(filter wasm.Binding) []forecast.Decision {
		t.Helper()
		decisions, err := decide(t.Context(), t, filter)
		check(t, err)
		return decisions
	}
	before := run(compiled(t, `visit.platforms.intersects(["wechat"])`, "guide"))
	after := run(compiled(t, `visit.country == "CN"`, "deny"))
	f := forecast.Compare(visits, before, after, abi.FactCountry|abi.FactClock, name)
	if f.Visits != 10 || f.Changed != 10 || !maps.Equal(f.FromTo, map[string]int{"pass→deny": 5, "guide→deny": 5}) {
		t.Errorf("forecast %+v", f)
	}
	if len(f.Examples) != 5 || f.Examples[0].Before != "pass" || f.Examples[1].Before != "guide" {
		t.Fatalf("examples %+v", f.Examples)
	}
	for _, e := range f.Examples {
		if e.Platform != "platform 2" || e.Country != "CN" || e.After != "deny" ||
			len(e.UserAgent) > 3*256 || !strings.HasPrefix(e.UserAgent, "agent") {
			t.Errorf("example %+v", e)
		}
	}
	if !slices.Equal(f.MissingFacts, []string{"clock"}) {
		t.Errorf("missing facts %q", f.MissingFacts)
	}
	same := forecast.Compare(visits, before, before, 0, name)
	if same.Changed != 0 || len(same.FromTo) != 0 || len(same.Examples) != 0 || len(same.MissingFacts) != 0 {
		t.Errorf("nothing changes: %+v", same)
	}
}

// Visitors who still pass get something else if their destination gains a parameter, another status or a header.
func TestForecastSeesAnswers(t *testing.T) {
	visits := sample(t)
	run := func(then string) []forecast.Decision {
		t.Helper()
		decisions, err := decide(t.Context(), t, compiled(t, `"true"`, then))
		check(t, err)
		return decisions
	}
	before := run("pass")
	for answer, want := range map[string]string{
		`add: {id: "0"}`:    "pass (?id=0)",
		"status: 301":       "pass (301)",
		"headers: {X-A: b}": "pass (X-A: b)",
	} {
		f := forecast.Compare(visits, before, run("pass\n    "+answer), 0, name)
		if f.Changed != len(visits) || f.Diverted != 0 || f.Examples[0].After != want {
			t.Errorf("%s: forecast %+v", answer, f)
		}
	}
}

func TestCompareSaysWho(t *testing.T) {
	ids := []string{"browser", "wechat", "ios", "android", "googlebot"}
	on := func(platform, system uint8) abi.Visit {
		return abi.Visit{Facts: abi.FactPlatforms, Platform: platform, OS: system, Bot: platform == 4}
	}
	visits := []abi.Visit{on(0, 2), on(1, 2), on(1, 3), on(4, 3), {}, on(0, 3)}
	deny := forecast.Decision{Action: abi.Deny}
	after := []forecast.Decision{deny, deny, deny, deny, deny, {Action: abi.Allow}}
	before := make([]forecast.Decision, len(visits))
	f := forecast.Compare(visits, before, after, 0, func(n uint8) string { return ids[n] })
	if got, want := fmt.Sprint(f.Affected), "[{wechat pass deny 2} { pass deny 1} {ios pass deny 1}]"; got != want {
		t.Errorf("affected are %s, want %s", got, want)
	}
}

func TestCompareShowsRoutes(t *testing.T) {
	before := []forecast.Decision{{Action: abi.Route, URL: "https://a.example/"}, {Action: abi.Pass}}
	after := []forecast.Decision{{Action: abi.Route, URL: "https://b.example/"}, {Action: abi.Pass, Failed: true}}
	f := forecast.Compare(make([]abi.Visit, 2), before, after, 0, name)
	if f.Changed != 2 || f.FromTo["route→route"] != 1 || f.FromTo["pass→broken (pass)"] != 1 ||
		f.Examples[0].After != "route to https://b.example/" {
		t.Errorf("%+v", f)
	}
}

func TestDecideRefuses(t *testing.T) {
	if _, err := decide(t.Context(), t, wasm.Binding{Module: []byte("no module")}); err == nil {
		t.Error("garbage runs")
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := decide(ctx, t, compiled(t, "true", "deny")); err == nil {
		t.Error("it ignores that the context was cancelled")
	}
}
