package filters

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/blocklist"
	"suodi/control/feature/filters/caution"
	"suodi/control/feature/filters/namedlist"
	"suodi/control/feature/filters/risk"
	"suodi/control/feature/filters/staging"
	"suodi/control/state/statepb"
)

// rehearsedPush returns a push with its module, however large: a rehearsal needs no chunks.
func rehearsedPush(stage *statepb.StageFilter, candidate *staging.Candidate) *statepb.Operation {
	whole := proto.CloneOf(stage)
	whole.Module = candidate.Module
	return &statepb.Operation{Operation: &statepb.Operation_StageFilter{StageFilter: whole}}
}

// assessVersion assesses the operation that puts a version in force.
func (s *Service) assessVersion(
	ctx context.Context, check *caution.Check, candidate *staging.Candidate, operation *statepb.Operation,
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

// assessList assesses the change of a list, if a filter uses it.
func (s *Service) assessList(
	ctx context.Context, check *caution.Check, name string, change func(context.Context, blocklist.Store) error,
) error {
	users, err := endpoint.Latest(ctx, s.Core, namedlist.Users)
	if err != nil || len(users[name]) == 0 {
		return err
	}
	return check.Assess(ctx, risk.Change{Kind: "list", Name: name, Make: change})
}
