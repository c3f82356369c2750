package signin

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

const (
	// AttemptLife is how long somebody may take to sign in at a provider.
	AttemptLife = 15 * time.Minute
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
	// ErrAttempt says that somebody did not begin to sign in with this browser, or long ago.
	ErrAttempt = errors.New("signing in took too long, or was started in another browser; try again")
	// ErrDeclined says that somebody did not sign in at the provider.
	ErrDeclined = errors.New("the provider did not let you in")
)

// Attempt is one try to sign in at a provider. The browser keeps its text in a cookie and the provider returns
// it, so that any node can end it, and only for the browser that began it.
type Attempt struct {
	secret []byte
	Text   string
}

func (a Attempt) sum(purpose string) string {
	h := hmac.New(sha256.New, a.secret)
	h.Write([]byte("provider " + purpose + " " + a.Text))
	return base64.RawURLEncoding.EncodeToString(h.Sum(nil))
}

// Begin returns a new attempt to sign in at the provider with a name.
func Begin(secret []byte, provider string, now time.Time) Attempt {
	a := Attempt{secret, rand.Text() + "." + strconv.FormatInt(now.Add(AttemptLife).Unix(), 10)}
	a.Text += "." + a.sum("state "+provider)
	return a
}

// Resume returns the attempt that a browser has in its cookie and the provider returned.
func Resume(secret []byte, provider, cookie, returned string, now time.Time) (Attempt, error) {
	i := strings.LastIndexByte(cookie, '.')
	if i < 0 || !hmac.Equal([]byte(cookie), []byte(returned)) {
		return Attempt{}, ErrAttempt
	}
	a := Attempt{secret, cookie[:i]}
	_, end, _ := strings.Cut(a.Text, ".")
	seconds, err := strconv.ParseInt(end, 10, 64)
	if err != nil || !hmac.Equal([]byte(a.sum("state "+provider)), []byte(cookie[i+1:])) || now.Unix() >= seconds {
		return Attempt{}, ErrAttempt
	}
	a.Text = cookie
	return a, nil
}

// OpenID is what a provider of OpenID Connect knows this service as.
type OpenID struct {
	Issuer, Client, Secret string
	Scopes                 []string
	Redirect               string // URL that it sends people back to
}

// Person is what a provider says of somebody.
type Person struct {
	Subject       string // never changes, and is nobody else's there
	Name, Address string
	Verified      *bool // whether the address is theirs; nil: it does not say
	Managed       bool  // a company manages the account, as Google says with hd
	Groups        []string
	GroupsLeftOut bool // they have groups, but too many for the provider to list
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
	return &oauth2.Config{ClientID: o.Client, ClientSecret: o.Secret, Endpoint: at.Endpoint(), RedirectURL: o.Redirect, Scopes: append([]string{oidc.ScopeOpenID}, o.Scopes...)}
}

// Page returns the address of the provider's page for an attempt to sign in.
func (p *Providers) Page(ctx context.Context, o *OpenID, a Attempt) (string, error) {
	at, err := p.find(oidc.ClientContext(ctx, p.client), o.Issuer)
	if err != nil {
		return "", err
	}
	return o.config(at).AuthCodeURL(a.Text, oidc.Nonce(a.sum("nonce")), oauth2.S256ChallengeOption(a.sum("verifier"))), nil
}

// Person returns who has signed in, given the code that the provider sent them back with. Groups is the claim
// with their groups; dots lead into objects.
func (p *Providers) Person(ctx context.Context, o *OpenID, a Attempt, code, groups string) (*Person, error) {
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
	id, err := at.VerifierContext(ctx, &oidc.Config{ClientID: o.Client, Now: func() time.Time { return time.Now().Add(-clockDifference) }}).Verify(ctx, text)
	if err != nil {
		return nil, err
	}
	if !hmac.Equal([]byte(id.Nonce), []byte(a.sum("nonce"))) {
		return nil, ErrAttempt
	}
	all := map[string]any{}
	if at.UserInfoEndpoint() != "" { // many providers say most only there
		more, err := at.UserInfo(ctx, oauth2.StaticTokenSource(token))
		if err == nil && more.Subject != id.Subject {
			err = errors.New("the provider returned the details of a different person")
		}
		if err == nil {
			err = more.Claims(&all)
		}
		if err != nil {
			return nil, err
		}
	}
	if err := id.Claims(&all); err != nil {
		return nil, err
	}
	return personOf(id.Subject, all, groups), nil
}

// addressVerified returns whether the provider has verified the address; nil: it does not say. Entra says so in
// xms_edov. If the two claims disagree, the address is not verified.
func addressVerified(claims map[string]any) (verified *bool) {
	for _, name := range []string{"email_verified", "xms_edov"} {
		said, found := claims[name]
		if !found {
			continue
		}
		yes, _ := strconv.ParseBool(fmt.Sprint(said)) // Some providers send it as a text.
		if !yes {
			return new(false)
		}
		verified = new(true)
	}
	return verified
}

func personOf(subject string, claims map[string]any, groups string) *Person {
	text := func(name string) string {
		s, _ := claims[name].(string)
		return s
	}
	who := &Person{Subject: subject, Name: cmp.Or(text("name"), text("preferred_username")), Address: text("email")}
	who.Verified, who.Managed = addressVerified(claims), text("hd") != ""
	elsewhere, _ := claims["_claim_names"].(map[string]any) // OpenID Connect Core 1.0, section 5.6.2
	who.GroupsLeftOut = elsewhere[groups] != nil && claims[groups] == nil
	// A claim may have dots in its name, too, as URLs do.
	value, found := claims[groups]
	for at := any(claims); !found && groups != ""; {
		var name string
		name, groups, _ = strings.Cut(groups, ".")
		object, _ := at.(map[string]any)
		at = object[name]
		value = at
	}
	switch value := value.(type) {
	case string:
		who.Groups = []string{value}
	case []any:
		for _, one := range value {
			if group, ok := one.(string); ok {
				who.Groups = append(who.Groups, group)
			}
		}
	}
	return who
}
