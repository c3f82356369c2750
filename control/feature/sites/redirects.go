package sites

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"

	"suodi/control/api/endpoint"
	"suodi/control/feature/sites/move"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sitepath"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// maxAcceptedAtOnce is how many suggestions one request takes. Each request looks through all missing paths.
	maxAcceptedAtOnce = 50_000
	// maxShown is how many redirects, and how many problems, an answer names.
	maxShown = 100
	// undoneAtOnce is how many links one command deletes.
	undoneAtOnce = 200
)

// EdgeWait is the parameter of a change that can be repeated without an idempotency key.
type EdgeWait struct {
	Wait        string `query:"wait" enum:"edges" doc:"edges: respond once every connected edge has the change, or after wait_timeout with 202 and Suodi-Edges-Behind."`
	WaitTimeout int    `query:"wait_timeout" default:"5" minimum:"1" maximum:"60" doc:"Seconds to wait for edges."`
}

func (w EdgeWait) request() *endpoint.Request {
	return endpoint.NewRequest(endpoint.WriteInput{Wait: w.Wait, WaitTimeout: w.WaitTimeout}, http.StatusOK)
}

// pathRedirect leads from a missing path to a page.
type pathRedirect struct {
	From string `json:"from" maxLength:"8192" doc:"A path, perhaps with the parameters that name a page, such as /index.php?id=5."`
	To   string `json:"to" maxLength:"8192" doc:"A path, or any other destination."`
}

type redirectPathsInput struct {
	SitePath
	EdgeWait
	Body struct {
		Redirects []pathRedirect `json:"redirects,omitempty" maxItems:"1000" doc:"The redirects to make."`
		Sure      bool           `json:"sure,omitempty" doc:"In place of redirects: take the suggestions that are sure, up to 50,000."`
		Reasons   []string       `json:"reasons,omitempty" maxItems:"11" enum:"same_path,same_name,without_id,transliterated,same_link,several,common_name,other_section,no_sitemap,query,alike" doc:"In place of redirects: take the suggestions with one of these reasons, sure or not, up to 50,000."`
		Continues string         `json:"continues,omitempty" maxLength:"200" doc:"The undo of your last request, if this one goes on with it: the new one then takes back both."`
	}
}

type redirectProblem struct {
	From   string `json:"from"`
	Detail string `json:"detail"`
}

// redirectedPaths says which redirects were made.
type redirectedPaths struct {
	Made      int               `json:"made" doc:"Number of redirects that were made."`
	Redirects []pathRedirect    `json:"redirects" doc:"The first 100 of them."`
	Failed    int               `json:"failed" doc:"Number of redirects that were refused."`
	Problems  []redirectProblem `json:"problems" doc:"Why the first 100 of them were."`
	Left      int               `json:"left" doc:"With sure or reasons: number of suggestions beyond the 50,000, at least. Send the request again for them."`
	Undo      string            `json:"undo,omitempty" doc:"What takes these redirects back; absent: none was made."`
}

type undoRedirectsInput struct {
	SitePath
	EdgeWait
	Body struct {
		Undo string `json:"undo" maxLength:"200" doc:"What making the redirects has returned."`
	}
}

// undoneRedirects says which redirects were taken back.
type undoneRedirects struct {
	Removed int `json:"removed" doc:"Number of links that were deleted."`
	Kept    int `json:"kept" doc:"Number of links that stay, because they have been changed since."`
}

func (s *Service) registerRedirects(to *endpoint.Operations) {
	redirect := endpoint.Operation(
		"redirect-missing-paths", "POST /v1/sites/{domain}/redirects", "sites",
		"Redirect missing paths; each fails independently",
	)
	redirect.Description = "Creates links with the status 301 and the tag moved, which pass the visitor's query on. One for a path that was requested with parameters applies only if the origin answers 404 or 410. One whose address has parameters passes no query on."
	endpoint.Register(to, redirect, s.redirectPaths)
	undo := endpoint.Operation(
		"undo-path-redirects", "POST /v1/sites/{domain}/redirects/undo", "sites",
		"Take back redirects of missing paths",
	)
	undo.Description = "Deletes the links for good and releases their slugs, so that the origin gets these paths again."
	endpoint.Register(to, undo, s.undoRedirects)
}

