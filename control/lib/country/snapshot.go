package country

import (
	"fmt"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/oschwald/maxminddb-golang/v2"
)

// Place is where an address is.
type Place struct {
	Country [2]byte // ISO 3166-1, "ZZ" = unknown
	// Region is the subdivision part of the largest subdivision's ISO 3166-2
	// code, such as CA of US-CA or GD of CN-GD; empty = unknown. It must not be
	// modified.
	Region []byte
	ASN    uint32 // number of the network that it belongs to; 0 = unknown, as in most databases of countries
}

// Code returns the code of the region or country, such as CN-GD or DE; empty: unknown.
func (p Place) Code() string {
	code := string(p.Country[:])
	switch {
	case p.Country == unknown.Country:
		return ""
	case len(p.Region) > 0:
		code += "-" + string(p.Region)
	}
	return code
}

// unknown is the place of an address that is not in the database.
var unknown = Place{Country: [2]byte{'Z', 'Z'}}

// maxRegion is the length of the longest subdivision part in ISO 3166-2.
const maxRegion = 3

// snapshot is an immutable database with a cache of recently found places.
type snapshot struct {
	reader *maxminddb.Reader
	kind   string
	built  time.Time
	only4  bool // it has no IPv6 addresses
	// networks says that it has the numbers of networks.
	networks bool
	// places caches decoded records by a hash of their offset: many networks
	// share a record, and decoding one takes longer than finding it.
	places [1 << placeBits]atomic.Pointer[cachedPlace]
}

// placeBits gives the cache space for every country and for the cities of most
// visitors (each has its own record), in 256 KiB of pointers and at most 2 MiB
// more.
const placeBits = 15

type cachedPlace struct {
	offset uintptr
	place  Place
}

// record is the part of a database record that is used.
type record struct {
	Country struct {
		Code string `maxminddb:"iso_code"`
	} `maxminddb:"country"`
	Subdivisions []struct {
		Code string `maxminddb:"iso_code"`
	} `maxminddb:"subdivisions"`
	ASN    uint32 `maxminddb:"autonomous_system_number"`
	Traits struct {
		ASN uint32 `maxminddb:"autonomous_system_number"`
	} `maxminddb:"traits"`
}

// newSnapshot opens the database in a file's bytes, which it retains.
func newSnapshot(data []byte) (*snapshot, error) {
	reader, err := maxminddb.OpenBytes(data)
	if err != nil {
		return nil, err
	}
	s := &snapshot{
		reader: reader,
		kind:   reader.Metadata.DatabaseType,
		built:  reader.Metadata.BuildTime().UTC(),
		only4:  reader.Metadata.IPVersion == 4,
	}
	return s, s.probe()
}

// probes is how many networks are searched for a country. Databases begin with
// ordinary networks.
const probes = 10_000

// probe returns an error unless the database has countries and the records near
// its beginning are valid.
func (s *snapshot) probe() error {
	n, known := 0, false
	for result := range s.reader.Networks() {
		place, err := s.decode(result)
		if err != nil {
			return err
		}
		s.networks = s.networks || place.ASN != 0
		known = known || place.Country != unknown.Country
		if n++; n == probes || known && (s.networks || n > probes/100) {
			break
		}
	}
	if known {
		return nil
	}
	return fmt.Errorf("a database of type %q has no country.iso_code; use a country or city database", s.kind)
}

func (s *snapshot) lookup(address [16]byte) (Place, error) {
	ip := netip.AddrFrom16(address).Unmap()
	if s.only4 && !ip.Is4() {
		return unknown, nil
	}
	result := s.reader.Lookup(ip)
	if !result.Found() {
		return unknown, result.Err()
	}
	offset := result.Offset()
	at := &s.places[uint64(offset)*0x9e37_79b9_7f4a_7c15>>(64-placeBits)] // Fibonacci hashing
	if r := at.Load(); r != nil && r.offset == offset {
		return r.place, nil
	}
	place, err := s.decode(result)
	if err == nil {
		at.Store(&cachedPlace{offset: offset, place: place})
	}
	return place, err
}

func (s *snapshot) decode(result maxminddb.Result) (Place, error) {
	var r record
	if err := result.Decode(&r); err != nil {
		return unknown, err
	}
	place := unknown
	place.ASN = max(r.ASN, r.Traits.ASN)
	code := r.Country.Code
	if len(code) != 2 || !isCode(code) {
		return place, nil
	}
	place.Country = [2]byte([]byte(code))
	if len(r.Subdivisions) > 0 {
		if region := r.Subdivisions[0].Code; len(region) <= maxRegion && isCode(region) {
			place.Region = []byte(region)
		}
	}
	return place, nil
}

// isCode reports whether text is upper case letters and digits.
func isCode(text string) bool {
	for _, b := range []byte(text) {
		if (b < 'A' || b > 'Z') && (b < '0' || b > '9') {
			return false
		}
	}
	return true
}
