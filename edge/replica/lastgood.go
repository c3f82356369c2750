package replica

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"suodi/control/lib/durable"
	"suodi/edge/stall"
	"suodi/wasm"
)

// diskPatience is how long later changes of filters wait for the disk.
const diskPatience = 2 * time.Second

// lastKnownGood stores the filter versions that were last active, also across restarts: the table
// on disk holds what should be active, which this program may be unable to run.
type lastKnownGood struct {
	file      string // holds the list as JSON
	filters   []goodFilter
	isUnsaved bool // the file may hold others

	guard *stall.Guard
	// replace is durable.WriteFile, except in tests.
	replace func(name string, data []byte, mode os.FileMode) error
}

// goodFilter is a filter version that was active.
type goodFilter struct {
	Filter  string `json:"filter"`
	Version uint32 `json:"version"`
	Hash    string `json:"hash"`
	Module  []byte `json:"module"`
}

// openLastKnownGood reads the file. An unusable file counts as an empty one.
func openLastKnownGood(dir string) (*lastKnownGood, error) {
	k := &lastKnownGood{
		file:    filepath.Join(dir, "filters.json"),
		guard:   stall.NewGuard(diskPatience),
		replace: durable.WriteFile,
	}
	data, err := os.ReadFile(k.file)
	if errors.Is(err, os.ErrNotExist) {
		return k, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &k.filters)
	}
	for _, f := range k.filters {
		if err == nil && wasm.HashOf(f.Module).String() != f.Hash {
			err = fmt.Errorf("filter %s does not match its hash", f.Filter)
		}
	}
	if err != nil {
		k.filters = nil
		return k, fmt.Errorf("%s: %w", k.file, err)
	}
	return k, nil
}

// find returns the last active version of a filter, nil if there is none.
func (k *lastKnownGood) find(filter string) *goodFilter {
	for i := range k.filters {
		if k.filters[i].Filter == filter {
			return &k.filters[i]
		}
	}
	return nil
}

// save replaces the file atomically if the filters have changed, or could not be saved the last time.
func (k *lastKnownGood) save(filters []goodFilter) error {
	same := func(a, b goodFilter) bool { return a.Filter == b.Filter && a.Version == b.Version && a.Hash == b.Hash }
	if slices.EqualFunc(filters, k.filters, same) && !k.isUnsaved {
		return nil
	}
	data, err := json.Marshal(filters)
	if err != nil {
		return err
	}
	err = k.guard.Do(func() error { return k.replace(k.file, data, 0o600) })
	k.filters, k.isUnsaved = filters, err != nil
	return err
}
