package people

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"suodi/control/access/people"
	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/state"
	"suodi/raftstore"
)

// Single sign-on. A browser opens /signin/NAME, goes on to the provider, and comes back to
// /signin/NAME/callback, which signs it in and opens the console. What went wrong is in a cookie, for the
// sign-in page.

const (
	// providedLife is how long a session through a provider lasts: who is no longer let in there is out after
	// a day, and nobody while they work.
	providedLife = 20 * time.Hour
	// maxNotice is how much of a message the cookie has, in bytes.
	maxNotice = 1000
)

func redirectOf(origin, provider string) string { return origin + "/signin/" + provider + "/callback" }

// SignOn is a route outside the API: browsers open it, and get a page.
func (s *Service) SignOn(w http.ResponseWriter, r *http.Request) {
	next, err := s.signOnStep(w, r)
	if errors.Is(err, errTestAnswered) {
		writeTestPage(w, r)
		return
	}
	if err != nil {
		caller := endpoint.CallerOf(r.Context())
		s.Refused.Note(caller, "single sign-on")
		text := endpoint.FromError(err, problemOf).Detail
		text = text[:min(len(text), maxNotice)]
		notice := caller.NoticeCookie().With(base64.RawURLEncoding.EncodeToString([]byte(text)), time.Minute)
		http.SetCookie(w, &notice)
		next = "/#signed=no"
	}
	http.Redirect(w, r, next, http.StatusFound)
}

// signOnStep takes a browser one step further, and returns where it goes next.
func (s *Service) signOnStep(w http.ResponseWriter, r *http.Request) (string, error) {
	ctx := r.Context()
	provider, err := endpoint.Latest(ctx, s.Core, func(reader raftstore.Reader) (*state.Provider, error) {
		return state.GetProvider(reader, r.PathValue("provider"))
	})
	if err != nil {
		return "", err
	}
	var person *signin.Person
	switch {
	case provider == nil:
		return "", endpoint.Problem(http.StatusNotFound, "this way of signing in no longer exists")
	case provider.GetIssuer() == "":
		person = fromProxy(provider, r.Header, endpoint.CallerOf(ctx).Peer())
		if person == nil {
			return "", endpoint.Problem(http.StatusForbidden,
				account.Title(provider)+" has not signed you in; open the console through it")
		}
	default:
		var next string
		person, next, err = s.openIDStep(w, r, provider)
		if person == nil {
			return next, err
		}
	}
	user, err := s.LetIn(ctx, provider, person)
	if err != nil {
		return "", err
	}
	signedIn := endpoint.CallerOf(ctx).AsUser(user).SignedInUntil(time.Now().Add(providedLife))
	session, err := s.startSession(endpoint.WithCaller(ctx, signedIn))
	if err != nil {
		return "", err
	}
	http.SetCookie(w, &session.SetCookie)
	return "/#signed=in", nil
}

// openIDClient returns this server as a provider of OpenID Connect knows it.
func (s *Service) openIDClient(ctx context.Context, provider *state.Provider) (*signin.OpenID, error) {
	secret, err := s.unseal(ctx, "provider "+provider.GetName(), provider.GetSecret())
	if err != nil {
		return nil, err
	}
	client := &signin.OpenID{
		Issuer:   provider.GetIssuer(),
		Client:   provider.GetClient(),
		Secret:   secret,
		Scopes:   provider.GetScopes(),
		Groups:   provider.GetGroups(),
		Redirect: redirectOf(endpoint.CallerOf(ctx).Origin(), provider.GetName()),
	}
	return client, nil
}

// openIDStep returns who has come back from a provider of OpenID Connect, or else the provider's page to go to.
func (s *Service) openIDStep(
	w http.ResponseWriter, r *http.Request, provider *state.Provider,
) (person *signin.Person, next string, err error) {
	ctx, query, name, now := r.Context(), r.URL.Query(), provider.GetName(), time.Now()
	client, err := s.openIDClient(ctx, provider)
	if err != nil {
		return nil, "", err
	}
	signingKey, err := s.LiveSecret(ctx)
	if err != nil {
		return nil, "", err
	}
	goToProvider := func(attempt signin.Attempt) (*signin.Person, string, error) {
		page, err := s.providers.Page(ctx, client, attempt)
		if err != nil {
			return nil, "", s.providerProblem(ctx, provider, err)
		}
		rememberAttempt(w, r, attempt)
		return nil, page, nil
	}
	if !strings.HasSuffix(r.URL.Path, "/callback") {
		return goToProvider(signin.Begin(signingKey, name, now))
	}
	attempt, err := signin.ResumeTest(signingKey, name, query.Get("state"), now)
	isTest := err == nil
	if !isTest {
		attempt, err = signin.Resume(signingKey, name, attemptsOf(r), query.Get("state"), now)
	}
	switch {
	case err != nil:
		return nil, "", err
	case client.ShouldTryAgain(attempt, query.Get("error")):
		return goToProvider(attempt.Second(now))
	case isTest:
		s.testAnswers.put(attempt.ID(), query)
		return nil, "", errTestAnswered
	}
	claims, err := s.redeem(ctx, client, attempt, query)
	if err != nil {
		return nil, "", s.providerProblem(ctx, provider, err)
	}
	return claims.Person(client.Groups), "", nil
}

