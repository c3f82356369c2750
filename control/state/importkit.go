package state

import (
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxKitUses is how many uses of kits are kept, and can be undone.
const maxKitUses = 10_000

// KitUse is what was made at once from a kit, a template of several things.
type KitUse struct {
	*statepb.KitUse
	Revision link.Revision // also that of what was made
}

var kitUses = &kind[statepb.KitUse, *statepb.KitUse]{
	one: "use", many: "uses of kits", most: maxKitUses, full: statepb.Refusal_REFUSAL_FULL, version: kitVersion,
	key:   func(id string) []byte { return key(prefixKitUse, []byte(id)) },
	stamp: func(u *statepb.KitUse) stamped { return stamped{&u.CreatedAt, &u.UpdatedAt, &u.UpdatedBy} },
}

// KitUses returns all uses that were not undone, in no order.
func KitUses(r raftstore.Reader) (all []KitUse, err error) {
	err = kitUses.page(r, "", 0, func(u *statepb.KitUse, at link.Revision) { all = append(all, KitUse{u, at}) })
	return all, err
}

// HasSlug reports whether a slug belongs to a link, even one that is in the trash or that the reader hides.
func HasSlug(r raftstore.Reader, k link.Key) (bool, error) {
	folded, err := folds(r, string(k.Domain))
	if folded {
		k.Slug = k.Slug.Fold()
	}
	if err != nil {
		return false, err
	}
	_, found, err := whole(r).Get(linkKey(k.Bytes()))
	return found, err
}
