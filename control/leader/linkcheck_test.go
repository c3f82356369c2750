package leader_test

import (
	"testing"
	"time"

	"suodi/control/leader"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// Of the links whose destinations are checked, those that were clicked are checked more often.
func TestEachVisited(t *testing.T) {
	t.Parallel()
	c, now, spool := statetest.New(t), time.Now(), clicks.NewSpool()
	c.Do(&statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{Domain: &statepb.Domain{Name: "go.example.com", Default: true, CheckDestinations: true}}}})
	c.AddLink("seen", "https://example.org/")
	c.AddLink("unseen", "https://example.org/")
	day, hour := clicks.DayOf(now.UTC())
	sum := &clicks.Sum{Head: clicks.Head{Day: day, Subject: clicks.Subject{Kind: clicks.OfDomain, Domain: "go.example.com"}}}
	click := clicks.Click{Hour: hour}
	click.Values[clicks.Slug] = "seen"
	sum.Count(&click)
	c.Do(&statepb.Operation{Operation: &statepb.Operation_AddClicks{AddClicks: &statepb.AddClicks{
		Sums: [][]byte{sum.Append(nil)}, Spools: []*statepb.ClickProgress{{Spool: spool[:], From: &feedpb.ClickPosition{}, To: &feedpb.ClickPosition{From: 1}}},
	}}})
	found := ""
	if err := c.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		return leader.EachVisited(t.Context(), r, now, func(one state.Checked) bool {
			found += string(one.Key) + one.URLs[0]
			return true
		})
	}); err != nil || found != "go.example.com\x00seenhttps://example.org/" {
		t.Errorf("%q %v", found, err)
	}
}
