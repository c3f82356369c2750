package suodi

import (
	"encoding/binary"
	"net/netip"
	"strconv"
	"strings"
)

// Visit contains the facts about one visit. It must not be kept after the call, but the
// results of its methods may be. Texts are as the client sent them and may be invalid
// UTF-8. A fact that is not in the needs of manifest.json is zero or empty.
type Visit struct {
	record []byte
}

// NewVisit reads a record in the host's format, for tests.
func NewVisit(record []byte) *Visit { return &Visit{record: record} }

// Facts is a set of facts.
type Facts uint32

// The facts.
const (
	FactPlatforms Facts = 1 << iota
	FactLink
	FactVersions
	FactCountry
	FactLanguage
	FactClock
	FactIP
	FactHash
	FactHost
	FactSlug
	FactPath
	FactQuery
	FactReferrer
	FactUserAgent
	FactRequestedWith
	FactVisitor
	FactASN
	FactLabels
	FactFullVersions
	FactMinute
)

// Device is the kind of the visitor's device.
type Device uint8

// The devices.
const (
	DeviceUnknown Device = iota
	DeviceMobile
	DeviceTablet
	DeviceDesktop
)

// Platform is a platform's number.
type Platform uint8

// Set is a set of platforms.
type Set [4]uint64

// Has reports whether a platform is in the set.
func (s Set) Has(p Platform) bool { return s[p>>6]>>(p&63)&1 != 0 }

// Intersects reports whether the sets share a platform.
func (s Set) Intersects(t Set) bool { return s[0]&t[0]|s[1]&t[1]|s[2]&t[2]|s[3]&t[3] != 0 }

// IsEmpty reports whether the set has no platform.
func (s Set) IsEmpty() bool { return s == Set{} }

func (v *Visit) u16(at int) uint16 { return binary.LittleEndian.Uint16(v.record[at:]) }
func (v *Visit) u64(at int) uint64 { return binary.LittleEndian.Uint64(v.record[at:]) }

func (v *Visit) set(at int) Set {
	return Set{v.u64(at), v.u64(at + 8), v.u64(at + 16), v.u64(at + 24)}
}

func (v *Visit) text(at int) string {
	start := int(v.u16(at))
	return string(v.record[start : start+int(v.u16(at+2))])
}

// Facts returns the facts that are present.
func (v *Visit) Facts() Facts { return Facts(binary.LittleEndian.Uint32(v.record[8:])) }

// Platform returns the most specific platform.
func (v *Visit) Platform() Platform { return Platform(v.u16(12)) }

// OS returns the operating system's platform.
func (v *Visit) OS() Platform { return Platform(v.u16(14)) }

// OSMajor returns the operating system's major version, 0 = unknown.
func (v *Visit) OSMajor() int { return int(v.u16(16)) }

// BrowserMajor returns the browser's major version, 0 = unknown.
func (v *Visit) BrowserMajor() int { return int(v.u16(18)) }

// Device returns the kind of the device.
func (v *Visit) Device() Device { return Device(v.record[20]) }

// Bot reports whether the visitor is a robot.
func (v *Visit) Bot() bool { return v.record[21] != 0 }

// Weekday returns 1 for Monday … 7 for Sunday, in the domain's time zone.
func (v *Visit) Weekday() int { return int(v.record[22]) }

// Hour returns 0 … 23, in the domain's time zone.
func (v *Visit) Hour() int { return int(v.record[23]) }

// Date returns year, month and day in the domain's time zone.
func (v *Visit) Date() (year, month, day int) {
	date := int(binary.LittleEndian.Uint32(v.record[24:]))
	return date / 10000, date / 100 % 100, date % 100
}

// Country returns two letters, "ZZ" for unknown.
func (v *Visit) Country() string { return string(v.record[28:30]) }

// Time returns seconds since 1970-01-01 UTC.
func (v *Visit) Time() int64 { return int64(v.u64(32)) }

// Hash returns a number that is the same for the same visitor of the same link.
func (v *Visit) Hash() uint64 { return v.u64(40) }

// IP returns the visitor's address.
func (v *Visit) IP() netip.Addr { return netip.AddrFrom16([16]byte(v.record[48:])).Unmap() }

// Platforms returns all platforms of the visit.
func (v *Visit) Platforms() Set { return v.set(64) }

// Allow returns the link's allow set.
func (v *Visit) Allow() Set { return v.set(96) }

