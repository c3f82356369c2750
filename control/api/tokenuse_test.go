package api_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"suodi/control/access/auth"
)

func TestTokenLife(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNoting(t)
		made := n.do("POST", "/v1/tokens", `{"name":"ci","scopes":["links:read"]}`).want(201)
		id, first := made.get("id").(string), made.get("token").(string)
		path := "/v1/tokens/" + id
		n.do("GET", path, "").want(200).is("ci", "name").is(nil, "last_used_at").is(nil, "token")
		n.do("GET", "/v1/tokens/none", "").problem(404, "none")
		n.as(first).do("GET", "/v1/links", "").want(200)
		n.await("noted when it was used", func() bool { return n.do("GET", path, "").get("last_used_at") != nil })

		second, _ := n.do("POST", path+"/rotate", "").want(200).is(id, "id").is("[links:read]", "scopes").get("token").(string)
		n.as(first).do("GET", "/v1/links", "").problem(401, "revoked")
		n.as(second).do("GET", "/v1/links", "").want(200)
		n.do("POST", path+"/rotate", "", "Idempotency-Key", "k").problem(400, "Idempotency-Key")
		n.do("POST", "/v1/tokens/none/rotate", "").problem(404)
		n.do("DELETE", path, "").want(204)
		n.as(second).do("GET", "/v1/links", "").problem(401, "revoked")

		brief, _ := n.do("POST", "/v1/tokens", `{"name":"brief","expires_in":1}`).want(201).get("token").(string)
		// Requests during which it expires get another message.
		n.await("expired", func() bool {
			return strings.Contains(string(n.as(brief).do("GET", "/v1/links", "").body), "expired at")
		})
		n.as(brief).do("POST", "/v1/links", `{"url":"https://example.org/"}`).problem(401, "expired")
	})
}

// A streaming response ends when its token is revoked.
func TestRevokedTokenEndsStreams(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		made := n.do("POST", "/v1/tokens", `{"name":"ops","scopes":["admin"]}`).want(201)
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, n.url+"/debug/endless", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+made.get("token").(string))
		answer, err := n.client.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = answer.Body.Close() }()
		n.do("DELETE", "/v1/tokens/"+made.get("id").(string), "").want(204)
		_, _ = io.Copy(io.Discard, answer.Body) // would never return otherwise
	})
}

// Guessing tokens is throttled, without affecting valid tokens at the same address.
func TestGuessedTokens(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNoting(t)
		const chosen = "chosen-by-the-operator"
		n.state.AddToken("chosen", chosen)
		n = n.as(chosen)
		made := n.tokenWith(`{"name":"x","scopes":["links:read"]}`)
		n.do("GET", "/v1/links", "").want(200) // records that the chosen token is valid at this address
		var last *answer
		for range 100 {
			if last = n.as("guess-guess-guess").do("GET", "/v1/links", ""); last.status == 429 {
				break
			}
			last.problem(401, "unknown or revoked")
		}
		last.problem(429, "too many failed authentication attempts")
		if last.header.Get("Retry-After") == "" {
			t.Error("429 without Retry-After")
		}
		n.as(auth.NewToken()).do("GET", "/v1/links", "").problem(401) // another client with an unknown token is not throttled
		n.as(made).do("GET", "/v1/links", "").want(200)
		n.do("GET", "/v1/links", "").want(200)
		n.as("").do("GET", "/healthz", "").want(200)

		// The audit log gets only few records.
		var records []any
		n.await("audited", func() bool {
			records, _ = n.do("GET", "/v1/audit?token=system&entity=127.0.0.1/32", "").want(200).get("records").([]any)
			return len(records) > 0
		})
		if len(records) > 40 {
			t.Errorf("%d records", len(records))
		}
	})
}

