package state

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"slices"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// How live codes are stored, and the secret that signs the links for staff.

func fromLive(l *link.Live) *statepb.Live {
	if l == nil {
		return nil
	}
	stored := &statepb.Live{
		Notice: l.Notice, Keep: uint32(l.Keep), Kind: l.Kind, Next: string(l.Next), Farewell: l.Farewell, Lasts: uint32(l.Lasts), Pass: l.Pass,
		Rules: l.Rules, Welcome: l.Welcome,
	}
	for _, s := range l.Slots {
		stored.Slots = append(stored.Slots, &statepb.Slot{
			Id: s.ID, Name: s.Name, Url: s.URL, Topic: s.Topic, Size: s.Size, Members: s.Members,
			Counted: seconds(s.Counted), Since: seconds(s.Since), Ends: seconds(s.Ends), Paused: s.Paused, Daily: s.Daily, Care: s.Care, Cared: seconds(s.Cared),
		})
	}
	for _, former := range l.FormerTopics {
		stored.FormerTopics = append(stored.FormerTopics, &statepb.FormerTopic{Name: former.Name, Topic: former.Topic})
	}
	return stored
}

func toLive(stored *statepb.Live) *link.Live {
	if stored == nil {
		return nil
	}
	l := &link.Live{
		Notice: stored.GetNotice(), Keep: int(stored.GetKeep()), Kind: stored.GetKind(), Next: link.Slug(stored.GetNext()), Farewell: stored.GetFarewell(),
		Lasts: int(stored.GetLasts()), Pass: stored.GetPass(), Rules: stored.GetRules(), Welcome: stored.GetWelcome(), Slots: make([]link.Slot, 0, len(stored.GetSlots())),
	}
	for _, s := range stored.GetSlots() {
		l.Slots = append(l.Slots, link.Slot{
			ID: s.GetId(), Name: s.GetName(), URL: s.GetUrl(), Topic: s.GetTopic(), Size: s.GetSize(), Members: s.GetMembers(),
			Counted: moment(s.GetCounted()), Since: moment(s.GetSince()), Ends: moment(s.GetEnds()), Paused: s.GetPaused(), Daily: s.GetDaily(), Care: s.GetCare(), Cared: moment(s.GetCared()),
		})
	}
	for _, former := range stored.GetFormerTopics() {
		l.FormerTopics = append(l.FormerTopics, link.FormerTopic{Name: former.GetName(), Topic: former.GetTopic()})
	}
	return l
}

// liveKey is the key of a link in the index of maintained links.
func liveKey(flat []byte) []byte { return key(prefixLive, flat) }

// isMaintained reports whether staff maintain a link regularly: a live code, or one with a week.
func isMaintained(l *statepb.Link) bool { return l.GetLive() != nil || l.GetWeek() != nil }

// indexMaintainedLinks updates the index of maintained links.
func (a *applier) indexMaintainedLinks(flat []byte, old, stored *statepb.Link) {
	switch was, is := isMaintained(old), isMaintained(stored); {
	case is && !was:
		a.batch.Set(liveKey(flat), nil)
	case was && !is:
		a.batch.Delete(liveKey(flat))
	}
}

// LiveCodes returns the live codes by domain and slug.
func LiveCodes(r raftstore.Reader) ([]*link.Link, error) {
	links, err := MaintainedLinks(r)
	return slices.DeleteFunc(links, func(l *link.Link) bool { return l.Live == nil }), err
}

// MaintainedLinks returns the links that staff maintain, by domain and slug: live codes, whose groups' codes they
// replace, and links with a weekly programme (link.Week), whose destinations they fill in.
func MaintainedLinks(r raftstore.Reader) (links []*link.Link, err error) {
	for item, err := range r.Scan([]byte{prefixLive}, end([]byte{prefixLive})) {
		if err != nil {
			return nil, err
		}
		stored := &statepb.Link{}
		revision, found, err := get(r, linkKey(item.Key[1:]), stored)
		if err != nil {
			return nil, err
		}
		if found && stored.GetDeletedAt() == 0 && isMaintained(stored) {
			links = append(links, ToLink(stored, revision))
		}
	}
	return links, nil
}

// AllMaintainedLinks is MaintainedLinks with those that somebody may not see: the caller decides what they learn of
// them.
func AllMaintainedLinks(r raftstore.Reader) ([]*link.Link, error) { return MaintainedLinks(whole(r)) }

var liveSecretKey = key(prefixCluster, []byte{'s'})

// LiveSecret returns the secret that signs the links with which staff replace a group's code, nil
// when there is none yet. Edges do not have it.
func LiveSecret(r raftstore.Reader) ([]byte, error) {
	secret, found, err := r.Get(liveSecretKey)
	if !found {
		return nil, err
	}
	return secret, err
}

func (a *applier) renewLiveSecret(op *statepb.RenewLiveSecret) (*statepb.Outcome, error) {
	secret, err := LiveSecret(a.batch)
	if err == nil && len(op.GetSecret()) > 0 && bytes.Equal(secret, op.GetReplaced()) {
		a.batch.Set(liveSecretKey, op.GetSecret())
	}
	return a.done(), err
}

// NewLiveSecret returns the operation that replaces the secret of LiveSecret, unless another
// command has replaced it by then. Old is the current secret, nil if there is none.
func NewLiveSecret(old []byte) *statepb.Operation {
	secret := make([]byte, sha256.Size)
	_, _ = rand.Read(secret) // never fails: it ends the program instead
	return &statepb.Operation{Operation: &statepb.Operation_RenewLiveSecret{RenewLiveSecret: &statepb.RenewLiveSecret{Secret: secret, Replaced: old}}}
}
