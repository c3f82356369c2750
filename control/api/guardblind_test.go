package api_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"suodi/wasm/abi"
)

// behindBalancer returns a node whose visitors come from two networks, as their edge records them: three quarters
// from 10.0.0.0/24.
func behindBalancer(t *testing.T, people int) *node {
	t.Helper()
	return visitedBy(t, people, func(i int, v *abi.Visit) {
		v.IP = netip.MustParseAddr("10.0.0.0").As16()
		if i%4 == 0 {
			v.IP = netip.MustParseAddr("2001:db8::").As16()
		}
		v.Host, v.Slug, v.Path = []byte("go.example.com"), []byte("a"), []byte("/a")
		v.Query, v.Referrer = []byte("from=mail"), []byte("https://mail.example/")
		v.Language, v.Country = []byte("zh-CN"), [2]byte{'C', 'N'}
	})
}

func denying(condition string) string { return oneRule("when: '" + condition + "', then: deny") }

func TestTiredAdminIsAsked(t *testing.T) {
	t.Parallel()
	const (
		all     = "200 of the last 200"
		assumed = "those that browsers usually send"
	)
	otherHour := (time.Now().UTC().Hour() + 12) % 24
	limitedThen := oneRule(fmt.Sprintf(`when: visit.hour == %d, then: deny, limit: 10/hour`, otherHour))
	for _, c := range []struct {
		rules, says string
		// stopsScripts says that it is refused even without strict.
		stopsScripts bool
	}{
		{denying(`visit.header("Accept") != ""`), assumed, false},
		{denying(`visit.header("sec-fetch-mode") == "navigate"`), assumed, false},
		{denying(`visit.header("Accept-Encoding").contains("gzip")`), assumed, false},
		{denying(`visit.header("Via") != ""`), "if a proxy in front", false},
		{denying(`visit.header("Sec-Fetch-Mode") == ""`), "if they come over HTTP", false},
		{denying(`visit.header("Priority") == ""`), all, true},
		{denying(`visit.header("X-Key") != "a"`), all, true},
		{denying(`visit.header("Sec-CH-UA") == ""`), all, true},
		{denying(`visit.cookie("member") == ""`), all, true},
		{denying(`inCIDR(visit.ip, "10.0.0.7/32")`), "may refuse up to 150 of 200", false},
		{denying(`inCIDR(visit.ip, ["192.0.2.1", "10.0.0.128/25"])`), "may refuse up to 150 of 200", false},
		{denying(`inCIDR(visit.ip, "2001:db8:0:5::/64")`), "may refuse up to 50 of 200", false},
		{denying(`!inCIDR(visit.ip, ["10.0.0.0/30", "2001:db8::/32"])`), "may refuse up to 150 of 200", false},
		{denying(fmt.Sprintf(`inCIDR(visit.ip, "10.0.0.7") && visit.hour == %d`, otherHour)), "happens at", false},
		{oneRule(`when: "true", then: deny, limit: 100/hour, by: address`), "if they share an address", false},
		{limitedThen, "once a limit", false},
		{denying(`visit.query != ""`), all, true},
		{denying(`visit.referrer != ""`), all, true},
		{denying(`visit.path.startsWith("/")`), all, true},
		{denying(`!visit.language.startsWith("en")`), all, true},
		{denying(`visit.hash % 100 >= 0`), all, true},
		{oneRule(`when: "true", then: route, to: "https://other.example/"`), all, true},
	} {
		t.Run(c.rules, func(t *testing.T) {
			t.Parallel()
			n := behindBalancer(t, 200)
			n.push("x?promote=all&strict=true", c.rules).problem(409, c.says)
			made := n.push("x?promote=all", c.rules)
			if c.stopsScripts {
				made.problem(409, c.says)
				made = n.push("x?promote=canary&percent=99", c.rules)
				c.says = "visits by people"
			}
			if warnings := fmt.Sprint(made.want(201).get("warnings")); !strings.Contains(warnings, c.says) {
				t.Errorf("warnings: %s", made.unescaped())
			}
			if events := n.riskEvents(); len(events) != 1 {
				t.Errorf("events: %q", events)
			}
		})
	}
}

func TestBudgetRulesAgainstProgramsAndStrangersPass(t *testing.T) {
	t.Parallel()
	for _, n := range []*node{open(t), behindBalancer(t, 200)} {
		for _, condition := range []string{
			`visit.header("Accept") == ""`,
			`visit.header("X-Debug") != ""`,
			`visit.cookie("banned") != ""`,
			`inCIDR(visit.ip, "10.0.1.7")`,
		} {
			n.push("x?promote=all&strict=true", denying(condition)).want(201)
		}
	}
}

