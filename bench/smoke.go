package bench

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"suodi/control/client"
	"suodi/control/protocol/link"
	"suodi/wasm/visit/samples"
)

// smokeDestination is the destination of a smoke run's links; it is never requested.
const smokeDestination = "https://example.org/suodi-smoke?a=1&b=%E4%B8%AD#c"

// SmokeConfig configures Smoke; zero means the default.
type SmokeConfig struct {
	API   string      // address of the control plane; required
	Edge  string      // address of the edge; required
	Token string      // for the API; required
	TLS   *tls.Config // of connections to an https URL; nil: trust the system's authorities

	VisitTimeout time.Duration // for one visit; default 30 s
	Arrival      time.Duration // for the links to reach the edge; default 30 s

	Agents []samples.Agent // the visitors' user agents; default all samples
	// Progress is called after every visit; nil: not at all.
	Progress func(done, total int)
}

func (c SmokeConfig) withDefaults() SmokeConfig {
	if c.VisitTimeout == 0 {
		c.VisitTimeout = 30 * time.Second
	}
	if c.Arrival == 0 {
		c.Arrival = 30 * time.Second
	}
	if c.Agents == nil {
		c.Agents = samples.All()
	}
	if c.Progress == nil {
		c.Progress = func(int, int) {}
	}
	return c
}

// smokeSets are the links of a smoke run with their allow and guard sets.
var smokeSets = []SmokeLink{
	{Name: "no rules"},
	{Name: "allow ios", Allow: []string{"ios"}},
	{Name: "guard wechat, qq", Guard: []string{"wechat", "qq"}},
	{Name: "both", Allow: []string{"ios"}, Guard: []string{"wechat", "qq"}},
}

// Smoke creates a few links, visits each with every agent, compares the answers with
// the links' sets and removes the links again. An error says that the run could not be
// completed; wrong answers are in the report, and its Err returns them as an error.
func Smoke(ctx context.Context, config SmokeConfig) (report *SmokeReport, err error) {
	config = config.withDefaults()
	api, err := client.New(client.Config{URL: config.API, Token: config.Token, TLS: config.TLS})
	if err != nil {
		return nil, err
	}
	visitor, err := NewVisitor(config.Edge, config.VisitTimeout)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, visitor.Close()) }()
	if err := visitor.open(); err != nil {
		return nil, err
	}
	s := &smoke{config: config, api: api, visitor: visitor, started: time.Now()}
	defer func() { err = errors.Join(err, s.remove(ctx)) }()
	if err := s.make(ctx); err != nil {
		return nil, err
	}
	if err := s.arrive(ctx); err != nil {
		return nil, err
	}
	return s.visitAll(ctx)
}

// smoke is one run.
type smoke struct {
	config  SmokeConfig
	api     *client.Client
	visitor *Visitor
	started time.Time
	links   []SmokeLink // created so far
	hosts   []string    // of their short URLs
	targets []string    // of their short URLs
}

// make creates the links. Slugs are random, so that runs do not interfere.
func (s *smoke) make(ctx context.Context) error {
	prefix := "smoke-" + strings.ToLower(rand.Text()[:10]) + "-"
	for i, set := range smokeSets {
		made, _, err := s.api.CreateLink(ctx, client.CreateLinkRequest{Change: client.Change{WaitEdges: true}, Body: client.NewLink{
			URL: smokeDestination, Slug: new(fmt.Sprintf("%s%d", prefix, i)), Title: new("suodi-bench smoke: " + set.Name), Tags: []string{"smoke"},
			Allow: set.Allow, Guard: set.Guard,
		}})
		if err != nil {
			return fmt.Errorf("create a link: %w", err)
		}
		set.Domain, set.Slug, set.ShortURL = string(made.Domain), string(made.Slug), made.ShortURL
		short, err := url.Parse(set.ShortURL)
		if err != nil {
			return fmt.Errorf("create a link: %w", err)
		}
		s.links = append(s.links, set)
		s.hosts = append(s.hosts, short.Host)
		s.targets = append(s.targets, short.RequestURI())
	}
	return nil
}

// removeTimeout bounds the removal of the links, which an interrupted run also does.
const removeTimeout = 15 * time.Second

// remove deletes the links that make created.
func (s *smoke) remove(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), removeTimeout)
	defer cancel()
	var errs []error
	for _, l := range s.links {
		gone := client.DeleteLinkRequest{Domain: link.Domain(l.Domain), Slug: link.Slug(l.Slug), Release: true}
		if _, err := s.api.DeleteLink(ctx, gone); err != nil {
			errs = append(errs, fmt.Errorf("link %s was not deleted: %w", l.ShortURL, err))
		}
	}
	return errors.Join(errs...)
}

// poll is the interval at which an edge is asked for a link that it does not have yet.
const poll = 50 * time.Millisecond

// arrive waits until the edge knows every link.
func (s *smoke) arrive(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.config.Arrival)
	defer cancel()
	for i, l := range s.links {
		for {
			answer, err := s.visitor.Visit(Visit{Host: s.hosts[i], Target: s.targets[i], UserAgent: "suodi-bench"})
			if err != nil {
				return err
			}
			if answer.Status != http.StatusNotFound && answer.Status != http.StatusServiceUnavailable {
				break
			}
			select {
			case <-time.After(poll):
			case <-ctx.Done():
				return fmt.Errorf("the edge at %s still returns %d for %s after %s: is it connected to this control plane? Check its /readyz",
					s.config.Edge, answer.Status, l.ShortURL, s.config.Arrival)
			}
		}
	}
	return nil
}

// visitAll visits every link with every agent.
func (s *smoke) visitAll(ctx context.Context) (*SmokeReport, error) {
	report := newSmokeReport(s.links, s.config.Agents)
	total, done := len(s.config.Agents)*len(s.links), 0
	for _, agent := range s.config.Agents {
		for i := range s.links {
			if err := ctx.Err(); err != nil {
				return nil, fmt.Errorf("interrupted after %d of %d visits: %w", done, total, err)
			}
			answer, err := s.visitor.Visit(Visit{Host: s.hosts[i], Target: s.targets[i], UserAgent: agent.UserAgent})
			if err != nil {
				return nil, fmt.Errorf("visit of %s: %w", agent.Name, err)
			}
			report.add(agent, i, outcomeOf(answer, s.links[i].ShortURL))
			done++
			s.config.Progress(done, total)
		}
	}
	report.Seconds = time.Since(s.started).Seconds()
	return report, nil
}

// The expected outcomes of a visit; others are named by their status.
const (
	redirected = "302"
	guided     = "200 guide"
	refused    = "403"
)

// outcomeOf names the outcome of a visit.
func outcomeOf(answer *Answer, shortURL string) string {
	switch {
	case answer.Status == http.StatusFound && answer.Location == smokeDestination:
		return redirected
	case answer.Status == http.StatusFound:
		return "302 to " + answer.Location
	case answer.Status == http.StatusOK && strings.Contains(answer.Body, shortURL):
		return guided
	default:
		return fmt.Sprint(answer.Status)
	}
}

// expected returns the outcome that a link's sets imply for an agent: refused without a
// platform of the allow set, if the link has one, and guided with one of the guard set.
func expected(agent samples.Agent, l SmokeLink) string {
	has := func(id string) bool { return slices.Contains(agent.Platforms, id) }
	switch {
	case len(l.Allow) > 0 && !slices.ContainsFunc(l.Allow, has):
		return refused
	case slices.ContainsFunc(l.Guard, has):
		return guided
	}
	return redirected
}
