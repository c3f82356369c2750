package groups

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/lib/qr"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

const (
	// maxSlotPicture is the largest picture of a group's code, in bytes. Those that phones save have
	// some hundred kilobytes.
	maxSlotPicture = 5 << 20
	// wechatEnds is how long a WeChat group's code is shown after it was created. It works for seven
	// days; the margin keeps visitors from being shown an expired one.
	wechatEnds = 6*24*time.Hour + 12*time.Hour
)

// SlotPath names one group of a live code.
type SlotPath struct {
	links.LinkPath
	Slot uint32 `path:"slot" doc:"The group's id."`
}

// slotView is a group with the context that is needed to replace its code.
type slotView struct {
	Domain   link.Domain `json:"domain"`
	Slug     link.Slug   `json:"slug"`
	Title    string      `json:"title"`
	ShortURL string      `json:"short_url"`
	TimeZone string      `json:"time_zone" doc:"Time zone of the domain."`
	Open     bool        `json:"open" doc:"Whether visitors get the live code's page: it is neither paused nor ended."`
	Pass     bool        `json:"pass" doc:"Whether visitors need a pass to see a code."`
	Slot     slotBody    `json:"slot"`
	Picture  string      `json:"picture" doc:"The group's code as a data URL; empty without one."`
}

// readCode is a code read from a picture.
type readCode struct {
	URL     string     `json:"url" doc:"URL in the code."`
	WeChat  bool       `json:"wechat" doc:"Whether it is the code of a WeChat group, which works for seven days."`
	Same    bool       `json:"same" doc:"Whether the group already has this code. Setting it again changes only its end time."`
	UsedBy  *string    `json:"used_by" doc:"Group of another live code that has this code; null: none; empty: one that you cannot see."`
	Ends    *time.Time `json:"ends" doc:"Suggested time to stop showing the code, based on the age of the picture, or the group's current time if it already has this code; null: never."`
	Picture string     `json:"picture" doc:"The code as visitors will see it, as a data URL."`
}

type readSlotInput struct {
	SlotPath
	Made    int64 `query:"made" doc:"Modification time of the picture file, in Unix seconds; default: now."`
	RawBody []byte
}

// newCode is a new code for a group.
type newCode struct {
	URL  string     `json:"url" doc:"URL in the code, as read from its picture."`
	Ends *time.Time `json:"ends,omitempty" doc:"When to stop showing it; default: six and a half days from now for a WeChat group, otherwise never."`
}

type putSlotInput struct {
	SlotPath
	endpoint.WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the link's current ETag."`
	Body    struct {
		Codes   []newCode `json:"codes" minItems:"1" maxItems:"16" doc:"The first code is for this group. Further codes go, in order, to the groups after it that are waiting for a code, and then to new groups."`
		Members *uint32   `json:"members,omitempty" doc:"Number of members in the group today, used to calculate the places left. If left out, counting continues from the previous number; if few places are left, the request is rejected."`
		Another bool      `json:"another,omitempty" doc:"Whether the code is for a different group; if so, the count starts again at 0."`
	}
	RawBody []byte
}

type signSlotOutput struct {
	Body struct {
		Token   string    `json:"token" doc:"Bearer token for requests; also used after the # in the URL of the console's /replace page."`
		Expires time.Time `json:"expires"`
	}
}

func (s *Service) registerLiveSlots(to *endpoint.Operations) {
	const path = "/v1/live-codes/{domain}/{slug}/slots/{slot}"
	endpoint.Register(to, endpoint.Operation(
		"get-live-slot", "GET "+path, "live codes",
		"Show a group of a live code",
	), s.getSlot)
	read := endpoint.Operation(
		"read-live-slot-code", "POST "+path+"/read", "live codes",
		"Read a group's QR code from a picture",
	)
	read.Description = "Changes nothing. Rejects pictures without a code or with several codes, and codes that point to this service, belong to another group or have expired."
	read.RequestBody = links.PictureBody("A PNG, JPEG, GIF or WebP picture of at most 5 MiB.")
	limitPicture(&read)
	endpoint.Register(to, read, s.readSlotCode)
	endpoint.Register(to, endpoint.Operation(
		"put-live-slot-code", "PUT "+path+"/code", "live codes",
		"Replace a group's code",
	), s.putSlotCode)
	endpoint.Register(to, endpoint.Operation(
		"update-live-slot", "PATCH "+path, "live codes",
		"Change the settings of a group",
	), s.updateSlot)
	endpoint.Register(to, endpoint.Operation(
		"delete-live-slot", "DELETE "+path, "live codes",
		"Remove a group from a live code",
	), s.deleteSlot)
	endpoint.Register(to, endpoint.Operation(
		"undo-live-slot-code", "POST "+path+"/undo", "live codes",
		"Restore the code that was replaced",
	), s.undoSlotCode)
	renew := endpoint.Operation(
		"renew-live-links", "POST /v1/live-links/renew", "live codes",
		"Revoke all links that let staff replace groups' codes",
	)
	renew.DefaultStatus = http.StatusNoContent
	renew.Description = "Use this if a link was sent to the wrong people. The next reminder contains new links."
	endpoint.Register(to, renew, s.renewSlotLinks)
	endpoint.Register(to, endpoint.Operation(
		"sign-live-slot", "POST "+path+"/link", "live codes",
		"Create a link that lets staff replace the group's code",
	), s.signSlot)
}

