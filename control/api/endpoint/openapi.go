package endpoint

import (
	"cmp"
	"iter"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

// oneOf is what one object of a tag is called in texts, if it is not the tag without its s.
var oneOf = map[string]string{"blocklists": "list"}

// NameObjects replaces {one} in the descriptions of parameters.
func NameObjects(spec *huma.OpenAPI) {
	for op := range OperationsOf(spec) {
		one := cmp.Or(oneOf[op.Tags[0]], strings.TrimSuffix(op.Tags[0], "s"))
		for _, p := range op.Parameters {
			p.Description = strings.ReplaceAll(p.Description, "{one}", one)
			p.Schema.Description = strings.ReplaceAll(p.Schema.Description, "{one}", one)
		}
	}
}

// OperationsOf yields all operations of a document.
func OperationsOf(spec *huma.OpenAPI) iter.Seq[*huma.Operation] {
	return func(yield func(*huma.Operation) bool) {
		for _, item := range spec.Paths {
			byMethod := []*huma.Operation{
				item.Get, item.Post, item.Put, item.Patch, item.Delete, item.Head, item.Options, item.Trace,
			}
			for _, op := range byMethod {
				if op != nil && !yield(op) {
					return
				}
			}
		}
	}
}

// SchemaPrefix is what references to schemas begin with.
const SchemaPrefix = "#/components/schemas/"

// OrNull returns a schema that accepts null as well.
func OrNull(s *huma.Schema) *huma.Schema {
	if s.Ref != "" {
		return &huma.Schema{Description: s.Description, AnyOf: []*huma.Schema{{Ref: s.Ref}, {Type: huma.TypeNull}}}
	}
	nullable := *s
	nullable.Nullable = s.Type != ""
	return &nullable
}

// FileOf describes an answer that is a file of one of some media types.
func FileOf(what string, kinds ...string) map[string]*huma.Response {
	return ContentOf(what, huma.Schema{Type: huma.TypeString, Format: "binary"}, kinds)
}

// TextOf describes an answer that is text of one of some media types, but not JSON.
func TextOf(what string, kinds ...string) map[string]*huma.Response {
	return ContentOf(what, huma.Schema{Type: huma.TypeString}, kinds)
}

// ContentOf describes an answer that has a schema, in one of some media types.
func ContentOf(what string, schema huma.Schema, kinds []string) map[string]*huma.Response {
	content := map[string]*huma.MediaType{}
	for _, kind := range kinds {
		content[kind] = &huma.MediaType{Schema: &schema}
	}
	return map[string]*huma.Response{"200": {Description: what, Content: content}}
}

// AcceptShown lets requests that change an object have all fields that reading it returns, so that a
// program can send back what it got. Those that it cannot change are ignored; KeepFixed refuses other
// values for some of them.
func AcceptShown(spec *huma.OpenAPI) {
	for _, item := range spec.Paths {
		if item.Get == nil {
			continue
		}
		shown := objectIn(spec, item.Get.Responses["200"].Content)
		for _, op := range []*huma.Operation{item.Put, item.Patch} {
			if op != nil && op.RequestBody != nil {
				addReadOnly(objectIn(spec, op.RequestBody.Content), shown)
			}
		}
	}
}

// objectIn returns the named schema of a body in JSON, or nil if it has none.
func objectIn(spec *huma.OpenAPI, content map[string]*huma.MediaType) *huma.Schema {
	json := content["application/json"]
	if json == nil || json.Schema.Ref == "" {
		return nil
	}
	return spec.Components.Schemas.SchemaFromRef(json.Schema.Ref)
}

// addReadOnly gives the schema of a request those fields of an answer that it lacks. Either may be nil.
func addReadOnly(asked, shown *huma.Schema) {
	if asked == nil || shown == nil || asked == shown {
		return
	}
	for name, schema := range shown.Properties {
		if asked.Properties[name] == nil {
			asked.Properties[name] = OrNull(schema)
			asked.Properties[name].ReadOnly = true
		}
	}
	asked.PrecomputeMessages()
}
