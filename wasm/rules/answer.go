package rules

import (
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"suodi/wasm/abi"
)

// answerSource is what a rule or a test says beyond an action and its URL.
type answerSource struct {
	status  int
	headers map[string]string
	added   []addedParameter

	statusAt, addAt *yaml.Node
}

// addedParameter is a parameter for the link's own destination.
type addedParameter struct {
	name  string
	value *yaml.Node
}

func (a *answerSource) isEmpty() bool { return a.status == 0 && a.headers == nil && a.added == nil }

// answerFields adds the fields of an answer to those of a rule or a test.
func (r *reader) answerFields(a *answerSource, fields map[string]field) map[string]field {
	fields["status"] = func(n *yaml.Node) {
		a.statusAt = n
		a.status = int(r.integer(n, "status", 0, 999))
	}
	fields["headers"] = func(n *yaml.Node) { a.headers = r.headers(n) }
	fields["add"] = func(n *yaml.Node) {
		a.addAt = n
		a.added = r.added(n)
	}
	return fields
}

// headers reads the headers of a response.
func (r *reader) headers(n *yaml.Node) map[string]string {
	headers := map[string]string{}
	seen := map[string]bool{}
	r.entries(n, "headers", func(key, value *yaml.Node) {
		err := abi.CheckHeader(key.Value, value.Value)
		switch {
		case value.Kind != yaml.ScalarNode:
			r.fail(value, "the header %s is %s; it must be one line of text", key.Value, describe(value))
		case err != nil:
			r.fail(key, "%v", err)
		case seen[strings.ToLower(key.Value)]:
			r.fail(key, "field %q appears twice", key.Value)
		case len(headers) == abi.MaxAnswerHeaders:
			r.fail(key, "headers: more than %d", abi.MaxAnswerHeaders)
		default:
			headers[key.Value] = value.Value
		}
		seen[strings.ToLower(key.Value)] = true
	})
	return headers
}

// added reads the parameters that are added to a link's destination.
func (r *reader) added(n *yaml.Node) (added []addedParameter) {
	if n.Kind != yaml.MappingNode {
		r.fail(n, "add is %s; write the parameters by their names, as in add: {utm_source: wechat}", describe(n))
		return nil
	}
	r.entries(n, "add", func(key, value *yaml.Node) {
		switch {
		case value.Kind == yaml.MappingNode:
			r.fail(value, `a value that begins with a placeholder needs quotation marks, as in utm_medium: "{device}"`)
		case value.Kind != yaml.ScalarNode || value.Tag == "!!null" || key.Value == "":
			r.fail(key, "add needs a name and a text for each parameter, as in add: {utm_source: wechat}")
		default:
			added = append(added, addedParameter{name: key.Value, value: value})
		}
	})
	return added
}

// checkAnswer refuses what does not fit an action.
func (r *reader) checkAnswer(a *answerSource, action abi.Action) {
	allowed := abi.RedirectStatuses()
	if action == abi.Deny {
		allowed = abi.RefusalStatuses()
	}
	switch {
	case action == abi.Count: // It may have what it will need once it does more.
	case a.statusAt != nil && action == abi.Guide:
		r.fail(a.statusAt, "guide cannot have a status: its page always has 200")
	case a.statusAt != nil && !slices.Contains(allowed, a.status):
		var words []string
		for _, status := range allowed {
			words = append(words, strconv.Itoa(status))
		}
		r.fail(a.statusAt, "status is %d; for %s it must be %s", a.status, action, alternatives(words))
	case a.addAt != nil && action != abi.Pass && action != abi.Allow:
		r.fail(a.addAt, "add is for the link's own destination, so it needs then: pass or then: allow, not %s", action)
	}
}

// checkIfMissing refuses a rule that cannot wait for the origin's answer.
func (r *reader) checkIfMissing(rule *Rule, at *yaml.Node) {
	switch {
	case !rule.IfMissing || rule.Then == abi.Count:
	case rule.Then != abi.Route && rule.Then != abi.Deny:
		r.fail(at, "only route and deny can have if_missing, not %s", rule.Then)
	case rule.limit != nil:
		r.fail(at, "if_missing and limit cannot be used together")
	}
}

// escape percent-encodes a text as templates do their values.
func escape(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }

// answered returns a verdict with the rule's answer, which it adds to the manifest's unless that has it.
func (g *generator) answered(verdict abi.Verdict, rule *Rule) (abi.Verdict, error) {
	answer := abi.Answer{Status: rule.answer.status, Headers: rule.answer.headers, IfMissing: rule.IfMissing}
	if rule.Then == abi.Route {
		answer.App = opensApp(rule.To)
	}
	// Edges take a route to a path only with an answer, which those that do not know such routes refuse.
	if rule.Then == abi.Route && strings.HasPrefix(rule.To, "/") && answer.Status == 0 {
		answer.Status = 302
	}
	var err error
	if answer.Add, err = g.addedQuery(rule.answer.added); err != nil {
		return 0, err
	}
	if len(answer.Add) > abi.MaxAdded {
		return 0, g.source.errorAt(
			placeOf(rule.answer.addAt),
			"add is %d bytes long; the limit is %d",
			len(answer.Add),
			abi.MaxAdded,
		)
	}
	if answer.Status == 0 && len(answer.Headers) == 0 && answer.Add == "" && !answer.App && !answer.IfMissing {
		return verdict, nil
	}
	at := slices.IndexFunc(g.answers, func(other abi.Answer) bool { return reflect.DeepEqual(answer, other) })
	if at < 0 && len(g.answers) == abi.MaxAnswers {
		return 0, g.errorAt(0, "the rules have more than %d different combinations of status, headers and add", abi.MaxAnswers)
	}
	if at < 0 {
		at = len(g.answers)
		g.answers = append(g.answers, answer)
	}
	return verdict.WithAnswer(uint8(at + 1)), nil
}

// addedQuery returns parameters as the template of a query.
func (g *generator) addedQuery(added []addedParameter) (string, error) {
	var pairs []string
	placeholders := 0
	for _, parameter := range added {
		template, err := g.template("add", parameter.value, escape)
		if err != nil {
			return "", err
		}
		placeholders += strings.Count(template, "{")
		if placeholders > abi.MaxPlaceholders {
			return "", g.source.errorAt(placeOf(parameter.value), "add: more than %d placeholders", abi.MaxPlaceholders)
		}
		pairs = append(pairs, escape(parameter.name)+"="+template)
	}
	return strings.Join(pairs, "&"), nil
}

// describe returns what a test expects of an answer, and the same of the one that was given.
func (a *answerSource) describe(given abi.Answer, added string) (want, got string) {
	if a.status != 0 {
		want += ", status " + strconv.Itoa(a.status)
		if given.Status != 0 {
			got += ", status " + strconv.Itoa(given.Status)
		}
	}
	for _, name := range keys(a.headers) {
		want += ", " + name + ": " + a.headers[name]
		for sent, value := range given.Headers {
			if strings.EqualFold(sent, name) {
				got += ", " + name + ": " + value
			}
		}
	}
	values, _ := url.ParseQuery(added) // The compiler has encoded it.
	for _, parameter := range a.added {
		want += ", adding " + parameter.name + "=" + parameter.value.Value
		if values.Has(parameter.name) {
			got += ", adding " + parameter.name + "=" + values.Get(parameter.name)
		}
	}
	return want, got
}
