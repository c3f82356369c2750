package patterns

import (
	"net/url"
	"regexp"
	"strings"
)

// Redirection is a row of the WordPress plug-in of that name.
type Redirection struct {
	Source, Target string
	IsRegex        bool
	Status         int
}

var redirectionVariables = regexp.MustCompile(`\$(\d)|\$\{(\d)\}`)

// endsInAnything matches an expression whose last group takes the rest of the address, and so its query.
var endsInAnything = regexp.MustCompile(`\(\.[*+]\)\$?$`)

// matchesWhole matches an expression that leaves nothing of an address before or after its match.
var matchesWhole = regexp.MustCompile(`^(?:\(\?i\))?\(?(?:\^|\.[*+]).*(?:\$|\.[*+]\)?)\)?$`)

// replacesPart is the remark on other expressions.
const replacesPart = "may match a part of an address; Redirection keeps the rest around its target, and rules drop it"

// Rule returns the rule for the row.
func (d Redirection) Rule() (Rule, error) {
	rule, hasQuery := d.tests()
	if err := rule.setStatus(d.Status); err != nil || !isRedirect(d.Status) {
		return rule, err
	}
	if !matchesWhole.MatchString(d.Source) {
		rule.Remarks = append(rule.Remarks, replacesPart)
	}
	all := []int{0}
	if hasQuery {
		all = []int{0, 1}
	}
	err := rule.setDestination(d.Target, redirectionVariables, func(found []string) (string, bool) {
		number := int((found[1] + found[2])[0] - '0')
		return rule.numbered(all, number), number > 0
	})
	if !hasQuery && endsInAnything.MatchString(d.Source) && groupMarks.MatchString(rule.to) {
		rule.keepQuery()
	}
	return rule, err
}

// Exception returns the row as one that does not redirect.
func (d Redirection) Exception() Exception {
	rule, _ := d.tests()
	return Exception{Rule: rule}
}

// tests returns a rule with the tests of the source, which is compared with the path and its query.
func (d Redirection) tests() (rule Rule, hasQuery bool) {
	ofPath, ofQuery, hasQuery := cutAtQuery(d.Source)
	if !d.IsRegex {
		ofPath, ofQuery, hasQuery = strings.Cut(d.Source, "?")
		if plain, err := url.PathUnescape(ofPath); err == nil {
			ofPath = plain
		}
		ofPath, ofQuery = exactly(ofPath), exactly(ofQuery)
	}
	rule.require(pathTest(ofPath, false))
	if hasQuery {
		rule.require(test{subject: query, expression: fromPCRE(ofQuery, false)})
	}
	return rule, hasQuery
}
