package domains

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"net/mail"
	"net/url"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// letsEncrypt is the directory of the default ACME server.
const letsEncrypt = "https://acme-v02.api.letsencrypt.org/directory"

// AcmeFields configure where the cluster orders certificates.
type AcmeFields struct {
	Directory   string `json:"directory,omitempty" maxLength:"2048" doc:"URL of the ACME server's directory; default: Let's Encrypt, https://acme-v02.api.letsencrypt.org/directory."`
	DirectoryCA string `json:"directory_ca,omitempty" maxLength:"65536" doc:"PEM certificates of the authorities used to verify the ACME server's own certificate; default: the authorities that the machine trusts."`
	Email       string `json:"email,omitempty" maxLength:"254" doc:"Email address that the ACME server may contact."`
	TermsAgreed bool   `json:"terms_agreed" doc:"Whether you agree to the ACME server's terms of service. While false, no certificates are ordered."`
}

// acmeBody is the ACME configuration as the API returns it.
type acmeBody struct {
	AcmeFields
	UpdatedAt *time.Time    `json:"updated_at,omitempty"`
	UpdatedBy string        `json:"updated_by,omitempty"`
	Revision  link.Revision `json:"revision" doc:"Revision of the last change, in the form epoch.index."`
}

type putAcmeInput struct {
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the settings' current ETag."`
	Body    AcmeFields
	RawBody []byte
}

func (s *Service) getAcme(ctx context.Context, _ *struct{}) (*endpoint.Output[acmeBody], error) {
	settings, err := s.acmeSettings(ctx)
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(endpoint.Found(settings.Revision), acmeBody{
		AcmeFields: AcmeFields{
			Directory: settings.GetDirectory(), DirectoryCA: string(settings.GetRoots()), Email: settings.GetEmail(), TermsAgreed: settings.GetTermsAgreed(),
		},
		UpdatedAt: endpoint.OptionalTime(settings.GetUpdatedAt()), UpdatedBy: settings.GetUpdatedBy(), Revision: settings.Revision,
	}), nil
}

func (s *Service) acmeSettings(ctx context.Context) (settings state.Acme, err error) {
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		settings, err = state.GetAcme(r)
		return err
	})
	if err == nil && settings.GetDirectory() == "" {
		settings.Directory = letsEncrypt
	}
	return settings, err
}

func (s *Service) putAcme(ctx context.Context, in *putAcmeInput) (*endpoint.Output[acmeBody], error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	if err := in.Body.check(); err != nil {
		return nil, err
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/acme", in.IfMatch, string(in.RawBody))
	_, done, err := s.Change(ctx, r, &statepb.Operation{Operation: &statepb.Operation_PutAcme{PutAcme: &statepb.PutAcme{
		Acme: &statepb.Acme{
			Directory: in.Body.Directory, Roots: []byte(in.Body.DirectoryCA), Email: in.Body.Email, TermsAgreed: in.Body.TermsAgreed,
		},
		Expected: expected,
	}}})
	if err != nil {
		return nil, err
	}
	out, err := s.getAcme(ctx, nil)
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(done, out.Body), nil
}

// check checks the settings and fills in what was left out.
func (f *AcmeFields) check() error {
	if f.Directory == "" {
		f.Directory = letsEncrypt
	}
	if u, err := url.Parse(f.Directory); err != nil || u.Scheme != "https" || u.Host == "" || u.User != nil || u.Fragment != "" {
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, "directory", f.Directory, "must be the https:// address of an ACME server's directory")
	}
	if f.Email != "" {
		if a, err := mail.ParseAddress(f.Email); err != nil || a.Address != f.Email {
			return endpoint.FieldProblem(http.StatusUnprocessableEntity, "email", f.Email, "is not an email address like ops@example.com")
		}
	}
	if f.DirectoryCA != "" && !isCertificates(f.DirectoryCA) {
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, "directory_ca", "", "must be PEM certificates, each between BEGIN CERTIFICATE and END CERTIFICATE")
	}
	return nil
}

// isCertificates reports whether a text consists of PEM certificates alone.
func isCertificates(text string) bool {
	rest, count := []byte(text), 0
	for {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			return count > 0
		}
		if _, err := x509.ParseCertificate(block.Bytes); err != nil || block.Type != "CERTIFICATE" {
			return false
		}
		count++
	}
}

func (s *Service) registerACME(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"get-acme", "GET /v1/acme", "certificates",
		"Show the ACME account",
	), s.getAcme)
	endpoint.Register(to, endpoint.Operation(
		"put-acme", "PUT /v1/acme", "certificates",
		"Configure the ACME account",
	), s.putAcme)
}
