package api_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/api"
	"suodi/control/api/endpoint"
	"suodi/control/feature/customers"
	"suodi/control/lib/await"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Clients log errors, so that they repeat neither secrets nor long values.
func TestErrorsRepeatNoSecrets(t *testing.T) {
	t.Parallel()
	n := open(t)
	long := strings.Repeat("x", 5000)
	for _, test := range []struct{ method, path, body string }{
		{"POST", "/v1/links", `{"password":"hunter2-secret"}`},
		{"POST", "/v1/links", `{"password":"hunter2-secret"`},
		{"POST", "/v1/links", `{"url":"https://example.org/","password":["hunter2-secret"]}`},
		{"PUT", "/v1/webhooks/w", `{"secret":"hunter2-secret"}`},
		{"PUT", "/v1/webhooks/w", `{"url":["https://robot.example/hunter2-secret"],"events":["x"]}`},
		{"POST", "/v1/links", `{"url":"` + long + `"}`},
		{"POST", "/v1/links/batch", `{"links":[` + strings.Repeat(`{"url":"https://example.org/"},`, 10_000) + `{"url":"https://example.org/"}]}`},
	} {
		a := n.do(test.method, test.path, test.body)
		if a.status < 400 || strings.Contains(string(a.body), "hunter2") || len(a.body) > 1000 {
			t.Errorf("%s with %.60s: %d, %d bytes: %.300s", a.what, test.body, a.status, len(a.body), a.body)
		}
	}
}

// Errors name the place that is wrong.
func TestErrorsNameThePlace(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("POST", "/v1/links", `{"slug":"al-a","url":"https://example.org/"}`).want(201)
	n.do("POST", "/v1/links", `{"slug":"al-b","url":"https://example.org/","aliases":["al-a"]}`).problem(409, `aliases[0] "al-a" is taken`, "body.aliases[0]")
	n.do("POST", "/v1/links", `{"slug":"al-b","url":"https://example.org/"}`).want(201)
	patch := func(body string) *answer { return n.do("PATCH", "/v1/links/go.example.com/al-b", body) }
	patch(`{"aliases":["al-c","al-a"]}`).problem(409, `aliases[1] "al-a" is taken by the link al-a`, "body.aliases[1]")
	patch(`{"aliases":["al-c"]}`).want(200)
	patch(`{"aliases":[]}`).want(200)
	n.do("POST", "/v1/links", `{"slug":"al-c","url":"https://example.org/"}`).want(201)
	n.do("POST", "/v1/links/go.example.com/al-b/undo", "").problem(409, `aliases[0] "al-c" is taken by the link al-c`)
	n.do("PUT", "/v1/templates/q", `{"fields":{"zzz":1}}`).problem(422, "fields.zzz is not a field of a link", `"body.fields.zzz"`)
	n.do("PUT", "/v1/templates/q", `{"fields":{"guard":["wechta"]}}`).problem(422, `"body.fields.guard`)
	n.do("DELETE", "/v1/trash", "").problem(422, "query.before")
	n.do("POST", "/v1/links", `{"url":"https://example.org/","template":"nope"}`).problem(422, `"nope" is not a template`)
	n.do("POST", "/v1/edits?id=edit-one", `{"all":true,"set":{"title":"y"}}`).want(200)
	n.do("DELETE", "/v1/edits/edit-one", "").problem(409, "edit edit-one is not running")
	n.do("GET", "/v1/exports?format=bitly-csv&spreadsheet=true", "").problem(422, "query.spreadsheet")
	for _, title := range []string{`a\ud800b`, "a\xffb"} {
		n.do("POST", "/v1/links", `{"url":"https://example.org/","title":"`+title+`"}`).problem(400, "UTF-8")
	}
	n.do("POST", "/v1/links", `{"url":"https://example.org/","title":"\ud83c\udf75 \\ud800"}`).want(201).is(`🍵 \ud800`, "title")
}

// Programs may write the same JSON in another order when they repeat a request.
func TestIdempotencyIgnoresOrder(t *testing.T) {
	t.Parallel()
	n := open(t)
	first := n.do("POST", "/v1/links", `{"url":"https://example.org/","title":"a"}`, "Idempotency-Key", "k").want(201)
	n.do("POST", "/v1/links", `{ "title":"a", "url":"https://example.org/"}`, "Idempotency-Key", "k").want(201).is(first.get("slug"), "slug")
	n.do("POST", "/v1/links", `{"title":"b","url":"https://example.org/"}`, "Idempotency-Key", "k").problem(422)
}

