package people

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"net/netip"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/lib/qr"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

const (
	// sessionLife is how long a browser stays signed in.
	sessionLife = 30 * 24 * time.Hour
	// confirmLife is how long a session waits until it is confirmed.
	confirmLife = 2 * time.Minute
	// codeLife is how long a sign-in code is valid, unless the request says otherwise.
	codeLife = 10 * time.Minute
	// signInTimeout is how long opening a session with a code may take.
	signInTimeout = 10 * time.Second
	// Current is the id that stands for the session of the request itself.
	Current = "current"
)

// sessionBody is a session as the API returns it.
type sessionBody struct {
	ID         string     `json:"id" doc:"Id of the session; empty: the request was sent with an API token."`
	Token      string     `json:"token" doc:"Id of the token that the session was opened with; when the token ends, so does the session. In the response to a program that signs in with a password: the session's own token, which is not shown again; empty for browsers, which get a cookie."`
	User       string     `json:"user,omitempty" doc:"Id of the user who signed in; absent: a service."`
	Name       string     `json:"name" doc:"Name of the user, or of the token."`
	Agent      string     `json:"agent" doc:"User-Agent of the browser."`
	Address    string     `json:"address,omitempty" doc:"IP address that it was opened from."`
	Place      string     `json:"place,omitempty" doc:"Country or region of the address, such as DE or CN-GD; absent: unknown, for example because suodi serve runs without --country-db."`
	Current    bool       `json:"current" doc:"Whether the request was sent with this session."`
	Waits      bool       `json:"waits,omitempty" doc:"Whether the session must be confirmed with POST /v1/sessions/{id}/confirm before it can do anything."`
	CreatedAt  *time.Time `json:"created_at,omitempty"`
	ExpiresAt  *time.Time `json:"expires_at,omitempty"`
	LastUsedAt *time.Time `json:"last_used_at,omitempty" doc:"Accurate to about a minute; absent: not used yet."`
	TokenRights
}

// showSession returns a session of a holder as a caller sees it. The token is nil if they have sent an API token.
func (s *Service) showSession(token *statepb.Token, holder *state.Holder, caller endpoint.Caller) sessionBody {
	session := token.GetSession()
	body := sessionBody{
		ID:          token.GetId(),
		Token:       holder.Token.GetId(),
		Name:        holder.Token.GetName(),
		Agent:       session.GetAgent(),
		Address:     session.GetAddress(),
		Waits:       session.GetWaits(),
		Current:     token != nil && isCurrent(token, caller),
		CreatedAt:   endpoint.OptionalTime(token.GetCreatedAt()),
		ExpiresAt:   endpoint.OptionalTime(token.GetExpiresAt()),
		LastUsedAt:  endpoint.OptionalTime(token.GetLastUsedAt()),
		TokenRights: rightsOf(holder.Token, holder.Grant),
	}
	if from, err := netip.ParseAddr(body.Address); err == nil {
		body.Place = s.Country.Lookup(from.As16()).Code()
	}
	if holder.User != nil {
		body.User = holder.User.GetId()
		if holder.Token == nil {
			body.Name = holder.User.GetName()
		}
	}
	return body
}

// isCurrent reports whether a caller has sent their request with a session.
func isCurrent(session *statepb.Token, caller endpoint.Caller) bool {
	return bytes.Equal(session.GetHash(), caller.TokenHash())
}

type createSessionInput struct {
	Body *struct {
		User     string `json:"user" minLength:"1" maxLength:"800" doc:"Name or e-mail address."`
		Password string `json:"password" maxLength:"1024"`
	}
}

type sessionOutput struct {
	Status    int
	SetCookie http.Cookie `header:"Set-Cookie"`
	Body      sessionBody
}

type getSessionOutput struct {
	Body sessionBody
}

type sessionCodeInput struct {
	Body struct {
		ExpiresIn int  `json:"expires_in,omitempty" minimum:"1" maximum:"604800" doc:"Seconds until it expires; default: 600."`
		Confirm   bool `json:"confirm,omitempty" doc:"The browser is signed in only after you have confirmed it with POST /v1/sessions/{id}/confirm."`
	}
}

