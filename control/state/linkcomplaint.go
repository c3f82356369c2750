package state

import (
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxReports is how many links may have reports of visitors at once.
const MaxReports = 10_000

// reports are what visitors report about links, by domain/slug: one for each link, with a count.
var reports = &kind[statepb.Report, *statepb.Report]{
	one: "report", many: "reports", most: MaxReports, full: statepb.Refusal_REFUSAL_FULL, version: PeopleVersion,
	key:   func(name string) []byte { return peopleKey(tableReport, []byte(name)) },
	stamp: func(r *statepb.Report) stamped { return stamped{&r.CreatedAt, &r.UpdatedAt, &r.UpdatedBy} },
}

// EachReport calls yield with the reports of links that still exist.
func EachReport(r raftstore.Reader, yield func(*statepb.Report, *link.Link)) error {
	var all []*statepb.Report
	err := reports.page(r, "", 0, func(one *statepb.Report, _ link.Revision) { all = append(all, one) })
	for _, one := range all {
		var l *link.Link
		if err == nil {
			l, err = GetLink(r, link.Key{Domain: link.Domain(one.GetDomain()), Slug: link.Slug(one.GetSlug())})
		}
		if l != nil {
			yield(one, l)
		}
	}
	return err
}
