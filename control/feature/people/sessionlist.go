package people

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/state"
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

// openSession is a session that has not ended, and on whose behalf it acts.
type openSession struct {
	*statepb.Token
	by *state.Holder
}

// maxListed is how many sessions are listed.
const maxListed = 1000

// visibleSessions returns the sessions that the caller may see and end, oldest first: their own, or all
// with the scope admin.
func (s *Service) visibleSessions(ctx context.Context) (seen []openSession, err error) {
	c, now := endpoint.CallerOf(ctx), time.Now().UnixNano()
	all := c.Grant().Has(auth.Admin)
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		add := func(t *statepb.Token) error {
			if state.Expired(t, now) || t.GetSession() == nil || !all && state.SessionOwner(t) != c.SessionOwner() {
				return nil
			}
			by, err := state.HolderOf(r, t, now)
			if by != nil {
				seen = append(seen, openSession{t, by})
			}
			return err
		}
		version, err := state.ClusterVersion(r)
		if err != nil {
			return err
		}
		var own []*statepb.Token
		switch {
		case version < state.PeopleVersion:
			own, err = state.Tokens(r)
		case all:
			return state.EachSession(r, add)
		default:
			own, err = state.SessionsOf(r, c.SessionOwner())
		}
		for _, t := range own {
			err = errors.Join(err, add(t))
		}
		return err
	})
	slices.SortStableFunc(seen, func(a, b openSession) int { return cmp.Compare(a.GetCreatedAt(), b.GetCreatedAt()) })
	return seen, err
}

func (s *Service) listSessions(ctx context.Context, _ *struct{}) (*listSessionsOutput, error) {
	seen, err := s.visibleSessions(ctx)
	if err != nil {
		return nil, err
	}
	seen = slices.DeleteFunc(seen, func(t openSession) bool { return t.GetSession().GetCode() })
	out := &listSessionsOutput{}
	out.Body.Sessions = []sessionBody{}
	for _, t := range seen[max(0, len(seen)-maxListed):] {
		out.Body.Sessions = append(out.Body.Sessions, s.showSession(t.Token, t.by, endpoint.CallerOf(ctx)))
	}
	return out, nil
}

type endSessionInput struct {
	ID string `path:"id" maxLength:"64" doc:"The session's id, or current."`
}

func (s *Service) endSession(ctx context.Context, in *endSessionInput) (*endSessionOutput, error) {
	c := endpoint.CallerOf(ctx)
	seen, err := s.visibleSessions(ctx)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(seen, func(t openSession) bool {
		return t.GetId() == in.ID || in.ID == Current && bytes.Equal(t.GetHash(), c.TokenHash())
	})
	if i < 0 {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no session "+in.ID+"; GET /v1/sessions lists them")
	}
	if err := s.end(ctx, seen[i].Token); err != nil {
		return nil, err
	}
	out := &endSessionOutput{}
	if bytes.Equal(seen[i].GetHash(), c.TokenHash()) {
		out.SetCookie = []http.Cookie{c.Cookie().With("", -time.Second)}
	}
	return out, nil
}

// endOtherSessions ends all sessions and sign-in codes of the caller but the one of the request.
func (s *Service) endOtherSessions(ctx context.Context, _ *struct{}) (*struct{}, error) {
	c := endpoint.CallerOf(ctx)
	seen, err := s.visibleSessions(ctx)
	if err != nil {
		return nil, err
	}
	var others []*statepb.Token
	for _, t := range seen {
		if state.SessionOwner(t.Token) == c.SessionOwner() && !bytes.Equal(t.GetHash(), c.TokenHash()) {
			others = append(others, t.Token)
		}
	}
	return nil, s.end(ctx, others...)
}
