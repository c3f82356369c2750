package orderfile_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"suodi/control/feature/customers/orderfile"
)

// One list of orders, written in hundreds of ways, always gives each order's true value and day. Where a table is
// ambiguous it says so, and is right once that is answered.
func TestBudgetSpellings(t *testing.T) {
	t.Parallel()
	const ways = 600
	all, asked := purchases(), 0
	for seed := range uint64(ways) {
		s := randomSpelling(rand.New(rand.NewPCG(seed, 0)))
		file := s.file(t, s.rows(all))
		table, err := orderfile.Read(t.Context(), file, orderfile.Options{})
		if err == nil && slices.ContainsFunc(table.Skipped, asksForMark) {
			asked++
			table, err = orderfile.Read(t.Context(), file, orderfile.Options{Decimal: s.decimal[0]})
		}
		if err != nil {
			t.Fatalf("seed %d, %+v: %v", seed, s, err)
		}
		if !isTrue(t, table, all, s.money) {
			t.Fatalf("seed %d, %+v", seed, s)
		}
	}
	if asked > ways/20 {
		t.Errorf("%d of %d tables needed an answer", asked, ways)
	}
}

func asksForMark(skip orderfile.Skip) bool { return skip.Reason == orderfile.AmbiguousAmount }

func isTrue(t *testing.T, table *orderfile.Table, all []purchase, money denomination) bool {
	t.Helper()
	for _, skip := range table.Skipped {
		if skip.Err != nil {
			t.Errorf("line %d: %v", skip.Line, skip.Err)
		}
	}
	read := map[string]orderfile.Order{}
	for _, order := range table.Orders {
		read[order.Report.Order] = order
	}
	for _, p := range all {
		report := read[p.number].Report
		delete(read, p.number)
		got := int64(math.Round((report.Value - report.Refunded) * math.Pow10(money.digits)))
		if got != p.revenue() {
			t.Errorf("%+v is worth %d", p, got)
		}
		if got > 0 && (report.Currency != money.code || report.At.Format(time.DateOnly) != p.at.Format(time.DateOnly)) {
			t.Errorf("%+v is %+v", p, report)
		}
	}
	if len(read) > 0 {
		t.Errorf("orders that nobody placed: %+v", read)
	}
	return !t.Failed()
}
