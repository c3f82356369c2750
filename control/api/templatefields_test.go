package api_test

import (
	"testing"

	"suodi/control/protocol/link"
)

// TestTemplateSharesFields checks that several links can be created from a template with any field
// that templates accept.
func TestTemplateSharesFields(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/go.example.com", `{}`).want(200)
	n.push("x?promote=all&chain=no", module(manifest("x", `{}`), 0)).want(201)
	n.do("PUT", "/v1/spaces/brand", `{}`).want(200)
	values := map[string]string{
		"domain": `"go.example.com"`, "slug": `"a"`, "url": `"https://example.org/"`, "title": `"Tea"`, "tags": `["tea"]`, "campaign": `"spring"`, "status": `307`,
		"state": `"paused"`, "ban_reason": `"spam"`, "not_before": `"2099-01-01T00:00:00Z"`, "not_after": `"2099-01-01T00:00:00Z"`, "fallback_url": `"https://example.org/"`,
		"allow": `["wechat"]`, "guard": `["wechat"]`, "refused": `"404"`, "quota": `{"visits":5}`, "routes": `[{"when":{"os":["ios"]},"to":"https://example.org/"}]`,
		"split":   `{"targets":[{"url":"https://example.org/a","weight":1},{"url":"https://example.org/b","weight":1}]}`,
		"forward": `{"query":"append"}`, "utm": `{"source":"poster"}`, "deep_links": `{"ios":"https://example.org/app"}`, "preview": `{"title":"Tea"}`,
		"template": `"other"`, "filters": `[{"name":"x"}]`, "note": `"Ask Li"`, "space": `"brand"`, "external_id": `"17"`, "click_parameter": `"sclid"`, "aliases": `["hi"]`,
		"live": `{"slots":[{"name":"1","url":"https://example.org/1"}]}`, "week": `{"entries":[{"days":["mon"],"title":"Sale","url":"https://example.org/mon"}]}`,
		"page": `{"buttons":[{"title":"Menu","url":"https://example.org/menu"}]}`, "if_missing": `true`,
	}
	for _, f := range link.Fields {
		if f.Set == link.SetNever {
			continue
		}
		if values[f.Name] == "" {
			t.Fatalf("give %s a value here", f.Name)
		}
		fields := `{"` + f.Name + `":` + values[f.Name] + `}`
		if f.Name == "ban_reason" {
			fields = `{"state":"banned","ban_reason":"spam"}`
		}
		made := n.do("PUT", "/v1/templates/shared", `{"fields":`+fields+`}`)
		if made.status == 422 {
			made.problem(422, "fields."+f.Name, "cannot be set in a template")
			continue
		}
		made.want(200)
		for range 2 {
			n.do("POST", "/v1/links", `{"url":"https://example.org/","template":"shared"}`).want(201)
		}
	}
}
