package state_test

import (
	"maps"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Operations and fields of newer versions are never skipped: the error halts the node before
// anything of the entry is written.
func TestUnknownHalts(t *testing.T) {
	unknown := func(m proto.Message, number protowire.Number) {
		m.ProtoReflect().SetUnknown(protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), []byte("x")))
	}
	operation, retired := &statepb.Operation{}, &statepb.Operation{}
	unknown(operation, 7777)
	unknown(retired, 48)
	field := &statepb.Command{Operations: []*statepb.Operation{putDomain("new.example.com")}}
	unknown(field, 7777)
	for _, test := range []struct {
		name    string
		command *statepb.Command
		halts   string
	}{
		{"operation", &statepb.Command{Operations: []*statepb.Operation{putDomain("new.example.com"), operation}}, "operation 7777"},
		{"field", field, "field 7777"},
		{"in a batch", &statepb.Command{Batch: []*statepb.Command{{Operations: []*statepb.Operation{putDomain("new.example.com")}}, field}}, "field 7777"},
		{"retired operation", &statepb.Command{Operations: []*statepb.Operation{retired}}, ""},
		{"no operation", &statepb.Command{Operations: []*statepb.Operation{{}}}, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := seeded(t)
			before := maps.Clone(c.values)
			data, err := proto.Marshal(test.command)
			check(t, err)
			result, err := state.Machine{}.Apply(raftstore.Entry{Index: c.index + 1, Term: 1, Epoch: 1, Data: data}, c.memory, c.memory)
			if test.halts == "" {
				if err != nil || result.(*statepb.Result).GetOutcomes()[0].GetRefusal() != statepb.Refusal_REFUSAL_MALFORMED {
					t.Errorf("%v, %v; want it refused", result, err)
				}
				return
			}
			if err == nil || !strings.Contains(err.Error(), test.halts) || !strings.Contains(err.Error(), "upgrade this node") {
				t.Errorf("error %v; want one of %s", err, test.halts)
			}
			if !maps.EqualFunc(before, c.values, func(a, b []byte) bool { return string(a) == string(b) }) {
				t.Error("something was written")
			}
		})
	}
}

// A program refuses the state of a cluster with a newer version.
func TestClusterVersion(t *testing.T) {
	c := seeded(t)
	raise := func(version uint32) error {
		data, err := proto.Marshal(&statepb.Command{Operations: []*statepb.Operation{{
			Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: version}},
		}}})
		check(t, err)
		c.index++
		_, err = state.Machine{}.Apply(raftstore.Entry{Index: c.index, Term: 1, Epoch: 1, Data: data}, c.memory, c.memory)
		return err
	}
	for _, test := range []struct{ to, want uint32 }{{0, 1}, {state.LatestVersion, state.LatestVersion}, {1, state.LatestVersion}} {
		check(t, raise(test.to))
		if got, err := state.ClusterVersion(c.memory); err != nil || got != test.want {
			t.Errorf("version %d after %d, %v; want %d", got, test.to, err, test.want)
		}
	}
	if err := raise(state.LatestVersion + 1); err == nil || !strings.Contains(err.Error(), "upgrade this node") {
		t.Errorf("raised beyond the program: %v", err)
	}
	// As in a backup or a snapshot of a newer version.
	for k, value := range c.values {
		if string(value) == string(protowire.AppendVarint([]byte{1 << 3}, state.LatestVersion)) {
			c.Set([]byte(k), protowire.AppendVarint([]byte{1 << 3}, state.LatestVersion+1))
		}
	}
	if err := raise(1); err == nil || !strings.Contains(err.Error(), "upgrade this node") {
		t.Errorf("applied beyond the program: %v", err)
	}
}

// Raising the cluster version is recorded in the audit log.
func TestRaisedVersionIsAudited(t *testing.T) {
	c := seeded(t)
	for _, test := range []struct {
		version uint32
		audited bool
	}{{3, false}, {4, true}} {
		before := len(c.audit())
		c.done(&statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: test.version}}})
		got := c.audit()[before:]
		if !test.audited {
			if len(got) != 0 {
				t.Errorf("version %d: %v was recorded, which older versions do not do", test.version, got)
			}
			continue
		}
		if len(got) != 1 || got[0].Entities[0].Action != "raise-cluster-version" || got[0].Entities[0].Name != "4" {
			t.Errorf("version %d: %v was recorded", test.version, got)
		}
	}
}

