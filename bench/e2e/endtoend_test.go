package e2e_test

import (
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"suodi/bench"
	"suodi/wasm/visit/samples"
)

// TestClusterEndToEnd creates links through the API of a running control plane and visits them at a
// running edge.
func TestClusterEndToEnd(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	for name, test := range map[string]func(*testing.T, *cluster){
		"destinations": testDestinations,
		"promises":     testPromises,
		"agents":       testAgents,
		"crawlers":     testCrawlers,
		"platform":     testNewPlatform,
		"states":       testStates,
		"not found":    testNotFound,
		"statuses":     testStatuses,
		"head":         testHead,
		"pages":        testPages,
		"bad input":    testBadInput,
		"connections":  testConnections,
		"smoke":        testSmoke,
		"load":         testLoad,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			part := *c
			part.t = t
			test(t, &part)
		})
	}
}

// testDestinations creates a link for every URL of the corpus and checks its Location byte for byte.
func testDestinations(t *testing.T, c *cluster) {
	data, err := os.ReadFile("testdata/destinations.tsv")
	must(t, err)
	v := c.visitor(t)
	count, long := 0, 0
	for line := range strings.Lines(string(data)) {
		parts := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if len(parts) != 3 {
			t.Fatalf("line %d has %d fields", count+1, len(parts))
		}
		name, typed, canonical := parts[0], parts[1], parts[2]
		m := c.link(fields{"url": typed, "title": name})
		if m.URL != canonical {
			t.Errorf("%s: stored as\n%s, want\n%s", name, m.URL, canonical)
		}
		answer := v.browse(m.request(t))
		if answer.Status != http.StatusFound || answer.Location != canonical {
			t.Errorf("%s: visit of %s answers %d to\n%s, want\n%s", name, m.ShortURL, answer.Status, answer.Location, canonical)
		}
		count++
		if len(canonical) >= 2000 {
			long++
		}
	}
	if count < 40 || long < 3 {
		t.Errorf("the corpus has %d addresses, %d of them long", count, long)
	}
}

// testPromises checks the behaviour that the manual describes, for several user agents.
func testPromises(t *testing.T, c *cluster) {
	v := c.visitor(t)
	ios := c.link(fields{"allow": []string{"ios"}}).request(t)
	wechat := c.link(fields{"guard": []string{"wechat"}}).request(t)
	agents := map[string]string{}
	for _, a := range samples.All() {
		agents[a.Name] = a.UserAgent
	}
	for _, p := range []struct {
		path, agent string
		want        int
	}{
		{ios, "wechat-ios", 302},
		{ios, "safari-ipad", 302},
		{ios, "chrome-android", 403},
		{ios, "wechat-android", 403},
		{ios, "googlebot", 403},
		{wechat, "wechat-android", 200},
		{wechat, "wechat-ios", 200},
		{wechat, "wechat-windows", 200},
		{wechat, "wechat-mac", 200},
		{wechat, "wechat-harmonyos", 200},
		{wechat, "wechat-ios-miniprogram", 200},
		{wechat, "wechat-android-x5", 200},
		{wechat, "wecom-ios", 302},
		{wechat, "qqbrowser-android", 302},
		{wechat, "safari-iphone", 302},
		{wechat, "baiduspider-mobile", 302},
	} {
		if agents[p.agent] == "" {
			t.Fatalf("there is no sample %s", p.agent)
		}
		if a := v.get(p.path, agents[p.agent], "zh-CN"); a.Status != p.want {
			t.Errorf("%s on %s: %d, want %d", p.agent, p.path, a.Status, p.want)
		}
	}
	// A visit without a user agent does not count as an app.
	raw := "GET " + wechat + " HTTP/1.1\r\nHost: " + domain + "\r\nConnection: close\r\n"
	if said := talk(t, c, raw+"\r\n"); !strings.HasPrefix(said, "HTTP/1.1 302 ") {
		t.Errorf("without any user agent: %.100q", said)
	}
}

// sets are an allow and a guard set, and the link that has them.
type sets struct{ allow, guard []string }

