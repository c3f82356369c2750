package domains

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	_ "time/tzdata"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// DomainFields are the fields of a domain that a request may give.
type DomainFields struct {
	BaseURL     string   `json:"base_url,omitempty" doc:"Base URL of the domain's short links; default: https:// and the domain."`
	Default     bool     `json:"default,omitempty" doc:"Whether this is the default domain: links created without a domain belong to it, and requests for unregistered hosts are answered as if they were for it."`
	NotFoundURL string   `json:"not_found_url,omitempty" doc:"Where visitors to unknown slugs are redirected; default: they get a not-found page."`
	RootURL     string   `json:"root_url,omitempty" doc:"Where visitors to the bare domain are redirected; default: they get a page."`
	FoldCase    bool     `json:"fold_case,omitempty" doc:"Whether slugs are case-insensitive: they are stored and looked up in lower case. Cannot be turned on while there are slugs that differ only in case."`
	SlugLength  int      `json:"slug_length,omitempty" minimum:"0" maximum:"64" doc:"Length of generated slugs, at least 4; default: 7. When slugs of this length run out, longer ones are generated."`
	Reserved    []string `json:"reserved_slugs,omitempty" maxItems:"200" doc:"Slugs that new links cannot have, such as admin. Paths below them are reserved too, and case does not matter. Existing links are kept."`

	DefaultStatus int `json:"default_status,omitempty" doc:"Status code of links created without one: 301, 302 (default), 307 or 308."`

	PageName   string `json:"page_name,omitempty" maxLength:"60" doc:"Name shown on the domain's pages, such as your company's."`
	LogoColor  string `json:"logo_color,omitempty" doc:"Colour of the logo on the domain's pages, such as #1f6feb."`
	FooterText string `json:"footer_text,omitempty" maxLength:"200" doc:"Text in the footer of every page, such as an ICP licence number."`
	FooterURL  string `json:"footer_url,omitempty" doc:"URL that the footer text links to, such as https://beian.miit.gov.cn/."`
	RobotsTxt  string `json:"robots_txt,omitempty" maxLength:"4096" doc:"Content of /robots.txt; default: one that allows everything."`

	AppSchemes []string `json:"app_schemes,omitempty" maxItems:"32" doc:"Schemes that the domain's links can use in addition to http and https, such as mailto, tel, sms or weixin: visitors get a page with a button that opens the app. javascript, data, file, intent and others that can run code are rejected."`

	TimeZone string `json:"time_zone,omitempty" doc:"IANA time zone for filters and link times, such as Asia/Shanghai; default: UTC."`

	CheckDestinations bool `json:"check_destinations,omitempty" doc:"Whether to check every eight hours that all destinations of the domain's active links still exist, including those of routes, splits, fallbacks and app links. Links that fail three checks in a row are listed with dead=true, and webhooks receive link.dead."`

	GuestURL string `json:"guest_url,omitempty" doc:"Lets anybody create links on this domain, and report links, without signing in. The value is the address of this console, such as https://links.example.com. If left out, people must sign in."`

	Filters []link.Binding `json:"filters,omitempty" maxItems:"8" doc:"Filters that run on the domain's visits after the chain, in this order. A secret parameter sent as *** keeps its value."`
}

// domainBody is a domain as the API returns it.
type domainBody struct {
	Name string `json:"name" doc:"Host, in lower case, without a port."`
	DomainFields
	Revision link.Revision `json:"revision" doc:"Revision of the last change, in the form epoch.index."`
}

func showDomain(v *catalog.View, name string) domainBody {
	domain := v.Domains[link.Domain(name)]
	return domainBody{
		Name: name,
		DomainFields: DomainFields{
			BaseURL: domain.GetBaseUrl(), Default: domain.GetDefault(), NotFoundURL: domain.GetNotFoundUrl(),
			RootURL: domain.GetRootUrl(), FoldCase: domain.GetFoldCase(), SlugLength: int(domain.GetSlugLength()),
			DefaultStatus: int(domain.GetDefaultStatus()), PageName: domain.GetPageName(), LogoColor: domain.GetLogoColor(),
			FooterText: domain.GetFooterText(), FooterURL: domain.GetFooterUrl(), RobotsTxt: domain.GetRobotsTxt(),
			CheckDestinations: domain.GetCheckDestinations(), Reserved: domain.GetReserved(), AppSchemes: domain.GetAppSchemes(),
			TimeZone: domain.GetTimeZone(), GuestURL: domain.GetGuestUrl(), Filters: v.ShowBindings(state.ToBindings(domain.GetFilters())),
		},
		Revision: domain.Revision,
	}
}

type domainOutput = endpoint.Output[domainBody]

type listDomainsOutput struct {
	Body struct {
		Domains []domainBody `json:"domains"`
	}
}

