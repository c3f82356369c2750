package endpoint

import (
	"fmt"
	"time"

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

// WithToken returns the caller as somebody who has sent a token or the cookie of a session.
func (c Caller) WithToken(sent *statepb.Token, holder *state.Holder) Caller {
	p := principal{hash: sent.GetHash(), holder: holder, grant: holder.Grant}
	if sent.GetSession() != nil {
		p.session, p.until = sent, sent.GetSession().GetUntil()
	}
	if holder.User == nil {
		p.id, p.name = holder.Token.GetId(), holder.Token.GetName()
	} else { // The names of people, and of their tokens, may have to be forgotten.
		p.id, p.user = holder.User.GetId(), holder.User.User
	}
	c.principal = p
	return c
}

// WithStaffLink returns the caller as somebody who has a staff link. Handlers keep them to its group.
func (c Caller) WithStaffLink(pass *auth.SlotPass) Caller {
	grant := auth.Grant{Scopes: []auth.Scope{auth.LinksRead, auth.LinksWrite}, Domains: []string{pass.Domain}}
	c.principal = principal{id: fmt.Sprintf("signed-link-%d", pass.Slot), name: "signed link", slot: pass, grant: grant}
	return c
}

// AsUser returns the caller as a user who has just proved who they are, and has no session yet.
func (c Caller) AsUser(user *statepb.User) Caller {
	holder := &state.Holder{User: &state.User{User: user}, Grant: state.GrantOfUser(user)}
	c.principal = principal{id: user.GetId(), user: user, holder: holder, grant: holder.Grant}
	return c
}

// AsGuest returns the caller as somebody who has not signed in, on a domain that is open to guests.
func (c Caller) AsGuest(domain string) Caller {
	grant := auth.Grant{Scopes: []auth.Scope{auth.LinksWrite}, Domains: []string{domain}}
	c.principal = principal{id: GuestID, name: GuestID, grant: grant}
	return c
}

// AsApplicant returns the caller as a guest who asks to be let in. That gives them no rights.
func (c Caller) AsApplicant() Caller {
	c.id, c.name, c.operation = GuestID, "", "apply"
	return c
}

// Named returns the caller with the id that records show for them. That gives them no rights.
func (c Caller) Named(id string) Caller {
	c.id = id
	return c
}

// WithProfile returns a caller who has just changed their own name or settings. Their rights stay as they are.
func (c Caller) WithProfile(user *statepb.User) Caller {
	c.user = user
	return c
}

// WithoutCode returns the sender of a sign-in code as the token or user that created it, for when it has been used up.
func (c Caller) WithoutCode() Caller {
	c.hash, c.session = c.openedWith(), nil
	return c
}

// SignedInUntil returns a caller whose new sessions end at a time at the latest.
func (c Caller) SignedInUntil(end time.Time) Caller {
	c.until = end.UnixNano()
	return c
}

// ID returns the id of the user, or of the service's token. It is empty if the request has neither.
func (p principal) ID() string { return p.id }

// TokenName returns the name of the service's token. It is empty for users.
func (p principal) TokenName() string { return p.name }

// TokenHash returns the hash of the token or cookie that the request was sent with, or nil.
func (p principal) TokenHash() []byte { return p.hash }

// Grant returns what the caller may do.
func (p principal) Grant() auth.Grant { return p.grant }

// Session returns the session that the request was sent with, or nil if it was sent with an API token.
func (p principal) Session() *statepb.Token { return p.session }

// SessionsEnd returns when sessions that the caller opens end at the latest, in Unix nanoseconds; 0 sets no limit.
func (p principal) SessionsEnd() int64 { return p.until }

// StaffLink returns the signed link that the request was sent with instead of a token, or nil.
func (p principal) StaffLink() *auth.SlotPass { return p.slot }

// Holder returns the user or token on whose behalf the request is, or nil if it has no token.
func (p principal) Holder() *state.Holder { return p.holder }

// User returns the holder if that is a user, or nil.
func (p principal) User() *statepb.User { return p.user }
