package api_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// sampled lets the edge report recent visits by people to the link a: n in all, of which some are in WeChat.
func (e *edge) sampled(t *testing.T, n, inWeChat int) {
	t.Helper()
	e.set(func() {
		e.visits = nil
		for i := range n {
			v := abi.Visit{
				Facts: abi.AllFacts, Host: []byte("go.example.com"), Path: []byte("/a"), UserAgent: []byte(safari),
			}
			if i < inWeChat {
				v.UserAgent = []byte(safari + " MicroMessenger/8.0.49")
			}
			var record [abi.BufferSize]byte
			size, err := v.Encode(record[:], abi.AllFacts, nil)
			if err != nil {
				t.Error(err)
			}
			e.visits = append(e.visits, feed.SampledVisit{Visit: record[:size]})
		}
	})
}

// A version that would refuse many visitors is put in force only when the request names the filter.
func TestSurprisingVersion(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		n.state.AddLink("a", "https://example.org/")
		e := n.connect("e")
		e.sampled(t, 200, 41)
		// Hiding the forecast hides no surprise.
		for _, query := range []string{"", "&forecast=0", "&confirm=y"} {
			n.push("x?promote=all"+query, ruleSet("x", "wechat")).problem(409, "41 of the last 200 visits by people", "filter's name", unconfirmed, `"diverted":41`, `"diverts":41`)
		}
		n.do("GET", "/v1/filters/x", "").want(404)
		n.push("x?confirm=x", ruleSet("x", "wechat")).problem(422, "can only be used with promote")
		n.push("x?promote=canary", ruleSet("x", "wechat")).want(201) // a few visits need no word
		n.do("POST", "/v1/filters/x/promote", "").problem(409, unconfirmed)
		n.do("POST", "/v1/filters/x/promote", `{"confirm":"x"}`).want(200).is("1", "current")
		n.push("x?promote=all", ruleSet("x", "wechat")).want(201) // it is in force and changes nothing

		// A canary for everybody has nothing to be compared with, and an edge with few visits says little.
		n.push("v?promote=canary&percent=100", ruleSet("v", "wechat")).problem(409, unconfirmed)
		n.push("v", ruleSet("v", "wechat")).want(201)
		spare := n.connect("a")
		spare.sampled(t, 5, 0)
		e.sampled(t, 200, 60)
		for _, canary := range []string{"", `"canary":{"percent":100}`, `"canary":{"edges":["a","e"]}`} {
			n.do("POST", "/v1/filters/v/promote", "{"+canary+"}").problem(409, unconfirmed)
		}
		n.do("POST", "/v1/filters/v/promote", `{"canary":{"edges":["a"]}}`).want(200)
		n.do("DELETE", "/v1/filters/v/canary", "")
		for _, each := range []*edge{e, spare} { // first the one with visits
			each.set(func() { each.busy = true })
			n.push("u?promote=all", ruleSet("u", "wechat")).problem(409, unconfirmed, "is unknown")
		}
		for _, each := range []*edge{spare, e} {
			each.set(func() { each.busy = false })
		}
		spare.sampled(t, 0, 0)

		e.sampled(t, 200, 40) // a fifth
		n.push("y?promote=all", ruleSet("y", "wechat")).want(201)
		e.sampled(t, 99, 99) // too few to tell
		n.push("z?promote=all", ruleSet("z", "wechat")).want(201)
		e.sampled(t, 200, 200)
		n.push("w?promote=all&confirm=w&forecast=0", ruleSet("w", "wechat")).want(201).is(nil, "forecast")
	})
}

