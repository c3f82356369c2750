package rules_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"suodi/wasm/abi"
	"suodi/wasm/rules"
)

// expectOwnTestsPass compiles a rule set and runs its tests.
func expectOwnTestsPass(t *testing.T, source string) *rules.Module {
	t.Helper()
	rs, m := compile(t, source)
	failures, err := rs.Test(t.Context(), m, shipped, nil)
	if err != nil || len(failures) > 0 {
		t.Errorf("%v, %v in\n%s", err, failures, source)
	}
	return m
}

func TestMethodAndScheme(t *testing.T) {
	t.Parallel()
	m := expectOwnTestsPass(t, `name: requests
rules:
  - {when: 'visit.scheme == "http" && visit.method in ["POST", "PUT"]', then: deny}
  - {when: 'visit.method.lowerAscii().startsWith("prop") || visit.method in lists.odd', then: guide}
  - {when: 'visit.method == "GET" && visit.scheme.endsWith("s")', then: allow}
tests:
  - {name: a form in the clear, visit: {method: POST, scheme: http}, expect: deny}
  - {name: an encrypted form, visit: {method: POST}, expect: pass}
  - {name: WebDAV, visit: {method: PROPFIND}, expect: guide}
  - {name: listed, visit: {lists: [odd]}, expect: guide}
  - {name: the usual visit, visit: {}, expect: allow}
`)
	if want := []string{"scheme", "method", "method in odd"}; !slices.Equal(m.Manifest.Asks, want) {
		t.Errorf("the manifest asks for %q, want %q", m.Manifest.Asks, want)
	}
}

func TestWordsThatNoVisitHas(t *testing.T) {
	t.Parallel()
	for when, want := range map[string]string{
		`visit.method == "post"`:     `write "POST"`,
		`visit.scheme == "https://"`: `write "http", "https"`,
		`visit.method == "PROPFIND"`: "",
	} {
		_, m := compile(t, oneRule(when))
		if got := fmt.Sprint(m.Warnings); !strings.Contains(got, want) || want == "" && len(m.Warnings) > 0 {
			t.Errorf("%s: the warnings are %s, want %q", when, got, want)
		}
	}
}

// Both tables have the same facts, and each gets from a test's field into a condition.
func TestEveryAskedFact(t *testing.T) {
	t.Parallel()
	kinds := rules.AskedKinds()
	if len(kinds) != len(abi.AskedFacts()) {
		t.Fatalf("the language asks for %v, but package abi has %d facts", kinds, len(abi.AskedFacts()))
	}
	for _, fact := range abi.AskedFacts() {
		kind := kinds["visit."+fact.Name]
		isText, isNumber := kind == "a string", kind == "an int" || kind == "a bool"
		if isText != (fact.Text != nil) || isNumber != (fact.Number != nil) {
			t.Fatalf("%s is %q in the language, but not in package abi", fact.Name, kind)
		}
		literal := rules.LiteralFor("visit." + fact.Name)
		expectOwnTestsPass(t, fmt.Sprintf("name: one\nrules:\n  - {when: 'visit.%s == %s', then: deny}\n"+
			"tests:\n  - {name: given, visit: {%[1]s: %[2]s}, expect: deny}\n  - {name: not, expect: pass}\n",
			fact.Name, literal))
	}
}

func TestTestsCanGiveEveryFact(t *testing.T) {
	t.Parallel()
	fields := append(rules.VisitFields(), "referrer_host") // that follows from the referrer
	for _, name := range rules.FactNames() {
		if field, ofVisit := strings.CutPrefix(name, "visit."); ofVisit && !slices.Contains(fields, field) {
			t.Errorf("a test cannot give %s", name)
		}
	}
}

var factInText = regexp.MustCompile(`\b(visit|link)\.[a-z_]+\(?`)

// expectKnownFacts checks that a text names only facts that exist.
func expectKnownFacts(t *testing.T, text string) {
	t.Helper()
	for _, name := range factInText.FindAllString(text, -1) {
		if !strings.HasSuffix(name, "(") && !slices.Contains(rules.FactNames(), name) {
			t.Errorf("%s is not a fact", name)
		}
	}
}

func TestHintsAgreeWithTheFacts(t *testing.T) {
	t.Parallel()
	for name, hint := range rules.Hints() {
		if slices.Contains(rules.FactNames(), "visit."+name) {
			t.Errorf("visit.%s is a fact now: remove its hint from hint.go", name)
		}
		expectKnownFacts(t, hint)
	}
}

func TestFactsAreDescribed(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../control/manual/rules.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Facts\n")
	section, _, _ = strings.Cut(section, "\n## ")
	expectKnownFacts(t, section)
	firstColumn := strings.Join(regexp.MustCompile(`(?m)^\|[^|]*`).FindAllString(section, -1), "")
	for _, fact := range rules.Facts() {
		if !strings.Contains(firstColumn, "`"+fact.Name+"`") {
			t.Errorf("the table of facts in control/manual/rules.md lacks %s", fact.Name)
		}
		if fact.English == "" || fact.Chinese == "" {
			t.Errorf("%s lacks a description", fact.Name)
		}
	}
}
