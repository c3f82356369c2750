package api_test

import (
	"bytes"
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/api"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

// visit describes visits to a slug of a domain.
type visit struct {
	domain   string
	slug     string
	ago      int           // days
	later    time.Duration // in that day
	people   int
	bots     int
	bot      string // why they are taken for bots
	country  string
	status   string
	browser  string
	campaign string
	missing  bool
	platform string
	source   string
	route    string
	group    string // whose code the visitors were last shown
	summed   bool   // there are no details
}

// onOneDay runs a test at noon of a fake clock, so that the day does not change during the test.
func onOneDay(t *testing.T, test func(*testing.T)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)))
		test(t)
	})
}

// count adds the clicks of visits to the state, as if an edge had sent them. All people are distinct.
func (n *node) count(visits ...visit) {
	n.t.Helper()
	sums, rows := map[clicks.Head]*clicks.Sum{}, map[clicks.Day]*clicks.RowWriter{}
	for _, v := range visits {
		day, hour := clicks.DayOf(time.Now().UTC().AddDate(0, 0, -v.ago).Add(v.later))
		for i := range v.people + v.bots {
			click := clicks.Click{Hour: hour, Missing: v.missing, Visitor: uint32(i)}
			click.Values[clicks.Slug], click.Values[clicks.Country], click.Values[clicks.Campaign] = v.slug, v.country, v.campaign
			click.Values[clicks.Platform], click.Values[clicks.Source], click.Values[clicks.Group] = v.platform, v.source, v.group
			click.Values[clicks.Route], click.Values[clicks.Status], click.Values[clicks.Browser] = v.route, v.status, v.browser
			if i >= v.people {
				click.Values[clicks.Bot] = cmp.Or(v.bot, "crawler")
			}
			for _, subject := range click.AppendSubjects(nil, link.Domain(v.domain)) {
				head := clicks.Head{Day: day, Subject: subject}
				if sums[head] == nil {
					sums[head] = &clicks.Sum{Head: head}
				}
				sums[head].Count(&click)
			}
			if rows[day] == nil && !v.summed {
				rows[day] = &clicks.RowWriter{}
			}
			if row := (clicks.Row{Minute: uint16(hour * 60), Visitor: click.Visitor}); !v.missing && !v.summed {
				row.Texts[clicks.LinkTable] = rows[day].Number(clicks.LinkTable, []byte(v.domain+"\x00"+v.slug))
				for table := clicks.ClientTable; table < clicks.RowTables; table++ {
					row.Texts[table] = rows[day].Number(table, clicks.AppendRowText(nil, table, func(d clicks.Dimension) string { return click.Values[d] }))
				}
				rows[day].Add(&row)
			}
		}
	}
	add, spool := &statepb.AddClicks{Minute: uint32(time.Now().Unix() / 60)}, clicks.NewSpool()
	for _, sum := range sums {
		add.Sums = append(add.Sums, sum.Append(nil))
	}
	for day, writer := range rows {
		add.Rows = append(add.Rows, &statepb.ClickRows{Spool: spool[:], Day: uint32(day), Block: writer.AppendBlock(nil)})
	}
	slices.SortFunc(add.Sums, bytes.Compare)
	add.Spools = []*statepb.ClickProgress{{Spool: spool[:], From: &feedpb.ClickPosition{}, To: &feedpb.ClickPosition{From: 1}}}
	n.state.Do(&statepb.Operation{Operation: &statepb.Operation_AddClicks{AddClicks: add}})
}

const shop = "shop.example"

