package exchange

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"suodi/control/protocol/link"
)

// Writer writes links in a format.
type Writer struct {
	out         *bufio.Writer
	format      Format
	base        func(link.Domain) string
	header      string // not written yet
	spreadsheet bool
	write       func(*link.Link) error
	row         []byte
	omitted     Omitted
	counts      Counts
	clicks      uint64          // of the link being written, including those counted by this cluster
	left        *uint64         // visits left of its quota; nil: all
	paths       map[uint64]bool // hashes of those in a map for nginx, in lower case
	seed        maphash.Seed
	book        *book // of XLSX
}

// Written lists the formats that can be written.
func Written() []Format {
	return []Format{NDJSON, CSV, XLSX, ShlinkCSV, YOURLSCSV, YOURLSPlugin, BitlyCSV, DubCSV, CloudflareCSV, NginxMap, ApacheMap, NetlifyRules}
}

// ContentType returns the media type of a format.
func (f Format) ContentType() string {
	switch {
	case f == NDJSON:
		return "application/x-ndjson"
	case f == XLSX:
		return "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	case f.isJSON():
		return "application/json"
	case f.isCSV():
		return "text/csv; charset=utf-8"
	}
	return "text/plain; charset=utf-8"
}

// Extension returns the file name extension of a format.
func (f Format) Extension() string {
	switch {
	case f == NDJSON || f == XLSX:
		return string(f)
	case f.isJSON():
		return "json"
	case f.isCSV():
		return "csv"
	}
	return "txt"
}

// NewWriter returns a writer for a format. base returns the base URL of a
// domain's short links, without a slash at the end.
func NewWriter(out io.Writer, format Format, base func(link.Domain) string) (*Writer, error) {
	w := &Writer{out: bufio.NewWriterSize(out, readSize), format: format, base: base}
	switch format {
	case NDJSON:
		w.write = w.native
	case CSV:
		w.header, w.write = strings.Join(tableColumns(), ","), w.csv
	case XLSX:
		var err error
		if w.book, err = newBook(); err != nil {
			return nil, err
		}
		w.write = w.xlsx
	case ShlinkCSV:
		w.header, w.write = "createdAt,domain,shortCode,shortUrl,longUrl,title,tags,visits", w.shlink
	case YOURLSCSV:
		w.header, w.write = "keyword,url,title,timestamp,ip,clicks", w.yourls
	case YOURLSPlugin:
		w.header, w.write = "source,target,hits", w.plugin
	case BitlyCSV:
		w.header, w.write = "Bitlink,Title,Long URL,Tags,Created,Total Clicks,Campaign,Archived", w.bitly
	case DubCSV:
		w.header, w.write = "Short link,Destination URL,Clicks,Created at,Updated at,Tags,Archived", w.dub
	case CloudflareCSV:
		w.write = w.cloudflare
	case ApacheMap:
		w.header, w.write = "# RewriteRule ^/(.+)$ ${MAP:$1} [R,L,NE,UnsafeAllow3F], without the last flag before Apache 2.4.60", w.rule
	case NginxMap, NetlifyRules:
		w.write = w.rule
	default:
		names := []string{}
		for _, f := range Written() {
			names = append(names, string(f))
		}
		return nil, fmt.Errorf("format %q cannot be written; choose from %s", format, strings.Join(names, ", "))
	}
	if w.header != "" {
		w.header += "\r\n"
	}
	return w, nil
}

// ForSpreadsheets makes native CSV begin with a byte order mark, without which Excel
// garbles non-ASCII characters, and keeps spreadsheets from converting texts to
// numbers and dates. It must be called before the first link is written and has no
// effect on other formats.
func (w *Writer) ForSpreadsheets() {
	if w.format == CSV {
		w.header, w.spreadsheet = "\ufeff"+w.header, true
	}
}

// Write writes a link, or omits it: see Omitted.
func (w *Writer) Write(l *link.Link) error {
	reason := w.unsupportedReason(l)
	if reason == "" && w.repeats(l) {
		reason = "has the same path as another link, because nginx ignores case and domains; export each domain separately with --domain"
	}
	if reason != "" {
		w.omitted.add(l, reason)
		return w.comment(l, reason)
	}
	if err := errors.Join(w.begin(), w.count(l)); err != nil {
		return err
	}
	if err := w.write(l); err != nil || w.format.hasColumns() {
		return err
	}
	w.omitFields(l)
	return w.writeAliases(l)
}

