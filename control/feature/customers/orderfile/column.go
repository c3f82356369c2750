package orderfile

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"suodi/control/feature/transfer/exchange"
)

// Field is what a column says about an order. The API shows fields as they are.
type Field string

// The fields.
const (
	OrderField       Field = "order"
	CustomerField    Field = "customer"
	ValueField       Field = "value"
	RefundedField    Field = "refunded"
	CurrencyField    Field = "currency"
	StateField       Field = "state"
	RefundStateField Field = "refund_state"
	DisputedField    Field = "disputed"
	DisputeField     Field = "dispute_state"
	CancelledField   Field = "cancelled_at"
	DateField        Field = "at"
	PartnerField     Field = "partner"
	ItemField        Field = "item" // Only whether it is empty or the label of a total matters.
	ClickField       Field = "click"
	NameField        Field = "name"
	DomainField      Field = "domain"
)

// Column is a column of a table.
type Column struct {
	Name string
	// Field is empty for a column that is not read.
	Field Field
}

// Choice says which column has a field. Several choices may be about one field.
type Choice struct {
	Field Field
	// Column is a column's name, or its number from 1; empty: the table has no such column.
	Column string
}

// meaning has the names of a field's column as keyOf writes them, the best first.
type meaning struct {
	field Field
	// several says that all columns with such a name are read, not only the best.
	several bool
	names   []*regexp.Regexp
}

func anyOf(patterns ...string) (all []*regexp.Regexp) {
	for _, pattern := range patterns {
		all = append(all, regexp.MustCompile(`^(?:`+pattern+`)$`))
	}
	return all
}

const (
	// Amounts whose names say that they are for a whole order, or for one item of it.
	orderValues = `订单(实付|实收|实际支付)(金额|款)?|ordertotal(amount)?|grandtotal|orderamount|ordervalue|` +
		`gesamt(betrag|summe)|bestellwert`
	itemValues = `(商品|单品|子订单)(实付|实收|实际成交|实际支付|成交)(金额|款)?|(line|item|lineitem)(total|amount)|` +
		`positions(betrag|summe)`
	listedValues = `订单(总)?(金额|总额|总价)`

	orderRefunds = `订单(已)?退款(总)?金额|orderrefund(ed)?(amount|total)?`
	itemRefunds  = `(商品|子订单)(已)?退款金额|(line|item)refund(ed)?(amount)?`

	phones = `(billing|customer|buyer)?(tele)?(phone|mobile)(number|no)?(billing)?|telefon(nummer)?|` +
		`(买家|客户|会员|用户|下单人|联系)?(手机|电话)(号|号码)?`
	emails     = `(billing|customer|buyer)?e?mail(address|adresse)?(billing)?|(买家|客户|会员|电子)?邮箱`
	recipients = `shippingphone|phoneshipping|收(货|件)人(手机|电话)(号|号码)?(提货人手机号)?`
)

// meanings know the exports of Shopify, WooCommerce, Stripe, Youzan and Taobao, and what people call such columns.
var meanings = []meaning{
	{field: OrderField, names: anyOf(
		`order`, `主订单(编)?号`,
		`order(no|nr|number)|订单(编号|号|号码)|bestell(nummer|nr)|auftragsnummer|numérodecommande`,
		`order(id|name)|订单(id)?|bestellung|commande|pedido`,
		`交易(单)?号|单号|流水号|(transaction|invoice|receipt)(id|no|number)|rechnungsnummer`, `id`,
	)},
	{field: ValueField, names: anyOf(
		`value`, orderValues,
		`(买家|用户|客户)?(实付|实收|实际支付|实际付款)(金额|款|总额)?|amountpaid|paidamount|totalpaid`,
		`total(amount|price|sales)?|支付金额|付款金额|成交(金额|额)`, itemValues, listedValues,
		`amount|gross|revenue|n(et)?(revenue|sales)|(总|消费|交易|销售)?金额|总价|合计|summe|betrag|gesamt|umsatz|montant|importe`,
	)},
	{field: RefundedField, names: anyOf(
		`refunded`, orderRefunds,
		`refunds?|refund(ed)?(amount|total)|(amount|total)refunded|(已|成功)?退款(总)?(金额)?|erstattet|erstattung`,
		itemRefunds,
	)},
	{field: CurrencyField, names: anyOf(`currency`, `(order)?currency(code)?|币种|货币|währung|devise|moneda`)},
	{field: DateField, names: anyOf(
		`at`, `order(date|time|created)(at)?|created(at|date)?|datecreated|(订单)?(下单|创建)(时间|日期)|订单(时间|日期)|bestelldatum`,
		`date(time)?|time(stamp)?|day|时间|日期|(交易|成交|消费)(时间|日期)|datum|fecha`,
		`paid(at|date|on)|(date)paid|paymentdate|(订单|买家)?(付款|支付)(时间|日期)`,
	)},
	{field: StateField, several: true, names: anyOf(
		`(order|financial|payment)?status|(order|payment)state|(订单|交易|支付|付款)?状态|(bestell|zahlungs)status|statut|estado`,
	)},
	{field: RefundStateField, several: true, names: anyOf(
		`(refund|return)(status|state)|(订单|商品)?(退款|售后|退货|维权)(状态|情况)|是否退款|erstattungsstatus`,
	)},
	{field: DisputedField, names: anyOf(`disputed`, `(disputed?|chargeback)amount|amountdisputed|(争议|拒付)金额`)},
	{field: DisputeField, names: anyOf(`(dispute|chargeback)(status|state)|(争议|拒付)状态`)},
	{field: CancelledField, names: anyOf(`cancell?ed(at|date|on)|(订单)?取消时间`)},
	{field: CustomerField, several: true, names: anyOf(
		`customer`, phones, emails, `(customer|client|member|buyer|user)(id|no|number)|(客户|会员|买家|用户)(id|编号|号|卡号)|`+
			`kunden(nummer|nr)`, recipients,
	)},
	{field: PartnerField, names: anyOf(`partner|referrer|referredby|affiliate|推荐人|介绍人|分销员|推广员|团长`)},
	{field: ItemField, names: anyOf(
		`(line)?item(name)?|product(s|name|title)?|sku|(商品|宝贝|产品)(名称|标题)?|品名|artikel`,
	)},
	{field: ClickField, names: anyOf(`click`, `clickid|sclid`)},
	{field: NameField}, // See nameColumn.
	{field: DomainField, names: anyOf(`domain`)},
}

