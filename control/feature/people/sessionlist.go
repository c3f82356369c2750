package people

import (
	"context"
	"net/http"
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

type endSessionOutput struct {
	SetCookie []http.Cookie `header:"Set-Cookie"`
}

type listSessionsOutput struct {
	Body struct {
		Sessions []sessionBody `json:"sessions" doc:"Oldest first."`
	}
}

type confirmSessionInput struct {
	ID string `path:"id" maxLength:"64" doc:"The session's id."`
}

type endSessionInput struct {
	ID string `path:"id" maxLength:"64" doc:"The session's id, or current."`
}

// maxListed is how many sessions are listed.
const maxListed = 1000

// visibleSessions returns the sessions that the caller may see and end: their own, or all with the scope admin.
func (s *Service) visibleSessions(ctx context.Context) ([]account.Session, error) {
	if endpoint.CallerOf(ctx).Grant().Has(auth.Admin) {
		return s.sessionsOf(ctx, account.Everybody)
	}
	return s.ownSessions(ctx)
}

func (s *Service) ownSessions(ctx context.Context) ([]account.Session, error) {
	return s.sessionsOf(ctx, endpoint.CallerOf(ctx).SessionOwner())
}

func (s *Service) sessionsOf(ctx context.Context, owner string) ([]account.Session, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) ([]account.Session, error) {
		return account.Sessions(r, owner, time.Now())
	})
}

func (s *Service) listSessions(ctx context.Context, _ *struct{}) (*listSessionsOutput, error) {
	sessions, err := s.visibleSessions(ctx)
	if err != nil {
		return nil, err
	}
	sessions = slices.DeleteFunc(sessions, func(session account.Session) bool { return session.GetSession().GetCode() })
	caller := endpoint.CallerOf(ctx)
	out := &listSessionsOutput{}
	out.Body.Sessions = []sessionBody{}
	for _, session := range sessions[max(0, len(sessions)-maxListed):] {
		out.Body.Sessions = append(out.Body.Sessions, s.showSession(session.Token, session.Holder, caller))
	}
	return out, nil
}

// confirmSession lets a session begin that waits for it. Only its own user or token can do that.
func (s *Service) confirmSession(ctx context.Context, in *confirmSessionInput) (*struct{}, error) {
	sessions, err := s.ownSessions(ctx)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(sessions, func(session account.Session) bool {
		return session.GetId() == in.ID && session.GetSession().GetWaits() && !session.GetSession().GetCode()
	})
	if i < 0 {
		return nil, endpoint.Problem(http.StatusNotFound,
			"no session "+in.ID+" is waiting for you to confirm it; create a new code, and confirm within two minutes")
	}
	token := sessions[i].Token
	token.Session.Waits = false
	token.ExpiresAt = openerOf(ctx).SessionEnd(sessionLife, time.Now())
	return nil, s.proposeOwn(ctx, putSessionOperation(token))
}

func (s *Service) endSession(ctx context.Context, in *endSessionInput) (*endSessionOutput, error) {
	caller := endpoint.CallerOf(ctx)
	sessions, err := s.visibleSessions(ctx)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(sessions, func(session account.Session) bool {
		return session.GetId() == in.ID || in.ID == Current && isCurrent(session.Token, caller)
	})
	if i < 0 {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no session "+in.ID+"; GET /v1/sessions lists them")
	}
	if err := s.endSessions(ctx, sessions[i].Token); err != nil {
		return nil, err
	}
	out := &endSessionOutput{}
	if isCurrent(sessions[i].Token, caller) {
		out.SetCookie = []http.Cookie{caller.Cookie().With("", -time.Second)}
	}
	return out, nil
}

// endOtherSessions ends all sessions and sign-in codes of the caller but the one of the request.
func (s *Service) endOtherSessions(ctx context.Context, _ *struct{}) (*struct{}, error) {
	sessions, err := s.ownSessions(ctx)
	if err != nil {
		return nil, err
	}
	var others []*statepb.Token
	for _, session := range sessions {
		if !isCurrent(session.Token, endpoint.CallerOf(ctx)) {
			others = append(others, session.Token)
		}
	}
	return nil, s.endSessions(ctx, others...)
}

func (s *Service) endSessions(ctx context.Context, sessions ...*statepb.Token) error {
	areTokens, err := endpoint.Local(ctx, s.Core, account.SessionsAreTokens)
	if err != nil || len(sessions) == 0 {
		return err
	}
	if areTokens {
		var deletions []*statepb.Operation
		for _, session := range sessions {
			deletions = append(deletions, deleteTokenOperation(session.GetId()))
		}
		return s.proposeOwn(ctx, deletions...)
	}
	end := &statepb.EndSessions{}
	for _, session := range sessions {
		end.Hashes = append(end.Hashes, session.GetHash())
	}
	return s.proposeOwn(ctx, &statepb.Operation{Operation: &statepb.Operation_EndSessions{EndSessions: end}})
}
