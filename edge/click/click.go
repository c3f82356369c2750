// Package click defines a counted visit, as package answer describes it and package clicks records it. It must not
// know how clicks are stored or sent.
package click

import (
	"bytes"

	"suodi/control/protocol/clicks"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// Click is a counted visit, recorded before the visitor has the response. Its slices are
// borrowed for the duration of Record. Texts beyond their limits are truncated.
type Click struct {
	Time      int64    // Unix seconds, cluster time
	Address   [16]byte // the visitor's, untruncated; IPv4 as ::ffff:a.b.c.d
	Country   [2]byte  // as a worker's runtime knows it; zero: it follows from the address
	Status    uint16
	Outcome   Outcome
	Bot       visit.BotReason // visit.NotABot: a person
	Platform  uint8           // number in the catalog
	OS        uint8           // likewise
	Device    abi.Device
	Route     uint8  // number of the route taken, from 1, or RouteByFilter; 0: none
	Share     uint8  // number of the split's target, from 1; 0: none
	Key       []byte // link.Key, flat; of a missing link, as requested
	UserAgent []byte
	Referrer  []byte // the header
	Language  []byte // the Accept-Language header, whose first language is counted
	Query     []byte // without the question mark
}

// Outcome is how a visit was answered. The numbers are part of segments, which another
// version of the program may read: changing one breaks compatibility.
type Outcome uint8

// The outcomes.
const (
	Redirected Outcome = iota // to the destination, a route, an app or a fallback; also by a page
	Guided                    // told to open the link in a browser
	Refused                   // by a filter, the link's platforms or a block list
	NotFound                  // the link does not exist
	Ended                     // expired, archived, used up
	Withheld                  // paused, banned, not yet open
	Asked                     // for a password
)

// The limits of a click's texts, in bytes.
const (
	MaxKey       = 2256 // a domain and an old address
	MaxUserAgent = visit.MaxCached
	MaxReferrer  = 255
	MaxLanguage  = 35
	MaxQuery     = 512
)

// Links have fewer routes than these.
const (
	RouteByButton = 254 // the Route of a click on a button of a page of links, whose id is the Share
	RouteByFilter = 255 // the Route of a click that was routed by a filter
)

// Truncate cuts the click's texts to their limits.
func (c *Click) Truncate() {
	if at := bytes.IndexByte(c.Language, ','); at >= 0 {
		c.Language = c.Language[:at]
	}
	c.Key = c.Key[:min(len(c.Key), MaxKey)]
	c.UserAgent = c.UserAgent[:min(len(c.UserAgent), MaxUserAgent)]
	c.Referrer = c.Referrer[:min(len(c.Referrer), MaxReferrer)]
	c.Language = c.Language[:min(len(c.Language), MaxLanguage)]
	c.Query = c.Query[:min(len(c.Query), MaxQuery)]
}

// Query keys that name the source of a click. WeChat and others add from when a link is shared.
const (
	CampaignKey = "utm_campaign"
	SourceKey   = "utm_source"
	FromKey     = "from"
)

// PlacementKey is the query key of the placement of a QR code, see package qr.
const PlacementKey = "_s"

// ShownKey is the query key by which edges add the group that the visitor was shown.
const ShownKey = "_shown"

// Reads reports whether clicks read a parameter of the visitor's query.
func Reads(name []byte) bool {
	switch string(name) {
	case CampaignKey, SourceKey, FromKey, PlacementKey, clicks.OwnParameter:
		return true
	}
	return false
}
