package signin

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"
)

// ceremonyLife is how long somebody may take to answer their device.
const ceremonyLife = 5 * time.Minute

var (
	// ErrNoPasskeys says that browsers offer no passkeys at an address.
	ErrNoPasskeys = errors.New("passkeys need https and a host name; use a password here")
	// ErrPasskey says that a device's answer is not valid.
	ErrPasskey = errors.New("the passkey was not accepted; try again, or use another way to sign in")
)

// Passkeys registers and checks passkeys (WebAuthn). What a ceremony has begun goes to the browser and back,
// signed with Secret, so that any node can end it.
type Passkeys struct {
	Secret []byte
	Now    func() time.Time
	Logger *slog.Logger // nil discards
}

// Passkey is a passkey as it is stored.
type Passkey struct {
	webauthn.Credential
	// Answered has the latest ceremonies in which the passkey was used, by challenge, with their ends: no answer
	// counts twice. Nodes' clocks may differ, so the time alone does not tell.
	Answered map[string]time.Time `json:"answered,omitempty"`
}

// Use is a passkey with which somebody has just signed in.
type Use struct {
	ID         []byte // of the passkey
	credential webauthn.Credential
	ceremony   ceremony
}

// Record changes a passkey, as it is stored, to what must be stored from now on. It returns ErrPasskey when the same
// answer was recorded before.
func (u *Use) Record(stored []byte) ([]byte, error) {
	k := Passkey{Answered: map[string]time.Time{}}
	if err := json.Unmarshal(stored, &k); err != nil {
		return nil, err
	}
	ends := u.ceremony.Session.Expires
	if _, again := k.Answered[u.ceremony.Session.Challenge]; again {
		return nil, ErrPasskey
	}
	maps.DeleteFunc(k.Answered, func(_ string, end time.Time) bool { return ends.Sub(end) > 2*ceremonyLife }) // no node accepts them
	k.Credential, k.Answered[u.ceremony.Session.Challenge] = u.credential, ends
	return json.Marshal(k)
}

// Account is a user with their passkeys.
type Account struct {
	ID, Name string
	Passkeys []Passkey
}

// WebAuthnID returns the id that devices store.
func (a *Account) WebAuthnID() []byte { return []byte(a.ID) }

// WebAuthnName returns the name that devices show.
func (a *Account) WebAuthnName() string { return a.Name }

// WebAuthnDisplayName is the same.
func (a *Account) WebAuthnDisplayName() string { return a.Name }

// WebAuthnCredentials returns the passkeys.
func (a *Account) WebAuthnCredentials() []webauthn.Credential {
	all := make([]webauthn.Credential, len(a.Passkeys))
	for i := range a.Passkeys {
		all[i] = a.Passkeys[i].Credential
	}
	return all
}

// ceremony is what must be known again when the device has answered.
type ceremony struct {
	Session webauthn.SessionData
	Origin  string
}

func party(origin string) (*webauthn.WebAuthn, error) {
	at, err := url.Parse(origin)
	if err != nil {
		return nil, ErrNoPasskeys
	}
	host := at.Hostname()
	if _, err := netip.ParseAddr(host); err == nil || at.Scheme != "https" && host != "localhost" && !strings.HasSuffix(host, ".localhost") {
		return nil, ErrNoPasskeys
	}
	return webauthn.New(&webauthn.Config{
		RPID: host, RPDisplayName: "Suodi", RPOrigins: []string{origin},
		// Safari adds appid for every security key, and password managers add credProps. No extension decides anything.
		ExtensionsUnsolicitedOutputPolicy: protocol.UnsolicitedOutputPolicyIgnore,
	})
}

// refuse logs why a device's answer is not valid, which its sender is not told.
func (p Passkeys) refuse(why error) error {
	if p.Logger != nil {
		p.Logger.Info("passkey refused", "error", why)
	}
	return ErrPasskey
}

func (p Passkeys) sum(text string) string {
	h := hmac.New(sha256.New, p.Secret)
	h.Write([]byte("passkey " + text))
	return base64.RawURLEncoding.EncodeToString(h.Sum(nil))
}

