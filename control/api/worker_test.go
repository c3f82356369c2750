package api_test

import (
	"bytes"
	"fmt"
	"testing"
	"testing/synctest"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/worker"
)

const nearWorker = `{"name":"near","domains":["GO.example.com","go.example.com"]}`

// Edges get the hash of a worker's token, until that is replaced or revoked.
func TestWorkerToken(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		e := n.connect("edge-a")
		knows := func(e *edge, token string) (isKnown bool) {
			e.set(func() {
				fed := e.entries[entryKey(feed.BucketChain, []byte(feed.WorkerKey+"near"))]
				isKnown = bytes.Contains(fed, worker.TokenHash(token))
			})
			return isKnown
		}
		n.do("POST", "/v1/workers", `{"name":"near","domains":[]}`).problem(422, "domains")
		n.do("POST", "/v1/workers", `{"name":"near","domains":["b.example"]}`).problem(422, "is not registered")
		n.do("POST", "/v1/workers", nearWorker, "Idempotency-Key", "k").problem(400, "shown only once")
		n.do("PUT", "/v1/workers/near", `{"domains":["go.example.com"]}`).problem(404, "worker near")
		created := n.do("POST", "/v1/workers?wait=edges", nearWorker).want(201)
		created.is("[go.example.com]", "worker", "domains")
		first := fmt.Sprint(created.get("token"))
		n.do("POST", "/v1/workers", nearWorker).problem(409, "replace_token")
		if !knows(e, first) {
			t.Error("the edge lacks the token")
		}
		later := n.connect("edge-b")
		n.await("the token on an edge that came later", func() bool { return knows(later, first) })
		n.do("GET", "/v1/fleet", "").want(200).is("near", "workers", 0, "name").is(nil, "workers", 0, "asked_at").
			is(true, "edges", 0, "supplies_workers")
		n.as(first).do("GET", "/v1/workers", "").problem(401)

		again := `{"name":"near","domains":["go.example.com"],"replace_token":true}`
		second := fmt.Sprint(n.do("POST", "/v1/workers?wait=edges", again).want(201).get("token"))
		if knows(e, first) || !knows(e, second) {
			t.Error("the token was not replaced")
		}
		n.do("DELETE", "/v1/workers/near?wait=edges", "").want(204)
		if knows(e, second) {
			t.Error("the token was not revoked")
		}
		n.do("GET", "/v1/workers", "").want(200).is("[]", "workers").is("[]", "old_edges")
	})
}
