package evaluator

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// The kinds of steps, as campaign.Step lists them.
const (
	stepDead      = "dead"
	stepFull      = "full"
	stepCodeless  = "codeless"
	stepUntracked = "untracked"
	stepExpiring  = "expiring"
	stepRefused   = "refused"
	stepSilent    = "silent"
	stepUnseen    = "unseen"
	stepWinner    = "winner"
)

const (
	// maxSteps is how many things to do results list.
	maxSteps = 5

	// refusedStatus is the status that clicks have whose visitors were turned away: by a rule, a link's allowed apps
	// or a block list.
	refusedStatus = "403"
	// minRefused is how many refused visits are worth a look, if they are also one in refusedOneIn of all.
	minRefused   = 10
	refusedOneIn = 10

	// graceTime is how long a new link may stay without clicks.
	graceTime = 24 * time.Hour
	// overdueClicks is how many clicks links of its kind must have had to end that time early.
	overdueClicks = 3
	// quietDays is for how many days a link may be silent: a long weekend.
	quietDays = 3
	// missedClicks is how many clicks must be missing before a link has stopped.
	missedClicks = 10
)

// step returns a step that is about the place.
func (p *place) step(kind string) campaign.Step {
	return campaign.Step{Kind: kind, Domain: p.Domain, Slug: p.Slug, Title: p.Title}
}

// listSteps adds to the dead links what else there is to do, and keeps the most urgent steps.
func (e *evaluation) listSteps(ctx context.Context) error {
	steps := e.results.Steps
	finders := []func(context.Context) ([]campaign.Step, error){
		e.groupSteps, e.untrackedSteps, e.silentSteps, e.refusedSteps, e.unseenSteps, e.unscannedSteps,
	}
	for _, find := range finders {
		found, err := find(ctx)
		if err != nil {
			return err
		}
		steps = append(steps, found...)
	}
	steps = append(steps, e.winnerSteps()...)
	byUrgency := []string{
		stepDead, stepFull, stepUntracked, stepCodeless, stepRefused, stepSilent, stepExpiring, stepUnseen, stepWinner,
	}
	slices.SortStableFunc(steps, func(a, b campaign.Step) int {
		return cmp.Or(
			cmp.Compare(slices.Index(byUrgency, a.Kind), slices.Index(byUrgency, b.Kind)),
			strings.Compare(a.Domain+a.Slug+a.Platform+a.Branch, b.Domain+b.Slug+b.Platform+b.Branch),
		)
	})
	e.results.Steps = steps[:min(len(steps), maxSteps)]
	return nil
}

// hasEnded reports whether the results are those of a campaign that is over.
func (e *evaluation) hasEnded() bool {
	return e.results.Ends != "" && e.results.Ends < e.asked.Today().String()
}

// untrackedSteps says so if the goal counts orders that some links cannot get.
func (e *evaluation) untrackedSteps(context.Context) ([]campaign.Step, error) {
	if e.saved == nil || e.saved.GetGoal() != goalOrders || e.hasEnded() {
		return nil, nil
	}
	step := campaign.Step{Kind: stepUntracked}
	for _, p := range e.places {
		if p.LacksClickID && p.State != stateEnded {
			step.Links++
		}
	}
	if step.Links == 0 {
		return nil, nil
	}
	return []campaign.Step{step}, nil
}

// silentSteps finds the apps that have stopped sending visitors to the domains of the links.
func (e *evaluation) silentSteps(ctx context.Context) ([]campaign.Step, error) {
	domains := map[link.Domain]bool{}
	for key := range e.places {
		domains[key.Domain] = true
	}
	today := e.asked.Today()
	if len(domains) > question.MaxHintDomains || e.asked.To < today || e.asked.Limited {
		return nil, nil
	}
	var steps []campaign.Step
	for domain := range domains {
		silent, err := SilentApps(ctx, e.reader, domain, today)
		if err != nil {
			return nil, err
		}
		steps = append(steps, silent...)
	}
	return steps, nil
}

// SilentApps returns a step for each app whose visits to a domain have stopped.
func SilentApps(
	ctx context.Context, r raftstore.Reader, domain link.Domain, today clicks.Day,
) ([]campaign.Step, error) {
	silences, err := report.Silences(ctx, r, domain, today)
	if err != nil || len(silences) == 0 {
		return nil, err
	}
	platforms, err := state.Platforms(r)
	if err != nil {
		return nil, err
	}
	var steps []campaign.Step
	for _, silence := range silences {
		step := campaign.Step{
			Kind:     stepSilent,
			Domain:   string(domain),
			Platform: silence.Platform,
			Since:    silence.Last.String(),
			English:  silence.Platform,
			Chinese:  silence.Platform,
		}
		for _, platform := range platforms {
			if platform.GetId() == silence.Platform {
				step.English = platform.GetEn()
				step.Chinese = platform.GetZh()
			}
		}
		steps = append(steps, step)
	}
	return steps, nil
}

// refusedSteps says so if many visitors are being turned away.
func (e *evaluation) refusedSteps(ctx context.Context) ([]campaign.Step, error) {
	suspect := e.likeliestToRefuse()
	if suspect == nil || e.asked.To < e.asked.Today() {
		return nil, nil
	}
	statuses, err := e.asked.Most(ctx, e.reader, clicks.Status, maxValues)
	if err != nil {
		return nil, err
	}
	refused := peopleWith(statuses, refusedStatus)
	if refused < minRefused || refusedOneIn*refused < e.results.Now.People {
		return nil, nil
	}
	step := suspect.step(stepRefused)
	step.Visits = refused
	return []campaign.Step{step}, nil
}

