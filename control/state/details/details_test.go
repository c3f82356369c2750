package details_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state/details"
)

// log has blocks of rows like the state, and the clicks in them.
type log struct {
	random  *rand.Rand
	blocks  map[clicks.Day][]block
	clicks  []click
	writers map[clicks.Day]*clicks.RowWriter
	spool   clicks.Spool
	next    int
	again   bool // all clicks are by the visitor of the first one
}

type block struct {
	key, rows []byte
	clicks    int
}

type click struct {
	day    clicks.Day
	domain link.Domain
	minute uint16
	clicks.Click
}

func newLog() *log {
	return &log{random: rand.New(rand.NewPCG(1, 2)), blocks: map[clicks.Day][]block{}, writers: map[clicks.Day]*clicks.RowWriter{}, spool: clicks.NewSpool()}
}

// visit adds a block with n clicks of a day.
func (l *log) visit(day clicks.Day, n int) {
	pick := func(values ...string) string { return values[l.random.IntN(len(values))] }
	w := l.writers[day]
	if w == nil {
		w = &clicks.RowWriter{}
		l.writers[day] = w
	}
	for range n {
		c := click{day: day, domain: link.Domain(pick("a.example", "ab.example", "b.example")), minute: uint16(l.random.IntN(1440))}
		c.Visitor, c.Hour = l.random.Uint32N(500)*2654435761+1, int(c.minute/60)
		v := &c.Values
		v[clicks.Slug], v[clicks.OS], v[clicks.Browser] = pick("", "x", "xy", fmt.Sprint(l.random.IntN(90))), pick("", "ios", "android"), pick("safari", "chrome")
		v[clicks.Country], v[clicks.Language], v[clicks.Referrer] = pick("", "CN", "DE"), pick("zh", "en"), pick("", "", "news.example", "blog.example")
		v[clicks.Campaign], v[clicks.Source], v[clicks.Status], v[clicks.Route] = pick("", fmt.Sprint(l.random.IntN(40))), pick("", "poster"), pick("302", "302", "410"), pick("", "route-1")
		if l.random.IntN(5) == 0 {
			v[clicks.Bot], c.Visitor = "crawler", 0
		}
		if l.again {
			c.domain, c.Click = l.clicks[0].domain, l.clicks[0].Click
			c.Hour = int(c.minute / 60)
		}
		row := clicks.Row{Minute: c.minute, Visitor: c.Visitor}
		row.Texts[clicks.LinkTable] = w.Number(clicks.LinkTable, []byte(string(c.domain)+"\x00"+v[clicks.Slug]))
		for table := clicks.ClientTable; table < clicks.RowTables; table++ {
			row.Texts[table] = w.Number(table, clicks.AppendRowText(nil, table, func(d clicks.Dimension) string { return v[d] }))
		}
		w.Add(&row)
		l.clicks = append(l.clicks, c)
	}
	l.next++
	l.blocks[day] = append(l.blocks[day], block{fmt.Appendf(nil, "f%016d", l.next), w.AppendBlock(nil), n})
}

// read is what a store is updated with.
func (l *log) read(after func(clicks.Day) []byte, yield func(clicks.Day, []byte, clicks.Spool, []byte) error) error {
	for _, day := range slices.Sorted(maps.Keys(l.blocks)) {
		from := string(after(day))
		for _, b := range l.blocks[day] {
			if string(b.key) <= from {
				continue
			}
			if err := yield(day, b.key, l.spool, b.rows); err != nil {
				return err
			}
		}
	}
	return nil
}

// questions are about several links, days, properties and hours.
func questions() []details.Question {
	of := func(kind clicks.Kind, domain link.Domain, slug string, from, to clicks.Day) details.Links {
		return details.Links{Subject: clicks.Subject{Kind: kind, Domain: domain, Name: slug}, From: from, To: to}
	}
	domains := []details.Links{of(clicks.OfDomain, "a.example", "", 100, 103), of(clicks.OfDomain, "ab.example", "", 100, 102), of(clicks.OfDomain, "b.example", "", 101, 101)}
	links := []details.Links{
		of(clicks.OfLink, "a.example", "x", 100, 103), of(clicks.OfLink, "a.example", "xx", 100, 103), of(clicks.OfLink, "a.example", "xy", 102, 103), of(clicks.OfLink, "b.example", "7", 100, 103),
	}
	var all []details.Question
	for _, on := range [][]details.Links{domains, domains[1:2], links, links[:1]} {
		for _, filter := range []details.Filter{
			{},
			{clicks.OS: {"IOS"}},
			{clicks.Country: {"DE", ""}, clicks.Browser: {"chrome"}},
			{clicks.Referrer: {"news.example"}, clicks.Campaign: {"7", ""}, clicks.Source: {"poster"}},
			{clicks.Status: {"302"}, clicks.Route: {""}, clicks.Bot: {""}},
			{clicks.Status: {"410"}, clicks.Language: {"zh"}},
			{clicks.Country: {"FR"}},
			{clicks.Bot: {"crawler"}},
		} {
			for _, hours := range []func(clicks.Head) uint32{nil, func(of clicks.Head) uint32 { return 0xff00 << (of.Day % 3) }} {
				all = append(all, details.Question{Links: on, Filter: filter, Hours: hours, Times: fmt.Sprint(hours != nil)})
			}
		}
	}
	return all
}

