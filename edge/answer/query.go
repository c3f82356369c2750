package answer

import (
	"bytes"
	"strconv"
	"unicode/utf8"

	"suodi/edge/click"
)

// parameters iterates over the parameters of an encoded query.
type parameters struct {
	rest []byte
	pair []byte // the current one, as name=value
}

func parametersOf(query []byte) parameters { return parameters{rest: query} }

func (p *parameters) next() bool {
	if len(p.rest) == 0 {
		return false
	}
	p.pair, p.rest, _ = bytes.Cut(p.rest, []byte{'&'})
	return true
}

// name returns the current name, still encoded.
func (p *parameters) name() []byte {
	name, _, _ := bytes.Cut(p.pair, []byte{'='})
	return name
}

// value returns the current value, still encoded.
func (p *parameters) value() []byte {
	_, value, _ := bytes.Cut(p.pair, []byte{'='})
	return value
}

// findParameter returns the encoded value of the first parameter with a name, however the name is encoded.
func findParameter(query, name []byte) (value []byte, found bool) {
	for p := parametersOf(query); p.next(); {
		if sameName(p.name(), name) {
			return p.value(), true
		}
	}
	return nil, false
}

// hasParameter reports whether an encoded query has a parameter of a name.
func hasParameter(query, name []byte) bool {
	for p := parametersOf(query); p.next(); {
		if sameName(p.name(), name) {
			return true
		}
	}
	return false
}

// sameName compares names after decoding them.
func sameName(a, b []byte) bool {
	for len(a) > 0 && len(b) > 0 {
		var fromA, fromB byte
		fromA, a = decodeByte(a)
		fromB, b = decodeByte(b)
		if fromA != fromB {
			return false
		}
	}
	return len(a) == len(b)
}

// maxSource is the longest source of a visit in bytes.
const maxSource = 32

// placement returns where the link was posted, such as on which poster, if the query says so. It is decoded into room.
func placement(room, query []byte) []byte { return sourceParameter(room, query, click.PlacementKey) }

// sourceParameter returns a parameter of a query, decoded into room; nil if there is none or it is not a short text.
func sourceParameter(room, query []byte, name string) []byte {
	value, _ := findParameter(query, []byte(name))
	source := room[:0]
	for len(value) > 0 {
		var c byte
		c, value = decodeByte(value)
		if isControl(c) || len(source) == maxSource {
			return nil
		}
		source = append(source, c)
	}
	if len(source) == 0 || !utf8.Valid(source) {
		return nil
	}
	return source
}

// formValue returns a field of a posted form, decoded into new memory.
func (r *Request) formValue(name string) (decoded []byte) {
	if !bytes.HasPrefix(r.header(fieldContentType), []byte("application/x-www-form-urlencoded")) {
		return nil
	}
	value, _ := findParameter(r.Body, []byte(name))
	for len(value) > 0 {
		var c byte
		c, value = decodeByte(value)
		decoded = append(decoded, c)
	}
	return decoded
}

// parseID parses the id of a group, a topic or a button; it is 0 if the text is not one.
func parseID(digits []byte) uint32 {
	id, err := strconv.ParseUint(string(digits), 10, 32)
	if err != nil {
		return 0
	}
	return uint32(id)
}

// cutAt cuts before the first separator; from is nil if there is none.
func cutAt(text []byte, separator byte) (before, from []byte) {
	at := bytes.IndexByte(text, separator)
	if at < 0 {
		return text, nil
	}
	return text[:at], text[at:]
}
