package eventlog_test

import (
	"slices"
	"testing"

	"suodi/control/access/auth"
	"suodi/control/feature/webhooks/eventlog"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

func TestAfter(t *testing.T) {
	t.Parallel()
	cluster := statetest.New(t)
	for _, slug := range []string{"a", "b", "c"} {
		cluster.AddLink(slug, "https://example.org/"+slug)
	}
	read := func(domain, after string, limit int) (page eventlog.Page, slugs []string) {
		reader := eventlog.Reader{Grant: auth.TokenGrant([]auth.Scope{auth.LinksRead}, []string{domain}, "")}
		err := cluster.ReadLatest(t.Context(), func(r raftstore.Reader) (err error) {
			page, err = reader.After(r, after, limit)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		for _, event := range page.Events {
			slugs = append(slugs, event.GetLinks()[0].GetSlug())
		}
		return page, slugs
	}

	first, slugs := read(statetest.Domain, "", 2)
	if !slices.Equal(slugs, []string{"a", "b"}) || !first.More {
		t.Errorf("the first page has %q; more: %t", slugs, first.More)
	}
	second, slugs := read(statetest.Domain, first.Last, 2)
	if !slices.Equal(slugs, []string{"c"}) || second.More {
		t.Errorf("the second page has %q; more: %t", slugs, second.More)
	}
	// A reader who sees none of the events still gets past them.
	foreign, slugs := read("other.example.com", "", 2)
	if len(slugs) > 0 || foreign.Last != second.Last {
		t.Errorf("a token for another domain sees %q, and goes on after %q", slugs, foreign.Last)
	}
}
