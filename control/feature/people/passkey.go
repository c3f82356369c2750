package people

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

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
	), s.beginPasskeySession)
	session := endpoint.Operation(
		"create-passkey-session", "POST /v1/sessions/passkeys", "sessions",
		"Sign in with a passkey",
	)
	session.DefaultStatus = http.StatusCreated
	endpoint.Register(to, session, s.createPasskeySession)
}

// passkeys returns what registers and checks passkeys for this installation.
func (s *Service) passkeys(ctx context.Context) (signin.Passkeys, error) {
	secret, err := s.LiveSecret(ctx)
	return signin.Passkeys{Secret: secret, Now: time.Now, Logger: s.Log(ctx)}, err
}

// withPasskeys returns a user with their passkeys decoded.
func withPasskeys(user *statepb.User) (*signin.Account, error) {
	passkeys := make([]signin.Passkey, len(user.GetPasskeys()))
	for i, stored := range user.GetPasskeys() {
		if err := json.Unmarshal(stored.GetCredential(), &passkeys[i]); err != nil {
			return nil, err
		}
	}
	return &signin.Account{ID: user.GetId(), Name: user.GetName(), Passkeys: passkeys}, nil
}

var errTokenWithPasskey = endpoint.Problem(http.StatusConflict,
	"only users can have passkeys, not tokens; sign in as a user")

// passkeyHolder returns the caller with their passkeys, if they are a user who has signed in.
func passkeyHolder(ctx context.Context) (*signin.Account, error) {
	user := signedInUser(endpoint.CallerOf(ctx))
	if user == nil {
		return nil, errTokenWithPasskey
	}
	return withPasskeys(user)
}

func passkeyID(passkey *statepb.Passkey) string {
	return base64.RawURLEncoding.EncodeToString(passkey.GetId())
}

func showPasskey(passkey *statepb.Passkey) passkeyBody {
	createdAt := endpoint.Time(passkey.GetCreatedAt())
	return passkeyBody{ID: passkeyID(passkey), Name: passkey.GetName(), CreatedAt: createdAt}
}

func (s *Service) listPasskeys(ctx context.Context, _ *struct{}) (*listPasskeysOutput, error) {
	out := &listPasskeysOutput{}
	out.Body.Passkeys = []passkeyBody{}
	for _, passkey := range signedInUser(endpoint.CallerOf(ctx)).GetPasskeys() {
		out.Body.Passkeys = append(out.Body.Passkeys, showPasskey(passkey))
	}
	return out, nil
}

func (s *Service) beginPasskey(ctx context.Context, _ *struct{}) (*beginPasskeyOutput, error) {
	holder, err := passkeyHolder(ctx)
	if err != nil {
		return nil, err
	}
	passkeys, err := s.passkeys(ctx)
	if err != nil {
		return nil, err
	}
	out := &beginPasskeyOutput{}
	out.Body.Options, out.Body.State, err = passkeys.BeginRegistration(endpoint.CallerOf(ctx).PageOrigin(), holder)
	return out, err
}

// changePasskeys changes the passkeys of the user with an id.
func (s *Service) changePasskeys(ctx context.Context, id string, apply func(*statepb.User) error) error {
	request := endpoint.NewRequest(endpoint.WriteInput{}, http.StatusOK)
	_, err := s.changeUser(ctx, request, userChange{find: userNamed(id), apply: apply})
	return err
}

func (s *Service) createPasskey(ctx context.Context, in *createPasskeyInput) (*endpoint.Output[passkeyBody], error) {
	holder, err := passkeyHolder(ctx)
	if err != nil {
		return nil, err
	}
	name, problem := link.CleanText("name", in.Body.Name, 100)
	if problem != nil {
		return nil, problem
	}
	passkey, err := s.verifyNewPasskey(ctx, holder, in.Body.PasskeyAnswer)
	if err != nil {
		return nil, err
	}
	passkey.Name = name
	err = s.changePasskeys(ctx, holder.ID, func(user *statepb.User) error { return account.AddPasskey(user, passkey) })
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusCreated}, showPasskey(passkey)), nil
}

// verifyNewPasskey returns the passkey that a device has made, as it is stored.
func (s *Service) verifyNewPasskey(
	ctx context.Context, holder *signin.Account, answer PasskeyAnswer,
) (*statepb.Passkey, error) {
	passkeys, err := s.passkeys(ctx)
	if err != nil {
		return nil, err
	}
	sent, err := json.Marshal(answer.Credential)
	if err != nil {
		return nil, err
	}
	passkey, err := passkeys.Register(holder, answer.State, sent)
	if err != nil {
		return nil, err
	}
	credential, err := json.Marshal(passkey)
	return &statepb.Passkey{Id: passkey.ID, Credential: credential, CreatedAt: time.Now().UnixNano()}, err
}

func (s *Service) deletePasskey(ctx context.Context, in *deletePasskeyInput) (*struct{}, error) {
	caller := endpoint.CallerOf(ctx)
	passkeys := caller.User().GetPasskeys()
	i := slices.IndexFunc(passkeys, func(passkey *statepb.Passkey) bool { return passkeyID(passkey) == in.ID })
	if i < 0 {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no passkey "+in.ID)
	}
	if signedInUser(caller) == nil {
		return nil, errTokenWithPasskey
	}
	return nil, s.changePasskeys(ctx, caller.ID(), func(user *statepb.User) error {
		return account.RemovePasskey(user, passkeys[i].GetId())
	})
}

func (s *Service) beginPasskeySession(ctx context.Context, _ *struct{}) (*beginPasskeyOutput, error) {
	passkeys, err := s.passkeys(ctx)
	if err != nil {
		return nil, err
	}
	out := &beginPasskeyOutput{}
	out.Body.Options, out.Body.State, err = passkeys.BeginSignIn(endpoint.CallerOf(ctx).PageOrigin())
	return out, err
}

func (s *Service) createPasskeySession(ctx context.Context, in *passkeySessionInput) (*sessionOutput, error) {
	if err := s.checkOwnSignIn(ctx); err != nil {
		return nil, err
	}
	passkeys, err := s.passkeys(ctx)
	if err != nil {
		return nil, err
	}
	sent, err := json.Marshal(in.Body.Credential)
	if err != nil {
		return nil, err
	}
	var user *state.User
	use, err := passkeys.SignIn(in.Body.State, sent, func(id string) (_ *signin.Account, err error) {
		user, err = endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*state.User, error) {
			return state.GetUser(r, id)
		})
		if err != nil || user == nil || user.GetLeftAt() != 0 {
			return nil, err
		}
		return withPasskeys(user.User)
	})
	if err != nil {
		return nil, err
	}
	ctx = asUser(ctx, user.User)
	record := func(latest *statepb.User) error { return account.RecordUse(latest, use) }
	if err := s.changePasskeys(ctx, user.GetId(), record); err != nil {
		return nil, err
	}
	return s.startSession(ctx)
}