var (
	namesOrderAmount = regexp.MustCompile(`^(?:` + orderValues + `|` + listedValues + `|` + orderRefunds + `)$`)
	namesItemAmount  = regexp.MustCompile(`^(?:` + itemValues + `|` + itemRefunds + `)$`)
	namesContact     = regexp.MustCompile(`^(?:` + phones + `|` + emails + `|` + recipients + `)$`)
	// remark matches the unit or the time zone behind a name: 实付金额(元), Created date (UTC), Total in EUR.
	remark = regexp.MustCompile(`\s*[(\[][^()\[\]]*[)\]]$|(?:\s+in)?[\s_/]+(?:[A-Z]{3}|元|\p{Sc})$`)
)

// maxName is the length of the longest name that is looked up, in bytes.
const maxName = 100

// keyOf returns a name or a state in lower case, with only its letters and digits.
func keyOf(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, norm.NFKC.String(name))
}

// columnKey is keyOf for a column's name, which may end in a remark.
func columnKey(name string) string {
	if len(name) > maxName {
		return ""
	}
	whole := keyOf(name)
	if isKnown(whole) {
		return whole
	}
	return keyOf(remark.ReplaceAllString(norm.NFKC.String(name), ""))
}

func isKnown(key string) bool {
	return slices.ContainsFunc(meanings, func(m meaning) bool {
		return slices.ContainsFunc(m.names, func(name *regexp.Regexp) bool { return name.MatchString(key) })
	})
}

// rateHeader says how likely a row is the header: by its known names, and then by how many names it has.
func rateHeader(cells []string) int {
	const examined = 300 // Shops' exports have up to 100 columns.
	known := 0
	for _, cell := range cells[:min(len(cells), examined)] {
		if isKnown(columnKey(plainCell(cell))) {
			known++
		}
	}
	return known*exchange.MaxCells + RateNames(cells)
}

// datum matches what is not the name of a column: a number, an amount, a date or an address for e-mail.
var datum = regexp.MustCompile(`^[\s"'=#+\-\p{Sc}]*\d[^\p{L}]*$|\d{5}|@`)

// RateNames returns how many names a row has, or 0 if it has data. It finds a header without knowing any name.
func RateNames(cells []string) (names int) {
	for _, cell := range cells {
		if datum.MatchString(cell) {
			return 0
		}
		if strings.TrimSpace(cell) != "" {
			names++
		}
	}
	return names
}

// layout says where a table has its fields.
type layout struct {
	columns []Column
	keys    []string
	// read are the indexes of the columns that a row keeps, and places the indexes in read for each field.
	read   []int
	places map[Field][]int
	chosen map[Field]bool
}

func layoutOf(names []string, choices []Choice) (*layout, error) {
	l := &layout{places: map[Field][]int{}, chosen: map[Field]bool{}}
	for _, name := range names {
		l.columns = append(l.columns, Column{Name: plainCell(name)})
		l.keys = append(l.keys, columnKey(plainCell(name)))
	}
	for _, choice := range choices {
		if err := l.choose(choice); err != nil {
			return nil, err
		}
	}
	l.nameColumn()
	for _, m := range meanings {
		if !l.chosen[m.field] {
			l.recognise(m)
		}
	}
	return l, nil
}

