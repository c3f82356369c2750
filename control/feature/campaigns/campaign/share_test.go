package campaign_test

import (
	"testing"

	"suodi/control/feature/campaigns/campaign"
)

// A shared page has no slugs, not even in the source of a visit from a group that does not exist.
func TestShareHidesSlugsOfGroups(t *testing.T) {
	t.Parallel()
	for source, want := range map[string]string{"secret.9": "#9", "qr:secret.12": "#12", "newsletter": "newsletter", "t.co": "t.co"} {
		results := campaign.Results{Breakdowns: []campaign.Breakdown{{By: "source", Values: []campaign.Portion{{Value: source}}}}}
		results.Share()
		if got := results.Breakdowns[0].Values[0].Value; got != want {
			t.Errorf("%s is shown as %s; want %s", source, got, want)
		}
	}
}

func TestShareNamesUntitledLinks(t *testing.T) {
	t.Parallel()
	results := campaign.Results{
		Links: []campaign.Place{{Slug: "secret", Title: "secret", Channel: "newsletter · mail"}},
	}
	results.Share()
	if got := results.Links[0].Title; got != "newsletter · mail" {
		t.Errorf("it is called %q", got)
	}
}

func TestHiddenValuesAreNotInDays(t *testing.T) {
	t.Parallel()
	results := campaign.Results{Days: []campaign.Day{{Values: []campaign.Value{{Currency: "EUR", Amount: 5}}}}}
	results.HideValues()
	if left := results.Days[0].Values; len(left) > 0 {
		t.Errorf("left are %v", left)
	}
}
