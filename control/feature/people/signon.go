package people

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/danielgtaylor/huma/v2"
	"golang.org/x/oauth2"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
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
	c := endpoint.CallerOf(r.Context())
	secret, err := s.LiveSecret(r.Context())
	if err == nil {
		var to string
		if to, err = s.signOnTo(w, r, secret); err == nil {
			http.Redirect(w, r, to, http.StatusFound)
			return
		}
	}
	s.Refused.Note(c, "single sign-on")
	model := endpoint.FromError(err, signInProblem)
	text := model.Detail[:min(len(model.Detail), maxNotice)]
	notice := c.NoticeCookie().With(base64.RawURLEncoding.EncodeToString([]byte(text)), time.Minute)
	http.SetCookie(w, &notice)
	http.Redirect(w, r, "/#signed=no", http.StatusFound)
}

// signOnTo returns where the browser goes next.
func (s *Service) signOnTo(w http.ResponseWriter, r *http.Request, secret []byte) (to string, err error) {
	ctx := r.Context()
	c := endpoint.CallerOf(ctx)
	var p *state.Provider
	if err := s.Backend.ReadLatest(ctx, func(reader raftstore.Reader) (err error) {
		p, err = state.GetProvider(reader, r.PathValue("provider"))
		return err
	}); err != nil {
		return "", err
	}
	if p == nil {
		return "", endpoint.Problem(http.StatusNotFound, "this way of signing in no longer exists")
	}
	title := cmp.Or(p.GetTitle(), p.GetName())
	var who *signin.Person
	if p.GetIssuer() == "" {
		if who = fromProxy(p, r.Header, c.Peer()); who == nil {
			return "", endpoint.Problem(http.StatusForbidden, title+" has not signed you in; open the console through it")
		}
	} else {
		client := &signin.OpenID{Issuer: p.GetIssuer(), Client: p.GetClient(), Scopes: p.GetScopes(), Redirect: redirectOf(c.Origin(), p.GetName())}
		if len(client.Scopes) == 0 {
			client.Scopes = []string{"profile", "email"}
		}
		if client.Secret, err = s.unseal(ctx, "provider "+p.GetName(), p.GetSecret()); err != nil {
			return "", err
		}
		if !strings.HasSuffix(r.URL.Path, "/callback") {
			attempt := signin.Begin(secret, p.GetName(), time.Now())
			if to, err = s.providers.Page(ctx, client, attempt); err == nil {
				cookie := c.AttemptCookie().With(attempt.Text, signin.AttemptLife)
				cookie.SameSite = http.SameSiteLaxMode // Strict ones are not sent on the way back
				http.SetCookie(w, &cookie)
			}
			return to, s.providerError(ctx, title, err)
		}
		if who, err = s.fromCallback(r, client, p, secret); err != nil {
			return "", s.providerError(ctx, title, err)
		}
	}
	u, err := s.LetIn(ctx, p, who)
	if err != nil {
		return "", err
	}
	signedIn := c.AsUser(u).SignedInUntil(time.Now().Add(providedLife))
	out, err := s.startSession(endpoint.WithCaller(ctx, signedIn), false)
	if err != nil {
		return "", err
	}
	http.SetCookie(w, &out.SetCookie)
	return "/#signed=in", nil
}

// fromCallback returns who has come back from a provider.
func (s *Service) fromCallback(r *http.Request, client *signin.OpenID, p *state.Provider, secret []byte) (*signin.Person, error) {
	query := r.URL.Query()
	begun, err := r.Cookie(endpoint.CallerOf(r.Context()).AttemptCookie().Name)
	if err != nil {
		return nil, signin.ErrAttempt
	}
	attempt, err := signin.Resume(secret, p.GetName(), begun.Value, query.Get("state"), time.Now())
	if err != nil {
		return nil, err
	}
	if query.Get("code") == "" {
		return nil, signin.ErrDeclined
	}
	return s.providers.Person(r.Context(), client, attempt, query.Get("code"), p.GetGroups())
}

// fromProxy returns whom a proxy has signed in; nil: nobody, or the request does not come from the proxy.
func fromProxy(p *state.Provider, header http.Header, from netip.Addr) *signin.Person {
	names := header.Values(p.GetHeader())
	if len(names) != 1 || strings.TrimSpace(names[0]) == "" || !slices.ContainsFunc(p.GetNetworks(), func(text string) bool {
		network, err := netip.ParsePrefix(text)
		return err == nil && network.Contains(from)
	}) {
		return nil
	}
	name, yes := strings.TrimSpace(names[0]), true
	who := &signin.Person{Subject: people.Fold(name), Name: name, Verified: &yes}
	if strings.Contains(name, "@") {
		who.Address = name
	}
	if p.GetGroups() != "" {
		for _, group := range strings.Split(strings.Join(header.Values(p.GetGroups()), ","), ",") {
			if group = strings.TrimSpace(group); group != "" {
				who.Groups = append(who.Groups, group)
			}
		}
	}
	return who
}

