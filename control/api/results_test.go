package api_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"suodi/control/api"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// clickID returns the id of a click on a link, as its destination gets it.
func (n *node) clickID(slug string, ago time.Duration, values map[clicks.Dimension]string) string {
	n.t.Helper()
	var key []byte
	if err := n.state.ReadLatest(n.t.Context(), func(r raftstore.Reader) error {
		secret, err := state.Secret(r)
		if err == nil {
			key, err = feed.DeriveKey(secret, feed.PurposeClick)
		}
		return err
	}); err != nil {
		n.t.Fatal(err)
	}
	o := clicks.Origin{At: time.Now().Add(-ago).Unix(), Link: link.Key{Domain: "go.example.com", Slug: link.Slug(slug)}}
	for d, value := range values {
		o.Values[d] = value
	}
	id, err := o.Seal(key)
	if err != nil {
		n.t.Fatal(err)
	}
	return id
}

// phone receives a response. The server keeps what it sends until a slow phone has it.
type phone struct {
	*httptest.ResponseRecorder
	sent []byte // the last part, in the server's memory
}

func (p *phone) Write(part []byte) (int, error) {
	p.sent = part
	return p.ResponseRecorder.Write(part)
}

// A campaign is judged by its clicks and orders, each counted once, and shown to somebody who never signed in.
func TestResults(t *testing.T) { onOneDay(t, testResults) }

