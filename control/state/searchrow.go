package state

import (
	"bytes"
	"hash/fnv"
	"slices"
	"strings"
	"unsafe"

	"google.golang.org/protobuf/encoding/protowire"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// SearchRow is a link's row in a search index.
type SearchRow struct {
	ID    uint64
	Key   uint64        // hash of its key
	Text  []byte        // for substring search: the slug and other texts, each followed by a zero byte
	Terms []*SearchTerm // for filtering
	// Imported is how often the link was clicked before it was imported.
	Imported uint64
}

// SearchTerm is a term of one or more rows.
type SearchTerm struct {
	Text   string // in the format of Term
	Number uint32 // free for the index's use; at first 0
}

// TermKind is the link property that a term filters by.
type TermKind byte

// The kinds of terms.
const (
	TermDomain   TermKind = 'd'
	TermTag      TermKind = 't'
	TermCampaign TermKind = 'c'
	TermState    TermKind = 's'
	TermGuard    TermKind = 'g' // a platform whose visitors are guided to a browser
	TermHost     TermKind = 'h' // host of one of the link's URLs, or a parent domain of it
	TermPerson   TermKind = 'p' // id of who made the link
	TermSpace    TermKind = 'z'

	// UTM parameters, for listing their values; queries do not filter by them.
	TermSource      TermKind = 'u'
	TermMedium      TermKind = 'm'
	TermUTMCampaign TermKind = 'n'
)

// Term formats a term.
func Term(kind TermKind, value string) string { return string(rune(kind)) + value }

// AllTerms returns the terms of a query, except for those of PlaceTerms: every matching link has all of the first,
// and at least one of each group.
func (q LinkQuery) AllTerms() (all []string, groups [][]string) {
	add := func(kind TermKind, value string) {
		if value != "" {
			all = append(all, Term(kind, value))
		}
	}
	add(TermDomain, string(q.Domain))
	add(TermTag, q.Tag)
	add(TermCampaign, q.Campaign)
	add(TermGuard, q.Guard)
	add(TermHost, q.Host)
	add(TermSpace, q.Space)
	if q.State != 0 {
		add(TermState, q.State.String())
	}
	for _, group := range []struct {
		kind   TermKind
		values []string
	}{{TermDomain, q.Within}, {TermTag, q.Tags}, {TermPerson, q.People}} {
		var terms []string
		for _, value := range group.values {
			terms = append(terms, Term(group.kind, value))
		}
		if terms != nil {
			groups = append(groups, terms)
		}
	}
	return all, groups
}

// PlaceTerms returns the terms of each place that a query is limited to: every matching link has all terms of one
// of them. It must not be called for a query whose See is nil.
func (q LinkQuery) PlaceTerms() [][]string {
	places := make([][]string, len(q.See.Places))
	for i, place := range q.See.Places {
		for kind, value := range map[TermKind]string{TermDomain: place.Domain, TermSpace: place.Space, TermPerson: place.Maker} {
			if value != "" {
				places[i] = append(places[i], Term(kind, value))
			}
		}
	}
	return places
}

func keyHash(flat []byte) uint64 {
	h := fnv.New64a()
	h.Write(flat)
	return h.Sum64()
}

// rowReader makes the rows of links. The next row uses the memory of the one before.
type rowReader struct {
	row   SearchRow
	link  link.Link
	urls  []string
	term  []byte
	terms map[string]*SearchTerm // those of all rows; nil: they are not kept
}

// read returns the row of a link with a flat key.
func (m *rowReader) read(flat []byte, stored *statepb.Link) *SearchRow {
	m.row = SearchRow{ID: stored.GetId(), Key: keyHash(flat), Text: appendSearchText(m.row.Text[:0], stored), Terms: m.row.Terms[:0], Imported: stored.GetImportedClicks()}
	m.addTerm(TermDomain, stored.GetDomain())
	m.addTerm(TermState, link.State(stored.GetState()).String())
	m.addTerm(TermCampaign, stored.GetCampaign())
	m.addTerm(TermPerson, stored.GetCreatedBy())
	m.addTerm(TermSpace, stored.GetSpace())
	m.addTerm(TermSource, stored.GetUtm().GetSource())
	m.addTerm(TermMedium, stored.GetUtm().GetMedium())
	m.addTerm(TermUTMCampaign, stored.GetUtm().GetCampaign())
	for _, tag := range stored.GetTags() {
		m.addTerm(TermTag, tag)
	}
	for _, platform := range stored.GetGuard() {
		m.addTerm(TermGuard, platform)
	}
	loadURLs(&m.link, stored)
	m.urls = m.link.AppendURLs(m.urls[:0])
	for i, url := range m.urls {
		for host := safety.Host(url); host != ""; {
			if m.addTerm(TermHost, host); i > 0 && m.repeatsTerm() {
				m.row.Terms = m.row.Terms[:len(m.row.Terms)-1]
			}
			_, host, _ = strings.Cut(host, ".")
		}
	}
	return &m.row
}

// addTerm adds a term, unless its value is empty.
func (m *rowReader) addTerm(kind TermKind, value string) {
	if value == "" {
		return
	}
	n := len(m.row.Terms)
	if n < cap(m.row.Terms) { // many links have the same term there as the one before
		if before := m.row.Terms[:n+1][n]; before != nil && before.Text[0] == byte(kind) && before.Text[1:] == value {
			m.row.Terms = m.row.Terms[:n+1]
			return
		}
	}
	m.term = append(append(m.term[:0], byte(kind)), value...)
	term, known := m.terms[string(m.term)]
	if !known {
		term = &SearchTerm{Text: string(m.term)}
		if m.terms != nil {
			m.terms[term.Text] = term
		}
	}
	m.row.Terms = append(m.row.Terms, term)
}

// repeatsTerm reports whether the row has its last term twice.
func (m *rowReader) repeatsTerm() bool {
	last := len(m.row.Terms) - 1
	return slices.ContainsFunc(m.row.Terms[:last], func(term *SearchTerm) bool { return term.Text == m.row.Terms[last].Text })
}

// rowsAtOnce is how many changed links are read at a time, at least: sorting their keys makes reading
// faster.
const rowsAtOnce = 1 << 15

// EachSearchRow calls yield with the row of every link that is not in the trash and in a bucket from
// first up to but excluding last, in the order of keys, until it returns an error. The row is only valid
// until yield returns. Rows with the same term share it.
func EachSearchRow(r raftstore.Reader, first, last uint16, yield func(*SearchRow) error) error {
	from, to := linkKeysOf(first), linkKeysOf(last)
	l, rows := &statepb.Link{}, rowReader{terms: map[string]*SearchTerm{}}
	for item, err := range whole(r).Scan(from, to) { // all callers share the index
		if err == nil && !decodeSimple(emptied(l), item.Value[min(len(item.Value), revisionSize):]) {
			_, err = decode(item.Key, item.Value, l)
		}
		if err == nil && l.GetDeletedAt() == 0 {
			err = yield(rows.read(item.Key[len(from):], l))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// emptied empties a link, but keeps room for its tags.
func emptied(l *statepb.Link) *statepb.Link {
	tags, guard := l.Tags[:0], l.Guard[:0]
	l.Reset()
	l.Tags, l.Guard = tags, guard
	return l
}

// decodeSimple decodes a link into an empty one, much faster than the protobuf library. The link's texts are only valid
// as long as message. ok is false if the link has any field that is not listed here: most links have none.
func decodeSimple(l *statepb.Link, message []byte) (ok bool) {
	tags, guard := l.Tags, l.Guard
	all := unsafe.String(unsafe.SliceData(message), len(message)) // which the texts share
	for b := message; len(b) > 0; {
		number, kind, n := protowire.ConsumeTag(b)
		if n < 0 {
			return false
		}
		b = b[n:]
		if kind == protowire.VarintType {
			v, n := protowire.ConsumeVarint(b)
			if n < 0 {
				return false
			}
			b = b[n:]
			switch number {
			case 1:
				l.Id = v
			case 5:
				l.Kind = uint32(v)
			case 9:
				l.Status = uint32(v)
			case 10:
				l.State = uint32(v)
			case 15:
				l.CreatedAt = int64(v)
			case 16:
				l.UpdatedAt = int64(v)
			case 18:
				l.DeletedAt = int64(v)
			case 60:
				l.ImportedClicks = v
			default:
				return false
			}
			continue
		}
		v, n := protowire.ConsumeBytes(b)
		if n < 0 || kind != protowire.BytesType {
			return false
		}
		b = b[n:]
		text := all[len(all)-len(b)-len(v) : len(all)-len(b)]
		switch number {
		case 2:
			l.Domain = text
		case 3:
			l.Slug = text
		case 4:
			l.Url = text
		case 6:
			l.Title = text
		case 7:
			tags = append(tags, text)
		case 8:
			l.Campaign = text
		case 14:
			guard = append(guard, text)
		case 17:
			l.CreatedBy = text
		default:
			return false
		}
	}
	l.Tags, l.Guard = tags, guard
	return len(message) > 0
}

// linkKeysOf returns how the keys of a bucket's links begin.
func linkKeysOf(bucket uint16) []byte { return []byte{prefixLink, byte(bucket >> 8), byte(bucket)} }

// SearchChanges lists changes to links.
type SearchChanges struct {
	Rows  []SearchRow       // links that were created or changed
	Gone  []uint64          // ids of links that are in the trash
	Freed map[uint64]uint64 // for the hash of each key that a link has lost, the id of the link there now, 0 for none
	At    link.Revision     // of the last change included
	More  bool              // there are later changes
}

// ChangedSince returns changes to links after a revision, a limited number at a time. It fails with
// feed.ErrCompacted when the changelog does not reach back that far.
func ChangedSince(r raftstore.Reader, after link.Revision) (changes SearchChanges, err error) {
	r = whole(r)
	changes.At, changes.Freed = after, map[uint64]uint64{}
	touched := map[string]bool{} // by the links' stored keys
	err = Deltas(r, after, func(d *feedpb.Delta) bool {
		if len(touched) >= rowsAtOnce {
			changes.More = true
			return false
		}
		for _, e := range d.GetEntries() {
			if e.GetBucket() < link.Buckets {
				touched[string(linkKey(e.GetKey()))] = true
				if e.GetValue() == nil {
					changes.Freed[keyHash(e.GetKey())] = 0
				}
			}
		}
		changes.At = feed.ToRevision(d.GetRevision())
		return true
	})
	if err != nil || len(touched) == 0 {
		return changes, err
	}
	keys := make([][]byte, 0, len(touched))
	for k := range touched {
		keys = append(keys, []byte(k))
	}
	slices.SortFunc(keys, bytes.Compare)
	changes.Rows = make([]SearchRow, 0, len(keys))
	l, rows := &statepb.Link{}, rowReader{terms: map[string]*SearchTerm{}}
	return changes, r.GetEach(keys, func(i int, value []byte) error {
		if !decodeSimple(emptied(l), value[min(len(value), revisionSize):]) {
			if _, err := decode(keys[i], value, l); err != nil || l.GetAliasOf() != "" {
				return err
			}
		}
		flat := keys[i][1+2:]
		hash := keyHash(flat)
		if _, freed := changes.Freed[hash]; freed {
			changes.Freed[hash] = l.GetId()
		}
		if l.GetDeletedAt() == 0 {
			row := *rows.read(flat, l)
			row.Text, row.Terms = bytes.Clone(row.Text), slices.Clone(row.Terms)
			changes.Rows = append(changes.Rows, row)
		} else {
			changes.Gone = append(changes.Gone, l.GetId())
		}
		return nil
	})
}

// KeysByID returns the keys of the links with these ids, never nil. Links that are in the trash have none.
func KeysByID(r raftstore.Reader, ids []uint64) ([]link.Key, error) {
	keys := make([]link.Key, 0, len(ids))
	for _, id := range ids {
		flat, found, err := r.Get(newestKey(id))
		if err != nil {
			return nil, err
		}
		if !found {
			continue
		}
		key, err := link.ParseKey(flat)
		if err != nil {
			return nil, err
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// LinksByID returns the links with these ids that match a query, in the same order: an index may not know
// yet that a link was deleted, or moved to where its reader must not see it.
func LinksByID(r raftstore.Reader, ids []uint64, q LinkQuery) ([]*link.Link, error) {
	keys, links := make([][]byte, len(ids)), make([]*link.Link, len(ids))
	for i, id := range ids {
		keys[i] = newestKey(id)
	}
	stored := make([][]byte, 0, len(ids))
	places := make([]int, 0, len(ids)) // of stored in ids
	err := getMany(r, keys, func(i int, flat []byte) error {
		stored, places = append(stored, linkKey(flat)), append(places, i)
		return nil
	})
	if err == nil {
		err = getMany(r, stored, func(i int, value []byte) error {
			l := &statepb.Link{}
			revision, err := decode(stored[i], value, l)
			if err == nil && l.GetDeletedAt() == 0 && q.matches(l) {
				links[places[i]] = ToLink(l, revision)
			}
			return err
		})
	}
	return slices.DeleteFunc(links, func(l *link.Link) bool { return l == nil }), err
}
