package campaigns

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

const (
	// maxPlaces is how many links results list, and maxSparklines how many of them with their days.
	maxPlaces, maxSparklines = 1000, 100
	// maxTrials is how many splits are judged.
	maxTrials = 5
	// maxShares is how many values of a property results list, and maxSteps how many things to do.
	maxShares, maxSteps = 50, 5
)

type resultsInput struct{ stats.ClickFilter }

type resultsOutput struct{ Body *campaign.Results }

func (s *Service) registerResults(to *endpoint.Operations) {
	op := endpoint.Operation(
		"get-results", "GET /v1/results", "clicks",
		"Show the results of a campaign, a link or all links together",
	)
	op.Description = "Includes whether the goal was reached, where visitors came from, who they were, when they came, and what to do next."
	endpoint.Register(to, op, func(ctx context.Context, in *resultsInput) (*resultsOutput, error) {
		out, err := s.resultsOf(ctx, endpoint.ViewerOf(ctx), in.ClickFilter)
		return &resultsOutput{out}, err
	})
}

// judging collects the results for a question.
type judging struct {
	*Service
	viewer endpoint.Viewer
	r      raftstore.Reader
	asked  *stats.ClicksAsked
	before *stats.ClicksAsked // the days that it is compared with
	saved  *state.Campaign
	filter stats.ClickFilter
	out    *campaign.Results

	places map[link.Key]*place
	routes map[link.Key]map[string]*earned
	links  sync.Map // *link.Link by link.Key
}

type place struct {
	campaign.Place
	earned earned
	link   *link.Link // nil: deleted
	id     uint64     // of the link
}

// resultsOf returns the results for a filter.
func (s *Service) resultsOf(ctx context.Context, who endpoint.Viewer, f stats.ClickFilter) (*campaign.Results, error) {
	out := &campaign.Results{Links: []campaign.Place{}, Breakdowns: []campaign.Breakdown{}, Steps: []campaign.Step{}, Trials: []campaign.Comparison{}, Hours: make([]uint64, 24), HoursThen: make([]uint64, 24)}
	return out, s.stats.AskClicks(ctx, who, f, func(r raftstore.Reader, asked *stats.ClicksAsked) (err error) {
		j := &judging{Service: s, viewer: who, r: r, asked: asked, filter: f, out: out, places: map[link.Key]*place{}, routes: map[link.Key]map[string]*earned{}}
		if f.Saved != "" {
			if j.saved, err = state.GetCampaign(r, f.Saved); err != nil {
				return err
			}
		}
		out.AsOf, out.From, out.To, out.TimeZone = asked.At.UTC(), asked.From.String(), asked.To.String(), asked.Zone.String()
		out.Imported = asked.Imported
		for _, step := range []func(context.Context) error{j.compare, j.countDays, j.listLinks, j.addSales, j.findBroken, j.judgeGoal, j.breakDown, j.listHours, j.judgeTrials, j.next, j.listOthers} {
			if err := errors.Join(step(ctx), ctx.Err()); err != nil {
				return err
			}
		}
		j.finish(f)
		page, locked, err := s.sharedPage(r, who, f)
		if page != "" {
			endpoint.CallerOf(ctx).MarkSecret()
		}
		if locked {
			page += map[bool]string{true: "（需要密码）", false: " (password required)"}[endpoint.CallerOf(ctx).ReadsChinese()]
		}
		out.Report = out.Text(endpoint.CallerOf(ctx).ReadsChinese(), page)
		return err
	})
}

// resultsPage returns the address of the page with the results for a filter.
func (s *Service) resultsPage(f stats.ClickFilter) string {
	if f.Saved != "" {
		return s.ConsoleURL + "/results/" + f.Saved
	}
	query := url.Values{}
	for name, value := range map[string]string{"link": strings.Join(f.Links[:min(len(f.Links), 1)], ""), "tag": f.Tag, "space": f.Space} {
		if value != "" {
			query.Set(name, value)
		}
	}
	return strings.TrimSuffix(s.ConsoleURL+"/results?"+query.Encode(), "?")
}

