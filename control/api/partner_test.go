package api_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
	"suodi/control/state/statepb"
)

// A partner's orders from the first click to the money, with a refund, and with one that they bought themselves.
func TestPartnerResults(t *testing.T) {
	t.Parallel()
	n := open(t)
	made := n.do("PUT", "/v1/partners/li", `{"title":"Li's Pottery","customer":"V9","payout":"IBAN 1"}`).want(200).is(10, "share").is("partner:li", "tag")
	n.do("PUT", "/v1/partners/li", `{"share":0}`).problem(422, "share")
	n.do("POST", "/v1/links", `{"slug":"li","url":"https://example.org/","tags":["partner:li","tea"],"click_parameter":"sclid"}`).want(201)
	n.do("POST", "/v1/links", `{"slug":"other","url":"https://example.org/"}`).want(201)
	n.awaitSearches()
	at := time.Now().AddDate(0, 0, -20).UTC()
	sell := func(order, slug, more string) {
		n.do("POST", "/v1/conversions", fmt.Sprintf(`{"order":%q,"value":342,"currency":"CNY","click":%q,"at":%q%s}`, order, n.clickID(slug, time.Since(at)+time.Minute, nil), at.Format(time.RFC3339), more)).want(201)
	}
	sell("2026-4471", "li", "")
	sell("4472", "li", `,"customer":"V9"`)
	sell("4473", "other", "")
	month := at.Format("2006-01")
	statement := func() *answer { return n.do("GET", "/v1/partners/li/statement?month="+month, "").want(200) }
	first := statement().is(34.2, "payable", 0, "amount").is(34.2, "held", 0, "amount").is(2, "orders").is("https://go.example.com/li", "links", 0, "url")
	own := 0
	if first.get("lines", 0, "reason") != "own" {
		own = 1
	}
	first.is("own", "lines", own, "reason").is("4471", "lines", 1-own, "ending").is("payable", "lines", 1-own, "state")
	n.do("DELETE", "/v1/partners/li", "").problem(409, "owed")

	// What can be paid from earlier months is due as well. Nothing is paid that nobody had seen yet, or that they did not pay.
	at = at.AddDate(0, 0, -35)
	sell("4470", "li", "")
	at = at.AddDate(0, 0, 35)
	statement().is(34.2, "payable", 0, "amount").is(68.4, "due", 0, "amount")
	pay := func(month, more string, headers ...string) *answer {
		return n.do("POST", "/v1/partners/li/payments", `{"month":"`+month+`"`+more+`}`, headers...)
	}
	pay(time.Now().AddDate(0, 1, 3).Format("2006-01"), "").problem(422, "current month")
	pay(month, `,"due":[{"amount":34.2,"currency":"CNY"}]`).problem(409, "does not match what you paid")
	pay(month, fmt.Sprintf(`,"as_of":%q`, first.get("as_of"))).want(200).is(34.2, "due", 0, "amount").is(34.2, "paid", 0, "amount").is("[]", "before", 0, "paid")
	judge := "/v1/partners/li/orders/" + fmt.Sprint(first.get("lines", own, "order"))
	n.do("GET", "/v1/commissions", "").want(200).is(1, "partners", 0, "undecided").is(month, "partners", 0, "undecided_from")
	n.do("POST", judge, `{"counts":false}`).want(200).is("rejected", "lines", own, "state").is(nil, "undecided")
	n.do("POST", judge, `{}`).want(200).is("held", "lines", own, "state").is("own", "lines", own, "reason")
	_, key, _ := strings.Cut(fmt.Sprint(made.get("url")), "/partner#")
	guest := n.as("")
	guest.do("POST", "/v1/partners/read", `{"key":"`+key+`","month":"`+month+`"}`).want(200).is("held", "lines", own, "state").is(nil, "lines", own, "reason") // what the shop suspects
	n.do("POST", judge, `{"counts":false,"reason":"your own"}`).want(200)
	pay(month, "", "Idempotency-Key", "4470").problem(422, "as_of")
	seen := time.Now().UTC().Format(time.RFC3339Nano)
	for range 2 { // the second time it is the same request, repeated
		pay(month, `,"due":[{"amount":34.2,"currency":"CNY"}],"as_of":"`+seen+`"`, "Idempotency-Key", "4470").want(200).is(34.2, "before", 0, "paid", 0, "amount").is("[]", "due").is("[]", "held")
	}
	n.do("POST", "/v1/conversions", `{"order":"2026-4471","refunded":342}`).want(200)
	now := time.Now().UTC().Format("2006-01")
	n.do("GET", "/v1/commissions?month="+now, "").want(200).is(-34.2, "partners", 0, "payable", 0, "amount").is("IBAN 1", "partners", 0, "payout")

	n.do("POST", "/v1/partners/li/payments", `{}`).want(200).is(-34.2, "due", 0, "amount") // nobody pays a negative sum

	page := guest.do("POST", "/v1/partners/read", `{"key":"`+key+`","month":"`+month+`"}`).want(200).is("Li's Pottery", "title").is(nil, "payout")
	if page.get("before", 0, "month"); regexp.MustCompile(`V9|example\.org|IBAN`).Match(page.body) {
		t.Errorf("the partner's page has %s", page.body)
	}
	guest.do("POST", "/v1/partners/read", `{"key":"li.x"}`).want(404)
	n.do("PUT", "/v1/partners/li", `{"share":5}`).want(200).is(14, "hold").is(made.get("url"), "url")
	n.do("PUT", "/v1/partners/li", `{"share":5,"new_page":true}`).want(200)
	guest.do("POST", "/v1/partners/read", `{"key":"`+key+`"}`).want(404)
	statement().is(5, "share").is(34.2, "paid", 0, "amount")

	// The next partner of that name is not paid for the same orders again.
	n.do("DELETE", "/v1/partners/li", "").want(204)
	n.do("PUT", "/v1/partners/li", `{}`).want(200)
	n.do("POST", "/v1/conversions", `{"order":"4470","value":342,"currency":"CNY"}`).want(200)
	n.do("GET", "/v1/partners/li/statement", "").want(200).is("[]", "due").is("[]", "before")
}

