package api_test

import (
	"fmt"
	"strings"
	"testing"

	"suodi/control/api"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
)

const wholeSite = `{"origins":["HTTP://A.example/","http://b.example","http://a.example"],"origin_host":"App.example",
	"origin_health":"/up?deep=1","origin_idle_seconds":4,"drop_headers":["x-powered-by","Server"],"https_only":true,
	"error_page":"<p>Back soon","redirect_to":"https://WWW.shop.example/",
	"origin_paths":[{"path":"/news/a%20b/","origins":["http://c.example"]},
	{"path":"/blog","origins":["http://d.example"],"host":"blog.example:8080"}]}`

func TestPoolFieldsAreKeptUnlessNamed(t *testing.T) {
	t.Parallel()
	n := open(t)
	hasAll := func(a *answer) {
		t.Helper()
		a.want(200).is("http://a.example", "origin").is("[http://a.example http://b.example]", "origins").
			is("app.example", "origin_host").is("/up?deep=1", "origin_health").is("4", "origin_idle_seconds").
			is("[Server X-Powered-By]", "drop_headers").is("true", "https_only").is("<p>Back soon", "error_page").
			is("https://www.shop.example", "redirect_to").is("blog.example:8080", "origin_paths", 0, "host").
			is("/news/a b", "origin_paths", 1, "path")
	}
	hasAll(n.do("PUT", sitePath, wholeSite))
	hasAll(n.do("PUT", sitePath, `{"origin":"http://a.example"}`))
	hasAll(n.do("PATCH", sitePath, `{"page_name":"Shop"}`))
	hasAll(n.do("PUT", sitePath, string(n.do("GET", sitePath, "").body)))

	n.do("PATCH", sitePath, `{"origin_paths":null,"https_only":null}`).want(200).
		is("<nil>", "origin_paths").is("<nil>", "https_only")
	n.do("PUT", sitePath, `{"origin":"http://a.example","error_page":""}`).want(200).is("<nil>", "error_page")
	n.do("PUT", sitePath, `{}`).want(200).is("<nil>", "origins").is("<nil>", "drop_headers").
		is("https://www.shop.example", "redirect_to")
}

func TestEitherFieldChangesTheServers(t *testing.T) {
	t.Parallel()
	n := open(t)
	spelled := strings.NewReplacer("A", "http://a.example", "B", "http://b.example", "C", "http://c.example")
	for body, want := range map[string]string{
		`{"origin":"C"}`:                     "[C B]",
		`{"origin":"B"}`:                     "[B]",
		`{"origin":"C","origins":["A","B"]}`: "[C B]",
		`{"origin":"","origins":["A","B"]}`:  "<nil>",
		`{"origin":"A","origins":["B","C"]}`: "[B C]",
		`{"origin":"C","origins":["C"]}`:     "[C]",
		`{"origin":"A","origins":[]}`:        "[A]",
		`{"origins":["A","B"]}`:              "[A B]",
		`{"origins":["C"]}`:                  "[C]",
	} {
		for _, method := range []string{"PUT", "PATCH"} {
			n.do("PUT", sitePath, spelled.Replace(`{"origins":["A","B"]}`)).want(200)
			got := n.do(method, sitePath, spelled.Replace(body)).want(200).get("origins")
			if fmt.Sprint(got) != spelled.Replace(want) {
				t.Errorf("%s %s: the servers are %v, want %s", method, body, got, want)
			}
		}
	}
}

