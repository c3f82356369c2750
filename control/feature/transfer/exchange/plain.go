package exchange

import (
	"bytes"
	"unicode/utf8"

	"suodi/control/protocol/link"
)

// parsePlain is a fast path for lines of NDJSON with only common text fields and
// no escapes. Its result equals that of encoding/json in a fifth of the time.
// For any other line ok is false and l is unchanged.
func parsePlain(l *link.Link, data []byte) (ok bool) {
	var domain, slug, url, title, campaign []byte
	rest, ok := cutByte(data, '{')
	for ok {
		var name, value []byte
		if name, rest, ok = cutText(rest); !ok {
			return false
		}
		if rest, ok = cutByte(rest, ':'); !ok {
			return false
		}
		if value, rest, ok = cutText(rest); !ok {
			return false
		}
		switch string(name) {
		case "domain":
			domain = value
		case "slug":
			slug = value
		case "url":
			url = value
		case "title":
			title = value
		case "campaign":
			campaign = value
		default:
			return false
		}
		if end, ended := cutByte(rest, '}'); ended {
			if len(bytes.TrimLeft(end, space)) > 0 {
				return false
			}
			l.Domain, l.Slug, l.URL, l.Title, l.Campaign = link.Domain(domain), link.Slug(slug), string(url), string(title), string(campaign)
			return true
		}
		rest, ok = cutByte(rest, ',')
	}
	return false
}

// space is what JSON allows between words.
const space = " \t\r\n"

// cutByte skips spaces and an expected byte.
func cutByte(data []byte, want byte) (rest []byte, ok bool) {
	for len(data) > 0 && (data[0] == ' ' || data[0] == '\t' || data[0] == '\r' || data[0] == '\n') {
		data = data[1:]
	}
	if len(data) == 0 || data[0] != want {
		return nil, false
	}
	return data[1:], true
}

// cutText skips spaces and returns a string without escapes, and the rest.
func cutText(data []byte) (text, rest []byte, ok bool) {
	data, ok = cutByte(data, '"')
	end := bytes.IndexByte(data, '"')
	if !ok || end < 0 {
		return nil, nil, false
	}
	text = data[:end]
	for _, c := range text {
		if c < ' ' || c == '\\' {
			return nil, nil, false
		}
	}
	return text, data[end+1:], utf8.Valid(text)
}
