package customers

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/customers/orderfile"
	"suodi/control/feature/customers/orders"
)

const (
	// maxRowProblems is how many wrong rows of a file are reported.
	maxRowProblems = 100
	// maxSkippedRows is how many rows are named for each reason.
	maxSkippedRows = 20
	// maxUnknownTexts is how many unknown states and partners are named.
	maxUnknownTexts = 50
)

type conversionProblem struct {
	Row    int    `json:"row" doc:"Line of the file, from 1."`
	Detail string `json:"detail"`
}

type orderColumn struct {
	Name  string `json:"name"`
	Field string `json:"field,omitempty" enum:"order,customer,value,refunded,currency,state,refund_state,disputed,dispute_state,cancelled_at,at,partner,item,click,name,domain" doc:"Absent: the column is not read."`
}

type skippedOrders struct {
	Reason string `json:"reason" enum:"total,heading,unpaid,cancelled,refunded,unknown_state,unclear_refund,no_number,no_date,bad_date,ambiguous_date,bad_amount,ambiguous_amount,bad_currency,contradiction,invalid"`
	Count  int    `json:"count" doc:"Number of orders, or of rows that belong to none."`
	Rows   []int  `json:"rows" doc:"Lines of the first 20."`
	Detail string `json:"detail,omitempty" doc:"What is wrong with the first; absent: it is not a mistake."`
}

type unknownText struct {
	Text   string `json:"text"`
	Orders int    `json:"orders"`
}

type importConversionsOutput struct {
	Body struct {
		DryRun bool   `json:"dry_run" doc:"Whether nothing was stored."`
		Import uint64 `json:"import,omitempty" doc:"Id of the import, with which it can be undone. Absent if nothing was stored, and before cluster version 8."`

		Orders   int              `json:"orders" doc:"Number of the table's orders that count."`
		Sums     []campaign.Value `json:"sums" doc:"Their value after refunds, by currency."`
		FirstDay string           `json:"first_day,omitempty" doc:"Day of the earliest of them."`
		LastDay  string           `json:"last_day,omitempty" doc:"Day of the latest of them."`
		LeftOut  int              `json:"left_out" doc:"Number of orders that do not count, and of rows that belong to none."`
		Skipped  []skippedOrders  `json:"skipped" doc:"Why they are left out."`

		New         int `json:"new" doc:"How many of the orders that count had not been reported before."`
		Differing   int `json:"differing" doc:"How many had been reported with another amount or a larger refund, which stays."`
		TakenBack   int `json:"taken_back" doc:"Number of orders that counted until now, and that the table cancels or refunds in full."`
		Undated     int `json:"undated" doc:"How many orders have no time, and so get that of the import."`
		Anonymous   int `json:"anonymous" doc:"How many orders count without their customer, whose cell is not an id."`
		WithPartner int `json:"with_partner" doc:"How many orders the table credits to a partner."`

		WithoutClick int `json:"without_click" doc:"How many of the orders that count have no click id. They count for a link or a campaign only if their customer last came through it."`

		Deducted     []campaign.Value `json:"deducted" doc:"What the table's refunds and cancellations newly take from orders that had been reported before, by currency."`
		Corrected    int              `json:"corrected" doc:"Number of orders that a browser had reported with another amount, which the table's replaces."`
		StillCounted int              `json:"still_counted" doc:"Number of orders that are left out as unpaid, but had been reported before and go on counting."`

		Columns         []orderColumn `json:"columns" doc:"All columns of the table, with what they were read as."`
		UnknownStates   []unknownText `json:"unknown_states" doc:"The 50 most frequent states whose orders are left out until the parameter state says what they mean."`
		UnknownPartners []unknownText `json:"unknown_partners" doc:"The 50 most frequent names that belong to no active partner, or to several. Their orders count without a commission."`
		Rows            string        `json:"rows" enum:"orders,items" doc:"Whether the amount in a row was taken for that of the order, or of an item."`
		Joined          int           `json:"joined" doc:"Number of rows that continue an order from an earlier row."`
		OtherSheets     int           `json:"other_sheets" doc:"Number of sheets in the workbook that were not read."`
		TotalLabel      string        `json:"total_label" doc:"Regular expression, regardless of case, for cells that call their row a total. A client that empties the columns that are not read writes total in place of such a cell."`

		Accepted int                 `json:"accepted" doc:"Number of valid rows, including those that had been reported before."`
		Known    int                 `json:"known" doc:"How many of the valid rows had been reported before."`
		Wrong    int                 `json:"wrong" doc:"Number of invalid rows, which are skipped."`
		Problems []conversionProblem `json:"problems" doc:"What is wrong with the first 100 invalid rows."`
		Amounts  string              `json:"amounts,omitempty" doc:"How amounts were read; for example, 1.234,50 was read as 1234.5. The decimal separator is detected from all amounts in the column."`
	}
}

