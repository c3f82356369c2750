package safety

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"hash/maphash"
	"math/bits"
	"strings"
	"sync/atomic"
)

// Rule says how visits to the destinations of a list are answered.
type Rule struct {
	List   string
	Ban    bool   // answered like a banned link; if false, refused
	Reason string // shown on the page; empty: none
}

// Set holds the entries of all block lists, in 19 bytes each. It is immutable.
//
// Most destinations are on no list, so a Bloom filter that fits into a processor's cache is
// consulted first. It contains every entry, and the last two labels of every host: if those of a
// destination are not in it, a single access is enough. URLs are listed by their SHA-256, which is
// the most expensive part of a lookup, so URLs that are on no list are cached by a keyed hash that
// outsiders cannot predict.
type Set struct {
	seed   maphash.Seed // random, so that nobody can craft entries with colliding hashes
	filter []uint64     // Bloom filter, with all bits of an entry in one word
	slots  []uint64     // hashes of entries, 0 for none; open addressing, linear probing, half of them free
	rules  []uint8      // index in all for each slot
	all    []Rule
	own    map[uint64]*Rule // rules of entries with their own reason, by hash of the entry
	free   []atomic.Uint64  // cache of hashes of URLs that are on no list; nil: lists have no URLs
}

// maxFree is how many URLs that are on no list are cached: half a megabyte.
const maxFree = 1 << 16

// Builder builds a Set.
type Builder struct {
	seed    maphash.Seed
	hashes  []uint64
	rules   []uint8
	parents []uint64 // hashes of the last two labels of hosts that have more
	all     []Rule
	own     map[uint64]*Rule
	urls    bool
}

// NewBuilder returns a builder.
func NewBuilder() *Builder { return &Builder{seed: maphash.MakeSeed()} }

// List begins a list, to which the following parts belong. If several lists have the same entry,
// the first one wins. It returns false, and adds nothing, if there are MaxLists already.
func (b *Builder) List(rule Rule) bool {
	if len(b.all) == MaxLists {
		return false
	}
	b.all = append(b.all, rule)
	return true
}

// Add adds a part to the current list, or fails with ErrMalformedPart.
func (b *Builder) Add(part Part, content []byte) error {
	add := func(hash uint64) {
		b.hashes, b.rules = append(b.hashes, hash), append(b.rules, uint8(len(b.all)-1))
	}
	return eachEntry(part, content, func(host []byte) {
		add(hashOf(b.seed, host))
		if from := lastLabels(host); from > 0 {
			b.parents = append(b.parents, hashOf(b.seed, host[from:]))
		}
	}, func(url []byte) {
		b.urls = true
		add(hashOf(b.seed, url))
	})
}

// Reason sets the reason of a single entry of the current list.
func (b *Builder) Reason(entry []byte, reason string) {
	rule := b.all[len(b.all)-1]
	rule.Reason = reason
	hash := hashOf(b.seed, entry)
	if b.own == nil {
		b.own = map[uint64]*Rule{}
	}
	if b.own[hash] == nil { // the first list wins
		b.own[hash] = &rule
	}
}

// Set returns the set of all entries that were added, nil if there are none.
func (b *Builder) Set() *Set {
	if len(b.hashes) == 0 {
		return nil
	}
	size := 2*len(b.hashes) + 8
	s := &Set{
		seed: b.seed, filter: make([]uint64, len(b.hashes)/entriesPerWord+1), slots: make([]uint64, size), rules: make([]uint8, size),
		all: b.all, own: b.own,
	}
	if b.urls {
		s.free = make([]atomic.Uint64, maxFree)
	}
	for i, hash := range b.hashes {
		s.note(hash)
		at := place(hash, size)
		for s.slots[at] != 0 && s.slots[at] != hash {
			if at++; at == size {
				at = 0
			}
		}
		if s.slots[at] == 0 {
			s.slots[at], s.rules[at] = hash, b.rules[i]
		}
	}
	for _, hash := range b.parents {
		s.note(hash)
	}
	return s
}

// entriesPerWord is how many entries share a word of the filter. More of them make it smaller, but
// cause more false positives: with eight, some 5 in 100.
const entriesPerWord = 8

// hashOf returns the hash of an entry, which is never 0.
func hashOf(seed maphash.Seed, entry []byte) uint64 { return max(1, maphash.Bytes(seed, entry)) }

// place maps a hash to one of a number of places.
func place(hash uint64, places int) int {
	at, _ := bits.Mul64(hash, uint64(places))
	return int(at)
}

// mask returns the bits of a hash in its word of the filter. The upper bits of the hash select the
// word.
func mask(hash uint64) uint64 { return 1<<(hash&63) | 1<<(hash>>6&63) | 1<<(hash>>12&63) }

func (s *Set) note(hash uint64) { s.filter[place(hash, len(s.filter))] |= mask(hash) }

