package clicks

import (
	"time"

	"suodi/control/protocol/clicks"
)

// Site supplies facts that a click does not contain. Its methods are called in the
// background, by several goroutines.
type Site interface {
	// Location returns a domain's time zone.
	Location(domain []byte) *time.Location
	// Platform returns the id of a number in the catalog; empty: unknown.
	Platform(number uint8) string
	// Browser returns the name of a user agent's browser; empty: not known yet.
	Browser(userAgent []byte) string
	// Place returns the country and region of an address; ZZ: unknown.
	Place(address [16]byte) (country [2]byte, region []byte)
	// VisitorKey returns the key for the hashes by which a day's visitors are
	// distinguished.
	VisitorKey(day clicks.Day) [16]byte
	// Customer returns the customer whose own link a query is from; 0: nobody's.
	Customer(query []byte) uint32
	// Uncounted reports whether clicks from an address are excluded.
	Uncounted(address [16]byte) bool
}

// placeOf returns the country and region of a click. What a worker's runtime says of the country comes first.
func placeOf(c *Click, site Site) (country [2]byte, region []byte) {
	country, region = site.Place(c.Address)
	if c.Country != [2]byte{} && c.Country != country {
		return c.Country, nil
	}
	return country, region
}
