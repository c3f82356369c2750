package answer

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"hash/crc32"
	"strconv"

	"suodi/control/protocol/link"
)

// appendCookieName appends the name of one of the link's cookies. It ends with a checksum of the link's key, because a
// browser sends the cookies of a path to all paths below it, which may be other links.
//
// The cookies of a live code are named by the path instead. That stays the same when the link gets another slug and
// the old one, which is printed on posters, becomes its alias.
func (v *visit) appendCookieName(dst []byte, prefix string) []byte {
	owner := v.key
	if v.record.Kind() == link.KindLive {
		owner = v.cookiePath()
	}
	var checksum [4]byte
	binary.BigEndian.PutUint32(checksum[:], crc32.ChecksumIEEE(owner))
	return hex.AppendEncode(append(dst, prefix...), checksum[:])
}

// linkCookie returns one of the link's cookies; nil if the request does not have it.
func (v *visit) linkCookie(prefix string) []byte {
	v.buffers.cookie = v.appendCookieName(v.buffers.cookie[:0], prefix)
	return v.headers.cookie(borrowString(v.buffers.cookie))
}

// setLinkCookie sets one of the link's cookies, for the link's path only.
func (v *visit) setLinkCookie(prefix string, value []byte, seconds int) {
	cookie := v.appendCookieName(v.buffers.cookie[:0], prefix)
	cookie = append(cookie, '=')
	cookie = append(cookie, value...)
	v.setCookie(cookie, v.cookiePath(), seconds)
}

// setCookie sets a cookie that scripts cannot read. It has the form name=value, and becomes the slot's buffer.
func (v *visit) setCookie(cookie, path []byte, seconds int) {
	cookie = append(cookie, "; Path="...)
	cookie = append(cookie, path...)
	cookie = append(cookie, "; Max-Age="...)
	cookie = strconv.AppendInt(cookie, int64(seconds), 10)
	cookie = append(cookie, "; HttpOnly; SameSite=Lax"...)
	if v.isEncrypted() {
		cookie = append(cookie, "; Secure"...)
	}
	v.buffers.cookie = cookie
	v.response.add(fieldSetCookie, borrowString(cookie))
}

// cookiePath returns the path as the visitor sent it, up to the end of the slug: browsers compare it literally.
func (v *visit) cookiePath() []byte {
	path := v.request.path()
	path = path[:len(path)-len(v.subpath)]
	path = bytes.TrimRight(path, "/")
	if len(path) == 0 || bytes.ContainsAny(path, "; ,\"\\") {
		return []byte{'/'}
	}
	return path
}
