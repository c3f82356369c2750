package state

import (
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// A link's external id is free again as soon as the link is in the trash. Restoring the link takes it
// back, and is refused if another link has it by then.

func externalIDKey(id, domain string) []byte {
	return key(prefixExternalID, []byte(id), []byte{0}, []byte(domain))
}

// checkExternalID refuses a link whose external id belongs to another one; a nil outcome means that
// it is free.
func (a *applier) checkExternalID(stored *statepb.Link) (*statepb.Outcome, error) {
	there, _, err := withExternalID(a.batch, stored)
	if err != nil || there == nil || there.GetId() == stored.GetId() {
		return nil, err
	}
	name := ""
	if a.grant.See.Has(there.GetDomain(), there.GetSpace(), there.GetCreatedBy()) {
		name = there.GetDomain() + "/" + there.GetSlug()
	}
	return refuse(statepb.Refusal_REFUSAL_EXTERNAL_ID, name), nil
}

// findExternalID returns the outcome of a find-or-create if a link has the external id already, else
// nil.
func (a *applier) findExternalID(stored *statepb.Link) (*statepb.Outcome, error) {
	there, revision, err := withExternalID(a.batch, stored)
	if err != nil || there == nil || !a.grant.See.Has(there.GetDomain(), there.GetSpace(), there.GetCreatedBy()) {
		return nil, err
	}
	return &statepb.Outcome{Revision: feed.FromRevision(revision), Link: there, Found: true}, nil
}

// withExternalID returns the link that has the domain and external id of stored, nil when there is
// none.
func withExternalID(r raftstore.Reader, stored *statepb.Link) (*statepb.Link, link.Revision, error) {
	if stored.GetExternalId() == "" {
		return nil, link.Revision{}, nil
	}
	flat, found, err := r.Get(externalIDKey(stored.GetExternalId(), stored.GetDomain()))
	if err != nil || !found {
		return nil, link.Revision{}, err
	}
	there := &statepb.Link{}
	revision, found, err := get(r, linkKey(flat), there)
	if !found {
		there = nil
	}
	return there, revision, err
}

// indexExternalID stores under which key the link with an external id is; old has the id that the
// link had, stored is nil if it is deleted.
func (a *applier) indexExternalID(flat []byte, old, stored *statepb.Link) {
	was, is := old.GetExternalId(), stored.GetExternalId()
	if was != "" && was != is {
		a.batch.Delete(externalIDKey(was, old.GetDomain()))
	}
	if is != "" {
		a.batch.Set(externalIDKey(is, stored.GetDomain()), flat)
	}
}

// WithExternalID returns the links that have an external id and match a query: one in each domain at
// most.
func WithExternalID(r raftstore.Reader, id string, q LinkQuery) (links []*link.Link, err error) {
	err = each(r, externalIDKey(id, ""), func(_, flat []byte) error {
		stored := &statepb.Link{}
		revision, found, err := get(r, linkKey(flat), stored)
		if found && q.matches(stored) {
			links = append(links, ToLink(stored, revision))
		}
		return err
	})
	return links, err
}
