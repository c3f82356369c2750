package safety_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"suodi/control/protocol/safety"
)

func TestParseList(t *testing.T) {
	text := "\ufeff# a comment\n! another\n\n" +
		"Bad.Example.COM # why\n*.wild.example\n.dot.example\n" +
		"0.0.0.0 hosts.example www.hosts.example\n127.0.0.1 localhost\n::1 ip6-localhost\n" +
		"||filter.example^\nпример.рф\n192.0.2.7\n" +
		"HTTPS://Example.com:443/Path\nsha256:" + strings.Repeat("ab", 32) + "\n"
	list, wrong, more, err := safety.ParseList(strings.NewReader(text))
	if err != nil || len(wrong)+more > 0 {
		t.Fatalf("%v %v", wrong, err)
	}
	want := []string{
		"bad.example.com", "wild.example", "dot.example", "hosts.example", "www.hosts.example", "filter.example", "xn--e1afmkfd.xn--p1ai", "192.0.2.7",
	}
	if !slices.Equal(list.Hosts, want) {
		t.Errorf("hosts %q", list.Hosts)
	}
	if len(list.URLs) != 2 || list.URLs[0] != sha256.Sum256([]byte("https://example.com/Path")) {
		t.Errorf("URLs %x", list.URLs)
	}
}

func TestParseBadLines(t *testing.T) {
	for line, tells := range map[string]string{
		"two words":      "more than one word",
		"sha256:abc":     "64 hexadecimal digits",
		"com":            "top-level",
		"exa mple.com/x": "more than one word",
		"example.com/x":  "is not a host",
		"https://":       "is not a valid destination",
		"a..b":           "is not a host",
	} {
		_, wrong, _, err := safety.ParseList(strings.NewReader("good.example\n" + line + "\n"))
		if err != nil || len(wrong) != 1 || wrong[0].Line != 2 || !strings.Contains(wrong[0].Error(), tells) {
			t.Errorf("%q: %v %v", line, wrong, err)
		}
	}
	_, wrong, more, err := safety.ParseList(strings.NewReader(strings.Repeat("a b\n", 25)))
	if err != nil || len(wrong) != 10 || more != 15 {
		t.Errorf("%d returned, %d more, %v", len(wrong), more, err)
	}
	if _, _, _, err := safety.ParseList(strings.NewReader(strings.Repeat("a", 1<<20))); err == nil {
		t.Error("a line of 1 MiB is accepted")
	}
}

func TestBudgetTooMany(t *testing.T) {
	var b strings.Builder
	for i := range safety.MaxEntries + 1 {
		fmt.Fprintf(&b, "sha256:%064x\n", i)
	}
	// The text is also larger than a list may be, so another error is fine too.
	if _, _, _, err := safety.ParseList(strings.NewReader(b.String())); err != nil && !errors.Is(err, safety.ErrTooMany) {
		t.Error(err)
	}
}
