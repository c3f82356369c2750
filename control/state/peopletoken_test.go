package state_test

import (
	"bytes"
	"crypto/sha256"
	"strconv"
	"testing"
	"time"

	"suodi/control/access/auth"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// tokenOf returns an operation that stores a token whose text is its id.
func tokenOf(id string, t *statepb.Token) *statepb.Operation {
	t.Id, t.Name, t.Hash = id, "token "+id, auth.Hash(id)
	return &statepb.Operation{Operation: &statepb.Operation_PutToken{PutToken: &statepb.PutToken{Token: t}}}
}

// by applies operations on behalf of the token with an id.
func (c *cluster) by(id string, ops ...*statepb.Operation) []*statepb.Outcome {
	c.t.Helper()
	return c.apply(&statepb.Command{Actor: id, Token: auth.Hash(id), Operations: ops}).GetOutcomes()
}

// A token that was revoked or has expired after its request was accepted changes nothing.
func TestRevokedTokenChangesNothing(t *testing.T) {
	c := seeded(t)
	c.done(tokenOf("admin", &statepb.Token{}), tokenOf("short", &statepb.Token{ExpiresAt: c.now.Add(time.Minute).UnixNano()}), tokenOf("gone", &statepb.Token{}))
	if out := c.by("short", createLink(newLink("a", "https://example.org/")))[0]; out.GetRefusal() != 0 {
		t.Fatal(out)
	}
	if out := c.by("gone", createLink(newLink("b", "https://example.org/")))[0]; out.GetRefusal() != 0 {
		t.Fatal(out)
	}
	c.now = c.now.Add(time.Minute)
	c.done(deleteToken("gone"))
	before := c.unaudited()
	for _, id := range []string{"short", "gone", "never"} {
		outs := c.by(id, createLink(newLink("c", "https://example.org/")), putToken("x"))
		for _, out := range outs {
			if out.GetRefusal() != statepb.Refusal_REFUSAL_REVOKED {
				t.Errorf("%s: %s", id, out.GetRefusal())
			}
		}
	}
	if len(outsideAudit(before, c.unaudited())) != 0 {
		t.Error("an invalid token changed something")
	}
}

func outsideAudit(before, after map[string][]byte) (changed []string) {
	for k, v := range after {
		if !bytes.Equal(before[k], v) {
			changed = append(changed, k)
		}
	}
	return changed
}

// A token that is limited to some domains changes nothing elsewhere, even if the API accepts the
// request.
func TestTokenWithinDomains(t *testing.T) {
	c := seeded(t)
	c.done(putDomain("b.example"), tokenOf("admin", &statepb.Token{}), createLink(newLink("theirs", "https://example.org/")),
		tokenOf("limited", &statepb.Token{Scopes: []string{"links:write"}, Domains: []string{"b.example"}}))
	mine := func(slug string) *statepb.Link {
		l := newLink(slug, "https://example.org/")
		l.Domain = "b.example"
		return l
	}
	outs := c.by("limited",
		createLink(mine("a")), createLink(newLink("b", "https://example.org/")), findOrCreate(newLink("x", "https://example.org/")),
		updateLink(newLink("theirs", "https://evil.example/"), nil), deleteLink("theirs", false, nil), putDomain("b.example"), putToken("y"),
		createLink(mine("c")))
	for i, out := range outs {
		want := statepb.Refusal_REFUSAL_FORBIDDEN
		if i == 0 || i == len(outs)-1 {
			want = 0
		}
		if out.GetRefusal() != want || out.GetLink() != nil && want != 0 {
			t.Errorf("operation %d: %v; want %s", i, out, want)
		}
	}
}

// It must always be possible to create another token.
func TestLastAdminTokenStays(t *testing.T) {
	c := newCluster(t)
	c.done(tokenOf("old", &statepb.Token{}), tokenOf("reader", &statepb.Token{Scopes: []string{"links:read"}}),
		tokenOf("brief", &statepb.Token{Scopes: []string{"admin"}, ExpiresAt: c.now.Add(time.Hour).UnixNano()}),
		tokenOf("somebody's", &statepb.Token{Scopes: []string{"admin"}, User: "uanna"}))
	c.refused(deleteToken("old"), statepb.Refusal_REFUSAL_KEPT)
	c.done(tokenOf("new", &statepb.Token{Scopes: []string{"admin"}}))
	c.done(deleteToken("old"))
	c.done(deleteToken("brief"))
	c.refused(deleteToken("new"), statepb.Refusal_REFUSAL_KEPT)
	c.done(deleteToken("reader"))
}

func TestRotateToken(t *testing.T) {
	c := newCluster(t)
	c.done(tokenOf("a", &statepb.Token{Scopes: []string{"links:read"}, Rate: 5}), tokenOf("b", &statepb.Token{}))
	rotate := func(id, text string) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_RotateToken{RotateToken: &statepb.RotateToken{Id: id, Hash: auth.Hash(text)}}}
	}
	c.refused(rotate("none", "x"), statepb.Refusal_REFUSAL_NOT_FOUND)
	c.refused(rotate("a", "b"), statepb.Refusal_REFUSAL_EXISTS)
	c.refused(&statepb.Operation{Operation: &statepb.Operation_RotateToken{RotateToken: &statepb.RotateToken{Id: "a"}}}, statepb.Refusal_REFUSAL_MALFORMED)
	c.done(rotate("a", "second"))
	if got, err := state.GetToken(c, auth.Hash("a")); got != nil || err != nil {
		t.Errorf("the old text gives %v, %v", got, err)
	}
	got, err := state.GetToken(c, auth.Hash("second"))
	check(t, err)
	if got.GetId() != "a" || got.GetRate() != 5 || len(got.GetScopes()) != 1 || got.GetCreatedBy() != "tester" {
		t.Errorf("the new text gives %v", got)
	}
	if out := c.by("a", createLink(newLink("x", "https://example.org/")))[0]; out.GetRefusal() != statepb.Refusal_REFUSAL_REVOKED {
		t.Errorf("with the old text: %s", out.GetRefusal())
	}
}

// Every node reports the use of tokens, in any order.
func TestTouchTokens(t *testing.T) {
	c := newCluster(t)
	c.done(tokenOf("a", &statepb.Token{}))
	log, err := state.GetAuditLog(c)
	check(t, err)
	touch := func(at int64) {
		t.Helper()
		c.done(&statepb.Operation{Operation: &statepb.Operation_TouchTokens{TouchTokens: &statepb.TouchTokens{
			Uses: []*statepb.TokenUse{{Hash: auth.Hash("gone"), At: at}, {Hash: auth.Hash("a"), At: at}},
		}}})
	}
	touch(5)
	touch(9)
	touch(7)
	tokens, err := state.Tokens(c)
	check(t, err)
	if len(tokens) != 1 || tokens[0].GetLastUsedAt() != 9 {
		t.Errorf("tokens %v; want one, last used at 9", tokens)
	}
	after, err := state.GetAuditLog(c)
	check(t, err)
	if after.GetNext() != log.GetNext() {
		t.Error("a use is in the audit log")
	}
}

func TestNumberOfTokensIsBounded(t *testing.T) {
	c := newCluster(t)
	for i := range state.MaxTokens {
		id := strconv.Itoa(i)
		hash := sha256.Sum256([]byte(id))
		c.Set(append([]byte("T"), hash[:]...), nil) // as small as they may be
	}
	c.refused(tokenOf("one more", &statepb.Token{}), statepb.Refusal_REFUSAL_FULL)
}
