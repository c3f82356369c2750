package webhook

import (
	"strings"
	"testing"
	"time"

	"suodi/control/state/statepb"
)

// Each text is a paragraph of its own, and a message says how many posts did not fit.
func TestPosts(t *testing.T) {
	t.Parallel()
	long := &statepb.EventPost{Title: "直播", Hours: "20:00-22:00", Text: strings.Repeat("好", 500) + " https://go.example.com/w"}
	e := &statepb.Event{Type: "week.today", Count: 1, Links: []*statepb.EventLink{{Domain: "go.example.com", Slug: "w", Posts: []*statepb.EventPost{
		{Title: "领券", Text: "来领 https://go.example.com/w"}, long, long,
	}}}}
	got := textOf(WeCom, e, time.Now())
	if !strings.HasPrefix(got, "Suodi · 今天发：领券 (全天)\n\n来领 https://go.example.com/w\n\n今天发：直播 (20:00-22:00)\n\n好") || !strings.HasSuffix(got, "……还有 1 条") || len(got) > 2048 {
		t.Errorf("%d bytes: %s", len(got), got)
	}
	if got := textOf(Slack, e, time.Now()); !strings.HasPrefix(got, "Suodi · Today: 领券 (all day)\n\n来领") {
		t.Error(got)
	}
	if p := PayloadOf(e); len(p.Links[0].Posts) != 3 || p.Links[0].Posts[1].Hours != "20:00-22:00" {
		t.Errorf("%+v", p)
	}
}
