package partners

import (
	"bytes"
	"cmp"
	"context"
	"crypto/subtle"
	"encoding/base64"
	"slices"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/partners/commission"
	"suodi/control/feature/stats/question"
	"suodi/control/lib/qr"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// maxQRCodes is how many of a partner's links have a QR code on their page.
const maxQRCodes = 10

// Month selects a month.
type Month struct {
	Month string `query:"month" json:"month,omitempty" pattern:"^\\d{4}-(0[1-9]|1[0-2])$" doc:"For example, 2026-03; default: the current month."`
}

// OwedBody is what a partner is owed for a month.
type OwedBody struct {
	Partner string           `json:"partner"`
	Title   string           `json:"title"`
	Payout  string           `json:"payout,omitempty"`
	Month   string           `json:"month"`
	Orders  int              `json:"orders"`
	Payable []campaign.Value `json:"payable"`
	Due     []campaign.Value `json:"due" doc:"Amount that a payment for the month settles: all commissions that can be paid up to the end of the month, including those from earlier months. Negative: orders were refunded after their commission had been paid; the difference is deducted from later commissions."`
	Held    []campaign.Value `json:"held"`
	Paid    []campaign.Value `json:"paid"`
	PaidAt  *time.Time       `json:"paid_at,omitempty"`

	Undecided     int    `json:"undecided,omitempty" doc:"Orders that are held until somebody decides whether they count, including those from earlier months."`
	UndecidedFrom string `json:"undecided_from,omitempty" doc:"Earliest month with such orders."`
}

type partnerLink struct {
	URL    string `json:"url"`
	Title  string `json:"title"`
	Clicks uint64 `json:"clicks"`
	Code   string `json:"code,omitempty" doc:"QR code of the link, as a data URL; only for the first ten links."`
}

type statementBody struct {
	OwedBody
	AsOf   time.Time         `json:"as_of" doc:"When this was calculated."`
	From   string            `json:"from" doc:"Who pays: the name on the domain's pages."`
	Share  float64           `json:"share" doc:"Percentage of an order's value."`
	Window uint32            `json:"window" doc:"Number of days after the click during which an order counts."`
	Hold   uint32            `json:"hold" doc:"Number of days after the order before its commission can be paid."`
	Links  []partnerLink     `json:"links"`
	Lines  []commission.Line `json:"lines" doc:"Newest first."`
	Before []OwedBody        `json:"before" doc:"Earlier months, latest first."`
}

type statementOutput struct{ Body statementBody }

type statementInput struct {
	endpoint.NamePath
	Month
}

type readPartnerInput struct {
	Body struct {
		Key string `json:"key" maxLength:"200" doc:"The part of the page's address after the #."`
		Month
	}
}

type commissionsOutput struct {
	Body struct {
		Partners []OwedBody `json:"partners"`
	}
}

// statementDraft is what the state says for a statement, before the partner's clicks are added.
type statementDraft struct {
	partner *state.Partner
	view    *catalog.View
	now     time.Time            // in the time zone of the partner's domain
	begin   time.Time            // of the month
	months  []commission.Balance // the month itself, and then those before it
	lines   []commission.Line
}

// partnerFinder returns the partner whom a statement is about, if its reader may see them.
type partnerFinder func(raftstore.Reader) (*state.Partner, error)

func (s *Service) registerStatements(to *endpoint.Operations) {
	list := endpoint.Operation(
		"list-commissions", "GET /v1/commissions", "partners",
		"Show what all partners are owed for a month",
	)
	endpoint.Register(to, list, s.listCommissions)

	get := endpoint.Operation(
		"get-partner-statement", "GET /v1/partners/{name}/statement", "partners",
		"Show a partner's clicks and orders, and what is owed for them",
	)
	endpoint.Register(to, get, s.getStatement)

	read := endpoint.Operation(
		"read-partner", "POST /v1/partners/read", "partners",
		"Read a partner's statement, with the key from their page's address",
	)
	endpoint.Register(to, read, s.readPartnerPage)
}

func (s *Service) listCommissions(ctx context.Context, in *Month) (*commissionsOutput, error) {
	balances, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) ([]commission.Balance, error) {
		return s.ledgers.Balances(ctx, r, managedDomains(ctx), in.Month)
	})
	if err != nil {
		return nil, err
	}
	out := &commissionsOutput{}
	out.Body.Partners = showBalances(balances)
	return out, nil
}

func (s *Service) getStatement(ctx context.Context, in *statementInput) (*statementOutput, error) {
	return s.shopStatement(ctx, in.Name, in.Month.Month)
}

// shopStatement returns a statement for those who pay the partner.
func (s *Service) shopStatement(ctx context.Context, name, month string) (*statementOutput, error) {
	return s.statement(ctx, month, func(r raftstore.Reader) (*state.Partner, error) {
		return requirePartner(ctx, r, name)
	})
}

// readPartnerPage returns a statement for the partner. Anybody may have got its address, so it leaves out how the
// partner is paid, and what the shop suspects of an order.
func (s *Service) readPartnerPage(ctx context.Context, in *readPartnerInput) (*statementOutput, error) {
	out, err := s.statement(ctx, in.Body.Month.Month, func(r raftstore.Reader) (*state.Partner, error) {
		return s.partnerOfPage(r, in.Body.Key)
	})
	if err != nil {
		return nil, err
	}
	body := &out.Body
	body.Payout = ""
	for i := range body.Before {
		body.Before[i].Payout = ""
	}
	for i := range body.Lines {
		if body.Lines[i].State == commission.Held {
			body.Lines[i].Reason = ""
		}
	}
	return out, nil
}

