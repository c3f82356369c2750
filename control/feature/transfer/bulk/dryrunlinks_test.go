package bulk

import (
	"runtime"
	"strconv"
	"testing"

	"suodi/control/protocol/link"
)

// A file of 32 MB can have three million links.
func TestBudgetDryRunMemory(t *testing.T) {
	const links, maxBytesPerLink = 100_000, 64
	heap := func() int64 {
		runtime.GC()
		var stats runtime.MemStats
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	key := func(n int) link.Key { return link.Key{Domain: "go.example.com", Slug: link.Slug(strconv.Itoa(n))} }
	url := func(n int) string { return "http://a.cn/" + strconv.Itoa(n) }
	before := heap()
	var tried dryRunLinks
	for n := range links {
		tried.remember(key(n), 0, url(n))
	}
	if got := (heap() - before) / links; got > maxBytesPerLink {
		t.Errorf("a link takes %d bytes, want at most %d", got, maxBytesPerLink)
	}
	for n := range links {
		if got, known := tried.destination(key(n)); !known || got != url(n) {
			t.Fatalf("link %d leads to %q, known: %t", n, got, known)
		}
	}
	if got, known := tried.destination(key(links)); known {
		t.Errorf("a link that is not in the file leads to %q", got)
	}
}
