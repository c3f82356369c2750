package filters

import (
	"context"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/guard"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
)

// manyLinks is the name that confirms announced changes.
const manyLinks = "links"

// AnnouncedLink is what is about to happen to an existing link, as far as that decides whose visits are let through.
// Its fields are those of a request that changes the link.
type AnnouncedLink struct {
	Domain  string `json:"domain" maxLength:"253"`
	Slug    string `json:"slug" maxLength:"2000"`
	Deleted bool   `json:"deleted,omitempty" doc:"It is about to be deleted."`

	State       catalog.Optional[string]         `json:"state,omitempty"`
	NotBefore   catalog.Optional[catalog.Moment] `json:"not_before,omitempty"`
	NotAfter    catalog.Optional[catalog.Moment] `json:"not_after,omitempty"`
	FallbackURL catalog.Optional[string]         `json:"fallback_url,omitempty"`
	Aliases     catalog.Optional[[]string]       `json:"aliases,omitempty"`
	Forward     catalog.Optional[link.Forward]   `json:"forward,omitempty"`
	Allow       catalog.Optional[[]string]       `json:"allow,omitempty"`
	Guard       catalog.Optional[[]string]       `json:"guard,omitempty"`
	Tags        catalog.Optional[[]string]       `json:"tags,omitempty"`
	Campaign    catalog.Optional[string]         `json:"campaign,omitempty"`
	Filters     catalog.Optional[[]link.Binding] `json:"filters,omitempty"`
}

// AnnouncedLinks are changes that are judged together.
type AnnouncedLinks struct {
	Links []AnnouncedLink `json:"links" maxItems:"5000" doc:"Those that would be refused are left out."`
}

type announceLinksInput struct {
	GuardInput
	Body AnnouncedLinks
}

type announceLinksOutput struct {
	Body struct {
		Warnings []*huma.ErrorDetail `json:"warnings,omitempty" doc:"How they would refuse or divert many people."`
	}
}

// announceLinkChanges changes no link. Its refusal, its warnings and its event are those of a change of them all.
func (s *Service) announceLinkChanges(ctx context.Context, in *announceLinksInput) (*announceLinksOutput, error) {
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	change := guard.Change{Kind: manyLinks, Name: manyLinks, Links: map[link.Key]guard.LinkChange{}}
	for _, announced := range in.Body.Links {
		key := link.Key{Domain: link.Domain(announced.Domain), Slug: link.Slug(announced.Slug)}
		change.Links[key] = func(l *link.Link) *link.Link { return announced.applyTo(ctx, checker, l) }
	}
	check := s.Guard.For(in.GuardInput)
	if err := check.Assess(ctx, change); err != nil {
		return nil, err
	}
	if endpoint.CallerOf(ctx).IsDryRun() {
		return nil, endpoint.ErrDryRun
	}
	out := &announceLinksOutput{}
	out.Body.Warnings = check.Finish(ctx).Warnings
	return out, nil
}

// applyTo returns a link as it would be, or nil if it would be deleted. A change that would be refused leaves it as it
// is.
func (a AnnouncedLink) applyTo(ctx context.Context, checker *catalog.Checker, stored *link.Link) *link.Link {
	if a.Deleted {
		return nil
	}
	changed := state.ToLink(state.FromLink(stored), stored.Revision)
	patch := &catalog.LinkPatch{
		State: a.State, NotBefore: a.NotBefore, NotAfter: a.NotAfter, FallbackURL: a.FallbackURL,
		Aliases: a.Aliases, Forward: a.Forward,
		Allow: a.Allow, Guard: a.Guard, Tags: a.Tags, Campaign: a.Campaign, Filters: a.Filters,
	}
	if err := checker.Patch(ctx, changed, patch); err != nil {
		return stored
	}
	if err := checker.Normalize(changed, stored); err != nil {
		return stored
	}
	return changed
}
