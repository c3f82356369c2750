package api_test

import (
	"encoding/json"
	"testing"
	"testing/synctest"
)

// Mistakes are explained in the reader's language, and keep the words of the rules.
func TestCheckFilterInChinese(t *testing.T) {
	t.Parallel()
	n := open(t)
	check := func(rule string) *answer {
		return n.do("POST", "/v1/filters/x/check", `{"source":"name: x\nrules:\n  - `+rule+`\n"}`, "Accept-Language", "zh-CN").want(200)
	}
	check(
		`{when: true, then: dney}`,
	).is(`then 是 "dney"；应为 pass、allow、deny、guide、route、log；是不是 "deny"？`, "errors", 0, "message")
	check(
		`{when: visit.user_agnet == '', then: deny}`,
	).is(`不认识 "visit.user_agnet"；是不是 "visit.user_agent"？`, "errors", 0, "message")
	check(
		`{when: visit.referrer_host in lists.rivals, then: deny}`,
	).is("还没有名单 rivals，所以里面什么都没有；请先建立", "warnings", 0, "message")
}

// TestCheckFilter checks rule sets as an editor does, and tries them on a visit.
func TestCheckFilter(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		const wechat = "Mozilla/5.0 (Linux; Android 14) AppleWebKit/537.36 Chrome/116.0.0.0 Mobile Safari/537.36 MicroMessenger/8.0.49"
		check := func(name, source, visit string) *answer {
			text, err := json.Marshal(source)
			if err != nil {
				t.Fatal(err)
			}
			return n.do("POST", "/v1/filters/"+name+"/check", `{"source":`+string(text)+`,"visit":`+visit+`}`)
		}
		const night = `name: night
params:
  until: {type: int, default: 22}
rules:
  - name: abroad
    when: visit.country != "CN"
    then: allow
  - name: in apps
    when: visit.hour >= params.until && visit.platform == "wechat"
    then: guide
`
		late := `{"user_agent":"` + wechat + `","country":"CN","hour":23}`
		check("night", night, late).want(200).is(true, "ok").is("guide", "verdict", "action").is("2", "verdict", "rule").is("in apps", "verdict", "name")
		check("night", night, `{"user_agent":"`+wechat+`","country":"CN","hour":12}`).want(200).is("pass", "verdict", "action").is(nil, "verdict", "rule")
		check("night", night, `{"country":"cn"}`).problem(422, "two capital letters")

		// The visit is what an edge would make of it.
		n.do("PUT", "/v1/lists/rivals", "rival.example\n").want(200)
		n.do("PUT", "/v1/lists/nets", "198.51.100.0/24\n").want(200)
		n.do("POST", "/v1/links", `{"slug":"tea","url":"https://example.org/","tags":["spring"],"guard":["wechat"]}`).want(201)
		for condition, visit := range map[string]string{
			"visit.referrer_host in lists.rivals":                     `{"referrer":"https://www.shop.Rival.example/x"}`,
			"visit.ip in lists.nets":                                  `{"ip":"198.51.100.7"}`,
			`visit.header("X-Cdn") == "a"`:                            `{"headers":{"x-cdn":"a"}}`,
			`visit.cookie("b") == "c"`:                                `{"cookies":{"b":"c"}}`,
			`visit.query.value("q") == "春"`:                           `{"query":"q=%E6%98%A5"}`,
			`"spring" in link.tags && "wechat" in link.guard`:         `{"slug":"tea"}`,
			`visit.host == "go.example.com" && visit.hash != 0`:       `{"host":"unknown.example"}`,
			`visit.language == "de-DE" && visit.path == "/%E6%98%A5"`: `{"language":"de-DE,de;q=0.9","slug":"春"}`,
		} {
			source := "name: try\nrules:\n  - {when: '" + condition + "', then: deny}\n"
			if got := check("try", source, visit).want(200); got.get("verdict", "action") != "deny" {
				t.Errorf("%s is not true of %s: %s", condition, visit, got.body)
			}
		}
		check("night", night, `{"ip":"198.51"}`).problem(422, "not an IP address")

		wrong := check("night", night+"  - when: visit.platform == \"wechta\"\n    then: deny\n", late).want(200).is(false, "ok").is(nil, "verdict")
		mistakes, _ := wrong.get("errors").([]any)
		if len(mistakes) != 1 || mistakes[0].(map[string]any)["location"] != "body:11:29" {
			t.Errorf("mistakes are %v", mistakes)
		}
		// Errors without a position are reported for the first line.
		other := check("day", night, late).want(200).is(false, "ok")
		if mistakes, _ := other.get("errors").([]any); len(mistakes) != 1 || mistakes[0].(map[string]any)["location"] != "body:1:1" {
			t.Errorf("mistakes are %v", mistakes)
		}
		n.do("POST", "/v1/filters/x/check", `{"source":"rules: [{then: deny, when: visit.bot}]\nname: x\n","format":true}`).want(200).is("name: x\nrules:\n  - when: visit.bot\n    then: deny\n", "formatted")
		n.do("GET", "/v1/filters/night", "").problem(404, "no filter") // nothing is stored
	})
}
