package state_test

import (
	"maps"
	"strings"
	"testing"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// putList replaces the entries of a block list by those of a text.
func (c *cluster) putList(name, text string) {
	c.t.Helper()
	list, _, _, err := safety.ParseList(strings.NewReader(text))
	if err != nil {
		c.t.Fatal(err)
	}
	operations, err := state.ChangeBlocklist(c.memory, &statepb.PutBlocklist{List: &statepb.Blocklist{Name: name}}, list.Parts())
	if err != nil {
		c.t.Fatal(err)
	}
	c.done(operations...)
}

// deltasAfter returns the deltas after a revision.
func deltasAfter(t *testing.T, c *cluster, after link.Revision) (deltas []*feedpb.Delta) {
	t.Helper()
	check(t, state.Deltas(c.memory, after, func(d *feedpb.Delta) bool { deltas = append(deltas, d); return true }))
	return deltas
}

// The deltas about block lists add up to the snapshot. They are marked skippable for older edges, and do not repeat
// unchanged parts.
func TestBlocklistReachesEdges(t *testing.T) {
	c := seeded(t)
	held := snapshotOf(t, c.memory)
	before, err := state.Head(c.memory)
	check(t, err)
	c.putList("a", "one.example\ntwo.example\nthree.example\nhttps://x.example/y\n")
	c.putList("b", "four.example\n")
	middle, err := state.Head(c.memory)
	if err != nil {
		t.Fatal(err)
	}
	c.putList("a", "one.example\ntwo.example\nfive.example\n")
	if n := len(deltasAfter(t, c, middle)[0].GetEntries()); n != 4 { // the list, one new part, two removed ones
		t.Errorf("%d entries for a small change", n)
	}
	for _, delta := range deltasAfter(t, c, before) {
		for _, e := range delta.GetEntries() {
			if e.GetBucket() == feed.BucketBlocked && !e.GetSkippable() {
				t.Errorf("%q is not skippable", e.GetKey())
			}
		}
		held.take(delta)
	}
	if whole := snapshotOf(t, c.memory); !maps.Equal(whole, held) {
		t.Errorf("a snapshot has %d entries, the deltas add up to %d", len(whole), len(held))
	}
	set, err := state.Blocked(c.memory)
	if err != nil {
		t.Fatal(err)
	}
	for host, want := range map[string]bool{"one": true, "three": false, "four": true, "five": true} {
		if rule, _, _ := set.Match([]byte("https://" + host + ".example/")); (rule != nil) != want {
			t.Errorf("%s: %v", host, rule)
		}
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_DeleteBlocklist{DeleteBlocklist: &statepb.DeleteBlocklist{Name: "a"}}})
	if set, err = state.Blocked(c.memory); err != nil {
		t.Fatal(err)
	}
	if rule, _, _ := set.Match([]byte("https://one.example/")); rule != nil {
		t.Error("a deleted list still blocks")
	}
}

func TestBlocklistLimits(t *testing.T) {
	c := newCluster(t)
	put := func(name string, hosts uint64) statepb.Refusal {
		return c.do(&statepb.Operation{Operation: &statepb.Operation_PutBlocklist{PutBlocklist: &statepb.PutBlocklist{
			List: &statepb.Blocklist{Name: name, Hosts: hosts},
		}}})[0].GetRefusal()
	}
	if got := put("a", safety.MaxEntries); got != 0 {
		t.Fatal(got)
	}
	if got := put("b", 1); got != statepb.Refusal_REFUSAL_BLOCKLIST_FULL {
		t.Errorf("one entry more: %s", got)
	}
	part := func(name string, part []byte, content string) statepb.Refusal {
		return c.do(&statepb.Operation{Operation: &statepb.Operation_PutBlocklistPart{PutBlocklistPart: &statepb.PutBlocklistPart{
			Name: name, Part: part, Content: []byte(content),
		}}})[0].GetRefusal()
	}
	if got := part("b", []byte("h\x00"), ""); got != statepb.Refusal_REFUSAL_NOT_FOUND {
		t.Error(got)
	}
	for _, bad := range []struct{ part, content string }{{"h", ""}, {"h\x00", "cut"}, {"x\x00", "a\n"}} {
		if got := part("a", []byte(bad.part), bad.content); got != statepb.Refusal_REFUSAL_MALFORMED {
			t.Errorf("%q: %s", bad, got)
		}
	}
}

