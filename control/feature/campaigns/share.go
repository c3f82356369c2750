package campaigns

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"io"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns/campaign"
	"suodi/control/feature/stats"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

const (
	// sharedFor is for how long a shared page's results are kept in memory: however many people open it, they are
	// read once in that time.
	sharedFor = time.Minute
	// maxSharedPages is how many pages' results are kept.
	maxSharedPages = 200
)

// shareBody is a shared page as the API returns it.
type shareBody struct {
	Name     string     `json:"name"`
	URL      string     `json:"url" doc:"Address of the page. Anybody who has it can open the page."`
	Campaign string     `json:"campaign,omitempty"`
	Link     string     `json:"link,omitempty"`
	Tag      string     `json:"tag,omitempty"`
	Space    string     `json:"space,omitempty"`
	Until    *time.Time `json:"until,omitempty" doc:"When it ends; absent: never."`
	Locked   bool       `json:"has_password"`
	Ended    bool       `json:"ended,omitempty" doc:"The page does not open, because it is orphaned, or because its link was replaced by another one."`
	Orphaned bool       `json:"orphaned,omitempty" doc:"The page is paused, because whoever shared it, or an author of its campaign, can no longer see all of its results. It opens again once somebody adopts it."`
	Hidden   bool       `json:"hide_values,omitempty" doc:"The page does not show the value of orders."`
	endpoint.Changed
}

type createShareInput struct {
	endpoint.WriteInput
	Body struct {
		Campaign string `json:"campaign,omitempty" maxLength:"63" doc:"Name of the campaign whose results are shared. Choose one of campaign, link, tag and space."`
		Link     string `json:"link,omitempty" maxLength:"800" doc:"Short link, such as go.example.com/poster."`
		Tag      string `json:"tag,omitempty" maxLength:"64" doc:"All links with this tag that you can change."`
		Space    string `json:"space,omitempty" maxLength:"63" doc:"All links in this space that you can change."`
		Until    string `json:"until,omitempty" maxLength:"40" doc:"Last day, such as 2027-04-30; default: until it is deleted."`
		Password string `json:"password,omitempty" maxLength:"256" doc:"Password that people must enter."`
		Hidden   bool   `json:"hide_values,omitempty" doc:"Show how many orders there are, but not their value."`
	}
	RawBody []byte
}

type listSharesOutput struct {
	Body struct {
		Shares []shareBody `json:"shares" doc:"Pages that you created, and those whose links you can all change; all of them if you can see all links."`
	}
}

type readShareInput struct {
	Body struct {
		Key      string `json:"key" maxLength:"200" doc:"The part of the page's address after the #."`
		Password string `json:"password,omitempty" maxLength:"256"`
	}
}

// sharedResults are what somebody sees who has the address of a shared page.
type sharedResults struct {
	From    string            `json:"from" doc:"Who is sharing them: the name on the domain's pages."`
	Until   *time.Time        `json:"until,omitempty"`
	Results *campaign.Results `json:"results"`
}

// sharedPages caches the results of shared pages by name and language.
type sharedPages struct {
	mu    sync.Mutex
	pages map[string]*sharedPage
}

type sharedPage struct {
	mu       sync.Mutex // held while results are read, so that others wait for them
	at       time.Time
	revision link.Revision
	packed   []byte // the results as JSON, by gzip: many slow phones may receive them at once, and share these bytes
}

func (p *sharedPages) page(name string) *sharedPage {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.pages == nil || len(p.pages) >= maxSharedPages {
		p.pages = map[string]*sharedPage{}
	}
	if p.pages[name] == nil {
		p.pages[name] = &sharedPage{}
	}
	return p.pages[name]
}

