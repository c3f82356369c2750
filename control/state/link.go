package state

import (
	"bytes"
	"encoding/base32"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// A link's id consists of the revision that created it and the operation's position in the entry,
// so that ids increase. Changing the widths breaks compatibility.
const (
	idEpochBits    = 12
	idIndexBits    = 40
	idSequenceBits = 12
)

func (a *applier) newID() uint64 {
	return uint64(a.revision.Epoch)<<(idIndexBits+idSequenceBits) |
		(a.revision.Index&(1<<idIndexBits-1))<<idSequenceBits | a.sequence
}

var idEncoding = base32.HexEncoding.WithPadding(base32.NoPadding)

// FormatID formats a link's id for the API: 13 letters and digits that sort like the ids.
func FormatID(id uint64) string {
	return strings.ToLower(idEncoding.EncodeToString(binary.BigEndian.AppendUint64(nil, id)))
}

// ErrBadID is returned for text that is not a link id.
var ErrBadID = errors.New("not a link id")

// ParseID is the inverse of FormatID.
func ParseID(s string) (uint64, error) {
	b, err := idEncoding.DecodeString(strings.ToUpper(s))
	if err != nil || len(b) != 8 {
		return 0, ErrBadID
	}
	return binary.BigEndian.Uint64(b), nil
}

// linkName names a link in refusals, and as a resource of declarations.
func linkName(domain, slug string) string { return "link " + domain + "/" + slug }

func flatKey(domain, slug string) []byte {
	return link.Key{Domain: link.Domain(domain), Slug: link.Slug(slug)}.Bytes()
}

func (a *applier) createLink(op *statepb.CreateLink) (*statepb.Outcome, error) {
	stored := op.GetLink()
	if _, found, err := a.batch.Get(key(prefixDomain, []byte(stored.GetDomain()))); err != nil || !found {
		return refuse(statepb.Refusal_REFUSAL_UNKNOWN_DOMAIN, stored.GetDomain()), err
	}
	if op.GetFindOrCreate() {
		if out, err := a.findEqual(stored); out != nil || err != nil {
			return out, err
		}
	}
	flat := flatKey(stored.GetDomain(), stored.GetSlug())
	k := linkKey(flat)
	old := &statepb.Link{}
	revision, found, err := get(a.batch, k, old)
	if err != nil {
		return nil, err
	}
	if found && len(op.GetCandidates()) > 0 {
		stored.Slug, op.Candidates = op.GetCandidates()[0], op.GetCandidates()[1:]
		return a.createLink(op)
	}
	if found {
		out, err := a.refuseTakenSlug(old)
		out.Revision, out.Link = feed.FromRevision(revision), old
		return out, err
	}
	stored.Id = a.newID()
	stored.CreatedAt, stored.UpdatedAt = a.command.GetTime(), a.command.GetTime()
	stored.CreatedBy = a.command.GetActor()
	if out, err := a.writeLink(k, flat, stored, nil, &recorder{reader: a.batch}); out != nil || err != nil {
		return out, err
	}
	a.index(newestKey(stored.GetId()), flat)
	a.noteChange(nil, stored)
	out := a.done()
	out.Link = stored
	return out, nil
}

// findEqual returns the outcome of a find-or-create if an equal link exists, or one with the same
// external id, else nil.
func (a *applier) findEqual(stored *statepb.Link) (*statepb.Outcome, error) {
	if stored.GetExternalId() != "" {
		return a.findExternalID(stored)
	}
	mark := a.fingerprint(stored)
	for item, err := range a.batch.Scan(mark, end(mark)) {
		if err != nil {
			return nil, err
		}
		equal := &statepb.Link{}
		revision, found, err := get(a.batch, linkKey(item.Key[len(mark):]), equal)
		if err != nil || !found {
			return nil, err
		}
		if !a.grant.See.Has(equal.GetDomain(), equal.GetSpace(), equal.GetCreatedBy()) {
			continue // somebody else's
		}
		return &statepb.Outcome{Revision: feed.FromRevision(revision), Link: equal, Found: true}, nil
	}
	return nil, nil // none found
}

// writeLink stores a link in place of old, nil for none, and publishes it to edges; a non-nil
// outcome refuses it.
func (a *applier) writeLink(k, flat []byte, stored, old *statepb.Link, records *recorder) (*statepb.Outcome, error) {
	if out, err := a.checkFolded(stored); out != nil || err != nil {
		return out, err
	}
	if out, err := a.checkAliases(stored); out != nil || err != nil {
		return out, err
	}
	if out, err := a.checkExternalID(stored); out != nil || err != nil {
		return out, err
	}
	if out, err := a.checkCycle(stored); out != nil || err != nil {
		return out, err
	}
	if out, err := a.checkAddresses(stored, old); out != nil || err != nil {
		return out, err
	}
	record, err := records.record(make([]byte, 0, 64+len(stored.GetUrl())), stored, a.revision)
	var aliasRecord []byte
	if err == nil && len(stored.GetAliases()) > 0 {
		aliasRecord, err = records.aliasRecord(nil, stored, a.revision)
	}
	if err != nil {
		return refuseRecord(err)
	}
	if old != nil {
		a.unindex(a.fingerprintKey(old, flat))
	}
	if old != nil && old.GetUrl() != stored.GetUrl() {
		if err := a.deleteHealth(old.GetId()); err != nil {
			return nil, err
		}
	}
	a.index(a.fingerprintKey(stored, flat), nil)
	a.indexBindings(flat, old, stored)
	if err := a.updateLookups(stored.GetDomain(), old, stored); err != nil {
		return nil, err
	}
	a.publish(link.Bucket(flat), flat, record)
	a.indexExpiry(flat, old, stored)
	a.indexMaintainedLinks(flat, old, stored)
	a.indexExternalID(flat, old, stored)
	a.deleteMembers(old, stored)
	if records.plain != nil {
		a.scratch = appendPlain(appendRevision(a.scratch[:0], a.revision), records.plain, stored)
		a.batch.Set(k, a.scratch)
		return nil, nil
	}
	return nil, errors.Join(a.set(k, stored), a.writeAliases(stored, old, aliasRecord))
}

// checkAddresses refuses a link for where it is or where it leads; a nil outcome is no refusal.
func (a *applier) checkAddresses(stored, old *statepb.Link) (*statepb.Outcome, error) {
	if a.refolding { // The link is only being renamed, and a refusal would lose it.
		return nil, nil
	}
	if out, err := a.checkTwins(stored); out != nil || err != nil {
		return out, err
	}
	if out, err := a.checkForms(stored); out != nil || err != nil {
		return out, err
	}
	if out, err := a.checkOverrides(stored, old); out != nil || err != nil {
		return out, err
	}
	return a.checkLoops(stored, old)
}

// refuseRecord refuses a link that has no record because of an error. Other errors are returned.
func refuseRecord(err error) (*statepb.Outcome, error) {
	if unknown := unknownPlatformError(""); errors.As(err, &unknown) {
		return refuse(statepb.Refusal_REFUSAL_UNKNOWN_PLATFORM, string(unknown)), nil
	}
	// The API accepts no such link; if it ever does, the command is refused instead of halting the
	// node.
	if malformed := (malformedLinkError{}); errors.As(err, &malformed) {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, malformed.Error()), nil
	}
	return nil, err
}

