package orders

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"suodi/control/cli/output"
	"suodi/control/client"
	"suodi/control/protocol/sales"
)

// reasons say why orders are left out, and which flag answers what the table leaves open.
var reasons = map[string]string{
	"total":            "a total",
	"heading":          "the header again",
	"unpaid":           "not paid",
	"cancelled":        "cancelled",
	"refunded":         "refunded",
	"unknown_state":    "unknown state (--state)",
	"unclear_refund":   "partly refunded, without an amount",
	"no_number":        "no order number (--column, --rows)",
	"no_date":          "no date (--day)",
	"bad_date":         "unreadable date",
	"ambiguous_date":   "day or month first? (--dates)",
	"bad_amount":       "unreadable amount",
	"ambiguous_amount": "thousands or decimals? (--decimal)",
	"bad_currency":     "unclear currency (--currency)",
	"contradiction":    "rows of one order disagree (--rows)",
}

func sumsOf(values []client.Value) string {
	var all []string
	for _, value := range values {
		all = append(all, sales.FormatMoney(value.Amount, value.Currency))
	}
	return strings.Join(all, " + ")
}

func period(first, last string) string {
	if first == last {
		return first
	}
	return first + " to " + last
}

// describe says what an import did, or would do.
func describe(r *client.ImportConversionsResult) string {
	figures := []string{output.Count(r.Orders, "order"), sumsOf(r.Sums), period(r.FirstDay, r.LastDay)}
	headline := strings.Join(slices.DeleteFunc(figures, func(text string) bool { return text == "" }), ", ")
	if r.LeftOut > 0 {
		headline += "; " + output.Grouped(r.LeftOut) + " left out:"
	}
	lines := slices.Concat([]string{headline}, describeSkipped(r), describeColumns(r), remarks(r))
	switch {
	case r.DryRun:
		lines = append(lines, "Nothing was stored: this was a dry run.")
	case r.Import != 0:
		lines = append(lines, fmt.Sprintf("Imported. To undo it within 30 days: suodi order undo %d", r.Import))
	}
	var text strings.Builder
	for _, line := range lines {
		text.WriteString(output.Printable(line) + "\n")
	}
	return text.String()
}

func describeSkipped(r *client.ImportConversionsResult) (lines []string) {
	const named = 5
	for _, skipped := range r.Skipped {
		var rows []string
		for _, row := range skipped.Rows[:min(len(skipped.Rows), named)] {
			rows = append(rows, strconv.Itoa(row))
		}
		if skipped.Count > named {
			rows = append(rows, "…")
		}
		reason := cmp.Or(reasons[skipped.Reason], skipped.Reason)
		count := output.Grouped(skipped.Count)
		lines = append(lines, fmt.Sprintf("%8s  %s: line %s", count, reason, strings.Join(rows, ", ")))
		if skipped.Detail != "" {
			lines = append(lines, "          "+skipped.Detail)
		}
	}
	return lines
}

func describeColumns(r *client.ImportConversionsResult) []string {
	var read, ignored []string
	for _, column := range r.Columns {
		switch {
		case column.Field != "":
			read = append(read, column.Field+"="+column.Name)
		case column.Name != "":
			ignored = append(ignored, column.Name)
		}
	}
	lines := []string{"Read: " + output.OrDash(strings.Join(read, ", "))}
	if len(ignored) > 0 {
		lines = append(lines, "Not read, and not sent: "+strings.Join(ignored, ", "))
	}
	return lines
}

func remarks(r *client.ImportConversionsResult) (lines []string) {
	remark := func(count int, noun, text string) {
		if count > 0 {
			lines = append(lines, output.Count(count, noun)+": "+text+".")
		}
	}
	if r.Rows == "items" {
		remark(r.Joined, "row", "further items of an order, added up (--rows)")
	} else {
		remark(r.Joined, "row", "the same order again, whose amount counts once (--rows)")
	}
	remark(r.Orders-r.New, "order", "reported before, and counted once")
	remark(r.Differing, "order", "stored with another amount, which stays unless its import is undone")
	remark(r.TakenBack, "stored order", "now cancelled or refunded")
	remark(r.Corrected, "order", "reported by a browser with another amount, which the table's replaces")
	remark(r.StillCounted, "order", "not paid, but reported before and still counted (to deduct: --state STATE=cancelled)")
	if len(r.Deducted) > 0 {
		lines = append(lines, "Newly deducted from stored orders: "+sumsOf(r.Deducted)+".")
	}
	remark(r.Undated, "order", "no date, so that of the import is used (--day)")
	remark(r.Anonymous, "order", "counted without a customer, whose number is hidden or no id")
	remark(r.WithoutClick, "order", "no click id, so in a campaign only if the customer last came through its links")
	remark(r.WithPartner, "order", "credited to a partner")
	for _, state := range r.UnknownStates {
		remark(state.Orders, "order", "to count them, pass --state "+output.ShellQuote(state.Text+"=paid"))
	}
	for _, partner := range r.UnknownPartners {
		remark(partner.Orders, "order", fmt.Sprintf("no commission, as %q is not one active partner", partner.Text))
	}
	if !slices.ContainsFunc(r.Columns, func(c client.OrderColumn) bool { return c.Field == "value" }) {
		lines = append(lines, "No column has the amounts, so the orders have no value (--column value=NAME).")
	}
	if slices.ContainsFunc(r.Sums, func(v client.Value) bool { return v.Currency == "" }) {
		lines = append(lines, "Some amounts have no currency (--currency).")
	}
	return lines
}
