package links

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"regexp"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

// ExplainFields describe the visit to explain.
type ExplainFields struct {
	UserAgent     string     `json:"user_agent,omitempty" maxLength:"4096"`
	RequestedWith string     `json:"requested_with,omitempty" maxLength:"256" doc:"X-Requested-With, which in-app browsers on Android send."`
	Country       string     `json:"country,omitempty" doc:"Two-letter code; default: the country of the IP address."`
	IP            string     `json:"ip,omitempty" doc:"The visitor's IP address."`
	Language      string     `json:"language,omitempty" maxLength:"256" doc:"Accept-Language."`
	Referrer      string     `json:"referrer,omitempty" maxLength:"4096"`
	Query         string     `json:"query,omitempty" maxLength:"4096" doc:"Query string of the short link, without the question mark."`
	Time          *time.Time `json:"time,omitempty" doc:"Time of the visit; default: now."`
	Visit         uint64     `json:"visit,omitempty" maximum:"1000000000000" doc:"Number of this visit to the link, counting from 1, for routes that depend on it; default: the next number."`
}

// ExplainInput asks how an edge would handle a visit to a link.
type ExplainInput struct {
	LinkPath
	Edge string `query:"edge" maxLength:"128" doc:"Id of the edge that explains the visit; default: any."`
	Body ExplainFields
}

// ExplainOutput is what an edge says about a visit.
type ExplainOutput struct {
	Body feed.Explanation
}

type explainHeaderInput struct {
	Seconds int `query:"seconds" default:"600" minimum:"1" maximum:"3300" doc:"How long the header is valid, in seconds."`
}

type explainHeaderOutput struct {
	Body struct {
		Header    string    `json:"header" doc:"Name of the request header."`
		Value     string    `json:"value" doc:"Value of the request header. If a visit has this header, an edge responds with an explanation, and neither redirects nor counts the visit."`
		ExpiresAt time.Time `json:"expires_at"`
	}
}

// explainTimeout is how long an edge may take to explain.
const explainTimeout = 5 * time.Second

func (s *Service) registerExplanations(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"explain-link", "POST /v1/links/{domain}/{slug}/explain", "links",
		"Explain how an edge would handle a visit",
	), s.Explain)
	endpoint.Register(to, endpoint.Operation(
		"sign-explain-header", "POST /v1/explain-header", "links",
		"Create a request header that makes any edge explain a visit",
	), s.signExplain)
}

// CountryCode matches the codes of countries, as visits have them.
var CountryCode = regexp.MustCompile(`^[A-Z]{2}$`)

// visitTo checks the fields, and returns the visit to a link that they describe.
func (f *ExplainFields) visitTo(key link.Key) (*feedpb.ExplainVisit, error) {
	if f.Country != "" && !CountryCode.MatchString(f.Country) {
		return nil, endpoint.InvalidField("country", f.Country, "must be two capital letters, such as CN")
	}
	if _, err := netip.ParseAddr(f.IP); f.IP != "" && err != nil {
		return nil, endpoint.InvalidField("ip", f.IP, "is not an IP address")
	}
	visit := &feedpb.ExplainVisit{
		Domain:        string(key.Domain),
		Slug:          string(key.Slug),
		UserAgent:     f.UserAgent,
		RequestedWith: f.RequestedWith,
		Country:       f.Country,
		Ip:            f.IP,
		Language:      f.Language,
		Referrer:      f.Referrer,
		Query:         f.Query,
		Visit:         f.Visit,
	}
	if f.Time != nil {
		visit.Time = f.Time.Unix()
	}
	return visit, nil
}

// Explain asks an edge how it would handle a visit.
func (s *Service) Explain(ctx context.Context, in *ExplainInput) (*ExplainOutput, error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	visit, err := in.Body.visitTo(key)
	if err != nil {
		return nil, err
	}
	if !endpoint.CallerOf(ctx).SeesClicks() {
		visit.Visit = max(visit.Visit, 1) // The next number would say how many visits there were.
	}
	ctx, cancel := context.WithTimeout(ctx, explainTimeout)
	defer cancel()
	visit.NextVisit, err = endpoint.Local(ctx, s.Core, func(r raftstore.Reader) (uint64, error) {
		return state.NextVisit(r, key)
	})
	if err != nil {
		return nil, err
	}
	answer, err := s.Backend.Ask(ctx, in.Edge, &feedpb.Ask{Ask: &feedpb.Ask_Explain{Explain: visit}})
	if err != nil {
		return nil, err
	}
	out := &ExplainOutput{}
	if err := json.Unmarshal(answer.GetExplanation(), &out.Body); err != nil {
		return nil, fmt.Errorf("the edge's explanation cannot be read: %w", err)
	}
	if err := s.checkExplained(ctx, key, &out.Body); err != nil {
		return nil, err
	}
	return out, nil
}

// checkExplained refuses an explanation about a link that the caller may not see. An edge finds links by more than
// their exact slugs, so what counts is the link that it found. An older edge does not name it: its explanation is
// shown only if it found nothing, or if the slug that was asked for is that of a visible link.
func (s *Service) checkExplained(ctx context.Context, asked link.Key, explanation *feed.Explanation) error {
	grant := endpoint.CallerOf(ctx).Grant()
	foundNothing := explanation.Link == "" && explanation.Answer == "not-found"
	if !grant.Limited() || foundNothing {
		return nil
	}
	found := link.Key{
		Domain: cmp.Or(link.Domain(explanation.Domain), asked.Domain),
		Slug:   cmp.Or(link.Slug(explanation.Link), asked.Slug),
	}
	if grant.See == nil {
		return grant.Permit(string(found.Domain))
	}
	return s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		visible, _, err := state.Reaches(r, found, grant.Visible())
		if err != nil || visible {
			return err
		}
		return endpoint.Problem(http.StatusNotFound,
			"there is no link "+asked.String()+", or you do not have access to it")
	})
}

func (s *Service) signExplain(ctx context.Context, in *explainHeaderInput) (*explainHeaderOutput, error) {
	secret, err := endpoint.Local(ctx, s.Core, state.Secret)
	if err != nil {
		return nil, err
	}
	signing, err := feed.DeriveKey(secret, feed.PurposeExplain)
	if err != nil {
		return nil, err
	}
	out := &explainHeaderOutput{}
	out.Body.Header = feed.ExplainHeader
	out.Body.ExpiresAt = time.Now().Add(time.Duration(in.Seconds) * time.Second).UTC().Truncate(time.Second)
	out.Body.Value = feed.SignExplain(signing, out.Body.ExpiresAt)
	return out, nil
}
