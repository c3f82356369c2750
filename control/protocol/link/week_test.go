package link_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/link"
)

// weekLink returns a link with a week.
func weekLink(entries ...link.Entry) *link.Link {
	return &link.Link{Domain: "go.example.com", Slug: "w", URL: "https://example.com/gap", Week: &link.Week{Entries: entries}}
}

func to(letter string, days string, hours string) link.Entry {
	e := link.Entry{Hours: hours, Title: letter, URL: "https://example.com/" + letter}
	if strings.HasPrefix(days, "2") {
		e.Date = days
	} else {
		e.Days = strings.Split(days, ",")
	}
	return e
}

// greeting returns an entry that is only posted.
func greeting(title, days, hours string) link.Entry {
	e := to(title, days, hours)
	e.URL = ""
	return e
}

// Edges follow the week in the domain's time zone.
func TestWeekAtEdges(t *testing.T) {
	t.Parallel()
	l := weekLink(
		to("coupon", "mon", ""), to("live", "Wednesday", "20-22"), to("late", "sat", "22:00-2:00"), to("sale", "fri", ""),
		to("eve", "2027-12-24", "18:00-02:00"), to("holiday", "2027-10-01", ""),
		to("night", "sun", "01:00-04:00"), greeting("hello", "mon,fri", "08:00-09:00"),
	)
	if p := l.Normalize(link.DestinationPolicy{}); len(p) > 0 {
		t.Fatal(p)
	}
	b, err := l.AppendRecord(nil, func([]string) (link.Platforms, error) { return link.Platforms{}, nil })
	if err != nil {
		t.Fatal(err)
	}
	record, err := link.CheckRecord(b)
	if err != nil {
		t.Fatal(err)
	}
	var zones link.Zones
	for _, test := range []struct{ zone, at, want string }{
		{"Asia/Shanghai", "2027-03-01 00:00", "coupon"},
		{"Asia/Shanghai", "2027-03-01 08:30", "coupon"},
		{"Asia/Shanghai", "2027-02-28 23:59", ""}, // Sunday
		{"Asia/Shanghai", "2027-03-03 19:59", ""},
		{"Asia/Shanghai", "2027-03-03 20:00", "live"},
		{"Asia/Shanghai", "2027-03-03 22:00", ""},
		{"Asia/Shanghai", "2027-03-07 01:30", "late"}, // a Sunday: both match, and the first is taken
		{"Asia/Shanghai", "2027-03-07 02:00", "night"},
		{"Asia/Shanghai", "2027-10-01 12:00", "holiday"}, // a Friday, whose entry it replaces
		{"Asia/Shanghai", "2027-12-24 17:59", "sale"},    // a Friday again
		{"Asia/Shanghai", "2027-12-24 18:00", "eve"},
		{"Asia/Shanghai", "2027-12-25 01:59", "eve"},
		{"Asia/Shanghai", "2027-12-25 02:00", ""},
		// Clocks go forward from 2:00 to 3:00 on 28 March, and back from 3:00 to 2:00 on 31 October.
		{"Europe/Berlin", "2027-03-28 01:59", "late"},
		{"Europe/Berlin", "2027-03-28 03:00", "night"},
		{"Europe/Berlin", "2027-03-28 04:00", ""},
		{"Europe/Berlin", "2027-10-31 03:59", "night"},
		{"America/New_York", "2027-12-24 18:00", "eve"},
	} {
		zone, err := time.LoadLocation(test.zone)
		if err != nil {
			t.Fatal(err)
		}
		at, err := time.ParseInLocation("2006-01-02 15:04", test.at, zone)
		if err != nil {
			t.Fatal(err)
		}
		_, got := record.Routes().Match(&link.Facts{Time: at.Unix(), Zone: []byte(test.zone), Zones: &zones})
		if want := test.want; want == "" && got != nil || want != "" && string(got) != "https://example.com/"+want {
			t.Errorf("%s in %s leads to %q, want %q", test.at, test.zone, got, test.want)
		}
	}
}

