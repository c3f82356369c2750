package answer_test

import (
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/answer"
)

const movedRules = `
name: moved
paths: all
merge_slashes: true
rules:
  - when: visit.path.decoded().matches("^/guide/(.*)")
    then: route
    to: /manual/{1}
    status: 301
    if_missing: true
    headers: {X-Moved: "yes"}
  - {when: 'visit.path.startsWith("/gone")', then: deny, status: 410, if_missing: true}
  - {when: 'visit.path.decoded().matches("^/shop/tea$")', then: route, to: /tea, status: 301}
`

func TestRulesWaitForTheOrigin(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.install(t, movedRules)
	s.wantStatuses(t, map[string]int{"GET /guide/a": 301, "GET /gone": 410})

	s.frontOrigin(t, func(*feedpb.Domain) {})
	locations := map[string]string{"/guide/a": "/manual/a", "//guide/%2Fa//b": "/manual/a/b", "/gone": ""}
	for target, want := range locations {
		first := s.get(target)
		if !first.Passage.IfMissing || first.Field("X-Moved") != nil {
			t.Errorf("%s does not ask the origin first:\n%s", target, shown(first))
		}
		var second answer.Response
		if !s.AnswerMissing(newRequest(target), &second) || string(second.Field("Location")) != want {
			t.Errorf("%s, once it is missing:\n%s", target, shown(&second))
		}
	}
	if posted := s.send(newPost("/guide/a", "")); posted.Passage.Site == nil || posted.Passage.IfMissing {
		t.Errorf("a form is not the origin's alone: %+v", posted.Passage)
	}
}

func TestSiteMergesSlashes(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.install(t, movedRules)
	s.put(t, "a/b", func(*link.RecordFields) {})
	s.put(t, "docs/old/*", func(*link.RecordFields) {})
	s.frontOrigin(t, func(*feedpb.Domain) {})
	s.wantStatuses(t, map[string]int{
		"GET //plain": 302, "GET /a///b?x=//": 302, "GET /docs//old/a": 302, "GET //shop//tea": 301,
		"GET //": passed, "GET /a//c": passed, "GET //.env": passed, "GET /plain//": passed, "POST //plain": passed,
	})
}
