package state

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// An alias is stored among the links, under its own slug, as a placeholder that names its
// link. It looks like a purged link: listings skip it, and no other link can take the
// slug. It always names the link itself, never another alias, so that there is no loop
// and no chain. Edges get a record for each alias, a copy of the link's.

// aliasPlaceholder returns the placeholder that is stored under an alias of a link.
func aliasPlaceholder(stored *statepb.Link, alias string) *statepb.Link {
	return &statepb.Link{Id: stored.GetId(), Domain: stored.GetDomain(), Slug: alias, AliasOf: stored.GetSlug(), DeletedAt: 1}
}

// checkAliases refuses a link with an alias that belongs to another link, in the trash or not; a nil
// outcome means that all its aliases are free.
func (a *applier) checkAliases(stored *statepb.Link) (*statepb.Outcome, error) {
	for _, alias := range stored.GetAliases() {
		if alias == stored.GetSlug() {
			return refuse(statepb.Refusal_REFUSAL_MALFORMED, "a link that is its own alias"), nil
		}
		if out, err := a.checkSlug(stored, alias); out != nil || err != nil {
			return out, err
		}
	}
	return nil, nil // all are free
}

// checkSlug refuses a slug that belongs to another link.
func (a *applier) checkSlug(stored *statepb.Link, slug string) (*statepb.Outcome, error) {
	existing := &statepb.Link{}
	_, found, err := get(a.batch, linkKeyOf(stored.GetDomain(), slug), existing)
	if err != nil || !found || existing.GetId() == stored.GetId() {
		return nil, err
	}
	return a.refuseTakenSlug(existing)
}

// refuseTakenSlug is refuseTaken for the command's user, who learns whose alias a slug is only if they may see that
// link.
func (a *applier) refuseTakenSlug(existing *statepb.Link) (*statepb.Outcome, error) {
	see, err := a.nameable()
	if err != nil || see == nil || existing.GetAliasOf() == "" {
		return refuseTaken(existing), err
	}
	_, owner, _, err := linkOf(a.batch, flatKey(existing.GetDomain(), existing.GetSlug()))
	if owner == nil || !isIn(see, owner) {
		return refuse(statepb.Refusal_REFUSAL_EXISTS, existing.GetSlug()), err
	}
	return refuseTaken(existing), err
}

// refuseTaken returns the refusal for a slug that a link has, in the trash, purged or neither,
// or that is an alias.
func refuseTaken(existing *statepb.Link) *statepb.Outcome {
	switch {
	case existing.GetAliasOf() != "":
		return refuse(statepb.Refusal_REFUSAL_ALIAS, existing.GetSlug()+" is an alias of "+existing.GetAliasOf())
	case existing.GetDeletedAt() != 0:
		return refuse(statepb.Refusal_REFUSAL_RESERVED, existing.GetSlug())
	}
	return refuse(statepb.Refusal_REFUSAL_EXISTS, existing.GetSlug())
}

// writeAliases stores the placeholders of a link's aliases, frees those that only old has (nil for
// none), and publishes a record for each to edges.
func (a *applier) writeAliases(stored, old *statepb.Link, record []byte) error {
	for _, alias := range old.GetAliases() {
		if !slices.Contains(stored.GetAliases(), alias) {
			a.freeAlias(stored.GetDomain(), alias)
		}
	}
	for _, alias := range stored.GetAliases() {
		flat := flatKey(stored.GetDomain(), alias)
		a.publish(link.Bucket(flat), flat, record)
	}
	return a.storeAliases(stored)
}

// storeAliases stores the placeholders of a link's aliases without publishing them to edges.
func (a *applier) storeAliases(stored *statepb.Link) error {
	for _, alias := range stored.GetAliases() {
		if err := a.set(linkKeyOf(stored.GetDomain(), alias), aliasPlaceholder(stored, alias)); err != nil {
			return err
		}
	}
	return nil
}

