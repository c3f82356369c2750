package kituse

import (
	"cmp"
	"slices"
	"strings"

	"suodi/control/feature/kits/kit"
	"suodi/control/state"
)

func namesPartner(tag string) bool { return strings.HasPrefix(tag, state.PartnerTag) }

// PortableTags returns the tags that go into a kit. Those of partners do not: they would earn somebody commissions.
func PortableTags(tags []string) []string { return slices.DeleteFunc(slices.Clone(tags), namesPartner) }

// PortableCampaign returns the fields that a campaign has in a kit with some links. Its dates are left out.
func PortableCampaign(campaign *state.Campaign, kitLinks []string) map[string]any {
	fields := map[string]any{
		"name":   campaign.GetName(),
		"title":  campaign.GetTitle(),
		"goal":   campaign.GetGoal(),
		"target": campaign.GetTarget(),
	}
	if tag := campaign.GetTag(); tag != "" && !namesPartner(tag) {
		fields["tag"] = tag
		return fields
	}
	isOutside := func(name string) bool { return !slices.Contains(kitLinks, name) }
	links := slices.DeleteFunc(slices.Clone(campaign.GetLinks()), isOutside)
	if len(links) == 0 {
		links = kitLinks // Without any, it would be about all links of whoever uses the kit.
	}
	fields["links"] = links
	return fields
}

// CampaignOmissions returns what PortableCampaign leaves out.
func CampaignOmissions(campaign *state.Campaign, kitLinks []string) (all []kit.Omission) {
	title := cmp.Or(campaign.GetTitle(), campaign.GetName())
	if campaign.GetStart() != "" || campaign.GetEnd() != "" {
		all = append(all, kit.Omission{Of: title, What: "dates"})
	}
	if namesPartner(campaign.GetTag()) {
		all = append(all, kit.Omission{Of: title, What: "partner"})
	}
	for _, name := range campaign.GetLinks() {
		if !slices.Contains(kitLinks, name) {
			all = append(all, kit.Omission{Of: title, What: "link", Name: name})
		}
	}
	return all
}
