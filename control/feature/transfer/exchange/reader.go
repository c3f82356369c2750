package exchange

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"suodi/control/feature/transfer/patterns"
	"suodi/control/lib/shape"
	"suodi/control/protocol/link"
)

// Row is a parsed row of a file.
type Row struct {
	// Number identifies the row for people: the number of its line, from 1, or
	// in JSON and SQL, where rows are not lines, its position among the rows.
	// Numbers increase.
	Number uint64
	// Link has the values of the row, not normalized; missing ones are zero.
	// Its domain is empty if neither the row nor Options name one.
	Link link.Link
	// Lost lists what was not carried over from the row to the link.
	Lost []Loss
	// Err says why the row is not a valid link; nil if it is. It is a
	// *link.FieldError for an invalid field, else a clause whose subject is the
	// row.
	Err error
	// IsRule says that the row makes no link: it is in one of the reader's rule sets, or nothing is needed for it.
	IsRule bool

	times    []writtenTime // not parsed yet
	password string        // name of the field that says that the link has a password, which the file does not have
	open     link.State    // the state to restore when the password is known
	left     *uint64       // visits left of the quota in the exporting cluster; nil: all, or unknown

	withoutSlash link.Slug // the slug, if its path ends in a slash
	ordered      ruleOrder // of rules of which the first applies
	limitsClicks bool      // the quota limits the clicks that the row has counted
}

// Loss is something that did not carry over.
type Loss struct {
	Field string // its name in the file
	Text  string // what happened to it, a clause whose subject is the field
}

func (r *Row) lose(field, text string) { r.Lost = append(r.Lost, Loss{field, text}) }

// Options say how to read a file; zero means that it is detected.
type Options struct {
	Format Format
	Name   string // of the file, a hint
	Size   uint64 // of the file in bytes; 0: unknown
	// Columns maps names of columns, or of named fields, to fields of links;
	// "-" ignores a column. It takes precedence over known names.
	Columns map[string]string
	// Delimiter separates the columns of CSV.
	Delimiter byte
	// Encoding is the encoding of a text that is not UTF-8; see package
	// charset.
	Encoding string
	// Site resolves destinations without a scheme and host, as
	// https://www.example.com; nil rejects them.
	Site *url.URL
	// Zone returns the time zone of a domain, for times without one; nil: UTC.
	Zone func(link.Domain) *time.Location
	// Domain replaces the domain of all links. Domains replaces single domains, in canonical
	// form.
	Domain  link.Domain
	Domains map[link.Domain]link.Domain
	// Default is the domain that links without one will get.
	Default link.Domain
	// IsSite reports whether a domain has an origin; nil: none has.
	IsSite func(link.Domain) bool
	// Filters takes a server's redirects that links cannot represent; nil: their rows fail.
	Filters Filters
}

// Reader reads a file of links row by row.
type Reader struct {
	format  Format
	options Options
	source  source
	columns []column
	ignored []string
	// escapesInside says that the file is native CSV, which also escapes formulas
	// within texts.
	escapesInside bool
	wholeRows     bool  // all sampled rows have every column
	comments      bool  // rows that begin with # are comments
	derives       bool  // slugs are derived from destinations
	text          *text // the decoded file
	notes         []string
	sorter        *sorter // of a server's redirects
	keepsHosts    bool    // Options.Domain is only for the redirects that name no host
}

// Record is an unparsed row.
type Record struct {
	Number  uint64
	data    []byte
	err     error    // why it cannot be read
	cut     bool     // it is the file's last, without a line end
	slashed uint64   // the row for the same path with or without what is below it; 0: none
	sorted  *sorting // nil: it is what its line alone makes
	// location is the one of nginx that it is in, or its server; nil in other formats.
	location *patterns.Location
	server   *nginxServer // nil: it is in none
	entryOf  *nginxMap    // nil: it is not in a map of an nginx configuration
	handle   *caddyHandle // nil: it is in none
	// columns override those of the reader, unless nil.
	columns []column
	header  int // bytes that its columns take, if it is the first record that has them
}

// Size returns how much memory the record holds, in bytes: about its size in the file.
func (r Record) Size() int { return len(r.data) + r.header }

// source splits a file into records. It does not reuse their data.
type source interface{ next() (Record, error) }

// ErrUnknownFormat reports a file whose format is not recognised.
var ErrUnknownFormat = errors.New("the format of the file is unknown; name its columns in the first row, as in slug,url,title, or specify its format")

var (
	errEmpty   = errors.New("the file is empty")
	errComment = errors.New("the file is JSON with a comment, which JSON does not allow; remove the lines above the first { or [")
)

// sniffSize is how much of a file is used to detect its format, in bytes.
const sniffSize = 64 << 10

