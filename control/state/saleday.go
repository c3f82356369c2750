package state

import (
	"crypto/sha256"
	"math/bits"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// SaleDay is a day's sales from some links, to be read one by one.
type SaleDay struct {
	Day    clicks.Day
	Orders int64
	Name   [sha256.Size]byte // other links have another one, and the same links once a sale has changed
	// runs are the first and the last of places one after the other, whose sales are read in one go: looking up each
	// place would take longer than reading its sales.
	runs [][2][]byte
}

// SaleDays returns the days with sales from the links that of accepts, the newest first.
func SaleDays(r raftstore.Reader, from, to clicks.Day, of func(link.Key) (bool, error)) (days []*SaleDay, err error) {
	adjoining := false
	err = EachSaleSum(r, from, to, func(source link.Key) (bool, error) {
		wanted, err := of(source)
		adjoining = adjoining && wanted
		return wanted, err
	}, func(source link.Key, day clicks.Day, sum *statepb.SaleSum) error {
		if len(days) == 0 || days[0].Day != day {
			days, adjoining = slices.Insert(days, 0, &SaleDay{Day: day}), false
		}
		d, place := days[0], append(append(saleKey(0, day)[2:], source.Bytes()...), 0)
		if !adjoining {
			d.runs, adjoining = append(d.runs, [2][]byte{place}), true
		}
		d.runs[len(d.runs)-1][1] = place
		d.Orders += sum.GetOrders()
		name, err := proto.MarshalOptions{Deterministic: true}.MarshalAppend(append(d.Name[:], place...), sum)
		d.Name = sha256.Sum256(name)
		return err
	})
	return days, err
}

// SoldDay has sums of sales that were read one by one.
type SoldDay struct {
	Day clicks.Day
	By  map[SoldBy]*statepb.SaleSum
}

// SoldBy is what sales have in common: a property of their clicks, if they have any, or their link, whose value is the route.
type SoldBy struct {
	clicks.Dimension
	Link            link.Key
	Value, Currency string
}

// Read reads the sales. Misses returns a bit for each property in which a click is not wanted: a sale whose click misses
// just one still counts by that property, beside the wanted values.
func (d *SaleDay) Read(r raftstore.Reader, misses func(*clicks.Origin) uint32) (*SoldDay, error) {
	sold := &SoldDay{d.Day, map[SoldBy]*statepb.SaleSum{}}
	for _, run := range d.runs {
		for item, err := range r.Scan(key(prefixSale, []byte{saleAt}, run[0]), end(key(prefixSale, []byte{saleAt}, run[1]))) {
			if err != nil {
				return nil, err
			}
			o, unclicked := clicks.ParseOrigin(clickIn(item.Value))
			if unclicked == nil && bits.OnesCount32(misses(&o)) > 1 {
				continue
			}
			sale, err := readSale(item)
			if err != nil {
				return nil, err
			}
			if unclicked != nil {
				o = *originOf(sale)
			}
			one, missed := sumOf(sale, &o), misses(&o)
			for property, value := range o.Values {
				if one == nil || missed&^(1<<property) != 0 || unclicked != nil && clicks.Dimension(property) != clicks.Slug { // nobody knows who it was
					continue
				}
				by := SoldBy{Dimension: clicks.Dimension(property), Value: value, Currency: sale.GetCurrency()}
				if by.Dimension == clicks.Slug {
					by.Link, by.Value = o.Link, o.Values[clicks.Route]
				}
				if sold.By[by] == nil {
					by.Value = strings.Clone(by.Value) // it is a part of the whole click
					sold.By[by] = &statepb.SaleSum{}
				}
				addSum(sold.By[by], one, 1)
			}
		}
	}
	return sold, nil
}

var clickField = (&feedpb.Sale{}).ProtoReflect().Descriptor().Fields().ByName("click").Number()

// clickIn returns the click of an encoded sale: decoding all of it takes several times as long.
func clickIn(sale []byte) []byte {
	for len(sale) > 0 {
		field, kind, n := protowire.ConsumeTag(sale)
		if n < 0 {
			return nil
		}
		if field == clickField {
			value, _ := protowire.ConsumeBytes(sale[n:])
			return value
		}
		size := protowire.ConsumeFieldValue(field, kind, sale[n:])
		if size < 0 {
			return nil
		}
		sale = sale[n+size:]
	}
	return nil
}
