package api

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/transfer"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// needsOf returns what each pattern on the mux requires, and documents it in the OpenAPI
// document.
func needsOf(spec *huma.OpenAPI) map[string]need {
	byPattern := map[string]need{}
	for pattern, n := range outside {
		byPattern[pattern] = n
	}
	for op := range endpoint.OperationsOf(spec) {
		n, ok := scopeOf[op.OperationID]
		if !ok {
			n = administer
		}
		n.id = op.OperationID
		byPattern[op.Method+" "+op.Path] = n
		op.Security = nil
		for _, scope := range n.scopes {
			op.Security = append(op.Security, map[string][]string{"token": {string(scope)}})
		}
		if len(n.scopes) == 0 {
			op.Security = []map[string][]string{{"token": {}}}
		}
	}
	return byPattern
}

// authorize passes on authenticated requests whose token has what the operation requires.
// Patterns in no table are for admins.
func (s *service) authorize(mux *http.ServeMux, needs map[string]need, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isOpen(r.URL.Path) {
			next.ServeHTTP(w, r)
			return
		}
		_, pattern := mux.Handler(r)
		n, ok := needs[pattern]
		if !ok {
			n = administer
		}
		c := endpoint.CallerOf(r.Context()).Doing(cmp.Or(n.id, pattern))
		if b, ok := w.(*boundedWriter); ok {
			b.request, b.changes = c.Operation(), c.TokenHash() != nil && r.Method != http.MethodGet
		}
		grant := c.Grant()
		refused := n.refuses(grant)
		if refused != "" && c.StaffLink() == nil {
			s.Refused.Note(c, refused)
		}
		switch {
		case c.Session().GetSession().GetCode() && n.id != "create-session":
			writeProblem(w, r, http.StatusForbidden, "a sign-in code can only open a session, with POST /v1/sessions")
		case c.StaffLink() != nil && !n.slot:
			writeProblem(w, r, http.StatusForbidden, "this link can only be used to replace one group's code")
		case refused == "":
			next.ServeHTTP(w, r.WithContext(endpoint.WithCaller(r.Context(), c)))
		case c.User() != nil:
			writeProblem(w, r, http.StatusForbidden, "your role does not allow this; ask an owner for a different one")
		case !n.has(grant):
			writeProblem(w, r, http.StatusForbidden,
				"the token lacks the scope "+n.lacking()+"; use a token that has it")
		case grant.Space != "":
			writeProblem(w, r, http.StatusForbidden,
				"the token is limited to the space "+grant.Space+", but this affects other links too; use a token without that limit")
		default:
			writeProblem(w, r, http.StatusForbidden,
				"the token is limited to "+strings.Join(grant.Domains, ", ")+", but this affects all domains; use a token without that limit")
		}
	})
}

// refuseLarge refuses requests that are too large before anything of them is read. Those that do not say how large they
// are get refused while they are read. Many clients read the response only once they have sent everything.
func refuseLarge(api huma.API) func(huma.Context, func(huma.Context)) {
	return func(ctx huma.Context, next func(huma.Context)) {
		r, w := humago.Unwrap(ctx)
		if most := ctx.Operation().MaxBodyBytes; most > 0 && r.ContentLength > most {
			detail := fmt.Sprintf("the request is too large: %d KB, at most %d KB", (r.ContentLength+1023)>>10, most>>10)
			// Errors mean that the client has disconnected.
			_ = huma.WriteErr(api, ctx, http.StatusRequestEntityTooLarge, detail)
			if r.Header.Get("Expect") != "" {
				return // the client waits before it sends the body, and now never will
			}
			_ = http.NewResponseController(w).Flush()
			_ = ctx.SetReadDeadline(time.Now().Add(endpoint.BodyTimeout))
			_, _ = io.CopyN(io.Discard, r.Body, transfer.MaxDrain)
			return
		}
		next(ctx)
	}
}

// keepToDomains refuses requests whose path contains a domain or a link that the caller may not see or
// change.
func keepToDomains(api huma.API) func(huma.Context, func(huma.Context)) {
	return func(ctx huma.Context, next func(huma.Context)) {
		grant := endpoint.CallerOf(ctx.Context()).Grant()
		if !grant.Limited() && grant.Change == nil || !strings.Contains(ctx.Operation().Path, "{domain}") {
			next(ctx)
			return
		}
		domain, err := link.ParseDomain(ctx.Param("domain"))
		if err != nil {
			next(ctx) // the handler reports the error
			return
		}
		if err := grant.Permit(string(domain)); err != nil {
			serviceOf(ctx.Context()).Refused.Note(endpoint.CallerOf(ctx.Context()), "limited to domains")
			// An error means that the client has disconnected.
			_ = huma.WriteErr(api, ctx, http.StatusForbidden, err.Error())
			return
		}
		if err := serviceOf(ctx.Context()).keepToLinks(ctx, domain); err != nil {
			model := endpoint.FromError(err)
			_ = huma.WriteErr(api, ctx, model.Status, model.Detail) // as above
			return
		}
		next(ctx)
	}
}

// keepToLinks refuses a request whose path contains a link that the caller may not see, or change if the
// operation needs that.
func (s *service) keepToLinks(ctx huma.Context, domain link.Domain) error {
	c := endpoint.CallerOf(ctx.Context())
	slug, err := link.ParseSlug(ctx.Param("slug"))
	reachesAll := c.Grant().See == nil && c.Grant().Change == nil
	if err != nil || reachesAll || !strings.Contains(ctx.Operation().Path, "{slug}") {
		return nil //nolint:nilerr // the handler reports the error
	}
	key := link.Key{Domain: domain, Slug: slug}
	var sees, changes, found bool
	err = s.Backend.ReadLatest(ctx.Context(), func(r raftstore.Reader) (err error) {
		sees, found, err = state.Reaches(r, key, c.Grant().See)
		if err != nil {
			return err
		}
		changes, _, err = state.Reaches(r, key, c.Grant().Change)
		return err
	})
	need := scopeOf[ctx.Operation().OperationID]
	if err == nil && found && !sees && need.posted {
		sees, err = s.groups.IsPosted(ctx.Context(), key)
	}
	switch {
	case err != nil || !found:
		return err
	case !sees:
		return endpoint.Problem(http.StatusNotFound,
			"there is no link "+key.String()+", or you do not have access to it")
	case !changes && slices.Contains(need.scopes, auth.LinksWrite):
		return endpoint.NotYoursProblem(key.String())
	}
	return nil
}

// permitted returns the ids of the operations that a grant allows, in order.
func (s *service) permitted(grant auth.Grant) []string {
	var ids []string
	for _, n := range s.needs {
		if n.id != "" && n.refuses(grant) == "" {
			ids = append(ids, n.id)
		}
	}
	slices.Sort(ids)
	return ids
}
