package state

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/sitepath"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// The tables behind prefixSite and a domain. Changing them breaks compatibility.
const (
	siteMissing      = 'm' // paths that the origin answered with 404
	sitePages        = 'p' // paths that it answered with 200
	sitePagesChanged = 'v' // the revision at which one was last added or removed
	siteSitemap      = 's'
	siteSitemapParts = 't'
)

// Each table of paths has buckets, which a path's hash chooses. A full bucket drops what has the least weight, so no
// index or counter is needed to bound the table. Changing these makes nodes of two versions apply a command
// differently.
const (
	pathBuckets    = 8192
	pathsPerBucket = 40
	bytesPerBucket = 6 << 10

	// MaxSitePaths is how many missing paths, and how many pages, are kept of a site. Each table has at most 48 MiB.
	MaxSitePaths = pathBuckets * pathsPerBucket
	// KeepSitePaths is for how long a path counts after it was last seen.
	KeepSitePaths = 30 * 24 * time.Hour
)

func siteKey(domain string, parts ...byte) []byte {
	return key(prefixSite, []byte(domain), []byte{0}, parts)
}

func pathBucket(domain string, table byte, path string) []byte {
	return binary.BigEndian.AppendUint16(siteKey(domain, table), uint16(crc32.ChecksumIEEE([]byte(path))%pathBuckets))
}

func pathKey(domain string, table byte, path string) []byte {
	return append(pathBucket(domain, table, path), path...)
}

// isSite reports whether a domain has an origin.
func isSite(r raftstore.Reader, domain string) (bool, error) {
	d := &statepb.Domain{}
	_, _, err := get(r, key(prefixDomain, []byte(domain)), d)
	return d.GetOrigin() != nil, err
}

// noteSitePaths notes what origins have answered. What is about a domain without one has come late, and is skipped.
func (a *applier) noteSitePaths(op *statepb.NoteSitePaths) (*statepb.Outcome, error) {
	for _, site := range op.GetSites() {
		wanted, err := isSite(a.batch, site.GetDomain())
		if err == nil && wanted {
			err = a.noteSite(site)
		}
		if err != nil {
			return nil, err
		}
	}
	return a.done(), nil
}

func (a *applier) noteSite(site *feedpb.SitePaths) error {
	domain := site.GetDomain()
	for _, path := range slices.Concat(site.GetFound(), site.GetMended()) {
		if _, err := a.removePath(domain, siteMissing, path); err != nil {
			return err
		}
	}
	for _, path := range site.GetFound() {
		if err := a.notePage(domain, path); err != nil {
			return err
		}
	}
	for _, visits := range site.GetMissing() {
		if err := a.noteMissing(domain, visits); err != nil {
			return err
		}
	}
	return nil
}

func (a *applier) removePath(domain string, table byte, path string) (removed bool, err error) {
	k := pathKey(domain, table, path)
	_, found, err := a.batch.Get(k)
	if found {
		a.batch.Delete(k)
	}
	return found, err
}

// currentPath returns what is stored of a path, or nil if nothing is, or it was not seen for too long.
func currentPath(r raftstore.Reader, k []byte, now time.Time) (*feedpb.MissingPath, error) {
	stored := &feedpb.MissingPath{}
	found, err := getPlain(r, k, stored)
	if err != nil || !found || isForgotten(stored, now) {
		return nil, err
	}
	return stored, nil
}

func isForgotten(stored *feedpb.MissingPath, now time.Time) bool {
	return now.Sub(time.Unix(stored.GetLastAt(), 0)) > KeepSitePaths
}

func (a *applier) notePage(domain, path string) error {
	now := time.Unix(0, a.command.GetTime())
	old, err := currentPath(a.batch, pathKey(domain, sitePages, path), now)
	if err != nil || len(path) > sitepath.MaxLength {
		return err
	}
	page := &feedpb.MissingPath{People: old.GetPeople() + 1, LastAt: now.Unix()} // The count is its weight.
	if old == nil {
		a.notePagesChanged(domain)
	}
	return a.storePath(domain, sitePages, path, page)
}

func (a *applier) notePagesChanged(domain string) {
	a.batch.Set(siteKey(domain, sitePagesChanged), appendRevision(nil, a.revision))
}

func (a *applier) noteMissing(domain string, visits *feedpb.MissingPath) error {
	path, now := visits.GetPath(), time.Unix(0, a.command.GetTime())
	page, err := currentPath(a.batch, pathKey(domain, sitePages, path), now)
	if err != nil || len(path) > sitepath.MaxLength {
		return err
	}
	if page != nil {
		if visits.GetQueried() {
			return nil // It was the query that asked for something missing.
		}
		a.batch.Delete(pathKey(domain, sitePages, path))
		a.notePagesChanged(domain)
	}
	stored, err := currentPath(a.batch, pathKey(domain, siteMissing, path), now)
	if err != nil {
		return err
	}
	stored = cmp.Or(stored, &feedpb.MissingPath{FirstAt: now.Unix()})
	sitepath.Add(stored, visits)
	stored.LastAt = now.Unix()
	return a.storePath(domain, siteMissing, path, stored)
}

