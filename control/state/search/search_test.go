package search_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/search"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// built returns an index of a cluster's links.
func built(t *testing.T, c *statetest.Cluster) *search.Index {
	t.Helper()
	return run(t, c, &search.Index{})
}

// run runs an index until it has been updated once.
func run(t *testing.T, c *statetest.Cluster, x *search.Index) *search.Index {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	x.Run(ctx, func(ctx context.Context, read func(raftstore.Reader) error) error {
		defer cancel()
		return c.ReadLocal(ctx, read)
	}, slog.New(slog.DiscardHandler))
	return x
}

func create(l *statepb.Link) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: &statepb.CreateLink{Link: l}}}
}

func randomLink(r *rand.Rand, n int) *statepb.Link {
	pick := func(words ...string) string { return words[r.IntN(len(words))] }
	l := &statepb.Link{
		Domain: statetest.Domain, Slug: fmt.Sprintf("%s%d", pick("a", "Bb", "c/d", "春"), n), Kind: uint32(link.KindRedirect), Status: 302,
		State: uint32(1 + r.IntN(3)), Url: pick("https://example.org/", "https://www.example.org/caf%C3%A9", "https://xn--mller-kva.example/", "https://shop.example/x?q="),
		Title: pick("", "Frühling", "春节活动", "Summer Sale", "Straße"), Campaign: pick("", "spring"),
	}
	l.Url += fmt.Sprint(r.IntN(50))
	if r.IntN(3) == 0 {
		l.Guard = []string{pick("wechat", "qq")}
	}
	if r.IntN(2) == 0 {
		l.Tags = []string{pick("x", "y")}
	}
	return l
}

// For every query, the index finds the same links as a scan of the state, even after changes.
func TestBudgetFindsSameAsScan(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	r := rand.New(rand.NewPCG(1, 2))
	for n := range 600 {
		c.Do(create(randomLink(r, n)))
	}
	x := built(t, c)
	for round := range 3 {
		for n := range 200 {
			l := randomLink(r, n+600*round)
			switch r.IntN(4) {
			case 0:
				l.Slug = fmt.Sprintf("new%d-%d", round, n)
				c.Do(create(l))
			default:
				change(t, c, r, l)
			}
		}
		compare(t, c, x)
	}
}

// An index that follows the creation of links takes no more memory than one that is built from all
// of them.
func TestBudgetFollowingTakesNoMoreThanBuilding(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	r := rand.New(rand.NewPCG(1, 2))
	c.Do(create(randomLink(r, 0)))
	x := built(t, c)
	for n := 1; n < 6000; {
		batch := make([]*statepb.Operation, 0, 500)
		for ; len(batch) < cap(batch); n++ {
			batch = append(batch, create(randomLink(r, n)))
		}
		c.Do(batch...)
	}
	read(t, c, func(r raftstore.Reader) error {
		_, err := x.Update(r)
		return err
	})
	if followed, anew := x.Size(), built(t, c).Size(); float64(followed) > 1.1*float64(anew) {
		t.Errorf("it takes %d bytes after following changes, and %d when rebuilt", followed, anew)
	}
}

// An index that was kept in a file finds the same links after a restart, and follows changes from
// there. A damaged file is replaced.
func TestBudgetKeptInFile(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	r := rand.New(rand.NewPCG(3, 4))
	for n := range 700 {
		c.Do(create(randomLink(r, n)))
	}
	name := filepath.Join(t.TempDir(), "search", "index")
	x := run(t, c, &search.Index{File: name})
	for round := range 3 {
		if err := x.Keep(); err != nil {
			t.Fatal(err)
		}
		compare(t, c, x)
		for n := range 50 {
			change(t, c, r, randomLink(r, n+700*round))
		}
		compare(t, c, x)
		x = &search.Index{File: name}
		if err := x.Load(); err != nil {
			t.Fatal(err)
		}
		compare(t, c, x)
	}
	content, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	for _, damage := range []func(){func() { content[len(content)/2] ^= 1 }, func() { content = content[:len(content)-1] }, func() { content = nil }} {
		damage()
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
		x := &search.Index{File: name}
		if err := x.Load(); err == nil {
			t.Error("a damaged file was loaded")
		}
		compare(t, c, run(t, c, x))
	}
}

