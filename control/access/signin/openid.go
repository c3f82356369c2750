package signin

import (
	"context"
	"crypto/hmac"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

const (
	// clockDifference is by how much a provider's clock may differ from ours.
	clockDifference = 150 * time.Second
	// discoveryLife is for how long it is remembered what a provider says of itself.
	discoveryLife = time.Minute
	// maxDiscovered is of how many providers that is remembered.
	maxDiscovered = 100
	// maxAnswer is the length of a provider's longest answer, in bytes.
	maxAnswer = 1 << 20
	// providerTimeout is for all requests to a provider for one of somebody's.
	providerTimeout = 10 * time.Second
)

var (
	// ErrDeclined says that somebody did not sign in at the provider.
	ErrDeclined = errors.New("the provider did not let you in")

	errUserInfoRefused = errors.New("the provider refuses its own access token at its userinfo endpoint")
)

// OpenID is what a provider of OpenID Connect knows this service as.
type OpenID struct {
	Issuer, Client, Secret string
	Scopes                 []string // asked for besides openid; none: see Providers.Page
	Groups                 string   // claim with a person's groups; dots lead into objects
	Redirect               string   // URL that it sends people back to
}

// Providers speaks to providers of OpenID Connect. It is safe for concurrent use.
type Providers struct {
	client *http.Client
	mu     sync.Mutex
	known  map[string]discovered
}

type discovered struct {
	*oidc.Provider
	until time.Time
}

// NewProviders returns Providers that reach them through a transport.
func NewProviders(through http.RoundTripper) *Providers {
	return &Providers{known: map[string]discovered{}, client: &http.Client{
		Transport: short{through}, Timeout: providerTimeout,
		// A redirect could take the secret elsewhere.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

// short cuts off answers that are too long.
type short struct{ http.RoundTripper }

func (s short) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := s.RoundTripper.RoundTrip(r)
	if err == nil {
		answer.Body = struct {
			io.Reader
			io.Closer
		}{io.LimitReader(answer.Body, maxAnswer), answer.Body}
	}
	return answer, err
}

// find asks a provider where it does what.
func (p *Providers) find(ctx context.Context, issuer string) (*oidc.Provider, error) {
	p.mu.Lock()
	known := p.known[issuer]
	p.mu.Unlock()
	if time.Now().Before(known.until) {
		return known.Provider, nil
	}
	found, err := oidc.NewProvider(ctx, issuer)
	if err != nil {
		return nil, err
	}
	for _, url := range []string{found.Endpoint().AuthURL, found.Endpoint().TokenURL} {
		if !strings.HasPrefix(url, "https://") && !strings.HasPrefix(url, "http://") {
			return nil, fmt.Errorf("the provider lists the address %q, which is neither http nor https", url)
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.known) >= maxDiscovered {
		clear(p.known)
	}
	p.known[issuer] = discovered{found, time.Now().Add(discoveryLife)}
	return found, nil
}

func (o *OpenID) config(at *oidc.Provider) *oauth2.Config {
	return &oauth2.Config{ClientID: o.Client, ClientSecret: o.Secret, Endpoint: at.Endpoint(), RedirectURL: o.Redirect}
}

// scopes returns the scopes to ask a provider for.
func (o *OpenID) scopes(at *oidc.Provider, attempt Attempt) []string {
	wanted := o.Scopes
	if len(wanted) == 0 {
		wanted = []string{"profile", "email"}
		if !attempt.IsSecond() && offersScope(at, o.Groups) {
			wanted = append(wanted, o.Groups)
		}
	}
	scopes := []string{oidc.ScopeOpenID}
	for _, scope := range wanted {
		if !slices.Contains(scopes, scope) {
			scopes = append(scopes, scope)
		}
	}
	return scopes
}

func offersScope(at *oidc.Provider, scope string) bool {
	var offered struct {
		Scopes []string `json:"scopes_supported"`
	}
	return scope != "" && at.Claims(&offered) == nil && slices.Contains(offered.Scopes, scope)
}

// ShouldTryAgain reports whether an error from a provider's page may be about the scope that Page added by itself.
// Keycloak lists the scopes of all its clients, and refuses those that are not assigned to this one.
func (o *OpenID) ShouldTryAgain(attempt Attempt, errorCode string) bool {
	return errorCode == "invalid_scope" && len(o.Scopes) == 0 && o.Groups != "" && !attempt.IsSecond()
}

// Page returns the address of the provider's page for an attempt to sign in. Unless scopes are set, it asks for profile
// and email, and for the scope that is called like the groups' claim if the provider offers one: Okta and Dex send no
// groups without it, while Google and Entra refuse scopes that they do not know.
func (p *Providers) Page(ctx context.Context, o *OpenID, a Attempt) (string, error) {
	at, err := p.find(oidc.ClientContext(ctx, p.client), o.Issuer)
	if err != nil {
		return "", err
	}
	config := o.config(at)
	config.Scopes = o.scopes(at, a)
	return config.AuthCodeURL(a.Text, oidc.Nonce(a.sum("nonce")), oauth2.S256ChallengeOption(a.sum("verifier"))), nil
}

// Redeem returns what a provider says of the person whom it has sent back with a code.
func (p *Providers) Redeem(ctx context.Context, o *OpenID, a Attempt, code string) (*Claims, error) {
	ctx, cancel := context.WithTimeout(oidc.ClientContext(ctx, p.client), providerTimeout)
	defer cancel()
	at, err := p.find(ctx, o.Issuer)
	if err != nil {
		return nil, err
	}
	token, err := o.config(at).Exchange(ctx, code, oauth2.VerifierOption(a.sum("verifier")))
	if err != nil {
		return nil, err
	}
	text, _ := token.Extra("id_token").(string)
	lenient := func() time.Time { return time.Now().Add(-clockDifference) }
	id, err := at.VerifierContext(ctx, &oidc.Config{ClientID: o.Client, Now: lenient}).Verify(ctx, text)
	if err != nil {
		return nil, err
	}
	if !hmac.Equal([]byte(id.Nonce), []byte(a.sum("nonce"))) {
		return nil, ErrAttempt
	}
	claims := &Claims{Subject: id.Subject, Scopes: o.scopes(at, a)}
	if err := id.Claims(&claims.IDToken); err != nil {
		return nil, err
	}
	claims.UserInfo, err = p.userInfo(ctx, at, token, id.Subject)
	// AD FS always refuses. Any other failure may pass, and must not cost somebody the groups that are listed there.
	claims.UserInfoRefused = errors.Is(err, errUserInfoRefused)
	if err != nil && !claims.UserInfoRefused {
		return nil, err
	}
	return claims, nil
}

// userInfo returns the claims at a provider's userinfo endpoint, if it has one. Many providers say most only there.
func (p *Providers) userInfo(
	ctx context.Context, at *oidc.Provider, token *oauth2.Token, subject string,
) (claims map[string]any, err error) {
	if at.UserInfoEndpoint() == "" {
		return nil, nil
	}
	client := *p.client
	client.Transport = refusalDetector{client.Transport}
	info, err := at.UserInfo(oidc.ClientContext(ctx, &client), oauth2.StaticTokenSource(token))
	if err != nil {
		return nil, fmt.Errorf("userinfo: %w", err)
	}
	if info.Subject != subject {
		return nil, errors.New("the provider returned the details of a different person")
	}
	err = info.Claims(&claims)
	return claims, err
}

// refusalDetector turns a refusal into errUserInfoRefused, since the library has the status only in an error's text.
type refusalDetector struct{ http.RoundTripper }

func (d refusalDetector) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := d.RoundTripper.RoundTrip(r)
	if err != nil || answer.StatusCode != http.StatusUnauthorized && answer.StatusCode != http.StatusForbidden {
		return answer, err
	}
	return nil, errors.Join(errUserInfoRefused, answer.Body.Close())
}