// NewReader returns a reader of a file. It reads the beginning to detect the
// format.
func NewReader(from io.Reader, options Options) (*Reader, error) {
	if options.Format == XLSX { // a workbook has the format of its table
		options.Format = ""
	}
	if options.Format != "" && !slices.Contains(Formats(), options.Format) {
		return nil, fmt.Errorf("format %q is unknown; choose from %s", options.Format, formatList())
	}
	if err := checkColumns(options.Columns); err != nil {
		return nil, err
	}
	file, err := openText(from, options.Encoding, options.Size)
	if err != nil {
		return nil, err
	}
	if len(bytes.TrimSpace(file.head)) == 0 {
		return nil, errEmpty
	}
	r := &Reader{format: options.Format, options: options, text: file}
	if r.format == "" {
		r.format = detect(file.head, path.Base(options.Name))
	}
	if err := r.open(file); err != nil {
		if file.sheet != nil && file.sheet.Others > 0 {
			err = fmt.Errorf("only the first sheet, %q, is read: %w; or move the sheet with the links to the front", file.sheet.Name, err)
		}
		_ = r.Close()
		return nil, err
	}
	r.notes = r.understood(file)
	return r, nil
}

// open detects the format if it is unknown, and sets the source of records.
func (r *Reader) open(file *text) error {
	if r.format == "" || r.format.isTable() {
		if err := r.openTable(file); err != nil {
			return err
		}
	}
	switch {
	case r.source != nil: // It is a table.
	case r.format == "" && commentedJSON.Match(file.head):
		return errComment
	case r.format == "":
		return unknown(file.head)
	case r.format == NDJSON && !startsArray(file.head):
		r.source = &lines{framer: newFramer(file, 0)}
	case r.format == NetlifyTOML || r.format == FirebaseJSON:
		var err error
		if r.source, err = openDocument(r.format, file); err != nil {
			return err
		}
	case r.format.isJSON():
		r.source = &objects{from: newScanner(file)}
	case r.format == YOURLSSQL:
		r.options.Delimiter = tupleComma
		r.source = &tuples{from: newScanner(file), reader: r}
	case r.format == Htaccess:
		r.source = &directives{from: newFramer(file, 0)}
	case r.format == NginxConf:
		r.source = newNginxBlocks(newFramer(file, 0))
	case r.format == Caddyfile:
		r.source = &sites{from: newFramer(file, 0)}
	default:
		r.source = &lines{framer: newFramer(file, 0)}
	}
	if r.format.hasPatterns() {
		r.sorter = newSorter(r.source, r)
		r.source = r.sorter
	}
	if r.format.firstWins() {
		r.source = &ranked{source: r.source, reader: r, rows: rowsByPlace{seed: maphash.MakeSeed(), rows: map[uint64]uint64{}}}
	}
	return nil
}

// openTable reads the header of a table, or guesses its columns without one. It leaves
// the source nil if the file is not a table.
func (r *Reader) openTable(file *text) error {
	t, named := r.findHeader(file.head)
	format := r.format
	var err error
	if named {
		if format == "" {
			format = detectNames(t.names)
		}
		if format == CSV && len(t.names) == 1 && r.options.Delimiter == 0 { // a list of URLs, which may contain commas
			t.comma, format = 0, URLList
		}
	} else if format, t, err = r.guessColumns(file.head); err != nil {
		return err
	}
	r.comments = !named
	if format == "" && r.format != "" {
		if t, named = r.firstRow(file.head); !named {
			return errEmpty
		}
		return r.readTable(file, t)
	}
	switch {
	case format == "":
		r.format = detectRules(file.head)
		return nil
	case r.format == "":
		r.format = format
	}
	return r.readTable(file, t)
}

// Close frees the resources of a workbook. It may be called repeatedly.
func (r *Reader) Close() error {
	if r.text == nil || r.text.sheet == nil {
		return nil
	}
	return r.text.sheet.Close()
}

// Format returns the file's format.
func (r *Reader) Format() Format { return r.format }

// Ignored lists the columns that are not used. It is complete once the first
// record was read.
func (r *Reader) Ignored() []string { return r.ignored }

// Next returns the next record, or io.EOF at the end. Any other error also ends
// the file.
func (r *Reader) Next() (Record, error) { return r.source.next() }

// Read returns the next row: it combines Next and Parse.
func (r *Reader) Read() (Row, error) {
	for {
		record, err := r.Next()
		if err != nil {
			return Row{}, err
		}
		if row := (Row{}); r.Parse(record, &row) {
			return row, nil
		}
	}
}

// Parse parses a record of this reader into row; ok is false if the record is
// empty or a comment. It may be called concurrently.
func (r *Reader) Parse(record Record, row *Row) (ok bool) {
	*row = Row{Number: record.Number}
	if record.err != nil {
		row.Err = record.err
		return true
	}
	if !utf8.Valid(record.data) {
		row.Err = errCharset
		return true
	}
	if ok, row.Err = r.parse(row, record); !ok {
		return false
	}
	if record.slashed != 0 {
		row.lose("slug", fmt.Sprintf("has the same path as row %d, but only one of the two links includes the paths below it: unlike on the old server, the path with just a trailing slash leads to the other link", record.slashed))
	}
	row.Err = cmp.Or(row.Err, r.checkHost(row.Link.Domain))
	r.place(&row.Link)
	if row.Err == nil && !row.IsRule {
		row.Err = r.finish(row)
	}
	return true
}