// slotKey returns the link of a group, if the caller may access the group.
func (s *Service) slotKey(ctx context.Context, in SlotPath) (link.Key, error) {
	key, err := in.Key()
	if pass := endpoint.CallerOf(ctx).StaffLink(); err == nil && pass != nil && (pass.Domain != string(key.Domain) || pass.Slug != string(key.Slug) || pass.Slot != in.Slot) {
		err = endpoint.Problem(http.StatusForbidden, "this link is for another group")
	}
	return key, err
}

// findSlot returns a live code and one of its groups.
func (s *Service) findSlot(ctx context.Context, in SlotPath) (*link.Link, *link.Slot, *catalog.Checker, error) {
	key, err := s.slotKey(ctx, in)
	if err != nil {
		return nil, nil, nil, err
	}
	l, d, err := s.readLiveCode(ctx, key)
	if err != nil {
		return nil, nil, nil, err
	}
	if pass := endpoint.CallerOf(ctx).StaffLink(); pass != nil && pass.Link != l.ID {
		return nil, nil, nil, endpoint.Problem(http.StatusForbidden, "this link is for a live code that no longer exists")
	}
	slot := l.Live.FindSlot(in.Slot)
	if slot == nil {
		return nil, nil, nil, endpoint.Problem(http.StatusNotFound, fmt.Sprintf("%s has no group %d", key, in.Slot))
	}
	return l, slot, d, nil
}

func (s *Service) getSlot(ctx context.Context, in *SlotPath) (*endpoint.Output[slotView], error) {
	l, _, d, err := s.findSlot(ctx, *in)
	if err != nil {
		return nil, err
	}
	body, err := s.showSlot(ctx, d, l, in.Slot)
	return endpoint.Answer(endpoint.Found(l.Revision), body), err
}

func (s *Service) showSlot(ctx context.Context, d *catalog.Checker, l *link.Link, id uint32) (body slotView, err error) {
	live, err := s.showLiveCode(ctx, d.View, l)
	if err != nil {
		return body, err
	}
	body = slotView{Domain: l.Domain, Slug: l.Slug, Title: l.Title, ShortURL: live.ShortURL, TimeZone: cmp.Or(d.Domains[l.Domain].GetTimeZone(), "UTC"), Open: showsPage(l, time.Now()), Pass: l.Live.Pass}
	if at := slices.IndexFunc(live.Slots, func(s slotBody) bool { return s.ID == id }); at >= 0 {
		body.Slot = live.Slots[at]
	}
	if body.Slot.URL != "" {
		body.Picture, err = drawSlot(body.Slot.URL)
	}
	return body, err
}

// drawSlot returns a QR code of a group's URL as a data URL.
func drawSlot(url string) (string, error) {
	code, err := qr.Encode(url, qr.Options{})
	if err != nil {
		return "", err
	}
	var b bytes.Buffer
	err = code.PNG(&b)
	return "data:image/png;base64," + base64.StdEncoding.EncodeToString(b.Bytes()), err
}

