package rules_test

import (
	"strings"
	"testing"

	"suodi/wasm/abi"
	"suodi/wasm/rules"
)

func TestVersionsNumbersAndShares(t *testing.T) {
	t.Parallel()
	for when, texts := range map[string]struct{ yes, no string }{
		`visit.app_version < "8.0.30"`: {
			"8.0.9 8.0.29.2400 7.10 8", "8.0.30 8.0.30.1 8.1 10.0 - x",
		},
		`visit.app_version >= "8.0.30"`:                            {"8.0.30 8.0.100 10.0", "8.0.9 8 -"},
		`"15" <= visit.app_version && visit.app_version <= "16.3"`: {"15 15.0.1 16.3 16.3.1", "14.9 16.4 16.10 -"},
		`visit.app_version > "16"`:                                 {"17 17.0", "16 16.9 -"},
		`visit.app_version in ["8.0", "9"]`:                        {"8 8.0.49 9.1", "8.1 80 -"},
		`visit.app_version == ""`:                                  {"-", "0 8"},
		`int(visit.slug) < 10`: {
			"9 -3 +7 007", "10 - x 1x 1.5 + 1234567890123456789",
		},
		`hash(visit.slug) % 100 < 99`: {"a visitor-8", "-"},
		// A visitor's share must never change.
		`hash(visit.slug.lowerAscii()) == 7064799365099150922`: {"abc ABC", "abd"},
	} {
		_, m := compile(t, oneRule(when))
		g, _ := start(t, newRuntime(t), m)
		for want, all := range map[bool]string{true: texts.yes, false: texts.no} {
			for text := range strings.FieldsSeq(all) {
				if text == "-" {
					text = ""
				}
				v := &abi.Visit{Facts: abi.KnownFacts, AppVersion: []byte(text), Slug: []byte(text)}
				if got := g.run(t, v).Action() == abi.Deny; got != want {
					t.Errorf("%s is %t for %q", when, got, text)
				}
			}
		}
	}
}

func TestSharesAreEven(t *testing.T) {
	t.Parallel()
	_, m := compile(t, oneRule(`hash(visit.slug) % 100 < 10`))
	g, _ := start(t, newRuntime(t), m)
	within := 0
	for n := range 10_000 {
		id := []byte{'u', '0' + byte(n/1000), '0' + byte(n/100%10), '0' + byte(n/10%10), '0' + byte(n%10)}
		if g.run(t, &abi.Visit{Facts: abi.KnownFacts, Slug: id}).Action() == abi.Deny {
			within++
		}
	}
	if within < 900 || within > 1100 {
		t.Errorf("%d of 10,000 ids are in a tenth", within)
	}
}

// remarks returns the errors of a rule set, or else its warnings.
func remarks(source string) (found []*rules.Error, compiles bool) {
	rs, err := rules.Parse([]byte(source))
	if err != nil {
		return rules.Errors(rules.Mistakes([]byte(source), shipped)), false
	}
	m, err := rules.Compile(rs, shipped)
	if err != nil {
		return rules.Errors(err), false
	}
	return m.Warnings, true
}

func TestSlipsAreNamed(t *testing.T) {
	t.Parallel()
	for rule, want := range map[string]string{
		`{when: 'visit.slug.matches("^p(.*)")', then: route, to: "https://a.example/$1"}`:     "write {1}",
		`{when: 'true', then: route, to: "https://a.example/x$request_uri"}`:                  "/{path}?{query}",
		`{when: 'visit.browser == "Chrome"', then: deny}`:                                     "browser_family",
		`{when: 'visit.browser in ["Chrome", "Chrome Mobile"]', then: deny}`:                  "",
		`{when: 'visit.browser_family == "Chrome Mobile"', then: deny}`:                       `the name is "Chrome"`,
		`{when: 'true', then: deny, limit: 100/hour}`:                                         "by: address",
		`{when: 'true', then: deny, limit: 100/hour, by: all}`:                                "",
		`{when: 'visit.time >= timestamp("2027-01-01T00:00:00Z")', then: deny}`:               "for ever",
		`{when: 'visit.bot || visit.date > 20270101', then: deny}`:                            "for ever",
		`{when: 'visit.date > 20270101 && visit.date < 20270103', then: deny}`:                "",
		`{when: 'visit.date > 20270101', then: deny, status: 410}`:                            "",
		`{when: 'visit.date < 20270230', then: deny}`:                                         "does not exist",
		`{when: 'visit.language in ["fr"]', then: deny}`:                                      `startsWith("fr")`,
		`{when: 'visit.language in ["fr", "fr-FR"]', then: deny}`:                             "",
		`{when: 'visit.referrer.startsWith("https://www.rival.example")', then: deny}`:        `== "rival.example"`,
		`{when: 'visit.referrer_host in ["a.example", "www.b.example"]', then: deny}`:         `write "b.example"`,
		`{when: 'visit.referrer.startsWith("android-app://")', then: deny}`:                   "",
		`{when: 'visit.path.startsWith("/p/")', then: deny}`:                                  "paths: all",
		`{when: 'true', then: pass, headers: {X-A: b}}, {when: visit.bot, then: deny}`:        "no visit gets here",
		`{when: '"googlebot" in visit.platforms', then: pass}, {when: visit.bot, then: deny}`: "",
	} {
		found, compiles := remarks("name: x\nrules: [" + rule + "]")
		isRight := want == "" && len(found) == 0 ||
			want != "" && len(found) == 1 && strings.Contains(found[0].Message, want)
		if !compiles || !isRight {
			t.Errorf("%s: want a warning with %q, got %v", rule, want, found)
		}
	}
}

