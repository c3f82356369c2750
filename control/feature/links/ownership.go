package links

import (
	"context"
	"encoding/hex"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxThing is the longest name of a thing, in bytes. The longest link fits, and so does the largest
// request into one command.
const maxThing = 400

// ownershipBody lists the things that a declaration owns.
type ownershipBody struct {
	Owner  string   `json:"owner"`
	Things []string `json:"things" doc:"Kind and name of each object, such as link go.example.com/a, sorted."`
}

// OwnerPath names a declaration.
type OwnerPath struct {
	Name string `path:"owner" pattern:"^[a-z0-9][a-z0-9._-]{0,62}$" patternDescription:"up to 63 lower-case letters, digits, dots, hyphens and underscores" doc:"The declaration's name."`
}

type listOwnershipsInput struct {
	Owner  string `query:"owner" doc:"Only objects that this declaration owns."`
	Cursor string `query:"cursor" doc:"next_cursor of the previous page."`
	Limit  int    `query:"limit" default:"1000" minimum:"1" maximum:"10000" doc:"Maximum number of objects per page."`
}

type listOwnershipsOutput struct {
	Body struct {
		Ownerships []ownershipBody `json:"ownerships" doc:"Sorted by owner. An owner's objects may continue on the next page."`
		NextCursor string          `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	}
}

type changeOwnershipInput struct {
	OwnerPath
	endpoint.WriteInput
	Body struct {
		Take    []string `json:"take,omitempty" maxItems:"1000" doc:"Objects to add to the declaration, each as kind and name, such as link go.example.com/a. They must exist and have no other owner."`
		Release []string `json:"release,omitempty" maxItems:"1000" doc:"Objects to remove from the declaration. They then have no owner."`
	}
	RawBody []byte
}

func (s *Service) registerOwnerships(to *endpoint.Operations) {
	list := endpoint.Operation(
		"list-ownerships", "GET /v1/ownerships", "links",
		"List the objects that declarations own",
	)
	list.Description = "The folder of files that suodi apply reads is a declaration, which owns everything created from it. Requests with the Suodi-Owner header " +
		"can only change or delete that owner's objects; requests without it can change everything. Deleted objects have no owner."
	endpoint.Register(to, list, s.listOwnerships)
	endpoint.Register(to, endpoint.Operation(
		"change-ownership", "PATCH /v1/ownerships/{owner}", "links",
		"Add existing objects to a declaration, or remove them from it",
	), s.changeOwnership)
}

// reachesThing reports whether a grant reaches a thing: links are called "link" and domain/slug.
func reachesThing(grant auth.Grant, thing string) bool {
	name, isLink := strings.CutPrefix(thing, "link ")
	domain, _, _ := strings.Cut(name, "/")
	return !grant.Limited() || isLink && grant.See == nil && grant.Reaches(domain)
}

func (s *Service) listOwnerships(ctx context.Context, in *listOwnershipsInput) (*listOwnershipsOutput, error) {
	cursor, err := hex.DecodeString(in.Cursor)
	if err != nil {
		return nil, endpoint.InvalidCursor(in.Cursor)
	}
	out := &listOwnershipsOutput{}
	grant := endpoint.CallerOf(ctx).Grant()
	thingsByOwner := map[string][]string{}
	count := 0
	last := string(cursor)
	collect := func(thing, owner string) (more bool) {
		isAskedFor := in.Owner == "" || in.Owner == owner
		if !isAskedFor || !reachesThing(grant, thing) {
			return true
		}
		if count == in.Limit {
			out.Body.NextCursor = hex.EncodeToString([]byte(last))
			return false
		}
		thingsByOwner[owner] = append(thingsByOwner[owner], thing)
		count++
		last = thing
		return true
	}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error { return state.Ownerships(r, last, collect) })
	if err != nil {
		return nil, err
	}
	out.Body.Ownerships = []ownershipBody{}
	for _, owner := range slices.Sorted(maps.Keys(thingsByOwner)) {
		out.Body.Ownerships = append(out.Body.Ownerships, ownershipBody{Owner: owner, Things: thingsByOwner[owner]})
	}
	return out, nil
}

// scopeOfThing is the scope needed to change the owner of a thing: the same as for changing the
// thing itself.
var scopeOfThing = map[string]auth.Scope{
	"link":     auth.LinksWrite,
	"template": auth.LinksWrite,
	"campaign": auth.LinksWrite,
	"partner":  auth.CustomersWrite,
	"filter":   auth.FiltersPush,
	"platform": auth.PlatformsWrite,
	"domain":   auth.Admin,
}

func (s *Service) changeOwnership(ctx context.Context, in *changeOwnershipInput) (*endpoint.ChangeResult, error) {
	if err := s.checkThings(ctx, "take", in.Body.Take); err != nil {
		return nil, err
	}
	if err := s.checkThings(ctx, "release", in.Body.Release); err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent,
		"PATCH /v1/ownerships", in.Name, string(in.RawBody))
	change := &statepb.ChangeOwnership{Owner: in.Name, Take: in.Body.Take, Release: in.Body.Release}
	op := &statepb.Operation{Operation: &statepb.Operation_ChangeOwnership{ChangeOwnership: change}}
	return s.ChangeWithoutBody(ctx, request, op)
}

// checkThings refuses invalid names in a field, and things whose owner the caller may not change.
func (s *Service) checkThings(ctx context.Context, field string, things []string) error {
	caller := endpoint.CallerOf(ctx)
	for i, thing := range things {
		kind, name, _ := strings.Cut(thing, " ")
		if name == "" || len(thing) > maxThing || !slices.Contains(state.ResourceKinds, kind) {
			kinds := strings.Join(state.ResourceKinds, ", ")
			return endpoint.InvalidField(fmt.Sprintf("%s[%d]", field, i), thing,
				"must be a kind and a name, such as link go.example.com/a; kinds are "+kinds)
		}
		if scope := scopeOfThing[kind]; !caller.Grant().Has(scope) {
			s.Refused.Note(caller, "lacks "+string(scope))
			return endpoint.Problem(http.StatusForbidden,
				"the token lacks the scope "+string(scope)+", which "+thing+" needs; use a token that has it")
		}
	}
	return nil
}
