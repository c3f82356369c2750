package edge_test

import (
	"net/http"
	"strings"
	"testing"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/edge"
)

// putBlocklist sends the edge a block list.
func putBlocklist(t *testing.T, server *edge.Server, pb *feedpb.Blocklist, text string) {
	t.Helper()
	list, wrong, _, err := safety.ParseList(strings.NewReader(text))
	if err != nil || len(wrong) > 0 {
		t.Fatal(wrong, err)
	}
	entries := []*feedpb.Entry{{Bucket: feed.BucketBlocked, Key: []byte(pb.GetName()), Value: marshal(t, pb), Skippable: true}}
	for part, content := range list.Parts() {
		key := append([]byte(pb.GetName()), 0, part[0], part[1])
		entries = append(entries, &feedpb.Entry{Bucket: feed.BucketBlocked, Key: key, Value: content, Skippable: true})
	}
	change(t, server, entries...)
}

// Blocked destinations are not served, however a visit gets there.
func TestBlocked(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putLink(t, server, "plain", func(f *link.RecordFields) { f.Destination = "https://www.evil.example/x" })
	putLink(t, server, "fine", func(f *link.RecordFields) { f.Destination = "https://notevil.example/" })
	putLink(t, server, "gone", func(f *link.RecordFields) { f.NotAfter, f.Fallback = 1, "https://evil.example/" })
	putLink(t, server, "banned", func(f *link.RecordFields) { f.Destination = "https://worse.example/" })
	for _, path := range []string{"/plain", "/gone", "/banned"} {
		if got := fetch(t, server, path, request{}); got.status != http.StatusFound {
			t.Errorf("%s before: %d", path, got.status)
		}
	}
	putBlocklist(t, server, &feedpb.Blocklist{Name: "a", Reason: "Reported <as> phishing"}, "evil.example\n")
	putBlocklist(t, server, &feedpb.Blocklist{Name: "b", Ban: true}, "worse.example\n")
	for _, path := range []string{"/plain", "/plain+", "/gone"} {
		got := fetch(t, server, path, request{})
		got.want(t, path, http.StatusForbidden, "")
		if !strings.Contains(got.body, "points to a blocked address") || !strings.Contains(got.body, "Reported &lt;as&gt; phishing") || strings.Contains(got.body, "evil.example") {
			t.Errorf("%s: %s", path, got.body)
		}
	}
	fetch(t, server, "/banned", request{}).want(t, "banned", http.StatusUnavailableForLegalReasons, "")
	fetch(t, server, "/fine", request{}).want(t, "fine", http.StatusFound, "https://notevil.example/")

	// An entry with its own reason shows that one.
	reason := &feedpb.Entry{Bucket: feed.BucketBlocked, Key: []byte("b\x00rworse.example"), Value: []byte("Court order 7"), Skippable: true}
	change(t, server, reason)
	if got := fetch(t, server, "/banned", request{}); got.status != http.StatusUnavailableForLegalReasons || !strings.Contains(got.body, "Court order 7") {
		t.Errorf("with its own reason: %d %s", got.status, got.body)
	}

	change(t, server, &feedpb.Entry{Bucket: feed.BucketBlocked, Key: []byte("a"), Skippable: true})
	fetch(t, server, "/plain", request{}).want(t, "list deleted", http.StatusFound, "https://www.evil.example/x")
}

// Checking a visit against block lists does not allocate.
func TestBudgetBlockedAllocs(t *testing.T) {
	server := newSite(t)
	putBlocklist(t, server, &feedpb.Blocklist{Name: "a"}, "evil.example\n")
	v := newVisitor(t, server, "/plain", agent(t, "chrome-android"))
	v.visit()
	if n := testing.AllocsPerRun(100, v.visit); n != 0 {
		t.Errorf("%v allocations", n)
	}
}