// parse sets the fields that a record has.
func (r *Reader) parse(row *Row, record Record) (ok bool, err error) {
	ok, err = r.parseAlone(row, record)
	if record.sorted != nil {
		err = r.applySorting(row, record.sorted, err)
	}
	return ok, err
}

// parseAlone is parse for a record without regard to the others.
func (r *Reader) parseAlone(row *Row, record Record) (ok bool, err error) {
	defer r.restoreSlash(row)
	defer func() { // files come from anywhere: none may end the process
		if p := recover(); p != nil {
			ok, err = true, fmt.Errorf("cannot be read because of a bug in Suodi; please report it with this row (%v)", p)
		}
	}()
	if r.format == NDJSON || r.format.isJSON() {
		if err := shape.CheckJSON(record.data, shape.MaxValues); err != nil {
			return true, err
		}
	}
	switch {
	case r.format == NDJSON:
		return true, parseNative(row, record.data)
	case r.format.isJSON():
		return true, r.parseObject(row, record.data)
	case record.columns != nil:
		return true, r.parseColumns(row, record.columns, string(record.data))
	case (r.comments || r.format == URLList) && record.data[0] == '#' && isRemark(appendFields(nil, string(record.data), r.options.Delimiter)[0]):
		return false, nil
	case r.format == URLList:
		row.Link.URL = strings.TrimSpace(appendFields(nil, string(record.data), 0)[0])
		return true, nil
	case r.columns != nil && record.cut && r.wholeRows && len(appendFields(nil, string(record.data), r.options.Delimiter)) < len(r.columns):
		return true, errCutRow
	case r.columns != nil:
		return true, r.parseColumns(row, r.columns, string(record.data))
	}
	return parseRule(r.format, row, string(record.data))
}

// finish completes a row once all its fields are set.
func (r *Reader) finish(row *Row) error {
	if err := r.setTimes(row); err != nil {
		return err
	}
	row.spendClicks()
	row.pauseProtected()
	tidyTexts(row)
	if err := r.setSite(&row.Link); err != nil {
		return err
	}
	if row.Link.HasIdlePlaceholder() {
		row.lose("url", "has "+link.Placeholder+", which stays as it is; to replace it with what follows the slug, end the slug in /*")
	}
	if r.derives && row.Link.Slug == "" && row.Link.URL != "" {
		var err error
		row.Link.Slug, err = deriveSlug(row.Link.URL)
		return err
	}
	return nil
}

// place moves a link to the domain given by the options.
func (r *Reader) place(l *link.Link) {
	if len(r.options.Domains) > 0 {
		if to, ok := r.options.Domains[canonical(l.Domain)]; ok {
			l.Domain = to
			return
		}
	}
	if r.options.Domain != "" && (l.Domain == "" || !r.keepsHosts) {
		l.Domain = r.options.Domain
	}
}

// otherHostError refuses a redirect for a host that the import is not for.
type otherHostError struct{ host, wanted link.Domain }

func (e otherHostError) Error() string {
	return fmt.Sprintf("is for the host %s, but the import is for %s; to change that domain too, add the domain %s=%s",
		e.host, e.wanted, e.host, e.host)
}

// checkHost refuses a host of the file that would stay what it is, although the options name another domain and not
// this one: it may be somebody else's. A domain's name with and without www count as one.
func (r *Reader) checkHost(host link.Domain) error {
	if !r.keepsHosts || r.options.Domain == "" || host == "" {
		return nil
	}
	host = canonical(host)
	_, isNamed := r.options.Domains[host]
	if isNamed || strings.TrimPrefix(string(host), "www.") == strings.TrimPrefix(string(r.options.Domain), "www.") {
		return nil
	}
	return otherHostError{host, r.options.Domain}
}

// domainOf returns the domain that a link for a host of the file, or for none, will be on.
func (r *Reader) domainOf(host link.Domain) link.Domain {
	l := link.Link{Domain: host}
	r.place(&l)
	return canonical(cmp.Or(l.Domain, r.options.Default))
}

// lines is a source of lines, or of rows of CSV. It skips empty ones.
type lines struct {
	*framer
}

func (l *lines) next() (Record, error) {
	for {
		data, line, err, end := l.framer.next()
		if end != nil {
			return Record{}, end
		}
		if err == nil && isBlank(data, l.comma) {
			continue
		}
		return Record{Number: uint64(line), data: bytes.Clone(data), err: err, cut: l.cut}, nil
	}
}

// checkColumns rejects mappings of columns to unknown fields.
func checkColumns(columns map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(columns)) {
		field := columns[name]
		if field != "-" && !slices.Contains(Fields(), field) {
			return fmt.Errorf("column %q cannot be mapped to %q, which is not a field; choose from %s, or - to skip the column",
				name, field, strings.Join(Fields(), ", "))
		}
	}
	return nil
}
