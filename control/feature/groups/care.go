package groups

import (
	"cmp"
	"context"
	"slices"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/link"
	"suodi/control/state"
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

	others uint64 // clicks that may also be the group's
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
	out := &listCareOutput{}
	out.Body.Groups = []careBody{}
	grant, now := endpoint.CallerOf(ctx).Grant(), s.Now()
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		codes, err := state.LiveCodes(r)
		if err != nil {
			return err
		}
		groups, all := report.NewGroups(r), []comparedGroup{}
		for _, l := range codes {
			if !grant.Reaches(string(l.Domain)) {
				continue
			}
			for i := range l.Live.Slots {
				if slot := &l.Live.Slots[i]; slot.URL != "" && slot.Daily == 0 { // a colleague's personal code is not a group
					group, err := careOf(ctx, r, groups, l, slot, now.In(view.TimeZones()(l.Domain)))
					if err != nil {
						return err
					}
					if group.Done != nil || showsPage(l, now) { // closed ones need no care
						shown, _, err := state.SlotShown(r, l, slot, 0, now)
						if err != nil {
							return err
						}
						days := uint64(weekDays)
						if slot.Since != nil {
							days = min(days, uint64(1+now.Sub(*slot.Since)/(24*time.Hour)))
						}
						all = append(all, comparedGroup{group, l.Live.Kind, days, uint64(slot.Members) + shown, showsPage(l, now) && !slot.Paused})
					}
				}
			}
		}
		for i := range all {
			out.Body.Groups = append(out.Body.Groups, all[i].among(all))
		}
		return nil
	})
	slices.SortStableFunc(out.Body.Groups, func(a, b careBody) int { return cmp.Compare(btoi(a.Suggest == ""), btoi(b.Suggest == "")) })
	return out, err
}

const (
	weekDays = 7
	// nearlyNone is how many times as many clicks other groups must have for a group to be quiet, and fewClicks how many at
	// least: smaller differences are chance.
	nearlyNone, fewClicks = 4, 4
)

// comparedGroup is a group with what matters when it is compared with others.
type comparedGroup struct {
	careBody
	kind   string
	days   uint64 // of the last week in which it existed
	people uint64 // known members and visitors who were shown its code; 0: unknown
	open   bool
}

// among returns the group, which is quiet if it has next to no clicks compared with others of its kind: new groups have no
// weeks of their own to compare with, and others may always have been quiet.
func (g *comparedGroup) among(all []comparedGroup) careBody {
	body := g.careBody
	var clicks, people, others uint64
	for i := range all {
		if o := &all[i]; o.From != g.From && o.Domain == g.Domain && o.kind == g.kind && o.open && o.Activity != "new" {
			clicks, people, others = clicks+o.Clicks*g.days/max(o.days, g.days), people+o.people, others+1
		}
	}
	fills := g.people > 0 && nearlyNone*g.people*others < people // it has hardly any members yet
	if body.Activity == "active" && !fills && clicks >= fewClicks*others && clicks > nearlyNone*(g.Clicks+g.others)*others {
		body.Activity = "quiet"
		if g.open && (g.Done == nil || g.Done.Over) {
			body.Suggest = "revive"
		}
	}
	return body
}

// careOf compares a group with its own last weeks. now is in the time zone of its domain.
func careOf(ctx context.Context, r raftstore.Reader, groups *report.Groups, l *link.Link, slot *link.Slot, now time.Time) (careBody, error) {
	names := question.GroupSources(l, slot.ID)
	body := careBody{Domain: l.Domain, Slug: l.Slug, Title: l.Title, Slot: slot.ID, Name: slot.Name, From: names[0]}
	leads, err := leadsOn(r, l, slot, now)
	if err != nil {
		return body, err
	}
	activity, err := groups.Activity(ctx, report.Group{Domain: l.Domain, Slot: slot, Sources: names, Open: showsPage(l, now), LeadsOn: leads}, now)
	body.Clicks, body.others, body.Usual, body.Activity, body.Suggest, body.Done = activity.Clicks, activity.Others, activity.Usual, activity.Level, activity.Suggest, (*careDone)(activity.Done)
	return body, err
}

// leadsOn reports whether the members of a group have somewhere else to go: another group of the
// live code, or the link that follows it.
func leadsOn(r raftstore.Reader, l *link.Link, slot *link.Slot, now time.Time) (bool, error) {
	if slices.ContainsFunc(l.Live.Slots, func(o link.Slot) bool { return o.ID != slot.ID && state.TakesVisitors(&o, now) }) {
		return true, nil
	}
	return hasNext(r, l, now)
}

// hasNext reports whether the link that follows a live code exists and is open.
func hasNext(r raftstore.Reader, l *link.Link, now time.Time) (bool, error) {
	if l.Live.Next == "" {
		return false, nil
	}
	next, err := state.GetLink(r, link.Key{Domain: l.Domain, Slug: l.Live.Next})
	return next != nil && showsPage(next, now), err
}