// repeats reports whether a map for nginx has the link's path already: nginx would refuse the whole file.
func (w *Writer) repeats(l *link.Link) bool {
	if w.format != NginxMap {
		return false
	}
	if w.paths == nil {
		w.paths, w.seed = map[uint64]bool{}, maphash.MakeSeed()
	}
	path := maphash.String(w.seed, strings.ToLower(string(l.Slug)))
	had := w.paths[path]
	w.paths[path] = true
	return had
}

// writeAliases writes a separate link for each alias, as other services have
// none.
func (w *Writer) writeAliases(l *link.Link) error {
	for _, alias := range l.Aliases {
		named := *l
		named.Slug, named.Aliases, named.ImportedClicks = link.Slug(alias), nil, 0
		if err := w.Write(&named); err != nil {
			return err
		}
	}
	return nil
}

// begin writes the header before the first row.
func (w *Writer) begin() error {
	_, err := w.out.WriteString(w.header)
	w.header = ""
	return err
}

// Flush writes all buffered data.
func (w *Writer) Flush() error {
	if w.book != nil {
		if err := w.book.finish(w); err != nil {
			return err
		}
	}
	return errors.Join(w.begin(), w.out.Flush())
}

func (w *Writer) native(l *link.Link) error {
	line, err := json.Marshal(nativeLink{Link: l, Hash: l.PasswordHash, VisitsLeft: w.left})
	if err != nil {
		return err
	}
	_, err = w.out.Write(append(line, '\n'))
	return err
}

// fields writes a row of CSV.
func (w *Writer) fields(values ...string) error {
	w.row = w.row[:0]
	for i, value := range values {
		if i > 0 {
			w.row = append(w.row, ',')
		}
		if w.format.escapesFormulas() {
			value = w.escape(value)
		}
		if strings.ContainsAny(value, "\",\r\n;\t|") || value != strings.TrimSpace(value) {
			w.row = appendQuoted(w.row, []byte(value))
		} else {
			w.row = append(w.row, value...)
		}
	}
	_, err := w.out.Write(append(w.row, '\r', '\n'))
	return err
}

func stamp(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return at.UTC().Format(time.RFC3339Nano)
}

func count(n uint64) string { return strconv.FormatUint(n, 10) }

func (w *Writer) short(l *link.Link) string { return w.base(l.Domain) + "/" + l.Slug.Escaped() }

// bare returns a short URL without its scheme.
func (w *Writer) bare(l *link.Link) string {
	address := w.short(l)
	if i := strings.Index(address, "://"); i >= 0 {
		return address[i+len("://"):]
	}
	return address
}

// tableFields are the fields with columns of their own in native CSV, and
// lastColumns the columns after them. The order stays, as scripts select columns
// by position.
var (
	tableFields = slices.DeleteFunc(slices.Clone(link.Fields), func(f link.Field) bool { return !f.Export })
	lastColumns = []string{"not_before", "quota", "password", "more"}
)

func tableColumns() (names []string) {
	for _, f := range tableFields {
		names = append(names, f.Name)
	}
	return append(names, lastColumns...)
}

func (w *Writer) csv(l *link.Link) error {
	values, err := w.tableValues(l)
	if err != nil {
		return err
	}
	return w.fields(values...)
}

// tableValues returns the values of tableColumns.
func (w *Writer) tableValues(l *link.Link) ([]string, error) {
	values := make([]string, len(tableFields), len(tableFields)+len(lastColumns))
	for i := range tableFields {
		values[i] = cell(tableFields[i].In(l))
	}
	more, err := moreOf(l, w.left)
	if err != nil {
		return nil, err
	}
	quota, password := "", ""
	if l.Quota != nil && isPlainQuota(l.Quota) {
		quota = count(l.Quota.Visits)
	}
	if l.HasPassword {
		password = "yes"
	}
	return append(values, cell(&l.NotBefore), quota, password, more), nil
}

// cell formats the field of a link that a pointer refers to.
func cell(field any) string {
	switch field := field.(type) {
	case *string:
		return *field
	case *[]string:
		return joinTags(*field)
	case *int:
		return strconv.Itoa(*field)
	case *uint64:
		return count(*field)
	case *time.Time:
		return stamp(*field)
	case **time.Time:
		if *field != nil {
			return stamp(**field)
		}
		return ""
	case *link.Domain:
		return string(*field)
	case *link.Slug:
		return string(*field)
	case fmt.Stringer:
		return field.String()
	}
	panic(fmt.Sprintf("links have a field of type %T, which tables cannot contain", field))
}

