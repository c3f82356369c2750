package state_test

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// batch applies commands as one entry.
func (c *cluster) batch(commands ...*statepb.Command) []*statepb.Result {
	c.t.Helper()
	c.index++
	data, err := proto.Marshal(&statepb.Command{Time: c.now.UnixNano(), Batch: commands})
	check(c.t, err)
	result, err := state.Machine{}.Apply(raftstore.Entry{Index: c.index, Term: 1, Epoch: 1, Data: data}, c.memory, c.memory)
	check(c.t, err)
	return result.([]*statepb.Result)
}

func makes(slug, key string) *statepb.Command {
	command := &statepb.Command{Operations: []*statepb.Operation{createLink(newLink(slug, "https://example.org/"+slug))}}
	if key != "" {
		command.Idempotency = &statepb.Idempotency{Key: []byte(key), Request: []byte(slug)}
	}
	return command
}

// Commands of one entry get different ids and a result each, and share one delta.
func TestBatchOfCommands(t *testing.T) {
	c := seeded(t)
	head, err := state.Head(c)
	check(t, err)
	results := c.batch(makes("a", "k1"), makes("b", ""), makes("a", ""), makes("c", "k1"))
	for i, want := range []statepb.Refusal{0, 0, statepb.Refusal_REFUSAL_EXISTS, statepb.Refusal_REFUSAL_KEY_REUSED} {
		if got := results[i].GetOutcomes()[0].GetRefusal(); got != want {
			t.Errorf("command %d: %s, want %s", i, got, want)
		}
	}
	if a, b := results[0].GetOutcomes()[0].GetLink(), results[1].GetOutcomes()[0].GetLink(); a.GetId() >= b.GetId() || a.GetCreatedAt() != c.now.UnixNano() {
		t.Errorf("links %v and %v", a, b)
	}
	deltas := 0
	check(t, state.Deltas(c, head, func(d *feedpb.Delta) bool {
		deltas++
		if len(d.GetEntries()) != 2 {
			t.Errorf("delta %v", d)
		}
		return true
	}))
	if deltas != 1 {
		t.Errorf("%d deltas", deltas)
	}
	again := c.batch(makes("a", "k1"), makes("d", ""))
	if !again[0].GetReplayed() || again[0].GetOutcomes()[0].GetLink().GetUrl() != "https://example.org/a" {
		t.Errorf("repeated: %v", again[0])
	}
}

// sum returns a hash of all keys and values.
func (c *cluster) sum() string {
	h := sha256.New()
	for _, k := range c.keys {
		_, _ = fmt.Fprintf(h, "%d %s %d %s", len(k), k, len(c.values[k]), c.values[k]) // never fails
	}
	return hex.EncodeToString(h.Sum(nil))
}

// Commands that share an entry must store the same as on released nodes: the hash is of a state
// that they wrote. If it differs, so do the nodes of a cluster that is being upgraded.
func TestBatchAsReleased(t *testing.T) {
	c := seeded(t)
	token := sha256.Sum256([]byte("text"))
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutToken{PutToken: &statepb.PutToken{Token: &statepb.Token{Id: "t1", Name: "one", Hash: token[:]}}}})
	n := 0
	several := func(count int) (commands []*statepb.Command) {
		for range count {
			n++
			one := makes(fmt.Sprintf("s%d", n), fmt.Sprintf("key %d", n))
			one.Actor, one.Token, one.Origin = "t1", token[:], &statepb.Origin{Token: "one", Address: "192.0.2.1", Request: fmt.Sprint(n), Operation: "create-link"}
			commands = append(commands, one)
		}
		return commands
	}
	c.batch(several(21)...)
	c.batch(append(several(3), makes("s1", ""), makes("other", "key 1"))...)
	c.now = c.now.Add(25 * time.Hour) // results have expired and are evicted, a few by each command
	c.batch(several(2)...)
	c.batch(append(several(1), makes("s2", "key 2"))...)
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: &statepb.PutWebhook{
		Webhook: &statepb.Webhook{Name: "hook", Url: "https://example.org/", Events: []string{"link.created"}},
	}}})
	c.batch(several(4)...)
	if got, want := c.sum(), "f321498f1850f54efc76737ef3e70317ff06a4e0ec8d5d2d094b01e441e3a70c"; got != want {
		t.Errorf("the state has the hash %s, want %s", got, want)
	}
}

// The result of a large command is cached without its links, which are looked up when the command is repeated.
func TestCachedResultOfManyLinks(t *testing.T) {
	c := seeded(t)
	command := func() *statepb.Command {
		all := &statepb.Command{Idempotency: &statepb.Idempotency{Key: []byte("many"), Request: []byte("many")}}
		for i := range 300 {
			l := newLink(fmt.Sprintf("s%d", i), "https://example.org/")
			l.Title = "a title of some length, to be stored once and no more than once, whatever else is stored beside it"
			all.Operations = append(all.Operations, createLink(l))
		}
		return all
	}
	first := c.apply(command())
	count, size, err := state.IdempotencyCacheSize(c)
	check(t, err)
	if whole := proto.Size(first); count != 1 || size > uint64(whole)*3/4 {
		t.Errorf("%d results of %d bytes are cached for a result of %d", count, size, whole)
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: &statepb.DeleteLink{Domain: "go.example.com", Slug: "s1", Release: true}}})
	again := c.apply(command())
	if !again.GetReplayed() || len(again.GetOutcomes()) != 300 {
		t.Fatalf("repeated: %d outcomes", len(again.GetOutcomes()))
	}
	if l := again.GetOutcomes()[0].GetLink(); l.GetTitle() == "" || l.GetId() != first.GetOutcomes()[0].GetLink().GetId() {
		t.Errorf("the first link came back as %v", l)
	}
	if l := again.GetOutcomes()[1].GetLink(); l.GetSlug() != "s1" || l.GetUrl() == "" {
		t.Errorf("a deleted link came back as %v", l)
	}
}

// A node's id belongs to one data directory for ever.
func TestMembers(t *testing.T) {
	c := newCluster(t)
	put := func(id, address, incarnation string) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_PutMember{PutMember: &statepb.PutMember{
			Member: &statepb.Member{Id: id, Address: address, Incarnation: []byte(incarnation)},
		}}}
	}
	c.done(put("n1", "a:1", "x"))
	c.done(put("n1", "b:1", "x")) // it moved
	c.refused(put("n1", "b:1", "y"), statepb.Refusal_REFUSAL_OTHER_NODE)
	c.done(&statepb.Operation{Operation: &statepb.Operation_RemoveMember{RemoveMember: &statepb.RemoveMember{Id: "n1"}}})
	c.refused(put("n1", "b:1", "x"), statepb.Refusal_REFUSAL_OTHER_NODE)
	members, err := state.Members(c)
	check(t, err)
	if len(members) != 1 || !members[0].GetRemoved() || members[0].GetAddress() != "b:1" {
		t.Errorf("members %v", members)
	}
}
