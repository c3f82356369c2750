package links

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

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
	return &huma.Schema{
		Type:                 huma.TypeObject,
		AdditionalProperties: true,
		Description:          "Fields of a link as in the body of POST /v1/links, except slug, url, password and template.",
	}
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
	endpoint.Register(to, endpoint.Operation(
		"get-template", "GET /v1/templates/{name}", "templates",
		"Show a link template",
	), s.getTemplate)
	endpoint.Register(to, endpoint.Operation(
		"put-template", "PUT /v1/templates/{name}", "templates",
		"Create a link template, or replace the one with this name",
	), endpoint.PutOne(s.Core, "PUT /v1/templates", s.putTemplate, s.getTemplate))
	endpoint.Register(to, endpoint.Operation(
		"update-template", "PATCH /v1/templates/{name}", "templates",
		"Change some fields of a link template",
	), endpoint.PatchOne(s.Core, "PATCH /v1/templates", s.putTemplate, s.getTemplate, (*templateBody).settings))
	remove := endpoint.Operation(
		"delete-template", "DELETE /v1/templates/{name}", "templates",
		"Delete a link template; links created from it do not change",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, endpoint.DeleteOne(s.Core, "DELETE /v1/templates", deleteTemplate))
}

// settings returns the part of a template that requests set.
func (t *templateBody) settings() putTemplateInputBody {
	return putTemplateInputBody{Title: t.Title, Fields: t.Fields}
}

func deleteTemplate(name string, expected *feedpb.Revision) *statepb.Operation {
	deletion := &statepb.DeleteTemplate{Name: name, Expected: expected}
	return &statepb.Operation{Operation: &statepb.Operation_DeleteTemplate{DeleteTemplate: deletion}}
}

func (s *Service) getTemplate(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[templateBody], error) {
	find := func(r raftstore.Reader, name string) (*state.Template, error) { return s.findTemplate(ctx, r, name) }
	return endpoint.GetOne(s.Core, "template", find, showTemplate)(ctx, in)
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
		caller := endpoint.CallerOf(ctx)
		isHidden := func(template state.Template) bool { return !SeesTemplate(caller, view, &template) }
		all = slices.DeleteFunc(all, isHidden)
		return all[:min(len(all), limit)], nil
	}
	fields := func(out *listTemplatesOutput) (*[]templateBody, *string) {
		return &out.Body.Templates, &out.Body.NextCursor
	}
	return endpoint.ListPage(s.Core, page, showTemplate, fields)(ctx, in)
}

// findTemplate returns a template that the caller may see; nil: there is none.
func (s *Service) findTemplate(ctx context.Context, r raftstore.Reader, name string) (*state.Template, error) {
	template, err := state.GetTemplate(r, name)
	if template == nil {
		return nil, err
	}
	view, err := s.Catalog.Read(r)
	if err != nil || !SeesTemplate(endpoint.CallerOf(ctx), view, template) {
		return nil, err
	}
	return template, nil
}

// SeesTemplate reports whether a template is of the caller's places, or prescribed for their links.
func SeesTemplate(caller endpoint.Caller, view *catalog.View, template *state.Template) bool {
	prescribesIt := func(role *statepb.Role) bool { return role.GetTemplate() == template.GetName() }
	isPrescribed := slices.ContainsFunc(caller.User().GetRoles(), prescribesIt)
	return isPrescribed || view.NewChecker(caller.Grant()).SeesTemplate(template)
}

func showTemplate(view *catalog.View, template *state.Template) (templateBody, error) {
	fields, err := view.ShowTemplate(template.GetFields())
	return templateBody{
		Name:    template.GetName(),
		Title:   template.GetTitle(),
		Fields:  templateFields{fields},
		Changed: endpoint.ChangedOf(view.Actors, template, template.Revision),
	}, err
}

func (s *Service) putTemplate(
	ctx context.Context, in *endpoint.PutInput[putTemplateInputBody], expected *feedpb.Revision,
) (*statepb.Operation, error) {
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	title, fieldErr := link.CleanText("title", in.Body.Title, link.MaxTitle)
	if fieldErr != nil {
		return nil, fieldErr
	}
	stored, err := s.Template(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	var old []byte
	if stored != nil {
		old = stored.GetFields()
	}
	fields, err := checker.NormalizeTemplate(ctx, in.Body.Fields.RawMessage, old)
	if err != nil {
		return nil, err
	}
	template := &statepb.Template{Name: in.Name, Title: title, Fields: fields}
	put := &statepb.PutTemplate{Template: template, Expected: expected}
	return &statepb.Operation{Operation: &statepb.Operation_PutTemplate{PutTemplate: put}}, nil
}

// Template reads a template that the caller may see; nil: there is none.
func (s *Service) Template(ctx context.Context, name string) (*state.Template, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*state.Template, error) {
		return s.findTemplate(ctx, r, name)
	})
}

// TemplateOf reads the template that a request names, or fails if there is none.
func (s *Service) TemplateOf(ctx context.Context, name string) (*state.Template, error) {
	template, err := s.Template(ctx, strings.TrimSpace(name))
	if err != nil {
		return nil, err
	}
	if template == nil {
		return nil, link.Refuse("template", name, "is not a template", "GET /v1/templates lists them")
	}
	return template, nil
}
