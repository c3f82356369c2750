package exchange_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/link"
)

// TestDatesForSlugs checks that slugs which a workbook has as dates are reported.
func TestDatesForSlugs(t *testing.T) {
	t.Parallel()
	book := excelize.NewFile()
	for cell, value := range map[string]any{"A1": "slug", "B1": "url", "A2": time.Date(2031, 3, 5, 0, 0, 0, 0, time.UTC), "B2": "https://example.org/", "A3": "march", "B3": "https://example.org/m"} {
		if err := book.SetCellValue("Sheet1", cell, value); err != nil {
			t.Fatal(err)
		}
	}
	var file bytes.Buffer
	if err := book.Write(&file); err != nil {
		t.Fatal(err)
	}
	if got := readAll(t, file.String(), exchange.Options{}); !slices.Equal(got, []string{"2 /2031-03-05 https://example.org/ -slug", "3 /march https://example.org/m"}) {
		t.Error(got)
	}
	if got := readAll(t, "slug,url\n2031-03-05,https://example.org/\n", exchange.Options{}); !slices.Equal(got, []string{"2 /2031-03-05 https://example.org/"}) {
		t.Errorf("CSV: %q", got)
	}
}

// TestWrittenWorkbook checks that an exported workbook has dates and texts as such, no formulas, and is read again as it was.
func TestWrittenWorkbook(t *testing.T) {
	t.Parallel()
	at := time.Date(2031, 5, 31, 16, 0, 0, 0, time.UTC)
	zone := func(link.Domain) *time.Location { return time.FixedZone("", 8*3600) }
	var file bytes.Buffer
	w, err := exchange.NewWriter(&file, exchange.XLSX, nil)
	if err != nil {
		t.Fatal(err)
	}
	w.InTimeZones(zone)
	links := []link.Link{
		{Slug: "007", URL: "https://example.org/", Title: "=1+1", NotAfter: &at, ImportedClicks: 12, Quota: &link.Quota{Visits: 5}},
		{Slug: "b", URL: "https://example.org/b", Title: "'=a;'-b", Tags: []string{"x", "y"}, NotBefore: &at},
		{Slug: "long", URL: "https://example.org/c", Note: strings.Repeat("x", 33000)},
	}
	for i := range links {
		links[i].Domain = "go.example.com"
		if err := w.Write(&links[i]); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Flush(); err != nil {
		t.Fatal(err)
	}
	if omitted := w.Omitted(); omitted.Count != 1 || omitted.Links[0].Link.Slug != "long" {
		t.Errorf("omitted %+v", omitted)
	}
	book, err := excelize.OpenReader(bytes.NewReader(file.Bytes()))
	if err != nil {
		t.Fatal(err)
	}
	rows, err := book.GetRows("Sheet1")
	if err != nil {
		t.Fatal(err)
	}
	at = at.In(zone(""))
	if column := slices.Index(rows[0], "not_after"); rows[1][column] != at.Format(time.DateTime) {
		t.Errorf("not_after is %q", rows[1][column])
	}
	got, _ := read(t, &file, exchange.Options{Zone: zone})
	for i, row := range got {
		l, want := row.Link, links[i]
		if row.Err != nil || l.Slug != want.Slug || l.Title != want.Title || !slices.Equal(l.Tags, want.Tags) || l.ImportedClicks != want.ImportedClicks ||
			(l.NotAfter == nil) != (want.NotAfter == nil) || l.NotAfter != nil && !l.NotAfter.Equal(*want.NotAfter) ||
			(l.NotBefore == nil) != (want.NotBefore == nil) || l.NotBefore != nil && !l.NotBefore.Equal(*want.NotBefore) {
			t.Errorf("%+v (%v); want %+v", l, row.Err, want)
		}
	}
	if len(got) != 2 {
		t.Errorf("%d rows", len(got))
	}
}
