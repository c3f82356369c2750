package exchange_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/link"
)

// TestUsedUp checks that clicks counted by another service are subtracted from the
// limit.
func TestUsedUp(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][]string{
		`{"shortCode":"a","longUrl":"https://example.org/","visitsSummary":{"total":100},"meta":{"maxVisits":100}}
{"shortCode":"b","longUrl":"https://example.org/","visitsSummary":{"total":60},"meta":{"maxVisits":100}}
{"shortCode":"c","longUrl":"https://example.org/","visitsSummary":{"total":0},"meta":{"maxVisits":100}}`: {
			"1 /a https://example.org/ archived ≤100 ×100 -quota", "2 /b https://example.org/ ≤40 ×60 -quota", "3 /c https://example.org/ ≤100",
		},
		"slug,url,clicks,clicks_limit\na,https://example.org/,120,100\nb,https://example.org/,60,100\n": {
			"2 /a https://example.org/ archived ≤100 ×120 -quota", "3 /b https://example.org/ ≤40 ×60 -quota",
		},
		"slug,url,imported_clicks,quota\na,https://example.org/,120,100\n": {"2 /a https://example.org/ ≤100 ×120"}, // native: those clicks were before the quota
	} {
		if got := readAll(t, text, exchange.Options{}); !slices.Equal(got, want) {
			t.Errorf("%s: %q; want %q", text, got, want)
		}
	}
}

// counted reports three clicks of each link, and ten used visits of each quota.
type counted struct{}

func (counted) Clicks(*link.Link) (uint64, error) { return 3, nil }

func (counted) VisitsLeft(l *link.Link) (uint64, error) { return l.Quota.Visits - 10, nil }

func written(t *testing.T, format exchange.Format, links ...*link.Link) (string, exchange.Omitted) {
	t.Helper()
	var file bytes.Buffer
	w, err := exchange.NewWriter(&file, format, func(d link.Domain) string { return "https://" + string(d) })
	if err != nil {
		t.Fatal(err)
	}
	w.CountWith(counted{})
	for _, l := range links {
		if err := w.Write(l); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Flush(); err != nil {
		t.Fatal(err)
	}
	return file.String(), w.Omitted()
}

// TestQuotaElsewhere checks that an imported link gets only the visits left of its
// quota, unless it is the same link.
func TestQuotaElsewhere(t *testing.T) {
	t.Parallel()
	at := time.Date(2031, 1, 2, 3, 4, 5, 0, time.UTC)
	for _, format := range []exchange.Format{exchange.NDJSON, exchange.CSV} {
		for visits, want := range map[uint64]string{25: "/a https://example.org/ 302 active at 2031-01-02 ≤15 -quota", 10: "/a https://example.org/ 302 archived at 2031-01-02 ≤10 -quota"} {
			file, _ := written(t, format, &link.Link{
				ID: "id", Domain: "go.example.com", Slug: "a", URL: "https://example.org/", Status: 302, State: link.StateActive, Quota: &link.Quota{Visits: visits}, CreatedAt: at, UpdatedAt: at,
			})
			for _, there := range []*link.Link{nil, {ID: "other"}, {ID: "id"}} {
				rows, _ := read(t, strings.NewReader(file), exchange.Options{})
				row := rows[0]
				row.SpendQuota(there)
				if there != nil && there.ID == "id" {
					if row.Link.Quota.Visits != visits || row.Link.State != link.StateActive || len(row.Lost) != 0 {
						t.Errorf("%s: the same link is %s", format, shown(row))
					}
				} else if got := shown(row); !row.TellsVisitsLeft() || !strings.HasSuffix(got, want) {
					t.Errorf("%s: %s; want %s", file, got, want)
				}
			}
		}
	}
}

// TestFiguresForOthers checks that exports for other services have all clicks, and that tags
// which they cannot represent are listed as omitted.
func TestFiguresForOthers(t *testing.T) {
	t.Parallel()
	l := &link.Link{Domain: "go.example.com", Slug: "a", URL: "https://example.org/", Status: 302, State: link.StateActive, ImportedClicks: 4, Tags: []string{"Berlin, Mitte", "a|b", "c"}}
	for format, tags := range map[exchange.Format]string{exchange.ShlinkCSV: "Berlin, Mitte,c", exchange.BitlyCSV: "a|b,c", exchange.DubCSV: "a|b,c", exchange.YOURLSCSV: "", exchange.YOURLSPlugin: ""} {
		file, omitted := written(t, format, l)
		rows, _ := read(t, strings.NewReader(file), exchange.Options{})
		if got := rows[0].Link; got.ImportedClicks != 7 || strings.Join(got.Tags, ",") != tags {
			t.Errorf("%s came back as %+v of\n%s", format, got, file)
		}
		if !slices.Contains(omitted.Fields, exchange.OmittedField{Name: "tags", Links: 1}) {
			t.Errorf("%s: %+v", format, omitted)
		}
	}
}
