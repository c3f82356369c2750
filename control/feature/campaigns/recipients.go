package campaigns

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/people"
	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/schedule"
	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// recipientsBody says who gets a campaign's reports.
type recipientsBody struct {
	Mail     []string `json:"mail" required:"false" maxItems:"20" doc:"Mail addresses that get the reports. New ones get them in the language of the request that adds them."`
	Webhooks []string `json:"webhooks" required:"false" maxItems:"32" doc:"Names of the webhooks that the campaign has chosen."`

	Choices  []webhookChoice `json:"choices" required:"false" maxItems:"32" doc:"Webhooks that the campaign may choose, or that get its reports anyway."`
	Failures []mailFailure   `json:"failures" required:"false" maxItems:"20" doc:"Addresses to which the last attempt to send a report failed. It is repeated for three days."`
	CanMail  bool            `json:"can_mail" required:"false" doc:"Whether a mail server is configured."`
}

type mailFailure struct {
	Address string    `json:"address"`
	At      time.Time `json:"at"`
	Error   string    `json:"error"`
}

type webhookChoice struct {
	Name   string `json:"name"`
	Format string `json:"format"`
	Always bool   `json:"always" doc:"It gets the reports whether it is chosen or not, because it has the event campaign.report."`
	Paused bool   `json:"paused,omitempty" doc:"Reports wait until an owner resumes or adopts it."`
}

type recipientsOutput struct{ Body recipientsBody }

type putRecipientsInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	Body    recipientsBody
	RawBody []byte
}

func (s *Service) registerRecipients(to *endpoint.Operations) {
	get := endpoint.Operation(
		"get-campaign-recipients", "GET /v1/campaigns/{name}/recipients", "campaigns",
		"Show who gets a campaign's reports",
	)
	endpoint.Register(to, get, s.getRecipients)

	put := endpoint.Operation(
		"put-campaign-recipients", "PUT /v1/campaigns/{name}/recipients", "campaigns",
		"Replace the mail addresses and webhooks that get a campaign's reports",
	)
	put.Description = "They get the reports of this campaign only, and stay when the campaign itself is replaced. Only mail and webhooks are read from the request."
	endpoint.Register(to, put, s.putRecipients)
}

// ownCampaign returns a campaign that the caller may change.
func ownCampaign(ctx context.Context, r raftstore.Reader, name string) (*state.Campaign, error) {
	saved, err := state.GetCampaign(r, name)
	if err != nil {
		return nil, err
	}
	if saved == nil || !saved.ChangeableWith(endpoint.CallerOf(ctx).Grant()) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no campaign "+name)
	}
	return saved, nil
}

func (s *Service) getRecipients(ctx context.Context, in *endpoint.NamePath) (*recipientsOutput, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*recipientsOutput, error) {
		saved, err := ownCampaign(ctx, r, in.Name)
		if err != nil {
			return nil, err
		}
		out := &recipientsOutput{}
		if err := out.Body.fillMail(r, saved); err != nil {
			return nil, err
		}
		if err := s.fillWebhooks(&out.Body, r, saved); err != nil {
			return nil, err
		}
		out.Body.CanMail, err = canMail(r)
		return out, err
	})
}

func canMail(r raftstore.Reader) (bool, error) {
	settings, _, err := state.Mail(r)
	return settings.GetHost() != "", err
}

// fillMail sets a campaign's addresses, and says which of them the last report has not reached.
func (b *recipientsBody) fillMail(r raftstore.Reader, saved *state.Campaign) error {
	tries, err := state.Deliveries(r, state.ReportMail)
	if err != nil {
		return err
	}
	b.Mail, b.Failures = []string{}, []mailFailure{}
	for _, recipient := range saved.GetRecipients().GetMail() {
		address := recipient.GetAddress()
		b.Mail = append(b.Mail, address)
		last := slices.IndexFunc(tries, func(try *statepb.Delivery) bool {
			return try.GetEvent().GetCampaign() == saved.GetName() && try.GetEvent().GetMailTo() == address
		})
		if last >= 0 && tries[last].GetError() != "" {
			at := time.Unix(0, tries[last].GetAt()).UTC()
			b.Failures = append(b.Failures, mailFailure{Address: address, At: at, Error: tries[last].GetError()})
		}
	}
	return nil
}

