package filters

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/forecast"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

// filterBody is a filter as the API returns it.
type filterBody struct {
	Name     string               `json:"name"`
	Newest   int                  `json:"newest" doc:"Number of the newest version."`
	Current  int                  `json:"current" doc:"Number of the active version; 0: none."`
	Staged   int                  `json:"staged" doc:"Number of the version that promote activates; 0: none."`
	Canary   *canaryBody          `json:"canary,omitempty" doc:"The version that runs on some visits; absent: none."`
	Halted   *haltedBody          `json:"halted,omitempty" doc:"The last canary, if it was halted and no other version has been tried or activated since."`
	History  []int                `json:"history" doc:"Previously active versions that rollback can return to, oldest first."`
	Chain    int                  `json:"chain" doc:"Position in the chain, from 1; 0: not in the chain."`
	Bound    boundBody            `json:"bound" doc:"Links and domains that bind it by name."`
	Note     string               `json:"note,omitempty" doc:"Note on the filter's state. In lists, it does not mention bindings with parameters that do not fit the filter."`
	Params   map[string]abi.Param `json:"params" doc:"Parameters that the filter accepts: those of the active version, or of the newest if none is active."`
	Revision link.Revision        `json:"revision" doc:"Revision of the last change, in the form epoch.index."`
	Edges    []filterOnEdge       `json:"edges" doc:"Status of each version on each connected edge."`
	Forecast *forecast.Forecast   `json:"forecast,omitempty" doc:"After a push: how the version would have changed the outcome of recent visits."`
	Warnings []*huma.ErrorDetail  `json:"warnings,omitempty" doc:"After a push: likely slips, with their locations. After a push or promotion that was not confirmed, at the location visits: how it would refuse or divert many people."`
}

type canaryBody struct {
	CanaryFields
	Version   int       `json:"version"`
	StartedAt time.Time `json:"started_at" doc:"When it was started, or its share of visits last changed."`
	StartedBy string    `json:"started_by" doc:"Id of the token that started it."`
	Workers   int       `json:"workers,omitempty" doc:"How many workers there are. They run a canary on a share of the visits within seconds, but not one on named edges; their visits are in no tally."`
}

type haltedBody struct {
	Version int       `json:"version"`
	Reason  string    `json:"reason"`
	At      time.Time `json:"at"`
}

type boundBody struct {
	Links   int      `json:"links" doc:"Number of links; 1000 means 1000 or more."`
	Domains []string `json:"domains"`
}

type filterOnEdge struct {
	Edge    string     `json:"edge"`
	Version int        `json:"version" doc:"0: no version is active, so every visit passes."`
	Canary  bool       `json:"canary,omitempty"`
	Hash    string     `json:"hash" doc:"SHA-256 of the module that runs on this edge."`
	Error   string     `json:"error,omitempty" doc:"Why this version cannot run on this edge."`
	Tripped bool       `json:"tripped,omitempty" doc:"Whether its circuit breaker is open: it failed too often, so it does not run and its fail mode applies."`
	Tally   *tallyBody `json:"tally,omitempty" doc:"Number of its verdicts on this edge since the edge started or loaded it."`
}

// tallyBody counts visits by verdict.
type tallyBody struct {
	Visits  uint64 `json:"visits"`
	Passed  uint64 `json:"passed"`
	Allowed uint64 `json:"allowed"`
	Denied  uint64 `json:"denied"`
	Guided  uint64 `json:"guided"`
	Routed  uint64 `json:"routed"`
	Failed  uint64 `json:"failed" doc:"Visits on which it failed, so its fail mode applied."`
	Erred   uint64 `json:"erred" doc:"Visits with a condition that could not be evaluated, not including the visits counted in \"failed\"."`
}

type filterOutput = endpoint.Output[filterBody]

type listFiltersOutput struct {
	Body struct {
		Filters []filterBody `json:"filters"`
	}
}

// FilterPath names one filter.
type FilterPath struct {
	Name string `path:"name" maxLength:"63" doc:"The filter's name."`
}

