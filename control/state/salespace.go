package state

import (
	"crypto/sha256"
	"slices"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// identifySale decides which stored order a report is about, by setting its id. An order's number counts once on a
// domain, and once more in each space whose shop has a token that is limited to it: tokenSpace, empty for other
// reports. It returns false if the number is that of another space's order, which the report must not change.
func (a *applier) identifySale(sale *feedpb.Sale, tokenSpace string) (bool, error) {
	space := tokenSpace
	if space == "" {
		clicked, known, err := a.spaceOfClick(sale.GetClick())
		if err != nil || !known {
			return true, err
		}
		space = clicked
	}
	idInSpace := saleIDIn(space, sale.GetId())
	if space != "" {
		stored, err := a.storedSale(idInSpace)
		if stored != nil {
			sale.Id = idInSpace
		}
		if stored != nil || err != nil {
			return true, err
		}
	}
	stored, err := a.storedSale(sale.GetId())
	if err != nil {
		return false, err
	}
	storedSpace, storedHasSpace, err := a.spaceOfSale(stored)
	switch {
	case err != nil:
		return false, err
	case storedHasSpace && storedSpace == space:
		return true, nil
	case tokenSpace != "":
		sale.Id = idInSpace
		return true, nil
	case !storedHasSpace:
		return true, nil
	}
	// Any browser can claim a number, and that must not keep out the order that a shop confirms.
	return !stored.GetConfirmed() && sale.GetConfirmed(), nil
}

// saleIDIn returns the id that an order has if its number counts in a space, given the one it has on its domain.
// Changing it breaks compatibility.
func saleIDIn(space string, id []byte) []byte {
	hash := sha256.Sum256(append([]byte(space+"\x00"), id...))
	return hash[:min(len(id), len(hash))]
}

// keyedSale is a stored sale with its key.
type keyedSale struct {
	*feedpb.Sale
	key []byte
}

// storedSale returns the sale with an id; nil: there is none.
func (a *applier) storedSale(id []byte) (*keyedSale, error) {
	place, found, err := a.batch.Get(key(prefixSale, []byte{salePlace}, id))
	if err != nil || !found {
		return nil, err
	}
	at := key(prefixSale, []byte{saleAt}, place, id)
	value, _, err := a.batch.Get(at)
	if err != nil {
		return nil, err
	}
	sale, err := readSale(raftstore.Item{Key: at, Value: value})
	if err != nil {
		return nil, err
	}
	return &keyedSale{Sale: sale, key: at}, nil
}

// spaceOfSale is spaceOfClick for a stored sale, which may be nil. A click that was only guessed says nothing.
func (a *applier) spaceOfSale(sale *keyedSale) (string, bool, error) {
	if sale == nil || sale.GetGuessed() {
		return "", false, nil
	}
	return a.spaceOfClick(sale.GetClick())
}

func (a *applier) spaceOfClick(click []byte) (string, bool, error) {
	return SpaceOfClick(a.batch, click)
}

// SpaceOfClick returns the space of the link that was clicked, which is empty for a link without one. It returns
// false if there is no click, or if its link has been purged.
func SpaceOfClick(r raftstore.Reader, click []byte) (string, bool, error) {
	origin, err := clicks.ParseOrigin(click)
	if err != nil {
		return "", false, nil //nolint:nilerr // there is none, or a newer program wrote it
	}
	stored, err := storedLinkAt(r, origin.Link)
	return stored.GetSpace(), stored != nil, err
}

func salesVersion(op *statepb.Operation) uint32 {
	add := op.GetAddSales()
	needsImports := func(sale *feedpb.Sale) bool { return sale.GetNamed() || sale.GetCancels() }
	if add.GetImportId() != 0 || slices.ContainsFunc(add.GetSales(), needsImports) {
		return OrderImportVersion
	}
	if add.GetSpace() != "" {
		return PlacesVersion
	}
	return 1
}
