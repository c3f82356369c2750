package clicks_test

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/clicks"
)

// day returns the head of a link's day.
func day(slug string) clicks.Head {
	return clicks.Head{Day: 20000, Subject: clicks.Subject{Kind: clicks.OfLink, Domain: "go.example.com", Name: slug}}
}

// visited returns the sum of clicks with the given referrers.
func visited(head clicks.Head, hour int, referrers ...string) *clicks.Sum {
	s := &clicks.Sum{Head: head}
	for i, referrer := range referrers {
		c := clicks.Click{Hour: hour, Visitor: uint32(i)}
		c.Values[clicks.Referrer], c.Values[clicks.Slug] = referrer, head.Name
		s.Count(&c)
	}
	return s
}

// The encoding must not change: stored totals and edges of other versions use it.
func TestEncoding(t *testing.T) {
	t.Parallel()
	s := visited(day("hello"), 3, "example.org", "", "example.org")
	robot := clicks.Click{Hour: 24, Visitor: 9}
	robot.Values[clicks.Bot] = "crawler"
	s.Count(&robot)
	want := "4e2002" + hex.EncodeToString([]byte("go.example.com\x00hello\x00")) +
		"01" + "88808008" + "06" + "0101" + // format, hours 3 and 24
		"02" + "0702" + "0b" + hex.EncodeToString([]byte("example.org")) + "04" + "0c02" + "07" + hex.EncodeToString([]byte("crawler")) + "0101" +
		"03" + "00000000" + "00000001" + "00000002"
	if got := hex.EncodeToString(s.Append(nil)); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if got := s.Total(); got != (clicks.Count{People: 3, Bots: 1}) {
		t.Errorf("it counts %+v", got)
	}
}

func TestDecodeRefuses(t *testing.T) {
	t.Parallel()
	good := visited(day("hello"), 3, "b.example", "a.example").Append(nil)
	if _, err := clicks.Decode(good); err != nil {
		t.Fatal(err)
	}
	for n := range good {
		if _, err := clicks.Decode(good[:n]); !errors.Is(err, clicks.ErrMalformed) {
			t.Errorf("%d of %d bytes: %v", n, len(good), err)
		}
	}
	for _, test := range []struct{ name, old, with string }{
		{"a line end in a value", "a.example", "a.exampl\n"},
		{"no UTF-8", "a.example", "a.exampl\xff"},
		{"values out of order", "a.example", "c.example"},
		{"a value twice", "a.example", "b.example"},
		{"a control character in a slug", "hello", "hel\x1bo"},
		{"no slug", "hello", ""},
	} {
		if _, err := clicks.Decode(bytes.Replace(good, []byte(test.old), []byte(test.with), 1)); !errors.Is(err, clicks.ErrMalformed) {
			t.Errorf("%s: %v", test.name, err)
		}
	}
}

// Every decoded sum is encoded to the same bytes, also after merging it into an empty one. Look agrees
// with Decode.
func FuzzDecode(f *testing.F) {
	f.Add(visited(day("hello"), 3, "b.example", "", "a.example").Append(nil))
	many := &clicks.Sum{Head: day("x")}
	for i := range 2000 {
		many.Count(&clicks.Click{Hour: i % 25, Visitor: rand.Uint32()})
	}
	f.Add(many.Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := clicks.Decode(b)
		looked, other := clicks.Look(b)
		if (err == nil) != (other == nil) {
			t.Errorf("%x: Decode returns %v, Look %v", b, err, other)
		}
		if err != nil {
			return
		}
		if looked.Head != s.Head || looked.Total != s.Total() || !bytes.Equal(slices.Concat(looked.Place, looked.Body), b) {
			t.Errorf("%x: Look returns %+v", b, looked)
		}
		if again := s.Append(nil); !bytes.Equal(again, b) {
			t.Errorf("%x is encoded again as %x", b, again)
		}
		merged := clicks.Sum{Head: s.Head}
		merged.Merge(&s.Body)
		if again := merged.Append(nil); !bytes.Equal(again, b) {
			t.Errorf("%x merged into an empty sum is %x", b, again)
		}
	})
}

