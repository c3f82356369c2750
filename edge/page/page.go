package page

import "time"

// Kind is which page to show.
type Kind uint8

// The pages.
const (
	Guide       Kind = iota // a guarded platform: how to open the link in a browser
	Refused                 // not open to this visit
	NotFound                // no such link, or a link in the trash
	Paused                  // switched off by its owner for now
	Expired                 // expired, archived or used up
	Banned                  // banned, with the reason
	Blocked                 // leads to an address on a block list
	Circular                // leads to itself
	Unavailable             // the edge cannot answer at the moment
	BadRequest              // a request that is malformed or too long
	Root                    // the bare root of a domain
	TooMany                 // more requests than the visitor may make
	Countdown               // not open yet: opens automatically
	Password                // asks for the link's password
	Throttled               // too many wrong passwords
	Uncounted               // visits of this browser are not counted
	Counted                 // visits of this browser are counted again
	Preview                 // where the link leads, without going there
	Open                    // for apps' embedded browsers, which open other apps only by a tap
	Launch                  // the link itself opens an app, by a tap
	Live                    // a live code: the code of a group
	Closed                  // a closed live code, with a link to continue
	Links                   // a page of links
	Card                    // a link's own preview card, the same for everyone
	Gone                    // a filter says that it is gone for good
	Withheld                // a filter withholds it for legal reasons
	Maintenance             // a filter says that it is closed for a while
	OriginDown              // the server behind a site does not answer
	kinds       = iota
)

var kindNames = [kinds]string{
	Guide:       "guide",
	Refused:     "refused",
	NotFound:    "not-found",
	Paused:      "paused",
	Expired:     "expired",
	Banned:      "banned",
	Blocked:     "blocked",
	Circular:    "circular",
	Unavailable: "unavailable",
	BadRequest:  "bad-request",
	Root:        "root",
	TooMany:     "too-many",
	Countdown:   "countdown",
	Password:    "password",
	Throttled:   "throttled",
	Uncounted:   "uncounted",
	Counted:     "counted",
	Preview:     "preview",
	Open:        "open",
	Launch:      "launch",
	Live:        "live",
	Closed:      "closed",
	Links:       "links",
	Card:        "card",
	Gone:        "gone",
	Withheld:    "withheld",
	Maintenance: "maintenance",
	OriginDown:  "origin-down",
}

// String returns the kind's name.
func (k Kind) String() string {
	if int(k) < kinds {
		return kindNames[k]
	}
	return "unknown"
}

// statuses are the HTTP statuses of the pages. They are numbers because this package must not link net/http.
var statuses = [kinds]int{
	Guide:       200,
	Refused:     403,
	NotFound:    404,
	Paused:      404,
	Expired:     410,
	Banned:      451,
	Blocked:     403,
	Circular:    404,
	Unavailable: 503,
	BadRequest:  400,
	Root:        404,
	TooMany:     429,
	Countdown:   200,
	Password:    200,
	Throttled:   429,
	Uncounted:   200,
	Counted:     200,
	Preview:     200,
	Open:        200,
	Launch:      200,
	Live:        200,
	Closed:      200,
	Links:       200,
	Card:        200,
	Gone:        410,
	Withheld:    451,
	Maintenance: 503,
	OriginDown:  502,
}

// Status returns the HTTP status of a page. BadRequest gives 400; the page's texts also
// fit 414 and 431. Status, like the methods of Set, panics for an invalid Kind.
func Status(kind Kind) int { return statuses[kind] }

// Data is the dynamic content of a page. Everything is optional, and strings may
// contain anything. Fields that a page does not use are ignored. A link whose scheme
// could run code is ignored, too.
type Data struct {
	Lang Lang
	// Brand is the name, logo and footer of the domain. It must be that of a domain the
	// edge serves, not of whatever host a request claims.
	Brand *Brand
	// ShortURL is the link as the visitor opened it, including the scheme. Guide and
	// Open show it for copying, Preview links to it, Card contains it.
	ShortURL string
	// Platform is the id of the visit's platform, such as "wechat". It selects the
	// texts and picture of Guide.
	Platform string
	// PlatformName is the platform's name in the page's language. Guide, Refused and
	// Open show it; if empty, they use their own name for Platform.
	PlatformName string
	// Reason is the reason given by the filter or by whoever banned the link, in the
	// page's language. Guide and the pages that refuse show it; Closed shows its
	// group's farewell message.
	Reason string

	// App is a URL that opens the link's app. Guide and Open have a button for it:
	// apps' embedded browsers do not follow one automatically.
	App string
	// Target is where the link leads. Open, Closed, Refused and Card link to it, and Preview
	// shows it; a Preview without it says that the destination is not shown.
	Target string
	// Host is Target's host in Unicode, and HostASCII in punycode if that differs.
	// Preview shows both.
	Host, HostASCII string
	// Title, Text and Image, an absolute URL, are the link preview of Card. Preview
	// shows the title, and Live and Links title and text. Closed has the title on its button: the name of the group
	// that Target leads to.
	Title, Text, Image string
	// CardTitle and CardText, with Image, are the link preview of Live and Links.
	CardTitle, CardText string
	// Created is the day the link was created. Preview shows it.
	Created string
	// Report is where visitors report the link; empty: nowhere. Preview links to it.
	Report string
	// Notes are the remarks on Preview.
	Notes Notes

	// Opens is when the link opens, as text: date, time and zone. Countdown shows it, and with scripts the time in the
	// visitor's own zone, from Instant, the same as RFC 3339.
	Opens, Instant string
	// Left is the time until then by the cluster's clock, because the visitor's may be
	// wrong.
	Left time.Duration

	// IPad makes Refused add a hint for iPads, whose Safari identifies itself as a Mac. Its script opens the link on
	// them, and Target, if there is one, for others.
	IPad bool

	// Code is the query for the code's picture on Live, relative to the page's own
	// address, and Join the one that opens the URL in the code. Choose leads to the
	// choice of topics, and Choices are the topics. Pass is appended to these queries,
	// except for those of the choices. Again means that the visitor could not join by
	// that code but there is no other; WeChat means that WeChat reads the code when it
	// is pressed.
	Code, Join, Choose, Pass string
	Again, WeChat            bool
	Choices                  *Choices

	// Wrong makes Password report that the submitted password was wrong.
	Wrong bool
}

// Notes are remarks about where a link leads.
type Notes uint8

// The remarks.
const (
	NoteMixedScript Notes = 1 << iota // the host mixes scripts in an unusual way
	NoteLookAlike                     // the host is written in letters that look like others
	NoteElsewhere                     // other visits may lead elsewhere
	NotePlain                         // the connection there is not encrypted
	NoteApp                           // it opens an app instead of a page
	NotePassword                      // it asks for a password first
	notes           = iota
)

// Header is one response header.
type Header struct{ Name, Value string }

// headers returns the headers of a page with a content security policy.
func headers(policy string) []Header {
	return []Header{
		{"Content-Type", "text/html; charset=utf-8"},
		{"Content-Security-Policy", policy},
		{"Cache-Control", "no-store"},
		{"Vary", "Accept-Language"},
		{"X-Content-Type-Options", "nosniff"},
		{"Referrer-Policy", "no-referrer"},
		{"X-Robots-Tag", "noindex"},
	}
}