func (s *Service) registerShares(to *endpoint.Operations) {
	create := endpoint.Operation(
		"create-share", "POST /v1/shares", "shares",
		"Share results with people who do not sign in",
	)
	create.DefaultStatus = http.StatusCreated
	endpoint.Register(to, create, s.createShare)
	endpoint.Register(to, endpoint.Operation(
		"list-shares", "GET /v1/shares", "shares",
		"List the shared results",
	), s.listShares)
	endpoint.Register(to, endpoint.AdoptOperation("share", "Adopt a shared page, so that it opens with your rights"), endpoint.AdoptOne(s.Core, s.adoptShare, s.getShare))
	remove := endpoint.Operation(
		"delete-share", "DELETE /v1/shares/{name}", "shares",
		"Stop sharing results",
	)
	remove.DefaultStatus = http.StatusNoContent
	drop := endpoint.DeleteOne(s.Core, "DELETE /v1/shares", func(name string, expected *feedpb.Revision) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_DeleteShare{DeleteShare: &statepb.DeleteShare{Name: name, Expected: expected}}}
	})
	endpoint.Register(to, remove, func(ctx context.Context, in *endpoint.DeleteInput) (*endpoint.ChangeResult, error) {
		share, err := s.share(ctx, in.Name)
		if err == nil && share != nil && !share.managedBy(endpoint.CallerOf(ctx)) {
			err = endpoint.Problem(http.StatusForbidden, "only the person who shared it, or an owner, can stop sharing it")
		}
		if err != nil {
			return nil, err
		}
		return drop(ctx, in)
	})
	read := endpoint.Operation(
		"read-share", "POST /v1/shares/read", "shares",
		"Read shared results, with the key from the page's address",
	)
	if to.Framework != nil {
		schema := to.Framework.OpenAPI().Components.Schemas.Schema(reflect.TypeFor[sharedResults](), true, "")
		read.Responses = endpoint.ContentOf("OK", *schema, []string{"application/json"})
	}
	endpoint.Register(to, read, s.readShare)
}

// judgedShare is a shared page with what it may show now.
type judgedShare struct {
	*state.Share
	state.PageStanding
}

// managedBy reports whether somebody has shared a page, or got the links of a colleague who did, or may change every link.
// An orphan is also managed by those who may change all of its links, so that they can adopt it.
func (p *judgedShare) managedBy(c endpoint.Caller) bool {
	made := p.GetUpdatedBy() == c.ID() || slices.Contains(state.OwnIDs(c.User()), p.GetUpdatedBy())
	changeable := c.Grant().Changeable()
	return made || changeable == nil || p.Orphaned && !p.Needed.IsEmpty() && changeable.Covers(p.Needed)
}

func (s *Service) findShare(r raftstore.Reader, name string) (*judgedShare, error) {
	share, err := state.GetShare(r, name)
	if share == nil {
		return nil, err
	}
	standing, err := state.NewMandates(r, s.Now()).StandingOf(share)
	if err != nil {
		return nil, err
	}
	return &judgedShare{share, standing}, nil
}

// findShares returns the shared pages that see admits.
func (s *Service) findShares(r raftstore.Reader, see func(*state.Share) bool) ([]judgedShare, error) {
	shares, err := state.Shares(r, see)
	if err != nil {
		return nil, err
	}
	mandates := state.NewMandates(r, s.Now())
	pages := make([]judgedShare, len(shares))
	for i := range shares {
		standing, err := mandates.StandingOf(&shares[i])
		if err != nil {
			return nil, err
		}
		pages[i] = judgedShare{&shares[i], standing}
	}
	return pages, nil
}

func (s *Service) share(ctx context.Context, name string) (share *judgedShare, err error) {
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		share, err = s.findShare(r, name)
		return err
	})
	return share, err
}

func (s *Service) getShare(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[shareBody], error) {
	return endpoint.GetOne(s.Core, "share", s.findShare, s.showShare)(ctx, in)
}

func (s *Service) listShares(ctx context.Context, in *struct{}) (*listSharesOutput, error) {
	c := endpoint.CallerOf(ctx)
	all := func(r raftstore.Reader) ([]judgedShare, error) {
		pages, err := s.findShares(r, func(*state.Share) bool { return true })
		return slices.DeleteFunc(pages, func(page judgedShare) bool { return c.Grant().Limited() && !page.managedBy(c) }), err
	}
	return endpoint.ListAll(s.Core, all, s.showShare, func(out *listSharesOutput) *[]shareBody { return &out.Body.Shares })(ctx, in)
}

// adoptShare also adopts the page's campaign if that would keep the page paused.
func (s *Service) adoptShare(ctx context.Context, r raftstore.Reader, name string) ([]*statepb.Adopt, error) {
	page, err := s.findShare(r, name)
	if err != nil {
		return nil, err
	}
	c := endpoint.CallerOf(ctx)
	if page == nil || !page.managedBy(c) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no share "+name)
	}
	if !c.Grant().Has(auth.ClicksRead) || !c.Holder().CanAdopt(page.Mandate) {
		return nil, endpoint.ErrCannotAdopt
	}
	adoptions := []*statepb.Adopt{{Kind: "share", Name: name}}
	if page.Campaign == nil {
		return adoptions, nil
	}
	holds, err := state.NewMandates(r, s.Now()).Holds(page.Campaign.Mandate())
	if err != nil || holds {
		return adoptions, err
	}
	ofCampaign, err := s.adoptCampaign(ctx, r, page.Campaign.GetName())
	return append(adoptions, ofCampaign...), err
}

