package account_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/signin"
	"suodi/control/feature/people/account"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
	"suodi/raftstore"
)

const (
	company = "https://login.example.com"
	google  = "https://accounts.google.com"
)

func read[T any](t *testing.T, cluster *statetest.Cluster, find func(raftstore.Reader) (T, error)) (T, error) {
	t.Helper()
	var found T
	err := cluster.ReadLatest(t.Context(), func(r raftstore.Reader) (err error) {
		found, err = find(r)
		return err
	})
	return found, err
}

func putUser(cluster *statetest.Cluster, user *statepb.User) {
	put := &statepb.PutUser{User: user, Expected: feed.FromRevision(link.Revision{})}
	cluster.Do(&statepb.Operation{Operation: &statepb.Operation_PutUser{PutUser: put}})
}

// withAnna returns a cluster with an editor whose address is confirmed, and who has an account at the company.
func withAnna(t *testing.T) *statetest.Cluster {
	t.Helper()
	cluster := statetest.New(t)
	putUser(cluster, &statepb.User{
		Id: "u00000000000a", Name: "Anna", Address: "anna@example.com", AddressConfirmed: true,
		Roles:      []*statepb.Role{{Role: "editor", FromGroups: true}},
		Identities: []*statepb.Identity{{Provider: company, Subject: "anna"}},
	})
	return cluster
}

func provider(issuer string, roleByGroup ...string) *state.Provider {
	settings := &statepb.Provider{Name: "sso", Issuer: issuer}
	for pair := range slices.Chunk(roleByGroup, 2) {
		entry := &statepb.GroupRole{Group: pair[0], Role: &statepb.Role{Role: pair[1]}}
		settings.Roles = append(settings.Roles, entry)
	}
	return &state.Provider{Provider: settings}
}

// outcome says in a few words what becomes of an arrival.
func outcome(arrival account.Arrival, r raftstore.Reader) (string, error) {
	user, change, err := arrival.User(r)
	if _, waits := errors.AsType[*account.ApprovalError](err); waits {
		return "waits", nil
	}
	if _, isRefused := errors.AsType[*account.Refusal](err); isRefused {
		return "refused", nil
	}
	words := []string{user.GetName()}
	for _, role := range user.GetRoles() {
		words = append(words, role.GetRole())
	}
	if change != nil {
		words = append(words, "stored")
	}
	if change.GetEndSessions() {
		words = append(words, "signed out")
	}
	return strings.Join(words, " "), err
}

func TestArrival(t *testing.T) {
	t.Parallel()
	byGroup := provider(company, "readers", "viewer", "writers", "editor")
	anna := func(groups ...string) *signin.Person { return &signin.Person{Subject: "anna", Groups: groups} }
	otherAnna := &signin.Person{Subject: "2", Name: "Anna", Groups: []string{"readers"}}
	namesake := func(isVerified bool) *signin.Person {
		return &signin.Person{Subject: "other", Address: "anna@example.com", Verified: &isVerified}
	}
	for _, c := range []struct {
		name    string
		arrival account.Arrival
		want    string
	}{
		{"nothing has changed", account.Arrival{Provider: byGroup, Person: anna("writers")}, "Anna editor"},
		{"the widest role", account.Arrival{Provider: byGroup, Person: anna("readers", "writers")}, "Anna editor"},
		{"another group", account.Arrival{Provider: byGroup, Person: anna("readers")}, "Anna viewer stored"},
		{"no group any more", account.Arrival{Provider: byGroup, Person: anna()}, "Anna stored signed out"},
		{"the last owner", account.Arrival{Provider: byGroup, Person: anna(), IsLastOwner: true}, "Anna editor"},
		{
			"too many groups to list",
			account.Arrival{Provider: byGroup, Person: &signin.Person{Subject: "anna", GroupsLeftOut: true}},
			"Anna editor",
		},
		{
			"the provider refuses to list the groups",
			account.Arrival{Provider: byGroup, Person: &signin.Person{Subject: "anna", GroupsUnknown: true}},
			"refused",
		},
		{
			"somebody new with a name that is taken",
			account.Arrival{Provider: byGroup, Person: otherAnna},
			"Anna 2 viewer stored",
		},
		{
			"somebody new without a role is not stored",
			account.Arrival{Provider: byGroup, Person: &signin.Person{Subject: "2", Name: "Bo"}},
			"Bo",
		},
		{
			"somebody new where groups give no roles",
			account.Arrival{Provider: provider(company), Person: &signin.Person{Subject: "2"}},
			"refused",
		},
		{"an address that is not verified", account.Arrival{Provider: byGroup, Person: namesake(false)}, "refused"},
		{"a second account with the address", account.Arrival{Provider: byGroup, Person: namesake(true)}, "waits"},
		{
			"anybody, at a public provider",
			account.Arrival{Provider: provider(google, "", "viewer"), Person: &signin.Person{Subject: "2"}},
			"waits",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.arrival.At = time.Now()
			got, err := read(t, withAnna(t), func(r raftstore.Reader) (string, error) { return outcome(c.arrival, r) })
			if err != nil || got != c.want {
				t.Errorf("got %q, %v; want %q", got, err, c.want)
			}
		})
	}
}

