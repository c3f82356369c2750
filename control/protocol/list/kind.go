// Package list is the named lists that rules look things up in: what their entries are, and finding one
// among a million. Edges and the control plane share it. It stands on package safety, which parses, splits
// and finds the entries of block lists, and must know neither rules nor how lists are stored.
package list

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/wasm/visit/parts"
)

// Kind is what the entries of a list are.
type Kind string

// The kinds. Changing them breaks compatibility.
const (
	Hosts    Kind = "hosts" // each with its subdomains, without www.
	Networks Kind = "networks"
	Words    Kind = "words" // any text
	Slugs    Kind = "slugs"
	Parts    Kind = "parts" // found anywhere in a text, whatever the case of ASCII letters
)

// Name matches the names that lists may have: rules write lists.NAME.
var Name = regexp.MustCompile(`^[a-z][a-z0-9_]{0,62}$`)

// maxWord bounds a word, in bytes.
const maxWord = 253

// Parse reads one entry a line, as safety.ParseList does: bad lines are skipped and named.
func (k Kind) Parse(text []byte) (l *safety.List, wrong []*safety.LineError, more int, err error) {
	l = &safety.List{}
	add, signs := func(text string) string { return addHost(l, text) }, "#"
	switch k {
	case Networks:
		add, signs, l.Type = func(text string) string { return addNetwork(l, text) }, "#;", safety.PartNetworks
	case Words:
		add, signs, l.Type = func(text string) string { return addWord(l, text) }, "", safety.PartWords
	case Parts:
		add, signs, l.Type = func(text string) string { return addWord(l, lowerASCII(text)) }, "", safety.PartWords
	case Slugs:
		add, signs, l.Type = func(text string) string { return addSlug(l, text) }, "", safety.PartWords
	}
	wrong, more, err = l.Read(string(text), signs, add)
	if err == nil {
		err = k.CheckSize(l.Hosts)
	}
	return l, wrong, more, err
}

// CheckSize refuses entries that are too many for one list of parts. Its error completes "the list has".
func (k Kind) CheckSize(entries []string) error {
	if k != Parts {
		return nil
	}
	size := 0
	for _, entry := range entries {
		size += len(entry)
	}
	if size > parts.MaxBytes {
		return fmt.Errorf("%d bytes of parts; the limit is %d", size, parts.MaxBytes)
	}
	return nil
}

func lowerASCII(text string) string {
	return strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return unicode.ToLower(r)
		}
		return r
	}, text)
}

// Guess returns the kind that most lines look like.
func Guess(text []byte) Kind {
	for _, k := range []Kind{Networks, Hosts} {
		if l, wrong, more, err := k.Parse(text[:min(len(text), 64<<10)]); err == nil && len(l.Hosts) > len(wrong)+more {
			return k
		}
	}
	return Words
}

func addHost(l *safety.List, text string) string {
	had := len(l.Hosts)
	reason := l.AddHosts(text)
	if reason != "" && strings.Contains(text, "://") {
		reason = "is a URL; write only its host, like example.com"
	}
	for i, host := range l.Hosts[had:] {
		if short, found := strings.CutPrefix(host, "www."); found && strings.Contains(short, ".") {
			l.Hosts[had+i] = short
		}
	}
	return reason
}

func addNetwork(l *safety.List, text string) string {
	network, err := netip.ParsePrefix(text)
	if err != nil {
		address, err := netip.ParseAddr(text)
		if err != nil || address.Zone() != "" {
			return "is not a network; write one like 192.0.2.0/24 or 2001:db8::/32"
		}
		network = netip.PrefixFrom(address, address.BitLen())
	}
	if a := network.Addr(); a.Is4In6() && network.Bits() >= 96 {
		network = netip.PrefixFrom(a.Unmap(), network.Bits()-96)
	}
	l.Hosts = append(l.Hosts, network.Masked().String())
	return ""
}

func addWord(l *safety.List, text string) string {
	word, wrong := link.CleanText("", text, maxWord)
	if wrong != nil || len(word) > maxWord {
		return "is not a valid word; use at most 253 bytes, without control characters"
	}
	l.Hosts = append(l.Hosts, word)
	return ""
}

func addSlug(l *safety.List, text string) string {
	slug, err := link.ParseSlug(text)
	if err != nil || slug.IsOldAddress() {
		return "is not a slug; write the part of a short link after its domain"
	}
	l.Hosts = append(l.Hosts, string(slug))
	return ""
}

// Has reports whether a kind exists.
func Has(k Kind) bool { return slices.Contains([]Kind{Hosts, Networks, Words, Slugs, Parts}, k) }