// attemptsOf returns the value of the cookie with a browser's attempts, which is empty if it has none.
func attemptsOf(r *http.Request) string {
	cookie, err := r.Cookie(endpoint.CallerOf(r.Context()).AttemptCookie().Name)
	if err != nil {
		return ""
	}
	return cookie.Value
}

// rememberAttempt gives a browser a cookie for its way back from a provider.
func rememberAttempt(w http.ResponseWriter, r *http.Request, attempt signin.Attempt) {
	cookie := endpoint.CallerOf(r.Context()).AttemptCookie().With(attempt.AddTo(attemptsOf(r)), signin.AttemptLife)
	cookie.SameSite = http.SameSiteLaxMode // Strict ones are not sent on the way back.
	http.SetCookie(w, &cookie)
}

// redeem returns what a provider says of the person whom it has sent back with a query.
func (s *Service) redeem(
	ctx context.Context, client *signin.OpenID, attempt signin.Attempt, query url.Values,
) (*signin.Claims, error) {
	if query.Get("code") == "" {
		code, description := query.Get("error"), query.Get("error_description")
		return nil, fmt.Errorf("%w: %.50s %.200s", signin.ErrDeclined, code, description)
	}
	return s.providers.Redeem(ctx, client, attempt, query.Get("code"))
}

// fromProxy returns whom a proxy has signed in. It returns nil for nobody, or if the proxy has not sent the request.
func fromProxy(provider *state.Provider, header http.Header, from netip.Addr) *signin.Person {
	isProxy := slices.ContainsFunc(provider.GetNetworks(), func(text string) bool {
		network, err := netip.ParsePrefix(text)
		return err == nil && network.Contains(from)
	})
	names := header.Values(provider.GetHeader())
	if !isProxy || len(names) != 1 || strings.TrimSpace(names[0]) == "" {
		return nil
	}
	name := strings.TrimSpace(names[0])
	person := &signin.Person{Subject: people.Fold(name), Name: name, Verified: new(true)}
	if strings.Contains(name, "@") {
		person.Address = name
	}
	if provider.GetGroups() == "" {
		return person
	}
	for entry := range strings.SplitSeq(strings.Join(header.Values(provider.GetGroups()), ","), ",") {
		if group := strings.TrimSpace(entry); group != "" {
			person.Groups = append(person.Groups, group)
		}
	}
	return person
}

// providerProblem says what somebody can do about an error of a provider. The log has the error itself.
func (s *Service) providerProblem(ctx context.Context, provider *state.Provider, err error) error {
	if errors.Is(err, signin.ErrAttempt) {
		return err
	}
	title := account.Title(provider)
	s.Log(ctx).Warn("single sign-on failed", "provider", title, "error", err)
	var mismatch *oidc.IssuerMismatchError
	var refused *oauth2.RetrieveError
	switch {
	case errors.Is(err, signin.ErrDeclined):
		return endpoint.Problem(http.StatusForbidden, title+" did not let you in")
	case errors.As(err, &mismatch):
		return endpoint.Problem(http.StatusBadGateway,
			title+" has a different address from the one in the settings; an owner has to enter the issuer exactly as the provider gives it")
	case errors.As(err, &refused) && slices.Contains(unknownClientCodes, refused.ErrorCode):
		return endpoint.Problem(http.StatusBadGateway,
			title+" does not accept this server; an owner has to check client_id and client_secret")
	}
	return endpoint.Problem(http.StatusBadGateway,
		title+" does not respond correctly; try again, or ask an owner to test the provider in the settings")
}

// unknownClientCodes are the errors of RFC 6749, 5.2, with which a provider refuses this server itself.
var unknownClientCodes = []string{"invalid_client", "unauthorized_client"}