func clicked(t *testing.T) *node {
	n := open(t)
	n.do("PUT", "/v1/domains/"+shop, `{}`).want(200)
	n.send("POST", "/v1/imports", strings.NewReader(`{"url":"https://example.org/","slug":"a","tags":["t"],"created_at":"2020-01-01T00:00:00Z"}
{"url":"https://example.org/","slug":"b","tags":["t"],"domain":"`+shop+`","created_at":"2020-01-01T00:00:00Z"}
{"url":"https://example.org/","slug":"c","created_at":"2020-01-01T00:00:00Z"}
`), "Content-Type", "application/x-ndjson").want(200).is(3, "created")
	n.awaitSearches()
	const main = "go.example.com"
	n.count(
		visit{domain: main, slug: "a", people: 5, bots: 2, country: "CN"},
		visit{domain: main, slug: "a", people: 3, ago: 1, country: "DE", campaign: "spring"},
		visit{domain: main, slug: "a", people: 4, ago: 30, country: "CN"},
		visit{domain: shop, slug: "b", people: 2, bots: 1},
		visit{domain: main, slug: "nowhere", people: 6, missing: true},
	)
	return n
}

func TestClickTotals(t *testing.T) { onOneDay(t, testClickTotals) }

func testClickTotals(t *testing.T) {
	n := clicked(t)
	for _, test := range []struct {
		query                 string
		people, visitors, all any // nil: absent
		bots, before          int
	}{
		{"", 10, nil, 8, 3, 4},
		{"domain=go.example.com", 8, nil, 8, 2, 4},
		{"slug=a", 8, nil, 8, 2, 4},
		{"slug=b&domain=" + shop, 2, 2, 2, 1, 0},
		{"slug=c", 0, 0, 0, 0, 0},
		{"tag=t", 10, nil, 8, 3, 4},
		{"tag=t&domain=" + shop, 2, 2, 2, 1, 0},
		{"tag=none", 0, 0, 0, 0, 0},
		{"campaign=spring", 3, 3, 3, 0, 0},
		{"missing=true", 6, 6, 6, 0, 0},
		{"slug=a&from=" + url.QueryEscape(time.Now().UTC().Format(time.RFC3339)), 5, 5, 5, 2, 3},
		{"slug=a&from=1999-01-01&to=2000-01-01", 0, 0, 0, 0, 0},
	} {
		got := n.do("GET", "/v1/stats/totals?"+test.query, "").want(200).is(fmt.Sprint(test.people), "people").is(fmt.Sprint(test.bots), "bots").
			is(fmt.Sprint(test.all), "visitor_days").is(fmt.Sprint(test.visitors), "visitors").is(fmt.Sprint(test.before), "before", "people")
		if t.Failed() {
			t.Fatalf("%s: %s", test.query, got.body)
		}
	}
	n.do("PATCH", "/v1/links/go.example.com/c", `{"aliases":["old"]}`).want(200)
	n.count(visit{domain: "go.example.com", slug: "c", people: 1}, visit{domain: "go.example.com", slug: "old", people: 2})
	for _, slug := range []string{"c", "old"} {
		n.do("GET", "/v1/stats/totals?slug="+slug, "").want(200).is("3", "people")
	}
	n.do("GET", "/v1/stats/totals?slug=nothing", "").problem(404, "nothing")
	n.do("GET", "/v1/stats/totals?domain=other.example", "").problem(422, "domain")
	n.do("GET", "/v1/stats/totals?from=yesterday", "").problem(422, "from", "2026-12-01")
	n.do("GET", "/v1/stats/totals?from=2026-12-02&to=2026-12-01", "").problem(422, "from")
	n.do("GET", "/v1/stats/totals?slug=a&tag=t", "").problem(422, "slug", "tag")
}

// Today is determined by the cluster's clock, not by that of the node.
func TestClicksByClusterTime(t *testing.T) { onOneDay(t, testClicksByClusterTime) }

