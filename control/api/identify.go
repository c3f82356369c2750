package api

import (
	"context"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people"
	"suodi/control/lib/repeat"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// refusal is the response to a request that is not authenticated.
type refusal struct {
	status int
	detail string
	why    string        // for the audit log
	wait   time.Duration // before another try; 0: none
}

func (f *refusal) answer(w http.ResponseWriter, r *http.Request) {
	if f.status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", `Bearer realm="suodi"`)
	}
	if f.wait > 0 {
		w.Header().Set("Retry-After", endpoint.Seconds(f.wait))
	}
	writeProblem(w, r, f.status, f.detail)
}

func unauthorized(why, detail string) *refusal {
	return &refusal{status: http.StatusUnauthorized, why: why, detail: detail}
}

func endedSession() *refusal {
	return unauthorized("ended session", "the session has ended; sign in again")
}

func throttled(wait time.Duration) *refusal {
	seconds := endpoint.Seconds(wait)
	return &refusal{
		status: http.StatusTooManyRequests,
		wait:   wait,
		why:    "throttled",
		detail: "too many failed authentication attempts from this address; wait " + seconds + " s and check the token",
	}
}

// unreadable returns the refusal for a request whose sender could not be looked up.
func unreadable(err error) *refusal {
	model := endpoint.FromError(err)
	return &refusal{status: model.GetStatus(), detail: model.Error(), why: "state not readable"}
}

// checkSameSite refuses a request that a page of another site has made a browser send.
func (s *service) checkSameSite(r *http.Request) *refusal {
	isFromConsole := s.origin != "" && r.Header.Get("Origin") == s.origin // A proxy may have changed the host.
	if isFromConsole || http.NewCrossOriginProtection().Check(r) == nil {
		return nil
	}
	return &refusal{
		status: http.StatusForbidden,
		why:    "from another site",
		detail: "a page on another site sent this request; only the console's own pages may act for the signed-in user",
	}
}

// credential is what a request proves its sender with.
type credential struct {
	text     string
	inCookie bool
}

// credentialOf returns what a request has in its Authorization header or, without one, in a cookie.
func (s *service) credentialOf(r *http.Request, cookie endpoint.Cookie) (credential, *refusal) {
	header := r.Header.Get("Authorization")
	if header == "" {
		return s.cookieCredential(r, cookie)
	}
	if len(r.Header.Values("Authorization")) > 1 {
		return credential{}, unauthorized("malformed header",
			"the request has several Authorization headers; send one that reads \"Bearer TOKEN\"")
	}
	scheme, token, _ := strings.Cut(header, " ")
	token = strings.TrimSpace(token)
	if !strings.EqualFold(scheme, "Bearer") || token == "" {
		return credential{}, unauthorized("malformed header", "the Authorization header must read \"Bearer TOKEN\"")
	}
	return credential{text: token}, nil
}

func (s *service) cookieCredential(r *http.Request, cookie endpoint.Cookie) (credential, *refusal) {
	sent, err := r.Cookie(cookie.Name)
	if err != nil {
		return credential{}, unauthorized("no token",
			"the request has no token; send it as \"Authorization: Bearer TOKEN\"")
	}
	if refused := s.checkSameSite(r); refused != nil {
		return credential{}, refused
	}
	if !auth.IsGenerated(sent.Value) {
		return credential{}, unauthorized("malformed cookie", "the session cookie is invalid; sign in again")
	}
	return credential{text: sent.Value, inCookie: true}, nil
}

// identify returns the caller with the rights of the request's token, session or staff link. With a refusal, the caller
// has no rights, and only serves to note who was refused.
func (s *service) identify(r *http.Request, caller endpoint.Caller) (endpoint.Caller, *refusal) {
	sent, refused := s.credentialOf(r, caller.Cookie())
	switch {
	case refused != nil:
		return caller, refused
	case auth.IsSlotPass(sent.text):
		return s.identifyStaff(r.Context(), caller, sent.text)
	}
	return s.identifyToken(r, caller, sent)
}