func testResults(t *testing.T) {
	n := clicked(t)
	n.do("PATCH", "/v1/links/go.example.com/c", `{"tags":["t","poster"],"title":"Town hall","click_parameter":"sclid"}`).want(200).is("sclid", "click_parameter")
	n.do("PATCH", "/v1/links/go.example.com/c", `{"click_parameter":"a b"}`).problem(422, "click_parameter")
	n.awaitSearches()
	n.do("PUT", "/v1/campaigns/spring", `{"title":"Spring tea","tag":"t","start":"2026-11-30","end":"2026-12-10","goal":"orders","target":10}`).want(200)
	sell := func(body string, status int) *answer { return n.do("POST", "/v1/conversions", body).want(status) }
	order := `{"click":"` + n.clickID("a", 19*time.Minute, map[clicks.Dimension]string{clicks.OS: "ios"}) + `","name":"order","value":29.9,"currency":"EUR","order":"1001"}`
	sell(order, 201).is(false, "known")
	sell(order, 200).is(true, "known")
	sell(`{"click":"`+n.clickID("a", 0, nil)+`","customer":"anna","value":10,"currency":"EUR","order":"1002","at":"2026-11-30T12:00:00Z"}`, 201) // before its click
	sell(`{"customer":"anna","value":500,"currency":"JPY","order":"1003"}`, 201)
	sell(`{"click":"`+n.clickID("a", 400*24*time.Hour, nil)+`","value":7,"currency":"EUR","order":"1004"}`, 201) // counts for no link
	sell(`{"order":"1002","refunded":10}`, 200)
	for body, want := range map[string]string{
		`{"click":"somebody-elses"}`: "click", `{"value":3,"currency":"EURO"}`: "currency", `{"value":3,"currency":"XXQ"}`: "is not a currency", `{"value":-3}`: "value",
		`{"click":"` + n.clickID("a", 0, nil) + `","domain":"` + shop + `"}`: "another domain", `{"domain":"other.example"}`: "is not registered",
	} {
		n.do("POST", "/v1/conversions", body).problem(422, want)
	}
	file := n.do("POST", "/v1/conversions/file", "order;value;currency;click\n1001;29,90;EUR;\n1005;3,50;EUR;"+n.clickID("b", 0, nil)+"\n;1;EUR;\n1006;x;EUR;\n", "Content-Type", "text/csv").want(200)
	file.is(2, "accepted").is(2, "wrong").is(4, "problems", 0, "row").is("29,90 is 29.9", "amounts")

	got := n.do("GET", "/v1/results?saved=spring", "").want(200)
	got.is("Spring tea", "title").is(10, "now", "people").is(2, "now", "orders").is("EUR", "now", "values", 1, "currency").is(29.9, "now", "values", 1, "amount").is(500, "now", "values", 0, "amount")
	got.is(2, "goal", "reached").is(10, "goal", "target").is("a", "links", 0, "slug").is(2, "links", 0, "orders").is("Town hall", "links", 2, "title").is("poster", "links", 2, "kind")
	got.is("untracked", "steps", 0, "kind").is("unseen", "steps", 1, "kind").is("Town hall", "steps", 1, "title")
	n.do("GET", "/v1/results?saved=spring&from=2026-12-01", "").want(200).is(7, "now", "people").is(2, "goal", "reached")
	n.do("GET", "/v1/results?saved=spring&os=ios", "").want(200).is(1, "now", "orders").is(2, "goal", "reached")
	n.do("GET", "/v1/results", "").want(200).is(10, "now", "people").is(4, "now", "orders")
	ofA := n.do("GET", "/v1/results?saved=spring&link=go.example.com/a", "").want(200).is(nil, "links", 1).is(2, "now", "orders").is(2, "goal", "reached")
	ofA.is("os", "breakdowns", 0, "by").is("-", "breakdowns", 0, "values", 0, "value").is(1, "breakdowns", 0, "values", 0, "orders").is("weekday", "breakdowns", 12, "by").is("tue", "breakdowns", 12, "values", 0, "value")
	n.do("GET", "/v1/results?saved=spring&link="+shop+"/x", "").want(200).is(0, "now", "people").is(0, "now", "orders")
	if report := fmt.Sprint(got.get("report")); !strings.Contains(report, "10 clicks") || !strings.Contains(report, "Town hall") || strings.Contains(report, "More:") {
		t.Errorf("report: %s", report)
	}

	made := n.do("POST", "/v1/shares", `{"campaign":"spring","until":"2026-12-24","password":"open sesame"}`).want(201).is(true, "has_password")
	_, key, _ := strings.Cut(fmt.Sprint(made.get("url")), "/shared#")
	if report := fmt.Sprint(n.do("GET", "/v1/results?saved=spring", "").get("report")); !strings.HasSuffix(report, "/shared#"+key+" (password required)") {
		t.Errorf("the report ends without the shared page: %s", report)
	}
	guest := n.as("")
	read := func(key, password string) *answer {
		return guest.do("POST", "/v1/shares/read", `{"key":"`+key+`","password":"`+password+`"}`)
	}
	read(key, "").want(http.StatusUnauthorized)
	read(key, "sesame").want(http.StatusUnauthorized)
	read(key+"x", "open sesame").want(404)
	var crowd sync.WaitGroup
	for range 100 {
		crowd.Go(func() { read(key, "open sesame").want(200) })
	}
	crowd.Wait()
	page := read(key, "open sesame").want(200).is(2, "results", "goal", "reached").is("Town hall", "results", "links", 2, "title")
	if body := string(page.body); strings.Contains(body, "example.org") || strings.Contains(body, `"slug":"a"`) || strings.Contains(body, "unseen") {
		t.Errorf("the shared page has %s", body)
	}
	phones := [2]phone{{ResponseRecorder: httptest.NewRecorder()}, {ResponseRecorder: httptest.NewRecorder()}}
	for i := range phones {
		r := httptest.NewRequest("POST", "/v1/shares/read", strings.NewReader(`{"key":"`+key+`","password":"open sesame"}`))
		r.Header.Set("Accept-Encoding", "gzip")
		n.admin.ServeHTTP(&phones[i], r)
	}
	text, err := gzip.NewReader(phones[0].Body)
	if err != nil {
		t.Fatalf("%v: %v", phones[0].Header(), err)
	}
	if got, err := io.ReadAll(text); err != nil || !bytes.Equal(got, page.body) || &phones[0].sent[0] != &phones[1].sent[0] {
		t.Errorf("phones do not receive the same bytes (%v): %s", err, got)
	}
	unpriced := n.do("POST", "/v1/shares", `{"campaign":"spring","hide_values":true}`).want(201).is(true, "hide_values")
	_, unpricedKey, _ := strings.Cut(fmt.Sprint(unpriced.get("url")), "/shared#")
	if body := string(read(unpricedKey, "").want(200).is(2, "results", "now", "orders").body); strings.Contains(body, "amount") || !strings.Contains(string(page.body), "amount") {
		t.Errorf("the page without order values has %s", body)
	}
	n.do("DELETE", "/v1/shares/"+fmt.Sprint(unpriced.get("name")), "").want(204)
	n.do("POST", "/v1/shares", `{"campaign":"none"}`).problem(404)
	n.do("POST", "/v1/shares", `{"tag":"t","link":"go.example.com/a"}`).problem(422, "one of")
	n.do("POST", "/v1/shares", `{"tag":"t","until":"2026-11-30"}`).problem(422, "until")
	n.do("GET", "/v1/shares", "").want(200).is("spring", "shares", 0, "campaign")
	viewer := n.invite("Vera", `"role":"viewer"`)
	viewer.do("GET", "/v1/shares", "").want(200).is("spring", "shares", 0, "campaign")
	viewer.do("DELETE", "/v1/shares/"+fmt.Sprint(made.get("name")), "").problem(403, "who shared it")
	viewer.do("POST", "/v1/shares", `{"tag":"t"}`).problem(403)
	n.as(n.tokenWith(`{"name":"links","scopes":["links:write"]}`)).do("POST", "/v1/shares", `{"tag":"t"}`).problem(403, "cannot see")
	leaver := n.invite("Lea", `"role":"member"`)
	heir, theirs := n.invite("Max", `"role":"member"`), fmt.Sprint(leaver.do("POST", "/v1/shares", `{"tag":"t"}`).want(201).get("name"))
	heir.do("DELETE", "/v1/shares/"+theirs, "").problem(403, "who shared it")
	n.do("DELETE", "/v1/users/Lea?to=Max", "").want(204)
	heir.do("DELETE", "/v1/shares/"+theirs, "").want(204)
	n.do("DELETE", "/v1/shares/"+fmt.Sprint(made.get("name")), "").want(204)
	read(key, "open sesame").want(404)
}

