package exchange

import (
	"fmt"
	"hash/maphash"
	"strings"

	"suodi/control/protocol/link"
)

// ranked is a source of rules of which only the first that fits a path applies. It rejects those that
// never do.
type ranked struct {
	source
	reader *Reader
	rows   rowsByPlace // the first row for each place
	ahead  []read      // of an .htaccess file, whose rewrites apply first, wherever they stand
	looked bool
}

// read is what a source has returned.
type read struct {
	record Record
	end    error
}

// place is what a rule answers. order tells apart rules that the old server goes through separately.
type place struct {
	order  ruleOrder
	domain link.Domain
	slug   link.Slug
}

// rowsByPlace has numbers of rows by the hash of their place, whose texts would keep the whole rows
// in memory.
type rowsByPlace struct {
	seed maphash.Seed
	rows map[uint64]uint64
}

func (r rowsByPlace) get(at place) uint64      { return r.rows[maphash.Comparable(r.seed, at)] }
func (r rowsByPlace) set(at place, row uint64) { r.rows[maphash.Comparable(r.seed, at)] = row }

type ruleOrder int

const (
	byRedirect ruleOrder = iota + 1 // Apache's mod_alias
	byRewrite                       // its mod_rewrite, and nginx' rewrite
	byLocation                      // nginx' locations
	byMap                           // regular expressions in its maps, which come after plain paths

	byAnyRewrite // all rewrites of the file, as the rules of mod_alias see them
)

// How many rules of an .htaccess file are read ahead, and how many bytes.
const (
	maxAhead      = 1 << 16
	maxAheadBytes = 16 << 20
)

// maxRanked is how many rules are remembered.
const maxRanked = 1 << 20

// maxRankedPath is the longest path that is compared with earlier ones, in bytes. Longer ones cannot
// become slugs, however they are encoded.
const maxRankedPath = 4 * link.MaxSlug

// firstWins reports whether the first of several rules for a path applies, however many others fit.
func (f Format) firstWins() bool {
	return f == NetlifyRules || f == NetlifyTOML || f == NginxMap || f == Htaccess || f == Caddyfile || f == NginxConf
}

func (r *ranked) next() (Record, error) {
	if r.reader.format == Htaccess && !r.looked {
		r.lookAhead()
	}
	var record Record
	var end error
	if len(r.ahead) > 0 {
		record, end = r.ahead[0].record, r.ahead[0].end
		r.ahead = r.ahead[1:]
	} else {
		record, end = r.source.next()
	}
	if end != nil || record.err != nil {
		return record, end
	}
	row, ok := r.rule(record)
	if !ok {
		return record, nil // errors are reported when it is parsed again
	}
	at := place{row.ordered, row.Link.Domain, row.Link.Slug}
	before := r.before(at)
	if before == 0 && at.order == byRedirect {
		before = r.before(place{byAnyRewrite, at.domain, at.slug})
	}
	if before != 0 {
		record.err = fmt.Errorf("never applied: row %d comes first and matches the same path", before)
		return record, nil
	}
	other, below := strings.CutSuffix(string(at.slug), "/*")
	if !below {
		other += "/*"
	}
	record.slashed = r.rows.get(place{at.order, at.domain, link.Slug(other)})
	r.remember(at, &row)
	return record, nil
}

// rule parses a record; ok is false if it has no place among the rules.
func (r *ranked) rule(record Record) (row Row, ok bool) {
	row.Number = record.Number
	if ok, err := r.reader.parse(
		&row,
		record,
	); !ok || err != nil || row.IsRule ||
		row.ordered == 0 && r.reader.format == NginxMap {
		return row, false
	}
	r.reader.place(&row.Link)
	return row, len(row.Link.Slug) <= maxRankedPath
}

// remember records that a row answers a place.
func (r *ranked) remember(at place, row *Row) {
	if len(r.rows.rows) >= maxRanked {
		return
	}
	r.rows.set(at, row.Number)
	if row.Link.Forward.Path {
		at.slug += "/*"
		r.rows.set(at, row.Number)
	}
}

// lookAhead reads the first rules of a file to find out what its rewrites answer.
func (r *ranked) lookAhead() {
	r.looked = true
	for size := 0; len(r.ahead) < maxAhead && size < maxAheadBytes; {
		record, end := r.source.next()
		size += record.Size()
		r.ahead = append(r.ahead, read{record, end})
		if end != nil {
			return
		}
		if record.err != nil {
			continue
		}
		if row, ok := r.rule(record); ok && row.ordered == byRewrite {
			if at := (place{byAnyRewrite, row.Link.Domain, row.Link.Slug}); r.before(at) == 0 {
				r.remember(at, &row)
			}
		}
	}
}

// before returns the number of an earlier row that answers a place; 0: there is none.
func (r *ranked) before(at place) uint64 {
	path := strings.TrimSuffix(string(at.slug), "/*")
	for row := r.rows.get(at); ; row = r.rows.get(at) {
		if row != 0 || at.slug == "*" || r.reader.format == Caddyfile || at.order == byLocation { // which try longer paths first
			return row
		}
		if cut := strings.LastIndexByte(path, '/'); cut >= 0 {
			path = path[:cut]
			at.slug = link.Slug(path + "/*")
		} else {
			at.slug = "*"
		}
	}
}
