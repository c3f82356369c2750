package vetting_test

import (
	"errors"
	"strings"
	"testing"

	"suodi/control/feature/filters/vetting"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

func newAdmitter(t *testing.T) *vetting.Admitter {
	t.Helper()
	return &vetting.Admitter{Backend: statetest.New(t)}
}

func ruleSet(when, then string) string {
	return "name: x\nrules:\n  - when: " + when + "\n    then: " + then + "\n"
}

func admit(t *testing.T, admitter *vetting.Admitter, source string) *vetting.Candidate {
	t.Helper()
	candidate, err := admitter.AdmitRules(t.Context(), "x", []byte(source))
	if err != nil {
		t.Fatal(err)
	}
	return candidate
}

func TestAdmitRulesRefuses(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, filter, source string
		kind                 vetting.Kind
		place                string
	}{
		{"an unknown platform", "x", ruleSet(`visit.platform == "nobody"`, "deny"), vetting.Invalid, "3:"},
		{"another name", "y", ruleSet(`visit.hour > 22`, "deny"), vetting.Invalid, ""},
		{"too much text", "x", strings.Repeat("#\n", 4<<20), vetting.TooLarge, ""},
	} {
		_, err := newAdmitter(t).AdmitRules(t.Context(), c.filter, []byte(c.source))
		refusal, ok := errors.AsType[*vetting.Refusal](err)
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
	warnings := admit(t, newAdmitter(t), ruleSet("visit.referrer_host in lists.shops", "deny")).Warnings
	if len(warnings) != 1 || warnings[0].Place != "3:34" || !strings.Contains(warnings[0].Message, "does not exist") {
		t.Errorf("the warnings are %v", warnings)
	}
}

func TestPlaceWithoutRequiredParams(t *testing.T) {
	t.Parallel()
	candidate := admit(t, newAdmitter(t), ruleSet("visit.hour > params.most", "deny")+"params:\n  most: {type: int, required: true}\n")
	place := func(placing *statepb.Placing) error {
		return statetest.New(t).ReadLatest(t.Context(), func(r raftstore.Reader) error {
			return vetting.Place(r, candidate, placing)
		})
	}
	placing := &statepb.Placing{}
	if err := place(placing); err != nil || !placing.GetLacking() {
		t.Errorf("it is placed as %v, %v; want it outside the chain", placing, err)
	}
	err := place(&statepb.Placing{Append: true})
	if refusal, ok := errors.AsType[*vetting.Refusal](err); !ok || refusal.Kind != vetting.Conflict {
		t.Errorf("appending it: %v", err)
	}
}

func TestIsForAll(t *testing.T) {
	t.Parallel()
	admitter := newAdmitter(t)
	if !admitter.IsForAll(nil) || !admitter.IsForAll(&statepb.Trial{Share: state.FullShare}) {
		t.Error("a promotion for all visits is taken for a canary")
	}
	if admitter.IsForAll(&statepb.Trial{Share: state.FullShare - 1}) {
		t.Error("a canary that leaves some visits out is taken to be for all")
	}
}
