package people

import (
	"bytes"
	"context"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/lib/qr"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// sessionLife is how long a browser stays signed in.
	sessionLife = 30 * 24 * time.Hour
	// confirmLife is how long a session waits until it is confirmed.
	confirmLife = 2 * time.Minute
	// clockSkew is by how much nodes' clocks may differ: what ends soon must not have ended already on another node.
	clockSkew = 2 * time.Minute
	// signInTimeout is how long opening a session with a code may take.
	signInTimeout = 10 * time.Second
	// maxAgent is how much of a browser's User-Agent is stored, in bytes.
	maxAgent = 256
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

func (s *Service) showSession(session *statepb.Token, by *state.Holder, ask endpoint.Caller) sessionBody {
	body := sessionBody{
		ID: session.GetId(), Token: by.Token.GetId(), Name: by.Token.GetName(), Agent: session.GetSession().GetAgent(), Address: session.GetSession().GetAddress(),
		Waits: session.GetSession().GetWaits(), Current: session != nil && bytes.Equal(session.GetHash(), ask.TokenHash()), CreatedAt: endpoint.OptionalTime(session.GetCreatedAt()),
		ExpiresAt: endpoint.OptionalTime(session.GetExpiresAt()), LastUsedAt: endpoint.OptionalTime(session.GetLastUsedAt()), TokenRights: rightsOf(by.Token, by.Grant),
	}
	if from, err := netip.ParseAddr(body.Address); err == nil {
		body.Place = s.Country.Lookup(from.As16()).Code()
	}
	if by.User != nil {
		body.User = by.User.GetId()
		if by.Token == nil {
			body.Name = by.User.GetName()
		}
	}
	return body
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

// sessionEnd returns when a session that begins now ends: at the latest with the token that opens it, or when
// the person must sign in at their provider again.
func sessionEnd(c endpoint.Caller, life time.Duration) int64 {
	ends := time.Now().Add(life).UnixNano()
	for _, last := range []int64{c.Holder().Token.GetExpiresAt(), c.SessionsEnd()} {
		if last != 0 {
			ends = min(ends, last)
		}
	}
	return ends
}

// sessionToken returns a new token for a session, or for a sign-in code.
func sessionToken(c endpoint.Caller, life time.Duration, s *statepb.Session) (made *statepb.Token, text string) {
	text = auth.NewToken()
	s.Address, s.Until = c.Address().String(), c.SessionsEnd()
	if s.GetCode() || s.GetWaits() {
		life += clockSkew
	}
	made = &statepb.Token{Hash: auth.Hash(text), ExpiresAt: sessionEnd(c, life), Session: s}
	if by := c.Holder().Token; by != nil {
		made.Name, made.Scopes, made.Domains = by.GetName(), by.GetScopes(), by.GetDomains()
		made.Session.By = &statepb.Session_Token{Token: by.GetHash()}
	} else {
		made.Session.By = &statepb.Session_User{User: c.User().GetId()}
	}
	if !s.GetCode() {
		made.Session.Agent = strings.ToValidUTF8(c.Agent()[:min(len(c.Agent()), maxAgent)], "")
	}
	made.Id = auth.ID(made.GetHash())
	return made, text
}

// open stores a session or a sign-in code for the caller.
func (s *Service) open(ctx context.Context, life time.Duration, kind *statepb.Session) (made *statepb.Token, text string, err error) {
	made, text = sessionToken(endpoint.CallerOf(ctx), life, kind)
	op := &statepb.Operation{Operation: &statepb.Operation_PutSession{PutSession: &statepb.PutSession{Session: made}}}
	old, err := s.sessionsAreTokens(ctx)
	if err != nil {
		return nil, "", err
	}
	if old && !kind.GetWaits() { // they would not wait there
		made.Session.Address = "" // nodes of the older version do not know it
		op = &statepb.Operation{Operation: &statepb.Operation_PutToken{PutToken: &statepb.PutToken{Token: made}}}
	}
	made.CreatedAt = time.Now().UnixNano() // approximately what the state stores
	return made, text, s.proposeSessions(ctx, op)
}

// sessionsAreTokens reports whether sessions are still stored among the tokens, for nodes of an older
// version.
func (s *Service) sessionsAreTokens(ctx context.Context) (are bool, err error) {
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		version, err := state.ClusterVersion(r)
		are = version < state.PeopleVersion
		return err
	})
	return are, err
}

// end ends sessions.
func (s *Service) end(ctx context.Context, sessions ...*statepb.Token) error {
	old, err := s.sessionsAreTokens(ctx)
	if err != nil || len(sessions) == 0 {
		return err
	}
	var ops []*statepb.Operation
	all := &statepb.EndSessions{}
	for _, t := range sessions {
		all.Hashes = append(all.Hashes, t.GetHash())
		ops = append(ops, &statepb.Operation{Operation: &statepb.Operation_DeleteToken{DeleteToken: &statepb.DeleteToken{Id: t.GetId()}}})
	}
	if !old {
		ops = []*statepb.Operation{{Operation: &statepb.Operation_EndSessions{EndSessions: all}}}
	}
	return s.proposeSessions(ctx, ops...)
}

