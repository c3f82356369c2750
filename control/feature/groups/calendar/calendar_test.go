package calendar_test

import (
	"strings"
	"testing"
	"time"

	"suodi/control/feature/groups/calendar"
	"suodi/control/protocol/link"
)

func TestWrite(t *testing.T) {
	t.Parallel()
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	l := &link.Link{ID: "x1", Domain: "go.example.com", Slug: "w", Title: "Friends; and more", Week: &link.Week{Entries: []link.Entry{
		{Date: "2027-10-01", Title: "Feast", URL: "https://example.com/f"},
		{Date: "2027-01-01", Title: "Over", URL: "https://example.com/o"},
		{Days: []string{"wed", "fri"}, Hours: "20:00-22:00", Title: "Show", URL: "https://example.com/s", Text: "今晚八点直播，点这里进来看，还有优惠券可以领：{link}\nBring friends, and \\ more"},
	}}}
	got := string(calendar.Write(l, "https://go.example.com/w", berlin, time.Date(2027, 3, 22, 12, 0, 0, 0, time.UTC)))
	for line := range strings.SplitSeq(strings.TrimSuffix(got, "\r\n"), "\r\n") {
		if len(line) > 75 || strings.ContainsAny(line, "\r\n") || strings.ToValidUTF8(line, "") != line {
			t.Errorf("invalid line: %q", line)
		}
	}
	whole := strings.ReplaceAll(got, "\r\n ", "")
	for _, want := range []string{
		"X-WR-CALNAME:Friends\\; and more\r\n",
		"BEGIN:DAYLIGHT\r\nDTSTART:20270328T020000\r\nTZOFFSETFROM:+0100\r\nTZOFFSETTO:+0200\r\n",
		"BEGIN:STANDARD\r\nDTSTART:20271031T030000\r\nTZOFFSETFROM:+0200\r\nTZOFFSETTO:+0100\r\n",
		"DTSTART;TZID=Europe/Berlin:20270324T200000\r\nDTEND;TZID=Europe/Berlin:20270324T220000\r\nRRULE:FREQ=WEEKLY;BYDAY=WE,FR\r\nEXDATE;TZID=Europe/Berlin:20271001T200000\r\n",
		"DTSTART;TZID=Europe/Berlin:20271001T000000\r\nDTEND;TZID=Europe/Berlin:20271002T000000\r\n",
		"可以领：https://go.example.com/w\\nBring friends\\, and \\\\ more\r\n",
	} {
		if !strings.Contains(whole, want) {
			t.Errorf("%q is missing in\n%s", want, whole)
		}
	}
	if strings.Contains(whole, "Over") || strings.Count(whole, "BEGIN:VEVENT") != 2 {
		t.Errorf("past entries are included:\n%s", whole)
	}
}

// Weekly entries keep their hours, although the first of them falls on a clock change.
func TestWriteBeforeClockChange(t *testing.T) {
	t.Parallel()
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	l := &link.Link{ID: "x1", Domain: "go.example.com", Slug: "w", Week: &link.Week{Entries: []link.Entry{
		{Days: []string{"sun"}, Hours: "02:00-04:00", Title: "Night", URL: "https://example.com/n"},
	}}}
	got := string(calendar.Write(l, "https://go.example.com/w", berlin, time.Date(2027, 3, 22, 12, 0, 0, 0, time.UTC)))
	if !strings.Contains(got, "DTSTART;TZID=Europe/Berlin:20270328T020000\r\nDTEND;TZID=Europe/Berlin:20270328T040000\r\n") {
		t.Errorf("other hours in\n%s", got)
	}
}