// Adding and removing single entries gives the same list as replacing it as a whole, on edges too.
func TestEditBlocklist(t *testing.T) {
	c := seeded(t)
	held := snapshotOf(t, c.memory)
	before, err := state.Head(c.memory)
	check(t, err)
	edit := func(add, remove string, expected *feedpb.Revision) *statepb.Operation {
		t.Helper()
		parts := func(text string) map[safety.Part][]byte {
			list, _, _, err := safety.ParseList(strings.NewReader(text))
			check(t, err)
			return list.Parts()
		}
		op := &statepb.EditBlocklist{List: &statepb.Blocklist{Name: "a", Ban: true}, Expected: expected}
		for part, content := range parts(add) {
			op.Parts = append(op.Parts, &statepb.PartEdit{Part: part[:], Add: content})
		}
		for part, content := range parts(remove) {
			op.Parts = append(op.Parts, &statepb.PartEdit{Part: part[:], Remove: content})
		}
		return &statepb.Operation{Operation: &statepb.Operation_EditBlocklist{EditBlocklist: op}}
	}
	made := c.done(edit("one.example\ntwo.example\nhttps://x.example/y\n", "", &feedpb.Revision{}))
	c.refused(edit("late.example\n", "", &feedpb.Revision{}), statepb.Refusal_REFUSAL_CHANGED)
	c.done(edit("two.example\nthree.example\n", "one.example\nnone.example\n", made.GetRevision()))
	list, err := state.GetBlocklist(c.memory, "a")
	check(t, err)
	if list.GetHosts() != 2 || list.GetUrls() != 1 {
		t.Errorf("the list says it has %d hosts and %d URLs", list.GetHosts(), list.GetUrls())
	}
	for _, delta := range deltasAfter(t, c, before) {
		held.take(delta)
	}
	edited := snapshotOf(t, c.memory)
	if !maps.Equal(edited, held) {
		t.Errorf("a snapshot has %d entries, the deltas amount to %d", len(edited), len(held))
	}
	whole := seeded(t)
	whole.putList("a", "two.example\nthree.example\nhttps://x.example/y\n")
	whole.done(edit("", "", nil)) // bans as the other
	if !maps.Equal(edited, snapshotOf(t, whole.memory)) {
		t.Error("a list that was replaced as a whole differs")
	}

	// Entries have their own reasons, which are removed with them, and with the list.
	noted := func(reason string, hosts ...string) *statepb.Operation {
		op := edit(strings.Join(hosts, "\n"), "", nil)
		op.GetEditBlocklist().Reason = reason
		for _, host := range hosts {
			op.GetEditBlocklist().Notes = append(op.GetEditBlocklist().Notes, &statepb.BlockNote{Entry: []byte(host)})
		}
		return op
	}
	notes := func() (all string) {
		t.Helper()
		check(t, state.BlockNotes(c.memory, "a", nil, func(note *statepb.BlockNote) bool {
			all += string(note.GetEntry()) + "=" + note.GetReason() + " "
			return true
		}))
		return all
	}
	checkDeltas := func() {
		t.Helper()
		deltas := deltasAfter(t, c, before)
		again := snapshotOf(t, seeded(t).memory)
		for _, delta := range deltas {
			again.take(delta)
		}
		if now := snapshotOf(t, c.memory); !maps.Equal(now, again) {
			t.Errorf("a snapshot has %d entries, the deltas amount to %d", len(now), len(again))
		}
	}
	c.done(noted("malware", "four.example", "five.example"), noted("", "six.example"))
	c.done(noted("phishing", "five.example"), noted("", "four.example"))
	if got := notes(); got != "five.example=phishing four.example=malware six.example= " {
		t.Errorf("notes %s", got)
	}
	checkDeltas()
	c.done(edit("", "five.example\nsix.example\n", nil))
	if got := notes(); got != "four.example=malware " {
		t.Errorf("notes %s", got)
	}
	checkDeltas()
	c.putList("a", "four.example\n")
	if got := notes(); got != "" {
		t.Errorf("notes %s", got)
	}
	checkDeltas()

	bad := edit("", "", nil)
	bad.GetEditBlocklist().Parts = []*statepb.PartEdit{{Part: []byte("h\x00"), Add: []byte("cut")}}
	c.refused(bad, statepb.Refusal_REFUSAL_MALFORMED)
}
