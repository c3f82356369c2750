package state

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxReverted is how many entries of an import's journal one operation undoes.
const maxReverted = 2000

func (a *applier) undoOrderImport(op *statepb.UndoOrderImport) (*statepb.Outcome, error) {
	all, err := OrderImports(a.batch, time.Unix(0, a.command.GetTime()))
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(all, func(record *statepb.OrderImport) bool { return record.GetId() == op.GetId() })
	if i < 0 || !slices.Equal(all[i].GetDomains(), op.GetDomains()) {
		return missingImport(op.GetId()), nil
	}
	record := all[i]
	if record.GetStatus() == statepb.OrderImport_STATUS_UNSPECIFIED {
		if UndoFirst(all, record) != nil {
			return refuse(statepb.Refusal_REFUSAL_CHANGED, ""), nil
		}
		record.Status = statepb.OrderImport_STATUS_UNDOING
	}
	return a.storeImport(record)
}

// reversal undoes a part of an import.
type reversal struct {
	*applier
	record *statepb.OrderImport
	sums   changedSums
	// partners are those whose commissions it has changed.
	partners map[string]bool
}

func (a *applier) revertOrders(op *statepb.RevertOrders) (*statepb.Outcome, error) {
	record, err := GetOrderImport(a.batch, op.GetId())
	if err != nil {
		return nil, err
	}
	inForce := record.GetStatus() == statepb.OrderImport_STATUS_UNSPECIFIED
	if inForce || !slices.Equal(record.GetDomains(), op.GetDomains()) {
		return missingImport(op.GetId()), nil
	}
	entries, err := a.journalOf(record.GetId())
	if err != nil {
		return nil, err
	}
	r := &reversal{applier: a, record: record, sums: changedSums{}, partners: map[string]bool{}}
	for _, entry := range entries {
		if err := r.revert(entry); err != nil {
			return nil, fmt.Errorf("state key %q: %w", entry.Key, err)
		}
		a.batch.Delete(entry.Key)
	}
	if len(entries) < maxReverted {
		record.Status = statepb.OrderImport_STATUS_UNDONE
	}
	if err := errors.Join(r.sums.store(a), r.touchPartners(), a.noteCustomers(0, len(entries))); err != nil {
		return nil, err
	}
	return a.storeImport(record)
}

// journalOf returns the first entries of an import's journal.
func (a *applier) journalOf(id uint64) (entries []raftstore.Item, err error) {
	for item, err := range a.batch.Scan(journalKey(id), journalKey(id+1)) {
		if err != nil {
			return nil, err
		}
		entries = append(entries, raftstore.Item{Key: bytes.Clone(item.Key), Value: bytes.Clone(item.Value)})
		if len(entries) == maxReverted {
			break
		}
	}
	return entries, nil
}

func (r *reversal) revert(entry raftstore.Item) error {
	rest := entry.Key[len(journalKey(0)):]
	if rest[0] == journalCustomer {
		before := &statepb.CustomerBefore{}
		if err := proto.Unmarshal(entry.Value, before); err != nil {
			return err
		}
		return r.revertCustomer(binary.BigEndian.Uint32(rest[1:]), before)
	}
	before := &statepb.SaleBefore{}
	if err := proto.Unmarshal(entry.Value, before); err != nil {
		return err
	}
	return r.revertSale(rest[1:], before)
}

// revertCustomer leaves alone those who were forgotten: they have no record, and so no mark.
func (r *reversal) revertCustomer(number uint32, before *statepb.CustomerBefore) error {
	c, err := GetCustomer(r.batch, number)
	if err != nil || c.GetImportId() != r.record.GetId() {
		return err
	}
	if before.GetExisted() {
		c.Click, c.Bought, c.ImportId = before.GetClick(), before.GetBought(), before.GetImportId()
		return r.setPlain(customerKey(number), c)
	}
	for _, id := range c.GetIds() {
		r.batch.Delete(customerIDKey(c.GetDomain(), id))
	}
	r.batch.Delete(customerKey(number))
	return nil
}

func (r *reversal) revertSale(id []byte, before *statepb.SaleBefore) error {
	stored, err := r.storedSale(id)
	if err != nil || stored == nil { // It has expired.
		return err
	}
	if stored.GetImportId() != r.record.GetId() {
		r.record.Kept++
		return nil
	}
	r.batch.Delete(stored.key)
	if err := errors.Join(r.sums.add(r.batch, stored.Sale, -1), r.revertCommission(stored.Sale, before)); err != nil {
		return err
	}
	if before.GetSale() == nil {
		r.record.Removed++
		r.batch.Delete(key(prefixSale, []byte{salePlace}, id))
		return nil
	}
	if wasChanged(before.GetSale(), stored.Sale) {
		r.record.Restored++
	}
	return r.storeSale(before.GetSale(), r.sums)
}

