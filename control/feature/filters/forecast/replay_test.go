package forecast_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/model"
	"suodi/control/feature/filters/vetting"
	"suodi/control/lib/country"
	"suodi/wasm"
	"suodi/wasm/visit"
	"suodi/wasm/visit/samples"
)

func version(tb testing.TB, rules string) (wasm.Binding, *vetting.RuleSet) {
	tb.Helper()
	set, err := vetting.Compile([]byte("name: x\n"+rules), visit.Shipped())
	check(tb, err)
	return wasm.Binding{Name: "x", Module: set.Module.Wasm}, set
}

func replayOf(tb testing.TB, inForce, next string) *forecast.Replay {
	tb.Helper()
	countries, err := country.Open(country.Config{})
	check(tb, err)
	replay := &forecast.Replay{
		Setup:     model.Local(visit.Shipped(), nil, model.Domain{Name: model.AnyHost, TimeZone: "Asia/Shanghai"}),
		Countries: countries, Host: "s.example", KeepsHosts: true, Sites: map[string]bool{"site.example": true},
	}
	replay.InForce, _ = version(tb, inForce)
	replay.New, replay.Rules = version(tb, next)
	return replay
}

func run(t *testing.T, inForce, next string, lines ...string) *forecast.Report {
	t.Helper()
	report, err := replayOf(t, inForce, next).Run(t.Context(), strings.NewReader(strings.Join(lines, "")))
	check(t, err)
	return report
}

func line(clock, path, agent string) string {
	return fmt.Sprintf("192.0.2.1 - - [01/Oct/2026:%s +0000] \"GET %s HTTP/1.1\" 302 0 \"-\" %q\n", clock, path, agent)
}

const (
	nothing = "rules: [{when: 'false', then: deny}]"
	weChat  = "Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) Mobile/15E148 MicroMessenger/8.0.20"
)

func TestChangesByRuleAppAndLink(t *testing.T) {
	t.Parallel()
	report := run(t, "rules: [{when: visit.slug == '微', then: deny}]", `rules:
  - {name: gone, when: visit.slug == '微', then: deny}
  - {name: old, when: 'visit.app_version < "8.0.30"', then: deny, status: 451}
  - {name: night, when: visit.hour == 2 && visit.minute < 30, then: route, to: "https://night.example/{slug}"}
`,
		line("10:00:00", "/%E5%BE%AE", weChat), line("10:00:00", "/a?b", weChat), line("11:00:00", "/a", weChat),
		line("18:29:00", "/b", "curl/8"), line("18:30:00", "/b", "curl/8"))
	got := fmt.Sprint(report.Lines, report.Changed, report.ByAnswer, report.ByApp[0], report.ByLink, report.Lacking)
	if want := "5 3 [{pass→deny 2} {pass→route 1}] {wechat 2} [{s.example/a 2} {s.example/b 1}] []"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	for i, want := range [][3]int{{3, 1, 0}, {4, 2, 2}, {5, 1, 1}} {
		rule := report.Rules[i]
		if [3]int{rule.Line, rule.Decided, rule.Changed} != want || rule.Fuel == nil || *rule.Fuel == 0 {
			t.Errorf("rule %d: %+v", i+1, rule)
		}
	}
	if e := report.Examples; len(e) != 2 || e[0].Line != 2 || e[0].After != "deny 451" ||
		e[1].After != "route https://night.example/b" {
		t.Errorf("examples: %+v", e)
	}
}

func TestLimitsCountByTheLinesOwnTime(t *testing.T) {
	t.Parallel()
	const limited = "rules: [{when: 'true', then: deny, limit: 2/hour}]"
	lines := slices.Repeat([]string{line("10:00:00", "/a", weChat)}, 5)
	lines = append(lines, slices.Repeat([]string{line("11:00:00", "/a", weChat)}, 3)...)
	if report := run(t, nothing, limited, lines...); report.Changed != 4 || report.Rules[0].Decided != 4 {
		t.Errorf("a new limit: %+v", report)
	}
	if report := run(t, limited, limited, lines...); report.Changed != 0 {
		t.Errorf("the same limit changes %d answers", report.Changed)
	}
}

func TestWhatTheLogLacks(t *testing.T) {
	t.Parallel()
	const reads = `rules: [{when: 'visit.country == "CN" || visit.cookie("a") == "b" ||` +
		` visit.host == "c" || inCIDR(visit.ip, "10.0.0.1/32")', then: deny}]`
	own := `{"time":"2026-10-01T10:00:00Z","host":"s.example","path":"/a","network":"192.0.2.0/24","sample":10}`
	for log, want := range map[string]string{
		line("10:00:00", "/a", weChat): "[country host cookie a] 1", own: "[country ip cookie a] 10",
	} {
		report := run(t, nothing, reads, log)
		if got := fmt.Sprint(report.Lacking, report.Visits); got != want {
			t.Errorf("%s: %s", log, got)
		}
	}
}

