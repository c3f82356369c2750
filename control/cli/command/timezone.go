package command

import (
	"context"
	"fmt"
	"time"

	"suodi/control/client"
	"suodi/control/protocol/link"
)

// TimeZones returns a function that returns the time zone of a domain, UTC if it
// has none. "" is the default domain.
func TimeZones(ctx context.Context, api *client.Client) (func(link.Domain) (*time.Location, error), error) {
	list, _, err := api.ListDomains(ctx)
	if err != nil {
		return nil, err
	}
	return timeZonesOf(list.Domains), nil
}

// TimeZones is like the function TimeZones, for domains that were read already.
func (r Domains) TimeZones() func(link.Domain) (*time.Location, error) { return timeZonesOf(r.All) }

func timeZonesOf(domains []client.Domain) func(link.Domain) (*time.Location, error) {
	names := map[link.Domain]string{}
	for _, d := range domains {
		names[link.Domain(d.Name)] = d.TimeZone
		if d.Default || len(domains) == 1 {
			names[""] = d.TimeZone
		}
	}
	return func(domain link.Domain) (*time.Location, error) {
		zone, err := time.LoadLocation(names[domain])
		if err != nil {
			return nil, fmt.Errorf("this machine does not know the time zone of %s; write times like 2026-12-31T18:00:00+08:00: %w", domain, err)
		}
		return zone, nil
	}
}
