package state_test

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

func putCertificate(name string, console bool) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_PutCertificate{PutCertificate: &statepb.PutCertificate{Name: name, Console: console}}}
}

func storeCertificate(name string) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_StoreCertificate{StoreCertificate: &statepb.StoreCertificate{
		Name: name, Chain: []byte("chain"), Key: []byte("sealed"), NotBefore: 1, NotAfter: 100, RenewAt: 70,
	}}}
}

// onEdges returns the certificates and challenges that edges hold, by key.
func (c *cluster) onEdges() map[string][]byte {
	c.t.Helper()
	all := map[string][]byte{}
	if err := state.Bucket(c.memory, feed.BucketChain, func(key, value []byte) bool {
		if strings.Contains(string(key), "\x00") {
			all[string(key)] = value
		}
		return true
	}); err != nil {
		c.t.Fatal(err)
	}
	return all
}

// Certificates are only kept for registered domains and the console's name.
func TestCertificateNames(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	c.refused(putCertificate("others.example", false), statepb.Refusal_REFUSAL_UNKNOWN_DOMAIN)
	c.refused(storeCertificate("go.example.com"), statepb.Refusal_REFUSAL_NOT_FOUND)
	c.done(putCertificate("go.example.com", false))
	c.done(putCertificate("links.example.com", true))
	// Edges forward requests for the console's name to it, so it cannot be a domain of links.
	c.refused(putCertificate("go.example.com", true), statepb.Refusal_REFUSAL_CONSOLE_NAME)
	c.refused(&statepb.Operation{Operation: &statepb.Operation_PutDomain{PutDomain: &statepb.PutDomain{
		Domain: &statepb.Domain{Name: "links.example.com", BaseUrl: "https://links.example.com"},
	}}}, statepb.Refusal_REFUSAL_CONSOLE_NAME)
	all, err := state.Certificates(c.memory)
	if err != nil || len(all) != 2 {
		t.Fatalf("%d certificates, %v; want 2", len(all), err)
	}
}

// Edges have the challenge until the certificate is issued, and then the certificate. The progress
// of the order is not published to them.
func TestCertificateReachesEdges(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	c.done(putCertificate("go.example.com", false))
	if held := c.onEdges(); len(held) != 0 {
		t.Fatalf("edges hold %q before there is a certificate", held)
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_PutChallenge{PutChallenge: &statepb.PutChallenge{
		Name: "go.example.com", Challenge: &feedpb.AcmeChallenge{Token: "token", KeyAuthorization: "answer"},
	}}})
	challenge := &feedpb.AcmeChallenge{}
	if err := proto.Unmarshal(c.onEdges()[string(feed.ChallengeKey("go.example.com"))], challenge); err != nil || challenge.GetKeyAuthorization() != "answer" {
		t.Fatalf("edges answer %v, %v", challenge, err)
	}
	head, err := state.Head(c.memory)
	if err != nil {
		t.Fatal(err)
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_NoteOrder{NoteOrder: &statepb.NoteOrder{
		Name: "go.example.com", Order: &statepb.CertificateOrder{Url: "https://ca.example/order/1", Failures: 2, RetryAt: 5},
	}}})
	if now, err := state.Head(c.memory); err != nil || now != head {
		t.Errorf("an order's progress moved the head: %s became %s, %v", head, now, err)
	}
	c.done(storeCertificate("go.example.com"))
	held := c.onEdges()
	if len(held) != 1 || held[string(feed.CertificateKey("go.example.com"))] == nil {
		t.Errorf("edges hold %q; want the certificate alone", held)
	}
	kept, err := state.GetCertificate(c.memory, "go.example.com")
	if err != nil || kept.GetOrder() != nil || kept.GetRenewAt() != 70 {
		t.Errorf("kept is %v, %v; want no order and its renewal", kept, err)
	}
	c.done(&statepb.Operation{Operation: &statepb.Operation_DeleteCertificate{DeleteCertificate: &statepb.DeleteCertificate{Name: "go.example.com"}}})
	if held := c.onEdges(); len(held) != 0 {
		t.Errorf("edges hold %q after the certificate was deleted", held)
	}
}
