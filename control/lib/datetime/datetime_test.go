package datetime_test

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/lib/datetime"
)

func zone(t *testing.T, name string) *time.Location {
	t.Helper()
	l, err := time.LoadLocation(name)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// TestParse checks all notations, in the time zone of Shanghai and with End.
func TestParse(t *testing.T) {
	t.Parallel()
	shanghai := zone(t, "Asia/Shanghai")
	const dayEnd = "2027-05-31T16:00:00Z" // of 31 May there
	for text, want := range map[string]string{
		// Days.
		"2027-05-31": dayEnd, "2027/5/31": dayEnd, "2027/05/31": dayEnd, "2027.5.31": dayEnd, "2027. 5. 31.": dayEnd, "20270531": dayEnd,
		"2027年5月31日": dayEnd, "2027年05月31日": dayEnd, "2027 年 5 月 31 日": dayEnd, "2027年5月31号": dayEnd, "２０２７年５月３１日": dayEnd,
		"2027年5月31日 星期一": dayEnd, "2027年5月31日(月)": dayEnd, "2027년 5월 31일": dayEnd, "２０２７／５／３１": dayEnd,
		"31.05.2027": dayEnd, "31.5.2027": dayEnd, "31.5.27": "ambiguous", "31/05/2027": dayEnd, "5/31/2027": dayEnd, "5/31/27": dayEnd, "31-05-2027": dayEnd,
		"31 May 2027": dayEnd, "May 31, 2027": dayEnd, "31-May-27": dayEnd, "31-May-2027": dayEnd, "May 31st, 2027": dayEnd, "Monday, May 31, 2027": dayEnd,
		"31. Mai 2027": dayEnd, "Montag, 31. Mai 2027": dayEnd, "31 mai 2027": dayEnd, "lundi 31 mai 2027": dayEnd, "31 de mayo de 2027": dayEnd, "31 maggio 2027": dayEnd,
		"46538": dayEnd, "46538.0": dayEnd, "05.06.2027": "2027-06-05T16:00:00Z",
		// Times without a zone.
		"2027-05-31 18:30": "2027-05-31T10:30:00Z", "2027-05-31 18:30:05": "2027-05-31T10:30:05Z", "2027-05-31T18:30": "2027-05-31T10:30:00Z",
		"2027/5/31 18:30": "2027-05-31T10:30:00Z", "31.05.2027 18:30": "2027-05-31T10:30:00Z", "31.05.2027, 18:30 Uhr": "2027-05-31T10:30:00Z",
		"5/31/2027 6:30 PM": "2027-05-31T10:30:00Z", "5/31/2027, 6:30:00\u202fPM": "2027-05-31T10:30:00Z", "31 May 2027 6pm": "2027-05-31T10:00:00Z", "5/31/2027 12:00 AM": "2027-05-30T16:00:00Z",
		"2027年5月31日 18:30": "2027-05-31T10:30:00Z", "2027年5月31日18时30分": "2027-05-31T10:30:00Z", "2027年5月31日 下午6:30": "2027-05-31T10:30:00Z", "2027年5月31日18时": "2027-05-31T10:00:00Z",
		"2027. 5. 31. 오후 6:30": "2027-05-31T10:30:00Z", "2027-05-31 24:00": dayEnd, "20270531183005": "2027-05-31T10:30:05Z", "202705311830": "2027-05-31T10:30:00Z", "20270531T183005": "2027-05-31T10:30:05Z",
		"46538.75": "2027-05-31T10:00:00Z", "18:30 31.05.2027": "2027-05-31T10:30:00Z",
		// Times with one.
		"2027-05-31T18:30:00Z": "2027-05-31T18:30:00Z", "2027-05-31T18:30:00.000Z": "2027-05-31T18:30:00Z", "2027-05-31T18:30:00.000+0000": "2027-05-31T18:30:00Z",
		"2027-05-31 18:30:00+00:00": "2027-05-31T18:30:00Z", "2027-05-31 18:30:00.123456+00:00": "2027-05-31T18:30:00Z", "2027-05-31T18:30+02:00": "2027-05-31T16:30:00Z", "20270531T183000Z": "2027-05-31T18:30:00Z",
		"2027-05-31 18:30:00 UTC": "2027-05-31T18:30:00Z", "2027-05-31 18:30:00 +0000 UTC": "2027-05-31T18:30:00Z", "2027-05-31 18:30:00 +0800 CST m=+0.001": "2027-05-31T10:30:00Z", "2027-05-31 18:30:00-07": "2027-06-01T01:30:00Z",
		"Mon, 31 May 2027 18:30:00 GMT": "2027-05-31T18:30:00Z", "Mon, 31 May 2027 18:30:00 +0200": "2027-05-31T16:30:00Z", "Mon May 31 2027 18:30:00 GMT+0800 (China Standard Time)": "2027-05-31T10:30:00Z",
		"Mon May 31 18:30:00 CST 2027": "2027-05-31T10:30:00Z", "2027-05-31T18:30:00+08:00[Asia/Shanghai]": "2027-05-31T10:30:00Z", "2027-05-31T18:30[Europe/Berlin]": "2027-05-31T16:30:00Z", "2027-05-31 18:30 GMT+8": "2027-05-31T10:30:00Z",
		"1811788200": "2027-05-31T18:30:00Z", "1811788200000": "2027-05-31T18:30:00Z", "1811788200.5": "2027-05-31T18:30:00Z",
		"+36h": "2027-01-02T12:00:00Z", "+3d": "2027-01-04T00:00:00Z", "+2w": "2027-01-15T00:00:00Z",
		"2027-05-31 18:30 UTC+8": "2027-05-31T10:30:00Z", "2027-05-31 18:30 Asia/Shanghai": "2027-05-31T10:30:00Z", "31/May/2027:18:30:00 +0000": "2027-05-31T18:30:00Z", "2027-05-31 18:30 (UTC)": "2027-05-31T18:30:00Z",
		"2027-05-31 18:30 America/Santo_Domingo": "2027-05-31T22:30:00Z", "2027-05-31 18:30 CEST": "2027-05-31T16:30:00Z", "2027-05-31 6:30 pm PDT": "2027-06-01T01:30:00Z",
		"北京时间2027年5月31日18:30": "2027-05-31T10:30:00Z", "2027-05-31 18:30（北京时间）": "2027-05-31T10:30:00Z", "2027-05-31Z": "2027-06-01T00:00:00Z", "2027-05-31+02:00": "2027-05-31T22:00:00Z",
		// As people speak.
		"May 31, 2027 at 6:30 p.m.": "2027-05-31T10:30:00Z", "31 May 2027, noon": "2027-05-31T04:00:00Z", "31/05/2027 à 18h30": "2027-05-31T10:30:00Z", "31.05.2027 18.30 Uhr": "2027-05-31T10:30:00Z", "2027-05-31 - 18:30": "2027-05-31T10:30:00Z",
		"2027年5月31日中午12点": "2027-05-31T04:00:00Z", "2027年5月31日晚8点半": "2027-05-31T12:30:00Z", "2027年5月31日周一下午6点一刻": "2027-05-31T10:15:00Z", "2027年5月31日凌晨2点": "2027-05-30T18:00:00Z",
		"二〇二七年五月三十一日": dayEnd, "27年5月31日": dayEnd, "le 31 mai 2027 à 18h": "2027-05-31T10:00:00Z", "二零二七年五月三十一日十八时": "2027-05-31T10:00:00Z", "+3 days": "2027-01-04T00:00:00Z", "+2 weeks": "2027-01-15T00:00:00Z",
		// Periods, of which only one end can be meant.
		"May 31, 2027 8:00-10:00": "more than one", "May 31, 2027 8:00–10:00": "more than one", "May 31, 2027 8:00 - 10:00": "more than one", "May 31, 2027 8pm-10pm": "more than one", "May 31, 2027 8-10pm": "more than one",
		"31.05.2027 8:00-10:00 Uhr": "more than one", "2027-05-31 08:00-10:00": "more than one", "2027年5月31日上午8点到下午6点": "more than one", "2027/5/31-6/2": "more than one", "2027年5月31日至6月2日": "more than one",
		"28-30 May": "more than one", "May 28-30": "more than one", "10-12 May": "more than one", "28 May - 30": "more than one", "28th & 30th May": "more than one", "28 au 30 mai": "more than one", "28.-30. Mai": "more than one",
		"5月28-30日": "more than one", "5月28日-30日": "more than one", "5月28日(五)~30日(日)": "more than one", "5월 28-30일": "more than one", "2027年5-6月": "more than one", "May 28, 30": "more than one", "28 May 10-12": "more than one",
		"May 31, 27": dayEnd, "May 31 '27": dayEnd, "31 May 27": dayEnd, "28-May-30": "2030-05-28T16:00:00Z",
		"2027-05-31/2027-06-02": "more than one", "May 31 - June 2, 2027": "more than one", "31.05.-02.06.2027": "more than one", "2027-05-31T08:00-10:00": "2027-05-31T18:00:00Z", "2027-05-31 08:00:00-10:00": "2027-05-31T18:00:00Z",
		// Ambiguous and invalid texts.
		"Tuesday, May 31, 2027": "is a Monday", "2027年5月31日 星期二": "is a Monday", "2027-05-31 18:30 (New York time)": "read as a date or time", "2027-05-31 18:30 CET": "not in use on that day", "2027-05-31 18:30 Europe/Nowhere": "not in the IANA",
		"2027年5月31日晚上2点": "the night before", "May 31, 2027 midnight": "beginning or the end of that day", "2027年5月31日上午12点": "midnight or noon", "3天后": "is a duration", "in 3 days": "is a duration", "明天": "a different date every day", "+1mo": "not a duration",
		"05/06/2027": "ambiguous", "5-6-2027": "ambiguous", "05/06/2027 18:30": "ambiguous", "01/02/03": "ambiguous", "05/05/2027": "2027-05-05T16:00:00Z",
		"2027-05-31 18:30 PST": "several meanings", "2027-05-31 18:30 EST": "several meanings", "2027": "a year", "2027-05": "a month", "31 May": "no year", "May 2027": "a month", "2027年5月": "a month", "5月31日": "no year",
		"": "read as a date or time", "soon": "read as a date or time", "2027-13-01": "is not a real date", "2027-02-30": "is not a real date", "31.02.2027": "is not a real date", "2027-05-31 25:00": "no valid time of day", "2027-05-31 18:61": "no valid time of day", "13:00 PM": "read as a date or time",
		"2027053118": "is a number", "2705311800": "is a number", "2027年5月31日 晚上12点": dayEnd, "2027-05-31 晚上12:30": "the night before", "+20000w": "not a duration",
		"47": "is a number", "1234567": "is a number", "99999999": "is a number", "99999999999999999999": "is a number", "-5": "read as a date or time", "marble 3 2027": "read as a date or time", "2027-05-31 later": "read as a date or time",
		"0027-05-31": "is not a real date", "+soon": "not a duration", "2027-05/31": "read as a date or time", "31 mai mai 2027": "read as a date or time",
	} {
		got, err := datetime.Parse(text, datetime.Options{Zone: shanghai, End: true, Now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)})
		var ambiguous *datetime.AmbiguousError
		switch {
		case err == nil:
			if got := got.Truncate(time.Second).Format(time.RFC3339); got != want {
				t.Errorf("%q: %s; want %s", text, got, want)
			}
		case errors.As(err, &ambiguous) && want == "ambiguous":
		case !strings.Contains(err.Error(), want):
			t.Errorf("%q: %v; want %s", text, err, want)
		}
	}
}

