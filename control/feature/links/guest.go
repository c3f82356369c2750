package links

import (
	"context"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links/guest"
	"suodi/control/state/catalog"
)

type createGuestLinkInput struct {
	Body struct {
		URL    string   `json:"url" maxLength:"8192" doc:"The link's destination."`
		Domain string   `json:"domain,omitempty" maxLength:"253" doc:"Default: the first domain that is open to everybody."`
		Guard  []string `json:"guard,omitempty" maxItems:"64" doc:"Ids of apps whose visitors get a page that says how to open the link in a browser."`
		Allow  []string `json:"allow,omitempty" maxItems:"64" doc:"Ids of the only platforms that can open the link; empty = all."`
	}
}

// guestLink is a link that a guest has made.
type guestLink struct {
	ShortURL string    `json:"short_url" doc:"URL that visitors open."`
	URL      string    `json:"url" doc:"Destination URL."`
	EndsAt   time.Time `json:"ends_at" doc:"When it stops working."`
	QRCode   string    `json:"qr_code" doc:"Its QR code: a PNG picture as a data URL."`
}

func (s *Service) registerGuests(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-guest-domains", "GET /v1/guests/domains", "links",
		"List the domains on which anybody can create links",
	), s.listGuestDomains)
	create := endpoint.Operation(
		"create-guest-link", "POST /v1/guests/links", "links",
		"Create a link without signing in",
	)
	create.Description = "Only on domains with guest_url. The link ends after 180 days. Each IP address can create ten links an hour."
	create.DefaultStatus = http.StatusCreated
	endpoint.Register(to, create, s.createGuestLink)
	decode := endpoint.Operation(
		"decode-guest-qr", "POST /v1/guests/qr/decode", "qr",
		"Read the QR codes in a picture without signing in",
	)
	decode.Description = "Only if a domain has guest_url. Each IP address can send thirty pictures an hour."
	decode.RequestBody = PictureBody("A PNG, JPEG, GIF or WebP picture of at most four million pixels.")
	decode.MaxBodyBytes = endpoint.MaxBody
	endpoint.Register(to, decode, s.decodeGuestQR)
	report := endpoint.Operation(
		"create-report", "POST /v1/reports", "links",
		"Report a link, as a visitor",
	)
	report.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, report, s.createReport)
	endpoint.Register(to, endpoint.Operation(
		"list-reports", "GET /v1/reports", "links",
		"List the links that visitors have reported",
	), s.listReports)
	remove := endpoint.Operation(
		"delete-report", "DELETE /v1/reports/{domain}/{slug}", "links",
		"Delete the reports about a link once they have been dealt with",
	)
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deleteReport)
}

// asGuest returns a context in which a link can be made on a domain that is open to guests, the first one if
// name is empty.
func (s *Service) asGuest(ctx context.Context, name string) (context.Context, *catalog.Checker, error) {
	checker, err := s.LatestChecker(ctx)
	if err != nil {
		return nil, nil, err
	}
	domain, isOpen := guest.Domain(checker.View, name)
	if !isOpen {
		return nil, nil, closedToGuests()
	}
	caller := endpoint.CallerOf(ctx)
	if err := s.LimitGuest(caller); err != nil {
		return nil, nil, err
	}
	visitor := caller.AsGuest(string(domain))
	return endpoint.WithCaller(ctx, visitor), checker.NewChecker(visitor.Grant()), nil
}

func closedToGuests() error {
	return endpoint.Problem(http.StatusForbidden, "guests cannot do this here; sign in first")
}

func (s *Service) createGuestLink(ctx context.Context, in *createGuestLinkInput) (*endpoint.Output[guestLink], error) {
	destination := in.Body.URL
	if guest.IsPrivate(destination) {
		return nil, endpoint.InvalidField("url", destination, "is not on the public internet")
	}
	ctx, checker, err := s.asGuest(ctx, in.Body.Domain)
	if err != nil {
		return nil, err
	}
	blocked, err := endpoint.Latest(ctx, s.Core, s.Catalog.Blocked)
	if err != nil {
		return nil, err
	}
	isBlocked, err := guest.IsBlocked(blocked, destination)
	if err != nil {
		return nil, err
	}
	if isBlocked {
		return nil, endpoint.InvalidField("url", destination, "is on a block list; links cannot point to it")
	}
	fields := catalog.LinkFields{
		URL: destination, Domain: checker.Grant.Domains[0], NotAfter: guest.Life,
		Guard: in.Body.Guard, Allow: in.Body.Allow,
	}
	request := endpoint.NewRequest(endpoint.WriteInput{}, http.StatusCreated)
	outcome, err := s.createWith(ctx, request, checker, &NewLink{LinkFields: fields})
	if err != nil {
		return nil, err
	}
	created := showOutcome(checker.View, outcome)
	body := guestLink{ShortURL: created.ShortURL, URL: created.URL, EndsAt: *created.NotAfter}
	body.QRCode, err = codeAsDataURL(created.ShortURL)
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(endpoint.ChangeResult{Status: http.StatusCreated}, body), nil
}