// fillWebhooks sets the webhooks that a campaign may choose, and those that it has chosen.
func (s *Service) fillWebhooks(body *recipientsBody, r raftstore.Reader, saved *state.Campaign) error {
	all, err := state.Webhooks(r)
	if err != nil {
		return err
	}
	report := schedule.ReportNow(saved, s.Now())
	tags, err := report.Tags(r, s.Search)
	if err != nil {
		return err
	}
	mandates := state.NewMandates(r, s.Now())
	body.Webhooks, body.Choices = []string{}, []webhookChoice{}
	isClosed := func(hook state.Webhook) bool { return !saved.MayChoose(&hook, tags) }
	for _, hook := range slices.DeleteFunc(all, isClosed) {
		holds, err := mandates.Holds(hook.Mandate())
		if err != nil {
			return err
		}
		if saved.HasChosen(&hook) {
			body.Webhooks = append(body.Webhooks, hook.GetName())
		}
		wantsReports := slices.Contains(hook.GetEvents(), state.EventReport)
		body.Choices = append(body.Choices, webhookChoice{
			Name:   hook.GetName(),
			Format: hook.GetFormat(),
			Always: wantsReports,
			Paused: hook.GetPaused() || !holds,
		})
	}
	return nil
}

func (s *Service) putRecipients(ctx context.Context, in *putRecipientsInput) (*recipientsOutput, error) {
	put, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*statepb.PutCampaign, error) {
		saved, err := ownCampaign(ctx, r, in.Name)
		if err != nil {
			return nil, err
		}
		recipients := &statepb.ReportRecipients{}
		if recipients.Mail, err = checkMail(ctx, r, saved, in.Body.Mail); err != nil {
			return nil, err
		}
		if recipients.Webhooks, err = s.checkWebhooks(r, saved, in.Body.Webhooks); err != nil {
			return nil, err
		}
		changed := proto.CloneOf(saved.Campaign)
		changed.Recipients = recipients
		changed.Authorship = nil // The state signs it.
		expected := feed.FromRevision(saved.Revision)
		return &statepb.PutCampaign{Campaign: changed, Expected: expected, SetsRecipients: true}, nil
	})
	if err != nil {
		return nil, err
	}
	const operation = "PUT /v1/campaigns/recipients"
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, operation, in.Name+" "+string(in.RawBody))
	_, _, err = s.Change(ctx, request, &statepb.Operation{Operation: &statepb.Operation_PutCampaign{PutCampaign: put}})
	if err != nil {
		return nil, err
	}
	return s.getRecipients(ctx, &in.NamePath)
}

// checkMail returns mail addresses as they are stored, each once. Those that the campaign has keep their language.
func checkMail(
	ctx context.Context, r raftstore.Reader, saved *state.Campaign, given []string,
) ([]*statepb.MailRecipient, error) {
	hasServer, err := canMail(r)
	if err != nil {
		return nil, err
	}
	var recipients []*statepb.MailRecipient
	for i, text := range given {
		field := fmt.Sprintf("mail[%d]", i)
		address, err := people.Address(text)
		if err != nil || address == "" {
			return nil, endpoint.InvalidField(field, text, "is not an e-mail address such as anna@example.com")
		}
		isSame := func(other *statepb.MailRecipient) bool { return other.GetAddress() == address }
		old := saved.GetRecipients().GetMail()
		switch known := slices.IndexFunc(old, isSame); {
		case slices.ContainsFunc(recipients, isSame):
		case known >= 0:
			recipients = append(recipients, old[known])
		case !hasServer:
			return nil, endpoint.Problem(http.StatusConflict,
				"no mail server is configured; an owner can add one in the settings")
		default:
			chinese := endpoint.CallerOf(ctx).ReadsChinese()
			recipients = append(recipients, &statepb.MailRecipient{Address: address, Chinese: chinese})
		}
	}
	return recipients, nil
}

// checkWebhooks returns the webhooks with some names, if the campaign may choose them all.
func (s *Service) checkWebhooks(
	r raftstore.Reader,
	saved *state.Campaign,
	names []string,
) ([]*statepb.ChosenWebhook, error) {
	report := schedule.ReportNow(saved, s.Now())
	tags, err := report.Tags(r, s.Search)
	if err != nil {
		return nil, err
	}
	all, err := state.Webhooks(r)
	if err != nil {
		return nil, err
	}
	var chosen []*statepb.ChosenWebhook
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		i := slices.IndexFunc(all, func(hook state.Webhook) bool { return hook.GetName() == name })
		if i < 0 || !saved.MayChoose(&all[i], tags) {
			return nil, endpoint.InvalidField("webhooks", name,
				"is not a webhook that this campaign can choose; its recipients list those")
		}
		chosen = append(chosen, &statepb.ChosenWebhook{Name: name, CreatedAt: all[i].GetCreatedAt()})
	}
	return chosen, nil
}
