package state

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// The tables of customers, behind prefixSale. Sales have only a customer's number: once the id is forgotten,
// nothing tells whose they were. Changing them breaks compatibility.
const (
	customerByID     = 'c'
	customerByNumber = 'n'
	customerBook     = 'm'
	customerTiers    = 't'
	customerOwnKey   = 'k'
)

// CustomerRange is how many numbers of customers begin a new range with each epoch: a restored backup lacks the latest
// ones, whose links have been sent.
const CustomerRange = 1 << 22

// MaxOpened is how many visits of a customer are remembered.
const MaxOpened = 16

// customerIDKey has a hash, since ids are long if they stand for phone numbers.
func customerIDKey(domain, id string) []byte {
	hash := sha256.Sum256([]byte(domain + "\x00" + id))
	return key(prefixSale, []byte{customerByID}, hash[:10])
}

func customerKey(number uint32) []byte {
	return key(prefixSale, []byte{customerByNumber}, binary.BigEndian.AppendUint32(nil, number))
}

func ownCustomerKey(domain string) []byte {
	return key(prefixSale, []byte{customerOwnKey}, []byte(domain))
}

// giveCustomerKey stores that a new domain hashes phone numbers with a key of its own.
func (a *applier) giveCustomerKey(domain string) error {
	placed, err := a.hasPlaces()
	if placed {
		a.batch.Set(ownCustomerKey(domain), nil)
	}
	return err
}

// CustomerKey returns the key with which a domain's customers' phone numbers become ids. Domains from before
// PlacesVersion share one, since the ids that are stored were made with it.
func CustomerKey(r raftstore.Reader, domain string) ([]byte, error) {
	secret, err := Secret(r)
	if err != nil {
		return nil, err
	}
	_, own, err := r.Get(ownCustomerKey(domain))
	if err != nil {
		return nil, err
	}
	if own {
		return feed.DeriveKey(secret, feed.PurposeCustomer+"/"+domain)
	}
	return feed.DeriveKey(secret, feed.PurposeCustomer)
}

// Customers returns how many customers there have been, and how often they and sales have changed.
func Customers(r raftstore.Reader) (*statepb.CustomerBook, error) {
	book := &statepb.CustomerBook{}
	_, err := getPlain(r, key(prefixSale, []byte{customerBook}), book)
	return book, err
}

// CustomerNumber returns the number of the customer with an id; 0: none.
func CustomerNumber(r raftstore.Reader, domain, id string) (uint32, error) {
	value, found, err := r.Get(customerIDKey(domain, id))
	if err != nil || !found {
		return 0, err
	}
	return binary.BigEndian.Uint32(value), nil
}

// CustomerNumbers returns all numbers that orders of the customer with an id may have.
func CustomerNumbers(r raftstore.Reader, domain, id string) ([]uint32, error) {
	number, err := CustomerNumber(r, domain, id)
	if err != nil || number == 0 {
		return nil, err
	}
	c, err := GetCustomer(r, number)
	return append(c.GetWas(), number), err
}

// GetCustomer returns what is known of a customer; nothing if they were forgotten.
func GetCustomer(r raftstore.Reader, number uint32) (*statepb.Customer, error) {
	c := &statepb.Customer{}
	_, err := getPlain(r, customerKey(number), c)
	return c, err
}

// CustomersOf calls yield with the customers that have the numbers, which are in ascending order, and the index of each; not
// with those who were forgotten.
func CustomersOf(r raftstore.Reader, numbers []uint32, yield func(i int, c *statepb.Customer) error) error {
	keys := make([][]byte, len(numbers))
	for i, number := range numbers {
		keys[i] = customerKey(number)
	}
	return r.GetEach(keys, func(i int, value []byte) error {
		c := &statepb.Customer{}
		if err := proto.Unmarshal(value, c); err != nil {
			return fmt.Errorf("state key %q: %w", keys[i], err)
		}
		return yield(i, c)
	})
}

// EachCustomer calls yield with all customers, by number.
func EachCustomer(r raftstore.Reader, yield func(number uint32, c *statepb.Customer)) error {
	c := &statepb.Customer{}
	return each(r, key(prefixSale, []byte{customerByNumber}), func(k, value []byte) error {
		if err := proto.Unmarshal(value, c); err != nil {
			return fmt.Errorf("state key %q: %w", k, err)
		}
		yield(binary.BigEndian.Uint32(k[2:]), c)
		return nil
	})
}