// Partners get what they should, however oddly a shop reports their orders.
func TestOddOrders(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/partners/li", `{"customer":"V9"}`).want(200)
	n.do("PUT", "/v1/partners/an", `{}`).want(200)
	for slug, tags := range map[string]string{"li": `"partner:li"`, "both": `"partner:li","partner:an"`} {
		n.do("POST", "/v1/links", fmt.Sprintf(`{"slug":%q,"url":"https://example.org/","tags":[%s]}`, slug, tags)).want(201)
	}
	n.do("POST", "/v1/customers/links", `{"link":"go.example.com/li","customers":["V9"]}`).want(200)
	at := time.Now().AddDate(0, 0, -40).UTC()
	report := func(order, slug, more string) {
		n.do("POST", "/v1/conversions", fmt.Sprintf(`{"order":%q,"click":%q%s}`, order, n.clickID(slug, time.Since(at)+time.Minute, nil), more))
	}
	then := `,"value":100,"currency":"CNY","at":"` + at.Format(time.RFC3339) + `"`
	report("refund first", "li", `,"refunded":30`)
	report("refund first", "li", then)
	report("twice", "both", then)
	report("twice", "li", then)
	report("own", "li", then+`,"customer":"V8"`)
	n.do("POST", "/v1/conversions/file", "order,value,currency,at,click\ndated,100,CNY,"+at.Format(time.DateOnly)+","+n.clickID("li", time.Since(at), nil), "Content-Type", "text/csv").want(200)
	report("dollars", "li", strings.Replace(then, "CNY", "USD", 1))
	n.do("POST", "/v1/customers/merge", `{"customers":["V9","V8"]}`).want(204)
	n.do("POST", "/v1/conversions", `{"order":"2.02E+17"}`).problem(422, "rounded")
	for days, wrong := range map[int]string{-800: "more than two years ago", 3: "in the future"} {
		n.do("POST", "/v1/conversions", fmt.Sprintf(`{"order":"odd","at":%q}`, time.Now().AddDate(0, 0, days).UTC().Format(time.RFC3339))).problem(422, wrong)
	}
	report("friend", "li", then+`,"customer":"V7"`)
	got := map[string]int{}
	for _, of := range []string{"li", "an"} {
		for _, month := range []string{at.Format("2006-01"), time.Now().UTC().Format("2006-01")} {
			lines, _ := n.do("GET", "/v1/partners/"+of+"/statement?month="+month, "").want(200).get("lines").([]any)
			for _, l := range lines {
				l := l.(map[string]any)
				got[fmt.Sprint(of, " ", month == at.Format("2006-01"), " ", l["ending"], " ", l["amount"], l["currency"], " ", l["state"], l["reason"])]++
			}
		}
	}
	for _, want := range []string{"li true irst 10CNY payable<nil>", "li false irst -3CNY payable<nil>", "an true wice 10CNY payable<nil>", "li true own 10CNY heldown", "li true lars 10USD payable<nil>", "li true ated 10CNY payable<nil>", "li true iend 10CNY payable<nil>"} {
		if got[want] != 1 || len(got) != 7 {
			t.Errorf("%s: %v", want, got)
		}
	}
	// Whoever is forgotten is no longer named anywhere, and gets nothing for their own orders because of that.
	n.do("POST", "/v1/customers/forget", `{"customers":["V7","V8"]}`).want(204)
	n.do("GET", "/v1/partners/li", "").want(200).is(nil, "customer")
	if left := string(n.do("GET", "/v1/partners/li/statement?month="+at.Format("2006-01"), "").want(200).body); strings.Contains(left, `"own"`) || !strings.Contains(left, "iend") {
		t.Errorf("after forgetting: %s", left)
	}
}

