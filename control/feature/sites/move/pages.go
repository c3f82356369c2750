package move

import (
	"context"
	"slices"
	"sync"
	"time"

	"suodi/control/feature/sites/sitemap"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// manyPages is the size from which on an index is not made again for every new page, but at most every minRebuild.
	manyPages  = 20_000
	minRebuild = time.Minute
	// keepIndex is how long an index stays in memory after it was last used.
	keepIndex = 10 * time.Minute
)

// Indexes keeps the index of the site that was last asked about. The zero value is ready for several goroutines.
type Indexes struct {
	mu     sync.Mutex // is held while an index is made, so that requests do not make one each
	last   *madeIndex
	expiry *time.Timer
}

type madeIndex struct {
	*Index
	domain    string
	sitemap   uint64
	pagesMark string
	at        time.Time
}

func (c *Indexes) get(ctx context.Context, r raftstore.Reader, domain string, now time.Time) (*Index, error) {
	handedIn, err := state.GetSitemap(r, domain)
	if err != nil {
		return nil, err
	}
	mark, err := state.PagesMark(r, domain)
	if err != nil {
		return nil, err
	}
	wanted := &madeIndex{domain: domain, sitemap: handedIn.GetId(), pagesMark: mark, at: now}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.last.serves(wanted) {
		c.last = nil // Its memory is needed.
		pages, err := readPages(ctx, r, domain, handedIn, now)
		if err != nil {
			return nil, err
		}
		wanted.Index = NewIndex(pages, handedIn != nil)
		c.last = wanted
	}
	if c.expiry == nil {
		c.expiry = time.AfterFunc(keepIndex, c.Forget)
	}
	c.expiry.Reset(keepIndex)
	return c.last.Index, nil
}

// Forget drops the index.
func (c *Indexes) Forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last = nil
}

func (m *madeIndex) serves(wanted *madeIndex) bool {
	if m == nil || m.domain != wanted.domain || m.sitemap != wanted.sitemap {
		return false
	}
	age := wanted.at.Sub(m.at)
	return m.pagesMark == wanted.pagesMark && age < time.Hour || m.Len() >= manyPages && age < minRebuild
}

// readPages returns the pages of a site, each once. Those of its sitemap come first: they are spelled as it wants them.
func readPages(
	ctx context.Context, r raftstore.Reader, domain string, handedIn *statepb.Sitemap, now time.Time,
) (pages []string, err error) {
	if handedIn != nil {
		err = state.EachSitemapPart(r, domain, handedIn, func(part []byte) error {
			some, err := sitemap.Unpack(part)
			pages = append(pages, some...)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	listed := len(pages)
	err = state.EachPage(r, domain, now, func(path string) error {
		if _, isListed := slices.BinarySearch(pages[:listed], path); !isListed {
			pages = append(pages, path)
		}
		return ctx.Err()
	})
	slices.Sort(pages[listed:])
	return pages, err
}
