package model

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/protocol/list"
	"suodi/edge/answer"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/meter"
	"suodi/wasm/visit"
)

// Config says how an edge works. Its zero value suits a look at many visits.
type Config struct {
	Detail Detail
	// CountsVisits lets requests reach the limits of filters, each at its own time. By default only AssumeTraffic does.
	CountsVisits bool
	// RefusesGo refuses modules of class go, as edges do without --go-filters.
	RefusesGo bool
	// UserAgents is how many of them are remembered, so that they are not parsed again; default 4,096.
	UserAgents int
	// Domain is the only one that is expected to be asked; empty: any. The filters that others bind are not compiled
	// until a request is for another host.
	Domain link.Domain
}

// Edge answers requests by a Setup. It is for one goroutine.
type Edge struct {
	config   Config
	setup    *Setup
	host     *wasm.Host
	answerer *answer.Answerer
	settings answer.Settings
	links    links
	clock    clock

	// bound are the filters that domains and the links visited so far bind. Others are not compiled.
	bound boundFilters

	// These belong to the visit at hand.
	request  answer.Request
	premises answer.Premises
	response answer.Response
	result   Result
}

// Open returns an edge with the filters of a setup loaded. It must be closed.
func Open(ctx context.Context, setup *Setup, config Config) (*Edge, error) {
	routing, err := answer.NewRouting(setup.domains, setup.Platforms)
	if routing == nil { // Otherwise a setting is left out, as on edges.
		return nil, errors.Join(errors.New("there is no default domain"), err)
	}
	classifier, err := visit.NewClassifier(
		visit.Config{Catalog: setup.Platforms, CacheEntries: max(config.UserAgents, 4096), Queue: 1},
	)
	if err != nil {
		return nil, err
	}
	e := &Edge{config: config, setup: setup}
	e.host, err = wasm.NewHost(wasm.Config{
		Slots: 1, Go: !config.RefusesGo, Meter: meter.Options{Compiled: true}, Trip: wasm.NeverTrip,
		Unlimited: !config.CountsVisits, Now: e.clock.now,
	})
	if err != nil {
		return nil, err
	}
	e.links = links{read: setup.record, bound: &e.bound}
	e.settings.Routing.Store(routing)
	e.settings.Keys.Store(setup.keys)
	e.settings.Blocked.Store(setup.blocked)
	e.answerer = answer.New(answer.Config{
		Links: &e.links, Clock: &e.clock, Settings: &e.settings, Filters: e.host, Classifier: classifier,
		Leases: firstVisits{}, Sales: noSales{}, Countries: noCountries{},
	})
	e.premises.Call = e.callFilter
	if config.Detail == Explained {
		e.premises.Facts = abi.KnownFacts
	}
	e.bound.addOfDomains(slices.DeleteFunc(slices.Clone(setup.domains), func(domain answer.Domain) bool {
		return config.Domain != "" && domain.Name != string(config.Domain)
	}))
	if err := e.install(ctx); err != nil {
		return nil, errors.Join(err, e.Close())
	}
	return e, nil
}

// Close frees the filters.
func (e *Edge) Close() error { return e.host.Close() }

// install loads the chain and the bound filters, with the lists that they ask. Those that are loaded stay so.
func (e *Edge) install(ctx context.Context) error {
	named, err := e.bound.bindings(e.setup)
	if err != nil {
		return err
	}
	if err := e.host.Install(ctx, wasm.Plan{Chain: e.setup.chain, Named: named}); err != nil {
		return fmt.Errorf("load the filter: %w", err)
	}
	var asks []abi.Ask
	for _, use := range e.host.Chain().Uses() {
		asks = append(asks, use.Filter.Manifest().Asked()...)
	}
	lists, err := e.setup.lists(asks)
	e.settings.Lists.Store(&lists)
	return err
}

// Answer returns what a request gets. The result is valid until the next call. An error says that the state could not
// be read, a filter could not be loaded, or the context has ended.
func (e *Edge) Answer(ctx context.Context, request *Request) (*Result, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if e.config.Domain != "" && answer.HostName(request.Host) != string(e.config.Domain) {
		e.config.Domain = ""
		e.bound.addOfDomains(e.setup.domains)
	}
	e.foresee(request)
	for e.bound.hasGrown { // The visit has found a link or a domain that binds another filter.
		if err := e.install(ctx); err != nil {
			return nil, err
		}
		e.foresee(request)
	}
	if e.links.err != nil {
		return nil, e.links.err
	}
	if e.result.Outcome == panicked {
		return nil, fmt.Errorf("an edge would fail on the request for %q", request.Target)
	}
	return &e.result, nil
}

var methodGet = []byte("GET")

func (e *Edge) foresee(request *Request) {
	e.clock.set(request.Time)
	e.request = answer.Request{
		Method: request.Method, Host: request.Host, Target: request.Target, Headers: request.Headers,
		TLS: request.TLS, Peer: request.Address.Unmap().WithZone(""), Place: request.Geo,
	}
	if len(request.Method) == 0 {
		e.request.Method = methodGet
	}
	e.premises.Link, e.premises.OpenAt, e.premises.Amend = request.Link, request.OpenAt, request.Amend
	e.links.areHidden = request.HidesLinks
	e.result = Result{}
	e.ask(false)
	if request.IsMissing && e.response.Passage.IfMissing { // A door asks again once the origin has answered.
		e.ask(true)
	}
}

func (e *Edge) ask(isMissing bool) {
	e.premises.IsMissing = isMissing
	fate := e.answerer.Foresee(&e.request, &e.premises, &e.response)
	e.result.complete(&fate, &e.response, e.host.Chain())
}

// AssumeTraffic makes those limits of filters count as reached that let no more through than a number of visits a
// second: the limits for all visits together and, if these come from one address, also those for each.
func (e *Edge) AssumeTraffic(visitsPerSecond float64, fromOneAddress bool) {
	e.host.AssumeTraffic(visitsPerSecond, fromOneAddress)
}

// Running lists the versions of filters in the chain, and those that domains or the links visited so far bind.
func (e *Edge) Running() []wasm.Use { return e.host.Chain().Uses() }

// Params returns the parameters that the running filters get anywhere, each once.
func (e *Edge) Params() [][]byte {
	params := slices.Clone(e.bound.params)
	for _, binding := range e.setup.chain {
		params = append(params, binding.Params)
	}
	return params
}

// Lists returns the lists that the running filters ask.
func (e *Edge) Lists() list.Sets { return *e.settings.Lists.Load() }

// TimeCalls answers a request for which each filter is called a number of times, and returns how long these calls took
// together.
func (e *Edge) TimeCalls(request *Request, calls int) (took time.Duration) {
	e.premises.Call = func(slot *wasm.Slot, position int, params []byte) (outcome wasm.Outcome) {
		chain, began := slot.Chain(), time.Now()
		for range calls {
			outcome = slot.Call(chain, position, params)
		}
		took += time.Since(began)
		return outcome
	}
	e.foresee(request)
	e.premises.Call = e.callFilter
	return took
}
