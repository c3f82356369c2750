package state

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// The event log has every event that webhooks may get, whether there are any or not, except for clicks,
// of which there are too many. It answers what has changed since an event. Changing these makes nodes of
// two versions apply a command differently.
const (
	// MaxEventLog is the size of the log in bytes; the oldest events are removed first.
	MaxEventLog = 256 << 20
	// KeepEvents is how long events are kept.
	KeepEvents = 7 * 24 * time.Hour
	// Events are removed in groups, so that not every command has to look for old ones.
	maxTrimmed = 2000
	trimBytes  = 256 << 10
	trimTime   = time.Hour
)

// ErrEventGone is returned for the id of an event that is older than the log, or that never happened in
// the cluster's present: it was restored from a backup made before.
var ErrEventGone = errors.New("the event is no longer in the log")

// ErrBadEventID is returned for text that is not an event's id.
var ErrBadEventID = errors.New("not an event's id")

var (
	loggedEvents = []byte{prefixWebhook, webhookEventLog}
	eventLogKey  = []byte{prefixWebhook, webhookEventLogState}
)

// eventPosition returns where an event is in the log.
func eventPosition(id uint64, number uint32) []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(nil, id), number)
}

// eventLog returns the state of the event log, nil before eventLogVersion.
func (a *applier) eventLog() (*statepb.EventLog, error) {
	if a.cache.events != nil {
		return a.cache.events, nil
	}
	version, err := ClusterVersion(a.batch)
	if err != nil || version < eventLogVersion {
		return nil, err
	}
	log := &statepb.EventLog{}
	found, err := getPlain(a.batch, eventLogKey, log)
	if err != nil {
		return nil, err
	}
	if !found {
		log.Removed = eventPosition(a.newID()-1, math.MaxUint32)
	}
	a.cache.events = log
	return log, nil
}

// told returns the command's events that are wanted, in the order in which they happened. Many events of
// one type are combined into one, at the place of the first.
func (a *applier) told(wanted func(*event) bool) (told []*statepb.Event) {
	type group struct {
		first, count int
		combined     *statepb.Event
	}
	groups := map[string]*group{}
	for i := range a.events {
		e := &a.events[i]
		all := groups[e.kind]
		if all == nil {
			all = &group{first: i}
			groups[e.kind] = all
		}
		if wanted(e) {
			all.count++
		}
	}
	for i := range a.events {
		e := &a.events[i]
		all, whole := groups[e.kind], isCombined(e.kind)
		if !wanted(e) || !whole && len(all.combined.GetLinks()) == maxSingle { // it names no more
			continue
		}
		l := &statepb.EventLink{
			Domain: e.link.GetDomain(), Slug: e.link.GetSlug(), Url: e.link.GetUrl(), Title: e.link.GetTitle(), Id: e.link.GetId(),
			People: e.clicks.People, Bots: e.clicks.Bots, Slots: e.slots, Posts: e.posts, TimeZone: e.zone, Text: e.english, Chinese: e.chinese,
		}
		if !whole && (all.count <= maxSingle || e.kind == EventWeek) { // posts are copied one by one
			single := a.newEvent(e.kind, i, 1, l)
			if e.campaign != nil {
				single.Campaign = e.campaign.GetName()
			}
			told = append(told, single)
			continue
		}
		if e.kind == EventClicks {
			l.Url = "" // to keep events with many links small
		}
		if all.combined == nil {
			all.combined = a.newEvent(e.kind, all.first, all.count)
			told = append(told, all.combined)
		}
		all.combined.Links = append(all.combined.Links, l)
	}
	return told
}

func (a *applier) newEvent(kind string, number, count int, links ...*statepb.EventLink) *statepb.Event {
	return &statepb.Event{
		Id: fmt.Sprintf("%s-%s-%d", FormatID(a.newID()), kind, number), Type: kind, At: a.command.GetTime(), Actor: a.command.GetActor(),
		Count: uint64(count), Links: links,
	}
}

// sendEvents puts the command's events that a webhook wants into its outbox.
func (a *applier) sendEvents(w *Webhook) error {
	gets := func(e *event) bool {
		isChosen := e.campaign != nil && e.campaign.HasChosen(w) && e.campaign.MayChoose(w, e.link.GetTags())
		return isChosen || slices.Contains(w.GetEvents(), e.kind) && w.wants(e.link)
	}
	for _, e := range a.told(gets) {
		put := a.put
		if e.GetType() == EventClicks {
			put = a.putClicks
		}
		if err := put(w, e); err != nil {
			return err
		}
	}
	return nil
}

// logEvents adds the command's events to the log.
func (a *applier) logEvents(log *statepb.EventLog) error {
	at, err := a.notBefore()
	if err != nil {
		return err
	}
	for _, e := range a.told(func(e *event) bool { return e.kind != EventClicks }) {
		if e.GetCount() > uint64(len(e.GetLinks())) {
			e.All = a.slugsOf(e.GetType())
		}
		e.At = at
		_, number, err := parseEventID(e.GetId())
		if err != nil {
			return err
		}
		value, err := proto.MarshalOptions{Deterministic: true}.Marshal(e)
		if err != nil {
			return err
		}
		a.batch.Set(key(prefixWebhook, loggedEvents[1:], eventPosition(a.newID(), number)), value)
		log.Bytes += uint64(len(value))
		log.Last = e.GetId()
		if log.GetOldest() == 0 {
			log.Oldest = at
		}
	}
	return a.trimEvents(log)
}