type sessionCodeOutput struct {
	Status int
	Body   struct {
		Code      string    `json:"code" doc:"Send it to POST /v1/sessions as a bearer token. It can be used only once, and is not shown again."`
		Path      string    `json:"path" doc:"Path on this server that signs in a browser when it is opened."`
		Picture   string    `json:"picture,omitempty" doc:"With \"confirm\": the whole address as a QR code, in SVG."`
		ExpiresAt time.Time `json:"expires_at"`
	}
}

func (s *Service) registerSessions(to *endpoint.Operations) {
	create := endpoint.Operation(
		"create-session", "POST /v1/sessions", "sessions",
		"Sign in with a name and a password, with the request's token or with a sign-in code",
	)
	create.Description = "The session is stored in a cookie that scripts cannot read. Requests with the cookie and without an Authorization header have the rights of the user or token."
	create.DefaultStatus = http.StatusCreated
	endpoint.Register(to, create, s.createSession)
	endpoint.Register(to, endpoint.Operation(
		"list-sign-in-ways", "GET /v1/sessions/ways", "sessions",
		"List the ways to sign in",
	), s.signInWays)
	code := endpoint.Operation(
		"create-session-code", "POST /v1/sessions/codes", "sessions",
		"Create a code that signs in one browser, once",
	)
	code.DefaultStatus = http.StatusCreated
	endpoint.Register(to, code, s.createSessionCode)
	confirm := endpoint.Operation(
		"confirm-session", "POST /v1/sessions/{id}/confirm", "sessions",
		"Confirm a browser that is signing in with your code",
	)
	confirm.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, confirm, s.confirmSession)
	endpoint.Register(to, endpoint.Operation(
		"get-session", "GET /v1/sessions/current", "sessions",
		"Show the token or session of the request, and its rights",
	), s.getSession)
	endpoint.Register(to, endpoint.Operation(
		"list-sessions", "GET /v1/sessions", "sessions",
		"List the sessions of the user or token, or all with the admin scope",
	), s.listSessions)
	end := endpoint.Operation(
		"end-session", "DELETE /v1/sessions/{id}", "sessions",
		"End a session; current means the session of the request",
	)
	end.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, end, s.endSession)
	all := endpoint.Operation(
		"end-sessions", "DELETE /v1/sessions", "sessions",
		"End all other sessions of the user or token",
	)
	all.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, all, s.endOtherSessions)
}

// signedInUser returns the caller if they are a user who has signed in, and nil for services and tokens.
func signedInUser(caller endpoint.Caller) *statepb.User {
	if caller.User() == nil || caller.Holder().Token != nil {
		return nil
	}
	return caller.User()
}

// asUser returns a context for requests on behalf of a user.
func asUser(ctx context.Context, user *statepb.User) context.Context {
	return endpoint.WithCaller(ctx, endpoint.CallerOf(ctx).AsUser(user))
}

func openerOf(ctx context.Context) account.Opener {
	caller := endpoint.CallerOf(ctx)
	return account.Opener{
		Holder: caller.Holder(), Until: caller.SessionsEnd(), Address: caller.Address(), Agent: caller.Agent(),
	}
}

// proposeOwn changes sessions and users with the control plane's rights, and records that for the caller: everybody may
// open and end their own sessions even if they may not change tokens. The error is that of the last operation.
func (s *Service) proposeOwn(ctx context.Context, operations ...*statepb.Operation) error {
	caller := endpoint.CallerOf(ctx)
	command := &statepb.Command{Actor: caller.ID(), Operations: operations, Origin: caller.AuditOrigin()}
	result, err := s.Backend.Propose(endpoint.WithoutCaller(ctx), command)
	if err != nil {
		return err
	}
	return state.Refused(result.GetOutcomes()[len(operations)-1])
}

func putSessionOperation(token *statepb.Token) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_PutSession{PutSession: &statepb.PutSession{Session: token}}}
}

// storeSession stores a session or a sign-in code for the caller, and returns its token with the token's text.
func (s *Service) storeSession(
	ctx context.Context, session *statepb.Session, life time.Duration,
) (*statepb.Token, string, error) {
	areTokens, err := endpoint.Local(ctx, s.Core, account.SessionsAreTokens)
	if err != nil {
		return nil, "", err
	}
	token, text := openerOf(ctx).NewSession(session, life, time.Now())
	token.CreatedAt = time.Now().UnixNano() // This is approximately what the state stores.
	operation := putSessionOperation(token)
	// Nodes of the older version know neither a session's address, nor that it waits.
	if areTokens && !session.GetWaits() {
		session.Address = ""
		operation = putTokenOperation(token)
	}
	return token, text, s.proposeOwn(ctx, operation)
}

