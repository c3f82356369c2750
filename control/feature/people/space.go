package people

import (
	"context"
	"net/http"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// spaceBody is a space as the API returns it.
type spaceBody struct {
	Name  string `json:"name"`
	Title string `json:"title" doc:"Display name."`
	endpoint.Changed
}

type putSpaceInputBody struct {
	Title string `json:"title,omitempty" maxLength:"200" doc:"Display name."`
}

type listSpacesOutput struct {
	Body struct {
		Spaces     []spaceBody `json:"spaces" doc:"Spaces that you belong to, or all if you can see all links, sorted by name."`
		NextCursor string      `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	}
}

func (s *Service) registerSpaces(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-spaces", "GET /v1/spaces", "spaces",
		"List the spaces",
	), s.listSpaces)
	get := endpoint.GetOne(s.Core, "space", state.GetSpace, showSpace)
	endpoint.Register(to, endpoint.Operation(
		"get-space", "GET /v1/spaces/{name}", "spaces",
		"Show a space",
	), func(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[spaceBody], error) {
		if !endpoint.CallerOf(ctx).Grant().SeesSpace(in.Name) {
			return nil, endpoint.Problem(http.StatusNotFound, "there is no space "+in.Name)
		}
		return get(ctx, in)
	})
	put := endpoint.Operation(
		"put-space", "PUT /v1/spaces/{name}", "spaces",
		"Create or replace a space: a group of links with its own members",
	)
	put.Description = "A link belongs to the space in its `space` field. Members are users with a role in the space, which you can give them with PATCH /v1/users/{id}."
	endpoint.Register(to, put, endpoint.PutOne(s.Core, "PUT /v1/spaces", putSpace, get))
	remove := endpoint.Operation(
		"delete-space", "DELETE /v1/spaces/{name}", "spaces",
		"Delete a space",
	)
	remove.Description = "Its links are kept, but are no longer shared. Its name cannot be used again."
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, endpoint.DeleteOne(s.Core, "DELETE /v1/spaces", deleteSpace))
}

func showSpace(view *catalog.View, space *state.Space) (spaceBody, error) {
	changed := endpoint.ChangedOf(view.Actors, space, space.Revision)
	return spaceBody{Name: space.GetName(), Title: space.GetTitle(), Changed: changed}, nil
}

func (s *Service) listSpaces(ctx context.Context, in *endpoint.ObjectPage) (*listSpacesOutput, error) {
	grant := endpoint.CallerOf(ctx).Grant()
	page := func(r raftstore.Reader, after string, limit int) ([]state.Space, error) {
		return state.SpacesFrom(r, after, limit, grant.SeesSpace)
	}
	fields := func(out *listSpacesOutput) (*[]spaceBody, *string) { return &out.Body.Spaces, &out.Body.NextCursor }
	return endpoint.ListPage(s.Core, page, showSpace, fields)(ctx, in)
}

func putSpace(
	ctx context.Context, in *endpoint.PutInput[putSpaceInputBody], expected *feedpb.Revision,
) (*statepb.Operation, error) {
	if !endpoint.CallerOf(ctx).Grant().Manages("", in.Name) {
		return nil, endpoint.Problem(http.StatusForbidden,
			"only owners with access to everything can create spaces; you can change the spaces that you own")
	}
	title, problem := link.CleanText("title", in.Body.Title, link.MaxTitle)
	if problem != nil {
		return nil, problem
	}
	put := &statepb.PutSpace{Space: &statepb.Space{Name: in.Name, Title: title}, Expected: expected}
	return &statepb.Operation{Operation: &statepb.Operation_PutSpace{PutSpace: put}}, nil
}

func deleteSpace(name string, expected *feedpb.Revision) *statepb.Operation {
	remove := &statepb.DeleteSpace{Name: name, Expected: expected}
	return &statepb.Operation{Operation: &statepb.Operation_DeleteSpace{DeleteSpace: remove}}
}