// readSlotCode reads the only code in a picture, and refuses it if the group cannot have it.
func (s *Service) readSlotCode(ctx context.Context, in *readSlotInput) (*endpoint.Output[readCode], error) {
	l, slot, d, err := s.findSlot(ctx, in.SlotPath)
	if err != nil {
		return nil, err
	}
	done, err := s.links.TakePicture(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	results, err := qr.Decode(ctx, bytes.NewReader(in.RawBody), qr.Limits{Bytes: maxSlotPicture})
	switch {
	case errors.Is(err, qr.ErrNoCode):
		return nil, slotProblem("no-code", "there is no QR code in the picture; save the group's code in the app and choose that picture")
	case errors.Is(err, qr.ErrTooLarge):
		return nil, slotProblem("too-large", err.Error())
	case errors.Is(err, qr.ErrNotPicture):
		return nil, slotProblem("no-picture", err.Error())
	case err != nil:
		return nil, err
	}
	texts := map[string]bool{}
	for _, r := range results {
		texts[r.Text] = true
	}
	if len(texts) > 1 {
		return nil, slotProblem("several-codes", fmt.Sprintf("there are %d codes in the picture; crop it to the group's code", len(texts)))
	}
	to, err := link.ParseDestination(results[0].Address, d.DestinationPolicy())
	if results[0].Kind != qr.URL {
		return nil, slotProblem("no-group", "the code contains no URL, so it cannot be a group's code")
	}
	if err != nil {
		if _, wrong := link.ParseDestination(results[0].Address, link.DestinationPolicy{}); wrong == nil {
			return nil, slotProblem("own-domain", "the code points to this service, like the one on the poster; choose the group's code")
		}
		return nil, slotProblem("not-possible", "the code cannot belong to a group: "+err.Error())
	}
	if d.IsBlocked(to.URL) {
		return nil, slotProblem("blocked", "the code points to an address on a block list; choose another group's code")
	}
	zone := d.TimeZones()(l.Domain)
	now := time.Now()
	out := readCode{URL: to.URL, WeChat: isWeChatGroup(to.URL), Same: to.URL == slot.URL}
	if !out.Same {
		if err := s.checkFresh(ctx, l, to.URL, zone); err != nil {
			return nil, err
		}
		if out.UsedBy, err = s.otherGroup(ctx, l, to.URL); err != nil {
			return nil, err
		}
	}
	if out.WeChat {
		made := now
		if at := time.Unix(in.Made, 0); in.Made > 0 && at.Before(now) {
			made = at
		}
		ends := made.Add(wechatEnds).UTC().Truncate(time.Hour)
		if !ends.After(now) {
			return nil, slotProblem("ended", "the picture is from "+made.In(zone).Format(time.DateOnly)+", and a WeChat group's code only works for seven days; save a new code in the group")
		}
		out.Ends = &ends
	}
	if out.Same { // saving the picture again does not extend the code
		out.Ends = cmp.Or(slot.Ends, out.Ends)
	}
	out.Picture, err = drawSlot(out.URL)
	return endpoint.Answer(endpoint.Found(l.Revision), out), err
}

// slotProblem refuses a picture. kind identifies the reason for programs that translate it.
func slotProblem(kind, detail string) error {
	return endpoint.Problem(http.StatusUnprocessableEntity, detail, &huma.ErrorDetail{Location: "body", Message: kind})
}

func isWeChatGroup(url string) bool { return strings.HasPrefix(url, "https://weixin.qq.com/g/") }

// checkFresh refuses a code that another group of the link has, or that has ended.
func (s *Service) checkFresh(ctx context.Context, l *link.Link, url string, zone *time.Location) error {
	for _, other := range l.Live.Slots {
		if other.URL == url {
			return slotProblem("other-group", "this is the code of "+other.Name)
		}
	}
	versions, _, err := s.links.ReadVersions(ctx, l.Key())
	if err != nil {
		return err
	}
	for _, v := range versions {
		if v.Link.Live == nil {
			continue
		}
		for _, old := range v.Link.Live.Slots {
			if old.URL == url && old.Ends != nil && old.Ends.Before(time.Now()) {
				return slotProblem("ended", "this code expired on "+old.Ends.In(zone).Format(time.DateOnly)+"; save the group's new code and choose that picture")
			}
		}
	}
	return nil
}

// otherGroup returns the name of a group with this code that belongs to another live code, as readCode shows it.
func (s *Service) otherGroup(ctx context.Context, l *link.Link, url string) (name *string, err error) {
	grant := endpoint.CallerOf(ctx).Grant()
	err = s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		links, err := state.AllStaffLinks(r)
		for _, other := range links {
			if other.Live == nil || other.ID == l.ID || !showsPage(other, s.Now()) {
				continue
			}
			for _, slot := range other.Live.Slots {
				switch {
				case slot.URL != url || slot.Daily > 0: // colleagues add people from several posters
				case endpoint.CallerOf(ctx).StaffLink() != nil || !grant.Reaches(string(other.Domain)) || !grant.See.Has(string(other.Domain), other.Space, other.CreatedBy):
					name = cmp.Or(name, new(""))
				case strings.Contains(slot.Name, other.Title):
					name = &slot.Name
				default:
					name = new(other.Title + " " + slot.Name)
				}
			}
		}
		return err
	})
	return name, err
}

