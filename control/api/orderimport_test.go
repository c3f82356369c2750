package api_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// table sends a table of orders, in which DAY stands for a day whose commissions can be paid.
func (n *node) table(query, rows string) *answer {
	day := time.Now().AddDate(0, 0, -20).UTC().Format(time.DateOnly)
	file := "订单号,下单时间,客户编号,实付金额,退款金额,订单状态,推荐人\n" + strings.ReplaceAll(rows, "DAY", day)
	return n.do("POST", "/v1/conversions/file"+query, file, "Content-Type", "text/csv")
}

func (n *node) undoImport(id int) *answer {
	return n.do("POST", fmt.Sprintf("/v1/conversions/imports/%d/undo", id), "")
}

// sold checks the orders of the last 60 days, and how many customers there are.
func (n *node) sold(orders int, value any, customers int) {
	n.do("GET", "/v1/results?days=60", "").want(200).is(orders, "now", "orders").is(value, "now", "values", 0, "amount")
	n.do("GET", "/v1/customers?limit=100", "").want(200).is(nil, "customers", customers)
	if customers > 0 {
		n.do("GET", "/v1/customers/tiers", "").want(200).is(customers, "customers")
	}
}

func TestOrderPreview(t *testing.T) {
	t.Parallel()
	n := open(t)
	const rows = "1,DAY,V1,100,,交易完成,\n2,DAY,V2,50,20,交易完成,nobody\n3,DAY,V3,9,,待付款,\n4,DAY,V4,7,,待核销,\n合计,,,166,,,\n"
	preview := n.table("?dry_run=true", rows).want(200).is(true, "dry_run").is(nil, "import")
	preview.is(2, "orders").is(130, "sums", 0, "amount").is("CNY", "sums", 0, "currency")
	preview.is(3, "left_out").is(1, "wrong")
	preview.is("unpaid", "skipped", 0, "reason").is(5, "skipped", 1, "rows", 0).is("total", "skipped", 2, "reason")
	preview.is("待核销", "unknown_states", 0, "text").is("nobody", "unknown_partners", 0, "text")
	preview.is(time.Now().AddDate(0, 0, -20).UTC().Format(time.DateOnly), "first_day")
	preview.is("partner", "columns", 6, "field")
	n.sold(0, nil, 0)
	n.do("GET", "/v1/conversions/imports", "").want(200).is("[]", "imports")

	n.table("?column=value=20", rows).problem(422, "no column")
	n.table("?state=x", rows).problem(422, "=paid")
	n.table("?file=a.csv&state=待核销=paid&column=refunded=", rows).want(200).is(157, "sums", 0, "amount").is(1, "import")
	n.sold(3, 157, 3)
	n.table("?dry_run=true", "1,DAY,V1,99,,交易完成,\n").want(200).is(0, "new").is(1, "differing")
	listed := n.do("GET", "/v1/conversions/imports", "").want(200)
	listed.is("a.csv", "imports", 0, "file").is("imported", "imports", 0, "status")
	listed.is(157, "imports", 0, "sums", 0, "amount")
}

func TestImportSaysWhatChanges(t *testing.T) {
	t.Parallel()
	n := open(t)
	const first = "1,DAY,V1,300,,交易完成,\n2,DAY,V2,30,,交易完成,\n3,DAY,V3,5,,交易完成,\n"
	n.table("", first).want(200).is(nil, "deducted", 0)
	const later = "1,DAY,V1,300,250,交易完成,\n2,DAY,V2,30,,待付款,\n3,DAY,V3,5,,交易关闭,\n4,DAY,V4,9,,待付款,\n"
	n.table("", later).want(200).is(1, "still_counted").is(255, "deducted", 0, "amount").is(0, "corrected")
	n.sold(2, 80, 2)
	n.table("", later).want(200).is(nil, "deducted", 0)
	n.undoImport(3).want(200).is(0, "restored")
	n.undoImport(2).want(200).is(2, "restored")
}

// An order that was closed with a refund is among the refunds, whether it was imported before that or not.
func TestClosedOrdersAreRefunds(t *testing.T) {
	t.Parallel()
	const closed = "1,DAY,V1,100,100,交易关闭,\n2,DAY,V2,0,30,交易关闭,\n3,DAY,V3,7,,交易关闭,\n"
	for _, earlier := range []string{"4,DAY,V4,5,,交易完成,\n", "1,DAY,V1,100,,交易完成,\n2,DAY,V2,30,,交易完成,\n"} {
		n := open(t)
		n.table("", earlier).want(200)
		for range 2 {
			n.table("", closed).want(200).is(0, "orders").is(3, "skipped", 0, "count")
			n.do("GET", "/v1/results?days=60", "").want(200).
				is(2, "refunds", "full").is(130, "refunds", "values", 0, "amount")
		}
	}
}

// Preview, import, campaign and report all say that orders without a click id reach no campaign.
func TestOrdersWithoutClickAreNamed(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/links", `{"slug":"tea","url":"https://example.org/"}`).want(201)
	n.do("PUT", "/v1/campaigns/tea", `{"links":["go.example.com/tea"]}`).want(200)
	const results = "/v1/results?saved=tea&days=60"
	n.do("GET", results, "").want(200).is(nil, "uncredited")
	for _, query := range []string{"?dry_run=true", ""} {
		n.table(query, "1,DAY,V1,100,,交易完成,\n2,DAY,V2,20,,交易完成,\n").want(200).is(2, "without_click")
	}
	answer := n.do("GET", results, "").want(200).is(0, "now", "orders").is(true, "uncredited")
	if said := strings.Count(string(answer.body), "have no click id"); said != 2 {
		t.Errorf("it is said %d times, want once in the notes and once in the report", said)
	}
	n.do("GET", "/v1/results?days=21", "").want(200).is(nil, "uncredited").is(120, "days", 0, "values", 0, "amount")
}

