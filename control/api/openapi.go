package api

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/yaml"

	"suodi/control/api/endpoint"
)

// schemaNames are the names in the document of types whose own name is taken in clients that are
// generated from it: TypeScript has a Record, and ogen writes a type Route.
var schemaNames = map[string]string{"Record": "AuditRecord", "Route": "LinkRoute"}

func schemaName(t reflect.Type, hint string) string {
	name := huma.DefaultSchemaNamer(t, hint)
	if other := schemaNames[name]; other != "" {
		return other
	}
	return name
}

// tagDescriptions say what the operations with a tag are about.
var tagDescriptions = map[string]string{
	"audit":        "Who changed what.",
	"blocklists":   "Destinations that are blocked for all links.",
	"campaigns":    "Saved selections of links.",
	"certificates": "TLS certificates of domains, and the authority that issues them.",
	"clicks":       "Visits, counted by link, day and property.",
	"cluster":      "Control nodes, their identities and backups.",
	"sites":        "Moving a domain with an origin to new paths: what is missing, redirects for it, and checks.",
	"conversions":  "Orders, sign-ups and other results of visits, as your systems report them.",
	"customers":    "Customers, sorted into tiers by how often they come back.",
	"domains":      "Domains of short links, with their settings and files.",
	"events":       "What has happened to links, in order.",
	"filters":      "Rules for visits, and the order in which they apply.",
	"fleet":        "Edges, which serve visits.",
	"kits":         "Templates that create several things at once.",
	"links":        "Short links: one by one, in bulk, and in the trash.",
	"lists":        "Named lists that rules refer to.",
	"live codes":   "Links that show visitors the code of a chat group with free places.",
	"mail":         "How the control plane sends mail.",
	"partners":     "People who refer customers, and the commissions that they are owed.",
	"people":       "Users, their roles, and invitations.",
	"platforms":    "Apps and browsers that links can tell apart.",
	"providers":    "Services that people sign in with.",
	"qr":           "QR codes of links.",
	"sessions":     "Signing in and out.",
	"shares":       "Results shared with people who do not sign in.",
	"spaces":       "Named groups of links, each with its own members.",
	"templates":    "Defaults for new links.",
	"tokens":       "API tokens.",
	"webhooks":     "URLs that events are sent to.",
	"weeks":        "Links with a different destination for each day of the week.",
	"workers":      "Edges that run as WebAssembly in somebody else's runtime. They follow changes within seconds, and wait=edges does not wait for them: its responses then have the header Suodi-Workers with their number.",
}

func tagsOf(spec *huma.OpenAPI) []string {
	var tags []string
	for op := range endpoint.OperationsOf(spec) {
		tags = append(tags, op.Tags...)
	}
	slices.Sort(tags)
	return slices.Compact(tags)
}

// simplify removes what generators of clients do not understand or need: media types that are also
// described as headers, and the types of server-sent events.
func simplify(op *huma.Operation) {
	for _, response := range op.Responses {
		delete(response.Headers, "Content-Type")
		if events := response.Content["text/event-stream"]; events != nil {
			events.Schema = &huma.Schema{Type: huma.TypeString}
		}
	}
}

// documentAccepted documents that a change which edges did not get in time is answered with 202.
func documentAccepted(op *huma.Operation) {
	if !slices.ContainsFunc(op.Parameters, func(p *huma.Param) bool { return p.Name == "wait" }) {
		return
	}
	done := op.Responses[strconv.Itoa(op.DefaultStatus)]
	op.Responses["202"] = &huma.Response{
		Description: "The change was made, but some edges did not receive it within wait_timeout: Suodi-Edges-Behind lists their ids.",
		Headers:     done.Headers, Content: done.Content,
	}
}

// documentFound documents that an operation which creates something may find it instead.
func documentFound(spec *huma.OpenAPI, path, description string) {
	op := spec.Paths[path].Post
	created := op.Responses["201"]
	op.Responses["200"] = &huma.Response{Description: description, Headers: created.Headers, Content: created.Content}
}

// document is what the API framework knows of the API, in the form in which it is published. The
// framework validates requests with its schemas, so they are changed in copies.
type document struct{ *huma.OpenAPI }

func newDocument(spec *huma.OpenAPI) document {
	published := *spec
	components := *spec.Components
	components.Schemas = newSchemas(spec)
	published.Components = &components
	for _, tag := range tagsOf(spec) {
		published.Tags = append(published.Tags, &huma.Tag{Name: tag, Description: tagDescriptions[tag]})
	}
	published.Servers = []*huma.Server{{URL: "/", Description: "The control node that this document comes from."}}
	return document{&published}
}

// downgrade returns the document in the version 3.0 of OpenAPI.
func (d document) downgrade() ([]byte, error) {
	text, err := d.Downgrade()
	if err != nil {
		return nil, err
	}
	var tree any
	if err := json.Unmarshal(text, &tree); err != nil {
		return nil, err
	}
	downgradeNull(tree)
	return json.Marshal(tree)
}

