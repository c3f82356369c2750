package filters

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/chinese"
	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/guard"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// NeedsConfirmation is the type of problems with a change that is made only when it is requested again with a
// confirmation.
const NeedsConfirmation = "urn:suodi:problem:needs-confirmation"

// aboutVisits is the location of findings among errors and warnings.
const aboutVisits = "visits"

// GuardInput has the parameters of every change that decides visits.
type GuardInput struct {
	Strict  bool   `query:"strict" doc:"Refuse the change with 409, unless it is confirmed, if it would refuse or divert more than a fifth of people or break a filter for them: now, once a limit is reached, or later. Default: as GET /v1/guard says; otherwise it is made with warnings and raises an event."`
	Confirm string `query:"confirm" maxLength:"253" doc:"The name of what is changed, or chain for the chain: make the change even though it would refuse or divert many people."`
}

// Warned is a part of the answer to such a change.
type Warned struct {
	Warnings []*huma.ErrorDetail `json:"warnings,omitempty" readOnly:"true" doc:"After a change that was not confirmed: how it would refuse or divert many people."`
}

// Guard is what handlers do about a change that may harm many visitors: they refuse it until it is confirmed if the
// request or the cluster is strict, and otherwise make it with a warning and an event.
type Guard struct {
	Core     *endpoint.Core
	Assessor *guard.Assessor
}

// GuardCheck is the guard's part in one request.
type GuardCheck struct {
	guard    *Guard
	input    GuardInput
	change   guard.Change
	findings []guard.Finding
}

// For begins the check of a request.
func (g *Guard) For(input GuardInput) *GuardCheck { return &GuardCheck{guard: g, input: input} }

// Assess returns a problem if a change must be confirmed first. Known are findings that the caller has made itself;
// a change that cannot be rehearsed has no others.
func (c *GuardCheck) Assess(ctx context.Context, change guard.Change, known ...guard.Finding) error {
	c.change, c.findings = change, nil
	if c.input.Confirm == change.Name {
		return nil
	}
	if change.CanBeRehearsed() {
		found, err := c.guard.Assessor.Assess(ctx, change)
		if err != nil {
			return err
		}
		c.findings = found
	}
	c.findings = append(c.findings, known...)
	if len(c.findings) == 0 {
		return nil
	}
	isRuleForAll, err := endpoint.Latest(ctx, c.guard.Core, state.IsGuardStrict)
	if err != nil || !c.input.Strict && !isRuleForAll {
		return err
	}
	return c.unconfirmed()
}

func (c *GuardCheck) unconfirmed() error {
	name := c.change.Name
	confirm := &huma.ErrorDetail{
		Location: "query.confirm",
		Message:  "must be " + name,
		Value:    endpoint.Finding{Found: name},
	}
	problem := endpoint.Problem(http.StatusConflict,
		c.text()+"; nothing was changed; to go ahead, confirm with its name", append(c.details(), confirm)...)
	problem.Type = NeedsConfirmation
	return problem
}

func (c *GuardCheck) text() string { return guard.Join(c.findings) }

func (c *GuardCheck) details() (all []*huma.ErrorDetail) {
	for _, finding := range c.findings {
		all = append(all, &huma.ErrorDetail{Location: aboutVisits, Message: string(finding)})
	}
	return all
}

// Finish returns the warnings about a change that has been made, and raises its event.
func (c *GuardCheck) Finish(ctx context.Context) Warned {
	if len(c.findings) == 0 {
		return Warned{}
	}
	translated, _ := chinese.Translate(c.text())
	note := &statepb.Command{
		Actor: endpoint.Actor(ctx), Operations: []*statepb.Operation{c.change.Note(c.text(), translated)},
	}
	// The change stands, so its answer must not be an error. Before an upgrade is finalized there are no such events.
	result, err := c.guard.Core.Backend.Propose(context.WithoutCancel(ctx), note)
	if err == nil {
		err = state.Refused(result.GetOutcomes()[0])
	}
	if err != nil {
		c.guard.Core.Logger.Warn("cannot raise event about risky change", "change", c.change.Subject(), "error", err)
	}
	return Warned{Warnings: endpoint.MistakesToReader(ctx, c.details())}
}
