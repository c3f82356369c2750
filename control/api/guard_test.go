package api_test

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm/abi"
	classify "suodi/wasm/visit"
)

const (
	unconfirmed = `"type":"urn:suodi:problem:needs-confirmation"`
	safari      = "Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 Version/17.5 Mobile/15E148 Safari/604.1"
)

// visited returns a node whose edge has seen 200 visits by people in Safari, to a link that allows only browsers.
func visited(t *testing.T) *node {
	t.Helper()
	return visitedBy(t, 200, func(int, *abi.Visit) {})
}

// visitedBy is the same with another number of visits, which a function changes.
func visitedBy(t *testing.T, people int, change func(i int, v *abi.Visit)) *node {
	t.Helper()
	return withVisits(t, visitsTo(t, link.Key{Domain: "go.example.com", Slug: "a"}, people, change))
}

// withVisits returns a node whose edge has seen some visits. The link go.example.com/a is there.
func withVisits(t *testing.T, visits []feed.SampledVisit) *node {
	t.Helper()
	n := open(t)
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/","allow":["browser"]}`).want(201)
	e := n.connect("e")
	e.set(func() { e.visits = visits })
	return n
}

func visitsTo(t *testing.T, to link.Key, people int, change func(i int, v *abi.Visit)) []feed.SampledVisit {
	t.Helper()
	platforms := classify.Shipped()
	browser, _ := platforms.ByID(classify.Browser)
	found := platforms.Weigh(&classify.Evidence{UserAgent: []byte(safari)})
	var visits []feed.SampledVisit
	for i := range people {
		v := abi.Visit{
			Facts:     abi.AllFacts,
			UserAgent: []byte(safari),
			Platforms: found.Set,
			Platform:  found.Platform,
			App:       found.App,
			OS:        found.OS,
			IP:        netip.AddrFrom4([4]byte{198, 51, byte(i), 0}).As16(),
			Hash:      uint64(i*50) << 32,
			Country:   [2]byte{'Z', 'Z'},
			Host:      []byte(to.Domain),
			Slug:      []byte(to.Slug),
		}
		v.Allow.Add(browser.Number)
		change(i, &v)
		v.Path = append([]byte{'/'}, v.Slug...)
		record := make([]byte, abi.BufferSize)
		size, err := v.Encode(record, abi.AllFacts, nil)
		if err != nil {
			t.Fatal(err)
		}
		visits = append(visits, feed.SampledVisit{Visit: record[:size], Link: to.Bytes()})
	}
	return visits
}

func oneRule(fields string) string { return "name: x\nrules:\n  - {name: first, " + fields + "}\n" }

// riskyChange is a request that harms most visitors, after others that do not.
type riskyChange struct {
	prepare            func(n *node)
	method, path, body string
	name, says         string
}

func (c riskyChange) send(n *node, query string) *answer {
	path := c.path + "?" + query
	if strings.Contains(c.path, "?") {
		path = c.path + "&" + query
	}
	if strings.HasPrefix(c.body, "name:") {
		return n.do(c.method, path, c.body, "Content-Type", "application/yaml")
	}
	if c.body != "" && c.body[0] != '{' {
		return n.do(c.method, path, c.body, "Content-Type", "text/plain")
	}
	return n.do(c.method, path, c.body)
}

