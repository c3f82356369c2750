package link_test

import (
	"fmt"
	"testing"
	"time"

	"suodi/control/protocol/link"
)

// at returns the unix second of a time in UTC.
func at(t testing.TB, text string) int64 {
	t.Helper()
	moment, err := time.Parse("2006-01-02 15:04", text)
	if err != nil {
		t.Fatal(err)
	}
	return moment.Unix()
}

func withRoutes(t testing.TB, routes ...link.RouteFields) link.Record {
	fields := records[0].fields
	fields.Routes = routes
	return link.Record(encode(t, fields))
}

func TestRoutesMatch(t *testing.T) {
	const to = "https://example.com/to"
	facts := func(change func(f *link.Facts)) link.Facts {
		f := link.Facts{Platforms: platforms(1, 64), Country: [2]byte{'C', 'N'}, Language: []byte("zh-Hans-CN"), Zones: &link.Zones{}}
		f.Time = at(t, "2026-03-02 10:30") // a Monday
		if change != nil {
			change(&f)
		}
		return f
	}
	clock := func(days uint8, from, until uint16, zone string) link.RouteFields {
		return link.RouteFields{Weekdays: days, FromMinute: from, ToMinute: until, Zone: zone, To: to}
	}
	for _, test := range []struct {
		name  string
		route link.RouteFields
		facts link.Facts
		want  bool
	}{
		{"platform", link.RouteFields{Platforms: platforms(5, 64), To: to}, facts(nil), true},
		{"other platform", link.RouteFields{Platforms: platforms(5), To: to}, facts(nil), false},
		{"platform and system", link.RouteFields{Platforms: platforms(1), OS: platforms(64), To: to}, facts(nil), true},
		{"platform, not system", link.RouteFields{Platforms: platforms(1), OS: platforms(65), To: to}, facts(nil), false},
		{"not the device", link.RouteFields{Platforms: platforms(1), Devices: platforms(9), To: to}, facts(nil), false},
		{"country", link.RouteFields{Countries: "CNDE", To: to}, facts(nil), true},
		{"other country", link.RouteFields{Countries: "DEUS", To: to}, facts(nil), false},
		{"country across pairs", link.RouteFields{Countries: "ACNA", To: to}, facts(nil), false},
		{"language", link.RouteFields{Languages: []string{"en", "zh"}, To: to}, facts(nil), true},
		{"language in full", link.RouteFields{Languages: []string{"zh-hans-cn"}, To: to}, facts(nil), true},
		{"narrower language", link.RouteFields{Languages: []string{"zh-hant"}, To: to}, facts(nil), false},
		{"language that only begins so", link.RouteFields{Languages: []string{"zh"}, To: to}, facts(func(f *link.Facts) { f.Language = []byte("zhx") }), false},
		{"no language", link.RouteFields{Languages: []string{"zh"}, To: to}, facts(func(f *link.Facts) { f.Language = nil }), false},
		{"hours", clock(0x7f, 10*60, 11*60, ""), facts(nil), true},
		{"hours end", clock(0x7f, 10*60, 10*60+30, ""), facts(nil), false},
		{"hours begin", clock(0x7f, 10*60+30, 10*60+31, ""), facts(nil), true},
		{"hours elsewhere", clock(0x7f, 18*60, 19*60, "Asia/Shanghai"), facts(nil), true},
		{"zone of the domain", clock(0x7f, 18*60, 19*60, ""), facts(func(f *link.Facts) { f.Zone = []byte("Asia/Shanghai") }), true},
		{"zone of its own", clock(0x7f, 10*60, 11*60, "UTC"), facts(func(f *link.Facts) { f.Zone = []byte("Asia/Shanghai") }), true},
		{"unknown zone", clock(0x7f, 0, 1440, "Mars/Olympus"), facts(nil), false},
		{"zone of the machine", clock(0x7f, 0, 1440, "Local"), facts(nil), false},
		{"monday", clock(1, 0, 1440, ""), facts(nil), true},
		{"tuesday", clock(2, 0, 1440, ""), facts(nil), false},
		{"already tuesday there", clock(2, 0, 1440, "Asia/Shanghai"), facts(func(f *link.Facts) { f.Time = at(t, "2026-03-02 16:00") }), true},
		{"past midnight, before it", clock(1, 22*60, 6*60, ""), facts(func(f *link.Facts) { f.Time = at(t, "2026-03-02 23:00") }), true},
		{"past midnight, after it", clock(1, 22*60, 6*60, ""), facts(func(f *link.Facts) { f.Time = at(t, "2026-03-03 05:59") }), true},
		{"past midnight, of another day", clock(1, 22*60, 6*60, ""), facts(func(f *link.Facts) { f.Time = at(t, "2026-03-02 05:59") }), false},
		{"past midnight, in the week's turn", clock(1<<6, 22*60, 6*60, ""), facts(func(f *link.Facts) { f.Time = at(t, "2026-03-02 05:59") }), true},
		{"summer time", clock(0x7f, 9*60, 10*60, "Europe/Berlin"), facts(func(f *link.Facts) { f.Time = at(t, "2026-07-01 07:00") }), true},
		{"winter time", clock(0x7f, 9*60, 10*60, "Europe/Berlin"), facts(func(f *link.Facts) { f.Time = at(t, "2026-01-01 08:00") }), true},
		{"dates", link.RouteFields{From: at(t, "2026-03-02 10:30"), Until: at(t, "2026-03-02 10:31"), To: to}, facts(nil), true},
		{"not yet", link.RouteFields{From: at(t, "2026-03-02 10:31"), To: to}, facts(nil), false},
		{"over", link.RouteFields{Until: at(t, "2026-03-02 10:30"), To: to}, facts(nil), false},
		{"first visits", link.RouteFields{FirstVisit: 1, LastVisit: 100, To: to}, facts(visitNumber(100)), true},
		{"not of the first visits", link.RouteFields{FirstVisit: 1, LastVisit: 100, To: to}, facts(visitNumber(101)), false},
		{"later visits", link.RouteFields{FirstVisit: 101, To: to}, facts(visitNumber(101)), true},
		{"not of the later visits", link.RouteFields{FirstVisit: 101, To: to}, facts(visitNumber(100)), false},
		{"visit without a number", link.RouteFields{FirstVisit: 101, To: to}, facts(nil), false},
	} {
		t.Run(test.name, func(t *testing.T) {
			index, target := withRoutes(t, test.route).Routes().Match(&test.facts)
			if want := map[bool]int{true: 0, false: -1}[test.want]; index != want || (string(target) == to) != test.want {
				t.Errorf("Match = %d, %q", index, target)
			}
		})
	}
}

