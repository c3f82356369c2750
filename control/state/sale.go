package state

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// The tables behind prefixSale. A place is a domain's day and the link that a sale came from. Changing them breaks
// compatibility.
const (
	saleAt    = 'd' // sales by place and id
	saleSums  = 's' // their sums by place, campaign, route and currency
	salePlace = 'i' // places by id
)

const (
	// KeepSales is how many days sales are kept, as long as clicks.
	KeepSales = 25 * 31
	// maxSalesExpired is how many old sales are deleted for each new one.
	maxSalesExpired = 2
)

func saleKey(table byte, day clicks.Day) []byte {
	return binary.BigEndian.AppendUint16([]byte{prefixSale, table}, uint16(day))
}

func placeOf(sale *feedpb.Sale, o *clicks.Origin) []byte {
	return append(append(saleKey(0, clicks.Day(sale.GetDay()))[2:], o.Link.Bytes()...), 0)
}

// cutSaleKey returns the place in a key, its link and what follows it.
func cutSaleKey(k []byte) (place []byte, of link.Key, id []byte) {
	domain, rest, _ := bytes.Cut(k[4:], []byte{0})
	slug, id, _ := bytes.Cut(rest, []byte{0})
	return k[2 : len(k)-len(id)], link.Key{Domain: link.Domain(domain), Slug: link.Slug(slug)}, id
}

// originOf returns the click that a sale came from. Without one it has only a domain.
func originOf(sale *feedpb.Sale) *clicks.Origin {
	o, err := clicks.ParseOrigin(sale.GetClick())
	if err != nil {
		o = clicks.Origin{At: sale.GetAt(), Link: link.Key{Domain: link.Domain(sale.GetDomain())}}
	}
	return &o
}

// addSales adds sales that are not known yet. Of a known one, what the shop's own server reports replaces
// what a browser did, and refunds are noted. The outcome of a single known sale says that it was found.
func (a *applier) addSales(op *statepb.AddSales) (*statepb.Outcome, error) {
	known, sums := 0, changedSums{}
	placed, err := a.hasPlaces()
	if err != nil {
		return nil, err
	}
	if refused, err := a.countImported(op); refused != nil || err != nil {
		return refused, err
	}
	var foreign []uint32
	for i, reported := range op.GetSales() {
		sale := proto.CloneOf(reported)
		sale.ImportId = op.GetImportId()
		belongs := true
		if placed && sale.GetVisitor() == 0 {
			belongs, err = a.identifySale(sale, op.GetSpace())
		}
		if err != nil {
			return nil, err
		}
		if !belongs {
			foreign = append(foreign, uint32(i))
			known++
			continue
		}
		found, err := a.addSale(sale, op.GetSpace(), sums)
		if err != nil {
			return nil, err
		}
		if found {
			known++
		}
	}
	count := len(op.GetSales())
	err = errors.Join(sums.store(a), a.noteCustomers(0, count), a.expireSales(maxSalesExpired*count), a.expireImport())
	if err != nil {
		return nil, err
	}
	out := a.done()
	out.Found, out.Known = known > 0 && known == len(op.GetSales()), uint32(known)
	out.Foreign = foreign
	return out, nil
}

func (a *applier) addSale(sale *feedpb.Sale, space string, sums changedSums) (known bool, err error) {
	if sale.GetVisitor() != 0 {
		return false, a.noteVisit(sale)
	}
	old, err := a.storedSale(sale.GetId())
	if err != nil {
		return false, err
	}
	known = old != nil
	if sale.GetCancels() && !known {
		return false, nil
	}
	if err := a.rememberSale(sale, old); err != nil {
		return false, err
	}
	if !sale.GetConfirmed() {
		sale.Told = sale.GetAt()
	}
	ending, nobodys, clicked, noted := sale.GetEnding(), true, []byte(nil), []byte(nil)
	if known {
		a.batch.Delete(old.key) // its click may change, and with it its place
		if err := sums.add(a.batch, old.Sale, -1); err != nil {
			return false, err
		}
		if nobodys, clicked = old.GetBuyer() == 0, old.GetClick(); old.GetPartner() != "" {
			noted = commissionKey(old.GetPartner(), old.Sale)
		}
		completeSale(old.Sale, sale)
		sale = old.Sale
	}
	if nobodys { // else it stays theirs, even if they were forgotten
		err = a.noteBuyer(sale, space)
	} else if !bytes.Equal(clicked, sale.GetClick()) {
		err = a.noteClick(sale)
	}
	if err == nil && !sale.GetNamed() && !bytes.Equal(clicked, sale.GetClick()) {
		err = a.findPartner(sale)
	}
	if err != nil {
		return false, err
	}
	return known, errors.Join(a.noteCommission(sale, ending, noted), a.storeSale(sale, sums))
}

// storeSale stores a sale and adds it to its sum. It clears the fields that are only in the key.
func (a *applier) storeSale(sale *feedpb.Sale, sums changedSums) error {
	o := originOf(sale)
	place := placeOf(sale, o)
	a.batch.Set(key(prefixSale, []byte{salePlace}, sale.GetId()), place)
	if err := sums.add(a.batch, sale, 1); err != nil {
		return err
	}
	at := key(prefixSale, []byte{saleAt}, place, sale.GetId())
	if sale.GetDomain() == string(o.Link.Domain) {
		sale.Domain = ""
	}
	sale.Id, sale.Day, sale.Customer, sale.Ending = nil, 0, nil, ""
	return a.setPlain(at, sale)
}