// storedPath is an entry of a bucket.
type storedPath struct {
	key, value []byte
	weight     uint64
	lastAt     int64
}

func (p storedPath) size() int { return len(p.key) + len(p.value) }

// storePath stores a path, and keeps its bucket within its limits. The path itself may be what has to go.
func (a *applier) storePath(domain string, table byte, path string, value *feedpb.MissingPath) error {
	if err := a.setPlain(pathKey(domain, table, path), value); err != nil {
		return err
	}
	var entries []storedPath
	size := 0
	err := each(a.batch, pathBucket(domain, table, path), func(k, value []byte) error {
		entries = append(entries, storedPath{key: bytes.Clone(k), value: bytes.Clone(value)})
		size += len(k) + len(value)
		return nil
	})
	isFull := func() bool { return len(entries) > pathsPerBucket || size > bytesPerBucket }
	if err != nil || !isFull() {
		return err
	}
	if err := sortByWeight(entries, time.Unix(0, a.command.GetTime())); err != nil {
		return err
	}
	for isFull() {
		a.batch.Delete(entries[0].key)
		size -= entries[0].size()
		entries = entries[1:]
	}
	return nil
}

// sortByWeight sorts the entries of a bucket, those that deserve their room least first.
func sortByWeight(entries []storedPath, now time.Time) error {
	stored := &feedpb.MissingPath{}
	for i := range entries {
		if err := proto.Unmarshal(entries[i].value, stored); err != nil {
			return fmt.Errorf("state key %q: %w", entries[i].key, err)
		}
		entries[i].lastAt = stored.GetLastAt()
		if !isForgotten(stored, now) {
			entries[i].weight = sitepath.Weight(stored)
		}
	}
	slices.SortStableFunc(entries, func(x, y storedPath) int {
		return cmp.Or(cmp.Compare(x.weight, y.weight), cmp.Compare(x.lastAt, y.lastAt))
	})
	return nil
}

func (a *applier) deleteSitePaths(op *statepb.DeleteSitePaths) (*statepb.Outcome, error) {
	for _, table := range []byte{siteMissing, sitePages} {
		all := siteKey(op.GetDomain(), table)
		a.batch.DeleteRange(all, end(all))
	}
	if wanted, err := isSite(a.batch, op.GetDomain()); err != nil || !wanted {
		return a.done(), err
	}
	a.notePagesChanged(op.GetDomain())
	return a.done(), nil
}

// forgetSite deletes all that is known of a site, whose domain no longer has an origin.
func (a *applier) forgetSite(domain string) {
	all := siteKey(domain)
	a.batch.DeleteRange(all, end(all))
}

// EachMissingPath calls yield with the paths that a site's origin has lately answered with 404, in no order.
func EachMissingPath(r raftstore.Reader, domain string, now time.Time, yield func(*feedpb.MissingPath) error) error {
	return eachPath(r, siteKey(domain, siteMissing), now, yield)
}

// EachPage calls yield with the paths that a site's origin has lately answered with 200, in no order.
func EachPage(r raftstore.Reader, domain string, now time.Time, yield func(path string) error) error {
	return eachPath(r, siteKey(domain, sitePages), now, func(page *feedpb.MissingPath) error {
		return yield(page.GetPath())
	})
}

func eachPath(r raftstore.Reader, table []byte, now time.Time, yield func(*feedpb.MissingPath) error) error {
	return each(r, table, func(k, value []byte) error {
		stored := &feedpb.MissingPath{}
		if err := proto.Unmarshal(value, stored); err != nil {
			return fmt.Errorf("state key %q: %w", k, err)
		}
		if isForgotten(stored, now) {
			return nil
		}
		stored.Path = string(k[len(table)+2:])
		return yield(stored)
	})
}

// GetMissingPath returns what is known of a missing path, or nil.
func GetMissingPath(r raftstore.Reader, domain, path string, now time.Time) (*feedpb.MissingPath, error) {
	return currentPath(r, pathKey(domain, siteMissing, path), now)
}

// PagesMark returns a text that changes whenever a site gets or loses a page.
func PagesMark(r raftstore.Reader, domain string) (string, error) {
	mark, _, err := r.Get(siteKey(domain, sitePagesChanged))
	return string(mark), err
}
