package state

import (
	"bytes"
	"encoding/binary"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// ReportMail is the name of the outbox in which reports wait for the mail addresses of their campaigns. It is kept and
// delivered like that of a webhook, whose names have no space. Changing it breaks compatibility.
const ReportMail = "campaign reports"

// NoEvents is in place of the events of a webhook that gets only the reports of the campaigns that choose it.
const NoEvents = "none"

// ReportMailbox returns the outbox ReportMail, as a webhook whose events each name their own address.
func ReportMailbox(r raftstore.Reader) (*Webhook, error) {
	outbox, err := getOutbox(r, ReportMail)
	return &Webhook{Webhook: &statepb.Webhook{Name: ReportMail, Format: "mail"}, Outbox: outbox}, err
}

// HasChosen reports whether a campaign sends its reports to a webhook. A new one under the same name is another.
func (c *Campaign) HasChosen(w *Webhook) bool {
	return slices.ContainsFunc(c.GetRecipients().GetWebhooks(), func(chosen *statepb.ChosenWebhook) bool {
		return chosen.GetName() == w.GetName() && chosen.GetCreatedAt() == w.GetCreatedAt()
	})
}

// MayChoose reports whether a webhook is open to a campaign: one that is limited to other links is not. Tags are those
// whose links are all in the campaign's place, because anybody can give a campaign any tag.
func (c *Campaign) MayChoose(w *Webhook, tags []string) bool {
	sameDomain := w.GetDomain() == "" || w.GetDomain() == c.OnDomain()
	sameTag := w.GetTag() == "" || slices.Contains(tags, w.GetTag())
	return sameDomain && sameTag && w.GetSlug() == ""
}

// reportedCampaign returns the campaign whose own recipients get an announcement, or nil.
func (a *applier) reportedCampaign(op *statepb.Announce) (*Campaign, error) {
	if op.GetCampaign() == "" {
		return nil, nil
	}
	return GetCampaign(a.batch, op.GetCampaign())
}

// mailReport puts a report into the outbox once for each of the campaign's addresses.
func (a *applier) mailReport(c *Campaign, report *statepb.EventLink) error {
	mailbox, err := ReportMailbox(a.batch)
	if err != nil {
		return err
	}
	for i, recipient := range c.GetRecipients().GetMail() {
		text := report.GetText()
		if recipient.GetChinese() {
			text = report.GetChinese()
		}
		event := a.newEvent(EventReport, i, 1, &statepb.EventLink{Title: report.GetTitle(), Text: text})
		event.MailTo = recipient.GetAddress()
		event.Campaign = c.GetName()
		if err := a.put(mailbox, event); err != nil {
			return err
		}
	}
	return nil
}

// withdrawReports takes a campaign's waiting reports out of the outboxes of those who are no longer its recipients.
// A webhook that gets all reports keeps them.
func (a *applier) withdrawReports(stored *statepb.Campaign) error {
	mailbox, err := ReportMailbox(a.batch)
	if err != nil {
		return err
	}
	err = a.withdrawFrom(mailbox, stored.GetName(), func(report *statepb.Event) bool {
		return slices.ContainsFunc(stored.GetRecipients().GetMail(), func(recipient *statepb.MailRecipient) bool {
			return recipient.GetAddress() == report.GetMailTo()
		})
	})
	if err != nil {
		return err
	}
	hooks, err := Webhooks(a.batch)
	if err != nil {
		return err
	}
	c := &Campaign{Campaign: stored}
	for i := range hooks {
		if c.HasChosen(&hooks[i]) || slices.Contains(hooks[i].GetEvents(), EventReport) {
			continue
		}
		if err := a.withdrawFrom(&hooks[i], stored.GetName(), func(*statepb.Event) bool { return false }); err != nil {
			return err
		}
	}
	return nil
}

// withdrawFrom removes a campaign's reports from an outbox, except those that stay.
func (a *applier) withdrawFrom(w *Webhook, campaign string, stays func(*statepb.Event) bool) error {
	var numbers []uint64
	err := each(a.batch, eventsOf(w.GetName()), func(key, value []byte) error {
		if !bytes.Contains(value, []byte(EventReport)) { // An outbox may be long, and decoding is slow.
			return nil
		}
		event := &statepb.Event{}
		if err := proto.Unmarshal(value, event); err != nil {
			return err
		}
		if event.GetType() == EventReport && event.GetCampaign() == campaign && !stays(event) {
			numbers = append(numbers, binary.BigEndian.Uint64(key[len(key)-8:]))
		}
		return nil
	})
	if err != nil || len(numbers) == 0 {
		return err
	}
	for _, number := range numbers {
		if err := a.endEvent(w, number, false); err != nil {
			return err
		}
	}
	if err := a.advance(w); err != nil {
		return err
	}
	return a.setPlain(outboxKey(w.GetName()), w.Outbox)
}

// dropMailRecipients takes the mail addresses off all campaigns, and the reports that wait for them out of the outbox.
func dropMailRecipients(b raftstore.Batch) error {
	all, err := Campaigns(b, "", 0, func(c *Campaign) bool { return len(c.GetRecipients().GetMail()) > 0 })
	if err != nil {
		return err
	}
	for _, c := range all {
		c.Recipients.Mail = nil
		value, err := encode(nil, c.Revision, c.Campaign)
		if err != nil {
			return err
		}
		b.Set(campaigns.key(c.GetName()), value)
	}
	b.Delete(outboxKey(ReportMail))
	for _, prefix := range [][]byte{eventsOf(ReportMail), deliveriesOf(ReportMail)} {
		b.DeleteRange(prefix, end(prefix))
	}
	return nil
}

func putCampaignVersion(op *statepb.Operation) uint32 {
	if op.GetPutCampaign().GetSetsRecipients() {
		return RecipientsVersion
	}
	return CampaignVersion
}

func announceVersion(op *statepb.Operation) uint32 {
	if op.GetAnnounce().GetCampaign() != "" {
		return RecipientsVersion
	}
	return CampaignVersion
}

// announceDomains lets whoever may change a campaign have its report sent, whatever their domains are. Any other
// announcement is for all domains.
func announceDomains(op *statepb.Operation) []string {
	if op.GetAnnounce().GetCampaign() != "" {
		return nil
	}
	return allDomains
}
