package clicks

import (
	"bytes"
	"hash/maphash"
	"math/bits"
	"net/url"
	"slices"

	"suodi/edge/click"
	"suodi/wasm/visit"
)

// attribution is where a click comes from, by its headers and query, as numbers of texts.
type attribution struct{ language, referrer, campaign, source, shown uint32 }

// headers caches the attribution of recent headers and queries: most clicks repeat one.
type headers struct {
	recent [1024]struct {
		hash uint64 // of the headers and the query
		attribution
	}
	host []byte // buffer for a referrer's host
}

// attributionOf returns the attribution of a click.
func (a *adder) attributionOf(c *Click) attribution {
	hash := maphash.Bytes(hashSeed, c.Referrer) ^
		bits.RotateLeft64(maphash.Bytes(hashSeed, c.Language), 21) ^
		bits.RotateLeft64(maphash.Bytes(hashSeed, c.Query), 42)
	recent := &a.headers.recent[hash%uint64(len(a.headers.recent))]
	if recent.hash == hash {
		return recent.attribution
	}
	a.headers.host = referrerHost(a.headers.host[:0], c.Referrer)
	campaign, source, shown := readQuery(c.Query)
	recent.attribution = attribution{
		language: a.texts.bytes(firstLanguage(c.Language)), referrer: a.texts.bytes(a.headers.host),
		campaign: a.texts.text(campaign), source: a.texts.text(source), shown: a.texts.text(shown),
	}
	recent.hash = hash
	return recent.attribution
}

// firstLanguage returns the first tag of an Accept-Language header, in canonical letter
// case: zh-Hans-CN.
func firstLanguage(header []byte) []byte {
	tag := bytes.ToLower(visit.FirstLanguage(header))
	first := true
	for part := range bytes.SplitSeq(tag, []byte{'-'}) {
		if slices.ContainsFunc(part, func(c byte) bool { return !isAlphanumeric(c) }) {
			return nil
		}
		switch {
		case first:
		case len(part) == 2: // a region
			copy(part, bytes.ToUpper(part))
		case len(part) == 4: // a script
			copy(part, bytes.ToUpper(part[:1]))
		}
		first = false
	}
	return tag
}

func isAlphanumeric(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' || c >= '0' && c <= '9' }

// referrerHost appends the host of a Referer header, in lower case and without www.; for
// apps, this is the package name. It returns nil if the header is not a URL.
func referrerHost(dst, referrer []byte) []byte {
	scheme, host, found := bytes.Cut(referrer, []byte("://"))
	if !found || len(scheme) == 0 {
		return nil
	}
	if end := bytes.IndexAny(host, "/?#\\"); end >= 0 {
		host = host[:end]
	}
	if at := bytes.LastIndexByte(host, '@'); at >= 0 { // do not record user names or passwords
		host = host[at+1:]
	}
	if colon := bytes.LastIndexByte(host, ':'); colon >= 0 && !bytes.HasSuffix(host, []byte{']'}) {
		host = host[:colon]
	}
	for _, c := range host {
		if 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}
		dst = append(dst, c)
	}
	return bytes.TrimPrefix(dst, []byte("www."))
}

// scanned is the prefix of sources that are named by QR codes.
const scanned = "qr:"

// passedOn are the values of from that WeChat adds when a link is shared: they name no
// group.
var passedOn = []string{"singlemessage", "groupmessage", "timeline"}

// readQuery returns the campaign and the source that a query names, or else the group that the
// visitor was shown.
func readQuery(query []byte) (campaign, source, group string) {
	var from, code string
	for param := range bytes.SplitSeq(query, []byte{'&'}) {
		name, value, _ := bytes.Cut(param, []byte{'='})
		var to *string
		switch string(name) {
		case click.CampaignKey:
			to = &campaign
		case click.SourceKey:
			to = &source
		case click.FromKey:
			to = &from
		case click.PlacementKey:
			to = &code
		case click.ShownKey:
			to = &group
		default:
			continue
		}
		if text, err := url.QueryUnescape(string(value)); err == nil && *to == "" {
			*to = text
		}
	}
	if source == "" {
		source = from
	}
	if source == "" && code != "" {
		source = scanned + code
	}
	if source != "" && !slices.Contains(passedOn, source) {
		group = ""
	}
	return campaign, source, group
}