// What results say is true: of orders that anybody can send, of places where nobody came lately, of the days before.
func TestResultsAreTrue(t *testing.T) { onOneDay(t, testResultsAreTrue) }

func testResultsAreTrue(t *testing.T) {
	n := clicked(t)
	n.do("PATCH", "/v1/links/go.example.com/c", `{"tags":["t","poster"]}`).want(200)
	n.count(visit{domain: "go.example.com", slug: "c", people: 1, ago: 10})
	n.awaitSearches()
	today, _ := clicks.DayOf(time.Now().UTC())
	forged := &feedpb.Sale{Id: []byte("forged"), At: time.Now().Unix(), Day: uint32(today), Domain: "go.example.com", Value: 1e12, Currency: "EUR", Click: (&clicks.Origin{At: time.Now().Unix(), Link: link.Key{Domain: "go.example.com", Slug: "a"}}).Append(nil)}
	n.state.Do(&statepb.Operation{Operation: &statepb.Operation_AddSales{AddSales: &statepb.AddSales{Sales: []*feedpb.Sale{forged}}}})
	got := n.do("GET", "/v1/results?tag=t&days=7", "").want(200).is(1, "links", 0, "unconfirmed").is("unseen", "steps", 0, "kind").is("2026-11-21", "steps", 0, "since")
	if report := fmt.Sprint(got.get("report")); !strings.Contains(report, "1 order (not confirmed by the shop)") || !strings.Contains(report, "since 21 November") {
		t.Errorf("report: %s", report)
	}
	n.do("GET", "/v1/results?tag=t&days=1", "").want(200).is(1, "now", "orders").is(0, "before", "orders")

	n.count(
		visit{domain: "go.example.com", slug: "c", bots: 3, platform: "otherbot", bot: "names itself a bot"},
		visit{domain: "go.example.com", slug: "c", bots: 2, platform: "wechat", bot: "opens many links at once"},
		visit{domain: "go.example.com", slug: "c", bots: 1, platform: "googlebot", bot: "known by its name"},
	)
	bots := n.do("GET", "/v1/results?link=go.example.com/c&days=1", "").want(200).is(6, "now", "bots").is("bot", "breakdowns", 8, "by")
	bots.is("names itself a bot", "breakdowns", 8, "values", 0, "value").is(2, "breakdowns", 8, "values", 1, "people").is("googlebot", "breakdowns", 8, "values", 2, "value").is(nil, "breakdowns", 8, "values", 3)

	n.do("PUT", "/v1/campaigns/now", `{"tag":"t","goal":"clicks","target":100}`).want(200)
	n.do("GET", "/v1/results?saved=now", "").want(200).is("2026-12-01", "from").is(7, "goal", "reached")

	n.do("PATCH", "/v1/domains/"+shop, `{"time_zone":"America/New_York"}`).want(200)
	n.do("POST", "/v1/conversions/file", "order,value,domain,at\n1,5,"+shop+",2026-11-28\n", "Content-Type", "text/csv").want(200).is(1, "accepted")
	n.do("GET", "/v1/results?from=2026-11-28&to=2026-11-28&domain="+shop, "").want(200).is(1, "now", "orders")
}

// A deleted link that sold something still has its clicks, so that the links add up to the total.
func TestResultsOfDeleted(t *testing.T) { onOneDay(t, testResultsOfDeleted) }

func testResultsOfDeleted(t *testing.T) {
	n := open(t)
	n.do("POST", "/v1/links", `{"slug":"gone","url":"https://example.org/"}`).want(201)
	n.count(visit{domain: "go.example.com", slug: "gone", people: 4})
	n.do("POST", "/v1/conversions", `{"click":"`+n.clickID("gone", time.Minute, nil)+`"}`).want(201)
	n.do("DELETE", "/v1/links/go.example.com/gone", "").want(204)
	n.awaitSearches()
	for _, filter := range []string{"", "&weekday=tue"} {
		n.do("GET", "/v1/results?days=7"+filter, "").want(200).is(4, "now", "people").is("gone", "links", 0, "slug").is(4, "links", 0, "people").is(1, "links", 0, "orders")
	}
}

