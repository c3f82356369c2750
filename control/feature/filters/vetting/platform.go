package vetting

import (
	"math"

	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/wasm/visit"
)

// CheckPlatform checks that the catalog is valid with an entry added or replaced: edges would refuse it otherwise.
func CheckPlatform(platforms []state.Platform, entry visit.Entry) error {
	entries := make([]visit.Entry, len(platforms))
	for i, platform := range platforms {
		entries[i] = feed.ToEntry(platform.Platform)
	}
	_, err := withPlatform(entries, entry)
	return err
}

// WithPlatforms returns a catalog with some entries added or replaced.
func WithPlatforms(catalog *visit.Catalog, entries []visit.Entry) (_ *visit.Catalog, err error) {
	for _, entry := range entries {
		if catalog, err = withPlatform(catalog.Entries(), entry); err != nil {
			return nil, err
		}
	}
	return catalog, nil
}

func withPlatform(entries []visit.Entry, entry visit.Entry) (*visit.Catalog, error) {
	taken := map[uint8]bool{}
	var others []visit.Entry
	for _, other := range entries {
		taken[other.Number] = true
		if other.ID == entry.ID {
			entry.Number = other.Number
		} else {
			others = append(others, other)
		}
	}
	for number := visit.FirstAssigned; entry.Number == 0 && number <= math.MaxUint8; number++ {
		if !taken[uint8(number)] {
			entry.Number = uint8(number)
		}
	}
	if entry.Number == 0 {
		return nil, refuse(Conflict, "there are no platform numbers left; change a retired entry instead")
	}
	catalog, err := visit.NewCatalog(append(others, entry))
	if err != nil {
		return nil, &Refusal{Kind: Invalid, Reason: err.Error(), Remarks: []Remark{{Message: err.Error()}}}
	}
	return catalog, nil
}
