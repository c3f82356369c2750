package campaigns

import (
	"context"
	"net/http"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// CampaignFields are the fields of a campaign that requests set.
type CampaignFields struct {
	Title       string   `json:"title,omitempty" maxLength:"200" doc:"Display name."`
	Tag         string   `json:"tag,omitempty" maxLength:"64" doc:"The campaign's links are those with this tag. Choose one of tag, utm_campaign, space and links; if all are left out, the campaign covers all links."`
	UTMCampaign string   `json:"utm_campaign,omitempty" maxLength:"128" doc:"The campaign's clicks are those with this utm_campaign."`
	Space       string   `json:"space,omitempty" maxLength:"63" doc:"The campaign's links are those in this space."`
	Links       []string `json:"links,omitempty" maxItems:"1000" doc:"The campaign's links, such as go.example.com/poster."`
	Domain      string   `json:"domain,omitempty" maxLength:"253" doc:"Only links on this domain; default: all domains."`
	Start       string   `json:"start,omitempty" maxLength:"10" doc:"First day, such as 2026-12-01; default: the day on which the campaign was created."`
	End         string   `json:"end,omitempty" maxLength:"10" doc:"Last day; default: it does not end."`
	Goal        string   `json:"goal,omitempty" enum:"clicks,orders,members" doc:"What the goal counts: clicks by people, orders, or group members where WeCom reports them. Requires target."`
	Target      uint64   `json:"target,omitempty" maximum:"1000000000000" doc:"The number of clicks, orders or members to reach."`
	Compare     string   `json:"compare,omitempty" maxLength:"63" doc:"Name of a campaign to compare the figures with; default: the same number of days before this campaign."`
}

// campaignBody is a campaign as the API returns it.
type campaignBody struct {
	Name string `json:"name"`
	CampaignFields
	Place     endpoint.CampaignPlaceBody `json:"place" doc:"Where it belongs, which is fixed when it is created. Its figures are those of that place, whoever looks at them."`
	Orphaned  bool                       `json:"orphaned,omitempty" doc:"Its reports, alarms and shared pages are paused, because whoever created or last changed it can no longer see its place. They go on once somebody adopts it."`
	CreatedBy string                     `json:"created_by" doc:"Id of the user or token that created it."`
	endpoint.Changed
}

type listCampaignsOutput struct {
	Body struct {
		Campaigns  []campaignBody `json:"campaigns" doc:"Campaigns whose whole place you can see, sorted by name."`
		NextCursor string         `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	}
}

// campaignStatus is a campaign, and whether its reports are paused.
type campaignStatus = endpoint.MandateStatus[state.Campaign]

func (s *Service) registerCampaigns(to *endpoint.Operations) {
	list := endpoint.Operation("list-campaigns", "GET /v1/campaigns", "campaigns", "List the campaigns")
	endpoint.Register(to, list, s.listCampaigns)

	get := endpoint.Operation("get-campaign", "GET /v1/campaigns/{name}", "campaigns", "Show a campaign")
	endpoint.Register(to, get, s.getCampaign)

	put := endpoint.Operation(
		"put-campaign", "PUT /v1/campaigns/{name}", "campaigns",
		"Create a campaign, or replace the one with this name",
	)
	put.Description = "A campaign is a saved selection of links, with a period and a goal to measure its figures against."
	endpoint.Register(to, put, endpoint.PutOne(s.Core, "PUT /v1/campaigns", s.PutCampaign, s.getCampaign))

	update := endpoint.Operation(
		"update-campaign", "PATCH /v1/campaigns/{name}", "campaigns",
		"Change some fields of a campaign",
	)
	fields := func(body *campaignBody) CampaignFields { return body.CampaignFields }
	patch := endpoint.PatchOne(s.Core, "PATCH /v1/campaigns", s.PutCampaign, s.getCampaign, fields)
	endpoint.Register(to, update, patch)

	remove := endpoint.Operation(
		"delete-campaign", "DELETE /v1/campaigns/{name}", "campaigns",
		"Delete a campaign; its links and their figures are kept",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deleteCampaign)

	adopt := endpoint.AdoptOperation("campaign",
		"Adopt a campaign, so that its reports, alarms and shared pages go on with your rights")
	endpoint.Register(to, adopt, endpoint.AdoptOne(s.Core, adoptCampaign, s.getCampaign))
}

func (s *Service) listCampaigns(ctx context.Context, in *endpoint.ObjectPage) (*listCampaignsOutput, error) {
	grant := endpoint.CallerOf(ctx).Grant()
	page := func(r raftstore.Reader, after string, limit int) ([]campaignStatus, error) {
		visible, err := state.Campaigns(r, after, limit, func(c *state.Campaign) bool { return c.VisibleWith(grant) })
		if err != nil {
			return nil, err
		}
		return endpoint.CheckMandates(state.NewMandates(r, s.Now()), visible)
	}
	fields := func(out *listCampaignsOutput) (*[]campaignBody, *string) {
		return &out.Body.Campaigns, &out.Body.NextCursor
	}
	return endpoint.ListPage(s.Core, page, showCampaign, fields)(ctx, in)
}

func (s *Service) getCampaign(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[campaignBody], error) {
	find := func(r raftstore.Reader, name string) (*campaignStatus, error) {
		saved, err := state.GetCampaign(r, name)
		if saved == nil || !saved.VisibleWith(endpoint.CallerOf(ctx).Grant()) {
			return nil, err
		}
		return endpoint.CheckMandate(state.NewMandates(r, s.Now()), saved)
	}
	return endpoint.GetOne(s.Core, "campaign", find, showCampaign)(ctx, in)
}

func showCampaign(view *catalog.View, status *campaignStatus) (campaignBody, error) {
	saved := status.Object
	return campaignBody{
		Name: saved.GetName(),
		CampaignFields: CampaignFields{
			Title:       saved.GetTitle(),
			Tag:         saved.GetTag(),
			UTMCampaign: saved.GetUtmCampaign(),
			Space:       saved.GetSpace(),
			Links:       saved.GetLinks(),
			Domain:      saved.GetDomain(),
			Start:       saved.GetStart(),
			End:         saved.GetEnd(),
			Goal:        saved.GetGoal(),
			Target:      saved.GetTarget(),
			Compare:     saved.GetCompare(),
		},
		Place:     endpoint.ShowPlace(saved.Reach),
		Orphaned:  status.Orphaned,
		CreatedBy: saved.GetCreatedBy(),
		Changed:   endpoint.ChangedOf(view.Actors, saved, saved.Revision),
	}, nil
}

// changeableCampaign returns the campaign of a name, or nil. It refuses one that the caller may not change.
func (s *Service) changeableCampaign(ctx context.Context, name string) (*state.Campaign, error) {
	saved, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*state.Campaign, error) {
		return state.GetCampaign(r, name)
	})
	if saved != nil && !saved.ChangeableWith(endpoint.CallerOf(ctx).Grant()) {
		return nil, endpoint.Problem(http.StatusForbidden,
			"campaign "+name+" belongs to somebody else; choose another name")
	}
	return saved, err
}

func (s *Service) deleteCampaign(ctx context.Context, in *endpoint.DeleteInput) (*endpoint.ChangeResult, error) {
	if _, err := s.changeableCampaign(ctx, in.Name); err != nil {
		return nil, err
	}
	operation := func(name string, expected *feedpb.Revision) *statepb.Operation {
		remove := &statepb.DeleteCampaign{Name: name, Expected: expected}
		return &statepb.Operation{Operation: &statepb.Operation_DeleteCampaign{DeleteCampaign: remove}}
	}
	return endpoint.DeleteOne(s.Core, "DELETE /v1/campaigns", operation)(ctx, in)
}

func adoptCampaign(ctx context.Context, r raftstore.Reader, name string) ([]*statepb.Adopt, error) {
	saved, err := state.GetCampaign(r, name)
	if err != nil {
		return nil, err
	}
	caller := endpoint.CallerOf(ctx)
	if saved == nil || !saved.VisibleWith(caller.Grant()) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no campaign "+name)
	}
	if !saved.ChangeableWith(caller.Grant()) || !caller.Holder().CanAdopt(saved.Mandate()) {
		return nil, endpoint.ErrCannotAdopt
	}
	return []*statepb.Adopt{{Kind: "campaign", Name: name}}, nil
}
