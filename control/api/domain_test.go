package api_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestDomainFields(t *testing.T) {
	t.Parallel()
	n := open(t)
	const path = "/v1/domains/go.example.com"
	n.do("PUT", path, `{"root_url":"https://example.org","slug_length":5,"default_status":307,"page_name":" Example ","logo_color":"#1F6FEB",
		"footer_text":"ICP备12345678号","footer_url":"https://beian.miit.gov.cn/","robots_txt":"User-agent: *\nDisallow: /\n","fold_case":true}`).want(200).
		is("https://example.org/", "root_url").is("Example", "page_name").is("#1f6feb", "logo_color").is("true", "fold_case")
	made := n.do("POST", "/v1/links", `{"url":"https://example.org/"}`).want(201).is("307", "status")
	if slug, _ := made.get("slug").(string); len(slug) != 5 || slug != strings.ToLower(slug) {
		t.Errorf("generated slug %q", slug)
	}
	n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"Spring/Sale"}`).want(201).is("spring/sale", "slug")
	n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"SPRING/sale"}`).problem(409, "slug")
	n.do("GET", "/v1/links/go.example.com/SPRING%2FSALE", "").want(200).is("spring/sale", "slug")
	n.do("PATCH", "/v1/links/go.example.com/SPRING%2FSALE", `{"title":"x"}`).want(200).is("spring/sale", "slug")
	n.do("DELETE", "/v1/links/go.example.com/SPRING%2FSALE", "").want(204)
	for fields, want := range map[string]string{
		`{"root_url":"https://go.example.com/x"}`: "root_url", `{"logo_color":"blue"}`: "logo_color", `{"footer_url":"https://example.org/"}`: "footer_text",
		`{"slug_length":3}`: "slug_length", `{"default_status":303}`: "default_status", `{"robots_txt":"a\u0000b"}`: "robots_txt", `{"page_name":"a\nb"}`: "page_name",
	} {
		n.do("PUT", path, fields).problem(422, want)
	}
	n.do("GET", "/v1/domains/go.example.com", "").want(200).is("5", "slug_length")
}

// Reserved slugs, and slugs below them, are refused in any case and normal form. Existing links keep
// them.
func TestReservedSlugs(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"login"}`).want(201)
	n.do("PUT", "/v1/domains/go.example.com", `{"reserved_slugs":["Login","caf\u00e9","team/hr/*","login"]}`).want(200).is("[café login team/hr]", "reserved_slugs")
	for _, slug := range []string{"LOGIN", "login/x", "cafe\\u0301", "team/hr", "Team/HR/jobs", "login/*"} {
		n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"`+slug+`"}`).problem(422, "slug", "is reserved on go.example.com")
	}
	for _, slug := range []string{"logins", "team", "team/hrx"} {
		n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"`+slug+`"}`).want(201)
	}
	n.do("PATCH", "/v1/links/go.example.com/login", `{"title":"x"}`).want(200)
	n.do("PUT", "/v1/domains/go.example.com", `{"reserved_slugs":["a b","x\u0000"]}`).problem(422, "reserved_slugs[1]")
}

// Slugs that differ only in Unicode normalization are the same.
func TestNormalForms(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"e\u0301te\u0301"}`).want(201).is("\u00e9t\u00e9", "slug")
	n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"\u00e9t\u00e9"}`).problem(409, "slug")
	n.do("GET", "/v1/links/go.example.com/e%CC%81te%CC%81", "").want(200)
	n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"\u00c9t\u00e9"}`).want(201) // case counts, unless the domain folds it
	n.do("PUT", "/v1/domains/go.example.com", `{"fold_case":true}`).problem(409, "fold_case")
}

