package model_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"suodi/control/feature/filters/model"
	"suodi/control/feature/filters/namedlist"
	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// cluster is a state in memory that is filled by chance.
type cluster struct {
	*statetest.Cluster
	t      *testing.T
	random *rand.Rand
}

func newCluster(t *testing.T, seed uint64) *cluster {
	t.Helper()
	return &cluster{Cluster: statetest.New(t), t: t, random: rand.New(rand.NewPCG(seed, 61))}
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// try proposes an operation, and reports whether the state has accepted it.
func (c *cluster) try(operation *statepb.Operation) bool {
	c.t.Helper()
	command := &statepb.Command{Actor: "system", Operations: []*statepb.Operation{operation}}
	result, err := c.Propose(c.t.Context(), command)
	check(c.t, err)
	return state.Refused(result.GetOutcomes()[0]) == nil
}

func (c *cluster) putDomain(domain *statepb.Domain) {
	c.t.Helper()
	domain.BaseUrl = "http://" + domain.GetName()
	c.Do(&statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{Domain: domain}}})
}

// tryLink creates a link, unless it is not valid or the state refuses it.
func (c *cluster) tryLink(l *link.Link) bool {
	c.t.Helper()
	if wrong := l.Normalize(link.DestinationPolicy{}); len(wrong) > 0 {
		return false
	}
	creation := &statepb.CreateLink{Link: state.FromLink(l)}
	return c.try(&statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: creation}})
}

// push puts a rule set in force, or runs it as a canary. Unless it is in the chain, it runs where it is bound.
func (c *cluster) push(name, rules string, isInChain bool, canary *statepb.Trial) {
	c.t.Helper()
	admitter := &vetting.Admitter{Backend: c}
	candidate, err := admitter.AdmitRules(c.t.Context(), name, fmt.Appendf(nil, "name: %s\n%s", name, rules))
	if err != nil {
		c.t.Fatalf("%s: %+v", rules, err)
	}
	c.Do(&statepb.Operation{Operation: &statepb.Operation_StageFilter{StageFilter: &statepb.StageFilter{
		Name: name, Module: candidate.Module, Source: candidate.Source, Manifest: candidate.Manifest,
		Memory: candidate.Memory, Promote: true, Canary: canary,
		Placing: &statepb.Placing{Append: isInChain, Named: !isInChain},
	}}})
}

// view returns the state as it is now. In memory, it stays valid.
func (c *cluster) view() (view raftstore.Reader) {
	c.t.Helper()
	check(c.t, c.ReadLatest(c.t.Context(), func(r raftstore.Reader) error {
		view = r
		return nil
	}))
	return view
}

// model returns a model edge on the state as it is now.
func (c *cluster) model() *model.Edge {
	c.t.Helper()
	blocked, err := state.Blocked(c.view())
	check(c.t, err)
	setup, err := model.Read(c.view(), model.Sources{Lists: &namedlist.Cache{}, Blocked: blocked, Edges: 1})
	check(c.t, err)
	return open(c.t, setup)
}

func open(t *testing.T, setup *model.Setup) *model.Edge {
	t.Helper()
	edge, err := model.Open(t.Context(), setup, model.Config{})
	check(t, err)
	t.Cleanup(func() { check(t, edge.Close()) })
	return edge
}

func answer(t *testing.T, edge *model.Edge, request *model.Request) *model.Result {
	t.Helper()
	result, err := edge.Answer(t.Context(), request)
	check(t, err)
	return result
}
