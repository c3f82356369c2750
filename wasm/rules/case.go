package rules

import (
	"math"
	"net/netip"
	"time"

	"gopkg.in/yaml.v3"

	"suodi/wasm/abi"
)

// Case is one of a rule set's tests: a visit and the expected verdict.
type Case struct {
	Name   string
	Expect abi.Action
	Line   int // where it begins in the source

	code   *uint32  // "code", if given
	reason string   // "reason", if given
	page   abi.Page // "page", if given
	to     string   // "to", if given
	answer answerSource
	facts  []setter // the fields of "visit", in their order
	ids    []word   // the platforms that "visit" and "link" name
	given  map[string]any
	more   *abi.Given // headers, cookies and lists
	params []byte     // given, in canonical form
	node   *yaml.Node // where errors in params are reported
}

// setter puts one fact into a visit.
type setter func(v *abi.Visit)

// word is a platform's id in the source and where its number goes.
type word struct {
	id  string
	at  place
	put func(v *abi.Visit, number uint8)
	app bool // sets App, too, unless it is a crawler
}

// maxFact is how long a test's string may be.
const maxFact = abi.BufferSize - abi.HeadSize

// test reads one test.
func (r *reader) test(n *yaml.Node) Case {
	c := Case{Line: n.Line, node: n}
	var answer *yaml.Node
	ok := r.mapping(n, "a test", r.answerFields(&c.answer, map[string]field{
		"name":  func(n *yaml.Node) { c.Name = r.text(n, "name", MaxName) },
		"visit": func(n *yaml.Node) { r.mapping(n, "visit", r.visitFields(&c)) },
		"link": func(n *yaml.Node) {
			r.mapping(n, "link", map[string]field{
				"allow": r.ids(&c, "allow", func(v *abi.Visit, number uint8) { v.Allow.Add(number) }),
				"guard": r.ids(&c, "guard", func(v *abi.Visit, number uint8) { v.Guard.Add(number) }),
				"missing": func(n *yaml.Node) {
					isMissing := r.boolean(n, "missing")
					c.facts = append(c.facts, func(v *abi.Visit) { v.NoLink = isMissing })
				},
				"tags": func(n *yaml.Node) {
					tags := []byte{'\n'}
					r.list(n, "tags", 256, func(item *yaml.Node) { tags = append(tags, r.text(item, "tags", MaxName)+"\n"...) })
					c.facts = append(c.facts, func(v *abi.Visit) { v.Tags = tags })
				},
				"campaign": func(n *yaml.Node) {
					campaign := []byte(r.text(n, "campaign", MaxName))
					c.facts = append(c.facts, func(v *abi.Visit) { v.Campaign = campaign })
				},
			})
		},
		"params": func(n *yaml.Node) { c.node, c.given = n, r.values(n) },
		"expect": func(n *yaml.Node) {
			if i := r.choice(n, "expect", verdicts...); i >= 0 {
				c.Expect = abi.Action(i)
			}
		},
		"code": func(n *yaml.Node) {
			code := uint32(r.integer(n, "code", 0, abi.MaxCode))
			answer, c.code = n, &code
		},
		"reason": func(n *yaml.Node) { answer, c.reason = n, r.text(n, "reason", MaxReason) },
		"page": func(n *yaml.Node) {
			if answer = n; r.choice(n, "page", string(abi.PageNotFound)) >= 0 {
				c.page = abi.PageNotFound
			}
		},
		"to": func(n *yaml.Node) { c.to = r.text(n, "to", MaxURL) },
	}))
	switch {
	case !ok:
	case c.Name == "" && !hasKey(n, "name"):
		r.fail(n, `a test needs a "name"`)
	case !hasKey(n, "expect"):
		r.fail(n, `a test needs "expect"`)
	case answer != nil && c.Expect != abi.Deny && c.Expect != abi.Guide:
		r.fail(answer, "only deny and guide have a reason, not %s", c.Expect)
	case c.to != "" && c.Expect != abi.Route:
		r.fail(n, "only route goes to a URL, not %s", c.Expect)
	}
	return c
}

// ids returns the field that reads a list of platform ids.
func (r *reader) ids(c *Case, what string, put func(v *abi.Visit, number uint8)) field {
	return func(n *yaml.Node) {
		r.list(n, what, 256, func(item *yaml.Node) { r.id(c, item, what, put) })
	}
}

// id reads one platform id.
func (r *reader) id(c *Case, n *yaml.Node, what string, put func(v *abi.Visit, number uint8)) {
	if id := r.text(n, what, MaxName); id != "" {
		c.ids = append(c.ids, word{id, place{n.Line, n.Column}, put, what == "platform"})
	}
}

