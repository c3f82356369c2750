package state_test

import (
	"testing"

	"suodi/control/access/auth"
	"suodi/control/state"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

// An index that is late may name links that its reader must not see anymore, or that no longer match.
func TestLinksByIDMatch(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	c.AddLink("a", "https://example.org/")
	if err := c.ReadLocal(t.Context(), func(r raftstore.Reader) error {
		all, _, err := state.ListLinks(r, state.LinkQuery{Limit: 1})
		if err != nil {
			return err
		}
		id, err := state.ParseID(all[0].ID)
		if err != nil {
			return err
		}
		for _, test := range []struct {
			query state.LinkQuery
			found int
		}{
			{state.LinkQuery{}, 1},
			{state.LinkQuery{Text: "example"}, 1},
			{state.LinkQuery{Tag: "x"}, 0},
			{state.LinkQuery{See: auth.NewReach(auth.Place{Space: "brand"})}, 0},
		} {
			if links, err := state.LinksByID(r, []uint64{id, id + 1}, test.query); err != nil || len(links) != test.found {
				t.Errorf("%+v: %d links, %v", test.query, len(links), err)
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}
