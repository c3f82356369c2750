package campaigns

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// PutCampaign checks a campaign's fields, and returns the operation that stores it for the caller.
func (s *Service) PutCampaign(
	ctx context.Context, in *endpoint.PutInput[CampaignFields], expected *feedpb.Revision,
) (*statepb.Operation, error) {
	old, err := s.changeableCampaign(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	fields := &in.Body
	title, problem := link.CleanText("title", fields.Title, link.MaxTitle)
	if problem != nil {
		return nil, problem
	}
	tag, problem := link.CleanTag("tag", fields.Tag)
	if problem != nil {
		return nil, problem
	}
	if countGiven(tag, fields.UTMCampaign, fields.Space, strings.Join(fields.Links, " ")) > 1 {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity,
			"tag, utm_campaign, space and links cannot be used together; choose one")
	}
	domain, err := campaignDomain(fields.Domain, endpoint.CallerOf(ctx).Grant())
	if err != nil {
		return nil, err
	}
	if err := s.checkCampaignPlace(ctx, old, auth.Place{Domain: domain, Space: fields.Space}); err != nil {
		return nil, err
	}
	links, err := parseLinks(fields.Links)
	if err != nil {
		return nil, err
	}
	if err := fields.checkPlan(in.Name); err != nil {
		return nil, err
	}
	put := &statepb.PutCampaign{Expected: expected, Campaign: &statepb.Campaign{
		Name:        in.Name,
		Title:       title,
		Tag:         tag,
		UtmCampaign: fields.UTMCampaign,
		Space:       fields.Space,
		Links:       links,
		Domain:      domain,
		Start:       fields.Start,
		End:         fields.End,
		Goal:        fields.Goal,
		Target:      fields.Target,
		Compare:     fields.Compare,
	}}
	return &statepb.Operation{Operation: &statepb.Operation_PutCampaign{PutCampaign: put}}, nil
}

// countGiven returns how many of some fields are not empty.
func countGiven(fields ...string) int {
	given := 0
	for _, field := range fields {
		if field != "" {
			given++
		}
	}
	return given
}

// campaignDomain returns the domain that a campaign is limited to. Only those who have all domains can leave it empty,
// and those who have one get that.
func campaignDomain(name string, grant auth.Grant) (string, error) {
	if name == "" && len(grant.Domains) == 0 {
		return "", nil
	}
	if name == "" && len(grant.Domains) == 1 {
		name = grant.Domains[0]
	}
	domain, err := link.ParseDomain(name)
	if err != nil {
		return "", err
	}
	return string(domain), grant.Permit(string(domain))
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

// parseLinks returns the names of a campaign's links as they are stored.
func parseLinks(names []string) ([]string, error) {
	links := make([]string, len(names))
	for i, name := range names {
		key, err := link.ParseName(name)
		if err != nil {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, fmt.Sprintf("links[%d]", i), name,
				"is not a short link such as go.example.com/poster")
		}
		links[i] = key.String()
	}
	return links, nil
}

// checkPlan checks the period, the goal and the comparison of the campaign with a name.
func (f *CampaignFields) checkPlan(name string) error {
	const status = http.StatusUnprocessableEntity
	switch {
	case !isDateOrEmpty(f.Start):
		return endpoint.FieldProblem(status, "start", f.Start, "is not a date like 2026-12-01")
	case !isDateOrEmpty(f.End):
		return endpoint.FieldProblem(status, "end", f.End, "is not a date like 2026-12-01")
	case f.End != "" && f.End < f.Start:
		return endpoint.FieldProblem(status, "end", f.End, "is before the first day")
	case (f.Goal == "") != (f.Target == 0):
		return endpoint.FieldProblem(status, "target", "",
			"and goal must be set together: goal says what to count, target how many")
	case f.Compare == name:
		return endpoint.FieldProblem(status, "compare", f.Compare, "is the campaign itself; choose a different one")
	}
	return nil
}

func isDateOrEmpty(text string) bool {
	_, err := time.Parse(time.DateOnly, text)
	return text == "" || err == nil
}