func testClicksByClusterTime(t *testing.T) {
	n := openWith(t, api.Config{Now: func() time.Time { return time.Now().AddDate(0, 0, -3) }})
	n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"a"}`).want(201)
	n.count(visit{domain: "go.example.com", slug: "a", people: 5, ago: 3}, visit{domain: "go.example.com", slug: "a", people: 1})
	n.do("GET", "/v1/stats/totals?days=1", "").want(200).is("5", "people")
}

// Today so far is compared with yesterday until the same hour, also when today is asked for by its date.
func TestClicksOfTodaySoFar(t *testing.T) {
	onOneDay(t, func(t *testing.T) {
		n := clicked(t)
		n.count(visit{domain: "go.example.com", slug: "a", people: 9, ago: 1, later: 5 * time.Hour})
		today := time.Now().UTC().Format(time.DateOnly)
		for _, query := range []string{"days=1", "from=" + today + "&to=" + today} {
			n.do("GET", "/v1/stats/totals?slug=a&"+query, "").want(200).is("5", "people").is("3", "before", "people")
		}
		// So are the days of lists, so that they show the same change as the link's page.
		n.count(visit{domain: "go.example.com", slug: "a", people: 7, ago: 30, later: 5 * time.Hour})
		n.do("GET", "/v1/results?link=go.example.com/a", "").want(200).is("17", "now", "people").is("4", "before", "people")
		n.do("GET", "/v1/links?q=a&sort=slug", "").want(200).is("a", "links", 0, "slug").is("17", "links", 0, "clicks", "people").is("4", "links", 0, "clicks", "before")
	})
}

// A day that is asked for by its date is that day in each domain's zone, also where the next one has begun.
func TestClicksOfDateInSeveralZones(t *testing.T) {
	onOneDay(t, func(t *testing.T) {
		n := clicked(t)
		n.do("PUT", "/v1/domains/"+shop, `{"time_zone":"Asia/Shanghai"}`).want(200)
		today := time.Now().UTC().Format(time.DateOnly)
		time.Sleep(8 * time.Hour) // tomorrow there
		n.count(visit{domain: shop, slug: "b", people: 4, ago: -1})
		n.do("GET", "/v1/stats/totals?from="+today+"&to="+today, "").want(200).is("7", "people")
	})
}

// Links keep their clicks when their domain begins to ignore case, which changes their slugs and aliases.
func TestClicksBeforeFolding(t *testing.T) {
	onOneDay(t, func(t *testing.T) {
		n := open(t)
		n.do("POST", "/v1/links", `{"slug":"Menu","aliases":["Karte"],"url":"https://example.org/","tags":["t"]}`).want(201)
		n.do("POST", "/v1/links", `{"slug":"tea","aliases":["Tee"],"url":"https://example.org/","tags":["t"]}`).want(201)
		n.count(visit{domain: "go.example.com", slug: "Menu", people: 5}, visit{domain: "go.example.com", slug: "Karte", people: 2}, visit{domain: "go.example.com", slug: "Tee", people: 3})
		time.Sleep(time.Hour)
		n.do("PATCH", "/v1/links/go.example.com/tea", `{"title":"Tea"}`).want(200)
		n.do("POST", "/v1/links", `{"slug":"Gone","url":"https://example.org/"}`).want(201)
		n.count(visit{domain: "go.example.com", slug: "Gone", people: 4})
		n.do("DELETE", "/v1/links/go.example.com/Gone", "").want(204)
		time.Sleep(time.Hour)
		n.do("PUT", "/v1/domains/go.example.com", `{"fold_case":true}`).want(200)
		n.do("POST", "/v1/links/go.example.com/gone/restore", "").want(200)
		n.do("GET", "/v1/results?link=go.example.com/gone", "").want(200).is(4, "now", "people")
		n.do("POST", "/v1/links/go.example.com/tea/undo", "").want(200).is("", "title") // not only the case of its alias
		n.count(visit{domain: "go.example.com", slug: "menu", people: 1})
		n.awaitSearches()
		n.do("GET", "/v1/results?tag=t", "").want(200).is(11, "now", "people").is(8, "links", 0, "people")
		n.do("GET", "/v1/results?link=go.example.com/tea", "").want(200).is(3, "now", "people")
	})
}

// Clicks are attributed to the link that had the slug on that day.
func TestClicksOfGivenUpSlugs(t *testing.T) { onOneDay(t, testClicksOfGivenUpSlugs) }

func testClicksOfGivenUpSlugs(t *testing.T) {
	n := clicked(t)
	people := func(slug string, want int) {
		t.Helper()
		n.do("GET", "/v1/stats/totals?days=100&slug="+slug, "").want(200).is(fmt.Sprint(want), "people")
	}
	n.do("POST", "/v1/links/go.example.com/a/rename", `{"slug":"d","no_alias":true}`).want(200)
	people("d", 12)
	n.do("POST", "/v1/links", `{"url":"https://example.org/2","slug":"a"}`).want(201)
	people("a", 5) // those of today, when both links had the slug
	n.do("PATCH", "/v1/links/go.example.com/d", `{"aliases":["e"]}`).want(200)
	n.count(visit{domain: "go.example.com", slug: "e", people: 1})
	n.do("PATCH", "/v1/links/go.example.com/d", `{"aliases":[]}`).want(200)
	people("d", 13)
	n.do("GET", "/v1/stats/totals?days=100&tag=t", "").want(200).is("15", "people")
}

func TestClickSeries(t *testing.T) { onOneDay(t, testClickSeries) }

func testClickSeries(t *testing.T) {
	n := clicked(t)
	days := n.do("GET", "/v1/stats/series?slug=a", "").want(200).is("day", "step").is("UTC", "time_zone").
		is("5", "points", 29, "people").is("5", "points", 29, "visitors").is("3", "points", 28, "people").is("0", "points", 0, "people").is("4", "before", 29, "people")
	if points, _ := days.get("points").([]any); len(points) != 30 {
		t.Errorf("%d days", len(points))
	}
	today := time.Now().UTC().Format(time.DateOnly)
	hours := n.do("GET", "/v1/stats/series?slug=a&from="+today, "").want(200).is("hour", "step")
	if points, _ := hours.get("points").([]any); len(points) != 24 {
		t.Errorf("%d hours", len(points))
	}
	n.do("GET", "/v1/stats/series?step=year&from=2020-03-01&to=2022-01-01", "").want(200).is("2020-01-01T00:00:00Z", "points", 0, "at").is("2022-01-01T00:00:00Z", "points", 2, "at")
	n.do("GET", "/v1/stats/series?step=week&from=2026-12-20&to=2026-12-21", "").want(200).is("2026-12-14T00:00:00Z", "points", 0, "at").is("2026-12-21T00:00:00Z", "points", 1, "at")
	n.do("GET", "/v1/stats/series?step=hour&from=2020-03-01&to=2022-01-01", "").problem(422, "1000 points")
	n.do("GET", "/v1/stats/series?step=second", "").problem(422, "step")

	// Steps of a minute cover the last two hours, regardless of the period.
	minute := n.do("GET", "/v1/stats/series?step=minute&days=90&slug=a", "").want(200).is("minute", "step")
	people := 0.0
	for _, which := range []string{"points", "before"} {
		points, _ := minute.get(which).([]any)
		if len(points) != 120 {
			t.Errorf("%d minutes", len(points))
		}
		for _, p := range points {
			people += p.(map[string]any)["people"].(float64)
		}
	}
	if people != 8 { // without clicks that are weeks old
		t.Errorf("%v clicks in the last minutes", people)
	}

	// Days are in the domain's time zone, and may have 25 hours.
	n.do("PUT", "/v1/domains/"+shop, `{"time_zone":"Europe/Berlin"}`).want(200)
	long := n.do("GET", "/v1/stats/series?domain="+shop+"&from=2026-10-25&to=2026-10-25", "").want(200).is("Europe/Berlin", "time_zone").
		is("2026-10-25T00:00:00+02:00", "points", 0, "at").is("2026-10-25T23:00:00+01:00", "points", 24, "at")
	if points, _ := long.get("points").([]any); len(points) != 25 {
		t.Errorf("%d hours", len(points))
	}
}

func TestTopClicks(t *testing.T) { onOneDay(t, testTopClicks) }

func testTopClicks(t *testing.T) {
	n := clicked(t)
	n.do("GET", "/v1/stats/top?by=country", "").want(200).is("CN", "values", 0, "value").is("5", "values", 0, "people").is("2", "values", 0, "bots").
		is("4", "values", 0, "before", "people").is("DE", "values", 1, "value").is("2", "none", "people").is("0", "other", "people")
	n.do("GET", "/v1/stats/top?by=country&limit=1", "").want(200).is("3", "other", "people")
	n.do("GET", "/v1/stats/top?by=bot", "").want(200).is("crawler", "values", 0, "value").is("3", "values", 0, "bots")
	for _, query := range []string{"", "&tag=t"} {
		n.do("GET", "/v1/stats/top?by=slug"+query, "").want(200).is("a", "values", 0, "value").is("8", "values", 0, "people").
			is("go.example.com", "values", 0, "domain").is("b", "values", 1, "value").is(shop, "values", 1, "domain")
	}
	n.do("GET", "/v1/stats/top?by=slug&missing=true", "").want(200).is("nowhere", "values", 0, "value").is("6", "values", 0, "people").is(nil, "values", 0, "linked")
	n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"nowhere"}`).want(201)
	n.do("GET", "/v1/stats/top?by=slug&missing=true", "").want(200).is("nowhere", "values", 0, "value").is("true", "values", 0, "linked")
	n.count(visit{domain: "go.example.com", slug: "A", people: 7, missing: true})
	n.do("GET", "/v1/stats/top?by=slug&missing=true", "").want(200).is("A", "values", 0, "value").is("a", "values", 0, "like")
	n.do("PATCH", "/v1/links/go.example.com/a", `{"title":"Spring tea"}`).want(200)
	n.do("GET", "/v1/stats/top?by=slug", "").want(200).is("Spring tea", "values", 0, "name")
	n.do("POST", "/v1/live-codes", `{"slug":"l","slots":[{"name":"Tea friends"}],"fallback":{"url":"https://example.org/"}}`).want(201)
	n.count(visit{domain: "go.example.com", slug: "c", people: 30, source: "l.1"}, visit{domain: "go.example.com", slug: "c", people: 20, source: "qr:Old street"}, visit{domain: "go.example.com", slug: "c", people: 10, source: "qr:l.1"})
	n.do("GET", "/v1/stats/top?by=source", "").want(200).is("Tea friends", "values", 0, "name").is("Old street", "values", 1, "name").is("Tea friends", "values", 2, "name")
	n.do("GET", "/v1/stats/top?by=weather", "").problem(422, "by")
	n.do("GET", "/v1/stats/top", "").problem(422, "by")
}

