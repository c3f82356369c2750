package campaigns

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"net/http"
	"slices"
	"strings"
	"time"

	"suodi/control/access/auth"
	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/feature/stats/question"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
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
		Link     string `json:"link,omitempty" maxLength:"2300" doc:"Short link, such as go.example.com/poster."`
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

// shareStatus is a shared page with what it may show at the moment.
type shareStatus struct {
	*state.Share
	state.PageStanding
}

func (p *shareStatus) hasPassword() bool { return p.GetPasswordHash() != "" }

// until returns when the page ends, or nil if it does not.
func (p *shareStatus) until() *time.Time {
	if p.GetUntil() == 0 {
		return nil
	}
	return new(time.Unix(p.GetUntil(), 0).UTC())
}

// managedBy reports whether somebody has shared a page, or got the links of a colleague who did, or may change every
// link. An orphan is also managed by those who may change all of its links, so that they can adopt it.
func (p *shareStatus) managedBy(caller endpoint.Caller) bool {
	isAuthor := p.GetUpdatedBy() == caller.ID() || slices.Contains(state.OwnIDs(caller.User()), p.GetUpdatedBy())
	changeable := caller.Grant().Changeable()
	if isAuthor || changeable == nil {
		return true
	}
	return p.Orphaned && !p.Needed.IsEmpty() && changeable.Covers(p.Needed)
}

func hasExpired(share *state.Share, now time.Time) bool {
	return share.GetUntil() != 0 && now.Unix() >= share.GetUntil()
}

// filterOf returns what a shared page shows.
func filterOf(share *statepb.SharedPage) question.Filter {
	filter := question.Filter{Saved: share.GetCampaign(), Tag: share.GetTag(), Space: share.GetSpace()}
	if share.GetLink() != "" {
		filter.Links = []string{share.GetLink()}
	}
	return filter
}

func (s *Service) registerShares(to *endpoint.Operations) {
	create := endpoint.Operation(
		"create-share", "POST /v1/shares", "shares",
		"Share results with people who do not sign in",
	)
	create.DefaultStatus = http.StatusCreated
	endpoint.Register(to, create, s.createShare)

	list := endpoint.Operation("list-shares", "GET /v1/shares", "shares", "List the shared results")
	endpoint.Register(to, list, s.listShares)

	adopt := endpoint.AdoptOperation("share", "Adopt a shared page, so that it opens with your rights")
	endpoint.Register(to, adopt, endpoint.AdoptOne(s.Core, s.adoptShare, s.getShare))

	remove := endpoint.Operation("delete-share", "DELETE /v1/shares/{name}", "shares", "Stop sharing results")
	remove.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, remove, s.deleteShare)
}

// findShare returns the shared page with a name, or nil.
func (s *Service) findShare(r raftstore.Reader, name string) (*shareStatus, error) {
	share, err := state.GetShare(r, name)
	if share == nil {
		return nil, err
	}
	standing, err := state.NewMandates(r, s.Now()).StandingOf(share)
	if err != nil {
		return nil, err
	}
	return &shareStatus{share, standing}, nil
}

// latestShare is findShare in the latest state.
func (s *Service) latestShare(ctx context.Context, name string) (*shareStatus, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*shareStatus, error) { return s.findShare(r, name) })
}

// findShares returns the wanted ones of the shared pages.
func (s *Service) findShares(r raftstore.Reader, wanted func(*state.Share) bool) ([]shareStatus, error) {
	shares, err := state.Shares(r, wanted)
	if err != nil {
		return nil, err
	}
	mandates := state.NewMandates(r, s.Now())
	pages := make([]shareStatus, len(shares))
	for i := range shares {
		standing, err := mandates.StandingOf(&shares[i])
		if err != nil {
			return nil, err
		}
		pages[i] = shareStatus{&shares[i], standing}
	}
	return pages, nil
}

// shareOf returns a page that shares the results for a filter just as a viewer sees them, or nil. It prefers one
// without a password, which those who get a report may not have.
func (s *Service) shareOf(r raftstore.Reader, viewer question.Viewer, filter question.Filter) (*shareStatus, error) {
	pages, err := s.findShares(r, func(share *state.Share) bool {
		shown := filterOf(share.SharedPage)
		sameLinks := shown.Tag == filter.Tag && shown.Space == filter.Space && slices.Equal(shown.Links, filter.Links)
		return sameLinks && shown.Saved == filter.Saved && !hasExpired(share, s.Now())
	})
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(pages, func(a, b shareStatus) int {
		return cmp.Compare(len(a.GetPasswordHash()), len(b.GetPasswordHash()))
	})
	for _, page := range pages {
		visible := viewer.Grant.Visible()
		if page.Campaign != nil {
			visible = visible.Intersect(page.Campaign.Reach)
		}
		if page.Opens() && page.Links.Equal(visible) {
			return &page, nil
		}
	}
	return nil, nil
}

func (s *Service) shareURL(share *state.Share) string {
	return s.ConsoleURL + "/shared#" + share.GetName() + "." + share.GetSecret()
}

func (s *Service) showShare(view *catalog.View, share *shareStatus) (shareBody, error) {
	return shareBody{
		Name:     share.GetName(),
		URL:      s.shareURL(share.Share),
		Campaign: share.GetCampaign(),
		Link:     share.GetLink(),
		Tag:      share.GetTag(),
		Space:    share.GetSpace(),
		Until:    share.until(),
		Locked:   share.hasPassword(),
		Ended:    !share.Opens(),
		Orphaned: share.Orphaned,
		Hidden:   share.GetHideValues(),
		Changed:  endpoint.ChangedOf(view.Actors, share, share.Revision),
	}, nil
}