// visitFields returns the fields of a test's visit.
func (r *reader) visitFields(c *Case) map[string]field {
	fields := map[string]field{}
	add := func(set setter) { c.facts = append(c.facts, set) }
	number := func(name string, low, high int64, put func(v *abi.Visit, n int64)) {
		fields[name] = func(n *yaml.Node) {
			value := r.integer(n, name, low, high)
			add(func(v *abi.Visit) { put(v, value) })
		}
	}
	number("os_major", 0, 65535, func(v *abi.Visit, n int64) { v.OSMajor = uint16(n) })
	number("browser_major", 0, 65535, func(v *abi.Visit, n int64) { v.BrowserMajor = uint16(n) })
	number("hour", 0, 23, func(v *abi.Visit, n int64) { v.Hour = uint8(n) })
	number("minute", 0, 59, func(v *abi.Visit, n int64) { v.Minute = uint8(n) })
	number("weekday", 1, 7, func(v *abi.Visit, n int64) { v.Weekday = uint8(n) })
	number("date", 0, 99991231, func(v *abi.Visit, n int64) { v.Date = uint32(n) })
	number("hash", 0, math.MaxInt64, func(v *abi.Visit, n int64) { v.Hash = uint64(n) << 1 })
	number("visitor", 0, math.MaxInt64, func(v *abi.Visit, n int64) { v.Visitor = uint64(n) << 1 })
	number("asn", 0, math.MaxUint32, func(v *abi.Visit, n int64) { v.ASN = uint32(n) })
	for name, at := range map[string]func(v *abi.Visit) *[]byte{
		"browser":        func(v *abi.Visit) *[]byte { return &v.Browser },
		"browser_family": func(v *abi.Visit) *[]byte { return &v.BrowserFamily },
		"region":         func(v *abi.Visit) *[]byte { return &v.Region },
		"language":       func(v *abi.Visit) *[]byte { return &v.Language },
		"host":           func(v *abi.Visit) *[]byte { return &v.Host },
		"slug":           func(v *abi.Visit) *[]byte { return &v.Slug },
		"path":           func(v *abi.Visit) *[]byte { return &v.Path },
		"query":          func(v *abi.Visit) *[]byte { return &v.Query },
		"referrer":       func(v *abi.Visit) *[]byte { return &v.Referrer },
		"user_agent":     func(v *abi.Visit) *[]byte { return &v.UserAgent },
		"requested_with": func(v *abi.Visit) *[]byte { return &v.RequestedWith },
	} {
		fields[name] = func(n *yaml.Node) {
			s := []byte(r.text(n, name, maxFact))
			add(func(v *abi.Visit) { *at(v) = s })
		}
	}
	for name, at := range map[string]func(v *abi.Visit) *[]byte{
		"app_version":     func(v *abi.Visit) *[]byte { return &v.AppVersion },
		"os_version":      func(v *abi.Visit) *[]byte { return &v.OSVersion },
		"browser_version": func(v *abi.Visit) *[]byte { return &v.BrowserVersion },
	} {
		fields[name] = func(n *yaml.Node) { // YAML takes 16.4 for a number, but its text is the version.
			if !versionForm.MatchString(n.Value) && n.Value != "" {
				r.fail(n, "%s is %s; it must be numbers with dots between them, such as 8.0.30", name, describe(n))
			}
			add(func(v *abi.Visit) { *at(v) = []byte(n.Value) })
		}
	}
	fields["country"] = func(n *yaml.Node) {
		s := r.text(n, "country", MaxName)
		if !isCountry(s) {
			r.fail(n, "%s is not a country; use two capital letters such as \"CN\" (\"ZZ\" = unknown)", quote(s))
			return
		}
		add(func(v *abi.Visit) { copy(v.Country[:], s) })
	}
	fields["device"] = func(n *yaml.Node) {
		i := r.choice(n, "device", deviceNames...)
		add(func(v *abi.Visit) { v.Device = abi.Device(max(i, 0)) })
	}
	fields["bot"] = func(n *yaml.Node) {
		b := r.boolean(n, "bot")
		add(func(v *abi.Visit) { v.Bot = b })
	}
	fields["ip"] = func(n *yaml.Node) {
		a, err := netip.ParseAddr(r.text(n, "ip", MaxName))
		if err != nil || a.Zone() != "" {
			r.fail(n, "ip is %s; it must be an address such as 203.0.113.7 or 2001:db8::7", describe(n))
			return
		}
		add(func(v *abi.Visit) { v.IP = a.As16() })
	}
	fields["time"] = func(n *yaml.Node) { add(r.time(n)) }
	fields["os"] = func(n *yaml.Node) { r.id(c, n, "os", func(v *abi.Visit, number uint8) { v.OS = number }) }
	fields["platform"] = func(n *yaml.Node) {
		r.id(c, n, "platform", func(v *abi.Visit, number uint8) { v.Platform = number })
	}
	given := func() *abi.Given {
		if c.more == nil {
			c.more = &abi.Given{Headers: map[string]string{}, Cookies: map[string]string{}}
			add(func(v *abi.Visit) { v.More = c.more })
		}
		return c.more
	}
	fields["headers"] = func(n *yaml.Node) {
		r.entries(n, "headers", func(key, value *yaml.Node) { given().Headers[key.Value] = r.text(value, key.Value, maxFact) })
	}
	fields["cookies"] = func(n *yaml.Node) {
		r.entries(n, "cookies", func(key, value *yaml.Node) { given().Cookies[key.Value] = r.text(value, key.Value, maxFact) })
	}
	fields["over_limit"] = func(n *yaml.Node) { given().Over = r.boolean(n, "over_limit") }
	fields["lists"] = func(n *yaml.Node) { // that the visit is on
		r.list(n, "lists", MaxRules, func(item *yaml.Node) { given().Lists = append(given().Lists, r.text(item, "lists", MaxName)) })
	}
	fields["platforms"] = func(n *yaml.Node) { // the whole set, whatever the user agent says
		add(func(v *abi.Visit) { v.Platforms = abi.Set{} })
		r.ids(c, "platforms", func(v *abi.Visit, number uint8) { v.Platforms.Add(number) })(n)
	}
	for _, f := range askedFacts {
		fields[f.asked().Name] = func(n *yaml.Node) { add(r.askedFact(n, &f)) }
	}
	return fields
}