// When adding an operation, set the version that it requires in its row, and count it
// here.
func TestRequiredVersion(t *testing.T) {
	got := map[uint32]int{}
	fields := (&statepb.Operation{}).ProtoReflect().Descriptor().Oneofs().Get(0).Fields()
	for i := range fields.Len() {
		op := &statepb.Operation{}
		op.ProtoReflect().Mutable(fields.Get(i))
		got[state.RequiredVersion(&statepb.Command{Operations: []*statepb.Operation{op}})]++
	}
	if want := map[uint32]int{1: 46, 2: 7, 5: 5, 6: 13, 7: 31, 8: 15}; !maps.Equal(got, want) {
		t.Errorf("operations by version: %v; want %v", got, want)
	}
	for name, command := range map[string]*statepb.Command{
		"owner": {Owner: "ci"},
		"route by the number of a visit": {Operations: []*statepb.Operation{createLink(&statepb.Link{
			Routes: []*statepb.Route{{Visit: "1-100"}},
		})}},
	} {
		if needs := state.RequiredVersion(command); needs != 2 {
			t.Errorf("%s needs version %d; want 2", name, needs)
		}
	}
	for address, isNew := range map[string]bool{"https://example.org/": false, "mailto:hello@example.org": true} {
		page := createLink(&statepb.Link{Page: &statepb.LinkPage{Buttons: []*statepb.Button{{Url: address}}}})
		needs := state.RequiredVersion(&statepb.Command{Operations: []*statepb.Operation{page}})
		if (needs == 8) != isNew {
			t.Errorf("a button to %s needs version %d", address, needs)
		}
	}
	if needs := state.RequiredVersion(&statepb.Command{Operations: []*statepb.Operation{createLink(&statepb.Link{Note: "x"})}}); needs != 4 {
		t.Errorf("a link with a note needs version %d; want 4", needs)
	}
	if needs := state.RequiredVersion(&statepb.Command{Operations: []*statepb.Operation{createLink(&statepb.Link{Week: &statepb.Week{Entries: []*statepb.Entry{{Title: "x"}}}})}}); needs != 7 {
		t.Errorf("a week with a greeting needs version %d", needs)
	}
	if needs := state.RequiredVersion(&statepb.Command{Operations: []*statepb.Operation{createLink(&statepb.Link{Preview: &statepb.Card{Image: "data:image/png;base64,UE5H"}})}}); needs != 7 {
		t.Errorf("a link with the picture of its card needs version %d; want 7", needs)
	}
	long := &statepb.Operation{Operation: &statepb.Operation_PutPlatform{PutPlatform: &statepb.PutPlatform{
		Platform: &feedpb.Platform{Match: []*feedpb.Alternative{{None: make([]string, 9)}}},
	}}}
	if needs := state.RequiredVersion(&statepb.Command{Operations: []*statepb.Operation{long}}); needs != 4 {
		t.Errorf("a platform with nine tokens needs version %d; want 4", needs)
	}
	for _, site := range []*statepb.Domain{{Origin: &feedpb.Origin{}}, {Headers: []*feedpb.Header{{}}}} {
		if needs := state.RequiredVersion(
			&statepb.Command{Operations: []*statepb.Operation{domainOf(site)}},
		); needs != 8 {
			t.Errorf("the domain %v needs version %d; want 8", site, needs)
		}
	}
	raise := &statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: 4}}}
	if needs := state.RequiredVersion(&statepb.Command{Operations: []*statepb.Operation{raise, long}}); needs != 1 {
		t.Errorf("an operation after raising to its version in the same command needs version %d; want 1", needs)
	}
	for name, op := range map[string]*statepb.Operation{
		"note of a block list's entry": {Operation: &statepb.Operation_EditBlocklist{EditBlocklist: &statepb.EditBlocklist{Notes: []*statepb.BlockNote{{}}}}},
		"import with completed rows":   {Operation: &statepb.Operation_ImportLinks{ImportLinks: &statepb.ImportLinks{Completed: true}}},
		"reserved slug":                {Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{Domain: &statepb.Domain{Reserved: []string{"admin"}}}}},
	} {
		if needs := state.RequiredVersion(&statepb.Command{Operations: []*statepb.Operation{op}}); needs != 3 {
			t.Errorf("%s needs version %d; want 3", name, needs)
		}
	}
}
