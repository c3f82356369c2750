package api_test

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/api"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
)

// TestWaitingClicks checks that counts include clicks that edges have not sent yet, and include them
// only once when they have been sent.
func TestWaitingClicks(t *testing.T) {
	for name, rarely := range map[string]bool{"an edge sends rarely": true, "all send at once": false} {
		t.Run(name, func(t *testing.T) {
			onOneDay(t, func(t *testing.T) { testWaitingClicks(t, rarely) })
		})
	}
}

func testWaitingClicks(t *testing.T, rarely bool) {
	const main = "go.example.com"
	day, hour := clicks.DayOf(time.Now().UTC())
	var asked atomic.Int32
	window := clicks.Waiting{Spool: clicks.NewSpool(), To: 3}
	for _, subject := range []clicks.Subject{{Kind: clicks.OfDomain, Domain: main}, {Kind: clicks.OfLink, Domain: main, Name: "c"}} {
		sum := clicks.Sum{Head: clicks.Head{Day: day, Subject: subject}}
		for i := range 3 {
			click := clicks.Click{Hour: hour, Visitor: uint32(100 + i)}
			click.Values[clicks.Slug], click.Values[clicks.Country] = "c", "FR"
			sum.Count(&click)
		}
		window.Sums = append(window.Sums, sum.Append(nil))
	}
	n := openWith(t, api.Config{WaitingClicks: func(ctx context.Context, subjects []clicks.Subject) []clicks.Waiting {
		if len(subjects) == 0 {
			return make([]clicks.Waiting, map[bool]int{true: 1}[rarely])
		}
		if deadline, _ := ctx.Deadline(); rarely != (time.Until(deadline) > 100*time.Millisecond) {
			t.Errorf("edges have %v to answer", time.Until(deadline))
		}
		asked.Add(1)
		answer := window
		answer.Sums = slices.DeleteFunc(slices.Clone(window.Sums), func(sum []byte) bool {
			head, _, err := clicks.CutHead(sum)
			return err != nil || !slices.Contains(subjects, head.Subject)
		})
		return []clicks.Waiting{answer}
	}})
	n.send("POST", "/v1/imports", strings.NewReader(`{"url":"https://example.org/","slug":"c","created_at":"2020-01-01T00:00:00Z"}`),
		"Content-Type", "application/x-ndjson").want(200)
	n.count(visit{domain: main, slug: "c", people: 2, ago: 1})
	const counted = "when they are counted"
	look := func(when string) {
		t.Helper()
		n.do("GET", "/v1/stats/totals?slug=c", "").want(200).is(5, "people")
		n.do("GET", "/v1/stats/series?slug=c&step=day&days=1", "").want(200).is(3, "points", 0, "people")
		n.do("GET", "/v1/stats/top?by=country&slug=c", "").want(200).is("FR", "values", 0, "value").is(3, "values", 0, "people")
		n.do("GET", "/v1/stats/top?by=slug", "").want(200).is("c", "values", 0, "value").is(5, "values", 0, "people")
		if rarely || when == counted { // lists do not wait for edges that send at once
			n.do("GET", "/v1/links", "").want(200).is(5, "links", 0, "clicks", "people").is(3, "links", 0, "clicks", "days", 29)
		}
		if t.Failed() {
			t.Fatal(when)
		}
	}
	look("while they wait")
	if asked.Load() == 0 {
		t.Error("no edge was asked")
	}
	slices.SortFunc(window.Sums, bytes.Compare)
	n.state.Do(&statepb.Operation{Operation: &statepb.Operation_AddClicks{AddClicks: &statepb.AddClicks{
		Sums: window.Sums, Spools: []*statepb.ClickProgress{{Spool: window.Spool[:], From: &feedpb.ClickPosition{}, To: &feedpb.ClickPosition{From: window.To}}},
	}}})
	look(counted)
}
