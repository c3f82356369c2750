package api

import (
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
)

// optional describes a catalog.Optional: the schema of its value, or null.
type optional[T any] struct{ catalog.Optional[T] }

// Schema implements huma.SchemaProvider.
func (optional[T]) Schema(r huma.Registry) *huma.Schema {
	found := r.Schema(reflect.TypeFor[T](), true, "")
	if found.Ref != "" { // references cannot be nullable
		found = r.SchemaFromRef(found.Ref)
	}
	return endpoint.OrNull(found)
}

// writtenTime describes a catalog.Moment. The format is an extension, so that client generators see
// a time, but validation does not refuse the other notations that Moment accepts.
type writtenTime struct{}

// Schema implements huma.SchemaProvider.
func (writtenTime) Schema(huma.Registry) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString, Extensions: map[string]any{"format": "date-time"}}
}

func describeOptional[T any](r huma.Registry) {
	r.RegisterTypeAlias(reflect.TypeFor[catalog.Optional[T]](), reflect.TypeFor[optional[T]]())
}

// describeOptionals registers the schemas of optional fields, since package catalog does not
// depend on OpenAPI.
func describeOptionals(r huma.Registry) {
	r.RegisterTypeAlias(reflect.TypeFor[catalog.Moment](), reflect.TypeFor[writtenTime]())
	describeOptional[string](r)
	describeOptional[int](r)
	describeOptional[bool](r)
	describeOptional[[]string](r)
	describeOptional[catalog.Moment](r)
	describeOptional[link.Quota](r)
	describeOptional[[]link.Route](r)
	describeOptional[link.Split](r)
	describeOptional[link.Forward](r)
	describeOptional[link.UTM](r)
	describeOptional[link.DeepLinks](r)
	describeOptional[link.Card](r)
	describeOptional[link.Live](r)
	describeOptional[link.Week](r)
	describeOptional[link.Page](r)
	describeOptional[[]link.Binding](r)
}