func (p Passkeys) sign(session *webauthn.SessionData, origin string) (string, error) {
	session.Expires = p.Now().Add(ceremonyLife)
	text, err := json.Marshal(ceremony{*session, origin})
	state := base64.RawURLEncoding.EncodeToString(text)
	return state + "." + p.sum(state), err
}

func (p Passkeys) open(state string) (c ceremony, site *webauthn.WebAuthn, err error) {
	text, sum, _ := strings.Cut(state, ".")
	if !hmac.Equal([]byte(sum), []byte(p.sum(text))) {
		return c, nil, ErrPasskey
	}
	data, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil {
		err = json.Unmarshal(data, &c)
	}
	if err != nil || !p.Now().Before(c.Session.Expires) {
		return c, nil, ErrPasskey
	}
	site, err = party(c.Origin)
	return c, site, err
}

// BeginRegistration returns the options for navigator.credentials.create, and the state to give to Register.
// Origin is the scheme and host of the page.
func (p Passkeys) BeginRegistration(origin string, who *Account) (options any, state string, err error) {
	site, err := party(origin)
	if err != nil {
		return nil, "", err
	}
	made, session, err := site.BeginRegistration(who,
		webauthn.WithAuthenticatorSelection(protocol.AuthenticatorSelection{ResidentKey: protocol.ResidentKeyRequirementRequired, UserVerification: protocol.VerificationRequired}),
		webauthn.WithExclusions(webauthn.Credentials(who.WebAuthnCredentials()).CredentialDescriptors()))
	if err != nil {
		return nil, "", err
	}
	state, err = p.sign(session, origin)
	return made, state, err
}

// Register returns the passkey that a device has made.
func (p Passkeys) Register(who *Account, state string, answer []byte) (*Passkey, error) {
	c, site, err := p.open(state)
	if err != nil {
		return nil, err
	}
	parsed, err := protocol.ParseCredentialCreationResponseBytes(answer)
	if err != nil {
		return nil, p.refuse(err)
	}
	made, err := site.CreateCredential(who, c.Session, parsed)
	if err != nil {
		return nil, p.refuse(err)
	}
	return &Passkey{Credential: *made}, nil
}

// BeginSignIn returns the options for navigator.credentials.get, and the state to give to SignIn.
func (p Passkeys) BeginSignIn(origin string) (options any, state string, err error) {
	site, err := party(origin)
	if err != nil {
		return nil, "", err
	}
	asked, session, err := site.BeginDiscoverableLogin(webauthn.WithUserVerification(protocol.VerificationRequired))
	if err != nil {
		return nil, "", err
	}
	state, err = p.sign(session, origin)
	return asked, state, err
}

// SignIn checks a device's answer. Only once the use is recorded has somebody signed in. Find returns the account with
// an id, nil when there is none.
func (p Passkeys) SignIn(state string, answer []byte, find func(id string) (*Account, error)) (*Use, error) {
	c, site, err := p.open(state)
	if err != nil {
		return nil, err
	}
	parsed, err := protocol.ParseCredentialRequestResponseBytes(answer)
	if err != nil {
		return nil, p.refuse(err)
	}
	who, err := find(string(parsed.Response.UserHandle))
	if err != nil {
		return nil, err
	}
	if who == nil {
		return nil, ErrPasskey
	}
	// A passkey that its device begins to synchronize changes this flag, and the library would refuse it. The flag is
	// signed with the rest of the answer, and nothing here depends on it.
	for i := range who.Passkeys {
		who.Passkeys[i].Flags.BackupEligible = parsed.Response.AuthenticatorData.Flags.HasBackupEligible()
	}
	_, used, err := site.ValidatePasskeyLogin(func(_, _ []byte) (webauthn.User, error) { return who, nil }, c.Session, parsed)
	if err != nil {
		return nil, p.refuse(err)
	}
	if used.Authenticator.CloneWarning {
		return nil, p.refuse(errors.New("the passkey's counter has gone back, so it may have been copied"))
	}
	return &Use{used.ID, *used, c}, nil
}
