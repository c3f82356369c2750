package filters

import (
	"context"
	"errors"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/rollout"
	"suodi/control/feature/links"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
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

func (s *Service) registerChecks(to *endpoint.Operations) {
	check := endpoint.Operation(
		"check-filter", "POST /v1/filters/{name}/check", "filters",
		"Check a rule set without pushing it, and try it on visits",
	)
	check.Description = "Responds with 200 even if the rule set is invalid; `errors` then lists what is wrong. Nothing is stored."
	check.MaxBodyBytes = 6 * rules.MaxSource // JSON may encode one byte as \u00XX
	endpoint.Register(to, check, s.checkFilter)
}

func (s *Service) checkFilter(ctx context.Context, in *checkFilterInput) (*checkFilterOutput, error) {
	out := &checkFilterOutput{}
	out.Body.Errors, out.Body.Warnings = []*huma.ErrorDetail{}, []*huma.ErrorDetail{}
	if in.Body.Format {
		if formatted, err := rules.Format([]byte(in.Body.Source)); err == nil { // admit reports the mistakes
			out.Body.Formatted = string(formatted)
		}
	}
	p, err := s.admit(ctx, &pushFilterInput{FilterPath: in.FilterPath, ContentType: "application/yaml", RawBody: []byte(in.Body.Source)})
	var wrong *huma.ErrorModel
	switch {
	case errors.As(err, &wrong) && wrong.Status == http.StatusUnprocessableEntity:
		if len(wrong.Errors) == 0 {
			wrong.Errors = []*huma.ErrorDetail{{Location: "body:1:1", Message: wrong.Detail}}
		}
		out.Body.Errors = endpoint.MistakesToReader(ctx, wrong.Errors)
		return out, nil
	case err != nil:
		return nil, err
	}
	out.Body.OK = true
	out.Body.Warnings = endpoint.MistakesToReader(ctx, p.warnings)
	if in.Body.Recent {
		forecast := s.startForecast(ctx, in.Name, p, "1")
		defer forecast.stop()
		out.Body.Forecast = forecast.wait()
		out.Body.Forecast.Unavailable = endpoint.ToReader(ctx, out.Body.Forecast.Unavailable)
	}
	if in.Body.Visit != nil {
		out.Body.Verdict, err = s.try(ctx, in.Name, p, in.Body.Visit)
	}
	return out, err
}

// try runs an admitted rule set on a visit, with the parameters that the chain gives it.
func (s *Service) try(ctx context.Context, name string, p *pushed, t *TriedVisit) (*rollout.Trial, error) {
	known, err := s.readCatalog(ctx)
	if err != nil {
		return nil, err
	}
	set, err := rollout.Compile(p.source, known)
	if err != nil {
		return nil, rulesProblem(err)
	}
	inForce, err := s.inForce(ctx, name)
	if err != nil {
		return nil, err
	}
	declared, err := catalog.DeclaredParams(p.manifest, nil)
	if err != nil {
		return nil, err
	}
	params, err := catalog.CompleteParams(declared, inForce.params)
	if err != nil {
		params = nil // required ones are not set yet
	}
	v, err := s.visit(ctx, t, known, askedBy(p.manifest))
	if err != nil {
		return nil, err
	}
	trial, err := set.Try(ctx, v, params)
	return &trial, err
}

// visit returns the visit as filters on edges see it.
func (s *Service) visit(ctx context.Context, t *TriedVisit, known *visit.Catalog, asks []abi.Ask) (v abi.Visit, err error) {
	if t.IP != "" {
		address, err := netip.ParseAddr(t.IP)
		if err != nil {
			return v, endpoint.FieldProblem(http.StatusUnprocessableEntity, "visit.ip", t.IP, "is not an IP address")
		}
		v.IP = address.As16()
	}
	place := s.Country.Lookup(v.IP)
	v.Country, v.Region, v.ASN = place.Country, place.Region, place.ASN
	if t.Country != "" {
		if !links.CountryCode.MatchString(t.Country) {
			return v, endpoint.FieldProblem(http.StatusUnprocessableEntity, "visit.country", t.Country, "must be two capital letters, such as CN")
		}
		copy(v.Country[:], t.Country)
		v.Region = nil
	}
	v.UserAgent, v.RequestedWith, v.Language = []byte(t.UserAgent), []byte(t.RequestedWith), visit.FirstLanguage([]byte(t.Language))
	v.Slug, v.Path, v.Query, v.Referrer = []byte(t.Slug), []byte("/"+link.Slug(t.Slug).Escaped()), []byte(t.Query), []byte(t.Referrer)
	lists, err := s.listsOf(ctx, asks)
	if err != nil {
		return v, err
	}
	v.More = &abi.Given{Headers: t.Headers, Cookies: t.Cookies, Find: lists.Listed}
	return v, s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		key := link.Key{Domain: link.Domain(strings.ToLower(t.Host)), Slug: link.Slug(t.Slug)}
		if _, ours := view.Domains[key.Domain]; !ours {
			key.Domain = view.Default
		}
		v.Host = []byte(key.Domain)
		visit.NewClock(view.TimeZones()(key.Domain)).Fill(&v, time.Now().Unix())
		if t.Hour != nil {
			v.Hour = *t.Hour
		}
		l, err := state.GetLink(r, key)
		if l != nil {
			key, v.Campaign = l.Key(), []byte(l.Campaign)
			if len(l.Tags) > 0 {
				v.Tags = []byte("\n" + strings.Join(l.Tags, "\n") + "\n")
			}
			for _, e := range known.Entries() {
				if slices.Contains(l.Allow, e.ID) {
					v.Allow.Add(e.Number)
				}
				if slices.Contains(l.Guard, e.ID) {
					v.Guard.Add(e.Number)
				}
			}
		}
		secret, failed := state.Secret(r)
		if err = errors.Join(err, failed); err != nil {
			return err
		}
		hashing, err := feed.DeriveKey(secret, feed.PurposeVisitHash)
		if err == nil {
			v.Hash, v.Visitor = visit.Hash([16]byte(hashing), key.Bytes(), v.IP, v.UserAgent), visit.Hash([16]byte(hashing), nil, v.IP, v.UserAgent)
		}
		return err
	})
}
