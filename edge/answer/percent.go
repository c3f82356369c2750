package answer

// decodeByte decodes the first byte of a form-encoded text. A percent sign that begins no escape stands for itself.
func decodeByte(text []byte) (c byte, rest []byte) {
	switch text[0] {
	case '+':
		return ' ', text[1:]
	case '%':
		if escaped, valid := decodeEscape(text); valid {
			return escaped, text[3:]
		}
	}
	return text[0], text[1:]
}

// decodeEscape decodes the two digits after the percent sign that a text begins with.
func decodeEscape(text []byte) (c byte, valid bool) {
	if len(text) < 3 {
		return 0, false
	}
	high, low := hexValue(text[1]), hexValue(text[2])
	return high<<4 | low, high != notHex && low != notHex
}

// notHex is the hexValue of what is not a hexadecimal digit.
const notHex = 0xff

func hexValue(digit byte) byte {
	switch {
	case '0' <= digit && digit <= '9':
		return digit - '0'
	case 'a' <= digit && digit <= 'f':
		return digit - 'a' + 10
	case 'A' <= digit && digit <= 'F':
		return digit - 'A' + 10
	}
	return notHex
}

func isControl(c byte) bool { return c < ' ' || c == 0x7f }

// byteSet is a set of bytes.
type byteSet [256]bool

// alphanumericAnd returns the set of ASCII's letters and digits and some other characters.
func alphanumericAnd(others string) (set byteSet) {
	for _, c := range []byte("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789" + others) {
		set[c] = true
	}
	return set
}

// These bytes need no escaping in each part of a URL (RFC 3986, appendix A). Paths and queries are already encoded,
// except for invalid bytes.
var (
	pathSafe  = alphanumericAnd("-._~!$&'()*+,;=:@/%[]{}|^`")
	querySafe = alphanumericAnd("-._~!$&'()*+,;=:@/?%[]{}|^`")
	valueSafe = alphanumericAnd("-._~")
)

// appendPercent appends a text, percent-encoding the bytes that are not safe.
func appendPercent(dst, text []byte, safe *byteSet) []byte {
	const digits = "0123456789ABCDEF"
	for _, c := range text {
		if safe[c] {
			dst = append(dst, c)
		} else {
			dst = append(dst, '%', digits[c>>4], digits[c&15])
		}
	}
	return dst
}