// An order without a click is nobody's: it does not count for those who came directly.
func TestResultsOfUnclicked(t *testing.T) { onOneDay(t, testResultsOfUnclicked) }

func testResultsOfUnclicked(t *testing.T) {
	n := clicked(t)
	n.do("POST", "/v1/conversions", `{"order":"1"}`).want(201)
	n.do("POST", "/v1/conversions", `{"click":"`+n.clickID("a", time.Minute, nil)+`"}`).want(201)
	n.do("GET", "/v1/results?days=7", "").want(200).is(2, "now", "orders").is("referrer", "breakdowns", 6, "by").is("-", "breakdowns", 6, "values", 0, "value").is(1, "breakdowns", 6, "values", 0, "orders")
}

// Visitors who were turned away count as clicks, so results say when they are many.
func TestResultsOfRefused(t *testing.T) { onOneDay(t, testResultsOfRefused) }

func testResultsOfRefused(t *testing.T) {
	n := clicked(t)
	results := func() *answer { return n.do("GET", "/v1/results?link=go.example.com/a&days=1", "").want(200) }
	n.count(visit{domain: "go.example.com", slug: "a", people: 9, bots: 50, status: "403"})
	results().is("[]", "steps")
	n.count(visit{domain: "go.example.com", slug: "a", people: 53, status: "403"})
	refused := results().is("refused", "steps", 0, "kind").is(62, "steps", 0, "visits").is("a", "steps", 0, "slug")
	if report := refused.get("report"); !strings.Contains(fmt.Sprint(report), "62 clicks were refused") {
		t.Errorf("the report: %s", report)
	}
	n.do("PATCH", "/v1/links/go.example.com/c", `{"allow":["ios"]}`).want(200)
	n.count(visit{domain: "go.example.com", slug: "c", people: 5, status: "403"})
	n.do("GET", "/v1/results?link=go.example.com/a&link=go.example.com/c&days=1", "").want(200).is(67, "steps", 0, "visits").is("c", "steps", 0, "slug")
}

// An order whose click's id does not name the browser is listed under an unknown one.
func TestOrdersOfUnknownBrowser(t *testing.T) { onOneDay(t, testOrdersOfUnknownBrowser) }

func testOrdersOfUnknownBrowser(t *testing.T) {
	n := clicked(t)
	n.do("POST", "/v1/links", `{"slug":"new","url":"https://example.org/"}`).want(201)
	n.count(visit{domain: "go.example.com", slug: "new", people: 3, browser: "Chrome"})
	n.do("POST", "/v1/conversions", `{"click":"`+n.clickID("new", 0, nil)+`"}`).want(201)
	n.do("GET", "/v1/results?link=go.example.com/new&days=1", "").want(200).is("browser", "breakdowns", 9, "by").
		is("-", "breakdowns", 9, "values", 1, "value").is(1, "breakdowns", 9, "values", 1, "orders")
}

// What comes before a campaign's first day does not count towards its goal.
func TestGoalBeforeStart(t *testing.T) { onOneDay(t, testGoalBeforeStart) }

func testGoalBeforeStart(t *testing.T) {
	n := clicked(t)
	n.awaitSearches()
	n.do("POST", "/v1/conversions", `{"click":"`+n.clickID("a", time.Minute, nil)+`"}`).want(201)
	results := func(start string) *answer {
		n.do("PUT", "/v1/campaigns/spring", `{"tag":"t","goal":"orders","target":95,"start":"`+start+`","end":"2026-12-10"}`).want(200)
		return n.do("GET", "/v1/results?saved=spring", "").want(200).is(1, "now", "orders").is(true, "goal", "early")
	}
	results("2026-12-06").is("2026-12-06", "starts").is(0, "goal", "reached").is(19, "goal", "daily")
	results("2026-12-01").is(nil, "starts").is(1, "goal", "reached").is(10, "goal", "daily")
}

// Where people went in a week has the titles of its entries, unless the same route was something else in the meantime.
func TestResultsOfWeek(t *testing.T) { onOneDay(t, testResultsOfWeek) }

