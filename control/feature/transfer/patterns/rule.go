package patterns

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// Why a redirect cannot be a rule.
var (
	// ErrOnlyHTTP is for a redirect to HTTPS, which edges make themselves if the cluster has ordered the certificate.
	ErrOnlyHTTP = errors.New("is for visits without HTTPS, which edges redirect only with a certificate " +
		"that the cluster has ordered; it is left out")
	// ErrNotRedirect says that the server does something else, or that the words are incomplete.
	ErrNotRedirect = errors.New("is not a redirect")

	errOnlyFiles = errors.New("is only for paths that have a file, which edges cannot know; write the rule by hand")

	errPlaceholderInHost = errors.New(
		"puts a part of the address into the host of its destination, with which anybody could send visitors anywhere; write a rule for each host")
)

// subject is a text of the requested address.
type subject int

const (
	path  subject = iota // percent-decoded
	query                // as it was sent, without the question mark
	host
)

// test says that a subject matches an expression, or that it does not.
type test struct {
	subject    subject
	expression string
	isNegated  bool
}

// Rank says when the old server tries a rule. Those of equal rank are tried in the order of the file.
type Rank struct {
	stage int
	// length is that of a path, where longer ones are tried first.
	length int
}

// Compare orders ranks, the earlier first.
func (r Rank) Compare(other Rank) int { return cmp.Or(r.stage-other.stage, other.length-r.length) }

// Rule is one redirect. It applies where all its tests hold.
type Rule struct {
	// Hosts are the names of the site that it is for; none: any.
	Hosts []string
	Rank  Rank
	// Status is that of a redirect or a refusal.
	Status int
	// Remarks say how it differs from the original.
	Remarks []string

	tests []test
	files files
	// location is the one of nginx that it is in; nil: none.
	location *Location
	// to is a template with {host}, {path}, {query} and, for a group of a test, {TEST.GROUP}.
	to string
}

// Redirects reports whether the rule has a destination.
func (r *Rule) Redirects() bool { return r.to != "" }

// IfMissing reports whether the rule applies only where the site has no page.
func (r *Rule) IfMissing() bool { return r.files == noFile }

// IgnoreFiles makes the rule one for a domain without an origin, where every page is missing.
func (r *Rule) IgnoreFiles() { r.files = anyFile }

// requireFile adds the condition that there is a file at the path, or that there is none.
func (r *Rule) requireFile(isNegated bool) error {
	wanted := someFile
	if isNegated {
		wanted = noFile
	}
	if r.files != anyFile && r.files != wanted {
		return errOnlyFiles
	}
	r.files = wanted
	return nil
}

// require adds a test, and returns its index.
func (r *Rule) require(t test) int {
	r.tests = append(r.tests, t)
	return len(r.tests) - 1
}

// clone returns a copy that can be changed.
func (r *Rule) clone() Rule {
	copied := *r
	copied.tests, copied.Remarks = slices.Clone(r.tests), slices.Clone(r.Remarks)
	return copied
}

// Place says where a rule is to run.
type Place struct {
	Domain string
	// Site is the scheme and host that paths lead to, such as https://www.example.com; "": the domain itself.
	Site string
}

// On returns the rule as it runs in a place.
func (r *Rule) On(place Place) (Rule, error) {
	placed := r.clone()
	name := place.Domain
	if len(r.Hosts) > 0 && !slices.Contains(r.Hosts, name) { // It moves, and takes its conditions along.
		name = r.Hosts[0]
	}
	for i, t := range r.tests {
		if t.subject != host {
			continue
		}
		if err := placed.settleHost(i, name); err != nil {
			return placed, err
		}
	}
	placed.to = strings.ReplaceAll(placed.to, "{host}", place.Domain)
	if !placed.Redirects() {
		return placed, nil
	}
	if placed.hasPathInQuery() {
		placed.Remarks = append(placed.Remarks, "puts a part of the path into a query; slashes are encoded there, which servers decode")
	}
	err := placed.settleDestination(place)
	return placed, err
}

// hasPathInQuery reports whether the query of the destination has a group that may have slashes of the path.
func (r *Rule) hasPathInQuery() bool {
	_, after, _ := strings.Cut(r.to, "?")
	return slices.ContainsFunc(groupMarks.FindAllString(after, -1), func(mark string) bool {
		of := groupOf(mark)
		_, inside, _, _ := cutGroup(r.tests[of.test].expression, of.number)
		return r.tests[of.test].subject == path && strings.ContainsAny(strings.ReplaceAll(inside, "[^/]", ""), "./")
	})
}

