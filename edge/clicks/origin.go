package clicks

import (
	"bytes"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/link"
)

// Origin returns what a click counts for, which its id carries to the destination.
func Origin(c *Click, site Site) *clicks.Origin {
	c.Truncate()
	domain, slug, _ := bytes.Cut(c.Key, []byte{0})
	o := &clicks.Origin{At: c.Time, Link: link.Key{Domain: link.Domain(domain), Slug: link.Slug(slug)}}
	if country, region := placeOf(c, site); country != [2]byte{'Z', 'Z'} {
		o.Values[clicks.Country] = string(country[:])
		if len(region) > 0 {
			o.Values[clicks.Region] = string(country[:]) + "-" + string(region)
		}
	}
	o.Values[clicks.Platform], o.Values[clicks.OS], o.Values[clicks.Device] = site.Platform(c.Platform), site.Platform(c.OS), deviceName(c.Device)
	o.Values[clicks.Browser], o.Values[clicks.Language] = site.Browser(c.UserAgent), string(firstLanguage(c.Language))
	o.Values[clicks.Referrer], o.Values[clicks.Route] = string(referrerHost(nil, c.Referrer)), routeName(c.Route, c.Share)
	o.Values[clicks.Campaign], o.Values[clicks.Source], o.Values[clicks.Group] = readQuery(c.Query)
	o.Values[clicks.Bot] = c.Bot.String()
	o.Customer = site.Customer(c.Query)
	for d := range o.Values {
		o.Values[d] = clicks.CleanValue(o.Values[d])
	}
	return o
}
