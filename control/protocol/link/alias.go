package link

import "slices"

// normalizeAliases normalizes the link's other slugs.
func (l *Link) normalizeAliases(p *Problems) {
	l.Aliases = cleanList(p, "aliases", l.Aliases, MaxAliases, func(field, alias string) string {
		if alias == "" {
			return ""
		}
		slug, err := parseSlug(alias)
		switch {
		case err != nil:
			err.Field = field
			*p = append(*p, err)
			return alias
		case slug.IsPrefix() && !l.Slug.IsPrefix():
			p.add(field, alias, "matches every path below it, but the link's slug does not", "leave out /* at its end")
		case l.Slug.IsPrefix() && !slug.IsPrefix():
			p.add(field, alias, "does not match the paths below it, but the link's slug does", "end it with /*")
		}
		return string(slug)
	})
	l.Aliases = slices.DeleteFunc(l.Aliases, func(alias string) bool { return alias == string(l.Slug) })
}

// MainSlug returns the link's slug if the record is stored under one of its
// aliases, nil if it is stored under that slug.
func (r Record) MainSlug() []byte { return r.section(sectionMainSlug) }