// askedFact reads a fact that is not in the visit's head.
func (r *reader) askedFact(n *yaml.Node, f *fact) setter {
	asked := f.asked()
	var number int64
	switch {
	case f.kind == text && len(f.words) > 0 && !f.hasOtherWords:
		word := f.words[max(r.choice(n, asked.Name, f.words...), 0)]
		return func(v *abi.Visit) { *asked.Text(v) = []byte(word) }
	case f.kind == text:
		given := r.text(n, asked.Name, abi.MaxAsked)
		return func(v *abi.Visit) { *asked.Text(v) = []byte(given) }
	case f.kind == boolean:
		if r.boolean(n, asked.Name) {
			number = 1
		}
	case f.numbers.says != "":
		number = r.integer(n, asked.Name, f.numbers.low, f.numbers.high)
	default:
		number = r.integer(n, asked.Name, math.MinInt64, math.MaxInt64)
	}
	return func(v *abi.Visit) { *asked.Number(v) = number }
}

// time reads Unix seconds, or RFC 3339, which gives the minute, hour, weekday and date
// in its zone too.
func (r *reader) time(n *yaml.Node) setter {
	if t, err := time.Parse(time.RFC3339, n.Value); err == nil {
		return func(v *abi.Visit) {
			v.Time = t.Unix()
			v.Hour, v.Minute = uint8(t.Hour()), uint8(t.Minute())
			v.Weekday = uint8((t.Weekday()+6)%7 + 1)
			v.Date = uint32(t.Year()*10000 + int(t.Month())*100 + t.Day())
		}
	}
	if n.Tag != "!!int" {
		r.fail(n, "time is %s; it must be Unix seconds or a time such as 2026-10-01T09:30:00+08:00", describe(n))
		return func(*abi.Visit) {}
	}
	seconds := r.integer(n, "time", 0, 1<<40)
	return func(v *abi.Visit) { v.Time = seconds }
}

// visit returns the visit that the test describes: the facts that classify derives from
// the user agent, overridden by those that the test gives.
func (c *Case) visit(s *source, platforms Platforms, classify Classifier) (abi.Visit, error) {
	v := abi.Visit{Facts: abi.KnownFacts, Country: [2]byte{'Z', 'Z'}}
	for _, set := range c.facts {
		set(&v)
	}
	if classify != nil {
		classify(string(v.UserAgent), &v)
		v.Facts = abi.KnownFacts
		for _, set := range c.facts {
			set(&v)
		}
	}
	for _, w := range c.ids {
		n, ok := platforms.Number(w.id)
		if !ok || n == 0 {
			return v, s.errorAt(w.at, "unknown platform %q%s", w.id, didYouMean(w.id, platforms.IDs()))
		}
		w.put(&v, n)
		if w.app && !platforms.IsCrawler(w.id) {
			v.App = n
		}
	}
	return v, nil
}