func TestTiersNameOtherCurrencies(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.table("?currency=USD", "1,DAY,V1,30,,交易完成,\n2,DAY,V2,30,,交易完成,\n").want(200)
	n.do("GET", "/v1/customers/tiers", "").want(200).is(nil, "other_currencies", 0)
	n.table("?currency=EUR", "3,DAY,V3,50,,交易完成,\n").want(200)
	n.do("GET", "/v1/customers/tiers", "").want(200).is("USD", "currency").is("EUR", "other_currencies", 0)
}

// The same file twice, and next month's, which overlaps it, are undone one after the other.
func TestUndoOrderImports(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/conversions", `{"order":"0","value":1000,"currency":"CNY","customer":"V0"}`).want(201)
	const first = "1,DAY,V1,100,,交易完成,\n2,DAY,V2,20,,交易完成,\n3,DAY,V3,3,,交易完成,\n"
	n.table("", first).want(200).is(3, "new")
	n.table("", first).want(200).is(0, "new")
	n.sold(4, 1123, 4)
	n.table("", "0,DAY,V0,1000,400,交易完成,\n1,DAY,V1,0,,交易关闭,\n4,DAY,V4,7,,交易完成,\n").want(200).is(1, "taken_back")
	n.sold(4, 630, 4)

	n.undoImport(1).problem(409, "import 3 is newer")
	n.undoImport(9).problem(404, "30 days")
	n.undoImport(3).want(200).is("undone", "status").is(1, "removed").is(2, "restored")
	n.undoImport(3).want(200).is(1, "removed")
	n.sold(4, 1123, 4)

	n.do("POST", "/v1/conversions", `{"order":"2","value":20,"currency":"CNY"}`).want(200)
	n.do("POST", "/v1/customers/forget", `{"customers":["V1"]}`).want(204)
	n.undoImport(2).want(200).is(0, "restored").is(1, "kept")
	n.sold(4, 1123, 3)
	n.undoImport(1).want(200).is(2, "removed").is(1, "kept")
	n.sold(2, 1020, 2)
}

// An import that takes several entries to store and to undo leaves nothing.
func TestUndoLargeImport(t *testing.T) {
	t.Parallel()
	n := open(t)
	var rows strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&rows, "%d,DAY,V%d,2,,交易完成,\n", i, i%1500)
	}
	n.table("", rows.String()).want(200).is(10_000, "sums", 0, "amount")
	n.undoImport(1).want(200).is(5000, "removed")
	n.sold(0, nil, 0)
}

func TestImportsOfOthers(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/other.example", `{}`).want(200)
	n.table("", "1,DAY,V1,100,,交易完成,\n").want(200)
	other := n.as(n.tokenWith(`{"name":"other","scopes":["sales:write"],"domains":["other.example"]}`))
	other.table("?domain=other.example", "1,DAY,V1,5,,交易完成,\n").want(200).is(2, "import")
	other.do("GET", "/v1/conversions/imports", "").want(200).is(2, "imports", 0, "id").is(nil, "imports", 1)
	other.undoImport(1).problem(404, "no such import")
	n.undoImport(1).want(200).is(1, "removed")
	other.undoImport(2).want(200).is(1, "removed")
}

// What a partner was paid stays on the statement, and is never paid twice.
func TestUndoAfterPayment(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/partners/li", `{"title":"李姐"}`).want(200)
	month := time.Now().AddDate(0, 0, -20).UTC().Format("2006-01")
	due := func(amount any) {
		t.Helper()
		n.do("GET", "/v1/partners/li/statement", "").want(200).is(amount, "due", 0, "amount")
	}
	pay := func() { n.do("POST", "/v1/partners/li/payments", `{}`).want(200) }

	n.table("", "1,DAY,V1,1000,,交易完成,李姐\n").want(200).is(1, "with_partner")
	due(100)
	n.undoImport(1).want(200)
	due(nil)

	n.table("", "1,DAY,V1,1000,,交易完成,李姐\n").want(200)
	pay()
	n.undoImport(2).want(200)
	due(-100)
	n.do("GET", "/v1/partners/li/statement?month="+month, "").want(200).is(100, "paid", 0, "amount")
	n.table("", "1,DAY,V1,1200,,交易完成,li\n").want(200)
	due(20)
	pay()

	// A refund that has been deducted is given back.
	n.table("", "1,DAY,V1,1200,300,交易完成,li\n2,DAY,V2,500,,交易完成,li\n").want(200)
	due(20)
	pay()
	n.undoImport(4).want(200)
	due(-20)
}

func TestCommissionDigits(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/partners/li", `{"share":7}`).want(200)
	day := time.Now().AddDate(0, 0, -20).UTC().Format(time.DateOnly)
	file := "order,value,currency,partner\n1,1999,JPY,li\n2,12.3450,KWD,li\n"
	n.do("POST", "/v1/conversions/file?day="+day, file, "Content-Type", "text/csv").want(200).is(2, "with_partner")
	n.do("GET", "/v1/partners/li/statement", "").want(200).is(140, "due", 0, "amount").is(0.864, "due", 1, "amount")
}
