package exchange

import "fmt"

// findings are what the reader of a file should be told once.
type findings struct {
	patterns          int // rows that would be rules, if the importer could push them
	hasBareDot        bool
	hasQueries        bool
	hasSlashOutOfSite bool // a slash at the end of a path may matter, on a domain without an origin
	hasPrefixOnSite   bool
	keepsSlashes      bool // a rule set could not merge slashes
	mergesSlashes     bool // the old server did, on a site
}

// notes returns what holds for many rows.
func (f findings) notes() (notes []string) {
	if f.patterns > 0 {
		notes = append(notes, fmt.Sprintf("patterns that a token which may push filters would import as a rule set: %d", f.patterns))
	}
	if f.hasBareDot {
		notes = append(notes, "a dot without a backslash before the extension of a file is taken for a dot, not for any character")
	}
	if f.hasQueries {
		notes = append(notes, "links with a query also match with more parameters, and in any order")
	}
	if f.hasPrefixOnSite {
		notes = append(notes, "a link for all paths below one, such as /blog/*, also answers that path itself")
	}
	if f.mergesSlashes {
		notes = append(notes, "where a visitor's whole path is passed on, or the rest of it by a link, doubled slashes stay")
	}
	if f.keepsSlashes {
		notes = append(notes, "rules do not match paths with doubled slashes until all nodes and edges are upgraded")
	}
	if f.hasSlashOutOfSite {
		notes = append(notes, "on a domain without an origin, links ignore a slash at the end of a path; if the domain is to get an origin, set that first")
	}
	return notes
}
