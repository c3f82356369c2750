package kits

import (
	"context"
	"net/http"
	"slices"

	"suodi/control/api/endpoint"
	"suodi/control/feature/kits/kituse"
	"suodi/control/feature/links"
	"suodi/control/protocol/clicks"
	"suodi/control/state/statepb"
)

type undoKitUseInput struct {
	endpoint.NamePath
	endpoint.WriteInput
}

type undoneKitBody struct {
	Left []string `json:"left" doc:"Links and campaigns that were kept because somebody has changed them since."`
}

func (s *Service) registerUndo(to *endpoint.Operations) {
	undo := endpoint.Operation(
		"delete-kit-use", "DELETE /v1/kit-uses/{name}", "kits",
		"Undo the use of a kit",
	)
	undo.Description = "Links go to the trash. If the kit was used less than an hour ago and nobody has visited them yet, they are deleted instead, and their slugs are free again. Anything that somebody has changed since is kept."
	endpoint.Register(to, undo, s.undoKitUse)
}

// undoKitUse deletes what a kit has made, unless it was changed since.
func (s *Service) undoKitUse(ctx context.Context, in *undoKitUseInput) (*endpoint.Output[undoneKitBody], error) {
	use, err := s.getUse(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	if endpoint.CallerOf(ctx).Grant().Change != nil && use.UpdatedBy != endpoint.Actor(ctx) {
		return nil, endpoint.Problem(http.StatusForbidden, "somebody else has used this kit; ask them to undo it")
	}
	undo := kituse.Undo{ID: in.Name, Revision: use.Revision, Campaigns: use.Campaigns}
	for i := range use.Links {
		undo.Links = append(undo.Links, use.Links[i].Key())
	}
	undo.FreeSlugs = kituse.IsRecent(use.CreatedAt, s.Now()) && !s.anyVisited(ctx, use.Links)
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "DELETE /v1/kit-uses", in.Name)
	result, err := s.ProposeFor(ctx, request, 0, func() ([]*statepb.Operation, error) { return undo.Operations(), nil })
	if err != nil {
		return nil, err
	}
	head, _, err := s.Backend.Fleet()
	return endpoint.Answer(s.Finish(ctx, request, head), undoneKitBody{Left: undo.Kept(result)}), err
}

// anyVisited reports whether somebody has opened one of some links, which are shown with their clicks.
func (s *Service) anyVisited(ctx context.Context, shown []links.LinkBody) bool {
	var subjects []clicks.Subject
	for i := range shown {
		if count := shown[i].Clicks; count.People+count.Bots+count.Before > 0 {
			return true
		}
		subjects = append(subjects, shown[i].Subjects()...)
	}
	waiting := s.Waiting.Of(ctx, subjects, endpoint.LongWait)
	return slices.ContainsFunc(waiting, func(atEdge clicks.Waiting) bool { return len(atEdge.Sums) > 0 })
}
