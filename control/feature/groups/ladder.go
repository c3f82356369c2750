package groups

import (
	"context"

	"suodi/control/api/endpoint"
	"suodi/control/feature/stats"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

type ladderInput struct {
	Days int `query:"days" default:"30" minimum:"1" maximum:"366" doc:"Number of days, up to today."`
}

// ladderStep is a live code, or the link at the end, in a series that leads members from one to the next.
type ladderStep struct {
	Domain link.Domain `json:"domain"`
	Slug   link.Slug   `json:"slug"`
	Title  string      `json:"title"`
	Kind   string      `json:"kind" doc:"Kind of group; empty for a link that is not a live code."`
	People uint64      `json:"people" doc:"Number of clicks it received, not counting bots."`
	Drop   float64     `json:"drop" doc:"Share lost since the previous step, from 0 to 1. If \"stayed\" is present, it is the share of members; otherwise it compares clicks, not individual people."`

	Members *int `json:"members,omitempty" doc:"Number of members reported by PUT /v1/live-codes/{domain}/{slug}/slots/{slot}/members."`
	Stayed  *int `json:"stayed,omitempty" doc:"How many of the previous step's members are also members here. Present only if members were reported for both."`
}

type ladder struct {
	Steps []ladderStep `json:"steps" doc:"From the first group to the last."`
}

type listLaddersOutput struct {
	Body struct {
		Ladders []ladder `json:"ladders"`
	}
}

// join sets how many members of the previous step joined this one, if the members are known.
func (s *ladderStep) join(members, before map[state.GroupMember]bool) {
	if members == nil {
		return
	}
	s.Members = new(len(members))
	if len(before) == 0 {
		return
	}
	stayed := 0
	for m := range before {
		if members[m] {
			stayed++
		}
	}
	s.Stayed, s.Drop = &stayed, 1-float64(stayed)/float64(len(before))
}

func (s *Service) registerLadders(to *endpoint.Operations) {
	list := endpoint.Operation(
		"list-ladders", "GET /v1/ladders", "live codes",
		"Show how many people reach each step in a series of live codes",
	)
	list.Description = "A ladder begins with a live code that no other live code leads to, and follows live.next."
	endpoint.Register(to, list, s.listLadders)
}

func (s *Service) listLadders(ctx context.Context, in *ladderInput) (*listLaddersOutput, error) {
	out := &listLaddersOutput{}
	out.Body.Ladders = []ladder{}
	grant := endpoint.CallerOf(ctx).Grant()
	groups := map[string]struct {
		people  uint64
		members map[state.GroupMember]bool
	}{}
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		all, err := state.Ladders(r)
		if err != nil {
			return err
		}
		for _, way := range all {
			if !grant.Reaches(string(way[0].Domain)) {
				continue
			}
			steps := make([]ladderStep, len(way))
			var before map[state.GroupMember]bool
			for i, l := range way {
				group, known := groups[l.ID] // several ladders may lead to it
				if !known {
					asked, err := question.Filter{Domain: string(l.Domain), Slug: string(l.Slug), Days: in.Days}.Ask(s.Now(), r, view, stats.ViewerOf(ctx))
					if err != nil {
						return err
					}
					total, err := asked.Totals(ctx, r)
					if err != nil {
						return err
					}
					if group.members, err = state.GroupMembers(r, l); err != nil {
						return err
					}
					group.people = total.People
					groups[l.ID] = group
				}
				steps[i] = ladderStep{Domain: l.Domain, Slug: l.Slug, Title: l.Title, People: group.people}
				if l.Live != nil {
					steps[i].Kind = l.Live.Kind
				}
				if i > 0 && steps[i-1].People > group.people {
					steps[i].Drop = 1 - float64(group.people)/float64(steps[i-1].People)
				}
				steps[i].join(group.members, before)
				before = group.members
			}
			out.Body.Ladders = append(out.Body.Ladders, ladder{steps})
		}
		return nil
	})
	return out, err
}