func TestWrongAnswersAreRefused(t *testing.T) {
	t.Parallel()
	for rule, want := range map[string]string{
		`{when: 'true', then: deny, status: 301}`:                              "403, 404, 410, 451 or 503",
		`{when: 'true', then: route, to: /a, status: 404}`:                     "301, 302, 303, 307 or 308",
		`{when: 'true', then: guide, status: 403}`:                             "always has 200",
		`{when: 'true', then: pass, headers: {location: "https://a.example"}}`: "cannot set the header",
		`{when: 'true', then: pass, headers: {Refresh: 0}}`:                    "cannot set the header",
		`{when: 'true', then: deny, headers: {Set-Cookie: a=b}}`:               "cannot set the header",
		`{when: 'true', then: deny, headers: {Transfer-Encoding: chunked}}`:    "cannot set the header",
		`{when: 'true', then: deny, headers: {X-A: "b\r\nSet-Cookie: c"}}`:     "on one line",
		`{when: 'true', then: deny, add: {a: b}}`:                              "then: pass",
		`{when: 'true', then: route, add: {a: b}, to: "https://a.example/"}`:   "then: pass",
		`{when: 'true', then: route, to: "{destination}?a=b"}`:                 "add: {",
		`{when: 'true', then: route, to: "//a.example/"}`:                      "one slash",
		`{when: 'true', then: route, to: "javascript://a/%0aalert(1)"}`:        "must be a complete",
		`{when: 'true', then: route, to: "htps://a.example/"}`:                 "must be a complete",
		`{when: visit.bot, then: pass, add: {a: b}}`:                           "same response as people",
		`{when: visit.bot, then: pass}, {when: 'true', then: route, to: /a}`:   "same response as people",
		`{when: 'hash(visit.user_agent) == 1', then: guide}`:                   "same response as people",
		`{when: 'visit.os_version < 16.4', then: deny}`:                        "quotation marks",
		`{when: 'visit.app_version < 8.0.30', then: deny}`:                     "quotation marks",
		`{when: 'visit.app_version < "8.x"', then: deny}`:                      "is not a version",
		`{when: 'visit.time < timestamp("2027-02-30T00:00:00Z")', then: deny}`: "does not exist",
	} {
		found, compiles := remarks("name: x\nrules: [" + rule + "]")
		if compiles || len(found) != 1 || !strings.Contains(found[0].Message, want) {
			t.Errorf("%s: want an error with %q, got %v", rule, want, found)
		}
	}
}

func TestAllMistakesComeAtOnce(t *testing.T) {
	t.Parallel()
	found, _ := remarks(`name: x
rules:
  - when: visit.country == "de" || visit.platforms.intersects(["wechta", "weibu"])
    then: route
    to: https://a.example/{slugg}
  - when: visit.device == "phone"
    then: block
`)
	var lines []int
	for _, e := range found {
		lines = append(lines, e.Line)
	}
	if got := len(lines); got != 6 || lines[0] != 3 || lines[3] != 5 || lines[4] != 6 || lines[5] != 7 {
		t.Errorf("mistakes in lines %v: %v", lines, found)
	}
}
