package kituse_test

import (
	"fmt"
	"slices"
	"testing"

	"suodi/control/feature/kits/kit"
	"suodi/control/feature/kits/kituse"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

func putCampaign(name string) *statepb.Operation {
	put := &statepb.PutCampaign{Campaign: &statepb.Campaign{Name: name}}
	return &statepb.Operation{Operation: &statepb.Operation_PutCampaign{PutCampaign: put}}
}

func read(t *testing.T, cluster *statetest.Cluster, check func(raftstore.Reader)) {
	t.Helper()
	err := cluster.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		check(r)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestFreeNames(t *testing.T) {
	t.Parallel()
	cluster := statetest.New(t)
	cluster.AddLink("tea", "https://example.org/")
	cluster.Do(putCampaign("cups"))
	read(t, cluster, func(r raftstore.Reader) {
		namer := kituse.NewNamer(r, statetest.Domain)
		for _, step := range []struct{ kind, name, want string }{
			{"links", "tea", "tea-2"},
			{"links", "tea-3", "tea-3"},
			{"links", "tea", "tea-4"},
			{"links", "tea-2", "tea-2-2"},
			{"links", "cups", "cups"},
			{"campaigns", "cups", "cups-2"},
			{"campaigns", "tea", "tea"},
		} {
			if got, err := namer.Free(step.kind, step.name); got != step.want || err != nil {
				t.Errorf("%v: %q, %v", step, got, err)
			}
		}
	})
}

func TestCheckGroups(t *testing.T) {
	t.Parallel()
	cluster := statetest.New(t)
	cluster.AddLink("plain", "https://example.org/")
	used := &kit.Kit{Questions: []kit.Question{{Name: "shop"}, {Name: "next", Type: "group"}}}
	read(t, cluster, func(r raftstore.Reader) {
		for answer, accepted := range map[string]bool{" ": true, "plain": false, "unknown": false} {
			err := kituse.CheckGroups(r, used, map[string]string{"shop": "Tea", "next": answer}, statetest.Domain)
			if (err == nil) != accepted {
				t.Errorf("%q: %v", answer, err)
			}
		}
	})
}

func TestUndoKeepsWhatWasChanged(t *testing.T) {
	t.Parallel()
	cluster := statetest.New(t)
	created := cluster.Do(putCampaign("same"), putCampaign("changed"))
	change := putCampaign("changed")
	change.GetPutCampaign().Campaign.Title = "Changed"
	cluster.Do(change)
	undo := kituse.Undo{
		ID:        "use",
		Revision:  feed.ToRevision(created[0].GetRevision()),
		Campaigns: []string{"same", "changed"},
		Links:     []link.Key{{Domain: statetest.Domain, Slug: "gone"}},
	}
	command := &statepb.Command{Actor: state.SystemActor, Operations: undo.Operations()}
	result, err := cluster.Propose(t.Context(), command)
	if err != nil {
		t.Fatal(err)
	}
	if kept := undo.Kept(result); !slices.Equal(kept, []string{"changed"}) {
		t.Errorf("%q were kept", kept)
	}
}

func TestPortableCampaign(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		campaign *statepb.Campaign
		want     string // tag and links
	}{
		{&statepb.Campaign{Tag: "spring"}, "spring <nil>"},
		{&statepb.Campaign{Tag: state.PartnerTag + "blog"}, "<nil> [a b]"},
		{&statepb.Campaign{Links: []string{"b", "c"}}, "<nil> [b]"},
		{&statepb.Campaign{Links: []string{"c"}}, "<nil> [a b]"},
	} {
		fields := kituse.PortableCampaign(&state.Campaign{Campaign: c.campaign}, []string{"a", "b"})
		if got := fmt.Sprintf("%v %v", fields["tag"], fields["links"]); got != c.want {
			t.Errorf("%v: %s, want %s", c.campaign, got, c.want)
		}
	}
}
