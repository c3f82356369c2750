package statetest_test

import (
	"errors"
	"testing"

	"suodi/control/cluster/peer"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

func find(t *testing.T, r raftstore.Reader, slug link.Slug) *link.Link {
	t.Helper()
	l, err := state.GetLink(r, link.Key{Domain: statetest.Domain, Slug: slug})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// A view does not change while it is read, whatever is written.
func TestReadsAreConsistent(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	c.AddLink("a", "https://example.org/")
	err := c.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		c.AddLink("b", "https://example.org/")
		if find(t, r, "a") == nil || find(t, r, "b") != nil {
			t.Error("the view has changed")
		}
		return c.ReadLatest(t.Context(), func(r raftstore.Reader) error {
			if find(t, r, "b") == nil {
				t.Error("a new view does not include the change")
			}
			return nil
		})
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestClustersAreIndependent(t *testing.T) {
	t.Parallel()
	one, other := statetest.New(t), statetest.New(t)
	one.AddLink("a", "https://example.org/")
	if err := other.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		if find(t, r, "a") != nil {
			t.Error("a link of one cluster is in another")
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}

func TestStaleCatalog(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	var mark [32]byte
	if err := c.ReadLatest(t.Context(), func(r raftstore.Reader) (err error) {
		mark, err = state.CatalogDigest(r)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.ProposeOn(t.Context(), mark[:], &statepb.Command{}); err != nil {
		t.Error(err)
	}
	c.AddDomain("new.example")
	if _, err := c.ProposeOn(t.Context(), mark[:], &statepb.Command{}); !errors.Is(err, peer.ErrStaleCatalog) {
		t.Errorf("error %v; want peer.ErrStaleCatalog", err)
	}
}
