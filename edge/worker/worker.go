package worker

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"runtime"
	"strings"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
	"suodi/edge/page"
	"suodi/edge/worker/message"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/meter"
	"suodi/wasm/visit"
)

const (
	// cachedAgents is how many user agents a worker remembers.
	cachedAgents = 1 << 10
	// maxFetched is how many shards a visit may ask for at once. A native edge answers one that needs more.
	maxFetched = 8
)

// Prepared is what takes long to make, and has no data of a cluster. It is made when the module is built.
type Prepared struct {
	filters *wasm.Host
	shipped []byte // the entries of the shipped catalog, as settings have them
}

// Prepare makes what one Worker needs.
func Prepare() (*Prepared, error) {
	page.Shared()
	classifier, err := visit.NewClassifier(visit.Config{CacheEntries: 1})
	if err != nil {
		return nil, err
	}
	classifier.Classify(
		&visit.Evidence{UserAgent: []byte("Mozilla/5.0")},
		visit.Derived,
		&abi.Visit{},
	) // reads its rules

	prepared := &Prepared{}
	if prepared.shipped, err = json.Marshal(visit.Shipped().Entries()); err != nil {
		return nil, fmt.Errorf("encode the platforms: %w", err)
	}
	prepared.filters, err = wasm.NewHost(wasm.Config{Slots: 1, Interpret: true, Meter: meter.Options{Compiled: true}})
	if err != nil {
		return nil, err
	}
	return prepared, prepared.installFilters(nil, nil)
}

// Worker answers one visit at a time. The bytes that its methods return are valid until the next call.
type Worker struct {
	*Prepared
	logger     *slog.Logger
	classifier *visit.Classifier
	answerer   *answer.Answerer
	settings   answer.Settings

	hosts    hosts
	shards   *shards
	fleet    fleet
	clicks   clickQueue
	follower follower

	visit    message.Visit
	response answer.Response
	out      []byte
}

// New returns a worker without data, which hands every visit on.
func New(prepared *Prepared) (*Worker, error) {
	classifier, err := visit.NewClassifier(visit.Config{CacheEntries: cachedAgents})
	if err != nil {
		return nil, err
	}
	w := &Worker{Prepared: prepared, classifier: classifier, logger: slog.Default()}
	w.shards = newShards(&w.follower.clock)
	w.answerer = answer.New(answer.Config{
		Links:      w.shards,
		Settings:   &w.settings,
		Clock:      &w.follower.clock,
		Leases:     &w.fleet,
		Sales:      &w.fleet,
		Countries:  &w.fleet,
		Filters:    prepared.filters,
		Classifier: classifier,
		Clicks:     &w.clicks,
	})
	return w, nil
}

// Answer returns the answer to a visit, both as package message has them.
func (w *Worker) Answer(text []byte) []byte {
	defer runtime.Gosched() // Nothing runs between calls, and a filter that has failed waits for a new instance.
	kind := w.decide(text)
	w.clicks.settle(kind == message.Send)
	switch kind {
	case message.Fetch:
		w.out = message.AppendOrder(w.out[:0], kind, strings.Join(w.shards.wanted, "\n"))
		return w.out
	case message.HandOn:
		w.follower.unreported.handedOn++
		w.out = message.AppendOrder(w.out[:0], kind, "")
	default:
		w.out = message.AppendResponse(w.out[:0], &w.visit, &w.response, w.onlyPool())
	}
	if !w.visit.IsMissing && !w.visit.HasFailed { // Otherwise it has been here before.
		w.follower.unreported.visits++
	}
	return w.out
}

// onlyPool returns the pool that the visit is passed to, or nil. Sites with more than one server are handed on.
func (w *Worker) onlyPool() *feedpb.Pool {
	if site := w.response.Passage.Site; site != nil {
		return &feedpb.Pool{Urls: []string{site.Origin.GetUrl()}}
	}
	return nil
}

// decide answers a visit, and returns message.Send if that answer holds.
func (w *Worker) decide(text []byte) message.Kind {
	request := &w.visit.Request
	if w.visit.Read(text) != nil || !w.visit.HasPath() || !w.hosts.isAnswered(request.Host) || request.NeedsFleet() {
		return message.HandOn
	}
	w.fleet.isNeeded = false
	w.shards.begin(&w.visit, w.settings.Routing.Load().IsSite(request.Host))
	w.visit.Answer(w.answerer, &w.response)
	switch wanted := len(w.shards.wanted); {
	case wanted > maxFetched:
		return message.HandOn
	case wanted > 0:
		return message.Fetch
	case w.fleet.isNeeded, w.shards.hasMetMark && !w.visit.IsAlone:
		return message.HandOn
	case w.shards.isGuessing && w.response.Field("Location") != nil: // A link may come before the rule that redirects.
		return message.HandOn
	}
	return message.Send
}
