package risk

import (
	"context"
	"maps"
	"slices"

	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
)

// Edges record only visits to links. On a site most people ask for the origin's pages, which filters for all paths can
// take away from them, so made-up visits stand in for these.

// usualPaths are what people ask of many sites.
var usualPaths = []string{
	"/", "/about", "/cart", "/search", "/products/green-tea", "/news/2031/spring.html", "/account/orders/",
}

// maxSites is how many sites a change is tried on.
const maxSites = 20

// sitesOf returns the keys of the home pages of those sites that a change is about.
func sitesOf(view *catalog.View, change Change) (homes []link.Key) {
	for _, name := range slices.Sorted(maps.Keys(view.Domains)) {
		isChanged := change.Domain == "" || change.Domain == name
		if isChanged && view.Domains[name].GetOrigin() != nil && len(homes) < maxSites {
			homes = append(homes, link.Key{Domain: name})
		}
	}
	return homes
}

// onSites returns the finding for the first site on which many would lose the origin's pages.
func (c *comparison) onSites(ctx context.Context) ([]Finding, error) {
	if !c.after.seesAllPaths {
		return nil, nil
	}
	for _, home := range c.sites {
		found, err := c.with(pagesOf(c.before, home)).run(ctx)
		if err != nil || len(found) > 0 {
			return append(found, Finding("this is about the pages of the site "+string(home.Domain))), err
		}
	}
	return nil, nil
}

// pagesOf returns visits to the pages of a site.
func pagesOf(s *setup, home link.Key) crowd {
	visits := standIns(s.platforms, home)
	for i := range visits {
		v := &visits[i].Visit
		v.NoLink, v.Path = true, []byte(usualPaths[i/len(origins)%len(usualPaths)])
		v.Slug = v.Path[1:]
	}
	return crowd{visits: visits, isMadeUp: true}
}
