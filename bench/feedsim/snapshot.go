package feedsim

import (
	"crypto/sha256"
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/bench/peer"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/wasm"
	"suodi/wasm/filters"
	"suodi/wasm/visit"
)

// appendKey appends a link's key.
func appendKey(dst []byte, number uint64) []byte { return peer.Key(dst, number) }

// besideLinks returns the other entries of an edge's table, by bucket, as in a new cluster: a
// domain, the shipped platforms, the platform filter in the chain, the fleet's secret.
func besideLinks() (map[uint16][]*feedpb.Entry, error) {
	var wrong error
	entry := func(key []byte, value proto.Message) *feedpb.Entry {
		b, err := proto.MarshalOptions{Deterministic: true}.Marshal(value)
		if err != nil {
			wrong = fmt.Errorf("encode: %w", err)
		}
		return &feedpb.Entry{Key: key, Value: b}
	}
	var platforms []*feedpb.Entry
	for _, e := range visit.Shipped().Entries() {
		platforms = append(platforms, entry([]byte{e.Number}, feed.FromEntry(e)))
	}
	module := wasm.HashOf(filters.Platform)
	chain := &feedpb.Chain{Bindings: []*feedpb.Binding{platformBinding()}}
	secret := sha256.Sum256([]byte("no secret at all"))
	return map[uint16][]*feedpb.Entry{
		feed.BucketDomains:   {entry([]byte(peer.Host), &feedpb.Domain{Name: peer.Host, BaseUrl: "https://" + peer.Host, Default: true})},
		feed.BucketPlatforms: platforms,
		feed.BucketModules:   {{Key: module[:], Value: filters.Platform}},
		feed.BucketChain:     {entry(nil, chain), {Key: []byte(feed.SecretKey), Value: secret[:]}},
	}, wrong
}

func platformBinding() *feedpb.Binding {
	module := wasm.HashOf(filters.Platform)
	return &feedpb.Binding{Filter: "platform", Hash: module[:], Version: 1, FailClosed: true}
}

// spread has the links of each bucket, which do not change because keys do not.
type spread struct {
	numbers []uint32 // of all links, by bucket
	ends    [link.Buckets]uint32
}

// newSpread sorts links by bucket. It takes four bytes a link.
func newSpread(links links) *spread {
	p := &spread{numbers: make([]uint32, links.all())}
	var key []byte
	each := func(yield func(number uint64, bucket uint16)) {
		for number := range links.all() {
			key = appendKey(key[:0], number)
			yield(number, link.Bucket(key))
		}
	}
	each(func(_ uint64, bucket uint16) { p.ends[bucket]++ })
	sum := uint32(0)
	for bucket, count := range p.ends {
		p.ends[bucket] = sum // its beginning, until the numbers are filled in
		sum += count
	}
	each(func(number uint64, bucket uint16) {
		p.numbers[p.ends[bucket]] = uint32(number)
		p.ends[bucket]++
	})
	return p
}

// of returns the numbers of a bucket's links.
func (p *spread) of(bucket uint16) []uint32 {
	from := uint32(0)
	if bucket > 0 {
		from = p.ends[bucket-1]
	}
	return p.numbers[from:p.ends[bucket]]
}

// Snapshot returns a snapshot of the head revision. It must be cheap: the feed takes one for
// each bucket.
func (s *Source) Snapshot() (feed.Snapshot, error) {
	head, err := s.Head()
	if err != nil {
		return nil, err
	}
	return &view{source: s, revision: head}, nil
}

// view implements feed.Snapshot.
type view struct {
	source   *Source
	revision link.Revision
}

func (v *view) Revision() link.Revision { return v.revision }

func (v *view) Bucket(bucket uint16, yield func(key, value []byte) bool) error {
	if int(bucket) >= link.Buckets {
		for _, e := range v.source.fixed[bucket] {
			if !yield(e.Key, e.Value) {
				break
			}
		}
		return nil
	}
	changes := v.source.Changes(v.revision)
	for _, number := range v.source.spread.of(bucket) {
		n := uint64(number)
		version := v.source.links.version(n, changes)
		record, err := v.source.links.record(n, version, v.source.changedAt(n, version))
		if err != nil {
			return err
		}
		if record != nil && !yield(appendKey(nil, n), record) {
			break
		}
	}
	return nil
}

func (v *view) Close() error { return nil }
