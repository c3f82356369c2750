package groups

import (
	"context"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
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
}

// showSlots returns the groups of a live code.
func showSlots(r raftstore.Reader, v *catalog.View, l *link.Link, now time.Time) (slots []slotBody, err error) {
	due, err := state.Due(r, l, now)
	if err != nil {
		return nil, err
	}
	slots = make([]slotBody, len(l.Live.Slots))
	today := link.DayOf(now.In(v.TimeZones()(l.Domain)))
	open := map[string]bool{} // topics that have a group already
	for i := range l.Live.Slots {
		s := &slots[i]
		s.Slot, s.State = l.Live.Slots[i], "open"
		for _, d := range due {
			s.Due = s.Due || d.GetId() == s.ID
		}
		if s.Joined, err = state.Joined(r, l, s.ID); err != nil {
			return nil, err
		}
		if s.Size > 0 || s.Daily > 0 {
			shown, left, err := state.SlotShown(r, l, &s.Slot, today, now)
			if err != nil {
				return nil, err
			}
			s.Shown, s.Left = &shown, new(uint32(left))
			s.Few = state.HasFewPlaces(&s.Slot, *s.Left)
			switch {
			case s.Daily == 0 && (s.Places() == 0 || *s.Left == 0 && s.Joined != nil && *s.Joined >= s.Size):
				s.State = "full"
			case *s.Left == 0:
				s.State = "shown"
			}
		}
		switch {
		case s.Paused:
			s.State = "paused"
		case s.URL == "":
			s.State = "waiting"
		case s.Ends != nil && !now.Before(*s.Ends):
			s.State = "ended"
		case v.IsBlocked(s.URL):
			s.State = "blocked"
		}
		if s.State == "open" {
			s.Current = showsPage(l, now) && !open[""] && !open[s.Topic]
			open[s.Topic] = true
		}
	}
	return slots, nil
}

// showsPage reports whether visitors of a live code get its page.
func showsPage(l *link.Link, now time.Time) bool {
	return l.State == link.StateActive && (l.NotBefore == nil || !now.Before(*l.NotBefore)) && (l.NotAfter == nil || now.Before(*l.NotAfter))
}

func (s *Service) showLiveCode(ctx context.Context, v *catalog.View, l *link.Link) (body liveCodeBody, err error) {
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) (err error) {
		body, err = liveCodeOf(endpoint.CallerOf(ctx), r, v, l)
		return err
	})
	return body, err
}

// liveCodeOf returns a live code as somebody sees it.
func liveCodeOf(c endpoint.Caller, r raftstore.Reader, v *catalog.View, l *link.Link) (liveCodeBody, error) {
	slots, err := showSlots(r, v, l, time.Now())
	for i := range slots {
		if !c.SeesClicks() {
			slots[i].Joined, slots[i].Shown, slots[i].Left = nil, nil, nil
		}
	}
	return liveCodeBody{
		Domain: l.Domain, Slug: l.Slug, ShortURL: v.BaseURL(l.Domain) + "/" + l.Slug.Escaped(), Space: v.ShowSpace(l.Space), Title: l.Title, State: l.State,
		Notice: l.Live.Notice, Keep: l.Live.Keep, Slots: slots, Fallback: fallbackBody{l.URL},
		Kind: l.Live.Kind, Next: l.Live.Next, Farewell: l.Live.Farewell, Rules: l.Live.Rules, Welcome: l.Live.Welcome, Pass: l.Live.Pass, NotAfter: l.NotAfter,
	}, err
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
	b := &in.Body
	fields, err := s.withPreset(ctx, &links.NewLink{LinkFields: catalog.LinkFields{
		Domain: b.Domain, Slug: b.Slug, Space: b.Space, Title: b.Title, URL: b.Fallback.URL,
		Live: &link.Live{Notice: b.Notice, Keep: b.Keep, Slots: b.Slots, Kind: b.Kind, Next: b.Next, Farewell: b.Farewell, Lasts: b.Lasts, Pass: b.Pass},
	}})
	if err != nil {
		return nil, err
	}
	if err := s.links.Prescribe(ctx, fields); err != nil {
		return nil, err
	}
	r := endpoint.NewRequest(in.WriteInput, http.StatusCreated, "POST /v1/live-codes", string(in.RawBody))
	d, out, err := s.links.CreateHere(ctx, r, fields)
	if err != nil {
		return nil, err
	}
	revision := feed.ToRevision(out.GetRevision())
	body, err := s.showLiveCode(ctx, d.View, state.ToLink(out.GetLink(), revision))
	return endpoint.AnswerCreated(s.Finish(ctx, r, revision), body, "live-codes", string(body.Domain), string(body.Slug)), err
}

func (s *Service) listLiveCodes(ctx context.Context, _ *struct{}) (*listLiveCodesOutput, error) {
	out := &listLiveCodesOutput{}
	out.Body.LiveCodes = []liveCodeBody{}
	c := endpoint.CallerOf(ctx)
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		if out.Body.Presets, err = presetsOf(r); err != nil {
			return err
		}
		links, err := state.LiveCodes(r)
		for _, l := range links {
			if !c.Grant().Reaches(string(l.Domain)) {
				continue
			}
			body, err := liveCodeOf(c, r, view, l)
			if err != nil {
				return err
			}
			out.Body.LiveCodes = append(out.Body.LiveCodes, body)
		}
		return err
	})
	return out, err
}

// readLiveCode returns a link that is a live code.
func (s *Service) readLiveCode(ctx context.Context, key link.Key) (*link.Link, *catalog.Checker, error) {
	l, d, err := s.links.ReadLink(ctx, key)
	if err == nil && l.Live == nil {
		err = endpoint.Problem(http.StatusNotFound, key.String()+" is an ordinary link, not a live code; PATCH /v1/links with live turns it into a live code")
	}
	return l, d, err
}

func (s *Service) getLiveCode(ctx context.Context, in *links.LinkPath) (*endpoint.Output[liveCodeBody], error) {
	key, err := in.Key()
	if err != nil {
		return nil, err
	}
	l, d, err := s.readLiveCode(ctx, key)
	if err != nil {
		return nil, err
	}
	body, err := s.showLiveCode(ctx, d.View, l)
	return endpoint.Answer(endpoint.Found(l.Revision), body), err
}
