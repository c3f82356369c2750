package groups

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	"suodi/control/api/endpoint"
	"suodi/control/feature/groups/livecode"
	"suodi/control/feature/links"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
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
	pass := endpoint.CallerOf(ctx).StaffLink()
	if err != nil || pass == nil {
		return key, err
	}
	if pass.Domain != string(key.Domain) || pass.Slug != string(key.Slug) || pass.Slot != in.Slot {
		return key, endpoint.Problem(http.StatusForbidden, "this link is for another group")
	}
	return key, nil
}

// foundSlot is a group with its live code, and a checker for changes to that.
type foundSlot struct {
	link    *link.Link
	slot    *link.Slot
	checker *catalog.Checker
}

// findSlot returns the latest state of the group that a path names.
func (s *Service) findSlot(ctx context.Context, in SlotPath) (foundSlot, error) {
	key, err := s.slotKey(ctx, in)
	if err != nil {
		return foundSlot{}, err
	}
	l, checker, err := s.readLiveCode(ctx, key)
	if err != nil {
		return foundSlot{}, err
	}
	if pass := endpoint.CallerOf(ctx).StaffLink(); pass != nil && pass.Link != l.ID {
		return foundSlot{}, endpoint.Problem(http.StatusForbidden, "this link is for a live code that no longer exists")
	}
	slot := l.Live.FindSlot(in.Slot)
	if slot == nil {
		return foundSlot{}, endpoint.Problem(http.StatusNotFound, fmt.Sprintf("%s has no group %d", key, in.Slot))
	}
	return foundSlot{link: l, slot: slot, checker: checker}, nil
}

func (s *Service) getSlot(ctx context.Context, in *SlotPath) (*endpoint.Output[slotView], error) {
	found, err := s.findSlot(ctx, *in)
	if err != nil {
		return nil, err
	}
	body, err := s.showSlot(ctx, found.checker.View, found.link, in.Slot)
	return endpoint.Answer(endpoint.Found(found.link.Revision), body), err
}

func (s *Service) showSlot(ctx context.Context, view *catalog.View, l *link.Link, slotID uint32) (slotView, error) {
	liveCode, err := s.showLiveCode(ctx, view, l)
	if err != nil {
		return slotView{}, err
	}
	body := slotView{
		Domain:   l.Domain,
		Slug:     l.Slug,
		Title:    l.Title,
		ShortURL: liveCode.ShortURL,
		TimeZone: cmp.Or(view.Domains[l.Domain].GetTimeZone(), "UTC"),
		Open:     livecode.ShowsPage(l, s.Now()),
		Pass:     l.Live.Pass,
	}
	if at := slices.IndexFunc(liveCode.Slots, func(slot slotBody) bool { return slot.ID == slotID }); at >= 0 {
		body.Slot = liveCode.Slots[at]
	}
	if body.Slot.URL != "" {
		body.Picture, err = drawCode(body.Slot.URL)
	}
	return body, err
}
