package namedlist_test

import (
	"slices"
	"testing"
	"unique"

	"suodi/control/feature/filters/blocklist"
	"suodi/control/feature/filters/namedlist"
	"suodi/control/protocol/list"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

func put(t *testing.T, cluster *statetest.Cluster, name, text string) {
	t.Helper()
	entries, _, _, err := list.Hosts.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	stored := &statepb.Blocklist{Name: state.ListName(name), Kind: string(list.Hosts)}
	replacement := blocklist.Replacement{Put: &statepb.PutBlocklist{List: stored}, Entries: entries}
	if _, err := blocklist.Replace(t.Context(), cluster, replacement); err != nil {
		t.Fatal(err)
	}
}

func TestCacheBuildsOnlyWhatChanged(t *testing.T) {
	t.Parallel()
	cluster := statetest.New(t)
	var cache namedlist.Cache
	set := func() *list.Set {
		var sets list.Sets
		err := cluster.ReadLatest(t.Context(), func(r raftstore.Reader) (err error) {
			sets, err = cache.Sets(r, []abi.Ask{{List: "shops"}, {List: "missing"}, {From: "header"}})
			return err
		})
		if err != nil || len(sets) != 1 {
			t.Fatalf("got %d sets, %v", len(sets), err)
		}
		return sets[unique.Make("shops")]
	}
	put(t, cluster, "shops", "a.example")
	first := set()
	if set() != first {
		t.Error("an unchanged list is built again")
	}
	put(t, cluster, "shops", "b.example")
	if set() == first {
		t.Error("a changed list is not built again")
	}
}

func TestSearch(t *testing.T) {
	t.Parallel()
	cluster := statetest.New(t)
	put(t, cluster, "shops", "tea.example\ncoffee.example\ngreen-tea.example")
	var found []string
	err := cluster.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		stored, err := namedlist.Get(r, "shops")
		if err != nil {
			return err
		}
		found, err = namedlist.Search(r, stored, " TEA ")
		return err
	})
	if want := []string{"green-tea.example", "tea.example"}; err != nil || !slices.Equal(found, want) {
		t.Errorf("found %q, %v; want %q", found, err, want)
	}
}
