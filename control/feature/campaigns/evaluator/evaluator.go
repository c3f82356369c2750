package evaluator

import (
	"cmp"
	"context"
	"errors"

	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/search"
	"suodi/raftstore"
)

const hoursPerDay = 24

// Asker makes the further questions that results need, such as that for a campaign to compare with.
type Asker interface {
	Ask(r raftstore.Reader, viewer question.Viewer, filter question.Filter) (*question.Question, error)
}

// LinkFinder finds links whether or not they were clicked.
type LinkFinder interface {
	Find(query state.LinkQuery, order search.Order, after *search.Position, limit int) (search.Page, error)
}

// Evaluator works out the results of one node. Several goroutines may use it.
type Evaluator struct {
	asker  Asker
	finder LinkFinder
	sold   soldDayCache
}

// New returns an evaluator.
func New(asker Asker, finder LinkFinder) *Evaluator { return &Evaluator{asker: asker, finder: finder} }

// Request says which results are wanted, and for whom.
type Request struct {
	Viewer question.Viewer
	Filter question.Filter
	// Question is that of the viewer and the filter, with its links added. Evaluating changes it.
	Question *question.Question
	// Chinese chooses the language of platforms' names.
	Chinese bool
	// Translate puts the reason why a visitor was taken for a bot into the reader's language.
	Translate func(english string) string
}

// evaluation is the work on one request.
type evaluation struct {
	*Evaluator
	request Request
	reader  raftstore.Reader
	links   *linkCache

	asked   *question.Question
	before  *question.Question // the days that asked is compared with
	saved   *state.Campaign    // nil: the results are not a campaign's
	results *campaign.Results

	places        map[link.Key]*place
	routeEarnings map[link.Key]map[string]*earnings // by link and route
	valueEarnings map[state.SoldBy]*earnings        // by the properties of clicks; nil: there are too many orders
	ordered       *orderQuery                       // has been asked about every link with orders
	names         *valueNames
	posters       posterList
}

func (e *Evaluator) begin(r raftstore.Reader, request Request) *evaluation {
	asked := request.Question
	return &evaluation{
		Evaluator: e,
		request:   request,
		reader:    r,
		links:     &linkCache{reader: r},
		asked:     asked,
		results: &campaign.Results{
			AsOf:       asked.At.UTC(),
			From:       asked.From.String(),
			To:         asked.To.String(),
			TimeZone:   asked.Zone.String(),
			Imported:   asked.Imported,
			Breakdowns: []campaign.Breakdown{},
			Posters:    []campaign.Poster{},
			Steps:      []campaign.Step{},
			Trials:     []campaign.Comparison{},
			Hours:      make([]uint64, hoursPerDay),
			HoursThen:  make([]uint64, hoursPerDay),
		},
		places:        map[link.Key]*place{},
		routeEarnings: map[link.Key]map[string]*earnings{},
	}
}

// Evaluate returns the results for a request, without their Report. The reader is the state as the viewer sees it.
func (e *Evaluator) Evaluate(ctx context.Context, r raftstore.Reader, request Request) (*campaign.Results, error) {
	work := e.begin(r, request)
	// Each stage may use what those before it have found.
	for _, stage := range []func(context.Context) error{
		work.loadCampaign,
		work.chooseComparison,
		work.countDays,
		work.listLinks,
		work.addOrders,
		work.countRefunds,
		work.findDeadLinks,
		work.judgeGoal,
		work.breakDown,
		work.breakDownByUTM,
		work.listPosters,
		work.describeScope,
		work.countHours,
		work.judgeTrials,
		work.listSteps,
		work.listOtherLinks,
		work.noteUncredited,
	} {
		if err := errors.Join(stage(ctx), ctx.Err()); err != nil {
			return nil, err
		}
	}
	work.results.Links = work.sortedPlaces()
	work.addSparklines()
	work.setTitle()
	work.results.Notes = work.results.Limits(request.Chinese)
	return work.results, nil
}

// Links returns only the links of the results for a request, with their clicks.
func (e *Evaluator) Links(ctx context.Context, r raftstore.Reader, request Request) ([]campaign.Place, error) {
	work := e.begin(r, request)
	if err := work.listLinks(ctx); err != nil {
		return nil, err
	}
	if _, err := work.markBroken(); err != nil {
		return nil, err
	}
	return work.sortedPlaces(), nil
}

func (e *evaluation) loadCampaign(context.Context) (err error) {
	if name := e.request.Filter.Saved; name != "" {
		e.saved, err = state.GetCampaign(e.reader, name)
	}
	return err
}

// setTitle names what the results are about.
func (e *evaluation) setTitle() {
	filter := e.request.Filter
	switch {
	case e.saved != nil:
		e.results.Name = filter.Saved
		e.results.Title = cmp.Or(e.saved.GetTitle(), filter.Saved)
	case e.isAboutOneLink() && len(e.results.Links) > 0:
		e.results.Title = e.results.Links[0].Title
	default:
		e.results.Title = e.placeTitle()
	}
}

// placeTitle names the slug, tag, space or domain that was asked about, if any.
func (e *evaluation) placeTitle() string {
	filter := e.request.Filter
	if filter.Space != "" {
		return cmp.Or(e.results.Scope.Space, filter.Space)
	}
	return cmp.Or(filter.Slug, filter.Tag, filter.Domain)
}
