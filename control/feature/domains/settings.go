package domains

import (
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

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

	SiteFields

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

// Limits of a domain's settings. Texts are counted in characters.
const (
	maxPageName   = 60
	maxFooterText = 200
	minSlugLength = 4
)

var logoColor = regexp.MustCompile(`^#[0-9a-f]{6}$`)

// defaultStatuses are the values that default_status may have; 0 is for the usual one.
var defaultStatuses = []int{
	0, http.StatusMovedPermanently, http.StatusFound, http.StatusTemporaryRedirect, http.StatusPermanentRedirect,
}

// normalize checks the settings of a domain whose BaseURL is already checked, and puts them in canonical form.
func (f *DomainFields) normalize(name link.Domain, checker *catalog.Checker) error {
	givenFooterURL := f.FooterURL
	if err := f.normalizeURLs(name, checker.View); err != nil {
		return err
	}
	if problems := f.normalizePages(givenFooterURL); len(problems) > 0 {
		return problems
	}
	if err := endpoint.CheckTimeZone(f.TimeZone); err != nil {
		return err
	}
	reserved, err := catalog.NormalizeReserved(f.Reserved)
	if err != nil {
		return err
	}
	f.Reserved = reserved
	schemes, fieldErr := link.NormalizeSchemes("app_schemes", f.AppSchemes)
	if fieldErr != nil {
		return fieldErr
	}
	f.AppSchemes = schemes
	filters, problems := link.NormalizeFilters(f.Filters)
	if len(problems) > 0 {
		return problems
	}
	f.Filters = filters
	return checker.Bind(filters, state.ToBindings(checker.Domains[name].GetFilters())).Err()
}

// normalizeURLs checks the addresses that visitors are sent to. They must not lead back to short links, among which
// are those of this domain, at the base URL that it is about to get.
func (f *DomainFields) normalizeURLs(name link.Domain, view *catalog.View) (err error) {
	policy := view.DestinationPolicy()
	policy.OwnDomains = func(host link.Domain, port string) bool {
		if host == name {
			return link.ServesAt(f.BaseURL, port)
		}
		return view.Serves(host, port)
	}
	f.NotFoundURL, err = checkURL("not_found_url", f.NotFoundURL, policy)
	if err != nil {
		return err
	}
	f.RootURL, err = checkURL("root_url", f.RootURL, policy)
	if err != nil {
		return err
	}
	f.FooterURL, err = checkURL("footer_url", f.FooterURL, policy)
	if err != nil {
		return err
	}
	guestURL, err := checkURL("guest_url", f.GuestURL, link.DestinationPolicy{})
	f.GuestURL = strings.TrimSuffix(guestURL, "/")
	return err
}

// normalizePages checks the fields for pages and new links, and trims texts. An error quotes the footer's URL as it
// was given.
func (f *DomainFields) normalizePages(givenFooterURL string) (problems link.Problems) {
	clean := func(field, text string, limit int) string {
		cleaned, fieldErr := link.CleanText(field, text, limit)
		if fieldErr != nil {
			problems = append(problems, fieldErr)
		}
		return cleaned
	}
	add := func(field, value, reason, hint string) {
		problems = append(problems, &link.FieldError{Field: field, Value: value, Reason: reason, Hint: hint})
	}
	f.PageName = clean("page_name", f.PageName, maxPageName)
	f.FooterText = clean("footer_text", f.FooterText, maxFooterText)
	f.LogoColor = strings.ToLower(strings.TrimSpace(f.LogoColor))
	if f.LogoColor != "" && !logoColor.MatchString(f.LogoColor) {
		add("logo_color", f.LogoColor, "is not a colour", "write it as #1f6feb")
	}
	if f.FooterURL != "" && f.FooterText == "" {
		add("footer_url", givenFooterURL, "needs footer_text", "specify the text to link")
	}
	if f.SlugLength != 0 && f.SlugLength < minSlugLength {
		add("slug_length", strconv.Itoa(f.SlugLength), "is too short", "use 4 to 64, or leave it out to use 7")
	}
	if !slices.Contains(defaultStatuses, f.DefaultStatus) {
		status := strconv.Itoa(f.DefaultStatus)
		add("default_status", status, "is not a status code that links can use", "use 301, 302, 307 or 308")
	}
	if strings.ContainsFunc(f.RobotsTxt, isControl) {
		add("robots_txt", "", "has control characters", "remove them")
	}
	return problems
}

// isControl reports whether a character is an ASCII control character other than a tab or a line's end.
func isControl(r rune) bool {
	return r < utf8.RuneSelf && unicode.IsControl(r) && !strings.ContainsRune("\t\r\n", r)
}

// checkURL validates an optional URL that visitors are redirected to.
func checkURL(field, text string, policy link.DestinationPolicy) (string, error) {
	if text == "" {
		return "", nil
	}
	destination, err := link.ParseDestination(text, policy)
	if fieldErr, ok := errors.AsType[*link.FieldError](err); ok {
		fieldErr.Field = field
	}
	return destination.URL, err
}

// checkBaseURL validates the beginning of a domain's short links.
func checkBaseURL(text string, name link.Domain) (string, error) {
	if text == "" {
		return "https://" + string(name), nil
	}
	base, err := url.Parse(text)
	if err != nil || !isOrigin(base) {
		return "", endpoint.InvalidField("base_url", text, "must be http:// or https:// and a host, with nothing after it")
	}
	host, err := link.ParseDomain(base.Hostname())
	if err != nil || host != name {
		return "", endpoint.InvalidField("base_url", text, "must have the domain's own host, "+string(name))
	}
	return base.Scheme + "://" + base.Host, nil
}

// isOrigin reports whether a URL is one of the web with nothing but a host, and perhaps a port.
func isOrigin(address *url.URL) bool {
	isWeb := address.Scheme == "http" || address.Scheme == "https"
	hasMore := strings.Trim(address.Path, "/") != "" || address.RawQuery != "" || address.Fragment != ""
	return isWeb && address.Host != "" && address.User == nil && !hasMore
}

// stored returns settings that are normalized as the state keeps them, without those that checkSite adds.
func (f *DomainFields) stored(name link.Domain) *statepb.Domain {
	return &statepb.Domain{
		Name:              string(name),
		BaseUrl:           f.BaseURL,
		Default:           f.Default,
		NotFoundUrl:       f.NotFoundURL,
		RootUrl:           f.RootURL,
		FoldCase:          f.FoldCase,
		SlugLength:        uint32(f.SlugLength),
		Reserved:          f.Reserved,
		DefaultStatus:     uint32(f.DefaultStatus),
		PageName:          f.PageName,
		LogoColor:         f.LogoColor,
		FooterText:        f.FooterText,
		FooterUrl:         f.FooterURL,
		RobotsTxt:         f.RobotsTxt,
		AppSchemes:        f.AppSchemes,
		TimeZone:          f.TimeZone,
		CheckDestinations: f.CheckDestinations,
		GuestUrl:          f.GuestURL,
		Filters:           state.FromBindings(f.Filters),
	}
}

// fieldsOf is the reverse of stored, but hides the secrets of filters.
func fieldsOf(view *catalog.View, domain state.Domain) DomainFields {
	return DomainFields{
		BaseURL:           domain.GetBaseUrl(),
		Default:           domain.GetDefault(),
		NotFoundURL:       domain.GetNotFoundUrl(),
		RootURL:           domain.GetRootUrl(),
		FoldCase:          domain.GetFoldCase(),
		SlugLength:        int(domain.GetSlugLength()),
		Reserved:          domain.GetReserved(),
		DefaultStatus:     int(domain.GetDefaultStatus()),
		PageName:          domain.GetPageName(),
		LogoColor:         domain.GetLogoColor(),
		FooterText:        domain.GetFooterText(),
		FooterURL:         domain.GetFooterUrl(),
		RobotsTxt:         domain.GetRobotsTxt(),
		AppSchemes:        domain.GetAppSchemes(),
		TimeZone:          domain.GetTimeZone(),
		CheckDestinations: domain.GetCheckDestinations(),
		GuestURL:          domain.GetGuestUrl(),
		Filters:           view.ShowBindings(state.ToBindings(domain.GetFilters())),
		SiteFields:        siteFieldsOf(domain.Domain),
	}
}