// sharedPage returns the address of a page that shares the results for a filter as a viewer sees them, for people who do
// not sign in, and whether they need a password; empty: there is none.
func (s *Service) sharedPage(r raftstore.Reader, who endpoint.Viewer, f stats.ClickFilter) (url string, locked bool, err error) {
	pages, err := s.findShares(r, func(share *state.Share) bool {
		of := filterOf(share.SharedPage)
		return (share.GetUntil() == 0 || s.Now().Unix() < share.GetUntil()) &&
			of.Saved == f.Saved && of.Tag == f.Tag && of.Space == f.Space && slices.Equal(of.Links, f.Links)
	})
	if err != nil {
		return "", false, err
	}
	slices.SortStableFunc(pages, func(a, b judgedShare) int { // whoever gets the report may not have a password
		return cmp.Compare(len(a.GetPasswordHash()), len(b.GetPasswordHash()))
	})
	for _, page := range pages {
		seen := who.Grant.Visible()
		if page.Campaign != nil {
			seen = seen.Intersect(page.Campaign.Reach)
		}
		if page.Opens() && page.Links.Equal(seen) {
			return s.shareURL(page.Share), page.GetPasswordHash() != "", nil
		}
	}
	return "", false, nil
}

func (s *Service) shareURL(share *state.Share) string {
	return s.ConsoleURL + "/shared#" + share.GetName() + "." + share.GetSecret()
}

func (s *Service) showShare(view *catalog.View, share *judgedShare) (shareBody, error) {
	body := shareBody{
		Name: share.GetName(), URL: s.shareURL(share.Share), Campaign: share.GetCampaign(), Link: share.GetLink(), Tag: share.GetTag(), Space: share.GetSpace(),
		Locked: share.GetPasswordHash() != "", Ended: !share.Opens(), Orphaned: share.Orphaned,
		Hidden: share.GetHideValues(), Changed: endpoint.ChangedOf(view.Actors, share, share.Revision),
	}
	if share.GetUntil() != 0 {
		body.Until = new(time.Unix(share.GetUntil(), 0).UTC())
	}
	return body, nil
}

// filterOf returns what a shared page shows.
func filterOf(share *statepb.SharedPage) stats.ClickFilter {
	f := stats.ClickFilter{Saved: share.GetCampaign(), Tag: share.GetTag(), Space: share.GetSpace()}
	if share.GetLink() != "" {
		f.Links = []string{share.GetLink()}
	}
	return f
}

func (s *Service) createShare(ctx context.Context, in *createShareInput) (*endpoint.Output[shareBody], error) {
	b, grant, request := &in.Body, endpoint.CallerOf(ctx).Grant(), endpoint.NewRequest(in.WriteInput, http.StatusCreated, "POST /v1/shares", string(in.RawBody))
	if !grant.Has(auth.ClicksRead) {
		return nil, endpoint.Problem(http.StatusForbidden, "you cannot share figures, because you cannot see them")
	}
	if len(slices.DeleteFunc([]string{b.Campaign, b.Link, b.Tag, b.Space}, func(s string) bool { return s == "" })) != 1 {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "choose one of campaign, link, tag and space")
	}
	tag, wrong := link.CleanTag("tag", b.Tag)
	if wrong != nil {
		return nil, wrong
	}
	share := &statepb.SharedPage{
		Name: "s" + strings.ToLower(rand.Text()[:10]), Secret: rand.Text(),
		Campaign: b.Campaign, Link: b.Link, Tag: tag, Space: b.Space, HideValues: b.Hidden,
	}
	if request.IdempotencyKey != "" {
		share.Name = "s" + hex.EncodeToString(request.Idempotency(ctx, 0).GetKey()[:10])
	}
	state.LimitShare(share, grant)
	var asked *stats.ClicksAsked
	publisher := endpoint.Viewer{Grant: auth.Viewing(grant.Changeable())} // publishing is for those who may change links
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		asked, err = s.stats.Question(publisher.Sees(r), publisher, filterOf(share))
		return err
	})
	if err != nil {
		return nil, err
	}
	if b.Link != "" {
		if len(asked.Named) == 0 {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "link", b.Link, "is not a link that you can change")
		}
		share.Link = asked.Named[0].String()
	}
	if b.Until != "" {
		day, err := time.ParseInLocation(time.DateOnly, b.Until, asked.Zone)
		if err != nil || !day.AddDate(0, 0, 1).After(s.Now()) {
			return nil, endpoint.FieldProblem(http.StatusUnprocessableEntity, "until", b.Until, "is not a future date, such as 2099-04-30")
		}
		share.Until = day.AddDate(0, 0, 1).Unix()
	}
	if b.Password != "" {
		if share.PasswordHash, err = s.Passwords.Hash(ctx, signin.Asker{ID: endpoint.Actor(ctx), Known: true}, b.Password); err != nil {
			return nil, err
		}
	}
	_, w, err := s.Change(ctx, request, &statepb.Operation{
		Operation: &statepb.Operation_PutShare{PutShare: &statepb.PutShare{Share: share}},
	})
	if err != nil {
		return nil, err
	}
	out, err := s.getShare(ctx, &endpoint.NamePath{Name: share.GetName()})
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(w, out.Body), nil
}

