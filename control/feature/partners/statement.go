package partners

import (
	"bytes"
	"cmp"
	"context"
	"crypto/subtle"
	"encoding/base64"
	"encoding/hex"
	"maps"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/customers"
	"suodi/control/feature/partners/partner"
	"suodi/control/feature/stats"
	"suodi/control/lib/qr"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/protocol/sales"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// drawnLinks is how many of a partner's links have a QR code on their page.
const drawnLinks = 10

// monthForm is a month such as 2026-03.
const monthForm = "2006-01"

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
	AsOf   time.Time      `json:"as_of" doc:"When this was calculated."`
	From   string         `json:"from" doc:"Who pays: the name on the domain's pages."`
	Share  float64        `json:"share" doc:"Percentage of an order's value."`
	Window uint32         `json:"window" doc:"Number of days after the click during which an order counts."`
	Hold   uint32         `json:"hold" doc:"Number of days after the order before its commission can be paid."`
	Links  []partnerLink  `json:"links"`
	Lines  []partner.Line `json:"lines" doc:"Newest first."`
	Before []OwedBody     `json:"before" doc:"Earlier months, latest first."`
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

type payInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	Body struct {
		Month
		AsOf time.Time        `json:"as_of,omitempty" doc:"When you looked at the amount due: commissions that became payable later are left out. Default: now."`
		Due  []campaign.Value `json:"due,omitempty" doc:"Amount that you have paid. If a different amount is due, nothing is marked as paid."`
	} `doc:"Everything that can be paid up to the end of this month is marked as paid."`
	RawBody []byte
}

type judgeInput struct {
	endpoint.NamePath
	endpoint.WriteInput
	Order string `path:"order" pattern:"^[0-9a-f]{24}$" doc:"Id of the order, as on the statement."`
	Body  struct {
		Counts *bool  `json:"counts,omitempty" doc:"Whether the partner gets a commission; absent: an earlier decision is withdrawn."`
		Reason string `json:"reason,omitempty" maxLength:"200" doc:"Why it does not count; the partner sees this."`
	}
	RawBody []byte
}

type commissionsOutput struct {
	Body struct {
		Partners []OwedBody `json:"partners"`
	}
}

func (s *Service) registerStatements(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-commissions", "GET /v1/commissions", "partners",
		"Show what all partners are owed for a month",
	), s.listCommissions)
	endpoint.Register(to, endpoint.Operation(
		"get-partner-statement", "GET /v1/partners/{name}/statement", "partners",
		"Show a partner's clicks and orders, and what is owed for them",
	),
		func(ctx context.Context, in *statementInput) (*statementOutput, error) {
			return s.statement(ctx, in.Name, "", in.Month.Month)
		})
	endpoint.Register(to, endpoint.Operation(
		"read-partner", "POST /v1/partners/read", "partners",
		"Read a partner's statement, with the key from their page's address",
	),
		func(ctx context.Context, in *readPartnerInput) (*statementOutput, error) {
			name, secret, _ := strings.Cut(in.Body.Key, ".")
			return s.statement(ctx, name, cmp.Or(secret, "none"), in.Body.Month.Month)
		})
	endpoint.Register(to, endpoint.Operation(
		"pay-partner", "POST /v1/partners/{name}/payments", "partners",
		"Record that a partner was paid",
	), s.payPartner)
	endpoint.Register(to, endpoint.Operation(
		"judge-commission", "POST /v1/partners/{name}/orders/{order}", "partners",
		"Decide whether a partner's order counts",
	), s.judgeCommission)
}

// ledger is a partner with their orders and refunds.
type ledger struct {
	*state.Partner
	lines []partner.Line
	names monthNames
}

// errNoPartner is the same for partners who do not exist and for those of others.
var errNoPartner = endpoint.Problem(http.StatusNotFound, "there is no such partner")

// partnerFor returns a partner whom the caller may see.
func partnerFor(ctx context.Context, r raftstore.Reader, name string) (*state.Partner, error) {
	p, err := seePartner(ctx, r, name)
	if err == nil && p == nil {
		err = errNoPartner
	}
	return p, err
}

