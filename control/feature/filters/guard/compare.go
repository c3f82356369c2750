package guard

import (
	"context"
	"errors"
	"slices"
	"time"

	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/model"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// comparison is a change with the cluster before it and after it.
type comparison struct {
	change        Change
	before, after *side
	view          *catalog.View // before the change
	now           time.Time
	// deleted has the visited links that the change deletes.
	deleted map[link.Key]bool
	// rerouting is nil unless that is what is assessed.
	rerouting *Rerouting
	// unknownOf returns those of some facts that no edge knows of any visitor.
	unknownOf func(abi.Facts) abi.Facts

	// browser is the number of the platform that stands for no app.
	browser uint8
}

// open starts both model edges, which close ends.
func (c *comparison) open(ctx context.Context) (err error) {
	browser, _ := c.before.setup.Platforms.ByID(visit.Browser)
	c.browser = browser.Number
	for _, s := range []*side{c.before, c.after} {
		if s.edge, err = model.Open(ctx, s.setup, model.Config{Domain: c.change.Domain}); err != nil {
			return err
		}
	}
	return c.readFilters()
}

func (c *comparison) close() (err error) {
	for _, s := range []*side{c.before, c.after} {
		if s.edge != nil {
			err = errors.Join(err, s.edge.Close())
		}
	}
	return err
}

func (c *comparison) readFilters() error {
	return errors.Join(c.before.readFilters(), c.after.readFilters())
}

// run returns the first way in which the change would harm many people, and whether it takes them for other platforms.
func (c *comparison) run(ctx context.Context, recent []forecast.Sample) (found []Finding, err error) {
	defer func() { err = errors.Join(err, c.close()) }()
	if err := c.open(ctx); err != nil {
		return nil, err
	}
	audiences := c.ownAudiences(recent)
	if len(audiences) == 0 {
		return nil, nil
	}
	audiences = slices.Concat(audiences, c.quietDomains(audiences[0]), c.sitePages())
	harmful, mistaken, err := c.atPresent(ctx, audiences)
	if err == nil && harmful == "" {
		harmful, err = c.onOtherOccasions(ctx, audiences)
	}
	return slices.DeleteFunc([]Finding{harmful, mistaken}, func(finding Finding) bool { return finding == "" }), err
}

// atPresent returns the finding for the first audience that is harmed now, and that about the first one's platforms.
// An empty finding is none.
func (c *comparison) atPresent(ctx context.Context, audiences []audience) (harmful, mistaken Finding, err error) {
	for i, a := range audiences {
		effects, err := c.effectsNow(ctx, a)
		if err != nil {
			return "", mistaken, err
		}
		if i == 0 {
			mistaken = c.aboutPlatforms(a, effects)
		}
		if harmful = c.judge(a, effects, nil); harmful != "" {
			break
		}
	}
	return harmful, mistaken, nil
}

// effectsNow returns what the change does to each visitor at present.
func (c *comparison) effectsNow(ctx context.Context, a audience) (effects []effect, err error) {
	running := len(c.before.edge.Running()) + len(c.after.edge.Running())
	effects = make([]effect, len(a.visitors))
	for i, v := range a.visitors {
		e := &effects[i]
		if e.before, err = c.before.fateOf(ctx, v.Request); err != nil {
			return nil, err
		}
		if e.after, err = c.after.fateOf(ctx, v.Request); err != nil {
			return nil, err
		}
		e.harm, e.cause = c.harmOf(&e.before, &e.after)
	}
	if len(c.before.edge.Running())+len(c.after.edge.Running()) > running { // Their links bind others.
		err = c.readFilters()
	}
	return effects, err
}

func (s *side) fateOf(ctx context.Context, request *model.Request) (fate, error) {
	result, err := s.edge.Answer(ctx, request)
	if err != nil {
		return fate{}, err
	}
	return fateOf(result), nil
}
