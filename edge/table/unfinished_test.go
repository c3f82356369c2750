package table_test

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/table"
)

// buckets returns links grouped by bucket, for a snapshot.
func buckets(t testing.TB, links int) map[uint16][]*feedpb.Entry {
	all := map[uint16][]*feedpb.Entry{}
	for n := range links {
		e := put(t, 5, fmt.Sprint("s", n), fmt.Sprint("https://example.org/", n))
		all[uint16(e.GetBucket())] = append(all[uint16(e.GetBucket())], &feedpb.Entry{Key: e.GetKey(), Value: e.GetValue()})
	}
	all[feed.BucketDomains] = []*feedpb.Entry{{Key: []byte("go.example.com"), Value: []byte("x")}}
	return all
}

func send(t testing.TB, tab *table.Table, all map[uint16][]*feedpb.Entry, from, to int) {
	t.Helper()
	for n := from; n < to; n++ {
		check(t, tab.Bucket(uint16(n), at(9), all[uint16(n)]))
	}
}

// An interrupted snapshot resumes in the next process at the next bucket,
// wherever it stopped.
func TestBudgetResumesSnapshot(t *testing.T) {
	t.Parallel()
	all := buckets(t, 20_000)
	whole := open(t, table.Config{Dir: t.TempDir()})
	check(t, whole.Begin("cluster-1"))
	send(t, whole, all, 0, feed.Buckets)
	check(t, whole.End(at(9)))
	want := stateOf(whole)
	for _, cut := range []int{1, 1000, link.Buckets, feed.Buckets} {
		t.Run(fmt.Sprint("after ", cut), func(t *testing.T) {
			config := table.Config{Dir: t.TempDir()}
			tab := open(t, config)
			check(t, tab.Begin("cluster-1"))
			send(t, tab, all, 0, cut)
			closeTable(t, tab)
			tab = open(t, config)
			cluster, next, oldest := tab.Unfinished()
			if cluster != "cluster-1" || int(next) != min(cut, link.Buckets) || oldest != at(9) {
				t.Fatalf("%q resumes at %d from %s", cluster, next, oldest)
			}
			send(t, tab, all, int(next), 2000) // none, if more were received
			check(t, tab.Release())            // to another process, which does not continue it
			check(t, tab.Resume())
			_, next, _ = tab.Unfinished()
			send(t, tab, all, int(next), feed.Buckets)
			check(t, tab.End(at(9)))
			if got := stateOf(tab); !reflect.DeepEqual(got, want) {
				t.Errorf("%d links at %s, want %d at %s", got.Links, got.Revision, want.Links, want.Revision)
			}
			checkSums(t, tab, "after a snapshot in parts")
			closeTable(t, tab)
			if _, next, _ := open(t, config).Unfinished(); next != 0 {
				t.Errorf("after it completed, it resumes at %d", next)
			}
		})
	}
}

// A snapshot that is found damaged at startup is restarted, and one that is
// found damaged at its end is never installed.
func TestBudgetDamagedUnfinishedSnapshot(t *testing.T) {
	t.Parallel()
	all := buckets(t, 20_000)
	for _, test := range []struct {
		name, file string
		hurt       func(data []byte) []byte
		found      bool // at the start
	}{
		{"cut off", "snapshot.tmp", func(data []byte) []byte { return data[:len(data)/2] }, true},
		{"gone", "snapshot.tmp", func([]byte) []byte { return nil }, true},
		{"zeros", "snapshot.tmp", func(data []byte) []byte { clear(data[len(data)/2:]); return data }, false},
		{"half the state", "snapshot.state", func(data []byte) []byte { return data[:len(data)/2] }, true},
		{"another state", "snapshot.state", func(data []byte) []byte { data[300] ^= 1; return data }, true},
		{"no state", "snapshot.state", func([]byte) []byte { return nil }, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			config := table.Config{Dir: t.TempDir()}
			tab := open(t, config)
			snapshot(t, tab, 1, put(t, 1, "a", "https://a.example/"))
			check(t, tab.Begin("cluster-1"))
			send(t, tab, all, 0, 3000)
			closeTable(t, tab)
			path := filepath.Join(config.Dir, test.file)
			data, err := os.ReadFile(path)
			check(t, err)
			if data = test.hurt(data); data == nil {
				check(t, os.Remove(path))
			} else {
				check(t, os.WriteFile(path, data, 0o600))
			}
			tab = open(t, config)
			_, next, _ := tab.Unfinished()
			if found := next == 0; found != test.found {
				t.Fatalf("it resumes at bucket %d", next)
			}
			if !test.found {
				send(t, tab, all, int(next), feed.Buckets)
				if err := tab.End(at(9)); err == nil {
					t.Error("a damaged snapshot was installed")
				}
			}
			if destination(tab, "a") != "https://a.example/" {
				t.Error("the previous contents are gone")
			}
			check(t, tab.Begin("cluster-1"))
			send(t, tab, all, 0, feed.Buckets)
			check(t, tab.End(at(9)))
			if tab.Links() != 20_000 {
				t.Errorf("after a restarted snapshot it has %d links", tab.Links())
			}
		})
	}
}
