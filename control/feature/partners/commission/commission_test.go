package commission_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"suodi/control/feature/partners/commission"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

const day = 24 * 60 * 60

// A partner's months, with all that can be odd.
func TestLines(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 31, 12, 0, 0, 0, time.UTC)
	ago := func(days int64) int64 { return now.Unix() - days*day }
	order := func(daysAgo, secondsAfterClick, value int64, rest *statepb.Commission) commission.Order {
		rest.At = ago(daysAgo)
		rest.Clicked = rest.At - secondsAfterClick
		rest.Value = value * 1000
		rest.Confirmed = true
		return commission.Order{Key: fmt.Append(nil, daysAgo, secondsAfterClick), Commission: rest}
	}
	refund := func(value, daysAgo int64) []*statepb.CommissionRefund {
		return []*statepb.CommissionRefund{{At: ago(daysAgo), Value: value * 1000}}
	}
	cases := []struct {
		order         commission.Order
		before, after string // the payment
	}{
		{order(50, 60, 100, &statepb.Commission{}), "10000 payable", "10000 paid"},
		{
			order(40, 60, 33, &statepb.Commission{Refunds: refund(33, 1)}),
			"3300 payable, -3300 payable", "3300 paid, -3300 paid",
		},
		{order(30, 31*day, 100, &statepb.Commission{}), "", ""},
		{order(18, 60, 100, &statepb.Commission{}), "5000 payable", "5000 paid"},
		{
			order(13, 60, 100, &statepb.Commission{Refunds: refund(50, 2)}),
			"5000 held, -2500 held", "5000 held, -2500 held",
		},
		{order(35, 1, 100, &statepb.Commission{}), "10000 held quick", "10000 held quick"},
		{order(34, 60, 100, &statepb.Commission{Buyer: 7}), "10000 held own", "10000 held own"},
		{order(36, 60, 100, &statepb.Commission{Claimed: true}), "10000 held claimed", "10000 held claimed"},
		{order(33, 60, 501, &statepb.Commission{}), "50100 held large", "50100 held large"},
		{order(32, 60, 502, &statepb.Commission{Verdict: state.VerdictCounts}), "50200 payable", "50200 paid"},
		{
			order(31, 60, 100, &statepb.Commission{Verdict: state.VerdictRejected, Reason: "test"}),
			"10000 rejected test", "10000 rejected test",
		},
		{
			order(29, 60, 100, &statepb.Commission{PaidAt: ago(3), Paid: 7000, Refunds: refund(10, 1)}),
			"7000 paid, -1000 payable", "7000 paid, -1000 paid",
		},
	}
	var orders []commission.Order
	for _, c := range cases {
		orders = append(orders, c.order)
	}
	calculator := commission.Calculator{
		Partner: &statepb.Partner{Terms: []*statepb.PartnerTerms{
			{Since: ago(60), Share: 1000, Window: 30, Hold: 14},
			{Since: ago(20), Share: 500, Window: 30, Hold: 14},
		}},
		CustomerNumbers: []uint32{5, 7},
		Usual:           commission.HistogramOf(orders).Usual(),
	}
	expect := func(order commission.Order, want string) {
		t.Helper()
		var lines []string
		for _, line := range calculator.Lines([]commission.Order{order}, now) {
			lines = append(lines, strings.TrimSpace(fmt.Sprintf("%d %s %s", line.Thousandths, line.State, line.Reason)))
		}
		if got := strings.Join(lines, ", "); got != want {
			t.Errorf("order %s: %q, want %q", order.Key, got, want)
		}
	}
	for _, c := range cases {
		expect(c.order, c.before)
	}
	if paid := commission.MarkPaid(calculator.Lines(orders, now), now); len(paid) != 5 {
		t.Errorf("%d orders were paid, want 5", len(paid))
	}
	for _, c := range cases {
		expect(c.order, c.after)
	}
	if paid := commission.MarkPaid(calculator.Lines(orders, now), now); len(paid) != 0 {
		t.Errorf("%d orders would be paid twice", len(paid))
	}
}

// Each refund stays in the month in which it came, and a month that was paid never changes. Refunds of all parts of an
// order take back all of its commission.
func TestRefunds(t *testing.T) {
	t.Parallel()
	at := func(month time.Month, day int) time.Time { return time.Date(2026, month, day, 12, 0, 0, 0, time.UTC) }
	calculator := commission.Calculator{
		Partner: &statepb.Partner{Terms: []*statepb.PartnerTerms{{Share: 1000, Window: 30, Hold: 14}}},
	}
	order := &statepb.Commission{At: at(1, 5).Unix(), Clicked: at(1, 4).Unix(), Value: 1000, Confirmed: true}
	orders := []commission.Order{{Key: []byte("a"), Commission: order}}
	expect := func(now time.Time, want string) {
		t.Helper()
		var lines []string
		for _, l := range calculator.Lines(orders, now) {
			lines = append(lines, fmt.Sprintf("%s %.2f: %.2f %s", l.At.Format("Jan"), l.Value, l.Amount, l.State))
		}
		if got := strings.Join(lines, ", "); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	want := "Jan 1.00: 0.10 paid"
	// The last one refunds more than there is.
	for i, line := range []string{"Feb 0.35: -0.04", "Mar 0.35: -0.03", "Apr 0.30: -0.03"} {
		month := time.February + time.Month(i)
		commission.MarkPaid(calculator.Lines(orders, at(month, 1)), at(month, 1))
		expect(at(month, 1), want)
		order.Refunds = append(order.Refunds, &statepb.CommissionRefund{At: at(month, 9).Unix(), Value: 350})
		expect(at(month, 28), want+", "+line+" payable")
		want += ", " + line + " paid"
	}
}
