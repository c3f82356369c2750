package link

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// The limits of a live code.
const (
	MaxSlots    = 64
	MaxSlotSize = 1_000_000
	MaxKeep     = 30
	maxSlotName = 60  // characters
	maxTopic    = 30  // characters
	maxCode     = 300 // bytes: phones have trouble scanning longer ones
	maxKind     = 30  // characters
	maxRules    = 2000
	keepDays    = 7
	// MaxLasts is the longest time in hours that a live code with a limited
	// duration may be open.
	MaxLasts = 24 * 366
)

// Live makes a link a live code: visitors get a page with the code of one group, the
// first that is open and has places left. If there is none, they go to the link's
// URL.
type Live struct {
	Notice string `json:"notice,omitempty" doc:"What the page says above the code, at most 200 characters."`
	Keep   int    `json:"keep,omitempty" doc:"Number of days for which a visitor keeps seeing the same group, 1 to 30; default: 7."`
	Slots  []Slot `json:"slots" required:"false" maxItems:"64" doc:"The groups, in the order in which they fill up."`

	Kind     string `json:"kind,omitempty" doc:"What kind of group it is, at most 30 characters: any word, or the name of a preset, such as flash. The live code gets the hours and pass of the preset unless it has its own."`
	Next     Slug   `json:"next,omitempty" doc:"Where members go next: the slug of another live code or link on the domain. Once this live code has ended or been archived, its page leads there."`
	Farewell string `json:"farewell,omitempty" doc:"Text on its page once it has ended or been archived, at most 200 characters."`
	Lasts    int    `json:"lasts,omitempty" doc:"How many hours it is open: it then ends automatically, for everybody at the same time. Setting or changing this sets not_after, and removing it removes not_after."`
	Rules    string `json:"rules,omitempty" doc:"Group rules, for the staff who look after the groups, at most 2,000 characters. Visitors do not see them."`
	Welcome  string `json:"welcome,omitempty" doc:"Welcome text that staff send to new members, at most 500 characters."`
	Pass     bool   `json:"pass,omitempty" doc:"Only visitors with a pass see a code, such as members of a paid group; others go to url. The shop issues passes."`

	FormerTopics []FormerTopic `json:"former_topics,omitempty" maxItems:"64" doc:"Names that topics had before they were renamed, so that printed posters keep working. They are added and kept automatically."`
}

// Slot is one group behind a live code.
type Slot struct {
	ID     uint32 `json:"id,omitempty" doc:"Number of the group within the link. If left out, a group with the same name keeps its number and a new group gets the next."`
	Name   string `json:"name,omitempty" doc:"Name that staff use for the group, at most 60 characters; unique within the link."`
	URL    string `json:"url,omitempty" doc:"Content of the group's code: an http or https address of at most 300 bytes. Edges draw the code from it. Empty: the group has no code yet."`
	Topic  string `json:"topic,omitempty" doc:"Shop, district or subject that the visitor chooses first, at most 30 characters. Empty: for everybody."`
	Size   uint32 `json:"size,omitempty" doc:"Maximum number of members of the group; 0: no limit."`
	Paused bool   `json:"paused,omitempty" doc:"Whether the group is skipped."`
	Daily  uint32 `json:"daily,omitempty" doc:"How many visitors per day are shown the code, if it belongs to a staff member who adds people one by one; 0: any number. Use it instead of size."`

	Care  string     `json:"care,omitempty" doc:"What was last done about the group because it was quiet: revive, migrate or close."`
	Cared *time.Time `json:"cared,omitempty" doc:"When that was done."`

	Members uint32     `json:"members,omitempty" doc:"How many members the group had at the last count. The code is shown to as many visitors as there are places left."`
	Counted *time.Time `json:"counted,omitempty" doc:"When the members were counted: visitors are counted from then on. If left out, counting continues, or restarts now if the number of members has changed."`
	Since   *time.Time `json:"since,omitempty" doc:"When this group took its place in the list. A different time means that it is a new group, which no visitor has seen yet; if left out, it is the same group."`
	Ends    *time.Time `json:"ends,omitempty" doc:"When the code stops working, to the second; default: never."`
}

// Cares are the measures for a quiet group: post a text with its link to its members, lead
// them to another group, or send it no new ones.
var Cares = []string{"revive", "migrate", "close"}

