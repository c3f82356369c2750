package state_test

import (
	"fmt"
	"maps"
	"testing"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

func TestSearchable(t *testing.T) {
	for text, want := range map[string]string{
		"https://example.org/Spring%20Sale": "https://example.org/spring sale",
		"caf%C3%A9":                         "cafe",
		"a%0Ab%00%7F":                       "a%0ab%00%7f",
		"100%":                              "100%",
	} {
		if got := state.Searchable(text); got != want {
			t.Errorf("%s is searched as %q; want %q", text, got, want)
		}
	}
}

// Links have the same rows whether all are read, which takes a short cut for simple ones, or only the changed.
func TestSearchRows(t *testing.T) {
	t.Parallel()
	c := statetest.New(t)
	before, _, err := c.Fleet()
	if err != nil {
		t.Fatal(err)
	}
	for i, l := range []*statepb.Link{
		{},
		{Title: "Straße", Tags: []string{"x", "y"}, Guard: []string{"wechat"}, Campaign: "spring"},
		{Tags: []string{"z"}, ImportedClicks: 7},
		{FallbackUrl: "https://fallback.example/", Note: "a note"},
		{Utm: &statepb.Utm{Source: "mail"}, Split: &statepb.Split{Targets: []*statepb.Share{{Url: "https://www.example.org/b", Weight: 1}}}},
	} {
		l.Domain, l.Slug, l.Url, l.Kind, l.Status, l.State = statetest.Domain, fmt.Sprint("n", i), "https://shop.example.org/"+fmt.Sprint(i), uint32(link.KindRedirect), 302, uint32(link.StateActive)
		c.Do(&statepb.Operation{Operation: &statepb.Operation_CreateLink{CreateLink: &statepb.CreateLink{Link: l}}})
	}
	format := func(row *state.SearchRow) string {
		text := fmt.Sprintf("%x %q %d", row.Key, row.Text, row.Imported)
		for _, term := range row.Terms {
			text += " " + term.Text
		}
		return text
	}
	err = c.ReadLocal(t.Context(), func(r raftstore.Reader) error {
		all, changed := map[uint64]string{}, map[uint64]string{}
		changes, err := state.ChangedSince(r, before)
		for i := range changes.Rows {
			changed[changes.Rows[i].ID] = format(&changes.Rows[i])
		}
		if err != nil {
			return err
		}
		err = state.EachSearchRow(r, 0, link.Buckets, func(row *state.SearchRow) error {
			all[row.ID] = format(row)
			return nil
		})
		if len(all) != 5 || !maps.Equal(all, changed) {
			t.Errorf("all rows: %v\nchanged rows: %v", all, changed)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
