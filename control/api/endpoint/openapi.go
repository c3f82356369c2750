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
			for _, op := range []*huma.Operation{item.Get, item.Post, item.Put, item.Patch, item.Delete, item.Head, item.Options, item.Trace} {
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
					asked.Properties[name] = OrNull(schema)
					asked.Properties[name].ReadOnly = true
				}
			}
			asked.PrecomputeMessages()
		}
	}
}
