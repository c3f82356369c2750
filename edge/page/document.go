package page

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// slot is a place for dynamic text in a page, or a condition of an if.
type slot uint8

const (
	shortURL slot = iota
	platformName
	reason
	app
	target
	host
	hostASCII
	title
	text
	image
	cardTitle
	cardText
	created
	opens
	instant
	report
	wrong
	ipad
	brand   // generated HTML
	footer  // likewise
	choices // likewise
	code
	choose
	join
	pass
	again
	weChat
	otherApp
	days
	hours
	minutes
	seconds
	millis
	wait
	noteMixed
	noteLookAlike
	noteElsewhere
	notePlain
	noteApp
	notePassword
	slots = iota

	numbers   = days
	firstNote = noteMixed
)

var slotNames = [slots]string{
	"short", "platform", "reason", "app", "target", "host", "host-ascii", "title", "text", "image",
	"card-title", "card-text", "created", "opens", "instant", "report",
	"wrong", "ipad", "brand", "footer", "choices", "code", "choose", "join", "pass", "again",
	"wechat", "other-app", "days", "hours", "minutes", "seconds", "millis", "wait",
	"note-mixed", "note-look-alike", "note-elsewhere", "note-plain", "note-app", "note-password",
}

// values are the contents of the slots for one visit. A note is shown if its
// text is not empty.
type values struct {
	text    [slots]string
	numbers [wait - numbers + 1]int64
}

// op is what follows a piece's HTML.
type op uint8

const (
	opEnd    op = iota // nothing
	opText             // the slot's text
	opURL              // a URL
	opHTML             // generated HTML
	opNumber           // a number
	opPadded           // a number with at least two digits
	opIf               // continues at jump if the slot is empty
	opUnless           // continues at jump if it is not
)

var opNames = map[string]op{
	"text": opText, "url": opURL, "html": opHTML, "number": opNumber, "padded": opPadded, "if": opIf, "unless": opUnless,
}

// piece is fixed HTML and what follows it.
type piece struct {
	html string
	op   op
	slot slot
	jump int
}

// document is a page split at its marks.
type document []piece

// parse splits a page at its marks, which are specified in the package
// documentation.
func parse(html string) (d document, err error) {
	var open []int // ifs whose end was not found yet
	for {
		before, rest, found := strings.Cut(html, "[[")
		if !found {
			d = append(d, piece{html: html})
			break
		}
		mark, after, closed := strings.Cut(rest, "]]")
		verb, name, _ := strings.Cut(mark, " ")
		at := slices.Index(slotNames[:], name)
		o, known := opNames[verb]
		switch {
		case !closed:
			return nil, fmt.Errorf("unclosed mark %.20q", rest)
		case mark == "end" && len(open) > 0:
			d = append(d, piece{html: before})
			d[open[len(open)-1]].jump = len(d)
			open = open[:len(open)-1]
		case !known || at < 0:
			return nil, fmt.Errorf("unknown mark [[%s]]", mark)
		default:
			if o == opIf || o == opUnless {
				open = append(open, len(d))
			}
			d = append(d, piece{html: before, op: o, slot: slot(at)})
		}
		html = after
	}
	if len(open) > 0 {
		return nil, fmt.Errorf("%d ifs without an end", len(open))
	}
	return d, nil
}

// append appends the document with its slots filled.
func (d document) append(dst []byte, v *values) []byte {
	for i := 0; i < len(d); i++ {
		p := &d[i]
		dst = append(dst, p.html...)
		switch p.op {
		case opEnd:
		case opText:
			dst = appendText(dst, v.text[p.slot])
		case opURL:
			dst = appendURL(dst, v.text[p.slot])
		case opHTML:
			dst = append(dst, v.text[p.slot]...)
		case opNumber:
			dst = strconv.AppendInt(dst, v.numbers[p.slot-numbers], 10)
		case opPadded:
			if v.numbers[p.slot-numbers] < 10 {
				dst = append(dst, '0')
			}
			dst = strconv.AppendInt(dst, v.numbers[p.slot-numbers], 10)
		case opIf, opUnless:
			if (v.text[p.slot] == "") == (p.op == opIf) {
				i = p.jump - 1
			}
		}
	}
	return dst
}