func TestBeginning(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"2027-05-31", "31.05.2027", "46538"} {
		got, err := datetime.Parse(text, datetime.Options{Zone: zone(t, "America/New_York")})
		if err != nil || !got.Day || got.Zoned || got.Format(time.RFC3339) != "2027-05-31T04:00:00Z" {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
}

// TestColumn checks that one unambiguous date resolves the others of its
// column.
func TestColumn(t *testing.T) {
	t.Parallel()
	order := datetime.OrderOf([]string{"05/06/2027", "13/06/2027", "", "soon", "2 June 2027", "1811788200"})
	if order != datetime.DayFirst {
		t.Fatalf("orders %b", order)
	}
	got, err := datetime.Parse("05/06/2027", datetime.Options{Order: order})
	if err != nil || got.Format(time.DateOnly) != "2027-06-05" {
		t.Errorf("%v, %v", got, err)
	}
	if _, err := datetime.Parse("05/13/2027", datetime.Options{Order: order}); err == nil || !strings.Contains(err.Error(), "different order from the other dates") {
		t.Errorf("a date that contradicts its column: %v", err)
	}
	if got, err := datetime.Parse("2027-05-13", datetime.Options{Order: order}); err != nil || got.Format(time.DateOnly) != "2027-05-13" {
		t.Errorf("an ISO date among others: %v, %v", got, err)
	}
}

// TestColumns checks that dates resolve others of their column only if nothing
// contradicts them, in any order of the rows.
func TestColumns(t *testing.T) {
	t.Parallel()
	for _, column := range []map[string]string{
		{"2027-05-30": "2027-05-30", "05/06/27": "could be", "31.5.27": "could be 27 May 2031 or 31 May 2027"},
		{"2027-05-30": "2027-05-30", "05/06/27": "2027-05-06", "05/31/27": "2027-05-31"},
		{"2027-05-30": "2027-05-30", "31.5.27": "could be", "05/06/2027": "could be 5 June 2027 or 6 May 2027"},
		{"2027-05-30": "2027-05-30", "25/06/2027": "2027-06-25", "05/06/2027": "2027-06-05", "05/06/27": "could be"},
		{"2027/5/30": "2027-05-30", "31.05.2027": "2027-05-31", "12/12/2027": "2027-12-12"},
		{"05/06/2027": "could be 5 June 2027 or 6 May 2027", "25/06/2027": "2027-06-25", "06/25/2027": "2027-06-25"},
		{"99/05/31": "1999-05-31", "12/12/2027": "2027-12-12", "05/06/2027": "could be"},
		{"25/06/2027": "2027-06-25", "05/06/27": "2027-06-05", "2027-02-30": "is not a real date"},
	} {
		texts := slices.Sorted(maps.Keys(column))
		for range texts {
			texts = append(texts[1:], texts[0])
			order := datetime.OrderOf(texts)
			for text, want := range column {
				got, err := datetime.Parse(text, datetime.Options{Order: order})
				if err == nil && got.Format(time.DateOnly) != want || err != nil && !strings.Contains(err.Error(), want) {
					t.Errorf("%s in %q: %v, %v; want %s", text, texts, got, err, want)
				}
			}
		}
	}
}

// TestClockChanges checks local times that occur twice or never because clocks change.
func TestClockChanges(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ zone, text, want, hint string }{
		{"Europe/Berlin", "2027-10-31 02:30", "occurs twice in Europe/Berlin, because clocks go back", "write 2027-10-31T02:30:00+02:00 or 2027-10-31T02:30:00+01:00"},
		{"Europe/Berlin", "2027-10-31 02:30:00", "occurs twice", "+01:00"},
		{"Europe/Berlin", "202710310230", "occurs twice", "+01:00"},
		{"Europe/Berlin", "31.10.2027 02:30 CET", "2027-10-31T01:30:00Z", ""},
		{"Europe/Berlin", "31.10.2027 02:30 CEST", "2027-10-31T00:30:00Z", ""},
		{"Europe/Berlin", "31.10.2027 01:59", "2027-10-30T23:59:00Z", ""},
		{"Europe/Berlin", "31.10.2027 03:00", "2027-10-31T02:00:00Z", ""},
		{"Europe/Berlin", "2027-03-28 02:30", "does not exist in Europe/Berlin, because clocks go forward", "write 2027-03-28T01:30:00+01:00 or 2027-03-28T03:30:00+02:00"},
		{"Europe/Berlin", "46474.104166667", "does not exist", "03:30"},
		{"Europe/Berlin", "2027-03-28 03:00", "2027-03-28T01:00:00Z", ""},
		{"UTC", "2027-11-07 01:30 America/New_York", "occurs twice in America/New_York", "-05:00"},
		// A day may not begin at midnight.
		{"Africa/Cairo", "2027-04-30", "2027-04-29T22:00:00Z", ""},
		{"Africa/Cairo", "2027-04-29 24:00", "2027-04-29T22:00:00Z", ""},
		{"America/Havana", "2027-11-07", "2027-11-07T04:00:00Z", ""},
	} {
		got, err := datetime.Parse(test.text, datetime.Options{Zone: zone(t, test.zone)})
		var other *datetime.ZoneError
		switch {
		case err == nil && got.Format(time.RFC3339) != test.want:
			t.Errorf("%s in %s: %s; want %s", test.text, test.zone, got.Format(time.RFC3339), test.want)
		case err != nil && (!errors.As(err, &other) || !strings.Contains(err.Error(), test.want) || !strings.Contains(datetime.Hint(err), test.hint)):
			t.Errorf("%s in %s: %v; %s", test.text, test.zone, err, datetime.Hint(err))
		}
	}
}