func riskyChanges() map[string]riskyChange {
	everybody := oneRule(`when: "true", then: deny`)
	listed := func(n *node) {
		n.do("PUT", "/v1/lists/bad", "203.0.113.0/24\n", "Content-Type", "text/plain").want(200)
		n.push("x?promote=all", oneRule(`when: visit.ip in lists.bad, then: deny`)).want(201)
	}
	named := func(n *node) { n.push("x?promote=all&chain=no&confirm=x", everybody).want(201) }
	limits := func(all string) string {
		return oneRule(
			`when: visit.slug == "rare", then: deny, limit: 10/hour`,
		) + `  - {when: "true", then: deny, limit: ` + all + "}\n"
	}
	soon := time.Now().UTC().AddDate(2, 0, 0).Truncate(time.Minute)
	return map[string]riskyChange{
		"a large canary": {
			nil,
			"POST",
			"/v1/filters/x?promote=canary&percent=99",
			everybody,
			"x",
			`refuse 198 of 200 visits by people; the cause is the rule`,
		},
		"a canary that grows": {
			func(n *node) { n.push("x?promote=canary&strict=true", everybody).want(201) },
			"POST", "/v1/filters/x/promote", `{"canary":{"percent":60}}`, "x", "refuse 110 of 200",
		},
		"a limit": {
			nil, "POST", "/v1/filters/x?promote=all", oneRule(`when: "true", then: deny, limit: 100/hour`), "x", "once a limit for all visitors together is reached",
		},
		"a window of a minute in two years": {
			nil, "POST", "/v1/filters/x?promote=all",
			oneRule(fmt.Sprintf(`when: 'visit.time > timestamp(%q) && visit.time < timestamp(%q)', then: deny`,
				soon.Format(time.RFC3339), soon.Add(time.Minute).Format(time.RFC3339))),
			"x", "that happens at " + soon.Format("2006-01-02 15:04"),
		},
		"a limit beside a lower one": {
			func(n *node) { n.push("x?promote=all&confirm=x", limits("9000/second")).want(201) },
			"POST", "/v1/filters/x?promote=all", limits("1/second"), "x", "once a limit",
		},
		"ten minutes a day": {
			nil,
			"POST",
			"/v1/filters/x?promote=all",
			oneRule(
				fmt.Sprintf(
					`when: visit.hour == %d && visit.minute >= 10 && visit.minute < 20, then: deny`,
					(soon.Hour()+12)%24,
				),
			),
			"x",
			"that happens at",
		},
		"a rollback": {
			func(n *node) {
				n.push("x?promote=all&confirm=x", everybody).want(201)
				n.push("x?promote=all", ruleSet("x", "qq")).want(201)
			},
			"POST", "/v1/filters/x/rollback", "", "x", "refuse 200 of 200",
		},
		"one step too many": {
			func(n *node) {
				listed(n)
				n.do("PATCH", "/v1/lists/bad?confirm=bad", `{"add":["198.51.0.0/18","198.51.64.0/19"]}`).want(200)
			},
			"PATCH", "/v1/lists/bad", `{"add":["198.51.96.0/20"]}`, "bad", "together with the other rules, 112 would be refused",
		},
		"a guide for browsers": {
			nil,
			"POST",
			"/v1/filters/x?promote=all",
			oneRule(`when: "true", then: guide`),
			"x",
			"divert 200 of 200",
		},
		"an entry of a list": {listed, "PATCH", "/v1/lists/bad", `{"add":["0.0.0.0/0"]}`, "bad", "refuse 200 of 200"},
		"a whole list": {
			listed,
			"PUT",
			"/v1/lists/bad",
			"198.51.0.0/18\n198.51.99.7\n",
			"bad",
			"refuse 64 of 200",
		},
		"undoing a repair": {
			func(n *node) {
				listed(n)
				n.do("PATCH", "/v1/lists/bad?confirm=bad", `{"add":["0.0.0.0/0"]}`).want(200)
				n.do("POST", "/v1/lists/bad/undo?strict=true", "").want(200)
			},
			"POST", "/v1/lists/bad/undo", "", "bad", "refuse 200 of 200",
		},
		"a platform": {
			nil,
			"PUT",
			"/v1/platforms/oops",
			`{"en":"Oops","kind":"app","match":["Mobile"]}`,
			"oops",
			"for another platform",
		},
		"the chain": {named, "PUT", "/v1/chain", `{"filters":["platform","x"]}`, "chain", "refuse 200 of 200"},
		"a parameter": {
			func(n *node) {
				n.push("x?promote=all", oneRule(`when: params.closed, then: deny`)+"params: {closed: {type: bool}}\n").
					want(201)
			},
			"PUT",
			"/v1/chain",
			`{"filters":["platform","x"],"params":{"x":{"closed":true}}}`,
			"chain",
			"refuse 200 of 200",
		},
		"a domain's filters": {
			named,
			"PATCH",
			"/v1/domains/go.example.com",
			`{"filters":[{"name":"x"}]}`,
			"go.example.com",
			"refuse 200 of 200",
		},
	}
}

// riskEvents returns the texts of the events about risky changes.
func (n *node) riskEvents() (texts []string) {
	n.t.Helper()
	err := n.state.ReadLatest(n.t.Context(), func(r raftstore.Reader) error {
		return state.EventsAfter(r, "", func(event *statepb.Event) bool {
			if event.GetType() == state.EventRisk {
				texts = append(texts, event.GetLinks()[0].GetText())
			}
			return true
		})
	})
	if err != nil {
		n.t.Fatal(err)
	}
	return texts
}