// Places returns how many visitors are shown the group's code after its members were
// counted. It is only meaningful for groups with a size.
func (s *Slot) Places() uint32 { return places(s.Size, s.Members) }

func places(size, members uint32) uint32 { return size - min(size, members) }

// FindSlot returns the slot with an ID, nil if there is none.
func (l *Live) FindSlot(id uint32) *Slot {
	if l == nil {
		return nil
	}
	if i := slices.IndexFunc(l.Slots, func(s Slot) bool { return s.ID == id }); i >= 0 {
		return &l.Slots[i]
	}
	return nil
}

// InheritLive fills in what a change of a live code or a page leaves out from the link before it: the
// IDs of groups and buttons, by their names, and the start of counting places. New groups are
// counted from now. IDs are never reused: links that were sent to staff refer to one group.
func (l *Link) InheritLive(before *Link, now time.Time) {
	l.endLive(before, now)
	l.LastSlot = max(l.LastSlot, before.LastSlot, before.Live.lastSlot(), l.Live.lastSlot())
	// Too many are refused, whatever their IDs.
	if l.Live != nil && len(l.Live.Slots) <= MaxSlots {
		l.Live.inherit(before.Live, &l.LastSlot, now.UTC().Truncate(time.Second))
		l.Live.inheritTopics(before.Live)
	}
	if l.Page != nil && len(l.Page.Buttons) <= maxButtons {
		l.Page.inherit(before.buttons(), &l.LastSlot)
	}
}

// endLive sets the end of a live code with a limited duration, unless the change sets it.
// It is the same for all visitors.
func (l *Link) endLive(before *Link, now time.Time) {
	lasted := 0
	if before.Live != nil {
		lasted = before.Live.Lasts
	}
	if l.Live == nil || l.Live.Lasts == lasted || !sameTime(l.NotAfter, before.NotAfter) {
		return
	}
	if l.Live.Lasts <= 0 { // without a limited duration
		l.NotAfter = nil
		return
	}
	if l.NotBefore != nil && l.NotBefore.After(now) {
		now = *l.NotBefore
	}
	l.NotAfter = new(now.UTC().Truncate(time.Second).Add(time.Duration(min(l.Live.Lasts, MaxLasts)) * time.Hour))
}

func sameTime(a, b *time.Time) bool { return a == b || a != nil && b != nil && a.Equal(*b) }

func (l *Live) inherit(old *Live, last *uint32, now time.Time) {
	for i := range l.Slots {
		s := &l.Slots[i]
		if s.ID == 0 {
			for _, was := range old.slots() {
				if was.Name == strings.TrimSpace(s.Name) && l.FindSlot(was.ID) == nil {
					s.ID = was.ID
				}
			}
		}
		if s.ID == 0 {
			*last++
			s.ID = *last
		}
		s.inherit(old.FindSlot(s.ID), now)
	}
}

// inherit fills in the start of counting; was is nil for a new group.
func (s *Slot) inherit(was *Slot, now time.Time) {
	isSame := was != nil && (s.Since == nil || was.Since != nil && s.Since.Equal(*was.Since))
	switch {
	case isSame:
		s.Since = was.Since
	case s.Since == nil:
		s.Since = &now
	}
	if s.Counted == nil && isSame && (s.Members == 0 || s.Members == was.Members) {
		s.Members, s.Counted = was.Members, was.Counted
	}
	if s.Counted == nil {
		s.Counted = &now
	}
}

func (l *Live) lastSlot() (last uint32) {
	for _, s := range l.slots() {
		last = max(last, s.ID)
	}
	return last
}

func (l *Live) slots() []Slot {
	if l == nil {
		return nil
	}
	return l.Slots
}

