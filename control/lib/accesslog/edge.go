package accesslog

import (
	"bytes"
	"net/netip"

	"github.com/go-json-experiment/json/jsontext"
)

// edgeParser keeps what reading JSON needs from line to line.
type edgeParser struct {
	text    bytes.Buffer
	decoder jsontext.Decoder
}

// lenient spares the decoder checks that say nothing about a log.
var lenient = []jsontext.Options{jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)}

// parseEdge reads a line that answer.LogLine describes.
func (r *Reader) parseEdge(text []byte) bool {
	r.line.Format = Edge
	decoder := &r.edge.decoder
	r.edge.text = *bytes.NewBuffer(text) // The decoder reads such a buffer without copying.
	decoder.Reset(&r.edge.text, lenient...)
	if _, err := decoder.ReadToken(); err != nil {
		return false
	}
	for decoder.PeekKind() == '"' {
		name := r.nextValue()
		r.setField(name, r.nextValue())
	}
	end, err := decoder.ReadToken()
	return err == nil && end.Kind() == '}' && !r.line.Time.IsZero()
}

// nextValue returns a string's text, or any other value as it is written. After an error, the decoder repeats it.
func (r *Reader) nextValue() []byte {
	value, _ := r.edge.decoder.ReadValue()
	begin := len(r.unescaped)
	switch {
	case value.Kind() != '"':
		r.unescaped = append(r.unescaped, value...)
	case bytes.IndexByte(value, '\\') < 0:
		r.unescaped = append(r.unescaped, value[1:len(value)-1]...)
	default:
		r.unescaped, _ = jsontext.AppendUnquote(r.unescaped, value) // It replaces what is not UTF-8.
	}
	return r.unescaped[begin:]
}

func (r *Reader) setField(name, value []byte) {
	line := &r.line
	switch string(name) {
	case "time":
		_ = line.Time.UnmarshalText(value) // A line without a time is skipped.
	case "host":
		line.Host = withoutPort(value)
	case "method":
		line.Method = value
	case "path":
		line.Target = value
	case "status":
		line.Status = max(number(value), 0)
	case "answer":
		line.Answer = value
	case "network":
		address, _, _ := bytes.Cut(value, []byte("/"))
		line.Address, _ = netip.ParseAddr(string(address)) // It stays invalid if the edge did not know it.
	case "user_agent":
		line.UserAgent = value
	case "referrer":
		line.Referrer = value
	case "sample":
		line.Stands = max(number(value), 1)
	}
}