func TestLogsHaveTheMethodButNoScheme(t *testing.T) {
	t.Parallel()
	const reads = `rules: [{when: 'visit.method == "HEAD" && visit.scheme == "https"', then: deny}]`
	get := line("10:00:00", "/a", weChat)
	report := run(t, nothing, reads, get, strings.Replace(get, "GET", "HEAD", 1))
	if got := fmt.Sprint(report.Changed, report.Lacking); got != "1 [scheme]" {
		t.Error(got)
	}
}

func TestPathsWithoutLinks(t *testing.T) {
	t.Parallel()
	const everybody = "rules: [{when: 'true', then: deny}]"
	const missing = "paths: all\nrules: [{when: link.missing, then: deny}]"
	own := func(path, answer string) string {
		return fmt.Sprintf(`{"time":"2026-10-01T10:00:00Z","path":%q,"answer":%q}`, path, answer)
	}
	combined := func(host, path string, status int) string {
		return host + strings.Replace(line("10:00:00", path, weChat), " 302 ", fmt.Sprintf(" %d ", status), 1)
	}
	for _, c := range []struct {
		log                 string
		ofLinks, ofAllPaths int // how many requests a rule for each refuses
	}{
		{own("/a", "redirected"), 1, 0},
		{own("/a", "not_found"), 0, 1},
		{own("/a", "passed"), 0, 1},
		{own("/a", "paused"), 0, 0},
		{combined("", "/a", 302), 1, 0},
		{combined("", "/a", 200), 1, 0},
		{combined("", "/nolink", 404), 0, 1},
		{combined("", "/", 302), 0, 1},
		{combined("", "/.env", 403), 0, 1},
		{combined("site.example:443 ", "/a", 301), 1, 0},
		{combined("site.example:443 ", "/about", 200), 0, 1},
	} {
		report := run(t, nothing, everybody, c.log)
		if isReached := report.Rules[0].Fuel != nil; report.Changed != c.ofLinks || isReached != (c.ofLinks > 0) {
			t.Errorf("%s: a rule for links: %+v", c.log, report)
		}
		if report := run(t, nothing, missing, c.log); report.Changed != c.ofAllPaths {
			t.Errorf("%s: a rule for paths without a link: %+v", c.log, report)
		}
	}
}

func TestRulesSeeTheHostOfEachLine(t *testing.T) {
	t.Parallel()
	const onlyB = `rules: [{when: 'visit.host == "b.example"', then: deny}]`
	request := line("10:00:00", "/a", weChat)
	report := run(t, nothing, onlyB, request, "B.example:8080 "+request)
	if got := fmt.Sprint(report.ByLink); got != "[{b.example/a 1}]" {
		t.Errorf("the changed requests are %s", got)
	}
}

func BenchmarkReplay(b *testing.B) {
	const rules = `rules:
  - {when: 'visit.platform == "wechat" && visit.app_version < "8.0.30"', then: guide}
  - {when: '"ai-training" in visit.platforms || visit.user_agent.contains("Scrapy")', then: deny}
  - {when: visit.hour < 6 && visit.path.startsWith("/a1"), then: route, to: "https://night.example/{slug}"}
`
	const lines = 200_000
	agents := samples.All()
	for name, format := range map[string]string{
		"combined": "192.0.2.%d - - [01/Oct/2026:20:00:00 +0000] \"GET /a%d?utm_source=mail HTTP/1.1\" 302 0 \"https://r.example/\" %q\n",
		"suodi": `{"time":"2026-10-01T20:00:00.123456789Z","host":"s.example","method":"GET",` +
			`"network":"192.0.%d.0/24","path":"/a%d?utm_source=mail","status":302,"answer":"redirected",` +
			`"location":"https://example.org/","platform":"browser","user_agent":%q,"sample":1}` + "\n",
	} {
		b.Run(name, func(b *testing.B) {
			var log strings.Builder
			for i := range lines {
				fmt.Fprintf(&log, format, i%256, i%5000, agents[i%len(agents)].UserAgent)
			}
			replay := replayOf(b, `rules: [{when: visit.platform == "qq", then: guide}]`, rules)
			for b.Loop() {
				report, err := replay.Run(b.Context(), strings.NewReader(log.String()))
				if err != nil || report.Lines != lines {
					b.Fatal(report, err)
				}
			}
			b.ReportMetric(float64(lines*b.N)/b.Elapsed().Seconds(), "lines/s")
		})
	}
}
