package table_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/table"
)

// sumsOf computes the digests of the table's contents.
func sumsOf(tab *table.Table) []uint64 {
	sums := make([]uint64, feed.Buckets)
	for n := range uint16(feed.Buckets) {
		tab.Each(n, func(key string, value []byte) bool {
			sums[n] += feed.EntryHash([]byte(key), value)
			return true
		})
	}
	return sums
}

func checkSums(t *testing.T, tab *table.Table, when string) {
	t.Helper()
	await.Until(t, "the digests "+when, func() bool { _, _, known := tab.Digests(); return known })
	revision, sums, _ := tab.Digests()
	if _, held := tab.Held(); revision != held {
		t.Errorf("%s: of revision %s; held is %s", when, revision, held)
	}
	if !slices.Equal(sums, sumsOf(tab)) {
		t.Errorf("%s: the digests do not match the contents", when)
	}
}

// The digests follow every change, compaction and restart of a table.
func TestDigests(t *testing.T) {
	t.Parallel()
	config := table.Config{Dir: t.TempDir()}
	tab := open(t, config)
	if _, _, known := tab.Digests(); known {
		t.Error("an empty table has digests")
	}
	random := rand.New(rand.NewPCG(1, 2))
	var first []*feedpb.Entry
	for i := range 300 {
		first = append(first, put(t, 1, fmt.Sprint("s", i), "https://example.com/first"))
	}
	first = append(first, &feedpb.Entry{Bucket: feed.BucketDomains, Key: []byte("go.example.com"), Value: []byte("a domain")})
	snapshot(t, tab, 10, first...)
	checkSums(t, tab, "after a snapshot")
	index := uint64(10)
	change := func(times int) {
		for range times {
			index++
			var entries []*feedpb.Entry
			for range 1 + random.IntN(4) {
				url := ""
				if random.IntN(3) > 0 {
					url = fmt.Sprint("https://example.com/", index)
				}
				entries = append(entries, put(t, index, fmt.Sprint("s", random.IntN(400)), url))
			}
			domain := &feedpb.Entry{Bucket: feed.BucketDomains, Key: fmt.Append(nil, "d", random.IntN(3))}
			if random.IntN(2) > 0 {
				domain.Value = fmt.Append(nil, index)
			}
			delta(t, tab, index, append(entries, domain)...)
		}
	}
	change(200)
	checkSums(t, tab, "after changes")
	tab.CompactNow()
	change(50)
	await.Until(t, "a compaction", func() bool { return tab.Stats().Compactions > 0 })
	change(50)
	checkSums(t, tab, "after a compaction")
	bucket := put(t, index, "s1", "https://example.com/replaced")
	check(t, tab.Bucket(uint16(bucket.GetBucket()), at(index+1), []*feedpb.Entry{bucket}))
	if _, _, known := tab.Digests(); known {
		t.Error("digests are known while a bucket is ahead")
	}
	change(1)
	checkSums(t, tab, "after a bucket was replaced")
	closeTable(t, tab)
	tab = open(t, config)
	change(20)
	checkSums(t, tab, "after a start")
}

// An interrupted snapshot resumes at the next bucket.
func TestUnfinishedSnapshot(t *testing.T) {
	t.Parallel()
	tab := open(t, table.Config{Dir: t.TempDir()})
	if _, next, _ := tab.Unfinished(); next != 0 {
		t.Errorf("an empty table resumes at bucket %d", next)
	}
	check(t, tab.Begin("cluster-1"))
	e := put(t, 5, "a", "https://a.example/")
	for n := range uint16(feed.Buckets) {
		var entries []*feedpb.Entry
		if n == link.Bucket(key("a")) {
			entries = append(entries, &feedpb.Entry{Key: e.GetKey(), Value: e.GetValue()})
		}
		check(t, tab.Bucket(n, at(9+uint64(n)%7), entries))
		cluster, next, oldest := tab.Unfinished()
		if cluster != "cluster-1" || next != n+1 || oldest != at(9) {
			t.Fatalf("after bucket %d: %q resumes at %d from %s", n, cluster, next, oldest)
		}
	}
	check(t, tab.End(at(9)))
	if _, next, _ := tab.Unfinished(); next != 0 || destination(tab, "a") != "https://a.example/" {
		t.Errorf("after the snapshot it resumes at bucket %d, a leads to %q", next, destination(tab, "a"))
	}
	if _, _, known := tab.Digests(); known {
		t.Error("digests are known while buckets are ahead")
	}
	delta(t, tab, 15)
	checkSums(t, tab, "when the last bucket is reached")

	check(t, tab.Begin("cluster-1"))
	check(t, tab.Bucket(0, at(20), nil))
	check(t, tab.Abandon())
	if _, next, _ := tab.Unfinished(); next != 0 {
		t.Errorf("after Abandon it resumes at bucket %d", next)
	}
}
