package sites

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/sites/move"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MissingFilter says which missing paths are wanted.
type MissingFilter struct {
	Sure    bool     `query:"sure" doc:"Only paths whose suggestion is sure."`
	Reasons []string `query:"reason,explode" maxItems:"12" enum:"same_path,same_name,without_id,transliterated,same_link,several,common_name,other_section,no_sitemap,query,alike,none" doc:"Only paths whose suggestion has one of these reasons; none: those without a suggestion."`
}

func (f MissingFilter) query(site link.Domain) move.Query {
	query := move.Query{Domain: site, OnlySure: f.Sure}
	for _, reason := range f.Reasons {
		query.Reasons = append(query.Reasons, move.Reason(reason))
	}
	return query
}

// suggestions returns the query for the paths that can be redirected. Those without a suggestion must be named.
func (f MissingFilter) suggestions(site link.Domain) move.Query {
	query := f.query(site)
	if len(query.Reasons) == 0 {
		query.Reasons = slices.DeleteFunc(move.Reasons(), func(reason move.Reason) bool { return reason == move.None })
	}
	return query
}

type listMissingPathsInput struct {
	SitePath
	MissingFilter
	Totals bool `query:"totals" doc:"Count all missing paths by reason, which may take seconds."`
	Offset int  `query:"offset" minimum:"0" doc:"Number of paths to skip."`
	Limit  int  `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"Maximum number of paths."`
}

// missingTotals counts all missing paths of a site, whatever the filter is.
type missingTotals struct {
	Reasons    []reasonTotal `json:"reasons" doc:"Those that some path has, the best first. Beyond this page, they include paths that rules redirect by now."`
	Unsearched int           `json:"unsearched" doc:"Number of further paths: beyond the 10,000 most requested that have no namesake, no page is searched just for counting."`
}

type reasonTotal struct {
	Reason string `json:"reason" enum:"same_path,same_name,without_id,transliterated,same_link,several,common_name,other_section,no_sitemap,query,alike,none" doc:"As in a suggestion; none: without one."`
	Sure   bool   `json:"sure"`
	Paths  int    `json:"paths"`
}

// missingPath is a path that a site's origin has answered with 404.
type missingPath struct {
	Path       string          `json:"path" doc:"With the parameters that may name a page, such as ?id=5, but none that track or may be personal. Letters are not percent-encoded."`
	People     uint64          `json:"people" doc:"Requests by people since first_at, at least."`
	Bots       uint64          `json:"bots" doc:"Requests by crawlers and other programs since first_at, at least."`
	Referrers  []pathReferrer  `json:"referrers" doc:"Up to three frequent ones."`
	Checked    bool            `json:"checked,omitempty" doc:"A check of old addresses has ended here."`
	FirstAt    time.Time       `json:"first_at"`
	LastAt     time.Time       `json:"last_at"`
	Suggestion *pathSuggestion `json:"suggestion,omitempty" doc:"Absent: no page is alike, or the path cannot be a link."`
}

type pathReferrer struct {
	Name   string `json:"name" doc:"Host of another site, or path of one of the site's own pages."`
	Visits uint64 `json:"visits" doc:"At least."`
}

type pathSuggestion struct {
	To     string `json:"to" doc:"The most alike path that has lately answered 200, or is in the sitemap; with same_link, that of the link."`
	Sure   bool   `json:"sure" doc:"Whether the reason is same_path, same_name, without_id, transliterated or same_link."`
	Reason string `json:"reason" enum:"same_path,same_name,without_id,transliterated,same_link,several,common_name,other_section,no_sitemap,query,alike" doc:"same_path: it differs only in case, separators, a slash at the end or an ending such as .html. same_name: it is the only page with this last segment. without_id: it is one of these but for the old path's id. transliterated: the same but for the marks on Latin letters. same_link: it is the link for the path with a slash at its end, or without it. several: other pages have that name too, or old paths with other ids. common_name: that is one word, or only numbers. other_section: it is in another section, year or language. no_sitemap: pages that nobody has visited may have it too. query: the path was requested with parameters. alike: it only shares words or letters."`
}

type listMissingPathsOutput struct {
	Body struct {
		Paths   []missingPath  `json:"paths" doc:"First those that most people have asked for. Those that rules redirect by now are left out, so a page may be short."`
		More    bool           `json:"more" doc:"Whether further paths follow at offset + limit."`
		Sure    int            `json:"sure" doc:"How many of all missing paths have a sure suggestion. Beyond this page, it includes those that rules redirect by now."`
		Pages   int            `json:"pages" doc:"Number of pages that suggestions were looked for among."`
		Sitemap *sitemapBody   `json:"sitemap,omitempty" doc:"Absent: none was handed in."`
		Totals  *missingTotals `json:"totals,omitempty" doc:"Absent: they were not asked for."`
	}
}

type exportMissingPathsInput struct {
	SitePath
	MissingFilter
}

type deleteMissingPathsInput struct {
	SitePath
	endpoint.WriteInput
}