// Somebody who reports guessed numbers of orders with a click of their own has to convince a person.
func TestGuessedOrders(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/partners/li", `{}`).want(200)
	n.do("POST", "/v1/links", `{"slug":"li","url":"https://example.org/","tags":["partner:li"]}`).want(201)
	day, now := 24*time.Hour, time.Now()
	browser := func(order string, ago time.Duration) {
		sale, wrong := sales.Report{Order: order, At: now.Add(-ago)}.Check(nil, "go.example.com")
		if wrong != nil {
			t.Fatal(wrong)
		}
		sale.Click = (&clicks.Origin{At: sale.GetAt() - 600, Link: link.Key{Domain: "go.example.com", Slug: "li"}}).Append(nil)
		n.state.Do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: &statepb.AddSales{Sales: []*feedpb.Sale{sale}}}})
	}
	shop := func(order string, ago time.Duration, more string) {
		n.do("POST", "/v1/conversions", fmt.Sprintf(`{"order":%q,"value":100,"currency":"CNY","at":%q%s}`, order, now.Add(-ago).UTC().Format(time.RFC3339), more))
	}
	browser("fair", 20*day)
	shop("fair", 20*day+time.Minute, "")
	shop("soon", 20*day, "")
	browser("soon", 20*day-5*time.Minute)
	shop("late", 22*day, "")
	browser("late", 0)
	browser("early", 40*day)
	shop("early", 20*day, `,"customer":"V1"`)
	shop("next", 19*day, `,"customer":"V1"`) // the guess says nothing about them either
	browser("told", 0)
	shop("told", 20*day, `,"click":"`+n.clickID("li", 21*day, nil)+`"`)
	got := map[string]string{}
	for ago := range 3 {
		month := time.Date(now.Year(), now.Month()-time.Month(ago), 1, 0, 0, 0, 0, time.UTC).Format("2006-01")
		lines, _ := n.do("GET", "/v1/partners/li/statement?month="+month, "").want(200).get("lines").([]any)
		for _, l := range lines {
			l := l.(map[string]any)
			at, err := time.Parse(time.RFC3339, fmt.Sprint(l["at"]))
			got[fmt.Sprint(l["ending"])] = fmt.Sprint(l["state"], " ", l["reason"], " ", int(now.Sub(at)/day), " ", err)
		}
	}
	if want := "map[arly:held claimed 20 <nil> fair:payable <nil> 20 <nil> late:held claimed 22 <nil> soon:payable <nil> 20 <nil> told:payable <nil> 20 <nil>]"; fmt.Sprint(got) != want {
		t.Errorf("got  %v\nwant %s", got, want)
	}
}

