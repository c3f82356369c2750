package link

import (
	"encoding/binary"
	"fmt"
	"strings"
	"unicode/utf8"
)

// The limits of deep links and preview cards.
const (
	maxCardTitle = 200 // characters
	maxCardText  = 500
	maxCardImage = 12 << 10 // bytes of a data URL
	maxPackage   = 150      // bytes of an Android package's name
)

// DeepLinks open the destination in its app.
type DeepLinks struct {
	IOS     string       `json:"ios,omitempty" doc:"Universal link of the iOS app: an https address."`
	Android *AndroidLink `json:"android,omitempty" doc:"The Android app."`
}

// AndroidLink opens an Android app with an intent.
type AndroidLink struct {
	Package  string `json:"package,omitempty" doc:"Name of the app's package, such as com.example.app."`
	URL      string `json:"url,omitempty" doc:"Address the app opens; default: the destination."`
	Fallback string `json:"fallback,omitempty" doc:"Where visitors without the app go; default: the destination."`
}

// Card is the preview that messengers and social networks show of a link.
type Card struct {
	Title string `json:"title,omitempty" doc:"At most 200 characters."`
	Text  string `json:"text,omitempty" doc:"At most 500 characters."`
	Image string `json:"image,omitempty" doc:"URL of a picture, or the picture itself: a data URL with a PNG, JPEG or WebP file, at most 12,288 bytes."`
}

// normalizeShown normalizes deep links and preview card.
func (l *Link) normalizeShown(p *Problems, policy DestinationPolicy) {
	l.DeepLinks.IOS = cleanURL(p, "deep_links.ios", l.DeepLinks.IOS, policy)
	if ios := l.DeepLinks.IOS; ios != "" && !strings.HasPrefix(ios, "https://") {
		p.add("deep_links.ios", ios, "is not a universal link", "specify the https address that is associated with the app")
	}
	if a := l.DeepLinks.Android; a != nil {
		clean := AndroidLink{Package: strings.TrimSpace(a.Package)}
		if clean.Package == "" {
			p.add("deep_links.android.package", "", "is missing", "specify the app's package, such as com.example.app")
		} else if !validPackage(clean.Package) {
			p.add("deep_links.android.package", clean.Package, "is not a package name", "use one like com.example.app")
		}
		clean.URL = cleanURL(p, "deep_links.android.url", a.URL, policy)
		clean.Fallback = cleanURL(p, "deep_links.android.fallback", a.Fallback, policy)
		l.DeepLinks.Android = &clean
	}
	if l.Preview == nil {
		return
	}
	card := Card{
		Title: cleanPeoplesText(p, "preview.title", l.Preview.Title, limit{maxCardTitle, "characters"}),
		Text:  cleanPeoplesText(p, "preview.text", l.Preview.Text, limit{maxCardText, "characters"}),
		Image: l.Preview.Image,
	}
	if !strings.HasPrefix(card.Image, "data:") {
		card.Image = cleanURL(p, "preview.image", card.Image, DestinationPolicy{})
	} else if !isSmallPicture([]byte(card.Image), maxCardImage) {
		p.add("preview.image", "", "is not a small picture", fmt.Sprintf("use a data URL of a PNG, JPEG or WebP file, at most %d bytes long", maxCardImage))
	}
	if card == (Card{}) {
		l.Preview = nil
		return
	}
	if card.Title == "" {
		p.add("preview.title", "", "is missing", "give the card a title, or null for no card")
	}
	l.Preview = &card
}

// checkApp refuses deep links and preview cards on links into apps, whose
// visitors would never see them.
func (l *Link) checkApp(p *Problems) {
	if strings.HasPrefix(l.URL, "http") {
		return
	}
	if IsPath(l.URL) {
		if l.DeepLinks != (DeepLinks{}) {
			p.add("deep_links", l.URL, "cannot be combined with a destination that is a path",
				"leave it out, or specify an https destination")
		}
		return
	}
	const reason, hint = "has no effect: the destination itself opens an app, with a button", "leave it out, or specify an https destination"
	if l.DeepLinks != (DeepLinks{}) {
		p.add("deep_links", l.URL, reason, hint)
	}
	if l.Preview != nil && len(l.Routes) == 0 && l.Split == nil && l.Week == nil {
		p.add("preview", l.URL, reason, hint)
	}
}

