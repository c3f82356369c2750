package campaigns

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/search"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// reportAt is the hour of the day from which on reports are sent, in the domain's time zone.
	reportAt = 8
	// announceEvery is how often a node looks whether something is due.
	announceEvery = time.Minute
)

// announcement is an event that may be due today.
type announcement struct {
	about, kind string
	day         int64
	domain      link.Domain
	campaign    *state.Campaign // that it is about; nil: none
	// say returns what it says in English and Chinese; empty: nothing has to be said.
	say func(context.Context) (title, english, chinese string, err error)
}

// AnnounceUntil announces what is due, until ctx ends.
func (s *Service) AnnounceUntil(ctx context.Context) {
	ticker := time.NewTicker(announceEvery)
	defer ticker.Stop()
	for {
		if err := s.announceAll(ctx); err != nil && ctx.Err() == nil {
			s.Logger.Warn("cannot send reports and alarms, retrying", "error", err)
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

// announceAll sends what is due today: reports of campaigns, and alarms. All nodes do it, and the state takes
// each event once, so that none is lost or sent twice when the leader changes.
func (s *Service) announceAll(ctx context.Context) error {
	due, err := s.dueToday(ctx)
	for _, one := range due {
		if s.said[one.about] == one.day {
			continue
		}
		op, failed := s.announcing(ctx, &one)
		if op != nil {
			_, failed = s.Backend.Propose(ctx, &statepb.Command{Actor: state.SystemActor, Operations: []*statepb.Operation{op}})
		}
		if failed == nil || slices.Contains([]int{http.StatusNotFound, http.StatusUnprocessableEntity}, endpoint.FromError(failed, stats.ReportProblem).Status) { // trying again would not help
			s.said[one.about] = one.day
		}
		err = errors.Join(err, failed)
	}
	return err
}

// announcing returns the operation that adds an announcement's event; nil: nothing has to be said.
func (s *Service) announcing(ctx context.Context, a *announcement) (*statepb.Operation, error) {
	title, english, chinese, err := a.say(ctx)
	if err != nil || english == "" {
		return nil, err
	}
	tags, err := s.tagsOf(ctx, a.campaign)
	if err != nil {
		return nil, err
	}
	text := &statepb.EventLink{Domain: string(a.domain), Title: title, Text: english, Chinese: chinese}
	announce := &statepb.Announce{About: a.about, Day: a.day, Type: a.kind, Tags: tags, Link: text}
	return &statepb.Operation{Operation: &statepb.Operation_Announce{Announce: announce}}, nil
}

// reportOn returns the report of a campaign, without a day and its text. Of a campaign on several domains, only those
// who see all get it.
func reportOn(c *state.Campaign) announcement {
	return announcement{about: "report " + c.GetName(), kind: state.EventReport, domain: link.Domain(c.OnDomain()), campaign: c}
}

// tagsOf returns the tags whose webhooks get what is said about a campaign. Anybody can choose any tag for a campaign,
// so it counts only if the campaign's place has all the links that these webhooks are about.
func (s *Service) tagsOf(ctx context.Context, c *state.Campaign) ([]string, error) {
	if c == nil || c.GetTag() == "" {
		return nil, nil
	}
	tags := []string{c.GetTag()}
	if c.Reach == nil {
		return tags, nil
	}
	err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		status, err := s.Search.Update(state.Seen(r, nil))
		if err == nil && status == search.Missing {
			return s.links.Unindexed("figures for tags")
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	query := state.LinkQuery{Tag: c.GetTag(), Domain: link.Domain(c.OnDomain())}
	tagged, err := s.Search.Find(query, search.Newest, nil, 1)
	if err != nil {
		return nil, err
	}
	query.See = c.Reach
	own, err := s.Search.Find(query, search.Newest, nil, 1)
	if err != nil || own.Total == 0 || own.Total < tagged.Total {
		return nil, err
	}
	return tags, nil
}

type sendReportInput struct {
	endpoint.NamePath
	endpoint.WriteInput
}

// sendReport sends a campaign's report as it is now.
func (s *Service) sendReport(ctx context.Context, in *sendReportInput) (*endpoint.ChangeResult, error) {
	var one announcement
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		c, err := state.GetCampaign(r, in.Name)
		if err != nil {
			return err
		}
		if c == nil || !c.ChangeableWith(endpoint.CallerOf(ctx).Grant()) {
			return endpoint.Problem(http.StatusNotFound, "there is no campaign "+in.Name)
		}
		holds, err := state.NewMandates(r, s.Now()).Holds(c.Mandate())
		if err == nil && !holds {
			return endpoint.Problem(http.StatusConflict, "the reports of campaign "+in.Name+" are paused, because one of its authors can no longer see its figures; adopt it first")
		}
		one = reportOn(c)
		return err
	})
	if err != nil {
		return nil, err
	}
	one.about, one.day = "now "+in.Name, s.Now().Unix() // seconds: each press sends it
	one.say = s.sayResults(one.campaign, stats.ClickFilter{Saved: in.Name}, func(*campaign.Results) bool { return true })
	op, err := s.announcing(ctx, &one)
	if err != nil {
		return nil, err
	}
	return s.ChangeWithoutBody(ctx, endpoint.NewRequest(in.WriteInput, http.StatusAccepted, "POST /v1/campaigns/report", in.Name), op)
}

// dueToday returns what has not been announced today, on domains where it is late enough.
func (s *Service) dueToday(ctx context.Context) (due []announcement, err error) {
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		version, err := state.ClusterVersion(r)
		if err != nil || version < state.CampaignVersion {
			return err
		}
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		zones := view.TimeZones()
		add := func(one announcement) {
			local := s.Now().In(zones(one.domain))
			one.day = link.DayOf(local)
			last, failed := state.Announced(r, one.about)
			if err = errors.Join(err, failed); failed == nil && last < one.day && local.Hour() >= reportAt {
				due = append(due, one)
			}
		}
		for domain := range view.Domains {
			add(s.silence(domain, zones(domain)))
		}
		campaigns, failed := reportingCampaigns(r, s.Now())
		for _, c := range campaigns {
			one := reportOn(&c)
			local := s.Now().In(zones(one.domain))
			today, yesterday := local.Format(time.DateOnly), local.AddDate(0, 0, -1).Format(time.DateOnly)
			begin := stats.FirstDay(&c, zones(one.domain))
			runs := begin < today && (c.GetEnd() == "" || c.GetEnd() >= today)
			f := stats.ClickFilter{Saved: c.GetName()}
			switch {
			case c.GetEnd() == yesterday:
			case runs && local.Weekday() == time.Monday:
				f.From, f.To = max(begin, local.AddDate(0, 0, -7).Format(time.DateOnly)), yesterday
			default:
				one.about = ""
			}
			// One without an end may be long forgotten.
			one.say = s.sayResults(&c, f, func(r *campaign.Results) bool {
				return f.From == "" || r.Now.People+r.Before.People+r.Now.Orders > 0
			})
			if one.about != "" {
				add(one)
			}
			if runs && c.GetGoal() != "" && local.Weekday() != time.Monday { // its report says the same
				one.about, one.kind = "course "+c.GetName(), state.EventOffCourse
				one.say = s.sayResults(&c, stats.ClickFilter{Saved: c.GetName()}, func(r *campaign.Results) bool { return r.Goal.OffCourse(len(r.Days)) })
				add(one)
			}
		}
		return errors.Join(err, failed)
	})
	return due, err
}