// On and Next agree with what edges do.
func TestWeekOn(t *testing.T) {
	t.Parallel()
	shanghai := time.FixedZone("", 8*60*60)
	l := weekLink(to("sale", "fri", ""), to("show", "fri", "20:00-22:00"), to("feast", "2027-10-01", ""), to("eve", "2027-12-24", "18:00-24:00"), to("late", "thu", "22:00-02:00"), to("eid", "2027-03-11", ""), to("daily", "mon,tue,wed,thu,fri,sat,sun", "08:00-09:00"),
		greeting("thanks", "2027-11-25", "12:00-23:00"), to("quiz", "thu", "19:00-20:00"), greeting("closed", "2027-12-31", ""))
	if p := l.Normalize(link.DestinationPolicy{}); len(p) > 0 {
		t.Fatal(p)
	}
	for day, want := range map[string]string{
		"2027-03-05": "sale daily show", "2027-10-01": "feast", "2027-12-24": "sale daily eve", "2027-03-06": "daily",
		"2027-03-04": "daily quiz late", "2027-03-11": "eid", // whose hours after midnight belong to the next day
		"2027-11-25": "daily thanks quiz late", "2027-12-31": "closed daily show",
	} {
		at, err := time.ParseInLocation(time.DateOnly, day, shanghai)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, i := range l.Week.On(link.DayOf(at)) {
			got = append(got, l.Week.Entries[i].Title)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("on %s there are %v, want %s", day, got, want)
		}
	}
	next := func(title, now string) string {
		at, err := time.ParseInLocation("2006-01-02 15:04", now, shanghai)
		if err != nil {
			t.Fatal(err)
		}
		for i, e := range l.Week.Entries {
			if e.Title == title {
				begins, ends, ok := l.Week.Next(i, at)
				return fmt.Sprint(begins.Format("01-02 15:04"), " ", ends.Format("01-02 15:04"), " ", ok)
			}
		}
		return "none"
	}
	for _, test := range [][3]string{
		{"show", "2027-03-05 21:00", "03-05 20:00 03-05 22:00 true"},
		{"show", "2027-03-05 22:00", "03-12 20:00 03-12 22:00 true"},
		{"show", "2027-09-30 12:00", "10-08 20:00 10-08 22:00 true"}, // the feast replaces it once
		{"eve", "2027-03-05 22:00", "12-24 18:00 12-25 00:00 true"},
		{"eve", "2027-12-25 00:00", "01-01 00:00 01-01 00:00 false"},
	} {
		if got := next(test[0], test[1]); got != test[2] {
			t.Errorf("%s after %s is %s, want %s", test[0], test[1], got, test[2])
		}
	}
}

// Of two entries that overlap the one that begins later takes precedence, whatever
// other days they have.
func TestWeekOverlaps(t *testing.T) {
	t.Parallel()
	for _, days := range [][2]string{{"wed", "mon,tue,wed,thu,fri"}, {"mon,wed", "tue,wed,thu,fri"}, {"wed,sun", "wed"}} {
		l := weekLink(to("live", days[0], "20:00-22:00"), to("advice", days[1], "09:00-21:00"))
		if p := l.Normalize(link.DestinationPolicy{}); len(p) > 0 {
			t.Fatal(p)
		}
		if first := l.Week.Entries[l.Week.Order()[0]].Title; first != "live" {
			t.Errorf("with %v %s comes first", days, first)
		}
	}
	l := weekLink(to("live", "wed", "22:00-00:00"), to("advice", "wed", "22:00-24:00"))
	if p := l.Normalize(link.DestinationPolicy{}); len(p) != 1 {
		t.Errorf("the same hours: %v", p)
	}
}

// Clocks skip 2:00 to 3:00 on 28 March in Berlin, a Sunday.
func TestWeekSkipsAnHour(t *testing.T) {
	t.Parallel()
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	l := weekLink(to("skipped", "sun", "02:00-03:00"), to("late", "sun", "02:30-05:00"))
	if p := l.Normalize(link.DestinationPolicy{}); len(p) > 0 {
		t.Fatal(p)
	}
	now := time.Date(2027, 3, 27, 12, 0, 0, 0, berlin)
	for i, want := range []string{"2027-04-04T02:00:00+02:00", "2027-03-28T03:00:00+02:00"} {
		if begins, _, _ := l.Week.Next(i, now); begins.Format(time.RFC3339) != want {
			t.Errorf("%s begins at %s, want %s", l.Week.Entries[i].Title, begins.Format(time.RFC3339), want)
		}
	}
}

