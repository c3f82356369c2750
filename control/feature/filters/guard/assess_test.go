package guard_test

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"syscall"
	"testing"
	"time"

	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/guard"
	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

func check(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// shop is a cluster with an edge that has samples of visits to its links.
type shop struct {
	*statetest.Cluster
	tb       testing.TB
	samples  *feedpb.Answer
	assessor *guard.Assessor
}

func (*shop) Edges() []feed.Edge { return []feed.Edge{{ID: "e", Answers: true}} }

func (s *shop) Ask(context.Context, string, *feedpb.Ask) (*feedpb.Answer, error) {
	return s.samples, nil
}

// newShop returns one whose visits by known browsers and apps went to the links l0, l1 and so on, in turn.
func newShop(tb testing.TB, visits, links int) *shop {
	tb.Helper()
	s := &shop{Cluster: statetest.New(tb), tb: tb, samples: &feedpb.Answer{}}
	admitter := &vetting.Admitter{Backend: s, Patience: 5 * time.Minute}
	s.assessor = &guard.Assessor{
		Forecaster: &forecast.Forecaster{Admitter: admitter, Now: time.Now}, Catalog: catalog.NewCache(),
	}
	for i := range links {
		s.AddLink(fmt.Sprint("l", i), fmt.Sprint("https://shop.example.org/", i))
	}
	people := forecast.KnownPeople(visit.Shipped())
	for i := range visits {
		key := link.Key{Domain: statetest.Domain, Slug: link.Slug(fmt.Sprint("l", i%links))}
		v := abi.Visit{
			Facts: abi.AllFacts, Host: []byte(key.Domain), Slug: []byte(key.Slug), Path: []byte("/" + key.Slug),
			UserAgent: []byte(people[i%len(people)].UserAgent), Country: [2]byte{'D', 'E'}, Time: time.Now().Unix(),
			IP: netip.AddrFrom4([4]byte{10, byte(i >> 8), byte(i), 0}).As16(), Hash: uint64(i),
		}
		room := make([]byte, abi.BufferSize)
		size, err := v.Encode(room, abi.AllFacts, nil)
		check(tb, err)
		s.samples.Visits = append(s.samples.Visits, room[:size])
		s.samples.Links = append(s.samples.Links, key.Bytes())
	}
	return s
}

// push returns a rule set as a candidate, and the operation that appends it to the chain.
func (s *shop) push(name, rules string) (*vetting.Candidate, *statepb.Operation) {
	s.tb.Helper()
	candidate, err := s.assessor.Forecaster.Admitter.AdmitRules(s.tb.Context(), name, []byte("name: "+name+"\n"+rules))
	check(s.tb, err)
	return candidate, &statepb.Operation{Operation: &statepb.Operation_StageFilter{StageFilter: &statepb.StageFilter{
		Name: name, Module: candidate.Module, Source: candidate.Source, Manifest: candidate.Manifest,
		Memory: candidate.Memory, Promote: true, Placing: &statepb.Placing{Append: true},
	}}}
}

func (s *shop) assess(change guard.Change) string {
	s.tb.Helper()
	found, err := s.assessor.Assess(s.tb.Context(), change)
	check(s.tb, err)
	return guard.Join(found)
}

func (s *shop) assessPush(name, rules string) string {
	s.tb.Helper()
	_, operation := s.push(name, rules)
	return s.assess(guard.Change{Kind: "filter", Name: name, Make: guard.By(operation)})
}

func (s *shop) addLink(l *link.Link) {
	s.tb.Helper()
	l.Domain = statetest.Domain
	if wrong := l.Normalize(link.DestinationPolicy{}); len(wrong) > 0 {
		s.tb.Fatal(wrong)
	}
	creation := &statepb.CreateLink{Link: state.FromLink(l)}
	s.Do(&statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: creation}})
}

func changeOfLink(change guard.LinkChange) guard.Change {
	key := link.Key{Domain: statetest.Domain, Slug: "l0"}
	return guard.Change{Kind: "links", Name: "links", Links: map[link.Key]guard.LinkChange{key: change}}
}

func deny(condition string) string { return "  - {when: '" + condition + "', then: deny}\n" }

func wantFinding(t *testing.T, found string, parts ...string) {
	t.Helper()
	if len(parts) == 0 && found != "" {
		t.Errorf("it finds %q", found)
	}
	for _, part := range parts {
		if !strings.Contains(found, part) {
			t.Errorf("it finds %q; want %q in that", found, part)
		}
	}
}

// An edge takes such a route for the filter's failure, and sends nobody there.
func TestRouteToOwnDomainBreaksTheFilter(t *testing.T) {
	t.Parallel()
	found := newShop(t, 100, 1).assessPush("x", `rules: [{when: "true", then: route, to: "https://go.example.com/b"}]`)
	wantFinding(t, found, "a filter would fail on 100 of 100")
}

func TestVisitorsOfPausedLinksHaveNothingToLose(t *testing.T) {
	t.Parallel()
	s := newShop(t, 100, 1)
	s.Do(&statepb.Operation{Operation: &statepb.Operation_DeleteLink{
		DeleteLink: &statepb.DeleteLink{Domain: statetest.Domain, Slug: "l0", Release: true},
	}})
	s.addLink(&link.Link{Slug: "l0", URL: "https://example.org/", State: link.StatePaused})
	wantFinding(t, s.assessPush("x", "rules:\n"+deny(`visit.slug == "l0"`)))
}

