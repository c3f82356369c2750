package state

import (
	"strconv"

	"suodi/control/state/statepb"
)

// siteOperations are those on what is known of the paths of sites.
var siteOperations = operationTable{
	"note_site_paths": {
		apply: call((*statepb.Operation).GetNoteSitePaths, (*applier).noteSitePaths),
		domains: func(op *statepb.Operation) (domains []string) {
			for _, site := range op.GetNoteSitePaths().GetSites() {
				domains = append(domains, site.GetDomain())
			}
			return domains
		},
		unaudited:  true,
		background: true,
		version:    MoveVersion,
	},
	"delete_site_paths": siteRow((*statepb.Operation).GetDeleteSitePaths, (*applier).deleteSitePaths),
	"delete_sitemap":    siteRow((*statepb.Operation).GetDeleteSitemap, (*applier).deleteSitemap),
	"put_sitemap_part": {
		apply:     call((*statepb.Operation).GetPutSitemapPart, (*applier).putSitemapPart),
		domains:   func(op *statepb.Operation) []string { return []string{op.GetPutSitemapPart().GetDomain()} },
		unaudited: true,
		version:   MoveVersion,
	},
	"put_sitemap": {
		apply:   callOn((*statepb.Operation).GetPutSitemap, (*statepb.PutSitemap).GetSitemap, (*applier).putSitemap),
		touches: func(op *statepb.Operation) entity { return named(op.GetPutSitemap().GetDomain()) },
		domains: func(op *statepb.Operation) []string { return []string{op.GetPutSitemap().GetDomain()} },
		summary: func(op *statepb.Operation, _ change) string {
			return "pages: " + strconv.Itoa(int(op.GetPutSitemap().GetSitemap().GetPages()))
		},
		version: MoveVersion,
	},
}

// siteRow returns the row of an operation that names nothing but a site.
func siteRow[M interface{ GetDomain() string }](
	message func(*statepb.Operation) M, method func(*applier, M) (*statepb.Outcome, error),
) *operation {
	return &operation{
		apply:   call(message, method),
		touches: func(op *statepb.Operation) entity { return named(message(op).GetDomain()) },
		domains: func(op *statepb.Operation) []string { return []string{message(op).GetDomain()} },
		version: MoveVersion,
	}
}