// TestSteady checks that relative times stay the same for a while, and are never earlier
// and at most a tenth later than given.
func TestSteady(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 1, 1, 10, 20, 30, 400, time.UTC)
	for text, want := range map[string]string{
		"+3d": "2027-01-04T12:00:00Z", "+2w": "2027-01-16T00:00:00Z", "+24h": "2027-01-02T11:00:00Z", "+1h": "2027-01-01T11:25:00Z", "+20s": "2027-01-01T10:20:51Z",
		"+5s": "+5s", "2027-05-31": "2027-05-31", "": "", "+soon": "+soon",
	} {
		if got := datetime.Steady(text, now); got != want {
			t.Errorf("%s: %s; want %s", text, got, want)
		}
		if again := datetime.Steady(text, now.Add(time.Millisecond)); again != want {
			t.Errorf("%s a moment later: %s; want %s", text, again, want)
		}
	}
}

func TestAmbiguousTellsAll(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"05/06/2027": "could be 5 June 2027 or 6 May 2027; write 2027-06-05 or 2027-05-06",
		"05/06/27":   "could be 27 June 2005, 5 June 2027 or 6 May 2027; write 2005-06-27, 2027-06-05 or 2027-05-06",
	} {
		_, err := datetime.Parse(text, datetime.Options{})
		var ambiguous *datetime.AmbiguousError
		if !errors.As(err, &ambiguous) || err.Error()+"; "+ambiguous.Hint() != want {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, seed := range []string{"2027-05-31 18:30:00+00:00", "31 May 2027 6pm", "2027年5月31日18时30分", "46538.75", "1/2/3", "+3d", "Mon May 31 18:30:00 CST 2027"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got, err := datetime.Parse(text, datetime.Options{Now: time.Unix(1e9, 0)})
		if err != nil {
			return
		}
		if again, err := datetime.Parse(got.Format(time.RFC3339Nano), datetime.Options{}); err != nil || !again.Equal(got.Time) {
			t.Errorf("%q is %v, and that is %v, %v", text, got, again, err)
		}
	})
}