func (s *Service) registerMissing(to *endpoint.Operations) {
	list := endpoint.Operation(
		"list-missing-paths", "GET /v1/sites/{domain}/missing", "sites",
		"List the paths that a site's origin answers with 404, with suggestions",
	)
	list.Description = "Lists the paths that were requested in the last 30 days, and that nothing redirects. These requests are not clicks."
	endpoint.Register(to, list, s.listMissingPaths)
	export := endpoint.Operation(
		"export-missing-paths", "GET /v1/sites/{domain}/missing/table", "sites",
		"Save the suggestions for a site's missing paths as a table",
	)
	export.Description = "Importing the table makes the same links as accepting the suggestions. Paths without a suggestion are in it only if the reason none is named; their url is empty."
	export.Responses = endpoint.TextOf("The table.", "text/csv")
	endpoint.Register(to, export, s.exportMissingPaths)
	forget := endpoint.Operation(
		"delete-missing-paths", "DELETE /v1/sites/{domain}/missing", "sites",
		"Forget which of a site's paths were requested",
	)
	forget.Description = "Forgets the paths that answered 404 and those that answered 200. The sitemap and redirects stay."
	forget.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, forget, s.deleteMissingPaths)
}

// survey returns what is missing on a site.
func (s *Service) survey(ctx context.Context, query move.Query) (*move.Survey, error) {
	done, err := s.takeTurn(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	query.Now = s.Now()
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*move.Survey, error) {
		return s.indexes.Survey(ctx, r, query)
	})
}

func (s *Service) listMissingPaths(ctx context.Context, in *listMissingPathsInput) (*listMissingPathsOutput, error) {
	site, err := s.findSite(ctx, in.SitePath)
	if err != nil {
		return nil, err
	}
	query := in.query(site)
	query.Totals, query.Offset, query.Limit = in.Totals, in.Offset, in.Limit
	survey, err := s.survey(ctx, query)
	if err != nil {
		return nil, err
	}
	survey.DropRedirected(ctx, s.edgeOf(site))
	handedIn, err := endpoint.Local(ctx, s.Core, func(r raftstore.Reader) (*statepb.Sitemap, error) {
		return state.GetSitemap(r, string(site))
	})
	if err != nil {
		return nil, err
	}
	out := &listMissingPathsOutput{}
	body := &out.Body
	body.More, body.Sure, body.Pages = survey.Left > 0, survey.Sure(), survey.Pages
	if in.Totals {
		body.Totals = showTotals(survey)
	}
	body.Sitemap = showSitemap(handedIn)
	body.Paths = make([]missingPath, len(survey.Paths))
	for i, path := range survey.Paths {
		body.Paths[i] = showMissing(path)
	}
	return out, nil
}

func showTotals(survey *move.Survey) *missingTotals {
	totals := &missingTotals{Reasons: []reasonTotal{}, Unsearched: survey.Unsearched}
	for _, reason := range move.Reasons() {
		if paths := survey.Totals[reason]; paths > 0 {
			totals.Reasons = append(totals.Reasons, reasonTotal{string(reason), reason.IsSure(), paths})
		}
	}
	return totals
}

func (s *Service) exportMissingPaths(ctx context.Context, in *exportMissingPathsInput) (*huma.StreamResponse, error) {
	site, err := s.findSite(ctx, in.SitePath)
	if err != nil {
		return nil, err
	}
	query := in.suggestions(site)
	query.Limit = state.MaxSitePaths
	survey, err := s.survey(ctx, query)
	if err != nil {
		return nil, err
	}
	survey.DropRedirected(ctx, s.edgeOf(site))
	return &huma.StreamResponse{Body: func(answer huma.Context) {
		answer.SetHeader("Content-Type", "text/csv; charset=utf-8")
		answer.SetHeader("Content-Disposition", `attachment; filename="suodi-missing.csv"`)
		if err := move.WriteTable(endpoint.SendHeader(answer), site, survey.Paths); err != nil {
			s.Log(ctx).Warn("cannot complete table of missing paths", "error", err)
			panic(http.ErrAbortHandler) // The client must see that the file is incomplete.
		}
	}}, nil
}

func showMissing(path move.Missing) missingPath {
	shown := missingPath{
		Path: path.GetPath(), People: path.GetPeople(), Bots: path.GetBots(), Checked: path.GetChecked(),
		FirstAt: time.Unix(path.GetFirstAt(), 0).UTC(), LastAt: time.Unix(path.GetLastAt(), 0).UTC(),
		Referrers: []pathReferrer{},
	}
	for _, referrer := range path.GetReferrers() {
		shown.Referrers = append(shown.Referrers, pathReferrer{Name: referrer.GetName(), Visits: referrer.GetVisits()})
	}
	if path.Page != "" {
		shown.Suggestion = &pathSuggestion{To: path.Page, Sure: path.Reason.IsSure(), Reason: string(path.Reason)}
	}
	return shown
}

func (s *Service) deleteMissingPaths(ctx context.Context, in *deleteMissingPathsInput) (*endpoint.ChangeResult, error) {
	site, err := s.ownSite(ctx, in.SitePath)
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/sites/missing", string(site))
	deletion := &statepb.DeleteSitePaths{Domain: string(site)}
	op := &statepb.Operation{Operation: &statepb.Operation_DeleteSitePaths{DeleteSitePaths: deletion}}
	defer s.indexes.Forget()
	return s.ChangeWithoutBody(ctx, request, op)
}
