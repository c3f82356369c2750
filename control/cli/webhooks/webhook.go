package webhooks

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// Command returns the command webhook.
func Command(c *command.Line) *cobra.Command {
	cmd := c.Remote(usage.Group("webhook", "Send link events to other services",
		"Send link events to other services: each event is sent to a URL with POST, and retried for up to a day."))
	webhooks := command.Objects[client.Webhook]{One: "webhook", Many: "webhooks"}
	cmd.AddCommand(
		webhooks.List(c, "List the webhooks", row, "NAME", "FORMAT", "EVENTS", "STATE", "URL"),
		webhooks.Show(c, "Show a webhook and its pending events", func(w *client.Webhook) [][2]string {
			return append(pairs(w), webhooks.OrphanPair(w.Name, w.Orphaned, "delivery is paused and events wait"))
		}),
		setCommand(c, webhooks),
		webhooks.Adopt(c, "Adopt a webhook, so that its events are delivered again"),
		webhooks.Delete(c, "Delete a webhook and its undelivered events"),
		testCommand(c), logCommand(c), redeliverCommand(c),
	)
	return cmd
}

func row(w *client.Webhook) []string {
	state := fmt.Sprintf("%d waiting", w.Waiting)
	if w.Paused {
		state += ", paused"
	}
	if w.Orphaned {
		state += ", " + command.OrphanState(w.Orphaned)
	}
	if w.Dropped+w.GivenUp > 0 {
		state += fmt.Sprintf(", %d lost", w.Dropped+w.GivenUp)
	}
	return []string{w.Name, w.Format, strings.Join(w.Events, " "), state, output.Shorten(w.URL, output.URLWidth)}
}

func pairs(w *client.Webhook) [][2]string {
	order := map[string]string{"link": "for each link", "strict": "across all links"}[w.Order]
	shown := [][2]string{
		{"url", w.URL},
		{"format", w.Format},
		{"events", strings.Join(w.Events, " ")},
		{"in order", order},
		{"waiting", strconv.Itoa(w.Waiting)},
		{"dropped", strconv.Itoa(w.Dropped)},
		{"undeliverable", strconv.Itoa(w.GivenUp)},
	}
	if w.Batch > 0 {
		shown = append(shown, [2]string{"per request", fmt.Sprintf("up to %d events", w.Batch)})
	}
	if w.Paused {
		shown = append(shown, [2]string{"paused", "yes"})
	}
	if w.Dropped+w.GivenUp > 0 {
		shown = append(shown, [2]string{"", "`suodi events` shows the events of the last few days, including lost ones"})
	}
	return shown
}

// editWebhook changes the fields that the command line gives.
func editWebhook(c *command.Line, cmd *cobra.Command, args []string, fields command.Fields) error {
	if len(args) > 1 {
		fields["url"] = args[1]
		fields["paused"] = false // Scripts resume a webhook by setting it again without --paused.
	}
	if fields["url"] == nil {
		return usage.Args("the webhook's name", "the URL")(cmd, args)
	}
	delete(fields, "order") // The server keeps it. For a chat it shows strict, whatever was chosen.
	if format := cmd.Flags().Lookup("format"); format.Changed && format.Value.String() != "generic" {
		delete(fields, "batch") // Chats take one event at a time.
	}
	fields.Take(cmd, map[string]string{
		"event": "events", "format": "format", "secret": "secret", "tag": "tag", "paused": "paused", "order": "order",
		"batch": "batch",
	})
	fields.DropEmpty("format", "order")
	of := cmd.Flags().Lookup("link")
	if !of.Changed {
		return nil
	}
	fields["domain"], fields["slug"] = "", ""
	if of.Value.String() == "" {
		return nil
	}
	s, err := c.Connect()
	if err != nil {
		return err
	}
	key, err := s.Find(cmd.Context(), of.Value.String())
	fields["domain"], fields["slug"] = key.Domain, key.Slug
	return err
}

