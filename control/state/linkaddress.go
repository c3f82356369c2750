package state

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Old addresses are stored like all slugs. Beside them, the state counts how many of a domain have each link.Form, and
// publishes the forms with the domain: edges need them to know what to look up.

func formsPrefix(domain string) []byte { return key(prefixSubpaths, []byte(domain), []byte{0}) }

func formKey(domain string, form link.Form) []byte { return append(formsPrefix(domain), form...) }

// slugsOf returns a link's slug and its aliases; l may be nil.
func slugsOf(l *statepb.Link) []string {
	if l == nil {
		return nil
	}
	return append([]string{l.GetSlug()}, l.GetAliases()...)
}

// formsOf returns the form of each of a link's old addresses; l may be nil.
func formsOf(l *statepb.Link) (forms []link.Form) {
	add := func(slug string) {
		if form, isOldAddress := link.Slug(slug).Form(); isOldAddress {
			forms = append(forms, form)
		}
	}
	add(l.GetSlug())
	for _, alias := range l.GetAliases() {
		add(alias)
	}
	return forms
}

// domainForms returns the forms of a domain's old addresses, sorted.
func domainForms(r raftstore.Reader, domain string) (forms []string, err error) {
	prefix := formsPrefix(domain)
	err = each(r, prefix, func(k, _ []byte) error {
		forms = append(forms, string(k[len(prefix):]))
		return nil
	})
	return forms, err
}

// checkForms refuses a link whose old addresses would give its domain too many forms; a nil outcome is no refusal.
func (a *applier) checkForms(stored *statepb.Link) (*statepb.Outcome, error) {
	var added []link.Form
	for _, form := range formsOf(stored) {
		_, known, err := a.batch.Get(formKey(stored.GetDomain(), form))
		if err != nil {
			return nil, err
		}
		if !known && !slices.Contains(added, form) {
			added = append(added, form)
		}
	}
	if len(added) == 0 {
		return nil, nil
	}
	forms, err := domainForms(a.batch, stored.GetDomain())
	if err != nil || len(forms)+len(added) <= link.MaxForms {
		return nil, err
	}
	return refuse(statepb.Refusal_REFUSAL_FORMS_FULL, stored.GetDomain()), nil
}

// updateLookups updates what edges have to look up in a domain when a link changes from was to is; nil means no link.
func (a *applier) updateLookups(domain string, was, is *statepb.Link) error {
	return errors.Join(a.updateSubpathCount(domain, was, is), a.updateForms(domain, was, is))
}

func (a *applier) updateForms(domain string, was, is *statepb.Link) error {
	before, after := formsOf(was), formsOf(is)
	if slices.Equal(before, after) {
		return nil
	}
	added, err := a.countForms(domain, after, +1)
	if err != nil {
		return err
	}
	removed, err := a.countForms(domain, before, -1)
	if err != nil || !added && !removed {
		return err
	}
	a.unpublishDomain(domain) // An import may bring hundreds of forms in one entry.
	return a.publishDomain(domain)
}

// countForms changes the count of each form, and reports whether one of them has come or gone.
func (a *applier) countForms(domain string, forms []link.Form, change int64) (changed bool, err error) {
	for _, form := range forms {
		k := formKey(domain, form)
		value, found, err := a.batch.Get(k)
		if err != nil {
			return false, err
		}
		count := change
		if found && len(value) != 8 {
			return false, fmt.Errorf("state key %q: %w", k, errMalformed)
		}
		if found {
			count += int64(binary.BigEndian.Uint64(value))
		}
		if count > 0 {
			a.batch.Set(k, binary.BigEndian.AppendUint64(nil, uint64(count)))
		} else {
			a.batch.Delete(k)
		}
		changed = changed || found != (count > 0)
	}
	return changed, nil
}

// checkTwins refuses a new slug that looks like that of another link; a nil outcome is no refusal.
func (a *applier) checkTwins(stored *statepb.Link) (*statepb.Outcome, error) {
	if isASCII(stored.GetSlug()) && len(stored.GetAliases()) == 0 { // as with nearly all links
		return nil, nil
	}
	twin, err := twinOf(a.batch, stored)
	if err != nil || twin == "" {
		return nil, err
	}
	return refuse(statepb.Refusal_REFUSAL_TWIN, twin), nil
}

func isASCII(text string) bool { return utf8.RuneCountInString(text) == len(text) }

// twinOf returns the slug of another link that one of a link's new slugs is a twin of; "" if there is none. Slugs that
// are stored already stay, also in the trash.
func twinOf(r raftstore.Reader, stored *statepb.Link) (string, error) {
	for _, slug := range slugsOf(stored) {
		twin, err := takenTwin(r, stored, link.Slug(slug))
		if err != nil {
			return "", err
		}
		if twin == "" {
			continue
		}
		version, err := ClusterVersion(r)
		if err != nil || version < twinVersion {
			return "", err
		}
		_, exists, err := r.Get(linkKeyOf(stored.GetDomain(), slug))
		if err != nil || !exists {
			return twin, err
		}
	}
	return "", nil
}

func takenTwin(r raftstore.Reader, stored *statepb.Link, slug link.Slug) (string, error) {
	for _, twin := range slug.Twins() {
		other := &statepb.Link{}
		_, found, err := get(r, linkKeyOf(stored.GetDomain(), string(twin)), other)
		if err != nil || found && other.GetId() != stored.GetId() {
			return string(twin), err
		}
	}
	return "", nil
}

// needsPathsVersion reports whether a link has an old address or leads to a path.
func needsPathsVersion(stored *statepb.Link) bool {
	return len(formsOf(stored)) > 0 || hasRedirect(stored, link.IsPath[string])
}

// hasRedirect reports whether a test is true of any address that a link may redirect to, whatever its state. It does
// not allocate.
func hasRedirect(l *statepb.Link, test func(url string) bool) bool {
	return test(l.GetUrl()) || test(l.GetFallbackUrl()) || test(l.GetRefused()) ||
		slices.ContainsFunc(l.GetRoutes(), func(r *statepb.Route) bool { return test(r.GetTo()) }) ||
		slices.ContainsFunc(l.GetSplit().GetTargets(), func(s *statepb.Share) bool { return test(s.GetUrl()) }) ||
		slices.ContainsFunc(l.GetWeek().GetEntries(), func(e *statepb.Entry) bool { return test(e.GetUrl()) })
}
