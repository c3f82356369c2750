package links

import (
	"context"

	"suodi/control/api/endpoint"
	"suodi/control/state"
	"suodi/control/state/search"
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
func (s *Service) listLinkValues(ctx context.Context, in *linkValuesInput) (*linkValuesOutput, error) {
	status, err := endpoint.Local(ctx, s.Core, s.Search.Update)
	if err != nil {
		return nil, err
	}
	out := &linkValuesOutput{}
	out.Body.Values = []linkValue{}
	if status == search.Missing {
		out.Body.Preparing = true
		return out, nil
	}
	grant := endpoint.CallerOf(ctx).Grant()
	query := state.LinkQuery{Within: grant.Domains, See: grant.See}
	values, err := s.Search.Values(query, termKinds[in.Of], in.Part, in.Limit)
	for _, value := range values {
		out.Body.Values = append(out.Body.Values, linkValue(value))
	}
	return out, err
}

func (s *Service) registerLinkValues(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-link-values", "GET /v1/links/values", "links",
		"List the tags, campaigns or UTM values in use",
	), s.listLinkValues)
}