// The file of a state that was in the folder before is not used: its revisions mean nothing in this one.
func TestFileOfOtherState(t *testing.T) {
	t.Parallel()
	name := filepath.Join(t.TempDir(), "search", "index")
	for _, slugs := range [][]string{{"a", "b", "c"}, {"d"}} { // the second state is not as far
		c := statetest.New(t)
		for _, slug := range slugs {
			c.AddLink(slug, "https://example.org/")
		}
		x := run(t, c, &search.Index{File: name, State: slugs[0]})
		compare(t, c, x)
		if err := x.Keep(); err != nil {
			t.Fatal(err)
		}
	}
}

// The file leaves the space that the node needs to take changes.
func TestFileOnFullDisk(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	c.AddLink("a", "https://example.org/")
	name := filepath.Join(t.TempDir(), "search", "index")
	free := uint64(2 << 20)
	x := run(t, c, &search.Index{File: name, Space: func(string) (uint64, uint64, error) { return free, 20 << 20, nil }})
	free = 2<<20 - 1
	if err := x.Keep(); err == nil || !strings.Contains(err.Error(), "free") {
		t.Errorf("on a full disk: %v", err)
	}
	compare(t, c, x)
	if _, err := os.Stat(name); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the file exists: %v", err)
	}
	free = 10 << 20
	if err := x.Keep(); err != nil {
		t.Error(err)
	}
}

// A disk error below the file, here a missing page, fails searches, not the process, and the index is built anew.
func TestUnreadableFile(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	c.AddLink("a", "https://example.org/")
	name := filepath.Join(t.TempDir(), "search", "index")
	x := run(t, c, &search.Index{File: name})
	if err := errors.Join(x.Keep(), os.Truncate(name, 0)); err != nil {
		t.Fatal(err)
	}
	if _, err := x.Find(state.LinkQuery{Text: "example"}, search.Newest, nil, 1); err == nil || !strings.Contains(err.Error(), name) {
		t.Errorf("searching without a disk: %v", err)
	}
	compare(t, c, run(t, c, x))
}

// Every link is read, however many processors share the work.
func TestReadsAllBuckets(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	c := statetest.New(t)
	for n := 0; ; n++ {
		slug := fmt.Sprint(n)
		if link.Bucket(link.Key{Domain: statetest.Domain, Slug: link.Slug(slug)}.Bytes()) == link.Buckets-1 {
			c.AddLink(slug, "https://example.org/")
			break
		}
	}
	compare(t, c, built(t, c))
}

// change changes or deletes a random link.
func change(t *testing.T, c *statetest.Cluster, r *rand.Rand, to *statepb.Link) {
	t.Helper()
	var some *link.Link
	read(t, c, func(reader raftstore.Reader) error {
		links, _, err := state.ListLinks(reader, state.LinkQuery{Limit: 1 + r.IntN(400)})
		some = links[len(links)-1]
		return err
	})
	to.Slug = string(some.Slug)
	if r.IntN(3) > 0 {
		c.Do(&statepb.Operation{Operation: &statepb.Operation_UpdateLink{UpdateLink: &statepb.UpdateLink{Link: to}}})
		return
	}
	c.Do(&statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: &statepb.DeleteLink{
		Domain: to.GetDomain(), Slug: to.GetSlug(), Release: r.IntN(2) == 0,
	}}})
	if r.IntN(2) == 0 { // fails if the link was released
		_, _ = c.Propose(t.Context(), &statepb.Command{Operations: []*statepb.Operation{{Operation: &statepb.Operation_RestoreLink{
			RestoreLink: &statepb.RestoreLink{Domain: to.GetDomain(), Slug: to.GetSlug()},
		}}}})
	}
}

// A link that takes the slug of a released one replaces its row, too.
func TestSlugTakenOver(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	for _, slug := range []string{"a", "b", "c"} {
		c.AddLink(slug, "https://example.org/old")
	}
	x := built(t, c)
	release := func(slug string) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_DeleteLink{DeleteLink: &statepb.DeleteLink{Domain: statetest.Domain, Slug: slug, Release: true}}}
	}
	c.Do(release("a"))
	c.AddLink("a", "https://example.org/new")
	compare(t, c, x)
	c.Do(release("b"))
	var renamed *link.Link
	read(t, c, func(r raftstore.Reader) (err error) {
		renamed, err = state.GetLink(r, link.Key{Domain: statetest.Domain, Slug: "c"})
		return err
	})
	renamed.Slug = "b"
	c.Do(&statepb.Operation{Operation: &statepb.Operation_RenameLink{RenameLink: &statepb.RenameLink{
		Domain: statetest.Domain, Slug: "c", Link: state.FromLink(renamed),
	}}})
	compare(t, c, x)
}