func visitNumber(visit uint64) func(*link.Facts) {
	return func(f *link.Facts) { f.Number = visit }
}

// Forms of When.Visit, and how many visits need numbers for them.
func TestRouteVisits(t *testing.T) {
	for _, test := range []struct {
		visit, want string
		counted     uint64
	}{
		{" 1 - 100 ", "1-100", 100},
		{"-100", "1-100", 100},
		{"101-", "101-", 100},
		{"7", "7", 7},
		{"7-7", "7", 7},
		{"50-60", "50-60", 60},
		{"0", "", 0},
		{"0-5", "", 0},
		{"5-4", "", 0},
		{"-", "", 0},
		{"1-", "", 0},
		{"first", "", 0},
		{"1-2-3", "", 0},
		{"1000000000001", "", 0},
	} {
		l := link.Link{Domain: "a.example", Slug: "a", URL: "https://example.org/", Routes: []link.Route{{To: "https://example.org/b", When: link.When{Visit: test.visit}}}}
		problems := l.Normalize(link.DestinationPolicy{})
		if test.want == "" {
			if len(problems) != 1 || problems[0].Field != "routes[0].when.visit" {
				t.Errorf("%q: %v", test.visit, problems)
			}
			continue
		}
		if got := l.Routes[0].When.Visit; len(problems) != 0 || got != test.want || link.CountedVisits(got) != test.counted {
			t.Errorf("%q is %q and counts %d: %v", test.visit, got, link.CountedVisits(got), problems)
		}
		b, err := l.AppendRecord(nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		if r := link.Record(b); r.Counted() != test.counted {
			t.Errorf("%q: the record counts %d", test.visit, r.Counted())
		}
		l.Quota = &link.Quota{Visits: 6}
		if problems := l.Normalize(link.DestinationPolicy{}); (len(problems) > 0) != (test.counted > 6 && test.want != "1-100") {
			t.Errorf("%q with a quota of 6: %v", test.visit, problems)
		}
	}
}

func TestRoutesFirstWins(t *testing.T) {
	var routes []link.RouteFields
	for i := range 20 {
		routes = append(routes, link.RouteFields{Platforms: platforms(uint8(i)), To: fmt.Sprintf("https://example.com/%d", i)})
	}
	r := withRoutes(t, routes...).Routes()
	for i := range 20 {
		index, target := r.Match(&link.Facts{Platforms: platforms(uint8(i), 19)})
		if index != i || string(target) != routes[i].To {
			t.Errorf("platform %d: %d, %q", i, index, target)
		}
	}
	if index, _ := r.Match(&link.Facts{Platforms: platforms(20)}); index != -1 || r.Len() != 20 || r.Needs() != 0 {
		t.Errorf("%d of %d with needs %d", index, r.Len(), r.Needs())
	}
	none := link.Record(encode(t, records[0].fields)).Routes()
	if index, _ := none.Match(&link.Facts{}); index != -1 || none.Len() != 0 {
		t.Errorf("no routes: %d of %d", index, none.Len())
	}
}

func TestRoutesNeeds(t *testing.T) {
	const to = "https://example.com/"
	for _, test := range []struct {
		route link.RouteFields
		want  link.Needs
	}{
		{link.RouteFields{Platforms: platforms(1), To: to}, 0},
		{link.RouteFields{Countries: "CN", To: to}, link.NeedCountry},
		{link.RouteFields{Languages: []string{"zh"}, To: to}, link.NeedLanguage},
		{link.RouteFields{Weekdays: 1, ToMinute: 1, To: to}, link.NeedClock},
		{link.RouteFields{Until: 1, To: to}, link.NeedClock},
		{link.RouteFields{FirstVisit: 2, To: to}, link.NeedNumber},
		{link.RouteFields{Countries: "CN", From: 1, To: to}, link.NeedCountry | link.NeedClock},
	} {
		if got := withRoutes(t, test.route).Routes().Needs(); got != test.want {
			t.Errorf("%+v needs %d, want %d", test.route, got, test.want)
		}
	}
}

func TestSplitPick(t *testing.T) {
	fields := records[0].fields
	fields.Split = []link.ShareFields{{Weight: 1, To: "https://a.example/"}, {Weight: 0, To: "https://b.example/"}, {Weight: 3, To: "https://c.example/"}}
	split := link.Record(encode(t, fields)).Split()
	const visits = 40_000
	var counts [3]int
	for i := range uint64(visits) {
		n := split.Pick(i) // neighbouring hashes are distributed, too
		if n != split.Pick(i) {
			t.Fatal("the same hash picked another target")
		}
		counts[n]++
	}
	if counts[1] != 0 || counts[0] < visits/4*95/100 || counts[0] > visits/4*105/100 || split.Weights() != 4 || split.ByCookie() {
		t.Errorf("%v of weights 1, 0, 3", counts)
	}
	if url, weight := split.Target(2); string(url) != "https://c.example/" || weight != 3 {
		t.Errorf("target 2 is %q with %d", url, weight)
	}
	for _, n := range []int{-1, 3} {
		if url, _ := split.Target(n); url != nil {
			t.Errorf("target %d is %q", n, url)
		}
	}
	// Visitors must keep their target: changing these breaks compatibility.
	for hash, want := range map[uint64]int{0: 0, 1: 2, 1 << 63: 0, ^uint64(0): 2} {
		if got := split.Pick(hash); got != want {
			t.Errorf("hash %x picks %d, want %d", hash, got, want)
		}
	}
	if none := link.Record(encode(t, records[0].fields)).Split(); none.Len() != 0 || none.Pick(1) != -1 {
		t.Error("a link without a split has targets")
	}
}

// Twenty routes of which the last one matches, with platforms only and with
// every type of condition.
func BenchmarkRoutes(b *testing.B) {
	var sets, full []link.RouteFields
	for i := range 20 {
		f := link.RouteFields{Platforms: platforms(uint8(i)), To: "https://example.com/somewhere"}
		sets = append(sets, f)
		f.Platforms, f.OS, f.Devices, f.Countries, f.Languages = platforms(19), platforms(19), platforms(19), "CNDE", []string{"zh"}
		f.Weekdays, f.FromMinute, f.ToMinute, f.Zone, f.Until = 0x7f, uint16(i), 1440, "Asia/Shanghai", 1
		if i == 19 {
			f.Until = 0
		}
		full = append(full, f)
	}
	facts := link.Facts{
		Platforms: platforms(19), Country: [2]byte{'C', 'N'}, Language: chinese, Time: 1_800_000_000, Zones: &zones, Zone: []byte("UTC"),
	}
	for name, routes := range map[string][]link.RouteFields{"sets": sets, "everything": full} {
		r := withRoutes(b, routes...).Routes()
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if index, _ := r.Match(&facts); index != 19 {
					b.Fatal(index)
				}
			}
		})
	}
}