func (s *Service) registerDomains(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-domains", "GET /v1/domains", "domains",
		"List the domains",
	),
		func(ctx context.Context, _ *struct{}) (*listDomainsOutput, error) {
			d, err := s.LatestChecker(ctx)
			if err != nil {
				return nil, err
			}
			out := &listDomainsOutput{}
			out.Body.Domains = []domainBody{}
			for _, name := range slices.Sorted(maps.Keys(d.Domains)) {
				if !d.SeesDomain(name) {
					continue
				}
				out.Body.Domains = append(out.Body.Domains, showDomain(d.View, string(name)))
			}
			return out, nil
		})
	endpoint.Register(to, endpoint.Operation(
		"get-domain", "GET /v1/domains/{domain}", "domains",
		"Show a domain",
	), s.getDomain)
	endpoint.Register(to, endpoint.Operation(
		"put-domain", "PUT /v1/domains/{domain}", "domains",
		"Register a domain, or replace all its settings",
	),
		func(ctx context.Context, in *putDomainInput) (*domainOutput, error) {
			return s.putDomain(ctx, endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/domains", string(canonical(in.Domain)), in.IfMatch, string(in.RawBody)), in)
		})
	endpoint.Register(to, endpoint.Operation(
		"update-domain", "PATCH /v1/domains/{domain}", "domains",
		"Change some settings of a domain",
	), s.patchDomain)
}

// DomainPath names one domain.
type DomainPath struct {
	Domain string `path:"domain" doc:"The domain's name."`
}

// readDomain returns a domain's name and what the links on it are checked against.
func (s *Service) readDomain(ctx context.Context, text string) (link.Domain, *catalog.Checker, error) {
	name, err := link.ParseDomain(text)
	if err != nil {
		return "", nil, endpoint.InPath(err)
	}
	d, err := s.LatestChecker(ctx)
	if err != nil {
		return "", nil, err
	}
	if _, ok := d.Domains[name]; !ok || !d.SeesDomain(name) {
		return "", nil, endpoint.Problem(http.StatusNotFound, "there is no domain "+string(name))
	}
	return name, d, nil
}

func (s *Service) getDomain(ctx context.Context, in *DomainPath) (*domainOutput, error) {
	name, d, err := s.readDomain(ctx, in.Domain)
	if err != nil {
		return nil, err
	}
	body := showDomain(d.View, string(name))
	return endpoint.Answer(endpoint.Found(body.Revision), body), nil
}

type putDomainInput struct {
	DomainPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the domain's current ETag."`
	Body    DomainFields
	RawBody []byte
}

type patchDomainInput struct {
	DomainPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the domain's current ETag."`
	Body    endpoint.Patch[DomainFields]
	RawBody []byte
}

func (s *Service) patchDomain(ctx context.Context, in *patchDomainInput) (*domainOutput, error) {
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PATCH /v1/domains", in.Domain, in.IfMatch, string(in.RawBody))
	return endpoint.PatchObject(r, in.IfMatch, in.Body, func() (*domainOutput, error) { return s.getDomain(ctx, &in.DomainPath) },
		func(d *domainBody) DomainFields { return d.DomainFields },
		func(fields DomainFields, match string) (*domainOutput, error) {
			return s.putDomain(ctx, r, &putDomainInput{DomainPath: in.DomainPath, IfMatch: match, Body: fields})
		}, in.RawBody, "name")
}

// canonical returns a domain's name as it is stored, or as it is if it is invalid.
func canonical(domain string) link.Domain {
	if name, err := link.ParseDomain(domain); err == nil {
		return name
	}
	return link.Domain(domain)
}

