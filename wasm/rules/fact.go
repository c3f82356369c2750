package rules

import (
	"slices"

	"suodi/wasm/abi"
)

// kind is an expression's type in the generator. CEL has fewer: country, platform and
// device are strings there.
type kind uint8

const (
	boolean  kind = iota // i32, 0 or 1
	integer              // i64
	text                 // i32: offset from visitAddress and, times 2^16, length
	country              // i32: the two letters as in the visit
	platform             // i32: a platform's number, 0 = none
	device               // i32: an abi.Device
	set                  // 256 bits; no code of its own, operations read words
	list                 // literals in brackets; no code of its own
	address              // an IP address; no code of its own, operations read words
	tags                 // as text, each between line breaks
)

var kindNames = [...]string{"a bool", "an int", "a string", "a country", "a platform", "a device", "a set of platforms", "a list", "an address", "the link's tags"}

func (k kind) String() string { return kindNames[k] }

// fact is a fact about a visit or its link that conditions may test.
type fact struct {
	name string // in CEL
	kind kind
	need abi.Facts
	off  uint32 // from the visit's start
	load opcode // for kinds that are read by one load
	drop int64  // number of low bits to drop
	host bool   // only the host of the URL there

	encoded bool // browsers send it percent-encoded
	version bool // it is compared as a version
}

// extent says how long a fact that is a string can be.
func (f *fact) extent() extent {
	switch {
	case f.kind == country:
		return extent{most: 2}
	case f.host:
		return extent{most: maxFact, fact: "visit.referrer"}
	}
	return extent{most: maxFact, fact: f.name}
}

// facts lists them all.
var facts = []fact{
	{name: "visit.platforms", kind: set, need: abi.FactPlatforms, off: abi.OffPlatforms},
	{name: "visit.platform", kind: platform, need: abi.FactPlatforms, off: abi.OffPlatform, load: opI32Load16},
	{name: "visit.os", kind: platform, need: abi.FactPlatforms, off: abi.OffOS, load: opI32Load16},
	{name: "visit.device", kind: device, need: abi.FactPlatforms, off: abi.OffDevice, load: opI32Load8},
	{name: "visit.bot", kind: boolean, need: abi.FactPlatforms, off: abi.OffBot, load: opI32Load8},
	{name: "link.allow", kind: set, need: abi.FactLink, off: abi.OffAllow},
	{name: "link.guard", kind: set, need: abi.FactLink, off: abi.OffGuard},
	{name: "link.missing", kind: boolean, need: abi.FactLink, off: abi.OffNoLink, load: opI32Load8},
	{name: "visit.os_major", kind: integer, need: abi.FactVersions, off: abi.OffOSMajor, load: opI64Load16},
	{name: "visit.browser_major", kind: integer, need: abi.FactVersions, off: abi.OffBrowserMajor, load: opI64Load16},
	{name: "visit.browser", kind: text, need: abi.FactVersions, off: abi.OffBrowser, load: opI32Load},
	{name: "visit.country", kind: country, need: abi.FactCountry, off: abi.OffCountry, load: opI32Load16},
	{name: "visit.region", kind: text, need: abi.FactCountry, off: abi.OffRegion, load: opI32Load},
	{name: "visit.language", kind: text, need: abi.FactLanguage, off: abi.OffLanguage, load: opI32Load},
	{name: "visit.hour", kind: integer, need: abi.FactClock, off: abi.OffHour, load: opI64Load8},
	{name: "visit.weekday", kind: integer, need: abi.FactClock, off: abi.OffWeekday, load: opI64Load8},
	{name: "visit.date", kind: integer, need: abi.FactClock, off: abi.OffDate, load: opI64Load32},
	{name: "visit.time", kind: integer, need: abi.FactClock, off: abi.OffTime, load: opI64Load},
	// One bit less than in the visit, so that it is an int and never negative.
	{name: "visit.hash", kind: integer, need: abi.FactHash, off: abi.OffHash, load: opI64Load, drop: 1},
	{name: "visit.ip", kind: address, need: abi.FactIP, off: abi.OffIP},
	{name: "visit.host", kind: text, need: abi.FactHost, off: abi.OffHost, load: opI32Load},
	{name: "visit.slug", kind: text, need: abi.FactSlug, off: abi.OffSlug, load: opI32Load},
	{name: "visit.path", kind: text, need: abi.FactPath, off: abi.OffPath, load: opI32Load, encoded: true},
	{name: "visit.query", kind: text, need: abi.FactQuery, off: abi.OffQuery, load: opI32Load, encoded: true},
	{name: "visit.referrer", kind: text, need: abi.FactReferrer, off: abi.OffReferrer, load: opI32Load, encoded: true},
	{name: "visit.referrer_host", kind: text, need: abi.FactReferrer, off: abi.OffReferrer, load: opI32Load, host: true},
	{name: "visit.user_agent", kind: text, need: abi.FactUserAgent, off: abi.OffUserAgent, load: opI32Load},
	{name: "visit.visitor", kind: integer, need: abi.FactVisitor, off: abi.OffVisitor, load: opI64Load, drop: 1},
	{name: "visit.asn", kind: integer, need: abi.FactASN, off: abi.OffASN, load: opI64Load32},
	{name: "link.tags", kind: tags, need: abi.FactLabels, off: abi.OffTags, load: opI32Load},
	{name: "link.campaign", kind: text, need: abi.FactLabels, off: abi.OffCampaign, load: opI32Load},
	{name: "visit.requested_with", kind: text, need: abi.FactRequestedWith, off: abi.OffRequestedWith, load: opI32Load},
	{name: "visit.minute", kind: integer, need: abi.FactMinute, off: abi.OffMinute, load: opI64Load8},
	{name: "visit.browser_family", kind: text, need: abi.FactFullVersions, off: abi.OffBrowserFamily, load: opI32Load},
	versionFact("visit.app_version", abi.OffAppVersion),
	versionFact("visit.os_version", abi.OffOSVersion),
	versionFact("visit.browser_version", abi.OffBrowserVersion),
}

func versionFact(name string, offset uint32) fact {
	return fact{name: name, kind: text, need: abi.FactFullVersions, off: offset, load: opI32Load, version: true}
}

// app is what visit.platform reads in rules that may not test for bots: the most specific
// platform that is not a crawler, so that visit.platform == "browser" holds for a crawler
// as it does for a person with that browser.
var app = fact{name: "visit.platform", kind: platform, need: abi.FactPlatforms, off: abi.OffApp, load: opI32Load16}

// factNamed returns the fact of that name, or nil.
func factNamed(name string) *fact {
	if i := slices.IndexFunc(facts, func(f fact) bool { return f.name == name }); i >= 0 {
		return &facts[i]
	}
	return nil
}

func factNames() []string {
	names := make([]string, len(facts))
	for i, f := range facts {
		names[i] = f.name
	}
	return names
}

// deviceNames are the names of the devices, in the order of their numbers.
var deviceNames = []string{"unknown", "mobile", "tablet", "desktop"}