// While an import adds many links, the index leaves them for later.
func TestImportsComeFirst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, x := statetest.New(t), &search.Index{}
		c.AddLink("first", "https://example.org/")
		ctx, cancel := context.WithCancel(t.Context())
		var totals []int
		x.Run(ctx, func(ctx context.Context, read func(raftstore.Reader) error) error {
			if len(totals) == 2 {
				for n := range 200 {
					c.AddLink(fmt.Sprint("n", n), "https://example.org/"+strings.Repeat("x", 2000))
				}
			}
			err := c.ReadLocal(ctx, read)
			page, failed := x.Find(state.LinkQuery{}, search.Newest, nil, 1)
			if totals = append(totals, page.Total); len(totals) == 4 {
				cancel()
			}
			return errors.Join(err, failed)
		}, slog.New(slog.DiscardHandler))
		if !slices.Equal(totals, []int{1, 1, 1, 201}) {
			t.Errorf("each second it has %d links", totals)
		}
	})
}

func read(t *testing.T, c *statetest.Cluster, f func(raftstore.Reader) error) {
	t.Helper()
	if err := c.ReadLocal(t.Context(), f); err != nil {
		t.Fatal(err)
	}
}

func compare(t *testing.T, c *statetest.Cluster, x *search.Index) {
	t.Helper()
	read(t, c, func(r raftstore.Reader) error {
		if status, err := x.Update(r); err != nil || status != search.Ready {
			t.Fatalf("status: %d, %v", status, err)
		}
		for _, q := range []state.LinkQuery{
			{},
			{Tag: "x"},
			{Tag: "none"},
			{Tags: []string{"x", "none", "y"}},
			{Tags: []string{"none"}},
			{State: link.StatePaused, Tag: "y"},
			{Campaign: "spring"},
			{Guard: "wechat"},
			{Guard: "qq", Tag: "x"},
			{Host: "example.org"},
			{Host: "www.example.org"},
			{Within: []string{statetest.Domain}},
			{Within: []string{"other.example"}},
			{Domain: statetest.Domain, Host: "shop.example"},
			{Text: "Café"},
			{Text: "fruhling"},
			{Text: "FRÜHLING"},
			{Text: "春节"},
			{Text: "strasse"},
			{Text: "müller.example"},
			{Text: "bb1"},
			{Text: "e", Tag: "x"},
			{Text: "sale"},
			{Text: "no such text"},
			{Text: "q=7"},
			{Text: "春"},
		} {
			name := fmt.Sprintf("%+v", q)
			q.Text, q.Limit = state.Searchable(q.Text), 10_000
			links, _, err := state.ListLinks(r, q)
			if err != nil {
				return err
			}
			want := make([]string, 0, len(links))
			for _, l := range links {
				want = append(want, l.ID)
			}
			newest, total := paged(t, x, q, search.Newest)
			if !slices.Equal(newest, want) || total != len(want) {
				t.Errorf("%s: found %d of %d, want %d", name, len(newest), total, len(want))
			}
			bySlug, _ := paged(t, x, q, search.BySlug)
			slices.SortStableFunc(links, func(a, b *link.Link) int {
				if state.Searchable(string(a.Slug)) < state.Searchable(string(b.Slug)) {
					return -1
				}
				return 1
			})
			for i, l := range links {
				if i >= len(bySlug) || bySlug[i] != l.ID {
					t.Errorf("%s: by slug, link %d is wrong of %d, want %d", name, i, len(bySlug), len(links))
					break
				}
			}
		}
		return nil
	})
}

// paged returns all pages of a list.
func paged(t *testing.T, x *search.Index, q state.LinkQuery, order search.Order) (ids []string, total int) {
	var after *search.Position
	for {
		page, err := x.Find(q, order, after, 37)
		if err != nil {
			t.Fatal(err)
		}
		for _, id := range page.IDs {
			ids = append(ids, state.FormatID(id))
		}
		if after = page.Next; after == nil {
			return ids, page.Total
		}
	}
}
