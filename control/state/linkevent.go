package state

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// The types of events.
const (
	EventCreated = "link.created"
	EventUpdated = "link.updated"
	EventBanned  = "link.banned"
	EventExpired = "link.expired"
	EventDeleted = "link.deleted"
	// EventRestored is sent when a link is restored from the trash.
	EventRestored = "link.restored"
	// EventQuota is sent when all visits of a link's quota have been made.
	EventQuota = "link.quota_reached"
	// EventUnreachable is sent when several visitors have reported that a group's code does not
	// work.
	EventUnreachable = "live.unreachable"
	// EventDue lists the groups whose codes should be replaced. It is sent once a day,
	// and immediately for a live code whose groups have no places left.
	EventDue = "live.due"
	// EventWeek lists today's entries of a link's week, with the texts to post, once a
	// day.
	EventWeek = "week.today"
	// EventDead is sent when the destination of a link is gone.
	EventDead = "link.dead"
	EventTest = "test" // sent to a single webhook, whichever events it wants
)

// EventTypes returns the types that a webhook may ask for.
func EventTypes() []string {
	return append(DefaultEventTypes(), EventClicks)
}

// DefaultEventTypes returns the types that a webhook gets if it names none.
func DefaultEventTypes() []string {
	return []string{
		EventCreated, EventUpdated, EventBanned, EventExpired, EventDeleted, EventRestored, EventQuota, EventDead,
		EventFirstClick, EventUnreachable, EventDue, EventWeek, EventReport, EventOffCourse, EventSilent, EventRisk,
	}
}

// event is something that happened to a link in the command at hand.
type event struct {
	kind   string
	link   *statepb.Link
	clicks clicks.Count         // for EventClicks
	slots  []*statepb.EventSlot // of a live code
	posts  []*statepb.EventPost // of a week
	zone   string               // time zone of the times in slots and posts
	// What an event says that is not about a link.
	english, chinese string
	campaign         *Campaign // of a report, if it has recipients of its own
}

// noteChange adds the event for a link that was written.
func (a *applier) noteChange(old, stored *statepb.Link) {
	banned := uint32(link.StateBanned)
	switch {
	case old == nil:
		a.events = append(a.events, event{kind: EventCreated, link: stored})
	case stored.GetState() == banned && old.GetState() != banned:
		a.events = append(a.events, event{kind: EventBanned, link: stored})
	default:
		a.events = append(a.events, event{kind: EventUpdated, link: stored})
	}
}

// indexExpiry updates the index of links by expiry. If the expiry does not change, it is left
// alone, so that an expired link causes no second event.
func (a *applier) indexExpiry(flat []byte, old, stored *statepb.Link) {
	was, is := old.GetNotAfter(), stored.GetNotAfter()
	if was == is {
		return
	}
	if was != 0 {
		a.batch.Delete(expiryKey(was, flat))
	}
	if is != 0 {
		a.batch.Set(expiryKey(is, flat), nil)
	}
}

func expiryKey(at int64, flat []byte) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{prefixExpiry}, uint64(at)), flat...)
}

// NextExpiry returns when ExpireLinks is needed next, in Unix seconds: when a link expires, or the
// leases of one that may have used up its quota; 0 when there is none.
func NextExpiry(r raftstore.Reader) (int64, error) {
	for item, err := range r.Scan([]byte{prefixExpiry}, end([]byte{prefixExpiry})) {
		if err != nil {
			return 0, err
		}
		return int64(binary.BigEndian.Uint64(item.Key[1:])), nil
	}
	return 0, nil
}

// expireLinks adds events for links that have expired or used up their quotas, at most maxExpired
// at a time.
func (a *applier) expireLinks(*statepb.ExpireLinks) (*statepb.Outcome, error) {
	until := expiryKey(a.command.GetTime()/1e9+1, nil)
	var keys [][]byte
	for item, err := range a.batch.Scan([]byte{prefixExpiry}, until) {
		if err != nil {
			return nil, err
		}
		if len(keys) == maxExpired {
			break
		}
		keys = append(keys, bytes.Clone(item.Key))
	}
	for _, k := range keys {
		a.batch.Delete(k)
		if k[9] == 0 {
			if err := a.checkQuota(k[10:]); err != nil {
				return nil, err
			}
			continue
		}
		stored := &statepb.Link{}
		_, found, err := get(a.batch, linkKey(k[9:]), stored)
		if err != nil {
			return nil, err
		}
		if found && stored.GetDeletedAt() == 0 {
			a.events = append(a.events, event{kind: EventExpired, link: stored})
		}
	}
	return a.done(), nil
}

// writeEvents puts the command's events into the outboxes of the webhooks that want them. Many
// events of one type are combined.
func (a *applier) writeEvents() error {
	if len(a.events) == 0 {
		return nil
	}
	log, err := a.eventLog()
	if err != nil {
		return err
	}
	if log != nil {
		if err := a.logEvents(log); err != nil {
			return err
		}
	}
	if a.cache.noWebhooks {
		return nil
	}
	hooks, err := Webhooks(a.batch)
	if err != nil {
		return err
	}
	a.cache.noWebhooks = len(hooks) == 0
	for i := range hooks {
		if log != nil {
			if err := a.sendEvents(&hooks[i]); err != nil {
				return err
			}
			continue
		}
		for _, kind := range EventTypes() {
			if !slices.Contains(hooks[i].GetEvents(), kind) {
				continue
			}
			for _, e := range a.eventsOf(kind, &hooks[i]) {
				put := a.put
				if kind == EventClicks {
					put = a.putClicks
				}
				if err := put(&hooks[i], e); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// isCombined reports whether a command's events of a type are always combined into one with all
// links.
func isCombined(kind string) bool { return kind == EventClicks || kind == EventDue }

// eventsOf returns the command's events of a type that a webhook wants, before eventLogVersion.
func (a *applier) eventsOf(kind string, w *Webhook) (events []*statepb.Event) {
	var links []*statepb.EventLink
	count := 0
	for _, e := range a.events {
		if e.kind != kind || !w.wants(e.link) {
			continue
		}
		if count++; count <= maxSingle || isCombined(kind) || kind == EventWeek {
			l := &statepb.EventLink{
				Domain: e.link.GetDomain(), Slug: e.link.GetSlug(), Url: e.link.GetUrl(), Title: e.link.GetTitle(),
				People: e.clicks.People, Bots: e.clicks.Bots, Slots: e.slots, Posts: e.posts, TimeZone: e.zone, Text: e.english, Chinese: e.chinese,
			}
			if kind == EventClicks {
				l.Url = "" // to keep events with many links small
			}
			links = append(links, l)
		}
	}
	build := func(n, count int, links []*statepb.EventLink) *statepb.Event {
		return &statepb.Event{
			Id: fmt.Sprintf("%s-%s-%d", FormatID(a.newID()), kind, n), Type: kind, At: a.command.GetTime(), Actor: a.command.GetActor(),
			Count: uint64(count), Links: links,
		}
	}
	if kind != EventWeek && (count > maxSingle || isCombined(kind) && count > 0) { // posts are copied one by one
		return append(events, build(0, count, links))
	}
	for n, l := range links {
		events = append(events, build(n, 1, []*statepb.EventLink{l}))
	}
	return events
}