func (s *Service) registerFilters(to *endpoint.Operations) {
	push := endpoint.Operation(
		"push-filter", "POST /v1/filters/{name}", "filters",
		"Push a rule set or a module as the filter's next version",
	)
	push.RequestBody = &huma.RequestBody{
		Required: true, Description: "A rule set, or a WebAssembly module of at most 4 MiB.",
		Content: map[string]*huma.MediaType{
			"application/yaml": {Schema: &huma.Schema{Type: "string"}},
			"application/wasm": {Schema: &huma.Schema{Type: "string", Format: "binary"}},
		},
	}
	push.MaxBodyBytes = state.MaxUpload
	push.DefaultStatus = http.StatusCreated
	endpoint.Register(to, push, s.pushFilter)
	endpoint.Register(to, endpoint.Operation(
		"promote-filter", "POST /v1/filters/{name}/promote", "filters",
		"Activate the staged version or start it as a canary, or activate a running canary",
	), s.promoteFilter)
	endpoint.Register(to, endpoint.Operation(
		"rollback-filter", "POST /v1/filters/{name}/rollback", "filters",
		"End the canary, or return to the previously active version",
	), s.rollbackFilter)
	remove := endpoint.Operation(
		"delete-filter", "DELETE /v1/filters/{name}", "filters",
		"Delete a filter that is not in use",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, endpoint.DeleteOne(s.Core, "DELETE /v1/filters", deleteFilter))
	endpoint.Register(to, endpoint.Operation(
		"list-filters", "GET /v1/filters", "filters",
		"List the filters",
	), s.listFilters)
	endpoint.Register(to, endpoint.Operation(
		"get-filter", "GET /v1/filters/{name}", "filters",
		"Show a filter",
	), s.getFilter)
	s.registerChecks(to)
	s.registerVersions(to)
	s.registerHistory(to)
}

func deleteFilter(name string, expected *feedpb.Revision) *statepb.Operation {
	remove := &statepb.DeleteFilter{Name: name, Expected: expected}
	return &statepb.Operation{Operation: &statepb.Operation_DeleteFilter{DeleteFilter: remove}}
}

func (s *Service) getFilter(ctx context.Context, in *FilterPath) (*filterOutput, error) {
	body, err := s.readFilter(ctx, in.Name)
	return endpoint.Answer(endpoint.Found(body.Revision), body), err
}

// readFilter returns one filter, with more in its note than a list has.
func (s *Service) readFilter(ctx context.Context, name string) (filterBody, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (filterBody, error) {
		filter, found, err := state.GetFilter(r, name)
		if err != nil {
			return filterBody{}, err
		}
		if !found {
			return filterBody{}, endpoint.Problem(http.StatusNotFound, "there is no filter "+name)
		}
		chain, err := state.GetChain(r)
		if err != nil {
			return filterBody{}, err
		}
		body, err := s.showFilter(r, filter, chain)
		if err == nil && body.Note == "" {
			body.Note, err = catalog.Mismatches(r, filter, chain)
		}
		body.translate(ctx)
		return body, err
	})
}

func (s *Service) listFilters(ctx context.Context, _ *struct{}) (*listFiltersOutput, error) {
	out := &listFiltersOutput{}
	out.Body.Filters = []filterBody{}
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		chain, err := state.GetChain(r)
		if err != nil {
			return err
		}
		filters, err := state.Filters(r)
		if err != nil {
			return err
		}
		for _, filter := range filters {
			body, err := s.showFilter(r, filter, chain)
			if err != nil {
				return err
			}
			body.translate(ctx)
			out.Body.Filters = append(out.Body.Filters, body)
		}
		return nil
	})
	return out, err
}