// reportingCampaigns returns the campaigns whose reports and alarms are not paused.
func reportingCampaigns(r raftstore.Reader, now time.Time) ([]state.Campaign, error) {
	all, err := state.Campaigns(r, "", 0, func(*state.Campaign) bool { return true })
	if err != nil {
		return nil, err
	}
	mandates := state.NewMandates(r, now)
	var reporting []state.Campaign
	for _, c := range all {
		holds, err := mandates.Holds(c.Mandate())
		if err != nil {
			return nil, err
		}
		if holds {
			reporting = append(reporting, c)
		}
	}
	return reporting, nil
}

// sayResults returns a function that says a campaign's results for a filter, if they are worth it. They have nothing
// from outside its place, whoever has them sent.
func (s *Service) sayResults(c *state.Campaign, f stats.ClickFilter, worth func(*campaign.Results) bool) func(context.Context) (string, string, string, error) {
	reader := endpoint.Viewer{Grant: auth.Viewing(c.Reach), Given: c.GetName()}
	return func(ctx context.Context) (title, english, chinese string, err error) {
		results, err := s.resultsOf(ctx, reader, f)
		if err != nil || !worth(results) {
			return "", "", "", err
		}
		page := s.resultsPage(f)
		err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
			shared, locked, err := s.sharedPage(r, reader, f)
			if shared != "" && !locked { // whoever reads it in a chat may have neither an account nor a password
				page = shared
			}
			return err
		})
		return results.Title, results.Text(false, page), results.Text(true, page), err
	}
}

// silence returns the alarm for apps that have stopped sending visitors to a domain.
func (s *Service) silence(domain link.Domain, zone *time.Location) announcement {
	return announcement{about: "silent " + string(domain), kind: state.EventSilent, domain: domain, say: func(ctx context.Context) (title, english, chinese string, err error) {
		r := &campaign.Results{}
		err = s.Backend.ReadLocal(ctx, func(reader raftstore.Reader) (err error) {
			r.Steps, err = silentApps(ctx, reader, domain, stats.DayIn(s.Now(), zone))
			return err
		})
		return "", r.Say(false), r.Say(true), err
	}}
}
