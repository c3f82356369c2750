package stats

import (
	"context"
	"net/url"
	"strings"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

const (
	// maxReferrer is the length of the longest referrer whose host is shown.
	maxReferrer = 2048
	// unknownCountry is the code that edges use where they know none.
	unknownCountry = "ZZ"
)

type recentVisitsInput struct {
	Domain string `query:"domain" doc:"Only visits to this domain; default: all domains, or the default domain if slug is given."`
	Slug   string `query:"slug" maxLength:"2000" doc:"Only visits to this link."`
	Limit  int    `query:"limit" default:"20" minimum:"1" maximum:"200" doc:"Maximum number of visits."`
}

// recentVisit is a visit without anything that could identify the visitor: no address, no user
// agent.
type recentVisit struct {
	At       time.Time `json:"at"`
	Domain   string    `json:"domain"`
	Slug     string    `json:"slug"`
	Platform string    `json:"platform,omitempty" doc:"The most specific platform recognized."`
	OS       string    `json:"os,omitempty"`
	Country  string    `json:"country,omitempty"`
	Region   string    `json:"region,omitempty" doc:"ISO 3166-2 code."`
	Referrer string    `json:"referrer,omitempty" doc:"Host of the page that the visitor came from."`
	Bot      bool      `json:"bot" doc:"Whether the visitor was a bot."`
}

type recentVisitsOutput struct {
	Body struct {
		Visits []recentVisit `json:"visits" doc:"Newest first."`
		Silent int           `json:"silent_edges" doc:"Number of connected edges whose visits are missing, because they did not respond or are not among the 16 busiest (only those are asked)."`
	}
}

func (s *Service) registerRecentVisits(to *endpoint.Operations) {
	visits := endpoint.Operation(
		"list-recent-visits", "GET /v1/stats/visits", "clicks",
		"List the latest visits",
	)
	visits.Description = "Shows the latest visits, which edges keep in memory: at most a hundred per second. Visits that are not counted as clicks are included, but visits to slugs that do not exist are not. " +
		"Visits are not stored, and IP addresses are not shown."
	endpoint.Register(to, visits, s.listRecentVisits)
}

func (s *Service) listRecentVisits(ctx context.Context, in *recentVisitsInput) (*recentVisitsOutput, error) {
	platforms, err := endpoint.Latest(ctx, s.Core, state.Platforms)
	if err != nil {
		return nil, err
	}
	platformIDs := map[uint8]string{}
	for _, platform := range platforms {
		platformIDs[uint8(platform.GetNumber())] = platform.GetId()
	}
	keys, err := endpoint.Local(ctx, s.Core, func(r raftstore.Reader) ([][]byte, error) {
		return s.watchedKeys(r, ViewerOf(ctx), in)
	})
	if err != nil {
		return nil, err
	}
	out := &recentVisitsOutput{}
	out.Body.Visits = []recentVisit{}
	if len(keys) == 0 { // To edges, an empty list means all links.
		return out, nil
	}
	sample := s.visits.newest(ctx, s.Backend, keys)
	out.Body.Silent = sample.silentEdges
	for i := range min(len(sample.visits), in.Limit) {
		out.Body.Visits = append(out.Body.Visits, showVisit(&sample.visits[i], platformIDs))
	}
	return out, nil
}

// watchedKeys returns the keys by which edges select visits. As for click counts, these are all slugs of one link, or
// the domains that the viewer may see.
func (s *Service) watchedKeys(r raftstore.Reader, viewer question.Viewer, in *recentVisitsInput) ([][]byte, error) {
	q, err := s.asker.Ask(r, viewer, question.Filter{Domain: in.Domain, Slug: in.Slug, Days: 1})
	if err != nil {
		return nil, err
	}
	var keys [][]byte
	for _, subject := range q.Subjects {
		if subject.To >= q.To {
			keys = append(keys, link.AppendKey(nil, []byte(subject.Domain), []byte(subject.Name)))
		}
	}
	return keys, nil
}

func showVisit(visit *sampledVisit, platformIDs map[uint8]string) recentVisit {
	domain, slug, _ := strings.Cut(visit.linkKey, "\x00")
	shown := recentVisit{
		At:       time.Unix(visit.Time, 0).UTC(),
		Domain:   clicks.CleanValue(domain),
		Slug:     clicks.CleanSlug(slug),
		Platform: platformIDs[visit.Platform],
		OS:       platformIDs[visit.OS],
		Region:   clicks.CleanValue(string(visit.Region)),
		Bot:      visit.Bot,
	}
	if links.CountryCode.Match(visit.Country[:]) && string(visit.Country[:]) != unknownCountry {
		shown.Country = string(visit.Country[:])
	}
	if len(visit.Referrer) <= maxReferrer {
		if referrer, err := url.Parse(string(visit.Referrer)); err == nil {
			shown.Referrer = clicks.CleanValue(strings.ToLower(referrer.Hostname()))
		}
	}
	return shown
}