func (a *applier) freeAlias(domain, alias string) {
	flat := flatKey(domain, alias)
	a.publish(link.Bucket(flat), flat, nil)
	a.batch.Delete(linkKey(flat))
}

// withdrawAliases removes the aliases of a link from edges. Their placeholders stay.
func (a *applier) withdrawAliases(stored *statepb.Link) {
	for _, alias := range stored.GetAliases() {
		flat := flatKey(stored.GetDomain(), alias)
		a.publish(link.Bucket(flat), flat, nil)
	}
}

// linkNotFound returns the refusal for a link that does not exist; it names the link if the slug is an
// alias.
func (a *applier) linkNotFound(flat []byte, name string) (*statepb.Outcome, error) {
	existing := &statepb.Link{}
	if _, _, err := get(a.batch, linkKey(flat), existing); err != nil {
		return nil, err
	}
	if existing.GetAliasOf() != "" {
		name += ": " + existing.GetSlug() + " is an alias of " + existing.GetAliasOf()
	}
	return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, name), nil
}

// linkOf resolves a flat key that may be an alias: it returns the flat key of the link itself, and
// the link, nil when there is none.
func linkOf(r raftstore.Reader, flat []byte) ([]byte, *statepb.Link, link.Revision, error) {
	stored := &statepb.Link{}
	revision, found, err := get(r, linkKey(flat), stored)
	if err != nil || !found {
		return flat, nil, revision, err
	}
	if stored.GetAliasOf() == "" {
		return flat, stored, revision, nil
	}
	main := flatKey(stored.GetDomain(), stored.GetAliasOf())
	stored = &statepb.Link{}
	if revision, found, err = get(r, linkKey(main), stored); !found {
		stored = nil
	}
	return main, stored, revision, err
}

// renameLink gives a link another slug, and moves its history, visits and other data along. The new
// version may change other fields at the same time.
func (a *applier) renameLink(op *statepb.RenameLink) (*statepb.Outcome, error) {
	flat, old, revision, err := a.findLink(op.GetDomain(), op.GetSlug())
	if err != nil {
		return nil, err
	}
	stored := op.GetLink()
	switch {
	case old == nil || old.GetDeletedAt() != 0:
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, linkName(op.GetDomain(), op.GetSlug())), nil
	case stored.GetDomain() != old.GetDomain() || stored.GetSlug() == old.GetSlug():
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "the new slug"), nil
	}
	if out := checkExpected(op.GetExpected(), true, revision); out != nil {
		return out, nil
	}
	stored.Id, stored.CreatedAt, stored.CreatedBy = old.GetId(), old.GetCreatedAt(), old.GetCreatedBy()
	stored.UpdatedAt = a.command.GetTime()
	if out, err := a.checkSlug(stored, stored.GetSlug()); out != nil || err != nil {
		return out, err
	}
	target := flatKey(stored.GetDomain(), stored.GetSlug())
	// The new key is written first: a refusal must come before any other write.
	if out, err := a.writeLink(linkKey(target), target, stored, nil, &recorder{reader: a.batch}); out != nil || err != nil {
		return out, err
	}
	if err := errors.Join(a.moveLinkData(flat, target, old, stored), a.saveVersion(target, old, revision, stored)); err != nil {
		return nil, err
	}
	a.noteChange(old, stored)
	out := a.done()
	out.Link = stored
	return out, nil
}

