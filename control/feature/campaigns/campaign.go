package campaigns

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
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

func (s *Service) registerCampaigns(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-campaigns", "GET /v1/campaigns", "campaigns",
		"List the campaigns",
	), s.listCampaigns)
	get := func(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[campaignBody], error) {
		find := func(r raftstore.Reader, name string) (*endpoint.MandateStatus[state.Campaign], error) {
			c, err := state.GetCampaign(r, name)
			if c == nil || !c.VisibleWith(endpoint.CallerOf(ctx).Grant()) {
				return nil, err
			}
			return endpoint.CheckMandate(state.NewMandates(r, s.Now()), c)
		}
		return endpoint.GetOne(s.Core, "campaign", find, showCampaign)(ctx, in)
	}
	endpoint.Register(to, endpoint.Operation(
		"get-campaign", "GET /v1/campaigns/{name}", "campaigns",
		"Show a campaign",
	), get)
	put := endpoint.Operation(
		"put-campaign", "PUT /v1/campaigns/{name}", "campaigns",
		"Create a campaign, or replace the one with this name",
	)
	put.Description = "A campaign is a saved selection of links, with a period and a goal to measure its figures against."
	endpoint.Register(to, put, endpoint.PutOne(s.Core, "PUT /v1/campaigns", s.PutCampaign, get))
	endpoint.Register(to, endpoint.Operation(
		"update-campaign", "PATCH /v1/campaigns/{name}", "campaigns",
		"Change some fields of a campaign",
	),
		endpoint.PatchOne(s.Core, "PATCH /v1/campaigns", s.PutCampaign, get, func(c *campaignBody) CampaignFields { return c.CampaignFields }))
	remove := endpoint.Operation(
		"delete-campaign", "DELETE /v1/campaigns/{name}", "campaigns",
		"Delete a campaign; its links and their figures are kept",
	)
	remove.DefaultStatus = http.StatusNoContent
	drop := endpoint.DeleteOne(s.Core, "DELETE /v1/campaigns", func(name string, expected *feedpb.Revision) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_DeleteCampaign{DeleteCampaign: &statepb.DeleteCampaign{Name: name, Expected: expected}}}
	})
	endpoint.Register(to, remove, func(ctx context.Context, in *endpoint.DeleteInput) (*endpoint.ChangeResult, error) {
		if _, err := s.changeableCampaign(ctx, in.Name); err != nil {
			return nil, err
		}
		return drop(ctx, in)
	})
	send := endpoint.Operation(
		"send-campaign-report", "POST /v1/campaigns/{name}/report", "campaigns",
		"Send a campaign's report now to the webhooks that receive it every Monday",
	)
	send.DefaultStatus = http.StatusAccepted
	endpoint.Register(to, send, s.sendReport)
	endpoint.Register(to, endpoint.AdoptOperation("campaign", "Adopt a campaign, so that its reports, alarms and shared pages go on with your rights"), endpoint.AdoptOne(s.Core, s.adoptCampaign, get))
}

func (s *Service) listCampaigns(ctx context.Context, in *endpoint.ObjectPage) (*listCampaignsOutput, error) {
	grant := endpoint.CallerOf(ctx).Grant()
	page := func(r raftstore.Reader, after string, limit int) ([]endpoint.MandateStatus[state.Campaign], error) {
		some, err := state.Campaigns(r, after, limit, func(c *state.Campaign) bool { return c.VisibleWith(grant) })
		if err != nil {
			return nil, err
		}
		return endpoint.CheckMandates(state.NewMandates(r, s.Now()), some)
	}
	fields := func(out *listCampaignsOutput) (*[]campaignBody, *string) {
		return &out.Body.Campaigns, &out.Body.NextCursor
	}
	return endpoint.ListPage(s.Core, page, showCampaign, fields)(ctx, in)
}

func showCampaign(view *catalog.View, found *endpoint.MandateStatus[state.Campaign]) (campaignBody, error) {
	c := found.Object
	return campaignBody{
		Name: c.GetName(),
		CampaignFields: CampaignFields{
			Title: c.GetTitle(), Tag: c.GetTag(), UTMCampaign: c.GetUtmCampaign(), Space: c.GetSpace(), Links: c.GetLinks(),
			Domain: c.GetDomain(), Start: c.GetStart(), End: c.GetEnd(), Goal: c.GetGoal(), Target: c.GetTarget(), Compare: c.GetCompare(),
		},
		Place:     endpoint.ShowPlace(c.Reach),
		Orphaned:  found.Orphaned,
		CreatedBy: c.GetCreatedBy(),
		Changed:   endpoint.ChangedOf(view.Actors, c, c.Revision),
	}, nil
}

