package answer

import (
	"net/netip"
	"strings"
	"time"
	"unsafe"
)

// MaxTarget is the longest request target in bytes. Longer ones are answered with 414.
const MaxTarget = 8 << 10

// Request is what a visitor sent, as a door has read it. Its slices are borrowed until the visit is answered, and
// their bytes are not changed.
type Request struct {
	Method []byte
	// Host is the Host header and Target the request target, with its query, both as they were sent. A target in
	// absolute form is replaced by its path, and its host then replaces Host.
	Host, Target []byte
	// Headers have names in canonical form, such as User-Agent. There is at most one Cookie header.
	Headers []Header
	// Body is read only if it is posted: a password's form, or the report of a sale.
	Body []byte
	// ReadBody, if it is not nil, reads the Body when a visit needs it. It may wait. A door that streams bodies to
	// origins sets it in place of Body.
	ReadBody func() []byte
	// Protocol is for the log, such as HTTP/2.0; empty: HTTP/1.1.
	Protocol string
	// Unsupported says that the door does not speak the request's protocol, which is answered with 400.
	Unsupported bool

	Peer     netip.Addr // where the connection comes from, without a zone; IPv4 is not mapped to IPv6
	TLS      bool       // the connection is encrypted
	Received time.Time  // when the request was read, as time.Now returned it
	// Affinity selects the slot that is tried first. Requests of one connection or thread should have the same.
	Affinity uint64

	// IsOfWorker says that a worker has received it. Place is then where its runtime says that the visitor is; nil: it
	// does not say.
	IsOfWorker bool
	Place      *Place

	isRepeated bool // the rate limits have counted it
	isMissing  bool // the origin has answered it with 404 or 410
}

// Header is a header of a request.
type Header struct{ Name, Value []byte }

// header returns the first value of a header, whose name may be in any case; nil if there is none.
func (r *Request) header(name string) []byte {
	if strings.EqualFold(name, "Host") {
		return r.Host
	}
	for i := range r.Headers {
		header := &r.Headers[i]
		if len(header.Name) == len(name) && strings.EqualFold(borrowString(header.Name), name) {
			return header.Value
		}
	}
	return nil
}

// path returns the target without its query.
func (r *Request) path() []byte {
	path, _ := cutAt(r.Target, '?')
	return path
}

// Response is the answer to a visit. It owns its bytes and reuses them for the next answer, so a door that keeps its
// Responses allocates nothing. The door adds what frames a message, such as Content-Length, and leaves out the body
// after HEAD.
type Response struct {
	Status int
	// Fields are the headers in the order in which they are sent; only Set-Cookie occurs more than once. A door must
	// replace line breaks in their values, as HTTP servers do, unless the response IsBareRedirect.
	Fields []Field
	Body   []byte
	// IsBareRedirect lets a door send the response as it is: it has no body, and its values are known to be valid.
	IsBareRedirect bool
	// Passage says whether the request goes to an origin, whose answer then gets the Fields.
	Passage Passage
}

// Field is a header of a response. Its name is in canonical form.
type Field struct {
	Name  string
	Value []byte
}

// The names of the headers that several kinds of responses have.
const (
	fieldCacheControl = "Cache-Control"
	fieldContentType  = "Content-Type"
	fieldLocation     = "Location"
	fieldRetryAfter   = "Retry-After"
	fieldSetCookie    = "Set-Cookie"
)

// Field returns the first value of a header with a canonical name; nil if there is none.
func (r *Response) Field(name string) []byte {
	for i := range r.Fields {
		if r.Fields[i].Name == name {
			return r.Fields[i].Value
		}
	}
	return nil
}

// reset empties the response and keeps its buffers.
func (r *Response) reset() {
	r.Status = statusOK
	r.Fields = r.Fields[:0]
	r.Body = r.Body[:0]
	r.IsBareRedirect = false
	if r.Passage.Site != nil {
		r.Passage = Passage{}
	}
}

// add adds a header with a copy of the value.
func (r *Response) add(name, value string) {
	count := len(r.Fields)
	if count < cap(r.Fields) {
		r.Fields = r.Fields[:count+1] // the field that was here before has a buffer
	} else {
		r.Fields = append(r.Fields, Field{})
	}
	field := &r.Fields[count]
	field.Name = name
	field.Value = append(field.Value[:0], value...)
}

// set adds a header, in place of the one with that name if there is one.
func (r *Response) set(name, value string) {
	for i := range r.Fields {
		if field := &r.Fields[i]; field.Name == name {
			field.Value = append(field.Value[:0], value...)
			return
		}
	}
	r.add(name, value)
}

// setBody sets the content type and a copy of the body.
func (r *Response) setBody(contentType string, body []byte) {
	r.add(fieldContentType, contentType)
	r.Body = append(r.Body[:0], body...)
}

// borrowString returns bytes as a string without copying them, for calls that do not retain it.
func borrowString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }
