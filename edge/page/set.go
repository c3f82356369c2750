package page

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"html/template"
	"strings"
	"sync"
	"time"
)

//go:embed *.html *.css *.js
var files embed.FS

// Set is all pages, ready to be rendered. It is immutable and may be used by
// any number of goroutines.
type Set struct {
	pages    [kinds][languages]document // empty for Guide
	apps     map[string]known           // by platform id
	unknown  known                      // for every other id
	policies [kinds]string
	headers  [kinds][]Header
}

// known is the data of one platform.
type known struct {
	name    [languages]string
	general bool // the name is generic
	guide   *[languages]document
}

// Shared returns the pages that all edges of a process share, created by New on
// first use.
var Shared = sync.OnceValue(New)

// New creates the pages. It takes a few milliseconds.
func New() *Set {
	s := &Set{apps: make(map[string]known, len(platforms))}
	for kind := range Kind(kinds) {
		sheet := newSheet(plans[kind])
		s.policies[kind] = sheet.policy()
		s.headers[kind] = headers(s.policies[kind])
		if kind == Guide {
			s.setGuides(sheet)
			continue
		}
		for lang := range Lang(languages) {
			s.pages[kind][lang] = sheet.print(kind, lang, words(kind, lang))
		}
	}
	return s
}

// setGuides renders one guide for each way, and records the way of each
// platform.
func (s *Set) setGuides(sheet *sheet) {
	guides := make(map[menuPath]*[languages]document)
	guide := func(w menuPath) *[languages]document {
		if guides[w] == nil {
			guides[w] = new([languages]document)
			for lang := range Lang(languages) {
				guides[w][lang] = sheet.print(Guide, lang, w.words(lang))
			}
		}
		return guides[w]
	}
	for _, p := range platforms {
		s.apps[p.id] = known{name: [languages]string{p.english, p.chinese}, general: p.general, guide: guide(p.way)}
	}
	s.unknown = known{name: unknownApp, general: true, guide: guide(anyMenu)}
}

// Headers returns the headers of a page, including the content security policy.
// The caller must not modify them.
func (s *Set) Headers(kind Kind) []Header { return s.headers[kind] }

// ContentSecurityPolicy returns the policy of a page. Headers contains it, too.
func (s *Set) ContentSecurityPolicy(kind Kind) string { return s.policies[kind] }

// Render appends a page to dst, as UTF-8 HTML. It does not allocate if dst has
// space: 10 KiB is enough unless the data is long.
func (s *Set) Render(dst []byte, kind Kind, data Data) []byte {
	lang := data.Lang.known()
	platform, ok := s.apps[data.Platform]
	if !ok {
		platform = s.unknown
	}
	page := s.pages[kind][lang]
	switch {
	case kind == Guide:
		page = platform.guide[lang]
		if data.PlatformName == "" || ok && platform.general {
			data.PlatformName = platform.name[lang]
		}
	case data.PlatformName == "" && (!platform.general || kind == Open):
		data.PlatformName = platform.name[lang]
	}
	var v values
	v.set(&data)
	return page.append(dst, &v)
}

// set fills the slots from a visit's data.
func (v *values) set(data *Data) {
	t := &v.text
	t[shortURL], t[platformName], t[reason] = data.ShortURL, data.PlatformName, data.Reason
	t[host], t[hostASCII], t[title], t[text] = data.Host, data.HostASCII, data.Title, data.Text
	t[cardTitle], t[cardText] = data.CardTitle, data.CardText
	t[created], t[opens], t[instant] = data.Created, data.Opens, data.Instant
	if mayFollow(data.App) {
		t[app] = data.App
	}
	if mayFollow(data.Target) {
		t[target] = data.Target
	}
	if isWeb(data.Image) {
		t[image] = data.Image
	}
	if isWeb(data.Report) {
		t[report] = data.Report
	}
	if data.Brand != nil {
		t[brand], t[footer] = data.Brand.head, data.Brand.foot
	}
	t[code], t[choose], t[join], t[pass] = data.Code, data.Choose, data.Join, data.Pass
	if data.Choices != nil {
		t[choices] = data.Choices.html
	}
	if data.Again {
		t[again] = present
	}
	if data.WeChat {
		t[weChat] = present
	} else {
		t[otherApp] = present
	}
	if data.Wrong {
		t[wrong] = present
	}
	if data.IPad {
		t[ipad] = present
	}
	for n := range slot(notes) {
		if data.Notes&(1<<n) != 0 {
			t[firstNote+n] = present
		}
	}
	v.count(data.Left)
}

// present is the value of slots that are only conditions.
const present = "yes"

// maxWait is how long a countdown runs before the page is reloaded: devices
// that slept count wrong.
const maxWait = 15 * time.Minute

// count fills in the time left, rounded up: a page that reloaded too early
// would show the countdown again.
func (v *values) count(left time.Duration) {
	left = max(left, time.Millisecond)
	whole := int64((left + time.Second - 1) / time.Second)
	n := &v.numbers
	n[days-numbers], n[hours-numbers] = whole/86_400, whole/3600%24
	n[minutes-numbers], n[seconds-numbers] = whole/60%60, whole%60
	n[millis-numbers] = int64((left + time.Millisecond - 1) / time.Millisecond)
	n[wait-numbers] = min(whole, int64(maxWait/time.Second))
	if whole >= 86_400 {
		v.text[days] = present
	}
}

// plan defines a kind of page: its template, and its style and script in
// addition to the common style.
type plan struct {
	template, style, script string
	bare                    bool // the template is the whole document
	form                    bool
	pictures                string // where they may be from; empty: it has none
}

var plans = [kinds]plan{
	Guide:       {template: "guide.html", style: "guide.css", script: "guide.js"},
	Refused:     {template: "message.html", script: "ipad.js"},
	NotFound:    {template: "message.html", script: "ipad.js"},
	Paused:      {template: "message.html"},
	Expired:     {template: "message.html"},
	Banned:      {template: "message.html"},
	Blocked:     {template: "message.html"},
	Circular:    {template: "message.html"},
	Unavailable: {template: "message.html"},
	BadRequest:  {template: "message.html"},
	Root:        {template: "message.html"},
	TooMany:     {template: "message.html"},
	Countdown:   {template: "countdown.html", style: "countdown.css", script: "countdown.js"},
	Password:    {template: "password.html", style: "password.css", form: true},
	Throttled:   {template: "message.html"},
	Uncounted:   {template: "message.html"},
	Counted:     {template: "message.html"},
	Preview:     {template: "preview.html", style: "preview.css"},
	Open:        {template: "open.html", style: "guide.css", script: "guide.js"},
	Launch:      {template: "open.html", style: "guide.css", script: "guide.js"},
	Live:        {template: "live.html", style: "live.css", pictures: "'self'"},
	Closed:      {template: "message.html"},
	Links:       {template: "links.html", style: "links.css", pictures: "data:"},
	Card:        {template: "card.html", style: "card.css", bare: true},
	Gone:        {template: "message.html"},
	Withheld:    {template: "message.html"},
	Maintenance: {template: "message.html"},
	OriginDown:  {template: "message.html"},
}

// sheet is a plan with its files read.
type sheet struct {
	plan     plan
	template *template.Template
	style    template.CSS
	script   template.JS
}

func newSheet(p plan) *sheet {
	s := &sheet{plan: p, template: template.Must(template.ParseFS(files, "layout.html", "parts.html", "picture.html", p.template))}
	style := read("style.css")
	if p.style != "" {
		style += read(p.style)
	}
	s.style = template.CSS(style) // our own file
	if p.script != "" {
		s.script = template.JS(read(p.script)) // our own file
	}
	return s
}

// read returns an embedded file without its indentation.
func read(name string) string {
	raw, err := files.ReadFile(name)
	if err != nil {
		panic(err) // the name is a constant
	}
	var b strings.Builder
	for line := range strings.Lines(string(raw)) {
		b.WriteString(strings.TrimLeft(line, " \t"))
	}
	return b.String()
}

// policy allows only the sheet's own style and script. For a page with a form
// it does not restrict form targets: some browsers apply that to the redirect
// after the form, whose destination may be anywhere.
func (s *sheet) policy() string {
	policy := "default-src 'none'; style-src " + hash(string(s.style))
	if s.script != "" {
		policy += "; script-src " + hash(string(s.script))
	}
	if s.plan.pictures != "" {
		policy += "; img-src " + s.plan.pictures
	}
	if !s.plan.form {
		policy += "; form-action 'none'"
	}
	return policy + "; base-uri 'none'; frame-ancestors 'none'"
}

func hash(content string) string {
	sum := sha256.Sum256([]byte(content))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// view is the data for a template.
type view struct {
	Kind   string
	Lang   Lang
	Words  any
	Style  template.CSS
	Script template.JS
}

// print executes the template of a page and parses the marks for a visit's
// data.
func (s *sheet) print(kind Kind, lang Lang, words any) document {
	name := "layout.html"
	if s.plan.bare {
		name = s.plan.template
	}
	var b strings.Builder
	err := s.template.ExecuteTemplate(&b, name, view{kind.String(), lang, words, s.style, s.script})
	if err != nil {
		panic(err) // the template is embedded
	}
	d, err := parse(b.String())
	if err != nil {
		panic(err) // likewise
	}
	return d
}
