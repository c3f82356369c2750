package filters

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/blocklist"
	"suodi/control/feature/filters/namedlist"
	"suodi/control/feature/filters/risk"
	"suodi/control/feature/filters/rollout"
	"suodi/control/feature/filters/staging"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// rehearsedPush returns a push with its module, however large: a rehearsal needs no chunks.
func rehearsedPush(stage *statepb.StageFilter, candidate *staging.Candidate) *statepb.Operation {
	whole := proto.CloneOf(stage)
	whole.Module = candidate.Module
	return &statepb.Operation{Operation: &statepb.Operation_StageFilter{StageFilter: whole}}
}

// awaitForecast returns a forecast with its note in the reader's language, or nil if none is made.
func awaitForecast(ctx context.Context, pending *staging.PendingForecast) *rollout.Forecast {
	forecast := pending.Wait()
	if forecast == nil || forecast.Note == "" {
		return forecast
	}
	translated := *forecast
	translated.Note = endpoint.ToReader(ctx, forecast.Note)
	return &translated
}

// assessVersion assesses the operation that puts a version in force.
func (s *Service) assessVersion(
	ctx context.Context, check *GuardCheck, candidate *staging.Candidate, operation *statepb.Operation,
) error {
	var known []risk.Finding
	halted, err := s.stage.HaltReason(ctx, candidate)
	if err != nil {
		return err
	}
	if halted != "" {
		known = append(known, risk.Finding(fmt.Sprintf("this version of %s was halted as a canary; %s", candidate.Name, halted)))
	}
	if candidate.MayRunOutOfFuel() {
		known = append(known, risk.Finding(fmt.Sprintf("this version of %s can run out of fuel on long requests", candidate.Name)))
	}
	return check.Assess(ctx, risk.Change{Kind: "filter", Name: candidate.Name, Make: risk.By(operation)}, known...)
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
	return check.Assess(ctx, risk.Change{Kind: "filter", Name: name, IsUrgent: true, Make: risk.By(operation)})
}

// assessList assesses the change of a list, if a filter uses it.
func (s *Service) assessList(
	ctx context.Context, check *GuardCheck, name string, change func(context.Context, blocklist.Store) error,
) error {
	users, err := endpoint.Latest(ctx, s.Core, namedlist.Users)
	if err != nil || len(users[name]) == 0 {
		return err
	}
	return check.Assess(ctx, risk.Change{Kind: "list", Name: name, Make: change})
}