// mayHave reports whether there may be an entry with the hash; if false, there is none.
func (s *Set) mayHave(hash uint64) bool {
	m := mask(hash)
	return s.filter[place(hash, len(s.filter))]&m == m
}

func (s *Set) find(hash uint64) *Rule {
	if !s.mayHave(hash) {
		return nil
	}
	for at := place(hash, len(s.slots)); s.slots[at] != 0; {
		if s.slots[at] == hash {
			rule := &s.all[s.rules[at]]
			if own := s.own[hash]; own != nil && own.List == rule.List {
				return own
			}
			return rule
		}
		if at++; at == len(s.slots) {
			at = 0
		}
	}
	return nil
}

// Has reports whether an entry is in the set: a host also if a parent domain of it is.
func (s *Set) Has(entry []byte, host bool) bool {
	switch {
	case s == nil:
		return false
	case host:
		rule, _ := s.matchHost(entry)
		return rule != nil
	}
	return s.find(hashOf(s.seed, entry)) != nil
}

// Match returns the rule of the list that a canonical URL is on, nil if it is on none, and the
// range of the URL that matches the entry: its host, a parent domain of that, or the whole URL.
// URLs with an app's scheme have no host. Match does not allocate. A nil set has no entries.
func (s *Set) Match(url []byte) (rule *Rule, from, to int) {
	if s == nil {
		return nil, 0, 0
	}
	begin, end := hostOf(url)
	if rule, from := s.matchHost(url[begin:end]); rule != nil {
		return rule, begin + from, end
	}
	if s.free == nil {
		return nil, 0, 0
	}
	hash := hashOf(s.seed, url)
	remembered, unused := s.isFree(hash)
	if remembered {
		return nil, 0, 0
	}
	sum := sha256.Sum256(url)
	if rule := s.find(hashOf(s.seed, sum[:])); rule != nil {
		return rule, 0, len(url)
	}
	unused.Store(hash)
	return nil, 0, 0
}

// isFree reports whether a URL with this hash is cached as being on no list, and if not, the place
// to cache it.
func (s *Set) isFree(hash uint64) (remembered bool, unused *atomic.Uint64) {
	const each = 4 // places of a URL, next to each other
	places := s.free[each*place(hash, len(s.free)/each):][:each]
	unused = &places[hash%each]
	for i := range places {
		switch places[i].Load() {
		case hash:
			return true, nil
		case 0:
			unused = &places[i]
		}
	}
	return false, unused
}

// matchHost looks up a host and its parent domains, the shortest first.
func (s *Set) matchHost(host []byte) (rule *Rule, from int) {
	from = lastLabels(host)
	hash := hashOf(s.seed, host[from:])
	if !s.mayHave(hash) {
		return nil, 0
	}
	for {
		if rule := s.find(hash); rule != nil {
			return rule, from
		}
		if from == 0 {
			return nil, 0
		}
		from = bytes.LastIndexByte(host[:from-1], '.') + 1
		hash = hashOf(s.seed, host[from:])
	}
}

// lastLabels returns where the last two labels of a host begin: lists have no entries with a single
// label.
func lastLabels(host []byte) int {
	return lastDot(host[:max(0, lastDot(host))]) + 1
}

// lastDot returns the index of the last dot, -1 for none. Unlike bytes.LastIndexByte, it checks
// eight bytes at a time. (It would mistake a slash after a dot for a dot, but hosts have no
// slashes.)
func lastDot(host []byte) int {
	const ones, dots = 0x0101010101010101, 0x2e2e2e2e2e2e2e2e
	for ; len(host) >= 8; host = host[:len(host)-8] {
		x := binary.LittleEndian.Uint64(host[len(host)-8:]) ^ dots
		if found := (x - ones) &^ x & (ones << 7); found != 0 {
			return len(host) - 1 - bits.LeadingZeros64(found)/8
		}
	}
	return bytes.LastIndexByte(host, '.')
}

// Below reports whether a canonical URL leads to a host or one of its subdomains.
func Below(url, host string) bool {
	from, to := hostOf([]byte(url))
	name, below := strings.CutSuffix(url[from:to], host)
	return below && (name == "" || name[len(name)-1] == '.')
}

// Host returns the host of a canonical http or https URL, "" for others.
func Host(url string) string {
	from, to := hostOf([]byte(url))
	return url[from:to]
}

// hostOf returns the range of the host in a canonical http or https URL.
func hostOf(url []byte) (from, to int) {
	switch {
	case bytes.HasPrefix(url, []byte("https://")):
		from = len("https://")
	case bytes.HasPrefix(url, []byte("http://")):
		from = len("http://")
	default:
		return 0, 0
	}
	host := url[from:]
	if bytes.HasPrefix(host, []byte("[")) {
		return from, from + bytes.IndexByte(host, ']') + 1
	}
	for _, ends := range [...]byte{'/', '?', '#', ':'} {
		if i := bytes.IndexByte(host, ends); i >= 0 {
			host = host[:i]
		}
	}
	return from, from + len(host)
}