// selects is a plain implementation of a question.
func selects(q *details.Question, c *click) (on, selected bool) {
	for _, l := range q.Links {
		on = on || l.Domain == c.domain && l.From <= c.day && c.day <= l.To && (l.Kind == clicks.OfDomain || l.Name == c.Values[clicks.Slug])
	}
	selected = on && (q.Hours == nil || q.Hours(clicks.Head{Day: c.day})>>c.Hour&1 != 0)
	for d, wanted := range q.Filter {
		selected = selected && slices.ContainsFunc(wanted, func(value string) bool { return strings.EqualFold(value, c.Values[d]) })
	}
	return on, selected
}

// check compares answers with counting the clicks that a store must have.
func (l *log) check(t *testing.T, s *details.Store, has func(clicks.Day) bool) {
	t.Helper()
	if err := s.Update(l.read); err != nil {
		t.Fatal(err)
	}
	for _, q := range questions() {
		type dayOf struct {
			day clicks.Day
			who uint32
		}
		total, hours, lists, visitors := uint64(0), map[string]clicks.Count{}, map[string]clicks.Count{}, map[dayOf]bool{}
		for i := range l.clicks {
			c := &l.clicks[i]
			on, selected := selects(&q, c)
			if !has(c.day) || !on {
				continue
			}
			if total++; !selected {
				continue
			}
			one := clicks.Count{People: 1}
			if c.Values[clicks.Bot] != "" {
				one = clicks.Count{Bots: 1}
			} else {
				visitors[dayOf{c.day, c.Visitor}] = true
			}
			add := func(to map[string]clicks.Count, name string) {
				count := to[name]
				count.Add(one)
				to[name] = count
			}
			add(hours, fmt.Sprint(c.day, c.domain, c.Hour))
			for d, value := range c.Values {
				if clicks.Dimension(d) == clicks.Slug && value != "" {
					value = string(c.domain) + "\x00" + value
				}
				if value != "" {
					add(lists, fmt.Sprint(clicks.Dimension(d), value))
				}
			}
		}
		gotLists := map[string]clicks.Count{}
		for d := range clicks.Dimensions {
			q.Lists = 1 << d
			answer, err := s.Ask(t.Context(), q)
			if err != nil {
				t.Fatal(err)
			}
			for value, count := range answer.Lists[d] {
				gotLists[fmt.Sprint(d, value)] = *count
			}
		}
		q.Lists = 0
		answer, err := s.Ask(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		gotHours, gotVisitors := map[string]clicks.Count{}, uint64(0)
		for head, d := range answer.Days {
			gotVisitors += d.Visitors.Count()
			for hour, count := range d.Hours {
				if count != (clicks.Count{}) {
					gotHours[fmt.Sprint(head.Day, head.Domain, hour)] = count
				}
			}
		}
		if answer.Total != total || gotVisitors != uint64(len(visitors)) || !maps.Equal(gotHours, hours) || !maps.Equal(gotLists, lists) {
			t.Fatalf("%v %v: %d clicks of %d visitors, want %d of %d\n%v\nwant %v\n%v\nwant %v", q.Links, q.Filter, answer.Total, gotVisitors, total, len(visitors), gotHours, hours, gotLists, lists)
		}
	}
}

func always(clicks.Day) bool { return true }

// TestAnswers checks that answers equal a plain count: while clicks arrive, from files, and after a restart.
func TestAnswers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l, dir := newLog(), t.TempDir()
		s := &details.Store{Dir: dir}
		for i := range 12 {
			l.visit(clicks.Day(100+i/3), 1+i*i*2)
			if i == 6 {
				l.check(t, s, always)
			}
			time.Sleep(time.Minute) // answers are shared for a moment
		}
		if err := s.Keep(102); err != nil {
			t.Fatal(err)
		}
		l.check(t, s, always)
		l.visit(100, 50) // late ones
		l.again = true
		l.visit(101, 600)
		time.Sleep(time.Minute)
		l.check(t, s, always)
		s = &details.Store{Dir: dir}
		l.check(t, s, always)
		if err := s.Keep(104); err != nil {
			t.Fatal(err)
		}
		l.blocks = nil // the state has deleted them
		l.check(t, &details.Store{Dir: dir}, always)
	})
}

