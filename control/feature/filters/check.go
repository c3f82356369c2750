package filters

import (
	"context"
	"errors"
	"net/netip"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/rollout"
	"suodi/control/feature/filters/staging"
	"suodi/control/feature/links"
	"suodi/control/protocol/link"
	"suodi/raftstore"
	"suodi/wasm/abi"
	"suodi/wasm/rules"
	"suodi/wasm/visit"
)

// CheckFields are a rule set that is not pushed yet, and the visits to try it on.
type CheckFields struct {
	Source string      `json:"source" doc:"The rule set, as it would be pushed."`
	Visit  *TriedVisit `json:"visit,omitempty" doc:"A visit to try it on."`
	Recent bool        `json:"recent,omitempty" doc:"Also report how it would have changed the outcome of recent visits."`
	Format bool        `json:"format,omitempty" doc:"Also return the rule set formatted."`
}

// TriedVisit is a visit that a rule set is tried on. Fields that are left out are unknown.
type TriedVisit struct {
	UserAgent     string `json:"user_agent,omitempty" maxLength:"4096"`
	RequestedWith string `json:"requested_with,omitempty" maxLength:"256" doc:"X-Requested-With, which in-app browsers on Android send."`
	Country       string `json:"country,omitempty" doc:"Two letters; default: the country of the IP address."`
	Language      string `json:"language,omitempty" maxLength:"256" doc:"Accept-Language."`
	Host          string `json:"host,omitempty" maxLength:"253" doc:"The short link's domain; default: the default domain."`
	Slug          string `json:"slug,omitempty" maxLength:"128"`
	Hour          *uint8 `json:"hour,omitempty" maximum:"23" doc:"Hour of the day in the domain's time zone; default: the current hour."`
	IP            string `json:"ip,omitempty" doc:"The visitor's IP address."`
	Referrer      string `json:"referrer,omitempty" maxLength:"4096"`
	Query         string `json:"query,omitempty" maxLength:"4096" doc:"Query string of the short link, without the question mark."`

	Headers map[string]string `json:"headers,omitempty" maxProperties:"8" doc:"Other headers of the request that the rule set reads."`
	Cookies map[string]string `json:"cookies,omitempty" maxProperties:"8"`
}

type checkFilterInput struct {
	FilterPath
	Body CheckFields
}

type checkFilterOutput struct {
	Body struct {
		OK        bool                `json:"ok" doc:"Whether it can be pushed."`
		Errors    []*huma.ErrorDetail `json:"errors" doc:"Errors, each with its location as body:LINE:COLUMN."`
		Warnings  []*huma.ErrorDetail `json:"warnings" doc:"Conditions that are never true, with their locations."`
		Verdict   *rollout.Trial      `json:"verdict,omitempty" doc:"The rule set's verdict on the visit."`
		Forecast  *rollout.Forecast   `json:"forecast,omitempty" doc:"How it would have changed the outcome of recent visits."`
		Formatted string              `json:"formatted,omitempty" doc:"The rule set, formatted; absent when it cannot be read."`
	}
}

// maxSourceInJSON is the longest rule set in a request. JSON may encode one byte as \u00XX, and escapes each backslash
// of a site's patterns.
const maxSourceInJSON = max(6*rules.MaxSource, 3*rules.MaxSiteSource/2)

func (s *Service) registerChecks(to *endpoint.Operations) {
	check := endpoint.Operation(
		"check-filter", "POST /v1/filters/{name}/check", "filters",
		"Check a rule set without pushing it, and try it on visits",
	)
	check.Description = "Responds with 200 even if the rule set is invalid; `errors` then lists what is wrong. Nothing is stored."
	check.MaxBodyBytes = maxSourceInJSON
	endpoint.Register(to, check, s.checkFilter)
}