func (s *Service) getShare(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[shareBody], error) {
	return endpoint.GetOne(s.Core, "share", s.findShare, s.showShare)(ctx, in)
}

func (s *Service) listShares(ctx context.Context, in *struct{}) (*listSharesOutput, error) {
	caller := endpoint.CallerOf(ctx)
	isHidden := func(page shareStatus) bool { return caller.Grant().Limited() && !page.managedBy(caller) }
	find := func(r raftstore.Reader) ([]shareStatus, error) {
		pages, err := s.findShares(r, func(*state.Share) bool { return true })
		return slices.DeleteFunc(pages, isHidden), err
	}
	field := func(out *listSharesOutput) *[]shareBody { return &out.Body.Shares }
	return endpoint.ListAll(s.Core, find, s.showShare, field)(ctx, in)
}

func (s *Service) deleteShare(ctx context.Context, in *endpoint.DeleteInput) (*endpoint.ChangeResult, error) {
	share, err := s.latestShare(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	if share != nil && !share.managedBy(endpoint.CallerOf(ctx)) {
		return nil, endpoint.Problem(http.StatusForbidden,
			"only the person who shared it, or an owner, can stop sharing it")
	}
	operation := func(name string, expected *feedpb.Revision) *statepb.Operation {
		remove := &statepb.DeleteShare{Name: name, Expected: expected}
		return &statepb.Operation{Operation: &statepb.Operation_DeleteShare{DeleteShare: remove}}
	}
	return endpoint.DeleteOne(s.Core, "DELETE /v1/shares", operation)(ctx, in)
}

// adoptShare also adopts the page's campaign if that would keep the page paused.
func (s *Service) adoptShare(ctx context.Context, r raftstore.Reader, name string) ([]*statepb.Adopt, error) {
	page, err := s.findShare(r, name)
	if err != nil {
		return nil, err
	}
	caller := endpoint.CallerOf(ctx)
	if page == nil || !page.managedBy(caller) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no share "+name)
	}
	if !caller.Grant().Has(auth.ClicksRead) || !caller.Holder().CanAdopt(page.Mandate) {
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
	ofCampaign, err := adoptCampaign(ctx, r, page.Campaign.GetName())
	return append(adoptions, ofCampaign...), err
}

func (s *Service) createShare(ctx context.Context, in *createShareInput) (*endpoint.Output[shareBody], error) {
	request := endpoint.NewRequest(in.WriteInput, http.StatusCreated, "POST /v1/shares", string(in.RawBody))
	share, err := newShare(ctx, request, in)
	if err != nil {
		return nil, err
	}
	if err := s.checkShared(ctx, share, in.Body.Until); err != nil {
		return nil, err
	}
	if in.Body.Password != "" {
		asker := signin.Asker{ID: endpoint.Actor(ctx), Known: true}
		share.PasswordHash, err = s.Passwords.Hash(ctx, asker, in.Body.Password)
		if err != nil {
			return nil, err
		}
	}
	put := &statepb.Operation{Operation: &statepb.Operation_PutShare{PutShare: &statepb.PutShare{Share: share}}}
	_, changed, err := s.Change(ctx, request, put)
	if err != nil {
		return nil, err
	}
	out, err := s.getShare(ctx, &endpoint.NamePath{Name: share.GetName()})
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(changed, out.Body), nil
}

// newShare returns the page that a request asks for, without its end and its password.
func newShare(ctx context.Context, request *endpoint.Request, in *createShareInput) (*statepb.SharedPage, error) {
	body := &in.Body
	grant := endpoint.CallerOf(ctx).Grant()
	if !grant.Has(auth.ClicksRead) {
		return nil, endpoint.Problem(http.StatusForbidden, "you cannot share figures, because you cannot see them")
	}
	if countGiven(body.Campaign, body.Link, body.Tag, body.Space) != 1 {
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, "choose one of campaign, link, tag and space")
	}
	tag, problem := link.CleanTag("tag", body.Tag)
	if problem != nil {
		return nil, problem
	}
	share := &statepb.SharedPage{
		Name:       "s" + strings.ToLower(rand.Text()[:10]),
		Secret:     rand.Text(),
		Campaign:   body.Campaign,
		Link:       body.Link,
		Tag:        tag,
		Space:      body.Space,
		HideValues: body.Hidden,
	}
	if request.IdempotencyKey != "" { // A repeated request must find the page of the first.
		share.Name = "s" + hex.EncodeToString(request.Idempotency(ctx, 0).GetKey()[:10])
	}
	state.LimitShare(share, grant)
	return share, nil
}

// checkShared refuses a page whose results are not the caller's to publish: that is for those who may change the links.
// It gives the page its link's current name, and lets it end after a last day, if there is one.
func (s *Service) checkShared(ctx context.Context, share *statepb.SharedPage, lastDay string) error {
	publisher := question.Viewer{Grant: auth.Viewing(endpoint.CallerOf(ctx).Grant().Changeable())}
	q, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*question.Question, error) {
		return s.stats.Asker().Ask(publisher.Sees(r), publisher, filterOf(share))
	})
	if err != nil {
		return err
	}
	if share.GetLink() != "" {
		if len(q.Named) == 0 {
			return endpoint.FieldProblem(http.StatusUnprocessableEntity, "link", share.GetLink(),
				"is not a link that you can change")
		}
		share.Link = q.Named[0].String()
	}
	if lastDay == "" {
		return nil
	}
	day, err := time.ParseInLocation(time.DateOnly, lastDay, q.Zone)
	end := day.AddDate(0, 0, 1)
	if err != nil || !end.After(s.Now()) {
		return endpoint.FieldProblem(http.StatusUnprocessableEntity, "until", lastDay,
			"is not a future date, such as 2099-04-30")
	}
	share.Until = end.Unix()
	return nil
}