// claimTime is how many seconds before or after an order a browser reports it, at most. Whoever guesses its number can do
// that at any time.
const claimTime = 15 * 60

// How it is known which click a sale came from, the surest way last: see clickKnown.
const clickClaimed, clickGuessed, clickSeen, clickGiven = 1, 2, 3, 4

func clickKnown(sale *feedpb.Sale, at int64) int {
	switch {
	case len(sale.GetClick()) == 0:
		return 0
	case sale.GetGuessed():
		return clickGuessed
	case sale.GetTold() == 0:
		return clickGiven
	case max(at-sale.GetTold(), sale.GetTold()-at) > claimTime:
		return clickClaimed
	}
	return clickSeen
}

// completeSale adds to a known sale what another report of it says.
func completeSale(old, sale *feedpb.Sale) {
	if sale.GetConfirmed() {
		old.ImportId = sale.GetImportId()
	}
	if sale.GetCancels() {
		old.Refunded = max(old.GetRefunded(), old.GetValue(), 1) // An order without a value must not count either.
		return
	}
	if sale.GetNamed() && old.GetPartner() == "" {
		old.Partner, old.Named = sale.GetPartner(), true
	}
	ordered := sale.GetConfirmed() && (sale.GetValue() > 0 || sale.GetRefunded() == 0)
	if ordered && (!old.GetConfirmed() || old.GetValue() == 0 && old.GetRefunded() > 0) { // a browser or a refund came first
		if !sale.GetDated() || sale.GetDay() != old.GetDay() { // a browser knows the time of that day
			old.At, old.Day = sale.GetAt(), sale.GetDay()
		}
	}
	if clickKnown(sale, old.GetAt()) > clickKnown(old, old.GetAt()) { // often only the browser knows it
		old.Click, old.Told, old.Guessed = sale.GetClick(), sale.GetTold(), false
	}
	if sale.GetConfirmed() {
		if sale.GetValue() > 0 && (!old.GetConfirmed() || old.GetValue() == 0) {
			old.Name, old.Value, old.Currency = sale.GetName(), sale.GetValue(), sale.GetCurrency()
		}
		old.Confirmed = old.GetConfirmed() || ordered
		old.Refunded = max(old.GetRefunded(), sale.GetRefunded())
	}
	if len(old.GetCustomer()) == 0 {
		old.Customer = sale.GetCustomer()
	}
}

// expireSales deletes sales that are too old, at most the given number.
func (a *applier) expireSales(most int) error {
	today, _ := clicks.DayOf(time.Unix(0, a.command.GetTime()).UTC())
	var gone [][]byte
	for item, err := range a.batch.Scan(saleKey(saleAt, 0), saleKey(saleAt, today-min(today, KeepSales))) {
		if err != nil {
			return err
		}
		sale, err := readSale(item)
		if err != nil {
			return err
		}
		gone = append(gone, bytes.Clone(item.Key), key(prefixSale, []byte{salePlace}, sale.GetId()), saleSum(sale, originOf(sale)))
		if sale.GetPartner() != "" {
			row := commissionKey(sale.GetPartner(), sale)
			gone = append(gone, row, commissionsAtKey(row))
		}
		if most--; most <= 0 {
			break
		}
	}
	for _, k := range gone {
		a.batch.Delete(k)
	}
	return nil
}

// EachPlainSale calls yield with the sales from one time to another, by day.
func EachPlainSale(r raftstore.Reader, from, to time.Time, yield func(*feedpb.Sale) error) error {
	first, _ := clicks.DayOf(from.UTC())
	last, _ := clicks.DayOf(to.UTC())
	// Days of domains may begin earlier or later.
	return scanSales(r, saleKey(saleAt, first-min(first, 1)), end(saleKey(saleAt, last+1)), func(sale *feedpb.Sale) error {
		if sale.GetAt() < from.Unix() || sale.GetAt() >= to.Unix() {
			return nil
		}
		return yield(sale)
	})
}

func scanSales(r raftstore.Reader, first, last []byte, yield func(*feedpb.Sale) error) error {
	for item, err := range r.Scan(first, last) {
		if err != nil {
			return err
		}
		sale, err := readSale(item)
		if err == nil {
			err = yield(sale)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readSale returns a stored sale. Its id, day and domain are only in the key.
func readSale(item raftstore.Item) (*feedpb.Sale, error) {
	sale := &feedpb.Sale{}
	if err := proto.Unmarshal(item.Value, sale); err != nil {
		return nil, fmt.Errorf("state key %q: %w", item.Key, err)
	}
	place, of, id := cutSaleKey(item.Key)
	sale.Id, sale.Day, sale.Domain = bytes.Clone(id), uint32(binary.BigEndian.Uint16(place)), cmp.Or(sale.GetDomain(), string(of.Domain))
	return sale, nil
}
