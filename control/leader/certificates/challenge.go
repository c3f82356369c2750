package certificates

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mholt/acmez/v3"
	"github.com/mholt/acmez/v3/acme"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// edgesTimeout is how long edges may take to acknowledge the answer to a challenge. By then
// the feed has disconnected an edge that accepts nothing.
const edgesTimeout = 2 * time.Minute

// prove answers one of an authorization's challenges and waits until the server has
// validated it.
func (o *order) prove(ctx context.Context, url string) error {
	asked, err := o.server.GetAuthorization(ctx, o.server.account, url)
	if err != nil {
		return fmt.Errorf("authorization: %w", err)
	}
	if asked.Status == acme.StatusValid {
		return nil
	}
	challenge, err := o.choose(asked.Challenges)
	if err != nil {
		return err
	}
	forget, err := o.answer(ctx, challenge)
	defer forget()
	if err != nil {
		return err
	}
	o.pendingChallenge = challenge.Type
	if _, err := o.server.InitiateChallenge(ctx, o.server.account, challenge); err != nil {
		return fmt.Errorf("challenge: %w", err)
	}
	if _, err := o.server.PollAuthorization(ctx, o.server.account, asked); err != nil {
		return fmt.Errorf("%s: %w", challenge.Type, err)
	}
	o.pendingChallenge = "" // accepted; a later failure is not the challenge's
	return nil
}

// choose picks a challenge: the configured one, else each suitable one in turn.
func (o *order) choose(offered []acme.Challenge) (acme.Challenge, error) {
	suits := []string{acme.ChallengeTypeHTTP01, acme.ChallengeTypeTLSALPN01}
	if o.state.GetConsole() { // the console is reached over TLS, even where control nodes serve it without edges
		slices.Reverse(suits)
		if len(o.manager.config.Fleet.Edges()) == 0 {
			suits = suits[:1]
		}
	}
	if o.manager.config.DNSProgram != "" {
		suits = append(suits, acme.ChallengeTypeDNS01)
	}
	if only := o.state.GetChallenge(); only != "" {
		suits = []string{only}
	} else if at := slices.Index(suits, o.progress.GetLastChallenge()); at >= 0 {
		suits = append(slices.Clone(suits[at+1:]), suits[:at+1]...)
	}
	for _, kind := range suits {
		for _, c := range offered {
			if c.Type == kind {
				return c, nil
			}
		}
	}
	var kinds []string
	for _, c := range offered {
		kinds = append(kinds, c.Type)
	}
	return acme.Challenge{}, newFailure(state.ProblemChallenge, fmt.Errorf("the ACME server offers %s, not %s", strings.Join(kinds, ", "), strings.Join(suits, " or ")))
}

// answer publishes the answer to a challenge, wherever the server looks for it, until
// forget is called.
func (o *order) answer(ctx context.Context, c acme.Challenge) (forget func(), err error) {
	if c.Type == acme.ChallengeTypeDNS01 {
		return o.answerDNS(ctx, c)
	}
	published := &feedpb.AcmeChallenge{Token: c.Token, KeyAuthorization: c.KeyAuthorization}
	if c.Type == acme.ChallengeTypeTLSALPN01 {
		shown, err := acmez.TLSALPN01ChallengeCert(c)
		if err != nil {
			return func() {}, err
		}
		key, err := x509.MarshalPKCS8PrivateKey(shown.PrivateKey)
		if err != nil {
			return func() {}, err
		}
		published = &feedpb.AcmeChallenge{Certificate: shown.Certificate[0], Key: key}
	}
	forget = func() {
		if ctx.Err() == nil { // else another leader may have replaced it with its own
			_ = o.publishChallenge(ctx, nil) // storing the certificate removes it, too
		}
	}
	return forget, o.publishChallenge(ctx, published)
}

// publishChallenge sends edges the answer to a challenge; nil removes it. It returns when all edges
// have acknowledged it.
func (o *order) publishChallenge(ctx context.Context, challenge *feedpb.AcmeChallenge) error {
	m := o.manager
	if challenge != nil && len(m.config.Fleet.Edges()) == 0 && (challenge.GetToken() != "" || !o.state.GetConsole()) {
		return newFailure(state.ProblemNoEdge, errors.New("no edge is connected"))
	}
	ctx, cancel := context.WithTimeout(ctx, edgesTimeout)
	defer cancel()
	revision, err := m.propose(ctx, &statepb.Operation{Operation: &statepb.Operation_PutChallenge{
		PutChallenge: &statepb.PutChallenge{Name: o.name, Challenge: challenge},
	}})
	if err != nil || challenge == nil {
		return err
	}
	if behind := m.config.Fleet.WaitEdges(ctx, revision); len(behind) > 0 {
		return newFailure(state.ProblemEdges, fmt.Errorf("edges that did not acknowledge the challenge within %s: %s", edgesTimeout, strings.Join(behind, ", ")))
	}
	return nil
}

func (o *order) answerDNS(ctx context.Context, c acme.Challenge) (forget func(), err error) {
	program := dnsProgram(o.manager.config.DNSProgram)
	if program == "" {
		return func() {}, newFailure(state.ProblemDNSProgram, errors.New("this control node has no DNS program configured for dns-01"))
	}
	record, value := c.DNS01TXTRecordName(), c.DNS01KeyAuthorization()
	forget = func() {
		if err := program.call(context.WithoutCancel(ctx), o.manager, dnsCleanup, record, value); err != nil {
			o.manager.config.Logger.Warn("cannot remove DNS challenge record", "record", record, "error", err)
		}
	}
	return forget, program.call(ctx, o.manager, dnsPresent, record, value)
}
