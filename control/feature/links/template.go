package links

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/people"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// templateFields are the fields of a link that a template may set: all but those that only one
// link can have.
type templateFields struct{ json.RawMessage }

// Schema declares them as just an object, because none of the fields are required.
func (templateFields) Schema(huma.Registry) *huma.Schema {
	return &huma.Schema{Type: huma.TypeObject, AdditionalProperties: true, Description: "Fields of a link as in the body of POST /v1/links, except slug, url, password and template."}
}

// templateBody is a template as the API returns it.
type templateBody struct {
	Name   string         `json:"name"`
	Title  string         `json:"title" doc:"Display name."`
	Fields templateFields `json:"fields" doc:"Defaults for links created from it."`
	endpoint.Changed
}

type putTemplateInputBody struct {
	Title  string         `json:"title,omitempty" maxLength:"200" doc:"Display name."`
	Fields templateFields `json:"fields" doc:"Defaults for links created from it."`
}

type listTemplatesOutput struct {
	Body struct {
		Templates  []templateBody `json:"templates" doc:"Sorted by name."`
		NextCursor string         `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	}
}

func (s *Service) registerTemplates(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-templates", "GET /v1/templates", "templates",
		"List link templates",
	), s.listTemplates)
	get := func(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[templateBody], error) {
		find := func(r raftstore.Reader, name string) (*state.Template, error) { return s.findTemplate(ctx, r, name) }
		return endpoint.GetOne(s.Core, "template", find, showTemplate)(ctx, in)
	}
	endpoint.Register(to, endpoint.Operation(
		"get-template", "GET /v1/templates/{name}", "templates",
		"Show a link template",
	), get)
	endpoint.Register(to, endpoint.Operation(
		"put-template", "PUT /v1/templates/{name}", "templates",
		"Create a link template, or replace the one with this name",
	),
		endpoint.PutOne(s.Core, "PUT /v1/templates", s.putTemplate, get))
	endpoint.Register(to, endpoint.Operation(
		"update-template", "PATCH /v1/templates/{name}", "templates",
		"Change some fields of a link template",
	),
		endpoint.PatchOne(s.Core, "PATCH /v1/templates", s.putTemplate, get, func(t *templateBody) putTemplateInputBody { return putTemplateInputBody{t.Title, t.Fields} }))
	remove := endpoint.Operation(
		"delete-template", "DELETE /v1/templates/{name}", "templates",
		"Delete a link template; links created from it do not change",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, endpoint.DeleteOne(s.Core, "DELETE /v1/templates", func(name string, expected *feedpb.Revision) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_DeleteTemplate{DeleteTemplate: &statepb.DeleteTemplate{Name: name, Expected: expected}}}
	}))
}

func (s *Service) listTemplates(ctx context.Context, in *endpoint.ObjectPage) (*listTemplatesOutput, error) {
	page := func(r raftstore.Reader, after string, limit int) ([]state.Template, error) {
		all, err := state.Templates(r, after, 0)
		if err != nil {
			return nil, err
		}
		view, err := s.Catalog.Read(r)
		if err != nil {
			return nil, err
		}
		all = slices.DeleteFunc(all, func(t state.Template) bool { return !seesTemplate(endpoint.CallerOf(ctx), view, &t) })
		return all[:min(len(all), limit)], nil
	}
	fields := func(out *listTemplatesOutput) (*[]templateBody, *string) {
		return &out.Body.Templates, &out.Body.NextCursor
	}
	return endpoint.ListPage(s.Core, page, showTemplate, fields)(ctx, in)
}

// findTemplate returns a template that the caller may see; nil: there is none.
func (s *Service) findTemplate(ctx context.Context, r raftstore.Reader, name string) (*state.Template, error) {
	t, err := state.GetTemplate(r, name)
	if t == nil {
		return nil, err
	}
	view, err := s.Catalog.Read(r)
	if err != nil || !seesTemplate(endpoint.CallerOf(ctx), view, t) {
		return nil, err
	}
	return t, nil
}

// seesTemplate reports whether a template is of the caller's places, or prescribed for their links.
func seesTemplate(c endpoint.Caller, view *catalog.View, t *state.Template) bool {
	prescribes := func(role *statepb.Role) bool { return role.GetTemplate() == t.GetName() }
	return slices.ContainsFunc(c.User().GetRoles(), prescribes) || view.NewChecker(c.Grant()).SeesTemplate(t)
}

func showTemplate(view *catalog.View, t *state.Template) (templateBody, error) {
	fields, err := view.ShowTemplate(t.GetFields())
	return templateBody{t.GetName(), t.GetTitle(), templateFields{fields}, endpoint.ChangedOf(view.Actors, t, t.Revision)}, err
}

func (s *Service) putTemplate(ctx context.Context, in *endpoint.PutInput[putTemplateInputBody], expected *feedpb.Revision) (*statepb.Operation, error) {
	d, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	title, wrong := link.CleanText("title", in.Body.Title, link.MaxTitle)
	if wrong != nil {
		return nil, wrong
	}
	stored, err := s.Template(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	var old []byte
	if stored != nil {
		old = stored.GetFields()
	}
	fields, err := d.NormalizeTemplate(ctx, in.Body.Fields.RawMessage, old)
	return &statepb.Operation{Operation: &statepb.Operation_PutTemplate{PutTemplate: &statepb.PutTemplate{
		Template: &statepb.Template{Name: in.Name, Title: title, Fields: fields}, Expected: expected,
	}}}, err
}

// Template reads a template.
func (s *Service) Template(ctx context.Context, name string) (t *state.Template, err error) {
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		t, err = s.findTemplate(ctx, r, name)
		return err
	})
	return t, err
}

// TemplateOf reads the template that a request names, or fails if there is none.
func (s *Service) TemplateOf(ctx context.Context, name string) (*state.Template, error) {
	t, err := s.Template(ctx, strings.TrimSpace(name))
	if err == nil && t == nil {
		err = link.Refuse("template", name, "is not a template", "GET /v1/templates lists them")
	}
	return t, err
}

// Fill completes the fields of a new link with those of its template, if it names one, and with the
// defaults of its kind if it is a live code. raw is the JSON that the fields were read from.
func (s *Service) Fill(ctx context.Context, fields NewLink, raw []byte) (NewLink, error) {
	role, err := s.fixed(ctx, &fields)
	if err != nil {
		return fields, err
	}
	fields.Template = cmp.Or(fields.Template, role.GetTemplate()) // prescribe refuses others
	filled, err := s.fillTemplate(ctx, fields, raw)
	if err != nil {
		return filled, err
	}
	return filled, s.ApplyRole(ctx, &filled)
}

// ApplyRole gives a new link what the caller's role there prescribes, after the template has chosen the domain or space.
func (s *Service) ApplyRole(ctx context.Context, fields *NewLink) error {
	fields.Space = cmp.Or(fields.Space, endpoint.CallerOf(ctx).Grant().Make.Bounds().Space) // if they make links in only one
	role, err := s.fixed(ctx, fields)
	if must := role.GetTemplate(); must != "" && must != fields.Template {
		return link.Refuse("template", fields.Template, "is not allowed for your links", "use "+must)
	}
	if len(role.GetTags()) > 0 {
		fields.Tags = role.GetTags()
	}
	return err
}

// fixed returns the role by which somebody who can only make links there makes this one; nil for others.
func (s *Service) fixed(ctx context.Context, fields *NewLink) (*statepb.Role, error) {
	roles := endpoint.CallerOf(ctx).User().GetRoles()
	first := slices.IndexFunc(roles, func(r *statepb.Role) bool { return people.Role(r.GetRole()) == people.Creator })
	if first < 0 {
		return nil, nil
	}
	d, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	domain := string(d.DomainOf(fields.Domain))
	var found *statepb.Role
	for _, at := range [][2]string{{domain, fields.Space}, {domain, ""}, {"", fields.Space}, {"", ""}} { // the most specific first
		for _, r := range roles {
			switch role := people.Role(r.GetRole()); {
			case role == people.Viewer || r.GetDomain() != at[0] || r.GetSpace() != at[1]:
			case role != people.Creator:
				return nil, nil // they may make any link there
			default:
				found = cmp.Or(found, r)
			}
		}
	}
	return cmp.Or(found, roles[first]), nil // the template may still choose its place
}

func (s *Service) fillTemplate(ctx context.Context, fields NewLink, raw []byte) (NewLink, error) {
	if fields.Template == "" {
		return fields, s.groups.FillKind(ctx, fields.Live, raw)
	}
	t, err := s.TemplateOf(ctx, fields.Template)
	if err != nil {
		return fields, err
	}
	merged, err := catalog.MergeTemplate(t, raw)
	if err != nil {
		return fields, err
	}
	filled := NewLink{}
	if err := json.Unmarshal(merged, &filled); err != nil {
		return fields, err
	}
	filled.Template = t.GetName()
	return filled, s.groups.FillKind(ctx, filled.Live, merged)
}
