package search_test

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"

	"suodi/control/state"
	"suodi/control/state/search"
)

var benchWords = []string{
	"spring", "summer", "sale", "guide", "offer", "news", "winter", "member", "letter", "frühling", "straße", "春节", "活动", "优惠", "会员", "online", "store", "city", "tour", "event",
}

// million yields a million realistic links: titles of a few words in several languages, tags, and
// destinations with paths and queries.
func million(yield func(*state.SearchRow) bool) {
	r := rand.New(rand.NewPCG(7, 7))
	hosts, tags := rand.NewZipf(r, 1.1, 4, 19_999), rand.NewZipf(r, 1.1, 4, 4_999)
	for n := range 1_000_000 {
		host := fmt.Sprintf("host%d.example", hosts.Uint64())
		word := func() string { return benchWords[r.IntN(len(benchWords))] }
		text := fmt.Sprintf("%07x\x00https://www.%s/%s/%s-%d?utm_source=%s\x00%s %s %s %d\x00", r.Uint32()&0xfffffff, host, word(), word(), r.IntN(1_000_000), word(), word(), word(), word(), r.IntN(1000))
		row := &state.SearchRow{ID: uint64(1_000_000 - n), Key: r.Uint64(), Text: []byte(state.Searchable(text)), Terms: searchTerms(
			state.Term(state.TermDomain, "go.example.com"), state.Term(state.TermState, []string{"active", "active", "paused"}[r.IntN(3)]),
			state.Term(state.TermTag, fmt.Sprint("tag", tags.Uint64())), state.Term(state.TermHost, "www."+host), state.Term(state.TermHost, host), state.Term(state.TermHost, "example"),
		)}
		if !yield(row) {
			return
		}
	}
}

func searchTerms(texts ...string) (terms []*state.SearchTerm) {
	for _, text := range texts {
		terms = append(terms, &state.SearchTerm{Text: text})
	}
	return terms
}

func BenchmarkFind(b *testing.B) {
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	x := search.IndexOf(million)
	runtime.GC()
	runtime.ReadMemStats(&after)
	b.Logf("%d MB for a million links", (after.HeapAlloc-before.HeapAlloc)>>20)
	for _, test := range []struct {
		name  string
		order search.Order
		q     state.LinkQuery
	}{
		{"all", search.Newest, state.LinkQuery{}},
		{"all by slug", search.BySlug, state.LinkQuery{}},
		{"tag and state", search.Newest, state.LinkQuery{Tag: "tag77", State: 1}},
		{"common tag by slug", search.BySlug, state.LinkQuery{Tag: "tag0"}},
		{"host", search.Newest, state.LinkQuery{Host: "host9000.example"}},
		{"rare text", search.Newest, state.LinkQuery{Text: "-123456"}},
		{"no such text", search.Newest, state.LinkQuery{Text: "unheard of"}},
		{"common text", search.Newest, state.LinkQuery{Text: "summer"}},
		{"common text by slug", search.BySlug, state.LinkQuery{Text: "summer"}},
		{"Chinese", search.Newest, state.LinkQuery{Text: "春节"}},
		{"few of common parts", search.Newest, state.LinkQuery{Text: "summer sale 77"}},
		{"common text, rare host", search.Newest, state.LinkQuery{Text: "summer", Host: "host9000.example"}},
	} {
		b.Run(test.name, func(b *testing.B) {
			for b.Loop() {
				if _, err := x.Find(test.q, test.order, nil, 50); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
