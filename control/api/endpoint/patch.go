package endpoint

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// Patch is the body of a request that changes some of an object's fields, as RFC 7396 says. Fields is
// what a request gives that replaces the object.
type Patch[Fields any] struct{ catalog.Optional[Fields] }

// Schema implements huma.SchemaProvider: it is that of Fields, of which any may be left out, or null.
func (Patch[Fields]) Schema(r huma.Registry) *huma.Schema {
	whole := r.Schema(reflect.TypeFor[Fields](), true, "")
	name := strings.NewReplacer(SchemaPrefix, "", "Fields", "", "Put", "", "InputBody", "").Replace(whole.Ref) + "Patch"
	if r.Map()[name] == nil {
		some := &huma.Schema{Type: huma.TypeObject, AdditionalProperties: false, Properties: map[string]*huma.Schema{}}
		for field, schema := range r.SchemaFromRef(whole.Ref).Properties {
			some.Properties[field] = OrNull(schema)
			if member, isMap := schema.AdditionalProperties.(*huma.Schema); isMap { // null removes a member
				some.Properties[field].AdditionalProperties = OrNull(member)
			}
		}
		some.PrecomputeMessages()
		r.Map()[name] = some
	}
	return &huma.Schema{Ref: SchemaPrefix + name}
}

// PatchObject merges a patch into the fields that get returns, with their ETag, and puts them; again if
// the object has changed in between, unless the request has If-Match.
func PatchObject[Fields, Shown any](
	r *Request, match string, body Patch[Fields], get func() (*Output[Shown], error), fields func(*Shown) Fields,
	put func(fields Fields, match string) (*Output[Shown], error), raw []byte, fixed ...string,
) (*Output[Shown], error) {
	for try := 0; ; try++ {
		now, err := get()
		if err != nil {
			return nil, err
		}
		if err := KeepFixed(now.Body, raw, fixed...); err != nil {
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
		r.FirstCommand = try * (UpdateTries + 1)
		out, err := put(merged, want)
		refused, isRefused := errors.AsType[*state.RefusedError](err)
		changedMeanwhile := isRefused && refused.Refusal == statepb.Refusal_REFUSAL_CHANGED
		if !changedMeanwhile || want == match || try == UpdateTries {
			return out, err
		}
	}
}

type patchInput[Fields any] struct {
	NamePath
	WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the {one}'s current ETag."`
	Body    Patch[Fields]
	RawBody []byte
}

// PatchOne changes some fields of an object that PutOne replaces.
func PatchOne[Fields, Shown any](
	s *Core, route string, check CheckFunc[Fields],
	get GetFunc[Shown], fields func(*Shown) Fields,
) func(context.Context, *patchInput[Fields]) (*Output[Shown], error) {
	return func(ctx context.Context, in *patchInput[Fields]) (*Output[Shown], error) {
		r := NewRequest(in.WriteInput, http.StatusOK, route, in.Name, in.IfMatch, string(in.RawBody))
		read := func() (*Output[Shown], error) { return get(ctx, &in.NamePath) }
		put := func(fields Fields, match string) (*Output[Shown], error) {
			whole := &PutInput[Fields]{NamePath: in.NamePath, IfMatch: match, Body: fields}
			return replace(ctx, s, r, whole, check, get)
		}
		return PatchObject(r, in.IfMatch, in.Body, read, fields, put, in.RawBody, "name")
	}
}

// KeepFixed refuses a request that gives an object other values for fields that it cannot change. Shown
// is the object as the API returns it.
func KeepFixed(shown any, body []byte, fields ...string) error {
	var is, given map[string]any
	text, err := json.Marshal(shown)
	if err := errors.Join(err, json.Unmarshal(text, &is), json.Unmarshal(body, &given)); err != nil {
		return err
	}
	for _, name := range fields {
		if value, has := given[name]; has && !reflect.DeepEqual(value, is[name]) {
			return FieldProblem(http.StatusUnprocessableEntity, name, "", "cannot be changed here; leave it out, or send it unchanged")
		}
	}
	return nil
}
