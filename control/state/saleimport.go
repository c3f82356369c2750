package state

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// An import of orders marks each sale and customer that it reports with its id, and writes what it found into a
// journal. Any other report by the shop clears the mark. Undoing, in saleundo.go, restores what still has the mark.

// The tables of imports, behind prefixSale, and the two parts of a journal. Changing them breaks compatibility.
const (
	orderImportByID = 'u'
	lastOrderImport = 'v'
	importJournal   = 'j'

	journalSale     = 's'
	journalCustomer = 't'
)

const (
	// KeepOrderImports is how long an import of orders is listed and can be undone.
	KeepOrderImports = 30 * 24 * time.Hour
	// maxOrderImports is how many of the newest imports are kept.
	maxOrderImports = 10_000
)

func orderImportKey(id uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{prefixSale, orderImportByID}, id)
}

func journalKey(id uint64, rest ...byte) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{prefixSale, importJournal}, id), rest...)
}

// GetOrderImport returns an import of orders; nil: there is none with the id.
func GetOrderImport(r raftstore.Reader, id uint64) (*statepb.OrderImport, error) {
	record := &statepb.OrderImport{}
	found, err := getPlain(r, orderImportKey(id), record)
	if !found {
		return nil, err
	}
	return record, err
}

// OrderImports returns the imports of orders that have not expired at a time, the newest first.
func OrderImports(r raftstore.Reader, now time.Time) (all []*statepb.OrderImport, err error) {
	err = each(r, []byte{prefixSale, orderImportByID}, func(k, value []byte) error {
		record := &statepb.OrderImport{}
		if err := proto.Unmarshal(value, record); err != nil {
			return fmt.Errorf("state key %q: %w", k, err)
		}
		if !hasExpired(record, now) {
			all = append(all, record)
		}
		return nil
	})
	slices.Reverse(all)
	return all, err
}

func hasExpired(record *statepb.OrderImport, now time.Time) bool {
	return now.Sub(time.Unix(0, record.GetCreatedAt())) > KeepOrderImports
}

// UndoFirst returns the newest import that must be undone before another, because it is newer and may have the same
// orders; nil: there is none. All are the imports as OrderImports returns them.
func UndoFirst(all []*statepb.OrderImport, record *statepb.OrderImport) *statepb.OrderImport {
	isShared := func(domain string) bool { return slices.Contains(record.GetDomains(), domain) }
	for _, newer := range all {
		if newer.GetId() <= record.GetId() {
			break
		}
		apart := newer.GetSpace() != "" && record.GetSpace() != "" && newer.GetSpace() != record.GetSpace()
		undone := newer.GetStatus() == statepb.OrderImport_STATUS_UNDONE
		if !apart && !undone && slices.ContainsFunc(newer.GetDomains(), isShared) {
			return newer
		}
	}
	return nil
}

func (a *applier) importOrders(op *statepb.ImportOrders) (*statepb.Outcome, error) {
	last, err := a.lastImportID()
	if err != nil {
		return nil, err
	}
	record := proto.CloneOf(op.GetRecord())
	record.Id = last + 1
	record.CreatedAt = a.command.GetTime()
	record.CreatedBy = a.command.GetActor()
	a.batch.Set([]byte{prefixSale, lastOrderImport}, binary.BigEndian.AppendUint64(nil, record.GetId()))
	if record.GetId() > maxOrderImports {
		a.deleteImport(record.GetId() - maxOrderImports)
	}
	return a.storeImport(record)
}

func (a *applier) lastImportID() (uint64, error) {
	value, found, err := a.batch.Get([]byte{prefixSale, lastOrderImport})
	if err != nil || !found {
		return 0, err
	}
	return binary.BigEndian.Uint64(value), nil
}

// storeImport stores an import, and returns an outcome that has it.
func (a *applier) storeImport(record *statepb.OrderImport) (*statepb.Outcome, error) {
	out := a.done()
	out.OrderImport = record
	return out, a.setPlain(orderImportKey(record.GetId()), record)
}

func (a *applier) deleteImport(id uint64) {
	a.batch.Delete(orderImportKey(id))
	a.batch.DeleteRange(journalKey(id), journalKey(id+1))
}

// expireImport deletes the oldest import if it can no longer be undone.
func (a *applier) expireImport() error {
	oldest := &statepb.OrderImport{}
	prefix := []byte{prefixSale, orderImportByID}
	for item, err := range a.batch.Scan(prefix, end(prefix)) {
		if err != nil {
			return err
		}
		if err := proto.Unmarshal(item.Value, oldest); err != nil {
			return fmt.Errorf("state key %q: %w", item.Key, err)
		}
		break
	}
	if oldest.GetId() != 0 && hasExpired(oldest, time.Unix(0, a.command.GetTime())) {
		a.deleteImport(oldest.GetId())
	}
	return nil
}

