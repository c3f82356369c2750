package exchange

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// table is the layout of a table.
type table struct {
	comma byte
	// header is the index of the header among the rows that are not empty; -1 if
	// there is none, and names were guessed from the values.
	header int
	names  []string
}

// sampleRows is how many rows are examined to understand a table.
const sampleRows = 2000

// headerWithin is the number of rows in which the header is searched.
const headerWithin = 20

// separators are possible column separators, the likeliest first.
var separators = []byte(",;\t|")

// sampleOf returns the first non-empty rows of a table.
func sampleOf(head []byte, comma byte) (rows [][]string) {
	f := newFramer(bytes.NewReader(wholeLines(head)), comma)
	for len(rows) < sampleRows {
		record, _, err, end := f.next()
		if end != nil {
			return rows
		}
		if err == nil && !isBlank(record, comma) {
			rows = append(rows, appendFields(nil, string(record), comma))
		}
	}
	return rows
}

// isBlank reports whether all columns of a row are empty.
func isBlank(record []byte, comma byte) bool {
	for _, c := range record {
		if c != comma && c != ' ' && c != '\t' && c != '\r' && c != '"' {
			return false
		}
	}
	return true
}

// firstRow takes the first row as the header, with the separator that yields the most
// columns.
func (r *Reader) firstRow(head []byte) (t table, ok bool) {
	commas := separators
	if r.options.Delimiter != 0 {
		commas = []byte{r.options.Delimiter}
	}
	for _, comma := range commas {
		if rows := sampleOf(head, comma); len(rows) > 0 && len(rows[0]) > len(t.names) {
			t = table{comma: comma, names: rows[0]}
		}
	}
	return t, t.names != nil
}

// findHeader searches the header with every separator, and returns the one with the
// most known names.
func (r *Reader) findHeader(head []byte) (found table, ok bool) {
	commas := separators
	if r.options.Delimiter != 0 {
		commas = []byte{r.options.Delimiter}
	} else if comma, ok := toldSeparator(head); ok {
		commas = []byte{comma}
	}
	most := 0
	for _, comma := range commas {
		for i, row := range sampleOf(head, comma) {
			if i == headerWithin {
				break
			}
			if known := r.knownNames(row); known > most {
				found, most = table{comma: comma, header: i, names: row}, known
			}
		}
	}
	return found, most > 0
}

// toldSeparator reads the first line sep=; that some programs write for Excel.
func toldSeparator(head []byte) (comma byte, ok bool) {
	line, _, _ := bytes.Cut(head, []byte("\n"))
	line = bytes.Trim(bytes.TrimRight(line, "\r"), `"`)
	if len(line) == len("sep=;") && bytes.EqualFold(line[:4], []byte("sep=")) {
		return line[4], true
	}
	return 0, false
}

// knownNames returns how many fields a row names, 0 if it cannot be a header.
func (r *Reader) knownNames(row []string) (known int) {
	fields := map[string]bool{}
	for _, name := range row {
		if isURL(name) {
			return 0
		}
		if field, _, _ := r.fieldOf(name); field != "" {
			fields[field] = true
		}
	}
	if !fields["url"] && !fields["short_url"] {
		return 0
	}
	return len(fields)
}

func isURL(text string) bool {
	text = strings.TrimSpace(text)
	scheme, _, found := strings.Cut(narrowScheme(text), "://")
	return found && scheme != "" && !strings.ContainsAny(scheme, " /.,;")
}

// errNoNames reports a table without a header whose columns are ambiguous.
var errNoNames = errors.New("the columns have no names; add a header row, as in slug,url,title")

