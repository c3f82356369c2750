package identity

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
)

// TrustFile returns a TLS configuration that trusts only the authority in a file. A
// cluster's own must vouch for a voter, any other for the requested host.
func TrustFile(path string) (*tls.Config, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("certificate authority: %w", err)
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: x509.NewCertPool()}
	if isClusterAuthority(data) {
		config, err = TrustTLS(data, Voter)
	} else if !config.RootCAs.AppendCertsFromPEM(data) {
		err = errors.New("it does not contain a PEM certificate")
	}
	if err != nil {
		return nil, fmt.Errorf("certificate authority %s: %w", path, err)
	}
	return config, nil
}

// isClusterAuthority reports whether a PEM certificate is a cluster's own authority.
func isClusterAuthority(text []byte) bool {
	block, _ := pem.Decode(text)
	if block == nil {
		return false
	}
	c, err := x509.ParseCertificate(block.Bytes)
	return err == nil && len(c.URIs) == 1 && c.URIs[0].Scheme == "suodi"
}
