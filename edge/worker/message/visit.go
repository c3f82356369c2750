package message

import (
	"bytes"
	"errors"
	"net/netip"
	"net/textproto"
	"strconv"
	"time"

	"suodi/edge/answer"
)

// Visit is a request as a worker's runtime has received it. It is reused, and borrows from the text that it has read.
type Visit struct {
	Request answer.Request
	// IsMissing says that the origin has answered 404 or 410.
	IsMissing bool
	// HasFailed says that no server of the origin has answered.
	HasFailed bool
	// TakesPassage says that the shell knows the fields of a passage.
	TakesPassage bool
	// TakesOld says that shards will do which may lack changes, and IsAlone that no more can be had.
	TakesOld, IsAlone bool

	place answer.Place
}

// The lines of a visit.
const (
	lineFlags = iota
	lineMethod
	lineHost
	lineTarget
	lineAddress
	lineCountry
	lineRegion
	lineNetwork
	visitLines
)

var errVisit = errors.New("malformed visit")

// Read reads a visit. It changes the names of the headers in the text.
func (v *Visit) Read(text []byte) error {
	var lines [visitLines][]byte
	for i := range lines {
		lines[i], text, _ = bytes.Cut(text, newline)
	}
	address, err := netip.ParseAddr(string(lines[lineAddress]))
	if err != nil {
		return errVisit
	}
	has := func(flag byte) bool { return bytes.IndexByte(lines[lineFlags], flag) >= 0 }
	v.IsMissing, v.TakesOld, v.IsAlone = has('m'), has('o'), has('a')
	v.HasFailed, v.TakesPassage = has('f'), has('p')
	v.Request = answer.Request{
		Method: lines[lineMethod], Host: lines[lineHost], Target: lines[lineTarget], Headers: v.Request.Headers[:0],
		Peer: address.Unmap().WithZone(""), TLS: has('s'), Received: time.Now(), IsOfWorker: true,
	}
	if country := lines[lineCountry]; isCountry(country) {
		network, _ := strconv.ParseUint(string(lines[lineNetwork]), 10, 32) // Otherwise it is unknown.
		v.place = answer.Place{Country: [2]byte(country), Region: lines[lineRegion], ASN: uint32(network)}
		v.Request.Place = &v.place
	}
	return v.readHeaders(text)
}

var newline = []byte{'\n'}

// isCountry reports whether a runtime has named a country. Cloudflare says XX or T1 where it knows none.
func isCountry(code []byte) bool {
	isLetter := func(c byte) bool { return c >= 'A' && c <= 'Z' }
	return len(code) == 2 && isLetter(code[0]) && isLetter(code[1]) && string(code) != "XX"
}

func (v *Visit) readHeaders(text []byte) error {
	for {
		name, rest, hasName := bytes.Cut(text, newline)
		if hasName && len(name) == 0 {
			v.Request.Body = rest
			return nil
		}
		value, rest, hasValue := bytes.Cut(rest, newline)
		if !hasValue {
			return errVisit
		}
		copy(name, textproto.CanonicalMIMEHeaderKey(string(name)))
		v.Request.Headers = append(v.Request.Headers, answer.Header{Name: name, Value: value})
		text = rest
	}
}

// HasPath reports whether the target is a path. One in absolute form names a host of its own.
func (v *Visit) HasPath() bool { return bytes.HasPrefix(v.Request.Target, []byte{'/'}) }

// Answer has an answerer answer the visit.
func (v *Visit) Answer(answerer *answer.Answerer, response *answer.Response) {
	switch {
	case v.IsMissing:
		answerer.AnswerMissing(&v.Request, response)
	case v.HasFailed:
		answerer.AnswerFailed(&v.Request, response)
	default:
		answerer.Answer(&v.Request, response)
	}
}
