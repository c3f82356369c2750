package orderfile

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
)

// entry is what one row says about money, in thousandths.
type entry struct {
	line int
	// value is negative in a row that is a refund.
	value, refunded int64
	hasValue        bool
	currency        string
	// paidBack says that one of its states speaks of a refund, whatever the others say.
	paidBack bool
	status
}

// balance is the money of an order, in thousandths.
type balance struct {
	value, refunded int64
	cancelled       bool
}

// addOrder adds an order to the table, or says why it is left out.
func (r *reader) addOrder(g *group) {
	r.table.Joined += len(g.rows) - 1
	order, skip := r.orderOf(g)
	if skip != nil {
		skip.Line = cmp.Or(skip.Line, g.rows[0].line)
		r.skip(*skip)
		if skip.Reason == Unpaid {
			click, domain := r.layout.first(g.rows, ClickField), r.layout.first(g.rows, DomainField)
			report := sales.Report{Order: g.number, Click: click, Domain: domain}
			r.table.Unpaid = append(
				r.table.Unpaid,
				Order{Line: skip.Line, Report: report, Written: r.layout.first(g.rows, OrderField)},
			)
		}
		return
	}
	r.table.Orders = append(r.table.Orders, order)
}

func (r *reader) orderOf(g *group) (Order, *Skip) {
	if skip := brokenRow(g); skip != nil {
		return Order{}, skip
	}
	entries, skip := r.entriesOf(g)
	if skip != nil {
		return Order{}, skip
	}
	money, skip := r.balanceOf(entries)
	if skip != nil {
		return Order{}, skip
	}
	// Shops list the newest first, so a refund may be above its order, whose row has the date.
	placed := max(slices.IndexFunc(entries, func(e entry) bool { return e.value > 0 }), 0)
	rows := slices.Concat(g.rows[placed:], g.rows[:placed])
	order := Order{Line: g.rows[0].line, Rows: len(g.rows), Cancelled: money.cancelled}
	order.Written = r.layout.first(g.rows, OrderField)
	order.Partner = r.layout.first(rows, PartnerField)
	order.Report = sales.Report{
		Order:    g.number,
		Value:    float64(money.value) / sales.Scale,
		Refunded: float64(money.refunded) / sales.Scale,
		Currency: entries[placed].currency,
		Click:    r.layout.first(rows, ClickField),
		Name:     r.layout.first(rows, NameField),
		Domain:   r.layout.first(rows, DomainField),
	}
	order.Report.Customer, order.Anonymous = r.customerOf(rows)
	skip = r.setTime(&order.Report, r.layout.first(rows, DateField))
	if money.cancelled && (skip != nil || money.refunded == 0) { // It only names an order, which keeps its time.
		order.Report.Value, order.Report.Refunded = 0, 0
		order.Report.At, order.Report.Latest = time.Time{}, time.Time{}
		return order, nil
	}
	return order, skip
}

func (r *reader) entriesOf(g *group) ([]entry, *Skip) {
	entries := make([]entry, len(g.rows))
	currency := r.layout.first(g.rows, CurrencyField)
	above := status{}
	for i, row := range g.rows {
		e, skip := r.entryOf(row, cmp.Or(r.layout.cell(row, CurrencyField), currency))
		if skip != nil {
			skip.Line = row.line
			return nil, skip
		}
		e.status = r.statusOf(row)
		e.paidBack = r.speaksOfRefund(row)
		hasState := r.layout.cell(row, StateField) != ""
		switch {
		case hasState || !r.hasStates || e.state == StateCancelled:
		case i == 0:
			e.status = r.missingStatus(e.status)
		case above.state > e.state: // Only an order's first row has its state.
			e.status = above
		}
		if hasState || i == 0 {
			above = r.inherited(row, e.status)
		}
		entries[i] = e
	}
	return entries, nil
}

// inherited returns the status that the rows below a row have, if they have none: that of the order, but not that of
// an item's refund.
func (r *reader) inherited(row *row, own status) status {
	if own.state >= stateUnknown || r.refundsPerOrder {
		return own
	}
	return status{state: r.stateOf(r.layout.cell(row, StateField), StateField)}
}

// missingStatus returns the status of an order without a state, in a table where others have one.
func (r *reader) missingStatus(refund status) status {
	state, chosen := r.options.States[""]
	if !chosen {
		state = stateUnknown
	}
	if refund.state > state {
		return refund
	}
	return status{state: state, column: r.layout.name(StateField)}
}

