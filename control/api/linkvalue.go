package api

import (
	"context"
	"net/http"

	"suodi/control/state"
	"suodi/control/state/search"
	"suodi/raftstore"
)

type linkValuesInput struct {
	Of    string `query:"of" required:"true" enum:"tag,campaign,utm_source,utm_medium,utm_campaign,space,person" doc:"Field whose values to list. person: ids of the people who created the links."`
	Part  string `query:"q" maxLength:"200" doc:"Only values with this text, ignoring case and diacritics."`
	Limit int    `query:"limit" default:"50" minimum:"1" maximum:"1000" doc:"Maximum number of values."`
}

// linkValue is a value of a field, and how many links have it.
type linkValue struct {
	Value string `json:"value"`
	Links int    `json:"links" doc:"Number of links with this value."`
}

type linkValuesOutput struct {
	Body struct {
		Values    []linkValue `json:"values" doc:"Most frequent first."`
		Preparing bool        `json:"preparing,omitempty" doc:"Whether the node is new and still building its search index: values are not available yet."`
	}
}

// termKinds are the fields whose values are listed.
var termKinds = map[string]state.TermKind{
	"tag": state.TermTag, "campaign": state.TermCampaign,
	"space": state.TermSpace, "person": state.TermPerson,
	"utm_source": state.TermSource, "utm_medium": state.TermMedium, "utm_campaign": state.TermUTMCampaign,
}

// listLinkValues lists the values of a field, so that people who fill it in use the same spelling as
// others.
func (s *service) listLinkValues(ctx context.Context, in *linkValuesInput) (*linkValuesOutput, error) {
	out := &linkValuesOutput{}
	out.Body.Values = []linkValue{}
	return out, s.backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		status, err := s.search.Update(r)
		if err != nil || status == search.Missing {
			out.Body.Preparing = err == nil
			return err
		}
		found, err := s.search.Values(state.LinkQuery{Within: callerOf(ctx).grant.Domains, See: callerOf(ctx).grant.See}, termKinds[in.Of], in.Part, in.Limit)
		for _, v := range found {
			out.Body.Values = append(out.Body.Values, linkValue(v))
		}
		return err
	})
}

func (s *service) linkValues(to *operations) {
	register(to, operation("list-link-values", http.MethodGet, "/v1/links/values", "List the tags, campaigns or UTM values in use", "links"), s.listLinkValues)
}
