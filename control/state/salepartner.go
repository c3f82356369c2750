package state

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// MaxPartners is how many partners there may be.
	MaxPartners = 10_000
	// PartnerTag begins the tag of a partner's links, which their name follows.
	PartnerTag = "partner:"
	// CommissionPeriodDays is how many days one after the other have their commissions read again when one of them
	// changes. Changing it breaks compatibility.
	CommissionPeriodDays = 8
	// commissionOf is a table behind prefixSale with partners' commissions, and commissionsAt one with the revisions at which
	// they last changed, by the first of those days. Changing them breaks compatibility.
	commissionOf, commissionsAt = 'p', 'o'
)

// A commission's verdict says what a person has decided about its order. Changing these breaks compatibility.
const (
	VerdictUndecided uint32 = 0
	VerdictCounts    uint32 = 1
	VerdictRejected  uint32 = 2
)

// Partner is somebody who gets a share of what is sold through their links.
type Partner struct {
	*statepb.Partner
	Revision link.Revision
}

var partners = &kind[statepb.Partner, *statepb.Partner]{
	one: "partner", many: "partners", owned: true, most: MaxPartners, full: statepb.Refusal_REFUSAL_FULL, version: customerVersion,
	key:     func(name string) []byte { return key(prefixPartner, []byte(name)) },
	stamp:   func(p *statepb.Partner) stamped { return stamped{&p.CreatedAt, &p.UpdatedAt, &p.UpdatedBy} },
	authors: func(p *statepb.Partner) **statepb.Authorship { return &p.Authorship },
	stored:  func(a *applier, _ *statepb.Partner) error { return a.notePlaces() },
	gone: func(a *applier, name string) error {
		for _, table := range []byte{commissionOf, commissionsAt} {
			from := key(prefixSale, []byte{table}, []byte(name), []byte{0})
			a.batch.DeleteRange(from, end(from))
		}
		return a.notePlaces()
	},
}

// Place returns where a partner's links are.
func (p *Partner) Place() auth.Place { return auth.Place{Domain: p.GetDomain(), Space: p.GetSpace()} }

// Mandate returns what a partner's page needs to open.
func (p *Partner) Mandate() Mandate {
	return lastingMandate(authorsOf(p.Partner, p.GetAuthorship()), func(grant auth.Grant) bool {
		hasScope := grant.Has(auth.CustomersRead) || grant.Has(auth.CustomersWrite)
		return hasScope && grant.OfEditedDomains().Reaches(p.GetDomain())
	})
}

// Partners returns some of the partners on domains that see admits, by name: those after the name after, and no more
// than limit. "" and 0 mean all.
func Partners(r raftstore.Reader, after string, limit int, see func(domain string) bool) (some []Partner, err error) {
	err = partners.page(r, after, 0, func(p *statepb.Partner, at link.Revision) {
		if see(p.GetDomain()) && (limit == 0 || len(some) < limit) {
			some = append(some, Partner{p, at})
		}
	})
	return some, err
}

// GetPartner returns a partner, nil when there is none of the name.
func GetPartner(r raftstore.Reader, name string) (*Partner, error) {
	p, at, err := partners.find(r, name)
	if p == nil {
		return nil, err
	}
	return &Partner{p, at}, err
}

// keepPartner keeps the terms of earlier orders, and the address of the partner's page.
func keepPartner(a *applier, op *statepb.PutPartner, old *statepb.Partner) {
	p := op.GetPartner()
	terms := old.GetTerms()
	for _, next := range p.GetTerms() {
		if next.Since = 0; len(terms) > 0 {
			next.Since = terms[len(terms)-1].GetSince()
		}
		if len(terms) == 0 || !proto.Equal(next, terms[len(terms)-1]) {
			next.Since = a.command.GetTime() / int64(time.Second)
			terms = append(terms, next)
		}
	}
	p.Terms = terms
	if old.GetName() != "" {
		p.Space = old.GetSpace()
	}
	if old.GetSecret() != "" && !op.GetRenew() {
		p.Secret = old.GetSecret()
	}
}

