package question

import (
	"fmt"

	"suodi/control/access/auth"
	"suodi/control/state"
	"suodi/raftstore"
)

// Viewer is whom figures are read for: the sender of a request, or the readers of a shared page or of a report.
type Viewer struct {
	Grant auth.Grant
	// Given names a campaign that was shared with the viewer, who need not see its whole place.
	Given string
}

// Sees returns the state with the links that the viewer sees, whoever has sent the request.
func (v Viewer) Sees(r raftstore.Reader) raftstore.Reader { return state.Seen(r, v.Grant.See) }

// campaign returns a campaign whose figures the viewer may ask for.
func (v Viewer) campaign(r raftstore.Reader, name string) (*state.Campaign, error) {
	campaign, err := state.GetCampaign(r, name)
	if err != nil {
		return nil, err
	}
	if campaign == nil || name != v.Given && !campaign.VisibleWith(v.Grant) {
		return nil, notFound(fmt.Errorf("there is no campaign %s", name))
	}
	return campaign, nil
}
