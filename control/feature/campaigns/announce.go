package campaigns

import (
	"context"
	"errors"
	"net/http"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/campaigns/evaluator"
	"suodi/control/feature/campaigns/schedule"
	"suodi/control/feature/stats/question"
	"suodi/control/lib/repeat"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// announceInterval is how often a node looks whether something is due.
const announceInterval = time.Minute

// mailPause is the least time between two reports by mail that somebody asks for.
const mailPause = time.Minute

type sendReportInput struct {
	endpoint.NamePath
	endpoint.WriteInput
}

func (s *Service) registerReports(to *endpoint.Operations) {
	send := endpoint.Operation(
		"send-campaign-report", "POST /v1/campaigns/{name}/report", "campaigns",
		"Send a campaign's report now to those who receive it every Monday",
	)
	send.DefaultStatus = http.StatusAccepted
	endpoint.Register(to, send, s.sendReport)
}

// mailRate is how often one user or token may have reports mailed by each node. Editors can enter any address, and
// the mail comes from the operator's server.
var mailRate = auth.Rate{PerSecond: 1 / time.Hour.Seconds(), Burst: 20}

func (s *Service) sendReport(ctx context.Context, in *sendReportInput) (*endpoint.ChangeResult, error) {
	saved, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*state.Campaign, error) {
		return s.reportingCampaign(ctx, r, in.Name)
	})
	if err != nil {
		return nil, err
	}
	isMailed := len(saved.GetRecipients().GetMail()) > 0
	if isMailed && !s.mailedReports.Take(endpoint.Actor(ctx), mailRate, time.Now()).OK {
		return nil, endpoint.Problem(http.StatusConflict, "you have mailed many reports today; try again in an hour")
	}
	report := schedule.ReportNow(saved, s.Now())
	operation, err := s.announceOperation(ctx, &report)
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusAccepted, "POST /v1/campaigns/report", in.Name)
	return s.ChangeWithoutBody(ctx, request, operation)
}

// reportingCampaign returns a campaign whose report the caller may have sent.
func (s *Service) reportingCampaign(ctx context.Context, r raftstore.Reader, name string) (*state.Campaign, error) {
	saved, err := ownCampaign(ctx, r, name)
	if err != nil {
		return nil, err
	}
	holds, err := state.NewMandates(r, s.Now()).Holds(saved.Mandate())
	if err != nil {
		return nil, err
	}
	if !holds {
		return nil, endpoint.Problem(http.StatusConflict,
			"the reports of campaign "+name+" are paused, because one of its authors can no longer see its figures; adopt it first")
	}
	return saved, s.checkMailPause(r, saved)
}

// checkMailPause refuses to mail a report again at once: its recipients have not asked for any.
func (s *Service) checkMailPause(r raftstore.Reader, saved *state.Campaign) error {
	if len(saved.GetRecipients().GetMail()) == 0 {
		return nil
	}
	report := schedule.ReportNow(saved, s.Now())
	last, err := state.Announced(r, report.About)
	if err == nil && s.Now().Sub(time.Unix(last, 0)) < mailPause {
		return endpoint.Problem(http.StatusConflict, "the report was sent less than a minute ago; wait before sending it again")
	}
	return err
}

// KeepAnnouncing sends the reports and alarms that are due, until ctx ends.
func (s *Service) KeepAnnouncing(ctx context.Context) {
	attempts := schedule.Attempts{}
	repeat.NowAndEvery(ctx, announceInterval, func() {
		if err := s.announceDue(ctx, attempts); err != nil && ctx.Err() == nil {
			s.Logger.Warn("cannot send reports and alarms, retrying", "error", err)
		}
	})
}

// announceDue sends what is due. One announcement that fails does not hold up the others.
func (s *Service) announceDue(ctx context.Context, attempts schedule.Attempts) error {
	due, err := endpoint.Local(ctx, s.Core, s.findDue)
	errs := []error{err}
	for i := range due {
		if attempts.IsFinished(&due[i]) {
			continue
		}
		err := s.announce(ctx, &due[i])
		attempts.Note(&due[i], err)
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

func (s *Service) findDue(r raftstore.Reader) ([]schedule.Announcement, error) {
	version, err := state.ClusterVersion(r)
	if err != nil || version < state.CampaignVersion {
		return nil, err
	}
	view, err := s.Catalog.Read(r)
	if err != nil {
		return nil, err
	}
	return schedule.Due(r, view, s.Now())
}

func (s *Service) announce(ctx context.Context, announcement *schedule.Announcement) error {
	operation, err := s.announceOperation(ctx, announcement)
	if err != nil || operation == nil {
		return err
	}
	command := &statepb.Command{Actor: state.SystemActor, Operations: []*statepb.Operation{operation}}
	_, err = s.Backend.Propose(ctx, command)
	return err
}

// announceOperation returns the operation that adds an announcement's event, or nil if there is nothing to say.
func (s *Service) announceOperation(
	ctx context.Context, announcement *schedule.Announcement,
) (*statepb.Operation, error) {
	var text schedule.Text
	var err error
	if announcement.Campaign != nil {
		text, err = s.resultsText(ctx, announcement)
	} else {
		text, err = s.silenceText(ctx, announcement.Domain)
	}
	if err != nil || text.English == "" {
		return nil, err
	}
	return endpoint.Local(ctx, s.Core, func(r raftstore.Reader) (*statepb.Operation, error) {
		return announcement.Operation(r, s.Search, text)
	})
}

// resultsText says a campaign's results, if they are worth it. They have nothing from outside its place, whoever has
// them sent.
func (s *Service) resultsText(ctx context.Context, announcement *schedule.Announcement) (schedule.Text, error) {
	saved := announcement.Campaign
	viewer := question.Viewer{Grant: auth.Viewing(saved.Reach), Given: saved.GetName()}
	results, err := s.resultsOf(ctx, viewer, announcement.Filter)
	if err != nil || !announcement.IsWorthSending(results) {
		return schedule.Text{}, err
	}
	share, err := endpoint.Local(ctx, s.Core, func(r raftstore.Reader) (*shareStatus, error) {
		return s.shareOf(r, viewer, announcement.Filter)
	})
	if err != nil {
		return schedule.Text{}, err
	}
	page := s.ConsoleURL + "/results/" + saved.GetName()
	// Whoever reads the text in a chat may have neither an account nor a password.
	if share != nil && !share.hasPassword() {
		page = s.shareURL(share.Share)
	}
	text := schedule.Text{Title: results.Title, English: results.Text(false, page), Chinese: results.Text(true, page)}
	return text, nil
}

// silenceText says which apps have stopped sending visitors to a domain, if any have.
func (s *Service) silenceText(ctx context.Context, domain link.Domain) (schedule.Text, error) {
	steps, err := endpoint.Local(ctx, s.Core, func(r raftstore.Reader) ([]campaign.Step, error) {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return nil, err
		}
		return evaluator.SilentApps(ctx, r, domain, question.DayIn(s.Now(), view.TimeZones()(domain)))
	})
	results := &campaign.Results{Steps: steps}
	return schedule.Text{English: results.Say(false), Chinese: results.Say(true)}, err
}
