package filters

import (
	"cmp"
	"context"
	"net/http"
	"reflect"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/guard"
	"suodi/control/feature/filters/vetting"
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
	Warned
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
	), s.listPlatforms)
	endpoint.Register(to, endpoint.Operation(
		"get-platform", "GET /v1/platforms/{id}", "platforms",
		"Show a platform",
	), s.getPlatform)
	endpoint.Register(to, endpoint.Operation(
		"put-platform", "PUT /v1/platforms/{id}", "platforms",
		"Add a platform, or replace all its fields",
	), s.putPlatform)
	endpoint.Register(to, endpoint.Operation(
		"update-platform", "PATCH /v1/platforms/{id}", "platforms",
		"Change some fields of a platform",
	), s.patchPlatform)
}

func (s *Service) listPlatforms(ctx context.Context, _ *struct{}) (*listPlatformsOutput, error) {
	platforms, err := endpoint.Latest(ctx, s.Core, state.Platforms)
	out := &listPlatformsOutput{}
	out.Body.Platforms = []platformBody{}
	for _, platform := range platforms {
		out.Body.Platforms = append(out.Body.Platforms, showPlatform(platform))
	}
	return out, err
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
	GuardInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the platform's current ETag."`
	Body    PlatformFields
	RawBody []byte
}

type patchPlatformInput struct {
	PlatformPath
	endpoint.WriteInput
	GuardInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the platform's current ETag."`
	Body    endpoint.Patch[PlatformFields]
	RawBody []byte
}

func (s *Service) putPlatform(ctx context.Context, in *putPlatformInput) (*platformOutput, error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"PUT /v1/platforms", in.ID, in.IfMatch, string(in.RawBody))
	return s.replacePlatform(ctx, request, s.Guard.For(in.GuardInput), in.Body.entry(in.ID), in.IfMatch)
}

func (s *Service) patchPlatform(ctx context.Context, in *patchPlatformInput) (*platformOutput, error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"PATCH /v1/platforms", in.ID, in.IfMatch, string(in.RawBody))
	get := func() (*platformOutput, error) { return s.getPlatform(ctx, &in.PlatformPath) }
	fieldsOf := func(platform *platformBody) PlatformFields { return platform.PlatformFields }
	put := func(fields PlatformFields, ifMatch string) (*platformOutput, error) {
		return s.replacePlatform(ctx, request, s.Guard.For(in.GuardInput), fields.entry(in.ID), ifMatch)
	}
	return endpoint.PatchObject(request, in.IfMatch, in.Body, get, fieldsOf, put, in.RawBody, "id", "number")
}

// entry returns the fields as an entry of the catalog, without a number.
func (f PlatformFields) entry(id string) visit.Entry {
	entry := visit.Entry{
		ID:       id,
		Zh:       cmp.Or(f.Zh, f.En),
		En:       cmp.Or(f.En, f.Zh),
		Kind:     visit.Kind(f.Kind),
		Order:    f.Order,
		Packages: f.Packages,
		Retired:  f.Retired,
	}
	for _, pattern := range f.Match {
		entry.Match = append(entry.Match, pattern.Alternative)
	}
	return entry
}

func (s *Service) replacePlatform(
	ctx context.Context, request *endpoint.Request, check *GuardCheck, entry visit.Entry, ifMatch string,
) (*platformOutput, error) {
	expected, err := endpoint.IfMatch(ifMatch)
	if err != nil {
		return nil, err
	}
	if endpoint.MustExist(ifMatch) {
		platforms, err := endpoint.Latest(ctx, s.Core, state.Platforms)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(platforms, func(other state.Platform) bool { return other.GetId() == entry.ID }) {
			return nil, endpoint.MissingProblem("platform " + entry.ID)
		}
	}
	outcome, err := s.proposePlatform(ctx, request, check, entry, expected)
	if err != nil {
		return nil, err
	}
	shown, err := s.getPlatform(ctx, &PlatformPath{ID: entry.ID})
	if err != nil {
		return nil, err
	}
	shown.Body.Warned = check.Finish(ctx)
	return endpoint.Answer(s.Finish(ctx, request, feed.ToRevision(outcome.GetRevision())), shown.Body), nil
}

// proposePlatform checks an entry against the catalog and proposes it, again if the catalog has changed in between.
func (s *Service) proposePlatform(
	ctx context.Context, request *endpoint.Request, check *GuardCheck, entry visit.Entry, expected *feedpb.Revision,
) (*statepb.Outcome, error) {
	build := func() ([]*statepb.Operation, error) {
		platforms, err := endpoint.Latest(ctx, s.Core, state.Platforms)
		if err != nil {
			return nil, err
		}
		if err := vetting.CheckPlatform(platforms, entry); err != nil {
			return nil, err
		}
		checkedAt := feed.FromRevision(state.NewestPlatform(platforms))
		put := &statepb.PutPlatform{Platform: feed.FromEntry(entry), Expected: expected, Catalog: checkedAt}
		operation := &statepb.Operation{Operation: &statepb.Operation_PutPlatform{PutPlatform: put}}
		change := guard.Change{Kind: "platform", Name: entry.ID, Make: guard.By(operation)}
		return []*statepb.Operation{operation}, check.Assess(ctx, change)
	}
	for try := 0; ; try++ {
		result, err := s.ProposeFor(ctx, request, request.FirstCommand+try, build)
		if err != nil {
			return nil, err
		}
		outcome := result.GetOutcomes()[0]
		// A detail means that the catalog has changed, not the entry.
		catalogChanged := outcome.GetRefusal() == statepb.Refusal_REFUSAL_CHANGED && outcome.GetDetail() != ""
		if !catalogChanged || try == endpoint.UpdateTries {
			return outcome, state.Refused(outcome)
		}
	}
}