// Links are ordered by the clicks on all of their slugs.
func TestLinksByClicks(t *testing.T) { onOneDay(t, testLinksByClicks) }

func testLinksByClicks(t *testing.T) {
	n := clicked(t)
	n.awaitSearches()
	n.do("POST", "/v1/links/go.example.com/a/rename", `{"slug":"new"}`).want(200)
	n.count(visit{domain: "go.example.com", slug: "new", people: 1})
	for _, query := range []string{"", "&tag=t", "&from=" + time.Now().AddDate(0, 0, -40).Format(time.DateOnly)} {
		n.do("GET", "/v1/stats/top?by=slug&limit=1"+query, "").want(200).is("new", "values", 0, "value").is("2", "values", 0, "bots").is("2", "other", "people")
	}
	n.do("GET", "/v1/stats/top?by=slug", "").want(200).is("9", "values", 0, "people").is("4", "values", 0, "before", "people").is("0", "other", "people")
	n.do("GET", "/v1/stats/top?by=slug&slug=new", "").want(200).is("a", "values", 0, "value").is("new", "values", 1, "value")

	page, slugs := "/v1/links?sort=clicks&limit=1", []any{}
	for next := ""; ; {
		got := n.do("GET", page+next, "").want(200).is("3", "total")
		slugs = append(slugs, got.get("links", 0, "slug"), got.get("links", 0, "clicks", "people"))
		if got.get("next_cursor") == nil {
			break
		}
		next = "&cursor=" + got.get("next_cursor").(string)
	}
	if got := fmt.Sprint(slugs); got != "[new 9 b 2 c 0]" {
		t.Errorf("by clicks: %s", got)
	}
	export := n.do("GET", "/v1/exports?sort=clicks", "").want(200).body
	at := func(slug string) int { return bytes.Index(export, []byte(`"slug":"`+slug+`"`)) }
	if first, second, third := at("new"), at("b"), at("c"); first < 0 || second < first || third < second {
		t.Errorf("exported by clicks: %s", export)
	}
	if other := n.do("GET", "/v1/exports?format=yourls-plugin", "").want(200).body; !bytes.Contains(other, []byte("/new/,https://example.org/,1")) {
		t.Errorf("exported for YOURLS: %s", other)
	}
	for _, format := range exchange.Written() { // importing an export changes nothing
		file := string(n.do("GET", "/v1/exports?domain="+shop+"&format="+string(format), "").want(200).body)
		n.do("POST", "/v1/imports?domain="+shop, file).want(200).is(0, "failed").is(0, "created")
		n.do("POST", "/v1/imports?on_conflict=update&domain="+shop, file).want(200).is(0, "updated")
	}
	n.do("GET", "/v1/links?sort=clicks&tag=t&domain="+shop, "").want(200).is("1", "total").is("b", "links", 0, "slug").is("1", "links", 0, "clicks", "bots")
	n.do("GET", "/v1/links?sort=clicks&cursor=x", "").problem(400, "cursor")
	n.do("GET", "/v1/links?sort=clicks&dead=true", "").problem(422, "sort")
	n.do("GET", "/v1/links", "").want(200).is("9", "links", 2, "clicks", "people").is("6", "links", 2, "clicks", "days", 29)
}

