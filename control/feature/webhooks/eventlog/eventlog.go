// Package eventlog reads the log of events as one user or token may see it. It must know nothing of HTTP.
package eventlog

import (
	"errors"
	"slices"

	"suodi/control/access/auth"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxScanned is how many events one page is chosen from. A token for one domain may find none in them.
const maxScanned = 10_000

// Reader is somebody who reads events.
type Reader struct {
	Grant      auth.Grant
	SeesClicks bool
}

// Page is some events, oldest first.
type Page struct {
	Events []*statepb.Event
	// Last is the id of the event after which the next page begins, which the reader need not see.
	Last string
	// More says that there may be further events already.
	More bool
}

// After returns at most limit events that follow the one with an id. An empty id begins with the oldest that is kept.
func (reader Reader) After(r raftstore.Reader, id string, limit int) (Page, error) {
	page := Page{Last: id}
	scanned := 0
	var reachErr error
	err := state.EventsAfter(r, id, func(event *statepb.Event) bool {
		if len(page.Events) == limit || scanned == maxScanned {
			page.More = true
			return false
		}
		scanned++
		page.Last = event.GetId()
		var isVisible bool
		isVisible, reachErr = reader.keepToReach(r, event)
		if !reader.SeesClicks {
			hideFigures(event)
		}
		isAboutRules := event.GetType() == state.EventRisk
		if isVisible && (!isAboutRules || reader.Grant.Has(auth.FiltersPush)) {
			page.Events = append(page.Events, event)
		}
		return reachErr == nil
	})
	return page, errors.Join(err, reachErr)
}

// hideFigures removes from an event how many people clicked a link or were shown a group's code, and reports' texts.
func hideFigures(event *statepb.Event) {
	isReport := event.GetType() == state.EventReport || event.GetType() == state.EventOffCourse
	for _, link := range event.GetLinks() {
		if isReport {
			link.Text, link.Chinese = "", ""
		}
		link.People, link.Bots = 0, 0
		for _, group := range link.GetSlots() {
			group.Left, group.Counted = 0, false
		}
	}
}

// keepToReach limits an event to the links that the reader may see, and reports whether any are left.
func (reader Reader) keepToReach(r raftstore.Reader, event *statepb.Event) (isVisible bool, err error) {
	grant := reader.Grant
	if !grant.Limited() && grant.See == nil {
		return true, nil
	}
	isHidden := func(domain, slug string, id uint64) bool {
		if !grant.Reaches(domain) {
			return true
		}
		sees, reachErr := state.ReachesEvent(r, domain, slug, id, grant.See)
		err = errors.Join(err, reachErr)
		return !sees
	}
	event.Links = slices.DeleteFunc(event.GetLinks(), func(link *statepb.EventLink) bool {
		return isHidden(link.GetDomain(), link.GetSlug(), link.GetId())
	})
	count := len(event.GetLinks())
	// An event about many links lists only a few of them, and has the slugs of all by domain.
	if len(event.GetAll()) > 0 {
		count = 0
		for _, domain := range event.GetAll() {
			domain.Slugs = slices.DeleteFunc(domain.GetSlugs(), func(slug string) bool {
				return isHidden(domain.GetDomain(), slug, 0)
			})
			count += len(domain.GetSlugs())
		}
		event.All = slices.DeleteFunc(event.GetAll(), func(domain *statepb.EventSlugs) bool {
			return len(domain.GetSlugs()) == 0
		})
	}
	event.Count = uint64(count)
	return count > 0, err
}