// compare sets the days to compare with: those of another campaign, from its first one on, or the ones before.
func (j *judging) compare(ctx context.Context) error {
	before := *j.asked
	before.Question = j.asked.Before()
	j.before, j.asked.Whole = &before, true
	if j.saved == nil || j.saved.GetCompare() == "" || j.dated() || len(j.filter.Links) > 0 {
		return nil
	}
	name := j.saved.GetCompare()
	other, err := state.GetCampaign(j.r, name)
	if other == nil || err != nil {
		return err // it was deleted
	}
	asked, err := j.stats.Question(j.r, j.viewer, stats.ClickFilter{Saved: name, ClickProperties: j.filter.ClickProperties})
	if err != nil {
		return nil //nolint:nilerr // the viewer may not see it: the days before are as good
	}
	j.out.Compared = cmp.Or(other.GetTitle(), name)
	j.before = asked
	return j.stats.AddTagged(ctx, j.r, asked)
}

// narrowed reports whether the question is about a part of a campaign.
func (j *judging) narrowed() bool {
	return j.dated() || j.asked.Filter.Selects() || len(j.filter.Links) > 0
}

// dated reports whether the question names its days.
func (j *judging) dated() bool { return j.filter.From+j.filter.To != "" || j.filter.Days != 0 }

func (j *judging) daysOf(ctx context.Context, of *stats.ClicksAsked) ([]campaign.Day, error) {
	points, err := of.Series(ctx, j.r, report.ByDay, of.Zone)
	days := make([]campaign.Day, len(points))
	for i, p := range points {
		days[i] = campaign.Day{Day: p.At.Format(time.DateOnly), People: p.People, Visitors: p.Visitors, Bots: p.Bots}
	}
	return days, err
}

// countDays counts the clicks of each day, and adds up as many before.
func (j *judging) countDays(ctx context.Context) error {
	var err error
	if j.out.Days, err = j.daysOf(ctx, j.asked); err == nil {
		j.out.DaysBefore, err = j.daysOf(ctx, j.before)
	}
	j.out.Now, j.out.Before = campaign.Count(j.out.Days), campaign.Count(j.out.DaysBefore[:min(len(j.out.Days), len(j.out.DaysBefore))])
	return err
}

// finish sorts the links, and names what the results are about.
func (j *judging) finish(f stats.ClickFilter) {
	for _, p := range j.places {
		j.out.Links = append(j.out.Links, p.Place)
	}
	slices.SortFunc(j.out.Links, func(a, b campaign.Place) int {
		return cmp.Or(cmp.Compare(b.Orders, a.Orders), cmp.Compare(b.People, a.People), strings.Compare(a.Title, b.Title), strings.Compare(a.Domain+a.Slug, b.Domain+b.Slug))
	})
	for i := range j.out.Links[:min(maxSparklines, len(j.out.Links))] {
		p := &j.out.Links[i]
		p.Days = make([]uint64, max(0, min(len(j.out.Days), clicks.RecentDays-int(stats.DayIn(j.asked.At, j.asked.Zone))+int(j.asked.To))))
		id := j.places[link.Key{Domain: link.Domain(p.Domain), Slug: link.Slug(p.Slug)}].id
		_ = state.EachRecentDay(j.r, id, func(day clicks.Day, count clicks.Count) { // only a drawing
			if at := len(p.Days) - 1 - (int(j.asked.To) - int(day)); at >= 0 && at < len(p.Days) {
				p.Days[at] += count.People
			}
		})
	}
	switch {
	case j.saved != nil:
		j.out.Name, j.out.Title = f.Saved, cmp.Or(j.saved.GetTitle(), f.Saved)
	case (f.Slug != "" || len(f.Links) == 1) && len(j.out.Links) > 0:
		j.out.Title = j.out.Links[0].Title
	default:
		j.out.Title = cmp.Or(f.Slug, f.Tag, f.Space, f.Domain)
	}
}
