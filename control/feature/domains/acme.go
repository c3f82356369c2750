package domains

import (
	"cmp"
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
	body, err := s.readAcme(ctx)
	return endpoint.Answer(endpoint.Found(body.Revision), body), err
}

func (s *Service) readAcme(ctx context.Context) (acmeBody, error) {
	settings, err := endpoint.Latest(ctx, s.Core, state.GetAcme)
	if err != nil {
		return acmeBody{}, err
	}
	return acmeBody{
		AcmeFields: AcmeFields{
			Directory:   cmp.Or(settings.GetDirectory(), letsEncrypt),
			DirectoryCA: string(settings.GetRoots()),
			Email:       settings.GetEmail(),
			TermsAgreed: settings.GetTermsAgreed(),
		},
		UpdatedAt: endpoint.OptionalTime(settings.GetUpdatedAt()),
		UpdatedBy: settings.GetUpdatedBy(),
		Revision:  settings.Revision,
	}, nil
}

func (s *Service) putAcme(ctx context.Context, in *putAcmeInput) (*endpoint.Output[acmeBody], error) {
	expected, err := endpoint.IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	settings, err := in.Body.settings()
	if err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/acme", in.IfMatch, string(in.RawBody))
	put := &statepb.PutAcme{Acme: settings, Expected: expected}
	_, result, err := s.Change(ctx, request, &statepb.Operation{Operation: &statepb.Operation_PutAcme{PutAcme: put}})
	if err != nil {
		return nil, err
	}
	body, err := s.readAcme(ctx)
	return endpoint.Answer(result, body), err
}

// settings checks the fields, and returns them as they are stored.
func (f *AcmeFields) settings() (*statepb.Acme, error) {
	directory := cmp.Or(f.Directory, letsEncrypt)
	if !isDirectoryURL(directory) {
		return nil, endpoint.InvalidField("directory", directory,
			"must be the https:// address of an ACME server's directory")
	}
	if f.Email != "" && !isEmailAddress(f.Email) {
		return nil, endpoint.InvalidField("email", f.Email, "is not an email address like ops@example.com")
	}
	if f.DirectoryCA != "" && !isCertificates(f.DirectoryCA) {
		return nil, endpoint.InvalidField("directory_ca", "",
			"must be PEM certificates, each between BEGIN CERTIFICATE and END CERTIFICATE")
	}
	settings := &statepb.Acme{
		Directory: directory, Roots: []byte(f.DirectoryCA), Email: f.Email, TermsAgreed: f.TermsAgreed,
	}
	return settings, nil
}

func isDirectoryURL(text string) bool {
	parsed, err := url.Parse(text)
	return err == nil && parsed.Scheme == "https" && parsed.Host != "" && parsed.User == nil && parsed.Fragment == ""
}

// isEmailAddress reports whether a text is a bare address, without a name.
func isEmailAddress(text string) bool {
	parsed, err := mail.ParseAddress(text)
	return err == nil && parsed.Address == text
}

// isCertificates reports whether a text has PEM blocks, all of which are certificates.
func isCertificates(text string) bool {
	block, rest := pem.Decode([]byte(text))
	if block == nil {
		return false
	}
	for block != nil {
		if _, err := x509.ParseCertificate(block.Bytes); err != nil || block.Type != "CERTIFICATE" {
			return false
		}
		block, rest = pem.Decode(rest)
	}
	return true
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