// partnerOfPage returns the partner whose page has a secret, which everybody may see who knows that.
func (s *Service) partnerOfPage(r raftstore.Reader, name, secret string) (*state.Partner, error) {
	p, err := state.GetPartner(r, name)
	if err != nil {
		return nil, err
	}
	if p == nil || subtle.ConstantTimeCompare([]byte(secret), []byte(p.GetSecret())) != 1 {
		return nil, errNoPartner
	}
	holds, err := state.NewMandates(r, s.Now()).Holds(p.Mandate())
	if err == nil && !holds {
		err = endpoint.ErrPausedPage
	}
	return p, err
}

// ledger returns that of a partner whom the caller may see, as it is at a time.
func (s *Service) ledger(ctx context.Context, name string, now time.Time) (a *ledger, err error) {
	return a, s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		p, err := partnerFor(ctx, r, name)
		if err != nil {
			return err
		}
		return s.owedFor(r, p, func(k *partnerOwed) error {
			lines, err := k.lines(r, "", now)
			a = &ledger{Partner: p, lines: lines, names: monthNames{zone: k.zone}}
			return err
		})
	})
}

func (s *Service) listCommissions(ctx context.Context, in *Month) (*commissionsOutput, error) {
	out := &commissionsOutput{}
	return out, s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		out.Body.Partners, err = s.owedForAll(ctx, r, endpoint.CallerOf(ctx).Grant().OfEditedDomains().Reaches, in.Month)
		return err
	})
}

func (s *Service) statement(ctx context.Context, name, secret, month string) (*statementOutput, error) {
	var p *state.Partner
	var view *catalog.View
	var first, now time.Time
	var body statementBody
	if err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		if secret == "" {
			p, err = partnerFor(ctx, r, name)
		} else {
			p, err = s.partnerOfPage(r, name, secret)
		}
		if err != nil {
			return err
		}
		if view, err = s.Catalog.Read(r); err != nil {
			return err
		}
		return s.owedFor(r, p, func(k *partnerOwed) (err error) {
			now = s.Now().In(k.zone)
			if first, err = time.ParseInLocation(monthForm, cmp.Or(month, now.Format(monthForm)), k.zone); err != nil || first.After(now) {
				return endpoint.QueryProblem("month", month, "must be the current month or an earlier one")
			}
			months, t := k.upTo(first.Format(monthForm)), p.GetTerms()[len(p.GetTerms())-1]
			for i := range months {
				if secret != "" {
					months[i].Payout = "" // it is between those who pay
				}
			}
			body = statementBody{
				OwedBody: months[0], AsOf: now.UTC(), From: cmp.Or(view.Domains[link.Domain(p.GetDomain())].GetPageName(), p.GetDomain()), Share: float64(t.GetShare()) / 100, Window: t.GetWindow(), Hold: t.GetHold(),
				Links: []partnerLink{}, Before: months[1:],
			}
			body.Lines, err = k.lines(r, body.Month, now)
			return err
		})
	}); err != nil {
		return nil, err
	}
	for i := range body.Lines {
		l := &body.Lines[i]
		if l.ID = hex.EncodeToString(l.Order.Key); secret != "" && l.State == "held" {
			l.Reason = "" // what the shop suspects is not for the partner
		}
	}
	slices.SortStableFunc(body.Lines, func(a, b partner.Line) int { return b.At.Compare(a.At) })
	last := first.AddDate(0, 1, -1)
	if last.After(now) {
		last = now
	}
	reader := endpoint.Viewer{Grant: auth.Viewing(auth.NewReach(p.Place()))} // whoever may see the partner may see their clicks
	links, err := s.campaigns.LinksOf(ctx, reader, stats.ClickFilter{Tag: state.PartnerTag + name, From: first.Format(time.DateOnly), To: last.Format(time.DateOnly), Days: 30})
	if err != nil {
		return nil, err
	}
	for _, l := range links {
		one := partnerLink{URL: view.BaseURL(link.Domain(l.Domain)) + "/" + link.Slug(l.Slug).Escaped(), Title: l.Title, Clicks: l.People}
		var picture bytes.Buffer
		if code, err := qr.Encode(one.URL, qr.Options{}); err == nil && len(body.Links) < drawnLinks && code.PNG(&picture) == nil {
			one.Code = "data:image/png;base64," + base64.StdEncoding.EncodeToString(picture.Bytes())
		}
		body.Links = append(body.Links, one)
	}
	return &statementOutput{body}, nil
}