// replace sets a group's new code. Further codes are for the groups after it that wait for one, and
// then for new groups. left is the number of places that the group has left.
func (in *putSlotInput) replace(l *link.Link, left uint32, now time.Time) error {
	live := *l.Live
	live.Slots = slices.Clone(live.Slots)
	at := slices.IndexFunc(live.Slots, func(s link.Slot) bool { return s.ID == in.Slot })
	slot := &live.Slots[at]
	begin := now.UTC().Truncate(time.Second)
	switch {
	case in.Body.Another:
		slot.Since, slot.Counted, slot.Members = &begin, &begin, 0
		slot.Care, slot.Cared = "", nil
	case in.Body.Members == nil && state.HasFewPlaces(slot, left):
		return endpoint.Problem(http.StatusUnprocessableEntity, fmt.Sprintf("the group has few places left (%d); enter how many members it has today, or say that the code is for a different group", left),
			&huma.ErrorDetail{Location: "body.members", Message: "is required, unless you set another=true"})
	}
	if in.Body.Members != nil {
		slot.Members, slot.Counted = *in.Body.Members, &begin
		if slot.Size > 0 && slot.Places() == 0 {
			return endpoint.Problem(http.StatusUnprocessableEntity, fmt.Sprintf("a group with %d members can no longer be joined with a code; choose another group's code", slot.Members),
				&huma.ErrorDetail{Location: "body.members", Message: "leaves no places", Value: slot.Members})
		}
	}
	like, last := *slot, at // the model for new groups, and the index of the last one that got a code
	name := slot.Name
	for i, code := range in.Body.Codes {
		ends := code.Ends
		if ends == nil && isWeChatGroup(code.URL) {
			ends = new(begin.Add(wechatEnds))
		}
		if ends != nil && !ends.After(now) {
			return endpoint.Problem(http.StatusUnprocessableEntity, "the code has already expired; save the group's new code",
				&huma.ErrorDetail{Location: fmt.Sprintf("body.codes[%d].ends", i), Message: "is in the past", Value: ends})
		}
		if i == 0 {
			slot.URL, slot.Ends, slot.Paused = code.URL, ends, false
			continue
		}
		if waits := slices.IndexFunc(live.Slots[last+1:], func(s link.Slot) bool { return s.URL == "" && !s.Paused && s.Topic == like.Topic }); waits >= 0 {
			last += 1 + waits
			live.Slots[last].URL, live.Slots[last].Ends = code.URL, ends
			continue
		}
		for name = nextName(name); slices.ContainsFunc(live.Slots, func(s link.Slot) bool { return s.Name == name }); {
			name = nextName(name)
		}
		last++
		live.Slots = slices.Insert(live.Slots, last, link.Slot{Name: name, URL: code.URL, Ends: ends, Topic: like.Topic, Size: like.Size, Daily: like.Daily})
	}
	l.Live = &live
	return nil
}

// nextName increments the number at the end of a group's name.
func nextName(name string) string {
	digits := len(name)
	for digits > 0 && name[digits-1] >= '0' && name[digits-1] <= '9' {
		digits--
	}
	number, err := strconv.Atoi(name[digits:])
	if err != nil {
		return name + " 2"
	}
	return name[:digits] + strconv.Itoa(number+1)
}

func (s *Service) putSlotCode(ctx context.Context, in *putSlotInput) (*endpoint.Output[slotView], error) {
	r := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/live-codes/code", in.Domain, in.Slug, fmt.Sprint(in.Slot), in.IfMatch, string(in.RawBody))
	changed, err := s.changeSlot(ctx, r, in.SlotPath, in.IfMatch, func(l *link.Link, left uint32) error {
		closedItself, err := s.closedItself(ctx, l)
		if err != nil {
			return err
		}
		if err := in.replace(l, left, time.Now()); err != nil {
			return err
		}
		return s.closeEmptied(ctx, l, closedItself, false)
	})
	return s.slotChanged(ctx, in.Slot, changed, err)
}

// limitPicture limits an operation to pictures of maxSlotPicture. Up to MaxPicture its handler
// refuses larger ones, and beyond that they are not read; both name the same limit.
func limitPicture(op *huma.Operation) {
	op.MaxBodyBytes = links.MaxPicture
	op.Metadata = map[string]any{endpoint.TooLargeDetail: qr.TooManyBytes(maxSlotPicture).Error()}
}
