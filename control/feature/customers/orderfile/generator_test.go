package orderfile_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

// This file writes a list of orders as shops and spreadsheets would. Amounts are in a currency's smallest unit.

type fate int

const (
	paid fate = iota
	partlyRefunded
	refunded
	unpaid
	cancelled
	fates
)

type purchase struct {
	number string
	at     time.Time
	items  []int64
	fate   fate
	refund int64 // of the first item, if partly refunded
}

func (p purchase) total() (sum int64) {
	for _, item := range p.items {
		sum += item
	}
	return sum
}

// revenue is what the shop keeps of it.
func (p purchase) revenue() int64 {
	if p.fate > partlyRefunded {
		return 0
	}
	return p.total() - p.refund
}

func purchases() (all []purchase) {
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 40 {
		p := purchase{number: strconv.Itoa(7001 + i), at: time.Date(2026, 11, 1+i%28, 9+i%12, i, 0, 0, time.UTC)}
		for range 1 + random.IntN(3) {
			p.items = append(p.items, 100+random.Int64N(pick[int64](random, 900, 9_000, 2_000_000)))
		}
		if i%3 == 0 {
			p.fate = fate(i/3) % fates
		}
		if p.fate == partlyRefunded {
			p.refund = p.items[0] / 2
		}
		all = append(all, p)
	}
	return all
}

func pick[T any](random *rand.Rand, options ...T) T { return options[random.IntN(len(options))] }

// rowStyle says how an order with several items is written.
type rowStyle int

const (
	oneRow       rowStyle = iota
	repeatedRows          // each has the order's amount
	firstRowOnly          // the others have only the number and the item
	itemRows              // each has its own amount
	mergedRows            // as itemRows, but the other cells are merged
)

// shopLayout is a header, and for each column which cell of shopRow it has.
type shopLayout struct {
	name, header, cells string
	styles              []rowStyle
	states              [fates]string
	refundStates        [fates]string
}

var (
	chineseStates = [fates]string{"交易完成", "交易完成", "交易完成", "待付款", "交易关闭"}
	afterSales    = [fates]string{"无售后", "部分退款成功", "退款成功", "", ""}
	shopLayouts   = []shopLayout{
		{
			name:   "Shopify",
			header: "Name,Email,Financial Status,Fulfillment Status,Currency,Subtotal,Total,Created at,Lineitem name,Billing Name,Refunded Amount",
			cells:  "#number,mail,state,other,currency,decoy,value,at,item,other,refund",
			styles: []rowStyle{firstRowOnly},
			states: [fates]string{"paid", "partially_refunded", "refunded", "pending", "voided"},
		},
		{
			name:   "WooCommerce",
			header: "Order Number,Order Status,Order Date,State Code (Billing),Order Shipping Amount,Order Refund Amount,Order Total Amount,Currency,Item Name",
			cells:  "number,state,at,other,decoy,refund,value,currency,item",
			styles: []rowStyle{oneRow, repeatedRows},
			states: [fates]string{"Completed", "wc-processing", "Refunded", "On hold", "Cancelled"},
		},
		{
			name:   "Stripe",
			header: "id,Created date (UTC),Amount,Amount Refunded,Currency,Converted Amount,Fee,Status,Customer Email",
			cells:  "number,at,value,refund,currency,decoy,decoy,state,mail",
			styles: []rowStyle{oneRow},
			states: [fates]string{"Paid", "Partially refunded", "Refunded", "Failed", "canceled"},
		},
		{
			name:   "Youzan",
			header: "订单号,订单状态,订单创建时间,商品金额合计,订单实付金额,币种,商品名称,收货人,订单退款状态,订单已退款金额",
			cells:  "number,state,at,decoy,value,currency,item,other,refundState,refund",
			styles: []rowStyle{oneRow, repeatedRows},
			states: chineseStates, refundStates: afterSales,
		},
		{
			name:   "Taobao",
			header: "子订单编号,主订单编号,标题,买家应付货款,买家实际支付金额,币种,订单状态,退款金额,订单创建时间",
			cells:  "line,=number,other,decoy,value,currency,state,refund,at",
			styles: []rowStyle{itemRows},
			states: [fates]string{"卖家已发货，等待买家确认", "交易成功", "退款成功", "等待买家付款", "交易关闭"},
		},
		{
			name:   "a till",
			header: "序号,单号,下单时间,商品名称,实付金额,货币,订单状态,售后状态,退款金额",
			cells:  "line,number,at,item,value,currency,state,refundState,refund",
			styles: []rowStyle{oneRow, repeatedRows, firstRowOnly, itemRows, mergedRows},
			states: chineseStates, refundStates: afterSales,
		},
		{
			name:   "a German shop",
			header: "Bestellnummer,Datum,Artikel,Betrag,Währung,Erstattung,Status",
			cells:  "number,at,item,value,currency,refund,state",
			styles: []rowStyle{oneRow, repeatedRows, itemRows, mergedRows},
			states: [fates]string{"bezahlt", "teilweise erstattet", "erstattet", "ausstehend", "storniert"},
		},
	}
)

type denomination struct {
	code, sign string
	digits     int
}

// spelling is one way to write the list.
type spelling struct {
	layout             shopLayout
	style              rowStyle
	money              denomination
	decimal, thousands string
	amountFormat       string // with the number and the sign
	dateLayout         string
	title, total       string
	separator          rune
	lineEnd, encoding  string
}

