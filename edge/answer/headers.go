package answer

import (
	"bytes"

	"suodi/control/protocol/feed/explain"
	"suodi/edge/page"
	classify "suodi/wasm/visit"
)

const headerForwardedFor = "X-Forwarded-For"

// knownHeaders are what a visit reads from a request's headers. Of each name the first counts.
type knownHeaders struct {
	evidence       classify.Evidence // of the visitor's platform
	referrer       []byte
	language       []byte
	cookies        []byte
	forwardedFor   []byte
	forwardedProto []byte
	explain        []byte // a signed request for an explanation
	expects        bool   // the client wants something else before the response
	prefetch       bool   // a browser fetches the link before anybody follows it
}

// read finds the known headers in one pass, which is faster than a search for each.
func (k *knownHeaders) read(headers []Header) {
	for i := range headers {
		header := &headers[i]
		switch string(header.Name) {
		case "User-Agent":
			keepFirst(&k.evidence.UserAgent, header.Value)
		case "X-Requested-With":
			keepFirst(&k.evidence.RequestedWith, header.Value)
		case "Sec-Ch-Ua-Platform":
			keepFirst(&k.evidence.HintPlatform, header.Value)
		case "Sec-Ch-Ua-Mobile":
			keepFirst(&k.evidence.HintMobile, header.Value)
		case "Referer":
			keepFirst(&k.referrer, header.Value)
		case "Accept-Language":
			keepFirst(&k.language, header.Value)
		case "Cookie":
			keepFirst(&k.cookies, header.Value)
		case headerForwardedFor:
			keepFirst(&k.forwardedFor, header.Value)
		case "X-Forwarded-Proto":
			keepFirst(&k.forwardedProto, header.Value)
		case explain.Header:
			keepFirst(&k.explain, header.Value)
		case "Expect":
			k.expects = true
		case "Sec-Purpose", "Purpose", "X-Purpose", "X-Moz":
			k.prefetch = k.prefetch || isPrefetch(header.Value)
		}
	}
}

// keepFirst stores a header's value unless there was one before, even an empty one.
func keepFirst(kept *[]byte, value []byte) {
	switch {
	case *kept != nil:
	case value == nil:
		*kept = []byte{}
	default:
		*kept = value
	}
}

func isPrefetch(purpose []byte) bool {
	return bytes.HasPrefix(purpose, []byte("prefetch")) || bytes.HasPrefix(purpose, []byte("preview"))
}

// cookie returns the value of the first cookie with a name; nil if there is none.
func (k *knownHeaders) cookie(name string) []byte {
	for rest := k.cookies; len(rest) > 0; {
		var pair []byte
		pair, rest, _ = bytes.Cut(rest, []byte{';'})
		key, value, found := bytes.Cut(bytes.TrimLeft(pair, " "), []byte{'='})
		if found && string(key) == name {
			return value
		}
	}
	return nil
}

// language returns the language of the visitor's pages.
func (v *visit) language() page.Lang { return page.Language(v.headers.language) }

// Header implements abi.More.
func (v *visit) Header(name string) []byte { return v.request.header(name) }

// Cookie implements abi.More.
func (v *visit) Cookie(name string) []byte { return v.headers.cookie(name) }
