package state

import (
	"errors"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// AddressTrial says what an import would refuse for where its links are or lead, and changes nothing. It keeps the
// rows on which that may depend for later ones. The zero value is ready; it is not safe for concurrent use.
type AddressTrial struct {
	// Grant is that of who imports. Notes name only links that it shows.
	Grant auth.Grant

	draft   draft
	applier applier
	rows    uint64
}

// Try returns the field and the text of a row's note, "" if there is none. It then takes the row for imported.
func (t *AddressTrial) Try(r raftstore.Reader, row *statepb.Link) (field, text string, err error) {
	a := &t.applier
	a.grant = t.Grant
	if a.batch == nil {
		t.draft.written = map[string][]byte{}
		a.batch, a.chains.reader = &t.draft, &t.draft
	}
	t.draft.Reader = whole(r)
	inside, err := a.chains.leadsInside(row)
	hasTwins := len(link.Slug(row.GetSlug()).Twins()) > 0
	if err != nil || !inside && !hasTwins && len(row.GetAliases())+len(formsOf(row)) == 0 {
		return "", "", err
	}
	k, old := linkKeyOf(row.GetDomain(), row.GetSlug()), &statepb.Link{}
	_, found, err := get(a.batch, k, old)
	if err != nil {
		return "", "", err
	}
	stored := proto.CloneOf(row)
	stored.Id = old.GetId()
	if !found {
		t.rows++
		stored.Id, old = ^t.rows, nil // No stored link has such an id.
	}
	out, err := a.checkAddresses(stored, old)
	if out != nil || err != nil {
		field, text = AddressProblem(out.GetRefusal(), out.GetDetail())
		return field, text, err
	}
	a.entries = nil // Nothing is published.
	return "", "", errors.Join(a.set(k, stored), a.storeAliases(stored), a.updateLookups(row.GetDomain(), old, stored))
}