// A token for one domain reads all that apply needs of that domain, and nothing of others.
func TestLimitedTokenExports(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/domains/b.example", `{}`).want(200)
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/"}`).want(201)
	n.do("POST", "/v1/links", `{"domain":"b.example","slug":"b","url":"https://example.org/"}`).want(201)
	ci := n.as(n.do("POST", "/v1/tokens", `{"name":"ci","scopes":["links:read","links:write"],"domains":["b.example"]}`).want(201).get("token").(string))
	for _, query := range []string{"", "?domain=b.example"} {
		if all := string(ci.do("GET", "/v1/exports"+query, "").want(200).body); strings.Contains(all, "go.example.com") || !strings.Contains(all, "b.example") {
			t.Errorf("exported %s", all)
		}
	}
	ci.do("GET", "/v1/exports?domain=go.example.com", "").problem(403)
	ci.do("GET", "/v1/ownerships", "").want(200)
}

// late is a backend whose answers to changes do not come in time, once it is slow.
type late struct {
	endpoint.Backend
	slow atomic.Bool
	held chan struct{} // gets one for each change that waits until free is closed; nil: none does
	free chan struct{}
}

func (l *late) ProposeOn(ctx context.Context, catalog []byte, command *statepb.Command) (*statepb.Result, error) {
	op := command.GetOperations()[0]
	switch {
	case !l.slow.Load() || op.GetBeginImport() != nil:
		return l.Backend.ProposeOn(ctx, catalog, command)
	case l.held != nil:
		l.held <- struct{}{}
		<-l.free
		return l.Backend.ProposeOn(ctx, catalog, command)
	case op.GetImportLinks() != nil || op.GetEndImport() != nil: // others are repeated for a minute
		return nil, context.DeadlineExceeded
	}
	return nil, fmt.Errorf("%w: %w", raftstore.ErrOutcomeUnknown, context.DeadlineExceeded)
}

// When the cluster does not answer in time, that is not the client's fault, and the error says what to do.
func TestLateAnswers(t *testing.T) {
	t.Parallel()
	backend := &late{}
	n := openWith(t, api.Config{Backend: backend})
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/"}`).want(201)
	backend.slow.Store(true)
	for _, test := range []struct{ path, body, do string }{
		{"/v1/imports", `{"slug":"b","url":"https://example.org/"}`, "repeat the request"},
		{"/v1/edits", `{"all":true,"set":{"title":"y"}}`, "repeat the request"},
		{"/v1/links", `{"slug":"b","url":"https://example.org/"}`, "check whether the change was made"},
	} {
		n.do("POST", test.path, test.body).problem(http.StatusServiceUnavailable, endpoint.OutcomeUnknown, test.do)
	}
	n.do("POST", "/v1/links", `{"url":"https://example.org/"}`, "Idempotency-Key", "k").problem(http.StatusServiceUnavailable, "retry with the same Idempotency-Key")
}

// When shops report orders faster than the cluster stores them, some are refused at once, and nothing else suffers.
func TestManyOrders(t *testing.T) {
	t.Parallel()
	backend, said, now := &late{held: make(chan struct{}), free: make(chan struct{})}, &await.Output{}, time.Now()
	n := openWith(t, api.Config{Backend: backend, Logger: slog.New(slog.NewTextHandler(said, nil)), Now: func() time.Time { return now }})
	backend.slow.Store(true)
	var shops sync.WaitGroup
	for range customers.MaxReporting {
		shops.Go(func() { n.do("POST", "/v1/conversions", `{"value":1,"currency":"EUR"}`).want(201) })
	}
	for range customers.MaxReporting {
		<-backend.held
	}
	refused := n.do("POST", "/v1/conversions", `{"order":"1"}`).problem(http.StatusServiceUnavailable, "too many changes are pending; try again")
	if strings.Contains(string(refused.body), endpoint.OutcomeUnknown) {
		t.Errorf("the order may have been stored: %s", refused.body)
	}
	for range 10 {
		n.do("POST", "/v1/conversions", `{"order":"1"}`).want(http.StatusServiceUnavailable)
	}
	if lines := strings.Count(said.String(), "status=503"); lines != 1 {
		t.Errorf("%d lines say that orders are refused, all in the same second: %s", lines, said)
	}
	close(backend.free)
	shops.Wait()
	backend.slow.Store(false)
	n.do("POST", "/v1/conversions", `{"order":"1"}`).want(201).is(false, "known")
}
