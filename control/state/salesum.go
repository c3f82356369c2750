package state

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math"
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

// delayClass returns the class of a time between a click and a sale, and DelayMinutes the shortest of a class. They
// differ by an eighth at most. Changing them breaks compatibility.
func delayClass(minutes uint) int {
	shift := max(bits.Len(minutes)-4, 0)
	return shift<<3 + int(minutes>>shift)
}

// DelayMinutes is the inverse of delayClass.
func DelayMinutes(class int) int {
	shift := max(class>>3-1, 0)
	return (class - shift<<3) << shift
}

// sumOf returns the sum of one sale; nil: it was paid back.
func sumOf(sale *feedpb.Sale, o *clicks.Origin) *statepb.SaleSum {
	if refunded := sale.GetRefunded(); refunded > 0 && refunded >= sale.GetValue() {
		return nil
	}
	sum := &statepb.SaleSum{
		Campaign: o.Values[clicks.Campaign], Route: o.Values[clicks.Route], Currency: sale.GetCurrency(),
		Orders: 1, Value: sale.GetValue() - sale.GetRefunded(),
	}
	if !sale.GetConfirmed() {
		sum.Unconfirmed = 1
	}
	if o.Values[clicks.Bot] != "" && !sale.GetGuessed() { // a guessed click counts with an earlier order
		sum.ByBots = 1
	}
	if o.Link.Slug != "" {
		class := delayClass(uint(max(sale.GetAt()-o.At, 0) / 60))
		sum.Delays = make([]uint32, class+1)
		sum.Delays[class] = 1
	}
	return sum
}

// saleSum returns the key of the sum that a sale is part of. Each sum has a record of its own, since visitors choose how
// many campaigns there are.
func saleSum(sale *feedpb.Sale, o *clicks.Origin) []byte {
	return key(prefixSale, []byte{saleSums}, placeOf(sale, o), []byte(o.Values[clicks.Campaign]+"\x00"+o.Values[clicks.Route]+"\x00"+sale.GetCurrency()))
}

// changedSums are the sums that an entry changes, by key.
type changedSums map[string]*statepb.SaleSum

// add adds a sale to its sum, once or minus once.
func (s changedSums) add(r raftstore.Reader, sale *feedpb.Sale, times int64) error {
	o := originOf(sale)
	one := sumOf(sale, o)
	if one == nil {
		return nil
	}
	k := string(saleSum(sale, o))
	if s[k] == nil {
		s[k] = &statepb.SaleSum{}
		if _, err := getPlain(r, []byte(k), s[k]); err != nil {
			return err
		}
	}
	addSum(s[k], one, times)
	return nil
}

// AddValue adds two values of orders. Browsers report any, and a sum that is too large stays at the limit.
func AddValue(a, b int64) int64 {
	const most = math.MaxInt64 / 2
	return max(-most, min(a+b, most))
}

// addSum adds a sum to another one, once or minus once.
func addSum(sum, one *statepb.SaleSum, times int64) {
	sum.Campaign, sum.Route, sum.Currency = one.GetCampaign(), one.GetRoute(), one.GetCurrency()
	sum.Orders, sum.Unconfirmed, sum.Value = sum.GetOrders()+times*one.GetOrders(), sum.GetUnconfirmed()+times*one.GetUnconfirmed(), AddValue(sum.GetValue(), times*one.GetValue())
	sum.ByBots += times * one.GetByBots()
	sum.Delays = append(sum.GetDelays(), make([]uint32, max(len(one.GetDelays())-len(sum.GetDelays()), 0))...)
	for class, n := range one.GetDelays() {
		sum.Delays[class] += uint32(times) * n
	}
}

func (s changedSums) store(a *applier) (err error) {
	for _, k := range slices.Sorted(maps.Keys(s)) {
		if s[k].GetOrders() == 0 {
			a.batch.Delete([]byte(k))
		} else {
			err = errors.Join(err, a.setPlain([]byte(k), s[k]))
		}
	}
	return err
}

// LinkSum is the sum of sales that came from a link.
type LinkSum struct {
	link.Key
	*statepb.SaleSum
}

// DaySum is how many sales there were on a day, and how many of their clicks were taken for a bot's.
type DaySum struct {
	Orders, ByBots int64
	// Values are what they are worth, in thousandths by currency.
	Values map[string]int64
}

func (d *DaySum) addValue(currency string, value int64) {
	if d.Values == nil {
		d.Values = map[string]int64{}
	}
	d.Values[currency] = AddValue(d.Values[currency], value)
}