// proposeSessions changes sessions and users on behalf of the control plane: everybody may open and end
// their own sessions even if they may not change tokens. The error is that of the last operation.
func (s *Service) proposeSessions(ctx context.Context, ops ...*statepb.Operation) error {
	c := endpoint.CallerOf(ctx)
	command := &statepb.Command{Actor: c.ID(), Operations: ops, Origin: &statepb.Origin{
		Token: c.TokenName(), Address: c.Address().String(), Request: c.RequestID(), Operation: c.Operation(),
	}}
	result, err := s.Backend.Propose(endpoint.WithoutCaller(ctx), command)
	if err != nil {
		return err
	}
	return state.Refused(result.GetOutcomes()[len(ops)-1])
}

// as returns a context for requests on behalf of a user.
func as(ctx context.Context, u *statepb.User) context.Context {
	return endpoint.WithCaller(ctx, endpoint.CallerOf(ctx).AsUser(u))
}

type createSessionInput struct {
	Body *struct {
		User     string `json:"user" minLength:"1" maxLength:"800" doc:"Name or e-mail address."`
		Password string `json:"password" maxLength:"1024"`
	}
}

func (s *Service) createSession(ctx context.Context, in *createSessionInput) (*sessionOutput, error) {
	c := endpoint.CallerOf(ctx)
	if in.Body != nil {
		if err := s.onlyProvided(ctx); err != nil {
			return nil, err
		}
		u, err := s.checkPassword(ctx, in.Body.User, in.Body.Password)
		if err != nil {
			return nil, err
		}
		return s.startSession(as(ctx, u), false)
	}
	if c.Holder() == nil {
		return nil, endpoint.Problem(http.StatusUnauthorized, "the request has no token, and no name and password in its body")
	}
	waits := c.Session().GetSession().GetWaits()
	if c.Session().GetSession().GetCode() {
		// Delete the code first, so that it cannot be used again. The rest is done for the token or
		// user that created it, and is not cancelled with the code.
		if s.end(ctx, c.Session()) != nil {
			return nil, endpoint.ErrRevoked
		}
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(endpoint.WithCaller(context.WithoutCancel(ctx), c.WithoutCode()), signInTimeout)
		defer cancel()
	}
	return s.startSession(ctx, waits)
}

// startSession signs in the caller, at once or when they have confirmed it elsewhere.
func (s *Service) startSession(ctx context.Context, waits bool) (*sessionOutput, error) {
	life := sessionLife
	if waits {
		life = confirmLife
	}
	made, text, err := s.open(ctx, life, &statepb.Session{Waits: waits})
	if err != nil {
		return nil, err
	}
	c := endpoint.CallerOf(ctx)
	// The cookie of one that waits lasts as long as others, because nothing renews it after the confirmation.
	out := &sessionOutput{Status: http.StatusCreated, SetCookie: c.Cookie().With(text, sessionLife), Body: s.showSession(made, c.Holder(), c)}
	out.Body.Current = true
	if c.User() != nil && c.Holder().Token == nil && !c.InBrowser() {
		out.Body.Token = text
	}
	return out, nil
}

func (s *Service) createSessionCode(ctx context.Context, in *sessionCodeInput) (*sessionCodeOutput, error) {
	life := 10 * time.Minute
	if in.Body.ExpiresIn != 0 {
		life = time.Duration(in.Body.ExpiresIn) * time.Second
	}
	_, text, err := s.open(ctx, life, &statepb.Session{Code: true, Waits: in.Body.Confirm})
	if err != nil {
		return nil, err
	}
	out := &sessionCodeOutput{Status: http.StatusCreated}
	// Browsers do not send fragments, so that the code appears in no server's log.
	out.Body.Code, out.Body.Path, out.Body.ExpiresAt = text, "/#code="+text, time.Unix(0, sessionEnd(endpoint.CallerOf(ctx), life)).UTC()
	if in.Body.Confirm {
		code, err := qr.Encode(endpoint.CallerOf(ctx).Origin()+out.Body.Path, qr.Options{})
		var picture bytes.Buffer
		if err == nil {
			err = code.Draw(&picture, qr.SVG)
		}
		out.Body.Picture = picture.String()
		return out, err
	}
	return out, nil
}

// confirmSession lets a session begin that waits for it. Only its own user or token can do that.
func (s *Service) confirmSession(ctx context.Context, in *struct {
	ID string `path:"id" maxLength:"64" doc:"The session's id."`
},
) (*struct{}, error) {
	c := endpoint.CallerOf(ctx)
	seen, err := s.visibleSessions(ctx)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(seen, func(t openSession) bool {
		return t.GetId() == in.ID && t.GetSession().GetWaits() && !t.GetSession().GetCode() && state.SessionOwner(t.Token) == c.SessionOwner()
	})
	if i < 0 {
		return nil, endpoint.Problem(http.StatusNotFound, "no session "+in.ID+" is waiting for you to confirm it; create a new code, and confirm within two minutes")
	}
	made := seen[i].Token
	made.Session.Waits, made.ExpiresAt = false, sessionEnd(c, sessionLife)
	return nil, s.proposeSessions(ctx, &statepb.Operation{Operation: &statepb.Operation_PutSession{PutSession: &statepb.PutSession{Session: made}}})
}

func (s *Service) getSession(ctx context.Context, _ *struct{}) (*getSessionOutput, error) {
	c := endpoint.CallerOf(ctx)
	return &getSessionOutput{Body: s.showSession(c.Session(), c.Holder(), c)}, nil
}
