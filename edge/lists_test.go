package edge_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/list"
)

// putList sends the edge a named list.
func putList(t testing.TB, send func(...*feedpb.Entry), name string, kind list.Kind, text string) {
	t.Helper()
	entries, wrong, _, err := kind.Parse([]byte(text))
	if err != nil || len(wrong) > 0 {
		t.Fatal(wrong, err)
	}
	changes := []*feedpb.Entry{{Bucket: feed.BucketBlocked, Key: []byte(feed.NamedList + name + feed.ListKind), Value: []byte(kind), Skippable: true}}
	for part, content := range entries.Parts() {
		key := append([]byte(feed.NamedList+name), 0, part[0], part[1])
		changes = append(changes, &feedpb.Entry{Bucket: feed.BucketBlocked, Key: key, Value: content, Skippable: true})
	}
	send(changes...)
}

// A change of a list decides the next visit, without a new version of the rules, and blocks no destination.
func TestNamedLists(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	rules := compile(t, "rival", "  - {when: visit.referrer_host in lists.rivals || visit.ip in lists.nets, then: deny}\n")
	putChain(t, server, &feedpb.Chain{Bindings: []*feedpb.Binding{binding("rival", 1, rules)}}, rules)
	send := func(entries ...*feedpb.Entry) { change(t, server, entries...) }
	visit := func(what string, want int) {
		t.Helper()
		if got := fetch(t, server, "/plain", request{header: map[string]string{"Referer": "https://www.shop.Rival.example:8443/x"}}); got.status != want {
			t.Errorf("%s: %d, want %d", what, got.status, want)
		}
	}
	visit("without lists", 302)
	putList(t, send, "rivals", list.Hosts, "notrival.example\n")
	visit("on no list", 302)
	putList(t, send, "rivals", list.Hosts, "rival.example\nexample.org\nexample.com\n")
	visit("a listed host", 403)
	send(&feedpb.Entry{Bucket: feed.BucketBlocked, Key: []byte(feed.NamedList + "rivals" + feed.ListKind), Skippable: true})
	visit("the list is deleted", 302)
	putList(t, send, "nets", list.Networks, "127.0.0.0/8\n")
	visit("a listed address", 403)
}

// Of a header that is sent many times the first value counts, and of a long one the beginning.
func TestAskedHeaders(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	rules := compile(t, "cdn", "  - {when: 'visit.header(\"X-Cdn\") == \"a\" || visit.header(\"X-Cdn\").startsWith(\"long\")', then: deny}\n")
	putChain(t, server, &feedpb.Chain{Bindings: []*feedpb.Binding{binding("cdn", 1, rules)}}, rules)
	for name, test := range map[string]struct {
		values []string
		want   int
	}{
		"a hundred, the first fits":   {append([]string{"a"}, slices.Repeat([]string{"b"}, 99)...), 403},
		"a hundred, another one fits": {append([]string{"b"}, slices.Repeat([]string{"a"}, 99)...), 302},
		"8 KB":                        {[]string{"long" + strings.Repeat("x", 8<<10)}, 403},
		"none":                        {nil, 302},
	} {
		var headers []string
		for _, value := range test.values {
			headers = append(headers, "X-Cdn", value)
		}
		if got := visitWith(t, server, "/plain", agent(t, "chrome-windows"), headers...); got != test.want {
			t.Errorf("%s: %d, want %d", name, got, test.want)
		}
	}
}

// BenchmarkLists visits a link with a rule that looks the visitor up among 3,000 hosts and 100,000 networks, and with
// rules without lists.
func BenchmarkLists(b *testing.B) {
	for _, rule := range [][2]string{
		{"other facts", `visit.slug == "x"`},
		{"one host and network", `visit.referrer_host == "rival.example" || inCIDR(visit.ip, "203.0.113.0/24")`},
		{"lists", `visit.referrer_host in lists.rivals || visit.ip in lists.nets`},
	} {
		b.Run(rule[0], func(b *testing.B) {
			server := newSite(b)
			rules := compile(b, "rival", "  - {when: '"+rule[1]+"', then: deny}\n")
			putChain(b, server, &feedpb.Chain{Bindings: []*feedpb.Binding{binding("rival", 1, rules)}}, rules)
			var hosts, nets strings.Builder
			for i := range 100_000 {
				fmt.Fprintf(&nets, "%d.%d.%d.0/28\n", 1+i%90, i/90%256, i/23040)
				if i < 3000 {
					fmt.Fprintf(&hosts, "rival-%d.example\n", i)
				}
			}
			putList(b, func(entries ...*feedpb.Entry) { change(b, server, entries...) }, "rivals", list.Hosts, hosts.String())
			putList(b, func(entries ...*feedpb.Entry) { change(b, server, entries...) }, "nets", list.Networks, nets.String())
			v := newVisitor(b, server, "/plain", agent(b, "chrome-windows"))
			v.ctx.Request.Header.Set("Referer", "https://www.example.org/page")
			b.ReportAllocs()
			for b.Loop() {
				v.visit()
			}
		})
	}
}