func showPlan(ctx context.Context, table *orderfile.Table, plan *orders.Plan) *importConversionsOutput {
	out := &importConversionsOutput{}
	body := &out.Body
	body.Orders, body.Sums = plan.Orders, campaign.ValuesOf(plan.Sums)
	body.FirstDay, body.LastDay = plan.FirstDay, plan.LastDay
	body.New, body.Differing, body.TakenBack = plan.Orders-plan.Known, plan.Differing, plan.TakenBack
	body.Deducted, body.Corrected, body.StillCounted = campaign.ValuesOf(
		plan.Deducted,
	), plan.Corrected, plan.StillCounted
	body.Undated, body.Anonymous, body.WithPartner = plan.Undated, plan.Anonymous, plan.WithPartner
	body.WithoutClick = plan.WithoutClick
	body.UnknownPartners = mostFrequent(plan.UnknownPartners)
	body.Accepted, body.Known = plan.ValidRows, plan.KnownRows
	body.Rows, body.Joined, body.Amounts = string(table.Amounts), table.Joined, table.AmountExample
	body.OtherSheets, body.TotalLabel = table.OtherSheets, orderfile.TotalLabel
	for _, column := range table.Columns {
		body.Columns = append(body.Columns, orderColumn{Name: column.Name, Field: string(column.Field)})
	}
	out.showSkipped(ctx, plan.Skipped)
	return out
}

func (out *importConversionsOutput) showSkipped(ctx context.Context, all []orderfile.Skip) {
	body := &out.Body
	body.LeftOut, body.Skipped, body.Problems = len(all), []skippedOrders{}, []conversionProblem{}
	states := map[string]int{}
	for _, skip := range all {
		i := slices.IndexFunc(body.Skipped, func(s skippedOrders) bool { return s.Reason == string(skip.Reason) })
		if i < 0 {
			i = len(body.Skipped)
			body.Skipped = append(body.Skipped, skippedOrders{Reason: string(skip.Reason), Detail: detailOf(ctx, skip)})
		}
		same := &body.Skipped[i]
		same.Count++
		if len(same.Rows) < maxSkippedRows {
			same.Rows = append(same.Rows, skip.Line)
		}
		if skip.Reason == orderfile.UnknownState {
			states[skip.State]++
		}
		if skip.Err == nil {
			continue
		}
		body.Wrong++
		if len(body.Problems) < maxRowProblems {
			body.Problems = append(body.Problems, conversionProblem{skip.Line, detailOf(ctx, skip)})
		}
	}
	body.UnknownStates = mostFrequent(states)
}

func detailOf(ctx context.Context, skip orderfile.Skip) string {
	if skip.Err == nil {
		return ""
	}
	return endpoint.RefusalToReader(ctx, skip.Err)
}

func mostFrequent(counts map[string]int) []unknownText {
	all := []unknownText{}
	for text, count := range counts {
		all = append(all, unknownText{Text: text, Orders: count})
	}
	slices.SortFunc(all, func(a, b unknownText) int {
		return cmp.Or(cmp.Compare(b.Orders, a.Orders), strings.Compare(a.Text, b.Text))
	})
	return all[:min(len(all), maxUnknownTexts)]
}