// moveLinkData moves the data stored beside a link to its new key, where the link has been
// written already.
func (a *applier) moveLinkData(flat, target []byte, old, stored *statepb.Link) error {
	for _, slug := range append(slices.Clone(old.GetAliases()), old.GetSlug()) {
		if slug != stored.GetSlug() && !slices.Contains(stored.GetAliases(), slug) {
			a.freeAlias(old.GetDomain(), slug)
		}
	}
	a.index(newestKey(stored.GetId()), target)
	a.unindex(a.fingerprintKey(old, flat))
	a.indexBindings(flat, old, nil)
	a.indexMaintainedLinks(flat, old, nil)
	a.indexExternalID(target, old, stored)
	a.deleteMembers(old, stored)
	if err := a.moveExpiry(flat, target, old, stored); err != nil {
		return err
	}
	if old.GetUrl() != stored.GetUrl() {
		if err := a.deleteHealth(old.GetId()); err != nil {
			return err
		}
	}
	return errors.Join(
		a.updateLookups(
			old.GetDomain(),
			old,
			nil,
		),
		a.moveVersions(flat, target),
		a.moveCounter(flat, target),
		a.moveDead(old.GetId(), target),
		a.moveOwner(linkName(old.GetDomain(), old.GetSlug()), linkName(stored.GetDomain(), stored.GetSlug())),
	)
}

// moveExpiry removes a link's expiry from its old key, and also from the new one, where writing the
// link has put it, if the expiry was announced already.
func (a *applier) moveExpiry(flat, target []byte, old, stored *statepb.Link) error {
	at := old.GetNotAfter()
	if at == 0 {
		return nil
	}
	_, due, err := a.batch.Get(expiryKey(at, flat))
	a.batch.Delete(expiryKey(at, flat))
	if !due && stored.GetNotAfter() == at {
		a.batch.Delete(expiryKey(at, target))
	}
	return err
}

// foldAliases folds the case of a link's aliases, as its domain begins to do; the caller writes the
// link itself.
func (a *applier) foldAliases(stored *statepb.Link) {
	folded := make([]string, 0, len(stored.GetAliases()))
	for _, alias := range stored.GetAliases() {
		to := string(link.Slug(alias).Fold())
		if to != alias {
			a.freeAlias(stored.GetDomain(), alias)
		}
		if to != stored.GetSlug() {
			folded = append(folded, to)
		}
	}
	slices.Sort(folded)
	stored.Aliases = slices.Compact(folded)
}

// refoldAliases folds the case of the aliases of the link that a key, itself an alias, belongs to.
// A link whose own slug is not folded is skipped: refold handles it with its slug.
func (a *applier) refoldAliases(flat []byte, remember bool) error {
	main, stored, revision, err := linkOf(a.batch, flat)
	if err != nil || stored == nil || link.Slug(stored.GetSlug()).Fold() != link.Slug(stored.GetSlug()) {
		return err
	}
	old := proto.CloneOf(stored)
	a.foldAliases(stored)
	if remember {
		if err := a.rememberSlugs(main, old, revision, stored); err != nil {
			return err
		}
	}
	if stored.GetDeletedAt() != 0 {
		return errors.Join(a.set(linkKey(main), stored), a.storeAliases(stored))
	}
	if _, err := a.writeLink(linkKey(main), main, stored, old, &recorder{reader: a.batch}); err != nil || remember {
		return err
	}
	return a.saveVersion(main, old, revision, stored)
}

// rememberSlugs keeps the slugs that a link had before their case was folded in its history, also if it is in the trash:
// earlier clicks were counted under them.
func (a *applier) rememberSlugs(flat []byte, old *statepb.Link, revision link.Revision, stored *statepb.Link) error {
	if isPurged(old) {
		return nil
	}
	old.DeletedAt, old.DeletedBy, old.Deletion = 0, "", 0
	stored.UpdatedAt = a.command.GetTime()
	return a.saveVersion(flat, old, revision, stored)
}

// OwnSlug returns the link's own slug for a slug that may be an alias.
func OwnSlug(r raftstore.Reader, key link.Key) (link.Slug, error) {
	existing := &statepb.Link{}
	if _, _, err := get(r, linkKey(key.Bytes()), existing); err != nil || existing.GetAliasOf() == "" {
		return key.Slug, err
	}
	return link.Slug(existing.GetAliasOf()), nil
}
