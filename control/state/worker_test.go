package state_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/worker"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// putWorker keeps the token if it is given none.
func putWorker(name, token string, domains ...string) *statepb.Operation {
	w := &statepb.Worker{Name: name, Domains: domains}
	if token != "" {
		w.TokenHash = worker.TokenHash(token)
	}
	return &statepb.Operation{Operation: &statepb.Operation_PutWorker{PutWorker: &statepb.PutWorker{Worker: w}}}
}

func TestWorker(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	c.done(putDomain("b.example"))
	isFed := func(token string, domains ...string) {
		t.Helper()
		fed := &feedpb.Worker{}
		unmarshal(t, c.onEdges()[feed.WorkerKey+"near"], fed)
		if !bytes.Equal(fed.GetTokenHash(), worker.TokenHash(token)) || !slices.Equal(fed.GetDomains(), domains) {
			t.Errorf("edges have %v; want the token %s for %v", fed, token, domains)
		}
	}
	c.refused(putWorker("near", "first"), statepb.Refusal_REFUSAL_MALFORMED)
	c.refused(putWorker("near", "first", "others.example"), statepb.Refusal_REFUSAL_UNKNOWN_DOMAIN)
	c.refused(putWorker("near", "", "b.example"), statepb.Refusal_REFUSAL_NOT_FOUND)
	c.done(putWorker("near", "first", "go.example.com"))
	c.refused(putWorker("near", "second", "b.example"), statepb.Refusal_REFUSAL_EXISTS)
	isFed("first", "go.example.com")
	c.done(putWorker("near", "", "b.example"))
	isFed("first", "b.example")
	replace := putWorker("near", "second", "b.example")
	replace.GetPutWorker().ReplaceToken = true
	c.done(replace)
	isFed("second", "b.example")

	remove := &statepb.Operation_DeleteWorker{DeleteWorker: &statepb.DeleteWorker{Name: "near"}}
	c.done(&statepb.Operation{Operation: remove})
	if left := c.onEdges(); len(left) > 0 {
		t.Errorf("edges still have %q", left)
	}
}

func TestWorkerLimit(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	c.done(&statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{
		RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: state.LatestVersion},
	}})
	for i := range state.MaxWorkers {
		c.done(putWorker(fmt.Sprint("w", i), "token", "go.example.com"))
	}
	c.refused(putWorker("more", "token", "go.example.com"), statepb.Refusal_REFUSAL_FULL)
	if count, err := state.CountWorkers(c.memory); err != nil || count != state.MaxWorkers {
		t.Errorf("%d workers, %v", count, err)
	}
}
