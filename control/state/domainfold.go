package state

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// maxRenamed is how many links of a domain may need renaming when it begins to fold
	// case, because one entry renames them all.
	maxRenamed = 10_000
	// shownCollisions is how many collisions a refusal lists.
	shownCollisions = 20
)

// folds reports whether a domain keeps its slugs folded.
func folds(r raftstore.Reader, domain string) (bool, error) {
	d := &statepb.Domain{}
	_, _, err := get(r, key(prefixDomain, []byte(domain)), d)
	return d.GetFoldCase(), err
}

// folds is the same, cached for the command.
func (a *applier) folds(domain string) (bool, error) {
	if known, ok := a.folding[domain]; ok {
		return known, nil
	}
	does, err := folds(a.batch, domain)
	if err != nil {
		return false, err
	}
	if a.folding == nil {
		a.folding = map[string]bool{}
	}
	a.folding[domain] = does
	return does, nil
}

// checkFolded refuses a link with upper case in its slug or an alias if its domain folds case: the
// domain began to do so after the link was checked. A nil outcome means that it is allowed.
func (a *applier) checkFolded(stored *statepb.Link) (*statepb.Outcome, error) {
	does, err := a.folds(stored.GetDomain())
	unfolded := func(slug string) bool { return string(link.Slug(slug).Fold()) != slug }
	if err != nil || !does || !unfolded(stored.GetSlug()) && !slices.ContainsFunc(stored.GetAliases(), unfolded) {
		return nil, err
	}
	return refuse(statepb.Refusal_REFUSAL_CHANGED, ""), nil
}

// foldDomain renames the links of a domain that begins to fold case. A non-nil
// outcome refuses it: slugs that differ by case alone would become one.
func (a *applier) foldDomain(domain string) (*statepb.Outcome, error) {
	spelled := map[string][]string{} // slugs by their folded form, without those that equal it
	var order []string
	renamed := 0
	err := eachSlug(a.batch, domain, func(slug string) error {
		folded := string(link.Slug(slug).Fold())
		if folded == slug {
			return nil
		}
		if len(spelled[folded]) == 0 {
			order = append(order, folded)
		}
		spelled[folded] = append(spelled[folded], slug)
		if renamed++; renamed > maxRenamed {
			return errStop
		}
		return nil
	})
	if renamed > maxRenamed {
		return refuse(statepb.Refusal_REFUSAL_COLLISION, fmt.Sprintf("more than %d slugs have capital letters", maxRenamed)), nil
	}
	if err != nil {
		return nil, err
	}
	version, err := ClusterVersion(a.batch)
	if err != nil {
		return nil, err
	}
	collisions, err := a.collisions(domain, order, spelled)
	if version >= boundedFoldVersion {
		collisions = append(tooLong(order, spelled), collisions...)
	}
	if err != nil || len(collisions) > 0 {
		return refuse(statepb.Refusal_REFUSAL_COLLISION, strings.Join(collisions, "; ")), err
	}
	// Before anything is written: a link that is refused during its renaming would be
	// lost.
	if out, err := a.checkFoldedCycles(domain); out != nil || err != nil {
		return out, err
	}
	if out, err := a.checkFoldedLoops(domain, spelled); out != nil || err != nil {
		return out, err
	}
	a.refolding = true
	defer func() { a.refolding = false }()
	for _, folded := range order {
		if err := a.refold(domain, spelled[folded][0], folded, version >= foldedSlugVersion); err != nil {
			return nil, err
		}
	}
	return nil, nil // nothing refuses it
}

// eachSlug calls yield with the slug of every link of a domain, in the trash or
// not.
func eachSlug(r raftstore.Reader, domain string, yield func(slug string) error) error {
	const flat = 1 + 2 // prefix and bucket
	begin := append([]byte(domain), 0)
	return each(r, []byte{prefixLink}, func(k, _ []byte) error {
		if rest, found := bytes.CutPrefix(k[flat:], begin); found {
			return yield(string(rest))
		}
		return nil
	})
}

// tooLong lists slugs whose lower case exceeds their limit: it may take more bytes.
func tooLong(order []string, spelled map[string][]string) (list []string) {
	for _, folded := range order {
		if len(folded) <= link.Slug(spelled[folded][0]).MaxLength() {
			continue
		}
		if len(list) == shownCollisions {
			return append(list, "and more")
		}
		list = append(list, strings.Join(spelled[folded], ", "))
	}
	return list
}

// collisions lists slugs that would become equal.
func (a *applier) collisions(domain string, order []string, spelled map[string][]string) (list []string, err error) {
	for _, folded := range order {
		slugs := spelled[folded]
		_, taken, err := a.batch.Get(linkKeyOf(domain, folded))
		if err != nil {
			return nil, err
		}
		if taken {
			slugs = append(slugs, folded)
		}
		if len(slugs) < 2 {
			continue
		}
		if len(list) == shownCollisions {
			return append(list, "and more"), nil
		}
		list = append(list, strings.Join(slugs, ", "))
	}
	return list, nil
}

// refold renames a link, or an alias, to its folded slug, which is free. With remember, its history has the slug from before.
func (a *applier) refold(domain, from, to string, remember bool) error {
	flat := flatKey(domain, from)
	k := linkKey(flat)
	stored := &statepb.Link{}
	revision, found, err := get(a.batch, k, stored)
	if err != nil || !found { // an alias may have gone with its link
		return err
	}
	if stored.GetAliasOf() != "" {
		return a.refoldAliases(flat, remember)
	}
	old := proto.CloneOf(stored)
	a.batch.Delete(k)
	target := flatKey(domain, to)
	if err := errors.Join(
		a.moveVersions(flat, target), a.moveCounter(flat, target), a.moveDead(stored.GetId(), target),
		a.moveOwner(linkName(domain, from), linkName(domain, to)),
	); err != nil {
		return err
	}
	if stored.GetDeletedAt() == 0 {
		a.unindex(a.fingerprintKey(stored, flat))
		a.indexBindings(flat, stored, nil)
		a.indexMaintainedLinks(flat, stored, nil)
		if err := a.updateLookups(domain, stored, nil); err != nil {
			return err
		}
		a.publish(link.Bucket(flat), flat, nil)
		a.index(newestKey(stored.GetId()), target)
	}
	stored.Slug = to
	a.foldAliases(stored)
	if remember {
		if err := a.rememberSlugs(target, old, revision, stored); err != nil {
			return err
		}
	}
	if stored.GetDeletedAt() != 0 {
		if stored.GetDeletion() != 0 {
			a.index(trashKey(stored.GetDeletion()), target)
		}
		return errors.Join(a.set(linkKey(target), stored), a.storeAliases(stored))
	}
	a.noteChange(stored, stored)
	_, err = a.writeLink(linkKey(target), target, stored, nil, &recorder{reader: a.batch})
	return err
}
