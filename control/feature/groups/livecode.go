package groups

import (
	"context"
	"net/http"
	"strings"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/groups/livecode"
	"suodi/control/feature/links"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// liveCodeBody is a live code with the fields that matter for its groups.
type liveCodeBody struct {
	Domain   link.Domain  `json:"domain"`
	Slug     link.Slug    `json:"slug"`
	ShortURL string       `json:"short_url" doc:"URL in the QR code that visitors scan."`
	Space    string       `json:"space" doc:"Space that it belongs to; empty: none."`
	Title    string       `json:"title"`
	State    link.State   `json:"state" doc:"State of the link."`
	Notice   string       `json:"notice"`
	Keep     int          `json:"keep"`
	Slots    []slotBody   `json:"slots"`
	Fallback fallbackBody `json:"fallback"`
	Kind     string       `json:"kind" doc:"Kind of group: the name of a preset, or a word of your own."`
	Next     link.Slug    `json:"next" doc:"Slug of the live code or link that members are sent to next; empty: none."`
	Farewell string       `json:"farewell"`
	Rules    string       `json:"rules" doc:"Group rules, for the staff who look after the groups."`
	Welcome  string       `json:"welcome" doc:"Welcome text that staff send to new members."`
	Pass     bool         `json:"pass" doc:"Whether visitors need a pass to see a code."`
	NotAfter *time.Time   `json:"not_after" doc:"When it closes, or closed; null: never."`
}

type fallbackBody struct {
	URL string `json:"url" doc:"Where visitors are redirected when no group is open: the link's url. If it is empty when the live code is created, visitors get a page that says so."`
}

// slotBody is a group and its status.
type slotBody struct {
	link.Slot
	State   string  `json:"state" enum:"open,waiting,paused,ended,blocked,shown,full" doc:"waiting: it has no code yet; blocked: the code is on a block list; shown: the code has been shown to enough visitors to fill the group; full: the number of members entered or reported has reached the limit."`
	Joined  *uint32 `json:"joined,omitempty" doc:"Number of members last reported by an app of your own; absent: no app has reported any."`
	Shown   *uint64 `json:"shown,omitempty" doc:"Number of visitors who were shown the code since the members were counted, or today for groups with a daily limit. The most recent visitors are added within half a minute. It does not say how many joined. Only for groups with a size or a daily limit."`
	Left    *uint32 `json:"left,omitempty" doc:"How many more visitors will be shown the code. Only for groups with a size or a daily limit."`
	Few     bool    `json:"few" doc:"Whether few places are left; if so, replacing the code requires the members field, or another=true."`
	Current bool    `json:"current" doc:"Whether new visitors are shown its code."`
	Due     bool    `json:"due" doc:"Whether it needs attention: it has no code, its code ends within a day and a half, or few places are left and no other group can take its visitors."`
	Crowded bool    `json:"crowded,omitempty" doc:"Whether it is due only because few places are left: it needs a spare group, not a new code."`
}

// slotBodyOf returns a group as somebody sees it. Its counts are only for those who may see clicks.
func slotBodyOf(caller endpoint.Caller, status livecode.Status) slotBody {
	body := slotBody{
		Slot:    status.Slot,
		State:   string(status.State),
		Few:     status.Few,
		Current: status.Current,
		Due:     status.Due,
		Crowded: status.Crowded,
	}
	if caller.SeesClicks() {
		body.Joined = status.Joined
		body.Shown = status.Shown
		body.Left = status.Left
	}
	return body
}

func (s *Service) showLiveCode(ctx context.Context, view *catalog.View, l *link.Link) (liveCodeBody, error) {
	return endpoint.Local(ctx, s.Core, func(r raftstore.Reader) (liveCodeBody, error) {
		return s.liveCodeOf(endpoint.CallerOf(ctx), r, view, l)
	})
}

// liveCodeOf returns a live code as somebody sees it.
func (s *Service) liveCodeOf(
	caller endpoint.Caller, r raftstore.Reader, view *catalog.View, l *link.Link,
) (liveCodeBody, error) {
	statuses, err := livecode.Statuses(r, view, l, s.Now())
	if err != nil {
		return liveCodeBody{}, err
	}
	slots := make([]slotBody, len(statuses))
	for i, status := range statuses {
		slots[i] = slotBodyOf(caller, status)
	}
	return liveCodeBody{
		Domain:   l.Domain,
		Slug:     l.Slug,
		ShortURL: shortURL(view, l),
		Space:    view.ShowSpace(l.Space),
		Title:    l.Title,
		State:    l.State,
		Notice:   l.Live.Notice,
		Keep:     l.Live.Keep,
		Slots:    slots,
		Fallback: fallbackBody{URL: l.URL},
		Kind:     l.Live.Kind,
		Next:     l.Live.Next,
		Farewell: l.Live.Farewell,
		Rules:    l.Live.Rules,
		Welcome:  l.Live.Welcome,
		Pass:     l.Live.Pass,
		NotAfter: l.NotAfter,
	}, nil
}

type newLiveCodeInput struct {
	endpoint.WriteInput
	Body struct {
		Domain   string       `json:"domain,omitempty" doc:"One of the registered domains; if left out, the default domain."`
		Slug     string       `json:"slug,omitempty" doc:"Path of the code; default: a free one is chosen."`
		Space    string       `json:"space,omitempty" maxLength:"63" doc:"Space that it belongs to; default: the only one in which you can create links."`
		Title    string       `json:"title,omitempty" doc:"Title of the page, at most 200 characters."`
		Notice   string       `json:"notice,omitempty" doc:"Text above the code on the page, at most 200 characters."`
		Keep     int          `json:"keep,omitempty" doc:"Number of days for which a visitor is shown the same group; default: 7."`
		Slots    []link.Slot  `json:"slots" maxItems:"64" doc:"Groups, in the order in which they are filled."`
		Fallback fallbackBody `json:"fallback,omitempty"`
		Kind     string       `json:"kind,omitempty" doc:"Name of a preset, which supplies the fields that are left out here; or a word of your own."`
		Next     link.Slug    `json:"next,omitempty" doc:"Slug of the live code or link on the domain that members are sent to next."`
		Farewell string       `json:"farewell,omitempty" doc:"Text on its page once it is closed."`
		Lasts    int          `json:"lasts,omitempty" doc:"Number of hours that it is open."`
		Pass     bool         `json:"pass,omitempty" doc:"Whether visitors need a pass to see a code."`
	}
	RawBody []byte
}

// fields returns the link that the request describes.
func (in *newLiveCodeInput) fields() catalog.LinkFields {
	body := &in.Body
	return catalog.LinkFields{
		Domain: body.Domain,
		Slug:   body.Slug,
		Space:  body.Space,
		Title:  body.Title,
		URL:    body.Fallback.URL,
		Live: &link.Live{
			Notice:   body.Notice,
			Keep:     body.Keep,
			Slots:    body.Slots,
			Kind:     strings.TrimSpace(body.Kind),
			Next:     body.Next,
			Farewell: body.Farewell,
			Lasts:    body.Lasts,
			Pass:     body.Pass,
		},
	}
}

type listLiveCodesOutput struct {
	Body struct {
		LiveCodes []liveCodeBody `json:"live_codes"`
		Presets   []presetBody   `json:"presets" doc:"Available kinds of groups."`
	}
}

func (s *Service) registerLiveCodes(to *endpoint.Operations) {
	create := endpoint.Operation(
		"create-live-code", "POST /v1/live-codes", "live codes",
		"Create a live code",
	)
	create.DefaultStatus = http.StatusCreated
	create.Description = "A live code is a link with the live field, which contains its groups. Use /v1/links to change, delete or undo it."
	endpoint.Register(to, create, s.createLiveCode)
	endpoint.Register(to, endpoint.Operation(
		"list-live-codes", "GET /v1/live-codes", "live codes",
		"List live codes with the status of their groups",
	), s.listLiveCodes)
	endpoint.Register(to, endpoint.Operation(
		"get-live-code", "GET /v1/live-codes/{domain}/{slug}", "live codes",
		"Show a live code",
	), s.getLiveCode)
}

func (s *Service) createLiveCode(ctx context.Context, in *newLiveCodeInput) (*endpoint.Created[liveCodeBody], error) {
	fields, err := s.withPreset(ctx, in.fields())
	if err != nil {
		return nil, err
	}
	newLink := &links.NewLink{LinkFields: fields}
	if err := s.links.ApplyRole(ctx, newLink); err != nil {
		return nil, err
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusCreated, "POST /v1/live-codes", string(in.RawBody))
	checker, outcome, err := s.links.Create(ctx, request, newLink)
	if err != nil {
		return nil, err
	}
	revision := feed.ToRevision(outcome.GetRevision())
	body, err := s.showLiveCode(ctx, checker.View, state.ToLink(outcome.GetLink(), revision))
	result := s.Finish(ctx, request, revision)
	return endpoint.AnswerCreated(result, body, "live-codes", string(body.Domain), string(body.Slug)), err
}

func (s *Service) listLiveCodes(ctx context.Context, _ *struct{}) (*listLiveCodesOutput, error) {
	return endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*listLiveCodesOutput, error) {
		presets, err := s.showPresets(ctx, r)
		if err != nil {
			return nil, err
		}
		liveCodes, err := s.showLiveCodes(endpoint.CallerOf(ctx), r)
		if err != nil {
			return nil, err
		}
		out := &listLiveCodesOutput{}
		out.Body.Presets = presets
		out.Body.LiveCodes = liveCodes
		return out, nil
	})
}