func TestRiskyChangesWarnScripts(t *testing.T) {
	t.Parallel()
	for name, change := range riskyChanges() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := visited(t)
			if change.prepare != nil {
				change.prepare(n)
			}
			change.send(n, "strict=true").problem(409, unconfirmed, change.says, "must be "+change.name)
			change.send(n, "strict=true&confirm=other").problem(409, unconfirmed)
			if events := n.riskEvents(); len(events) > 0 {
				t.Fatalf("events before a change: %q", events)
			}
			made := change.send(n, "")
			if warnings := fmt.Sprint(made.get("warnings")); !strings.Contains(warnings, change.says) {
				t.Errorf("warnings: %s", made.unescaped())
			}
			if events := n.riskEvents(); len(events) != 1 || !strings.Contains(events[0], change.says) {
				t.Errorf("events: %q", events)
			}
		})
	}
}

func TestStrictGuardWantsTheNameFromAll(t *testing.T) {
	t.Parallel()
	for name, change := range riskyChanges() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := visited(t)
			if change.prepare != nil {
				change.prepare(n)
			}
			n.do("PUT", "/v1/guard", `{"strict":true}`).want(200)
			change.send(n, "").problem(409, unconfirmed)
			if made := change.send(n, "confirm="+change.name); made.get("revision") == nil || len(n.riskEvents()) > 0 {
				t.Errorf("confirmed: %s, events %q", made.unescaped(), n.riskEvents())
			}
		})
	}
}

func TestBudgetHarmlessChangesPassAStrictGuard(t *testing.T) {
	t.Parallel()
	n := visited(t)
	n.do("PUT", "/v1/guard", `{"strict":true}`).want(200)
	n.do("GET", "/v1/guard", "").is(true, "strict")
	n.do("PUT", "/v1/lists/bad", "0.0.0.0/0\n", "Content-Type", "text/plain").want(200) // No rule uses it.
	n.do("PUT", "/v1/lists/bad", "198.51.0.0/19\n", "Content-Type", "text/plain").want(200)
	n.do("PUT", "/v1/platforms/mango", `{"en":"Mango","kind":"app","match":["Mango/"]}`).want(200)
	for _, rule := range []string{
		`when: visit.ip in lists.bad, then: deny`,
		`when: "true", then: deny, limit: 100/hour, by: address`,
		`when: 'visit.hour < 6 && visit.platform == "wechat"', then: deny`,
		`when: "true", then: pass, add: {utm_source: a}`,
		`when: 'visit.browser_version < "17"', then: deny`,
	} {
		n.push("x?promote=all", oneRule(rule)).want(201)
	}
	// What was confirmed is not held against later changes.
	limited := oneRule(`when: 'visit.hour == 3 || !(visit.ip in lists.bad)', then: deny, limit: 100/hour`)
	n.push("x?promote=all&confirm=x", limited).want(201)
	n.push("x?promote=all", limited+"# a comment\n").want(201)
	n.do("PATCH", "/v1/lists/bad", `{"add":["192.0.2.0/24"]}`).want(200)
	n.push("x?promote=all", strings.Replace(limited, "100/", "10/", 1)).problem(409, "once a limit")
}

func TestGuardKnowsThePagesOfSites(t *testing.T) {
	t.Parallel()
	n := open(t)
	const closing = "{name: x, paths: all, rules: [{when: link.missing, then: deny}]}"
	n.push("y?promote=all&strict=true&chain=no", strings.Replace(closing, "x", "y", 1)).want(201)
	n.do("PUT", "/v1/domains/shop.example", `{"origin":"https://origin.example"}`).want(200)
	n.push("x?promote=all&strict=true", closing).problem(409, "the pages of the site shop.example")
	n.do("PATCH", "/v1/domains/shop.example?strict=true", `{"filters":[{"name":"y"}]}`).problem(409, "would refuse")
	onePage := strings.Replace(closing, "link.missing", `'visit.path == "/cart"'`, 1)
	n.push("x?promote=all&strict=true", onePage).want(201)
}

func TestGuardSaysWhenEdgesDoNotTell(t *testing.T) {
	t.Parallel()
	n := open(t)
	e := n.connect("e")
	e.set(func() { e.busy = true })
	n.do("PUT", "/v1/platforms/mango?strict=true", `{"en":"Mango","kind":"app","match":["Mango/"]}`).
		problem(409, "it is unknown whether")
}

func TestWithoutVisitsKnownBrowsersStandIn(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.push("x?promote=all&strict=true", oneRule(`when: 'visit.country != "CN"', then: deny`)).
		problem(409, "made up from known browsers")
	n.push("x?promote=all&strict=true", oneRule(`when: 'visit.country == "CN"', then: deny`)).want(201)
	n.do("PUT", "/v1/platforms/oops?strict=true", `{"en":"Oops","kind":"app","match":["Mobile"]}`).
		problem(409, "for another platform")
}

