package visit

import (
	"bytes"
	"math/bits"
	"slices"

	"suodi/wasm/abi"
	"suodi/wasm/visit/tokens"
)

// MaxScan is how many bytes of a user agent are scanned. Real ones stay under 1 KiB; the
// bound limits the cost of a hostile one to a few microseconds.
const MaxScan = 2 << 10

// Platforms are the platforms of a visit.
type Platforms struct {
	Set      abi.Set
	Platform uint8      // the most specific one
	App      uint8      // the most specific one that is not a crawler
	OS       uint8      // never 0
	Device   abi.Device // unknown for a form that a cluster added
	Bot      bool
	Reason   BotReason // why it is taken for a bot
}

// group is a group of entries of which only the first match counts.
type group uint8

const (
	groupApp group = iota
	groupOS
	groupForm
	groupCrawler
	groupFlag // not exclusive: every flag that matches counts
	groups    = groupFlag
)

// none is the rank of an entry that does not exist.
const none = 0xffff

// clause is an alternative with its tokens numbered.
type clause struct {
	rank   uint16 // of its entry in the group: the lowest wins
	group  group
	number uint8
	all    []uint16 // required tokens besides the one the clause is filed under
	none   []uint16
}

// matcher is a catalog compiled for matching.
type matcher struct {
	automaton *tokens.Automaton
	words     int             // of a tokens.Set that are used
	clauses   [][]clause      // by token: those that need it
	numbers   [groups][]uint8 // by rank
	marks     tokens.Set      // of robots that may be missing in the catalog
	browsers  tokens.Set      // with which browsers' user agents begin
	robots    abi.Set         // the platforms that only robots have

	browser, bot, otherOS, desktop uint8
	otherBot                       uint8 // the entry for unknown crawlers, else bot
	mobile, tablet                 uint8

	// The entries that hints can name, by rank; none if the catalog lacks one.
	packages               map[string]uint16 // of apps
	systems                [len(hintedSystems)]uint16
	android, ios, linux    uint16
	mobileRank, tabletRank uint16
}

// seen is the result for a user agent alone.
type seen struct {
	best  [groups]uint16 // the lowest rank that matches
	flags abi.Set
	bot   BotReason
	named bool // whether a word, an address or the catalog revealed the bot
}

// newMatcher returns the matcher for the entries of c, which are in order.
func newMatcher(c *Catalog) (*matcher, error) {
	b := builder{numbered: map[tokens.Token]uint16{}}
	m := &matcher{packages: map[string]uint16{}}
	for i := range c.entries {
		if c.entries[i].ID != WebView {
			m.addEntry(&b, &c.entries[i])
		}
		if IsRobot(c.entries[i].ID, c.entries[i].Kind) {
			m.robots.Add(c.entries[i].Number)
		}
	}
	// Ranked after every app, whose place it takes.
	webView := &c.entries[c.byID[WebView]]
	m.addClauses(&b, webView, groupApp, uint16(len(m.numbers[groupApp])))
	m.numbers[groupApp] = append(m.numbers[groupApp], webView.Number)

	for _, t := range marks() {
		m.marks.Add(b.token(t))
	}
	for _, text := range []string{"Mozilla/", "Opera"} {
		m.browsers.Add(b.token(tokens.Token{Text: text}))
	}

	a, err := tokens.New(b.tokens)
	if err != nil {
		return nil, err
	}
	m.automaton = a
	m.words = (len(b.tokens) + 63) / 64
	m.clauses = b.clauses
	number := func(id string) uint8 { return c.entries[c.byID[id]].Number }
	m.browser, m.bot, m.otherOS = number(Browser), number(Bot), number(OtherOS)
	m.mobile, m.tablet, m.desktop = number(Mobile), number(Tablet), number(Desktop)
	m.otherBot = m.bot
	if e, ok := c.ByID(OtherBot); ok && e.Kind == Crawler && !e.Retired {
		m.otherBot = e.Number
	}
	m.addHints(c)
	return m, nil
}

// addHints looks up the entries that hints can name.
func (m *matcher) addHints(c *Catalog) {
	rank := func(g group, id string) uint16 {
		if i, ok := c.byID[id]; ok {
			if at := slices.Index(m.numbers[g], c.entries[i].Number); at >= 0 {
				return uint16(at)
			}
		}
		return none
	}
	for i, id := range hintedSystems {
		m.systems[i] = rank(groupOS, id)
	}
	m.android, m.ios, m.linux = rank(groupOS, "android"), rank(groupOS, "ios"), rank(groupOS, "linux")
	m.mobileRank, m.tabletRank = rank(groupForm, Mobile), rank(groupForm, Tablet)
	for i := range c.entries {
		e := &c.entries[i]
		for _, name := range e.Packages {
			if !e.Retired {
				m.packages[name] = rank(groupApp, e.ID)
			}
		}
	}
}

// addEntry files an entry under its group.
func (m *matcher) addEntry(b *builder, e *Entry) {
	if e.Retired {
		return
	}
	g, ok := map[Kind]group{App: groupApp, OS: groupOS, Form: groupForm, Crawler: groupCrawler}[e.Kind]
	if !ok {
		m.addClauses(b, e, groupFlag, 0)
		return
	}
	m.addClauses(b, e, g, uint16(len(m.numbers[g])))
	m.numbers[g] = append(m.numbers[g], e.Number)
}