// identifyToken is identify for an API token or a session.
func (s *service) identifyToken(r *http.Request, caller endpoint.Caller, sent credential) (endpoint.Caller, *refusal) {
	hash := auth.Hash(sent.text)
	// A token that somebody chose could be guessed, so an address with failed attempts has to wait for its turn.
	isChosen := !auth.IsGenerated(sent.text)
	if isChosen {
		wait, hasTurn := s.Throttle.Turn(caller.Address(), hash, time.Now())
		if !hasTurn || !repeat.Sleep(r.Context(), wait) {
			return caller, throttled(wait)
		}
	}
	now := time.Now()
	guess := guess{credential: sent, address: caller.Address(), at: now}
	guess.wait = s.Throttle.Wait(caller.Address(), hash, now)
	if err := auth.Check(sent.text); err != nil {
		return caller, s.refuseGuess(guess, unauthorized("mistyped token", err.Error()))
	}
	token, holder, err := s.lookUpToken(r.Context(), hash, now)
	switch {
	case err != nil:
		return caller, unreadable(err)
	case token == nil:
		return caller, s.refuseGuess(guess, unauthorized("unknown token", "the token is unknown or revoked"))
	case state.Expired(token, now.UnixNano()):
		return caller.Named(token.GetId()), expired(token)
	}
	if isChosen {
		s.Throttle.Pass(caller.Address(), hash, now)
	}
	if holder == nil {
		return caller, unauthorized("ended session",
			"the session has ended because its token or user is no longer valid; sign in again")
	}
	awaitsConfirmation := token.GetSession().GetWaits() && !token.GetSession().GetCode()
	if awaitsConfirmation && r.URL.Path != "/v1/sessions/"+people.Current {
		return caller, unauthorized("waiting session",
			"you are not signed in yet; confirm the sign-in where you created the code")
	}
	return caller.WithToken(token, holder), nil
}

// guess is a credential that has not been checked yet.
type guess struct {
	credential
	address netip.Addr
	at      time.Time
	// wait is how long the address would have had to wait because of its earlier failures.
	wait time.Duration
}

// refuseGuess counts a wrong credential against its address, and returns the answer to it.
func (s *service) refuseGuess(wrong guess, refused *refusal) *refusal {
	if wrong.inCookie {
		// A browser whose session has ended keeps sending requests for a while. That is not guessing, and must not
		// keep its address from signing in again.
		return endedSession()
	}
	s.Throttle.Fail(wrong.address, auth.Hash(wrong.text), wrong.at)
	if wrong.wait > 0 {
		return throttled(wrong.wait)
	}
	return refused
}

func expired(token *statepb.Token) *refusal {
	if session := token.GetSession(); session != nil && !session.GetCode() {
		return endedSession()
	}
	end := endpoint.Time(token.GetExpiresAt()).Format(time.RFC3339)
	return unauthorized("expired token", "the token expired at "+end+"; ask for a new one")
}

// lookUpToken returns the token with a hash, nil for none, and its holder. It reads this node's own state first, and
// the latest one only when that lacks the token, which may be new.
func (s *service) lookUpToken(ctx context.Context, hash []byte, now time.Time) (*statepb.Token, *state.Holder, error) {
	var token *statepb.Token
	var holder *state.Holder
	find := func(r raftstore.Reader) (err error) {
		token, err = state.GetToken(r, hash)
		if err != nil || token == nil {
			return err
		}
		holder, err = state.HolderOf(r, token, now.UnixNano())
		return err
	}
	err := s.Backend.ReadLocal(ctx, find)
	if err == nil && holder == nil {
		err = s.Backend.ReadLatest(ctx, find)
	}
	return token, holder, err
}

// identifyStaff is identify for a signed link that lets staff replace one group's code.
func (s *service) identifyStaff(ctx context.Context, caller endpoint.Caller, text string) (endpoint.Caller, *refusal) {
	secret, err := endpoint.Local(ctx, s.Core, state.LiveSecret)
	if err == nil && secret == nil {
		secret, err = endpoint.Latest(ctx, s.Core, state.LiveSecret)
	}
	if err != nil {
		return caller, unreadable(err)
	}
	pass, err := auth.ParseSlotPass(secret, text, time.Now())
	if err != nil {
		return caller, unauthorized("ended link", err.Error())
	}
	holds, err := s.groups.StaffMandateHolds(ctx, pass)
	if err != nil {
		return caller, unreadable(err)
	}
	if !holds {
		return caller, unauthorized("ended link", auth.ErrSlotPass.Error())
	}
	return caller.WithStaffLink(pass), nil
}