func testResultsOfWeek(t *testing.T) {
	n := open(t)
	entry := func(day, title string) string {
		return `{"days":["` + day + `"],"title":"` + title + `","url":"https://example.org/` + day + `"}`
	}
	n.do("POST", "/v1/links", `{"slug":"w","url":"https://example.org/","week":{"entries":[`+entry("thu", "News")+`,`+entry("fri", "Offer")+`]}}`).want(201)
	n.count(visit{domain: "go.example.com", slug: "w", people: 2, route: "route-1"}, visit{domain: "go.example.com", slug: "w", people: 1, route: "route-2"})
	n.awaitSearches()
	n.do("GET", "/v1/results?days=7", "").want(200).is("route", "breakdowns", 11, "by").is("News", "breakdowns", 11, "values", 0, "name").is("Offer", "breakdowns", 11, "values", 1, "name")
	time.Sleep(time.Minute)
	n.do("PATCH", "/v1/links/go.example.com/w", `{"week":{"entries":[`+entry("thu", "Quiz")+`,`+entry("fri", "Offer")+`]}}`).want(200)
	n.do("GET", "/v1/results?days=7", "").want(200).is(nil, "breakdowns", 11, "values", 0, "name").is("Offer", "breakdowns", 11, "values", 1, "name")
}

// An order shows that a person clicked, even if the click was taken for that of a program that opens many links.
func TestOrdersOfBots(t *testing.T) { onOneDay(t, testOrdersOfBots) }

func testOrdersOfBots(t *testing.T) {
	n := open(t)
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/","tags":["t"]}`).want(201)
	const many = "opens many links at once"
	n.count(visit{domain: "go.example.com", slug: "a", people: 8, country: "DE"}, visit{domain: "go.example.com", slug: "a", bots: 5, country: "FR", platform: "wechat", bot: many})
	n.awaitSearches()
	for i := range 4 {
		values := map[clicks.Dimension]string{clicks.Country: "DE"}
		if i > 0 {
			values = map[clicks.Dimension]string{clicks.Country: "FR", clicks.Bot: many}
		}
		n.do("POST", "/v1/conversions", `{"click":"`+n.clickID("a", time.Minute, values)+`","customer":"anna","order":"`+fmt.Sprint(i)+`"}`).want(201)
	}
	n.do("POST", "/v1/conversions", `{"customer":"anna","order":"again"}`).want(201) // credited to the last click
	for _, query := range []string{"tag=t", "tag=t&days=1", "link=go.example.com/a"} {
		got := n.do("GET", "/v1/results?"+query, "").want(200).is(11, "now", "people").is(2, "now", "bots").is(5, "now", "orders").is(11, "links", 0, "people").is(2, "links", 0, "bots")
		got.is("country", "breakdowns", 2, "by").is(8, "breakdowns", 2, "values", 0, "people").is("FR", "breakdowns", 2, "values", 1, "value").is(3, "breakdowns", 2, "values", 1, "people")
		got.is("bot", "breakdowns", 8, "by").is(2, "breakdowns", 8, "values", 0, "people")
		got.is("weekday", "breakdowns", 12, "by").is(11, "breakdowns", 12, "values", 0, "people")
	}
	n.do("GET", "/v1/results?tag=t&country=FR", "").want(200).is(3, "now", "people").is(4, "now", "orders")
}

// A table's orders may come late. Those that would not be kept are named with the reason, and the others count.
func TestDatesOfOrders(t *testing.T) {
	t.Parallel()
	n, table := open(t), "order,at\nnow,\n"
	for _, days := range []int{-800, -365, 1, 3} {
		table += fmt.Sprintf("%d,%s\n", days, time.Now().UTC().AddDate(0, 0, days).Format(time.DateOnly))
	}
	got := n.do("POST", "/v1/conversions/file", table, "Content-Type", "text/csv").want(200).is(3, "accepted").is(2, "wrong").is(3, "problems", 0, "row").is(6, "problems", 1, "row")
	for i, want := range []string{"is more than two years ago; leave out this order", "is in the future"} {
		if detail := fmt.Sprint(got.get("problems", i, "detail")); !strings.Contains(detail, want) {
			t.Errorf("%s, without %q", detail, want)
		}
	}
	got = n.do("POST", "/v1/conversions/file", table, "Content-Type", "text/csv", "Accept-Language", "zh-CN").want(200).is(3, "known")
	if detail := fmt.Sprint(got.get("problems", 0, "detail")); !strings.Contains(detail, "是两年多以前的；请去掉这笔订单，太早的不会保存") {
		t.Error(detail)
	}
}

// A poster that hangs since this morning is missed as soon as others like it were seen, and one that was taken down as well.
func TestUnseen(t *testing.T) { onOneDay(t, testUnseen) }

