package evaluator

import (
	"context"
	"slices"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// groupSteps finds the groups that Today lists as due: their codes are missing or expire, or they are full.
func (e *evaluation) groupSteps(context.Context) ([]campaign.Step, error) {
	if e.hasEnded() {
		return nil, nil
	}
	var steps []campaign.Step
	for _, code := range e.liveCodes() {
		due, err := state.Due(e.reader, code.link, e.asked.At)
		if err != nil {
			return nil, err
		}
		for _, group := range due {
			step := code.step(e.groupTrouble(group))
			step.Group = group.GetName()
			step.Slot = group.GetId()
			step.Left = e.lastPlaces(group)
			steps = append(steps, step)
		}
	}
	return steps, nil
}

// lastPlaces returns the places left in a group that is due only because they are few, and otherwise 0.
func (e *evaluation) lastPlaces(group *statepb.EventSlot) uint32 {
	if !state.IsCrowded(group, e.asked.At) {
		return 0
	}
	return group.GetLeft()
}

// groupTrouble returns the kind of step for a group that is due.
func (e *evaluation) groupTrouble(group *statepb.EventSlot) string {
	hasExpired := group.GetEnds() != 0 && group.GetEnds() <= e.asked.At.Unix()
	switch {
	case group.GetWaits() || hasExpired:
		return stepCodeless
	case group.GetCounted() && group.GetLeft() == 0:
		return stepFull
	default:
		return stepExpiring
	}
}

// unscannedSteps finds the branches whose poster nobody has scanned, while those of the others were.
func (e *evaluation) unscannedSteps(context.Context) ([]campaign.Step, error) {
	if e.hasEnded() || e.asked.Filter.Selects() || !e.posters.isComplete {
		return nil, nil
	}
	var scans []uint64
	for _, p := range e.posters.byName {
		if p.Kind == kindBranch {
			scans = append(scans, p.Scans)
		}
	}
	slices.Sort(scans)
	if len(scans) == 0 || scans[len(scans)-1] < missedClicks && scans[len(scans)/2] < overdueClicks {
		return nil, nil
	}
	var steps []campaign.Step
	for _, p := range e.posters.byName {
		if p.Kind == kindBranch && p.Scans == 0 && p.code.State == stateLive {
			step := p.code.step(stepUnseen)
			step.LinkKind = kindPoster
			step.Title = p.Name
			step.Branch = p.Name
			steps = append(steps, step)
		}
	}
	return steps, nil
}
