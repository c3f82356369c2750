package api_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"suodi/control/access/signin"
	"suodi/control/state"
)

// verified is somebody whose address the provider confirms.
func verified(subject, address string) signin.Person {
	return signin.Person{Subject: subject, Address: address, Verified: new(true)}
}

// signOn checks the name under which somebody gets in at the provider company, or a part of the refusal.
func (n *node) signOn(who signin.Person, want string) {
	n.t.Helper()
	name, err := n.admin.LetIn(n.t.Context(), "company", netip.MustParseAddr("192.0.2.1"), who)
	if name != want && (err == nil || !strings.Contains(err.Error(), want)) {
		n.t.Errorf("%s gets in as %q (%v); want %q", who.Address, name, err, want)
	}
}

func (n *node) setProvider(issuer, more string) *answer {
	n.t.Helper()
	return n.do("PUT", "/v1/providers/company", `{"issuer":"`+issuer+`","client_id":"suodi",`+more+`}`)
}

func (n *node) firstApplicant() string {
	n.t.Helper()
	return "/v1/applicants/" + fmt.Sprint(n.do("GET", "/v1/applicants", "").want(200).get("applicants", 0, "id"))
}

// At a provider that the public shares, a role for everybody lets in only those whom an owner knows.
func TestPublicProvider(t *testing.T) {
	t.Parallel()
	n := open(t)
	const google, waits = "https://accounts.google.com", "an owner has to approve"
	n.setProvider(google, `"roles":[{"group":"*@","role":"editor"}]`).problem(422, "roles[0].group")
	n.setProvider(google, `"roles":[{"role":"viewer"},{"group":"*@Example.com","role":"editor"}]`).
		want(200).is(true, "needs_approval")

	stranger := verified("1", "stranger@gmail.com")
	n.signOn(stranger, waits)
	n.signOn(stranger, waits)
	n.do("GET", "/v1/users/stranger", "").problem(404)
	n.do("GET", "/v1/applicants", "").is("stranger@gmail.com", "applicants", 0, "address").is(nil, "applicants", 1)
	n.invite("Ed", `"role":"editor"`).do("POST", n.firstApplicant()+"/approve", "").problem(403)
	n.do("POST", n.firstApplicant()+"/approve", "").want(200).is("viewer", "role")
	n.do("GET", "/v1/applicants", "").is(nil, "applicants", 0)
	n.signOn(stranger, "stranger")

	// The company's domain needs no approval, but a personal account with such an address does.
	colleague := verified("2", "li@example.com")
	n.signOn(colleague, waits)
	n.do("DELETE", n.firstApplicant(), "").want(204)
	colleague.Managed = true
	n.signOn(colleague, "li")
	n.do("GET", "/v1/users/li", "").want(200).is("editor", "role")
	for i, address := range []string{"a@notexample.com", "b@example.com.test", "c@sub.example.com"} {
		n.signOn(signin.Person{Subject: fmt.Sprint("x", i), Address: address, Verified: new(true), Managed: true}, waits)
	}
	n.signOn(signin.Person{Subject: "3", Address: "d@example.com", Managed: true, Groups: []string{"*@Example.com"}}, waits)

	// Whoever an owner has added needs none either.
	n.do("PUT", "/v1/users/pia@gmail.com", `{"roles":[]}`).want(200)
	n.signOn(verified("4", "pia@gmail.com"), "pia")

	n.do("DELETE", "/v1/providers/company", "").want(204)
	n.do("GET", "/v1/applicants", "").is(nil, "applicants", 0)
	n.setProvider("https://login.example.com", `"roles":[{"role":"viewer"}]`).want(200).is(nil, "needs_approval")
	n.signOn(verified("5", "max@gmail.com"), "max")
}

// Strangers fill neither the state nor, for good, the list.
func TestApplicantsAreBounded(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.setProvider("https://gitlab.com", `"roles":[{"role":"viewer"}]`).want(200)
	for i := range state.MaxApplicants + 1 {
		who := verified(fmt.Sprint(i), fmt.Sprintf("p%d@example.org", i))
		if name, err := n.admin.LetIn(t.Context(), "company", netip.AddrFrom4([4]byte{192, 0, 2, byte(i)}), who); err == nil {
			t.Fatalf("%s got in", name)
		}
	}
	n.do("GET", "/v1/applicants", "").is("p1@example.org", "applicants", 0, "address").
		is("p100@example.org", "applicants", state.MaxApplicants-1, "address")
}

