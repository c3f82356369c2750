package link

import (
	"maps"
	"sync"
	"sync/atomic"
	"time"
)

// maxZones bounds how many time zones are cached; the database has about 600.
const maxZones = 1000

// Zones returns local times in time zones of the IANA database. It is safe for
// concurrent use. The zero Zones is ready to use.
type Zones struct {
	known atomic.Pointer[map[string]*time.Location] // nil for a name that is unknown
	mutex sync.Mutex                                // held while adding to known
}

// Local returns the minute of the day, 0 to 1439, and the day, counted from 1970-01-01, at
// a unix second in a zone; "" is UTC. It allocates only at the first use of a zone.
func (z *Zones) Local(zone []byte, unix int64) (minute, day int, ok bool) {
	location, ok := z.location(zone)
	if !ok {
		return 0, 0, false
	}
	_, offset := time.Unix(unix, 0).In(location).Zone()
	local := int(unix) + offset
	day = local / secondsOfDay
	return local % secondsOfDay / 60, day, true
}

// weekdayOf returns the weekday, 0 Monday to 6 Sunday, of a day counted from 1970-01-01, a
// Thursday.
func weekdayOf(day int) int { return (day + 3) % 7 }

func (z *Zones) location(zone []byte) (*time.Location, bool) {
	if len(zone) == 0 {
		return time.UTC, true
	}
	if known := z.known.Load(); known != nil {
		if location, seen := (*known)[string(zone)]; seen {
			return location, location != nil
		}
	}
	return z.load(string(zone))
}

func (z *Zones) load(zone string) (*time.Location, bool) {
	z.mutex.Lock()
	defer z.mutex.Unlock()
	known := map[string]*time.Location{}
	if old := z.known.Load(); old != nil {
		if len(*old) >= maxZones {
			return nil, false
		}
		known = maps.Clone(*old)
	}
	location, err := loadZone(zone)
	if err != nil {
		location = nil
	}
	known[zone] = location
	z.known.Store(&known)
	return location, location != nil
}

// loadZone is time.LoadLocation without "Local": edges may be in another zone.
func loadZone(zone string) (*time.Location, error) {
	if zone == "Local" || len(zone) > maxZone {
		return nil, Refuse("zone", zone, "is not an IANA time zone", "use one like Asia/Shanghai or UTC")
	}
	return time.LoadLocation(zone)
}
