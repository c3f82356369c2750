package vetting_test

import (
	"strings"
	"testing"

	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/feed"
	"suodi/wasm/abi"
)

// fleet is a backend with some connected edges.
type fleet struct {
	vetting.Backend
	edges []feed.Edge
}

func (f fleet) Edges() []feed.Edge { return f.edges }

func TestOldEdgesKeepAnswersOut(t *testing.T) {
	t.Parallel()
	admitter := newAdmitter(t)
	plain := admit(t, admitter, ruleSet("visit.bot", "deny"))
	answering := admit(t, admitter, ruleSet("visit.bot", "deny\n    status: 451"))
	edges := []feed.Edge{{ID: "new", Level: feed.LatestLevel}, {ID: "old"}}
	admitter.Backend = fleet{admitter.Backend, edges}
	if err := admitter.CheckEdgesRun(plain); err != nil {
		t.Errorf("rules that every edge runs: %v", err)
	}
	if err := admitter.CheckEdgesRun(
		answering,
	); err == nil ||
		!strings.Contains(err.Error(), "too old for answers: old;") {
		t.Errorf("with an old edge: %v", err)
	}
	admitter.Backend = fleet{admitter.Backend, edges[:1]}
	if err := admitter.CheckEdgesRun(answering); err != nil {
		t.Errorf("without it: %v", err)
	}
}

func TestOldEdgesKeepAskedFactsOut(t *testing.T) {
	t.Parallel()
	for _, fact := range abi.AskedFacts() {
		admitter, name := newAdmitter(t), "visit."+fact.Name
		candidate := admit(t, admitter, ruleSet(name+" == "+name, "deny"))
		edges := []feed.Edge{{ID: "new", Level: feed.LatestLevel}, {ID: "old", Level: feed.Level(fact.Level - 1)}}
		admitter.Backend = fleet{admitter.Backend, edges}
		err := admitter.CheckEdgesRun(candidate)
		if err == nil || !strings.Contains(err.Error(), "too old for "+name+": old;") {
			t.Errorf("%s: %v; its level must be in package feed, and only older edges be named", name, err)
		}
	}
}

func TestOldEdgesKeepRulesForSitesOut(t *testing.T) {
	t.Parallel()
	for field, rest := range map[string]string{
		"if_missing": "deny\n    if_missing: true", "merge_slashes": "deny\nmerge_slashes: true",
	} {
		admitter := newAdmitter(t)
		candidate := admit(t, admitter, ruleSet(`visit.path.decoded() == "/a"`, rest))
		admitter.Backend = fleet{admitter.Backend, []feed.Edge{{ID: "old", Level: feed.LevelPools - 1}}}
		err := admitter.CheckEdgesRun(candidate)
		if err == nil || !strings.Contains(err.Error(), "too old for "+field+": old;") {
			t.Errorf("%s: %v", field, err)
		}
	}
}