// A hint reports an app whose visits have stopped while others continue.
func TestClickHints(t *testing.T) { onOneDay(t, testClickHints) }

func testClickHints(t *testing.T) {
	n := open(t)
	const main = "go.example.com"
	for ago := range 9 {
		n.count(visit{domain: main, slug: "a", people: 30, ago: ago, platform: "browser"})
		if ago >= 2 {
			n.count(visit{domain: main, slug: "a", people: 10, ago: ago, platform: "wechat"}, visit{domain: main, slug: "a", people: 7, ago: ago, platform: "qq"})
		}
	}
	n.count(visit{domain: main, slug: "a", people: 1, platform: "qq"}, visit{domain: main, slug: "a", people: 300, ago: 5, platform: "weibo"})
	last := time.Now().UTC().AddDate(0, 0, -2).Format(time.DateOnly)
	got := n.do("GET", "/v1/stats/totals", "").want(200).is("countries_unknown", "hints", 0, "kind").
		is("app_silent", "hints", 1, "kind").is("wechat", "hints", 1, "platform").is(main, "hints", 1, "domain").is(last, "hints", 1, "last_day")
	if hints, _ := got.get("hints").([]any); len(hints) != 2 {
		t.Errorf("%d hints: %s", len(hints), got.body)
	}
	n.do("GET", "/v1/stats/totals?to="+last, "").want(200).is("countries_unknown", "hints", 0, "kind").is(nil, "hints", 1)
	n.do("GET", "/v1/stats/totals?missing=true", "").want(200).is(nil, "hints", 0)
}

// A token that is limited to a domain sees only the clicks there.
func TestClicksWithinDomains(t *testing.T) { onOneDay(t, testClicksWithinDomains) }

func testClicksWithinDomains(t *testing.T) {
	n := clicked(t)
	token, _ := n.do("POST", "/v1/tokens", `{"name":"x","scopes":["clicks:read"],"domains":["`+shop+`"]}`).want(201).get("token").(string)
	limited := n.as(token)
	limited.do("GET", "/v1/stats/totals", "").want(200).is("2", "people")
	limited.do("GET", "/v1/stats/totals?tag=t", "").want(200).is("2", "people")
	limited.do("GET", "/v1/stats/totals?domain=go.example.com", "").want(403)
	limited.do("GET", "/v1/stats/top?by=slug&slug=a", "").want(403)
}