// providerError says what somebody can do about an error of a provider. The log has the error itself.
func (s *Service) providerError(ctx context.Context, title string, err error) error {
	if err == nil || errors.Is(err, signin.ErrAttempt) {
		return err
	}
	s.Log(ctx).Warn("single sign-on failed", "provider", title, "error", err)
	var mismatch *oidc.IssuerMismatchError
	var refused *oauth2.RetrieveError
	switch {
	case errors.Is(err, signin.ErrDeclined):
		return endpoint.Problem(http.StatusForbidden, title+" did not let you in")
	case errors.As(err, &mismatch):
		return endpoint.Problem(http.StatusBadGateway, title+" has a different address from the one in the settings; an owner has to enter the issuer exactly as the provider gives it")
	case errors.As(err, &refused) && (refused.ErrorCode == "invalid_client" || refused.ErrorCode == "unauthorized_client"):
		return endpoint.Problem(http.StatusBadGateway, title+" does not accept this server; an owner has to check client_id and client_secret")
	}
	return endpoint.Problem(http.StatusBadGateway, title+" does not respond correctly; try again, or ask an owner to check the server's log")
}

// signInWay is a provider as the sign-in page shows it.
type signInWay struct {
	Name   string `json:"name"`
	Title  string `json:"title"`
	Path   string `json:"path" doc:"Path on this server that the browser opens to sign in."`
	Signed bool   `json:"signed_in" doc:"A proxy has already signed the person in."`
}

type signInWaysOutput struct {
	SetCookie []http.Cookie `header:"Set-Cookie"`
	Body      struct {
		Providers []signInWay `json:"providers" doc:"Providers that people can sign in with instead, sorted by name."`
		Only      bool        `json:"only" doc:"Passwords and passkeys do not work."`
		Mail      bool        `json:"mail" doc:"People can get a password-reset link by mail."`
		Problem   string      `json:"problem,omitempty" doc:"Why signing in with a provider has just failed."`
		Left      bool        `json:"left,omitempty" doc:"The user named in the request has left, and no longer has access."`
		Ask       string      `json:"ask,omitempty" doc:"With \"left\": name of the colleague who removed them; absent: ask any owner."`
	}
}

func (s *Service) signInWays(ctx context.Context, in *signInWaysInput) (*signInWaysOutput, error) {
	c := endpoint.CallerOf(ctx)
	out := &signInWaysOutput{}
	out.Body.Providers = []signInWay{}
	if text, err := base64.RawURLEncoding.DecodeString(in.notice); err == nil && len(text) > 0 {
		out.Body.Problem = endpoint.ToReader(ctx, strings.ToValidUTF8(string(text), ""))
		out.SetCookie = []http.Cookie{c.NoticeCookie().With("", -time.Second)}
	}
	err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		m, _, err := state.Mail(r)
		if err != nil {
			return err
		}
		out.Body.Mail = m.GetHost() != ""
		if u, err := state.GetUser(r, in.User); err != nil {
			return err
		} else if u != nil && u.GetLeftAt() != 0 {
			by, err := state.GetUser(r, u.GetUpdatedBy())
			if err != nil {
				return err
			}
			out.Body.Left = true
			if by != nil && by.GetLeftAt() == 0 {
				out.Body.Ask = by.GetName()
			}
		}
		all, err := state.Providers(r)
		for _, p := range all {
			out.Body.Only = out.Body.Only || p.GetOnly()
			out.Body.Providers = append(out.Body.Providers, signInWay{
				p.GetName(), cmp.Or(p.GetTitle(), p.GetName()), "/signin/" + p.GetName(), p.GetIssuer() == "" && fromProxy(&p, in.header, c.Peer()) != nil,
			})
		}
		return err
	})
	return out, err
}

// signInWaysInput has what the sign-in page's browser or a proxy sends with the request.
type signInWaysInput struct {
	User   string `query:"user" maxLength:"64" doc:"Id of the user who was signed in until now, to learn whether they have left."`
	notice string
	header http.Header
}

// Resolve implements huma.Resolver.
func (in *signInWaysInput) Resolve(ctx huma.Context) []error {
	in.header = http.Header{}
	ctx.EachHeader(func(name, value string) { in.header.Add(name, value) })
	if notice, err := huma.ReadCookie(ctx, endpoint.CallerOf(ctx.Context()).NoticeCookie().Name); err == nil {
		in.notice = notice.Value
	}
	return nil
}

// checkOwnAddress refuses an address that somebody enters for themselves where others sign in by theirs: it could
// be a colleague's, who would then share that account, and give it their roles.
func (s *Service) checkOwnAddress(ctx context.Context, text string, known ...string) error {
	address, err := people.Address(text)
	if err != nil || address == "" || slices.Contains(known, address) || endpoint.CallerOf(ctx).Grant().Has(auth.Admin) {
		return err
	}
	return s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		all, err := state.Providers(r)
		if err == nil && len(all) > 0 {
			err = endpoint.FieldProblem(http.StatusForbidden, "address", address, "can only be set by an owner, because single sign-on recognizes people by it")
		}
		return err
	})
}

// onlyProvided refuses to sign somebody in with a password or a passkey where only providers do that.
func (s *Service) onlyProvided(ctx context.Context) error {
	return s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		p, err := state.OnlyProvider(r)
		if p != nil {
			return endpoint.Problem(http.StatusForbidden, "everybody signs in through "+cmp.Or(p.GetTitle(), p.GetName())+" here; if that fails, sign in with the admin token")
		}
		return err
	})
}
