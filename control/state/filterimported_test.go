package state_test

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"suodi/control/feature/transfer/patterns"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// Rule sets that were imported before version 9 name their domain from then on, as long as they leave others alone.
func TestImportedRulesNameTheirDomain(t *testing.T) {
	c := withPaths(t)
	push := func(source string) {
		op := stage("moved", "module of "+source, true)
		op.GetStageFilter().Source = []byte(source)
		c.done(op)
	}
	want := func(domain string) {
		t.Helper()
		chain := &feedpb.Chain{}
		check(t, state.Bucket(c, feed.BucketChain, func(_, value []byte) bool {
			check(t, proto.Unmarshal(value, chain))
			return false
		}))
		at := slices.IndexFunc(chain.GetBindings(), func(b *feedpb.Binding) bool { return b.GetFilter() == "moved" })
		if at < 0 || chain.GetBindings()[at].GetOnlyDomain() != domain {
			t.Errorf("the chain is %v; want the domain %q", chain, domain)
		}
	}
	imported := string(new(patterns.Set).Source("moved", "b.example").Text)
	push(imported)
	want("")

	before, err := state.Head(c)
	check(t, err)
	raise := &statepb.RaiseClusterVersion{Version: state.LatestVersion}
	c.done(&statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: raise}})
	want("b.example")
	if after, err := state.Head(c); err != nil || after == before {
		t.Errorf("edges are not told: %v", err)
	}

	push(strings.Replace(imported, "rules:\n", "rules:\n  - {when: visit.bot, then: deny}\n", 1))
	want("")
}
