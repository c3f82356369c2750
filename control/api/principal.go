package api

import (
	"context"
	"fmt"

	"suodi/control/access/auth"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// principal is on whose behalf a request runs, and with which rights. Only the functions of this file make one, and
// nothing changes it afterwards: a handler that shows figures to somebody else names a viewer instead.
type principal struct {
	id      string // of the user, or of the service's token; empty: the request has none
	name    string // of the token; empty: a user signed in
	hash    []byte // of the token's text
	grant   auth.Grant
	session *statepb.Token // that the request was sent with; nil: it was sent with an API token
	until   int64          // when sessions that this one opens end at the latest; 0: when they do
	slot    *auth.SlotPass // that the request was sent with, instead of a token
	holder  *state.Holder  // on whose behalf the request is; nil: it has no token
	user    *statepb.User  // the same, if that is a user
}

// tokenPrincipal returns whoever has sent a token or the cookie of a session.
func tokenPrincipal(sent *statepb.Token, holder *state.Holder) principal {
	p := principal{hash: sent.GetHash(), holder: holder, grant: holder.Grant}
	if sent.GetSession() != nil {
		p.session, p.until = sent, sent.GetSession().GetUntil()
	}
	if holder.User == nil {
		p.id, p.name = holder.Token.GetId(), holder.Token.GetName()
	} else { // names of people, and of their tokens, may be forgotten
		p.id, p.user = holder.User.GetId(), holder.User.User
	}
	return p
}

// userPrincipal returns a user who has just proved who they are, and has no session yet.
func userPrincipal(user *statepb.User) principal {
	holder := &state.Holder{User: &state.User{User: user}, Grant: state.GrantOfUser(user)}
	return principal{id: user.GetId(), user: user, holder: holder, grant: holder.Grant}
}

// guestPrincipal returns somebody who has not signed in, on a domain that is open to guests.
func guestPrincipal(domain string) principal {
	grant := auth.Grant{Scopes: []auth.Scope{auth.LinksWrite}, Domains: []string{domain}}
	return principal{id: guest, name: guest, grant: grant}
}

// staffPrincipal returns whoever has a staff link. Handlers keep them to its group.
func staffPrincipal(pass *auth.SlotPass) principal {
	grant := auth.Grant{Scopes: []auth.Scope{auth.LinksRead, auth.LinksWrite}, Domains: []string{pass.Domain}}
	return principal{id: fmt.Sprintf("signed-link-%d", pass.Slot), name: "signed link", slot: pass, grant: grant}
}

// withPrincipal returns the context of a request whose handler has found out who sent it.
func withPrincipal(ctx context.Context, who principal) context.Context {
	c := callerOf(ctx)
	c.principal = who
	return context.WithValue(ctx, callerKey{}, &c)
}
