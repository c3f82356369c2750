package exchange

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"unsafe"
)

// tuples is a source of the rows of INSERT statements for a table of links, as
// mysqldump writes them. Other statements are skipped. Rows are converted to
// rows of CSV, to be parsed by column.
type tuples struct {
	from    *scanner // only its reader
	reader  *Reader
	count   uint64
	columns []column // of the statement
	table   []string // names of the table's columns, as CREATE TABLE has them; nil: those of YOURLS
	header  int      // Record.header of the next record
	inside  bool     // within the values of a statement
}

// yourlsColumns are the columns of YOURLS' table, for statements that do not
// name them.
var yourlsColumns = []string{"keyword", "url", "title", "timestamp", "ip", "clicks"}

var errTuple = errors.New("the file has a row of values that cannot be read")

const tupleComma = ','

func (t *tuples) next() (Record, error) {
	for {
		if !t.inside {
			if err := t.statement(); err != nil {
				return Record{}, err
			}
			continue
		}
		c, err := t.from.skipSpace()
		switch {
		case err != nil:
			return Record{}, cutOff(err)
		case c == ',':
		case c == '(':
			t.count++
			data, tooLong, err := t.tuple()
			if err != nil {
				return Record{}, err
			}
			r := Record{Number: t.count, data: data, columns: t.columns, header: t.header}
			t.header = 0
			if tooLong {
				r.data, r.err = nil, errTooLong
			} else if bytes.IndexByte(data, 0) >= 0 {
				r.data, r.err = nil, errNUL
			}
			return r, nil
		default: // the end, or ON DUPLICATE KEY …
			t.inside = false
			if c != ';' {
				if err := skipStatement(t.from.from, c); err != nil {
					return Record{}, err
				}
			}
		}
	}
}

// statement skips to the values of the next statement that inserts links.
func (t *tuples) statement() error {
	from := t.from.from
	var head []byte
	for {
		c, err := from.ReadByte()
		if errors.Is(err, io.EOF) {
			return io.EOF
		}
		if err != nil {
			return err
		}
		switch {
		case c == '#' || c == '-' && peek(from) == '-':
			if err := skipLine(from); err != nil {
				return err
			}
		case c == '/' && peek(from) == '*':
			if err := skipTo(from, "*/"); err != nil {
				return err
			}
		case c == '\'' || c == '"': // texts may contain anything, such as other statements; names are kept
			text, err := quotedSQL(from, c, nil)
			if err != nil {
				return err
			}
			if !bytes.ContainsAny(text, " \t\r\n;(") && len(head)+len(text) < 4096 {
				head = append(append(append(head, c), text...), c)
			}
		case c == ';':
			if names := tableNames(string(head)); slices.ContainsFunc(names, func(name string) bool { return strings.Trim(name, "`\"'[]") == "url" }) {
				t.table = names
			}
			head = head[:0]
		default:
			if len(head) < 4096 {
				head = append(head, c)
			}
			if (c == '(' || c <= ' ') && t.begins(head) {
				if c == '(' {
					err = from.UnreadByte()
				}
				return err
			}
		}
	}
}

// begins reports whether the values of links follow after head.
func (t *tuples) begins(head []byte) bool {
	words := strings.TrimRight(string(head), "( \t\r\n")
	if len(words) < len("values") || !strings.EqualFold(words[len(words)-len("values"):], "values") {
		return false
	}
	words = strings.TrimSpace(words[:len(words)-len("values")])
	if !insertInto.MatchString(words) {
		return false
	}
	names := yourlsColumns
	if t.table != nil {
		names = t.table
	}
	if _, list, ok := strings.Cut(words, "("); ok {
		names = strings.Split(strings.TrimRight(list, ") "), ",")
	}
	t.columns = nil // a new slice, as earlier records keep theirs
	for _, name := range names {
		name = strings.Trim(strings.TrimSpace(name), "`\"'[]")
		field, _, _ := t.reader.fieldOf(name)
		t.columns = append(t.columns, column{name: name, field: field})
	}
	t.inside, t.header = true, len(names)*int(unsafe.Sizeof(column{}))
	return true
}

// createTable matches a statement that creates the table of links, up to its columns.
var createTable = regexp.MustCompile("(?is)^\\s*create\\s+table\\s+(?:if\\s+not\\s+exists\\s+)?(?:[`\"'\\[]?\\w+[`\"'\\]]?\\.)?[`\"'\\[]?\\w*url[`\"'\\]]?\\s*\\(")

