package filters

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"

	"suodi/control/api/endpoint"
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
}

type chainOutput = endpoint.Output[chainBody]

type putChainInput struct {
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the chain's current ETag."`
	Body    ChainFields
	RawBody []byte
}

func (s *Service) registerChain(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"get-chain", "GET /v1/chain", "filters",
		"Show the filter chain",
	),
		func(ctx context.Context, _ *struct{}) (*chainOutput, error) {
			body, err := s.readChain(ctx)
			return endpoint.Answer(endpoint.Found(body.Revision), body), err
		})
	endpoint.Register(to, endpoint.Operation(
		"put-chain", "PUT /v1/chain", "filters",
		"Set which filters run, their order and their parameters",
	), s.putChain)
}

func (s *Service) readChain(ctx context.Context) (body chainBody, err error) {
	body.Filters, body.Params = []string{}, map[string]json.RawMessage{}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		chain, filters, err := chainAndFilters(r)
		for _, place := range chain.GetPlaces() {
			body.Filters = append(body.Filters, place.GetFilter())
			if params := filters[place.GetFilter()].ShowParams(place.GetParams()); params != nil {
				body.Params[place.GetFilter()] = params
			}
		}
		body.Revision = chain.Revision
		return err
	})
	if err != nil {
		return body, err
	}
	return body, nil
}

func chainAndFilters(r raftstore.Reader) (chain state.Chain, filters map[string]catalog.Filter, err error) {
	if chain, err = state.GetChain(r); err != nil {
		return chain, nil, err
	}
	filters, err = catalog.ReadFilters(r)
	return chain, filters, err
}

func (s *Service) putChain(ctx context.Context, in *putChainInput) (*chainOutput, error) {
	want, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/chain", in.IfMatch, string(in.RawBody))
	out, err := s.ProposeUpdate(ctx, r, want, func() ([]*statepb.Operation, error) {
		places, revision, err := s.places(ctx, &in.Body)
		if err != nil {
			return nil, err
		}
		put := &statepb.PutChain{Places: places, Expected: want}
		if want == nil { // secrets that are kept were read at this revision
			put.Expected = feed.FromRevision(revision)
		}
		return []*statepb.Operation{{Operation: &statepb.Operation_PutChain{PutChain: put}}}, nil
	})
	if err != nil {
		return nil, err
	}
	if err := state.Refused(out); err != nil {
		return nil, err
	}
	w := s.Finish(ctx, r, feed.ToRevision(out.GetRevision()))
	body, err := s.readChain(ctx)
	return endpoint.Answer(w, body), err
}

// places returns the chain's places, with params in the form that filters receive, and the
// revision of the chain that they were made for.
func (s *Service) places(ctx context.Context, fields *ChainFields) (places []*statepb.Place, revision link.Revision, err error) {
	var problems link.Problems
	for _, name := range slices.Sorted(maps.Keys(fields.Params)) {
		if !slices.Contains(fields.Filters, name) {
			problems = append(problems, &link.FieldError{Field: "params." + name, Reason: "is for a filter that is missing from the filters field", Hint: "add the filter there, or leave its parameters out"})
		}
	}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		chain, filters, err := chainAndFilters(r)
		if err != nil {
			return err
		}
		revision = chain.Revision
		for _, name := range fields.Filters {
			place := &statepb.Place{Filter: name}
			places = append(places, place)
			f, ok := filters[name]
			if !ok { // the state refuses it
				continue
			}
			had := chain.Place(name)
			if _, given := fields.Params[name]; !given && had != nil {
				place.Params = had.GetParams()
				continue
			}
			params, wrong := f.NormalizeParams("params."+name, fields.Params[name], had.GetParams())
			if wrong != nil {
				problems = append(problems, wrong)
			}
			place.Params = params
		}
		return nil
	})
	if err != nil {
		return nil, revision, err
	}
	if len(problems) > 0 {
		return nil, revision, problems
	}
	return places, revision, nil
}
