package catalog

import (
	"crypto/rand"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
)

// spareSlugs is how many alternatives are proposed for a random slug, in case it is taken. Each is
// a character longer than the previous one, so that slugs grow when a domain runs out of short
// ones.
const spareSlugs = 2

// randomSlug returns a random slug for a domain that is longer than the domain's usual ones by some
// characters.
func (v *View) randomSlug(domain link.Domain, longer int) (link.Slug, error) {
	settings := v.Domains[domain]
	length := int(settings.GetSlugLength())
	if length == 0 {
		length = link.DefaultSlugLength
	}
	for {
		slug, err := link.GenerateSlug(rand.Reader, length+longer)
		if err != nil {
			return "", err
		}
		if v.reservedBy(domain, slug) != "" {
			continue
		}
		if settings.GetFoldCase() {
			slug = slug.Fold()
		}
		return slug, nil
	}
}

// AddSpareSlugs adds alternatives for the random slug of a new link, in case it is taken.
func (v *View) AddSpareSlugs(op *statepb.CreateLink) error {
	for i := range spareSlugs {
		slug, err := v.randomSlug(link.Domain(op.GetLink().GetDomain()), i+1)
		if err != nil {
			return err
		}
		op.Candidates = append(op.Candidates, string(slug))
	}
	return nil
}
