package forecast

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"suodi/control/feature/filters/model"
	"suodi/control/feature/filters/vetting"
	"suodi/control/protocol/link"
	"suodi/raftstore"
	"suodi/wasm/abi"
	"suodi/wasm/visit"
)

// Trial is a rule set's decision on one visit.
type Trial struct {
	Action string `json:"action" enum:"pass,allow,deny,guide,route" doc:"What it decides."`
	URL    string `json:"url,omitempty" doc:"Where a route leads."`
	Rule   uint32 `json:"rule,omitempty" doc:"Number of the rule that decides, counting from 1; absent if none does."`
	Name   string `json:"name,omitempty" doc:"Name of that rule."`
	// Answer is nil if the rule says no more than its action.
	Answer *Answer `json:"answer,omitempty" doc:"What else the rule says about the answer."`
	// Platforms are ids.
	Platforms []string `json:"platforms" doc:"Platforms that the visitor was recognized as."`
	Erred     bool     `json:"erred,omitempty" doc:"Whether a condition could not be evaluated before the decision."`
	Error     string   `json:"error,omitempty" doc:"Why it failed; its fail mode determines the action."`
}

// Answer is the details of a verdict.
type Answer struct {
	Status  int               `json:"status,omitempty" doc:"HTTP status; absent: the usual one."`
	Headers map[string]string `json:"headers,omitempty" doc:"Headers that are added."`
	Added   string            `json:"added,omitempty" doc:"Query that is added to the link's own destination."`
}

// AnswerOf returns the details of a verdict, or nil if it has none.
func AnswerOf(verdict *model.Verdict) *Answer {
	given := verdict.Answer
	if given == nil || given.Status == 0 && len(given.Headers) == 0 && verdict.Added == "" {
		return nil
	}
	return &Answer{Status: given.Status, Headers: given.Headers, Added: verdict.Added}
}

// Description is a visit as somebody describes it to try a filter. What is left out is unknown.
type Description struct {
	// Request has what needs no translation, such as the host, the address and the time. Its Link is that of a slug
	// without one; nil: a plain link.
	model.Request

	Slug  string
	Path  string // empty: that of the slug
	Query string
	// IsOverHTTP says that the visitor comes without TLS.
	IsOverHTTP bool

	// Without a user agent, the visitor is taken for an ordinary browser and not for a program.
	UserAgent, RequestedWith, Language, Referrer string
	OtherHeaders, Cookies                        map[string]string
}

// ToRequest returns the request of such a visit.
func (d *Description) ToRequest() *model.Request {
	request := d.Request
	request.TLS, request.IsMissing = !d.IsOverHTTP, true
	if len(request.Host) == 0 {
		request.Host = []byte(model.AnyHost)
	}
	if request.Link == nil {
		request.Link = model.PlainLink(link.StateActive)
	}
	request.Target = []byte(withQuery(d.requestedPath(), d.Query))
	d.setHeaders(&request)
	request.Amend = func(facts *abi.Visit) {
		d.amend(facts)
		if d.Amend != nil {
			d.Amend(facts)
		}
	}
	return &request
}

// requestedPath returns a path at which there can be a link even if none is described: the bare domain has none.
func (d *Description) requestedPath() string {
	switch {
	case d.Path != "":
		return "/" + strings.TrimPrefix(d.Path, "/")
	case d.Slug != "":
		return "/" + link.Slug(d.Slug).Escaped()
	}
	return "/-"
}

func (d *Description) setHeaders(request *model.Request) {
	request.SetHeader("User-Agent", visit.Ordinary)
	given := map[string]string{
		"User-Agent": d.UserAgent, "X-Requested-With": d.RequestedWith, "Accept-Language": d.Language,
		"Referer": d.Referrer, "Cookie": cookieHeader(d.Cookies),
	}
	for _, headers := range []map[string]string{d.OtherHeaders, given} {
		for name, value := range headers {
			if value != "" {
				request.SetHeader(name, value)
			}
		}
	}
}

func cookieHeader(cookies map[string]string) string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(cookies)) {
		pairs = append(pairs, name+"="+cookies[name])
	}
	return strings.Join(pairs, "; ")
}

// amend takes from the facts what the request has only in order to be one. A slug that is described beside a path
// holds.
func (d *Description) amend(facts *abi.Visit) {
	if d.UserAgent == "" && string(facts.UserAgent) == visit.Ordinary {
		facts.UserAgent = nil
	}
	switch {
	case d.Slug == "" && d.Path == "":
		facts.Slug, facts.Path = nil, []byte("/")
	case d.Slug != "" && d.Path != "":
		facts.Slug = []byte(d.Slug)
	}
}

// Try runs a candidate on one visit, with the parameters that the chain gives it. A link that is closed is taken for
// open, since the question is about the rules.
func (f *Forecaster) Try(
	ctx context.Context, candidate *vetting.Candidate, described *Description,
) (trial *Trial, err error) {
	err = f.Admitter.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		versions, err := f.readVersions(r, candidate)
		if err != nil {
			return err
		}
		trial, err = try(ctx, versions.setup.WithOpenLinks().WithOnly(versions.next), described.ToRequest())
		return err
	})
	return trial, err
}

func try(ctx context.Context, setup *model.Setup, request *model.Request) (_ *Trial, err error) {
	edge, err := model.Open(ctx, setup, model.Config{Detail: model.Explained})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, edge.Close()) }()
	result, err := edge.Answer(ctx, request)
	if err != nil {
		return nil, err
	}
	verdict := &result.Verdict
	trial := &Trial{
		Action: verdict.Action.String(), URL: strings.ToValidUTF8(verdict.URL, "\uFFFD"), Answer: AnswerOf(verdict),
		Rule: verdict.Rule, Name: verdict.RuleName, Erred: verdict.Erred, Platforms: []string{},
	}
	for _, entry := range setup.Platforms.Entries() {
		if result.Facts.Platforms.Has(entry.Number) {
			trial.Platforms = append(trial.Platforms, entry.ID)
		}
	}
	if verdict.Err != nil {
		trial.Error = verdict.Err.Error()
	}
	return trial, nil
}
