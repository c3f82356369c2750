// Package certstatus says how far a certificate is that the cluster manages, what keeps it from being issued or
// renewed, and what to do about that. The leader orders certificates; this package only reads what it has recorded. It
// knows no HTTP and reads no clock.
package certstatus

import (
	"time"

	"suodi/control/state"
)

// The states of a certificate.
const (
	Ordering = "ordering" // it has not been issued yet
	Failing  = "failing"  // the same, and something holds it up
	Valid    = "valid"
	Expired  = "expired"
)

// ProblemTerms means that the ACME server's terms of service have not been agreed to.
const ProblemTerms = "terms"

// Obstacle is what keeps a certificate from being issued or renewed.
type Obstacle struct {
	Problem string // ProblemTerms, or that of the last order
	Hint    string // how to fix it
}

// State returns the state of a certificate.
func State(certificate *state.Certificate, settings state.Acme, now time.Time) string {
	switch {
	case certificate.GetNotAfter() > now.Unix():
		return Valid
	case certificate.GetNotAfter() > 0:
		return Expired
	case ObstacleOf(certificate, settings) != nil:
		return Failing
	}
	return Ordering
}

// ObstacleOf returns what holds a certificate up; nil: nothing.
func ObstacleOf(certificate *state.Certificate, settings state.Acme) *Obstacle {
	problem := certificate.GetOrder().GetProblem()
	if !settings.GetTermsAgreed() {
		problem = ProblemTerms
	}
	if problem == "" {
		return nil
	}
	hint, isKnown := hints[problem]
	if !isKnown {
		hint = "the order is retried automatically; suodi certificate renew " + certificate.GetName() + " retries it now"
	}
	return &Obstacle{Problem: problem, Hint: hint}
}

// hints tell how to fix the problems that keep a certificate from being issued.
var hints = map[string]string{
	ProblemTerms:              "agree to the ACME server's terms of service: PUT /v1/acme with terms_agreed, or suodi certificate setup --agree-tos",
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
