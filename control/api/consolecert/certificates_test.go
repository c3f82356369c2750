package consolecert_test

import (
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"net"
	"testing"

	"github.com/mholt/acmez/v3"
	"github.com/mholt/acmez/v3/acme"

	"suodi/control/api/consolecert"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/sealing"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
)

type keylessState struct{ *statetest.Cluster }

func (keylessState) SealingKey() *sealing.Key { return nil }

// A control node answers an ACME challenge for the console's name as soon as the state has the
// answer, not only after the next refresh.
func TestConsoleAnswersChallenge(t *testing.T) {
	t.Parallel()
	cluster := statetest.New(t)
	console := consolecert.New(keylessState{cluster}, slog.New(slog.DiscardHandler))
	const name = "links.example.com"
	ask := func(name string) error {
		client, server := net.Pipe()
		defer func() { _ = client.Close() }()
		defer func() { _ = server.Close() }()
		go func() {
			_ = tls.Server(server, &tls.Config{GetConfigForClient: console.ConfigFor}).HandshakeContext(t.Context()) // the client checks the result
		}()
		return tls.Client(client, &tls.Config{ServerName: name, InsecureSkipVerify: true, NextProtos: []string{acmez.ACMETLS1Protocol}}).HandshakeContext(t.Context())
	}
	if err := ask(name); err == nil {
		t.Fatal("a challenge for a name that is not the console's is answered")
	}
	shown, err := acmez.TLSALPN01ChallengeCert(acme.Challenge{Identifier: acme.Identifier{Type: "dns", Value: name}, KeyAuthorization: "answer"})
	if err != nil {
		t.Fatal(err)
	}
	key, err := x509.MarshalPKCS8PrivateKey(shown.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	cluster.Do(
		&statepb.Operation{Operation: &statepb.Operation_PutCertificate{PutCertificate: &statepb.PutCertificate{Name: name, Console: true}}},
		&statepb.Operation{Operation: &statepb.Operation_PutChallenge{PutChallenge: &statepb.PutChallenge{
			Name: name, Challenge: &feedpb.AcmeChallenge{Certificate: shown.Certificate[0], Key: key},
		}}},
	)
	if err := ask(name); err != nil {
		t.Errorf("the challenge for the console's name is not answered: %v", err)
	}
	if err := ask(statetest.Domain); err == nil {
		t.Error("a control node answers a challenge for a domain of links")
	}
}