// joinTags formats a list for splitTags: joined with bars, with a trailing bar
// after a single tag that would otherwise be split, or as JSON if a tag contains a
// bar.
func joinTags(tags []string) string {
	text := strings.Join(tags, "|")
	switch {
	case strings.Count(text, "|") != max(0, len(tags)-1) || strings.HasPrefix(text, "["):
		list, err := json.Marshal(tags)
		if err == nil { // never fails for texts
			return string(list)
		}
	case len(tags) == 1 && strings.ContainsAny(text, ",，、;；"):
		return text + "|"
	}
	return text
}

func (w *Writer) shlink(l *link.Link) error {
	return w.fields(stamp(l.CreatedAt), string(l.Domain), l.Slug.Escaped(), w.short(l), l.URL, inert(l.Title), w.tags(l), count(w.clicks))
}

func (w *Writer) yourls(l *link.Link) error {
	return w.fields(string(l.Slug), l.URL, inert(l.Title), l.CreatedAt.UTC().Format(time.DateTime), "", count(w.clicks))
}

func (w *Writer) plugin(l *link.Link) error {
	return w.fields("/"+string(l.Slug)+"/", l.URL, count(w.clicks))
}

func (w *Writer) bitly(l *link.Link) error {
	return w.fields(w.bare(l), inert(l.Title), l.URL, w.tags(l), stamp(l.CreatedAt), count(w.clicks), inert(l.Campaign), "false")
}

func (w *Writer) dub(l *link.Link) error {
	return w.fields(w.short(l), l.URL, count(w.clicks), stamp(l.CreatedAt), stamp(l.UpdatedAt), w.tags(l), "false")
}

// tags joins a link's tags for another service, without those that contain the
// separator, which omitFields counts.
func (w *Writer) tags(l *link.Link) string {
	separator := tagSeparators[w.format]
	return inert(
		strings.Join(slices.DeleteFunc(slices.Clone(l.Tags), func(tag string) bool { return strings.Contains(tag, strings.TrimSpace(separator)) }), separator),
	)
}

func (w *Writer) cloudflare(l *link.Link) error {
	flag := func(on bool) string { return strings.ToUpper(strconv.FormatBool(on)) }
	source, below := strings.CutSuffix(w.bare(l), "/*")
	below = below || l.Forward.Path
	return w.fields(
		source,
		l.URL,
		strconv.Itoa(l.Status),
		flag(l.Forward.Query != "" && l.Forward.Query != "off"),
		"FALSE",
		flag(below),
		flag(below && !l.Forward.Fixed),
	)
}

// rule writes a link as a line of rules.
func (w *Writer) rule(l *link.Link) error {
	_, err := w.out.WriteString(w.ruleOf(l) + "\n")
	return err
}

func (w *Writer) ruleOf(l *link.Link) string {
	switch w.format {
	case NginxMap: // of $uri, which is decoded
		return nginxQuoted("/"+string(l.Slug)) + " " + `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "$", "%24").Replace(l.URL) + `";`
	case ApacheMap: // of what a pattern captures, which is decoded, too
		return string(l.Slug) + " " + l.URL
	}
	path, to := "/"+l.Slug.Escaped(), l.URL
	if l.Slug.IsPrefix() && !l.Forward.Fixed {
		to += ":splat"
	} else if !l.Slug.IsPrefix() {
		path = strings.ReplaceAll(path, ":", "%3A") // it would begin a placeholder
	}
	status := l.Status
	if netlify, differs := netlifyStatus[status]; differs {
		status = netlify
	}
	return path + " " + to + " " + strconv.Itoa(status)
}

// netlifyStatus replaces those that Netlify does not support.
var netlifyStatus = map[int]int{http.StatusTemporaryRedirect: http.StatusFound, http.StatusPermanentRedirect: http.StatusMovedPermanently}

// nginxQuoted quotes a word for nginx' configuration if necessary.
func nginxQuoted(word string) string {
	if !strings.ContainsAny(word, " \t;{}\"'\\$") {
		return word
	}
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(word) + `"`
}
