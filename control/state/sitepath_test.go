package state_test

import (
	"fmt"
	"hash/crc32"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

const shopSite = "shop.example"

type movingSite struct {
	*statetest.Cluster
	t *testing.T
}

func openSite(t *testing.T) movingSite {
	s := movingSite{statetest.New(t), t}
	s.setOrigin(&feedpb.Origin{Url: "https://origin.example"})
	return s
}

func (s movingSite) setOrigin(origin *feedpb.Origin) {
	put := &statepb.PutDomain{Domain: &statepb.Domain{Name: shopSite, Origin: origin}}
	s.Do(&statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: put}})
}

func (s movingSite) note(paths *feedpb.SitePaths) {
	paths.Domain = shopSite
	note := &statepb.NoteSitePaths{Sites: []*feedpb.SitePaths{paths}}
	s.Do(&statepb.Operation{Operation: &statepb.Operation_NoteSitePaths{NoteSitePaths: note}})
}

// paths returns the missing paths with their people, and the pages, as they count at a time.
func (s movingSite) paths(now time.Time) (missing map[string]uint64, pages []string) {
	missing = map[string]uint64{}
	check(s.t, s.ReadLatest(s.t.Context(), func(r raftstore.Reader) error {
		check(s.t, state.EachPage(r, shopSite, now, func(path string) error {
			pages = append(pages, path)
			return nil
		}))
		return state.EachMissingPath(r, shopSite, now, func(path *feedpb.MissingPath) error {
			missing[path.GetPath()] = path.GetPeople()
			return nil
		})
	}))
	return missing, pages
}

// A path is missing or a page, whichever it was last, for 30 days and as long as the domain has an origin.
func TestSitePaths(t *testing.T) {
	t.Parallel()
	s := openSite(t)
	s.note(&feedpb.SitePaths{Found: []string{"/left", "/search"}, Missing: []*feedpb.MissingPath{
		{Path: "/old", People: 2}, {Path: "/back", People: 1},
	}})
	again := &feedpb.SitePaths{Found: []string{"/back"}, Missing: []*feedpb.MissingPath{
		{Path: "/old", People: 3}, {Path: "/left", People: 1}, {Path: "/search", People: 1, Queried: true},
	}}
	s.note(again)
	if missing, pages := s.paths(time.Now()); fmt.Sprint(missing) != "map[/left:1 /old:5]" || len(pages) != 2 {
		t.Error(missing, pages)
	}
	if missing, pages := s.paths(time.Now().AddDate(0, 0, 31)); len(missing)+len(pages) > 0 {
		t.Error("a month later:", missing, pages)
	}
	s.setOrigin(nil)
	s.note(again)
	if missing, pages := s.paths(time.Now()); len(missing)+len(pages) > 0 {
		t.Error("without an origin:", missing, pages)
	}
}

// A bucket keeps its size however much is asked for, and keeps what people want.
func TestSitePathsAreBounded(t *testing.T) {
	t.Parallel()
	const buckets, perBucket, bytesPerBucket = 8192, 40, 6 << 10
	bucketOf := func(path string) uint32 { return crc32.ChecksumIEEE([]byte(path)) % buckets }
	for _, padding := range []string{"", strings.Repeat("x", 300)} {
		s := openSite(t)
		s.note(&feedpb.SitePaths{Missing: []*feedpb.MissingPath{{Path: "/wanted", People: 2}}})
		scanned := &feedpb.SitePaths{}
		for i := 0; len(scanned.GetMissing()) < 2*perBucket; i++ {
			if path := fmt.Sprint("/", padding, i); bucketOf(path) == bucketOf("/wanted") {
				scanned.Missing = append(scanned.Missing, &feedpb.MissingPath{Path: path, People: 1})
			}
		}
		s.note(scanned)
		missing, _ := s.paths(time.Now())
		if missing["/wanted"] != 2 || len(missing) > perBucket || len(missing)*len(padding) > bytesPerBucket {
			t.Errorf("%d paths of %d bytes are kept, and %d visits", len(missing), len(padding), missing["/wanted"])
		}
	}
}

// A sitemap is in force once all its parts have arrived, and an upload that another has overtaken is refused.
func TestSitemapUploads(t *testing.T) {
	t.Parallel()
	s := openSite(t)
	part := func(id uint64, number uint32) *statepb.Operation {
		put := &statepb.PutSitemapPart{Domain: shopSite, Id: id, Part: number, Data: fmt.Append(nil, id, ".", number)}
		return &statepb.Operation{Operation: &statepb.Operation_PutSitemapPart{PutSitemapPart: put}}
	}
	whole := func(id uint64, parts uint32) *statepb.Operation {
		put := &statepb.PutSitemap{Domain: shopSite, Sitemap: &statepb.Sitemap{Id: id, Parts: parts}}
		return &statepb.Operation{Operation: &statepb.Operation_PutSitemap{PutSitemap: put}}
	}
	s.Do(part(5, 0), part(5, 1), whole(5, 2), part(7, 0), part(3, 0))
	for _, op := range []*statepb.Operation{part(7, 1), whole(7, 1), whole(3, 2)} {
		result, err := s.Propose(t.Context(), &statepb.Command{Operations: []*statepb.Operation{op}})
		if err != nil || result.GetOutcomes()[0].GetRefusal() != statepb.Refusal_REFUSAL_CHANGED {
			t.Errorf("%v: %v, %v", op, result, err)
		}
	}
	var parts []string
	check(t, s.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		sitemap, err := state.GetSitemap(r, shopSite)
		check(t, err)
		return state.EachSitemapPart(r, shopSite, sitemap, func(data []byte) error {
			parts = append(parts, string(data))
			return nil
		})
	}))
	if got := fmt.Sprint(parts); got != "[5.0 5.1]" {
		t.Error(got)
	}
}
