package api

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

	"suodi/control/auth"
	"suodi/control/campaign"
	"suodi/control/catalog"
	"suodi/control/feed/feedpb"
	"suodi/control/link"
	"suodi/control/signin"
	"suodi/control/state"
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
	Ended    bool       `json:"ended,omitempty" doc:"The page no longer opens, because the person who shared it has left or can no longer see all of its results, or because its link was replaced by another one."`
	Hidden   bool       `json:"hide_values,omitempty" doc:"The page does not show the value of orders."`
	Changed
}

type createShareInput struct {
	WriteInput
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
		Shares []shareBody `json:"shares" doc:"Pages that you created, or all of them if you can see all links."`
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

func (s *service) shares(to *operations) {
	create := operation("create-share", http.MethodPost, "/v1/shares", "Share results with people who do not sign in", "shares")
	create.DefaultStatus = http.StatusCreated
	register(to, create, s.createShare)
	register(to, operation("list-shares", http.MethodGet, "/v1/shares", "List the shared results", "shares"), func(ctx context.Context, in *struct{}) (*listSharesOutput, error) {
		return listAll(s, func(r raftstore.Reader) ([]state.Share, error) {
			return state.Shares(r, func(share *statepb.SharedPage) bool {
				return !callerOf(ctx).grant.Limited() || madeShare(callerOf(ctx), share)
			})
		}, s.showShare, func(out *listSharesOutput) *[]shareBody { return &out.Body.Shares })(ctx, in)
	})
	remove := operation("delete-share", http.MethodDelete, "/v1/shares/{name}", "Stop sharing results", "shares")
	remove.DefaultStatus = http.StatusNoContent
	drop := deleteOne(s, "DELETE /v1/shares", func(name string, expected *feedpb.Revision) *statepb.Operation {
		return &statepb.Operation{Operation: &statepb.Operation_DeleteShare{DeleteShare: &statepb.DeleteShare{Name: name, Expected: expected}}}
	})
	register(to, remove, func(ctx context.Context, in *deleteInput) (*changeResult, error) {
		share, err := s.share(ctx, in.Name)
		if c := callerOf(ctx); err == nil && share != nil && !madeShare(c, share.SharedPage) && (c.grant.Limited() || c.grant.Change != nil) {
			err = problem(http.StatusForbidden, "only the person who shared it, or an owner, can stop sharing it")
		}
		if err != nil {
			return nil, err
		}
		return drop(ctx, in)
	})
	read := operation("read-share", http.MethodPost, "/v1/shares/read", "Read shared results, with the key from the page's address", "shares")
	if to.framework != nil {
		schema := to.framework.OpenAPI().Components.Schemas.Schema(reflect.TypeFor[sharedResults](), true, "")
		read.Responses = contentOf("OK", *schema, []string{"application/json"})
	}
	register(to, read, s.readShare)
}

// madeShare reports whether the caller has shared a page, or a colleague who left them their links.
func madeShare(c caller, share *statepb.SharedPage) bool {
	return share.GetUpdatedBy() == c.id || slices.Contains(state.OwnIDs(c.user), share.GetUpdatedBy())
}

func (s *service) share(ctx context.Context, name string) (share *state.Share, err error) {
	err = s.backend.Read(ctx, false, func(r raftstore.Reader) error {
		share, err = state.GetShare(r, name)
		return err
	})
	return share, err
}

// sharedPage returns the address of a page that shares the results for a filter as the caller sees them, for people who do
// not sign in, and whether they need a password; empty: there is none.
func (s *service) sharedPage(ctx context.Context, r raftstore.Reader, f ClickFilter) (page string, locked bool, err error) {
	found, err := state.Shares(r, func(share *statepb.SharedPage) bool {
		of := filterOf(share)
		return (share.GetUntil() == 0 || s.now().Unix() < share.GetUntil()) &&
			of.Saved == f.Saved && of.Tag == f.Tag && of.Space == f.Space && slices.Equal(of.Links, f.Links)
	})
	slices.SortStableFunc(found, func(a, b state.Share) int { // whoever gets the report may not have a password
		return cmp.Compare(len(a.GetPasswordHash()), len(b.GetPasswordHash()))
	})
	grant := callerOf(ctx).grant
	i := slices.IndexFunc(found, func(share state.Share) bool {
		return !share.Ended && grant.Sees(share.Grant()) && share.Grant().Sees(grant)
	})
	if i < 0 {
		return "", false, err
	}
	return s.shareURL(&found[i]), found[i].GetPasswordHash() != "", nil
}

func (s *service) shareURL(share *state.Share) string {
	return s.consoleURL + "/shared#" + share.GetName() + "." + share.GetSecret()
}

func (s *service) showShare(view *catalog.View, share *state.Share) (shareBody, error) {
	body := shareBody{
		Name: share.GetName(), URL: s.shareURL(share), Campaign: share.GetCampaign(), Link: share.GetLink(), Tag: share.GetTag(), Space: share.GetSpace(),
		Locked: share.GetPasswordHash() != "", Ended: share.Ended, Hidden: share.GetHideValues(), Changed: changed(view.Actors, share, share.Revision),
	}
	if share.GetUntil() != 0 {
		body.Until = new(time.Unix(share.GetUntil(), 0).UTC())
	}
	return body, nil
}

// filterOf returns what a shared page shows.
func filterOf(share *statepb.SharedPage) ClickFilter {
	f := ClickFilter{Saved: share.GetCampaign(), Tag: share.GetTag(), Space: share.GetSpace()}
	if share.GetLink() != "" {
		f.Links = []string{share.GetLink()}
	}
	return f
}

func (s *service) createShare(ctx context.Context, in *createShareInput) (*output[shareBody], error) {
	b, grant, request := &in.Body, callerOf(ctx).grant, newRequest(in.WriteInput, http.StatusCreated, "POST /v1/shares", string(in.RawBody))
	if !grant.Has(auth.ClicksRead) {
		return nil, problem(http.StatusForbidden, "you cannot share figures, because you cannot see them")
	}
	if len(slices.DeleteFunc([]string{b.Campaign, b.Link, b.Tag, b.Space}, func(s string) bool { return s == "" })) != 1 {
		return nil, problem(http.StatusUnprocessableEntity, "choose one of campaign, link, tag and space")
	}
	tag, wrong := link.CleanTag("tag", b.Tag)
	if wrong != nil {
		return nil, wrong
	}
	see := cmp.Or(grant.Change, grant.See) // publishing is for those who may change links
	share := &statepb.SharedPage{
		Name: "s" + strings.ToLower(rand.Text()[:10]), Secret: rand.Text(), Campaign: b.Campaign, Link: b.Link, Tag: tag, Space: b.Space, Domains: grant.Domains, Limited: see != nil, HideValues: b.Hidden,
	}
	if request.IdempotencyKey != "" {
		share.Name = "s" + hex.EncodeToString(request.idempotency(ctx, 0).GetKey()[:10])
	}
	if see != nil {
		share.SeeDomains, share.SeeSpaces, share.SeePeople = see.Domains, see.Spaces, see.People
	}
	var asked *clicksAsked
	visitor := asVisitor(ctx, &state.Share{SharedPage: share})
	err := s.backend.Read(visitor, false, func(r raftstore.Reader) (err error) {
		asked, err = s.question(visitor, r, filterOf(share))
		return err
	})
	if err != nil {
		return nil, err
	}
	if b.Link != "" {
		if len(asked.named) == 0 {
			return nil, fieldProblem(http.StatusUnprocessableEntity, "link", b.Link, "is not a link that you can change")
		}
		share.Link = asked.named[0].String()
	}
	if b.Until != "" {
		day, err := time.ParseInLocation(time.DateOnly, b.Until, asked.zone)
		if err != nil || !day.AddDate(0, 0, 1).After(s.now()) {
			return nil, fieldProblem(http.StatusUnprocessableEntity, "until", b.Until, "is not a future date, such as 2099-04-30")
		}
		share.Until = day.AddDate(0, 0, 1).Unix()
	}
	if b.Password != "" {
		if share.PasswordHash, err = s.passwords.Hash(ctx, signin.Asker{ID: actor(ctx), Known: true}, b.Password); err != nil {
			return nil, err
		}
	}
	_, w, err := s.change(ctx, request, &statepb.Operation{
		Operation: &statepb.Operation_PutShare{PutShare: &statepb.PutShare{Share: share}},
	})
	if err != nil {
		return nil, err
	}
	out, err := getOne(s, "share", state.GetShare, s.showShare)(ctx, &NamePath{Name: share.GetName()})
	if err != nil {
		return nil, err
	}
	return answer(w, out.Body), nil
}

// errNoShare is the same for pages that have ended and for those that never were.
var errNoShare = problem(http.StatusNotFound, "this page does not exist or is no longer shared")

func (s *service) readShare(ctx context.Context, in *readShareInput) (*huma.StreamResponse, error) {
	name, secret, _ := strings.Cut(in.Body.Key, ".")
	share, err := s.share(ctx, name)
	if err != nil {
		return nil, err
	}
	if share == nil || share.Ended || subtle.ConstantTimeCompare([]byte(secret), []byte(share.GetSecret())) != 1 || share.GetUntil() != 0 && s.now().Unix() >= share.GetUntil() {
		return nil, errNoShare
	}
	if err := s.unlockShare(ctx, share, in.Body.Password); err != nil {
		return nil, err
	}
	page := s.shared.page(name + strconv.FormatBool(callerOf(ctx).chinese)) // it has names in one language
	page.mu.Lock()
	defer page.mu.Unlock()
	if s.now().Sub(page.at) >= sharedFor || page.revision != share.Revision {
		results, err := s.sharedResults(ctx, share)
		if err != nil {
			return nil, err
		}
		if page.packed, err = pack(results); err != nil {
			return nil, err
		}
		page.at, page.revision = s.now(), share.Revision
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

// asVisitor returns a context that sees what visitors of a page see.
func asVisitor(ctx context.Context, share *state.Share) context.Context {
	c := callerOf(ctx)
	c.grant = share.Grant()
	return context.WithValue(ctx, callerKey{}, &c)
}

func (s *service) sharedResults(ctx context.Context, share *state.Share) (*sharedResults, error) {
	results, err := s.resultsOf(asVisitor(ctx, share), filterOf(share.SharedPage))
	if err != nil {
		return nil, err
	}
	out := &sharedResults{Results: results}
	if share.GetUntil() != 0 {
		out.Until = new(time.Unix(share.GetUntil(), 0).UTC())
	}
	view, err := s.checker(ctx, true)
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
