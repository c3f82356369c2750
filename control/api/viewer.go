package api

import (
	"context"
	"net/http"

	"suodi/control/access/auth"
	"suodi/control/state"
	"suodi/raftstore"
)

// viewer is whom figures are read for: the caller, or the readers of a shared page or of a report.
type viewer struct {
	grant auth.Grant
	// given names a campaign that was shared with the viewer, who need not see its whole place.
	given string
}

func viewerOf(ctx context.Context) viewer { return viewer{grant: callerOf(ctx).grant} }

// sees returns the state with the links that the viewer sees, whoever has sent the request.
func (v viewer) sees(r raftstore.Reader) raftstore.Reader { return state.Seen(r, v.grant.See) }

// campaign returns a campaign whose figures the viewer may ask for.
func (v viewer) campaign(r raftstore.Reader, name string) (*state.Campaign, error) {
	c, err := state.GetCampaign(r, name)
	if err != nil {
		return nil, err
	}
	if c == nil || name != v.given && !c.VisibleWith(v.grant) {
		return nil, problem(http.StatusNotFound, "there is no campaign "+name)
	}
	return c, nil
}
