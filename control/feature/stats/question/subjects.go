package question

import (
	"fmt"
	"time"

	"suodi/control/access/auth"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// SlugSubject returns the subject for all clicks on a slug, whichever links had it.
func SlugSubject(key link.Key) report.Subject {
	return report.Always(clicks.Subject{Kind: clicks.OfLink, Domain: key.Domain, Name: string(key.Slug)})
}

// addOnDomains adds a subject once for each domain.
func (q *Question) addOnDomains(subject clicks.Subject, domains []link.Domain) {
	for _, domain := range domains {
		subject.Domain = domain
		q.Subjects = append(q.Subjects, report.Always(subject))
	}
}

// addSlug adds the link with a slug. It refuses one that does not exist, unless it once did and was clicked, and the
// viewer sees all links.
func (q *Question) addSlug(r raftstore.Reader, view *catalog.View, domain link.Domain, name string) error {
	slug, err := link.ParseSlug(name)
	if err != nil {
		return &NameError{err}
	}
	if view.Domains[domain].GetFoldCase() {
		slug = slug.Fold()
	}
	q.Aliases = true
	key := link.Key{Domain: domain, Slug: slug}
	found, err := state.GetLink(r, key)
	if err != nil {
		return err
	}
	if found != nil {
		err = q.AddLink(r, found)
		q.Subjects = report.Once(q.Subjects)
		return err
	}
	if q.Limited {
		return notFound(fmt.Errorf("there is no link %s, or you do not have access to it", key))
	}
	subject := SlugSubject(key)
	q.Subjects = append(q.Subjects, subject)
	total, err := state.ClickTotal(r, subject.Subject, DayIn(q.At, time.UTC))
	if err == nil && total == (clicks.Count{}) {
		return notFound(fmt.Errorf("there is no link %s", key))
	}
	return err
}

// addNamed adds those of some links that a query admits. A deleted link has neither tag nor space any more, so it
// counts only where these do not matter.
func (q *Question) addNamed(r raftstore.Reader, names []string, within state.LinkQuery, grant auth.Grant) error {
	deletedCount := !q.Limited && within.Tag == "" && within.Space == ""
	for _, name := range names {
		key, err := link.ParseName(name)
		if err != nil {
			return invalid("link", name, "is not a short link such as go.example.com/poster")
		}
		if grant.Permit(string(key.Domain)) != nil || within.Domain != "" && within.Domain != key.Domain {
			continue
		}
		found, err := state.GetLink(r, key)
		if err != nil {
			return err
		}
		switch {
		case found == nil && deletedCount:
			q.Subjects = append(q.Subjects, SlugSubject(key))
		case found != nil && within.Admits(found):
			q.Named = append(q.Named, found.Key())
			if err := q.AddLink(r, found); err != nil {
				return err
			}
		}
	}
	q.Subjects = report.Once(q.Subjects)
	return nil
}

// AddLink adds a link to the question, with all slugs that it has or had, for the days on which it had them: before
// and after, they may have belonged to other links.
func (q *Question) AddLink(r raftstore.Reader, l *link.Link) error {
	slugs, err := state.HeldSlugs(r, l)
	if err != nil {
		return err
	}
	for _, held := range slugs {
		subject := SlugSubject(link.Key{Domain: l.Domain, Slug: link.Slug(held.Slug)})
		subject.Link = string(l.Slug)
		subject.From = q.dayOn(l.Domain, held.Since)
		if !held.Until.IsZero() {
			subject.To = q.dayOn(l.Domain, held.Until)
		}
		q.Subjects = append(q.Subjects, subject)
	}
	q.Imported += l.ImportedClicks
	return nil
}

// dayOn returns the day of a time on a domain. Times that are not known are before 1971, and have day 0.
func (q *Question) dayOn(domain link.Domain, at time.Time) clicks.Day {
	if at.Year() <= firstYear {
		return 0
	}
	return DayIn(at, q.Zones(domain))
}
