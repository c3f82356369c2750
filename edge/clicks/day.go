package clicks

import (
	"hash/maphash"
	"strings"
	"time"

	"suodi/control/protocol/clicks"
)

// domain caches the local time of a domain: the next click usually has the same.
type domain struct {
	name     string
	location *time.Location
	quarter  int64 // quarter of an hour, within which no time zone changes
	hour     int
	began    int64 // when that hour began, in Unix seconds
	day      *day
	days     []*day // of the window's clicks: rarely more than one
}

// day holds the counts of one day of a domain.
type day struct {
	number uint32 // in adder.days
	domain string
	day    clicks.Day
	key    [16]byte // of its visitors' hashes
	links  slugs
	absent slugs // missing ones
	// The counts of all links, and of all missing slugs.
	total, missing subject
	campaigns      map[string]*subject // with their own sums
}

// campaign returns the counts of a campaign.
func (d *day) campaign(name string) *subject {
	c := d.campaigns[name]
	if c == nil {
		c = &subject{}
		if d.campaigns == nil {
			d.campaigns = map[string]*subject{}
		}
		d.campaigns[name] = c
	}
	return c
}

// slugs are the visited slugs, in an open-addressed hash table: the next click is usually on
// another link, so each memory location that it touches is a cache miss.
type slugs struct {
	slots []slug // a power of two
	names []string
}

// slug counts the clicks of a slug, whether it exists or not. The bare domain has an empty slug,
// and so have missing slugs beyond the limit.
type slug struct {
	hash         uint64 // of its name, which is not compared: the seed is random; 0: the slot is free
	last         uint32 // index of its last click's note, plus 1
	people, bots uint32
	name         uint32 // in slugs.names
}

func (s *slug) count() clicks.Count {
	return clicks.Count{People: uint64(s.people), Bots: uint64(s.bots)}
}

// enter returns a domain, with day and hour set for a point in time.
func (a *adder) enter(name []byte, unix int64) *domain {
	d := a.domain
	if d == nil || string(name) != d.name {
		if d = a.domains[string(name)]; d == nil {
			d = &domain{name: string(name), location: a.site.Location(name), quarter: -1}
			a.domains[d.name] = d
			a.size += 200 + len(name)
		}
		a.domain = d
	}
	if quarter := unix / (15 * 60); quarter != d.quarter {
		day, hour := clicks.DayOf(time.Unix(unix, 0).In(d.location))
		d.quarter, d.hour, d.day = quarter, hour, a.dayOf(d, day)
		d.began = day.Begin(d.location).Unix() + int64(hour)*3600
	}
	return d
}

// minute returns the minute of the domain's current hour.
func (d *domain) minute(unix int64) uint32 { return uint32(min(max(unix-d.began, 0)/60, 59)) }

// dayOf returns a domain's day.
func (a *adder) dayOf(d *domain, number clicks.Day) *day {
	for _, known := range d.days {
		if known.day == number {
			return known
		}
	}
	added := &day{number: uint32(len(a.days)), domain: d.name, day: number, key: a.site.VisitorKey(number)}
	a.days, d.days = append(a.days, added), append(d.days, added)
	a.size += 1000
	return added
}

// slug returns the counts of a slug, adding it if necessary. At most most slugs are
// distinguished.
func (a *adder) slug(of *slugs, name []byte, most int) *slug {
	hash := hashOf(name)
	if known := of.find(hash); known != nil {
		return known
	}
	if len(of.names) >= most {
		name = nil
	}
	clean := clicks.CleanSlug(string(name))
	if cleanHash := hashOf([]byte(clean)); cleanHash != hash {
		hash = cleanHash
		if known := of.find(hash); known != nil {
			return known
		}
	}
	a.size += 100 + len(clean)
	if 4*len(of.names) >= 3*len(of.slots) {
		of.grow(a.pause)
	}
	return of.add(hash, clean)
}

// hashOf returns the hash of a slug.
func hashOf(name []byte) uint64 { return maphash.Bytes(hashSeed, name) | 1 }

// find returns the slug with a hash; nil: none.
func (s *slugs) find(hash uint64) *slug {
	if len(s.slots) == 0 {
		return nil
	}
	if slot := s.slot(hash); slot.hash != 0 {
		return slot
	}
	return nil
}

// slot returns the slot of a hash, which is free if the slug does not exist.
func (s *slugs) slot(hash uint64) *slug {
	mask := uint64(len(s.slots) - 1)
	for at := hash >> 1 & mask; ; at = (at + 1) & mask {
		if slot := &s.slots[at]; slot.hash == hash || slot.hash == 0 {
			return slot
		}
	}
}

// add adds a new slug. There must be a free slot.
func (s *slugs) add(hash uint64, name string) *slug {
	slot := s.slot(hash)
	*slot = slug{hash: hash, name: uint32(len(s.names))}
	s.names = append(s.names, name)
	return slot
}

// grow doubles the table. There may be many slugs, so it yields to visits in between.
func (s *slugs) grow(pause func()) {
	before := s.slots
	s.slots = make([]slug, max(8, 2*len(before)))
	for i, slot := range before {
		if slot.hash != 0 {
			*s.slot(slot.hash) = slot
		}
		if i%slugsAtOnce == slugsAtOnce-1 {
			pause()
		}
	}
}

// slugsAtOnce is how many slugs are moved before it yields to visits.
const slugsAtOnce = 4096

// each yields all slugs with their names.
func (s *slugs) each(yield func(name string, known *slug) bool) {
	for i := range s.slots {
		if slot := &s.slots[i]; slot.hash != 0 && !yield(s.names[slot.name], slot) {
			return
		}
	}
}

// before compares days in the order of their sums.
func (d *day) before(other *day) int {
	if d.day != other.day {
		return int(d.day) - int(other.day)
	}
	return strings.Compare(d.domain, other.domain)
}