func (a *applier) updateLink(op *statepb.UpdateLink) (*statepb.Outcome, error) {
	stored := op.GetLink()
	flat := flatKey(stored.GetDomain(), stored.GetSlug())
	k := linkKey(flat)
	old := &statepb.Link{}
	revision, found, err := get(a.batch, k, old)
	if err != nil {
		return nil, err
	}
	if !found || old.GetDeletedAt() != 0 {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, linkName(stored.GetDomain(), stored.GetSlug())), nil
	}
	if out := checkExpected(op.GetExpected(), found, revision); out != nil {
		return out, nil
	}
	stored.Id, stored.CreatedAt, stored.CreatedBy = old.GetId(), old.GetCreatedAt(), old.GetCreatedBy()
	stored.UpdatedAt = a.command.GetTime()
	if out, err := a.writeLink(k, flat, stored, old, &recorder{reader: a.batch}); out != nil || err != nil {
		return out, err
	}
	if err := errors.Join(a.saveVersion(flat, old, revision, stored), a.trimSlotCounters(flat, stored)); err != nil {
		return nil, err
	}
	a.noteChange(old, stored)
	out := a.done()
	out.Link = stored
	return out, nil
}

// unknownPlatformError names a platform id without a number.
type unknownPlatformError string

func (e unknownPlatformError) Error() string { return fmt.Sprintf("unknown platform %q", string(e)) }

// errReading means that the state could not be read, which is not the link's fault.
var errReading = errors.New("read platforms")

// malformedLinkError says why no record can be made for a link.
type malformedLinkError struct{ error }

// recorder builds the link records that edges hold; it caches platform numbers.
type recorder struct {
	reader  raftstore.Reader
	numbers map[string]uint8
	link    link.Link  // reused for each link
	labels  *labelling // nil: not read yet
	bucket  uint16     // of links that were changed in earlier entries
	plain   []byte     // of the next link: see simpleRows
}

