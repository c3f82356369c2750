package filters

import (
	"context"
	"errors"
	"net/netip"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/model"
	"suodi/control/feature/filters/vetting"
	"suodi/control/feature/links"
	"suodi/wasm/abi"
	"suodi/wasm/rules"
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
		Verdict   *forecast.Trial     `json:"verdict,omitempty" doc:"The rule set's verdict on the visit."`
		Forecast  *forecast.Forecast  `json:"forecast,omitempty" doc:"How it would have changed the outcome of recent visits."`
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
	candidate, err := s.admitter.AdmitRules(ctx, in.Name, source)
	if refusal, ok := errors.AsType[*vetting.Refusal](err); ok && refusal.Kind == vetting.Invalid {
		mistakes := refusal.Remarks
		if len(mistakes) == 0 {
			mistakes = []vetting.Remark{{Place: "1:1", Message: refusal.Reason}}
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
		pending := s.forecaster.Start(ctx, candidate)
		defer pending.Stop()
		out.Body.Forecast = awaitForecast(ctx, pending)
		out.Body.Forecast.Unavailable = endpoint.ToReader(ctx, out.Body.Forecast.Unavailable)
	}
	if in.Body.Visit != nil {
		out.Body.Verdict, err = s.tryVisit(ctx, candidate, in.Body.Visit)
	}
	return out, err
}

// tryVisit runs an admitted rule set on a visit.
func (s *Service) tryVisit(
	ctx context.Context, candidate *vetting.Candidate, tried *TriedVisit,
) (_ *forecast.Trial, err error) {
	described := &forecast.Description{
		Request: model.Request{Host: []byte(tried.Host), Time: s.Now()}, Slug: tried.Slug, Query: tried.Query,
		UserAgent: tried.UserAgent, RequestedWith: tried.RequestedWith, Language: tried.Language,
		Referrer: tried.Referrer, OtherHeaders: tried.Headers, Cookies: tried.Cookies,
	}
	if tried.IP != "" {
		if described.Address, err = netip.ParseAddr(tried.IP); err != nil {
			return nil, endpoint.InvalidField("visit.ip", tried.IP, "is not an IP address")
		}
	}
	found := s.Country.Lookup(described.Address.As16())
	described.Geo = &model.Geo{Country: found.Country, Region: found.Region, ASN: found.ASN}
	if tried.Country != "" {
		if !links.CountryCode.MatchString(tried.Country) {
			return nil, endpoint.InvalidField("visit.country", tried.Country, "must be two capital letters, such as CN")
		}
		described.Geo = &model.Geo{Country: [2]byte([]byte(tried.Country)), ASN: found.ASN}
	}
	if tried.Hour != nil {
		described.Amend = func(facts *abi.Visit) { facts.Hour = *tried.Hour }
	}
	return s.forecaster.Try(ctx, candidate, described)
}
