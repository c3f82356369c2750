package state

import (
	"encoding/binary"
	"slices"

	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// MaxSitemapParts is how many parts a sitemap may have.
	MaxSitemapParts = 256
	// MaxSitemapPart is the size of each in bytes.
	MaxSitemapPart = 512 << 10
)

func sitemapParts(domain string, id uint64) []byte {
	return binary.BigEndian.AppendUint64(siteKey(domain, siteSitemapParts), id)
}

// putSitemapPart stores a part of a sitemap. The first drops those of an upload that was not finished.
func (a *applier) putSitemapPart(op *statepb.PutSitemapPart) (*statepb.Outcome, error) {
	if wanted, err := isSite(a.batch, op.GetDomain()); err != nil || !wanted {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "site "+op.GetDomain()), err
	}
	if op.GetPart() >= MaxSitemapParts || len(op.GetData()) > MaxSitemapPart {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, ""), nil
	}
	parts := sitemapParts(op.GetDomain(), op.GetId())
	if op.GetPart() == 0 {
		current, err := GetSitemap(a.batch, op.GetDomain())
		if err != nil {
			return nil, err
		}
		a.dropSitemapsExcept(op.GetDomain(), current.GetId())
	} else if _, found, err := a.batch.Get(append(slices.Clone(parts), 0)); err != nil || !found {
		return refuse(statepb.Refusal_REFUSAL_CHANGED, ""), err // Another upload has begun.
	}
	a.batch.Set(append(parts, byte(op.GetPart())), op.GetData())
	return a.done(), nil
}

func (a *applier) dropSitemapsExcept(domain string, id uint64) {
	all, kept := siteKey(domain, siteSitemapParts), sitemapParts(domain, id)
	a.batch.DeleteRange(all, kept)
	a.batch.DeleteRange(end(kept), end(all))
}

// putSitemap puts a sitemap in force whose parts have all arrived.
func (a *applier) putSitemap(op *statepb.PutSitemap) (*statepb.Outcome, error) {
	sitemap, parts := op.GetSitemap(), uint32(0)
	err := each(a.batch, sitemapParts(op.GetDomain(), sitemap.GetId()), func(_, _ []byte) error {
		parts++
		return nil
	})
	if err != nil || parts == 0 || parts != sitemap.GetParts() {
		return refuse(statepb.Refusal_REFUSAL_CHANGED, ""), err
	}
	a.dropSitemapsExcept(op.GetDomain(), sitemap.GetId())
	sitemap.At = a.command.GetTime()
	return a.done(), a.setPlain(siteKey(op.GetDomain(), siteSitemap), sitemap)
}

func (a *applier) deleteSitemap(op *statepb.DeleteSitemap) (*statepb.Outcome, error) {
	parts := siteKey(op.GetDomain(), siteSitemapParts)
	a.batch.DeleteRange(parts, end(parts))
	a.batch.Delete(siteKey(op.GetDomain(), siteSitemap))
	return a.done(), nil
}

// GetSitemap returns what is known of a site's sitemap, or nil if it has none.
func GetSitemap(r raftstore.Reader, domain string) (*statepb.Sitemap, error) {
	sitemap := &statepb.Sitemap{}
	found, err := getPlain(r, siteKey(domain, siteSitemap), sitemap)
	if !found {
		return nil, err
	}
	return sitemap, err
}

// EachSitemapPart calls yield with the parts of a sitemap, which are valid until it returns.
func EachSitemapPart(r raftstore.Reader, domain string, sitemap *statepb.Sitemap, yield func([]byte) error) error {
	return each(r, sitemapParts(domain, sitemap.GetId()), func(_, value []byte) error { return yield(value) })
}
