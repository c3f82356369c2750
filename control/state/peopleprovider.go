package state

import (
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Provider signs people in who then need no password here.
type Provider struct {
	*statepb.Provider
	Revision link.Revision
}

var providers = &kind[statepb.Provider, *statepb.Provider]{
	one: "provider", many: "providers", most: 100, full: statepb.Refusal_REFUSAL_FULL, version: PeopleVersion,
	key:    func(name string) []byte { return peopleKey(tableProvider, []byte(name)) },
	stamp:  func(p *statepb.Provider) stamped { return stamped{&p.CreatedAt, &p.UpdatedAt, &p.UpdatedBy} },
	stored: (*applier).endUnprovided,
	gone:   (*applier).endApplicationsAt,
}

// unprovided reports whether somebody signed in with a password or a passkey: sessions through providers end
// before they do.
func unprovided(t *statepb.Token) bool {
	return t.GetSession().GetUser() != "" && t.GetSession().GetUntil() == 0
}

// endUnprovided ends the sessions that began without a provider once people sign in only through one.
func (a *applier) endUnprovided(p *statepb.Provider) error {
	var ended []*statepb.Token
	if !p.GetOnly() {
		return nil
	}
	err := EachSession(a.batch, func(t *statepb.Token) error {
		if unprovided(t) {
			ended = append(ended, t)
		}
		return nil
	})
	for _, t := range ended {
		a.endSession(t)
	}
	return err
}

// OnlyProvider returns a provider without which nobody signs in, nil when passwords and passkeys work, too.
func OnlyProvider(r raftstore.Reader) (only *statepb.Provider, err error) {
	err = providers.page(r, "", 0, func(p *statepb.Provider, _ link.Revision) {
		if p.GetOnly() {
			only = p
		}
	})
	return only, err
}

// Providers returns all providers by name.
func Providers(r raftstore.Reader) (all []Provider, err error) {
	err = providers.page(r, "", 0, func(p *statepb.Provider, at link.Revision) { all = append(all, Provider{p, at}) })
	return all, err
}

// GetProvider returns a provider, nil when there is none of the name.
func GetProvider(r raftstore.Reader, name string) (*Provider, error) {
	p, at, err := providers.find(r, name)
	if p == nil {
		return nil, err
	}
	return &Provider{p, at}, err
}

// UserOf returns the user who signs in with an account of a provider, nil when there is none.
func UserOf(r raftstore.Reader, account *statepb.Identity) (*User, error) {
	id, found, err := r.Get(accountKey(account))
	if err != nil || !found {
		return nil, err
	}
	return GetUser(r, string(id))
}

func accountKey(account *statepb.Identity) []byte {
	return peopleKey(tableIdentity, []byte(account.GetProvider()), []byte{0}, []byte(account.GetSubject()))
}

// MailName is the name of the only Mail.
const MailName = "mail"

var mails = &kind[statepb.Mail, *statepb.Mail]{
	one: "mail server", many: "mail servers", most: 1, full: statepb.Refusal_REFUSAL_FULL, version: PeopleVersion,
	key:   func(name string) []byte { return peopleKey(tableMail, []byte(name)) },
	stamp: func(m *statepb.Mail) stamped { return stamped{&m.CreatedAt, &m.UpdatedAt, &m.UpdatedBy} },
}

// Mail returns the server that mail is sent through; it has no host while there is none.
func Mail(r raftstore.Reader) (*statepb.Mail, link.Revision, error) {
	m, at, err := mails.find(r, MailName)
	return m, at, err
}

// Sealed returns a secret of a provider or the mail server as package sealing encrypted it, nil when there is
// none: it tells which key nodes need.
func Sealed(r raftstore.Reader) ([]byte, error) {
	m, _, err := Mail(r)
	if err != nil || len(m.GetPassword()) > 0 {
		return m.GetPassword(), err
	}
	all, err := Providers(r)
	for _, p := range all {
		if len(p.GetSecret()) > 0 {
			return p.GetSecret(), err
		}
	}
	return nil, err
}
