package endpoint

import (
	"context"
	"net/http"

	"suodi/control/access/auth"
	"suodi/control/state"
	"suodi/raftstore"
)

// Viewer is whom figures are read for: the caller, or the readers of a shared page or of a report.
type Viewer struct {
	Grant auth.Grant
	// Given names a campaign that was shared with the viewer, who need not see its whole place.
	Given string
}

// ViewerOf returns a request's caller as a viewer.
func ViewerOf(ctx context.Context) Viewer { return Viewer{Grant: CallerOf(ctx).grant} }

// Sees returns the state with the links that the viewer sees, whoever has sent the request.
func (v Viewer) Sees(r raftstore.Reader) raftstore.Reader { return state.Seen(r, v.Grant.See) }

// Campaign returns a campaign whose figures the viewer may ask for.
func (v Viewer) Campaign(r raftstore.Reader, name string) (*state.Campaign, error) {
	c, err := state.GetCampaign(r, name)
	if err != nil {
		return nil, err
	}
	if c == nil || name != v.Given && !c.VisibleWith(v.Grant) {
		return nil, Problem(http.StatusNotFound, "there is no campaign "+name)
	}
	return c, nil
}
