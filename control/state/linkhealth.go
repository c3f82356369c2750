package state

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Changing these makes nodes of two versions apply a command differently.
const (
	// DeadAfter is how many checks in a row must find the destination of a link
	// gone to make the link dead.
	DeadAfter = 3
	// MaxLinkChecks is how many checks one command has at most.
	MaxLinkChecks = 256
	// maxFailure bounds the reason why a destination is gone, in bytes.
	maxFailure = 200
)

func healthKey(id uint64) []byte { return lastFirst(prefixHealth, id) }

func deadKey(id uint64) []byte { return lastFirst(prefixDead, id) }

// noteHealth records the results of destination checks. A link that was changed since its check is
// left for the next one.
func (a *applier) noteHealth(op *statepb.NoteHealth) (*statepb.Outcome, error) {
	if len(op.GetCheckups()) > MaxLinkChecks {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "too many checks"), nil
	}
	for _, c := range op.GetCheckups() {
		stored := &statepb.Link{}
		revision, found, err := get(a.batch, linkKey(c.GetKey()), stored)
		if err != nil {
			return nil, err
		}
		if !found || stored.GetDeletedAt() != 0 || revision != feed.ToRevision(c.GetRevision()) {
			continue
		}
		if err := a.noteLinkCheck(stored, c); err != nil {
			return nil, err
		}
	}
	return a.done(), nil
}

func (a *applier) noteLinkCheck(stored *statepb.Link, c *statepb.Checkup) error {
	if c.GetFailure() == "" {
		return a.deleteHealth(stored.GetId())
	}
	h := &statepb.Health{}
	if _, _, err := get(a.batch, healthKey(stored.GetId()), h); err != nil {
		return err
	}
	if h.GetFailures() >= DeadAfter {
		return nil
	}
	if h.Failures++; h.GetFailures() == 1 {
		h.Since = a.command.GetTime()
	}
	h.Reason = strings.ToValidUTF8(c.GetFailure()[:min(len(c.GetFailure()), maxFailure)], "")
	if h.GetFailures() == DeadAfter {
		a.batch.Set(deadKey(stored.GetId()), c.GetKey())
		a.events = append(a.events, event{kind: EventDead, link: stored})
	}
	return a.set(healthKey(stored.GetId()), h)
}

// deleteHealth deletes the check results of a link's destination.
func (a *applier) deleteHealth(id uint64) error {
	_, found, err := a.batch.Get(healthKey(id))
	if found {
		a.batch.Delete(healthKey(id))
		a.batch.Delete(deadKey(id))
	}
	return err
}

// moveDead records the new key of a dead link.
func (a *applier) moveDead(id uint64, target []byte) error {
	_, found, err := a.batch.Get(deadKey(id))
	if found {
		a.batch.Set(deadKey(id), target)
	}
	return err
}

// EachHealth calls yield with the health of each of the links whose destination failed lately.
func EachHealth(r raftstore.Reader, links []*link.Link, yield func(i int, h *statepb.Health)) error {
	return eachOf(r, links, healthKey, func(i int, value []byte) error {
		h := &statepb.Health{}
		_, err := decode(healthKey(0), value, h)
		if err == nil {
			yield(i, h)
		}
		return err
	})
}

// Health returns the health of a link whose destination was gone at the last check, nil if it was
// not or is not checked.
func Health(r raftstore.Reader, id string) (*statepb.Health, error) {
	number, err := ParseID(id)
	if err != nil {
		return nil, err
	}
	return health(r, number)
}

func health(r raftstore.Reader, id uint64) (*statepb.Health, error) {
	h := &statepb.Health{}
	_, found, err := get(r, healthKey(id), h)
	if err != nil || !found {
		return nil, err
	}
	return h, nil
}

// Checked is a link whose destination is to be checked.
type Checked struct {
	Key      []byte // flat
	Revision link.Revision
	URLs     []string // every address it leads to, each once, the destination first
	Failures int      // of the checks before, up to DeadAfter
}

// EachChecked calls yield with the links of some buckets whose destinations are to be checked,
// until it returns false: the active ones of domains with checks enabled. Links that match paths
// below their slug are skipped: the address to which those paths are appended need not exist
// itself. A bucket that cannot be read does not stop the others.
func EachChecked(r raftstore.Reader, buckets []uint16, yield func(Checked) bool) error {
	wanted, err := checkingDomains(r)
	if err != nil || len(wanted) == 0 {
		return err
	}
	var failed []error
	for _, bucket := range buckets {
		more, err := wanted.each(r, bucket, yield)
		if err != nil {
			failed = append(failed, fmt.Errorf("bucket %d: %w", bucket, err))
		} else if !more {
			break
		}
	}
	return errors.Join(failed...)
}

