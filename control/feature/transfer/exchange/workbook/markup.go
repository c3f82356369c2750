package workbook

import (
	"bytes"
	"errors"
	"io"
)

// Limits of XML. Spreadsheet programs stay far below them.
const (
	maxToken = 1 << 20 // bytes of a tag, a comment or a text
	maxItem  = 4 << 20 // bytes of a shared text, or of the cells of a row
	maxDepth = 64      // elements within each other
)

var errComplex = errors.New("is a workbook with too many or too large parts; save it as CSV in UTF-8")

// markup measures the XML that is read through it, and fails with errComplex at a limit: decoders
// hold a tag, a cell or a row in memory whatever its size. It checks no syntax.
type markup struct {
	from io.Reader
	err  error

	token  []byte // the tag that is being read, from its <; empty: text is
	quote  byte   // that ends the attribute being read; 0: none
	text   int    // bytes since the last tag
	offset int64
	depth  int

	itemDepth int   // of the open cell or shared text; 0: there is none
	itemStart int64 // its offset
	isShared  bool  // it is a shared text
	rowBytes  int64 // of the row's cells before it
	rowValues int

	counts
}

// counts are what markup has found.
type counts struct {
	elements      int
	sharedTexts   int
	mostValues    int   // in one row
	longestShared int64 // bytes of a shared text, or of a number format: many cells may show them
}

func (m *markup) Read(p []byte) (int, error) {
	if m.err != nil {
		return 0, m.err
	}
	n, err := m.from.Read(p)
	for _, c := range p[:n] {
		m.take(c)
	}
	if m.itemDepth > 0 && m.rowBytes+m.offset-m.itemStart > maxItem {
		m.err = errComplex
	}
	if m.err != nil {
		return 0, m.err
	}
	return n, err
}

func (m *markup) take(c byte) {
	m.offset++
	if m.text > maxToken || len(m.token) > maxToken {
		m.err = errComplex
		return
	}
	if len(m.token) == 0 && c != '<' {
		m.text++
		return
	}
	m.token = append(m.token, c)
	if m.endsToken(c) {
		m.element()
		m.token, m.text = m.token[:0], 0
	}
}

// endsToken reports whether the token is complete with its last byte.
func (m *markup) endsToken(last byte) bool {
	switch {
	case len(m.token) < 3:
	case m.token[1] == '?':
		return bytes.HasSuffix(m.token, []byte("?>"))
	case m.token[1] == '!' && m.token[2] == '-':
		return len(m.token) >= len("<!---->") && bytes.HasSuffix(m.token, []byte("-->"))
	case m.token[1] == '!' && m.token[2] == '[':
		return bytes.HasSuffix(m.token, []byte("]]>"))
	case m.quote == last:
		m.quote = 0
	case m.quote != 0:
	case last == '"' || last == '\'':
		m.quote = last
	case last == '<': // declarations within a document type, which hide where it ends
		m.err = errComplex
	default:
		return last == '>'
	}
	return false
}

// element counts the token if it begins or ends an element.
func (m *markup) element() {
	switch m.token[1] {
	case '?', '!':
		return
	case '/':
		m.leave()
		return
	}
	name := m.token[1:bytes.IndexAny(m.token, " \t\r\n/>")]
	m.enter(name[bytes.IndexByte(name, ':')+1:])
	if bytes.HasSuffix(m.token, []byte("/>")) {
		m.leave()
	}
}

func (m *markup) enter(name []byte) {
	m.elements++
	m.depth++
	if m.depth > maxDepth {
		m.err = errComplex
	}
	switch string(name) {
	case "v":
		m.rowValues++
		m.mostValues = max(m.mostValues, m.rowValues)
	case "numFmt":
		m.longestShared = max(m.longestShared, int64(len(m.token)))
	}
	if m.itemDepth > 0 {
		return
	}
	switch string(name) {
	case "row":
		m.rowBytes, m.rowValues = 0, 0
	case "si":
		m.sharedTexts++
		m.rowBytes = 0
		m.beginItem(true)
	case "table-row": // OpenDocument, whose rows are read as a whole
		m.rowBytes = 0
		m.beginItem(false)
	case "c":
		m.beginItem(false)
	}
}

func (m *markup) beginItem(shared bool) {
	m.itemDepth, m.itemStart, m.isShared = m.depth, m.offset-int64(len(m.token)), shared
}

func (m *markup) leave() {
	if m.itemDepth > 0 && m.depth == m.itemDepth {
		m.itemDepth = 0
		m.rowBytes += m.offset - m.itemStart
		if m.isShared {
			m.longestShared = max(m.longestShared, m.rowBytes)
		}
		if m.rowBytes > maxItem {
			m.err = errComplex
		}
	}
	m.depth = max(0, m.depth-1)
}
