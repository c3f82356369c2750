package api_test

import (
	"strings"
	"testing"

	"suodi/control/protocol/link"
)

// Kinds of groups supply defaults, and templates rename or add kinds. Live codes can lead to each
// other, but not in a circle.
func TestGroupKinds(t *testing.T) {
	t.Parallel()
	n := open(t)
	const path = "/v1/links/go.example.com/"
	n.do("GET", "/v1/live-codes", "").want(200).is("flash", "presets", 2, "name").is("72", "presets", 2, "lasts")
	n.do("POST", "/v1/live-codes", `{"slug":"vip","kind":"vip","slots":[{"name":"v"}],"fallback":{"url":"https://example.org/join"}}`).want(201).is("true", "pass")
	flash := n.do("POST", "/v1/live-codes", `{"slug":"flash","kind":"flash","next":"vip","slots":[{"name":"f"}],"fallback":{"url":"https://example.org/"}}`).want(201)
	if ends, _ := flash.get("not_after").(string); ends == "" {
		t.Error("a flash group has no end")
	}
	n.do("PATCH", path+"vip", `{"live":{"next":"flash"}}`).problem(422, "vip → flash → vip")
	n.do("PATCH", path+"vip", `{"live":{"next":"vip"}}`).problem(422, "itself")
	n.do("PATCH", path+"vip", `{"live":{"next":"flash"}}`, "Accept-Language", "zh-CN").problem(422, "会让成员绕回原处")
	n.count(visit{domain: "go.example.com", slug: "flash", people: 10, bots: 3}, visit{domain: "go.example.com", slug: "vip", people: 4})
	n.do("GET", "/v1/ladders", "").want(200).is("flash", "ladders", 0, "steps", 0, "slug").is("10", "ladders", 0, "steps", 0, "people").
		is("vip", "ladders", 0, "steps", 1, "slug").is("4", "ladders", 0, "steps", 1, "people").is("0.6", "ladders", 0, "steps", 1, "drop")

	n.do("PUT", "/v1/templates/flash", `{"title":"48 hours","fields":{"live":{"kind":"flash","lasts":48,"slots":[]}}}`).want(200)
	n.do("PUT", "/v1/templates/course", `{"title":"Course","fields":{"live":{"kind":"course","slots":[]},"tags":["course"]}}`).want(200)
	n.do("GET", "/v1/live-codes", "").want(200).is("48 hours", "presets", 2, "title").is("Course", "presets", 7, "title")
	n.do("POST", "/v1/live-codes", `{"slug":"c","kind":"course","title":"Mondays","slots":[{"name":"c 1"}],"fallback":{"url":"https://example.org/"}}`).want(201).is("Mondays", "title").is("c 1", "slots", 0, "name")
	n.do("GET", path+"c", "").want(200).is("course", "tags", 0).is("course", "template")
}

// A live code gets the pass and the hours of its kind however it is created, even if an ordinary
// template has the same name.
func TestKindEverywhere(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/templates/paid", `{"title":"Paid","fields":{"tags":["paid"]}}`).want(200)
	const url = `"url":"https://example.org/"`
	n.do("POST", "/v1/live-codes", `{"slug":"a","kind":"paid","slots":[{"name":"a"}],"fallback":{`+url+`}}`).want(201).is("true", "pass")
	n.do("POST", "/v1/links", `{"slug":"b",`+url+`,"live":{"kind":"paid"}}`).want(201).is("true", "live", "pass")
	n.do("POST", "/v1/links", `{"slug":"c",`+url+`,"live":{"kind":"paid","pass":false}}`).want(201).is("<nil>", "live", "pass")
	n.do("PATCH", "/v1/links/go.example.com/c", `{"live":{"kind":"vip"}}`).want(200).is("true", "live", "pass")
	n.do("PATCH", "/v1/links/go.example.com/c", `{"live":{"kind":"flash"}}`).want(200).is("72", "live", "lasts")
}

// Shops can sign passes themselves or request them. All links for staff can be revoked at once.
func TestPasses(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/live-codes", `{"slug":"p","kind":"paid","slots":[{"name":"p"}],"fallback":{"url":"https://example.org/buy"}}`).want(201)
	const path = "/v1/live-codes/go.example.com/p"
	key, _ := n.do("GET", path+"/pass-key", "").want(200).get("key").(string)
	made, _ := n.do("POST", path+"/passes", `{"name":"order-17"}`).want(200).get("url").(string)
	pass, found := strings.CutPrefix(made, "https://go.example.com/p?pass=")
	if !found || link.PassEnds([]byte(key), []byte(pass)) == 0 {
		t.Errorf("%s with the key %q", made, key)
	}
	chinese, _ := n.do("POST", path+"/passes", `{"name":"订单 17"}`).want(200).get("url").(string)
	if _, pass, _ := strings.Cut(chinese, "pass="); link.PassEnds([]byte(key), []byte(pass)) == 0 || strings.Contains(pass, "%") {
		t.Errorf("for a Chinese name: %s", chinese)
	}
	for _, name := range []string{"", " ", strings.Repeat("单", 17)} {
		n.do("POST", path+"/passes", `{"name":"`+name+`"}`).problem(422, "identify the order")
	}
	n.do("PATCH", "/v1/links/go.example.com/p", `{"title":"Paid"}`).want(200)
	if again, _ := n.do("GET", path+"/pass-key", "").want(200).get("key").(string); again != key {
		t.Error("changing the title invalidated all passes")
	}
	n.do("PATCH", "/v1/links/go.example.com/p", `{"live":{"pass":false}}`).want(200)
	n.do("POST", path+"/passes", `{"name":"a"}`).problem(409, "open to everybody")

	// Undoing changes neither loses the current key nor restores a replaced one.
	const other = "/v1/live-codes/go.example.com/q"
	n.do("POST", "/v1/live-codes", `{"slug":"q","slots":[{"name":"q"}],"fallback":{"url":"https://example.org/buy"}}`).want(201)
	n.do("PATCH", "/v1/links/go.example.com/q", `{"live":{"pass":true}}`).want(200)
	sold := n.do("GET", other+"/pass-key", "").want(200).get("key")
	n.do("POST", "/v1/links/go.example.com/q/undo", "").want(200)
	n.do("PATCH", "/v1/links/go.example.com/q", `{"live":{"pass":true}}`).want(200)
	n.do("GET", other+"/pass-key", "").want(200).is(sold, "key")
	renewed := n.do("POST", other+"/pass-key", "").want(200).get("key")
	if renewed == sold || renewed == "" {
		t.Errorf("the new key is %v", renewed)
	}
	n.do("POST", "/v1/links/go.example.com/q/undo", "").want(200)
	n.do("GET", other+"/pass-key", "").want(200).is(renewed, "key")

	token, _ := n.do("POST", path+"/slots/1/link", "").want(200).get("token").(string)
	signed := []string{"Authorization", "Bearer " + token}
	n.do("GET", path+"/slots/1", "", signed...).want(200)
	n.do("POST", "/v1/live-links/renew", "", signed...).problem(403)
	n.do("POST", "/v1/live-links/renew", "").want(204)
	n.do("GET", path+"/slots/1", "", signed...).problem(401, "expired")
}
