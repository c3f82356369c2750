package search_test

import (
	"fmt"
	"testing"

	"suodi/control/protocol/link"
	"suodi/control/state/search"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// BenchmarkBuild builds the index of a new node with 200,000 links.
func BenchmarkBuild(b *testing.B) {
	c := statetest.New(b)
	const links, atOnce = 200_000, 2000
	for n := 0; n < links; {
		var creating []*statepb.Operation
		for range atOnce {
			creating = append(creating, create(&statepb.Link{
				Domain: statetest.Domain, Slug: fmt.Sprintf("%06x", n*7919%(1<<24)), Kind: uint32(link.KindRedirect), Status: 302, State: uint32(link.StateActive),
				Url: fmt.Sprintf("https://www.example.org/%s-%d", benchWords[n%7], n), Title: fmt.Sprint(benchWords[n%len(benchWords)], " ", n), Tags: []string{fmt.Sprint("tag", n%5000)},
			}))
			n++
		}
		c.Do(creating...)
	}
	for b.Loop() {
		err := c.ReadLocal(b.Context(), func(r raftstore.Reader) error { return (&search.Index{}).Build(b.Context(), r) })
		if err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/links, "ns/link")
}
