package control

import (
	"context"
	"crypto/tls"
	"fmt"

	"suodi/control/lib/certfile"
	"suodi/control/protocol/feed"
)

// openCertificate reads the operator's certificate for the API, if one is configured.
func (s *Server) openCertificate(closing context.Context) (err error) {
	if s.config.APICertificate == "" {
		return nil
	}
	s.certificate, err = certfile.Open(s.config.APICertificate, s.config.APIKey, s.config.CertificateEvery, s.config.Logger.With("part", "api"))
	if err != nil {
		return fmt.Errorf("API certificate: %w", err)
	}
	s.serving.Go(func() { s.certificate.Run(closing) })
	return nil
}

// apiTLS returns the API's TLS configuration; nil: plain HTTP. The operator's certificate is
// used on every address, the cluster's on all but loopback. For names that the cluster has
// ordered a certificate for, that certificate replaces the cluster's.
func (s *Server) apiTLS() *tls.Config {
	keys := s.node.Keys()
	switch {
	case s.certificate != nil:
		return s.certificate.TLS()
	case keys != nil && feed.CheckLoopback(s.config.API) != nil:
		config := keys.PublicTLS("http/1.1")
		config.GetConfigForClient = s.console.ConfigFor
		return config
	}
	return nil
}

// APIURL returns the URL of the API.
func (s *Server) APIURL() string {
	address := s.node.ReachedAt(s.listen.api.Addr().String())
	if s.apiTLS() != nil {
		return "https://" + address
	}
	return "http://" + address
}
