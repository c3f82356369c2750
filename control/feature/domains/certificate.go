package domains

import (
	"context"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/domains/certstatus"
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

type certificateOutput = endpoint.Output[ManagedCertificate]

func showCertificate(
	ctx context.Context, certificate *state.Certificate, settings state.Acme, now time.Time,
) ManagedCertificate {
	return ManagedCertificate{
		Name:      certificate.GetName(),
		Console:   certificate.GetConsole(),
		Challenge: certificate.GetChallenge(),
		State:     certstatus.State(certificate, settings, now),
		NotBefore: optionalUnixTime(certificate.GetNotBefore()),
		NotAfter:  optionalUnixTime(certificate.GetNotAfter()),
		RenewAt:   optionalUnixTime(certificate.GetRenewAt()),
		HeldUp:    showObstacle(ctx, certificate, settings),
		CreatedAt: time.Unix(0, certificate.GetCreatedAt()).UTC(),
		UpdatedAt: time.Unix(0, certificate.GetUpdatedAt()).UTC(),
		UpdatedBy: certificate.GetUpdatedBy(),
		Revision:  certificate.Revision,
	}
}

// showObstacle returns what holds a certificate up, in the reader's language; nil: nothing.
func showObstacle(ctx context.Context, certificate *state.Certificate, settings state.Acme) *heldUp {
	obstacle := certstatus.ObstacleOf(certificate, settings)
	if obstacle == nil {
		return nil
	}
	body := &heldUp{Problem: obstacle.Problem, Hint: endpoint.ToReader(ctx, obstacle.Hint)}
	if obstacle.Problem == certstatus.ProblemTerms {
		body.Detail = endpoint.ToReader(ctx, "nobody has agreed to the ACME server's terms of service")
		return body
	}
	order := certificate.GetOrder()
	body.Detail = order.GetDetail()
	body.Failures = int(order.GetFailures())
	body.FailedAt = endpoint.OptionalTime(order.GetFailedAt())
	body.RetryAt = endpoint.OptionalTime(order.GetRetryAt())
	return body
}

// optionalUnixTime returns the time at some Unix seconds, and nil for 0.
func optionalUnixTime(seconds int64) *time.Time {
	return endpoint.OptionalTime(seconds * int64(time.Second))
}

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
	certificates, err := s.ReadCertificates(ctx, s.Backend.ReadLatest)
	if err != nil {
		return nil, err
	}
	out := &listCertificatesOutput{}
	out.Body.Certificates = certificates
	return out, nil
}

// ReadCertificates returns all managed certificates, sorted by name.
func (s *Service) ReadCertificates(ctx context.Context, read endpoint.ReadFunc) ([]ManagedCertificate, error) {
	bodies := []ManagedCertificate{}
	err := read(ctx, func(r raftstore.Reader) error {
		settings, err := state.GetAcme(r)
		if err != nil {
			return err
		}
		certificates, err := state.Certificates(r)
		for i := range certificates {
			bodies = append(bodies, showCertificate(ctx, &certificates[i], settings, s.Now()))
		}
		return err
	})
	return bodies, err
}

// readCertificate returns the managed certificate for a name in lower case.
func (s *Service) readCertificate(ctx context.Context, name string) (ManagedCertificate, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (ManagedCertificate, error) {
		settings, err := state.GetAcme(r)
		if err != nil {
			return ManagedCertificate{}, err
		}
		certificate, err := state.GetCertificate(r, name)
		if err != nil {
			return ManagedCertificate{}, err
		}
		if certificate == nil {
			return ManagedCertificate{}, endpoint.Problem(http.StatusNotFound,
				"the cluster does not manage a certificate for "+name)
		}
		return showCertificate(ctx, certificate, settings, s.Now()), nil
	})
}

func (s *Service) getCertificate(ctx context.Context, in *CertificatePath) (*certificateOutput, error) {
	body, err := s.readCertificate(ctx, strings.ToLower(in.Name))
	return endpoint.Answer(endpoint.Found(body.Revision), body), err
}

// hostName returns the name in a path if a certificate can be ordered for it.
func (p CertificatePath) hostName() (string, error) {
	domain, err := link.ParseDomain(p.Name)
	if err != nil {
		return "", endpoint.InPath(err)
	}
	name := string(domain)
	if _, err := netip.ParseAddr(strings.Trim(name, "[]")); err == nil {
		return "", endpoint.Problem(http.StatusUnprocessableEntity,
			name+" is an IP address; certificates can only be ordered for names")
	}
	return name, nil
}

func (s *Service) putCertificate(ctx context.Context, in *putCertificateInput) (*certificateOutput, error) {
	name, err := in.hostName()
	if err != nil {
		return nil, err
	}
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	settings, err := endpoint.Latest(ctx, s.Core, state.GetAcme)
	if err != nil {
		return nil, err
	}
	if !settings.GetTermsAgreed() {
		return nil, endpoint.Problem(http.StatusConflict,
			"nobody has agreed to the ACME server's terms of service yet; run suodi certificate setup --agree-tos")
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK,
		"PUT /v1/certificates", name, in.IfMatch, string(in.RawBody))
	put := &statepb.PutCertificate{
		Name: name, Console: in.Body.Console, Challenge: in.Body.Challenge, Expected: expected,
	}
	op := &statepb.Operation{Operation: &statepb.Operation_PutCertificate{PutCertificate: put}}
	_, result, err := s.Change(ctx, request, op)
	if err != nil {
		return nil, err
	}
	body, err := s.readCertificate(ctx, name)
	return endpoint.Answer(result, body), err
}

func (s *Service) deleteCertificate(ctx context.Context, in *changeCertificateInput) (*endpoint.ChangeResult, error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/certificates", in.Name, in.IfMatch)
	deletion := &statepb.DeleteCertificate{Name: strings.ToLower(in.Name), Expected: expected}
	op := &statepb.Operation{Operation: &statepb.Operation_DeleteCertificate{DeleteCertificate: deletion}}
	return s.ChangeWithoutBody(ctx, request, op)
}

func (s *Service) renewCertificate(ctx context.Context, in *renewCertificateInput) (*endpoint.ChangeResult, error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusAccepted, "POST /v1/certificates/renew", in.Name)
	renewal := &statepb.RenewCertificate{Name: strings.ToLower(in.Name)}
	op := &statepb.Operation{Operation: &statepb.Operation_RenewCertificate{RenewCertificate: renewal}}
	return s.ChangeWithoutBody(ctx, request, op)
}
