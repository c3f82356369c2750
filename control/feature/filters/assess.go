package filters

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/blocklist"
	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/guard"
	"suodi/control/feature/filters/namedlist"
	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// rehearsedPush returns a push with its module, however large: a rehearsal needs no chunks.
func rehearsedPush(stage *statepb.StageFilter, candidate *vetting.Candidate) *statepb.Operation {
	whole := proto.CloneOf(stage)
	whole.Module = candidate.Module
	return &statepb.Operation{Operation: &statepb.Operation_StageFilter{StageFilter: whole}}
}

// awaitForecast returns a forecast with its note in the reader's language, or nil if none is made.
func awaitForecast(ctx context.Context, pending *forecast.Pending) *forecast.Forecast {
	made := pending.Wait()
	if made == nil || made.Note == "" {
		return made
	}
	translated := *made
	translated.Note = endpoint.ToReader(ctx, made.Note)
	return &translated
}

// assessVersion assesses the operation that puts a version in force. If it can decide the visits of only one domain,
// that is given.
func (s *Service) assessVersion(
	ctx context.Context, check *GuardCheck, candidate *vetting.Candidate,
	only link.Domain, operation *statepb.Operation,
) error {
	var known []guard.Finding
	halted, err := s.Guard.Assessor.HaltReason(ctx, candidate)
	if err != nil {
		return err
	}
	if halted != "" {
		known = append(known, guard.Finding(fmt.Sprintf("this version of %s was halted as a canary; %s", candidate.Name, halted)))
	}
	if candidate.MayRunOutOfFuel() {
		known = append(known, guard.Finding(fmt.Sprintf("this version of %s can run out of fuel on long requests", candidate.Name)))
	}
	change := guard.Change{Kind: "filter", Name: candidate.Name, Domain: only, Make: guard.By(operation)}
	return check.Assess(ctx, change, known...)
}

// assessRollback assesses a rollback, unless it only ends a canary: nothing must delay that.
func (s *Service) assessRollback(
	ctx context.Context,
	check *GuardCheck,
	name string,
	operation *statepb.Operation,
) error {
	endsCanary, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (bool, error) {
		filter, _, err := state.GetFilter(r, name)
		return filter.GetCanary() != nil, err
	})
	if err != nil || endsCanary {
		return err
	}
	return check.Assess(ctx, guard.Change{Kind: "filter", Name: name, IsUrgent: true, Make: guard.By(operation)})
}

// assessList assesses the change of a list, if a filter uses it.
func (s *Service) assessList(
	ctx context.Context, check *GuardCheck, name string, change func(context.Context, blocklist.Store) error,
) error {
	users, err := endpoint.Latest(ctx, s.Core, namedlist.Users)
	if err != nil || len(users[name]) == 0 {
		return err
	}
	return check.Assess(ctx, guard.Change{Kind: "list", Name: name, Make: change})
}
