package groups

import (
	"context"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/stats"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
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

func (s *Service) registerLadders(to *endpoint.Operations) {
	list := endpoint.Operation(
		"list-ladders", "GET /v1/ladders", "live codes",
		"Show how many people reach each step in a series of live codes",
	)
	list.Description = "A ladder begins with a live code that no other live code leads to, and follows live.next."
	endpoint.Register(to, list, s.listLadders)
}

func (s *Service) listLadders(ctx context.Context, in *ladderInput) (*listLaddersOutput, error) {
	ladders, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) ([]ladder, error) {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return nil, err
		}
		reader := ladderReader{state: r, view: view, now: s.Now(), days: in.Days, turnouts: map[string]turnout{}}
		return reader.ladders(ctx)
	})
	if err != nil {
		return nil, err
	}
	out := &listLaddersOutput{}
	out.Body.Ladders = ladders
	return out, nil
}

// turnout is who has reached a step.
type turnout struct {
	people  uint64                     // clicks, without those of bots
	members map[state.GroupMember]bool // nil: none were reported
}

// ladderReader reads the ladders of one request.
type ladderReader struct {
	state raftstore.Reader
	view  *catalog.View
	now   time.Time
	days  int
	// turnouts are kept by the link's id, because several ladders may lead to it.
	turnouts map[string]turnout
}

func (r *ladderReader) ladders(ctx context.Context) ([]ladder, error) {
	all, err := state.Ladders(r.state)
	if err != nil {
		return nil, err
	}
	ladders := []ladder{}
	for _, series := range all {
		if !endpoint.CallerOf(ctx).Grant().Reaches(string(series[0].Domain)) {
			continue
		}
		steps := make([]ladderStep, len(series))
		var previous turnout
		for i, l := range series {
			current, err := r.turnoutOf(ctx, l)
			if err != nil {
				return nil, err
			}
			steps[i] = showStep(l, current, previous)
			previous = current
		}
		ladders = append(ladders, ladder{Steps: steps})
	}
	return ladders, nil
}

func (r *ladderReader) turnoutOf(ctx context.Context, l *link.Link) (turnout, error) {
	if known, ok := r.turnouts[l.ID]; ok {
		return known, nil
	}
	filter := question.Filter{Domain: string(l.Domain), Slug: string(l.Slug), Days: r.days}
	asked, err := filter.Ask(r.now, r.state, r.view, stats.ViewerOf(ctx))
	if err != nil {
		return turnout{}, err
	}
	total, err := asked.Totals(ctx, r.state)
	if err != nil {
		return turnout{}, err
	}
	members, err := state.GroupMembers(r.state, l)
	if err != nil {
		return turnout{}, err
	}
	r.turnouts[l.ID] = turnout{people: total.People, members: members}
	return r.turnouts[l.ID], nil
}

// showStep compares a step with the one before it: by their members if both are known, and otherwise by their clicks.
func showStep(l *link.Link, current, previous turnout) ladderStep {
	step := ladderStep{Domain: l.Domain, Slug: l.Slug, Title: l.Title, People: current.people}
	if l.Live != nil {
		step.Kind = l.Live.Kind
	}
	if previous.people > current.people {
		step.Drop = 1 - float64(current.people)/float64(previous.people)
	}
	if current.members == nil {
		return step
	}
	step.Members = new(len(current.members))
	if len(previous.members) == 0 {
		return step
	}
	stayed := 0
	for member := range previous.members {
		if current.members[member] {
			stayed++
		}
	}
	step.Stayed = &stayed
	step.Drop = 1 - float64(stayed)/float64(len(previous.members))
	return step
}
