package safety_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"suodi/control/protocol/safety"
)

// add adds a list given as text.
func add(tb testing.TB, b *safety.Builder, rule safety.Rule, text string) {
	tb.Helper()
	list, wrong, _, err := safety.ParseList(strings.NewReader(text))
	if err != nil || len(wrong) > 0 {
		tb.Fatal(wrong, err)
	}
	b.List(rule)
	for part, content := range list.Parts() {
		if err := b.Add(part, content); err != nil {
			tb.Fatal(err)
		}
	}
}

func TestMatch(t *testing.T) {
	b := safety.NewBuilder()
	add(t, b, safety.Rule{List: "first", Ban: true}, "evil.example\n192.0.2.7\nhttp://[2001:db8::1]/x\nboth.example\n[2001:db8::7]\na.co.example\n")
	add(t, b, safety.Rule{List: "second"}, "both.example\nhttps://good.example/bad?x=1\n")
	set := b.Set()
	for url, want := range map[string]string{
		"https://evil.example/":              "first evil.example",
		"https://evil.example":               "first evil.example",
		"http://a.b.evil.example:8080/x?y":   "first evil.example",
		"https://evil.example#f":             "first evil.example",
		"https://notevil.example/":           "",
		"https://evil.example.org/":          "",
		"https://example/":                   "",
		"http://192.0.2.7/":                  "first 192.0.2.7",
		"http://[2001:db8::1]/x":             "first http://[2001:db8::1]/x",
		"http://[2001:db8::1]:81/x":          "",
		"https://www.both.example/":          "first both.example",
		"https://good.example/bad?x=1":       "second https://good.example/bad?x=1",
		"https://good.example/bad":           "",
		"https://good.example/?evil.example": "",
		"https://evil.example?x":             "first evil.example",
		"http://[2001:db8::7]:81/x":          "first [2001:db8::7]",
		"http://x.a.co.example/":             "first a.co.example",
		"http://x.b.co.example/":             "",
		"http://co.example/":                 "",
		"http://localhost/":                  "",
		"weixin://evil.example/":             "",
		"":                                   "",
	} {
		for range 2 { // the second time, the result is cached
			rule, from, to := set.Match([]byte(url))
			got := ""
			if rule != nil {
				got = rule.List + " " + url[from:to]
			}
			if got != want {
				t.Errorf("%s: %q, want %q", url, got, want)
			}
		}
	}
	if rule, _, _ := (*safety.Set)(nil).Match([]byte("https://evil.example/")); rule != nil {
		t.Error("a nil set matches")
	}
	if safety.NewBuilder().Set() != nil {
		t.Error("a builder without entries returns a set")
	}
}

func TestBadParts(t *testing.T) {
	b := safety.NewBuilder()
	b.List(safety.Rule{List: "x"})
	for _, c := range []struct {
		part    safety.Part
		content string
	}{{safety.Part{'x', 0}, "a"}, {safety.Part{'u', 1}, "short"}, {safety.Part{'u', 1}, strings.Repeat("a", 32)}, {safety.Part{'h', 0}, "cut.example"}, {safety.Part{'h', 0}, "\n"}} {
		if err := b.Add(c.part, []byte(c.content)); !errors.Is(err, safety.ErrMalformedPart) {
			t.Errorf("%q %q: %v", c.part, c.content, err)
		}
	}
}

func FuzzAdd(f *testing.F) {
	f.Add(byte('h'), byte(0), []byte("a.example\n"))
	f.Add(byte('u'), byte(7), make([]byte, 64))
	f.Fuzz(func(_ *testing.T, kind, number byte, content []byte) {
		b := safety.NewBuilder()
		b.List(safety.Rule{List: "x"})
		if b.Add(safety.Part{kind, number}, content) == nil {
			b.Set().Match(content)
		}
	})
}

func hosts(n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, "host-%d.example\n", i)
	}
	return b.String()
}

func TestMatchAllocatesNothing(t *testing.T) {
	b := safety.NewBuilder()
	add(t, b, safety.Rule{List: "x"}, hosts(1000)+"https://a.example/\n")
	set, url := b.Set(), []byte("https://www.example.org/some/path?with=query")
	if n := testing.AllocsPerRun(100, func() { set.Match(url) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

// BenchmarkMatch looks up URLs that are on no list, too many for a processor's first cache, in
// lists of various sizes, with and without URLs.
func BenchmarkMatch(b *testing.B) {
	for _, c := range []struct {
		name, urls string
		hosts      int
	}{{"1000 hosts", "", 1000}, {"a million hosts", "", 1_000_000}, {"with URLs", "https://a.example/\n", 1000}} {
		b.Run(c.name, func(b *testing.B) {
			builder := safety.NewBuilder()
			add(b, builder, safety.Rule{List: "x"}, hosts(c.hosts)+c.urls)
			set := builder.Set()
			urls := make([][]byte, 1<<14)
			for i := range urls {
				urls[i] = fmt.Appendf(nil, "https://www.shop-%d.example/some/path", i)
			}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				set.Match(urls[i&(len(urls)-1)])
			}
		})
	}
}
