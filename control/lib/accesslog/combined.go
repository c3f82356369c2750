package accesslog

import (
	"bytes"
	"encoding/hex"
	"net/netip"
	"time"
)

const combinedTime = "02/Jan/2006:15:04:05 -0700"

// parseCombined reads
//
//	[host[:port]] address ident user [time] "method target protocol" status bytes "referrer" "user agent"
//
// and ignores what follows. Lines of the common format end after the bytes.
func (r *Reader) parseCombined(text []byte) bool {
	line := &r.line
	line.Format = Combined
	who, rest, _ := bytes.Cut(text, []byte(" ["))
	when, rest, _ := bytes.Cut(rest, []byte("] "))
	moment, err := time.Parse(combinedTime, string(when))
	if err != nil {
		return false
	}
	line.Time = moment
	line.Host, line.Address = hostAndAddress(who)
	request, rest := r.quoted(rest)
	line.Method, request, _ = bytes.Cut(request, []byte(" "))
	line.Target, _, _ = bytes.Cut(request, []byte(" "))
	status, rest, _ := bytes.Cut(rest, []byte(" "))
	line.Status = number(status)
	_, rest, _ = bytes.Cut(rest, []byte(" "))
	line.Referrer, rest = r.quoted(rest)
	line.UserAgent, _ = r.quoted(rest)
	return line.Status >= 0
}

// hostAndAddress reads the words before the time. The address is not valid if the server has logged a name.
func hostAndAddress(words []byte) (host []byte, address netip.Addr) {
	first, rest, _ := bytes.Cut(words, []byte(" "))
	second, _, _ := bytes.Cut(rest, []byte(" "))
	if len(second) > 1 { // It is a dash unless the host comes first.
		if address, err := netip.ParseAddr(string(second)); err == nil {
			return withoutPort(first), address
		}
	}
	address, _ = netip.ParseAddr(string(first))
	return nil, address
}

func withoutPort(host []byte) []byte {
	if colon := bytes.LastIndexByte(host, ':'); colon >= 0 && number(host[colon+1:]) >= 0 {
		return host[:colon]
	}
	return host
}

// quoted returns the text in quotes at the beginning, and what follows its space. A dash stands for nothing.
func (r *Reader) quoted(text []byte) (value, rest []byte) {
	text, isQuoted := bytes.CutPrefix(text, []byte(`"`))
	if !isQuoted {
		return nil, nil
	}
	value, rest, _ = bytes.Cut(text, []byte(`"`))
	if bytes.IndexByte(value, '\\') >= 0 {
		value, rest = r.unescape(text)
	}
	if string(value) == "-" {
		value = nil
	}
	return value, bytes.TrimPrefix(rest, []byte(" "))
}

// unescape reads up to the closing quote. nginx writes \x22 for a quote, and Apache \".
func (r *Reader) unescape(text []byte) (value, rest []byte) {
	begin := len(r.unescaped)
	for len(text) > 0 && text[0] != '"' {
		b, size := escaped(text)
		r.unescaped = append(r.unescaped, b)
		text = text[size:]
	}
	return r.unescaped[begin:], bytes.TrimPrefix(text, []byte(`"`))
}

// escaped returns the byte that a text begins with, and how many bytes stand for it.
func escaped(text []byte) (b byte, size int) {
	if text[0] != '\\' || len(text) < 2 {
		return text[0], 1
	}
	var decoded [1]byte
	switch {
	case text[1] == 't':
		return '\t', 2
	case text[1] == 'x' && len(text) >= 4:
		if _, err := hex.Decode(decoded[:], text[2:4]); err == nil {
			return decoded[0], 4
		}
	}
	return text[1], 2
}