func TestNormalizeWeek(t *testing.T) {
	t.Parallel()
	own := link.DestinationPolicy{OwnDomains: func(d link.Domain, _ string) bool { return d == "go.example.com" }}
	for _, test := range []struct {
		name, field string
		entry       link.Entry
	}{
		{"as it is", "", to("a", "tue", "9-18")},
		{"no title", "week.entries[1].title", link.Entry{Days: []string{"tue"}, URL: "https://example.com/"}},
		{"no day", "week.entries[1].days", link.Entry{Title: "a", URL: "https://example.com/"}},
		{"no such day", "week.entries[1].days[0]", to("a", "someday", "")},
		{"no such date", "week.entries[1].date", to("a", "2027-02-30", "")},
		{"a date too short", "week.entries[1].date", to("a", "2027-2-3", "")},
		{"no hours", "week.entries[1].hours", to("a", "tue", "25-26")},
		{"the same time", "week.entries[1]", to("a", "sun,mon", "")},
		{"a live code of ours", "", link.Entry{Title: "a", Days: []string{"tue"}, URL: "https://go.example.com/a"}},
		{"the link itself", "week.entries[1].url", link.Entry{Title: "a", Days: []string{"tue"}, URL: "https://go.example.com/w?from=a.1"}},
		{"a greeting", "", link.Entry{Title: "a", Days: []string{"tue"}}},
		{"too long a text", "week.entries[1].text", link.Entry{Title: "a", Days: []string{"tue"}, URL: "https://example.com/", Text: strings.Repeat("长", 501)}},
	} {
		l := weekLink(to("first", "mon", "0-24"), test.entry)
		problems := l.Normalize(own)
		if test.field == "" && len(problems) > 0 || test.field != "" && (len(problems) != 1 || problems[0].Field != test.field) {
			t.Errorf("%s: %v, want %s", test.name, problems, test.field)
		}
	}
	name := strings.Repeat("a1", 32)
	l := weekLink(link.Entry{Title: "a", Days: []string{"tue"}, URL: "https://example.com/", Picture: strings.ToUpper(name)})
	if p := l.Normalize(own); len(p) > 0 || l.Week.Entries[0].Picture != name {
		t.Errorf("a picture named in capitals: %v, stored as %s", p, l.Week.Entries[0].Picture)
	}
	l = weekLink()
	l.Live = &link.Live{}
	if p := l.Normalize(own); len(p) != 1 || p[0].Field != "week" {
		t.Errorf("with a live code: %v", p)
	}
	l = weekLink(make([]link.Entry, link.MaxEntries+1)...)
	if p := l.Normalize(own); len(p) != 1 || p[0].Field != "week.entries" {
		t.Errorf("too many: %v", p)
	}
}

func TestPost(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ text, want, greeting string }{
		{"", "Sale\nhttps://s/a", "Sale"}, {"Come: {link} now", "Come: https://s/a now", "Come: https://s/a now"}, {"Come", "Come\nhttps://s/a", "Come"},
	} {
		e := link.Entry{Title: "Sale", Text: test.text, URL: "https://example.com/"}
		if got := e.Post("https://s/a"); got != test.want {
			t.Errorf("%q is posted as %q", test.text, got)
		}
		e.URL = ""
		if got := e.Post("https://s/a"); got != test.greeting {
			t.Errorf("%q is posted as %q without a URL", test.text, got)
		}
	}
}

// An entry does not lead back to its link, also on a domain that ignores case.
func TestWeekLeadsBack(t *testing.T) {
	t.Parallel()
	for _, folds := range []bool{false, true} {
		l := &link.Link{Domain: "go.example.com", Slug: "promo", URL: "https://example.org/", Week: &link.Week{Entries: []link.Entry{{Days: []string{"mon"}, Title: "Promo", URL: "https://go.example.com/Promo"}}}}
		wrong := l.Normalize(link.DestinationPolicy{OwnDomains: func(host link.Domain, _ string) bool { return host == "go.example.com" }, FoldCase: folds})
		if (len(wrong) > 0) != folds {
			t.Errorf("if case is ignored (%t): %v", folds, wrong)
		}
	}
}
