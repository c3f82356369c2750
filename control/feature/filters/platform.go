package filters

import (
	"cmp"
	"context"
	"net/http"
	"reflect"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/wasm/visit"
)

// PlatformFields are the fields of a platform that a request may give.
type PlatformFields struct {
	Zh       string        `json:"zh" required:"false" doc:"Name in Chinese; default: the English one."`
	En       string        `json:"en" required:"false" doc:"Name in English; default: the Chinese one."`
	Kind     string        `json:"kind" enum:"app,os,form,general,crawler" doc:"What the entry describes. If several entries of a kind match, the one with the lowest order wins."`
	Order    int           `json:"order" required:"false" doc:"Precedence within the kind, lowest first; default: 0."`
	Match    []alternative `json:"match,omitempty" doc:"Patterns, one of which the user agent must match."`
	Packages []string      `json:"packages,omitempty" doc:"Android package names that the app sends as X-Requested-With."`
	Retired  bool          `json:"retired,omitempty" doc:"Whether it is retired: it is no longer matched or offered, but its number stays reserved."`
}

// alternative is visit.Alternative with its schema: a token, or an object.
type alternative struct{ visit.Alternative }

// Schema returns a schema that accepts both notations.
func (alternative) Schema(r huma.Registry) *huma.Schema {
	type tokens struct {
		Prefix string   `json:"prefix,omitempty" doc:"The user agent must begin with this."`
		All    []string `json:"all,omitempty" doc:"The user agent must contain all of these."`
		None   []string `json:"none,omitempty" doc:"The user agent must contain none of these."`
	}
	return &huma.Schema{OneOf: []*huma.Schema{
		{Type: "string", Description: "A token that the user agent must contain."},
		r.Schema(reflect.TypeFor[tokens](), false, "AlternativeTokens"),
	}}
}

// platformBody is a platform as the API returns it.
type platformBody struct {
	ID     string `json:"id" doc:"Id that links and rules refer to it by."`
	Number int    `json:"number" doc:"Its number in filters, which never changes."`
	PlatformFields
	Revision link.Revision `json:"revision" doc:"Revision of the last change, in the form epoch.index."`
}

func showPlatform(p state.Platform) platformBody {
	e := feed.ToEntry(p.Platform)
	body := platformBody{
		ID: e.ID, Number: int(e.Number), Revision: p.Revision,
		PlatformFields: PlatformFields{
			Zh: e.Zh, En: e.En, Kind: string(e.Kind), Order: e.Order, Packages: e.Packages, Retired: e.Retired,
		},
	}
	for _, m := range e.Match {
		body.Match = append(body.Match, alternative{m})
	}
	return body
}

type platformOutput = endpoint.Output[platformBody]

type listPlatformsOutput struct {
	Body struct {
		Platforms []platformBody `json:"platforms" doc:"In the order of their numbers."`
	}
}

func (s *Service) registerPlatforms(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-platforms", "GET /v1/platforms", "platforms",
		"List the platform catalog",
	),
		func(ctx context.Context, _ *struct{}) (*listPlatformsOutput, error) {
			platforms, err := endpoint.Latest(ctx, s.Core, state.Platforms)
			out := &listPlatformsOutput{}
			out.Body.Platforms = []platformBody{}
			for _, p := range platforms {
				out.Body.Platforms = append(out.Body.Platforms, showPlatform(p))
			}
			return out, err
		})
	endpoint.Register(to, endpoint.Operation(
		"get-platform", "GET /v1/platforms/{id}", "platforms",
		"Show a platform",
	), s.getPlatform)
	endpoint.Register(to, endpoint.Operation(
		"put-platform", "PUT /v1/platforms/{id}", "platforms",
		"Add a platform, or replace all its fields",
	),
		func(ctx context.Context, in *putPlatformInput) (*platformOutput, error) {
			return s.putPlatform(ctx, endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/platforms", in.ID, in.IfMatch, string(in.RawBody)), in)
		})
	endpoint.Register(to, endpoint.Operation(
		"update-platform", "PATCH /v1/platforms/{id}", "platforms",
		"Change some fields of a platform",
	), s.patchPlatform)
}

// readCatalog returns the classifier's catalog of all platforms.
func (s *Service) readCatalog(ctx context.Context) (*visit.Catalog, error) {
	platforms, err := endpoint.Latest(ctx, s.Core, state.Platforms)
	if err != nil {
		return nil, err
	}
	return catalogOf(platforms)
}

// catalogOf returns the classifier's catalog of the platforms.
func catalogOf(platforms []state.Platform) (*visit.Catalog, error) {
	entries := make([]visit.Entry, len(platforms))
	for i, p := range platforms {
		entries[i] = feed.ToEntry(p.Platform)
	}
	return visit.NewCatalog(entries)
}

// PlatformPath names one platform.
type PlatformPath struct {
	ID string `path:"id" maxLength:"63" doc:"The platform's id."`
}