// Guard returns the link's guard set.
func (v *Visit) Guard() Set { return v.set(128) }

// Browser returns the browser's name.
func (v *Visit) Browser() string { return v.text(160) }

// Region returns the region within the country.
func (v *Visit) Region() string { return v.text(164) }

// Language returns the visitor's preferred language.
func (v *Visit) Language() string { return v.text(168) }

// Host returns the host that was visited.
func (v *Visit) Host() string { return v.text(172) }

// Slug returns the link's slug.
func (v *Visit) Slug() string { return v.text(176) }

// Path returns the path of the request.
func (v *Visit) Path() string { return v.text(180) }

// Query returns the query without the question mark.
func (v *Visit) Query() string { return v.text(184) }

// Referrer returns the page that the visitor came from.
func (v *Visit) Referrer() string { return v.text(188) }

// UserAgent returns the User-Agent header.
func (v *Visit) UserAgent() string { return v.text(192) }

// RequestedWith returns the Android package name of the visiting web view.
func (v *Visit) RequestedWith() string { return v.text(196) }

// Visitor returns a number that is the same for the same visitor of any link.
func (v *Visit) Visitor() uint64 { return v.u64(216) }

// ASN returns the number of the visitor's network, 0 = unknown.
func (v *Visit) ASN() uint32 { return binary.LittleEndian.Uint32(v.record[224:]) }

// Tagged reports whether the link has a tag.
func (v *Visit) Tagged(tag string) bool { return strings.Contains(v.text(228), "\n"+tag+"\n") }

// Campaign returns the link's campaign.
func (v *Visit) Campaign() string { return v.text(232) }

// AppVersion returns the app's version, such as 8.0.30.
func (v *Visit) AppVersion() string { return v.text(236) }

// OSVersion returns the operating system's version.
func (v *Visit) OSVersion() string { return v.text(240) }

// BrowserVersion returns the browser's version.
func (v *Visit) BrowserVersion() string { return v.text(244) }

// BrowserFamily returns the browser's name, whatever the device.
func (v *Visit) BrowserFamily() string { return v.text(248) }

// Minute returns 0 … 59, in the domain's time zone.
func (v *Visit) Minute() int { return int(v.record[252]) }

// QueryValue returns the first value for a name in the query, as sent (percent-encoded).
func (v *Visit) QueryValue(name string) (value string, ok bool) {
	for pair := range strings.SplitSeq(v.Query(), "&") {
		if key, value, _ := strings.Cut(pair, "="); key == name {
			return value, true
		}
	}
	return "", false
}

// Asked returns the answer to an ask in manifest.json, by its index there, from 0.
func (v *Visit) Asked(place int) string {
	if 4*place+4 > int(v.u16(206)) {
		return ""
	}
	return v.text(int(v.u16(204)) + 4*place)
}

// Listed reports whether the text of an ask, such as "referrer_host in competitors", is on the list.
func (v *Visit) Listed(place int) bool { return v.Asked(place) != "" }

// Params returns all params as JSON, in canonical form: no white space, nothing
// escaped.
func (v *Visit) Params() string { return v.text(200) }

// param returns a parameter's value as JSON. The colon distinguishes a key from a text,
// since no text contains a quotation mark.
func (v *Visit) param(name string) string {
	_, value, ok := strings.Cut(v.Params(), `"`+name+`":`)
	if !ok {
		return ""
	}
	if text, ok := strings.CutPrefix(value, `"`); ok {
		return value[:strings.IndexByte(text, '"')+2]
	}
	return value[:strings.IndexAny(value, ",}")]
}

// ParamText returns a parameter of type string.
func (v *Visit) ParamText(name string) (text string, ok bool) {
	value := v.param(name)
	if value == "" || value[0] != '"' {
		return "", false
	}
	return value[1 : len(value)-1], true
}

// ParamInt returns a parameter of type int, or fallback if it is missing.
func (v *Visit) ParamInt(name string, fallback int64) int64 {
	if n, err := strconv.ParseInt(v.param(name), 10, 64); err == nil {
		return n
	}
	return fallback
}

// ParamBool returns a parameter of type bool, or fallback if it is missing.
func (v *Visit) ParamBool(name string, fallback bool) bool {
	switch v.param(name) {
	case "true":
		return true
	case "false":
		return false
	}
	return fallback
}