// payPartner settles in parts, because an entry holds only some thousand commissions.
func (s *Service) payPartner(ctx context.Context, in *payInput) (*statementOutput, error) {
	if in.IdempotencyKey != "" && in.Body.AsOf.IsZero() {
		return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "as_of", "", "is required with an Idempotency-Key, so that repeating the request does not settle later commissions")
	}
	seen := s.Now()
	if at := in.Body.AsOf; !at.IsZero() && at.Before(seen) {
		seen = at
	}
	out, err := s.statement(ctx, in.Name, "", in.Body.Month.Month) // refuses months that have not begun
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/partners/payments", in.Name, string(in.RawBody))
	for part, more := 0, true; err == nil && more; part++ {
		var result *statepb.Result
		result, err = s.ProposeFor(ctx, r, part, func() ([]*statepb.Operation, error) {
			a, err := s.ledger(ctx, in.Name, seen)
			if err != nil {
				return nil, err
			}
			lines, due := a.payable(out.Body.Month, seen)
			for _, v := range in.Body.Due {
				due[v.Currency] -= int64(math.Round(max(v.Amount, 0) * sales.Scale))
			}
			if part == 0 && in.Body.Due != nil && len(campaigns.Values(due)) > 0 {
				return nil, endpoint.Problem(http.StatusConflict, "the amount due to "+in.Name+" does not match what you paid; check the statement again")
			}
			keys, commissions := partner.Settle(lines, s.Now())
			return settle(a, keys, commissions), nil
		})
		if more = len(result.GetOutcomes()) > 0; more {
			err = state.Refused(result.GetOutcomes()[0])
		}
	}
	if err != nil {
		return nil, err
	}
	return s.statement(ctx, in.Name, "", out.Body.Month)
}

// payable returns what a payment for a month settles of what had been seen, and the sums by currency. Refunds wait until
// there is something to take them from, and come first, so that what is left to pay is never negative.
func (a *ledger) payable(month string, seen time.Time) (lines []partner.Line, due map[string]int64) {
	due = map[string]int64{}
	for _, l := range a.lines {
		if l.State == "payable" && !l.At.After(seen) && l.Order.GetSince() <= seen.UnixNano() && a.names.of(l.At) <= month {
			lines, due[l.Currency] = append(lines, l), due[l.Currency]+l.Thousandths
		}
	}
	maps.DeleteFunc(due, func(_ string, sum int64) bool { return sum < 0 })
	slices.SortStableFunc(lines, func(x, y partner.Line) int { return cmp.Compare(y.Order.GetPaidAt(), x.Order.GetPaidAt()) })
	return slices.DeleteFunc(lines, func(l partner.Line) bool { _, is := due[l.Currency]; return !is }), due
}

func (s *Service) judgeCommission(ctx context.Context, in *judgeInput) (*statementOutput, error) {
	a, err := s.ledger(ctx, in.Name, s.Now())
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(a.lines, func(l partner.Line) bool { return hex.EncodeToString(l.Order.Key) == in.Order })
	if at < 0 || a.lines[at].State == "paid" {
		return nil, endpoint.Problem(http.StatusConflict, "this order has already been paid, or does not belong to "+in.Name)
	}
	o := a.lines[at].Order
	switch o.Reason = in.Body.Reason; {
	case in.Body.Counts == nil:
		o.Verdict = 0
	case *in.Body.Counts:
		o.Verdict = 1
	default:
		o.Verdict = 2
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "POST /v1/partners/orders", in.Name, in.Order, string(in.RawBody))
	if _, _, err := s.Change(ctx, r, settle(a, [][]byte{o.Key}, []*statepb.Commission{o.Commission})[0]); err != nil {
		return nil, err
	}
	return s.statement(ctx, in.Name, "", a.names.of(a.lines[at].At))
}

// settle returns the operation that stores decisions about as many commissions as fit into an entry, unless anything about
// the partner has changed since. Without commissions, there is none.
func settle(a *ledger, keys [][]byte, commissions []*statepb.Commission) (all []*statepb.Operation) {
	n := 0
	for size := 0; n < len(keys) && size < customers.MaxSalesAtOnce; n++ {
		size += len(keys[n]) + proto.Size(commissions[n])
	}
	if n > 0 {
		all = append(all, &statepb.Operation{Operation: &statepb.Operation_SettleCommissions{SettleCommissions: &statepb.SettleCommissions{
			Partner: a.GetName(), Expected: feed.FromRevision(a.Revision), Keys: keys[:n], Commissions: commissions[:n],
		}}})
	}
	return all
}