// TestDamage checks that a damaged file costs only its clicks, and nothing while the state has them.
func TestDamage(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(file string) error{
		"lost":    os.Remove,
		"cut":     func(file string) error { return os.Truncate(file, 4096) },
		"empty":   func(file string) error { return os.Truncate(file, 0) },
		"flipped": func(file string) error { return flip(file) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				l, dir := newLog(), t.TempDir()
				for day := clicks.Day(100); day < 104; day++ {
					l.visit(day, 1500)
				}
				s := &details.Store{Dir: dir}
				if err := errors.Join(s.Update(l.read), s.Keep(104)); err != nil {
					t.Fatal(err)
				}
				l.sum(t, s, 6000)
				delete(l.blocks, 100) // the state has deleted it
				for i, day := range []clicks.Day{100, 103} {
					if err := damage(filepath.Join(dir, day.String()+".0")); err != nil {
						t.Fatal(err)
					}
					time.Sleep(time.Minute)
					l.sum(t, s, uint64(4500-1500*i)) // the next update reads the day again if it can
				}
				time.Sleep(time.Minute)
				l.sum(t, s, 4500)
				l.sum(t, &details.Store{Dir: dir}, 4500)

				from := &details.Store{Dir: t.TempDir()} // another node has the day
				l = newLog()
				l.visit(100, 1500)
				if err := errors.Join(from.Update(l.read), from.Keep(104)); err != nil {
					t.Fatal(err)
				}
				files, err := from.Files()
				if err != nil || len(files) != 1 || !s.Lacks(100, 104, files[0].Clicks) {
					t.Fatal(files, err)
				}
				data, err := from.ReadFile(files[0].Name, 0, 1<<20)
				if err := errors.Join(err, s.Replace(100, [][]byte{data})); err != nil || s.Lacks(100, 104, 1500) {
					t.Fatal(err)
				}
				time.Sleep(time.Minute)
				l.blocks = nil
				l.sum(t, s, 6000)
			})
		})
	}
}

// TestRestored checks that clicks count once after a restore: the state has some of those in files, and edges send the
// newest again, in other blocks.
func TestRestored(t *testing.T) {
	t.Parallel()
	l, dir := newLog(), t.TempDir()
	for day := clicks.Day(100); day < 104; day++ {
		l.visit(day, 1500)
	}
	before := &details.Store{Dir: dir, Epoch: func() uint32 { return 1 }, Now: noonOf(104)}
	if err := errors.Join(before.Update(l.read), before.Keep(104)); err != nil {
		t.Fatal(err)
	}
	delete(l.blocks, 100)
	for _, blocks := range l.blocks {
		for i := range blocks {
			blocks[i].key[0] = 'g'
		}
	}
	for range 2 {
		l.sum(t, &details.Store{Dir: dir, Epoch: func() uint32 { return 2 }, Now: noonOf(104)}, 6000)
	}
}

func noonOf(day clicks.Day) func() time.Time {
	return func() time.Time {
		noon, _ := time.Parse(time.DateTime, day.String()+" 12:00:00")
		return noon
	}
}

// The days that are only in files outlast a restore, also where the state has a few late clicks of one of them.
func TestRestoreKeepsEveryDay(t *testing.T) {
	t.Parallel()
	for _, late := range []bool{false, true} {
		l, dir := newLog(), t.TempDir()
		for day := clicks.Day(100); day < 108; day++ {
			l.visit(day, 100)
		}
		before := &details.Store{Dir: dir, Epoch: func() uint32 { return 1 }, Now: noonOf(107)}
		if err := errors.Join(before.Update(l.read), before.Keep(105)); err != nil {
			t.Fatal(err)
		}
		maps.DeleteFunc(l.blocks, func(day clicks.Day, _ []block) bool { return day < 104 })
		want := uint64(500)
		if late {
			delete(l.writers, 101)
			l.visit(101, 7)
			want += 7
		}
		l.sum(t, &details.Store{Dir: dir, Epoch: func() uint32 { return 2 }, Now: noonOf(107)}, want)
	}
}

// flip changes a byte in the middle of a file.
func flip(file string) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	data[len(data)/2] ^= 1
	return errors.Join(os.WriteFile(file, data, 0o600), os.Chtimes(file, time.Time{}, time.Unix(1, 0)))
}

// sum checks how many clicks a store has.
func (l *log) sum(t *testing.T, s *details.Store, want uint64) {
	t.Helper()
	if err := s.Update(l.read); err != nil {
		t.Fatal(err)
	}
	q := details.Question{}
	for _, domain := range []link.Domain{"a.example", "ab.example", "b.example"} {
		q.Links = append(q.Links, details.Links{Subject: clicks.Subject{Kind: clicks.OfDomain, Domain: domain}, From: 100, To: 104})
	}
	answer, err := s.Ask(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	if answer.Total != want {
		t.Errorf("%d clicks, want %d", answer.Total, want)
	}
}
