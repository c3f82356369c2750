package catalog

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/protocol/link"
	"suodi/control/state"
)

// Checker checks the links of one request against a view. It must not be used concurrently for
// links with passwords.
type Checker struct {
	*View
	Grant auth.Grant // of the request's token; zero: every domain
	// AcceptRetired accepts retired platforms, for imports of older files.
	AcceptRetired bool

	passwords *passwords
	timeZones func(link.Domain) *time.Location
	now       time.Time // of the request, which relative times such as +3d are based on
}

// NewChecker returns a checker for the requests of a token.
func (v *View) NewChecker(grant auth.Grant) *Checker {
	return &Checker{
		View: v, Grant: grant, passwords: &passwords{hasher: v.hasher, hashes: map[string]string{}}, timeZones: v.TimeZones(), now: time.Now(),
	}
}

// Normalize converts a link to its stored form, or returns everything that is wrong with it. Values
// that the link had before the change, in old, may stay even if they would be refused by now: a
// platform may have been retired, or a destination's host may have become one of our domains. For a
// new link, old is empty.
func (c *Checker) Normalize(l, old *link.Link) error {
	if domain := c.canonical(l.Domain); domain != "" {
		if err := c.Grant.Permit(string(domain)); err != nil {
			return err
		}
	}
	l.InheritLive(old, time.Now())
	if l.Live != nil && l.Live.Pass && l.PassKey == "" {
		l.PassKey = link.NewPassKey()
	}
	had := old.URLs()
	if l.Live != nil { // without an address of its own, its page says when no group is open
		l.URL = cmp.Or(l.URL, c.BaseURL(l.Domain)+"/")
		had = append(had, c.BaseURL(l.Domain)+"/")
	}
	problems := slices.DeleteFunc(l.Normalize(c.policyOf(l.Domain)), func(p *link.FieldError) bool {
		return p.Value != "" && slices.Contains(had, p.Value)
	})
	problems = append(problems, c.foldSlug(l)...)
	problems = append(problems, c.checkPlaceholders(l, old)...)
	if len(problems) == 0 {
		problems = c.checkPaths(l)
	}
	if !names(problems, "domain") {
		problems = append(problems, c.checkDomain(l.Domain)...)
	}
	problems = append(problems, c.checkReserved(l, old)...)
	if l.Space != "" && l.Space != old.Space && !c.spaces[l.Space] {
		problems = append(problems, &link.FieldError{Field: "space", Value: l.Space, Reason: "is not a space", Hint: "GET /v1/spaces lists them"})
	}
	problems = append(problems, c.checkGuard(l.Guard, old.Guard)...)
	problems = append(problems, c.checkPlatforms("allow", l.Allow, old.Allow)...)
	problems = append(problems, c.checkPlatforms("guard", l.Guard, old.Guard)...)
	problems = append(problems, c.checkRoutes(l.Routes, old.Routes)...)
	problems = append(problems, c.checkBlocked(l, had)...)
	if !names(problems, "filters") {
		problems = append(problems, c.Bind(l.Filters, old.Filters)...)
	}
	if err := c.CheckPlace(l, old); err != nil {
		return err
	}
	return problems.Err()
}

// names reports whether one of the problems is about a field, or a part of it.
func names(problems link.Problems, field string) bool {
	return slices.ContainsFunc(problems, func(p *link.FieldError) bool { return strings.HasPrefix(p.Field, field) })
}

// foldSlug converts the slugs that a link has or refers to to lower case if its domain folds case.
func (v *View) foldSlug(l *link.Link) link.Problems {
	if !v.Domains[l.Domain].GetFoldCase() {
		return nil
	}
	var problems link.Problems
	fold := func(field string, slug link.Slug) link.Slug {
		folded := slug.Fold()
		if len(folded) > slug.MaxLength() {
			problems = append(problems,
				link.Refuse(field, string(folded), "is too long when converted to lower case", "choose a shorter one"))
		}
		return folded
	}
	l.Slug = fold("slug", l.Slug)
	for i, alias := range l.Aliases {
		l.Aliases[i] = string(fold(fmt.Sprintf("aliases[%d]", i), link.Slug(alias)))
	}
	slices.Sort(l.Aliases)
	l.Aliases = slices.DeleteFunc(slices.Compact(l.Aliases), func(alias string) bool { return alias == string(l.Slug) })
	if l.Live != nil {
		l.Live.Next = fold("live.next", l.Live.Next)
	}
	return problems
}