// record appends the record of a link to dst.
func (c *recorder) record(dst []byte, stored *statepb.Link, revision link.Revision) ([]byte, error) {
	if c.plain != nil {
		return c.checked(link.AppendRecord(dst, link.RecordFields{
			Kind: link.Kind(stored.GetKind()), State: link.State(stored.GetState()), Status: int(stored.GetStatus()), Revision: revision,
			Destination: stored.GetUrl(), Created: stored.GetCreatedAt() / 1e9,
		}))
	}
	if err := c.load(stored, revision); err != nil {
		return nil, err
	}
	return c.checked(c.link.AppendRecord(dst, c.set))
}

// load reads a link, with its labels if records have them.
func (c *recorder) load(stored *statepb.Link, revision link.Revision) (err error) {
	loadWithoutID(&c.link, stored, revision)
	if len(c.link.Tags) == 0 && c.link.Campaign == "" {
		return nil
	}
	if c.labels == nil {
		c.labels, err = readLabelling(c.reader)
	}
	if !c.labels.has(c.bucket, revision) {
		c.link.Tags, c.link.Campaign = nil, ""
	}
	return err
}

// aliasRecord appends the record that edges hold under the link's aliases.
func (c *recorder) aliasRecord(dst []byte, stored *statepb.Link, revision link.Revision) ([]byte, error) {
	if err := c.load(stored, revision); err != nil {
		return nil, err
	}
	return c.checked(c.link.AppendAliasRecord(dst, c.set))
}

// checked distinguishes malformed links from other errors.
func (c *recorder) checked(record []byte, err error) ([]byte, error) {
	if err == nil || errors.Is(err, errReading) {
		return record, err
	}
	if unknown := unknownPlatformError(""); errors.As(err, &unknown) {
		return nil, err
	}
	return nil, malformedLinkError{err}
}

func (c *recorder) set(ids []string) (set link.Platforms, err error) {
	for _, id := range ids {
		n, ok := c.numbers[id]
		if !ok {
			value, found, err := c.reader.Get(key(prefixPlatformID, []byte(id)))
			if err != nil {
				return set, fmt.Errorf("%w: %w", errReading, err)
			}
			if !found || len(value) != 1 {
				return set, unknownPlatformError(id)
			}
			if c.numbers == nil {
				c.numbers = map[string]uint8{}
			}
			n = value[0]
			c.numbers[id] = n
		}
		set.Add(n)
	}
	return set, nil
}

// GetLink returns a link that is not in the trash, nil when there is none. The key may also have
// one of its aliases, and any letter case if the domain folds case.
func GetLink(r raftstore.Reader, k link.Key) (*link.Link, error) {
	stored := &statepb.Link{}
	revision, found, err := get(r, linkKey(k.Bytes()), stored)
	if err == nil && !found {
		if folded := k.Slug.Fold(); folded != k.Slug {
			if does, err := folds(r, string(k.Domain)); err != nil || !does {
				return nil, err
			}
			return GetLink(r, link.Key{Domain: k.Domain, Slug: folded})
		}
	}
	if stored.GetAliasOf() != "" {
		_, stored, revision, err = linkOf(r, k.Bytes())
	}
	if err != nil || !found || stored == nil || stored.GetDeletedAt() != 0 {
		return nil, err
	}
	return ToLink(stored, revision), nil
}

// GetLinks calls found with the index in keys of each link that exists and is not in the trash. It
// is faster than a GetLink for each, but slugs must be spelled as stored.
func GetLinks(r raftstore.Reader, keys []link.Key, found func(i int, l *link.Link)) error {
	stored := make([][]byte, len(keys))
	for i, k := range keys {
		stored[i] = linkKey(k.Bytes())
	}
	return getMany(r, stored, func(i int, value []byte) error {
		l := &statepb.Link{}
		revision, err := decode(stored[i], value, l)
		if err == nil && l.GetDeletedAt() == 0 {
			found(i, ToLink(l, revision))
		}
		return err
	})
}

// eachOf calls yield with what is stored about each of the links under a key that is made of its id.
func eachOf(r raftstore.Reader, links []*link.Link, keyOf func(id uint64) []byte, yield func(i int, value []byte) error) error {
	keys := make([][]byte, len(links))
	for i, l := range links {
		id, err := ParseID(l.ID)
		if err != nil {
			return err
		}
		keys[i] = keyOf(id)
	}
	return getMany(r, keys, yield)
}

// getMany reads many keys, in the order of the keys that it sorts: each takes a fraction of a Get's time.
func getMany(r raftstore.Reader, keys [][]byte, found func(i int, value []byte) error) error {
	places := make([]int, len(keys))
	for i := range places {
		places[i] = i
	}
	slices.SortFunc(places, func(x, y int) int { return bytes.Compare(keys[x], keys[y]) })
	sorted := make([][]byte, len(keys))
	for i, place := range places {
		sorted[i] = keys[place]
	}
	return r.GetEach(sorted, func(i int, value []byte) error { return found(places[i], value) })
}
