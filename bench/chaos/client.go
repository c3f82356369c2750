package chaos

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"suodi/control/lib/repeat"
)

const (
	clientPause = 15 * time.Millisecond // between the operations of one
	keysAtOnce  = 8
	opsPerKey   = 40 // then the key is replaced: long histories are expensive to check
)

// change creates, updates, reads and deletes links until ctx ends. Each operation goes to
// a random node and is retried on the others with the same idempotency key.
func (k *kit) change(ctx context.Context, client int) {
	r := rand.New(rand.NewPCG(k.config.Seed, uint64(client)+100))
	for n := 0; ctx.Err() == nil; n++ {
		slot := r.IntN(keysAtOnce)
		generation := k.history.turns[slot].Add(1) / opsPerKey
		op := operation{
			Client: client, Key: fmt.Sprintf("k%d-%d", slot, generation), Kind: pick(r),
			URL: fmt.Sprintf("https://www.example.org/%d/%d", client, n),
		}
		k.changing.RLock()
		k.do(ctx, op, r.IntN(3))
		k.changing.RUnlock()
		repeat.Sleep(ctx, clientPause)
	}
}

func pick(r *rand.Rand) kind {
	switch n := r.IntN(100); {
	case n < 22:
		return create
	case n < 50:
		return update
	case n < 58:
		return remove
	case n < 66:
		return release
	default:
		return read
	}
}

var sequence atomic.Uint64

// do retries an operation until it has an outcome, and records it. The outcome is unknown
// when the cluster does not answer within recovery. The end of ctx does not stop the
// retries: it would leave outcomes unknown for no reason of the cluster's.
func (k *kit) do(ctx context.Context, op operation, first int) outcome {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recovery)
	defer cancel()
	idempotency := fmt.Sprintf("op-%d-%d", k.config.Seed, sequence.Add(1))
	op.Call = k.history.now()
	op.Outcome = unknown
	sent := false
	for try := first; ctx.Err() == nil; try++ {
		host := k.nodes[try%len(k.nodes)].host
		var got struct{ URL string }
		if op.Kind != read {
			k.changes.begin()
		}
		status, err := k.send(ctx, host, op, idempotency, &got)
		// 499 is "client closed request"; a node that lost its leader may answer it.
		if err != nil || status >= 499 || status == http.StatusTooManyRequests {
			sent = true
			k.summary.retried()
			repeat.Sleep(ctx, 20*time.Millisecond)
			continue
		}
		op.Outcome, op.Got, op.Status = judged(op.Kind, status), got.URL, status
		if op.Kind != read {
			k.changes.end()
		}
		break
	}
	op.Return = k.history.now()
	if op.Outcome == strange {
		k.violated("the API returns the expected status codes", "%s of %s: status %d", op.Kind, op.Key, op.Status)
		op.Outcome = unknown
	}
	op.Retried = sent
	k.history.add(op)
	k.summary.operation(op)
	return op.Outcome
}

func (k *kit) send(ctx context.Context, host string, op operation, key string, got any) (int, error) {
	path := "/v1/links/" + domain + "/" + url.PathEscape(op.Key)
	switch op.Kind {
	case create:
		return k.call(ctx, host, http.MethodPost, "/v1/links", key, map[string]string{"slug": op.Key, "url": op.URL}, got)
	case update:
		return k.call(ctx, host, http.MethodPatch, path, key, map[string]string{"url": op.URL}, got)
	case remove:
		return k.call(ctx, host, http.MethodDelete, path, key, nil, nil)
	case release:
		return k.call(ctx, host, http.MethodDelete, path+"?release=true", key, nil, nil)
	default:
		return k.call(ctx, host, http.MethodGet, path, "", nil, got)
	}
}

// judged returns the outcome that a status means.
func judged(what kind, status int) outcome {
	switch {
	case what == create && status == http.StatusCreated,
		(what == update || what == read) && status == http.StatusOK,
		(what == remove || what == release) && status == http.StatusNoContent:
		return done
	case what == create && status == http.StatusConflict:
		return exists
	case what != create && status == http.StatusNotFound:
		return missing
	case what == update && (status == http.StatusConflict || status == http.StatusPreconditionFailed):
		return contended
	}
	return strange
}
