package webhooks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"suodi/control/access/people"
	"suodi/control/api/endpoint"
	"suodi/control/feature/webhooks/webhook"
	"suodi/control/lib/dial"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

type putWebhookInputBody struct {
	URL    string   `json:"url" maxLength:"2048" doc:"Where events are sent: an http or https address on the public internet, or, with the format mail, a mailto address."`
	Events []string `json:"events,omitempty" doc:"Types of events: link.created, link.updated, link.banned, link.expired, link.deleted, link.restored, link.quota_reached, link.dead, link.first_click, live.due, live.unreachable, week.today, campaign.report, campaign.off_course, app_silent, rules.risky_change, clicks; default: all but clicks, which are sent once a second. With none alone, it gets only the reports of the campaigns that choose it."`
	Domain string   `json:"domain,omitempty" maxLength:"253" doc:"Only events for links on this domain; default: all domains, or the default domain if slug is given."`
	Slug   string   `json:"slug,omitempty" maxLength:"2000" doc:"Only events for this link, even after a rename that keeps this slug as an alias."`
	Tag    string   `json:"tag,omitempty" maxLength:"64" doc:"Only events for links that have this tag."`
	Format string   `json:"format,omitempty" enum:"generic,wecom,dingtalk,feishu,slack,mail" doc:"Message format; default generic."`
	Secret *string  `json:"secret,omitempty" maxLength:"256" doc:"Key that deliveries are signed with; if left out, the current one is kept; empty: none."`
	Paused bool     `json:"paused,omitempty" doc:"Events wait until it is resumed."`
	Order  string   `json:"order,omitempty" enum:"link,strict" doc:"link: events for the same link arrive in order; events for different links are sent in parallel. strict: all events arrive in order, one request after another. If left out, the current order is kept; a new webhook gets link."`
	Batch  uint32   `json:"batch,omitempty" maximum:"100" doc:"Maximum number of events in a request, which then has the body {\"events\": […]}; 0 or left out: each request is one event."`
}

func (s *Service) putWebhook(
	ctx context.Context, in *endpoint.PutInput[putWebhookInputBody], expected *feedpb.Revision,
) (*statepb.Operation, error) {
	hook, err := s.checkWebhook(in.Name, &in.Body)
	if err != nil {
		return nil, err
	}
	if in.Body.Domain != "" || in.Body.Slug != "" {
		checker, err := s.LatestChecker(ctx)
		if err != nil {
			return nil, err
		}
		hook.Domain, hook.Slug, err = in.Body.links(checker.View)
		if err != nil {
			return nil, err
		}
	}
	put := &statepb.PutWebhook{Webhook: hook, Expected: expected, KeepSecret: in.Body.Secret == nil}
	if in.Body.Order == "" {
		// Until an upgrade is finalized, all events are in order, so there is no order to keep.
		put.KeepOrder, err = endpoint.Latest(ctx, s.Core, state.KeepsEvents)
	}
	return &statepb.Operation{Operation: &statepb.Operation_PutWebhook{PutWebhook: put}}, err
}

// checkWebhook returns a webhook as it is stored, but for its domain and slug.
func (s *Service) checkWebhook(name string, fields *putWebhookInputBody) (*statepb.Webhook, error) {
	url, err := s.checkReceiver(fields.URL, fields.Format)
	if err != nil {
		return nil, err
	}
	events, err := checkEventTypes(fields.Events)
	if err != nil {
		return nil, err
	}
	hook := &statepb.Webhook{
		Name:     name,
		Url:      url,
		Events:   events,
		Format:   cmp.Or(fields.Format, webhook.Generic),
		Paused:   fields.Paused,
		Parallel: fields.Order == orderByLink,
		Batch:    fields.Batch,
	}
	if hook.Batch > 0 && hook.Format != webhook.Generic {
		return nil, endpoint.InvalidField("batch", strconv.Itoa(int(hook.Batch)),
			"is only for the format generic: a chat gets one message for each event")
	}
	if fields.Secret != nil {
		hook.Secret = *fields.Secret
	}
	if hook.Secret != "" && (hook.Format == webhook.WeCom || hook.Format == webhook.Slack) {
		return nil, endpoint.InvalidField("secret", "",
			fmt.Sprintf("has no effect: %s robots do not accept signatures; leave it out", hook.Format))
	}
	tag, problem := link.CleanTag("tag", fields.Tag)
	if problem != nil {
		return nil, problem
	}
	hook.Tag = tag
	return hook, nil
}

// checkReceiver returns the URL of a webhook with a format as it is stored. Private addresses are refused unless the
// node allows them; names that resolve to one are refused when they are dialled.
func (s *Service) checkReceiver(url, format string) (string, error) {
	recipient, isMail := strings.CutPrefix(url, "mailto:")
	if isMail || format == webhook.Mail {
		address, err := people.Address(recipient)
		if !isMail || format != webhook.Mail || err != nil || address == "" {
			return "", endpoint.InvalidField("url", url,
				"and format do not match: an address such as mailto:anna@example.com requires the format mail, and vice versa")
		}
		return "mailto:" + address, nil
	}
	destination, err := link.ParseDestination(url, link.DestinationPolicy{})
	if problem, ok := errors.AsType[*link.FieldError](err); ok {
		// The answer does not repeat the URL: whoever knows that of a chat's robot can post there.
		return "", link.Refuse("url", "", problem.Reason, problem.Hint)
	}
	if err != nil {
		return "", err
	}
	host, err := netip.ParseAddr(strings.Trim(string(destination.Host), "[]"))
	if err == nil && !s.mayReach(host) {
		return "", endpoint.InvalidField("url", url,
			"is not on the public internet; start the nodes with --private-webhooks yes to allow it")
	}
	return destination.URL, nil
}

func (s *Service) mayReach(host netip.Addr) bool {
	return dial.Public(host) || s.webhookAddresses != nil && s.webhookAddresses(netip.AddrPortFrom(host, 0))
}

// checkEventTypes returns the types of events that a webhook asks for, sorted and each once, or the default ones.
func checkEventTypes(given []string) ([]string, error) {
	if len(given) == 0 {
		return state.DefaultEventTypes(), nil
	}
	events := slices.Compact(slices.Sorted(slices.Values(given)))
	for _, event := range events {
		if event != state.NoEvents && !slices.Contains(state.EventTypes(), event) {
			known := strings.Join(state.EventTypes(), ", ")
			return nil, endpoint.InvalidField("events", event, "is not an event type; use "+known)
		}
	}
	return events, nil
}

// links returns the domain whose events a webhook receives, and the slug if it is about one link, as they are stored.
func (b *putWebhookInputBody) links(view *catalog.View) (domain, slug string, err error) {
	name := view.Default
	if b.Domain != "" {
		name, err = link.ParseDomain(b.Domain)
		if err != nil {
			return "", "", err
		}
	}
	settings, known := view.Domains[name]
	if !known {
		return "", "", endpoint.InvalidField("domain", b.Domain,
			"is not registered; GET /v1/domains lists the registered domains")
	}
	if b.Slug == "" {
		return string(name), "", nil
	}
	parsed, err := link.ParseSlug(b.Slug)
	if settings.GetFoldCase() {
		parsed = parsed.Fold()
	}
	return string(name), string(parsed), err
}
