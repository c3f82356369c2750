package people

import (
	"context"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/access/people"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/state"
	"suodi/raftstore"
)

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
	caller := endpoint.CallerOf(ctx)
	out := &signInWaysOutput{}
	out.Body.Providers = []signInWay{}
	if notice, err := base64.RawURLEncoding.DecodeString(in.notice); err == nil && len(notice) > 0 {
		out.Body.Problem = endpoint.ToReader(ctx, strings.ToValidUTF8(string(notice), ""))
		out.SetCookie = []http.Cookie{caller.NoticeCookie().With("", -time.Second)}
	}
	err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		settings, _, err := state.Mail(r)
		if err != nil {
			return err
		}
		out.Body.Mail = settings.GetHost() != ""
		out.Body.Left, out.Body.Ask, err = departure(r, in.User)
		if err != nil {
			return err
		}
		providers, err := state.Providers(r)
		for _, provider := range providers {
			out.Body.Only = out.Body.Only || provider.GetOnly()
			out.Body.Providers = append(out.Body.Providers, signInWay{
				Name:   provider.GetName(),
				Title:  account.Title(&provider),
				Path:   "/signin/" + provider.GetName(),
				Signed: provider.GetIssuer() == "" && fromProxy(&provider, in.header, caller.Peer()) != nil,
			})
		}
		return err
	})
	return out, err
}

// departure reports whether the user with an id has left, and names who removed them if that colleague is still here.
func departure(r raftstore.Reader, id string) (hasLeft bool, remover string, err error) {
	user, err := state.GetUser(r, id)
	if err != nil || user == nil || user.GetLeftAt() == 0 {
		return false, "", err
	}
	colleague, err := state.GetUser(r, user.GetUpdatedBy())
	if err != nil || colleague == nil || colleague.GetLeftAt() != 0 {
		return true, "", err
	}
	return true, colleague.GetName(), nil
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
	if err != nil || address == "" || slices.Contains(known, address) {
		return err
	}
	if endpoint.CallerOf(ctx).Grant().Has(auth.Admin) {
		return nil
	}
	providers, err := endpoint.Latest(ctx, s.Core, state.Providers)
	if err != nil || len(providers) == 0 {
		return err
	}
	return endpoint.FieldProblem(http.StatusForbidden, "address", address,
		"can only be set by an owner, because single sign-on recognizes people by it")
}

// checkOwnSignIn refuses to sign somebody in with a password or a passkey where only providers do that.
func (s *Service) checkOwnSignIn(ctx context.Context) error {
	provider, err := endpoint.Local(ctx, s.Core, state.OnlyProvider)
	if provider == nil {
		return err
	}
	title := account.Title(&state.Provider{Provider: provider})
	return endpoint.Problem(http.StatusForbidden,
		"everybody signs in through "+title+" here; if that fails, sign in with the admin token")
}