func (s *Service) redirectPaths(
	ctx context.Context, in *redirectPathsInput,
) (*endpoint.Output[redirectedPaths], error) {
	site, err := s.ownSite(ctx, in.SitePath)
	if err != nil {
		return nil, err
	}
	wanted := in.Body.Redirects
	filter := MissingFilter{Sure: in.Body.Sure, Reasons: in.Body.Reasons}
	accepts := filter.Sure || len(filter.Reasons) > 0
	if accepts == (len(wanted) > 0) {
		return nil, endpoint.InvalidField("redirects", "", "must be given, or else sure or reasons, but not both")
	}
	receipt := move.Receipt{Actor: endpoint.Actor(ctx)}
	if in.Body.Continues != "" {
		receipt, err = move.ParseReceipt(in.Body.Continues)
		if err != nil || receipt.Actor != endpoint.Actor(ctx) {
			return nil, endpoint.InvalidField("continues", in.Body.Continues, move.ErrReceipt.Error())
		}
	}
	body := redirectedPaths{Redirects: []pathRedirect{}, Problems: []redirectProblem{}}
	if accepts {
		if wanted, body.Left, err = s.suggestedRedirects(ctx, filter.suggestions(site)); err != nil {
			return nil, err
		}
	}
	if err := s.createRedirects(ctx, site, wanted, &body, &receipt); err != nil {
		return nil, err
	}
	body.Undo = receipt.String()
	result := s.Finish(ctx, in.request(), receipt.Revision)
	result.ETag = "" // There is none for several links.
	return endpoint.Answer(result, body), nil
}

// suggestedRedirects returns the suggestions that one request takes, and how many are left for the next.
func (s *Service) suggestedRedirects(
	ctx context.Context, query move.Query,
) (suggested []pathRedirect, left int, err error) {
	query.Limit = maxAcceptedAtOnce
	survey, err := s.survey(ctx, query)
	if err != nil {
		return nil, 0, err
	}
	// A link would overtake the rule that redirects such a path.
	if err := s.noteMended(ctx, query.Domain, survey.DropRedirected(ctx, s.edgeOf(query.Domain))); err != nil {
		return nil, 0, err
	}
	for _, path := range survey.Paths {
		suggested = append(suggested, pathRedirect{From: path.GetPath(), To: path.Page})
	}
	return suggested, survey.Left, nil
}

// createRedirects creates links, and adds what became of each to an answer and a receipt.
func (s *Service) createRedirects(
	ctx context.Context, site link.Domain, wanted []pathRedirect, body *redirectedPaths, receipt *move.Receipt,
) error {
	var rows []json.RawMessage
	var valid []pathRedirect
	err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		queried, err := move.QueriedPaths(r, site, s.Now())
		if err != nil {
			return err
		}
		for _, one := range wanted {
			row, err := rowOf(site, one, queried[sitepath.Of(one.From)])
			if err != nil {
				body.refuse(one, endpoint.RefusalToReader(ctx, err))
				continue
			}
			rows, valid = append(rows, row), append(valid, one)
		}
		return nil
	})
	if err != nil || len(rows) == 0 {
		return err
	}
	results, err := s.links.CreateRows(ctx, rows)
	for i, result := range results {
		if result.Problem != "" {
			body.refuse(valid[i], result.Problem)
			continue
		}
		receipt.Add(result.ID, result.Revision)
		body.Made++
		if len(body.Redirects) < maxShown {
			body.Redirects = append(body.Redirects, valid[i])
		}
	}
	return err
}

// rowOf returns the request that creates the link for a redirect.
func rowOf(site link.Domain, wanted pathRedirect, queried bool) (json.RawMessage, error) {
	redirect, err := move.NewRedirect(site, wanted.From, wanted.To, queried)
	if err != nil {
		return nil, err
	}
	return json.Marshal(redirect)
}

func (b *redirectedPaths) refuse(wanted pathRedirect, detail string) {
	b.Failed++
	if len(b.Problems) < maxShown {
		b.Problems = append(b.Problems, redirectProblem{From: wanted.From, Detail: detail})
	}
}

func (s *Service) undoRedirects(
	ctx context.Context, in *undoRedirectsInput,
) (*endpoint.Output[undoneRedirects], error) {
	site, err := s.ownSite(ctx, in.SitePath)
	if err != nil {
		return nil, err
	}
	receipt, err := move.ParseReceipt(in.Body.Undo)
	if err != nil {
		return nil, endpoint.InvalidField("undo", in.Body.Undo, err.Error())
	}
	var body undoneRedirects
	var deletions []*statepb.Operation
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		deletions, body.Kept, err = receipt.Undoing(ctx, r, site)
		return err
	})
	if err != nil {
		return nil, err
	}
	request := in.request()
	var revision link.Revision
	for some := range slices.Chunk(deletions, undoneAtOnce) {
		result, err := s.ProposeFor(ctx, request, 0, func() ([]*statepb.Operation, error) { return some, nil })
		if err != nil {
			return nil, err
		}
		for _, outcome := range result.GetOutcomes() {
			if state.Refused(outcome) != nil {
				body.Kept++
				continue
			}
			body.Removed++
			revision = feed.ToRevision(outcome.GetRevision())
		}
	}
	result := s.Finish(ctx, request, revision)
	result.ETag = ""
	return endpoint.Answer(result, body), nil
}