// normalizeLive normalizes the live code and sets the kind that follows from
// it.
func (l *Link) normalizeLive(p *Problems, policy DestinationPolicy) {
	if l.Live == nil {
		if l.Kind == KindLive {
			l.Kind = KindRedirect
		}
		return
	}
	l.Kind = KindLive
	if len(l.Routes) > 0 || l.Split != nil || l.Quota != nil || l.answersBelow() {
		p.add("live", "", "cannot be combined with routes, split, quota or paths below the slug", "remove them: a live code's groups have their own limits and end times")
	}
	live := *l.Live
	live.Notice = cleanPeoplesText(p, "live.notice", live.Notice, limit{MaxTitle, "characters"})
	live.Farewell = cleanPeoplesText(p, "live.farewell", live.Farewell, limit{MaxTitle, "characters"})
	live.Rules = cleanLines(p, "live.rules", live.Rules, limit{maxRules, "characters"})
	live.Welcome = cleanLines(p, "live.welcome", live.Welcome, limit{maxEntryText, "characters"})
	live.Kind = cleanText(p, "live.kind", live.Kind, limit{maxKind, "characters"})
	l.normalizeNext(p, &live)
	if live.Keep == 0 {
		live.Keep = keepDays
	}
	if live.Keep < 0 || live.Keep > MaxKeep {
		p.add("live.keep", itoa(live.Keep), "is not a valid number of days", fmt.Sprintf("use 1 to %d", MaxKeep))
	}
	if live.Lasts < 0 || live.Lasts > MaxLasts {
		p.add("live.lasts", itoa(live.Lasts), "is not a valid number of hours", fmt.Sprintf("use 1 to %d, or leave it out for no limit", MaxLasts))
	}
	if len(l.Live.Slots) > MaxSlots {
		p.add("live.slots", "", fmt.Sprintf("has %d groups", len(l.Live.Slots)), fmt.Sprintf("use at most %d, and another live code for the rest", MaxSlots))
		return
	}
	live.Slots = make([]Slot, len(l.Live.Slots))
	for i, s := range l.Live.Slots {
		field := "live.slots[" + itoa(i) + "]"
		s.normalize(p, field, policy)
		for _, other := range live.Slots[:i] {
			switch {
			case s.ID != 0 && s.ID == other.ID:
				p.add(field+".id", fmt.Sprint(s.ID), "belongs to another group", "leave it out for a new group")
			case s.Name == other.Name:
				p.add(field+".name", s.Name, "belongs to another group", "give each group its own name")
			case s.URL != "" && s.URL == other.URL:
				p.add(field+".url", s.URL, "is also the code of "+other.Name, "use this group's own code")
			}
		}
		live.Slots[i] = s
	}
	live.normalizeFormerTopics(p)
	l.Live = &live
}

// normalizeNext normalizes the slug that members go to next.
func (l *Link) normalizeNext(p *Problems, live *Live) {
	if live.Next == "" {
		return
	}
	next, err := parseSlug(string(live.Next))
	switch {
	case err != nil, next.IsOldAddress():
		p.add("live.next", string(live.Next), "is not a valid slug", "use the slug of another live code or link")
	case next == l.Slug:
		p.add("live.next", string(next), "is the live code itself", "specify the slug of another live code")
	default:
		live.Next = next
	}
}

func (s *Slot) normalize(p *Problems, field string, policy DestinationPolicy) {
	if s.Name = cleanText(p, field+".name", s.Name, limit{maxSlotName, "characters"}); s.Name == "" {
		s.Name = "#" + fmt.Sprint(s.ID)
	}
	s.Topic = cleanPeoplesText(p, field+".topic", s.Topic, limit{maxTopic, "characters"})
	s.Since = cleanTime(p, field+".since", s.Since, "leave it out")
	s.Counted = cleanTime(p, field+".counted", s.Counted, "leave it out")
	s.Cared = cleanTime(p, field+".cared", s.Cared, "leave it out")
	if s.Care != "" && !slices.Contains(Cares, s.Care) {
		p.add(field+".care", s.Care, "is not a known action", "use "+orList(Cares))
	}
	s.Ends = cleanTime(p, field+".ends", s.Ends, "use a time in the future, or leave it out for never")
	if s.Daily > 0 && s.Size > 0 {
		p.add(field+".daily", fmt.Sprint(s.Daily), "cannot be combined with a size", "use one of the two")
	}
	for name, number := range map[string]uint32{".size": s.Size, ".members": s.Members, ".daily": s.Daily} {
		if number > MaxSlotSize {
			p.add(field+name, fmt.Sprint(number), "is more than any group can have", fmt.Sprintf("use at most %d", MaxSlotSize))
		}
	}
	s.URL = cleanURL(p, field+".url", s.URL, DestinationPolicy{OwnDomains: policy.OwnDomains})
	limit{maxCode, "bytes"}.check(p, field+".url", s.URL)
}
