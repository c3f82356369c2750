package bulk

import (
	"bytes"
	"hash/maphash"
	"sync"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// dryRunSeed is random, so nobody can write a file whose hashes collide. By chance, two of a
// million links do in one of 36 million dry runs.
var dryRunSeed = maphash.MakeSeed()

// dryRunLinks are the links that the rows of a dry run would have created or changed. A file may have
// millions, so only hashes and destinations are kept, except of those that may be part of a loop.
type dryRunLinks struct {
	mu    sync.Mutex
	links map[uint64]dryRunLink // by the hash of the key
	urls  urlBlocks
	trial state.AddressTrial
}

type dryRunLink struct {
	sum uint64 // hash of its new version
	url urlPlace
}

// destination returns where a link of the file would lead, "" if it would do more than that.
func (t *dryRunLinks) destination(key link.Key) (url string, known bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	made, known := t.links[maphash.Comparable(dryRunSeed, key)]
	if !known {
		return "", false
	}
	return t.urls.at(made.url), true
}

// meet returns the match of a row, taking earlier rows of the file into account, and records the
// link that it would create or change.
func (t *dryRunLinks) meet(r raftstore.Reader, row *statepb.Link, conflict statepb.Conflict) (state.ImportMatch, error) {
	data, err := proto.MarshalOptions{Deterministic: true}.Marshal(row)
	if err != nil {
		return 0, err
	}
	sum := maphash.Bytes(dryRunSeed, data)
	found, err := state.Meet(r, row)
	if err != nil {
		return found, err
	}
	key := link.Key{Domain: link.Domain(row.GetDomain()), Slug: link.Slug(row.GetSlug())}
	t.mu.Lock()
	defer t.mu.Unlock()
	before, exists := t.links[maphash.Comparable(dryRunSeed, key)]
	switch {
	case exists && before.sum == sum:
		return state.MatchEqual, nil
	case exists:
		found = state.MatchOther
	}
	if isWritten(found, conflict) {
		url := ""
		if onlyLeads(state.ToLink(row, link.Revision{})) {
			url = row.GetUrl()
		}
		t.remember(key, sum, url)
	}
	return found, nil
}

// refusal returns the field and the text of the note on a row with a match, if the state would refuse its link.
func (t *dryRunLinks) refusal(
	r raftstore.Reader, row *statepb.Link, was state.ImportMatch, conflict statepb.Conflict,
) (field, text string, err error) {
	field, text, err = state.TakenSlug(r, row)
	if err != nil || text != "" || !isWritten(was, conflict) {
		return field, text, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.trial.Try(r, row)
}

// isWritten reports whether an import stores a row with a match.
func isWritten(found state.ImportMatch, conflict statepb.Conflict) bool {
	return found == state.MatchNone || found == state.MatchOther && conflict == statepb.Conflict_CONFLICT_UPDATE
}

// remember records a link. The mutex is held.
func (t *dryRunLinks) remember(key link.Key, sum uint64, url string) {
	if t.links == nil {
		t.links = map[uint64]dryRunLink{}
	}
	t.links[maphash.Comparable(dryRunSeed, key)] = dryRunLink{sum: sum, url: t.urls.add(url)}
}

// forget frees the memory. A finished dry run is kept for its result alone.
func (t *dryRunLinks) forget() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.links, t.urls, t.trial = nil, nil, state.AddressTrial{}
}

// urlBlockSize is the size of a block of URLs, in bytes.
const urlBlockSize = 64 << 10

// urlBlocks holds canonical URLs, each followed by a line break.
type urlBlocks [][]byte

// urlPlace is where a URL begins.
type urlPlace struct{ block, offset uint32 }

func (b *urlBlocks) add(url string) urlPlace {
	last := len(*b) - 1
	if last < 0 || len((*b)[last])+len(url) >= urlBlockSize {
		*b = append(*b, make([]byte, 0, urlBlockSize))
		last++
	}
	block := (*b)[last]
	(*b)[last] = append(append(block, url...), '\n')
	return urlPlace{block: uint32(last), offset: uint32(len(block))}
}

func (b *urlBlocks) at(place urlPlace) string {
	url, _, _ := bytes.Cut((*b)[place.block][place.offset:], []byte{'\n'})
	return string(url)
}