// Neither a client that repeats an old token nor one that guesses locks out others at its address.
func TestNoLockOut(t *testing.T) {
	t.Parallel()
	for name, token := range map[string]func(i int) string{
		"old":     func(int) string { return "old-token-of-a-script" },
		"guesses": func(i int) string { return fmt.Sprint("guess-number-", i) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				n := open(t)
				const chosen = "chosen-by-the-operator"
				n.state.AddToken("chosen", chosen)
				for i := range 100 {
					if got := n.as(token(i)).do("GET", "/v1/links", "").status; got != 401 && got != 429 {
						t.Fatalf("status %d", got)
					}
				}
				n.as(chosen).do("GET", "/v1/links", "").want(200) // its first use at this address
			})
		})
	}
}

func TestMalformedAuthorization(t *testing.T) {
	t.Parallel()
	n := open(t)
	for _, headers := range [][]string{
		{"Authorization", "Bearer"},
		{"Authorization", "Bearer\t" + n.token},
		{"Authorization", "Basic " + n.token},
		{"Authorization", n.token},
		{"Authorization", "Bearer " + strings.Repeat("x", 30_000)},
		{"Authorization", "Bearer 令牌"},
		{"X-Token", n.token},
		{"Cookie", "token=" + n.token},
	} {
		n.as("").do("GET", "/v1/links", "", headers...).problem(401)
	}
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, n.url+"/v1/links", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header["Authorization"] = []string{"Bearer wrong-token", "Bearer " + n.token}
	resp, err := n.client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	if err := resp.Body.Close(); err != nil || resp.StatusCode != 401 {
		t.Errorf("two headers: %d, %v", resp.StatusCode, err)
	}
}

func TestRateOfTokens(t *testing.T) {
	t.Parallel()
	synctest.Test(t, rateOfTokens)
}

func rateOfTokens(t *testing.T) {
	n := open(t)
	m := n.as(n.tokenWith(`{"name":"x","scopes":["links:read"],"rate":0.01,"burst":3}`))
	for left := range 3 {
		a := m.do("GET", "/v1/links", "").want(200)
		if got := a.header.Get("RateLimit"); !strings.HasPrefix(got, `"token";r=`+string(rune('2'-left))+";t=") {
			t.Errorf("RateLimit %s", got)
		}
		if got := a.header.Get("RateLimit-Policy"); got != `"token";q=3;w=300` {
			t.Errorf("RateLimit-Policy %s", got)
		}
	}
	a := m.do("GET", "/v1/links", "").problem(429, "wait 100 s")
	if a.header.Get("Retry-After") != "100" {
		t.Errorf("Retry-After %q", a.header.Get("Retry-After"))
	}
	if a := n.do("GET", "/v1/links", "").want(200); a.header.Get("RateLimit") != "" {
		t.Error("a token without a rate limit has the RateLimit header")
	}
}