func setCommand(c *command.Line, webhooks command.Objects[client.Webhook]) *cobra.Command {
	cmd := webhooks.Set(c, &cobra.Command{
		Use: "set NAME [URL]", Short: "Create or change a webhook",
		Args: usage.ArgsFrom("the webhook's name", "the URL"),
		Long: "Create a webhook or change it. Settings that are not given stay the same, and an empty value removes a setting.",
		Example: `  suodi webhook set ops https://hooks.example.com/suodi --secret "$SECRET"
  suodi webhook set team "$DINGTALK_URL" --format dingtalk --secret "$SECRET" --event link.banned --event link.expired
  suodi webhook set launch https://hooks.example.com/clicks --event clicks --tag launch`,
	}, func(cmd *cobra.Command, args []string, fields command.Fields) (client.Change, error) {
		return client.Change{}, editWebhook(c, cmd, args, fields)
	}, func(w *client.Webhook) string {
		if w.Paused {
			return fmt.Sprintf("webhook %s is paused until you set --paused=false", w.Name)
		}
		return fmt.Sprintf("webhook %s receives %s", w.Name, strings.Join(w.Events, ", "))
	})
	kinds := []string{
		"link.created",
		"link.updated",
		"link.banned",
		"link.expired",
		"link.deleted",
		"link.restored",
		"link.quota_reached",
		"link.dead",
		"link.first_click",
		"live.due",
		"live.unreachable",
		"week.today",
		"campaign.report",
		"campaign.off_course",
		"app_silent",
		"rules.risky_change",
		"clicks",
	}
	formats := []string{"generic", "wecom", "dingtalk", "feishu", "slack", "mail"}
	cmd.Flags().StringArray("event", nil, "`type` of event to deliver; can be repeated: "+strings.Join(kinds, ", ")+"; default: all except clicks, which are sent once a second; none: only the reports of campaigns that choose it")
	cmd.Flags().String("format", "generic", "message `format`: "+strings.Join(formats, ", "))
	cmd.Flags().String("secret", "", "`secret` to sign deliveries with; empty for no signature")
	cmd.Flags().String("tag", "", "only events for links with this `tag`")
	cmd.Flags().String("link", "", "only events for this `link`")
	cmd.Flags().Bool("paused", false, "hold back events until you set --paused=false, or set the URL again without --paused")
	cmd.Flags().String("order", "", "`order` of events: link (in order for each link) or strict (in order across all links); default: link")
	cmd.Flags().Int("batch", 0, "deliver up to `n` events per request, as a list; 0 for one event per request")
	usage.Complete(cmd, "order", cobra.FixedCompletions([]string{"link", "strict"}, cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "event", cobra.FixedCompletions(kinds, cobra.ShellCompDirectiveNoFileComp))
	usage.Complete(cmd, "format", cobra.FixedCompletions(formats, cobra.ShellCompDirectiveNoFileComp))
	for _, name := range []string{"secret", "tag", "link", "batch"} {
		usage.Complete(cmd, name, cobra.NoFileCompletions)
	}
	return cmd
}

func testCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "test NAME", Short: "Send a test event to a webhook", Args: usage.Args("the webhook's name"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if _, err := command.Send(cmd.Context(), c, (*client.Client).TestWebhook, client.TestWebhookRequest{Name: args[0]}); err != nil {
				return err
			}
			c.Say("the event was queued; `suodi webhook log %s` shows the result", args[0])
			return nil
		},
	}
}

func logCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "log NAME", Short: "Show a webhook's latest delivery attempts", Args: usage.Args("the webhook's name"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			list, got, err := command.Ask(cmd.Context(), c, (*client.Client).ListDeliveries, client.ListDeliveriesRequest{Name: args[0]})
			if err != nil || c.JSON {
				return c.WriteUnless(err, got)
			}
			var rows [][]string
			for _, d := range list.Deliveries {
				went := "arrived"
				if d.Error != "" {
					went = d.Error
				}
				if d.GivenUp {
					went += "; no more attempts"
				}
				rows = append(rows, []string{
					strconv.Itoa(d.Number), output.Time(d.At), d.Event.Type, strconv.Itoa(d.Event.Count), strconv.Itoa(d.Status), fmt.Sprintf("%.0f ms", d.TookMS), went,
				})
			}
			return c.Table("NUMBER", "AT", "EVENT", "LINKS", "STATUS", "TOOK", "RESULT").Write(rows)
		},
	}
}

func redeliverCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "redeliver NAME NUMBER", Short: "Deliver an event again", Args: usage.Args("the webhook's name", "the delivery's number (`suodi webhook log`)"),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			number, err := strconv.Atoi(args[1])
			if err != nil {
				return usage.Wrong(cmd, "%q is not a delivery number", args[1])
			}
			_, err = command.Send(cmd.Context(), c, (*client.Client).RedeliverDelivery, client.RedeliverDeliveryRequest{Name: args[0], Number: number})
			return err
		},
	}
}
