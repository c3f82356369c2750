package campaign_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"suodi/control/feature/campaigns/campaign"
)

func TestCourse(t *testing.T) {
	t.Parallel()
	first := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)
	for _, test := range []struct {
		name              string
		days              []uint64
		part              float64
		more              int
		over              bool
		reached, expected uint64
		on                string
		off               bool
	}{
		{"on course", []uint64{10, 10, 10, 5}, 0.5, 6, false, 35, 100, "2026-03-11", false},
		{"reached", []uint64{60, 50, 0}, 0.1, 6, false, 110, 471, "2026-03-02", false},
		{"short", []uint64{2, 2, 2, 1}, 0.5, 6, false, 7, 20, "", true},
		{"over", []uint64{2, 2, 2, 1}, 0, -3, true, 7, 7, "", false},
		{"just begun", []uint64{0}, 0, 6, false, 0, 0, "", false},
		{"nothing for days", []uint64{0, 0, 0}, 0.5, 6, false, 0, 0, "", true},
		{"too early", []uint64{30, 5}, 0.5, 6, false, 35, 0, "", false},
		{"short and half over", []uint64{60}, 0.5, 0, false, 60, 120, "2026-03-01", false},
	} {
		g := campaign.Course("orders", 100, first, test.days, test.part, max(test.more, 0), test.over)
		if g.Reached != test.reached || g.Expected != test.expected || g.On != test.on || g.Early != (test.name == "just begun" || test.name == "too early") || g.OffCourse(len(test.days)) != test.off {
			t.Errorf("%s: %+v, off course: %t", test.name, g, g.OffCourse(len(test.days)))
		}
	}
}

func TestJudge(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name       string
		a, b       campaign.Target
		winner     string
		from, to   int // how sure
		moreOrders bool
	}{
		{"clear", campaign.Target{Letter: "A", Clicks: 2870, Orders: 126}, campaign.Target{Letter: "B", Clicks: 2914, Orders: 170}, "B", 98, 99, false},
		{"early", campaign.Target{Letter: "A", Clicks: 287, Orders: 12}, campaign.Target{Letter: "B", Clicks: 291, Orders: 16}, "", 70, 85, true},
		{"equal", campaign.Target{Letter: "A", Clicks: 100, Orders: 5}, campaign.Target{Letter: "B", Clicks: 100, Orders: 5}, "", 50, 50, false},
		{"nothing sold", campaign.Target{Letter: "A", Clicks: 100}, campaign.Target{Letter: "B", Clicks: 100}, "", 0, 0, false},
		{"too few", campaign.Target{Letter: "A", Clicks: 30, Orders: 4}, campaign.Target{Letter: "B", Clicks: 30}, "", 90, 99, true},
	} {
		trial := campaign.Comparison{Targets: []campaign.Target{test.a, test.b}}
		trial.Judge()
		if trial.Winner != test.winner || trial.Sure < test.from || trial.Sure > test.to || test.moreOrders != (trial.Missing > 0) {
			t.Errorf("%s: %+v", test.name, trial)
		}
	}
}