func (s *Service) checkFilter(ctx context.Context, in *checkFilterInput) (*checkFilterOutput, error) {
	source := []byte(in.Body.Source)
	out := &checkFilterOutput{}
	out.Body.Errors = []*huma.ErrorDetail{}
	out.Body.Warnings = []*huma.ErrorDetail{}
	if in.Body.Format {
		if formatted, err := rules.Format(source); err == nil { // Otherwise admitting it finds the mistakes.
			out.Body.Formatted = string(formatted)
		}
	}
	candidate, err := s.stage.AdmitRules(ctx, in.Name, source)
	if refusal, ok := errors.AsType[*staging.Refusal](err); ok && refusal.Kind == staging.Invalid {
		mistakes := refusal.Remarks
		if len(mistakes) == 0 {
			mistakes = []staging.Remark{{Place: "1:1", Message: refusal.Reason}}
		}
		out.Body.Errors = endpoint.MistakesToReader(ctx, showRemarks(mistakes))
		return out, nil
	}
	if err != nil {
		return nil, err
	}
	out.Body.OK = true
	out.Body.Warnings = endpoint.MistakesToReader(ctx, showRemarks(candidate.Warnings))
	if in.Body.Recent {
		forecast := s.stage.StartForecast(ctx, candidate)
		defer forecast.Stop()
		out.Body.Forecast = awaitForecast(ctx, forecast)
		out.Body.Forecast.Unavailable = endpoint.ToReader(ctx, out.Body.Forecast.Unavailable)
	}
	if in.Body.Visit != nil {
		out.Body.Verdict, err = s.tryVisit(ctx, candidate, in.Body.Visit)
	}
	return out, err
}

// tryVisit runs an admitted rule set on a visit, with the parameters that the chain gives it.
func (s *Service) tryVisit(
	ctx context.Context, candidate *staging.Candidate, tried *TriedVisit,
) (*rollout.Trial, error) {
	active, err := s.stage.Active(ctx, candidate.Name)
	if err != nil {
		return nil, err
	}
	params, err := active.ParamsFor(candidate)
	if err != nil {
		return nil, err
	}
	v, err := s.describedVisit(tried)
	if err != nil {
		return nil, err
	}
	lists, err := s.stage.Lists(ctx, candidate.Asks())
	if err != nil {
		return nil, err
	}
	v.More = &abi.Given{Headers: tried.Headers, Cookies: tried.Cookies, Find: lists.Listed}
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		return staging.AddLinkFacts(r, view, &v, s.Now())
	})
	if err != nil {
		return nil, err
	}
	if tried.Hour != nil {
		v.Hour = *tried.Hour
	}
	trial, err := candidate.Rules.Try(ctx, v, params)
	return &trial, err
}

// describedVisit returns what filters see of a visitor and their request.
func (s *Service) describedVisit(tried *TriedVisit) (abi.Visit, error) {
	v := abi.Visit{
		UserAgent:     []byte(tried.UserAgent),
		RequestedWith: []byte(tried.RequestedWith),
		Language:      visit.FirstLanguage([]byte(tried.Language)),
		Host:          []byte(tried.Host),
		Slug:          []byte(tried.Slug),
		Path:          []byte("/" + link.Slug(tried.Slug).Escaped()),
		Query:         []byte(tried.Query),
		Referrer:      []byte(tried.Referrer),
	}
	if tried.IP != "" {
		address, err := netip.ParseAddr(tried.IP)
		if err != nil {
			return v, endpoint.InvalidField("visit.ip", tried.IP, "is not an IP address")
		}
		v.IP = address.As16()
	}
	place := s.Country.Lookup(v.IP)
	v.Country, v.Region, v.ASN = place.Country, place.Region, place.ASN
	if tried.Country != "" {
		if !links.CountryCode.MatchString(tried.Country) {
			return v, endpoint.InvalidField("visit.country", tried.Country, "must be two capital letters, such as CN")
		}
		copy(v.Country[:], tried.Country)
		v.Region = nil
	}
	return v, nil
}
