package abi

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
)

// MaxPlaceholders is how many placeholders a template may contain. Together with the
// limit on a URL's length it bounds the time of expanding one.
const MaxPlaceholders = 32

// ErrTemplate says that a route's template is malformed.
var ErrTemplate = errors.New("malformed URL template")

// PlaceholderFact returns the fact that a placeholder of a template stands for;
// parameters, "params.name", are not facts.
func PlaceholderFact(name string) (Facts, bool) {
	for _, p := range placeholders {
		if p.name == name {
			return p.fact, true
		}
	}
	return 0, false
}

// Placeholders returns the names of the facts that a template may contain.
func Placeholders() []string {
	names := make([]string, len(placeholders))
	for i, p := range placeholders {
		names[i] = p.name
	}
	return names
}

// placeholders lists the facts that a template may contain. The visitor's address is not
// among them: it must not be sent to other sites.
var placeholders = [...]struct {
	name string
	fact Facts
}{
	{"slug", FactSlug},
	{"path", FactPath},
	{"query", FactQuery},
	{"host", FactHost},
	{"country", FactCountry},
	{"region", FactCountry},
	{"language", FactLanguage},
	{"device", FactPlatforms},
	{"os_major", FactVersions},
	{"browser", FactVersions},
	{"browser_major", FactVersions},
	{"hour", FactClock},
	{"weekday", FactClock},
	{"date", FactClock},
	{"time", FactClock},
	{"referrer", FactReferrer},
	{"requested_with", FactRequestedWith},
}

// AppendURL appends to dst the URL that a route's template expands to, as the package
// comment says. It fails with ErrTooLarge when dst has no room for it, and does not
// allocate. Facts that are not in v.Facts expand to nothing: callers reduce it to the
// facts that the filter needs.
func AppendURL(dst, template []byte, v *Visit, params []byte) ([]byte, error) {
	if !bytes.HasPrefix(template, []byte{'/'}) {
		return expand(expansion{url: dst}, template, v, params)
	}
	url, err := expand(expansion{url: dst, slashes: 3, settled: true}, template, v, params)
	// A second slash at the beginning would make a host of what the visitor sent.
	for len(url) > len(dst)+1 && url[len(dst)+1] == '/' {
		url = append(url[:len(dst)+1], url[len(dst)+2:]...)
	}
	return url, err
}

// AppendQuery is AppendURL for a template that is only a query, without its question mark.
func AppendQuery(dst, template []byte, v *Visit, params []byte) ([]byte, error) {
	return expand(expansion{url: dst, slashes: 3, settled: true, query: true}, template, v, params)
}

func expand(e expansion, template []byte, v *Visit, params []byte) ([]byte, error) {
	dst := e.url
	for left := MaxPlaceholders; len(template) > 0 && !e.full; left-- {
		at := bytes.IndexByte(template, '{')
		if at < 0 {
			at = len(template)
		}
		for _, b := range template[:at] {
			e.literal(b)
		}
		if template = template[at:]; len(template) == 0 {
			break
		}
		if left == 0 {
			return dst, fmt.Errorf("%w: more than %d placeholders", ErrTemplate, MaxPlaceholders)
		}
		end := bytes.IndexByte(template, '}')
		if end < 0 {
			return dst, fmt.Errorf("%w: a brace is not closed", ErrTemplate)
		}
		if !e.settled {
			return dst, fmt.Errorf("%w: a placeholder in the scheme or host", ErrTemplate)
		}
		if err := e.placeholder(template[1:end], v, params); err != nil {
			return dst, err
		}
		template = template[end+1:]
	}
	if e.full {
		return dst, ErrTooLarge
	}
	e.dropBare()
	return e.url, nil
}

// expansion is a URL that is being built.
type expansion struct {
	url     []byte
	slashes int  // seen so far, up to 3
	settled bool // scheme and host are complete
	query   bool // the path is complete
	last    byte // the template's last byte
	bare    bool // the URL ends in ? or &, and the query that was to follow is empty
	full    bool
	match   match
}

func (e *expansion) put(b byte) {
	if len(e.url) == cap(e.url) {
		e.full = true
		return
	}
	e.url = append(e.url, b)
}

// dropBare removes a ? or & that nothing follows.
func (e *expansion) dropBare() {
	if e.bare {
		e.url = e.url[:len(e.url)-1]
	}
	e.bare = false
}

func (e *expansion) literal(b byte) {
	switch {
	case e.bare && b == '&':
		e.bare, e.last = false, b
		return
	case b == '#':
		e.dropBare()
	}
	e.put(b)
	e.last = b
	switch {
	case b == '/' && e.slashes < 3:
		e.slashes++
		e.settled = e.slashes == 3
	case (b == '?' || b == '#') && e.slashes >= 2:
		e.settled, e.query = true, true
	}
}

