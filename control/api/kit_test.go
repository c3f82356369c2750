package api_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

func quoted(text string) string {
	q, _ := json.Marshal(text) // a string always has a JSON form
	return string(q)
}

// Everything in a template is made at once, under free names, and undone at once, but for what was changed since.
func TestKitUse(t *testing.T) {
	t.Parallel()
	n := open(t)
	const body = `{"kit":"benefits","answers":{"shop":"Tea & <b>Co</b>","site":"tea.example","app":"WeChat","groups":"2"}`
	n.do("GET", "/v1/kits", "").want(200).is("benefits", "kits", 0, "name").is(0, "kits", 0, "uses")
	n.do("GET", "/v1/kits", "", "Accept-Language", "zh-CN").want(200).is("福利群", "kits", 0, "title")
	n.do("POST", "/v1/kit-uses", body+`,"dry_run":true}`).want(200).is("friends", "links", 0, "slug").
		is("Friends of Tea & <b>Co</b>", "links", 0, "title").is("Friends 2", "links", 0, "live", "slots", 1, "name").is(200, "links", 0, "live", "slots", 1, "size").
		is("https://tea.example/", "links", 1, "week", "entries", 0, "url")
	n.do("GET", "/v1/links/go.example.com/friends", "").problem(404)
	first := n.do("POST", "/v1/kit-uses", body+"}").want(201).is("this-week", "links", 1, "slug").is("friends", "campaigns", 0).get("id").(string)
	second := n.do("POST", "/v1/kit-uses", body+"}").want(201).is("friends-2", "links", 0, "slug").is("friends-2", "campaigns", 0).get("id").(string)
	n.do("GET", "/v1/campaigns/friends-2", "").want(200).is("go.example.com/friends-2", "links", 0)
	n.do("GET", "/v1/kits", "").want(200).is(2, "kits", 0, "uses")
	n.do("GET", "/v1/kit-uses", "").want(200).is(second, "uses", 0, "id").is(first, "uses", 1, "id")
	n.do("PATCH", "/v1/links/go.example.com/friends", `{"title":"Ours"}`).want(200)
	n.do("DELETE", "/v1/kit-uses/"+first, "").want(200).is("go.example.com/friends", "left", 0).is(nil, "left", 1)
	n.do("DELETE", "/v1/kit-uses/"+first, "").problem(404)
	n.do("DELETE", "/v1/kit-uses/"+second, "").want(200).is(nil, "left", 0)
	n.do("GET", "/v1/campaigns/friends", "").problem(404)
	n.do("POST", "/v1/links", `{"slug":"this-week","url":"https://example.org/"}`).want(201) // the slug is free again
}

// Undoing the use of a template whose links have been visited moves them to the trash, however soon.
func TestKitUndoneInUse(t *testing.T) {
	t.Parallel()
	n := open(t)
	id := n.do("POST", "/v1/kit-uses", `{"kit":"benefits","answers":{"shop":"Tea","site":"tea.example","app":"WeChat"}}`).want(201).get("id").(string)
	n.count(visit{domain: "go.example.com", slug: "this-week", people: 3})
	n.do("GET", "/v1/kit-uses", "").want(200).is(0, "uses", 0, "links", 0, "clicks", "people").is(3, "uses", 0, "links", 1, "clicks", "people")
	n.do("DELETE", "/v1/kit-uses/"+id, "").want(200).is("[]", "left")
	n.do("POST", "/v1/links/go.example.com/friends/restore", "").want(200)
	n.do("POST", "/v1/links/go.example.com/this-week/restore", "").want(200).is("this-week", "slug")
}