// each calls yield with the links of one bucket, and reports whether it wants more.
func (c checking) each(r raftstore.Reader, bucket uint16, yield func(Checked) bool) (more bool, err error) {
	prefix := []byte{prefixLink, byte(bucket >> 8), byte(bucket)}
	for item, err := range r.Scan(prefix, end(prefix)) {
		if err != nil {
			return false, err
		}
		one, err := c.read(r, item.Key, item.Value)
		if err != nil {
			return false, err
		}
		if one != nil && !yield(*one) {
			return false, nil
		}
	}
	return true, nil
}

// read returns a stored link, nil if its destination is not to be checked.
func (c checking) read(r raftstore.Reader, key, value []byte) (*Checked, error) {
	stored := &statepb.Link{}
	revision, err := decode(key, value, stored)
	if err != nil || !c.want(stored) {
		return nil, err
	}
	h, err := health(r, stored.GetId())
	return new(toChecked(stored, revision, h)), err
}

// CheckedAmong returns those of some links, given by their flat keys, whose destinations are to be checked: see EachChecked.
func CheckedAmong(r raftstore.Reader, flat [][]byte) (links []Checked, err error) {
	wanted, err := checkingDomains(r)
	if err != nil {
		return nil, err
	}
	keys := make([][]byte, len(flat))
	for i := range flat {
		keys[i] = linkKey(flat[i])
	}
	slices.SortFunc(keys, bytes.Compare)
	err = r.GetEach(keys, func(i int, value []byte) error {
		one, err := wanted.read(r, keys[i], value)
		if one != nil {
			links = append(links, *one)
		}
		return err
	})
	return links, err
}

// EachCorrected calls yield with the dead links that were changed since they were found dead, until
// it returns false.
func EachCorrected(r raftstore.Reader, yield func(Checked) bool) error {
	wanted, err := checkingDomains(r)
	if err != nil || len(wanted) == 0 {
		return err
	}
	prefix := []byte{prefixDead}
	for item, err := range r.Scan(prefix, end(prefix)) {
		if err != nil {
			return err
		}
		stored, h := &statepb.Link{}, &statepb.Health{}
		changed, found, err := get(r, linkKey(item.Value), stored)
		if err != nil {
			return err
		}
		if !found || !wanted.want(stored) {
			continue
		}
		died, _, err := get(r, healthKey(stored.GetId()), h)
		if err != nil {
			return err
		}
		if died.Compare(changed) < 0 && !yield(toChecked(stored, changed, h)) {
			return nil
		}
	}
	return nil
}

// checking are the domains with destination checks enabled.
type checking map[string]bool

func checkingDomains(r raftstore.Reader) (checking, error) {
	domains, err := Domains(r)
	wanted := checking{}
	for _, d := range domains {
		if d.GetCheckDestinations() {
			wanted[d.GetName()] = true
		}
	}
	return wanted, err
}

func (c checking) want(stored *statepb.Link) bool {
	return c[stored.GetDomain()] && stored.GetDeletedAt() == 0 && stored.GetState() == uint32(link.StateActive) && !answersSubpaths(stored)
}

func toChecked(stored *statepb.Link, revision link.Revision, h *statepb.Health) Checked {
	return Checked{
		Key: flatKey(stored.GetDomain(), stored.GetSlug()), Revision: revision, URLs: checkedURLs(stored, revision), Failures: int(h.GetFailures()),
	}
}

// checkedURLs returns every address that a link leads to, each once; an empty one if none can be checked.
func checkedURLs(stored *statepb.Link, revision link.Revision) (urls []string) {
	l := ToLink(stored, revision)
	l.Live = nil // group codes open in apps and cannot be checked
	for _, url := range l.URLs() {
		host := safety.Host(url) // none: an app's address, or a page instead of one. Live codes without an address have their domain.
		if host != "" && host != stored.GetDomain() && !slices.Contains(urls, url) {
			urls = append(urls, url)
		}
	}
	if urls == nil {
		return []string{""}
	}
	return urls
}
