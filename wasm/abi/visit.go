package abi

import "fmt"

// Sizes and names of version 1. Changing any of them breaks compatibility.
const (
	Version    = 1
	BufferSize = 8 << 10 // bytes a filter reserves for the visit
	HeadSize   = 256     // where the string area begins
	MaxParams  = 1 << 10

	// ManifestSection is the custom section that holds the Manifest.
	ManifestSection = "suodi.manifest"

	ExportMemory  = "memory"
	ExportVersion = "suodi_abi"
	ExportVisit   = "suodi_visit"
	ExportFilter  = "suodi_filter"
	ExportRule    = "suodi_rule" // optional
)

// Facts is a bit set of facts: what a filter needs, or what a visit holds.
type Facts uint32

// The facts. Their order is part of the format.
const (
	FactPlatforms Facts = 1 << iota // platform, platforms, device, bot, os
	FactLink                        // the link's allow and guard sets
	FactVersions                    // browser, browser major, os major
	FactCountry                     // country, region
	FactLanguage
	FactClock // time, date, hour, weekday
	FactIP
	FactHash
	FactHost
	FactSlug
	FactPath
	FactQuery
	FactReferrer
	FactUserAgent
	FactRequestedWith
	FactVisitor // visitor
	FactASN     // asn
	FactLabels  // the link's tags and campaign
	// FactFullVersions is the versions of app, system and browser as texts, and the browser's family.
	FactFullVersions
	FactMinute

	// AllFacts are those that a filter without a manifest gets, KnownFacts also the later ones, which
	// must be declared.
	AllFacts   = FactRequestedWith<<1 - 1
	KnownFacts = FactMinute<<1 - 1
)

// factNames are the names a manifest uses, in the order of the bits.
var factNames = [...]string{
	"platforms", "link", "versions", "country", "language", "clock", "ip", "hash",
	"host", "slug", "path", "query", "referrer", "user_agent", "requested_with", "visitor", "asn", "labels",
	"full_versions", "minute",
}

// Names returns the manifest's names for the set, in the order of the bits.
func (f Facts) Names() []string {
	names := []string{}
	for i, name := range factNames {
		if f&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// FactsNamed is the inverse of Facts.Names.
func FactsNamed(names []string) (Facts, error) {
	var set Facts
next:
	for _, name := range names {
		for i, known := range factNames {
			if name == known {
				set |= 1 << i
				continue next
			}
		}
		return 0, fmt.Errorf("unknown fact %q; the facts are %q", name, factNames)
	}
	return set, nil
}

// Set is a set of platform numbers, 256 bits; number n is bit n%64 of word n/64.
type Set [4]uint64

// Add puts platform number n into the set.
func (s *Set) Add(n uint8) { s[n>>6] |= 1 << (n & 63) }

// Has reports whether platform number n is in the set.
func (s Set) Has(n uint8) bool { return s[n>>6]&(1<<(n&63)) != 0 }

// Intersects reports whether the sets share a platform.
func (s Set) Intersects(t Set) bool {
	return s[0]&t[0]|s[1]&t[1]|s[2]&t[2]|s[3]&t[3] != 0
}

// IsEmpty reports whether the set has no platform.
func (s Set) IsEmpty() bool { return s[0]|s[1]|s[2]|s[3] == 0 }

// Device is the kind of a visitor's device.
type Device uint8

// The devices. Their numbers are part of the format.
const (
	DeviceUnknown Device = iota
	DeviceMobile
	DeviceTablet
	DeviceDesktop
)

// Visit is what the host knows about one visit. Facts says which fields are filled; the
// others are not read. Byte slices are borrowed for the duration of the call they are
// passed to.
type Visit struct {
	Facts Facts

	Platform     uint8 // the most specific one: a crawler, else App
	App          uint8 // the most specific one that is not a crawler
	OS           uint8
	OSMajor      uint16
	BrowserMajor uint16
	Device       Device
	Bot          bool
	BotReason    uint8 // how it was recognised, a visit.BotReason; not passed to filters
	Weekday      uint8 // 1 Monday … 7 Sunday
	Hour         uint8
	Minute       uint8
	Date         uint32  // year*10000 + month*100 + day
	Country      [2]byte // "ZZ" = unknown
	Time         int64   // Unix seconds
	Hash         uint64  // of the visitor and the link
	Visitor      uint64  // of the visitor alone
	ASN          uint32  // number of the visitor's network, 0 = unknown
	IP           [16]byte
	Platforms    Set
	Allow, Guard Set
	NoLink       bool // the path has no link, so that only filters for AllPaths see the visit; part of FactLink

	Browser       []byte
	Region        []byte
	Language      []byte
	Host          []byte
	Slug          []byte
	Path          []byte
	Query         []byte
	Referrer      []byte
	UserAgent     []byte
	RequestedWith []byte
	Tags          []byte // of the link, each between line breaks; see link.Record
	Campaign      []byte // of the link

	// Versions are numbers with dots between them, such as 8.0.30; they are empty if unknown.
	AppVersion, OSVersion, BrowserVersion []byte
	// BrowserFamily is the same for a browser on every kind of device, unlike Browser.
	BrowserFamily []byte

	// Asked is what filters get only by asking. It is not encoded, and is read whatever Facts says.
	Asked AskedValues

	Counts   uint64    // answers to the filter's counts, as the package comment says
	Patterns []Pattern // of the filter whose template is expanded
	More     More      // answers what a filter asks beyond these; nil: all such answers are empty
}