// An address is replaced however the question's example and the answer are written.
func TestKitAddresses(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/live-codes", `{"slug":"vip","title":"VIP","slots":[{"name":"one"}]}`).want(201)
	n.do("POST", "/v1/links", `{"slug":"tea","url":"https://shop.tea.example/order/1","week":{"entries":[{"days":["mon"],"title":"Monday","url":"https://shop.tea.example/order","text":"Order at shop.tea.example/order: {link}"}]}}`).want(201)
	for _, example := range []string{"shop.tea.example/order", "https://shop.tea.example/order/"} {
		file := n.do("POST", "/v1/kits/export", `{"name":"tea","links":["go.example.com/tea","go.example.com/vip"],"questions":[{"ask":"Where?","example":"`+example+`"}]}`).want(200).get("file").(string)
		if strings.Contains(file, "go.example.com") {
			t.Errorf("a live code without an address of its own has ours:\n%s", file)
		}
		for _, answer := range []string{"m.cloud.example/shop", "https://m.cloud.example/shop"} {
			n.do("POST", "/v1/kit-uses", `{"dry_run":true,"file":`+quoted(file)+`,"answers":{"q1":"`+answer+`"}}`).want(200).
				is("https://m.cloud.example/shop/1", "links", 0, "url").is("https://m.cloud.example/shop", "links", 0, "week", "entries", 0, "url").
				is("Order at https://m.cloud.example/shop: {link}", "links", 0, "week", "entries", 0, "text")
		}
	}
	// A word is not an address, even if one begins with it.
	n.do("POST", "/v1/kits/export", `{"name":"tea","links":["go.example.com/tea"],"questions":[{"ask":"What?","example":"shop"}]}`).want(200)
	const head = "template: 1\nname: x\ntitle: X\nquestions: [{name: site, ask: Where, example: a.example}]\nlinks: "
	for _, answer := range []string{"b.example", "https://b.example"} {
		n.do("POST", "/v1/kit-uses", `{"dry_run":true,"file":`+quoted(head+"[{slug: a, url: 'https://{{site}}/x'}, {slug: b, url: 'https://m.{{site}}/x'}]")+`,"answers":{"site":"`+answer+`"}}`).want(200).
			is("https://b.example/x", "links", 0, "url").is("https://m.b.example/x", "links", 1, "url")
	}
}

// Answers may have the digits and signs of Chinese keyboards. What is wrong with one is said of the question, not of the links that have it.
func TestKitAnswers(t *testing.T) {
	t.Parallel()
	n := open(t)
	const body = `{"kit":"benefits","dry_run":true,"answers":{"shop":"x","groups":"２","live":"%s"}}`
	for _, hours := range []string{"１９：００－２１：００", "19：00—21：00", "19:00～21:00", "19：00 —— 21：00"} {
		n.do("POST", "/v1/kit-uses", fmt.Sprintf(body, hours)).want(200).is("19:00-21:00", "links", 1, "week", "entries", 1, "hours").is("Friends 2", "links", 0, "live", "slots", 1, "name")
	}
	n.do("POST", "/v1/kit-uses", fmt.Sprintf(body, "7 to 9 in the evening")).problem(422, `answers.live "7 to 9 in the evening" is not a time range`).is("body.answers.live", "errors", 0, "location")
	n.do("POST", "/v1/kit-uses", `{"kit":"benefits","dry_run":true,"answers":{"site":"微信小程序"}}`, "Accept-Language", "zh-CN").problem(422, `不是网址；写成 https://www.example.com 这样`).is("body.answers.site", "errors", 0, "location")
	n.do("POST", "/v1/kit-uses", `{"kit":"flash-sale","dry_run":true,"answers":{"start":"２０２７－０５－３１"}}`).want(200).is("2027-05-31", "links", 2, "week", "entries", 1, "date")
}

