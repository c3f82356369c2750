package list_test

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"

	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
)

// set returns the set of a list given as text.
func set(tb testing.TB, kind list.Kind, text string) *list.Set {
	tb.Helper()
	s, err := kind.Set([]byte(text))
	if err != nil {
		tb.Fatal(err)
	}
	return s
}

func TestLimitsIn(t *testing.T) {
	t.Parallel()
	networks := set(t, list.Networks, "10.0.0.0/8\n192.0.2.7\n192.0.2.128/25\n2001:db8::5\n2001:db8:1::/64\n")
	for network, want := range map[string]string{
		"192.0.2.0/24":  "[192.0.2.7 192.0.2.8 192.0.2.128]",
		"10.1.2.0/24":   "[]",
		"2001:db8::/48": "[2001:db8::5 2001:db8::6]",
		"2001:db9::/48": "[]",
	} {
		if got := fmt.Sprint(networks.LimitsIn(netip.MustParsePrefix(network))); got != want {
			t.Errorf("%s: %s, want %s", network, got, want)
		}
	}
}

func TestHas(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		kind            list.Kind
		text            string
		listed, missing string
	}{
		{list.Hosts, "www.Rival.example # tea\n0.0.0.0 other.example\n", "rival.example shop.rival.example other.example", "notrival.example example rival.example.org"},
		{list.Words, "spring sale\n# comment\n#\nС#\n#sale\n", "С# #sale", "spring sale! С # comment"},
		{list.Parts, "GPTBot\nccbot/\n微信\n", "Mozilla/5.0(gptbot/1.0) CCBot/2.0 x微信y", "GPT-Bot ccbot 微"},
		{list.Slugs, "a/b\n微\n", "a/b 微", "a b"},
		{
			list.Networks, "192.0.2.0/25\n192.0.2.128/25 ; two halves\n10.0.0.0/8\n10.1.0.0/16\n255.255.255.255\n2001:db8::/32\n2001:db8:1::/48\n::1\n2001:db9:0:0:8000::/65\n",
			"192.0.2.0 192.0.2.127 192.0.2.128 192.0.2.255 10.0.0.0 10.255.255.255 10.1.2.3 255.255.255.255 2001:db8:ffff::1 2001:db8:1::1 ::1 2001:db9::ffff:0:0:1",
			"192.0.1.255 192.0.3.0 9.255.255.255 11.0.0.0 255.255.255.254 0.0.0.0 2001:db7:ffff:: 2001:db9::1 2001:db9:0:1:: :: ::2",
		},
		{list.Networks, "0.0.0.0/0\n", "0.0.0.0 255.255.255.255", "::2"},
		{list.Networks, "::/0\n", "::2 ffff::", "192.0.2.1"},
	} {
		s := set(t, test.kind, test.text)
		for want, texts := range map[bool]string{true: test.listed, false: test.missing} {
			for _, text := range strings.Fields(texts) {
				got := s.Has([]byte(text))
				if test.kind == list.Networks {
					address := netip.MustParseAddr(text).As16()
					got = s.HasAddress(&address)
				}
				if got != want {
					t.Errorf("%s: %s is in the list: %t", test.kind, text, got)
				}
			}
		}
	}
}

func TestPartsHaveALimit(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	for i := range 7000 {
		fmt.Fprintf(&text, "robot%05d\n", i)
	}
	if _, _, _, err := list.Parts.Parse(
		[]byte(text.String()),
	); err == nil ||
		!strings.Contains(err.Error(), "70000 bytes") {
		t.Errorf("7,000 parts of ten bytes: %v", err)
	}
}

func TestParseNamesBadLines(t *testing.T) {
	t.Parallel()
	for kind, line := range map[list.Kind]string{list.Hosts: "tea shop", list.Networks: "192.0.2.300", list.Slugs: strings.Repeat("x", 200), list.Words: strings.Repeat("x", 300)} {
		good := map[list.Kind]string{list.Hosts: "a.example", list.Networks: "192.0.2.7", list.Slugs: "a", list.Words: "a"}[kind]
		entries, wrong, _, err := kind.Parse([]byte(good + "\n" + line + "\n"))
		if err != nil || len(entries.Hosts) != 1 || len(wrong) != 1 || wrong[0].Line != 2 {
			t.Errorf("%s: %v, %v, %v", kind, entries, wrong, err)
		}
	}
	for text, want := range map[string]list.Kind{"192.0.2.1\n10.0.0.0/8\n": list.Networks, "# tea\na.example\nb.example\n": list.Hosts, "spring\nsummer sale\n": list.Words, "": list.Words} {
		if got := list.Guess([]byte(text)); got != want {
			t.Errorf("%q is a list of %s, not %s", text, got, want)
		}
	}
}

// BenchmarkMissing looks up what is not in a list of a million.
func BenchmarkMissing(b *testing.B) {
	random, million := rand.New(rand.NewPCG(1, 2)), map[list.Kind]*strings.Builder{list.Hosts: {}, list.Networks: {}}
	for i := range 1_000_000 {
		fmt.Fprintf(million[list.Hosts], "host-%d.example%d\n", i, i%100)
		v := random.Uint32()
		fmt.Fprintf(million[list.Networks], "%d.%d.%d.%d\n", byte(v>>24), byte(v>>16), byte(v>>8), byte(v))
	}
	for kind, text := range million {
		b.Run(string(kind), func(b *testing.B) {
			s, hosts, addresses := set(b, kind, text.String()), [4096][]byte{}, [4096][16]byte{}
			for i := range hosts {
				hosts[i] = fmt.Appendf(nil, "www.shop-%d.example", i)
				v := random.Uint32()
				addresses[i] = netip.AddrFrom4([4]byte{byte(v >> 24), byte(v >> 16), byte(v >> 8), byte(v)}).As16()
			}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				if kind == list.Hosts {
					s.Has(hosts[i%len(hosts)])
				} else {
					s.HasAddress(&addresses[i%len(addresses)])
				}
			}
		})
	}
}

// BenchmarkMillion reads a list of a million hosts, as the control plane does, and builds its set, as edges do.
func BenchmarkMillion(b *testing.B) {
	var hosts strings.Builder
	for i := range 1_000_000 {
		fmt.Fprintf(&hosts, "host-%d.example%d.com\n", i*7919%1_000_000, i%100)
	}
	text := []byte(hosts.String())
	parts := map[safety.Part][]byte{}
	b.Run("read", func(b *testing.B) {
		for b.Loop() {
			entries, _, _, err := list.Hosts.Parse(text)
			if err != nil {
				b.Fatal(err)
			}
			parts = entries.Parts()
		}
	})
	b.Run("build", func(b *testing.B) {
		for b.Loop() {
			builder := list.NewBuilder(list.Hosts)
			for part, content := range parts {
				if err := builder.Add(part, content); err != nil {
					b.Fatal(err)
				}
			}
			builder.Set()
		}
	})
}