// commissionKey returns the key of a sale's commission; without a sale, where those of a partner begin.
func commissionKey(partner string, sale *feedpb.Sale) []byte {
	k := key(prefixSale, []byte{commissionOf}, []byte(partner), []byte{0})
	if sale == nil {
		return k
	}
	return append(binary.BigEndian.AppendUint16(k, uint16(sale.GetDay())), sale.GetId()...)
}

// commissionsAtKey returns the key of when the commission with a key, or another one of these days, last changed.
func commissionsAtKey(commission []byte) []byte {
	day := bytes.IndexByte(commission, 0) + 1
	k := bytes.Clone(commission[:day+2])
	k[1] = commissionsAt
	binary.BigEndian.PutUint16(k[day:], binary.BigEndian.Uint16(k[day:])/CommissionPeriodDays*CommissionPeriodDays)
	return k
}

func (a *applier) markCommission(k []byte) {
	a.batch.Set(commissionsAtKey(k), binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(nil, a.revision.Epoch), a.revision.Index))
}

// findPartner notes whose link brought a sale. Later changes of the link's tags do not matter to it.
func (a *applier) findPartner(sale *feedpb.Sale) error {
	sale.Partner = ""
	if n, err := partners.count(a); err != nil || n == 0 || len(sale.GetClick()) == 0 {
		return err
	}
	origin, err := clicks.ParseOrigin(sale.GetClick())
	if err != nil {
		return nil //nolint:nilerr // a newer program wrote it
	}
	l, err := GetLink(a.batch, origin.Link)
	if l == nil {
		return err
	}
	for _, tag := range l.Tags {
		if name, is := strings.CutPrefix(tag, PartnerTag); is {
			p, err := GetPartner(a.batch, name)
			if err != nil {
				return err
			}
			if p != nil && !p.GetPaused() && p.Place().Contains(auth.Place{Domain: sale.GetDomain(), Space: l.Space}) {
				sale.Partner = name
				return nil
			}
		}
	}
	return nil
}

// noteCommission stores what a partner's sale is worth now. If it was noted before under a key where there is nothing, it
// was that of a deleted partner, and must not be paid again to the next of that name.
func (a *applier) noteCommission(sale *feedpb.Sale, ending string, noted []byte) error {
	c := &statepb.Commission{}
	if noted == nil && sale.GetPartner() == "" {
		return nil
	}
	if noted != nil {
		if found, err := getPlain(a.batch, noted, c); err != nil || !found {
			return err
		}
		a.batch.Delete(noted)
		a.markCommission(noted)
	}
	if p, err := GetPartner(a.batch, sale.GetPartner()); p == nil {
		return err
	}
	if more := sale.GetRefunded() - refundsOf(c); more > 0 {
		c.Refunds = append(c.GetRefunds(), &statepb.CommissionRefund{At: a.command.GetTime() / int64(time.Second), Value: more})
	}
	if ending != "" {
		c.Ending = ending
	}
	clicked, err := clicks.OriginTime(sale.GetClick())
	at, claimed := commissionKey(sale.GetPartner(), sale), clickKnown(sale, sale.GetAt()) == clickClaimed
	c.Named = sale.GetNamed()
	if sale.GetNamed() {
		clicked, claimed, err = sale.GetAt(), false, nil
	}
	if !bytes.Equal(at, noted) || c.GetValue() != sale.GetValue() || c.GetConfirmed() != sale.GetConfirmed() || c.GetClaimed() != claimed {
		c.Since = a.command.GetTime()
	}
	c.At, c.Value, c.Currency, c.Buyer, c.Confirmed = sale.GetAt(), sale.GetValue(), sale.GetCurrency(), sale.GetBuyer(), sale.GetConfirmed()
	c.Clicked, c.Claimed = clicked, claimed
	a.markCommission(at)
	return errors.Join(err, a.setPlain(at, c))
}

