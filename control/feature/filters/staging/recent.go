package staging

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"suodi/control/feature/filters/rollout"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/wasm/abi"
)

const (
	// forecastVisits is how many visits a forecast evaluates.
	forecastVisits = 1000
	// samplingTimeout is how long all edges may take to send them.
	samplingTimeout = 3 * time.Second
)

// Recent returns recent visits: those of the first edge, and of others if these are few.
func (s *Stage) Recent(ctx context.Context) ([]rollout.Sample, error) {
	ctx, cancel := s.Within(ctx, samplingTimeout)
	defer cancel()
	var visits []rollout.Sample
	var lastErr error
	answered := false
	for _, edge := range distinct(s.answeringEdges()) {
		more, err := s.sampleOf(ctx, edge.ID, forecastVisits-len(visits))
		if err != nil {
			lastErr = err
			continue
		}
		answered = true
		visits = append(visits, more...)
		if len(visits) >= forecastVisits {
			break
		}
	}
	// An idle edge does not make up for a busy one that fails.
	areEnoughToJudge := len(visits) >= rollout.LeastPeople
	if answered && (lastErr == nil || areEnoughToJudge) {
		return visits, nil
	}
	if errors.Is(lastErr, context.DeadlineExceeded) {
		return nil, errors.New("the edges did not respond in time")
	}
	return nil, cmp.Or(lastErr, feed.ErrNoEdge)
}

// distinct returns each of some edges once. The list has one for each connection, and an edge may have two.
func distinct(edges []feed.Edge) []feed.Edge {
	return slices.CompactFunc(edges, func(a, b feed.Edge) bool { return a.ID == b.ID })
}

func (s *Stage) sampleOf(ctx context.Context, edge string, count int) ([]rollout.Sample, error) {
	ctx, cancel := s.Within(ctx, edgeTimeout)
	defer cancel()
	question := &feedpb.Ask{Ask: &feedpb.Ask_Sample{Sample: &feedpb.SampleVisits{Count: uint32(count)}}}
	answer, err := s.Backend.Ask(ctx, edge, question)
	if err != nil {
		return nil, err
	}
	return rollout.DecodeSamples(answer.GetVisits(), answer.GetLinks(), answer.GetHosts()), nil
}

// recentWith returns recent visits with those of some facts that edges leave to be worked out.
func (s *Stage) recentWith(ctx context.Context, needs abi.Facts) ([]abi.Visit, error) {
	samples, err := s.Recent(ctx)
	if err != nil {
		return nil, err
	}
	platforms, err := latest(ctx, s, Platforms)
	if err != nil {
		return nil, err
	}
	if err := rollout.AddVersions(platforms, samples, needs); err != nil {
		return nil, err
	}
	visits := make([]abi.Visit, len(samples))
	for i := range samples {
		visits[i] = samples[i].Visit
		// This is the minute in UTC. Where a zone is half an hour off, the visits are as good as any others.
		visits[i].Minute = uint8(visits[i].Time / 60 % 60)
		visits[i].Facts |= abi.FactMinute
	}
	return visits, nil
}