func (s *Service) putDomain(ctx context.Context, r *endpoint.Request, in *putDomainInput) (*domainOutput, error) {
	name, err := link.ParseDomain(in.Domain)
	if err != nil {
		return nil, endpoint.InPath(err)
	}
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	base, err := checkBaseURL(in.Body.BaseURL, name)
	if err != nil {
		return nil, err
	}
	d, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, err
	}
	if _, there := d.Domains[name]; !there && endpoint.MustExist(in.IfMatch) {
		return nil, endpoint.MissingProblem("domain " + string(name))
	}
	policy := d.DestinationPolicy()
	own := policy.OwnDomains
	policy.OwnDomains = func(host link.Domain, port string) bool {
		return host == name && link.ServesAt(base, port) || host != name && own(host, port)
	}
	notFound, err := checkURL("not_found_url", in.Body.NotFoundURL, policy)
	if err != nil {
		return nil, err
	}
	rootURL, err := checkURL("root_url", in.Body.RootURL, policy)
	if err != nil {
		return nil, err
	}
	footerURL, err := checkURL("footer_url", in.Body.FooterURL, policy)
	if err != nil {
		return nil, err
	}
	guestURL, err := checkURL("guest_url", in.Body.GuestURL, link.DestinationPolicy{})
	if err != nil {
		return nil, err
	}
	if err := in.Body.checkPages(); err != nil {
		return nil, err
	}
	if err := endpoint.CheckTimeZone(in.Body.TimeZone); err != nil {
		return nil, err
	}
	reserved, err := catalog.NormalizeReserved(in.Body.Reserved)
	if err != nil {
		return nil, err
	}
	schemes, wrong := link.NormalizeSchemes("app_schemes", in.Body.AppSchemes)
	if wrong != nil {
		return nil, wrong
	}
	filters, problems := link.NormalizeFilters(in.Body.Filters)
	if len(problems) == 0 {
		problems = d.Bind(filters, state.ToBindings(d.Domains[name].GetFilters()))
	}
	if len(problems) > 0 {
		return nil, problems
	}
	_, w, err := s.Change(ctx, r, &statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{
		Domain: &statepb.Domain{
			Name: string(name), BaseUrl: base, Default: in.Body.Default, NotFoundUrl: notFound,
			RootUrl: rootURL, FoldCase: in.Body.FoldCase, SlugLength: uint32(in.Body.SlugLength), DefaultStatus: uint32(in.Body.DefaultStatus),
			PageName: in.Body.PageName, LogoColor: in.Body.LogoColor, FooterText: in.Body.FooterText, FooterUrl: footerURL, RobotsTxt: in.Body.RobotsTxt,
			CheckDestinations: in.Body.CheckDestinations, Reserved: reserved, AppSchemes: schemes,
			TimeZone: in.Body.TimeZone, GuestUrl: strings.TrimSuffix(guestURL, "/"), Filters: state.FromBindings(filters),
		},
		Expected: expected,
	}}})
	if err != nil {
		return nil, err
	}
	out, err := s.getDomain(ctx, &DomainPath{Domain: string(name)})
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(w, out.Body), nil
}

// checkPages validates the fields for pages and generated slugs, and trims texts.
func (f *DomainFields) checkPages() error {
	var p link.Problems
	for _, text := range []struct {
		field string
		value *string
		most  int
	}{{"page_name", &f.PageName, 60}, {"footer_text", &f.FooterText, 200}} {
		clean, err := link.CleanText(text.field, *text.value, text.most)
		if err != nil {
			p = append(p, err)
		}
		*text.value = clean
	}
	add := func(field, value, reason, hint string) {
		p = append(p, &link.FieldError{Field: field, Value: value, Reason: reason, Hint: hint})
	}
	if f.LogoColor = strings.ToLower(strings.TrimSpace(f.LogoColor)); f.LogoColor != "" && !logoColor.MatchString(f.LogoColor) {
		add("logo_color", f.LogoColor, "is not a colour", "write it as #1f6feb")
	}
	if f.FooterURL != "" && f.FooterText == "" {
		add("footer_url", f.FooterURL, "needs footer_text", "specify the text to link")
	}
	if f.SlugLength != 0 && f.SlugLength < 4 {
		add("slug_length", strconv.Itoa(f.SlugLength), "is too short", "use 4 to 64, or leave it out to use 7")
	}
	if s := f.DefaultStatus; s != 0 && s != 301 && s != 302 && s != 307 && s != 308 {
		add("default_status", strconv.Itoa(s), "is not a status code that links can use", "use 301, 302, 307 or 308")
	}
	if strings.ContainsFunc(f.RobotsTxt, func(r rune) bool { return r < ' ' && r != '\n' && r != '\r' && r != '\t' || r == 0x7f }) {
		add("robots_txt", "", "has control characters", "remove them")
	}
	if len(p) > 0 {
		return p
	}
	return nil
}

var logoColor = regexp.MustCompile(`^#[0-9a-f]{6}$`)

// checkURL validates an optional URL that visitors are redirected to.
func checkURL(field, raw string, policy link.DestinationPolicy) (string, error) {
	if raw == "" {
		return "", nil
	}
	destination, err := link.ParseDestination(raw, policy)
	if err != nil {
		var wrong *link.FieldError
		if errors.As(err, &wrong) {
			wrong.Field = field
		}
		return "", err
	}
	return destination.URL, nil
}

// checkBaseURL validates the beginning of a domain's short links.
func checkBaseURL(raw string, name link.Domain) (string, error) {
	if raw == "" {
		return "https://" + string(name), nil
	}
	u, err := url.Parse(raw)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Host == "" || u.User != nil ||
		strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "" {
		return "", endpoint.FieldProblem(http.StatusUnprocessableEntity, "base_url", raw, "must be http:// or https:// and a host, with nothing after it")
	}
	host, err := link.ParseDomain(u.Hostname())
	if err != nil || host != name {
		return "", endpoint.FieldProblem(http.StatusUnprocessableEntity, "base_url", raw, "must have the domain's own host, "+string(name))
	}
	return u.Scheme + "://" + u.Host, nil
}
