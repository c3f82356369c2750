package api_test

import "testing"

// A destination that visitors would not get is said before it is saved, and when it is.
func TestChangesSayWhomTheyReach(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/go.example.com", `{"default":true}`).want(200)
	n.do("POST", "/v1/links", `{"slug":"ab","url":"https://old.example/a","split":{"targets":[
		{"url":"https://old.example/a","weight":1},{"url":"https://old.example/b","weight":1}]}}`).want(201)
	n.do("POST", "/v1/links", `{"slug":"app","url":"https://old.example/a",
		"deep_links":{"ios":"https://old.example/app"}}`).want(201)
	n.do("POST", "/v1/links", `{"slug":"plain","url":"https://old.example/a"}`).want(201)
	const path, change = "/v1/links/go.example.com/ab", `{"url":"https://new.example/"}`

	n.do("POST", "/v1/edits?dry_run=true", `{"all":true,"set":`+change+`}`).want(200).
		is(3, "changed").is(1, "reaches_nobody").is(1, "reaches_some").
		is("go.example.com/ab", "warnings", 0, "link").is("deep_links", "warnings", 1, "cause")
	const move = `{"all":true,"move":{"from":"https://old.example/","to":"https://new.example/"}}`
	n.do("POST", "/v1/edits?dry_run=true", move).want(200).is(3, "changed").is(nil, "warnings")

	n.do("PATCH", path, change, "Suodi-Dry-Run", "true").want(412).is("reaches_nobody", "errors", 0, "value")
	n.do("GET", path, "").want(200).is("https://old.example/a", "url").is(nil, "warnings", 0)
	n.do("PATCH", path, change).want(200).is("reaches_nobody", "warnings", 0).is("split", "reach", "cause")
	n.do("PATCH", path, `{"title":"Test"}`).want(200).is(nil, "reach")
}
