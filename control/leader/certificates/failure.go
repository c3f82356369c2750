package certificates

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/mholt/acmez/v3/acme"

	"suodi/control/lib/retryafter"
	"suodi/control/state"
)

// failure is the reason why there is no certificate yet.
type failure struct {
	problem, detail string
	err             error
}

func (f *failure) Error() string { return f.problem + ": " + f.detail }
func (f *failure) Unwrap() error { return f.err }

// newFailure returns err as a failure with the given problem, unless it already is
// one.
func newFailure(problem string, err error) error {
	if _, known := errors.AsType[*failure](err); known {
		return err
	}
	return &failure{problem, err.Error(), err}
}

// toFailure returns the failure that an error is reported as.
func toFailure(err error) *failure {
	var known *failure
	var problem acme.Problem
	var network net.Error
	if of, ok := errors.AsType[*acme.Problem](err); ok && of != nil { // errors of orders are pointers
		err = *of
	}
	switch {
	case errors.As(err, &known):
		return known
	case errors.As(err, &problem) && problem.Type != "":
		detail := problem.Detail
		for _, sub := range problem.Subproblems {
			detail += "; " + sub.Identifier.Value + ": " + sub.Detail
		}
		if problem.Type == acme.ProblemTypeUserActionRequired && problem.Instance != "" {
			detail += ": " + problem.Instance // the URL of the new terms to agree to
		}
		return &failure{strings.TrimPrefix(problem.Type, acme.ProblemTypeNamespace), detail, err}
	case errors.As(err, &network), errors.Is(err, context.DeadlineExceeded):
		return &failure{state.ProblemUnreachable, err.Error(), err}
	}
	return &failure{state.ProblemOther, err.Error(), err}
}

// isProblem reports whether an error is an ACME problem of the given type.
func isProblem(err error, kind string) bool {
	return toFailure(err).problem == strings.TrimPrefix(kind, acme.ProblemTypeNamespace)
}

// retryAfterTransport remembers the Retry-After of an ACME server, which the ACME client does not
// return.
type retryAfterTransport struct {
	base http.RoundTripper
	now  func() time.Time

	mu     sync.Mutex
	until  time.Time
	status int // of the last response; 0: there was none
}

// RoundTrip implements http.RoundTripper.
func (p *retryAfterTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := p.base.RoundTrip(r)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.status = 0; err == nil {
		p.status = answer.StatusCode
	}
	if err != nil || answer.StatusCode != http.StatusTooManyRequests && answer.StatusCode != http.StatusServiceUnavailable {
		return answer, err
	}
	until := p.now().Add(rateLimitedRetry)
	if answer.StatusCode == http.StatusServiceUnavailable {
		until = time.Time{}
	}
	if wait, ok := retryafter.Parse(answer.Header.Get("Retry-After"), p.now()); ok {
		until = p.now().Add(min(wait, 30*24*time.Hour))
	}
	if until.After(p.until) {
		p.until = until
	}
	return answer, nil
}

// retryAt returns when the server accepts requests again; zero: it did not say.
func (p *retryAfterTransport) retryAt() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.until
}

// isUnavailable reports whether the server's last response was 503 and it has named a time to
// retry.
func (p *retryAfterTransport) isUnavailable() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.status == http.StatusServiceUnavailable && !p.until.IsZero()
}

// hasRefused reports whether the error that was just returned is permanent: the requested
// resource does not exist, or is not ours. Otherwise a retry may succeed.
func (p *retryAfterTransport) hasRefused(err error) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.status >= 400 && p.status < 500 && p.status != http.StatusTooManyRequests && p.status != http.StatusRequestTimeout &&
		!isProblem(err, acme.ProblemTypeAccountDoesNotExist) && !isProblem(err, acme.ProblemTypeBadNonce)
}
