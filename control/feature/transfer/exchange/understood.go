package exchange

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"suodi/control/feature/transfer/exchange/charset"
)

// Understood returns notes on how ambiguous parts of the file were read, each a
// sentence: its encoding, with a sample, the sheet of a workbook, dates without a time
// zone. Notes of a long file are complete once it was read.
func (r *Reader) Understood() []string {
	notes := slices.Clone(r.notes)
	if r.sorter != nil {
		notes = append(notes, r.sorter.found.notes()...)
	}
	if late := r.text.late; late != nil && late.encoding != charset.UTF8 {
		notes = append([]string{readAs(late.encoding.String(), late.sample)}, notes...)
	}
	return notes
}

func readAs(encoding, sample string) string {
	note := "read as " + encoding
	if sample != "" {
		note += fmt.Sprintf(", as in %q", sample)
	}
	return note
}

func (r *Reader) understood(file *text) (notes []string) {
	if file.sheet != nil {
		note := fmt.Sprintf("read the sheet %q", file.sheet.Name)
		if file.sheet.Others > 0 {
			note += fmt.Sprintf("; skipped %d more", file.sheet.Others)
		}
		notes = append(notes, note)
	}
	if file.encoding != "UTF-8" {
		notes = append(notes, readAs(file.encoding, file.sample))
	}
	if r.derives {
		notes = append(notes, "no column has slugs: each link gets one derived from its destination")
	}
	if service := passQueries[r.format]; service != "" {
		notes = append(notes, service+" passes on the visitor's query, which this file does not record: here, links do so only if a template says so")
	}
	if service := foldsCase[r.format]; service != "" && !bytes.Contains(file.head, []byte(`"caseSensitive":true`)) {
		notes = append(notes, service+" "+ignoresCase)
	}
	if r.format == Htaccess && doubledSlash.Match(file.head) {
		notes = append(notes, "below a path, Redirect adds a slash even to a destination that ends in one (/new//page); links add none")
	}
	if r.format == NginxMap && !r.isSite(r.domainOf("")) {
		notes = append(notes, "in a map, a path with a trailing slash is a different path; links match both")
	}
	if r.format == NginxConf {
		notes = append(notes, "nginx tries rewrites first, then locations with regular expressions; if several links match a path, the longest wins")
	}
	if r.format == ShortIOJSON && !bytes.Contains(file.head, []byte(`"link_country"`)) {
		notes = append(notes, "Short.io's list leaves out destinations by country and region, and usually UTM parameters: check Short.io for links that have them")
	}
	return append(notes, r.timesUnderstood(file.head)...)
}

// doubledSlash matches a Redirect whose destination ends in a slash, unlike its path.
var doubledSlash = regexp.MustCompile(`(?im)^\s*Redirect(?:Permanent|Temp)?\s.*[^/\s]\s+\S+/\s*$`)

// foldsCase are the services that ignore case in paths.
var foldsCase = map[Format]string{NginxMap: "nginx", DubJSON: "Dub", DubCSV: "Dub", ShortIOJSON: "Short.io, if configured to do so,", Caddyfile: "Caddy"}

const ignoresCase = "ignores case; links do so on domains with fold_case: `suodi domain set DOMAIN --fold-case`"

// passQueries are services that pass on the visitor's query with most links, which their
// tables do not record. Their APIs do.
var passQueries = map[Format]string{ShlinkCSV: "Shlink", DubCSV: "Dub"}

// timesUnderstood returns the instant of the first value of each time column.
func (r *Reader) timesUnderstood(head []byte) (notes []string) {
	if r.columns == nil || !slices.ContainsFunc(r.columns, func(c column) bool { return c.field == "not_after" || c.field == "not_before" }) {
		return nil
	}
	shown := map[string]bool{}
	rows := &lines{framer: newFramer(strings.NewReader(string(wholeLines(head))), r.options.Delimiter)}
	for range sampleRows {
		record, err := rows.next()
		if err != nil {
			break
		}
		var row Row
		r.Parse(record, &row)
		for _, written := range row.times {
			at := row.Link.NotAfter
			if written.field == "not_before" {
				at = row.Link.NotBefore
			}
			if row.Err == nil && at != nil && !shown[written.field] && isTime(written.field) && !strings.HasSuffix(written.field, "ed_at") {
				shown[written.field] = true
				if written.value == at.Format(time.RFC3339) {
					continue
				}
				notes = append(notes, fmt.Sprintf("%s %q is %s", written.name, written.value, at.Format(time.RFC3339)))
			}
		}
	}
	return notes
}
