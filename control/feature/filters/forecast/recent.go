package forecast

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
)

const (
	// forecastVisits is how many visits a forecast evaluates.
	forecastVisits = 1000
	// samplingTimeout is how long all edges may take to send them.
	samplingTimeout = 3 * time.Second
)

// Recent returns recent visits: those of the first edge, and of others if these are few.
func (f *Forecaster) Recent(ctx context.Context) ([]Sample, error) {
	ctx, cancel := f.Admitter.Within(ctx, samplingTimeout)
	defer cancel()
	var visits []Sample
	var lastErr error
	answered := false
	for _, edge := range distinct(f.Admitter.AnsweringEdges()) {
		more, err := f.sampleOf(ctx, edge.ID, forecastVisits-len(visits))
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
	areEnoughToJudge := len(visits) >= LeastPeople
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

func (f *Forecaster) sampleOf(ctx context.Context, edge string, count int) ([]Sample, error) {
	ctx, cancel := f.Admitter.Within(ctx, vetting.EdgeTimeout)
	defer cancel()
	question := &feedpb.Ask{Ask: &feedpb.Ask_Sample{Sample: &feedpb.SampleVisits{Count: uint32(count)}}}
	answer, err := f.Admitter.Backend.Ask(ctx, edge, question)
	if err != nil {
		return nil, err
	}
	return DecodeSamples(answer.GetVisits(), answer.GetLinks(), answer.GetHosts()), nil
}
