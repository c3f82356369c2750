package identity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"time"
)

// RenewConfig configures Keys.Run and Keys.Renew.
type RenewConfig struct {
	// Renew gets a request signed for the current identity and returns the new
	// certificate in PEM. It may be called again with the same request.
	// Required.
	Renew func(ctx context.Context, request []byte) (certificate []byte, err error)
	// Names are the host names and IP addresses by which a voter is reached.
	Names  []string
	Logger *slog.Logger // nil discards
}

const (
	firstRetry = 10 * time.Second
	lastRetry  = 10 * time.Minute // while the certificate is valid
	// clockRetry is the pause after a renewal that showed that a clock is wrong. The
	// cluster stores each renewal, so it is long.
	clockRetry = time.Hour
)

// ErrRefused marks errors of RenewConfig.Renew where the cluster refused to renew, as for an outdated
// copy of a node: asking again soon does not help.
var ErrRefused = errors.New("refused")

// Run renews the certificate whenever a third of its lifetime is left, or it is
// not valid yet because a clock was wrong, until ctx ends. It begins with that if
// the certificate lacks one of the names. Failed attempts are
// logged and retried, even after the certificate has expired.
func (k *Keys) Run(ctx context.Context, config RenewConfig) {
	logger := cmp.Or(config.Logger, slog.New(slog.DiscardHandler))
	pause := firstRetry
	wait, incomplete := k.untilRenewal(), !k.hasNames(config.Names)
	if incomplete {
		wait = 0
	}
	for {
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return
		}
		if !incomplete && k.untilDue() > 0 { // the clock stepped, or the certificate was renewed elsewhere
			wait = k.untilRenewal()
			continue
		}
		err := k.Renew(ctx, config)
		switch {
		case ctx.Err() != nil:
			return
		case err == nil && k.untilDue() == 0:
			logger.Warn("renewed certificate does not match the clock, renewing it again: this node's clock or the control node's is wrong",
				"serial", k.Serial(), "until", formatTime(k.NotAfter()), "retry_in", clockRetry)
			pause, wait = firstRetry, jitter(clockRetry)
		case err == nil:
			logger.Info("certificate renewed", "serial", k.Serial(), "until", formatTime(k.NotAfter()))
			pause, wait, incomplete = firstRetry, k.untilRenewal(), false
		default:
			if !errors.Is(err, ErrRefused) {
				pause = min(pause, max(k.validFor(), firstRetry)) // without a valid certificate the node is cut off
			}
			logger.Error("cannot renew certificate, retrying", "until", formatTime(k.NotAfter()), "retry_in", pause, "error", err)
			wait, pause = jitter(pause), min(2*pause, lastRetry)
		}
	}
}

// Renew renews the certificate now.
func (k *Keys) Renew(ctx context.Context, config RenewConfig) error {
	draft, err := k.Draft()
	if err != nil {
		return err
	}
	request, err := draft.Request(config.Names...)
	if err != nil {
		return err
	}
	certificate, err := config.Renew(ctx, request)
	if err != nil {
		return fmt.Errorf("renew the certificate of %s: %w", k.ID(), err)
	}
	return k.Renewed(draft, certificate)
}

// hasNames reports whether the certificate is valid for all of the names.
func (k *Keys) hasNames(names []string) bool {
	leaf := k.pair.Load().leaf
	return !slices.ContainsFunc(names, func(name string) bool { return leaf.VerifyHostname(name) != nil })
}

// untilDue returns how long until a third of the certificate's lifetime is left; 0: it is due. One
// that is not valid yet is due, too.
func (k *Keys) untilDue() time.Duration {
	leaf, now := k.pair.Load().leaf, k.trust.now()
	if now.Before(leaf.NotBefore) {
		return 0
	}
	return max(0, leaf.NotAfter.Add(-leaf.NotAfter.Sub(leaf.NotBefore)/3).Sub(now))
}

// validFor returns how long the certificate is still valid; 0: it has expired, or is not valid yet.
func (k *Keys) validFor() time.Duration {
	leaf, now := k.pair.Load().leaf, k.trust.now()
	if now.Before(leaf.NotBefore) {
		return 0
	}
	return max(0, leaf.NotAfter.Sub(now))
}

const (
	maxTimer  = time.Minute // bounds how long a clock step goes unnoticed
	maxSpread = 10 * time.Minute
)

// untilRenewal returns how long to wait: a random time longer than untilDue, so
// that nodes that joined together do not renew together.
func (k *Keys) untilRenewal() time.Duration {
	due := k.untilDue()
	if due > maxTimer {
		return maxTimer
	}
	return due + rand.N(min(maxSpread, max(k.validFor()/24, time.Second)))
}

func jitter(d time.Duration) time.Duration { return d/2 + rand.N(d) }