func (l *layout) choose(choice Choice) error {
	known := slices.IndexFunc(meanings, func(m meaning) bool { return m.field == choice.Field })
	if known < 0 {
		return fmt.Errorf("orders have no field %q; the manual lists the fields", choice.Field)
	}
	l.chosen[choice.Field] = true
	if choice.Column == "" {
		return nil
	}
	i := slices.IndexFunc(l.columns, func(c Column) bool { return strings.EqualFold(c.Name, choice.Column) })
	if number, err := strconv.Atoi(choice.Column); err == nil {
		i = number - 1
	}
	switch {
	case i < 0 || i >= len(l.columns):
		return fmt.Errorf("the table has no column %q; use its name, or its number from 1", choice.Column)
	case l.columns[i].Field != "":
		return fmt.Errorf("the column %q is chosen twice; choose it for one field", l.columns[i].Name)
	case len(l.places[choice.Field]) > 0 && !meanings[known].several:
		return fmt.Errorf("two columns are chosen for %s; choose one of them", choice.Field)
	}
	l.assign(i, choice.Field)
	return nil
}

// nameColumn decides what a column called name is: Shopify's order number, the API's field, or else a person.
func (l *layout) nameColumn() {
	i := slices.Index(l.keys, "name")
	if i < 0 || l.columns[i].Field != "" {
		return
	}
	isShopify := slices.Contains(l.keys, "financialstatus") || slices.Contains(l.keys, "lineitemname")
	switch {
	case isShopify && !l.chosen[OrderField]:
		l.assign(i, OrderField)
	case l.hasOnlyAPIFields() && !l.chosen[NameField]:
		l.assign(i, NameField)
	}
}

func (l *layout) recognise(m meaning) {
	for _, name := range m.names {
		for i, key := range l.keys {
			wanted := m.several || !l.has(m.field)
			if wanted && l.columns[i].Field == "" && name.MatchString(key) {
				l.assign(i, m.field)
			}
		}
	}
}

func (l *layout) assign(column int, field Field) {
	l.columns[column].Field = field
	l.places[field] = append(l.places[field], len(l.read))
	l.read = append(l.read, column)
}

func (l *layout) has(field Field) bool { return len(l.places[field]) > 0 }

// name returns the name of a field's best column; empty: there is none.
func (l *layout) name(field Field) string {
	if !l.has(field) {
		return ""
	}
	return l.columns[l.read[l.places[field][0]]].Name
}

// key is name as keyOf writes it.
func (l *layout) key(field Field) string {
	if !l.has(field) {
		return ""
	}
	return l.keys[l.read[l.places[field][0]]]
}

var errWideRow = errors.New("has more cells than the header; put amounts such as 1,234.50 in quotes")

func (l *layout) rowOf(from exchange.CellRow) *row {
	r := &row{line: from.Line, cells: make([]string, len(l.read)), err: from.Err}
	for place, column := range l.read {
		if column < len(from.Cells) {
			// A copy, so that the columns that are not read can be freed.
			r.cells[place] = strings.Clone(plainCell(from.Cells[column]))
		}
	}
	for column, cell := range from.Cells {
		cell = plainCell(cell)
		switch {
		case cell == "":
		case column >= len(l.columns):
			r.err = errWideRow
		case l.columns[column].Field != ItemField && l.columns[column].Field != OrderField && IsTotalLabel(cell):
			r.labelled = true
		}
	}
	return r
}

// cell returns the first of a row's cells for a field that is not empty.
func (l *layout) cell(r *row, field Field) string {
	for _, place := range l.places[field] {
		if r.cells[place] != "" {
			return r.cells[place]
		}
	}
	return ""
}

// first returns the first cell for a field in some rows that is not empty.
func (l *layout) first(rows []*row, field Field) string {
	for _, r := range rows {
		if text := l.cell(r, field); text != "" {
			return text
		}
	}
	return ""
}

// texts returns all cells for a field that are not empty.
func (l *layout) texts(rows []*row, field Field) (texts []string) {
	for _, r := range rows {
		if text := l.cell(r, field); text != "" && r.err == nil {
			texts = append(texts, text)
		}
	}
	return texts
}

// repeatsHeader reports whether a row is the header again, as in tables that were joined.
func (l *layout) repeatsHeader(r *row) bool {
	hasName := func(field Field) bool { return l.cell(r, field) == l.name(field) }
	return l.has(OrderField) && hasName(OrderField) && hasName(ValueField)
}
