package campaigns

import (
	"context"
	"net/http"
	"net/url"
	"slices"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// recipientChange is what the flags of the command recipients ask for.
type recipientChange struct{ mail, webhooks, remove []string }

func recipientsCommand(c *command.Line) *cobra.Command {
	var change recipientChange
	cmd := &cobra.Command{
		Use: "recipients NAME", Short: "Show or change who gets a campaign's reports",
		Args: usage.Args("the campaign's name"), ValidArgsFunction: cobra.NoFileCompletions,
		Example: `  suodi campaign recipients spring
  suodi campaign recipients spring --mail anna@example.com --webhook team
  suodi campaign recipients spring --remove anna@example.com`,
		RunE: func(cmd *cobra.Command, args []string) error { return change.run(cmd, c, args[0]) },
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&change.mail, "mail", nil, "add this mail `address`; can be repeated")
	flags.StringArrayVar(&change.webhooks, "webhook", nil, "add the webhook with this `name`; can be repeated")
	flags.StringArrayVar(&change.remove, "remove", nil, "remove this `address or webhook`; can be repeated")
	for _, name := range []string{"mail", "webhook", "remove"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	return cmd
}

func recipientsPath(campaign string) string {
	return "/v1/campaigns/" + url.PathEscape(campaign) + "/recipients"
}

func (change *recipientChange) run(cmd *cobra.Command, c *command.Line, campaign string) error {
	var recipients client.Recipients
	call := client.Call{Method: http.MethodGet, Path: recipientsPath(campaign)}
	got, err := c.Do(cmd.Context(), call, &recipients)
	if err == nil && len(change.mail)+len(change.webhooks)+len(change.remove) > 0 {
		call.Method = http.MethodPut
		if call.Body, err = change.applyTo(cmd, &recipients); err != nil {
			return err
		}
		recipients = client.Recipients{}
		got, err = c.Do(cmd.Context(), call, &recipients)
	}
	if err != nil || c.JSON {
		return c.WriteUnless(err, got)
	}
	return c.Table("RECIPIENT", "KIND", "STATE").Write(recipientRows(&recipients))
}

// applyTo returns the body of the request that makes the change.
func (change *recipientChange) applyTo(cmd *cobra.Command, old *client.Recipients) (map[string][]string, error) {
	mail, webhooks := old.Mail, old.Webhooks
	for _, name := range change.remove {
		if !slices.Contains(mail, name) && !slices.Contains(webhooks, name) {
			return nil, usage.Wrong(cmd, "--remove %s: is not a recipient; leave out the flags to list those", name)
		}
	}
	isRemoved := func(name string) bool { return slices.Contains(change.remove, name) }
	return map[string][]string{
		"mail":     append(slices.DeleteFunc(mail, isRemoved), change.mail...),
		"webhooks": append(slices.DeleteFunc(webhooks, isRemoved), change.webhooks...),
	}, nil
}

func recipientRows(recipients *client.Recipients) (rows [][]string) {
	for _, address := range recipients.Mail {
		state := "gets the reports"
		for _, failure := range recipients.Failures {
			if failure.Address == address {
				state = "failed: " + output.Printable(failure.Error)
			}
		}
		rows = append(rows, []string{address, "mail", state})
	}
	for _, hook := range recipients.Choices {
		state := webhookState(hook, slices.Contains(recipients.Webhooks, hook.Name))
		rows = append(rows, []string{hook.Name, "webhook, " + hook.Format, state})
	}
	return rows
}

func webhookState(hook client.WebhookChoice, isChosen bool) string {
	switch {
	case !isChosen && !hook.Always:
		return "not chosen"
	case hook.Paused:
		return "paused: reports wait"
	case hook.Always:
		return "gets the reports of all campaigns"
	}
	return "gets the reports"
}

// sendReport has a campaign's report sent now.
func sendReport(ctx context.Context, c *command.Line, campaign string) error {
	call := client.Call{Method: http.MethodPost, Path: "/v1/campaigns/" + url.PathEscape(campaign) + "/report"}
	_, err := c.Do(ctx, call, nil)
	if err == nil {
		c.Say("sent to the webhooks that receive campaign reports, and to the campaign's own recipients")
	}
	return err
}
