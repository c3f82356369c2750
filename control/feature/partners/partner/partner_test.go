package partner_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"suodi/control/feature/partners/partner"
	"suodi/control/state/statepb"
)

// A partner's months, with all that can be odd.
func TestLines(t *testing.T) {
	t.Parallel()
	const day = 24 * 60 * 60
	now := time.Date(2026, 3, 31, 12, 0, 0, 0, time.UTC)
	ago := func(days int64) int64 { return now.Unix() - days*day }
	p := &statepb.Partner{Terms: []*statepb.PartnerTerms{{Since: ago(60), Share: 1000, Window: 30, Hold: 14}, {Since: ago(20), Share: 500, Window: 30, Hold: 14}}}
	order := func(days, wait, value int64, more *statepb.Commission) partner.Order {
		more.At, more.Clicked, more.Value, more.Confirmed = ago(days), ago(days)-wait, value*1000, true
		return partner.Order{Key: []byte(fmt.Sprint(days, wait)), Commission: more}
	}
	refund := func(value, days int64) []*statepb.CommissionRefund {
		return []*statepb.CommissionRefund{{At: ago(days), Value: value * 1000}}
	}
	orders := []partner.Order{
		order(50, 60, 100, &statepb.Commission{}), order(40, 60, 33, &statepb.Commission{Refunds: refund(33, 1)}), order(30, 31*day, 100, &statepb.Commission{}),
		order(18, 60, 100, &statepb.Commission{}), order(13, 60, 100, &statepb.Commission{Refunds: refund(50, 2)}), order(35, 1, 100, &statepb.Commission{}),
		order(34, 60, 100, &statepb.Commission{Buyer: 7}), order(33, 60, 501, &statepb.Commission{}), order(32, 60, 502, &statepb.Commission{Verdict: 1}),
		order(31, 60, 100, &statepb.Commission{Verdict: 2, Reason: "test"}), order(29, 60, 100, &statepb.Commission{PaidAt: ago(3), Paid: 7000, Refunds: refund(10, 1)}),
	}
	show := func(now time.Time) string {
		var all []string
		for _, l := range partner.Lines(p, []uint32{5, 7}, partner.ValuesOf(orders).Usual(), orders, now) {
			all = append(all, fmt.Sprintf("%d %s%s", l.Thousandths, l.State, l.Reason))
		}
		return strings.Join(all, ", ")
	}
	if got, want := show(now), "10000 payable, 3300 payable, -3300 payable, 5000 payable, 5000 held, -2500 held, 10000 heldquick, 10000 heldown, 50100 heldlarge, 50200 payable, 10000 rejectedtest, 7000 paid, -1000 payable"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	keys, _ := partner.Settle(partner.Lines(p, []uint32{5, 7}, partner.ValuesOf(orders).Usual(), orders, now), now)
	if got, want := show(now), "10000 paid, 3300 paid, -3300 paid, 5000 paid, 5000 held, -2500 held, 10000 heldquick, 10000 heldown, 50100 heldlarge, 50200 paid, 10000 rejectedtest, 7000 paid, -1000 paid"; got != want || len(keys) != 5 {
		t.Errorf("once %d are paid\ngot  %s\nwant %s", len(keys), got, want)
	}
	if keys, _ := partner.Settle(partner.Lines(p, []uint32{5, 7}, partner.ValuesOf(orders).Usual(), orders, now), now); len(keys) != 0 {
		t.Errorf("%d would be paid twice", len(keys))
	}
}

// Each refund stays in the month in which it came, and a month that was paid never changes. Refunds of all parts of an
// order take back all of its commission.
func TestRefunds(t *testing.T) {
	t.Parallel()
	at := func(month time.Month, day int) time.Time { return time.Date(2026, month, day, 12, 0, 0, 0, time.UTC) }
	p := &statepb.Partner{Terms: []*statepb.PartnerTerms{{Share: 1000, Window: 30, Hold: 14}}}
	order := partner.Order{Key: []byte("a"), Commission: &statepb.Commission{At: at(1, 5).Unix(), Clicked: at(1, 4).Unix(), Value: 1000, Currency: "CNY", Confirmed: true}}
	show := func(now time.Time) string {
		var all []string
		for _, l := range partner.Lines(p, nil, nil, []partner.Order{order}, now) {
			all = append(all, fmt.Sprintf("%s %.2f: %.2f %s", l.At.Format("Jan"), l.Value, l.Amount, l.State))
		}
		return strings.Join(all, ", ")
	}
	want := "Jan 1.00: 0.10 paid"
	for month := time.February; month < time.May; month++ { // the last one refunds more than there is
		partner.Settle(partner.Lines(p, nil, nil, []partner.Order{order}, at(month, 1)), at(month, 1))
		if got := show(at(month, 1)); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		order.Refunds = append(order.Refunds, &statepb.CommissionRefund{At: at(month, 9).Unix(), Value: 350})
		line := fmt.Sprintf(", %s %s", at(month, 9).Format("Jan"), map[time.Month]string{2: "0.35: -0.04", 3: "0.35: -0.03", 4: "0.30: -0.03"}[month])
		if got := show(at(month, 28)); got != want+line+" payable" {
			t.Errorf("got  %s\nwant %s", got, want+line+" payable")
		}
		want += line + " paid"
	}
}