// SumSales adds up the sales from one day to another, inclusive, that came from the links and campaigns that of accepts: by
// link, route and currency, and how many there were on each day. Sales that were paid back are in none. Visitors choose how
// many campaigns there are, so nothing is kept for each of them.
func SumSales(ctx context.Context, r raftstore.Reader, from, to clicks.Day, of func(link.Key, string) (bool, error)) (sums []LinkSum, daily []DaySum, err error) {
	type soldBy struct {
		link.Key
		rest string // of a key: route and currency
	}
	known := map[soldBy]*statepb.SaleSum{}
	plain := map[string]*statepb.SaleSum{} // the same without a campaign, by what follows the day in a key; nil: not accepted
	daily = make([]DaySum, to-from+1)
	for item, err := range r.Scan(saleKey(saleSums, from), end(saleKey(saleSums, to))) {
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return nil, nil, err
		}
		sum, found := plain[string(item.Key[4:])]
		if !found {
			_, source, rest := cutSaleKey(item.Key)
			campaign, rest, _ := bytes.Cut(rest, []byte{0})
			wanted, err := of(source, string(campaign))
			if err != nil {
				return nil, nil, err
			}
			if by := (soldBy{source, string(rest)}); wanted {
				if sum = known[by]; sum == nil {
					route, currency, _ := strings.Cut(by.rest, "\x00")
					sum = &statepb.SaleSum{Route: route, Currency: currency}
					known[by], sums = sum, append(sums, LinkSum{source, sum})
				}
			}
			if len(campaign) == 0 {
				plain[string(item.Key[4:])] = sum
			}
		}
		if sum == nil {
			continue
		}
		orders, bots, value := sum.GetOrders(), sum.GetByBots(), sum.GetValue()
		if err := addStored(sum, item.Value); err != nil {
			return nil, nil, fmt.Errorf("state key %q: %w", item.Key, err)
		}
		day := &daily[clicks.Day(binary.BigEndian.Uint16(item.Key[2:]))-from]
		day.Orders, day.ByBots = day.Orders+sum.GetOrders()-orders, day.ByBots+sum.GetByBots()-bots
		day.addValue(sum.GetCurrency(), sum.GetValue()-value)
	}
	return sums, daily, nil
}

// addStored adds an encoded sum to another one of the same route and currency. Decoding it first takes several times as long.
func addStored(sum *statepb.SaleSum, value []byte) error {
	for len(value) > 0 {
		field, kind, n := protowire.ConsumeTag(value)
		if n < 0 {
			return protowire.ParseError(n)
		}
		value = value[n:]
		if n = protowire.ConsumeFieldValue(field, kind, value); n < 0 {
			return protowire.ParseError(n)
		}
		switch number, _ := protowire.ConsumeVarint(value); field {
		case 4:
			sum.Orders += int64(number)
		case 5:
			sum.Unconfirmed += int64(number)
		case 6:
			sum.Value = AddValue(sum.GetValue(), int64(number))
		case 1010:
			sum.ByBots += int64(number)
		case 7:
			delays, _ := protowire.ConsumeBytes(value)
			all := sum.GetDelays()
			for class := 0; len(delays) > 0; class++ {
				count, n := uint64(delays[0]), 1
				if count >= 0x80 { // as few are
					if count, n = protowire.ConsumeVarint(delays); n < 0 {
						return protowire.ParseError(n)
					}
				}
				if class == len(all) {
					all = append(all, 0)
				}
				all[class] += uint32(count)
				delays = delays[n:]
			}
			sum.Delays = all
		}
		value = value[n:]
	}
	return nil
}

// EachSaleSum calls yield with the sums of the sales from one day to another, inclusive, that came from the links that of
// accepts. Sales that were paid back are in none. A sum is valid only until yield returns.
func EachSaleSum(r raftstore.Reader, from, to clicks.Day, of func(link.Key) (bool, error), yield func(link.Key, clicks.Day, *statepb.SaleSum) error) error {
	sum := &statepb.SaleSum{}
	for item, err := range r.Scan(saleKey(saleSums, from), end(saleKey(saleSums, to))) {
		if err != nil {
			return err
		}
		place, source, _ := cutSaleKey(item.Key)
		wanted, err := of(source)
		if err != nil {
			return err
		}
		if !wanted {
			continue
		}
		if err := proto.Unmarshal(item.Value, sum); err != nil {
			return fmt.Errorf("state key %q: %w", item.Key, err)
		}
		if err := yield(source, clicks.Day(binary.BigEndian.Uint16(place)), sum); err != nil {
			return err
		}
	}
	return nil
}