func TestAnotherLinkMayCatchTheVisitorsOfADeletedOne(t *testing.T) {
	t.Parallel()
	s := newShop(t, 100, 1)
	s.addLink(&link.Link{Slug: "*", URL: "https://example.org/others"})
	deletion := changeOfLink(func(*link.Link) *link.Link { return nil })
	wantFinding(t, s.assess(deletion), "divert 100 of 100", "are deleted")
}

// That a link ends is meant, whatever filters read the clock; and it does not hide what they would do later.
func TestLaterTimesLeaveLinksAsTheyAre(t *testing.T) {
	t.Parallel()
	s := newShop(t, 100, 1)
	_, clock := s.push("clock", "rules:\n"+deny(`visit.hour == 3 && visit.country == "KP"`))
	s.Do(clock)
	ends := func(l *link.Link) *link.Link {
		changed := *l
		changed.NotAfter = new(time.Now().Add(time.Hour).Truncate(time.Second))
		return &changed
	}
	wantFinding(t, s.assess(changeOfLink(ends)))
}

func TestQuietDomainAtALaterTime(t *testing.T) {
	t.Parallel()
	s := newShop(t, 100, 1)
	s.AddDomain("quiet.example")
	otherHour := (time.Now().UTC().Hour() + 12) % 24
	rule := deny(fmt.Sprintf(`visit.host == "quiet.example" && visit.hour == %d`, otherHour))
	found := s.assessPush("x", "rules:\n"+rule)
	wantFinding(t, found, "that happens at", "the domain quiet.example")
}

func TestStandInsAvoidALinkThatExists(t *testing.T) {
	t.Parallel()
	s := newShop(t, 0, 0)
	s.addLink(&link.Link{Slug: "example", URL: "https://example.org/", State: link.StatePaused})
	wantFinding(t, s.assessPush("x", "rules:\n"+deny("true")), "would refuse", "are made up")
}

func TestAssumedMethodAndSchemeAreNamed(t *testing.T) {
	t.Parallel()
	const (
		byMethod = "edges do not record visit.method, so it was taken to be GET"
		byScheme = "edges do not record visit.scheme, so it was taken to be https"
	)
	s := newShop(t, 100, 1)
	wantFinding(t, s.assessPush("x", "rules:\n"+deny(`visit.method != "HEAD"`)), "100 of 100", byMethod)
	wantFinding(t, s.assessPush("x", "rules:\n"+deny(`visit.scheme == "https"`)), "100 of 100", byScheme)
	found := s.assessPush("x", "rules:\n"+deny(`visit.scheme == "http"`))
	if !strings.Contains(found, "if they come over HTTP") || strings.Contains(found, byScheme) {
		t.Errorf("a rule against HTTP: %q", found)
	}

	_, active := s.push("x", "rules:\n"+deny(`visit.method == "HEAD"`))
	s.Do(active)
	candidate, _ := s.push("x", "rules:\n"+deny(`visit.scheme == "http"`))
	pending := s.assessor.Forecaster.Start(t.Context(), candidate)
	defer pending.Stop()
	made := pending.Wait()
	if made.Note != byMethod+"; "+byScheme || fmt.Sprint(made.MissingFacts) != "[scheme]" {
		t.Errorf("the forecast lacks %v, and notes %q", made.MissingFacts, made.Note)
	}
}

// BenchmarkPush is the forecast and the guard's assessment of a harmless push, for which every occasion is tried: with
// 1,000 samples, 20 domains, and 20 rule sets of which each reads the clock, the host and headers, and has a limit.
func BenchmarkPush(b *testing.B) {
	s := newShop(b, 1000, 1000)
	for i := range 19 {
		s.AddDomain(fmt.Sprintf("d%d.example.com", i))
	}
	rules := func(i int) string {
		return "rules:\n" + deny(fmt.Sprintf(`visit.user_agent.contains("scraper%d")`, i)) +
			deny(`visit.hour == 3 && visit.country == "KP"`) + deny(`visit.host == "none.example"`) +
			deny(`visit.header("Via") == "bad" || visit.header("Sec-Fetch-Mode") == "bad"`) +
			fmt.Sprintf("  - {when: 'visit.country == \"KP\"', limit: %d/minute, then: deny}\n", 6000+i)
	}
	for i := range 20 {
		_, operation := s.push(fmt.Sprint("f", i), rules(i))
		s.Do(operation)
	}
	candidate, operation := s.push("f19", rules(20))
	began := processorTime(b)
	for b.Loop() {
		pending := s.assessor.Forecaster.Start(b.Context(), candidate)
		made := pending.Wait()
		pending.Stop()
		found := s.assess(guard.Change{Kind: "filter", Name: "f19", Make: guard.By(operation)})
		if made.Visits != 1000 || found != "" {
			b.Fatal(made, found)
		}
	}
	b.ReportMetric((processorTime(b)-began).Seconds()/float64(b.N), "cpu-s/op")
}

// processorTime returns what the process has used, which others on the machine hardly change.
func processorTime(tb testing.TB) time.Duration {
	var usage syscall.Rusage
	check(tb, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
