package edge_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
)

// While a filter is compiled, other changes go live, and the edge says which change it has not put in
// force yet.
func TestSlowFilterHoldsUpNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		server := newSite(t)
		release := server.HoldFilters()
		replica := server.Replica()
		change := func(bucket uint32, key string, value []byte) link.Revision {
			_, held := replica.Held()
			next := link.Revision{Epoch: held.Epoch, Index: held.Index + 1}
			check(t, replica.Delta(&feedpb.Delta{Previous: feed.FromRevision(held), Revision: feed.FromRevision(next), Entries: []*feedpb.Entry{
				{Bucket: bucket, Key: []byte(key), Value: value},
			}}))
			return next
		}
		preparing := func() []link.Revision {
			revisions, _ := replica.(feed.Preparer).Preparing()
			return revisions
		}
		began := time.Now()
		promoted := change(feed.BucketChain, "", marshal(t, &feedpb.Chain{}))
		change(feed.BucketDomains, siteDomain, marshal(t, &feedpb.Domain{Name: siteDomain, Default: true, RootUrl: "https://new.example/"}))
		if got := answerTo(t, server, "/").Header.Get("Location"); got != "https://new.example/" || time.Since(began) > time.Second {
			t.Errorf("after %s the root leads to %q", time.Since(began), got)
		}
		if got := preparing(); !slices.Equal(got, []link.Revision{promoted}) {
			t.Errorf("not in force yet: %v; want %s", got, promoted)
		}
		release()
		synctest.Wait()
		if got := preparing(); len(got) != 0 {
			t.Errorf("not in force in the end: %v", got)
		}
	})
}

// A long list arrives in many changes. They do not wait for each other, nor do others wait for them, and the edge says
// which are not in force yet.
func TestLongListHoldsUpNothing(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	rules := compile(t, "far", "  - {when: visit.referrer_host in lists.far, then: deny}\n")
	putChain(t, server, &feedpb.Chain{Bindings: []*feedpb.Binding{binding("far", 1, rules)}}, rules)
	send := func(entries ...*feedpb.Entry) { change(t, server, entries...) }
	visit := func(host string, want int) {
		t.Helper()
		if got := fetch(t, server, "/plain", request{header: map[string]string{"Referer": "https://" + host + "/"}}); got.status != want {
			t.Errorf("from %s: %d, want %d", host, got.status, want)
		}
	}
	var hosts strings.Builder
	for i := range 40_000 {
		fmt.Fprintf(&hosts, "a-long-name-of-a-host-%d.example\n", i)
	}
	putList(t, send, "far", list.Hosts, hosts.String())
	visit("a-long-name-of-a-host-7.example", 403)
	release := server.HoldLists()
	putList(t, send, "far", list.Hosts, hosts.String()+"new.example\n")
	putList(t, send, "far", list.Hosts, hosts.String()+"newer.example\n")
	visit("newer.example", 302)
	preparing, changed := server.Replica().(feed.Preparer).Preparing()
	if len(preparing) != 2 {
		t.Errorf("not in force yet: %v; want both changes", preparing)
	}
	release()
	for ; len(preparing) > 0; preparing, changed = server.Replica().(feed.Preparer).Preparing() {
		<-changed
	}
	visit("newer.example", 403)
}
