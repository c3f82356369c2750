package orderfile

import (
	"cmp"
	"regexp"

	"suodi/control/protocol/link"
)

// tally adds up rows in the ways in which a total may.
type tally struct {
	orders int
	// ofOrders has only the first amount of each order, and ofPaid only rows that were paid.
	ofRows, ofOrders, ofPaid, largest int64
}

func (t *tally) add(value int64, isFirst, isPaid bool) {
	t.ofRows += value
	t.largest = max(t.largest, value)
	if isFirst {
		t.orders++
		t.ofOrders += value
	}
	if isPaid {
		t.ofPaid += value
	}
}

// ordersIn returns how many orders an amount is the sum of; 0: it is not their sum.
func (t *tally) ordersIn(value int64) int {
	if value != 0 && (value == t.ofRows || value == t.ofOrders || value == t.ofPaid) {
		return t.orders
	}
	return 0
}

// isMostlyIn reports whether an amount is so large that it is the sum of most orders: a total may leave out some.
func (t *tally) isMostlyIn(value int64) bool {
	return value > t.largest && 2*value > t.ofOrders && t.orders > 2
}

// tallies are those of all rows so far, and of the rows since the last subtotal.
type tallies struct{ whole, section tally }

// runningSums are what tells a total without a label from an item whose order's cells were merged.
type runningSums struct {
	all        tally
	byCurrency map[string]*tallies
	// hasTotals and hasMerged say what rows without a number have been so far.
	hasTotals, hasMerged bool
}

// settle returns how many orders an amount is the sum of, and begins a new section below it if there are any.
func (s *runningSums) settle(value int64) int {
	most := s.all.ordersIn(value)
	for _, t := range s.byCurrency {
		if orders := max(t.whole.ordersIn(value), t.section.ordersIn(value)); orders > 0 {
			most = max(most, orders)
			t.section = tally{}
		}
	}
	return most
}

// join adds a row to an order and to the running sums.
func (r *reader) join(g *group, row *row) {
	g.rows = append(g.rows, row)
	if r.sums == nil {
		return
	}
	value, currency := r.roughAmount(row)
	if value == 0 {
		return
	}
	isFirst := g.tallies == nil
	if isFirst {
		g.tallies = cmp.Or(r.sums.byCurrency[currency], &tallies{})
		r.sums.byCurrency[currency] = g.tallies
	}
	isPaid := r.statusOf(row).state < StateRefunded
	for _, t := range []*tally{&r.sums.all, &g.tallies.whole, &g.tallies.section} {
		t.add(value, isFirst, isPaid)
	}
}

// placeUnnumbered adds a row without a number to the order above it if their cells were merged, or else skips it. It
// returns the order that the next row may continue. A row is at the end if no order with an amount follows it.
func (r *reader) placeUnnumbered(row *row, above *group, atEnd bool) *group {
	isItem, value := r.layout.cell(row, ItemField) != "", r.roughValue(row)
	summed := r.sums.settle(value)
	switch {
	case !isItem && r.isTotal(row, summed, atEnd):
		r.sums.hasTotals = true
		r.skip(Skip{Line: row.line, Reason: TotalRow})
	case above == nil || !r.isMergedWith(row, above.rows[0]):
		wrong := link.Refuse("order", "", "is missing", "give each row its order number, so that it counts once")
		r.skip(Skip{Line: row.line, Reason: NoNumber, Err: wrong})
	case isItem && summed < 2 && !mentionsTotal.MatchString(r.layout.cell(row, ItemField)),
		!isItem && summed == 0 && r.mayBeUnnamedItem(row, above, atEnd):
		r.sums.hasMerged = true
		r.join(above, row)
		return above
	case !r.layout.has(ItemField) && r.options.Amounts != PerItem:
		wrong := link.Refuse("order", "", "is missing",
			"delete the row if it is a total; if it is an item of the order above, say that each row is an item")
		r.skip(Skip{Line: row.line, Reason: NoNumber, Err: wrong})
	default:
		wrong := link.Refuse("order", "", "is missing", "delete the row if it is a total, or else give it its order number")
		r.skip(Skip{Line: row.line, Reason: NoNumber, Err: wrong})
	}
	return nil
}

// isTotal reports whether a row without number and item is a total, given how many orders its amount is the sum of.
func (r *reader) isTotal(row *row, summed int, atEnd bool) bool {
	switch {
	case !atEnd && !r.lacksDateAndCustomer(row):
		return false
	case summed > 1, atEnd && r.sums.all.isMostlyIn(r.roughValue(row)):
		return true
	}
	// The sum of one order may as well be a second item at the same price.
	return summed == 1 && !r.sums.hasMerged && (atEnd || r.sums.hasTotals)
}

// mentionsTotal matches what a subtotal may have in the column of items, such as "Week 1 total" or 门店小计.
var mentionsTotal = regexp.MustCompile(`(?i)\b(sub-?)?totals?\b|summe\b|小 *[计計]|合 *[计計]|[总總] *[计計]|汇总|共计`)

// mayBeUnnamedItem reports whether a row that names no item is taken for one. Nothing in it tells it from a subtotal
// that leaves out some orders, so somebody must have said that rows are items. Even then it is not where totals are to
// be expected, nor if it is as large as one.
func (r *reader) mayBeUnnamedItem(row *row, above *group, atEnd bool) bool {
	if r.options.Amounts != PerItem || above.tallies != nil && above.tallies.section.isMostlyIn(r.roughValue(row)) {
		return false
	}
	return !r.layout.has(ItemField) && !r.sums.hasTotals && (!atEnd || r.sums.hasMerged)
}