// GetTiers returns how a domain's customers are sorted; zeros stand for the defaults.
func GetTiers(r raftstore.Reader, domain string) (*statepb.Tiers, error) {
	t := &statepb.Tiers{}
	_, err := getPlain(r, key(prefixSale, []byte{customerTiers}, []byte(domain)), t)
	return t, err
}

func (a *applier) putTiers(op *statepb.PutTiers) (*statepb.Outcome, error) {
	return a.done(), errors.Join(a.setPlain(key(prefixSale, []byte{customerTiers}, []byte(op.GetDomain())), op.GetTiers()), a.noteCustomers(0, 1))
}

// noteCustomers records how much has changed, and the number of a new customer.
func (a *applier) noteCustomers(added uint32, changes int) error {
	book, err := Customers(a.batch)
	if err != nil {
		return err
	}
	if book.Changes += uint64(changes); added != 0 {
		book.Last, book.Epoch = added, a.revision.Epoch
	}
	return a.setPlain(key(prefixSale, []byte{customerBook}), book)
}

// customer returns a customer by the operator's id, who may be new.
func (a *applier) customer(domain, id string) (uint32, *statepb.Customer, error) {
	number, err := CustomerNumber(a.batch, domain, id)
	if err == nil && number == 0 {
		var book *statepb.CustomerBook
		if book, err = Customers(a.batch); err == nil {
			if number = book.GetLast() + 1; book.GetEpoch() != a.revision.Epoch {
				number = max((book.GetLast()+CustomerRange-1)/CustomerRange, a.revision.Epoch-1)*CustomerRange + 1
			}
			a.batch.Set(customerIDKey(domain, id), binary.BigEndian.AppendUint32(nil, number))
			err = errors.Join(a.setPlain(customerKey(number), &statepb.Customer{Domain: domain, Ids: []string{id}}), a.noteCustomers(number, 0))
		}
	}
	if err != nil {
		return 0, nil, err
	}
	c, err := GetCustomer(a.batch, number)
	return number, c, err
}

// clickCounts is how many seconds after a customer's click their sales without one belong to it.
const clickCounts = 365 * 24 * 60 * 60

// lastClick returns the later of two clicks, of which any may be missing: their encoding begins with the time.
func lastClick(a, b interface{ GetClick() []byte }) []byte {
	return slices.MaxFunc([][]byte{a.GetClick(), b.GetClick()}, bytes.Compare)
}

// noteBuyer replaces a customer's id in a sale by the number, and stores the click that the sale came from. One
// whose click is not known gets the last one before it that is known of the customer: a visit by a link of their own, or
// the click of another sale.
//
// If the report is limited to a space, only a click in that space is taken.
func (a *applier) noteBuyer(sale *feedpb.Sale, space string) error {
	id := string(sale.GetCustomer())
	if sale.Customer = nil; id == "" {
		return nil
	}
	number, c, err := a.customerFor(sale.GetDomain(), id, sale.GetImportId())
	if err != nil {
		return err
	}
	sale.Buyer = number
	isFirst := c.GetBought() == 0 && sale.GetConfirmed() && (sale.GetRefunded() == 0 || sale.GetRefunded() < sale.GetValue())
	if isFirst {
		c.Bought = sale.GetDay()
	}
	if clickKnown(sale, sale.GetAt()) > clickGuessed {
		c.Click = lastClick(c, sale)
		return a.setPlain(customerKey(number), c)
	}
	guess := []byte(nil)
	for _, click := range append(c.GetOpened(), c.GetClick()) {
		if clicked, err := clicks.OriginTime(click); err == nil && clicked <= sale.GetAt() && sale.GetAt()-clicked <= clickCounts && bytes.Compare(click, guess) > 0 {
			guess = click
		}
	}
	if guess != nil && space != "" {
		guessed, _, err := a.spaceOfClick(guess)
		if err != nil {
			return err
		}
		if guessed != space {
			guess = nil
		}
	}
	if guess != nil {
		sale.Click, sale.Told, sale.Guessed = guess, 0, true
	}
	if isFirst {
		return a.setPlain(customerKey(number), c)
	}
	return nil
}

// noteClick stores which click an order came from that is known to be a customer's.
func (a *applier) noteClick(sale *feedpb.Sale) error {
	number := sale.GetBuyer()
	c, err := GetCustomer(a.batch, number)
	for ; err == nil && c.GetInto() != 0; c, err = GetCustomer(a.batch, number) {
		number = c.GetInto()
	}
	if err != nil || len(c.GetIds()) == 0 || clickKnown(sale, sale.GetAt()) <= clickGuessed { // they were forgotten, or it is uncertain
		return err
	}
	if err := a.rememberCustomer(number, c, sale.GetImportId(), true); err != nil {
		return err
	}
	c.Click = lastClick(c, sale)
	return a.setPlain(customerKey(number), c)
}