// wasChanged reports whether an import did more to a sale than to mark it.
func wasChanged(before, after *feedpb.Sale) bool {
	unmarked := proto.CloneOf(after)
	unmarked.ImportId = before.GetImportId()
	return !proto.Equal(before, unmarked)
}

// storedCommission returns a sale's commission; nil: it has none.
func (a *applier) storedCommission(sale *feedpb.Sale) (*statepb.Commission, error) {
	if sale.GetPartner() == "" {
		return nil, nil
	}
	c := &statepb.Commission{}
	found, err := getPlain(a.batch, commissionKey(sale.GetPartner(), sale), c)
	if !found {
		return nil, err
	}
	return c, err
}

// revertCommission makes a partner's ledger fit a sale as it was before the import. What has been paid stays on its
// statement, and the difference becomes a line of the next one.
func (r *reversal) revertCommission(sale *feedpb.Sale, before *statepb.SaleBefore) error {
	old := before.GetSale()
	if sale.GetPartner() == "" && old.GetPartner() != "" { // The import credited it to a click that is nobody's.
		return r.restoreCommission(old, before.GetPaid(), "")
	}
	c, err := r.storedCommission(sale)
	if err != nil || c == nil {
		return err
	}
	r.partners[sale.GetPartner()] = true
	at := commissionKey(sale.GetPartner(), sale)
	r.batch.Delete(at)
	r.markCommission(at)
	sameClaim := old.GetPartner() == sale.GetPartner() && old.GetConfirmed() && old.GetValue() == sale.GetValue()
	if c.GetPaidAt() != 0 && before.GetPaid() == nil && !sameClaim {
		return errors.Join(r.takeBack(sale, c), r.restoreCommission(old, nil, c.GetEnding()))
	}
	r.reduceRefunds(c, old.GetRefunded())
	return r.restoreCommission(old, c, "")
}

// restoreCommission notes a sale's commission, if it has a partner. It continues c, unless that is nil.
func (r *reversal) restoreCommission(sale *feedpb.Sale, c *statepb.Commission, ending string) error {
	partner, err := GetPartner(r.batch, sale.GetPartner())
	if err != nil || partner == nil {
		return err
	}
	r.partners[sale.GetPartner()] = true
	if c == nil {
		return r.noteCommission(sale, ending, nil)
	}
	at := commissionKey(sale.GetPartner(), sale)
	if err := r.setPlain(at, c); err != nil {
		return err
	}
	return r.noteCommission(sale, ending, at)
}

// takeBack refunds what is left of a paid commission. It gets a key of its own, so that importing the order again
// does not overwrite the payment.
func (r *reversal) takeBack(sale *feedpb.Sale, c *statepb.Commission) error {
	if rest := c.GetValue() - refundsOf(c); rest > 0 {
		r.addRefund(c, rest)
	}
	id := saleIDIn("undone "+strconv.FormatUint(r.record.GetId(), 10), sale.GetId())
	at := commissionKey(sale.GetPartner(), &feedpb.Sale{Day: sale.GetDay(), Id: id})
	return r.setPlain(at, c)
}

// reduceRefunds makes a commission's refunds add up to no more than a total. Those that have been settled stay, and
// are balanced by a negative one.
func (r *reversal) reduceRefunds(c *statepb.Commission, total int64) {
	for len(c.GetRefunds()) > 0 && refundsOf(c) > total {
		last := len(c.GetRefunds()) - 1
		if c.GetRefunds()[last].GetPaidAt() != 0 || c.GetRefunds()[last].GetValue() < 0 {
			r.addRefund(c, total-refundsOf(c))
			return
		}
		c.Refunds = c.GetRefunds()[:last]
	}
}

func (r *reversal) addRefund(c *statepb.Commission, value int64) {
	now := r.command.GetTime() / int64(time.Second)
	c.Refunds = append(c.GetRefunds(), &statepb.CommissionRefund{At: now, Value: value})
}

func refundsOf(c *statepb.Commission) (sum int64) {
	for _, refund := range c.GetRefunds() {
		sum += refund.GetValue()
	}
	return sum
}

// touchPartners gives the partners a new revision, so that a payment that was calculated before is refused.
func (r *reversal) touchPartners() error {
	for _, name := range slices.Sorted(maps.Keys(r.partners)) {
		partner, _, err := partners.find(r.batch, name)
		if err == nil && partner != nil {
			err = r.set(partners.key(name), partner)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
