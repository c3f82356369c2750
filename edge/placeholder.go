package edge

import (
	"bytes"

	"suodi/control/protocol/link"
)

// appendFilled appends a target with its placeholders filled in. filler is a part of a
// path as sent by the visitor, checked by isSafeSubpath; in a query it is encoded as the
// value of one parameter. Targets have no placeholders in their host, so the host never
// changes.
func appendFilled(dst, target, filler []byte) []byte {
	if isApp(target) { // these have no placeholders
		return append(dst, target...)
	}
	inQuery, inFragment := false, false
	for {
		part, rest := cutPlaceholder(target)
		dst = append(dst, part...)
		if rest == nil {
			return dst
		}
		inFragment = inFragment || bytes.IndexByte(part, '#') >= 0
		inQuery = inQuery || bytes.IndexByte(part, '?') >= 0
		if inQuery && !inFragment {
			dst = appendValue(dst, filler)
		} else {
			dst = appendPercent(dst, filler, &pathSafe)
		}
		target = rest
	}
}

// cutPlaceholder cuts at the first placeholder; rest is nil when there is none.
func cutPlaceholder(target []byte) (part, rest []byte) {
	at := bytes.Index(target, []byte(link.Placeholder))
	if at < 0 {
		return target, nil
	}
	return target[:at], target[at+len(link.Placeholder):]
}

// appendValue appends a part of a path as the value of a parameter.
func appendValue(dst, part []byte) []byte {
	for len(part) > 0 {
		c := part[0]
		if c == '+' { // a plus in a path is not a space
			part = part[1:]
		} else {
			c, part = decodeByte(part)
		}
		dst = appendPercent(dst, []byte{c}, &valueSafe)
	}
	return dst
}

// fillSource replaces link.SourcePlaceholder in a target. Within a value that is itself a query, such as that of a mini
// program, the text is encoded twice: visitors must not add parameters.
func (v *visitState) fillSource(target []byte) []byte {
	at := bytes.Index(target, []byte(link.SourcePlaceholder))
	if at < 0 {
		return target
	}
	var room [maxSource]byte
	source := placement(room[:], v.query)
	if source == nil {
		source = parameter(room[:], v.query, "utm_source")
	}
	if source == nil {
		source = parameter(room[:], v.record.UTM(), "utm_source")
	}
	if source == nil {
		_, source, _ = bytes.Cut(v.key, []byte{0})
	}
	value := appendPercent(nil, source, &valueSafe)
	filled := []byte{}
	for ; at >= 0; at = bytes.Index(target, []byte(link.SourcePlaceholder)) {
		filled = append(filled, target[:at]...)
		if before := filled[bytes.LastIndexAny(filled, "?&#")+1:]; bytes.Contains(bytes.ToUpper(before), []byte("%3D")) {
			filled = appendPercent(filled, value, &valueSafe)
		} else {
			filled = append(filled, value...)
		}
		target = target[at+len(link.SourcePlaceholder):]
	}
	return append(filled, target...)
}
