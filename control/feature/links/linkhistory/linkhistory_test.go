package linkhistory_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"suodi/control/access/auth"
	"suodi/control/feature/links/linkhistory"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// newChecker returns a checker for a domain that ignores the case of slugs.
func newChecker(t *testing.T) (checker *catalog.Checker) {
	t.Helper()
	cluster := statetest.New(t)
	put := &statepb.PutDomain{Domain: &statepb.Domain{Name: "a.example", BaseUrl: "https://a.example", FoldCase: true}}
	cluster.Do(&statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: put}})
	err := cluster.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		view, err := catalog.NewCache().Read(r)
		if err == nil {
			checker = view.NewChecker(auth.Grant{})
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return checker
}

// versionsOf returns versions that are each given as slug and title, the current one first.
func versionsOf(t *testing.T, checker *catalog.Checker, texts ...string) (versions linkhistory.Versions) {
	t.Helper()
	for _, text := range texts {
		slug, title, _ := strings.Cut(text, " ")
		l := &link.Link{Domain: "a.example", Slug: link.Slug(slug), URL: "https://shop.example/", Title: title}
		if err := checker.Normalize(l, &link.Link{}); err != nil {
			t.Fatal(err)
		}
		l.Slug = link.Slug(slug) // It was stored before the domain ignored case.
		versions = append(versions, state.LinkVersion{Link: l})
	}
	return versions
}

func TestUndo(t *testing.T) {
	t.Parallel()
	checker := newChecker(t)
	for _, test := range []struct {
		name     string
		versions []string
		want     string // empty: there is nothing to undo
	}{
		{"a new link", []string{"tea new"}, ""},
		{"the last change", []string{"tea third", "tea second", "tea first"}, "tea second"},
		{"a renaming", []string{"tea same", "cups same"}, "cups same"},
		{"only the case has changed", []string{"tea second", "Tea second", "Tea first"}, "tea first"},
		{"and nothing before", []string{"tea first", "Tea first"}, ""},
	} {
		l, err := versionsOf(t, checker, test.versions...).Undo(checker)
		got := ""
		if err == nil {
			got = string(l.Slug) + " " + l.Title
		}
		if got != test.want || err != nil && !errors.Is(err, linkhistory.ErrNothingToUndo) {
			t.Errorf("%s: got %q, %v; want %q", test.name, got, err, test.want)
		}
	}
}

func TestRestoreKeepsPassKeyAndGroupIDs(t *testing.T) {
	t.Parallel()
	checker := newChecker(t)
	versions := versionsOf(t, checker, "tea third", "tea second", "tea first")
	current := versions[0].Link
	current.PassKey = "renewed"
	current.LastSlot = 7
	l, err := versions.Restore(checker, 2)
	if err != nil {
		t.Fatal(err)
	}
	op := linkhistory.NewVersion(l, current, nil)
	if op.GetUpdateLink() == nil || l.Title != "first" || l.PassKey != "renewed" || l.LastSlot != 7 {
		t.Errorf("got %+v", l)
	}
}

func TestRename(t *testing.T) {
	t.Parallel()
	checker := newChecker(t)
	old := versionsOf(t, checker, "tea first")[0].Link
	l := new(*old)
	if err := linkhistory.Rename(checker, l, "cups", true); err != nil || !slices.Equal(l.Aliases, []string{"tea"}) {
		t.Errorf("aliases %q, %v", l.Aliases, err)
	}
	if op := linkhistory.NewVersion(l, old, nil); op.GetRenameLink().GetSlug() != "tea" {
		t.Errorf("it is stored with %v", op)
	}
	err := linkhistory.Rename(checker, new(*old), "TEA", false)
	if _, isSame := errors.AsType[*linkhistory.SameSlugError](err); !isSame {
		t.Errorf("renaming to the same slug in capitals: %v", err)
	}
}