// noteVisit stores that a customer came by a link of their own. Visits may arrive several times, and in any order.
func (a *applier) noteVisit(visit *feedpb.Sale) error {
	number := visit.GetVisitor()
	c, err := GetCustomer(a.batch, number)
	for ; err == nil && c.GetInto() != 0; c, err = GetCustomer(a.batch, number) {
		number = c.GetInto()
	}
	if err != nil || len(c.GetIds()) == 0 { // they were forgotten
		return err
	}
	c.Last, c.Days = addDays(c.GetLast(), c.GetDays(), uint32(visit.GetAt()/(24*60*60)), 1)
	c.Opened = addOpened(c.GetOpened(), visit.GetClick())
	c.ImportId = 0
	return a.setPlain(customerKey(number), c)
}

// addOpened adds visits to others, the latest last: their encoding begins with the time.
func addOpened(opened [][]byte, more ...[]byte) [][]byte {
	opened = append(opened, more...)
	slices.SortFunc(opened, bytes.Compare)
	opened = slices.CompactFunc(opened, bytes.Equal)
	return opened[max(0, len(opened)-MaxOpened):]
}

// addDays adds days, of which the lowest bit is the last, to others.
func addDays(last uint32, days uint64, more uint32, added uint64) (uint32, uint64) {
	if more > last {
		last, days, more, added = more, added, last, days
	}
	return last, days | added<<(last-more)
}

// changeCustomers adds, forgets or merges customers.
func (a *applier) changeCustomers(op *statepb.ChangeCustomers) (*statepb.Outcome, error) {
	var known []uint32
	for _, id := range op.GetIds() {
		number, err := CustomerNumber(a.batch, op.GetDomain(), id)
		if op.GetChange() == statepb.ChangeCustomers_CHANGE_UNSPECIFIED {
			_, _, err = a.customerFor(op.GetDomain(), id, 0)
		} else if number != 0 && !slices.Contains(known, number) {
			known = append(known, number)
		}
		if err != nil {
			return nil, err
		}
	}
	switch op.GetChange() {
	case statepb.ChangeCustomers_CHANGE_FORGET:
		// Even if nobody is found, the ids are in the Raft log with this command.
		if err := a.noteForgetting(); err != nil {
			return nil, err
		}
		if found, err := a.forgetCustomers(op.GetDomain(), op.GetIds(), known); err != nil || !found {
			return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "customer with any of these ids"), err
		}
	case statepb.ChangeCustomers_CHANGE_MERGE:
		if len(known) < 2 {
			return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "second customer among these ids"), nil
		}
		for _, number := range known[1:] {
			if err := a.mergeCustomer(number, known[0]); err != nil {
				return nil, err
			}
		}
	}
	return a.done(), a.noteCustomers(0, 1)
}

// forgetCustomers deletes customers with their ids, also where partners have these. Their orders are nobody's.
func (a *applier) forgetCustomers(domain string, ids []string, known []uint32) (found bool, err error) {
	for _, number := range known {
		c, err := GetCustomer(a.batch, number)
		if err != nil {
			return false, err
		}
		ids = append(ids, c.GetIds()...)
	}
	found, err = a.forgetPartners(domain, ids)
	for _, id := range ids {
		a.batch.Delete(customerIDKey(domain, id))
	}
	for _, number := range known {
		a.batch.Delete(customerKey(number))
	}
	return found || len(known) > 0, err
}

// mergeCustomer makes the ids of a customer those of another.
func (a *applier) mergeCustomer(number, into uint32) error {
	gone, err := GetCustomer(a.batch, number)
	if err != nil {
		return err
	}
	for _, id := range gone.GetIds() {
		a.batch.Set(customerIDKey(gone.GetDomain(), id), binary.BigEndian.AppendUint32(nil, into))
	}
	c, err := GetCustomer(a.batch, into)
	if err != nil {
		return err
	}
	c.Ids, c.Was = append(c.GetIds(), gone.GetIds()...), append(append(c.GetWas(), gone.GetWas()...), number)
	c.Bought, c.Click, c.Opened = max(c.GetBought(), gone.GetBought()), lastClick(c, gone), addOpened(c.GetOpened(), gone.GetOpened()...)
	c.Last, c.Days = addDays(c.GetLast(), c.GetDays(), gone.GetLast(), gone.GetDays())
	c.ImportId = 0
	return errors.Join(a.setPlain(customerKey(into), c), a.setPlain(customerKey(number), &statepb.Customer{Into: into}))
}
