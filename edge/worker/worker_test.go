package worker

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/worker/message"
)

const (
	host        = "go.example"
	destination = "https://example.org/"
)

// rig is a worker, and what a native edge would have for it.
type rig struct {
	*Worker
	t        *testing.T
	revision uint64
	bits     uint32
}

func newRig(t *testing.T, bits uint32) *rig {
	t.Helper()
	prepared, err := Prepare()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = prepared.filters.Close() }) // It cannot fail in an interpreter.
	r := &rig{t: t, bits: bits}
	if r.Worker, err = New(prepared); err != nil {
		t.Fatal(err)
	}
	r.setSettings(r.plainSettings())
	return r
}

func (r *rig) plainSettings() *workerpb.Settings {
	domain := &workerpb.Domain{Name: host, Settings: &feedpb.Domain{Name: host, Default: true}}
	return &workerpb.Settings{
		Domains: []*workerpb.Domain{
			domain,
		},
		Platforms:    r.shipped,
		OtherDomains: []uint64{message.NameHash("other.example")},
	}
}

func (r *rig) take(take func([]byte) error, m proto.Message) {
	r.t.Helper()
	sealed, err := message.Seal(nil, m)
	if err == nil {
		err = take(sealed)
	}
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) change(changes *workerpb.Changes) {
	r.revision++
	changes.ClusterId, changes.Revision = "cluster", &feedpb.Revision{Index: r.revision}
	changes.Bits, changes.Time = r.bits, time.Now().UnixNano()
	r.take(r.TakeChanges, changes)
}

func (r *rig) setSettings(settings *workerpb.Settings) {
	encoded, err := proto.Marshal(settings)
	if err != nil {
		r.t.Fatal(err)
	}
	r.change(&workerpb.Changes{Settings: encoded})
}

func (r *rig) giveShard(index uint32, revision uint64, links ...*workerpb.Link) {
	slices.SortFunc(links, func(a, b *workerpb.Link) int { return bytes.Compare(a.GetSlug(), b.GetSlug()) })
	r.take(r.TakeShard, &workerpb.Shard{
		Of: &workerpb.ShardRequest{Domain: host, Bits: r.bits, Index: index}, ClusterId: "cluster",
		Revision: &feedpb.Revision{Index: revision}, Links: links,
	})
}

func (r *rig) indexOf(slug string) uint32 {
	return message.IndexOf(message.KeyHash([]byte(host+"\x00"+slug)), r.bits)
}

func (r *rig) link(slug string) *workerpb.Link {
	record, err := link.EncodeRecord(link.RecordFields{
		Kind: link.KindRedirect, State: link.StateActive, Status: 302, Destination: destination,
	})
	if err != nil {
		r.t.Fatal(err)
	}
	return &workerpb.Link{Slug: []byte(slug), Record: record}
}

// want checks the kind and status of the answer to a visit.
func (r *rig) want(flags, address, want string) {
	r.t.Helper()
	name, path, _ := strings.Cut(address, "/")
	text := fmt.Sprintf("%s\nGET\n%s\n/%s\n192.0.2.1\n\n\n0\nUser-Agent\nMozilla/5.0\n\n", flags, name, path)
	lines := strings.SplitN(string(r.Answer([]byte(text))), "\n", 3)
	if got := strings.TrimSuffix(lines[0]+" "+lines[1], " 0"); got != want {
		r.t.Errorf("%s with flags %q: got %s, want %s", address, flags, got, want)
	}
}

func TestShardsAreFetchedWhenNeeded(t *testing.T) {
	r := newRig(t, 0)
	r.want("", host+"/a", "fetch")
	r.want("oa", host+"/a", "send 503")
	r.giveShard(0, r.revision, r.link("a"), &workerpb.Link{Slug: []byte("mark")})
	r.want("", host+"/a", "send 302")
	r.want("", host+"/b", "send 404")
	r.want("", host+"/mark", "hand-on")
	r.want("", "unknown.example/a", "send 302")
	r.want("", "other.example/a", "hand-on")

	r.change(&workerpb.Changes{Hashes: []uint32{1}})
	r.want("", host+"/a", "fetch")
	r.want("oa", host+"/a", "send 302")
	r.giveShard(0, r.revision-1, r.link("a")) // It was on its way during the change.
	r.want("", host+"/a", "fetch")
	r.giveShard(0, r.revision)
	r.want("", host+"/a", "send 404")
}

