package state

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxWorkers is how many workers there may be. Every edge holds them all, and reports on each that asks it.
const MaxWorkers = 100

// Worker is an edge that runs in somebody else's runtime, and gets its data from native edges.
type Worker struct {
	*statepb.Worker
	Revision link.Revision
}

var workers = &kind[statepb.Worker, *statepb.Worker]{
	one: "worker", many: "workers", most: MaxWorkers, full: statepb.Refusal_REFUSAL_FULL, version: workerVersion,
	key:   workerKey,
	stamp: func(w *statepb.Worker) stamped { return stamped{&w.CreatedAt, &w.UpdatedAt, &w.UpdatedBy} },
	stored: func(a *applier, w *statepb.Worker) error {
		value, err := feedWorker(w)
		if err == nil {
			a.publish(feed.BucketChain, []byte(feed.WorkerKey+w.GetName()), value)
		}
		return err
	},
	gone: func(a *applier, name string) error {
		a.publish(feed.BucketChain, []byte(feed.WorkerKey+name), nil)
		return nil
	},
}

// workerOperations are those on workers.
var workerOperations = operationTable{
	"put_worker": {
		apply: callOn((*statepb.Operation).GetPutWorker, (*statepb.PutWorker).GetWorker, (*applier).putWorker),
		touches: func(op *statepb.Operation) entity {
			name := op.GetPutWorker().GetWorker().GetName()
			return entity{name: name, key: workerKey(name), message: (*statepb.Worker)(nil)}
		},
		summary: workerSummary,
		version: workerVersion,
	},
	"delete_worker": deleteRow(workers, (*statepb.Operation).GetDeleteWorker),
}

func workerKey(name string) []byte { return key(prefixCluster, []byte{'w'}, []byte(name)) }

func (a *applier) putWorker(op *statepb.PutWorker) (*statepb.Outcome, error) {
	w := op.GetWorker()
	keepsToken := len(w.GetTokenHash()) == 0
	if w.GetName() == "" || len(w.GetDomains()) == 0 || !keepsToken && len(w.GetTokenHash()) != sha256.Size {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "worker"), nil
	}
	for _, domain := range w.GetDomains() {
		if _, found, err := a.batch.Get(key(prefixDomain, []byte(domain))); err != nil || !found {
			return refuse(statepb.Refusal_REFUSAL_UNKNOWN_DOMAIN, domain), err
		}
	}
	old, _, err := workers.find(a.batch, w.GetName())
	switch {
	case err != nil:
		return nil, err
	case old == nil && keepsToken:
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "worker "+w.GetName()), nil
	case old != nil && !keepsToken && !op.GetReplaceToken():
		return refuse(statepb.Refusal_REFUSAL_EXISTS, "worker "+w.GetName()), nil
	case old == nil:
		w.CreatedBy = a.command.GetActor()
	default:
		w.CreatedBy = old.GetCreatedBy()
	}
	if keepsToken {
		w.TokenHash = old.GetTokenHash()
	}
	return workers.put(a, w, op.GetExpected(), func(*statepb.Worker) {})
}

// workerSummary names the first domains that a worker may read, and says whether it got a token.
func workerSummary(op *statepb.Operation, c change) string {
	const mostNamed = 10
	domains := op.GetPutWorker().GetWorker().GetDomains()
	summary := "reads " + strings.Join(domains[:min(len(domains), mostNamed)], " ")
	if len(domains) > mostNamed {
		summary += " …"
	}
	if slices.Contains(c.fields(), "token_hash") {
		summary += "; new token"
	}
	return summary
}

// Workers returns the workers by name.
func Workers(r raftstore.Reader) (all []Worker, err error) {
	err = workers.page(r, "", 0, func(w *statepb.Worker, at link.Revision) { all = append(all, Worker{w, at}) })
	return all, err
}

// CountWorkers returns how many workers there are.
func CountWorkers(r raftstore.Reader) (int, error) {
	value, _, err := r.Get(workers.countKey())
	count, _ := binary.Uvarint(value) // It is absent until the first worker is made.
	return int(count), err
}

func feedWorker(w *statepb.Worker) ([]byte, error) {
	fed := &feedpb.Worker{Name: w.GetName(), TokenHash: w.GetTokenHash(), Domains: w.GetDomains()}
	return proto.MarshalOptions{Deterministic: true}.Marshal(fed)
}

// workerEntries calls yield with the workers as edges hold them, until it returns false.
func workerEntries(r raftstore.Reader, yield func(key, value []byte) bool) (goesOn bool, err error) {
	all, err := Workers(r)
	if err != nil {
		return false, err
	}
	for _, w := range all {
		value, err := feedWorker(w.Worker)
		if err != nil || !yield([]byte(feed.WorkerKey+w.GetName()), value) {
			return false, err
		}
	}
	return true, nil
}