func testUnseen(t *testing.T) {
	n, rows, visits := open(t), "", []visit{}
	for _, slug := range []string{"hall", "north", "south"} {
		rows += `{"url":"https://example.org/","slug":"` + slug + `","tags":["t","poster"],"created_at":"2026-10-01T00:00:00Z"}` + "\n"
	}
	n.do("POST", "/v1/imports", rows, "Content-Type", "application/x-ndjson").want(200).is(3, "created")
	n.do("POST", "/v1/links", `{"slug":"new","url":"https://example.org/","tags":["t","poster"]}`).want(201)
	n.do("POST", "/v1/links", `{"slug":"quiet","url":"https://example.org/"}`).want(201)
	n.awaitSearches()
	for ago := 5; ago <= 10; ago++ {
		visits = append(visits, visit{domain: "go.example.com", slug: "hall", people: 15, ago: ago})
	}
	n.count(append(visits, visit{domain: "go.example.com", slug: "north", people: 5}, visit{domain: "go.example.com", slug: "south", people: 5})...)
	n.do("GET", "/v1/results?tag=t", "").want(200).is("hall", "steps", 0, "slug").is("2026-11-26", "steps", 0, "since").is(nil, "steps", 1)
	n.count(visit{domain: "go.example.com", slug: "north", people: 30}, visit{domain: "go.example.com", slug: "south", people: 30})
	n.do("GET", "/v1/results?tag=t", "").want(200).is("hall", "steps", 0, "slug").is(nil, "steps", 1) // it is too new, however busy the hour
	time.Sleep(time.Hour)
	n.count(visit{domain: "go.example.com", slug: "north", people: 70}, visit{domain: "go.example.com", slug: "south", people: 70})
	n.do("GET", "/v1/results?tag=t", "").want(200).is("hall", "steps", 0, "slug").is("new", "steps", 1, "slug").is(nil, "steps", 2)
	n.do("GET", "/v1/results", "").want(200).is("hall", "links", 2, "slug").is("new", "links", 3, "slug").is(0, "links", 3, "people").is("new", "steps", 1, "slug").is("quiet", "links", 4, "slug").is(nil, "steps", 2) // of everything, too
	n.do("PUT", "/v1/campaigns/over", `{"tag":"t","start":"2026-11-20","end":"2026-11-30"}`).want(200)
	n.do("GET", "/v1/results?saved=over", "").want(200).is(90, "now", "people").is(nil, "steps", 0)
}

// Of many splits, those with most orders are judged.
func TestManySplits(t *testing.T) { onOneDay(t, testManySplits) }

func testManySplits(t *testing.T) {
	n := open(t)
	for i := range 7 {
		slug := fmt.Sprint("s", i)
		n.do("POST", "/v1/links", `{"slug":"`+slug+`","url":"https://example.org/","split":{"targets":[{"url":"https://example.org/a","weight":1},{"url":"https://example.org/b","weight":1}]}}`).want(201)
		for range i + 1 {
			n.do("POST", "/v1/conversions", `{"click":"`+n.clickID(slug, time.Minute, map[clicks.Dimension]string{clicks.Route: "split-1"})+`"}`).want(201)
		}
	}
	n.do("GET", "/v1/results", "").want(200).is("s2", "trials", 0, "slug").is("s6", "trials", 4, "slug").is(7, "trials", 4, "targets", 0, "orders")
}

// The goal counts who joined, and not who was in the group before. It stays when a full group is replaced.
func TestGoalOfMembers(t *testing.T) { onOneDay(t, testGoalOfMembers) }

func testGoalOfMembers(t *testing.T) {
	n := open(t)
	n.do("POST", "/v1/live-codes", `{"slug":"a","slots":[{"name":"a","url":"https://chat.example/a","size":40,"counted":"2026-11-01T00:00:00Z"}],`+liveURL+`}`).want(201)
	n.do("PUT", "/v1/campaigns/join", `{"links":["go.example.com/a"],"goal":"members","target":5}`).want(200)
	const path = "/v1/live-codes/go.example.com/a/slots/1"
	reached := func(ids string, joined int) {
		t.Helper()
		n.do("PUT", path+"/members", `{"ids":[`+ids+`]}`).want(200)
		n.do("GET", "/v1/results?saved=join", "").want(200).is(joined, "goal", "reached")
	}
	n.show("a", n.counted("a"), 2)
	reached(`"owner","staff","anna"`, 2) // no more than saw the code
	reached(`"owner","anna","li","max"`, 4)
	reached(`"owner"`, 4)
	time.Sleep(time.Minute)
	n.do("PUT", path+"/code", `{"codes":[{"url":"https://chat.example/b"}],"another":true}`).want(200)
	n.do("GET", "/v1/results?saved=join", "").want(200).is(4, "goal", "reached")
	reached(`"somebody"`, 4)
	reached(`"somebody","else"`, 5)
}

