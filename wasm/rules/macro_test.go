package rules_test

import (
	"strings"
	"testing"

	"suodi/wasm/abi"
	"suodi/wasm/rules"
)

// TestShorthands compares macros and values of the query with cel-go's evaluator.
func TestShorthands(t *testing.T) {
	t.Parallel()
	r, runtime := newReference(t), newRuntime(t)
	for _, when := range []string{
		`["/docs/", "/help/"].exists(start, visit.path.startsWith(start))`,
		`["a", "b"].all(part, visit.path.contains(part))`,
		`[1, 2, 3].exists(h, visit.hour == h * 2)`,
		`[].exists(x, x == 1) || [].all(x, x == 1) && visit.path != ""`,
		`["a", "b"].exists(x, ["h", "d"].all(y, visit.path.contains(x + "") || visit.path.contains(y)))`,
		`visit.query.value("a") == "1"`,
		`visit.query.value("ref") in ["mail", "", "1=2"]`,
		`visit.query.value("b").startsWith("x") || size(visit.query.value("long-name")) == 3`,
		`visit.time >= timestamp("2026-12-24T18:00:00+08:00")`,
	} {
		when = strings.Replace(when, `x + ""`, "x", 1)
		program := r.program(t, when)
		_, m := compile(t, "name: x\nrules:\n  - when: "+when+"\n    then: deny\n")
		g, _ := start(t, runtime, m)
		for _, path := range []string{"", "/docs/a", "/help", "/help/b"} {
			for _, query := range []string{"", "a", "a=", "a=1", "aa=1&a=1", "a=1&a=2", "b=xy&ref=mail", "ref=1=2", "&&ref=x&long-name=abc", "xref=a&b=", "long-name=abcd"} {
				v := &abi.Visit{Facts: abi.AllFacts, Path: []byte(path), Query: []byte(query), Hour: 4, Time: 1_798_106_400 - int64(len(query))%2}
				want, _ := r.holds(program, v, nil)
				if got := g.run(t, v); (got.Action() == abi.Deny) != want || got.Erred() {
					t.Errorf("%s: path %q, query %q: got %s, want %t", when, path, query, got.Action(), want)
				}
			}
		}
	}
}

// TestWarnings: conditions that never or always hold compile, with a warning and its
// place.
func TestWarnings(t *testing.T) {
	t.Parallel()
	for when, want := range map[string]string{
		`visit.hour == 24`:                                         "0 to 23",
		`24 == visit.hour`:                                         "0 to 23",
		`visit.hour > 23 || visit.slug == "a"`:                     "0 to 23",
		`visit.hour in [22, 23, 24]`:                               "0 to 23",
		`hour(visit.time, "Asia/Tokyo") == 24`:                     "0 to 23",
		`visit.weekday == 0`:                                       "Sunday is 7",
		`visit.hour >= 22 && visit.hour < 6`:                       "||",
		`visit.weekday == 6 && visit.weekday == 7`:                 "||",
		`visit.country == "CN" && visit.country == "HK"`:           "||",
		`visit.country in ["FR", "UK"]`:                            "GB",
		`visit.platform == "ios"`:                                  "visit.os",
		`visit.platform == "mobile"`:                               "visit.device",
		`visit.path == "docs"`:                                     "slash",
		`visit.path.startsWith("docs/")`:                           "slash",
		`visit.host == "Go.example.org"`:                           "lower-case letters",
		`visit.query.startsWith("?a=")`:                            "question mark",
		`visit.os == "wechat"`:                                     "visit.platforms",
		`visit.weekday in [1-5]`:                                   "range",
		`visit.date == 20260230`:                                   "that date does not exist",
		`visit.date > 2026-12-24`:                                  "20261224",
		`visit.time > 1700000000000`:                               "seconds",
		`visit.hash % 100 >= 100`:                                  "0 to 99",
		`visit.hash < 0`:                                           "negative",
		`visit.device == "mobile" && visit.device == "tablet"`:     "||",
		`"ios" in visit.platforms && "android" in visit.platforms`: "||",
		`visit.host.lowerAscii() == "Example.com"`:                 "lower-case letters",
		`visit.browser == "chrome"`:                                `"Chrome"`,
		`visit.language == "english"`:                              `"en"`,
		`visit.requested_with == "wechat"`:                         "com.tencent.mm",
		`visit.referrer == "example.com"`:                          "https://",
		`visit.referrer.contains("example.com")`:                   `visit.referrer_host == "example.com"`,
		`visit.referrer.endsWith(".example.com")`:                  `visit.referrer_host == "example.com"`,
		`visit.platform == "bot"`:                                  `"bot" in visit.platforms`,
		`visit.language == "zh"`:                                   "startsWith",
		`visit.browser == "Norrskimmer"`:                           "no browser",
		`visit.date >= 20261301`:                                   "that date does not exist",

		`visit.country != "CN" || visit.country != "HK"`:                  "&&",
		`visit.os == "ios" && (visit.weekday != 6 || visit.weekday != 7)`: "&&",
		`visit.hour < 20 || 8 < visit.hour`:                               "&&",
		`!("wechat" in visit.platforms) || !("qq" in visit.platforms)`:    "&&",
		`visit.slug != "a" || visit.hour == 3 || visit.slug != "b"`:       "&&",
		`visit.hour >= 0`:                        "every visit",
		`0 <= visit.hour && visit.hour <= 23`:    "every visit",
		`visit.slug == "a" || visit.weekday < 8`: "every visit",

		`true`:                              "every visit",
		`visit.hour >= 0 && visit.hour < 6`: "",
		`visit.country != "CN" && visit.country != "HK"`:                                 "ZZ",
		`!(visit.country in ["CN"])`:                                                     "ZZ",
		`visit.country != "CN" && visit.country != "ZZ"`:                                 "",
		`visit.language != "ja-JP" || visit.slug != "a"`:                                 "",
		`visit.hour < 8 || visit.hour > 20 || visit.hour == 12`:                          "",
		`"ios" in visit.platforms && "wechat" in visit.platforms`:                        "",
		`visit.hash % 100 < 100 && visit.time <= timestamp("2026-12-24T18:00:00+08:00")`: "",
		`visit.date == 20280229 && visit.language == "zh-Hans-CN"`:                       "",
		`visit.hour >= 22 || visit.hour < 6`:                                             "",
		`visit.hour >= 9 && visit.hour <= 9`:                                             "",
		`visit.hour in [0, 23] && visit.weekday == 7`:                                    "",
		`!(visit.hour < 8) && visit.hour < 20`:                                           "",
		`visit.country in ["XK", "GB"] && visit.country == "GB"`:                         "",
		`visit.hour == 3 && visit.weekday == 3 || visit.hour == 4`:                       "",
		`visit.platform == "wechat" && visit.os == "ios"`:                                "",
	} {
		rs, err := rules.Parse([]byte("name: x\nrules:\n  - when: " + when + "\n    then: deny\n"))
		if err != nil {
			t.Fatal(err)
		}
		m, err := rules.Compile(rs, shipped)
		switch {
		case err != nil:
			t.Errorf("%s: %v", when, err)
		case want == "" && len(m.Warnings) > 0, want != "" && (len(m.Warnings) != 1 || !strings.Contains(m.Warnings[0].Message, want) || m.Warnings[0].Line != 3):
			t.Errorf("%s: want one warning with %q, got %v", when, want, m.Warnings)
		}
	}
}