func missingImport(id uint64) *statepb.Outcome {
	return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "import "+strconv.FormatUint(id, 10))
}

// countImported notes that sales of an import have arrived. It refuses them once the import is being undone.
func (a *applier) countImported(op *statepb.AddSales) (refused *statepb.Outcome, err error) {
	if op.GetImportId() == 0 {
		return nil, nil
	}
	record, err := GetOrderImport(a.batch, op.GetImportId())
	if err != nil {
		return nil, err
	}
	if record == nil || record.GetStatus() != statepb.OrderImport_STATUS_UNSPECIFIED {
		return missingImport(op.GetImportId()), nil
	}
	record.Stored += uint32(len(op.GetSales()))
	return nil, a.setPlain(orderImportKey(record.GetId()), record)
}

// journal writes what an import found, unless the import has been there before.
func (a *applier) journal(k []byte, before proto.Message) error {
	_, found, err := a.batch.Get(k)
	if err != nil || found {
		return err
	}
	return a.setPlain(k, before)
}

// rememberSale is called before a report changes a stored sale, which is nil if there is none.
func (a *applier) rememberSale(report *feedpb.Sale, stored *keyedSale) error {
	if report.GetImportId() == 0 {
		return a.keepBuyer(report, stored)
	}
	before := &statepb.SaleBefore{}
	if stored != nil {
		before.Sale = stored.Sale
		commission, err := a.storedCommission(stored.Sale)
		if err != nil {
			return err
		}
		if commission.GetPaidAt() != 0 {
			before.Paid = commission
		}
	}
	return a.journal(append(journalKey(report.GetImportId(), journalSale), report.GetId()...), before)
}

// keepBuyer keeps a customer from being undone when the shop reports an imported order of theirs again.
func (a *applier) keepBuyer(report *feedpb.Sale, stored *keyedSale) error {
	if stored == nil || stored.GetImportId() == 0 || stored.GetBuyer() == 0 || !report.GetConfirmed() {
		return nil
	}
	buyer, err := GetCustomer(a.batch, stored.GetBuyer())
	if err != nil {
		return err
	}
	return a.rememberCustomer(stored.GetBuyer(), buyer, 0, true)
}

// customerFor is customer for an import, or for something else if importID is 0.
func (a *applier) customerFor(domain, id string, importID uint64) (uint32, *statepb.Customer, error) {
	known, err := CustomerNumber(a.batch, domain, id)
	if err != nil {
		return 0, nil, err
	}
	if known != 0 {
		c, err := GetCustomer(a.batch, known)
		return known, c, errors.Join(err, a.rememberCustomer(known, c, importID, true))
	}
	number, c, err := a.customer(domain, id)
	if err != nil {
		return 0, nil, err
	}
	return number, c, a.rememberCustomer(number, c, importID, false)
}

// rememberCustomer is called before an import, or something else if importID is 0, changes a customer.
func (a *applier) rememberCustomer(number uint32, c *statepb.Customer, importID uint64, existed bool) error {
	if c.GetImportId() == importID {
		return nil
	}
	before := &statepb.CustomerBefore{
		Existed: existed, Click: c.GetClick(), Bought: c.GetBought(), ImportId: c.GetImportId(),
	}
	c.ImportId = importID
	if err := a.setPlain(customerKey(number), c); err != nil || importID == 0 {
		return err
	}
	// If something else named them in the middle of the import, this replaces the entry, and they stay.
	return a.setPlain(binary.BigEndian.AppendUint32(journalKey(importID, journalCustomer), number), before)
}

// StoredSale is what a report would find. Sale is nil if the order is new or foreign.
type StoredSale struct {
	Sale *feedpb.Sale
	// Foreign says that an order of another space has the number, so that the report would change nothing.
	Foreign bool
}

// FindSale returns what a report would find if it were added by a token that is limited to a space, or to none.
func FindSale(r raftstore.Reader, report *feedpb.Sale, space string) (StoredSale, error) {
	a := &applier{batch: &draft{Reader: whole(r)}}
	sale := &feedpb.Sale{Id: report.GetId(), Click: report.GetClick(), Confirmed: report.GetConfirmed()}
	if space != "" || len(sale.GetClick()) > 0 {
		belongs, err := a.identifySale(sale, space)
		if err != nil || !belongs {
			return StoredSale{Foreign: true}, err
		}
	}
	stored, err := a.storedSale(sale.GetId())
	if stored == nil {
		return StoredSale{}, err
	}
	return StoredSale{Sale: stored.Sale}, nil
}