// want returns the answer that the sets imply for a visitor with some platforms. It applies the rules
// independently of the edge, to the platforms that the samples are labelled with.
func (s sets) want(platforms []string) string {
	has := func(id string) bool { return slices.Contains(platforms, id) }
	switch {
	case len(s.allow) > 0 && !slices.ContainsFunc(s.allow, has):
		return "refuse"
	case slices.ContainsFunc(s.guard, has):
		return "guide"
	}
	return "redirect"
}

// agentSets are the sets of the links that every sample visits.
var agentSets = []sets{
	{},
	{allow: []string{"ios"}},
	{allow: []string{"wechat", "alipay", "browser"}},
	{allow: []string{"desktop", "tablet"}},
	{allow: []string{"bot"}},
	{guard: []string{"wechat"}},
	{guard: []string{"wechat", "qq"}},
	{guard: []string{"android"}},
	{guard: []string{"miniprogram", "webview", "googlebot", "harmonyos"}},
	{allow: []string{"ios"}, guard: []string{"wechat", "qq"}},
	{allow: []string{"mobile", "wecom"}, guard: []string{"douyin", "weibo", "macos"}},
}

// testAgents visits links with different sets with every sample.
func testAgents(t *testing.T, c *cluster) {
	agents := samples.All()
	if len(agents) < 60 {
		t.Fatalf("there are %d samples", len(agents))
	}
	v := c.visitor(t)
	seen := map[string]int{}
	for _, s := range agentSets {
		m := c.link(fields{"allow": s.allow, "guard": s.guard})
		for i, agent := range agents {
			language := []string{"en", "zh-CN,zh;q=0.9,en;q=0.8"}[i%2]
			want := s.want(agent.Platforms)
			seen[want]++
			answer := v.get(m.request(t), agent.UserAgent, language)
			if wrong := checkAnswer(answer, want, agent, m, language); wrong != "" {
				t.Errorf("%s (%s) on allow %v guard %v, want %s: %s", agent.Name, agent.Platforms, s.allow, s.guard, want, wrong)
			}
		}
	}
	if len(seen) != 3 {
		t.Errorf("only these answers occurred: %v", seen)
	}
}

// checkAnswer describes a fault of a sample's answer; "" for none.
func checkAnswer(a *bench.Answer, want string, agent samples.Agent, m made, language string) string {
	chinese := strings.HasPrefix(language, "zh")
	pick := func(zh, en string) string {
		if chinese {
			return zh
		}
		return en
	}
	if want == "redirect" {
		switch {
		case a.Status != http.StatusFound || a.Location != target:
			return fmt.Sprintf("%d to %q", a.Status, a.Location)
		case a.Body != "" || a.Header.Get("Cache-Control") != "no-store":
			return fmt.Sprintf("body %q, Cache-Control %q", a.Body, a.Header.Get("Cache-Control"))
		}
		return ""
	}
	status, heading, reason := http.StatusForbidden, pick("这个链接在这里打不开", "This link cannot be opened here"),
		pick("可以这样打开：", "It opens in: ")
	if want == "guide" {
		status, heading, reason = http.StatusOK, pick("请在浏览器中打开", "Open this in a browser"), pick("复制链接", "Copy link")
		if isBrowser(agent.Platforms) {
			heading = pick("请换一个浏览器打开", "Open this in another browser")
		}
		if !strings.Contains(a.Body, m.ShortURL) {
			return "the guide does not show the link: " + a.Body
		}
	}
	if a.Status != status || a.Location != "" {
		return fmt.Sprintf("%d to %q, want %d", a.Status, a.Location, status)
	}
	for _, part := range []string{
		`<html lang="` + pick("zh-CN", "en") + `">`, "<title>" + heading + "</title>", "<h1>" + heading + "</h1>", reason,
	} {
		if !strings.Contains(a.Body, part) {
			return fmt.Sprintf("the page lacks %q: %s", part, a.Body)
		}
	}
	return checkPage(a)
}

