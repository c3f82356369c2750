package filters

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/guard"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// ChainFields are the fields of the chain that a request may give.
type ChainFields struct {
	Filters []string                   `json:"filters" minItems:"1" maxItems:"64" uniqueItems:"true" doc:"Names of the filters in the order they run; platform must be first."`
	Params  map[string]json.RawMessage `json:"params,omitempty" doc:"Parameters of the filters, by filter name. A secret parameter sent as *** keeps its value, and a filter without an entry here keeps all its parameters."`
}

// chainBody is the chain as the API returns it.
type chainBody struct {
	ChainFields
	Revision link.Revision `json:"revision" doc:"Revision of the last change, in the form epoch.index."`
	Warned
}

type chainOutput = endpoint.Output[chainBody]

type putChainInput struct {
	endpoint.WriteInput
	GuardInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the chain's current ETag."`
	Body    ChainFields
	RawBody []byte
}

func (s *Service) registerChain(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"get-chain", "GET /v1/chain", "filters",
		"Show the filter chain",
	), s.getChain)
	endpoint.Register(to, endpoint.Operation(
		"put-chain", "PUT /v1/chain", "filters",
		"Set which filters run, their order and their parameters",
	), s.putChain)
}

func (s *Service) getChain(ctx context.Context, _ *struct{}) (*chainOutput, error) {
	body, err := endpoint.Latest(ctx, s.Core, showChain)
	return endpoint.Answer(endpoint.Found(body.Revision), body), err
}

func showChain(r raftstore.Reader) (chainBody, error) {
	chain, filters, err := chainAndFilters(r)
	fields := ChainFields{Filters: []string{}, Params: map[string]json.RawMessage{}}
	for _, place := range chain.GetPlaces() {
		name := place.GetFilter()
		fields.Filters = append(fields.Filters, name)
		if params := filters[name].ShowParams(place.GetParams()); params != nil {
			fields.Params[name] = params
		}
	}
	return chainBody{ChainFields: fields, Revision: chain.Revision}, err
}

func chainAndFilters(r raftstore.Reader) (state.Chain, map[string]catalog.Filter, error) {
	chain, err := state.GetChain(r)
	if err != nil {
		return chain, nil, err
	}
	filters, err := catalog.ReadFilters(r)
	return chain, filters, err
}

func (s *Service) putChain(ctx context.Context, in *putChainInput) (*chainOutput, error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/chain", in.IfMatch, string(in.RawBody))
	check := s.Guard.For(in.GuardInput)
	outcome, err := s.ProposeUpdate(ctx, request, expected, func() ([]*statepb.Operation, error) {
		put, err := endpoint.Latest(ctx, s.Core, in.Body.change)
		if err != nil {
			return nil, err
		}
		put.Expected = cmp.Or(expected, put.Expected)
		operation := &statepb.Operation{Operation: &statepb.Operation_PutChain{PutChain: put}}
		change := guard.Change{Kind: "chain", Name: "chain", Make: guard.By(operation)}
		return []*statepb.Operation{operation}, check.Assess(ctx, change)
	})
	if err != nil {
		return nil, err
	}
	if err := state.Refused(outcome); err != nil {
		return nil, err
	}
	result := s.Finish(ctx, request, feed.ToRevision(outcome.GetRevision()))
	body, err := endpoint.Latest(ctx, s.Core, showChain)
	body.Warned = check.Finish(ctx)
	return endpoint.Answer(result, body), err
}

// change returns the chain that the fields describe, with parameters in the form that filters receive. It expects the
// chain's present revision, because the parameters and secrets that it keeps were read from that.
func (f *ChainFields) change(r raftstore.Reader) (*statepb.PutChain, error) {
	chain, filters, err := chainAndFilters(r)
	if err != nil {
		return nil, err
	}
	problems := f.strayParams()
	put := &statepb.PutChain{Expected: feed.FromRevision(chain.Revision)}
	for _, name := range f.Filters {
		place := &statepb.Place{Filter: name}
		put.Places = append(put.Places, place)
		filter, exists := filters[name]
		given, isGiven := f.Params[name]
		old := chain.Place(name)
		switch {
		case !exists: // The state refuses it.
		case !isGiven && old != nil:
			place.Params = old.GetParams()
		default:
			params, problem := filter.NormalizeParams("params."+name, given, old.GetParams())
			if problem != nil {
				problems = append(problems, problem)
			}
			place.Params = params
		}
	}
	if len(problems) > 0 {
		return nil, problems
	}
	return put, nil
}

// strayParams returns a problem for the parameters of each filter that is not in the chain.
func (f *ChainFields) strayParams() link.Problems {
	var problems link.Problems
	for _, name := range slices.Sorted(maps.Keys(f.Params)) {
		if !slices.Contains(f.Filters, name) {
			problems = append(problems, &link.FieldError{
				Field:  "params." + name,
				Reason: "is for a filter that is not in the chain",
				Hint:   "add the filter there, or leave its parameters out",
			})
		}
	}
	return problems
}