// CommissionChangeMarks returns a text for each period of a partner's commissions, by its first day, that is another
// one after they have changed, other than by a change of the partner. A period of which some days have expired
// has none.
func CommissionChangeMarks(r raftstore.Reader, partner string) (map[clicks.Day]string, error) {
	at, prefix := map[clicks.Day]string{}, key(prefixSale, []byte{commissionsAt}, []byte(partner), []byte{0})
	return at, each(r, prefix, func(k, value []byte) error {
		at[clicks.Day(binary.BigEndian.Uint16(k[len(prefix):]))] = string(value)
		return nil
	})
}

// EachCommission calls yield with a partner's commissions from one day to another, inclusive, and their keys, which begin
// with the day; the oldest first.
func EachCommission(r raftstore.Reader, partner string, from, to clicks.Day, yield func(key []byte, c *statepb.Commission)) error {
	first, last := commissionKey(partner, &feedpb.Sale{Day: uint32(from)}), commissionKey(partner, &feedpb.Sale{Day: uint32(to)})
	for item, err := range r.Scan(first, end(last)) {
		if err != nil {
			return err
		}
		c := &statepb.Commission{}
		if err := proto.Unmarshal(item.Value, c); err != nil {
			return fmt.Errorf("state key %q: %w", item.Key, err)
		}
		yield(bytes.Clone(item.Key[len(first)-2:]), c)
	}
	return nil
}

// forgetPartners removes the ids of customers who are forgotten from partners, with the unpaid commissions on these partners'
// own orders: later, nothing would tell whose they were.
func (a *applier) forgetPartners(domain string, ids []string) (found bool, err error) {
	known, err := Partners(a.batch, "", 0, func(at string) bool { return at == domain })
	for _, p := range known {
		if err != nil || !slices.Contains(ids, p.GetCustomer()) {
			continue
		}
		var own [][]byte
		numbers, wrong := CustomerNumbers(a.batch, domain, p.GetCustomer())
		err = EachCommission(a.batch, p.GetName(), 0, math.MaxUint16, func(key []byte, c *statepb.Commission) {
			if c.GetPaidAt() == 0 && slices.Contains(numbers, c.GetBuyer()) {
				own = append(own, append(commissionKey(p.GetName(), nil), key...))
			}
		})
		for _, k := range own {
			a.batch.Delete(k)
		}
		found, p.Customer = true, ""
		err = errors.Join(err, wrong, a.set(partners.key(p.GetName()), p.Partner))
	}
	return found, err
}

func (a *applier) settleCommissions(op *statepb.SettleCommissions) (*statepb.Outcome, error) {
	p, revision, err := partners.find(a.batch, op.GetPartner())
	if err != nil {
		return nil, err
	}
	if p == nil || len(op.GetKeys()) != len(op.GetCommissions()) {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "partner "+op.GetPartner()), nil
	}
	if out := checkExpected(op.GetExpected(), true, revision); out != nil {
		return out, nil
	}
	for i, decided := range op.GetCommissions() {
		row, c := append(commissionKey(op.GetPartner(), nil), op.GetKeys()[i]...), &statepb.Commission{}
		if found, err := getPlain(a.batch, row, c); err != nil {
			return nil, err
		} else if !found { // it has expired
			continue
		}
		if c.GetVerdict() != decided.GetVerdict() {
			c.Since = a.command.GetTime()
		}
		c.Verdict, c.Reason, c.PaidAt, c.Paid = decided.GetVerdict(), decided.GetReason(), decided.GetPaidAt(), decided.GetPaid()
		copy(c.GetRefunds(), decided.GetRefunds()) // others may have come since
		a.markCommission(row)
		if err := a.setPlain(row, c); err != nil {
			return nil, err
		}
	}
	return a.done(), a.set(partners.key(op.GetPartner()), p)
}
