package link

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"html"
	"slices"
	"time"
	"unicode/utf8"
)

// The limits of a page of links. Visitors get it in one answer of less than 30 KB, pictures included: a phone would wait
// longer for thirty more answers than for their bytes.
const (
	maxButtons  = 30
	maxButtonID = 255      // clicks have a byte for it
	maxButton   = 60       // characters
	maxPicture  = 2 << 10  // bytes of a data URL
	maxPage     = 18 << 10 // bytes of the texts, as HTML, and of the pictures
)

// Page makes a link a page with buttons, for a profile or a poster.
type Page struct {
	Text    string   `json:"text,omitempty" doc:"What the page says below the link's title, at most 200 characters."`
	Buttons []Button `json:"buttons" maxItems:"30" doc:"In the order in which they appear."`
}

// Button leads from a page to an address.
type Button struct {
	ID      uint32     `json:"id,omitempty" doc:"Number of the button within the link, by which its clicks are counted. If left out, a button with the same title keeps its number and a new one gets the next."`
	Title   string     `json:"title" doc:"Text on the button, at most 60 characters."`
	URL     string     `json:"url" doc:"Where it leads: an http or https address, which may be another short link, or one such as mailto: or tel: whose scheme is in the domain's app_schemes."`
	Picture string     `json:"picture,omitempty" doc:"Small square picture: a data URL with a PNG, JPEG or WebP file, at most 2,048 bytes. Default: the first letter of the title."`
	From    *time.Time `json:"from,omitempty" doc:"When it appears; default: immediately."`
	Until   *time.Time `json:"until,omitempty" doc:"When it disappears; default: never."`
}

func (l *Link) buttons() []Button {
	if l.Page == nil {
		return nil
	}
	return l.Page.Buttons
}

// inherit gives each button without an ID that of the button with its title before, or else the next one.
func (p *Page) inherit(old []Button, last *uint32) {
	has := func(id uint32) bool { return slices.ContainsFunc(p.Buttons, func(b Button) bool { return b.ID == id }) }
	for i := range p.Buttons {
		b := &p.Buttons[i]
		if was := slices.IndexFunc(old, func(was Button) bool { return was.Title == b.Title && !has(was.ID) }); b.ID == 0 && was >= 0 {
			b.ID = old[was].ID
		}
		if b.ID <= maxButtonID {
			*last = max(*last, b.ID)
		}
	}
	for i := range p.Buttons {
		for b := &p.Buttons[i]; b.ID == 0; {
			if *last = *last%maxButtonID + 1; !has(*last) {
				b.ID = *last
			}
		}
	}
}

// normalizePage normalizes the page of a link. Its buttons may lead to links of our own: visitors choose each step.
func (l *Link) normalizePage(p *Problems, policy DestinationPolicy) {
	if l.Page == nil {
		return
	}
	if l.Live != nil || l.Week != nil || len(l.Routes) > 0 || l.Split != nil || l.Quota != nil || l.PasswordHash != "" || l.answersBelow() {
		p.add("page", "", "cannot be combined with groups, a week, routes, split, quota, a password or paths below the slug", "create a separate link for the page")
	}
	if n := len(l.Page.Buttons); n == 0 || n > maxButtons {
		p.add("page.buttons", "", fmt.Sprintf("has %d entries", n), fmt.Sprintf("use 1 to %d", maxButtons))
		return
	}
	page := Page{Text: cleanPeoplesText(p, "page.text", l.Page.Text, limit{MaxTitle, "characters"})}
	size := 2*len(html.EscapeString(l.Title)) + len(html.EscapeString(page.Text))
	for i, b := range l.Page.Buttons {
		b.normalize(p, "page.buttons["+itoa(i)+"]", DestinationPolicy{Schemes: policy.Schemes})
		if b.ID > maxButtonID || b.ID != 0 && slices.ContainsFunc(page.Buttons, func(other Button) bool { return other.ID == b.ID }) {
			p.add("page.buttons["+itoa(i)+"].id", itoa(int(b.ID)), "belongs to another button, or is above 255", "leave it out")
		}
		size += len(html.EscapeString(b.Title)) + len(b.Picture)
		page.Buttons = append(page.Buttons, b)
	}
	if l.Page = &page; size > maxPage {
		p.add("page", "", fmt.Sprintf("has %d bytes of text and pictures", size), fmt.Sprintf("use at most %d, for example with fewer or smaller pictures", maxPage))
	}
}

func (b *Button) normalize(p *Problems, field string, policy DestinationPolicy) {
	b.Title = cleanPeoplesText(p, field+".title", b.Title, limit{maxButton, "characters"})
	if b.Title == "" {
		p.add(field+".title", "", "is missing", "add a title that says what the button opens")
	}
	b.URL = cleanURL(p, field+".url", b.URL, policy)
	if b.URL == "" {
		p.add(field+".url", "", "is missing", "specify an address that begins with https:// or http://")
	}
	if b.Picture != "" && !isSmallPicture([]byte(b.Picture), maxPicture) {
		p.add(field+".picture", "", "is not a small picture", fmt.Sprintf("use a data URL of a PNG, JPEG or WebP file, at most %d bytes long", maxPicture))
	}
	b.From, b.Until = cleanTime(p, field+".from", b.From, "leave it out"), cleanTime(p, field+".until", b.Until, "leave it out")
	if b.From != nil && b.Until != nil && !b.From.Before(*b.Until) {
		p.add(field+".until", b.Until.Format(time.RFC3339), "is not after from, so nobody would see the button", "use a later time")
	}
}