// A report needs no editing, in either language.
func TestText(t *testing.T) {
	t.Parallel()
	r := &campaign.Results{
		Title: "春茶上新", From: "2026-03-15", To: "2026-03-21", Goal: &campaign.Goal{Of: "orders", Target: 1500, Reached: 1142, Expected: 1700, On: "2026-03-28"},
		Days: make([]campaign.Day, 7), Now: campaign.Sum{People: 12480, Orders: 412, Values: []campaign.Value{{Currency: "CNY", Amount: 36250}}},
		Before: campaign.Sum{People: 10576},
		Links:  []campaign.Place{link("地铁站北口", "link", 0, 140), link("福利群 3", "link", 0, 0)},
		Steps:  []campaign.Step{{Kind: "unseen", Title: "政务大厅", LinkKind: "poster"}},
	}
	for chinese, want := range map[bool]string{
		true: `【春茶上新】3月15日至21日

访问 12,480 次，比前一周多 18%。成交 412 单，36,250 元。

“地铁站北口”最给力，带来 140 单。

目标 1,500 单，已经做到 1,142 单。照这个速度，3月28日就能达成。

去看看“政务大厅”的海报还在不在，一直没人扫。

详细数据 https://go.example/r`,
		false: `春茶上新, 15 to 21 March

12,480 clicks, 18% more than the week before. 412 orders, worth 36,250 CNY.

“地铁站北口” did best, with 140 orders.

So far, we have 1,142 of the 1,500 orders we want. At this pace, we will get there on 28 March.

Is the poster “政务大厅” still up? Nobody has scanned it.

More: https://go.example/r`,
	} {
		if got := r.Text(chinese, "https://go.example/r"); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
	few := &campaign.Results{Now: campaign.Sum{People: 100, Orders: 1}, Links: []campaign.Place{{Title: "shop", Sum: campaign.Sum{Orders: 1, People: 21}}, {Title: "station", Sum: campaign.Sum{People: 79}}}}
	few.Now.Unconfirmed = 1
	if got := few.Text(false, ""); !strings.Contains(got, "“station” did best, with 79 clicks") ||
		!strings.Contains(got, "1 order (not confirmed by the shop)") {
		t.Errorf("of few orders: %s", got)
	}
	even := &campaign.Results{Now: campaign.Sum{People: 932, Orders: 162}, Goal: &campaign.Goal{Of: "orders", Target: 200, Reached: 162}}
	for i := range 15 {
		even.Links = append(even.Links, campaign.Place{Title: fmt.Sprint("poster ", i), Sum: campaign.Sum{Orders: uint64(i)}})
	}
	if got := even.Text(false, ""); !strings.Contains(got, "“poster 14” did best, with 14 orders.") || !strings.HasSuffix(got, "Our goal is 200 orders: 38 to go.") {
		t.Errorf("of many equal links: %s", got)
	}
	week := func(now, before uint64) campaign.Results {
		return campaign.Results{From: "2026-12-28", To: "2027-01-03", Days: make([]campaign.Day, 7), Now: campaign.Sum{People: now}, Before: campaign.Sum{People: before}}
	}
	nothing, risen, sold, slow, soon, early := week(0, 240), week(1000, 200), week(90, 100), week(5, 0), week(5, 0), week(0, 3)
	sold.Now.Orders, sold.Now.Values = 2, []campaign.Value{{Currency: "EUR", Amount: 1234.5}, {Currency: "CNY", Amount: 29.9}, {Currency: "JPY", Amount: 500}}
	slow.Goal, slow.Ends = &campaign.Goal{Of: "orders", Target: 100, Reached: 5, Expected: 60}, "2027-01-31"
	soon.Goal = &campaign.Goal{Of: "orders", Target: 100, Reached: 5}
	unstarted := week(5, 0)
	unstarted.Starts, unstarted.Goal = "2027-01-09", &campaign.Goal{Of: "clicks", Target: 50}
	early.Goal = &campaign.Goal{Of: "members", Target: 50}
	unsold, crowded := week(5, 0), week(5, 0)
	unsold.Goal = &campaign.Goal{Of: "orders", Target: 20}
	crowded.Steps = []campaign.Step{{Kind: "expiring", Group: "A", Left: 10}}
	for _, test := range []struct {
		of      campaign.Results
		chinese string
		english string
	}{
		{nothing, "【全部短链】12月28日至1月3日\n\n没有人访问，前一周有 240 次。", "All links, 28 December to 3 January\n\nNo clicks; the week before had 240."},
		{risen, "访问 1,000 次，是前一周的 5 倍。", "1,000 clicks, 5 times as many as the week before."},
		{sold, "访问 90 次，比前一周少 10%。成交 2 单，1,235 EUR、29.90 元、500 JPY。", "90 clicks, 10% fewer than the week before. 2 orders, worth 1,235 EUR, 29.90 CNY and 500 JPY."},
		{slow, "访问 5 次。\n\n目标 100 单，已经做到 5 单。照现在的速度，结束时还差 40 单。", "5 clicks.\n\nSo far, we have 5 of the 100 orders we want. At this pace, we will be 40 short at the end."},
		{soon, "访问 5 次。\n\n目标 100 单，已经做到 5 单。", "5 clicks.\n\nSo far, we have 5 of the 100 orders we want."},
		{unstarted, "活动 1月9日才开始，以上数据不计入活动。", "5 clicks.\n\nThe campaign starts on 9 January, so none of this counts yet."},
		{unsold, "从活动短链来的订单，才算进活动。", "or its customer last came through one."},
		{crowded, "“A”只剩 10 个名额，请加一个备用群。", "“A” has only 10 places left: please add a spare group."},
		{early, "没有人访问。\n\n目标 50 人，现在还是 0。", "No clicks.\n\nThe goal is 50 members; there are none yet."},
	} {
		if got := test.of.Text(true, ""); !strings.HasSuffix(got, test.chinese) {
			t.Errorf("got\n%s\nwant\n%s", got, test.chinese)
		}
		if got := test.of.Text(false, ""); !strings.HasSuffix(got, test.english) {
			t.Errorf("got\n%s\nwant\n%s", got, test.english)
		}
	}
}
