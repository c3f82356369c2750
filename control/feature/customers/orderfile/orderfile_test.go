package orderfile_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"suodi/control/feature/customers/orderfile"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/lib/datetime"
)

// summary returns a table's orders as number, value less refunds and currency, and then why the rest is left out.
func summary(table *orderfile.Table) string {
	var parts []string
	for _, order := range table.Orders {
		report := order.Report
		text := strings.TrimSpace(fmt.Sprint(report.Order, " ", report.Value-report.Refunded, " ", report.Currency))
		if order.Cancelled {
			text = report.Order + " cancelled"
		}
		parts = append(parts, text)
	}
	for _, skip := range table.Skipped {
		parts = append(parts, fmt.Sprint(skip.Line, ":", skip.Reason))
	}
	return strings.Join(parts, ", ")
}

func TestTables(t *testing.T) {
	t.Parallel()
	const day = "2026-12-01"
	for name, c := range map[string]struct{ file, want string }{
		"commas":            {"Order, Value,note\na,29.90,x\n\nb\n", "a 29.9, b 0"},
		"semicolons":        {"order;value\na;1.234,50\n", "a 1234.5"},
		"a told separator":  {"sep=;\norder;value\na;29,90\n", "a 29.9"},
		"CR":                {"order,value\ra,1\rb,2\r", "a 1, b 2"},
		"no order number":   {"order,value\n,1\nb,2\n", "b 2, 2:no_number"},
		"not an amount":     {"order,value\na,much\nb,1.2.3\nc,3 cups\n", "2:bad_amount, 3:bad_amount, 4:bad_amount"},
		"unquoted comma":    {"order,value\na,1,234.50\n", "2:invalid"},
		"a cut file":        {"order,value,currency\na,1,EUR\nb,2", "a 1 EUR, 3:invalid"},
		"thousands":         {"order,value\na,\"1,234\"\nb,\"1,23,456.00\"\n", "a 1234, b 123456"},
		"a stray mark":      {"order,value\na,1.50\nb,2.50\nc,\"12,50\"\n", "a 1.5, b 2.5, 4:bad_amount"},
		"either mark":       {"order,value,currency\na,1.234,EUR\n", "2:ambiguous_amount"},
		"no decimals":       {"order,value,currency\na,19.990,CLP\n", "a 19990 CLP"},
		"three decimals":    {"order,value,currency\na,12.750,KWD\n", "a 12.75 KWD"},
		"words for money":   {"order,value,currency\na,Rs. 1500,INR\nb,249.50 kr.,DKK\nc,5,VES\n", "a 1500 INR, b 249.5 DKK, c 5 VES"},
		"signs":             {"order,value\na,€5\nb,US$6\n", "a 5 EUR, b 6 USD"},
		"two vague signs":   {"order,value\na,$5\nb,¥6\n", "2:bad_currency, 3:bad_currency"},
		"another sign":      {"order,value,currency\na,€5,USD\n", "2:bad_currency"},
		"a unit in a name":  {"Order,Total (EUR),Date\na,5," + day + "\n", "a 5 EUR"},
		"¥ in UTF-8":        {"order,value,currency\na,¥128.00,CNY\n", "a 128 CNY"},
		"¥ in Windows-1252": {"order,value,currency\na,\xa5128.00,CNY\n", "a 128 CNY"},
		"￥ in GBK":          {"order,value,currency\na,\xa3\xa4128.00,CNY\n", "a 128 CNY"},
		"a refund's row":    {"order,value\na,-30\na,100\nb,-5\n", "a 70, b -5"},
		"a row again":       {"order,value,refunded\na,100,0\na,100,30\n", "a 70"},
		"dates": {
			"order,at\na," + day + " 08:00:00\nb,May\nc,03/11/2026\n", "a 0, 3:bad_date, 4:ambiguous_date",
		},
		"no date":           {"订单号,实付金额\na,5\n", "2:no_date"},
		"an unnamed total":  {"订单号,日期,金额\na," + day + ",5\nb," + day + ",6\n,,11\n", "a 5 CNY, b 6 CNY, 4:total"},
		"a counted total":   {"序号,订单号,日期,金额\n1,a," + day + ",5\n合计,1,,5\n", "a 5 CNY, 3:total"},
		"a buyer named Sum": {"Order no,Buyer,Date,Total\na,Sum," + day + ",5\n", "a 5"},
		"unknown states":    {"order,value,status\na,1,paid\nb,2,Zugestellt?\nc,3,\n", "a 1, 3:unknown_state, 4:unknown_state"},
		"a part refunded":   {"order,value,status\na,10,partially_refunded\n", "2:unclear_refund"},
		"a closed refund":   {"order,value,退款状态\na,10,退款关闭\nb,10,退款成功\nc,10,已完成\n", "a 10, b 0, 4:unknown_state"},
		"a time of cancelling": {
			"order,value,Cancelled at\na,1,0000-00-00 00:00:00\nb,2," + day + "\n", "a 1, b cancelled",
		},
		"disputes": {
			"order,value,refunded,Status,Disputed Amount,Dispute Status\na,70.00,,Paid,70.00,lost\nb,70.00,10.00,Paid,20.00,lost\n" +
				"c,70.00,,Paid,70.00,won\nd,70.00,,Paid,70.00,needs_response\ne,70.00,,Paid,,lost\nf,70.00,,Paid,70.00,odd\n",
			"a 0, b 40, c 70, d 70, e 0, 7:unknown_state",
		},
		"an item refunded": {
			"订单号,日期,商品实付金额,售后状态\na," + day + ",20,退款成功\na," + day + ",5,无售后\n", "a 5 CNY",
		},
		"rows that disagree": {"订单号,日期,订单实付金额\na," + day + ",20\na," + day + ",5\n", "3:contradiction"},
		"one bad item":       {"订单号,日期,商品实付金额\na," + day + ",20\na," + day + ",x\n", "3:bad_amount"},
	} {
		table, err := orderfile.Read(t.Context(), []byte(c.file), orderfile.Options{})
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if got := summary(table); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// In these tables @ stands for a day.
func TestTotalsAndOwnColumns(t *testing.T) {
	t.Parallel()
	const (
		plain     = "Order no,Date,Total\na,@,100\nb,@,50\n"
		withItems = "Order no,Date,Item,Total\na,@,Tea,100\nb,@,Cup,50\n"
	)
	for name, c := range map[string]struct{ file, want string }{
		"a label as the item":    {withItems + ",,合计,150\n", "a 100, b 50, 4:total"},
		"an item called Total":   {withItems + "c,@,Total,5\n", "a 100, b 50, c 5"},
		"an item that adds up":   {withItems + ",,All,150\n", "a 100, b 50, 4:no_number"},
		"a total above a footer": {plain + ",,150\n制表人：张三,,\n", "a 100, b 50, 4:total, 5:bad_amount"},
		"subtotals":              {plain + ",,150\nc,@,7\n,,7\nd,@,1\ne,@,2\n,,3\n,,160\n", "a 100, b 50, c 7, d 1, e 2, 4:total, 6:total, 9:total, 10:total"},
		"a subtotal or an item":  {"Order no,Date,Total\na,@,9\n,,9\nb,@,5\n", "a 9, b 5, 3:no_number"},
		"merged cells":           {plain + ",,20\nc,@,7\n,,8\n", "a 100, b 50, c 7, 4:no_number, 6:no_number"},
		"a subtotal of some":     {plain + "c,@,7\n,,107\nd,@,1\n", "a 100, b 50, c 7, d 1, 5:no_number"},
		"a subtotal with a name": {withItems + ",,Week 1 total,140\nc,@,Tea,7\n", "a 100, b 50, c 7, 4:no_number"},
		"merged items":           {withItems + ",,Pot,20\nc,@,Tea,7\n", "a 100, b 70, c 7"},
		"a subtotal of the paid": {"Order no,Date,Total,Status\na,@,9,paid\nb,@,5,unpaid\nc,@,2,paid\n,,11,\nd,@,1,paid\n", "a 9, c 2, d 1, 5:total, 3:unpaid"},
		"totals by currency": {
			"Order no,Date,Total,Currency\na,@,9,EUR\nb,@,5,USD\nc,@,2,EUR\n,,11,EUR\n,,5,USD\n", "a 9 EUR, b 5 USD, c 2 EUR, 5:total, 6:total",
		},
		"orders again":          {"order,value\n1,100\n1,100\n2,50\n2,60\n", "1 100, 2 50"},
		"dated orders again":    {"order,value,date\n2,50,@\n2,60,@\n", "2 50"},
		"a date overlooked":     {"Order,Value,Purchased on\na,5,@\n", "2:no_date"},
		"an amount overlooked":  {"Order,Price,Date\na,5,@\n", "2:bad_amount"},
		"both overlooked":       {"Order,Price,Purchased on\na,5,@\n", "2:bad_amount"},
		"a program's own extra": {"order,value,shipped\na,5,@\n", "a 5"},
	} {
		file := strings.ReplaceAll(c.file, "@", "2026-12-01")
		table, err := orderfile.Read(t.Context(), []byte(file), orderfile.Options{})
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if got := summary(table); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// Once somebody has said that rows are items, those without a number join the order above, unless they look like sums.
func TestUnnamedItems(t *testing.T) {
	t.Parallel()
	file := strings.ReplaceAll("Order no,Date,Total\na,@,100\nb,@,50\n,,20\nc,@,7\n,,165\nd,@,1\n", "@", "2026-12-01")
	table, err := orderfile.Read(t.Context(), []byte(file), orderfile.Options{Amounts: orderfile.PerItem})
	if err != nil {
		t.Fatal(err)
	}
	if got := summary(table); got != "a 100, b 70, c 7, d 1, 6:no_number" {
		t.Error(got)
	}
}

// The console and the command empty the columns that are not read, so these may have had the dates.
func TestEmptiedColumnsMayHaveHadDates(t *testing.T) {
	t.Parallel()
	options := orderfile.Options{Columns: []orderfile.Choice{{Field: orderfile.NameField}}}
	for file, want := range map[string]string{
		"Order,Value,Purchased on\na,5,\n": "2:no_date", "order,value,name\na,5,\n": "a 5",
	} {
		table, err := orderfile.Read(t.Context(), []byte(file), options)
		if err != nil {
			t.Fatal(err)
		}
		if got := summary(table); got != want {
			t.Errorf("%q: %q, want %q", file, got, want)
		}
	}
}

func TestBuyersNamesAreNotRead(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]string{"Order #,Name,Date,Total\na,Li,2026-12-01,5\n": "", "order,name\na,sign-up\n": "sign-up"} {
		table, err := orderfile.Read(t.Context(), []byte(file), orderfile.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got := table.Orders[0].Report.Name; got != want {
			t.Errorf("%q: %q, want %q", file, got, want)
		}
	}
}

func TestAnswers(t *testing.T) {
	t.Parallel()
	file := "Ref,Paid,Stage,When,Coupon\na,1.234,Picked up,03/11/2026,li\na,1.234,Picked up,03/11/2026,li\nb,7,Picked up,,\n"
	table, err := orderfile.Read(t.Context(), []byte(file), orderfile.Options{
		Columns: []orderfile.Choice{
			{Field: orderfile.OrderField, Column: "1"},
			{Field: orderfile.ValueField, Column: "paid"},
			{Field: orderfile.StateField, Column: "Stage"},
			{Field: orderfile.DateField, Column: "When"},
			{Field: orderfile.PartnerField, Column: "Coupon"},
		},
		States:   map[string]orderfile.State{"Picked up": orderfile.StatePaid},
		Currency: "EUR", Decimal: ',', Dates: datetime.DayFirst, Amounts: orderfile.PerItem,
		Day: time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC),
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := summary(table); got != "a 2468 EUR, b 7 EUR" {
		t.Fatal(got)
	}
	first, second := table.Orders[0], table.Orders[1]
	if first.Partner != "li" || first.Report.At.Month() != time.November || second.Report.At.Month() != time.December {
		t.Errorf("%+v", table.Orders)
	}
}

// A phone number that a script sends as it is must neither be stored nor cost the order.
func TestPhonesAreNoIDs(t *testing.T) {
	t.Parallel()
	hash := strings.Repeat("ab", 32)
	file := "order,Phone,Email,Customer ID\na,5555550101,,\nb,," + hash + ",\nc,,,V1\nd,,,13800138000\n"
	table, err := orderfile.Read(t.Context(), []byte(file), orderfile.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"", hash, "V1", ""} {
		if got := table.Orders[i]; got.Report.Customer != want || got.Anonymous != (want == "") {
			t.Errorf("%+v, want the customer %q", got, want)
		}
	}
}

func TestWholeFileIsRefused(t *testing.T) {
	t.Parallel()
	for want, file := range map[string]string{
		"the first line must name": "",
		"line 3 has a quote":       "order\na\n\"" + strings.Repeat("b\n", 200_000),
		"line 2 is longer":         "order\n" + strings.Repeat("b", 2*exchange.MaxRecord),
		"line 2 has more":          "order\na" + strings.Repeat(",", exchange.MaxCells),
		"more than 500000 rows":    "order\n" + strings.Repeat("a\n", orderfile.MaxRows+1),
	} {
		_, err := orderfile.Read(t.Context(), []byte(file), orderfile.Options{})
		if !errors.As(err, new(*orderfile.FileError)) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

// Whatever a file has, what is read from it has numbers and no negative amounts.
func FuzzRead(f *testing.F) {
	f.Add("order,value,refunded,currency\n1,\"1,234.50\",-3,EUR\n1,(5),,€\n")
	f.Add("订单号;下单时间;商品名称;实付金额;售后状态\n=\"1\";2026/12/1;茶;¥1.234,5;退款成功\n;;杯;3;\n合计;;;4;\n")
	f.Fuzz(func(t *testing.T, file string) {
		table, err := orderfile.Read(t.Context(), []byte(file), orderfile.Options{})
		if err != nil {
			if !errors.As(err, new(*orderfile.FileError)) {
				t.Fatal(err)
			}
			return
		}
		for _, order := range table.Orders {
			if report := order.Report; report.Order == "" || report.Value < 0 || report.Refunded < 0 {
				t.Errorf("%+v", order)
			}
		}
	})
}
