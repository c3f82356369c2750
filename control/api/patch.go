package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// patch is the body of a request that changes some of an object's fields, as RFC 7396 says. Fields is
// what a request gives that replaces the object.
type patch[Fields any] struct{ catalog.Optional[Fields] }

// Schema implements huma.SchemaProvider: it is that of Fields, of which any may be left out, or null.
func (patch[Fields]) Schema(r huma.Registry) *huma.Schema {
	whole := r.Schema(reflect.TypeFor[Fields](), true, "")
	name := strings.NewReplacer(schemaPrefix, "", "Fields", "", "Put", "", "InputBody", "").Replace(whole.Ref) + "Patch"
	if r.Map()[name] == nil {
		some := &huma.Schema{Type: huma.TypeObject, AdditionalProperties: false, Properties: map[string]*huma.Schema{}}
		for field, schema := range r.SchemaFromRef(whole.Ref).Properties {
			some.Properties[field] = orNull(schema)
		}
		some.PrecomputeMessages()
		r.Map()[name] = some
	}
	return &huma.Schema{Ref: schemaPrefix + name}
}

// patchObject merges a patch into the fields that get returns, with their ETag, and puts them; again if
// the object has changed in between, unless the request has If-Match.
func patchObject[Fields, Shown any](
	r *request, match string, body patch[Fields], get func() (*output[Shown], error), fields func(*Shown) Fields,
	put func(fields Fields, match string) (*output[Shown], error), raw []byte, fixed ...string,
) (*output[Shown], error) {
	for try := 0; ; try++ {
		now, err := get()
		if err != nil {
			return nil, err
		}
		if err := keepFixed(now.Body, raw, fixed...); err != nil {
			return nil, err
		}
		merged := fields(&now.Body)
		if err := body.Merge(&merged); err != nil {
			return nil, err
		}
		want := match
		if want == "" || want == "*" {
			want = now.ETag
		}
		r.first = try * (updateTries + 1)
		out, err := put(merged, want)
		refused := (*state.RefusedError)(nil)
		if want != match && try < updateTries && errors.As(err, &refused) && refused.Refusal == statepb.Refusal_REFUSAL_CHANGED {
			continue
		}
		return out, err
	}
}

type patchInput[Fields any] struct {
	NamePath
	WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the {one}'s current ETag."`
	Body    patch[Fields]
	RawBody []byte
}

// patchOne changes some fields of an object that putOne replaces.
func patchOne[Fields, Shown any](
	s *service, route string, check func(context.Context, *putInput[Fields], *feedpb.Revision) (*statepb.Operation, error),
	get func(context.Context, *NamePath) (*output[Shown], error), fields func(*Shown) Fields,
) func(context.Context, *patchInput[Fields]) (*output[Shown], error) {
	return func(ctx context.Context, in *patchInput[Fields]) (*output[Shown], error) {
		r := newRequest(in.WriteInput, http.StatusOK, route, in.Name, in.IfMatch, string(in.RawBody))
		return patchObject(r, in.IfMatch, in.Body, func() (*output[Shown], error) { return get(ctx, &in.NamePath) }, fields,
			func(fields Fields, match string) (*output[Shown], error) {
				return replace(ctx, s, r, &putInput[Fields]{NamePath: in.NamePath, IfMatch: match, Body: fields}, check, get)
			}, in.RawBody, "name")
	}
}

// acceptShown lets requests that change an object have all fields that reading it returns, so that a
// program can send back what it got. Those that it cannot change are ignored; keepFixed refuses other
// values for some of them.
func acceptShown(spec *huma.OpenAPI) {
	content := func(media map[string]*huma.MediaType) *huma.Schema {
		if json := media["application/json"]; json != nil && json.Schema.Ref != "" {
			return spec.Components.Schemas.SchemaFromRef(json.Schema.Ref)
		}
		return nil
	}
	for _, item := range spec.Paths {
		if item.Get == nil {
			continue
		}
		shown := content(item.Get.Responses["200"].Content)
		for _, op := range []*huma.Operation{item.Put, item.Patch} {
			if op == nil || op.RequestBody == nil || shown == nil {
				continue
			}
			asked := content(op.RequestBody.Content)
			if asked == nil || asked == shown {
				continue
			}
			for name, schema := range shown.Properties {
				if asked.Properties[name] == nil {
					asked.Properties[name] = orNull(schema)
					asked.Properties[name].ReadOnly = true
				}
			}
			asked.PrecomputeMessages()
		}
	}
}

// keepFixed refuses a request that gives an object other values for fields that it cannot change. Shown
// is the object as the API returns it.
func keepFixed(shown any, body []byte, fields ...string) error {
	var is, given map[string]any
	text, err := json.Marshal(shown)
	if err := errors.Join(err, json.Unmarshal(text, &is), json.Unmarshal(body, &given)); err != nil {
		return err
	}
	for _, name := range fields {
		if value, has := given[name]; has && !reflect.DeepEqual(value, is[name]) {
			return fieldProblem(http.StatusUnprocessableEntity, name, "", "cannot be changed here; leave it out, or send it unchanged")
		}
	}
	return nil
}