// addClauses files each alternative of an entry under the token that is
// likely the rarest: its prefix, else its longest.
func (m *matcher) addClauses(b *builder, e *Entry, g group, rank uint16) {
	for _, alternative := range e.Match {
		c := clause{rank: rank, group: g, number: e.Number}
		var filed uint16
		longest := -1
		for i, text := range alternative.All {
			if longest < 0 || len(text) > len(alternative.All[longest]) {
				longest = i
			}
		}
		if alternative.Prefix != "" {
			filed, longest = b.token(tokens.Token{Text: alternative.Prefix, Anchored: true}), -1
		} else {
			filed = b.token(tokens.Token{Text: alternative.All[longest]})
		}
		for i, text := range alternative.All {
			if i != longest {
				c.all = append(c.all, b.token(tokens.Token{Text: text}))
			}
		}
		for _, text := range alternative.None {
			c.none = append(c.none, b.token(tokens.Token{Text: text}))
		}
		b.clauses[filed] = append(b.clauses[filed], c)
	}
}

// builder numbers tokens.
type builder struct {
	numbered map[tokens.Token]uint16
	tokens   []tokens.Token
	clauses  [][]clause
}

func (b *builder) token(t tokens.Token) uint16 {
	n, ok := b.numbered[t]
	if !ok {
		n = uint16(len(b.tokens))
		b.numbered[t] = n
		b.tokens, b.clauses = append(b.tokens, t), append(b.clauses, nil)
	}
	return n
}

// Match returns the platforms of a user agent alone, as the package comment says. It does
// not allocate and keeps no reference to its argument.
func (c *Catalog) Match(userAgent []byte) Platforms {
	s := c.matcher.see(userAgent)
	return c.matcher.platforms(&s)
}

// see matches a user agent.
func (m *matcher) see(userAgent []byte) (s seen) {
	var found tokens.Set
	userAgent = userAgent[:min(len(userAgent), MaxScan)]
	m.automaton.Find(userAgent, &found)
	s.best = m.choose(&found, &s.flags)
	s.bot = m.named(&s, &found, userAgent)
	s.named = s.bot != NotABot
	if s.bot == NotABot && s.best[groupApp] == none && s.best[groupOS] == none && (!m.any(&found, &m.browsers) || bytes.IndexByte(userAgent, '(') < 0) && namesNoBrowser(userAgent) {
		s.bot = NoBrowser
	}
	return s
}

// named returns whether a text names a robot, by the catalog or by its words.
func (m *matcher) named(s *seen, found *tokens.Set, text []byte) BotReason {
	switch {
	case s.best[groupCrawler] != none, s.flags.Intersects(m.robots):
		return InCatalog
	case m.any(found, &m.marks):
		return byShape(text)
	}
	return NotABot
}

// names reports whether a part of a user agent names a robot.
func (m *matcher) names(part []byte) bool { return m.see(part).named }

// any reports whether one of the tokens was found.
func (m *matcher) any(found, tokens *tokens.Set) bool {
	for w, word := range found[:m.words] {
		if word&tokens[w] != 0 {
			return true
		}
	}
	return false
}

// platforms returns the platforms for a result.
func (m *matcher) platforms(s *seen) Platforms {
	p := Platforms{Set: s.flags, Platform: m.browser, OS: m.otherOS}
	if rank := s.best[groupApp]; rank != none {
		p.Platform = m.numbers[groupApp][rank]
	}
	p.App = p.Platform
	p.Set.Add(p.App)
	if rank := s.best[groupOS]; rank != none {
		p.OS = m.numbers[groupOS][rank]
	}
	p.Set.Add(p.OS)
	form := m.desktop
	if rank := s.best[groupForm]; rank != none {
		form = m.numbers[groupForm][rank]
	}
	p.Set.Add(form)
	p.Device = m.device(form)
	if s.bot != NotABot {
		p.Platform, p.Bot, p.Reason = m.otherBot, true, s.bot
		if rank := s.best[groupCrawler]; rank != none {
			p.Platform = m.numbers[groupCrawler][rank]
		}
		p.Set.Add(p.Platform)
		p.Set.Add(m.bot)
	}
	return p
}

// choose returns the lowest rank of each group that the found tokens allow,
// and adds the flags they allow to flags.
func (m *matcher) choose(found *tokens.Set, flags *abi.Set) (best [groups]uint16) {
	for g := range best {
		best[g] = none
	}
	for w, word := range found[:m.words] {
		for ; word != 0; word &= word - 1 {
			clauses := m.clauses[w<<6|bits.TrailingZeros64(word)]
			for i := range clauses {
				c := &clauses[i]
				if c.group == groupFlag {
					if c.holds(found) {
						flags.Add(c.number)
					}
				} else if c.rank < best[c.group] && c.holds(found) {
					best[c.group] = c.rank
				}
			}
		}
	}
	return best
}

// holds reports whether the tokens found satisfy the clause, given that the
// one it is filed under was found.
func (c *clause) holds(found *tokens.Set) bool {
	for _, t := range c.all {
		if !found.Has(t) {
			return false
		}
	}
	for _, t := range c.none {
		if found.Has(t) {
			return false
		}
	}
	return true
}

func (m *matcher) device(form uint8) abi.Device {
	switch form {
	case m.mobile:
		return abi.DeviceMobile
	case m.tablet:
		return abi.DeviceTablet
	case m.desktop:
		return abi.DeviceDesktop
	default:
		return abi.DeviceUnknown
	}
}