// likeliestToRefuse returns the link at which to look for the reason of refusals: the most clicked of those that allow
// only some platforms, or else of all, since rules apply to every link. It returns nil if none was clicked.
func (e *evaluation) likeliestToRefuse() *place {
	var found *place
	for _, p := range e.places {
		if p.link != nil && p.People > 0 && (found == nil || refusesMoreLikely(p, found)) {
			found = p
		}
	}
	return found
}

// refusesMoreLikely reports whether one link is a likelier reason for refusals than another.
func refusesMoreLikely(one, other *place) bool {
	restricted := len(one.link.Allow) > 0
	otherRestricted := len(other.link.Allow) > 0
	if restricted != otherRestricted {
		return restricted
	}
	return cmp.Or(cmp.Compare(one.People, other.People), cmp.Compare(other.linkID, one.linkID)) > 0
}

// unseenSteps finds the live links through which nobody has come, and the posters through which nobody comes any more.
func (e *evaluation) unseenSteps(context.Context) ([]campaign.Step, error) {
	if e.hasEnded() || e.asked.Filter.Selects() || e.results.Now.People == 0 {
		return nil, nil
	}
	medians := e.medianPeopleByKind()
	var steps []campaign.Step
	for _, p := range e.places {
		if p.State != stateLive || p.People > 0 && p.Kind != kindPoster {
			continue
		}
		lastSeen, err := e.lastDayWithPeople(p)
		if err != nil {
			return nil, err
		}
		neverSeen := p.People == 0 && lastSeen <= e.asked.To && e.isOverdue(p, medians[p.Kind])
		if !neverSeen && !e.hasStopped(p, lastSeen) {
			continue
		}
		step := p.step(stepUnseen)
		step.LinkKind = p.Kind
		if lastSeen > 0 {
			step.Since = lastSeen.String()
		}
		steps = append(steps, step)
	}
	return steps, nil
}

// medianPeopleByKind returns how many people came through a typical link of each kind.
func (e *evaluation) medianPeopleByKind() map[string]uint64 {
	people := map[string][]uint64{}
	for _, p := range e.places {
		people[p.Kind] = append(people[p.Kind], p.People)
	}
	medians := map[string]uint64{}
	for kind, counts := range people {
		slices.Sort(counts)
		medians[kind] = counts[len(counts)/2]
	}
	return medians
}

// lastDayWithPeople returns the last recent day on which somebody came through a link, or 0.
func (e *evaluation) lastDayWithPeople(p *place) (clicks.Day, error) {
	last := clicks.Day(0)
	err := state.EachRecentDay(e.reader, p.linkID, func(day clicks.Day, count clicks.Count) {
		if count.People > 0 {
			last = max(last, day)
		}
	})
	return last, err
}

// isOverdue reports whether a link without clicks should have had some: after graceTime, or as soon as a typical link
// of its kind would have had overdueClicks in the hours since it was made.
func (e *evaluation) isOverdue(p *place, typicalPeople uint64) bool {
	if e.asked.At.Sub(p.link.CreatedAt) > graceTime {
		return true
	}
	peopleInThoseHours := uint64(0) // on all links and days
	for at := p.link.CreatedAt.Add(time.Hour); !at.After(e.asked.At); at = at.Add(time.Hour) {
		peopleInThoseHours += e.results.Hours[at.In(e.asked.Zone).Hour()]
	}
	daysWithPeople := uint64(0)
	for _, day := range e.results.Days {
		daysWithPeople += min(day.People, 1)
	}
	return peopleInThoseHours*typicalPeople >= overdueClicks*e.results.Now.People*daysWithPeople
}

// hasStopped reports whether nobody has come through a link for days in which missedClicks would have been usual for
// it, while as many came through others.
func (e *evaluation) hasStopped(p *place, lastSeen clicks.Day) bool {
	silentDays := int(e.asked.To) - int(lastSeen)
	if lastSeen < e.asked.From || silentDays <= quietDays {
		return false
	}
	activeDays := int(lastSeen-e.asked.From) + 1
	if int(p.People)*silentDays < missedClicks*activeDays {
		return false
	}
	others := uint64(0)
	for _, day := range e.results.Days[activeDays:] {
		others += day.People
	}
	return others >= missedClicks
}

// winnerSteps returns a step for each split that is decided.
func (e *evaluation) winnerSteps() []campaign.Step {
	var steps []campaign.Step
	for _, trial := range e.results.Trials {
		if trial.Winner != "" {
			steps = append(steps, campaign.Step{
				Kind:   stepWinner,
				Domain: trial.Domain,
				Slug:   trial.Slug,
				Title:  trial.Title,
				Target: trial.Winner,
				Sure:   trial.Sure,
			})
		}
	}
	return steps
}

// peopleWith returns how many people's clicks have a value.
func peopleWith(top *report.Top, value string) uint64 {
	for _, row := range top.Rows {
		if row.Value == value {
			return row.People
		}
	}
	return 0
}
