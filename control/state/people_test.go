package state_test

import (
	"fmt"
	"slices"
	"testing"

	"suodi/control/access/auth"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

func raise(to uint32) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_RaiseClusterVersion{RaiseClusterVersion: &statepb.RaiseClusterVersion{Version: to}}}
}

func putUser(id, name string, roles ...*statepb.Role) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_PutUser{PutUser: &statepb.PutUser{User: &statepb.User{Id: id, Name: name, Roles: roles}}}}
}

func putSpace(name string) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_PutSpace{PutSpace: &statepb.PutSpace{Space: &statepb.Space{Name: name}}}}
}

func session(text string, s *statepb.Session) *statepb.Token {
	return &statepb.Token{Id: auth.ID(auth.Hash(text)), Hash: auth.Hash(text), Session: s}
}

// With the new version, sessions move out of the table of tokens and stay valid, and tokens keep their
// names after they are gone.
func TestUpgradeKeepsSessions(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	c.done(raise(state.PeopleVersion-1), tokenOf("admin", &statepb.Token{}), tokenOf("shop", &statepb.Token{}))
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutToken{PutToken: &statepb.PutToken{
		Token: session("browser", &statepb.Session{By: &statepb.Session_Token{Token: auth.Hash("shop")}}),
	}}})
	c.done(raise(state.PeopleVersion))
	tokens, err := state.Tokens(c.memory)
	check(t, err)
	moved, err := state.GetToken(c.memory, auth.Hash("browser"))
	check(t, err)
	if len(tokens) != 2 || moved == nil {
		t.Fatalf("%d tokens; the session is %v", len(tokens), moved)
	}
	if out := c.by("browser", createLink(newLink("a", "https://example.org/")))[0]; out.GetRefusal() != 0 {
		t.Error(out)
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_DeleteToken{DeleteToken: &statepb.DeleteToken{Id: "shop"}}})
	if names, err := state.Actors(c.memory); err != nil || names["shop"] != "token shop" {
		t.Errorf("names %v, %v", names, err)
	}
	if left, err := state.SessionsOf(c.memory, auth.ID(auth.Hash("shop"))); err != nil || len(left) != 0 {
		t.Errorf("sessions of a revoked token: %v, %v", left, err)
	}
}

// A role that is taken away, or a user who leaves, while a request is under way: it changes nothing.
func TestRoleTakenAway(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	c.done(raise(state.PeopleVersion), putSpace("brand"), putUser("uowner", "Olga", &statepb.Role{Role: "owner"}), putUser("uanna", "Anna", &statepb.Role{Role: "member", Space: "brand"}))
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutSession{PutSession: &statepb.PutSession{
		Session: session("annas", &statepb.Session{By: &statepb.Session_User{User: "uanna"}}),
	}}})
	update := func(slug, space string) statepb.Refusal {
		l := newLink(slug, "https://example.org/changed")
		l.Space = space
		return c.by("annas", &statepb.Operation{Operation: &statepb.Operation_UpdateLink{UpdateLink: &statepb.UpdateLink{Link: l}}})[0].GetRefusal()
	}
	shared := newLink("shared", "https://example.org/")
	shared.Space = "brand"
	c.done(createLink(shared), createLink(newLink("foreign", "https://example.org/")))
	if got := update("shared", "brand"); got != 0 {
		t.Error(got)
	}
	if got := update("foreign", "brand"); got != statepb.Refusal_REFUSAL_NOT_YOURS {
		t.Errorf("a foreign link: %s", got)
	}
	c.done(putUser("uanna", "Anna", &statepb.Role{Role: "viewer", Space: "brand"}))
	if got := update("shared", "brand"); got != statepb.Refusal_REFUSAL_NOT_YOURS {
		t.Errorf("as a viewer: %s", got)
	}
	c.done(putUser("uanna", "Anna", &statepb.Role{Role: "editor"}))
	if got := update("foreign", ""); got != 0 {
		t.Errorf("as an editor: %s", got)
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_RemoveUser{RemoveUser: &statepb.RemoveUser{Id: "uanna", Heir: "uowner"}}})
	if got := update("foreign", ""); got != statepb.Refusal_REFUSAL_REVOKED {
		t.Errorf("after leaving: %s", got)
	}
}

// Deleting a space takes one operation, however many links it has, and no new space gets its links.
func TestDeleteSpace(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	c.done(raise(state.PeopleVersion), putSpace("brand"))
	for i := range 30 {
		c.done(putUser(fmt.Sprintf("u%d", i), fmt.Sprintf("User %d", i), &statepb.Role{Role: "member", Space: "brand"}, &statepb.Role{Role: "viewer"}))
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_DeleteSpace{DeleteSpace: &statepb.DeleteSpace{Name: "brand"}}})
	if u, err := state.GetUser(c.memory, "u7"); err != nil || len(u.GetRoles()) != 1 {
		t.Errorf("%v, %v", u, err)
	}
	if out := c.do(putSpace("brand"))[0]; out.GetRefusal() != statepb.Refusal_REFUSAL_SPACE_DELETED {
		t.Error(out)
	}
}

// There is a limit of users, which those who have left do not count towards.
func TestBudgetUserLimit(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	c.done(raise(state.PeopleVersion))
	ops := make([]*statepb.Operation, state.MaxUsers)
	for i := range ops {
		ops[i] = putUser(fmt.Sprintf("u%d", i), fmt.Sprintf("User %d", i))
	}
	for some := range slices.Chunk(ops, 1000) {
		c.done(some...)
	}
	c.refused(putUser("uone", "One more"), statepb.Refusal_REFUSAL_FULL)
	c.done(putUser("u7", "Renamed"), &statepb.Operation{Operation: &statepb.Operation_RemoveUser{RemoveUser: &statepb.RemoveUser{Id: "u7"}}})
	c.done(putUser("uone", "One more"))
	c.refused(putUser("utwo", "Two more"), statepb.Refusal_REFUSAL_FULL)
}
