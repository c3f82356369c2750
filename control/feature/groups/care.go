package groups

import (
	"context"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/groups/care"
	"suodi/control/protocol/link"
	"suodi/raftstore"
)

// careBody is a group, and how often its members follow the links that are posted there.
type careBody struct {
	Domain   link.Domain `json:"domain"`
	Slug     link.Slug   `json:"slug" doc:"Slug of the group's live code."`
	Title    string      `json:"title" doc:"Title of the group's live code."`
	Slot     uint32      `json:"slot" doc:"The group's id."`
	Name     string      `json:"name"`
	From     string      `json:"from" doc:"Value of the from= parameter in links posted in the group. It attributes their clicks to the group."`
	Clicks   uint64      `json:"clicks" doc:"Clicks by people in the last 7 days: on links posted in the group, and on links without a source by visitors who were last shown the group's code."`
	Usual    uint64      `json:"usual" doc:"Clicks by people in a typical week: the median of the previous 4 weeks."`
	Activity string      `json:"activity" enum:"new,active,quiet,silent" doc:"new: no clicks yet; quiet: less than half the usual number, or next to none compared with other groups of the same kind; silent: none for two weeks. If a day had too many sources to attribute all clicks, a group counts as active if some of the unattributed clicks may belong to it."`
	Suggest  string      `json:"suggest" enum:",revive,migrate,close" doc:"Suggested action; empty: none is needed, the last one was less than a week ago, or the group is less than two weeks old."`
	Done     *careDone   `json:"done" doc:"The last action and its effect; null: none in the last five weeks."`
}

// careDone is what was done for a group, and its effect.
type careDone struct {
	Care   string    `json:"care" enum:"revive,migrate,close"`
	At     time.Time `json:"at"`
	Before uint64    `json:"before" doc:"Clicks by people in the 7 days before the action."`
	After  uint64    `json:"after" doc:"Clicks by people in the 7 days from the day of the action."`
	Over   bool      `json:"over" doc:"Whether the 7 days counted in \"after\" are over."`
}

type listCareOutput struct {
	Body struct {
		Groups []careBody `json:"groups" doc:"Groups with a suggestion first."`
	}
}

func (s *Service) registerCare(to *endpoint.Operations) {
	list := endpoint.Operation(
		"list-care", "GET /v1/care", "live codes",
		"Compare each group's clicks with recent weeks, and suggest what to do",
	)
	list.Description = "A click is attributed to the group in the link's from= parameter or, without one, to the group that the visitor was last shown on the domain. Suodi cannot see messages in groups. To record what you did for a group, set care with PATCH /v1/live-codes/{domain}/{slug}/slots/{slot}."
	endpoint.Register(to, list, s.listCare)
}

func (s *Service) listCare(ctx context.Context, _ *struct{}) (*listCareOutput, error) {
	groups, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) ([]care.Group, error) {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return nil, err
		}
		return care.Survey(ctx, r, view, endpoint.CallerOf(ctx).Grant(), s.Now())
	})
	if err != nil {
		return nil, err
	}
	out := &listCareOutput{}
	out.Body.Groups = make([]careBody, len(groups))
	for i, group := range groups {
		out.Body.Groups[i] = showCare(group)
	}
	return out, nil
}

func showCare(group care.Group) careBody {
	return careBody{
		Domain:   group.Link.Domain,
		Slug:     group.Link.Slug,
		Title:    group.Link.Title,
		Slot:     group.Slot.ID,
		Name:     group.Slot.Name,
		From:     group.Source,
		Clicks:   group.Clicks,
		Usual:    group.Usual,
		Activity: group.Level,
		Suggest:  group.Suggest,
		Done:     (*careDone)(group.Done),
	}
}
