package domains

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"strings"

	"suodi/control/api/endpoint"
	"suodi/control/feature/domains/certstatus"
	"suodi/control/feature/domains/domaincheck"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
)

// domainCheck is the result of one check of a domain.
type domainCheck struct {
	Name   string `json:"name" doc:"What was checked: dns, certificate, origin, headers, page_name, footer, root or not_found."`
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
	domain, err := s.readDomain(ctx, in.Domain)
	if err != nil {
		return nil, err
	}
	addresses, dns := domaincheck.DNS(ctx, link.Domain(domain.Name))
	findings := []domaincheck.Finding{dns, s.checkCertificate(ctx, domain, addresses)}
	ofSite, err := s.checkSite(ctx, domain)
	if err != nil {
		return nil, err
	}
	findings = slices.Concat(findings, ofSite, checkPages(domain))
	out := &checkDomainOutput{}
	out.Body.Domain = domain.Name
	out.Body.OK = true
	for _, finding := range findings {
		finding.Detail = endpoint.ToReader(ctx, finding.Detail)
		out.Body.Checks = append(out.Body.Checks, domainCheck(finding))
		if finding.Result == domaincheck.Lacking {
			out.Body.OK = false
		}
	}
	return out, nil
}

// checkCertificate reports what is wrong with the certificate that the cluster manages for a domain. If there is none,
// or nothing wrong with it, it checks the certificate that visitors get.
func (s *Service) checkCertificate(ctx context.Context, domain domainBody, addresses []netip.Addr) domaincheck.Finding {
	managed, err := s.readCertificate(ctx, domain.Name)
	if err != nil || managed.State == certstatus.Valid && managed.HeldUp == nil {
		return domaincheck.Certificate(ctx, domain.BaseURL, addresses)
	}
	finding := advice("certificate", "the certificate is being issued")
	if managed.HeldUp != nil {
		finding.Detail = managed.HeldUp.Detail + "; " + managed.HeldUp.Hint
	}
	if managed.State == certstatus.Failing || managed.State == certstatus.Expired {
		finding.Result = domaincheck.Lacking
	}
	return finding
}

// checkSite says whether the edges serve a domain's origins and headers. Only they can know whether they reach them.
func (s *Service) checkSite(ctx context.Context, domain domainBody) (_ []domaincheck.Finding, err error) {
	finding := passed("origin", "no edge reports a failed request to "+strings.Join(domain.Origins, ", "))
	poolFields := domain.inUse()
	switch {
	case domain.Origin != "":
	case len(domain.Headers) > 0:
		finding = passed("headers", "all connected edges send them")
	case len(poolFields) > 0:
		finding = passed("redirect", "all connected edges send it")
	default:
		return nil, nil
	}
	trouble := s.edgesTooOld()
	if trouble == "" && len(poolFields) > 0 {
		trouble, err = s.tooOldFor(ctx, domain.Name, poolFields)
	}
	if trouble = cmp.Or(trouble, originTrouble(s.Backend.Edges(), domain.Name)); trouble != "" {
		finding.Result, finding.Detail = domaincheck.Lacking, trouble
	}
	return []domaincheck.Finding{finding}, err
}

// originTrouble returns the first failure of a domain's origins that an edge reports; it is empty if none does.
func originTrouble(edges []feed.Edge, domain string) string {
	for _, edge := range edges {
		if feed.TroubledSite(edge.LastError) == domain {
			return edge.ID + ": " + edge.LastError
		}
		for _, server := range edge.OriginServers {
			if server.GetDomain() == domain && server.GetFailingSince() != 0 {
				return edge.ID + ": " + feed.OriginTrouble(domain, server.GetUrl()+": "+server.GetFailure())
			}
		}
	}
	return ""
}

// checkPages says what visitors see on a domain's own pages.
func checkPages(domain domainBody) []domaincheck.Finding {
	if domain.RedirectTo != "" {
		return nil
	}
	name := advice("page_name", "pages show the name "+domain.Name+"; set page_name to a name that visitors know")
	if domain.PageName != "" {
		name = passed("page_name", "pages show the name "+domain.PageName)
	}
	footer := advice("footer",
		"pages have no footer; if the law requires a licence number on them, set footer_text and footer_url")
	if domain.FooterText != "" {
		footer = passed("footer", domain.FooterText)
	}
	root := advice("root", "visitors to the bare domain get a plain page; to redirect them, set root_url")
	if domain.Origin != "" {
		root = passed("root", "visitors to the bare domain get the origin's page")
	}
	if domain.RootURL != "" {
		root = passed("root", "visitors to the bare domain go to "+domain.RootURL)
	}
	notFound := passed("not_found", "visitors to unknown links get a page saying that the link does not exist")
	if domain.NotFoundURL != "" {
		notFound.Detail = "visitors to unknown links go to " + domain.NotFoundURL
	}
	if domain.Origin != "" {
		notFound.Detail = "visitors to unknown addresses get the origin's answer"
	}
	return []domaincheck.Finding{name, footer, root, notFound}
}

func advice(check, detail string) domaincheck.Finding {
	return domaincheck.Finding{Name: check, Result: domaincheck.Advice, Detail: detail}
}

func passed(check, detail string) domaincheck.Finding {
	return domaincheck.Finding{Name: check, Result: domaincheck.OK, Detail: detail}
}