// tableNames returns the names of the columns that a statement creates a table of links with, nil for any
// other statement.
func tableNames(statement string) (names []string) {
	found := createTable.FindStringIndex(statement)
	if found == nil {
		return nil
	}
	depth := 0
	for _, part := range strings.FieldsFunc(statement[found[1]:], func(c rune) bool {
		switch c {
		case '(':
			depth++
		case ')':
			depth--
		}
		return c == ',' && depth == 0
	}) {
		name, _, _ := strings.Cut(strings.TrimSpace(part), " ")
		switch strings.ToUpper(name) {
		case "", "PRIMARY", "KEY", "UNIQUE", "INDEX", "CONSTRAINT", "FULLTEXT", "FOREIGN", "CHECK":
		default:
			names = append(names, name)
		}
	}
	return names
}

// encodedSQL decodes a value that is written as a number or a text of digits: 0x6874, x'6874' or b'01101000';
// ok is false for any other.
func encodedSQL(text string) (value []byte, ok bool) {
	switch kind, digits := strings.ToLower(text[:min(len(text), 2)]), text[min(len(text), 2):]; kind {
	case "0x", "x'":
		value, err := hex.DecodeString(digits)
		return value, err == nil && len(digits) > 0
	case "0b", "b'":
		n, ok := new(big.Int).SetString(digits, 2)
		if !ok {
			return nil, false
		}
		return n.FillBytes(make([]byte, (len(digits)+7)/8)), true
	}
	return nil, false
}

// tuple reads a row up to its closing parenthesis, and returns it as a row of
// CSV.
func (t *tuples) tuple() (row []byte, tooLong bool, err error) {
	from := t.from.from
	isText := false
	for field := []byte(nil); ; {
		c, err := from.ReadByte()
		if err != nil {
			return nil, false, cutOff(err)
		}
		switch c {
		case '\'', '"':
			before := strings.ToLower(string(field))
			isText = before != "x" && before != "b"
			switch {
			case !isText: // digits follow
				field = append(field, '\'')
			case strings.HasPrefix(before, "_"): // the text's encoding, as in _binary 'text'
				field = nil
			}
			if field, err = quotedSQL(from, c, field); err != nil {
				return nil, false, err
			}
			continue
		case ',', ')':
			if bytes.EqualFold(bytes.TrimSpace(field), []byte("NULL")) {
				field = nil
			}
			if value, ok := encodedSQL(string(field)); ok && !isText {
				field = value
			}
			isText = false
			if len(row) <= MaxRecord {
				row = appendQuoted(row, field)
			}
			field = nil
			if c == ')' {
				return row, len(row) > MaxRecord, nil
			}
			if len(row) <= MaxRecord {
				row = append(row, tupleComma)
			}
			continue
		case '(', ';':
			return nil, false, fmt.Errorf("%w: row %d", errTuple, t.count)
		}
		if c > ' ' && len(field) <= MaxRecord {
			field = append(field, c)
		}
	}
}

// quotedSQL reads the rest of a string.
func quotedSQL(from *bufio.Reader, quote byte, field []byte) ([]byte, error) {
	for {
		c, err := from.ReadByte()
		if err != nil {
			return nil, cutOff(err)
		}
		switch c {
		case quote:
			if peek(from) != quote {
				return field, nil
			}
			_, _ = from.Discard(1) // peeked
		case '\\':
			if c, err = from.ReadByte(); err != nil {
				return nil, cutOff(err)
			}
			if i := strings.IndexByte("nrt0Z", c); i >= 0 {
				c = "\n\r\t\x00\x1a"[i]
			}
		}
		if len(field) <= MaxRecord {
			field = append(field, c)
		}
	}
}

// appendQuoted appends a field of CSV in quotes.
func appendQuoted(row, field []byte) []byte {
	row = append(row, '"')
	for _, c := range field {
		if c == '"' {
			row = append(row, '"')
		}
		row = append(row, c)
	}
	return append(row, '"')
}

func peek(from *bufio.Reader) byte {
	b, err := from.Peek(1)
	if err != nil {
		return 0
	}
	return b[0]
}

// skipLine skips to the end of the line, which is \r in old Mac files.
func skipLine(from *bufio.Reader) error {
	for {
		if c, err := from.ReadByte(); err != nil || c == '\n' || c == '\r' {
			return err
		}
	}
}

// skipTo skips everything up to and including a mark.
func skipTo(from *bufio.Reader, mark string) error {
	matched := 0
	for matched < len(mark) {
		c, err := from.ReadByte()
		if err != nil {
			return err
		}
		switch c {
		case mark[matched]:
			matched++
		case mark[0]:
			matched = 1
		default:
			matched = 0
		}
	}
	return nil
}

// skipStatement skips the rest of a statement, whose strings may contain
// semicolons.
func skipStatement(from *bufio.Reader, c byte) error {
	for {
		if c == '\'' || c == '"' {
			if _, err := quotedSQL(from, c, nil); err != nil {
				return err
			}
		}
		if c == ';' {
			return nil
		}
		var err error
		if c, err = from.ReadByte(); err != nil {
			return err
		}
	}
}