func TestRollbackAfterAHaltLeavesTheGoodVersion(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.push("x?promote=all", ruleSet("x", "qq")).want(201)
	n.push("x?promote=canary", ruleSet("x", "wechat")).want(201).is(nil, "halted")
	var started *feedpb.Revision
	if err := n.state.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		filter, _, err := state.GetFilter(r, "x")
		started = filter.GetCanary().GetStarted()
		return err
	}); err != nil {
		t.Fatal(err)
	}
	halt := &statepb.HaltCanary{Name: "x", Started: started, Reason: "it denied 90%"}
	operations := []*statepb.Operation{{Operation: &statepb.Operation_HaltCanary{HaltCanary: halt}}}
	if _, err := n.state.Propose(t.Context(), &statepb.Command{Actor: "system", Operations: operations}); err != nil {
		t.Fatal(err)
	}
	n.do("GET", "/v1/filters", "").is("it denied 90%", "filters", 1, "halted", "reason")
	n.push("x?promote=canary&strict=true", ruleSet("x", "wechat")).problem(409, "halted as a canary")
	n.push("x", ruleSet("x", "alipay")).want(201).is(2, "halted", "version")
	first := n.do("POST", "/v1/filters/x/rollback", "").want(200).is(1, "current").is(2, "halted", "version")
	if !strings.Contains(fmt.Sprint(first.get("note")), "had already ended") {
		t.Errorf("the first rollback: %s", first.unescaped())
	}
	n.do("POST", "/v1/filters/x/rollback", "").want(200).is(0, "current").is(nil, "halted")
}

func TestListsOfParts(t *testing.T) {
	t.Parallel()
	n := open(t)
	rules := oneRule(`when: visit.user_agent in lists.agents, then: deny, status: 451`)
	check, err := json.Marshal(
		map[string]any{
			"source": rules,
			"visit":  map[string]string{"user_agent": "Mozilla/5.0 (compatible; GPTBot/1.0)"},
		},
	)
	if err != nil {
		t.Fatal(err)
	}
	n.do("PUT", "/v1/lists/agents?kind=words", "GPTBot\n", "Content-Type", "text/plain").want(200)
	words := n.do("POST", "/v1/filters/x/check", string(check)).is("pass", "verdict", "action")
	if !strings.Contains(fmt.Sprint(words.get("warnings")), "the kind parts") {
		t.Errorf("no hint at parts: %s", words.unescaped())
	}
	n.do("PUT", "/v1/lists/agents?kind=parts", "GPTBot\n", "Content-Type", "text/plain").want(200)
	n.do("POST", "/v1/filters/x/check", string(check)).
		is("deny", "verdict", "action").
		is(451, "verdict", "answer", "status").
		is("[]", "warnings")
	var many []string
	for i := range 4000 {
		many = append(many, fmt.Sprintf(`"crawler-%08d"`, i))
	}
	add := `{"add":[` + strings.Join(many, ",") + `]}`
	n.do("PATCH", "/v1/lists/agents", add).want(200)
	n.do("PATCH", "/v1/lists/agents", add).want(200).is(4001, "entries")
	n.do("PATCH", "/v1/lists/agents", strings.ReplaceAll(add, "crawler", "fetcher")).problem(422, "the limit is 65534")
}

func TestBudgetTryOnALog(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.push("x?promote=all", oneRule(`when: visit.slug == "old", then: deny`)).want(201)
	try := func(log []byte) *answer {
		body, err := json.Marshal(
			map[string]any{"source": oneRule(`when: visit.slug == "new", then: deny`), "log": log},
		)
		if err != nil {
			t.Fatal(err)
		}
		return n.do("POST", "/v1/filters/x/try", string(body))
	}
	for _, slug := range []string{"old", "new", "other"} {
		n.state.AddLink(slug, "https://example.org/")
	}
	var log []byte
	for _, slug := range []string{"old", "new", "new", "other"} {
		log = fmt.Appendf(log, "192.0.2.1 - - [01/Oct/2026:10:00:00 +0000] \"GET /%s HTTP/1.1\" 302 0 \"-\" %q\n", slug, safari)
	}
	try(
		log,
	).want(200).
		is(4, "lines").
		is(3, "changed").
		is("pass→deny", "by_answer", 0, "name").
		is("go.example.com/new", "by_link", 0, "name")
	// A filter for links does not see a path that has none now, whatever the log says.
	n.do("DELETE", "/v1/links/go.example.com/new", "")
	try(log).want(200).is(1, "changed")
	try([]byte("a diary\n")).problem(422, "no line of the log is a request")
	try(make([]byte, 8<<20+1)).problem(413, "suodi filter try")
}