func (s *Service) getPlatform(ctx context.Context, in *PlatformPath) (*platformOutput, error) {
	platforms, err := endpoint.Latest(ctx, s.Core, state.Platforms)
	if err != nil {
		return nil, err
	}
	ids := make([]string, 0, len(platforms))
	for _, p := range platforms {
		if p.GetId() == in.ID {
			return endpoint.Answer(endpoint.Found(p.Revision), showPlatform(p)), nil
		}
		ids = append(ids, p.GetId())
	}
	detail := "there is no platform " + in.ID
	if near := catalog.NearestPlatform(in.ID, ids); near != "" {
		detail += "; did you mean " + near + "?"
	}
	return nil, endpoint.Problem(http.StatusNotFound, detail)
}

type putPlatformInput struct {
	PlatformPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the platform's current ETag."`
	Body    PlatformFields
	RawBody []byte
}

type patchPlatformInput struct {
	PlatformPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the platform's current ETag."`
	Body    endpoint.Patch[PlatformFields]
	RawBody []byte
}

func (s *Service) patchPlatform(ctx context.Context, in *patchPlatformInput) (*platformOutput, error) {
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PATCH /v1/platforms", in.ID, in.IfMatch, string(in.RawBody))
	return endpoint.PatchObject(r, in.IfMatch, in.Body, func() (*platformOutput, error) { return s.getPlatform(ctx, &in.PlatformPath) },
		func(p *platformBody) PlatformFields { return p.PlatformFields },
		func(fields PlatformFields, match string) (*platformOutput, error) {
			return s.putPlatform(ctx, r, &putPlatformInput{PlatformPath: in.PlatformPath, IfMatch: match, Body: fields})
		}, in.RawBody, "id", "number")
}

func (s *Service) putPlatform(ctx context.Context, r *endpoint.Request, in *putPlatformInput) (*platformOutput, error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	if endpoint.MustExist(in.IfMatch) {
		platforms, err := endpoint.Latest(ctx, s.Core, state.Platforms)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(platforms, func(p state.Platform) bool { return p.GetId() == in.ID }) {
			return nil, endpoint.MissingProblem("platform " + in.ID)
		}
	}
	entry := visit.Entry{
		ID: in.ID, Zh: cmp.Or(in.Body.Zh, in.Body.En), En: cmp.Or(in.Body.En, in.Body.Zh), Kind: visit.Kind(in.Body.Kind), Order: in.Body.Order,
		Packages: in.Body.Packages, Retired: in.Body.Retired,
	}
	for _, m := range in.Body.Match {
		entry.Match = append(entry.Match, m.Alternative)
	}
	out, err := s.tryPlatform(ctx, r, entry, expected)
	if err != nil {
		return nil, err
	}
	now, err := s.getPlatform(ctx, &in.PlatformPath)
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(s.Finish(ctx, r, feed.ToRevision(out.GetRevision())), now.Body), nil
}

// tryPlatform checks an entry against the catalog and proposes it. It retries when the catalog has
// changed in between.
func (s *Service) tryPlatform(ctx context.Context, r *endpoint.Request, entry visit.Entry, expected *feedpb.Revision) (*statepb.Outcome, error) {
	for try := 0; ; try++ {
		result, err := s.ProposeFor(ctx, r, r.First+try, func() ([]*statepb.Operation, error) {
			platforms, err := endpoint.Latest(ctx, s.Core, state.Platforms)
			if err != nil {
				return nil, err
			}
			return []*statepb.Operation{{Operation: &statepb.Operation_PutPlatform{PutPlatform: &statepb.PutPlatform{
				Platform: feed.FromEntry(entry), Expected: expected, Catalog: feed.FromRevision(state.NewestPlatform(platforms)),
			}}}}, tryEntry(platforms, entry)
		})
		if err != nil {
			return nil, err
		}
		out := result.GetOutcomes()[0]
		// A detail means that the catalog has changed, not the entry.
		if out.GetRefusal() == statepb.Refusal_REFUSAL_CHANGED && out.GetDetail() != "" && try < endpoint.UpdateTries {
			continue
		}
		return out, state.Refused(out)
	}
}

// tryEntry checks that the catalog is valid with the entry in it: edges would refuse it
// otherwise.
func tryEntry(platforms []state.Platform, entry visit.Entry) error {
	taken := map[uint8]bool{}
	entries := make([]visit.Entry, 0, len(platforms)+1)
	for _, p := range platforms {
		e := feed.ToEntry(p.Platform)
		taken[e.Number] = true
		if e.ID == entry.ID {
			entry.Number = e.Number
			continue
		}
		entries = append(entries, e)
	}
	for n := visit.FirstAssigned; entry.Number == 0 && n < 256; n++ {
		if !taken[uint8(n)] {
			entry.Number = uint8(n)
		}
	}
	if entry.Number == 0 {
		return endpoint.Problem(http.StatusConflict, "there are no platform numbers left; change a retired entry instead")
	}
	if _, err := visit.NewCatalog(append(entries, entry)); err != nil {
		return endpoint.Problem(http.StatusUnprocessableEntity, err.Error(), &huma.ErrorDetail{Location: "body", Message: err.Error()})
	}
	return nil
}