// partnerOfPage returns the partner whose page has a key, which consists of their name and a secret.
func (s *Service) partnerOfPage(r raftstore.Reader, key string) (*state.Partner, error) {
	name, secret, _ := strings.Cut(key, ".")
	partner, err := state.GetPartner(r, name)
	if err != nil {
		return nil, err
	}
	if partner == nil || secret == "" || subtle.ConstantTimeCompare([]byte(secret), []byte(partner.GetSecret())) != 1 {
		return nil, errNoPartner
	}
	holds, err := state.NewMandates(r, s.Now()).Holds(partner.Mandate())
	if err != nil {
		return nil, err
	}
	if !holds {
		return nil, endpoint.ErrPausedPage
	}
	return partner, nil
}

// statement returns a partner's whole statement for a month. An empty month means the current one.
func (s *Service) statement(ctx context.Context, month string, find partnerFinder) (*statementOutput, error) {
	draft, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*statementDraft, error) {
		partner, err := find(r)
		if err != nil {
			return nil, err
		}
		return s.draftStatement(r, partner, month)
	})
	if err != nil {
		return nil, err
	}
	links, err := s.partnerLinks(ctx, draft)
	if err != nil {
		return nil, err
	}
	for i := range draft.lines {
		draft.lines[i].ID = draft.lines[i].Order.ID()
	}
	slices.SortStableFunc(draft.lines, func(a, b commission.Line) int { return b.At.Compare(a.At) })
	domain := draft.partner.GetDomain()
	terms := currentTerms(draft.partner)
	return &statementOutput{Body: statementBody{
		OwedBody: showBalance(draft.months[0]),
		AsOf:     draft.now.UTC(),
		From:     cmp.Or(draft.view.Domains[link.Domain(domain)].GetPageName(), domain),
		Share:    percentOf(terms),
		Window:   terms.GetWindow(),
		Hold:     terms.GetHold(),
		Links:    links,
		Lines:    draft.lines,
		Before:   showBalances(draft.months[1:]),
	}}, nil
}

// draftStatement reads a partner's ledger for a month. It refuses a month that has not begun.
func (s *Service) draftStatement(r raftstore.Reader, partner *state.Partner, month string) (*statementDraft, error) {
	view, err := s.Catalog.Read(r)
	if err != nil {
		return nil, err
	}
	draft := &statementDraft{partner: partner, view: view}
	err = s.ledgers.Use(r, partner, func(ledger *commission.Ledger) (err error) {
		draft.now = s.Now().In(ledger.Zone())
		name := cmp.Or(month, draft.now.Format(commission.MonthLayout))
		draft.begin, err = time.ParseInLocation(commission.MonthLayout, name, ledger.Zone())
		if err != nil || draft.begin.After(draft.now) {
			return endpoint.QueryProblem("month", month, "must be the current month or an earlier one")
		}
		name = draft.begin.Format(commission.MonthLayout)
		draft.months = ledger.BalancesUpTo(name)
		draft.lines, err = ledger.LinesOf(r, name, draft.now)
		return err
	})
	return draft, err
}

// partnerLinks returns a partner's links with their clicks in the statement's month.
func (s *Service) partnerLinks(ctx context.Context, draft *statementDraft) ([]partnerLink, error) {
	lastDay := draft.begin.AddDate(0, 1, -1)
	if lastDay.After(draft.now) {
		lastDay = draft.now
	}
	// Whoever may see the partner may see their clicks.
	viewer := question.Viewer{Grant: auth.Viewing(auth.NewReach(draft.partner.Place()))}
	places, err := s.campaigns.LinksOf(ctx, viewer, question.Filter{
		Tag:  state.PartnerTag + draft.partner.GetName(),
		From: draft.begin.Format(time.DateOnly),
		To:   lastDay.Format(time.DateOnly),
	})
	if err != nil {
		return nil, err
	}
	links := make([]partnerLink, len(places))
	for i, place := range places {
		url := draft.view.BaseURL(link.Domain(place.Domain)) + "/" + link.Slug(place.Slug).Escaped()
		links[i] = partnerLink{URL: url, Title: place.Title, Clicks: place.People}
		if i < maxQRCodes {
			links[i].Code = qrDataURL(url)
		}
	}
	return links, nil
}

// qrDataURL returns the QR code of an address as a data URL, or nothing if the address does not fit into a code.
func qrDataURL(url string) string {
	code, err := qr.Encode(url, qr.Options{})
	if err != nil {
		return ""
	}
	var picture bytes.Buffer
	if err := code.PNG(&picture); err != nil {
		return ""
	}
	return "data:image/png;base64," + base64.StdEncoding.EncodeToString(picture.Bytes())
}

func showBalances(balances []commission.Balance) []OwedBody {
	bodies := make([]OwedBody, len(balances))
	for i, balance := range balances {
		bodies[i] = showBalance(balance)
	}
	return bodies
}

func showBalance(balance commission.Balance) OwedBody {
	partner := balance.Partner
	body := OwedBody{
		Partner:       partner.GetName(),
		Title:         cmp.Or(partner.GetTitle(), partner.GetName()),
		Payout:        partner.GetPayout(),
		Month:         balance.Month,
		Orders:        balance.Orders,
		Payable:       campaign.ValuesOf(balance.Totals[commission.Payable]),
		Due:           campaign.ValuesOf(balance.Due),
		Held:          campaign.ValuesOf(balance.Totals[commission.Held]),
		Paid:          campaign.ValuesOf(balance.Totals[commission.Paid]),
		Undecided:     balance.Undecided,
		UndecidedFrom: balance.UndecidedFrom,
	}
	if balance.PaidAt != 0 {
		body.PaidAt = new(time.Unix(balance.PaidAt, 0).UTC())
	}
	return body
}