// The merged sums of parts equal the sum of all clicks, in any order.
func TestMerge(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	parts := make([]*clicks.Sum, 10)
	all := &clicks.Sum{Head: day("x")}
	for i := range parts {
		parts[i] = &clicks.Sum{Head: day("x")}
		for range 300 {
			c := clicks.Click{Hour: random.IntN(25), Visitor: uint32(random.IntN(2000)) * 2654435761}
			c.Values[clicks.Country] = string(rune('A' + random.IntN(26)))
			if random.IntN(4) == 0 {
				c.Values[clicks.Bot] = "crawler"
			}
			parts[i].Count(&c)
			all.Count(&c)
		}
	}
	want := all.Append(nil)
	for range 3 {
		random.Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
		merged := &clicks.Sum{Head: day("x")}
		for _, part := range parts {
			merged.Merge(&part.Body)
		}
		if !bytes.Equal(merged.Append(nil), want) {
			t.Error("parts in another order have another sum")
		}
	}
}

// A merged sum can be decoded, however large its counts are.
func TestMergeSaturates(t *testing.T) {
	t.Parallel()
	most := clicks.Count{People: 1 << 62, Bots: 1 << 62}
	merged := &clicks.Sum{Head: day("x")}
	for range 4 {
		part := visited(day("x"), 3, "r")
		part.Hours[3], part.Lists[0].Values[0].Count, part.Lists[0].Other = most, most, most
		if _, err := clicks.Decode(part.Append(nil)); err != nil {
			t.Fatal(err)
		}
		merged.Merge(&part.Body)
		if again, err := clicks.Decode(merged.Append(nil)); err != nil || again.Total() != most {
			t.Fatalf("it counts %+v (%v)", again.Total(), err)
		}
	}
	merged.Hours[3].Bots++
	if _, err := clicks.Decode(merged.Append(nil)); !errors.Is(err, clicks.ErrMalformed) {
		t.Errorf("more than can be counted: %v", err)
	}
}

// Invented values do not make a sum grow, and frequent ones are kept.
func TestManyValues(t *testing.T) {
	t.Parallel()
	s := &clicks.Sum{Head: day("x")}
	for i := range 50_000 {
		for _, referrer := range []string{"often.example", fmt.Sprintf("%d.%s", i, strings.Repeat("x", 500))} {
			c := clicks.Click{Visitor: uint32(i)}
			c.Values[clicks.Referrer] = referrer
			s.Count(&c)
		}
	}
	list := s.List(clicks.Referrer)
	listed, often := list.Other, uint64(0)
	for _, v := range list.Values {
		listed.Add(v.Count)
		if v.Name == "often.example" {
			often = v.People
		}
	}
	if len(list.Values) > clicks.MaxValues || listed.People != 100_000 || often != 50_000 {
		t.Errorf("%d values, %d clicks in all, %d of the frequent one", len(list.Values), listed.People, often)
	}
	if n := len(s.Append(nil)); n > 32<<10 {
		t.Errorf("the sum has %d bytes", n)
	}
}

func TestVisitors(t *testing.T) {
	t.Parallel()
	for _, n := range []int{0, 1, 1024, 1025, 5_000, 50_000, 1_000_000} {
		worst := 0.0
		for seed := range 5 {
			random := rand.New(rand.NewPCG(uint64(seed), 7))
			var whole, half, other clicks.Visitors
			for i := range n {
				hash := random.Uint32()
				whole.Add(hash)
				whole.Add(hash)
				if i%2 == 0 {
					half.Add(hash)
				} else {
					other.Add(hash)
				}
			}
			half.Merge(&other)
			if half.Count() != whole.Count() {
				t.Errorf("%d visitors: two halves have %d, all at once %d", n, half.Count(), whole.Count())
			}
			worst = max(worst, abs(float64(whole.Count())-float64(n))/max(1, float64(n)))
		}
		if n <= clicks.MaxExact && worst != 0 || worst > 0.025 {
			t.Errorf("%d visitors are %.2f %% off", n, 100*worst)
		}
	}
}

func abs(x float64) float64 { return max(x, -x) }

func TestCleanValue(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]string{
		"":                                "",
		"春节 sale":                         "春节 sale",
		"a\r\nb\x1b[31m\x7f\u202e\u2028c": "ab[31mc",
		"a\xffb":                          "a\ufffdb",
		strings.Repeat("é", 100):          strings.Repeat("é", 64),
		"a" + strings.Repeat("é", 100):    "a" + strings.Repeat("é", 63),
	} {
		if got := clicks.CleanValue(value); got != want {
			t.Errorf("%q is cleaned to %q; want %q", value, got, want)
		}
	}
}

