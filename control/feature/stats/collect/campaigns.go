package collect

import (
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
)

// The number of campaigns with their own totals must be limited: visitors can invent any number, and
// mailing tools may use one per recipient. All are included in the domain's total.
const (
	// maxCampaigns is how many campaigns per domain and day get totals on each node however rarely
	// they are clicked. Further ones need more clicks.
	maxCampaigns = 500
	// minCampaignClicks is how many clicks a further campaign needs, which are not in its own total. It
	// doubles after every campaignsPerDoubling further campaigns.
	minCampaignClicks    = 10
	campaignsPerDoubling = 100
	// maxCandidates is how many campaigns without totals are tracked.
	maxCandidates = 10_000
)

// campaigns tracks the campaigns of the newest days. Only Collector.Run uses it.
type campaigns struct {
	newest clicks.Day
	days   map[campaignDay]*dayCampaigns
}

type campaignDay struct {
	day    clicks.Day
	domain link.Domain
}

type dayCampaigns struct {
	admitted   map[string]struct{}
	candidates map[string]uint64 // clicks by name
}

// admit reports whether a campaign gets its own totals; clicked is the number of new
// clicks.
func (c *campaigns) admit(head clicks.Head, clicked uint64) bool {
	if head.Day > c.newest || c.days == nil {
		c.newest = max(c.newest, head.Day)
		kept := map[campaignDay]*dayCampaigns{}
		for day, names := range c.days {
			if day.day+2 >= c.newest {
				kept[day] = names
			}
		}
		c.days = kept
	}
	of := campaignDay{head.Day, head.Domain}
	names := c.days[of]
	if names == nil {
		names = &dayCampaigns{admitted: map[string]struct{}{}, candidates: map[string]uint64{}}
		c.days[of] = names
	}
	return names.admit(head.Name, clicked)
}

func (d *dayCampaigns) admit(name string, clicked uint64) bool {
	if _, known := d.admitted[name]; known {
		return true
	}
	if further := len(d.admitted) - maxCampaigns; further >= 0 {
		if len(d.candidates) >= maxCandidates {
			clear(d.candidates) // frequent ones soon return
		}
		if d.candidates[name] += clicked; d.candidates[name] < minCampaignClicks<<min(further/campaignsPerDoubling, 50) {
			return false
		}
		delete(d.candidates, name)
	}
	d.admitted[name] = struct{}{}
	return true
}
