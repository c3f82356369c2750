package state

import (
	"errors"

	"google.golang.org/protobuf/encoding/protowire"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// ErrTooManySales says that a SaleScan has stopped at its limit, so that what it has yielded is incomplete.
var ErrTooManySales = errors.New("there are too many sales to read them one by one")

// skipAfter is how many unwanted sales in a row are passed over before a scan seeks past those of their link. A seek
// costs about as much as that.
const skipAfter = 16

// SaleScan reads single sales, for what their sums do not say: the time of day, and refunds.
type SaleScan struct {
	// From and To are the first and the last day.
	From, To clicks.Day
	// Of says whether the sales that came from a link are wanted.
	Of func(link.Key) (bool, error)
	// OnlyRefunded leaves out the sales of which nothing was paid back.
	OnlyRefunded bool
	// Limit is how many sales are looked at, wanted or not.
	Limit int
}

// ScannedSale is a sale with its click. Without a known click, Origin has only the domain.
type ScannedSale struct {
	*feedpb.Sale
	Origin *clicks.Origin
}

// Sum returns what the sale adds to the sums; nil: it was paid back in full.
func (s ScannedSale) Sum() *statepb.SaleSum { return sumOf(s.Sale, s.Origin) }

// Each calls yield with the wanted sales.
func (s SaleScan) Each(r raftstore.Reader, yield func(ScannedSale)) (err error) {
	for next := saleKey(saleAt, s.From); next != nil && err == nil; {
		next, err = s.scanFrom(r, next, yield)
	}
	return err
}

// scanFrom reads from a key on, and counts down the limit. It returns the key at which to go on, or nil at the end.
func (s *SaleScan) scanFrom(r raftstore.Reader, first []byte, yield func(ScannedSale)) (next []byte, err error) {
	var current string // the day and the link of the last sale
	var wanted bool
	var passed int
	for item, err := range r.Scan(first, end(saleKey(saleAt, s.To))) {
		if err != nil {
			return nil, err
		}
		s.Limit--
		if s.Limit < 0 {
			return nil, ErrTooManySales
		}
		if current == "" || !hasPlace(item.Key, current) {
			place, source, _ := cutSaleKey(item.Key)
			current, passed = string(place), 0
			if wanted, err = s.Of(source); err != nil {
				return nil, err
			}
		}
		if !wanted {
			passed++
		} else if err := s.offer(item, yield); err != nil {
			return nil, err
		}
		if passed == skipAfter {
			return end(key(prefixSale, []byte{saleAt}, []byte(current))), nil
		}
	}
	return nil, nil
}

// hasPlace reports whether a sale's key has a day and a link, as cutSaleKey returns them.
func hasPlace(saleKey []byte, place string) bool {
	const head = 2 // the prefix and saleAt
	return len(saleKey) >= head+len(place) && string(saleKey[head:head+len(place)]) == place
}

// offer yields a sale, unless only refunded ones are wanted and it is none.
func (s *SaleScan) offer(item raftstore.Item, yield func(ScannedSale)) error {
	if s.OnlyRefunded && !hasField(item.Value, refundedField) {
		return nil
	}
	sale, err := readSale(item)
	if err == nil {
		yield(ScannedSale{sale, originOf(sale)})
	}
	return err
}

var refundedField = (&feedpb.Sale{}).ProtoReflect().Descriptor().Fields().ByName("refunded").Number()

// hasField reports whether an encoded message has a field: decoding all of it takes several times as long.
func hasField(message []byte, wanted protowire.Number) bool {
	for len(message) > 0 {
		field, _, size := protowire.ConsumeField(message)
		if size < 0 {
			return false
		}
		if field == wanted {
			return true
		}
		message = message[size:]
	}
	return false
}