// Without visits, known browsers and apps tell whether a version would refuse nearly everybody.
func TestBudgetSurprisingVersionWithoutVisits(t *testing.T) {
	t.Parallel()
	n := open(t)
	rule := func(when, then string) string { return "  - when: " + when + "\n    then: " + then + "\n" }
	set := func(rules ...string) string { return "name: x\nrules:\n" + strings.Join(rules, "") }
	everybody := set(rule(`visit.hour > 22`, "guide"), rule(`"browser" in visit.platforms || true`, "deny"))
	n.push("x?promote=all", everybody).problem(409, `"type":"urn:suodi:problem:needs-confirmation"`, "known browsers and apps", "few recent visits", `"line":5,"visits":0,"diverts":1`)
	n.push("x", everybody).want(201)
	n.do("POST", "/v1/filters/x/promote", "").problem(409, "known browsers and apps")
	n.do("POST", "/v1/filters/x/promote", `{"confirm":"x"}`).want(200).is("1", "current")
	n.push("x?promote=all", everybody+"# again\n").want(201)
	n.do("POST", "/v1/filters/x/rollback", "").want(200)
	for _, some := range []string{ // who knows how many visitors these are
		set(rule(`visit.platforms.intersects(["wechat"])`, "deny")),
		set(rule(`visit.country != "CN"`, "deny")),
		set(rule(`visit.country == "CN"`, "allow"), rule("true", "deny")),
		set(rule(`visit.country == "CN"`, "route\n    to: https://example.org/"), rule("true", "deny")),
		set(rule("true", "guide")),
	} {
		n.push("x?promote=all", some).want(201)
	}
}

// A version that was halted as a canary needs the word even if recent visits show nothing.
func TestPromoteHaltedCanary(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.push("x?promote=canary", ruleSet("x", "wechat")).want(201)
	var started *feedpb.Revision
	if err := n.state.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		f, _, err := state.GetFilter(r, "x")
		started = f.GetCanary().GetStarted()
		return err
	}); err != nil {
		t.Fatal(err)
	}
	if _, err := n.state.Propose(t.Context(), &statepb.Command{Actor: "system", Operations: []*statepb.Operation{
		{Operation: &statepb.Operation_HaltCanary{HaltCanary: &statepb.HaltCanary{Name: "x", Started: started, Reason: "it denied 90%"}}},
	}}); err != nil {
		t.Fatal(err)
	}
	n.push("x?promote=all", ruleSet("x", "wechat")).problem(409, "halted as a canary: it denied 90%")
	n.do("POST", "/v1/filters/x/promote", `{"version":1}`).problem(409, "it denied 90%")
	n.push("x?promote=all", ruleSet("x", "qq")).want(201) // another version
	n.do("POST", "/v1/filters/x/promote", `{"version":1,"confirm":"x"}`).want(200).is("1", "current")
	n.push("x?promote=all", ruleSet("x", "wechat")).want(201)
}

// Each version that is kept can be put in force again, and filters that nothing uses can be deleted.
func TestReturnToVersionAndDelete(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.push("x?promote=all", ruleSet("x", "wechat")).want(201)
	n.do("POST", "/v1/filters/x/rollback", "").want(200).is("0", "current")
	n.do("POST", "/v1/filters/x/promote", "").problem(409, "--version")
	n.do("POST", "/v1/filters/x/promote", `{"version":2}`).problem(409, "--version")
	n.do("POST", "/v1/filters/x/promote", `{"version":1}`).want(200).is("1", "current")
	n.push("x?promote=all", ruleSet("x", "qq")).want(201).is("2", "current")
	n.do("POST", "/v1/filters/x/promote", `{"version":1,"canary":{"percent":5}}`).want(200).is("1", "canary", "version")
	n.do("POST", "/v1/filters/x/promote", `{"version":2}`).want(200).is("2", "current").is(nil, "canary")

	n.do("DELETE", "/v1/filters/x", "").problem(409, "is active and in the chain")
	n.do("DELETE", "/v1/filters/platform", "").problem(409, "is required: it cannot be removed")
	n.do("DELETE", "/v1/filters/none", "").problem(404, "no filter none")
	n.do("POST", "/v1/filters/x/rollback", "").want(200)
	n.do("POST", "/v1/filters/x/rollback", "").want(200).is("0", "current")
	link := n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"bound","filters":[{"name":"x"}]}`).want(201)
	n.do("DELETE", "/v1/filters/x", "").problem(409, "bound by links")
	n.do("PATCH", "/v1/links/"+link.get("domain").(string)+"/bound", `{"filters":[]}`).want(200)
	n.do("DELETE", "/v1/filters/x", "").want(204)
	n.do("GET", "/v1/filters/x/versions", "").want(404)
	n.do("GET", "/v1/chain", "").is(nil, "filters", 1)
	n.push("x?promote=all", ruleSet("x", "qq")).want(201).is("1", "current").is("2", "chain")
	n.do("GET", "/v1/filters/x/history", "").is(nil, "events", 2)
}
