package links

import (
	"context"
	"errors"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/client"
)

// errDeclined ends a change that the user, when asked, did not want.
var errDeclined = errors.New("the link is as it was")

// confirmReach tries a change, and asks whether to make it if some visitors would go where they went. Scripts are not
// asked: they are warned afterwards.
func confirmReach(ctx context.Context, confirm *command.Confirmation, api *client.Client, call client.Call) error {
	if confirm.Yes || !confirm.CanAsk() {
		return nil
	}
	call.Change = client.Change{DryRun: true}
	_, err := api.Do(ctx, call, &client.Link{})
	problem, isProblem := errors.AsType[*client.Problem](err)
	if !isProblem || !errors.Is(err, client.ErrDryRun) || len(problem.Errors) == 0 {
		return nil // What else is wrong is reported when the change is made.
	}
	warning := problem.Errors[0]
	confirm.Line.Say("%s %s", warning.Field(), output.Printable(warning.Message))
	yes, err := confirm.Confirmed(1, "Save it all the same?")
	if err == nil && !yes {
		return errDeclined
	}
	return err
}

// printUnreached lists the links of an edit whose visitors, or some of them, go where they went.
func (e *editing) printUnreached(job *client.EditJob) {
	total := job.ReachesNobody + job.ReachesSome
	if total == 0 {
		return
	}
	e.Say("warning: the change reaches no visitor of %s, and only some visitors of %s:",
		output.Count(job.ReachesNobody, "link"), output.Count(job.ReachesSome, "link"))
	for _, warning := range job.Warnings {
		e.Say("  %s: %s %s", output.Printable(warning.Link), warning.Field, output.Printable(warning.Text))
	}
	if more := total - len(job.Warnings); more > 0 {
		e.Say("  … and %s more", output.Grouped(more))
	}
}