// A mailing has a link for each recipient: its campaign has a page, and can be filtered, however long it takes.
func TestBudgetResultsOfMany(t *testing.T) { onOneDay(t, testResultsOfMany) }

func testResultsOfMany(t *testing.T) {
	const links = 1150
	n, rows, visits := open(t), "", []visit{}
	for i := range links {
		slug := fmt.Sprint("m", i)
		rows += `{"url":"https://example.org/","slug":"` + slug + `","tags":["t"],"created_at":"2026-01-01T00:00:00Z"}` + "\n"
		visits = append(visits, visit{domain: "go.example.com", slug: slug, people: 1, ago: i % 3 * 30, country: []string{"CN", "DE"}[i%2]})
	}
	n.do("POST", "/v1/imports", rows, "Content-Type", "application/x-ndjson").want(200).is(links, "created")
	n.awaitSearches()
	for some := range slices.Chunk(visits, 50) {
		n.count(some...)
		for i := range some { // long ago, without details
			some[i].ago, some[i].summed = 150, true
		}
		n.count(some...)
	}
	n.do("PUT", "/v1/campaigns/mail", `{"tag":"t","start":"2026-09-03","goal":"clicks","target":1000}`).want(200)
	n.do("GET", "/v1/results?saved=mail", "").want(200).is(links, "now", "people").is(1, "coverage").is(links, "goal", "reached").is("CN", "breakdowns", 2, "values", 0, "value")
	n.do("GET", "/v1/results?saved=mail&country=DE", "").want(200).is(links/2, "now", "people").is(links, "goal", "reached")
	n.do("GET", "/v1/stats/totals?saved=mail&country=DE", "").want(200).is(links/2, "people")
	if all := n.do("GET", "/v1/stats/clicks?saved=mail&limit=2000", "").want(200); bytes.Count(all.body, []byte("\n")) != links {
		t.Errorf("%d clicks are listed", bytes.Count(all.body, []byte("\n")))
	}
	n.do("PUT", "/v1/campaigns/old", `{"tag":"t","start":"2026-05-01","end":"2026-08-28"}`).want(200)
	old := n.do("GET", "/v1/results?saved=old", "").want(200).is(833, "now", "people").is(833./links, "coverage").is(417, "breakdowns", 2, "values", 0, "people")
	if report := fmt.Sprint(old.get("report")); !strings.Contains(report, "At least 833 clicks") {
		t.Error(report)
	}
	n.do("GET", "/v1/stats/top?by=country&saved=old", "").want(200).is(833./links, "coverage")
}

// Who knows the page of a campaign or link does not see the next one of the name.
func TestShareOfName(t *testing.T) { onOneDay(t, testShareOfName) }

func testShareOfName(t *testing.T) {
	n := open(t)
	for _, test := range []struct{ what, method, path, body, remove string }{
		{`"campaign":"spring"`, "PUT", "/v1/campaigns/spring", `{}`, "/v1/campaigns/spring"},
		{`"link":"go.example.com/a"`, "POST", "/v1/links", `{"slug":"a","url":"https://example.org/"}`, "/v1/links/go.example.com/a"},
	} {
		n.do(test.method, test.path, test.body)
		_, key, _ := strings.Cut(fmt.Sprint(n.do("POST", "/v1/shares", `{`+test.what+`}`).want(201).get("url")), "#")
		n.as("").do("POST", "/v1/shares/read", `{"key":"`+key+`"}`).want(200)
		n.do("DELETE", test.remove, "").want(204)
		n.do("DELETE", "/v1/trash/go.example.com/a?release=true", "")
		time.Sleep(time.Second)
		if again := n.do(test.method, test.path, test.body); again.status/100 != 2 {
			t.Fatalf("%s: %d %s", test.what, again.status, again.body)
		}
		n.as("").do("POST", "/v1/shares/read", `{"key":"`+key+`"}`).want(404)
	}
}

// Who sees only some links gets the figures and orders of these, also of a utm_campaign, which others use as well.
func TestResultsOfMember(t *testing.T) { onOneDay(t, testResultsOfMember) }