// guessColumns guesses the columns of a table without a header from their values. An
// error reports a table that is ambiguous.
func (r *Reader) guessColumns(head []byte) (format Format, t table, err error) {
	commas, above := separators, -1 // index of the last row above the data
	head = wholeLines(head)
	if comma, ok := toldSeparator(head); ok {
		commas, above = []byte{comma}, 0
		_, head, _ = bytes.Cut(head, []byte("\n"))
	}
	if r.options.Delimiter != 0 {
		commas = []byte{r.options.Delimiter}
	}
	for _, comma := range commas {
		rows := slices.DeleteFunc(sampleOf(head, comma), func(row []string) bool { return isRemark(row[0]) })
		if names := r.reversedColumns(rows); names != nil {
			return CSV, table{comma: comma, header: above, names: names}, nil
		}
		if len(rows) > 0 && !slices.ContainsFunc(rows, func(row []string) bool { return !looksLikeCloudflare(row) }) {
			return CloudflareCSV, table{comma: comma, header: above, names: cloudflareColumns}, nil
		}
		width := widthOf(rows)
		if width < 2 {
			continue
		}
		if width == 2 && comma != '\t' && allOf(columnOf(rows, 0), isPath) && allOf(columnOf(rows, 1), isDestination) {
			return CSV, table{comma: comma, header: above, names: []string{"slug", "url"}}, nil
		}
		columns, named, known := contentOf(rows, width)
		switch {
		case !slices.Contains(columns, "url"):
		case named && slices.ContainsFunc(r.fieldsOf(rows[0], rows[1:]), func(c meaning) bool { return c.field == "url" }):
			return CSV, table{comma: comma, header: above + 1, names: rows[0]}, nil
		case named:
			slices.Reverse(columns) // destinations mostly come after what leads to them
			return "", t, unclear(unnamed(rows[0], width-1-slices.Index(columns, "url")), rows[0], rows[1:])
		case looksLikeYOURLS(rows[0]):
			return YOURLSCSV, table{comma: comma, header: above, names: yourlsColumns}, nil
		case comma == '\t' && width == 2: // an Apache map, which may have comments
		case known:
			return CSV, table{comma: comma, header: above, names: columns}, nil
		default:
			for i, name := range columns {
				if name == "" {
					columns[i] = fmt.Sprintf("column %d", i+1)
				}
			}
			if slices.ContainsFunc(r.fieldsOf(columns, rows), func(c meaning) bool { return c.told }) {
				return CSV, table{comma: comma, header: above, names: columns}, nil
			}
			return "", t, unclear(errNoNames, columns, rows)
		}
	}
	if titles, ok := titlesAbove(columnOf(sampleOf(head, 0), 0)); ok {
		return URLList, table{comma: 0, header: above + titles, names: []string{"url"}}, nil
	}
	return "", t, nil
}

// reversedColumns returns the names for two columns of which the first has the destinations; nil for other rows.
// That is so if the second has bare slugs, or addresses on a domain of short links where the first has none.
func (r *Reader) reversedColumns(rows [][]string) []string {
	first, second := columnOf(rows, 0), columnOf(rows, 1)
	if widthOf(rows) != 2 || !allOf(first, isURL) {
		return nil
	}
	switch {
	case allOf(second, r.isShortLink) && !slices.ContainsFunc(first, r.isShortLink):
		return []string{"url", "short_url"}
	case allOf(second, isWord) && allOf(second, isSlug) && !allOf(second, isStatus):
		return []string{"url", "slug"}
	}
	return nil
}

// isShortLink reports whether a URL is on a domain that the links are known to be for, and that is not a site.
func (r *Reader) isShortLink(value string) bool {
	domain, _, err := splitAddress(value)
	domain = canonical(domain)
	isOurs := domain == r.options.Domain || domain == r.options.Default || r.options.Domains[domain] != ""
	return err == nil && isURL(value) && isOurs && !r.isSite(domain)
}

func isPath(value string) bool { return strings.HasPrefix(value, "/") }

// maxTitles is how many lines of text may precede a list of URLs.
const maxTitles = 3