// placeholder appends a fact or parameter.
func (e *expansion) placeholder(name []byte, v *Visit, params []byte) error {
	e.bare = false
	if after, ok := bytes.CutPrefix(name, []byte("params.")); ok {
		if !isName(after) {
			return fmt.Errorf("%w: %q does not name a parameter", ErrTemplate, name)
		}
		e.encode(param(params, after), "")
		e.last = 0
		return nil
	}
	if len(name) > 5 && (name[4] == '.' || name[5] == '.') {
		if value, isQuery, ok := v.part(name, &e.match); ok {
			switch {
			case !e.query:
				e.encode(value, "%/!$&'()*+,;=:@")
			case isQuery:
				e.encode(value, "%/?!$&'()*+,;=:@")
			default:
				e.encode(value, "%") // it is encoded already
			}
			e.last = 0
			return nil
		}
	}
	fact, ok := PlaceholderFact(string(name))
	if !ok {
		return fmt.Errorf("%w: unknown placeholder %q", ErrTemplate, name)
	}
	if v.Facts&fact != 0 {
		e.fact(string(name), v)
	}
	e.bare = string(name) == "query" && (e.last == '?' || e.last == '&') && (len(v.Query) == 0 || v.Facts&fact == 0) && !e.full
	e.last = 0
	return nil
}

func (e *expansion) fact(name string, v *Visit) {
	number := func(n int64) {
		var digits [20]byte
		e.encode(strconv.AppendInt(digits[:0], n, 10), "")
	}
	switch name {
	case "slug":
		if e.query {
			e.encode(v.Slug, "")
		} else {
			e.encode(v.Slug, "/")
		}
	case "path":
		path := bytes.TrimPrefix(v.Path, []byte("/"))
		if e.query {
			e.encode(path, "")
		} else {
			e.encode(path, "%/!$&'()*+,;=:@")
		}
	case "query":
		if e.last == '?' || e.last == '&' {
			e.encode(v.Query, "%/?!$&'()*+,;=:@")
		} else {
			e.encode(v.Query, "")
		}
	case "host":
		e.encode(v.Host, "")
	case "country":
		e.encode(v.Country[:], "")
	case "region":
		e.encode(v.Region, "")
	case "language":
		e.encode(v.Language, "")
	case "device":
		e.encode(deviceNames[v.Device&3], "")
	case "os_major":
		number(int64(v.OSMajor))
	case "browser":
		e.encode(v.Browser, "")
	case "browser_major":
		number(int64(v.BrowserMajor))
	case "hour":
		number(int64(v.Hour))
	case "weekday":
		number(int64(v.Weekday))
	case "date":
		number(int64(v.Date))
	case "time":
		number(v.Time)
	case "referrer":
		e.encode(v.Referrer, "")
	case "requested_with":
		e.encode(v.RequestedWith, "")
	}
}

// deviceNames are the names of the devices, in the order of their numbers.
var deviceNames = [4][]byte{[]byte("unknown"), []byte("mobile"), []byte("tablet"), []byte("desktop")}

// encode appends a value. It percent-encodes all but RFC 3986's unreserved characters and
// those to keep; a percent sign is kept only before two hexadecimal digits.
func (e *expansion) encode(value []byte, keep string) {
	const digits = "0123456789ABCDEF"
	for i, b := range value {
		if e.full {
			return
		}
		switch {
		case b >= 'a' && b <= 'z', b >= 'A' && b <= 'Z', b >= '0' && b <= '9', b == '-', b == '.', b == '_', b == '~':
		case b == '%' && (i+2 >= len(value) || !isHex(value[i+1]) || !isHex(value[i+2])),
			!containsByte(keep, b):
			e.put('%')
			e.put(digits[b>>4])
			b = digits[b&15]
		}
		e.put(b)
	}
}

func containsByte(s string, b byte) bool {
	for i := range len(s) {
		if s[i] == b {
			return true
		}
	}
	return false
}

func isHex(b byte) bool {
	return b >= '0' && b <= '9' || b >= 'a' && b <= 'f' || b >= 'A' && b <= 'F'
}

// isName is ValidName, without the regular expression.
func isName(name []byte) bool {
	for i, b := range name {
		if (b < 'a' || b > 'z') && (i == 0 || (b < '0' || b > '9') && b != '-' && b != '_') {
			return false
		}
	}
	return len(name) > 0 && len(name) <= 63
}

// param returns a parameter's value from canonical JSON, without quotes; nil if it is
// absent. It steps from name to name, which works because no string contains a quotation
// mark.
func param(params, name []byte) []byte {
	for {
		at := bytes.IndexByte(params, '"')
		if at < 0 {
			return nil
		}
		params = params[at+1:]
		end := bytes.IndexByte(params, '"')
		if end < 0 || end+2 > len(params) {
			return nil
		}
		found, value := params[:end], params[end+2:]
		if len(value) > 0 && value[0] == '"' {
			value = value[1:]
			if end = bytes.IndexByte(value, '"'); end < 0 {
				return nil
			}
			params = value[end+1:]
		} else {
			end = max(0, bytes.IndexAny(value, ",}"))
			params = value[end:]
		}
		if bytes.Equal(found, name) {
			return value[:end]
		}
	}
}