// A second account at an issuer does not become a user because it has their address, unless an owner says so.
func TestSecondSubject(t *testing.T) {
	t.Parallel()
	n := open(t)
	const waits = "another account"
	n.setProvider("https://login.example.com", `"trust_addresses":true`).want(200)
	n.do("PUT", "/v1/users/olga@example.com", `{"roles":[{"role":"owner"}]}`).want(200)
	first, second := verified("1", "olga@example.com"), signin.Person{Subject: "2", Address: "olga@example.com"}
	n.signOn(first, "olga")
	n.signOn(second, waits)
	n.signOn(first, "olga")
	n.do("GET", "/v1/applicants", "").is("olga", "applicants", 0, "user_name")
	n.do("POST", n.firstApplicant()+"/approve", "").want(200).is("olga", "name")
	n.signOn(second, "olga")
	n.signOn(first, waits)
	n.do("PATCH", "/v1/users/olga", `{"address":"o@example.com"}`).want(200)
	n.do("GET", "/v1/applicants", "").is(nil, "applicants", 0)
}

// At a provider that the public shares, an address leads to a user only if the provider knows who has it today.
func TestJoinAtPublicProvider(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.do("PUT", "/v1/users/olga@example.com", `{"roles":[{"role":"owner"}]}`).want(200)
	n.do("PUT", "/v1/users/li@example.com", `{"roles":[{"role":"editor"}]}`).want(200)
	n.setProvider("https://gitlab.com", `"trust_addresses":true`).want(200)
	n.signOn(signin.Person{Subject: "1", Address: "olga@example.com"}, "does not confirm")

	n.setProvider("https://accounts.google.com", `"trust_addresses":true`).want(200)
	personal := verified("2", "olga@example.com")
	n.signOn(personal, "an owner has to approve")
	n.do("GET", "/v1/applicants", "").is("olga", "applicants", 0, "user_name")
	n.do("POST", n.firstApplicant()+"/approve", "").want(200).is("olga", "name")
	n.signOn(personal, "olga")

	managed := verified("3", "li@example.com")
	managed.Managed = true
	n.signOn(managed, "li")
}

// An id approves what the list showed, whatever the applicant has done since.
func TestApprovalOfWhatWasListed(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.setProvider("https://gitlab.com", `"roles":[{"role":"viewer"}]`).want(200)
	n.do("PUT", "/v1/users/olga@example.com", `{"roles":[{"role":"owner"}]}`).want(200)
	olga := verified("1", "olga@example.com")
	n.signOn(olga, "olga")
	n.signOn(verified("2", "max@example.org"), "an owner has to approve")
	listed := n.firstApplicant()
	n.signOn(verified("2", "olga@example.com"), "another account")
	n.do("GET", "/v1/applicants", "").is("olga", "applicants", 0, "user_name").is(nil, "applicants", 1)
	n.do("POST", listed+"/approve", "").problem(404)
	n.signOn(olga, "olga")
}

// A user's sessions end when an approved account replaces another, and only then.
func TestReplacedAccountIsSignedOut(t *testing.T) {
	t.Parallel()
	n := open(t)
	anna := n.invite("Anna", `"role":"editor"`)
	n.do("PATCH", "/v1/users/anna", `{"address":"anna@example.com"}`).want(200)
	n.setProvider("https://accounts.google.com", `"title":"Google"`).want(200)
	n.signOn(verified("1", "anna@example.com"), "an owner has to approve")
	n.do("POST", n.firstApplicant()+"/approve", "").want(200)
	anna.do("GET", "/v1/me", "").want(200)
	n.signOn(verified("2", "anna@example.com"), "another account")
	n.do("POST", n.firstApplicant()+"/approve", "").want(200)
	anna.do("GET", "/v1/me", "").problem(401)
}

// If a provider leaves out the groups because there are too many, roles stay as they are.
func TestTooManyGroups(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.setProvider("https://login.example.com", `"groups":"groups","roles":[{"group":"links","role":"editor"}]`).want(200)
	n.signOn(signin.Person{Subject: "1", Name: "Anna", Groups: []string{"links"}}, "Anna")
	n.signOn(signin.Person{Subject: "1", Name: "Anna", GroupsLeftOut: true}, "Anna")
	n.do("GET", "/v1/users/anna", "").want(200).is("editor", "role")
	n.signOn(signin.Person{Subject: "2", Name: "Li", GroupsLeftOut: true}, "too many groups")
}