// showLiveCodes returns all live codes that somebody may see.
func (s *Service) showLiveCodes(caller endpoint.Caller, r raftstore.Reader) ([]liveCodeBody, error) {
	view, err := s.Catalog.Read(r)
	if err != nil {
		return nil, err
	}
	liveCodes, err := state.LiveCodes(r)
	if err != nil {
		return nil, err
	}
	bodies := []liveCodeBody{}
	for _, l := range liveCodes {
		if !caller.Grant().Reaches(string(l.Domain)) {
			continue
		}
		body, err := s.liveCodeOf(caller, r, view, l)
		if err != nil {
			return nil, err
		}
		bodies = append(bodies, body)
	}
	return bodies, nil
}

// readLiveCode returns a link that is a live code.
func (s *Service) readLiveCode(ctx context.Context, key link.Key) (*link.Link, *catalog.Checker, error) {
	l, checker, err := s.links.ReadLink(ctx, key)
	if err != nil {
		return nil, nil, err
	}
	if l.Live == nil {
		return nil, nil, endpoint.Problem(http.StatusNotFound,
			key.String()+" is an ordinary link, not a live code; PATCH /v1/links with live turns it into a live code")
	}
	return l, checker, nil
}

func (s *Service) getLiveCode(ctx context.Context, in *links.LinkPath) (*endpoint.Output[liveCodeBody], error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	l, checker, err := s.readLiveCode(ctx, key)
	if err != nil {
		return nil, err
	}
	body, err := s.showLiveCode(ctx, checker.View, l)
	return endpoint.Answer(endpoint.Found(l.Revision), body), err
}