// A flash sale can lead to a group that exists. People can join before it begins, and until it is over.
func TestKitGroup(t *testing.T) {
	t.Parallel()
	n := open(t)
	const body = `{"kit":"flash-sale","answers":{"shop":"Tea","goods":"Oolong","page":"tea.example","start":"2090-05-01","app":"WeChat"%s}}`
	n.do("POST", "/v1/kit-uses", fmt.Sprintf(body, "")).want(201).is("regulars", "links", 0, "live", "next").is("regulars", "links", 1, "slug").
		is(nil, "links", 0, "not_before").is("2090-05-04T10:00:00Z", "links", 0, "not_after")
	n.do("POST", "/v1/kit-uses", fmt.Sprintf(body, `,"next":"regulars"`)).want(201).is("flash-2", "links", 0, "slug").is("regulars", "links", 0, "live", "next").is("sale-2", "links", 1, "slug")
	for _, next := range []string{"regs", "sale", "https://go.example.com/regulars"} {
		n.do("POST", "/v1/kit-uses", fmt.Sprintf(body, `,"next":"`+next+`"`)).problem(422, "is not a live code on go.example.com").is("body.answers.next", "errors", 0, "location")
	}
	n.invite("Mia", `"role":"member"`).do("POST", "/v1/kit-uses", fmt.Sprintf(body, `,"next":"regulars"`)).problem(422, "is not a live code")
}

// A live code in a template leads to the one that comes next there, even if an example occurs in its slug.
func TestKitNext(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/live-codes", `{"slug":"tea-vip","slots":[{"name":"one"}]}`).want(201)
	n.do("POST", "/v1/live-codes", `{"slug":"tea","next":"tea-vip","slots":[{"name":"one"}]}`).want(201)
	file := n.do("POST", "/v1/kits/export", `{"name":"tea","links":["go.example.com/tea","go.example.com/tea-vip"],"questions":[{"ask":"What?","example":"tea"}]}`).want(200).get("file").(string)
	n.do("POST", "/v1/kit-uses", `{"dry_run":true,"file":`+quoted(file)+`,"answers":{"q1":"coffee"}}`).want(200).is("tea-vip-2", "links", 0, "live", "next").is("tea-vip-2", "links", 1, "slug")
}

// Dates in a template follow from the day that whoever uses it chooses.
func TestKitDates(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/kit-uses", `{"kit":"flash-sale","answers":{"shop":"Tea","goods":"Oolong","page":"tea.example","start":"2090-05-01","app":"WeChat"}}`).want(201)
	file := n.do("POST", "/v1/kits/export", `{"name":"tea","links":["go.example.com/flash","go.example.com/sale"]}`).want(200).get("file").(string)
	if strings.Contains(file, "2090") {
		t.Errorf("the file has dates of our own:\n%s", file)
	}
	n.do("POST", "/v1/kit-uses", `{"dry_run":true,"file":`+quoted(file)+`,"answers":{"first_day":"2091-01-31"}}`).want(200).is("2091-01-31", "links", 1, "week", "entries", 0, "date").
		is("2091-02-03", "links", 1, "week", "entries", 3, "date").is("2091-02-04T10:00:00Z", "links", 0, "not_after").is("Starts on 2091-02-01 at 10, and lasts three days", "links", 0, "live", "notice")
}