func TestReplaceRoles(t *testing.T) {
	t.Parallel()
	owner := state.GrantOfUser(&statepb.User{Roles: []*statepb.Role{{Role: "owner", Space: "tea"}}})
	elsewhere := &statepb.Role{Role: "editor", Space: "coffee"}
	had := []*statepb.Role{{Role: "viewer", Space: "tea", FromGroups: true}, elsewhere}

	roles, err := account.ReplaceRoles(owner, had, []*statepb.Role{{Role: "editor", Space: "tea", FromGroups: true}})
	want := []*statepb.Role{{Role: "editor", Space: "tea"}, elsewhere}
	if err != nil || !slices.EqualFunc(roles, want, func(a, b *statepb.Role) bool { return proto.Equal(a, b) }) {
		t.Errorf("got %v, %v; want %v", roles, err, want)
	}

	_, err = account.ReplaceRoles(owner, had, []*statepb.Role{elsewhere})
	if refusal, ok := errors.AsType[*account.Refusal](err); !ok || refusal.Kind != account.Forbidden {
		t.Errorf("a role in another space: %v", err)
	}
}

func TestSetAddress(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		address            string
		byOwner, confirmed bool
	}{
		{"anna@example.com", false, true},
		{"other@example.com", false, false},
		{"other@example.com", true, true},
		{"", true, false},
	} {
		user := &statepb.User{Address: "anna@example.com", AddressConfirmed: true}
		err := account.SetAddress(user, c.address, c.byOwner)
		if err != nil || user.GetAddressConfirmed() != c.confirmed {
			t.Errorf("%+v: %v, %v", c, user, err)
		}
	}
}

func TestSessionEnd(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_800_000_000, 0)
	in := func(d time.Duration) int64 { return now.Add(d).UnixNano() }
	for _, c := range []struct {
		name                  string
		tokenEnd, until, want int64
	}{
		{"after its life", 0, 0, in(time.Hour)},
		{"with its token", in(time.Minute), in(2 * time.Minute), in(time.Minute)},
		{"with the provider's", in(2 * time.Hour), in(time.Second), in(time.Second)},
	} {
		opener := account.Opener{Holder: &state.Holder{Token: &statepb.Token{ExpiresAt: c.tokenEnd}}, Until: c.until}
		if token, _ := opener.NewSession(&statepb.Session{}, time.Hour, now); token.GetExpiresAt() != c.want {
			t.Errorf("%s: it ends at %d, want %d", c.name, token.GetExpiresAt(), c.want)
		}
	}
}

func TestResetRecipient(t *testing.T) {
	t.Parallel()
	cluster := withAnna(t)
	recipient := func(name string, now time.Time) *state.User {
		user, err := read(t, cluster, func(r raftstore.Reader) (*state.User, error) {
			return account.ResetRecipient(r, name, now, now)
		})
		if err != nil {
			t.Fatal(err)
		}
		return user
	}
	if recipient("nobody", time.Now()) != nil {
		t.Error("somebody who is not a user gets a link")
	}
	anna := recipient("anna@example.com", time.Now())
	if anna == nil {
		t.Fatal("a user gets no link")
	}
	invitation, _ := account.NewResetLink(anna, time.Now())
	put := &statepb.PutInvitation{Invitation: invitation}
	cluster.Do(&statepb.Operation{Operation: &statepb.Operation_PutInvitation{PutInvitation: put}})
	stored := time.Now()
	if recipient("Anna", stored.Add(time.Minute)) != nil {
		t.Error("a second link follows after a minute")
	}
	if recipient("Anna", stored.Add(11*time.Minute)) == nil {
		t.Error("no second link follows after eleven minutes")
	}
}
