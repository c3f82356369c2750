package clicks_test

import (
	"strconv"
	"testing"

	"suodi/control/protocol/clicks"
)

// Visitors who invent campaigns must not fill the memory, nor hide those that are known.
func TestRowTexts(t *testing.T) {
	t.Parallel()
	texts := &clicks.RowTexts{}
	spring := texts.Number(clicks.CampaignTable, "spring")
	for i := range 300_000 {
		texts.Number(clicks.CampaignTable, "invented "+strconv.Itoa(i))
	}
	one := texts.Number(clicks.CampaignTable, "one more")
	if names := texts.Names(clicks.CampaignTable); len(names) < 200_000 || len(names) > 290_000 || names[one] != clicks.Rest {
		t.Errorf("%d texts are kept", len(names))
	}
	if texts.Number(clicks.CampaignTable, "spring") != spring || texts.Number(clicks.ReferrerTable, "news.example") != 1 {
		t.Error("a real text is lost")
	}
}
