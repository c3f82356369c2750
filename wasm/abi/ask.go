package abi

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"unique"
)

// Ask is what a filter asks beyond the facts, as its manifest writes it:
//
//	header X-Cdn-Country            a header of the request, its first value
//	cookie variant                  a cookie
//	value utm_source                a parameter of the query, percent-decoded
//	path                            the path, percent-decoded
//	merged_path                     the same with one slash for each run of slashes
//	method                          an AskedFact
//	referrer_host in competitors    whether one of these or another text is on a list
//	ip in datacentres               the same for the visitor's address and a list of networks
type Ask struct {
	From string // header, cookie, value, or the fact
	Name string // of the header, cookie or parameter
	List string // "": the text itself is asked for
	*source
	asked *AskedFact            // nil: it is something else
	list  unique.Handle[string] // List; comparing handles takes no time
}

// Limits on what a filter asks.
const (
	MaxAsks    = 64
	MaxHeaders = 8   // and cookies, together
	MaxAsked   = 512 // bytes of an answer; longer texts are cut
)

// source is a text that can be asked for.
type source struct {
	fact Facts                 // that it needs
	text func(v *Visit) []byte // nil: it also depends on a name, or is decoded
}

// AskMergedPath asks for the path as web servers compare it.
const AskMergedPath = "merged_path"

var sources = map[string]*source{
	AskMergedPath: {fact: FactPath},

	"header": {}, "cookie": {}, "value": {fact: FactQuery}, "path": {fact: FactPath}, "ip": {fact: FactIP},
	"country":        {FactCountry, func(v *Visit) []byte { return v.Country[:] }},
	"region":         {FactCountry, func(v *Visit) []byte { return v.Region }},
	"browser":        {FactVersions, func(v *Visit) []byte { return v.Browser }},
	"language":       {FactLanguage, func(v *Visit) []byte { return v.Language }},
	"host":           {FactHost, func(v *Visit) []byte { return v.Host }},
	"slug":           {FactSlug, func(v *Visit) []byte { return v.Slug }},
	"referrer":       {FactReferrer, func(v *Visit) []byte { return v.Referrer }},
	"referrer_host":  {FactReferrer, func(v *Visit) []byte { return HostOf(v.Referrer) }},
	"user_agent":     {FactUserAgent, func(v *Visit) []byte { return v.UserAgent }},
	"requested_with": {FactRequestedWith, func(v *Visit) []byte { return v.RequestedWith }},
	"campaign":       {FactLabels, func(v *Visit) []byte { return v.Campaign }},
}

// ParseAsk reads an ask.
func ParseAsk(text string) (a Ask, err error) {
	words := strings.Fields(text)
	if n := len(words); n > 2 && words[n-2] == "in" {
		a.List, words = words[n-1], words[:n-2]
	}
	if len(words) > 0 {
		a.From = words[0]
	}
	named := a.From == "header" || a.From == "cookie" || a.From == "value"
	if named && len(words) == 2 {
		a.Name = words[1]
	}
	a.source, a.list = sources[a.From], unique.Make(a.List)
	a.asked = AskedFactNamed(a.From)
	if a.asked != nil {
		a.source = &source{}
	}
	switch lower := strings.ToLower(a.Name); {
	case a.source == nil || len(words) > 2 || named != (a.Name != "") || len(words) == 2 && !named || a.List != "" && !ValidName(a.List):
		return a, fmt.Errorf("filters cannot ask for %q; write header NAME, cookie NAME, value NAME, or a text and its list, such as \"referrer_host in competitors\"", text)
	case a.From == "ip" && a.List == "":
		return a, fmt.Errorf("%q: the address is already a fact; ask for a list of networks instead, such as \"ip in datacentres\"", text)
	case a.From == "header" && slices.Contains([]string{"authorization", "proxy-authorization", "cookie"}, lower):
		return a, fmt.Errorf("%q: filters cannot read the header %s", text, a.Name)
	}
	return a, nil
}

// ParseAsks reads those of a manifest.
func ParseAsks(texts []string) (asks []Ask, err error) {
	headers := map[string]bool{}
	for _, text := range texts {
		a, err := ParseAsk(text)
		if err != nil {
			return nil, err
		}
		if a.From == "header" || a.From == "cookie" {
			headers[a.From+" "+a.Name] = true
		}
		asks = append(asks, a)
	}
	if len(headers) > MaxHeaders || len(asks) > MaxAsks {
		return nil, fmt.Errorf("a filter can ask for at most %d headers and cookies, and at most %d items in total", MaxHeaders, MaxAsks)
	}
	return asks, nil
}

// More answers what filters ask for beyond a visit's facts.
type More interface {
	Header(name string) []byte // the first value
	Cookie(name string) []byte
	// Listed reports whether a text is on a list or, if address is not nil, whether that is in one of its
	// networks.
	Listed(list unique.Handle[string], text []byte, address *[16]byte) bool
}