func TestDayOf(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		at, zone string
		day      string
		hour     int
	}{
		{"2026-12-21T23:30:00Z", "Asia/Shanghai", "2026-12-22", 7},
		{"2026-10-25T00:30:00Z", "Europe/Berlin", "2026-10-25", 2}, // the first 2:30
		{"2026-10-25T01:30:00Z", "Europe/Berlin", "2026-10-25", 3}, // the second
		{"2026-10-25T22:59:59Z", "Europe/Berlin", "2026-10-25", 24},
		{"2026-03-29T01:30:00Z", "Europe/Berlin", "2026-03-29", 2},
		{"2018-11-04T03:00:00Z", "America/Sao_Paulo", "2018-11-04", 0}, // the day begins at one o'clock
		{"1960-01-01T00:00:00Z", "UTC", "1970-01-01", 0},
	} {
		at, err := time.Parse(time.RFC3339, test.at)
		if err != nil {
			t.Fatal(err)
		}
		zone, err := time.LoadLocation(test.zone)
		if err != nil {
			t.Fatal(err)
		}
		if day, hour := clicks.DayOf(at.In(zone)); day.String() != test.day || hour != test.hour {
			t.Errorf("%s in %s is hour %d of %s; want %d of %s", test.at, test.zone, hour, day, test.hour, test.day)
		}
	}
}

// Every day begins on its own date, even if summer time begins at midnight.
func TestDayBegins(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"America/Santiago", "America/Havana", "Asia/Beirut", "Europe/Berlin", "UTC"} {
		zone, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		for day := clicks.Day(19000); day < 20500; day++ {
			begin := day.Begin(zone)
			if again, hour := clicks.DayOf(begin); again != day || hour != 0 || begin.Format(time.DateOnly) != day.String() {
				t.Errorf("%s: %s begins at %s, which is hour %d of %s", name, day, begin, hour, again)
			}
		}
	}
}

func TestSubjects(t *testing.T) {
	t.Parallel()
	var c clicks.Click
	c.Values[clicks.Slug], c.Values[clicks.Campaign] = "hello", "spring"
	want := []clicks.Subject{
		{Kind: clicks.OfDomain, Domain: "d"}, {Kind: clicks.OfLink, Domain: "d", Name: "hello"}, {Kind: clicks.OfCampaign, Domain: "d", Name: "spring"},
	}
	if got := c.AppendSubjects(nil, "d"); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v", got)
	}
	c.Missing = true
	if got := c.AppendSubjects(nil, "d"); !reflect.DeepEqual(got, []clicks.Subject{{Kind: clicks.OfMissing, Domain: "d"}}) {
		t.Errorf("missing: got %v", got)
	}
}

func TestBatch(t *testing.T) {
	t.Parallel()
	one, two := visited(day("a"), 1, "r"), visited(day("b"), 1, "r", "s")
	window := clicks.Position{From: 5, To: 7}
	first := clicks.Batch{At: window, Sums: [][]byte{one.Append(nil)}}
	if _, err := first.Check(); err != nil {
		t.Fatal(err)
	}
	rest := clicks.Batch{At: first.End(), Sums: [][]byte{two.Append(nil)}, Last: true}
	if sums, err := rest.Check(); err != nil || len(sums) != 1 || !reflect.DeepEqual(rest.End(), clicks.Position{From: 7}) {
		t.Errorf("the second part has %d sums and ends at %+v (%v)", len(sums), rest.End(), err)
	}
	if window.Compare(first.End()) >= 0 || first.End().Compare(rest.End()) >= 0 || rest.End().Compare(rest.End()) != 0 {
		t.Error("positions are not in order")
	}
	invented := visited(day("c"), 1, "r")
	invented.Lists[0].Values[0].Bots = 5
	for name, wrong := range map[string]clicks.Batch{
		"the same part again":        {At: first.End(), Sums: first.Sums},
		"a sum twice":                {At: window, Sums: [][]byte{one.Append(nil), one.Append(nil)}},
		"sums out of order":          {At: window, Sums: [][]byte{two.Append(nil), one.Append(nil)}},
		"more clicks than there are": {At: clicks.Position{From: 6, To: 7}, Sums: rest.Sums},
		"more clicks with a value":   {At: window, Sums: [][]byte{invented.Append(nil)}},
		"a window that ends early":   {At: clicks.Position{From: 8, To: 7}},
		"no sum":                     {At: window, Sums: [][]byte{[]byte("x")}},
	} {
		if _, err := wrong.Check(); !errors.Is(err, clicks.ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