// slugsOf returns the links of the command's events of a type.
func (a *applier) slugsOf(kind string) (all []*statepb.EventSlugs) {
	for _, e := range a.events {
		if e.kind != kind {
			continue
		}
		i := slices.IndexFunc(all, func(s *statepb.EventSlugs) bool { return s.GetDomain() == e.link.GetDomain() })
		if i < 0 {
			i, all = len(all), append(all, &statepb.EventSlugs{Domain: e.link.GetDomain()})
		}
		all[i].Slugs = append(all[i].Slugs, e.link.GetSlug())
	}
	return all
}

// trimEvents removes the oldest events from a log that has become too large or too old.
func (a *applier) trimEvents(log *statepb.EventLog) error {
	known, err := a.retention()
	if err != nil {
		return err
	}
	older := func(at int64, limit time.Duration) bool {
		return at != 0 && known.time != math.MinInt64 && known.time-at > int64(limit)
	}
	if log.GetBytes() <= MaxEventLog && !older(log.GetOldest(), KeepEvents) {
		return nil
	}
	var removed [][]byte
	log.Oldest = 0
	for item, err := range a.batch.Scan(append(slices.Concat(loggedEvents, log.GetRemoved()), 0), end(loggedEvents)) {
		if err != nil {
			return err
		}
		e := &statepb.Event{}
		if err := proto.Unmarshal(item.Value, e); err != nil {
			return fmt.Errorf("state key %q: %w", item.Key, err)
		}
		if len(removed) == maxTrimmed || log.GetBytes() <= MaxEventLog-trimBytes && !older(e.GetAt(), KeepEvents-trimTime) {
			log.Oldest = e.GetAt()
			break
		}
		log.Bytes -= min(log.GetBytes(), uint64(len(item.Value)))
		removed = append(removed, bytes.Clone(item.Key))
	}
	for _, k := range removed {
		a.batch.Delete(k)
		log.Removed = k[len(loggedEvents):]
	}
	return nil
}

// parseEventID returns the parts of an event's id that determine its place. Events that are not in the log
// have ids without a number, and come after all others of their command.
func parseEventID(text string) (id uint64, number uint32, err error) {
	first, rest, _ := strings.Cut(text, "-")
	if id, err = ParseID(first); err != nil {
		return 0, 0, ErrBadEventID
	}
	if rest == "" || rest == EventClicks {
		return id, math.MaxUint32, nil
	}
	kind, last, found := strings.Cut(rest, "-")
	n, err := strconv.ParseUint(last, 10, 32)
	if !found || err != nil || !slices.Contains(EventTypes(), kind) {
		return 0, 0, ErrBadEventID
	}
	if kind == EventClicks {
		n = math.MaxUint32
	}
	return id, uint32(n), nil
}

// LastEvent returns the id of the newest event in the log, empty for none.
func LastEvent(r raftstore.Reader) (string, error) {
	log := &statepb.EventLog{}
	_, err := getPlain(r, eventLogKey, log)
	return log.GetLast(), err
}

// KeepsEvents reports whether the cluster keeps an event log.
func KeepsEvents(r raftstore.Reader) (bool, error) {
	version, err := ClusterVersion(r)
	return version >= eventLogVersion, err
}

// EventsAfter calls yield with the events that came after the one with an id, oldest first, until it
// returns false; an empty id means all that are kept. It returns ErrBadEventID or ErrEventGone for an id
// from which no complete answer is possible.
func EventsAfter(r raftstore.Reader, id string, yield func(*statepb.Event) bool) error {
	from := loggedEvents
	if id != "" {
		var err error
		if from, err = afterEvent(r, id); err != nil {
			return err
		}
	}
	for item, err := range r.Scan(from, end(loggedEvents)) {
		if err != nil {
			return err
		}
		e := &statepb.Event{}
		if err := proto.Unmarshal(item.Value, e); err != nil {
			return fmt.Errorf("state key %q: %w", item.Key, err)
		}
		if !yield(e) {
			break
		}
	}
	return nil
}

// afterEvent returns the first key that may belong to an event after the one with an id.
func afterEvent(r raftstore.Reader, id string) ([]byte, error) {
	command, number, err := parseEventID(id)
	if err != nil {
		return nil, err
	}
	log := &statepb.EventLog{}
	if _, err := getPlain(r, eventLogKey, log); err != nil {
		return nil, err
	}
	position := eventPosition(command, number)
	next := append(slices.Concat(loggedEvents, position), 0)
	switch c := bytes.Compare(position, log.GetRemoved()); {
	case c < 0:
		return nil, ErrEventGone
	case c == 0 || number == math.MaxUint32:
		return next, nil
	}
	// A webhook may get single events where the log has one that combines them with others. That one is
	// then returned again.
	var last []byte
	for item, err := range r.Scan(slices.Concat(loggedEvents, eventPosition(command, 0)), next) {
		if err != nil {
			return nil, err
		}
		last = append(last[:0], item.Key...)
	}
	switch {
	case last == nil:
		return nil, ErrEventGone
	case bytes.Equal(last, next[:len(next)-1]):
		return next, nil
	}
	return last, nil
}