func (r *reader) entryOf(row *row, currency string) (entry, *Skip) {
	valueText, refundText := r.layout.cell(row, ValueField), r.layout.cell(row, RefundedField)
	value, err := cutAmount(valueText)
	if err != nil {
		return entry{}, r.wrongAmount(ValueField, valueText, err)
	}
	refund, err := cutAmount(refundText)
	if err != nil {
		return entry{}, r.wrongAmount(RefundedField, refundText, err)
	}
	e := entry{line: row.line, hasValue: value.number != ""}
	if e.currency, err = r.currencies.of(currency, cmp.Or(value.sign, refund.sign)); err != nil {
		return entry{}, &Skip{Reason: BadCurrency, Err: err}
	}
	if e.value, err = r.values.read(value, e.currency); err != nil {
		return entry{}, r.wrongAmount(ValueField, valueText, err)
	}
	if e.refunded, err = r.refunds.read(refund, e.currency); err != nil {
		return entry{}, r.wrongAmount(RefundedField, refundText, err)
	}
	e.refunded = max(e.refunded, -e.refunded)
	if len(valueText) > r.exampleLength {
		r.exampleLength = len(valueText)
		r.table.AmountExample = valueText + " is " + strconv.FormatFloat(float64(e.value)/sales.Scale, 'f', -1, 64)
	}
	return r.deductDispute(row, e)
}

// deductDispute adds to a row's refund what a lost dispute has cost: the disputed amount, or else all of it.
func (r *reader) deductDispute(row *row, e entry) (entry, *Skip) {
	state := r.layout.cell(row, DisputeField)
	if state == "" || e.value <= 0 || r.stateOf(state, DisputeField) != StateRefunded {
		return e, nil
	}
	text := r.layout.cell(row, DisputedField)
	written, err := cutAmount(text)
	if err != nil {
		return entry{}, r.wrongAmount(DisputedField, text, err)
	}
	lost, err := r.values.read(written, e.currency)
	if err != nil {
		return entry{}, r.wrongAmount(DisputedField, text, err)
	}
	e.refunded = min(e.refunded+cmp.Or(max(lost, -lost), e.value), e.value)
	return e, nil
}

func (r *reader) wrongAmount(field Field, text string, err error) *Skip {
	if errors.Is(err, errAmbiguous) {
		wrong := link.Refuse(r.layout.name(field), text, err.Error(), "choose the decimal mark")
		return &Skip{Reason: AmbiguousAmount, Err: wrong}
	}
	wrong := link.Refuse(r.layout.name(field), text, err.Error(), "write all amounts in one way, such as 1234.50")
	return &Skip{Reason: BadAmount, Err: wrong}
}

// balanceOf returns what an order's rows add up to.
func (r *reader) balanceOf(entries []entry) (balance, *Skip) {
	var items []entry
	returned := int64(0) // in rows of their own
	for _, e := range entries {
		if e.value < 0 && e.state < stateUnknown {
			returned -= e.value
			continue
		}
		if e.state == stateUnknown {
			wrong := link.Refuse(e.column, e.text, "is not a known state", "say whether such orders were paid")
			return balance{}, &Skip{Line: e.line, Reason: UnknownState, State: e.text, Err: wrong}
		}
		items = append(items, e)
	}
	if len(items) == 0 {
		return balance{refunded: returned}, nil
	}
	paid := slices.DeleteFunc(slices.Clone(items), func(e entry) bool { return e.state >= StateUnpaid })
	switch {
	case len(paid) == 0 && slices.ContainsFunc(items, isCancelled):
		return r.closedBalance(items, returned), nil
	case len(paid) == 0:
		return balance{}, &Skip{Reason: Unpaid}
	}
	if skip := r.checkAgreement(entries, paid); skip != nil {
		return balance{}, skip
	}
	money, skip := r.sumOf(items, paid)
	money.refunded = max(money.refunded, returned)
	return money, skip
}

// closedBalance returns the money of an order that was closed. One with a refund had been paid, and all of it goes
// back, just as if it had been reported before it was closed.
func (r *reader) closedBalance(items []entry, returned int64) balance {
	value, refunded, paidBack := int64(0), int64(0), returned > 0
	for _, e := range items {
		if r.table.Amounts == PerItem {
			value += max(e.value, 0)
		} else {
			value = max(value, e.value)
		}
		refunded = r.addRefund(refunded, e.refunded)
		paidBack = paidBack || e.paidBack || hasRefund(e)
	}
	if !paidBack {
		return balance{cancelled: true}
	}
	whole := max(value, refunded, returned) // Some shops show nothing as paid once it has gone back.
	return balance{value: whole, refunded: whole, cancelled: true}
}

// checkAgreement refuses an order without an amount, or whose rows have several currencies.
func (r *reader) checkAgreement(all, paid []entry) *Skip {
	saysMoney := func(e entry) bool { return e.hasValue || e.refunded > 0 || e.state == StateRefunded }
	if r.overlooksValues && !slices.ContainsFunc(paid, saysMoney) {
		return &Skip{
			Reason: BadAmount,
			Err:    link.Refuse("value", "", "is missing", "choose the column with the amounts"),
		}
	}
	if r.layout.has(ValueField) && !r.own && !slices.ContainsFunc(paid, saysMoney) {
		wrong := link.Refuse(r.layout.name(ValueField), "", "is missing", "write 0 if the order was free")
		return &Skip{Reason: BadAmount, Err: wrong}
	}
	priced := slices.DeleteFunc(slices.Clone(all), func(e entry) bool { return e.value == 0 })
	for _, e := range priced {
		if e.currency != priced[0].currency {
			return contradiction(e, "currency", e.currency, "correct one of them")
		}
	}
	return nil
}

