package orderfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"suodi/control/protocol/link"
)

// Extent says what the amount in a row is for, where an order has several rows.
type Extent string

// The extents. The API shows them as they are.
const (
	PerOrder Extent = "orders" // Each row repeats the order's amount, or only one has it.
	PerItem  Extent = "items"  // The rows add up to it.
)

// TotalLabel matches, regardless of case, a cell that calls its row a total. It means the same in JavaScript.
const TotalLabel = `^(?:(?:grand |sub-?)?totals?|totale|sum|summary|(?:gesamt|zwischen)?summe|gesamt|insgesamt|` +
	`(?:本页|本月|本日|当日|当月|\d+月)?(?:合 *计|总 *计|小 *计|汇总|共计|总和|合計|總計))` +
	`(?:$|[:：(（]| +[\d(（])|^(?:共|合计|总计) *\d+ *[单笔条]`

var totalLabel = regexp.MustCompile(`(?i)` + TotalLabel)

// IsTotalLabel reports whether a cell calls its row a total.
func IsTotalLabel(cell string) bool {
	// Every cell of a table is asked about, and matching is slow.
	const beginnings = "gGsStTzZiI"
	mayBe := cell != "" && (strings.IndexByte(beginnings, cell[0]) >= 0 || strings.ContainsAny(cell, "计計总和共"))
	return mayBe && totalLabel.MatchString(cell)
}

// isLabelledTotal reports whether a row says that it is a total. A buyer who is called Sum has a number and a date.
func (r *reader) isLabelledTotal(row *row) bool {
	number, date := r.layout.cell(row, OrderField), r.layout.cell(row, DateField)
	lacksDate := r.layout.has(DateField) && (date == "" || IsTotalLabel(date))
	return IsTotalLabel(number) || row.labelled && (number == "" || lacksDate)
}

// group is the rows of an order.
type group struct {
	number string
	rows   []*row
}

// numberOf returns a row's order number. Shopify's #1001 is the 1001 that its webhooks report.
func (r *reader) numberOf(row *row) string {
	number := r.layout.cell(row, OrderField)
	if r.own {
		return number
	}
	return strings.TrimLeft(number, "'`=# \t")
}

// group collects the rows of each order, in the order of their first rows.
func (r *reader) group(rows []*row) (groups []*group) {
	type identity struct{ number, domain, click string }
	known := map[identity]*group{}
	var above *group
	for i, row := range rows {
		id := identity{number: r.numberOf(row), domain: r.layout.cell(row, DomainField)}
		if id.number == "" {
			above = r.placeUnnumbered(row, above, groups, i == len(rows)-1)
			continue
		}
		if first := known[id]; first != nil { // Orders with other clicks may be those of other domains.
			click, earlier := r.layout.cell(row, ClickField), r.layout.cell(first.rows[0], ClickField)
			if earlier != "" && click != earlier {
				id.click = click
			}
		}
		if known[id] == nil {
			known[id] = &group{number: id.number}
			groups = append(groups, known[id])
		}
		above = known[id]
		above.rows = append(above.rows, row)
	}
	return groups
}

// placeUnnumbered adds a row without a number to the order above it if their cells were merged, or else skips it. It
// returns the order that the next row may continue.
func (r *reader) placeUnnumbered(row *row, above *group, all []*group, isLast bool) *group {
	isItem := r.layout.cell(row, ItemField) != ""
	merged := above != nil && r.isMergedWith(row, above.rows[0])
	// Where nothing says that a row has an item, the last one may as well be a total.
	mayBeItem := isItem || !r.layout.has(ItemField) && !isLast
	switch {
	case merged && mayBeItem:
		above.rows = append(above.rows, row)
		return above
	case isLast && !isItem && r.addsUp(row, all):
		r.skip(Skip{Line: row.line, Reason: TotalRow})
	case merged && !r.layout.has(ItemField) && r.hasMergedRows(all):
		above.rows = append(above.rows, row)
	default:
		wrong := link.Refuse("order", "", "is missing", "give each row its order number, so that it counts once")
		r.skip(Skip{Line: row.line, Reason: NoNumber, Err: wrong})
	}
	return nil
}

// isMergedWith reports whether a row lacks all that an order's first row says about the order as a whole.
func (r *reader) isMergedWith(row, first *row) bool {
	shared := false
	for _, field := range []Field{DateField, CustomerField} {
		if r.layout.cell(row, field) != "" {
			return false
		}
		shared = shared || r.layout.cell(first, field) != ""
	}
	return !r.own && (shared || r.layout.has(ItemField))
}

func (r *reader) hasMergedRows(groups []*group) bool {
	return slices.ContainsFunc(groups, func(g *group) bool {
		return len(g.rows) > 1 && r.numberOf(g.rows[1]) == ""
	})
}

// addsUp reports whether a row's amount is the sum of all others, or so large that it is that of most: a total may
// leave out orders that were not paid, and count those with several rows once.
func (r *reader) addsUp(total *row, groups []*group) bool {
	var ofRows, ofOrders, largest int64
	for _, g := range groups {
		most := int64(0)
		for _, row := range g.rows {
			value := r.roughValue(row)
			ofRows += value
			most = max(most, value)
		}
		ofOrders += most
		largest = max(largest, most)
	}
	value := r.roughValue(total)
	return value != 0 && (value == ofRows || value > largest && 2*value > ofOrders && len(groups) > 2)
}

// roughValue returns a row's amount for comparing it with others; 0 if it cannot be read.
func (r *reader) roughValue(row *row) int64 {
	w, err := cutAmount(r.layout.cell(row, ValueField))
	if err != nil {
		return 0
	}
	currency, _ := r.currencies.of(r.layout.cell(row, CurrencyField), w.sign) // Reading the order reports errors.
	value, _ := r.values.read(w, currency)
	return value
}

// extentOf decides what the amounts are for: by the column's name, or else by whether the rows of orders differ.
func (r *reader) extentOf(groups []*group) Extent {
	if named := cmp.Or(r.options.Amounts, r.namedExtent(ValueField)); named != "" {
		return named
	}
	if slices.Contains(r.layout.keys, "子订单编号") { // Taobao's rows are then those of sub-orders.
		return PerItem
	}
	repeating, differing := 0, 0
	for _, g := range groups {
		if len(g.rows) == 1 {
			continue
		}
		var values []int64
		for _, row := range g.rows {
			if value := r.roughValue(row); value > 0 {
				values = append(values, value)
			}
		}
		switch {
		case len(values) < 2:
		case slices.Min(values) == slices.Max(values):
			repeating++
		default:
			differing++
		}
	}
	// Items often have the same price. But a few orders that differ among many that repeat are mistakes.
	const repeatingPerDiffering = 9
	if differing > 0 && repeating <= repeatingPerDiffering*differing {
		return PerItem
	}
	return PerOrder
}

// namedExtent returns what the name of a column of amounts says; empty: nothing.
func (r *reader) namedExtent(field Field) Extent {
	switch key := r.layout.key(field); {
	case namesOrderAmount.MatchString(key):
		return PerOrder
	case namesItemAmount.MatchString(key):
		return PerItem
	}
	return ""
}

// brokenRow returns why an order is left out if one of its rows is not a row of the table.
func brokenRow(g *group) *Skip {
	for _, row := range g.rows {
		if row.err != nil {
			return &Skip{Line: row.line, Reason: Invalid, Err: link.Refuse("row", "", row.err.Error(), "")}
		}
	}
	return nil
}