func testResultsOfMember(t *testing.T) {
	n := open(t)
	li := n.invite("Li", `"role":"member"`)
	li.do("POST", "/v1/links", `{"slug":"lis","url":"https://example.org/"}`).want(201)
	n.do("POST", "/v1/links", `{"slug":"other","url":"https://example.org/","tags":["t"]}`).want(201)
	n.do("PUT", "/v1/spaces/brand", `{}`).want(200)
	n.do("POST", "/v1/links", `{"slug":"ours","title":"Our tea","url":"https://example.org/","tags":["t"],"space":"brand"}`).want(201)
	n.count(visit{domain: "go.example.com", slug: "lis", people: 3, campaign: "spring"}, visit{domain: "go.example.com", slug: "lis", people: 1}, visit{domain: "go.example.com", slug: "other", people: 5, campaign: "spring"})
	n.awaitSearches()
	li.do("PUT", "/v1/campaigns/before", `{"utm_campaign":"spring"}`).want(200)
	li.do("PUT", "/v1/campaigns/now", `{"utm_campaign":"spring","compare":"before","goal":"clicks","target":5}`).want(200)
	for slug, campaign := range map[string]string{"lis": "spring", "lis?": "", "other": "spring"} {
		id := n.clickID(strings.TrimSuffix(slug, "?"), time.Minute, map[clicks.Dimension]string{clicks.Campaign: campaign, clicks.Country: "DE"})
		n.do("POST", "/v1/conversions", `{"click":"`+id+`"}`).want(201)
	}
	li.do("GET", "/v1/results?saved=now", "").want(200).is(3, "now", "people").is(1, "now", "orders").is("before", "compared").is(3, "links", 0, "people")
	li.do("GET", "/v1/results?saved=now&from=2026-12-01", "").want(200).is(3, "goal", "reached")
	li.do("GET", "/v1/results?country=de", "").want(200).is(2, "now", "orders")
	li.do("GET", "/v1/results?country=CN", "").want(200).is(0, "now", "orders")

	// Who sees everything publishes only what they may change.
	vera := n.invite("Vera", `"role":"viewer"`)
	n.do("PATCH", "/v1/users/vera", `{"roles":[{"role":"viewer"},{"role":"member","space":"brand"}]}`).want(200)
	vera.do("GET", "/v1/results?tag=t", "").want(200).is("other", "links", 0, "title").is("Our tea", "links", 1, "title")
	_, key, _ := strings.Cut(fmt.Sprint(vera.do("POST", "/v1/shares", `{"tag":"t"}`).want(201).get("url")), "#")
	n.as("").do("POST", "/v1/shares/read", `{"key":"`+key+`"}`).want(200).is("Our tea", "results", "links", 0, "title").is(nil, "results", "links", 1)
	vera.do("POST", "/v1/shares", `{"link":"go.example.com/other"}`).problem(422, "can change")
}

// On Monday at eight, a campaign's report is sent once.
func TestBudgetReportOnMonday(t *testing.T) { onOneDay(t, testReportOnMonday) }

func testReportOnMonday(t *testing.T) {
	monday := time.Until(time.Date(2026, 12, 7, 7, 58, 0, 0, time.UTC))
	n := openWith(t, api.Config{Now: func() time.Time { return time.Now().Add(monday) }, ConsoleURL: "https://go.example"})
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/","tags":["t"]}`).want(201)
	n.count(visit{domain: "go.example.com", slug: "a", people: 30})
	n.do("PUT", "/v1/campaigns/spring", `{"tag":"t","start":"2026-11-30","goal":"clicks","target":5000}`).want(200)
	n.do("PUT", "/v1/campaigns/over", `{"tag":"t","start":"2026-11-02","end":"2026-11-08"}`).want(200)
	told := func() (reports []string) {
		events, _ := n.do("GET", "/v1/events?limit=1000", "").want(200).get("events").([]any)
		for _, e := range events {
			if e := e.(map[string]any); strings.HasPrefix(e["type"].(string), "campaign.") {
				reports = append(reports, fmt.Sprint(e["type"], e["links"]))
			}
		}
		return reports
	}
	if early := told(); len(early) > 0 {
		t.Errorf("before eight: %s", early)
	}
	time.Sleep(10 * time.Minute)
	got := strings.Join(told(), "\n")
	if strings.Count(got, "campaign.report") != 1 || strings.Count(got, "campaign.off_course") != 0 || !strings.Contains(got, "30 clicks") || !strings.Contains(got, "https://go.example/results/spring") {
		t.Errorf("announced:\n%s", got)
	}
	n.do("POST", "/v1/campaigns/none/report", "").problem(404)
	n.do("POST", "/v1/shares", `{"campaign":"over"}`).want(201)
	n.do("POST", "/v1/campaigns/over/report", "").want(202)
	if got := told(); len(got) != 2 || !strings.Contains(got[1], "over, 2 to 8 November") || !strings.Contains(got[1], "https://go.example/shared#") {
		t.Errorf("sent at once: %q", got)
	}
	time.Sleep(24 * time.Hour)
	if got := strings.Join(told(), "\n"); strings.Count(got, "campaign.report") != 2 || strings.Count(got, "campaign.off_course") != 1 {
		t.Errorf("announced until Tuesday:\n%s", got)
	}
}