// checkPlaceholders refuses placeholders until all nodes support them. In a link whose targets
// contained the same text before, it stays literal text.
func (v *View) checkPlaceholders(l, old *link.Link) link.Problems {
	if !l.Placeholders || v.version >= state.PlaceholderVersion {
		return nil
	}
	if l.Forward.Default == "" && !old.Placeholders && old.FindPlaceholders() {
		l.Placeholders = false
		return nil
	}
	return link.Problems{{
		Field: "url", Value: l.URL, Reason: fmt.Sprintf("contains %s, which requires cluster version %d", link.Placeholder, state.PlaceholderVersion),
		Hint: "run `suodi cluster finalize` first",
	}}
}

// checkPaths refuses old addresses and destinations that are paths until all nodes support them.
func (v *View) checkPaths(l *link.Link) (problems link.Problems) {
	if v.version >= state.PathsVersion {
		return nil
	}
	oldAddress := fmt.Sprintf("is an old address, which requires cluster version %d", state.PathsVersion)
	path := fmt.Sprintf("is a path, which requires cluster version %d", state.PathsVersion)
	refuse := func(field, value, reason string) {
		problems = append(problems, link.Refuse(field, value, reason, "run `suodi cluster finalize` first"))
	}
	if l.Slug.IsOldAddress() {
		refuse("slug", string(l.Slug), oldAddress)
	}
	for i, alias := range l.Aliases {
		if link.Slug(alias).IsOldAddress() {
			refuse(fmt.Sprintf("aliases[%d]", i), alias, oldAddress)
		}
	}
	EachAddress(l, func(field, url string) {
		if link.IsPath(url) {
			refuse(field, url, path)
		}
	})
	return problems
}

func (v *View) checkDomain(domain link.Domain) link.Problems {
	if _, ok := v.Domains[domain]; ok {
		return nil
	}
	registered := make([]string, 0, len(v.Domains))
	for name := range v.Domains {
		registered = append(registered, string(name))
	}
	return link.Problems{{
		Field: "domain", Value: string(domain), Reason: "is not registered",
		Hint: didYouMean(string(domain), registered) + "PUT /v1/domains/{domain} registers one",
	}}
}

// didYouMean begins a hint with the candidate that is closest to a mistyped name.
func didYouMean(name string, candidates []string) string {
	if near := link.Nearest(name, candidates); near != "" {
		return "did you mean " + near + "? "
	}
	return ""
}

func didYouMeanPlatform(id string, candidates []string) string {
	if near := NearestPlatform(id, candidates); near != "" {
		return "did you mean " + near + "? "
	}
	return ""
}

// checkGuard refuses to guard every form of device: each visit has one, so no visitor would be
// redirected.
func (v *View) checkGuard(guard, old []string) link.Problems {
	everybody := len(v.deviceForms) > 0 &&
		!slices.ContainsFunc(v.deviceForms, func(form string) bool { return !slices.Contains(guard, form) })
	if !everybody || slices.Equal(guard, old) {
		return nil
	}
	return link.Problems{{
		Field: "guard", Value: strings.Join(guard, ", "), Reason: "lists every type of device, so nobody would be redirected", Hint: "remove one",
	}}
}

// checkPlatforms refuses ids of platforms that do not exist or, unless the link had
// them before, are retired.
func (c *Checker) checkPlatforms(field string, ids, had []string) (problems link.Problems) {
	for _, id := range ids {
		if _, exists := c.platforms[id]; c.offered[id] || exists && c.AcceptRetired || slices.Contains(had, id) {
			continue
		}
		problems = append(problems, &link.FieldError{
			Field: field, Value: id, Reason: "is not a platform",
			Hint: didYouMeanPlatform(id, c.platformIDs) + "GET /v1/platforms lists them",
		})
	}
	return problems
}
