package question

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"suodi/control/access/auth"
	"suodi/control/feature/stats/report"
	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// defaultDays is how many days a filter without a first day selects.
const defaultDays = 30

// Filter selects clicks.
type Filter struct {
	Domain  string   `query:"domain" doc:"Only clicks on this domain; default: all domains, or the default domain if slug is given."`
	Slug    string   `query:"slug" maxLength:"2000" doc:"Only clicks on this link."`
	Tag     string   `query:"tag" maxLength:"64" doc:"Only clicks on links that currently have this tag."`
	Space   string   `query:"space" maxLength:"63" doc:"Only clicks on links in this space."`
	Links   []string `query:"link,explode" maxItems:"1000" doc:"Only clicks on these links, such as go.example.com/poster. With \"saved\", they must be links of that campaign."`
	Saved   string   `query:"saved" maxLength:"63" doc:"Only clicks on the links of this saved campaign, during its period unless you specify another."`
	Missing bool     `query:"missing" doc:"Only visits to slugs that do not exist. Other figures do not include these."`
	From    string   `query:"from" maxLength:"40" doc:"First day, such as 2026-12-01, in the domain's time zone; default: calculated from days."`
	To      string   `query:"to" maxLength:"40" doc:"Last day; default: today."`
	Days    int      `query:"days" minimum:"1" maximum:"3660" doc:"Number of days up to and including the last one, if \"from\" is left out; default: 30, or all days of the saved campaign."`
	Properties
}

// NamesDays reports whether the filter says which days it is about.
func (f Filter) NamesDays() bool { return f.From != "" || f.To != "" || f.Days != 0 }

// selections returns in how many ways the filter chooses its links. Links may narrow down a saved campaign.
func (f Filter) selections() int {
	ownLinks := len(f.Links) > 0 && f.Saved == ""
	count := 0
	for _, given := range []bool{f.Slug != "", f.Tag != "", f.Space != "", ownLinks, f.Saved != "", f.Missing} {
		if given {
			count++
		}
	}
	return count
}

// ofCampaign returns the filter for the links and days of a campaign. Days that f names itself are kept, and so are
// links, if they are the campaign's.
func (f Filter) ofCampaign(r raftstore.Reader, now time.Time, view *catalog.View, c *state.Campaign) (Filter, error) {
	for _, name := range f.Links {
		if !mayBelongTo(r, c, name) {
			return f, invalid("link", name, "is not a link of this campaign")
		}
	}
	if len(f.Links) == 0 {
		f.Links = c.GetLinks()
	}
	f.Saved = ""
	f.Tag = c.GetTag()
	f.Space = c.GetSpace()
	f.Domain = c.OnDomain()
	if c.GetUtmCampaign() != "" {
		f.Campaign = []string{c.GetUtmCampaign()}
	}
	zone := view.TimeZones()(link.Domain(f.Domain))
	today := DayIn(now, zone).String()
	firstDay := FirstDay(c, zone)
	if f.From == "" && f.Days == 0 && firstDay != "" {
		f.From = min(firstDay, today)
	}
	if f.To == "" && c.GetEnd() != "" && c.GetEnd() < today {
		f.To = max(c.GetEnd(), f.From)
	}
	return f, nil
}

// mayBelongTo reports whether a campaign lists a link, under this name or a former one, or lists no links at all.
func mayBelongTo(r raftstore.Reader, campaign *state.Campaign, name string) bool {
	listed := campaign.GetLinks()
	return len(listed) == 0 || slices.ContainsFunc(listed, func(saved string) bool {
		return saved == name || wasRenamed(r, saved, name)
	})
}

// wasRenamed reports whether the link that had one name has another.
func wasRenamed(r raftstore.Reader, former, current string) bool {
	key, err := link.ParseName(former)
	if err != nil {
		return false
	}
	found, err := state.GetLink(r, key)
	return err == nil && found != nil && found.Key().String() == current
}

// onlyCampaign returns the utm_campaign if the filter selects by nothing else. Such clicks have totals of their own,
// and need no details.
func (f Filter) onlyCampaign(properties *report.Filter, grant auth.Grant) string {
	if properties == nil || len(properties.Filter) > 1 || len(properties.Hours) > 0 || len(properties.Weekdays) > 0 {
		return ""
	}
	names := properties.Filter[clicks.Campaign]
	if len(names) != 1 || f.selections() > 0 || grant.See != nil {
		return ""
	}
	return names[0]
}

// namedDomain returns the domain that the filter is limited to, or an empty one.
func (f Filter) namedDomain(view *catalog.View, grant auth.Grant) (link.Domain, error) {
	name := f.Domain
	if name == "" && f.Slug != "" {
		if view.Default == "" { // No domain is registered yet.
			return "", notFound(fmt.Errorf("there is no link %s", f.Slug))
		}
		name = string(view.Default)
	}
	if name == "" {
		return "", nil
	}
	domain, err := link.ParseDomain(name)
	if err != nil {
		return "", &NameError{err}
	}
	if _, known := view.Domains[domain]; !known {
		return "", invalid("domain", name, "is not registered; GET /v1/domains lists the registered domains")
	}
	return domain, grant.Permit(string(domain))
}

// permittedDomains returns all registered domains that a grant covers.
func permittedDomains(view *catalog.View, grant auth.Grant) []link.Domain {
	var domains []link.Domain
	for domain := range view.Domains {
		if !grant.Limited() || grant.Permit(string(domain)) == nil {
			domains = append(domains, domain)
		}
	}
	return domains
}

// days returns the first and the last day, in the time zone of now.
func (f Filter) days(now time.Time) (from, to clicks.Day, err error) {
	to = DayIn(now, now.Location())
	if f.To != "" {
		to, err = ParseDay("to", f.To, now.Location())
		if err != nil {
			return 0, 0, err
		}
	}
	from = to - min(to, clicks.Day(cmp.Or(f.Days, defaultDays)-1))
	if f.From != "" {
		from, err = ParseDay("from", f.From, now.Location())
		if err != nil {
			return 0, 0, err
		}
	}
	if from > to {
		return 0, 0, invalid("from", f.From, "is after the last day, "+to.String())
	}
	return from, to, nil
}