// validPackage reports whether a name is a valid Android package name: two or
// more parts of letters, digits and underscores, each beginning with a letter.
func validPackage[T string | []byte](name T) bool {
	if len(name) > maxPackage {
		return false
	}
	dots, first := 0, true
	for i := range len(name) {
		c := name[i]
		letter := c|0x20 >= 'a' && c|0x20 <= 'z'
		switch {
		case c == '.' && !first:
			dots, first = dots+1, true
		case letter, !first && (c >= '0' && c <= '9' || c == '_'):
			first = false
		default:
			return false
		}
	}
	return dots > 0 && !first
}

// HasCardOrDeepLinks reports whether the link has deep links or a preview card.
func (r Record) HasCardOrDeepLinks() bool { return r[offFlags]&flagShown != 0 }

func (r Record) shown(section byte) []byte {
	if !r.HasCardOrDeepLinks() {
		return nil
	}
	return r.section(section)
}

// IOSLink returns the universal link of the iOS app, nil for none.
func (r Record) IOSLink() []byte { return r.shown(sectionIOS) }

// AndroidApp returns the package of the Android app, nil for none, the address
// it opens and where a visitor without it goes; both nil for the destination.
func (r Record) AndroidApp() (name, url, fallback []byte) {
	b := r.shown(sectionAndroid)
	if b == nil {
		return nil, nil, nil
	}
	name, b = b[1:1+b[0]], b[1+b[0]:]
	n := 2 + int(binary.LittleEndian.Uint16(b))
	return name, nilIfNoBytes(b[2:n:n]), nilIfNoBytes(b[n:])
}

// Card returns the title, text and picture of the link's preview card; without a
// title there is no card. They are UTF-8, the picture's URL is ASCII.
func (r Record) Card() (title, text, image []byte) {
	b := r.shown(sectionCard)
	if b == nil {
		return nil, nil, nil
	}
	n := 2 + int(binary.LittleEndian.Uint16(b))
	title, b = b[2:n:n], b[n:]
	n = 2 + int(binary.LittleEndian.Uint16(b))
	return title, nilIfNoBytes(b[2:n:n]), nilIfNoBytes(b[n:])
}

func nilIfNoBytes(b []byte) []byte {
	if len(b) == 0 {
		return nil
	}
	return b
}

func appendShown(b []byte, f *RecordFields) []byte {
	le := binary.LittleEndian
	if f.IOS != "" {
		b = append(appendSectionHead(b, sectionIOS, flagMust, len(f.IOS)), f.IOS...)
	}
	if a := &f.Android; a.Package != "" {
		b = appendSectionHead(b, sectionAndroid, flagMust, 3+len(a.Package)+len(a.URL)+len(a.Fallback))
		b = append(append(b, byte(len(a.Package))), a.Package...)
		b = append(append(le.AppendUint16(b, uint16(len(a.URL))), a.URL...), a.Fallback...)
	}
	if c := &f.Card; c.Title != "" {
		b = appendSectionHead(b, sectionCard, flagMust, 4+len(c.Title)+len(c.Text)+len(c.Image))
		b = append(le.AppendUint16(b, uint16(len(c.Title))), c.Title...)
		b = append(append(le.AppendUint16(b, uint16(len(c.Text))), c.Text...), c.Image...)
	}
	return b
}

func checkShown(section byte, body []byte) error {
	le := binary.LittleEndian
	switch section {
	case sectionIOS:
		return checkOptionalURL(body, false)
	case sectionAndroid:
		if len(body) == 0 || body[0] > maxPackage || len(body) < 3+int(body[0]) || !validPackage(body[1:1+body[0]]) {
			return malformed("its Android package is invalid")
		}
		body = body[1+body[0]:]
		n := 2 + int(le.Uint16(body))
		if n > len(body) {
			return malformed("its Android link is cut off")
		}
		if err := checkOptionalURL(body[2:n], true); err != nil {
			return err
		}
		return checkOptionalURL(body[n:], true)
	}
	for i, most := range [2]int{maxCardTitle, maxCardText} {
		if len(body) < 2 || 2+int(le.Uint16(body)) > len(body) {
			return malformed("its card is cut off")
		}
		n := 2 + int(le.Uint16(body))
		if text := body[2:n]; i == 0 && len(text) == 0 || len(text) > most*utf8.UTFMax || !utf8.Valid(text) {
			return malformed("the text of its card is invalid")
		}
		body = body[n:]
	}
	return checkOptionalURL(body, true)
}

func checkOptionalURL(url []byte, optional bool) error {
	if len(url) == 0 && optional {
		return nil
	}
	if len(url) > MaxURL || !SafeLocation(url) {
		return malformed("a URL is not safe to serve")
	}
	return nil
}
