package model

import (
	"cmp"
	"net/netip"
	"net/textproto"
	"slices"
	"time"

	"suodi/control/protocol/link"
	"suodi/edge/answer"
	"suodi/wasm/abi"
)

// Header is a header of a request, with its name in canonical form.
type Header = answer.Header

// Geo is the country, region and network of an address.
type Geo = answer.Place

// Request is what a visitor sends, with what an edge would know beside it. Answering does not change it.
type Request struct {
	Method       []byte // empty: GET
	Host, Target []byte // the target is a path with its query
	TLS          bool
	Headers      []Header

	Address netip.Addr
	Geo     *Geo // nil: unknown
	Time    time.Time

	// Link stands for the link at a slug that has none, as AssumedLink returns it; nil: nothing does.
	Link link.Record
	// HidesLinks says that it finds none of the setup's links, so that Link stands at every slug.
	HidesLinks bool
	// IsMissing says that a site's origin answers it with 404.
	IsMissing bool
	// OpenAt is the time by which links open and expire; zero: Time.
	OpenAt time.Time
	// Amend replaces facts that the caller knows better, before the first filter gets them; nil: it knows none.
	Amend func(*abi.Visit)
}

// Header returns the value of a header with a canonical name; nil if there is none.
func (r *Request) Header(name string) []byte {
	for _, header := range r.Headers {
		if string(header.Name) == name {
			return header.Value
		}
	}
	return nil
}

// SetHeader gives a header a value, or removes it if that is empty. Copies of the request keep their headers.
func (r *Request) SetHeader(name, value string) {
	name = textproto.CanonicalMIMEHeaderKey(name)
	others := append(make([]Header, 0, len(r.Headers)+1), r.Headers...)
	r.Headers = slices.DeleteFunc(others, func(header Header) bool { return string(header.Name) == name })
	if value != "" {
		r.Headers = append(r.Headers, Header{Name: []byte(name), Value: []byte(value)})
	}
}

// assumedDestination is under a name that is reserved, so that no rule or block list is about it.
const assumedDestination = "https://destination.invalid/"

// AssumedLink returns a link with some fields, which needs no kind, status or destination. Its state is active by
// default.
func AssumedLink(fields link.RecordFields) (link.Record, error) {
	fields.Kind, fields.Status, fields.Destination = link.KindRedirect, 302, assumedDestination
	fields.State = cmp.Or(fields.State, link.StateActive)
	encoded, err := link.EncodeRecord(fields)
	if err != nil {
		return nil, err
	}
	return link.CheckRecord(encoded)
}

// PlainLink returns an assumed link that has only a state.
func PlainLink(state link.State) link.Record {
	record, err := AssumedLink(link.RecordFields{State: state})
	if err != nil {
		panic(err) // Each state has a record.
	}
	return record
}