func contradiction(e entry, column, text, wayOut string) *Skip {
	wrong := link.Refuse(column, text, "differs from another row of the same order", wayOut)
	return &Skip{Line: e.line, Reason: Contradiction, Err: wrong}
}

// sumOf adds up the rows of an order, of which some or all were paid.
func (r *reader) sumOf(items, paid []entry) (balance, *Skip) {
	if r.table.Amounts == PerItem {
		return r.sumOfItems(items)
	}
	var money balance
	for _, e := range paid {
		if e.value > 0 && money.value > 0 && e.value != money.value && !r.repeatsReports() {
			text := sales.FormatAmount(float64(e.value)/sales.Scale, e.currency)
			return balance{}, contradiction(e, r.layout.name(ValueField), text, "say whether each row is an item")
		}
		money.value = cmp.Or(money.value, max(e.value, 0))
		money.refunded = r.addRefund(money.refunded, e.refunded)
	}
	if i := slices.IndexFunc(items, isCancelled); i >= 0 && money.refunded == 0 {
		return balance{}, unclearRefund(items[i])
	}
	first := slices.IndexFunc(paid, func(e entry) bool { return e.state >= statePartlyRefunded })
	switch {
	case first < 0 || money.refunded > 0:
		return money, nil
	case slices.ContainsFunc(paid, func(e entry) bool { return e.state != StateRefunded }):
		return balance{}, unclearRefund(paid[first])
	}
	return balance{value: money.value, refunded: money.value, cancelled: money.value == 0}, nil
}

// sumOfItems counts a cancelled item as refunded, so that it is taken back if the order was reported earlier.
func (r *reader) sumOfItems(items []entry) (balance, *Skip) {
	var money balance
	byState := int64(0) // what states say has gone back, where no amount does
	for _, e := range items {
		switch {
		case e.state == StateUnpaid:
			continue
		case e.state == statePartlyRefunded && !slices.ContainsFunc(items, hasRefund):
			return balance{}, unclearRefund(e)
		case e.state >= StateRefunded && e.refunded == 0:
			byState += e.value
		}
		money.value += max(e.value, 0)
		money.refunded = r.addRefund(money.refunded, e.refunded)
	}
	if money.refunded == 0 || !r.refundsPerOrder {
		money.refunded += byState
	}
	wentBack := slices.ContainsFunc(items, func(e entry) bool { return e.state == StateRefunded })
	money.cancelled = wentBack && money.value == 0
	return money, nil
}

func isCancelled(e entry) bool { return e.state == StateCancelled }

func hasRefund(e entry) bool { return e.refunded > 0 }

func (r *reader) addRefund(sum, refund int64) int64 {
	if r.refundsPerOrder {
		return max(sum, refund)
	}
	return sum + refund
}

func unclearRefund(e entry) *Skip {
	wrong := link.Refuse(cmp.Or(e.column, "state"), e.text, "does not say how much was refunded",
		"export the table with the refunded amounts")
	return &Skip{Line: e.line, Reason: UnclearRefund, Err: wrong}
}

var hashed = regexp.MustCompile(`^[\da-f]{64}$`)

// customerOf returns the id of an order's customer. It is anonymous if its cells have something else.
func (r *reader) customerOf(rows []*row) (id string, anonymous bool) {
	for _, place := range r.layout.places[CustomerField] {
		i := slices.IndexFunc(rows, func(row *row) bool { return row.cells[place] != "" })
		if i < 0 {
			continue
		}
		text, key := rows[i].cells[place], r.layout.keys[r.layout.read[place]]
		if hashed.MatchString(text) || r.own && key == string(CustomerField) { // Checking refuses a wrong one.
			return text, false
		}
		isContact := namesContact.MatchString(key) && !r.layout.chosen[CustomerField]
		isHidden := strings.Contains(text, "*") || noAmount.MatchString(text)
		if !isContact && !isHidden && sales.CheckCustomer("customer", text) == nil {
			return text, false
		}
		anonymous = true
	}
	return "", anonymous
}

// setTime sets the time of a report. Only in the API's own columns does a missing one mean now.
func (r *reader) setTime(report *sales.Report, text string) *Skip {
	switch {
	case text != "":
		return r.dates.read(text, report)
	case !r.options.Day.IsZero():
		report.At, report.Latest = r.options.Day, r.options.Now
	case !r.own:
		column := cmp.Or(r.layout.name(DateField), "at")
		return &Skip{Reason: NoDate, Err: link.Refuse(column, "", "is missing", "choose a day for orders without one")}
	}
	return nil
}