func TestBadPoolFields(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/b.example", `{"redirect_to":"https://shop.example"}`).want(200)
	n.do("PUT", "/v1/domains/c.example", `{"redirect_to":"https://b.example:8443"}`).want(200)
	var many []string
	for i := range 64 {
		many = append(many, fmt.Sprintf("http://a.example:%d", 1000+i))
	}
	forPath := func(path, server string) string {
		return fmt.Sprintf(`"origin_paths":[{"path":%q,"origins":[%q]}]`, path, server)
	}
	for fields, want := range map[string]string{
		`"origins":["http://b.example","http://c.example"]`:  "is not the first of origins",
		`"origins":["http://a.example","a.example"]`:         "must be http:// or https://",
		`"origin_host":"a.example/x"`:                        "is not a host",
		`"origin_host":"a\r\nb"`:                             "is not a host",
		`"origin_health":"up"`:                               "is not a path",
		`"origin_health":"/a b"`:                             "is not a path",
		`"origin_idle_seconds":-1`:                           "is out of range",
		`"drop_headers":["Content-Length"]`:                  "frames or describes",
		`"error_page":"` + strings.Repeat("x", 65<<10) + `"`: "more than 64 KiB",
		`"error_page":"a\u0000"`:                             "is not a text in UTF-8",
		`"redirect_to":"https://d.example/x"`:                "has more than a host",
		`"redirect_to":"https://shop.example"`:               "is the domain itself",
		`"redirect_to":"https://c.example"`:                  "leads back to this domain",
		`"origin_paths":[{"path":"/blog","origins":[]}]`:     "needs a server",
		forPath("blog", "http://b.example"):                  "whole segments",
		forPath("/", "http://b.example"):                     "whole segments",
		forPath("/blog/*", "http://b.example"):               "whole segments",
		forPath("/a/%2e%2e/b", "http://b.example"):           "whole segments",
		forPath("/blog", "https://shop.example"):             "is the domain itself",

		`"origins":` + jsonOf(many) + "," + forPath("/a", "http://b.example"): "more than 64 servers",
	} {
		first := "http://a.example"
		if strings.Contains(fields, ":1000") {
			first = ""
		}
		body := `{"origin":"` + first + `",` + fields + `}`
		n.do("PUT", sitePath, body).problem(422, want)
		chinese := n.do("PUT", sitePath, body, "Accept-Language", "zh-CN")
		if strings.Contains(string(chinese.body), want) {
			t.Errorf("not translated: %s", chinese.body)
		}
	}
	n.do("PUT", sitePath, `{"error_page":"x"}`).problem(422, "needs an origin")
	n.do("PUT", sitePath, `{"origins":`+jsonOf(many)+`}`).want(200)
}

func TestPoolsWaitForOlderEdgesAndWorkers(t *testing.T) {
	t.Parallel()
	const path = "/v1/domains/127.0.0.1" // Its check asks nobody.
	const two = `{"origins":["http://a.example","http://b.example"]}`
	backend := &withEdges{}
	n := openWith(t, api.Config{Backend: backend})
	n.do("PUT", path, `{"base_url":"http://127.0.0.1:8080"}`).want(200)
	n.do("POST", "/v1/workers", `{"name":"near","domains":["127.0.0.1"]}`).want(201)

	older := feed.Edge{ID: "old", Level: feed.LevelWorkers}
	backend.edges.Store(&[]feed.Edge{older})
	n.do("PATCH", path, `{"origins":["http://a.example"]}`).want(200)
	n.do("PATCH", path, two).problem(409, "too old for origins: old; upgrade")
	n.do("PATCH", path, `{"https_only":true}`).problem(409, "too old for https_only: old")

	current := feed.Edge{ID: "new", Level: feed.LatestLevel}
	current.Workers = []*feedpb.WorkerReport{{Name: "near", AskedAt: 1}}
	backend.edges.Store(&[]feed.Edge{current})
	n.do("PATCH", path, two).problem(409, "workers are too old for origins: near; build")
	n.do("PUT", sitePath, two).want(200)

	current.Workers = []*feedpb.WorkerReport{{Name: "near", AskedAt: 2, Level: uint32(feed.LevelPools)}}
	backend.edges.Store(&[]feed.Edge{current})
	n.do("PATCH", path, two).want(200)
	n.do("GET", path+"/check", "").want(200).is("true", "ok")

	failing := current
	failing.OriginServers = []*feedpb.OriginServer{
		{Domain: "127.0.0.1", Url: "http://b.example", FailingSince: 1, Failure: "cannot connect"},
	}
	backend.edges.Store(&[]feed.Edge{failing})
	n.do("GET", path+"/check", "").want(200).
		is("new: the origin of 127.0.0.1 fails: http://b.example: cannot connect", "checks", 2, "detail")

	backend.edges.Store(&[]feed.Edge{current, older})
	n.do("GET", path+"/check", "").want(200).is("false", "ok")
	n.do("PATCH", path, `{"origins":["http://a.example","http://c.example"]}`).want(200)
}