// isBrowser reports whether a visitor uses a browser.
func isBrowser(platforms []string) bool {
	return slices.ContainsFunc([]string{"browser", "baidu", "quark", "uc", "qqbrowser"}, func(id string) bool {
		return slices.Contains(platforms, id)
	})
}

// testCrawlers checks that a crawler gets exactly the same answer as a person with the same app, system
// and kind of device.
func testCrawlers(t *testing.T, c *cluster) {
	v := c.visitor(t)
	kinds := func(agent samples.Agent) string { // without the crawler's own platforms
		var rest []string
		for _, id := range agent.Platforms {
			if slices.Contains([]string{"browser", "android", "ios", "mobile", "tablet", "desktop", "macos", "linux", "windows", "otheros"}, id) {
				rest = append(rest, id)
			}
		}
		if ua := agent.UserAgent; strings.Contains(ua, " Version/") && strings.Contains(ua, " Safari/") && !strings.Contains(ua, "Chrome/") {
			rest = append(rest, "Safari") // whose refusal page also explains how an iPad gets in
		}
		return strings.Join(rest, ",")
	}
	people := map[string]samples.Agent{}
	for _, agent := range samples.All() {
		if agent.Platform == "browser" {
			people[kinds(agent)] = agent
		}
	}
	compared := 0
	for _, s := range []sets{{}, {allow: []string{"ios"}}, {guard: []string{"android", "windows", "macos", "linux", "otheros"}}} {
		m := c.link(fields{"allow": s.allow, "guard": s.guard})
		for _, crawler := range samples.All() {
			person, found := people[kinds(crawler)]
			if !found || !slices.Contains(crawler.Platforms, "bot") || slices.Contains(crawler.Platforms, "whatsapp") {
				continue
			}
			got := v.get(m.request(t), crawler.UserAgent, "zh")
			want := v.get(m.request(t), person.UserAgent, "zh")
			if got.Status != want.Status || got.Location != want.Location || got.Body != want.Body {
				t.Errorf("allow %v guard %v: %s gets %d %s %q, but %s gets %d %s %q", s.allow, s.guard,
					crawler.Name, got.Status, got.Location, got.Body, person.Name, want.Status, want.Location, want.Body)
			}
			compared++
		}
	}
	if compared < 30 {
		t.Errorf("only %d visits of crawlers were compared", compared)
	}
}

// testNewPlatform adds an app to the catalog and checks that a running edge knows it immediately.
func testNewPlatform(t *testing.T, c *cluster) {
	v := c.visitor(t)
	agent := browser + " TianyanReader/3.1"
	entry := fields{"zh": "天眼阅读", "en": "Tianyan Reader", "kind": "app", "order": 5, "match": []string{"TianyanReader/"}}
	r := c.call(http.MethodPost, "/v1/links", fields{"url": target, "guard": []string{"tianyan"}}, nil)
	if r.status != http.StatusUnprocessableEntity || !strings.Contains(r.body, "tianyan") {
		t.Errorf("a link with an unknown platform is answered %d %s", r.status, r.body)
	}
	var added struct{ Number int }
	c.want(http.StatusOK, c.call(http.MethodPut, "/v1/platforms/tianyan?wait=edges", entry, &added))
	if added.Number < 128 {
		t.Errorf("the platform got number %d, which the shipped catalog uses", added.Number)
	}
	m := c.link(fields{"guard": []string{"tianyan"}})
	if a := v.get(m.request(t), agent, "zh"); a.Status != http.StatusOK || !strings.Contains(a.Body, "天眼阅读") {
		t.Errorf("the new app is answered %d %s", a.Status, a.Body)
	}
	if a := v.browse(m.request(t)); a.Status != http.StatusFound {
		t.Errorf("a browser is answered %d", a.Status)
	}
	entry["match"] = []string{"SomethingElse/"}
	c.want(http.StatusOK, c.call(http.MethodPut, "/v1/platforms/tianyan?wait=edges", entry, nil))
	if a := v.get(m.request(t), agent, "zh"); a.Status != http.StatusFound {
		t.Errorf("after the entry has changed, the app is answered %d", a.Status)
	}
}
