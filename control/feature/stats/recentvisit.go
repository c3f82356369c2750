package stats

import (
	"bytes"
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
	"suodi/wasm/abi"
)

const (
	// WatchedEdges is how many edges are asked for visits, and edgeVisits how many each may return.
	WatchedEdges = 16
	edgeVisits   = 200
	// minVisitsAge is for how long answers are cached at least, however many clients ask.
	minVisitsAge = time.Second
	// visitsAgeFactor is for how many times their duration answers are cached, where that is longer, so
	// that slow or unresponsive edges are not asked all the time.
	visitsAgeFactor = 5
	// maxReferrer is the length of the longest referrer whose host is shown.
	maxReferrer = 2048
)

type recentVisitsInput struct {
	Domain string `query:"domain" doc:"Only visits to this domain; default: all domains, or the default domain if slug is given."`
	Slug   string `query:"slug" maxLength:"512" doc:"Only visits to this link."`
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
	names := map[uint8]string{}
	for _, p := range platforms {
		names[uint8(p.GetNumber())] = p.GetId()
	}
	// Select links as for click counts: one link under all of its slugs, or the domains that the
	// caller may see.
	var subjects [][]byte
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		asked, err := s.Question(r, endpoint.ViewerOf(ctx), ClickFilter{Domain: in.Domain, Slug: in.Slug, Days: 1})
		if err != nil {
			return err
		}
		for _, subject := range asked.Subjects {
			if subject.To >= asked.To {
				subjects = append(subjects, link.AppendKey(nil, []byte(subject.Domain), []byte(subject.Name)))
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	out := &recentVisitsOutput{}
	out.Body.Visits = []recentVisit{}
	if len(subjects) == 0 { // to edges, an empty list means all links
		return out, nil
	}
	visits, silent := s.visits.newest(ctx, s.Backend, subjects)
	out.Body.Silent = silent
	for i := range visits[:min(len(visits), in.Limit)] {
		out.Body.Visits = append(out.Body.Visits, showVisit(&visits[i], names))
	}
	return out, nil
}

func showVisit(v *watchedVisit, platforms map[uint8]string) recentVisit {
	domain, slug, _ := strings.Cut(v.link, "\x00")
	shown := recentVisit{
		At: time.Unix(v.Time, 0).UTC(), Domain: clicks.CleanValue(domain), Slug: clicks.CleanValue(slug),
		Platform: platforms[v.Platform], OS: platforms[v.OS], Region: clicks.CleanValue(string(v.Region)), Bot: v.Bot,
	}
	if links.CountryCode.Match(v.Country[:]) && string(v.Country[:]) != "ZZ" {
		shown.Country = string(v.Country[:])
	}
	if len(v.Referrer) <= maxReferrer {
		if from, err := url.Parse(string(v.Referrer)); err == nil {
			shown.Referrer = clicks.CleanValue(strings.ToLower(from.Hostname()))
		}
	}
	return shown
}

// watchedVisit is a visit with the key of its link.
type watchedVisit struct {
	abi.Visit
	link string
}

// visitWatch caches the answers of edges for a moment, because many clients may watch at once.
type visitWatch struct {
	mu    sync.Mutex
	looks map[string]*visitLook // by the keys of the links
}

// visitLook is the cached answer of edges about some links.
type visitLook struct {
	mu     sync.Mutex // held while edges are asked, so that concurrent requests share the answer
	until  time.Time  // when they may be asked again
	visits []watchedVisit
	silent int
}

// maxLooks is how many answers are cached.
const maxLooks = 100

// newest returns the newest visits to links, and the number of edges that did not answer.
func (w *visitWatch) newest(ctx context.Context, backend endpoint.Backend, subjects [][]byte) (visits []watchedVisit, silent int) {
	about := string(bytes.Join(subjects, []byte{0xff}))
	w.mu.Lock()
	look := w.looks[about]
	if look == nil {
		if look = (&visitLook{}); len(w.looks) >= maxLooks || w.looks == nil {
			w.looks = map[string]*visitLook{}
		}
		w.looks[about] = look
	}
	w.mu.Unlock()
	look.mu.Lock()
	defer look.mu.Unlock()
	if began := time.Now(); !began.Before(look.until) {
		look.ask(ctx, backend, subjects)
		look.until = time.Now().Add(max(minVisitsAge, visitsAgeFactor*time.Since(began)))
	}
	return look.visits, look.silent
}

func (l *visitLook) ask(ctx context.Context, backend endpoint.Backend, subjects [][]byte) {
	edges := slices.DeleteFunc(backend.Edges(), func(e feed.Edge) bool { return !e.Answers })
	slices.SortStableFunc(edges, func(a, b feed.Edge) int {
		return cmp.Or(cmp.Compare(b.VisitRate, a.VisitRate), cmp.Compare(b.Visits, a.Visits))
	})
	asked := edges[:min(len(edges), WatchedEdges)]
	answers := make([]*feedpb.Answer, len(asked))
	// Other requests wait for the answer, too: it must not be cancelled with this one.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), SampleTimeout)
	defer cancel()
	var asking sync.WaitGroup
	for i := range asked {
		asking.Go(func() {
			sample := &feedpb.SampleVisits{Count: edgeVisits, Of: subjects}
			if answer, err := backend.Ask(ctx, asked[i].ID, &feedpb.Ask{Ask: &feedpb.Ask_Sample{Sample: sample}}); err == nil {
				answers[i] = answer
			}
		})
	}
	asking.Wait()
	l.visits, l.silent = nil, len(edges)-len(asked)
	for _, answer := range answers {
		if answer == nil {
			l.silent++
		}
		for i, record := range answer.GetVisits() {
			var v watchedVisit
			if _, err := v.Decode(record); err == nil && i < len(answer.GetLinks()) {
				v.link = string(answer.GetLinks()[i])
				l.visits = append(l.visits, v)
			}
		}
	}
	slices.SortStableFunc(l.visits, func(a, b watchedVisit) int { return cmp.Compare(b.Time, a.Time) })
}

// SampleTimeout is how long an edge may take to send these visits, samplingTimeout how long all may
// take, and forecastTimeout how long the whole forecast.
const SampleTimeout = time.Second