func TestFoldCollisions(t *testing.T) {
	t.Parallel()
	n := open(t)
	for _, slug := range []string{"Sale", "sale"} {
		n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"`+slug+`"}`).want(201)
	}
	n.do("PUT", "/v1/domains/go.example.com", `{"fold_case":true}`).problem(409, "fold_case", "Sale, sale")
	n.do("PUT", "/v1/domains/folds.example", `{"fold_case":true}`).want(200)
	long := "Ⱥ" + strings.Repeat("a", 126) // a byte more in lower case
	n.do("POST", "/v1/links", `{"domain":"folds.example","url":"https://example.org/","slug":"c","aliases":["`+long+`"]}`).problem(422, "aliases[0]", "too long when converted to lower case")
}

func TestDomainFilesAPI(t *testing.T) {
	t.Parallel()
	n := open(t)
	const files = "/v1/domains/go.example.com/files"
	const octets = "application/octet-stream"
	put := func(path, content string) *answer {
		return n.do("PUT", files+"/"+path, content, "Content-Type", octets)
	}
	put(".well-known%2Fassetlinks.json", `[{"relation":["x"]}]`).want(204)
	put("MP_verify_abcDEF123.txt", "abcDEF123").want(204)
	put("google1.html", "google-site-verification: google1.html").want(204)
	put("google0123abcd.html", "google-site-verification: google0123abcd.html").want(204)
	listed := n.do("GET", files, "").want(200)
	for _, want := range []string{`".well-known/assetlinks.json"`, `"application/json"`, `"text/plain; charset=utf-8"`} {
		if !strings.Contains(string(listed.body), want) {
			t.Errorf("%s lacks %s", listed.body, want)
		}
	}
	if got := n.do("GET", files+"/MP_verify_abcDEF123.txt", "").want(200); string(got.body) != "abcDEF123" {
		t.Errorf("read %q", got.body)
	}
	put(".well-known%2Fassetlinks.json", `{}`).problem(422, "JSON array")
	put("apple-app-site-association", `[]`).problem(422, "JSON object")
	put("MP_verify_abcDEF123.txt", strings.Repeat("x", 4097)).problem(422, "4097 bytes")
	put("MP_verify_abcDEF123.txt", "\xff").problem(422, "UTF-8")
	put("index.html", "<html>").problem(422, "path", "not a file that a domain can serve")
	put("..%2F..%2Fetc", "x").problem(422, "path")
	n.do("PUT", "/v1/domains/unknown.example/files/MP_verify_abcDEF123.txt", "x", "Content-Type", octets).problem(404)
	n.do("DELETE", files+"/MP_verify_abcDEF123.txt", "").want(204)
	n.do("DELETE", files+"/MP_verify_abcDEF123.txt", "").problem(404)
}

func TestTemplatesAPI(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/templates/spring", `{"title":"Spring","fields":{"tags":["spring"],"guard":["wechat"],"utm":{"source":"poster","medium":"qr"},"status":307}}`).
		want(200).is("Spring", "title")
	n.do("POST", "/v1/links", `{"url":"https://example.org/","slug":"a","template":"spring","utm":{"medium":"mail"},"status":302}`).want(201).
		is("[spring]", "tags").is("[wechat]", "guard").is("poster", "utm", "source").is("mail", "utm", "medium").is("302", "status").is("spring", "template")
	batch := n.do("POST", "/v1/links/batch", `{"links":[{"url":"https://example.org/","slug":"b","template":"spring"},{"url":"https://example.org/","template":"none"}]}`).want(200)
	if !strings.Contains(string(batch.body), `"source":"poster"`) || !strings.Contains(string(batch.body), "is not a template") {
		t.Errorf("batch: %s", batch.body)
	}
	n.do("POST", "/v1/links", `{"url":"https://example.org/","template":"sprig"}`).problem(422, "template", "/v1/templates")
	for fields, want := range map[string]string{
		`{"slug":"x"}`: "slug", `{"password":"secret"}`: "password", `{"colour":"red"}`: "colour", `{"guard":["palm"]}`: "palm",
		`{"quota":{"visits":0}}`: "quota.visits", `{"status":"x"}`: "status",
	} {
		n.do("PUT", "/v1/templates/bad", `{"fields":`+fields+`}`).problem(422, want)
	}
	n.do("PUT", "/v1/templates/Bad", `{"fields":{}}`).problem(422)
	n.do("PUT", "/v1/templates/summer", `{"fields":{}}`).want(200)
	n.do("PUT", "/v1/templates/autumn", `{"fields":{}}`).want(200)
	first := n.do("GET", "/v1/templates?limit=2", "").want(200).is("autumn", "templates", 0, "name").is("spring", "templates", 1, "name").is(nil, "templates", 2)
	n.do("GET", fmt.Sprint("/v1/templates?cursor=", first.get("next_cursor")), "").want(200).is("summer", "templates", 0, "name").is(nil, "next_cursor")
	n.do("GET", "/v1/templates?cursor=x", "").problem(400, "next_cursor")
	n.do("DELETE", "/v1/templates/spring", "").want(204)
	n.do("GET", "/v1/templates/spring", "").problem(404)
	n.do("GET", "/v1/links/go.example.com/a", "").want(200).is("[spring]", "tags")
}

func TestCheckDomain(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/127.0.0.1", `{"base_url":"http://127.0.0.1:8080","footer_text":"ICP 1"}`).want(200)
	got := n.do("GET", "/v1/domains/127.0.0.1/check", "").want(200).is("true", "ok")
	for _, want := range []string{`"dns","result":"skipped"`, `"certificate","result":"skipped"`, `"footer","result":"ok"`, `"root","result":"advice"`} {
		if !strings.Contains(string(got.body), want) {
			t.Errorf("%s lacks %s", got.body, want)
		}
	}
	n.do("GET", "/v1/domains/unknown.example/check", "").problem(404)
}

// Links may lead into apps if their domain allows the scheme.
func TestAppSchemes(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/go.example.com", `{"app_schemes":["javascript"]}`).problem(422, "app_schemes[0]")
	n.do("POST", "/v1/links", `{"url":"weixin://dl/business/?t=a"}`).problem(422, "app_schemes")
	n.do("PUT", "/v1/domains/go.example.com", `{"app_schemes":["weixin://","tel"]}`).want(200).is("[tel weixin]", "app_schemes")
	n.do("POST", "/v1/links", `{"url":"weixin://dl/business/?t=a"}`).want(201)
	n.do("POST", "/v1/links", `{"url":"mailto:a@example.org"}`).problem(422, "app_schemes")
}