func TestTargetNamesNoOtherHost(t *testing.T) {
	r := newRig(t, 0)
	text := "\nGET\n" + host + "\nhttp://other.example/a\n192.0.2.1\n\n\n0\n\n"
	if got := r.Answer([]byte(text)); !bytes.HasPrefix(got, []byte(message.HandOn)) {
		t.Errorf("a target in absolute form is answered with %q", got)
	}
}

func TestSiteWithoutEdgesGuessesNoRedirect(t *testing.T) {
	r := newRig(t, 12)
	settings := r.plainSettings()
	site := settings.GetDomains()[0].GetSettings()
	site.Origin, site.Prefixes = &feedpb.Origin{Url: "http://192.0.2.2"}, true
	r.setSettings(settings)
	r.giveShard(r.indexOf("tea/*"), r.revision, r.link("tea/*"))
	r.want("oa", host+"/tea/green", "pass")
	for _, slug := range []string{"tea/green", "tea/green/*"} {
		r.giveShard(r.indexOf(slug), r.revision)
	}
	r.want("oa", host+"/tea/green", "send 302")
}

func TestOnlyAnswersThatAreSentCount(t *testing.T) {
	r := newRig(t, 0)
	r.giveShard(0, r.revision-1, r.link("a"))
	r.want("", host+"/a", "fetch")
	const visits = 2000
	for range visits {
		r.want("o", host+"/a", "send 302")
	}
	clicks := 0
	for {
		sealed, err := r.Clicks()
		if len(sealed) == 0 {
			break
		}
		batch := &workerpb.Clicks{}
		if err != nil || message.Open(sealed, batch) != nil || len(sealed) > 64<<10 {
			t.Fatalf("a batch of %d bytes is not one that an edge takes: %v", len(sealed), err)
		}
		clicks += len(batch.GetClicks())
	}
	if clicks != visits || r.follower.unreported.visits != visits {
		t.Errorf("%d visits are %d clicks, and reported as %d", visits, clicks, r.follower.unreported.visits)
	}
}

func TestWhatIsNewerIsHandedOn(t *testing.T) {
	unknown := protowire.AppendVarint(protowire.AppendTag(nil, 999, protowire.VarintType), 1)
	r := newRig(t, 0)
	newer := r.link("newer")
	newer.Record[0]++ // Its format is a later one.
	r.giveShard(0, r.revision, r.link("a"), newer)
	r.want("", host+"/newer", "hand-on")

	for _, change := range []func(*workerpb.Settings){
		func(s *workerpb.Settings) { s.ProtoReflect().SetUnknown(unknown) },
		func(s *workerpb.Settings) { s.GetDomains()[0].GetSettings().ProtoReflect().SetUnknown(unknown) },
		func(s *workerpb.Settings) { s.Chain = []*workerpb.Filter{{Name: "new", Module: []byte("\x00asm")}} },
	} {
		settings := r.plainSettings()
		r.setSettings(settings)
		r.want("", host+"/a", "send 302")
		change(settings)
		r.setSettings(settings)
		r.want("", host+"/a", "hand-on")
	}
}

func TestScannerLeavesMemoryBounded(t *testing.T) {
	r := newRig(t, 12)
	filler := &workerpb.Link{Slug: bytes.Repeat([]byte{'z'}, 40<<10)}
	popular := r.indexOf("a")
	r.giveShard(popular, r.revision, r.link("a"))
	for index := range uint32(1000) {
		if index != popular {
			r.giveShard(index, r.revision, filler)
		}
		r.want("", host+"/a", "send 302")
	}
	if r.shards.size > maxShardBytes || len(r.shards.byKey) > maxShardBytes/len(filler.GetSlug()) {
		t.Errorf("%d shards take %d bytes", len(r.shards.byKey), r.shards.size)
	}
}
