package edge

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"hash/crc32"
	"strconv"

	"github.com/valyala/fasthttp"

	"suodi/control/protocol/link"
)

// cookieName appends the name of one of the link's cookies. It ends with a
// checksum of the link's key: a browser sends the cookies of a path to all
// paths below it, which may be other links.
//
// The cookies of a live code are named by the path instead: it stays the same when the
// link gets another slug and the old one, which is printed on posters, becomes its alias.
func (v *visitState) cookieName(dst []byte, prefix string) []byte {
	of := v.key
	if v.record.Kind() == link.KindLive {
		of = v.cookiePath()
	}
	var sum [4]byte
	binary.BigEndian.PutUint32(sum[:], crc32.ChecksumIEEE(of))
	return hex.AppendEncode(append(dst, prefix...), sum[:])
}

// cookie returns one of the link's cookies, nil if the request does not have it.
func (v *visitState) cookie(prefix string) []byte {
	v.cookieBuf = v.cookieName(v.cookieBuf[:0], prefix)
	return v.ctx.Request.Header.CookieBytes(v.cookieBuf)
}

// setCookie sets one of the link's cookies, for the link's path only and inaccessible to
// scripts.
func (v *visitState) setCookie(prefix string, value []byte, seconds int) {
	b := v.cookieName(v.cookieBuf[:0], prefix)
	v.addCookie(append(append(b, '='), value...), v.cookiePath(), seconds)
}

// addCookie sets a cookie of the form name=value, inaccessible to scripts. It retains b.
func (v *visitState) addCookie(b, path []byte, seconds int) {
	b = append(append(b, "; Path="...), path...)
	b = strconv.AppendInt(append(b, "; Max-Age="...), int64(seconds), 10)
	b = append(b, "; HttpOnly; SameSite=Lax"...)
	if v.overTLS() {
		b = append(b, "; Secure"...)
	}
	v.cookieBuf = b
	v.ctx.Response.Header.AddBytesV(fasthttp.HeaderSetCookie, b)
}

// cookiePath is the path as the visitor sent it, up to the end of the slug: browsers
// compare a cookie's path literally.
func (v *visitState) cookiePath() []byte {
	path := v.path()
	path = path[:len(path)-len(v.subpath)]
	path = bytes.TrimRight(path, "/")
	if len(path) == 0 || bytes.ContainsAny(path, "; ,\"\\") {
		return []byte{'/'}
	}
	return path
}

var headerForwardedProto = []byte("X-Forwarded-Proto")

// saysTLS reports whether the visitor's connection is encrypted according to the
// connection or any proxy, trusted or not: good enough for decisions that only affect the
// visitor.
func (v *visitState) saysTLS() bool {
	return v.ctx.IsTLS() || bytes.EqualFold(v.ctx.Request.Header.PeekBytes(headerForwardedProto), []byte("https"))
}

// saysPlain reports whether the visitor's connection is known to be unencrypted: a proxy
// says so, or the edge has a separate address for TLS. A proxy in front of a plain edge
// that sends no X-Forwarded-Proto may or may not decrypt.
func (v *visitState) saysPlain() bool {
	if v.ctx.IsTLS() {
		return false
	}
	said := v.ctx.Request.Header.PeekBytes(headerForwardedProto)
	return len(said) == 0 && v.server.config.TLS != "" || bytes.EqualFold(said, []byte("http"))
}

// overTLS reports whether the visitor's connection is encrypted, at least up to a trusted
// proxy.
func (v *visitState) overTLS() bool {
	return v.ctx.IsTLS() || len(v.server.config.Proxies) > 0 && v.server.trusts(v.peer()) &&
		bytes.EqualFold(v.ctx.Request.Header.PeekBytes(headerForwardedProto), []byte("https"))
}