func (d document) downgradeYAML() ([]byte, error) {
	text, err := d.downgrade()
	if err != nil {
		return nil, err
	}
	var converted strings.Builder
	err = yaml.Convert(&converted, strings.NewReader(string(text)))
	return []byte(converted.String()), err
}

// downgradeNull replaces references that may be null, because version 3.0 has no type null.
func downgradeNull(tree any) {
	switch tree := tree.(type) {
	case map[string]any:
		if either, _ := tree["anyOf"].([]any); len(either) == 2 {
			if null, _ := either[1].(map[string]any); null["type"] == huma.TypeNull {
				tree["allOf"], tree["nullable"] = either[:1], true
				delete(tree, "anyOf")
			}
		}
		for _, value := range tree {
			downgradeNull(value)
		}
	case []any:
		for _, value := range tree {
			downgradeNull(value)
		}
	}
}

// schemas are the schemas of a document in their published form.
type schemas struct {
	huma.Registry
	published map[string]*huma.Schema
}

// newSchemas returns a document's schemas with null allowed wherever the API sends or accepts it.
func newSchemas(spec *huma.OpenAPI) schemas {
	all := schemas{Registry: spec.Components.Schemas, published: map[string]*huma.Schema{}}
	asked := requested(spec)
	for name, schema := range all.Registry.Map() {
		one := *schema
		one.Properties = map[string]*huma.Schema{}
		mayBeNull := nullableFields(all.TypeFromRef(endpoint.SchemaPrefix+name), asked[name])
		for field, property := range schema.Properties {
			if mayBeNull[field] {
				property = endpoint.OrNull(property)
			}
			if asked[name] && !slices.Contains(schema.Required, field) {
				property = leftOut(property)
			}
			if property.Nullable && len(property.Properties) > 0 {
				property = withRemovableParts(property)
			}
			one.Properties[field] = property
		}
		all.published[name] = &one
	}
	return all
}

// withRemovableParts returns the schema of an object within a patch, where null removes an optional part.
func withRemovableParts(object *huma.Schema) *huma.Schema {
	patch := *object
	patch.Properties = map[string]*huma.Schema{}
	for name, part := range object.Properties {
		if !slices.Contains(object.Required, name) {
			part = leftOut(endpoint.OrNull(part))
		}
		patch.Properties[name] = part
	}
	return &patch
}

// Map implements huma.Registry.
func (s schemas) Map() map[string]*huma.Schema { return s.published }

// MarshalJSON implements json.Marshaler.
func (s schemas) MarshalJSON() ([]byte, error) { return json.Marshal(s.published) }

// leftOut lets clients by oapi-codegen leave out a field that a request does not set: where null is
// accepted they else send that, which removes what an object has.
func leftOut(s *huma.Schema) *huma.Schema {
	if !s.Nullable && len(s.AnyOf) == 0 {
		return s
	}
	optional := *s
	optional.Extensions = map[string]any{"x-omitempty": true}
	maps.Copy(optional.Extensions, s.Extensions)
	return &optional
}

// nullableFields returns the fields of a type that are null when they are not set, by their JSON
// name. In requests, fields that may be left out may be null as well.
func nullableFields(t reflect.Type, asked bool) map[string]bool {
	names := map[string]bool{}
	if t == nil || t.Kind() != reflect.Struct {
		return names
	}
	for _, f := range reflect.VisibleFields(t) {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if f.Type.Kind() == reflect.Pointer && (asked || !strings.Contains(options, "omitempty")) {
			names[name] = true
		}
	}
	return names
}

// requested returns the names of all schemas that requests have.
func requested(spec *huma.OpenAPI) map[string]bool {
	names := map[string]bool{}
	var reach func(*huma.Schema)
	reach = func(s *huma.Schema) {
		if s == nil {
			return
		}
		if name, found := strings.CutPrefix(s.Ref, endpoint.SchemaPrefix); found && !names[name] {
			names[name] = true
			reach(spec.Components.Schemas.SchemaFromRef(s.Ref))
		}
		reach(s.Items)
		for _, property := range s.Properties {
			reach(property)
		}
	}
	for op := range endpoint.OperationsOf(spec) {
		if op.RequestBody != nil {
			for _, media := range op.RequestBody.Content {
				reach(media.Schema)
			}
		}
	}
	return names
}

// dropPatternDescriptions removes an extension of the API framework that OpenAPI does not have. The
// messages with them are made already.
func dropPatternDescriptions(spec *huma.OpenAPI) {
	for op := range endpoint.OperationsOf(spec) {
		for _, p := range op.Parameters {
			p.Schema.PatternDescription = ""
		}
	}
	for _, schema := range spec.Components.Schemas.Map() {
		for _, property := range schema.Properties {
			property.PatternDescription = ""
			if property.Items != nil {
				property.Items.PatternDescription = ""
			}
		}
	}
}
