package people

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxPasskeys is how many passkeys a user may have.
const maxPasskeys = 20

// passkeyBody is a passkey as the API returns it.
type passkeyBody struct {
	ID        string    `json:"id"`
	Name      string    `json:"name" doc:"Name that the user gave the device."`
	CreatedAt time.Time `json:"created_at"`
}

type listPasskeysOutput struct {
	Body struct {
		Passkeys []passkeyBody `json:"passkeys" doc:"Oldest first."`
	}
}

type beginPasskeyOutput struct {
	Body struct {
		Options any    `json:"options" doc:"Options for navigator.credentials.create or get, with binary values in base64url."`
		State   string `json:"state" doc:"Send it back with the device's answer, within five minutes."`
	}
}

// PasskeyAnswer is what a device has answered.
type PasskeyAnswer struct {
	State      string         `json:"state" maxLength:"8192" doc:"Value of \"state\" from the response with the options."`
	Credential map[string]any `json:"credential" doc:"What navigator.credentials returned, converted with its toJSON method."`
}

type createPasskeyInput struct {
	Body struct {
		PasskeyAnswer
		Name string `json:"name,omitempty" maxLength:"100" doc:"Name for the device."`
	}
}

type deletePasskeyInput struct {
	ID string `path:"id" maxLength:"1400" doc:"The passkey's id."`
}

type passkeySessionInput struct{ Body PasskeyAnswer }

func (s *Service) registerPasskeys(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-passkeys", "GET /v1/passkeys", "sessions",
		"List your passkeys",
	), s.listPasskeys)
	endpoint.Register(to, endpoint.Operation(
		"begin-passkey", "POST /v1/passkeys/begin", "sessions",
		"Start adding a passkey",
	), s.beginPasskey)
	create := endpoint.Operation(
		"create-passkey", "POST /v1/passkeys", "sessions",
		"Add a passkey that a device has created",
	)
	create.DefaultStatus = http.StatusCreated
	endpoint.Register(to, create, s.createPasskey)
	remove := endpoint.Operation(
		"delete-passkey", "DELETE /v1/passkeys/{id}", "sessions",
		"Delete one of your passkeys",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deletePasskey)
	endpoint.Register(to, endpoint.Operation(
		"begin-passkey-session", "POST /v1/sessions/passkeys/begin", "sessions",
		"Start signing in with a passkey",
	),
		func(ctx context.Context, _ *struct{}) (*beginPasskeyOutput, error) {
			keys, err := s.passkeySite(ctx)
			if err != nil {
				return nil, err
			}
			out := &beginPasskeyOutput{}
			out.Body.Options, out.Body.State, err = keys.BeginSignIn(endpoint.CallerOf(ctx).Origin())
			return out, err
		})
	session := endpoint.Operation(
		"create-passkey-session", "POST /v1/sessions/passkeys", "sessions",
		"Sign in with a passkey",
	)
	session.DefaultStatus = http.StatusCreated
	endpoint.Register(to, session, s.createPasskeySession)
}

func (s *Service) passkeySite(ctx context.Context) (signin.Passkeys, error) {
	secret, err := s.LiveSecret(ctx)
	return signin.Passkeys{Secret: secret, Now: time.Now}, err
}

// account returns a user with their passkeys.
func account(u *statepb.User) (*signin.Account, error) {
	a := &signin.Account{ID: u.GetId(), Name: u.GetName(), Passkeys: make([]signin.Passkey, len(u.GetPasskeys()))}
	for i, k := range u.GetPasskeys() {
		if err := json.Unmarshal(k.GetCredential(), &a.Passkeys[i]); err != nil {
			return nil, err
		}
	}
	return a, nil
}

// signedIn returns the user who has signed in, or a problem for services and tokens.
func (s *Service) signedIn(ctx context.Context) (*statepb.User, error) {
	if c := endpoint.CallerOf(ctx); c.User() != nil && c.Holder().Token == nil {
		return c.User(), nil
	}
	return nil, endpoint.Problem(http.StatusConflict, "only users can have passkeys, not tokens; sign in as a user")
}

func passkeyID(k *statepb.Passkey) string { return base64.RawURLEncoding.EncodeToString(k.GetId()) }

func showPasskey(k *statepb.Passkey) passkeyBody {
	return passkeyBody{passkeyID(k), k.GetName(), endpoint.Time(k.GetCreatedAt())}
}

func (s *Service) listPasskeys(ctx context.Context, _ *struct{}) (*listPasskeysOutput, error) {
	out := &listPasskeysOutput{}
	out.Body.Passkeys = []passkeyBody{}
	u, _ := s.signedIn(ctx) // others have none
	for _, k := range u.GetPasskeys() {
		out.Body.Passkeys = append(out.Body.Passkeys, showPasskey(k))
	}
	return out, nil
}

