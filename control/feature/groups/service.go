package groups

import (
	"errors"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/groups/groupcode"
	"suodi/control/feature/links"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	links *links.Service
}

// New returns the feature for one node.
func New(core *endpoint.Core, links *links.Service) *Service {
	return &Service{Core: core, links: links}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	to.Explain(problemOf)
	s.registerLiveCodes(to)
	s.registerLiveSlots(to)
	s.registerPasses(to)
	s.registerLadders(to)
	s.registerCare(to)
	s.registerWeeks(to)
	s.registerWeekPictures(to)
	s.registerGroupMembers(to)
}

// problemOf gives the errors of the feature's rules their status.
func problemOf(err error) *huma.ErrorModel {
	if refused, ok := errors.AsType[*groupcode.PictureError](err); ok {
		detail := &huma.ErrorDetail{Location: "body", Message: string(refused.Fault)}
		return endpoint.Problem(http.StatusUnprocessableEntity, refused.Text, detail)
	}
	if refused, ok := errors.AsType[*groupcode.ReplacementError](err); ok {
		detail := &huma.ErrorDetail{Location: "body." + refused.Field, Message: refused.Note, Value: refused.Value}
		return endpoint.Problem(http.StatusUnprocessableEntity, refused.Reason, detail)
	}
	return nil
}

// resultOf returns the headers of the answer to a change of a link, for an answer with another body.
func resultOf(changed *links.LinkOutput) endpoint.ChangeResult {
	return endpoint.ChangeResult{Status: changed.Status, ETag: changed.ETag, Behind: changed.Behind}
}

// shortURL returns the URL that a link's visitors open.
func shortURL(view *catalog.View, l *link.Link) string {
	return view.BaseURL(l.Domain) + "/" + l.Slug.Escaped()
}