func randomSpelling(random *rand.Rand) spelling {
	marks := pick(random, [2]string{".", ""}, [2]string{".", ","}, [2]string{",", "."},
		[2]string{",", "\u00a0"}, [2]string{".", "'"})
	layout := pick(random, shopLayouts...)
	return spelling{
		layout: layout,
		style:  pick(random, layout.styles...),
		money: pick(random, denomination{"EUR", "€", 2}, denomination{"CNY", "¥", 2}, denomination{"USD", "$", 2},
			denomination{"JPY", "¥", 0}, denomination{"CLP", "$", 0},
			denomination{"KWD", "KD", 3}, denomination{"DKK", "kr.", 2}),
		decimal: marks[0], thousands: marks[1],
		amountFormat: pick(random, "%[1]s", "%[1]s", "%[2]s%[1]s", "%[1]s %[2]s"),
		dateLayout: pick(random, time.DateTime, time.RFC3339, time.DateOnly, "2006/1/2 15:04",
			"02.01.2006 15:04", "1/2/2006 3:04 PM",
			"02/01/2006", "Jan 2, 2006", "2006年1月2日 15:04", "2006-01-02 15:04:05 -0700"),
		title:     pick(random, "", "", "Orders, November 2026", "订单明细"),
		total:     pick(random, "none", "none", "合计", "Total", "Summe:", ""),
		separator: pick(random, ',', ';', '\t'),
		lineEnd:   pick(random, "\n", "\r\n", "\r"),
		encoding:  pick(random, "UTF-8", "UTF-8 with a mark", "UTF-16", "GB18030", "workbook"),
	}
}

func (s spelling) amount(units int64) string {
	digits := fmt.Sprintf("%0*d", s.money.digits+1, units)
	whole, fraction := digits[:len(digits)-s.money.digits], digits[len(digits)-s.money.digits:]
	for i := len(whole) - 3; i > 0; i -= 3 {
		whole = whole[:i] + s.thousands + whole[i:]
	}
	if fraction != "" {
		whole += s.decimal + fraction
	}
	return fmt.Sprintf(s.amountFormat, whole, s.money.sign)
}

// shopRow returns the cells for one of an order's items.
func (s spelling) shopRow(p purchase, item int) map[string]string {
	value, refund := p.total(), p.refund
	if s.style >= itemRows {
		value = p.items[item]
		if item > 0 {
			refund = 0
		}
	}
	if p.fate == refunded {
		refund = value
	}
	cells := map[string]string{
		"number": p.number, "#number": "#" + p.number, "=number": `="` + p.number + `"`, "line": strconv.Itoa(item + 1),
		"at": p.at.Format(s.dateLayout), "mail": "buyer@example.com", "other": "some, \"text\"", "item": "Tea",
		"value": s.amount(value), "refund": s.amount(refund), "decoy": s.amount(777), "currency": s.money.code,
		"state": s.layout.states[p.fate], "refundState": s.layout.refundStates[p.fate],
	}
	var blank []string
	switch {
	case item > 0 && s.style == firstRowOnly:
		blank = []string{"value", "refund", "currency", "state", "refundState"}
	case item > 0 && s.style == mergedRows:
		blank = []string{"number", "at", "currency", "state", "refundState"}
	}
	for _, name := range blank {
		delete(cells, name)
	}
	return cells
}

func (s spelling) rows(all []purchase) [][]string {
	var rows [][]string
	add := func(cells map[string]string) {
		var row []string
		for name := range strings.SplitSeq(s.layout.cells, ",") {
			row = append(row, cells[name])
		}
		rows = append(rows, row)
	}
	if s.title != "" {
		rows = append(rows, []string{s.title}, nil)
	}
	rows = append(rows, strings.Split(s.layout.header, ","))
	sum := int64(0)
	for _, p := range all {
		sum += p.total()
		for item := range p.items {
			if item == 0 || s.style != oneRow {
				add(s.shopRow(p, item))
			}
		}
	}
	if s.total != "none" {
		add(map[string]string{"value": s.amount(sum)})
		rows[len(rows)-1][0] = s.total
	}
	return rows
}

func (s spelling) file(t *testing.T, rows [][]string) []byte {
	t.Helper()
	if s.encoding == "workbook" {
		return workbookOf(t, rows)
	}
	var text bytes.Buffer
	writer := csv.NewWriter(&text)
	writer.Comma = s.separator
	err := writer.WriteAll(rows)
	file := bytes.ReplaceAll(text.Bytes(), []byte("\n"), []byte(s.lineEnd))
	switch s.encoding {
	case "UTF-8 with a mark":
		file = slices.Concat([]byte("\ufeff"), file)
	case "UTF-16":
		file, err = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(file)
	case "GB18030":
		if strings.Contains(s.layout.header, "单") { // Only Chinese shops write it.
			file, err = simplifiedchinese.GB18030.NewEncoder().Bytes(file)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// workbookOf returns a workbook with the rows in the first of two sheets.
func workbookOf(t *testing.T, rows [][]string) []byte {
	t.Helper()
	book := excelize.NewFile()
	for i, row := range rows {
		if err := book.SetSheetRow("Sheet1", "A"+strconv.Itoa(i+1), &row); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := book.NewSheet("Notes"); err != nil {
		t.Fatal(err)
	}
	file, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}
