package domains

import (
	"context"

	"suodi/control/api/endpoint"
	"suodi/control/feature/domains/domaincheck"
	"suodi/control/protocol/link"
)

// domainCheck is the result of one check of a domain.
type domainCheck struct {
	Name   string `json:"name" doc:"What was checked: dns, certificate, page_name, footer, root or not_found."`
	Result string `json:"result" doc:"ok, lacking (visitors will notice), advice or skipped."`
	Detail string `json:"detail" doc:"What was found, and what to do about it."`
}

type checkDomainOutput struct {
	Body struct {
		Domain string        `json:"domain"`
		OK     bool          `json:"ok" doc:"False if any check has the result lacking."`
		Checks []domainCheck `json:"checks"`
	}
}

func (s *Service) registerDomainChecks(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"check-domain", "GET /v1/domains/{domain}/check", "domains",
		"Check a domain's DNS, certificate and pages",
	), s.checkDomain)
}

func (s *Service) checkDomain(ctx context.Context, in *DomainPath) (*checkDomainOutput, error) {
	got, err := s.getDomain(ctx, in)
	if err != nil {
		return nil, err
	}
	d := &got.Body
	addresses, dns := domaincheck.DNS(ctx, link.Domain(d.Name))
	certificate, known := s.checkManaged(ctx, d.Name)
	if !known {
		certificate = domainCheck(domaincheck.Certificate(ctx, d.BaseURL, addresses))
	}
	checks := []domainCheck{domainCheck(dns), certificate}
	say := func(name string, ok bool, detail string) {
		result := domaincheck.OK
		if !ok {
			result = domaincheck.Advice
		}
		checks = append(checks, domainCheck{Name: name, Result: result, Detail: detail})
	}
	say("page_name", d.PageName != "", "pages show the name "+orName(d.PageName, d.Name+"; set page_name to a name that visitors know"))
	say("footer", d.FooterText != "", orName(d.FooterText, "pages have no footer; if the law requires a licence number on them, set footer_text and footer_url"))
	say("root", d.RootURL != "", "visitors to the bare domain "+orName(toURL(d.RootURL), "get a plain page; to redirect them, set root_url"))
	say("not_found", true, "visitors to unknown links "+orName(toURL(d.NotFoundURL), "get a page saying that the link does not exist"))
	out := &checkDomainOutput{}
	out.Body.Domain, out.Body.Checks, out.Body.OK = d.Name, checks, true
	for i, c := range checks {
		checks[i].Detail = endpoint.ToReader(ctx, c.Detail)
		out.Body.OK = out.Body.OK && c.Result != domaincheck.Lacking
	}
	return out, nil
}

// checkManaged reports problems of the certificate that the cluster keeps for a domain. known is
// false when there is none, or no problem: then the certificate is checked as visitors see it.
func (s *Service) checkManaged(ctx context.Context, name string) (check domainCheck, known bool) {
	got, err := s.getCertificate(ctx, &CertificatePath{Name: name})
	if err != nil {
		return check, false
	}
	check = domainCheck{Name: "certificate", Result: domaincheck.Advice, Detail: "the certificate is being issued"}
	if up := got.Body.HeldUp; up != nil {
		check.Detail = up.Detail + "; " + up.Hint
	}
	if got.Body.State == "failing" || got.Body.State == "expired" {
		check.Result = domaincheck.Lacking
	}
	return check, got.Body.State != "valid" || got.Body.HeldUp != nil
}

func orName(name, otherwise string) string {
	if name == "" {
		return otherwise
	}
	return name
}

func toURL(url string) string {
	if url == "" {
		return ""
	}
	return "go to " + url
}
