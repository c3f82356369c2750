package stats

import (
	"context"

	"suodi/control/api/endpoint"
	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/raftstore"
)

// AnswerFunc answers a question from the state as its viewer sees it.
type AnswerFunc func(raftstore.Reader, *question.Question) error

// ViewerOf returns the sender of a request as a viewer of figures.
func ViewerOf(ctx context.Context) question.Viewer {
	return question.Viewer{Grant: endpoint.CallerOf(ctx).Grant()}
}

// Ask calls answer with the question for a filter, which includes its links and the clicks that wait at edges.
func (s *Service) Ask(ctx context.Context, viewer question.Viewer, filter question.Filter, answer AnswerFunc) error {
	return s.askWithoutLinks(ctx, viewer, filter, func(r raftstore.Reader, q *question.Question) error {
		if err := q.AddLinks(ctx, r); err != nil {
			return err
		}
		return answer(r, q)
	})
}

// askWithoutLinks is Ask for answers that add the question's links themselves, if they need them.
func (s *Service) askWithoutLinks(
	ctx context.Context, viewer question.Viewer, filter question.Filter, answer AnswerFunc,
) error {
	// Edges are asked first: the state then says which of their clicks have arrived in the meantime.
	waiting := s.waitingClicks(ctx, viewer, filter)
	return s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		r = viewer.Sees(r)
		q, err := s.asker.Ask(r, viewer, filter)
		if err != nil {
			return err
		}
		q.Uncounted, err = report.NewUncounted(r, waiting)
		if err != nil {
			return err
		}
		return answer(r, q)
	})
}

// waitingClicks returns the clicks that match a filter and have not been sent by edges yet. It uses this node's state,
// which may be stale, and ignores errors in the filter: the caller reports them from the latest state.
func (s *Service) waitingClicks(ctx context.Context, viewer question.Viewer, filter question.Filter) []clicks.Waiting {
	if s.Waiting.Ask == nil {
		return nil
	}
	wait := endpoint.ShortWait
	if s.Waiting.AreOld(ctx) {
		wait = endpoint.LongWait
	} else if filter.Tag != "" || filter.Space != "" || filter.Saved != "" {
		return nil // Finding its links would take longer than clicks wait.
	}
	subjects, err := endpoint.Local(ctx, s.Core, func(r raftstore.Reader) ([]clicks.Subject, error) {
		r = viewer.Sees(r)
		q, err := s.asker.Ask(r, viewer, filter)
		if err != nil {
			return nil, err
		}
		return currentSubjects(ctx, r, q)
	})
	if err != nil {
		return nil
	}
	return s.Waiting.Of(ctx, subjects, wait)
}

// currentSubjects returns those of a question's subjects that count on a day of which clicks may still be waiting.
func currentSubjects(ctx context.Context, r raftstore.Reader, q *question.Question) ([]clicks.Subject, error) {
	oldestDay := question.DayIn(q.At.Add(-clicks.MaxWindow), q.Zone)
	if q.To < oldestDay {
		return nil, nil
	}
	if err := q.AddLinks(ctx, r); err != nil {
		return nil, err
	}
	var subjects []clicks.Subject
	for _, subject := range q.Subjects {
		if subject.To >= oldestDay {
			subjects = append(subjects, subject.Subject)
		}
	}
	return subjects, nil
}
