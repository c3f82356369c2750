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
	if number == "" && date == "" && IsTotalLabel(r.layout.cell(row, ItemField)) {
		return true
	}
	return IsTotalLabel(number) || row.labelled && (number == "" || lacksDate)
}

// group is the rows of an order.
type group struct {
	number string
	rows   []*row
	// tallies are the running sums of its currency; nil: it is in none.
	tallies *tallies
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
	if slices.ContainsFunc(rows, func(row *row) bool { return r.numberOf(row) == "" }) {
		r.sums = &runningSums{byCurrency: map[string]*tallies{}}
	}
	end := r.endOfOrders(rows)
	var above *group
	for i, row := range rows {
		id := identity{number: r.numberOf(row), domain: r.layout.cell(row, DomainField)}
		if id.number == "" {
			above = r.placeUnnumbered(row, above, i >= end)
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
		r.join(above, row)
	}
	return groups
}

// endOfOrders returns the index behind the last row with a number and an amount. Totals and footers may follow.
func (r *reader) endOfOrders(rows []*row) int {
	for i, row := range slices.Backward(rows) {
		if r.numberOf(row) != "" && r.layout.cell(row, ValueField) != "" {
			return i + 1
		}
	}
	return len(rows)
}

func (r *reader) lacksDateAndCustomer(row *row) bool {
	return r.layout.cell(row, DateField) == "" && r.layout.cell(row, CustomerField) == ""
}

// isMergedWith reports whether a row lacks all that an order's first row says about the order as a whole.
func (r *reader) isMergedWith(row, first *row) bool {
	shared := !r.lacksDateAndCustomer(first) || r.layout.has(ItemField)
	return !r.own && !r.repeatsReports() && shared && r.lacksDateAndCustomer(row)
}

// roughValue returns a row's amount for comparing it with others; 0 if it cannot be read.
func (r *reader) roughValue(row *row) int64 {
	value, _ := r.roughAmount(row)
	return value
}

// roughAmount is roughValue with the currency.
func (r *reader) roughAmount(row *row) (value int64, currency string) {
	w, err := cutAmount(r.layout.cell(row, ValueField))
	if err != nil {
		return 0, ""
	}
	currency, _ = r.currencies.of(r.layout.cell(row, CurrencyField), w.sign) // Reading the order reports errors.
	value, _ = r.values.read(w, currency)
	return value, currency
}

// extentOf decides what the amounts are for: by the column's name, or else by whether the rows of orders differ.
func (r *reader) extentOf(groups []*group) Extent {
	if named := cmp.Or(r.options.Amounts, r.namedExtent(ValueField)); named != "" {
		return named
	}
	if r.repeatsReports() {
		return PerOrder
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