// Answer appends the answers at n, where Encode ended the record, and returns the new length: the head says
// where an offset and a length for each ask are, both u16. A text on a list is answered by one byte, one that
// is not by none.
func (v *Visit) Answer(buf []byte, n int, asks []Ask) (int, error) {
	buf = buf[:BufferSize]
	le, table := binary.LittleEndian, (n+3)&^3 // aligned for C
	if table+4*len(asks) > BufferSize {
		return 0, ErrTooLarge
	}
	clear(buf[n:table])
	n = table + 4*len(asks)
	le.PutUint16(buf[OffAsked:], uint16(table))
	le.PutUint16(buf[OffAsked+2:], uint16(4*len(asks)))
	for i := range asks {
		a, answer := &asks[i], uint32(0)
		text := v.text(a, buf[n:])
		switch {
		case n+len(text) >= len(buf):
			return 0, ErrTooLarge
		case a.List == "" && len(text) > 0:
			answer = uint32(n) | uint32(len(text))<<16
			n += copy(buf[n:], text)
		case a.List != "":
			if v.More != nil && v.listed(a, text, buf[n:]) {
				answer = uint32(table) | 1<<16
			}
			clear(buf[n : n+len(text)])
		}
		le.PutUint32(buf[table+4*i:], answer)
	}
	le.PutUint32(buf[OffLength:], uint32(n))
	return n, nil
}

// listed reports whether a text, or the address, is on the list of an ask. There is room for a copy of the text.
func (v *Visit) listed(a *Ask, text, room []byte) bool {
	switch a.From {
	case "ip":
		return v.More.Listed(a.list, nil, &v.IP)
	case "host", "referrer_host":
		text = room[:copy(room, text)]
		lower(text)
	}
	return v.More.Listed(a.list, text, nil)
}

// text returns the text that an ask is about. Decoded ones are written into room.
func (v *Visit) text(a *Ask, room []byte) (text []byte) {
	switch {
	case v.Facts&a.fact != a.fact:
		return nil
	case a.asked != nil:
		text = a.asked.answer(v, room)
	case a.text != nil:
		text = a.text(v)
	case a.From == "value":
		return decoded(queryValue(v.Query, a.Name), room[:min(MaxAsked, len(room))], true)
	case a.From == "path":
		return decoded(v.Path, room[:min(MaxAsked, len(room))], false)
	case a.From == AskMergedPath:
		return mergedPath(v.Path, room[:min(MaxAsked, len(room))])
	case v.More == nil:
		return nil
	case a.From == "header":
		text = v.More.Header(a.Name)
	case a.From == "cookie":
		text = v.More.Cookie(a.Name)
	}
	return text[:min(len(text), MaxAsked)]
}

// HostOf returns the host of a URL without www. and port; nothing for what is not a URL.
func HostOf(url []byte) []byte {
	at := bytes.IndexByte(url, ':')
	if at < 0 || !bytes.HasPrefix(url[at:], []byte("://")) {
		return nil
	}
	host := url[at+len("://"):]
	for i, b := range host { // bytes.IndexAny takes several times as long
		if b < 64 && uint64(1<<'/'|1<<':'|1<<'?'|1<<'#')>>b&1 != 0 {
			host = host[:i]
			break
		}
	}
	if len(host) > 4 && string(host[:4]) == "www." {
		host = host[4:]
	}
	return host
}

func queryValue(query []byte, name string) []byte {
	for len(query) > 0 {
		var pair []byte
		pair, query, _ = bytes.Cut(query, []byte("&"))
		if len(pair) > len(name) && pair[len(name)] == '=' && string(pair[:len(name)]) == name {
			return pair[len(name)+1:]
		}
	}
	return nil
}

// decoded writes a percent-decoded text into room, as far as it fits; in a query a plus is a space.
func decoded(text, room []byte, query bool) []byte {
	n := 0
	for i := 0; i < len(text) && n < len(room); i, n = i+1, n+1 {
		room[n] = text[i]
		switch {
		case text[i] == '%' && i+2 < len(text) && isHex(text[i+1]) && isHex(text[i+2]):
			_, _ = hex.Decode(room[n:n+1], text[i+1:i+3]) // two digits
			i += 2
		case text[i] == '+' && query:
			room[n] = ' '
		}
	}
	return room[:n]
}

// mergedPath writes a percent-decoded path into room, as far as it fits, with one slash for each run of them.
func mergedPath(path, room []byte) []byte {
	merged := room[:0]
	for len(path) > 0 && len(merged) < len(room) {
		var next [1]byte
		decoded(path, next[:], false)
		isEscape := len(path) > 2 && path[0] == '%' && isHex(path[1]) && isHex(path[2])
		if isEscape {
			path = path[2:]
		}
		path = path[1:]
		if next[0] != '/' || len(merged) == 0 || merged[len(merged)-1] != '/' {
			merged = append(merged, next[0])
		}
	}
	return merged
}

func lower(text []byte) {
	for i, b := range text {
		if b >= 'A' && b <= 'Z' {
			text[i] = b | 0x20
		}
	}
}

// Given is a More for tests and trials.
type Given struct {
	Headers, Cookies map[string]string
	Lists            []string // that the visit is on, whatever is looked up there
	Over             bool     // it is over every limit
	// Find looks things up in other lists; nil: there are none.
	Find func(list unique.Handle[string], text []byte, address *[16]byte) bool
}

// Header implements More.
func (g *Given) Header(name string) []byte {
	for given, value := range g.Headers {
		if strings.EqualFold(given, name) {
			return []byte(value)
		}
	}
	return nil
}

// Cookie implements More.
func (g *Given) Cookie(name string) []byte { return []byte(g.Cookies[name]) }

// Listed implements More.
func (g *Given) Listed(list unique.Handle[string], text []byte, address *[16]byte) bool {
	return slices.Contains(g.Lists, list.Value()) || g.Find != nil && g.Find(list, text, address)
}
