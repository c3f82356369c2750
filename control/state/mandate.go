package state

import (
	"encoding/hex"
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// SystemActor is the actor of the control plane's own commands.
const SystemActor = "system"

// Mandate is the authority of something that acts long after the request that made it: a shared page, a campaign's
// reports and alarms, a webhook, a partner's page, an invitation or a staff link. It has no rights of its own.
// Mandates.Holds decides whether it may act.
type Mandate struct {
	authors []*statepb.Author
	// needs reports whether a grant is enough for all that it shows or hands out.
	needs func(auth.Grant) bool
	// inherited says that a colleague who took over an author's links stands in for them.
	inherited bool
}

func lastingMandate(by *statepb.Authorship, needs func(auth.Grant) bool) Mandate {
	return Mandate{authors: []*statepb.Author{by.GetMaker(), by.GetEditor()}, needs: needs, inherited: true}
}

// StaffMandate returns what a staff link for a live code needs: its author may still change that live code.
func StaffMandate(pass *auth.SlotPass, code *link.Link) Mandate {
	author := &statepb.Author{Id: pass.By, Token: pass.Token, Text: pass.Text}
	return Mandate{authors: []*statepb.Author{author}, needs: func(grant auth.Grant) bool {
		return grant.Has(auth.LinksWrite) && grant.Changeable().Has(string(code.Domain), code.Space, code.CreatedBy)
	}}
}

// Mandates judges mandates by one view of the state. It is not safe for concurrent use.
type Mandates struct {
	r      raftstore.Reader
	now    int64                     // Unix nanoseconds, by which tokens expire
	tokens map[string]*statepb.Token // by every id that leads to them; nil: not read yet
}

// NewMandates returns the judge of mandates at a time.
func NewMandates(r raftstore.Reader, now time.Time) *Mandates {
	return &Mandates{r: whole(r), now: now.UnixNano()}
}

// Holds is the one rule for all that acts later: it may act only while whoever made it and whoever last changed it
// could each do the same now, with the token that they used then.
func (m *Mandates) Holds(mandate Mandate) (bool, error) {
	_, holds, err := m.judge(mandate)
	return holds, err
}

// judge is Holds that also returns the links that all authors see.
func (m *Mandates) judge(mandate Mandate) (visible *auth.Reach, holds bool, err error) {
	for _, author := range mandate.authors {
		grant, present, err := m.grantOf(author, mandate.inherited)
		if err != nil || !present || !mandate.needs(grant) {
			return &auth.Reach{}, false, err
		}
		visible = visible.Intersect(grant.Visible())
	}
	return visible, true, nil
}

// CanAdopt reports whether a mandate would hold if a holder were its only author.
func (h *Holder) CanAdopt(mandate Mandate) bool { return mandate.needs(h.authority()) }

// authority returns a holder's grant as mandates see it. Tokens need no scope to be shown figures beside links and
// in events, so what they make needs none to send figures there.
func (h *Holder) authority() auth.Grant {
	grant := h.Grant
	if h.User == nil || GrantOfUser(h.User.User).Has(auth.ClicksRead) {
		grant.Scopes = append(slices.Clone(grant.Scopes), auth.ClicksRead)
	}
	return grant
}

// grantOf returns what an author may do now, and false if they are gone.
func (m *Mandates) grantOf(author *statepb.Author, inherited bool) (auth.Grant, bool, error) {
	id, token := author.GetId(), author.GetToken()
	if id == "" || id == SystemActor {
		return auth.Grant{Scopes: []auth.Scope{auth.Admin}}, true, nil
	}
	if !people.IsID(id) {
		return m.grantOfToken(id, author.GetText())
	}
	user, err := GetUser(m.r, id)
	for err == nil && inherited && user != nil && user.GetHeir() != "" {
		user, err = GetUser(m.r, user.GetHeir())
		token = "" // it ended when they left
	}
	if err != nil || user == nil || user.GetLeftAt() != 0 {
		return auth.Grant{}, false, err
	}
	if token != "" {
		return m.grantOfToken(token, author.GetText())
	}
	return GrantOfUser(user.User), true, nil
}

// grantOfToken returns what a token may do now, and false if it has ended, or if a text is named that it no longer has.
func (m *Mandates) grantOfToken(id, text string) (auth.Grant, bool, error) {
	token, err := m.token(id)
	if err != nil || token == nil || Expired(token, m.now) {
		return auth.Grant{}, false, err
	}
	if text != "" && text != auth.ID(token.GetHash()) {
		return auth.Grant{}, false, nil
	}
	holder, err := HolderOf(m.r, token, m.now)
	if err != nil || holder == nil {
		return auth.Grant{}, false, err
	}
	return holder.authority(), true, nil
}

// token returns the token with an id, or the admin token that has replaced it; nil: there is none.
func (m *Mandates) token(id string) (*statepb.Token, error) {
	if m.tokens != nil {
		return m.tokens[id], nil
	}
	if token, err := unrotatedToken(m.r, id); token != nil || err != nil {
		return token, err
	}
	tokens, err := Tokens(m.r)
	if err != nil {
		return nil, err
	}
	m.tokens = make(map[string]*statepb.Token, len(tokens))
	for _, token := range tokens {
		m.tokens[token.GetId()] = token
		for _, predecessor := range token.GetSucceeds() {
			m.tokens[predecessor] = token
		}
	}
	return m.tokens[id], nil
}

// unrotatedToken finds a token without reading all: its id is the beginning of the hash of its first text.
func unrotatedToken(r raftstore.Reader, id string) (*statepb.Token, error) {
	beginning, err := hex.DecodeString(id)
	if err != nil {
		return nil, nil //nolint:nilerr // no token has such an id
	}
	var found *statepb.Token
	err = each(r, key(prefixToken, beginning), func(_, value []byte) error {
		token, err := decodeToken(slices.Clone(value))
		if token.GetId() == id {
			found = token
		}
		return err
	})
	return found, err
}

// Predecessors returns the ids that a new admin token takes over from those that it replaces, so that what was made
// with them goes on.
func Predecessors(replaced []*statepb.Token) []string {
	var ids []string
	for _, token := range replaced {
		ids = append(ids, token.GetSucceeds()...)
		ids = append(ids, token.GetId())
	}
	return ids[max(0, len(ids)-maxFormer):]
}

// mandateHolds checks a mandate while a command is applied. Before PlacesVersion only the API does.
func (a *applier) mandateHolds(mandate Mandate) (bool, error) {
	placed, err := a.hasPlaces()
	if err != nil || !placed {
		return true, err
	}
	return NewMandates(a.batch, time.Unix(0, a.command.GetTime())).Holds(mandate)
}