// TestHints: errors about syntax of other languages say what to write instead.
func TestHints(t *testing.T) {
	t.Parallel()
	for when, want := range map[string]string{
		`visit.country == "CN" and visit.hour > 8`:  `write && for "and"`,
		`visit.slug == "a and b" or visit.hour > 8`: `write || for "or"`,
		`not visit.bot`:                          `write ! for "not"`,
		`visit.country = "CN"`:                   "write == for =",
		`visit.country <> "CN"`:                  "write != for <>",
		`visit.country == “CN”`:                  `write " for “`,
		`visit.headers["Referer"].contains("a")`: "visit.referrer",
		`visit.query["a"] == "b"`:                `visit.query.value("name")`,
		`visit.user_agent.indexOf("a") > 0`:      "contains",
		`uint(visit.query) > 3`:                  "write int",
		`visit.ip == "192.0.2.7"`:                `inCIDR(visit.ip, "192.0.2.7")`,
		`visit.ip.startsWith("10.")`:             "inCIDR",
		`visit.host + visit.path == "a/b"`:       "&&",
		`visit.time > timestamp("2026-12-24")`:   "2026-12-24T18:00:00+08:00",
		`visit.platforms.exists(p, p == "ios")`:  "intersects",
		`visit.country == CN`:                    `"CN"`,
		`request.path == "/a"`:                   "visit.path",
		`visit.query.ref == "a"`:                 `visit.query.value("ref")`,
		`visit.query.get("ref") == "a"`:          "visit.query.value",
		`visit.utm_source == "a"`:                `visit.query.value("utm_source")`,
		`visit.wechat`:                           `"wechat" in visit.platforms`,
		`visit.platforms.wechat`:                 `"wechat" in visit.platforms`,
		`visit.tablet`:                           `visit.device == "tablet"`,
		`visit.slug.length > 3`:                  "size(visit.slug)",
		`visit.date.month == 12`:                 "visit.date / 100 % 100",
		`visit.slug[0] == "a"`:                   "startsWith",
		`visit.slug.startsWith(["a", "b"])`:      "exists",
		`["a", "b"].contains(visit.slug)`:        "use in",
		`["a", "b"].any(x, x == visit.slug)`:     "write exists",
		`visit.country in "CN,HK"`:               "[",
		`visit.ip.inCIDR("10.0.0.0/8")`:          "inCIDR(visit.ip",
		`visit.weekday == "monday"`:              "Monday is 1",
		`visit.weekday in ["sat", "sun"]`:        "Sunday is 7",
		`visit.hour == "8"`:                      "quotation marks",
		`visit.bot == "true"`:                    "quotation marks",
		`visit.referrer == null`:                 `== ""`,
		`random() < 50`:                          "visit.hash % 100",
		`visit.hour >= 22:00`:                    "whole numbers",
		`visit.hour in 8..20`:                    "<= 20",
		`if visit.bot`:                           "a ? b : c",
		`visit.slug.matches("^\d+$")`:            "twice",
		`visit.country in ("CN", "HK")`:          "[ ]",
		`8 <= visit.hour < 20`:                   "&&",
		`visit.path like "/a%"`:                  "matches",
		`contains(visit.path, "a")`:              "visit.path.contains",
		`visit.time > "2026-12-24"`:              "timestamp",
		`visit.date == "2026-12-24"`:             "20261224",
		`visit.platforms == "wechat"`:            `"wechat" in visit.platforms`,
		`visit.platforms.contains("wechat")`:     `"wechat" in visit.platforms`,
		`visit.platforms == ["wechat", "qq"]`:    "intersects",
		`visit.platform == "weixin"`:             `did you mean "wechat"`,
	} {
		rs, err := rules.Parse([]byte("name: x\nrules:\n  - when: " + when + "\n    then: deny\n"))
		if err == nil {
			_, err = rules.Compile(rs, shipped)
		}
		if found := rules.Errors(err); len(found) != 1 || !strings.Contains(found[0].Message, want) {
			t.Errorf("%s: want %q, got %v", when, want, err)
		}
	}
}
