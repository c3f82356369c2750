// Package missing notes which paths a site's origin answers with 404, and which with 200, and sends them to the control
// plane, which suggests redirects from the former to the latter. It must not know how a request is passed.
//
// These are no clicks: they are only in memory, within a fixed size, and what does not fit or arrive is lost. So the
// counts are never too high.
package missing

import (
	"hash/maphash"
	"net/http"
	"strings"
	"sync"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/sitepath"
)

const (
	// maxMissingBytes and maxFoundBytes bound what waits to be sent, for all sites together.
	maxMissingBytes, maxFoundBytes = 16 << 20, 4 << 20
	// missingOverhead is about what an entry needs besides its texts, and referrerOverhead what each referrer does.
	missingOverhead, referrerOverhead = 200, 80
	foundOverhead                     = 80
	// sampled is how many entries are compared when one has to go.
	sampled = 5
	// marks is the size of the table of pages that were sent, which takes four bytes for each.
	marks = 1 << 20
	// resendAfter is how often at most a page that goes on answering is sent.
	resendAfter = 6 * time.Hour
)

// Request is a request that an origin has answered.
type Request struct {
	Domain string
	Method string
	Target string // the path and the query
	Status int    // the origin's
	// Private says that the request had credentials in its Authorization header.
	Private  bool
	Bot      bool
	Referrer string
}

// Counts reports whether a request with this method and status is noted. Callers ask before they describe one.
func Counts(method string, status int) bool {
	return (method == http.MethodGet || method == http.MethodHead) && (status == http.StatusNotFound || isPage(status))
}

func isPage(status int) bool {
	return status == http.StatusOK || status == http.StatusPartialContent || status == http.StatusNotModified
}

type place struct{ domain, path string }

func (p place) size() int { return len(p.domain) + len(p.path) }

// clone returns the place without the memory of the request that it is from.
func (p place) clone() place { return place{strings.Clone(p.domain), strings.Clone(p.path)} }

// Tally holds the paths that wait to be sent. Several goroutines may use it.
type Tally struct {
	seed maphash.Seed

	mu                       sync.Mutex
	missing                  map[place]*feedpb.MissingPath
	found                    map[place]struct{}
	missingBytes, foundBytes int
	// sent has a mark for each page that was noted lately, at a place that its hash chooses; nil: there was none yet.
	sent    []uint32
	dropped uint64 // missing paths that had to make room
}

// NewTally returns an empty tally.
func NewTally() *Tally {
	return &Tally{seed: maphash.MakeSeed(), missing: map[place]*feedpb.MissingPath{}, found: map[place]struct{}{}}
}

// Note notes a request, if it counts.
func (t *Tally) Note(r *Request, now time.Time) {
	switch {
	case !Counts(r.Method, r.Status):
	case r.Status == http.StatusNotFound:
		t.noteMissing(r)
	case !r.Private:
		t.noteFound(r, now)
	}
}

