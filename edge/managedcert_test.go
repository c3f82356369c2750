package edge_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"net/http"
	"strings"
	"testing"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/sealing"
	"suodi/edge"
)

// issue returns a certificate for the site, DER, and its key, PKCS #8.
func issue(t *testing.T, lasts time.Duration) (certificate, key []byte) {
	t.Helper()
	signer, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	check(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(time.Now().UnixNano()), DNSNames: []string{siteDomain}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(lasts),
	}
	certificate, err = x509.CreateCertificate(rand.Reader, template, template, signer.Public(), signer)
	check(t, err)
	key, err = x509.MarshalPKCS8PrivateKey(signer)
	check(t, err)
	return certificate, key
}

// managed is the feed's entry of a certificate that the cluster ordered for the site.
func managed(t *testing.T, with *sealing.Key, lasts time.Duration) *feedpb.Entry {
	t.Helper()
	certificate, key := issue(t, lasts)
	return &feedpb.Entry{Bucket: feed.BucketChain, Key: feed.CertificateKey(siteDomain), Value: marshal(t, &feedpb.ManagedCertificate{
		Chain: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}), Key: with.Seal(feed.PurposeCertificate+siteDomain, key),
	})}
}

func sendSealingKey(server *edge.Server, key *sealing.Key) {
	server.Replica().(feed.Opener).SealingKey(key.Bytes())
}

// HTTP is redirected to HTTPS once the edge has a managed certificate that it can decrypt,
// until it expires; ACME challenges and visitors of a proxy with HTTPS are not redirected.
func TestRedirectsToHTTPS(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	server := newSiteWith(t, func(c *edge.Config) { c.TLS, c.Dir = "127.0.0.1:0", dir })
	serves := func(when string, headers ...string) {
		t.Helper()
		if r := answerTo(t, server, "/plain?a=b", headers...); r.StatusCode != http.StatusFound {
			t.Errorf("%s: %d to %s", when, r.StatusCode, r.Header.Get("Location"))
		}
	}
	key := sealing.NewKey()
	serves("without a certificate")
	change(t, server, managed(t, key, time.Hour))
	serves("without the key for it")
	sendSealingKey(server, key)
	if r := answerTo(t, server, "/plain?a=b"); r.StatusCode != http.StatusMovedPermanently || r.Header.Get("Location") != "https://"+siteDomain+"/plain?a=b" {
		t.Errorf("with a certificate: %d to %s", r.StatusCode, r.Header.Get("Location"))
	}
	serves("behind a proxy with HTTPS", "X-Forwarded-Proto: https")
	change(t, server, &feedpb.Entry{Bucket: feed.BucketChain, Key: feed.ChallengeKey(siteDomain), Value: marshal(t, &feedpb.AcmeChallenge{Token: "token", KeyAuthorization: "answer"})})
	if r := answerTo(t, server, "/.well-known/acme-challenge/token"); r.StatusCode != http.StatusOK {
		t.Errorf("an ACME server gets %d", r.StatusCode)
	}
	if r := answerTo(t, server, "/.well-known/acme-challenge/other"); r.StatusCode != http.StatusNotFound {
		t.Errorf("an ACME server gets %d for an unknown token", r.StatusCode)
	}
	change(t, server, managed(t, key, -time.Minute))
	serves("with an expired certificate")
	change(t, server, managed(t, key, time.Hour), &feedpb.Entry{Bucket: feed.BucketChain, Key: feed.ChallengeKey(siteDomain)})
	if r := answerTo(t, server, "/.well-known/acme-challenge/token"); r.StatusCode != http.StatusNotFound {
		t.Errorf("an ACME server gets %d for a deleted challenge", r.StatusCode)
	}
	change(t, server, &feedpb.Entry{Bucket: feed.BucketChain, Key: feed.CertificateKey(siteDomain)})
	serves("when the certificate is deleted")
}

// A managed certificate is served like one from files, with or without io_uring, and ACME
// servers get the challenge certificate.
func TestClusterManagedTLS(t *testing.T) {
	bothWays(t, func(t *testing.T, openSite siteOpener) {
		server := openSite(t, func(c *edge.Config) { c.TLS = "127.0.0.1:0" })
		shake := func(protocols ...string) (tls.ConnectionState, error) {
			t.Helper()
			conn := tls.Client(dial(t, server.TLSAddress()), &tls.Config{ServerName: siteDomain, InsecureSkipVerify: true, NextProtos: protocols})
			err := conn.Handshake()
			return conn.ConnectionState(), err
		}
		if _, err := shake(); err == nil {
			t.Fatal("a handshake succeeds without a certificate")
		}
		key := sealing.NewKey()
		sendSealingKey(server, key)
		change(t, server, managed(t, key, time.Hour))
		state, err := shake("http/1.1")
		check(t, err)
		if names := state.PeerCertificates[0].DNSNames; len(names) != 1 || names[0] != siteDomain {
			t.Errorf("the certificate is for %v", names)
		}
		conn := tls.Client(dial(t, server.TLSAddress()), &tls.Config{ServerName: siteDomain, InsecureSkipVerify: true})
		if r := ask(t, conn, "/plain"); r.StatusCode != http.StatusFound {
			t.Errorf("over TLS: %d", r.StatusCode)
		}
		certificate, private := issue(t, time.Hour)
		change(t, server, &feedpb.Entry{Bucket: feed.BucketChain, Key: feed.ChallengeKey(siteDomain), Value: marshal(t, &feedpb.AcmeChallenge{Certificate: certificate, Key: private})})
		state, err = shake("acme-tls/1")
		check(t, err)
		if string(state.PeerCertificates[0].Raw) != string(certificate) || state.NegotiatedProtocol != "acme-tls/1" {
			t.Errorf("an ACME server gets another certificate, over %q", state.NegotiatedProtocol)
		}
		if r := askOnce(t, server, "/plain"); r.StatusCode != http.StatusMovedPermanently || !strings.HasPrefix(r.Header.Get("Location"), "https://"+siteDomain) {
			t.Errorf("without TLS: %d to %s", r.StatusCode, r.Header.Get("Location"))
		}
	})
}
