package staging_test

import (
	"strings"
	"testing"

	"suodi/control/feature/filters/staging"
	"suodi/control/protocol/feed"
)

// fleet is a backend with some connected edges.
type fleet struct {
	staging.Backend
	edges []feed.Edge
}

func (f fleet) Edges() []feed.Edge { return f.edges }

func TestOldEdgesKeepAnswersOut(t *testing.T) {
	t.Parallel()
	stage := newStage(t)
	plain := admit(t, stage, ruleSet("visit.bot", "deny"))
	answering := admit(t, stage, ruleSet("visit.bot", "deny\n    status: 451"))
	edges := []feed.Edge{{ID: "new", Level: feed.LatestLevel}, {ID: "old"}}
	stage.Backend = fleet{stage.Backend, edges}
	if err := stage.CheckEdgesRun(plain); err != nil {
		t.Errorf("rules that every edge runs: %v", err)
	}
	if err := stage.CheckEdgesRun(
		answering,
	); err == nil ||
		!strings.Contains(err.Error(), "too old for answers: old;") {
		t.Errorf("with an old edge: %v", err)
	}
	stage.Backend = fleet{stage.Backend, edges[:1]}
	if err := stage.CheckEdgesRun(answering); err != nil {
		t.Errorf("without it: %v", err)
	}
}
