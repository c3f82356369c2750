package campaigns

import (
	"context"

	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/campaigns/evaluator"
	"suodi/control/feature/stats"
	"suodi/control/feature/stats/question"
	"suodi/raftstore"
)

type resultsInput struct{ question.Filter }

type resultsOutput struct{ Body *campaign.Results }

func (s *Service) registerResults(to *endpoint.Operations) {
	op := endpoint.Operation(
		"get-results", "GET /v1/results", "clicks",
		"Show the results of a campaign, a link or all links together",
	)
	op.Description = "Includes whether the goal was reached, where visitors came from, who they were, when they came, and what to do next."
	endpoint.Register(to, op, s.getResults)
}

func (s *Service) getResults(ctx context.Context, in *resultsInput) (*resultsOutput, error) {
	results, err := s.resultsOf(ctx, stats.ViewerOf(ctx), in.Filter)
	return &resultsOutput{Body: results}, err
}

// resultsOf returns the results for a filter, in the caller's language.
func (s *Service) resultsOf(
	ctx context.Context, viewer question.Viewer, filter question.Filter,
) (*campaign.Results, error) {
	var results *campaign.Results
	err := s.stats.Ask(ctx, viewer, filter, func(r raftstore.Reader, q *question.Question) (err error) {
		results, err = s.evaluator.Evaluate(ctx, r, evaluator.Request{
			Viewer:    viewer,
			Filter:    filter,
			Question:  q,
			Chinese:   endpoint.CallerOf(ctx).ReadsChinese(),
			Translate: func(english string) string { return endpoint.ToReader(ctx, english) },
		})
		if err != nil {
			return err
		}
		share, err := s.shareOf(r, viewer, filter)
		if err != nil {
			return err
		}
		results.Report = s.reportText(endpoint.CallerOf(ctx), results, share)
		return nil
	})
	return results, err
}

// reportText puts results into words, with the address of the page that shares them, if there is one.
func (s *Service) reportText(caller endpoint.Caller, results *campaign.Results, share *shareStatus) string {
	chinese := caller.ReadsChinese()
	if share == nil || results.Scope.IsFiltered() { // The page shows other figures than a filtered report.
		return results.Text(chinese, "")
	}
	caller.MarkSecret()
	page := s.shareURL(share.Share)
	switch {
	case share.hasPassword() && chinese:
		page += "（需要密码）"
	case share.hasPassword():
		page += " (password required)"
	}
	return results.Text(chinese, page)
}

// LinksOf returns only the links of the results for a filter, with their clicks.
func (s *Service) LinksOf(
	ctx context.Context, viewer question.Viewer, filter question.Filter,
) ([]campaign.Place, error) {
	var places []campaign.Place
	err := s.stats.Ask(ctx, viewer, filter, func(r raftstore.Reader, q *question.Question) (err error) {
		places, err = s.evaluator.Links(ctx, r, evaluator.Request{Viewer: viewer, Filter: filter, Question: q})
		return err
	})
	return places, err
}
