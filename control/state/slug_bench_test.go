package state_test

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"suodi/control/protocol/link"
	"suodi/raftstore"
)

var existing = flag.Int("links", 10_000_000, "how many links exist before BenchmarkSlugs generates more slugs")

// slugs is a state machine that stores only the keys of links.
type slugs struct{}

// Apply takes the number of new slugs given in the entry, in blocks of the size given there.
func (slugs) Apply(entry raftstore.Entry, _ raftstore.Reader, batch raftstore.Batch) (any, error) {
	count, block := int(binary.LittleEndian.Uint32(entry.Data)), int(binary.LittleEndian.Uint32(entry.Data[4:]))
	source := rand.Reader
	if len(entry.Data) > 8 { // to fill the database
		source = mathrand.NewChaCha8([32]byte(entry.Data[8:]))
	}
	longer := 0
	for ; count > 0; count -= block {
		taken, err := takeSlugs(batch, source, min(count, block))
		if err != nil {
			return nil, err
		}
		longer += taken
	}
	return longer, nil
}

// takeSlugs generates slugs like the control plane, replaces those that are taken by ones that are
// a character longer, and stores them all.
func takeSlugs(batch raftstore.Batch, source io.Reader, count int) (taken int, err error) {
	keys := make([][]byte, count)
	for i := range keys {
		if keys[i], err = slugKey(source, link.DefaultSlugLength); err != nil {
			return 0, err
		}
	}
	slices.SortFunc(keys, bytes.Compare)
	again := func(i int, _ []byte) (err error) {
		taken++
		keys[i], err = slugKey(source, link.DefaultSlugLength+1)
		return err
	}
	for i := 1; i < len(keys); i++ {
		if bytes.Equal(keys[i], keys[i-1]) {
			if err := again(i-1, nil); err != nil {
				return taken, err
			}
		}
	}
	if err := batch.GetEach(slices.Clone(keys), again); err != nil {
		return taken, err
	}
	for _, key := range keys {
		batch.Set(key, nil)
	}
	return taken, nil
}

// slugKey returns the state's key for a link with a new random slug.
func slugKey(source io.Reader, length int) ([]byte, error) {
	slug, err := link.GenerateSlug(source, length)
	if err != nil {
		return nil, err
	}
	flat := link.Key{Domain: "go.example.com", Slug: slug}.Bytes()
	return append(binary.BigEndian.AppendUint16([]byte{'L'}, link.Bucket(flat)), flat...), nil
}

// BenchmarkSlugs generates free slugs, 1,000 at a time like an import, and more. The flag -links
// sets the number of existing links: ten million take half a minute to create.
func BenchmarkSlugs(b *testing.B) {
	_, transport := raft.NewInmemTransport("n1")
	store, err := raftstore.Open(b.Context(), raftstore.Config{
		Dir: b.TempDir(), NodeID: "n1", Transport: transport, StateMachine: slugs{}, Bootstrap: []raftstore.Peer{{ID: "n1", Address: "n1"}},
	})
	check(b, err)
	b.Cleanup(func() { check(b, store.Close()) })
	const entry = 50_000
	take := func(count, block int, seed ...byte) (longer int) {
		for ; count > 0; count -= entry {
			order := binary.LittleEndian.AppendUint32(nil, uint32(min(count, entry)))
			result, _, err := store.Apply(b.Context(), append(binary.LittleEndian.AppendUint32(order, uint32(block)), seed...))
			check(b, err)
			longer += result.(int)
		}
		return longer
	}
	for n := 0; n < *existing; n += entry {
		seed := [32]byte{}
		binary.LittleEndian.PutUint64(seed[:], uint64(n))
		take(min(entry, *existing-n), entry, seed[:]...)
	}
	for _, block := range []int{1000, 5000} {
		b.Run(fmt.Sprintf("links=%d,block=%d", *existing, block), func(b *testing.B) {
			b.ReportMetric(float64(take(b.N, block)), "taken")
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "slugs/s")
		})
	}
}