// titlesAbove returns how many lines of text precede a list of URLs and comments; ok is false
// if there is no such list.
func titlesAbove(lines []string) (titles int, ok bool) {
	isRow := func(line string) bool { return isURL(line) && !strings.ContainsAny(line, " \t") }
	titles = slices.IndexFunc(lines, isRow)
	if titles < 0 || titles > maxTitles {
		return 0, false
	}
	rows := slices.DeleteFunc(slices.Clone(lines[titles:]), func(line string) bool { return line[0] == '#' })
	return titles, allOf(rows, isRow) && len(rows) >= titles &&
		!slices.ContainsFunc(lines[:titles], func(line string) bool { return strings.ContainsAny(line, "{};") })
}

// widthOf returns the number of columns of rows, 0 if it differs.
func widthOf(rows [][]string) int {
	for _, row := range rows {
		if len(row) != len(rows[0]) {
			return 0
		}
	}
	if len(rows) == 0 {
		return 0
	}
	return len(rows[0])
}

// contentOf guesses the fields of columns from their values: URLs, statuses, and a single
// other column as the slug; "" is unknown. Empty columns are named by number, in case
// values follow. named reports that the first row seems to be a header, known that all
// columns with values were recognised.
func contentOf(rows [][]string, width int) (columns []string, named, known bool) {
	columns = make([]string, width)
	urls, open, last := 0, 0, 0
	for i := range columns {
		switch {
		case len(columnOf(rows, i)) == 0:
			columns[i] = fmt.Sprintf("column %d", i+1)
		case allOf(columnOf(rows, i), isURL):
			columns[i] = "url"
			urls++
		case allOf(columnOf(rows[1:], i), isURL):
			columns[i], named = "url", true
			urls++
		case allOf(columnOf(rows, i), isStatus):
			columns[i] = "status"
		default:
			open, last = open+1, i
		}
	}
	if urls == 1 && open == 1 && !named && allOf(columnOf(rows, last), isSlug) {
		columns[last] = "slug"
		open = 0
	}
	return columns, named, open == 0
}

func columnOf(rows [][]string, i int) (values []string) {
	for _, row := range rows {
		if i < len(row) {
			if value := strings.TrimSpace(row[i]); value != "" && !cellError.MatchString(value) {
				values = append(values, value)
			}
		}
	}
	return values
}

func allOf(values []string, is func(string) bool) bool {
	return len(values) > 0 && !slices.ContainsFunc(values, func(v string) bool { return !is(v) })
}

func isStatus(value string) bool {
	n, err := strconv.Atoi(typed(value))
	return err == nil && n >= 300 && n < 400
}

// isCode reports whether a value is an HTTP status that lists of redirects contain.
func isCode(value string) bool {
	n, err := strconv.Atoi(typed(value))
	return err == nil && n >= 300 && n < 600
}

func isSlug(value string) bool { return !strings.ContainsAny(value, " \t?#") && len(value) <= 128 }

// unnamed reports a header without a known name for the column that has URLs.
func unnamed(names []string, url int) error {
	columns := make([]column, len(names))
	for i, name := range names {
		columns[i].name = strings.TrimSpace(name)
	}
	return fmt.Errorf("no column is recognised as the destination (%s); choose one with map, for example %s=url", quoteAll(columns), columns[url].name)
}

// looksLikeYOURLS reports whether a row is one of YOURLS' table: keyword, url, title,
// timestamp, ip, clicks.
func looksLikeYOURLS(row []string) bool {
	row = slices.Clone(row)
	for i := range row {
		row[i] = strings.TrimSpace(row[i])
	}
	for len(row) > len(yourlsColumns) && row[len(row)-1] == "" {
		row = row[:len(row)-1]
	}
	if len(row) != len(yourlsColumns) || !isURL(row[1]) || !strings.ContainsAny(row[4], ".:") {
		return false
	}
	_, counts := parseCount(row[5])
	return counts && strings.Count(row[3], "-") == 2 && strings.Count(row[3], ":") == 2
}