func TestAuditOverTheAPI(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNoting(t)
		a := n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/?password=s3cret"}`, "X-Request-Id", "my-request.1").want(201)
		if got := a.header.Get("X-Request-Id"); got != "my-request.1" {
			t.Errorf("X-Request-Id %q", got)
		}
		if got := n.do("GET", "/healthz", "", "X-Request-Id", "a b\t").header.Get("X-Request-Id"); got == "" || got == "a b\t" {
			t.Errorf("X-Request-Id %q", got)
		}
		made := n.do("POST", "/v1/tokens", `{"name":"reader","scopes":["links:read"]}`).want(201)
		reader := n.as(made.get("token").(string))
		for range 5 {
			reader.do("POST", "/v1/links", `{"url":"https://example.org/"}`).problem(403, "links:write")
		}
		n.do("GET", "/v1/audit?entity=go.example.com/a", "").want(200).is(nil, "records", 1).
			is("create-link", "records", 0, "operation").is("admin", "records", 0, "token").is("127.0.0.1", "records", 0, "address").
			is("my-request.1", "records", 0, "request").is("create-link", "records", 0, "entities", 0, "action").
			is("to https://example.org", "records", 0, "entities", 0, "summary").is(nil, "records", 0, "entities", 0, "before").
			is(strings.Trim(a.etag(), `"`), "records", 0, "entities", 0, "after")
		refused := 0.0
		n.await("audited", func() bool {
			refused = 0
			records, _ := n.do("GET", "/v1/audit?entity="+made.get("id").(string), "").want(200).get("records").([]any)
			for _, r := range records {
				entities, _ := r.(map[string]any)["entities"].([]any)
				for _, e := range entities {
					if e := e.(map[string]any); e["refusal"] == "lacks links:write" && e["action"] == "create-link" {
						refused += e["count"].(float64)
					}
				}
			}
			return refused >= 5
		})
		if refused != 5 {
			t.Errorf("%g refused requests are in the log; want 5", refused)
		}

		n.do("GET", "/v1/audit/verify", "").want(200).is(true, "ok").is(1, "first").is(auth.NoRecord, "anchor")
		export := n.do("GET", "/v1/audit/export", "").want(200)
		if strings.Contains(string(export.body), "s3cret") || strings.Contains(string(export.body), made.get("token").(string)) {
			t.Error("the log reveals a secret")
		}
		chain, lines := auth.NewChain(1, auth.NoRecord), 0
		for line := range strings.Lines(string(export.body)) {
			var r auth.Record
			if err := json.Unmarshal([]byte(line), &r); err != nil {
				t.Fatal(err)
			}
			if err := chain.Add(&r); err != nil {
				t.Fatal(err)
			}
			lines++
		}
		if lines < 3 {
			t.Errorf("%d lines", lines)
		}
		page := n.do("GET", "/v1/audit?limit=1", "").want(200)
		n.do("GET", "/v1/audit?limit=1&cursor="+page.get("next_cursor").(string), "").want(200).is(page.get("records", 0, "previous"), "records", 0, "hash")
		n.do("GET", "/v1/audit?cursor=x", "").problem(400, "cursor")
		n.do("GET", "/v1/audit?from=yesterday", "").problem(422, "from")
		n.do("PUT", "/v1/audit/retention", `{"records":5,"bytes":5}`).problem(422, "records")
		n.do("PUT", "/v1/audit/retention", `{"records":5000,"bytes":2000000}`).want(200)
		n.do("GET", "/v1/audit/retention", "").want(200).is("5000", "records").is("2e+06", "bytes")
	})
}

// Field names are case-sensitive, and If-Match: * requires that the resource exists.
func TestExactNames(t *testing.T) {
	t.Parallel()
	n := open(t)
	for _, body := range []string{`{"URL":"https://example.org/"}`, `{"url":"https://example.org/","Slug":"a"}`, `{"url":"https://example.org/","ſlug":"a"}`} {
		n.do("POST", "/v1/links", body).problem(422)
	}
	n.do("PUT", "/v1/domains/new.example", `{}`, "If-Match", "*").problem(412, "new.example")
	n.do("PUT", "/v1/domains/new.example", `{}`).want(200)
	n.do("PUT", "/v1/domains/new.example", `{}`, "If-Match", " * ").want(200)
	platform := `{"zh":"新","en":"New","kind":"app","order":5,"match":["NewApp/"]}`
	n.do("PUT", "/v1/platforms/newapp", platform, "If-Match", "*").problem(412, "newapp")
	n.do("PUT", "/v1/platforms/newapp", platform).want(200)
	n.do("PUT", "/v1/platforms/newapp", platform, "If-Match", "*").want(200)
}

// A token's name is shown in terminals and logs, so it has no control characters.
func TestTokenNameIsText(t *testing.T) {
	t.Parallel()
	n := open(t)
	for _, name := range []string{`a\nb`, `a\u001b[2J`} {
		n.do("POST", "/v1/tokens", `{"name":"`+name+`"}`).problem(422, "name")
	}
}