// settleHost puts the groups of a test of the host into the destination.
func (r *Rule) settleHost(at int, name string) error {
	expression, err := compile(r.tests[at].expression)
	if err != nil {
		return err
	}
	groups := expression.FindStringSubmatch(name)
	if (groups == nil) != r.tests[at].isNegated {
		return fmt.Errorf("applies to other hosts than %s; import the file for these, too", name)
	}
	for number, text := range groups {
		r.to = strings.ReplaceAll(r.to, groupMark(at, number), literal(text))
	}
	return nil
}

// origin matches the scheme and host of a destination.
var origin = regexp.MustCompile(`^(?i:https?)://([^/?#{]*)`)

// settleDestination gives the destination a slash after its host, and leaves the host out if that is the domain.
func (r *Rule) settleDestination(place Place) error {
	if strings.HasPrefix(r.to, "//") {
		r.to = "https:" + r.to
	}
	found := origin.FindStringSubmatch(r.to)
	if found == nil && !strings.HasPrefix(r.to, "/") && !strings.HasPrefix(r.to, "{") {
		return errors.New("leads neither to a path nor to an http or https address")
	}
	site := place.Site
	if found != nil {
		site, r.to = found[0], r.to[len(found[0]):]
		if found[1] == "" || strings.HasPrefix(r.to, "{") && strings.ContainsAny(found[1][len(found[1])-1:], ".-:") {
			return errPlaceholderInHost
		}
	}
	if err := r.beginWithSlash(); err != nil {
		return err
	}
	if _, name, _ := strings.Cut(site, "://"); !strings.EqualFold(name, place.Domain) {
		r.to = site + r.to
	}
	if found != nil && (r.to == wholeAddress || r.to == wholePath || r.to == wholeAddress+"&{query}") {
		return ErrOnlyHTTP // Nothing else can be meant by a redirect to the same address.
	}
	return nil
}

// beginWithSlash makes what follows the host of the destination begin with a slash. If a group stands there, the slash
// is taken out of it.
func (r *Rule) beginWithSlash() error {
	if strings.HasPrefix(r.to, "/") {
		return nil
	}
	if !strings.HasPrefix(r.to, "{") {
		r.to = "/" + r.to
		return nil
	}
	first := groupMarks.FindStringSubmatchIndex(r.to)
	if first == nil || first[0] > 0 {
		return errPlaceholderInHost
	}
	mark := r.to[:first[1]]
	of := groupOf(mark)
	expression, hadSlash := withoutSlash(r.tests[of.test].expression, of.number)
	r.tests[of.test].expression = expression
	if hadSlash {
		r.to = strings.ReplaceAll(r.to, mark, "/"+mark)
		return nil
	}
	r.to = "/" + r.to
	r.Remarks = append(r.Remarks, "gets a slash after the host of its destination, so that no visitor can choose another host")
	return nil
}

// LeadsToPath reports whether the destination is on the visited host.
func (r *Rule) LeadsToPath() bool { return strings.HasPrefix(r.to, "/") }

// Site returns the scheme and host of the destination, or "" if it is a path.
func (r *Rule) Site() string { return origin.FindString(r.to) }

// PathMatcher returns a function that reports whether the tests of the path hold for a decoded one.
func (r *Rule) PathMatcher() func(decoded string) bool {
	var budget Budget // It keeps the compiled expressions.
	return func(decoded string) bool {
		fails := func(t test) bool { return t.subject == path && !t.holdsFor(decoded, &budget) }
		return !slices.ContainsFunc(r.tests, fails)
	}
}

func (t test) holdsFor(text string, budget *Budget) bool {
	expression, err := budget.compile(t.expression)
	return err == nil && expression.MatchString(text) != t.isNegated
}

// LeadsToItself returns the rule's destination, if that is always the same and the rule applies to it.
func (r *Rule) LeadsToItself() (address Exact, does bool) {
	to, _, _ := strings.Cut(lastInQuery.ReplaceAllString(r.to, "$1"), "#")
	to, address.Query, _ = strings.Cut(to, "?")
	decoded, err := url.PathUnescape(to)
	if err != nil || !r.LeadsToPath() || r.IfMissing() || strings.Contains(to+address.Query, "{") {
		return address, false
	}
	address.Path = decoded
	failsForQuery := func(t test) bool { return t.subject == query && !t.holdsFor(address.Query, &Budget{}) }
	return address, r.PathMatcher()(decoded) && !slices.ContainsFunc(r.tests, failsForQuery)
}
