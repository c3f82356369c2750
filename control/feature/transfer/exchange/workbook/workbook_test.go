package workbook_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/xuri/excelize/v2"

	"suodi/control/feature/transfer/exchange/workbook"
)

func csv(t *testing.T, file []byte) string {
	t.Helper()
	if is, err := workbook.Check(file); !is || err != nil {
		t.Fatalf("is it a workbook? %v, %v", is, err)
	}
	sheet, err := workbook.Open(bytes.NewReader(file), uint64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = sheet.Close() }()
	text, err := io.ReadAll(sheet)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestTooLarge checks that a workbook which is too large is rejected before it is
// read.
func TestTooLarge(t *testing.T) {
	t.Parallel()
	if _, err := workbook.Open(iotest.ErrReader(errors.New("read")), workbook.MaxSize+1); err == nil || !strings.Contains(err.Error(), "more than 64 MiB") {
		t.Error(err)
	}
}

// TestExcel checks that cells have their displayed text, dates are in ISO 8601, and
// rows keep their positions.
func TestExcel(t *testing.T) {
	t.Parallel()
	book := excelize.NewFile()
	american, german, hour, zeros := "m/d/yy", "dd.mm.yyyy", "d/m/yyyy h:mm", "000"
	at := time.Date(2027, 6, 5, 18, 30, 0, 0, time.UTC)
	set := func(cell string, value any, format *string) {
		t.Helper()
		if err := book.SetCellValue("Sheet1", cell, value); err != nil {
			t.Fatal(err)
		}
		if format == nil {
			return
		}
		style, err := book.NewStyle(&excelize.Style{CustomNumFmt: format})
		if err == nil {
			err = book.SetCellStyle("Sheet1", cell, cell, style)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	set("A1", "slug", nil)
	set("B1", "ends, all", nil)
	set("A3", 7, &zeros)
	set("B3", at.Truncate(24*time.Hour), &american)
	set("A4", "two\nlines", nil)
	set("B4", at.Truncate(24*time.Hour), &german)
	set("A5", 20270531, nil)
	set("B5", at, &hour)
	set("A6", 123456789012345, nil)
	set("B6", at.Truncate(24*time.Hour), nil)
	if _, err := book.NewSheet("More"); err != nil {
		t.Fatal(err)
	}
	file, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	const want = "slug,\"ends, all\"\n\n007,2027-06-05\n\"two\nlines\",2027-06-05\n20270531,2027-06-05 18:30:00\n123456789012345,2027-06-05"
	if got := csv(t, file.Bytes()); !strings.HasPrefix(got, want) {
		t.Errorf("read\n%s\nwant\n%s", got, want)
	}
}

func TestOpenDocument(t *testing.T) {
	t.Parallel()
	var file bytes.Buffer
	w := zip.NewWriter(&file)
	for name, text := range map[string]string{
		"mimetype": "application/vnd.oasis.opendocument.spreadsheet",
		"content.xml": `<office:document-content xmlns:office="o" xmlns:table="t" xmlns:text="x"><office:body><office:spreadsheet><table:calculation-settings><table:null-date table:date-value="1904-01-01"/></table:calculation-settings><table:table table:name="Links">
<table:table-column/><table:table-row><table:table-cell office:value-type="string"><text:p>slug</text:p></table:table-cell><table:table-cell><text:p>ends</text:p></table:table-cell></table:table-row>
<table:table-row table:number-rows-repeated="2"><table:table-cell table:number-columns-repeated="1024"/></table:table-row>
<table:table-row><table:table-cell office:value-type="float" office:value="7"><office:annotation><text:p>look</text:p></office:annotation><text:p>007</text:p></table:table-cell>
<table:table-cell office:value-type="date" office:date-value="2027-06-05"><text:p>05/06/27</text:p></table:table-cell></table:table-row>
<table:table-row><table:table-cell><text:p>a<text:s text:c="2"/>b</text:p><text:p>c</text:p></table:table-cell><table:table-cell table:number-columns-repeated="2"/><table:table-cell><text:p>z</text:p></table:table-cell>
<table:table-cell office:date-value="2027-06-06"><text:p>06.06.27 00:00</text:p></table:table-cell><table:table-cell office:date-value="2027-06-06T00:00:00"><text:p>6 June</text:p></table:table-cell></table:table-row>
<table:table-row table:number-rows-repeated="1048571"><table:table-cell table:number-columns-repeated="1024"/></table:table-row>
</table:table><table:table table:name="Other"><table:table-row><table:table-cell><text:p>no</text:p></table:table-cell></table:table-row></table:table></office:spreadsheet></office:body></office:document-content>`,
	} {
		part, err := w.Create(name)
		if err != nil {
			t.Fatal(err)
		}
		_, _ = io.WriteString(part, text) // to a buffer
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	const want = "slug,ends\n\n\n007,2027-06-05\n\"a  b\nc\",,,z,2027-06-06T00:00:00,2027-06-06\n"
	if got := csv(t, file.Bytes()); got != want {
		t.Errorf("read\n%q\nwant\n%q", got, want)
	}
	sheet, err := workbook.Open(bytes.NewReader(file.Bytes()), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = sheet.Close() }()
	if got := sheet.DayZero.Format(time.DateOnly); got != "1904-01-01" {
		t.Errorf("days count from %s", got)
	}
}

// TestOthers checks that errors of other binary files name their kind.
func TestOthers(t *testing.T) {
	t.Parallel()
	for begin, want := range map[string]string{
		"\xd0\xcf\x11\xe0\xa1\xb1": ".xls", "\x1f\x8b\x08": "gzip", "%PDF-1.7": "PDF", " <HTML><table>": "web page", "\x89PNG\r\n": "picture",
		"<?xml version=\"1.0\"?><Workbook xmlns=\"urn:schemas-microsoft-com:office:spreadsheet\">": "web page",
	} {
		if is, err := workbook.Check([]byte(begin)); is || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v", begin, is, err)
		}
	}
	if is, err := workbook.Check([]byte("slug,url\n")); is || err != nil {
		t.Errorf("text: %v, %v", is, err)
	}
	var file bytes.Buffer
	w := zip.NewWriter(&file)
	if _, err := w.Create("links.csv"); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	for name, data := range map[string][]byte{"archive": file.Bytes(), "damaged": []byte("PK\x03\x04 and no more")} {
		if _, err := workbook.Open(bytes.NewReader(data), 0); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestBareExcel checks a workbook without styles, as small programs write it.
func TestBareExcel(t *testing.T) {
	t.Parallel()
	var file bytes.Buffer
	w := zip.NewWriter(&file)
	const relations = `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="r1" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/`
	for name, text := range map[string]string{
		"[Content_Types].xml": `<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"><Default Extension="xml" ContentType="application/xml"/>` +
			`<Override PartName="/xl/workbook.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/></Types>`,
		"_rels/.rels":                relations + `officeDocument" Target="xl/workbook.xml"/></Relationships>`,
		"xl/_rels/workbook.xml.rels": relations + `worksheet" Target="worksheets/sheet1.xml"/></Relationships>`,
		"xl/workbook.xml": `<workbook xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main" xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships">` +
			`<sheets><sheet name="L" sheetId="1" r:id="r1"/></sheets></workbook>`,
		"xl/worksheets/sheet1.xml": `<worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"><sheetData><row r="1"><c r="A1" t="inlineStr"><is><t>slug</t></is></c></row></sheetData></worksheet>`,
	} {
		part, err := w.Create(name)
		if err != nil {
			t.Fatal(err)
		}
		_, _ = io.WriteString(part, text) // to a buffer
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if got := csv(t, file.Bytes()); got != "slug\n" {
		t.Errorf("read %q", got)
	}
}