func (s *Service) createSession(ctx context.Context, in *createSessionInput) (*sessionOutput, error) {
	caller := endpoint.CallerOf(ctx)
	switch {
	case in.Body != nil:
		return s.signInWithPassword(ctx, in.Body.User, in.Body.Password)
	case caller.Holder() == nil:
		return nil, endpoint.Problem(http.StatusUnauthorized,
			"the request has no token, and no name and password in its body")
	case caller.Session().GetSession().GetCode():
		return s.signInWithCode(ctx)
	}
	// A session that waits does not get here.
	return s.startSession(ctx)
}

func (s *Service) signInWithPassword(ctx context.Context, name, password string) (*sessionOutput, error) {
	if err := s.checkOwnSignIn(ctx); err != nil {
		return nil, err
	}
	user, err := s.checkPassword(ctx, name, password)
	if err != nil {
		return nil, err
	}
	return s.startSession(asUser(ctx, user))
}

// signInWithCode deletes the code first, so that it cannot be used again. The rest is done for the token or user that
// created it, and is not cancelled with the code.
func (s *Service) signInWithCode(ctx context.Context) (*sessionOutput, error) {
	caller := endpoint.CallerOf(ctx)
	code := caller.Session()
	if err := s.endSessions(ctx, code); err != nil {
		return nil, endpoint.ErrRevoked
	}
	ctx = endpoint.WithCaller(context.WithoutCancel(ctx), caller.WithoutCode())
	ctx, cancel := context.WithTimeout(ctx, signInTimeout)
	defer cancel()
	if code.GetSession().GetWaits() {
		return s.openSession(ctx, &statepb.Session{Waits: true}, confirmLife)
	}
	return s.startSession(ctx)
}

// startSession signs in the caller.
func (s *Service) startSession(ctx context.Context) (*sessionOutput, error) {
	return s.openSession(ctx, &statepb.Session{}, sessionLife)
}

// openSession stores a session, and answers with it.
func (s *Service) openSession(
	ctx context.Context, session *statepb.Session, life time.Duration,
) (*sessionOutput, error) {
	token, text, err := s.storeSession(ctx, session, life)
	if err != nil {
		return nil, err
	}
	caller := endpoint.CallerOf(ctx)
	body := s.showSession(token, caller.Holder(), caller)
	body.Current = true
	if signedInUser(caller) != nil && !caller.InBrowser() {
		body.Token = text
	}
	// The cookie of one that waits lasts as long as others, because nothing renews it after the confirmation.
	cookie := caller.Cookie().With(text, sessionLife)
	return &sessionOutput{Status: http.StatusCreated, SetCookie: cookie, Body: body}, nil
}

func (s *Service) createSessionCode(ctx context.Context, in *sessionCodeInput) (*sessionCodeOutput, error) {
	life := cmp.Or(time.Duration(in.Body.ExpiresIn)*time.Second, codeLife)
	_, text, err := s.storeSession(ctx, &statepb.Session{Code: true, Waits: in.Body.Confirm}, life)
	if err != nil {
		return nil, err
	}
	out := &sessionCodeOutput{Status: http.StatusCreated}
	out.Body.Code = text
	// Browsers do not send fragments, so the code appears in no server's log.
	out.Body.Path = "/#code=" + text
	out.Body.ExpiresAt = endpoint.Time(openerOf(ctx).SessionEnd(life, time.Now()))
	if in.Body.Confirm {
		out.Body.Picture, err = drawSVG(endpoint.CallerOf(ctx).Origin() + out.Body.Path)
	}
	return out, err
}

// drawSVG returns a text as a QR code.
func drawSVG(text string) (string, error) {
	code, err := qr.Encode(text, qr.Options{})
	if err != nil {
		return "", err
	}
	var picture bytes.Buffer
	err = code.Draw(&picture, qr.SVG)
	return picture.String(), err
}

func (s *Service) getSession(ctx context.Context, _ *struct{}) (*getSessionOutput, error) {
	caller := endpoint.CallerOf(ctx)
	return &getSessionOutput{Body: s.showSession(caller.Session(), caller.Holder(), caller)}, nil
}
