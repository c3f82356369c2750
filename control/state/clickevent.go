package state

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

const (
	// EventFirstClick is sent when a person follows a link for the first time.
	EventFirstClick = "link.first_click"
	// EventClicks reports clicks on links and their number. There are many of them each minute, so
	// a webhook gets them only if it names this type.
	EventClicks = "clicks"
)

// wantedClickEvents reports whether any webhook wants events for first clicks, and for all clicks.
func (a *applier) wantedClickEvents() (first, all bool, err error) {
	hooks, err := Webhooks(a.batch)
	for _, hook := range hooks {
		first = first || slices.Contains(hook.GetEvents(), EventFirstClick)
		all = all || slices.Contains(hook.GetEvents(), EventClicks)
	}
	return first, all, err
}

// addClickEvents adds the events for a clicked link.
func (a *applier) addClickEvents(sum *clicks.Outline, all, first bool) error {
	stored, err := a.clickedLink(sum.Subject)
	if err != nil || stored == nil {
		return err
	}
	if all {
		a.events = append(a.events, event{kind: EventClicks, link: stored, clicks: sum.Total})
	}
	if first {
		a.events = append(a.events, event{kind: EventFirstClick, link: stored})
	}
	return nil
}

// clickedLink returns the link that was clicked under its own slug or an alias, nil if it no longer
// exists.
func (a *applier) clickedLink(subject clicks.Subject) (*statepb.Link, error) {
	slug := subject.Name
	for {
		stored := &statepb.Link{}
		_, found, err := get(a.batch, linkKey(link.Key{Domain: subject.Domain, Slug: link.Slug(slug)}.Bytes()), stored)
		switch {
		case err != nil || !found:
			return nil, err
		case stored.GetAliasOf() != "":
			slug = stored.GetAliasOf() // aliases always name the link itself
		case stored.GetDeletedAt() != 0:
			return nil, nil
		default:
			return stored, nil
		}
	}
}

// Clicks arrive faster than some webhooks accept events. While events wait in the outbox, further
// clicks are added to a running count per link, which becomes an event when the others are
// delivered: so a receiver that is down for days costs no more than one count per link, and loses
// no click.

// runningCounts returns the key prefix of a webhook's running counts.
func runningCounts(name string) []byte {
	return append(append([]byte{prefixWebhook, webhookClicks}, name...), 0)
}

// putClicks puts a clicks event into a webhook's outbox if that is empty, and otherwise adds its
// links to the running counts.
func (a *applier) putClicks(w *Webhook, event *statepb.Event) error {
	if w.Waiting() == 0 {
		return a.put(w, event)
	}
	return a.addRunning(w, event)
}

// addRunning adds an event's links to a webhook's running counts. An event without links holds
// their place in the outbox.
func (a *applier) addRunning(w *Webhook, event *statepb.Event) error {
	running := runningCounts(w.GetName())
	counts, _, err := a.runningClicks(running, 1)
	if err != nil {
		return err
	}
	links := event.GetLinks()
	if len(counts) == 0 {
		event.Links, event.Count = nil, 0
		if err := a.put(w, event); err != nil {
			return err
		}
	}
	for _, l := range links {
		k := key(prefixWebhook, running[1:], []byte(l.GetDomain()), []byte{0}, []byte(l.GetSlug()))
		before := &statepb.EventLink{}
		if _, err := getPlain(a.batch, k, before); err != nil {
			return err
		}
		count := clicks.Count{People: before.GetPeople(), Bots: before.GetBots()}
		count.Add(clicks.Count{People: l.GetPeople(), Bots: l.GetBots()})
		l.People, l.Bots = count.People, count.Bots
		if err := a.setPlain(k, l); err != nil {
			return err
		}
	}
	return nil
}

// runningClicks returns at most the given number of running counts, and the key of the last one.
func (a *applier) runningClicks(running []byte, most int) (links []*statepb.EventLink, last []byte, err error) {
	for item, err := range a.batch.Scan(running, end(running)) {
		if err != nil {
			return nil, nil, err
		}
		l := &statepb.EventLink{}
		if err := proto.Unmarshal(item.Value, l); err != nil {
			return nil, nil, fmt.Errorf("state key %q: %w", item.Key, err)
		}
		links, last = append(links, l), append(last[:0], item.Key...)
		if len(links) == most {
			break
		}
	}
	return links, last, nil
}

// fillClicksEvent fills an event of the webhook's outbox with the running counts if it is the one that
// holds their place. Counts that do not fit wait for another event. Once filled, the event does not
// change, because it may be in flight.
func (a *applier) fillClicksEvent(w *Webhook, number uint64) error {
	at, event := numberedKey(eventsOf(w.GetName()), number), &statepb.Event{}
	if found, err := getPlain(a.batch, at, event); err != nil || !found || event.GetType() != EventClicks || len(event.GetLinks()) > 0 {
		return err
	}
	running := runningCounts(w.GetName())
	links, last, err := a.runningClicks(running, maxClickedLinks)
	if err != nil || len(links) == 0 {
		return err
	}
	a.batch.DeleteRange(running, append(last, 0))
	if event.At, err = a.notBefore(); err != nil { // events are dropped by age
		return err
	}
	event.Links, event.Count = links, uint64(len(links))
	if err := a.setPlain(at, event); err != nil {
		return err
	}
	if rest, _, err := a.runningClicks(running, 1); err != nil || len(rest) == 0 {
		return err
	}
	return a.put(w, &statepb.Event{Id: FormatID(a.newID()) + "-" + EventClicks, Type: EventClicks, At: event.GetAt(), Actor: event.GetActor()})
}