func (s *Service) showFilter(r raftstore.Reader, filter state.Filter, chain state.Chain) (filterBody, error) {
	name := filter.GetName()
	bound, err := state.Bound(r, name)
	if err != nil {
		return filterBody{}, err
	}
	version, err := state.GetVersion(r, name, cmp.Or(filter.GetCurrent(), filter.GetNewest()))
	if err != nil {
		return filterBody{}, err
	}
	halt, err := state.LastHalt(r, name)
	if err != nil {
		return filterBody{}, err
	}
	isItsPlace := func(place *statepb.Place) bool { return place.GetFilter() == name }
	body := filterBody{
		Name:     name,
		Newest:   int(filter.GetNewest()),
		Current:  int(filter.GetCurrent()),
		Staged:   int(filter.GetStaged()),
		Canary:   showCanary(filter.GetCanary()),
		Halted:   showHalt(halt),
		History:  []int{},
		Chain:    slices.IndexFunc(chain.GetPlaces(), isItsPlace) + 1,
		Bound:    boundBody{Links: bound.Links, Domains: append([]string{}, bound.Domains...)},
		Params:   map[string]abi.Param{},
		Revision: filter.Revision,
		Edges:    []filterOnEdge{},
	}
	if body.Canary != nil {
		if body.Canary.Workers, err = state.CountWorkers(r); err != nil {
			return filterBody{}, err
		}
	}
	for _, number := range filter.GetHistory() {
		body.History = append(body.History, int(number))
	}
	isInUse := body.Chain != 0 || bound.Links > 0 || len(bound.Domains) > 0
	if isInUse && body.Current == 0 && body.Canary == nil {
		body.Note = "no version is active, so the filter passes every visit"
	}
	if params, err := catalog.DeclaredParams(version.GetManifest(), filter.GetSecrets()); err == nil && params != nil {
		body.Params = params
	}
	for _, edge := range s.Backend.Edges() {
		body.Edges = append(body.Edges, onEdge(edge, name)...)
	}
	return body, nil
}

// translate puts the sentences into the reader's language.
func (f *filterBody) translate(ctx context.Context) {
	if f.Note != "" {
		f.Note = endpoint.ToReader(ctx, f.Note)
	}
	if f.Halted != nil {
		f.Halted.Reason = endpoint.ToReader(ctx, f.Halted.Reason)
	}
}

func showHalt(halt *state.Halt) *haltedBody {
	if halt == nil {
		return nil
	}
	return &haltedBody{Version: int(halt.GetVersion()), Reason: halt.GetReason(), At: endpoint.Time(halt.GetAt())}
}

func showCanary(canary *statepb.Canary) *canaryBody {
	if canary == nil {
		return nil
	}
	return &canaryBody{
		CanaryFields: *showTrial(canary.GetTrial()),
		Version:      int(canary.GetVersion()),
		StartedAt:    endpoint.Time(canary.GetStartedAt()),
		StartedBy:    canary.GetStartedBy(),
	}
}

// onEdge returns the status of each version of a filter on an edge.
func onEdge(edge feed.Edge, name string) []filterOnEdge {
	var rows []filterOnEdge
	for _, status := range edge.Filters {
		if status.GetName() != name {
			continue
		}
		row := filterOnEdge{
			Edge:    edge.ID,
			Version: int(status.GetVersion()),
			Canary:  status.GetCanary(),
			Hash:    hex.EncodeToString(status.GetHash()),
			Error:   status.GetError(),
		}
		for _, tally := range edge.Tallies {
			isSameVersion := tally.GetName() == name && tally.GetVersion() == status.GetVersion()
			if isSameVersion && bytes.Equal(tally.GetHash(), status.GetHash()) {
				row.Tally = showTally(tally)
				row.Tripped = tally.GetTripped()
			}
		}
		// Edges report a filter twice if it is both in the chain and bound by name.
		if !slices.ContainsFunc(rows, row.hasSameStatus) {
			rows = append(rows, row)
		}
	}
	return rows
}

func (f filterOnEdge) hasSameStatus(other filterOnEdge) bool {
	return f.Version == other.Version && f.Canary == other.Canary && f.Hash == other.Hash && f.Error == other.Error
}

func showTally(tally *feedpb.FilterTally) *tallyBody {
	body := &tallyBody{
		Passed:  tally.GetPassed(),
		Allowed: tally.GetAllowed(),
		Denied:  tally.GetDenied(),
		Guided:  tally.GetGuided(),
		Routed:  tally.GetRouted(),
		Failed:  tally.GetFailed(),
		Erred:   tally.GetErred(),
	}
	body.Visits = body.Passed + body.Allowed + body.Denied + body.Guided + body.Routed + body.Failed
	return body
}

// versionName names a version of a filter for people.
func versionName(name string, number int) string { return name + " version " + strconv.Itoa(number) }
