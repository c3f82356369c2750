package domains

import (
	"context"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// ManagedCertificate is a certificate that the cluster orders and renews, as the API returns it.
type ManagedCertificate struct {
	Name      string `json:"name" doc:"The domain, or the console's host name."`
	Console   bool   `json:"console" doc:"Whether it is for the console and the API, not for links."`
	Challenge string `json:"challenge,omitempty" doc:"The only ACME challenge used; absent: any suitable one."`

	State     string     `json:"state" enum:"ordering,failing,valid,expired" doc:"ordering: not issued yet; failing: not issued yet because orders fail; expired: being renewed."`
	NotBefore *time.Time `json:"not_before,omitempty"`
	NotAfter  *time.Time `json:"not_after,omitempty"`
	RenewAt   *time.Time `json:"renew_at,omitempty" doc:"When it will be renewed."`

	HeldUp *heldUp `json:"held_up,omitempty" doc:"Why it cannot be issued or renewed; absent: no problem."`

	CreatedAt time.Time     `json:"created_at"`
	UpdatedAt time.Time     `json:"updated_at"`
	UpdatedBy string        `json:"updated_by"`
	Revision  link.Revision `json:"revision" doc:"Revision of the last change, in the form epoch.index."`
}

// heldUp is why a certificate could not be issued or renewed.
type heldUp struct {
	Problem  string     `json:"problem" doc:"Kind of problem: terms, no-edge, edges, unreachable, dns-program, challenge, sealing-key or other; or the ACME server's error type, such as dns, connection, unauthorized, caa or rateLimited."`
	Detail   string     `json:"detail" doc:"Error message from the ACME server or the cluster."`
	Hint     string     `json:"hint" doc:"How to fix it."`
	Failures int        `json:"failures" doc:"Number of consecutive failures."`
	FailedAt *time.Time `json:"failed_at,omitempty"`
	RetryAt  *time.Time `json:"retry_at,omitempty" doc:"When the order is retried; POST /v1/certificates/{name}/renew retries it now."`
}

// problemTerms means that the ACME server's terms of service have not been agreed to.
const problemTerms = "terms"

// hints tell how to fix the problems that keep a certificate from being issued.
var hints = map[string]string{
	problemTerms:              "agree to the ACME server's terms of service: PUT /v1/acme with terms_agreed, or suodi certificate setup --agree-tos",
	state.ProblemNoEdge:       "start an edge, or make sure that it can reach the feed; suodi fleet lists the connected edges",
	state.ProblemEdges:        "check these edges with suodi fleet; the ACME server may connect to any of them",
	state.ProblemUnreachable:  "let control nodes reach the ACME server over HTTPS, or correct its address with suodi certificate setup --directory",
	state.ProblemDNSProgram:   "start every control node with --dns-program; the program's output is in the log of the control node that called it",
	state.ProblemChallenge:    "order the certificate again with a different --challenge",
	state.ProblemKey:          "start the control node that does not respond: it has the encryption key",
	"dns":                     "point an A or AAAA record for the name at the edges",
	"connection":              "open port 80 (http-01) or 443 (tls-alpn-01) to the internet at the addresses that the name points to",
	"unauthorized":            "the name points to a server that is not an edge of this cluster: correct its A and AAAA records, or the proxy in front of the edges",
	"incorrectResponse":       "the name points to a server that is not an edge of this cluster: correct its A and AAAA records, or the proxy in front of the edges",
	"tls":                     "pass connections to port 443 through to the edges unchanged, or order the certificate with --challenge http-01",
	"caa":                     "allow the ACME server in the name's CAA record, or remove the record",
	"rateLimited":             "wait: the ACME server says when it will accept orders again",
	"rejectedIdentifier":      "the ACME server does not issue certificates for this name; use another name or server",
	"externalAccountRequired": "use an ACME server that does not require an account created elsewhere",
	"userActionRequired":      "open the address that the ACME server gives, and agree to its new terms of service there",
}

func showCertificate(ctx context.Context, c *state.Certificate, settings state.Acme, now time.Time) ManagedCertificate {
	body := ManagedCertificate{
		Name: c.GetName(), Console: c.GetConsole(), Challenge: c.GetChallenge(), State: "ordering", HeldUp: holdUpOf(ctx, c, settings),
		NotBefore: second(c.GetNotBefore()), NotAfter: second(c.GetNotAfter()), RenewAt: second(c.GetRenewAt()),
		CreatedAt: time.Unix(0, c.GetCreatedAt()).UTC(), UpdatedAt: time.Unix(0, c.GetUpdatedAt()).UTC(), UpdatedBy: c.GetUpdatedBy(), Revision: c.Revision,
	}
	switch {
	case c.GetNotAfter() > now.Unix():
		body.State = "valid"
	case c.GetNotAfter() > 0:
		body.State = "expired"
	case body.HeldUp != nil:
		body.State = "failing"
	}
	return body
}

func holdUpOf(ctx context.Context, c *state.Certificate, settings state.Acme) *heldUp {
	if !settings.GetTermsAgreed() {
		return &heldUp{Problem: problemTerms, Detail: endpoint.ToReader(ctx, "nobody has agreed to the ACME server's terms of service"), Hint: endpoint.ToReader(ctx, hints[problemTerms])}
	}
	o := c.GetOrder()
	if o.GetProblem() == "" {
		return nil
	}
	hint := hints[o.GetProblem()]
	if hint == "" {
		hint = "the order is retried automatically; suodi certificate renew " + c.GetName() + " retries it now"
	}
	return &heldUp{
		Problem: o.GetProblem(), Detail: o.GetDetail(), Hint: endpoint.ToReader(ctx, hint), Failures: int(o.GetFailures()), FailedAt: endpoint.OptionalTime(o.GetFailedAt()), RetryAt: endpoint.OptionalTime(o.GetRetryAt()),
	}
}

// second returns a time in Unix seconds, nil for none.
func second(at int64) *time.Time { return endpoint.OptionalTime(at * int64(time.Second)) }

// CertificatePath names a certificate.
type CertificatePath struct {
	Name string `path:"name" doc:"The domain, or the console's host name."`
}

type listCertificatesOutput struct {
	Body struct {
		Certificates []ManagedCertificate `json:"certificates" doc:"Sorted by name."`
	}
}

type putCertificateInput struct {
	CertificatePath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the certificate's current ETag."`
	Body    struct {
		Console   bool   `json:"console,omitempty" doc:"Whether the name is for the console and the API; otherwise it must be a registered domain."`
		Challenge string `json:"challenge,omitempty" enum:"http-01,tls-alpn-01,dns-01" doc:"The only ACME challenge to use; default: any suitable one. dns-01 needs control nodes with --dns-program."`
	}
	RawBody []byte
}

type changeCertificateInput struct {
	CertificatePath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the certificate's current ETag."`
}

type renewCertificateInput struct {
	CertificatePath
	endpoint.WriteInput
}

func (s *Service) registerCertificates(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-certificates", "GET /v1/certificates", "certificates",
		"List the managed certificates",
	), s.listCertificates)
	endpoint.Register(to, endpoint.Operation(
		"get-certificate", "GET /v1/certificates/{name}", "certificates",
		"Show a managed certificate, and any problem with it",
	), s.getCertificate)
	endpoint.Register(to, endpoint.Operation(
		"put-certificate", "PUT /v1/certificates/{name}", "certificates",
		"Order a certificate, and renew it automatically",
	), s.putCertificate)
	remove := endpoint.Operation(
		"delete-certificate", "DELETE /v1/certificates/{name}", "certificates",
		"Delete a managed certificate",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deleteCertificate)
	renew := endpoint.Operation(
		"renew-certificate", "POST /v1/certificates/{name}/renew", "certificates",
		"Retry a certificate order now",
	)
	renew.DefaultStatus = http.StatusAccepted
	endpoint.Register(to, renew, s.renewCertificate)
}