// All dates of links follow, whatever their time zone, but none in an address, which would lead nowhere.
func TestKitTimes(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/links", `{"slug":"menu","url":"https://tea.example/?a=1&day=2090-05-01","week":{"entries":[{"date":"2090-05-01","title":"Opens on 2090-05-01","url":"https://tea.example/2090-05-01/menu"}]},
		"routes":[{"when":{"from":"2090-05-01T00:00:00+08:00","until":"2090-05-06T00:00:00+08:00"},"to":"https://tea.example/early"}]}`).want(201)
	n.do("POST", "/v1/links", `{"slug":"page","url":"https://tea.example/","page":{"buttons":[{"title":"Menu","url":"https://tea.example/menu","from":"2090-05-01T00:00:00Z","until":"2090-05-04T00:00:00Z"}]}}`).want(201)
	for example, url := range map[string]string{"": "https://tea.example/2090-05-01/menu", "tea.example/2090-05-01": "https://new.example/menu"} {
		file := n.do("POST", "/v1/kits/export", `{"name":"tea","links":["go.example.com/menu","go.example.com/page"],"questions":[{"ask":"Where?","example":"`+example+`"}]}`).want(200).get("file").(string)
		n.do("POST", "/v1/kit-uses", `{"dry_run":true,"file":`+quoted(file)+`,"answers":{"first_day":"2091-01-31","q1":"new.example"}}`).want(200).
			is("2091-01-31", "links", 0, "week", "entries", 0, "date").is("Opens on 2091-01-31", "links", 0, "week", "entries", 0, "title").is(url, "links", 0, "week", "entries", 0, "url").is("https://tea.example/?a=1&day=2090-05-01", "links", 0, "url").
			is("2091-01-30T16:00:00Z", "links", 0, "routes", 0, "when", "from").is("2091-02-04T16:00:00Z", "links", 0, "routes", 0, "when", "until").
			is("2091-01-31T00:00:00Z", "links", 1, "page", "buttons", 0, "from").is("2091-02-03T00:00:00Z", "links", 1, "page", "buttons", 0, "until")
	}
}

// All templates that come with Suodi can be made and undone, and where orders are the goal, their links say which click brought one.
func TestShippedKits(t *testing.T) {
	t.Parallel()
	n := open(t)
	for _, language := range []string{"en", "zh"} {
		kits, _ := n.do("GET", "/v1/kits", "", "Accept-Language", language).want(200).get("kits").([]any)
		for i := range kits {
			k := kits[i].(map[string]any)
			answers := map[string]string{}
			for _, q := range k["questions"].([]any) {
				q := q.(map[string]any)
				if example, _ := q["example"].(string); example != "" {
					answers[q["name"].(string)] = example
				} else if choices, _ := q["choices"].([]any); choices != nil {
					answers[q["name"].(string)] = choices[0].(map[string]any)["title"].(string)
				}
			}
			body, _ := json.Marshal(map[string]any{"kit": k["name"], "answers": answers}) // texts have a JSON form
			made := n.do("POST", "/v1/kit-uses", string(body), "Accept-Language", language).want(201)
			if name := made.get("campaigns", 0); name != nil {
				goal := n.do("GET", fmt.Sprint("/v1/campaigns/", name), "").want(200)
				for _, l := range goal.get("links").([]any) {
					if l := n.do("GET", fmt.Sprint("/v1/links/", l), "").want(200); goal.get("goal") == "orders" {
						l.is("sclid", "click_parameter")
					}
				}
			}
			n.do("DELETE", fmt.Sprint("/v1/kit-uses/", made.get("id")), "").want(200).is("[]", "left")
		}
	}
	n.do("GET", "/v1/links", "").want(200).is("[]", "links")
	n.do("GET", "/v1/campaigns", "").want(200).is("[]", "campaigns")
}

// What was built here is a template elsewhere: without codes, and with its pictures.
func TestKitTravels(t *testing.T) {
	t.Parallel()
	n, m := open(t), open(t)
	n.do("POST", "/v1/live-codes", `{"slug":"tea","title":"Riverside Tea","next":"vip","slots":[{"name":"Riverside Tea 1","url":"https://weixin.qq.com/g/secret","size":200}],"fallback":{"url":"https://riverside.example/shop"}}`).want(201)
	n.do("POST", "/v1/links", `{"slug":"tea-week","url":"https://riverside.example/","note":"secret","tags":["tea","partner:secret"],"week":{"entries":[{"days":["mon"],"title":"Monday","url":"https://riverside.example/a"},{"date":"2020-01-01","title":"secret","url":"https://riverside.example/"}]}}`).want(201)
	n.do("PUT", "/v1/weeks/go.example.com/tea-week/entries/0/picture", dot, "Content-Type", "image/gif").want(200)
	n.do("PUT", "/v1/campaigns/tea", `{"title":"Riverside Tea","links":["go.example.com/secret","go.example.com/tea"],"goal":"clicks","target":9}`).want(200)
	n.do("PUT", "/v1/campaigns/others", `{"tag":"partner:secret"}`).want(200)
	n.do("POST", "/v1/links", `{"slug":"tea-page","url":"https://riverside.example/","page":{"buttons":[{"title":"Riverside Tea","url":"https://go.example.com/tea"},{"title":"secret","url":"https://riverside.example/","until":"2020-01-01T00:00:00Z"}]}}`).want(201)
	file := n.do("POST", "/v1/kits/export", `{"name":"tea","author":"Lan","links":["go.example.com/tea","go.example.com/tea-week","go.example.com/tea-page"],"campaigns":["tea","others"],
		"questions":[{"name":"shop","ask":"What is your shop called?","example":"Riverside Tea"},{"ask":"Where is it?","example":"https://riverside.example"}]}`).want(200).get("file").(string)
	if strings.Contains(file, "secret") {
		t.Errorf("the file has what must stay here:\n%s", file)
	}
	m.do("POST", "/v1/kit-uses", `{"dry_run":true,"file":`+quoted(file)+`}`).want(200).is("Lan", "kit", "author").is("What is your shop called?", "kit", "questions", 0, "ask")
	m.do("POST", "/v1/kit-uses", `{"dry_run":true,"file":`+quoted(file)+`,"answers":{"shop":"Harbour Tea","q2":"https://harbour.example/buy"}}`).want(200).
		is("https://harbour.example/buy", "links", 1, "url")
	m.do("POST", "/v1/kit-uses", `{"file":`+quoted(file)+`,"answers":{"shop":"Harbour Tea","q2":"https://harbour.example/"}}`).want(201).
		is("Harbour Tea 1", "links", 0, "live", "slots", 0, "name").is("https://harbour.example/shop", "links", 0, "url").is("tea", "campaigns", 0).
		is("Harbour Tea", "links", 2, "page", "buttons", 0, "title").is("https://go.example.com/tea", "links", 2, "page", "buttons", 0, "url")
	m.do("GET", "/v1/campaigns/tea", "").want(200).is("go.example.com/tea", "links", 0).is(nil, "links", 1).is(9, "target")
	m.do("GET", "/v1/campaigns/others", "").want(200).is("go.example.com/tea-page", "links", 2)
	picture := m.do("GET", "/v1/links/go.example.com/tea-week", "").want(200).is("https://harbour.example/a", "week", "entries", 0, "url").get("week", "entries", 0, "picture").(string)
	m.do("GET", "/v1/weeks/go.example.com/tea-week/pictures/"+picture, "").want(200)
}

// A template asks for all that is its maker's, and says what it leaves out.
func TestKitAsksForAddresses(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/live-codes", `{"slug":"shops","title":"Shops",
		"fallback":{"url":"https://first.example/"},"slots":[
		{"name":"North 1","topic":"North"},{"name":"North 2","topic":"North"},{"name":"South 1","topic":"South"}]}`).
		want(201)
	n.do("POST", "/v1/links", `{"slug":"week","url":"https://first.example/","week":{"entries":[
		{"days":["mon"],"title":"Bread","url":"https://market.example/item?id=1&shop=first","text":"看www.first.example/a。{link}"},
		{"date":"2020-01-01","title":"Opening","url":"https://first.example/"}]}}`).want(201)
	packed := n.do("POST", "/v1/kits/export", `{"name":"x","links":["go.example.com/shops","go.example.com/week"]}`).
		want(200)
	packed.is("more_groups", "left_out", 0, "what").
		is("past_post", "left_out", 1, "what").
		is("Opening", "left_out", 1, "name")
	packed.is("Where should “Bread” lead?", "questions", 1, "ask").
		is("North, South", "questions", 3, "example").
		is(nil, "questions", 4)

	use := `{"file":` + quoted(packed.get("file").(string)) + `,"answers":{"topics_4":"East, West, Old town"`
	n.do("POST", "/v1/kit-uses", use+`,"address_1":""}}`).problem(422, "address_1") // as the console sends it
	made := n.do(
		"POST",
		"/v1/kit-uses",
		use+`,"address_1":"two.example","address_2":"two.example/b","address_3":"two.example/c"}}`,
	)
	made.want(201).
		is("Old town 1", "links", 0, "live", "slots", 2, "name").
		is("https://two.example/b", "links", 1, "week", "entries", 0, "url")
	if links := fmt.Sprint(made.get("links")); strings.Contains(links, "first") || strings.Contains(links, "North") {
		t.Errorf("the second shop has what is the first one's: %s", links)
	}
}

// A bad file is refused with the field that is wrong, and nothing is made.
func TestKitRefused(t *testing.T) {
	t.Parallel()
	n := open(t)
	const head = "template: 1\nname: x\ntitle: X\n"
	for file, want := range map[string]string{
		"template: 2\nsomething: new\n":   "newer format",
		"name: x\n":                       "the first line of the file must be",
		head + "colour: red\nlinks: []\n": "templates have no field colour",
		head + "links: &a [*a]\n":         "cannot be read",
		head + "links: [{slug: a, url: 'https://e.org/', titel: X}]":                                                           "links[0].titel",
		head + "links: [{slug: a, url: 'https://e.org/', title: 'Hi <script>alert(1)</script>'}]":                              "links[0].title",
		head + "links: [{slug: a, url: 'https://e.org/', title: '{{who}}'}]":                                                   "{{who}}",
		head + "links: [{slug: a, url: 'nonsense'}]":                                                                           "links[0].url",
		head + "links: [{slug: a, url: 'https://e.org/', live: {next: b}}, {slug: b, url: 'https://e.org/', live: {next: a}}]": "would send members in a circle",
		head + "links: [{slug: a, url: 'https://e.org/'}]\ncampaigns: [{name: x, goal: fame, target: 1, colour: red}]":         "campaigns[0]",
	} {
		n.do("POST", "/v1/kit-uses", `{"file":`+quoted(file)+`}`).problem(422, want)
	}
	n.do("POST", "/v1/kit-uses", `{"file":`+quoted(head+strings.Repeat("# large\n", 130_000))+`}`).problem(422, "use at most 960")
	n.do("POST", "/v1/kit-uses", strings.Repeat(" ", 50<<20)).problem(413, "51200 KB, at most 1920")
	n.do("POST", "/v1/kit-uses", `{"kit":"benefits","answers":{"shop":"x","app":"WeChat"}}`).problem(422, "answers.site")
	n.do("POST", "/v1/kit-uses", `{"kit":"benefits","answers":{"shop":"x","site":"x.example","app":"Fax"}}`).problem(422, "such as WhatsApp")
	n.do("GET", "/v1/links", "").want(200).is(nil, "links", 0)
}

// A script that exports a template and uses it need not know the questions that the export adds.
func TestKitKeepsWhatIsNotAnswered(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.create(`"slug":"menu","url":"https://one.example/menu?table=1"`).want(201)
	n.do("POST", "/v1/live-codes", `{"slug":"club","slots":[{"name":"North 1","topic":"North"}],`+liveURL+`}`).want(201)
	const export = `{"name":"tea","links":["go.example.com/menu","go.example.com/club"]}`
	file := n.do("POST", "/v1/kits/export", export).want(200).get("file").(string)
	n.do("POST", "/v1/kit-uses", `{"file":`+quote(file)+`}`).want(201).
		is("https://one.example/menu?table=1", "links", 0, "url").is("North 1", "links", 1, "live", "slots", 0, "name")
	n.do("POST", "/v1/kit-uses", `{"file":`+quote(file)+`,"answers":{"address_1":"two.example/card"}}`).want(201).
		is("https://two.example/card", "links", 0, "url")
}
