package staging_test

import (
	"errors"
	"strings"
	"testing"

	"suodi/control/feature/filters/rollout"
	"suodi/control/feature/filters/staging"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

func newStage(t *testing.T) *staging.Stage {
	t.Helper()
	return &staging.Stage{Backend: statetest.New(t), Runner: rollout.HostRunner{}}
}

func ruleSet(when, then string) string {
	return "name: x\nrules:\n  - when: " + when + "\n    then: " + then + "\n"
}

func admit(t *testing.T, stage *staging.Stage, source string) *staging.Candidate {
	t.Helper()
	candidate, err := stage.AdmitRules(t.Context(), "x", []byte(source))
	if err != nil {
		t.Fatal(err)
	}
	return candidate
}

func TestAdmitRulesRefuses(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, filter, source string
		kind                 staging.Kind
		place                string
	}{
		{"an unknown platform", "x", ruleSet(`visit.platform == "nobody"`, "deny"), staging.Invalid, "3:"},
		{"another name", "y", ruleSet(`visit.hour > 22`, "deny"), staging.Invalid, ""},
		{"too much text", "x", strings.Repeat("#\n", 4<<20), staging.TooLarge, ""},
	} {
		_, err := newStage(t).AdmitRules(t.Context(), c.filter, []byte(c.source))
		refusal, ok := errors.AsType[*staging.Refusal](err)
		if !ok || refusal.Kind != c.kind {
			t.Errorf("%s: %v", c.name, err)
			continue
		}
		if c.place != "" && (len(refusal.Remarks) == 0 || !strings.HasPrefix(refusal.Remarks[0].Place, c.place)) {
			t.Errorf("%s: the remarks are %v", c.name, refusal.Remarks)
		}
	}
}

func TestWarnsOfMissingList(t *testing.T) {
	t.Parallel()
	warnings := admit(t, newStage(t), ruleSet("visit.referrer_host in lists.shops", "deny")).Warnings
	if len(warnings) != 1 || warnings[0].Place != "3:34" || !strings.Contains(warnings[0].Message, "does not exist") {
		t.Errorf("the warnings are %v", warnings)
	}
}

func TestCheckImpact(t *testing.T) {
	t.Parallel()
	harmless := ruleSet(`visit.platform == "wechat"`, "guide")
	harmful := ruleSet(`visit.platform != "wechat"`, "deny")
	for _, c := range []struct {
		name, source string
		forecast     *rollout.Forecast
		reason       string
	}{
		{"few visits, harmless rules", harmless, nil, ""},
		{"few visits, everybody refused", harmful, nil, "known browsers and apps"},
		{"few people diverted", harmless, &rollout.Forecast{People: 1000, Diverted: 10}, ""},
		{"many people diverted", harmless, &rollout.Forecast{People: 1000, Diverted: 900}, "900 of the last 1000"},
		{"edges do not tell", harmless, &rollout.Forecast{Unavailable: "no answer"}, "it is unknown"},
	} {
		stage := newStage(t)
		err := stage.CheckImpact(t.Context(), admit(t, stage, c.source), c.forecast)
		risk, isRisky := errors.AsType[*staging.RiskyChangeError](err)
		if c.reason == "" && err != nil || c.reason != "" && (!isRisky || !strings.Contains(risk.Reason, c.reason)) {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

func TestPlaceWithoutRequiredParams(t *testing.T) {
	t.Parallel()
	candidate := admit(t, newStage(t), ruleSet("visit.hour > params.most", "deny")+"params:\n  most: {type: int, required: true}\n")
	place := func(placing *statepb.Placing) error {
		return statetest.New(t).ReadLatest(t.Context(), func(r raftstore.Reader) error {
			return staging.Place(r, candidate, placing)
		})
	}
	placing := &statepb.Placing{}
	if err := place(placing); err != nil || !placing.GetLacking() {
		t.Errorf("it is placed as %v, %v; want it outside the chain", placing, err)
	}
	err := place(&statepb.Placing{Append: true})
	if refusal, ok := errors.AsType[*staging.Refusal](err); !ok || refusal.Kind != staging.Conflict {
		t.Errorf("appending it: %v", err)
	}
}

func TestIsForAll(t *testing.T) {
	t.Parallel()
	stage := newStage(t)
	if !stage.IsForAll(nil) || !stage.IsForAll(&statepb.Trial{Share: state.FullShare}) {
		t.Error("a promotion for all visits is taken for a canary")
	}
	if stage.IsForAll(&statepb.Trial{Share: state.FullShare - 1}) {
		t.Error("a canary that leaves some visits out is taken to be for all")
	}
}