// isSmallPicture reports whether a data URL is that of a picture and has at most so many bytes, in letters that need no
// escaping in HTML.
func isSmallPicture(url []byte, most int) bool {
	kind, data, found := bytes.Cut(url, []byte(";base64,"))
	switch string(kind) {
	case "data:image/png", "data:image/jpeg", "data:image/webp":
	default:
		return false
	}
	for _, c := range data {
		if (c|0x20 < 'a' || c|0x20 > 'z') && (c < '0' || c > '9') && c != '+' && c != '/' && c != '=' {
			return false
		}
	}
	return found && len(data) > 0 && len(url) <= most
}

// PageFields is a page of links in a record.
type PageFields struct {
	Title, Text string
	Buttons     []ButtonFields
}

// ButtonFields is a button in a record.
type ButtonFields struct {
	ID                  uint8
	From, Until         int64 // Unix seconds; 0: always, never
	Title, URL, Picture string
}

// PageReader is a page of links in a record, read in place.
type PageReader struct {
	Title, Text []byte
	Buttons     ButtonReader
}

// ButtonReader reads the buttons of a page, one after the other.
type ButtonReader struct {
	ID                  uint8
	From, Until         int64
	Title, URL, Picture []byte
	rest                []byte
}

// buttonHead is what precedes a button's texts: its id and times.
const buttonHead = 1 + 8 + 8

// Next reads the next button; it returns false after the last one.
func (r *ButtonReader) Next() bool {
	if len(r.rest) < buttonHead {
		return false
	}
	r.ID = r.rest[0]
	r.From, r.Until = int64(binary.LittleEndian.Uint64(r.rest[1:])), int64(binary.LittleEndian.Uint64(r.rest[9:]))
	r.Title, r.rest = cutText(r.rest[buttonHead:])
	r.URL, r.rest = cutText(r.rest)
	r.Picture, r.rest = cutText(r.rest)
	return r.Picture != nil
}

// IsShown reports whether the page has the button at a Unix time.
func (r *ButtonReader) IsShown(now int64) bool {
	return now >= r.From && (r.Until == 0 || now < r.Until)
}

// cutText cuts a text off that follows its length; nil: it is not whole, and neither is what follows.
func cutText(b []byte) (text, rest []byte) {
	if len(b) < 2 || len(b)-2 < int(binary.LittleEndian.Uint16(b)) {
		return nil, nil
	}
	end := 2 + int(binary.LittleEndian.Uint16(b))
	return b[2:end:end], b[end:]
}

func appendText(b []byte, text string) []byte {
	return append(binary.LittleEndian.AppendUint16(b, uint16(len(text))), text...)
}

func (l *Link) pageFields() *PageFields {
	f := &PageFields{Title: l.Title, Text: l.Page.Text}
	for _, b := range l.Page.Buttons {
		f.Buttons = append(f.Buttons, ButtonFields{uint8(b.ID), unix(b.From), unix(b.Until), b.Title, b.URL, b.Picture})
	}
	return f
}

func appendPage(b []byte, f *PageFields) []byte {
	if f == nil {
		return b
	}
	le, body := binary.LittleEndian, appendText(appendText(nil, f.Title), f.Text)
	for _, one := range f.Buttons {
		body = le.AppendUint64(le.AppendUint64(append(body, one.ID), uint64(one.From)), uint64(one.Until))
		body = appendText(appendText(appendText(body, one.Title), one.URL), one.Picture)
	}
	return append(appendSectionHead(b, sectionPage, 0, len(body)), body...)
}

// checkPage checks the body of a section of a page.
func checkPage(body []byte) error {
	title, rest := cutText(body)
	text, rest := cutText(rest)
	if len(rest) == 0 || !utf8.Valid(title) || !utf8.Valid(text) {
		return malformed("its page is invalid or has no buttons")
	}
	buttons := ButtonReader{rest: rest}
	for n := 0; len(buttons.rest) > 0; n++ {
		if n == maxButtons || !buttons.Next() || buttons.ID == 0 || !utf8.Valid(buttons.Title) || len(buttons.Picture) > 0 && !isSmallPicture(buttons.Picture, maxPicture) ||
			!SafeLocation(buttons.URL) {
			return malformed("a button on its page is invalid")
		}
	}
	return nil
}

// Page returns the link's page; ok is false for links that redirect.
func (r Record) Page() (p PageReader, ok bool) {
	body := r.section(sectionPage)
	if body == nil {
		return p, false
	}
	p.Title, body = cutText(body)
	p.Text, p.Buttons.rest = cutText(body)
	return p, true
}

func (r Record) pageFields() *PageFields {
	p, ok := r.Page()
	if !ok {
		return nil
	}
	f := &PageFields{Title: string(p.Title), Text: string(p.Text)}
	for b := p.Buttons; b.Next(); {
		f.Buttons = append(f.Buttons, ButtonFields{b.ID, b.From, b.Until, string(b.Title), string(b.URL), string(b.Picture)})
	}
	return f
}
