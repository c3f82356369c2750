package api_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/proto"

	"suodi/control/lib/await"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/wasm/abi"
)

const timeout = 2 * time.Minute // for things that take milliseconds on an idle machine

// edge is a fake edge that is connected to the node. Tests set what it reports.
type edge struct {
	unnamed bool // its explanations do not name the link, like those of an older edge

	t    testing.TB
	id   string
	boot uint64 // distinguishes edges with the same id

	mu       sync.Mutex
	changed  chan struct{}
	cluster  string
	revision link.Revision
	entries  map[string][]byte
	tallies  map[uint32]*feedpb.FilterTally // by version, for all filters
	broken   map[uint32]string              // versions that do not load
	slow     chan struct{}                  // if not nil, changes are applied only after it is closed
	answered uint64
	wrong    string // last error that it reports
	visits   []feed.SampledVisit
	busy     bool                 // and sends no visits
	asked    *feedpb.ExplainVisit // last
}

// connect follows the node's feed until the test ends.
func (n *node) connect(id string) *edge {
	n.t.Helper()
	e := &edge{
		t: n.t, id: id, boot: rand.Uint64(), changed: make(chan struct{}), entries: map[string][]byte{},
		tallies: map[uint32]*feedpb.FilterTally{}, broken: map[uint32]string{},
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() {
		config := n.feed
		config.EdgeID, config.Version, config.Credentials = id, "test", insecure.NewCredentials()
		config.ReportEvery = 5 * time.Millisecond
		done <- feed.Follow(ctx, config, e)
	}()
	n.t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			n.t.Error(err)
		}
	})
	e.await("the snapshot", func() bool { return e.revision.Index > 0 })
	return e
}

// await polls the API until a condition holds.
func (n *node) await(what string, is func() bool) {
	n.t.Helper()
	await.Until(n.t, what, is)
}

// await waits until a condition holds, which is checked with the edge's mutex held.
func (e *edge) await(what string, is func() bool) {
	e.t.Helper()
	deadline := time.After(timeout)
	for {
		e.mu.Lock()
		ok, changed := is(), e.changed
		e.mu.Unlock()
		if ok {
			return
		}
		select {
		case <-changed:
		case <-deadline:
			e.t.Fatalf("edge %s did not receive %s", e.id, what)
		}
	}
}

// set changes fields of the edge and notifies await.
func (e *edge) set(change func()) {
	e.mu.Lock()
	defer e.mu.Unlock()
	change()
	close(e.changed)
	e.changed = make(chan struct{})
}

func entryKey(bucket uint16, key []byte) string { return fmt.Sprintf("%d %s", bucket, key) }

// chain returns the chain that the edge holds. The caller holds its mutex.
func (e *edge) chain() *feedpb.Chain {
	chain := &feedpb.Chain{}
	if err := proto.Unmarshal(e.entries[entryKey(feed.BucketChain, nil)], chain); err != nil {
		e.t.Error(err)
	}
	return chain
}

// binding returns the edge's binding of a filter by name. The caller holds its mutex.
func (e *edge) binding(name string) *feedpb.Binding {
	for _, b := range e.chain().GetNamed() {
		if b.GetFilter() == name {
			return b
		}
	}
	return nil
}

func (e *edge) Held() (string, link.Revision) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.cluster, e.revision
}

func (e *edge) Begin(cluster string, _ bool) error {
	e.set(func() { e.cluster = cluster })
	return nil
}

func (e *edge) Bucket(number uint16, _ link.Revision, entries []*feedpb.Entry) error {
	e.set(func() {
		for _, entry := range entries {
			e.entries[entryKey(number, entry.GetKey())] = entry.GetValue()
		}
	})
	return nil
}

func (e *edge) End(revision link.Revision) error {
	e.set(func() { e.revision = revision })
	return nil
}

func (e *edge) Delta(d *feedpb.Delta) error {
	e.mu.Lock()
	slow := e.slow
	e.mu.Unlock()
	if slow != nil {
		<-slow
	}
	e.set(func() {
		for _, entry := range d.GetEntries() {
			k := entryKey(uint16(entry.GetBucket()), entry.GetKey())
			if entry.Value == nil {
				delete(e.entries, k)
			} else {
				e.entries[k] = entry.GetValue()
			}
		}
		e.revision = feed.ToRevision(d.GetRevision())
	})
	return nil
}

func (*edge) Heartbeat(link.Revision, time.Time) {}
func (*edge) Connected(bool, error)              {}

func (e *edge) Filters() (statuses []*feedpb.FilterStatus) {
	e.mu.Lock()
	defer e.mu.Unlock()
	add := func(name string, version uint32, hash []byte, canary bool) {
		status := &feedpb.FilterStatus{Name: name, Version: version, Canary: canary, Error: e.broken[version]}
		if _, ok := e.entries[entryKey(feed.BucketModules, hash)]; ok && status.Error == "" {
			status.Hash = bytes.Clone(hash)
		}
		statuses = append(statuses, status)
	}
	for _, b := range e.chain().GetNamed() {
		add(b.GetFilter(), b.GetVersion(), b.GetHash(), false)
		if c := b.GetCanary(); c != nil {
			add(b.GetFilter(), c.GetVersion(), c.GetHash(), true)
		}
	}
	return statuses
}

func (e *edge) Boot() uint64 { return e.boot }

func (e *edge) RedirectTime() time.Duration { return 250 * time.Microsecond }

func (e *edge) Counts() (visits, failures, repaired uint64, lastError string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.answered, e.answered / 10, 0, e.wrong
}

func (e *edge) Tallies() (tallies []*feedpb.FilterTally) {
	e.mu.Lock()
	defer e.mu.Unlock()
	add := func(name string, version uint32, hash []byte) {
		t := &feedpb.FilterTally{}
		if counted := e.tallies[version]; counted != nil {
			t = proto.CloneOf(counted)
		}
		t.Name, t.Version, t.Hash = name, version, hash
		tallies = append(tallies, t)
	}
	for _, b := range e.chain().GetNamed() {
		add(b.GetFilter(), b.GetVersion(), b.GetHash())
		if c := b.GetCanary(); c != nil {
			add(b.GetFilter(), c.GetVersion(), c.GetHash())
		}
	}
	return tallies
}

func (e *edge) Explain(_ context.Context, visit *feedpb.ExplainVisit) (*feed.Explanation, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if visit.GetSlug() == "odd" {
		return nil, fmt.Errorf("it is too odd")
	}
	e.asked = visit
	found := ""
	if !e.unnamed {
		found = strings.TrimSuffix(visit.GetSlug(), ",") // as edges drop stray characters
	}
	return &feed.Explanation{
		Edge: e.id, Slug: visit.GetSlug(), Link: found, Answer: "denied", Status: 403, Platforms: []string{"ios"}, Facts: map[string]any{"country": "CN"},
		Filters: []feed.ExplainedFilter{{Name: "x", Version: 3, Action: "deny", Rule: "no phones", Reason: &abi.Text{Zh: "不", En: "no"}}},
	}, nil
}

func (e *edge) Sample(_ context.Context, ask *feedpb.SampleVisits) (visits []feed.SampledVisit, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.busy {
		return nil, errors.New("it is busy")
	}
	for _, visit := range e.visits {
		domain := visit.Link[:bytes.IndexByte(visit.Link, 0)+1]
		if len(ask.GetOf()) == 0 || slices.ContainsFunc(ask.GetOf(), func(of []byte) bool { return bytes.Equal(of, visit.Link) || bytes.Equal(of, domain) }) {
			visits = append(visits, visit)
		}
	}
	return visits, nil
}
