package api_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
)

// A retry gets the result of the first attempt, even if the request would fail by now.
func TestRetryAfterOtherChanges(t *testing.T) {
	t.Parallel()
	n := open(t)
	const late = `"https://late.example.net/x"`
	create := func() *answer {
		return n.do("POST", "/v1/links", `{"url":`+late+`}`, "Idempotency-Key", "create").want(201)
	}
	var rows []string
	for i := range 20 {
		rows = append(rows, fmt.Sprintf(`{"slug":"row-%d","url":%s}`, i, late))
	}
	batch := func() *answer {
		return n.do("POST", "/v1/links/batch", `{"links":[`+strings.Join(rows, ",")+`,{"url":5}]}`, "Idempotency-Key", "batch").
			want(200).is("20", "created").is("1", "failed")
	}
	patch := func() *answer {
		return n.do("PATCH", "/v1/links/go.example.com/row-0", `{"title":"new"}`, "Idempotency-Key", "patch").want(200)
	}
	slug := create().get("slug")
	batch()
	patch()
	n.do("PUT", "/v1/domains/late.example.net", `{}`).want(200) // makes these links lead to our own domain
	if again := create().get("slug"); again != slug {
		t.Errorf("a retry created %v after %v", again, slug)
	}
	batch()
	n.do("DELETE", "/v1/links/go.example.com/row-0", "").want(204)
	patch()

	// Other fields of a link whose destination is on our own domain since can still be changed.
	n.do("PATCH", "/v1/links/go.example.com/row-1", `{"state":"paused"}`).want(200)
	n.do("PATCH", "/v1/links/go.example.com/row-1", `{"url":"https://late.example.net/y"}`).want(422)
}

// A request with another If-Match is not a retry, although it has the same key.
func TestRetryWithAnotherIfMatch(t *testing.T) {
	t.Parallel()
	n := open(t)
	good := n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/"}`).want(201).header.Get("ETag")
	n.do("PATCH", "/v1/links/go.example.com/a", `{"title":"x"}`, "Idempotency-Key", "k", "If-Match", `"1.1"`).want(412)
	n.do("PATCH", "/v1/links/go.example.com/a", `{"title":"x"}`, "Idempotency-Key", "k", "If-Match", good).want(422)
	n.do("PATCH", "/v1/links/go.example.com/a", `{"title":"x"}`, "Idempotency-Key", "k2", "If-Match", good).want(200)
	n.do("PATCH", "/v1/links/go.example.com/a", `{"title":"y"}`, "If-Match", `"0.0"`).want(412)
}

// Of conflicting entries that are added concurrently, only one is accepted: edges would refuse a
// catalog with both.
func TestConflictingPlatforms(t *testing.T) {
	t.Parallel()
	n := open(t)
	for round := range 5 {
		statuses := make([]int, 4)
		var group sync.WaitGroup
		for i := range statuses {
			group.Go(func() {
				statuses[i] = n.do("PUT", fmt.Sprintf("/v1/platforms/app-%d-%d", round, i),
					fmt.Sprintf(`{"zh":"新","en":"New","kind":"app","order":1,"packages":["com.example.r%d"]}`, round)).status
			})
		}
		group.Wait()
		made := 0
		for _, status := range statuses {
			switch status {
			case 200:
				made++
			case 422:
			default:
				t.Errorf("round %d: %v", round, statuses)
			}
		}
		if made != 1 {
			t.Errorf("round %d: %d platforms with the same package were added: %v", round, made, statuses)
		}
	}
	n.do("POST", "/v1/filters/x", "name: x\nrules:\n  - { when: true, then: allow }\n", "Content-Type", "application/yaml").want(201)
}

func TestFilterIfMatch(t *testing.T) {
	t.Parallel()
	n := open(t)
	const set = "name: x\nrules:\n  - { when: true, then: allow }\n"
	etag := n.do("POST", "/v1/filters/x", set, "Content-Type", "application/yaml").want(201).header.Get("ETag")
	n.do("POST", "/v1/filters/x/promote", "", "If-Match", `"9.9"`).want(412)
	n.do("POST", "/v1/filters/x", set+"  - { when: false, then: allow }\n", "Content-Type", "application/yaml", "If-Match", `"9.9"`).want(412)
	etag = n.do("POST", "/v1/filters/x/promote", "", "If-Match", etag).want(200).header.Get("ETag")
	n.do("POST", "/v1/filters/x/rollback", "", "If-Match", `"9.9"`).want(412)
	n.do("POST", "/v1/filters/x/rollback", "", "If-Match", etag).want(200)
}

// Names that are not valid UTF-8 do not exist.
func TestInvalidUTF8Names(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("DELETE", "/v1/tokens/%ff", "").want(404)
	n.do("POST", "/v1/filters/%ff/promote", "").want(404)
	n.do("PUT", "/v1/chain", `{"filters":["platform","platform"]}`).want(422)
}

// When a change fails because the link does not exist, a delayed attempt of the same request does not
// change a link that is created later.
func TestMissingStaysMissing(t *testing.T) {
	t.Parallel()
	n := open(t)
	change := func(method, path, body, key string) *answer {
		return n.do(method, "/v1/links/go.example.com/a"+path, body, "Idempotency-Key", key)
	}
	change("PATCH", "", `{"title":"late"}`, "edit").problem(404, "there is no link go.example.com/a")
	change("POST", "/undo", "", "undo").problem(404, "there is no link go.example.com/a")
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/"}`).want(201)
	n.do("PATCH", "/v1/links/go.example.com/a", `{"title":"new"}`).want(200)
	change("PATCH", "", `{"title":"late"}`, "edit").want(404)
	change("POST", "/undo", "", "undo").want(404)
	n.do("GET", "/v1/links/go.example.com/a", "").want(200).is("new", "title")
	change("PATCH", "", `{"title":"again"}`, "another").want(200)
}

// A repeated push or promotion gets the first one's result, even if it would be refused by now.
func TestRetryOfRiskyVersion(t *testing.T) {
	t.Parallel()
	n := open(t)
	push := func(query string, headers ...string) *answer {
		const rules = "name: shut\nrules:\n  - {when: 'true', then: deny}\n"
		return n.do("POST", "/v1/filters/shut"+query, rules, append(headers, "Content-Type", "application/yaml")...)
	}
	if refused := push("?promote=all", "Idempotency-Key", "a").want(409); refused.header.Get("Suodi-Recorded") != "" {
		t.Error("a refusal that was not stored is said to be")
	}
	push("?promote=all&confirm=shut", "Idempotency-Key", "a").want(201)
	n.do("POST", "/v1/filters/shut/rollback", "").want(200)
	push("?promote=all", "Idempotency-Key", "a").want(201)

	const promote = "/v1/filters/shut/promote"
	n.do("POST", promote+"?confirm=shut", `{"version":1}`, "Idempotency-Key", "b").want(200)
	n.do("POST", "/v1/filters/shut/rollback", "").want(200)
	n.do("POST", promote, `{"version":1}`, "Idempotency-Key", "b").want(200)

	const link = `{"slug":"taken","url":"https://example.org/"}`
	n.do("POST", "/v1/links", link).want(201)
	taken := n.do("POST", "/v1/links", link, "Idempotency-Key", "c").want(409)
	if taken.header.Get("Suodi-Recorded") == "" {
		t.Error("a refusal that was stored is not said to be")
	}
}