// All of a partner's commissions are settled, even if they do not fit into one entry. Refunds of what was paid come off.
func TestBudgetManyCommissions(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/partners/li", `{}`).want(200)
	n.do("POST", "/v1/links", `{"slug":"li","url":"https://example.org/","tags":["partner:li"]}`).want(201)
	at, domain := time.Now().AddDate(0, 0, -40), "go.example.com"
	click := (&clicks.Origin{At: at.Unix() - 60, Link: link.Key{Domain: link.Domain(domain), Slug: "li"}}).Append(nil)
	add := func(from, to int, refunded float64) {
		op := &statepb.AddSales{}
		for i := from; i < to; i++ {
			sale, wrong := sales.Report{Order: fmt.Sprint("order ", i), At: at, Value: 10, Refunded: refunded, Currency: "CNY", Confirmed: true}.Check(nil, domain)
			if wrong != nil {
				t.Fatal(wrong)
			}
			sale.Click = click
			op.Sales = append(op.Sales, sale)
		}
		n.state.Do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: op}})
	}
	add(0, 10, 0)
	n.do("POST", "/v1/partners/li/payments", `{}`).want(200).is("[]", "due")
	add(0, 10, 10)
	add(10, 4510, 0)
	n.do("POST", "/v1/partners/li/payments", `{"due":[{"amount":4490,"currency":"CNY"}]}`).want(200).is("[]", "due")
}

// Orders that turn out to be another partner's no longer say how much is usual.
func TestUsualOrders(t *testing.T) {
	t.Parallel()
	n := open(t)
	for _, name := range []string{"li", "an"} {
		n.do("PUT", "/v1/partners/"+name, `{}`).want(200)
		n.do("POST", "/v1/links", fmt.Sprintf(`{"slug":%q,"url":"https://example.org/","tags":["partner:%s"]}`, name, name)).want(201)
	}
	add := func(slug link.Slug, count int, value float64, days int, guessed bool) {
		op := &statepb.AddSales{}
		for i := range count {
			sale, wrong := sales.Report{Order: fmt.Sprint(value, " ", i), At: time.Now().AddDate(0, 0, -days), Value: value, Currency: "CNY", Confirmed: true}.Check(nil, "go.example.com")
			if wrong != nil {
				t.Fatal(wrong)
			}
			sale.Click, sale.Guessed = (&clicks.Origin{At: sale.GetAt() - 600, Link: link.Key{Domain: "go.example.com", Slug: slug}}).Append(nil), guessed
			op.Sales = append(op.Sales, sale)
		}
		n.state.Do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: op}})
	}
	add("li", 10, 1000, 60, true)
	add("li", 8, 10, 20, false)
	add("li", 1, 100, 20, false)
	month := "/v1/partners/li/statement?month=" + time.Now().AddDate(0, 0, -20).UTC().Format("2006-01")
	n.do("GET", month, "").want(200).is("[]", "held")
	add("an", 10, 1000, 60, false)
	n.do("GET", month, "").want(200).is(10, "held", 0, "amount")
}
