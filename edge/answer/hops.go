package answer

import "strconv"

// FieldMaxForwards says how many more intermediaries may pass a TRACE or an OPTIONS on (RFC 9110, 7.6.2).
const FieldMaxForwards = "Max-Forwards"

// forwardsLeft returns the number in FieldMaxForwards, if the request has one that counts.
func (r *Request) forwardsLeft() (left uint64, isLimited bool) {
	if method := string(r.Method); method != "TRACE" && method != "OPTIONS" {
		return 0, false
	}
	left, err := strconv.ParseUint(string(r.header(FieldMaxForwards)), 10, 64)
	return left, err == nil
}