// errNoShare is the same for pages that have ended and for those that never were.
var errNoShare = endpoint.Problem(http.StatusNotFound, "this page does not exist or is no longer shared")

func (s *Service) readShare(ctx context.Context, in *readShareInput) (*huma.StreamResponse, error) {
	name, secret, _ := strings.Cut(in.Body.Key, ".")
	share, err := s.share(ctx, name)
	if err != nil {
		return nil, err
	}
	if share == nil || subtle.ConstantTimeCompare([]byte(secret), []byte(share.GetSecret())) != 1 {
		return nil, errNoShare
	}
	if share.Replaced || share.GetUntil() != 0 && s.Now().Unix() >= share.GetUntil() {
		return nil, errNoShare
	}
	if share.Orphaned {
		return nil, endpoint.ErrPausedPage
	}
	if err := s.unlockShare(ctx, share.Share, in.Body.Password); err != nil {
		return nil, err
	}
	page := s.shared.page(name + strconv.FormatBool(endpoint.CallerOf(ctx).ReadsChinese())) // it has names in one language
	page.mu.Lock()
	defer page.mu.Unlock()
	if s.Now().Sub(page.at) >= sharedFor || page.revision != share.Revision {
		results, err := s.sharedResults(ctx, share)
		if err != nil {
			return nil, err
		}
		if page.packed, err = pack(results); err != nil {
			return nil, err
		}
		page.at, page.revision = s.Now(), share.Revision
	}
	packed := page.packed
	return &huma.StreamResponse{Body: func(answer huma.Context) {
		answer.SetHeader("Content-Type", "application/json")
		if strings.Contains(answer.Header("Accept-Encoding"), "gzip") {
			answer.SetHeader("Content-Encoding", "gzip")
			_, _ = answer.BodyWriter().Write(packed) // the client may have disconnected
		} else if text, err := gzip.NewReader(bytes.NewReader(packed)); err == nil { // always, as pack made it
			_, _ = io.Copy(answer.BodyWriter(), text)
		}
	}}, nil
}

// pack returns results as JSON, compressed by gzip.
func pack(results *sharedResults) ([]byte, error) {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	err := errors.Join(huma.DefaultJSONFormat.Marshal(w, results), w.Close())
	return b.Bytes(), err
}

func (s *Service) sharedResults(ctx context.Context, share *judgedShare) (*sharedResults, error) {
	visitor := endpoint.Viewer{Grant: auth.Viewing(share.Links), Given: share.GetCampaign()}
	results, err := s.resultsOf(ctx, visitor, filterOf(share.SharedPage))
	if err != nil {
		return nil, err
	}
	out := &sharedResults{Results: results}
	if share.GetUntil() != 0 {
		out.Until = new(time.Unix(share.GetUntil(), 0).UTC())
	}
	view, err := s.LocalChecker(ctx)
	if err != nil {
		return nil, err
	}
	domain := view.Default
	if len(results.Links) > 0 {
		domain = link.Domain(results.Links[0].Domain)
	}
	results.Share()
	if share.GetHideValues() {
		results.HideValues()
	}
	out.From = cmp.Or(view.Domains[domain].GetPageName(), string(domain))
	return out, nil
}