func TestBudgetGuardSeesSingleAddressesOnLists(t *testing.T) {
	t.Parallel()
	n := behindBalancer(t, 200)
	n.do("PUT", "/v1/lists/bad", "10.0.0.9\n", "Content-Type", "text/plain").want(200)
	n.push("x?promote=all&strict=true", denying(`visit.ip in lists.bad`)).problem(409, "may refuse up to 150")
	n.push("x?promote=all&confirm=x", denying(`visit.ip in lists.bad`)).want(201)
	n.do("PATCH", "/v1/lists/bad?strict=true", `{"add":["192.0.2.1"]}`).want(200)
	// Its neighbour on the list does not hide the balancer's address.
	n.do("PATCH", "/v1/lists/bad?strict=true", `{"add":["10.0.0.7"]}`).problem(409, "may refuse up to 150")
	n.do("PATCH", "/v1/lists/bad?strict=true", `{"add":["2001:db8::1"]}`).problem(409, "may refuse up to 50")
	n.push("x?promote=all&confirm=x", denying(`!(visit.ip in lists.bad)`)).want(201)
	n.do("PATCH", "/v1/lists/bad?strict=true", `{"add":["10.0.0.7"]}`).want(200)
	n.do("PATCH", "/v1/lists/bad?strict=true", `{"remove":["10.0.0.7"]}`).problem(409, "may refuse up to 150")
}

func TestBudgetGuardJudgesFewVisitsToo(t *testing.T) {
	t.Parallel()
	n := behindBalancer(t, 40)
	for condition, says := range map[string]string{
		`inCIDR(visit.ip, "10.0.0.7")`: "may refuse up to 30 of 40",
		`visit.country == "CN"`:        "refuse 40 of 40",
		`visit.referrer != ""`:         "refuse 40 of 40",
		`visit.header("Accept") != ""`: "made up from known browsers",
	} {
		n.push("x?promote=all&strict=true", denying(condition)).problem(409, says)
	}
	n.push("x?promote=all&strict=true", denying(`inCIDR(visit.ip, "2001:db8::1")`)).want(201)
}

func TestGuardKnowsQuietDomains(t *testing.T) {
	t.Parallel()
	n := behindBalancer(t, 200)
	n.do("PUT", "/v1/lists/bad", "192.0.2.1\n", "Content-Type", "text/plain").want(200)
	n.push("x?promote=all&chain=no", denying(`visit.ip in lists.bad`)).want(201)
	n.do("PUT", "/v1/domains/quiet.example?strict=true", `{"filters":[{"name":"x"}]}`).want(200)
	n.do("PATCH", "/v1/lists/bad?strict=true", `{"add":["0.0.0.0/0"]}`).problem(409, "the domain quiet.example")
	n.push("x?promote=all&strict=true", denying(`visit.host != "go.example.com"`)).
		problem(409, "the domain quiet.example")
}

func TestBudgetGuardFindsDomainAmongMany(t *testing.T) {
	t.Parallel()
	n := behindBalancer(t, 200)
	for _, filter := range []string{"x", "y"} {
		rules := strings.Replace(denying(`visit.slug == "b"`), "name: x", "name: "+filter, 1)
		n.push(filter+"?promote=all&chain=no", rules).want(201)
	}
	for i := range 20 {
		n.do("PUT", fmt.Sprintf("/v1/domains/d%d.example?confirm=d%[1]d.example", i), `{"filters":[{"name":"y"}]}`).want(200)
	}
	n.do("PUT", "/v1/domains/last.example", `{"filters":[{"name":"x"}]}`).want(200)
	n.push("x?promote=canary&percent=99&strict=true", denying("true")).problem(409, "the domain last.example")
}

func TestBudgetGuardSeesTimeZones(t *testing.T) {
	t.Parallel()
	n := behindBalancer(t, 200)
	const domain, moved = "/v1/domains/go.example.com?strict=true", `{"default":true,"time_zone":"Pacific/Auckland"}`
	n.do("PUT", domain, `{"default":true,"time_zone":"Europe/Berlin"}`).want(200)
	n.push("x?promote=all&confirm=x", denying(`visit.hour < 6`)).want(201)
	n.do("PUT", domain, moved).problem(409, "would refuse")
	n.do("PUT", domain+"&confirm=go.example.com", moved).want(200)
}

func TestBudgetForecastSaysWhatItCannotSee(t *testing.T) {
	t.Parallel()
	n := behindBalancer(t, 200)
	n.push("x", denying(`visit.header("Accept") != ""`)).want(201).is(200, "forecast", "changed")
	n.do("POST", "/v1/filters/x?promote=all", denying(`visit.cookie("member") == ""`),
		"Content-Type", "application/yaml", "Accept-Language", "zh-CN").problem(409, "不记录请求头")
	n.push("x", denying(`visit.slug == "b"`)).want(201).is(nil, "forecast", "note")
	for _, c := range []struct{ rules, english, chinese string }{
		{denying(`visit.header("Accept") == ""`), "do not record headers", "不记录请求头"},
		{denying(`visit.cookie("session") != ""`), "how many visitors send cookie session", "多少访客会发送"},
		{denying(`inCIDR(visit.ip, "10.0.0.7")`), "only the network of an address", "所在的网段"},
		{oneRule(`when: "true", then: deny, limit: 9/hour`), "limits are taken as not reached", "限额没有用完"},
	} {
		for language, says := range map[string]string{"en": c.english, "zh-CN": c.chinese} {
			pushed := n.do("POST", "/v1/filters/x", c.rules,
				"Content-Type", "application/yaml", "Accept-Language", language)
			note := fmt.Sprint(pushed.want(201).is(0, "forecast", "changed").get("forecast", "note"))
			if !strings.Contains(note, says) {
				t.Errorf("%s: the note is %q", c.rules, note)
			}
		}
	}
}