func (t *Tally) noteMissing(r *Request) {
	at := place{r.Domain, sitepath.AddressOf(r.Target)}
	if at.path == "" {
		return
	}
	visit := &feedpb.MissingPath{People: 1, Queried: sitepath.HasOwnQuery(r.Target)}
	if r.Bot {
		visit.People, visit.Bots = 0, 1
	}
	if name := sitepath.Referrer(r.Referrer, r.Domain); name != "" {
		visit.Referrers = []*feedpb.Referrer{{Name: strings.Clone(name), Visits: 1}}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if !visit.GetQueried() {
		t.forgetFound(at)
	}
	entry := t.missing[at]
	if entry == nil {
		entry = &feedpb.MissingPath{}
		t.missing[at.clone()] = entry
	} else {
		t.missingBytes -= sizeOf(at, entry)
	}
	sitepath.Add(entry, visit)
	t.missingBytes += sizeOf(at, entry)
	for t.missingBytes > maxMissingBytes {
		t.removeMissing(t.lightOne())
		t.dropped++
	}
}

func sizeOf(at place, entry *feedpb.MissingPath) int {
	size := missingOverhead + at.size()
	for _, referrer := range entry.GetReferrers() {
		size += referrerOverhead + len(referrer.GetName())
	}
	return size
}

// lightOne returns the missing path with the least weight among a few. A map's order is random.
func (t *Tally) lightOne() (lightest place) {
	looked, least := 0, uint64(0)
	for at, entry := range t.missing {
		if weight := sitepath.Weight(entry); looked == 0 || weight < least {
			lightest, least = at, weight
		}
		looked++
		if looked == sampled {
			break
		}
	}
	return lightest
}

func (t *Tally) removeMissing(at place) {
	if entry := t.missing[at]; entry != nil {
		t.missingBytes -= sizeOf(at, entry)
		delete(t.missing, at)
	}
}

func (t *Tally) removeFound(at place) {
	if _, waits := t.found[at]; waits {
		t.foundBytes -= foundOverhead + at.size()
		delete(t.found, at)
	}
}

// forgetFound makes a page count as new when it answers again.
func (t *Tally) forgetFound(at place) {
	t.removeFound(at)
	if t.sent != nil {
		t.sent[maphash.Comparable(t.seed, at)%marks] = 0
	}
}

func (t *Tally) noteFound(r *Request, now time.Time) {
	at := place{r.Domain, sitepath.PageOf(r.Target)}
	if at.path == "" {
		return
	}
	hash := maphash.Comparable(t.seed, at)
	period := uint32(now.Unix() / int64(resendAfter/time.Second))
	mark := (uint32(hash>>32)+period)<<1 | 1
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.sent == nil {
		t.sent = make([]uint32, marks)
	}
	if t.sent[hash%marks] == mark || t.foundBytes >= maxFoundBytes || sitepath.LooksSecret(at.path) {
		return
	}
	t.sent[hash%marks] = mark
	t.removeMissing(at)
	t.removeFound(at)
	t.found[at.clone()] = struct{}{}
	t.foundBytes += foundOverhead + at.size()
}

// batch is what is sent at once, by domain.
type batch struct {
	sites map[string]*feedpb.SitePaths
	bytes int
}

func (b *batch) of(at place) *feedpb.SitePaths {
	if b.sites[at.domain] == nil {
		b.sites[at.domain] = &feedpb.SitePaths{Domain: at.domain}
	}
	b.bytes += at.size()
	return b.sites[at.domain]
}

// take removes as many paths as are sent at once, and reports whether more wait.
func (t *Tally) take() (paths *feedpb.PassedPaths, more bool) {
	const maxBytes = 128 << 10 // of the missing paths, and of the others
	t.mu.Lock()
	defer t.mu.Unlock()
	b := &batch{sites: map[string]*feedpb.SitePaths{}}
	taken := 0
	// What has more weight than one person's single visit goes first: it must not wait behind a scanner.
	for _, above := range []uint64{sitepath.Weight(&feedpb.MissingPath{People: 1}), 0} {
		for at, entry := range t.missing {
			if taken == sitepath.MaxBatch || b.bytes > maxBytes {
				break
			}
			if sitepath.Weight(entry) > above {
				t.removeMissing(at)
				entry.Path = at.path
				site := b.of(at)
				site.Missing = append(site.Missing, entry)
				taken++
			}
		}
	}
	t.takeFound(b, b.bytes+maxBytes)
	paths = &feedpb.PassedPaths{}
	for _, site := range b.sites {
		paths.Sites = append(paths.Sites, site)
	}
	return paths, len(t.missing)+len(t.found) > 0
}

func (t *Tally) takeFound(b *batch, maxBytes int) {
	taken := 0
	for at := range t.found {
		if taken == sitepath.MaxBatch || b.bytes > maxBytes {
			return
		}
		t.removeFound(at)
		site := b.of(at)
		site.Found = append(site.Found, at.path)
		taken++
	}
}

// lost notes that paths may not have arrived, so that its pages are sent again when they answer next.
func (t *Tally) lost(paths *feedpb.PassedPaths) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, site := range paths.GetSites() {
		for _, path := range site.GetFound() {
			t.forgetFound(place{site.GetDomain(), path})
		}
		t.dropped += uint64(len(site.GetMissing()))
	}
}

// Dropped returns how many missing paths did not fit or arrive since the edge was started.
func (t *Tally) Dropped() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.dropped
}