func (s *Service) beginPasskey(ctx context.Context, _ *struct{}) (*beginPasskeyOutput, error) {
	u, err := s.signedIn(ctx)
	if err != nil {
		return nil, err
	}
	who, err := account(u)
	if err != nil {
		return nil, err
	}
	keys, err := s.passkeySite(ctx)
	if err != nil {
		return nil, err
	}
	out := &beginPasskeyOutput{}
	out.Body.Options, out.Body.State, err = keys.BeginRegistration(endpoint.CallerOf(ctx).Origin(), who)
	return out, err
}

// changePasskeys changes the passkeys of a user.
func (s *Service) changePasskeys(ctx context.Context, id string, change func(*statepb.User) error) error {
	_, err := s.changeUser(ctx, endpoint.NewRequest(endpoint.WriteInput{}, http.StatusOK), func() (*state.User, error) { return s.findUser(ctx, id) }, nil, change)
	return err
}

func (s *Service) createPasskey(ctx context.Context, in *createPasskeyInput) (*endpoint.Output[passkeyBody], error) {
	u, err := s.signedIn(ctx)
	if err != nil {
		return nil, err
	}
	name, wrong := link.CleanText("name", in.Body.Name, 100)
	if wrong != nil {
		return nil, wrong
	}
	who, err := account(u)
	if err != nil {
		return nil, err
	}
	keys, err := s.passkeySite(ctx)
	if err != nil {
		return nil, err
	}
	answered, err := json.Marshal(in.Body.Credential)
	if err != nil {
		return nil, err
	}
	made, err := keys.Register(who, in.Body.State, answered)
	if err != nil {
		return nil, err
	}
	stored := &statepb.Passkey{Id: made.ID, Name: name, CreatedAt: time.Now().UnixNano()}
	if stored.Credential, err = json.Marshal(made); err != nil {
		return nil, err
	}
	if err := s.changePasskeys(ctx, u.GetId(), func(u *statepb.User) error {
		if len(u.GetPasskeys()) >= maxPasskeys {
			return endpoint.Problem(http.StatusConflict, "you already have the maximum number of passkeys; delete one first")
		}
		u.Passkeys = append(u.Passkeys, stored)
		return nil
	}); err != nil {
		return nil, err
	}
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusCreated}, showPasskey(stored)), nil
}

func (s *Service) deletePasskey(ctx context.Context, in *deletePasskeyInput) (*struct{}, error) {
	is := func(k *statepb.Passkey) bool { return passkeyID(k) == in.ID }
	if !slices.ContainsFunc(endpoint.CallerOf(ctx).User().GetPasskeys(), is) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no passkey "+in.ID)
	}
	u, err := s.signedIn(ctx)
	if err != nil {
		return nil, err
	}
	return nil, s.changePasskeys(ctx, u.GetId(), func(u *statepb.User) error {
		u.Passkeys = slices.DeleteFunc(u.Passkeys, is)
		if len(u.GetPasskeys())+len(u.GetIdentities()) == 0 && u.GetPasswordHash() == "" {
			return endpoint.Problem(http.StatusConflict, "this passkey is your only way to sign in; choose a password or add another passkey first")
		}
		return nil
	})
}

func (s *Service) createPasskeySession(ctx context.Context, in *passkeySessionInput) (*sessionOutput, error) {
	if err := s.onlyProvided(ctx); err != nil {
		return nil, err
	}
	keys, err := s.passkeySite(ctx)
	if err != nil {
		return nil, err
	}
	answered, err := json.Marshal(in.Body.Credential)
	if err != nil {
		return nil, err
	}
	var found *state.User
	use, err := keys.SignIn(in.Body.State, answered, func(id string) (*signin.Account, error) {
		err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
			found, err = state.GetUser(r, id)
			return err
		})
		if err != nil || found == nil || found.GetLeftAt() != 0 {
			return nil, err
		}
		return account(found.User)
	})
	if err != nil {
		return nil, err
	}
	ctx = as(ctx, found.User)
	if err := s.changePasskeys(ctx, found.GetId(), func(u *statepb.User) (err error) {
		for _, k := range u.GetPasskeys() {
			if bytes.Equal(k.GetId(), use.ID) {
				k.Credential, err = use.Record(k.GetCredential())
				return err
			}
		}
		return signin.ErrPasskey
	}); err != nil {
		return nil, err
	}
	return s.startSession(ctx, false)
}

// signInProblem returns the problem for an attempt to sign in that failed.
func signInProblem(err error) *huma.ErrorModel {
	switch {
	case errors.Is(err, signin.ErrNoPasskeys):
		return endpoint.Problem(http.StatusConflict, err.Error())
	case errors.Is(err, signin.ErrPasskey), errors.Is(err, signin.ErrAttempt):
		return endpoint.Problem(http.StatusUnauthorized, err.Error())
	}
	return nil
}