// changeableCampaign returns the campaign of a name, nil if there is none, and an error if the caller may not change it.
func (s *Service) changeableCampaign(ctx context.Context, name string) (c *state.Campaign, err error) {
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		c, err = state.GetCampaign(r, name)
		return err
	})
	if c != nil && !c.ChangeableWith(endpoint.CallerOf(ctx).Grant()) {
		return nil, endpoint.Problem(http.StatusForbidden, "campaign "+name+" belongs to somebody else; choose another name")
	}
	return c, err
}

func (s *Service) adoptCampaign(ctx context.Context, r raftstore.Reader, name string) ([]*statepb.Adopt, error) {
	c, err := state.GetCampaign(r, name)
	if err != nil {
		return nil, err
	}
	who := endpoint.CallerOf(ctx)
	if c == nil || !c.VisibleWith(who.Grant()) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no campaign "+name)
	}
	if !c.ChangeableWith(who.Grant()) || !who.Holder().CanAdopt(c.Mandate()) {
		return nil, endpoint.ErrCannotAdopt
	}
	return []*statepb.Adopt{{Kind: "campaign", Name: name}}, nil
}

// checkCampaignPlace refuses a domain or a space that is outside a campaign's place, or for a new one outside the
// caller's own.
func (s *Service) checkCampaignPlace(ctx context.Context, old *state.Campaign, named auth.Place) error {
	checker, err := s.LocalChecker(ctx)
	if err != nil {
		return err
	}
	if old == nil {
		return checker.CheckCampaignPlace(named)
	}
	if named.Domain == old.GetDomain() && named.Space == old.GetSpace() {
		return nil
	}
	if named.Domain != old.GetDomain() {
		if err := checker.CheckDomain(named.Domain); err != nil {
			return err
		}
	}
	const fixed = "is outside the place of this campaign, which was fixed when it was created; create another campaign there"
	if old.Reach.Intersect(auth.NewReach(auth.Place{Domain: named.Domain})).IsEmpty() {
		return endpoint.FieldProblem(http.StatusConflict, "domain", named.Domain, fixed)
	}
	if old.Reach.Intersect(auth.NewReach(named)).IsEmpty() {
		return endpoint.FieldProblem(http.StatusConflict, "space", named.Space, fixed)
	}
	return nil
}

func (s *Service) PutCampaign(ctx context.Context, in *endpoint.PutInput[CampaignFields], expected *feedpb.Revision) (*statepb.Operation, error) {
	old, err := s.changeableCampaign(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	f, grant := &in.Body, endpoint.CallerOf(ctx).Grant()
	title, wrong := link.CleanText("title", f.Title, link.MaxTitle)
	if wrong != nil {
		return nil, wrong
	}
	if f.Tag, wrong = link.CleanTag("tag", f.Tag); wrong != nil {
		return nil, wrong
	}
	chosen := slices.DeleteFunc([]string{f.Tag, f.UTMCampaign, f.Space, strings.Join(f.Links, " ")}, func(s string) bool { return s == "" })
	if len(chosen) > 1 {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "tag, utm_campaign, space and links cannot be used together; choose one")
	}
	if f.Domain == "" && len(grant.Domains) == 1 {
		f.Domain = grant.Domains[0]
	}
	if f.Domain != "" || len(grant.Domains) > 0 {
		domain, err := link.ParseDomain(f.Domain)
		if err != nil {
			return nil, err
		}
		if f.Domain = string(domain); grant.Permit(f.Domain) != nil {
			return nil, grant.Permit(f.Domain)
		}
	}
	if err := s.checkCampaignPlace(ctx, old, auth.Place{Domain: f.Domain, Space: f.Space}); err != nil {
		return nil, err
	}
	links := make([]string, len(f.Links))
	for i, name := range f.Links {
		key, err := link.ParseName(name)
		if err != nil {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, fmt.Sprintf("links[%d]", i), name, "is not a short link such as go.example.com/poster")
		}
		links[i] = key.String()
	}
	for field, day := range map[string]string{"start": f.Start, "end": f.End} {
		if _, err := time.Parse(time.DateOnly, day); day != "" && err != nil {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, field, day, "is not a date like 2026-12-01")
		}
	}
	switch {
	case f.End != "" && f.End < f.Start:
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "end", f.End, "is before the first day")
	case (f.Goal == "") != (f.Target == 0):
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "target", "", "and goal must be set together: goal says what to count, target how many")
	case f.Compare == in.Name:
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "compare", f.Compare, "is the campaign itself; choose a different one")
	}
	return &statepb.Operation{Operation: &statepb.Operation_PutCampaign{PutCampaign: &statepb.PutCampaign{
		Campaign: &statepb.Campaign{
			Name: in.Name, Title: title, Tag: f.Tag, UtmCampaign: f.UTMCampaign, Space: f.Space, Links: links, Domain: f.Domain,
			Start: f.Start, End: f.End, Goal: f.Goal, Target: f.Target, Compare: f.Compare,
		}, Expected: expected,
	}}}, nil
}
