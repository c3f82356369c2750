package stats

import (
	"context"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/clicks"
	"suodi/raftstore"
)

// waitingFor returns the clicks that match a filter and have not been sent by edges yet. It uses this
// node's state, which may be stale, and ignores errors in the filter: the caller reports them from the
// newest state.
func (s *Service) waitingFor(ctx context.Context, who endpoint.Viewer, f ClickFilter) []clicks.Waiting {
	if s.Waiting.Ask == nil {
		return nil
	}
	wait := endpoint.ShortWait
	if s.Waiting.AreOld(ctx) {
		wait = endpoint.LongWait
	} else if f.Tag+f.Space+f.Saved != "" { // finding its links would take longer than clicks wait
		return nil
	}
	var subjects []clicks.Subject
	err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		r = who.Sees(r)
		asked, err := s.Question(r, who, f)
		if err != nil {
			return err
		}
		today, _ := clicks.DayOf(asked.At.Add(-clicks.MaxWindow).In(asked.Zone))
		if asked.To < today {
			return nil
		}
		if err := s.AddTagged(ctx, r, asked); err != nil {
			return err
		}
		for i := range asked.Subjects {
			if subject := &asked.Subjects[i]; subject.To >= today {
				subjects = append(subjects, subject.Subject)
			}
		}
		return nil
	})
	if err != nil {
		return nil
	}
	return s.Waiting.Of(ctx, subjects, wait)
}
