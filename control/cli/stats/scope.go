package stats

import (
	"strings"
)

// period is what every answer about clicks says of its days and links.
type period struct {
	from, to, zone string
	limited        bool
}

// scope says which clicks an answer is about, so that output that is saved or passed on is not taken for the whole.
func (q *question) scope(p period) string {
	parts := []string{p.from + " to " + p.to + " (" + p.zone + ")"}
	add := func(what, value string) {
		if value != "" {
			parts = append(parts, what+" "+value)
		}
	}
	if q.Slug != "" {
		add("link", q.Domain+"/"+q.Slug)
	} else {
		add("domain", q.Domain)
	}
	add("campaign", q.Saved)
	add("tag", q.Tag)
	if q.Missing {
		parts = append(parts, "slugs that do not exist")
	}
	if p.limited && q.Slug == "" {
		parts = append(parts, "only the links that you, or the campaign, have access to")
	}
	add("filtered by", strings.Join(q.filters, " "))
	return strings.Join(parts, "; ")
}

// withScope adds the scope to each row, as its last column.
func withScope(rows [][]field, scope string) [][]field {
	for i := range rows {
		rows[i] = append(rows[i], field{"scope", scope})
	}
	return rows
}
