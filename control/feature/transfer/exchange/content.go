package exchange

import (
	"slices"
	"strings"
)

// meaning is what a column has, as far as its name and its values say.
type meaning struct {
	field string // empty: none, or unknown
	known bool
	told  bool // the options say so
}

// fieldsOf returns what the columns of a table have, by their names and, where these are
// ambiguous or contradict them, by their values.
func (r *Reader) fieldsOf(names []string, rows [][]string) []meaning {
	columns := make([]meaning, len(names))
	for i, name := range names {
		c := &columns[i]
		if c.field, c.known, c.told = r.fieldOf(name); !c.told {
			c.field = settle(normalName(name), c.field, columnOf(rows, i))
		}
	}
	preferOwnNames(names, columns)
	named := slices.IndexFunc(columns, func(c meaning) bool { return c.field == "url" })
	if named >= 0 && (columns[named].told || !allOf(columnOf(rows, named), isWord)) {
		return columns
	}
	at := r.findDestinations(names, columns, rows)
	if at < 0 {
		return columns
	}
	columns[at] = meaning{field: "url", known: true}
	if named >= 0 {
		columns[named] = meaning{}
		if !slices.ContainsFunc(columns, func(c meaning) bool { return c.field == "slug" }) {
			columns[named] = meaning{field: "slug", known: true}
		}
	}
	return columns
}

// movedNames are what people call the columns in a table of pages that have moved.
var movedNames = func() map[string]string {
	names := map[string]string{}
	for field, list := range map[string]string{
		"slug": "oldpath oldaddress oldlink oldpage olduri frompath sourcepath redirectsource alterpfad alteseite " +
			"旧地址 旧网址 旧链接 旧路径 旧url 原路径 源地址 舊地址 舊網址 舊連結",
		"url": "newpath newaddress newlink newpage newuri topath targetpath destinationpath redirecttarget redirectsto " +
			"neuerpfad neueseite 新地址 新网址 新链接 新路径 新url 目标地址 目标路径 新網址 新連結",
	} {
		for name := range strings.FieldsSeq(list) {
			names[name] = field
		}
	}
	return names
}()

// preferOwnNames ignores a column with one of movedNames if another column has its field.
func preferOwnNames(names []string, columns []meaning) {
	isMoved := func(i int) bool { return !columns[i].told && movedNames[normalName(names[i])] != "" }
	taken := map[string]bool{}
	for i, c := range columns {
		taken[c.field] = taken[c.field] || !isMoved(i)
	}
	taken["slug"] = taken["slug"] || taken["short_url"]
	for i, c := range columns {
		if isMoved(i) && taken[c.field] {
			columns[i] = meaning{}
		}
	}
}

// isWord reports whether a value cannot be a destination.
func isWord(value string) bool { return !strings.ContainsAny(value, "./:") }

// findDestinations returns the only column that has URLs of pages, -1 if there is none. A column with
// an unknown name is preferred to one that is named like slugs, such as "address". Short links are on the
// domain that the links are for.
func (r *Reader) findDestinations(names []string, columns []meaning, rows [][]string) int {
	unknown, slugs := []int{}, []int{}
	for i, c := range columns {
		values := columnOf(rows, i)
		switch {
		case c.told || !allOf(values, isURL):
		case r.options.Domain != "" && allOf(values, r.isShort):
			columns[i].field = "short_url"
		case c.field == "" && !c.known:
			unknown = append(unknown, i)
		case c.field == "slug" || normalName(names[i]) == "link":
			slugs = append(slugs, i)
		}
	}
	slug := slices.IndexFunc(columns, func(c meaning) bool { return c.field == "slug" })
	at := slices.IndexFunc(slugs, func(i int) bool { return normalName(names[i]) == "link" })
	if slug >= 0 && at >= 0 && slug != slugs[at] && !areShort(rows, slugs[at], slug) {
		return slugs[at] // others may be of pictures
	}
	if len(unknown) == 0 {
		unknown = slugs
	}
	if len(unknown) != 1 {
		return -1
	}
	return unknown[0]
}

// areShort reports whether the URLs in a column end in the slugs in another one.
func areShort(rows [][]string, urls, slugs int) bool {
	return !slices.ContainsFunc(rows, func(row []string) bool {
		if max(urls, slugs) >= len(row) || row[urls] == "" {
			return false
		}
		_, slug, err := splitAddress(strings.TrimSpace(row[urls]))
		return err != nil || string(slug) != strings.Trim(row[slugs], " /")
	})
}

// isShort reports whether a URL is on the domain that the links are for.
func (r *Reader) isShort(value string) bool {
	domain, _, err := splitAddress(value)
	return err == nil && canonical(domain) == canonical(r.options.Domain)
}
