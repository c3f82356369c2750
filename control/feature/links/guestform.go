package links

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/links/guest"
	"suodi/control/lib/qr"
	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/wasm/visit"
)

// guestDomain is a domain on which everybody may make links.
type guestDomain struct {
	Name       string `json:"name"`
	BaseURL    string `json:"base_url" doc:"Beginning of its short links."`
	PageName   string `json:"page_name,omitempty" doc:"Name shown on the domain's pages."`
	LogoColor  string `json:"logo_color,omitempty" doc:"Colour of the logo on the domain's pages."`
	FooterText string `json:"footer_text,omitempty" doc:"Text in the footer of the domain's pages."`
	FooterURL  string `json:"footer_url,omitempty" doc:"URL that the footer text links to."`
}

// guestPlatform is what guests learn of a platform: not how it is recognized.
type guestPlatform struct {
	ID   string `json:"id" doc:"Id for guard and allow."`
	Kind string `json:"kind" doc:"Kind of platform; only those of the kind app can be guarded."`
	En   string `json:"en" doc:"English name."`
	Zh   string `json:"zh" doc:"Chinese name."`
}

type listGuestDomainsOutput struct {
	Body struct {
		Domains   []guestDomain   `json:"domains" doc:"Sorted by name; empty: no domain is open to everybody."`
		Platforms []guestPlatform `json:"platforms,omitempty" doc:"What guests can guard and allow."`
	}
}

func (s *Service) listGuestDomains(ctx context.Context, _ *struct{}) (*listGuestDomainsOutput, error) {
	checker, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	out := &listGuestDomainsOutput{}
	out.Body.Domains = []guestDomain{}
	for _, name := range guest.Domains(checker.View) {
		domain := checker.Domains[name]
		out.Body.Domains = append(out.Body.Domains, guestDomain{
			Name: string(name), BaseURL: checker.BaseURL(name),
			PageName: domain.GetPageName(), LogoColor: domain.GetLogoColor(),
			FooterText: domain.GetFooterText(), FooterURL: domain.GetFooterUrl(),
		})
	}
	if len(out.Body.Domains) > 0 {
		out.Body.Platforms, err = s.guestPlatforms(ctx)
	}
	return out, err
}

func (s *Service) guestPlatforms(ctx context.Context) ([]guestPlatform, error) {
	platforms, err := endpoint.Local(ctx, s.Core, state.Platforms)
	var offered []guestPlatform
	for _, platform := range platforms {
		if entry := feed.ToEntry(platform.Platform); !entry.Retired && entry.Kind != visit.Crawler {
			offered = append(offered, guestPlatform{ID: entry.ID, Kind: string(entry.Kind), En: entry.En, Zh: entry.Zh})
		}
	}
	return offered, err
}

// guestPictureRate allows three photographs for each link that a guest may make: some are blurred.
var guestPictureRate = auth.Rate{PerSecond: 30 / time.Hour.Seconds(), Burst: 30}

// maxGuestPixels is the largest picture that is read for a guest.
const maxGuestPixels = 4_000_000

func (s *Service) decodeGuestQR(ctx context.Context, in *decodeQRInput) (*decodeQROutput, error) {
	if !strings.HasPrefix(http.DetectContentType(in.RawBody), "image/") { // This costs no part of the allowance.
		return nil, qrProblem("body", fmt.Errorf("%w: it is not in PNG, JPEG, GIF or WebP format", qr.ErrNotPicture))
	}
	checker, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	if len(guest.Domains(checker.View)) == 0 {
		return nil, closedToGuests()
	}
	if err := s.LimitGuestTo(endpoint.CallerOf(ctx), guestPictureRate); err != nil {
		return nil, err
	}
	return s.readCodes(ctx, in.RawBody, qr.Limits{Pixels: maxGuestPixels})
}

// codeAsDataURL draws the code of a guest's link. It comes with the link, because guests cannot ask for it later.
func codeAsDataURL(address string) (string, error) {
	code, err := qr.Encode(address, qr.Options{Size: 1024})
	if err != nil {
		return "", err
	}
	var picture bytes.Buffer
	if err := code.Draw(&picture, qr.PNG); err != nil {
		return "", err
	}
	return "data:image/png;base64," + base64.StdEncoding.EncodeToString(picture.Bytes()), nil
}