func (s *Service) listCertificates(ctx context.Context, _ *struct{}) (*listCertificatesOutput, error) {
	out := &listCertificatesOutput{}
	var err error
	out.Body.Certificates, err = s.ReadCertificates(ctx, s.Backend.ReadLatest)
	return out, err
}

func (s *Service) ReadCertificates(ctx context.Context, read endpoint.ReadFunc) ([]ManagedCertificate, error) {
	bodies := []ManagedCertificate{}
	err := read(ctx, func(r raftstore.Reader) error {
		settings, err := state.GetAcme(r)
		if err != nil {
			return err
		}
		all, err := state.Certificates(r)
		for i := range all {
			bodies = append(bodies, showCertificate(ctx, &all[i], settings, time.Now()))
		}
		return err
	})
	return bodies, err
}

func (s *Service) getCertificate(ctx context.Context, in *CertificatePath) (*endpoint.Output[ManagedCertificate], error) {
	name := strings.ToLower(in.Name)
	var c *state.Certificate
	var settings state.Acme
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		if settings, err = state.GetAcme(r); err == nil {
			c, err = state.GetCertificate(r, name)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if c == nil {
		return nil, endpoint.Problem(http.StatusNotFound, "the cluster does not manage a certificate for "+name)
	}
	return endpoint.Answer(endpoint.Found(c.Revision), showCertificate(ctx, c, settings, time.Now())), nil
}

func (s *Service) putCertificate(ctx context.Context, in *putCertificateInput) (*endpoint.Output[ManagedCertificate], error) {
	name, err := link.ParseDomain(in.Name)
	if err != nil {
		return nil, endpoint.InPath(err)
	}
	if _, err := netip.ParseAddr(strings.Trim(string(name), "[]")); err == nil {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, string(name)+" is an IP address; certificates can only be ordered for names")
	}
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	settings, err := s.acmeSettings(ctx)
	if err != nil {
		return nil, err
	}
	if !settings.GetTermsAgreed() {
		return nil, endpoint.Problem(http.StatusConflict, "nobody has agreed to the ACME server's terms of service yet; run suodi certificate setup --agree-tos")
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/certificates", string(name), in.IfMatch, string(in.RawBody))
	_, done, err := s.Change(ctx, r, &statepb.Operation{Operation: &statepb.Operation_PutCertificate{PutCertificate: &statepb.PutCertificate{
		Name: string(name), Console: in.Body.Console, Challenge: in.Body.Challenge, Expected: expected,
	}}})
	if err != nil {
		return nil, err
	}
	out, err := s.getCertificate(ctx, &CertificatePath{Name: string(name)})
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(done, out.Body), nil
}

func (s *Service) deleteCertificate(ctx context.Context, in *changeCertificateInput) (*endpoint.ChangeResult, error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/certificates", in.Name, in.IfMatch)
	return s.ChangeWithoutBody(ctx, r, &statepb.Operation{Operation: &statepb.Operation_DeleteCertificate{DeleteCertificate: &statepb.DeleteCertificate{
		Name: strings.ToLower(in.Name), Expected: expected,
	}}})
}

func (s *Service) renewCertificate(ctx context.Context, in *renewCertificateInput) (*endpoint.ChangeResult, error) {
	r := endpoint.NewRequest(in.WriteInput, http.StatusAccepted, "POST /v1/certificates/renew", in.Name)
	return s.ChangeWithoutBody(ctx, r, &statepb.Operation{Operation: &statepb.Operation_RenewCertificate{RenewCertificate: &statepb.RenewCertificate{
		Name: strings.ToLower(in.Name),
	}}})
}
