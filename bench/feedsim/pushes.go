package feedsim

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"google.golang.org/protobuf/proto"

	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/wasm"
	"suodi/wasm/visit"
)

// PushedFilter is the name of the filter whose versions Pushes pushes.
const PushedFilter = "pushed"

// pushedRules are a small rule set that refuses none of the generator's visits. Its version is in a rule, so that an
// edge has never compiled its module before.
const pushedRules = `name: ` + PushedFilter + `
rules:
  - { name: scraper, when: 'visit.user_agent.contains("scraper/%d")', then: deny }
  - { name: country, when: 'visit.country in ["AQ", "BV"]', then: deny }
  - { name: network, when: 'inCIDR(visit.ip, "192.0.2.0/24")', then: deny }
  - { name: archive, when: 'visit.slug.startsWith("archive-")', then: route, to: "https://archive.example.org/" }
`

// Pushes is a feed.Source whose links do not change, and whose chain gets a new version of a rule set at each Push.
type Pushes struct {
	*Source // is never started

	deltas []*feedpb.Delta

	mu      sync.Mutex
	pushed  uint64
	changed chan struct{} // closed and replaced by Push
}

// NewPushes compiles all versions in advance, which would otherwise disturb a generator in the same process.
func NewPushes(links uint64, versions int) (*Pushes, error) {
	source, err := New(Config{Links: links})
	if err != nil {
		return nil, err
	}
	p := &Pushes{Source: source, changed: make(chan struct{})}
	for range versions {
		if err := p.addVersion(); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// addVersion adds the delta that puts the next version in force.
func (p *Pushes) addVersion() error {
	version := uint64(len(p.deltas)) + 1
	set, err := vetting.Compile(fmt.Appendf(nil, pushedRules, version), visit.Shipped())
	if err != nil {
		return err
	}
	hash := wasm.HashOf(set.Module.Wasm)
	pushed := &feedpb.Binding{Filter: PushedFilter, Hash: hash[:], Version: uint32(version)}
	chain, err := proto.Marshal(&feedpb.Chain{Bindings: []*feedpb.Binding{platformBinding(), pushed}})
	if err != nil {
		return err
	}
	p.deltas = append(p.deltas, &feedpb.Delta{
		Previous: feed.FromRevision(revision(version - 1)), Revision: feed.FromRevision(revision(version)),
		Entries: []*feedpb.Entry{
			{Bucket: feed.BucketModules, Key: hash[:], Value: set.Module.Wasm},
			{Bucket: feed.BucketChain, Value: chain},
		},
	})
	return nil
}

// Push pushes the next version, and returns it with its revision.
func (p *Pushes) Push() (version uint32, at link.Revision, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.pushed == uint64(len(p.deltas)) {
		return 0, at, errors.New("all versions of the rule set have been pushed")
	}
	p.pushed++
	close(p.changed)
	p.changed = make(chan struct{})
	return uint32(p.pushed), revision(p.pushed), nil
}

func (p *Pushes) state() (pushed uint64, changed <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pushed, p.changed
}

// Head returns the revision of the last push.
func (p *Pushes) Head() (link.Revision, error) {
	pushed, _ := p.state()
	return revision(pushed), nil
}

// Wait waits until there is a push after the revision.
func (p *Pushes) Wait(ctx context.Context, after link.Revision) error {
	for {
		pushed, changed := p.state()
		if revision(pushed).Compare(after) > 0 {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Deltas yields the pushes after a revision.
func (p *Pushes) Deltas(after link.Revision, yield func(*feedpb.Delta) bool) error {
	if after.IsZero() {
		return feed.ErrCompacted
	}
	pushed, _ := p.state()
	for _, delta := range p.deltas[min(deltas(after), pushed):pushed] {
		if !yield(delta) {
			break
		}
	}
	return nil
}
