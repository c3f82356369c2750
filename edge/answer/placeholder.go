package answer

import (
	"bytes"

	"suodi/control/protocol/link"
	"suodi/edge/click"
)

// fillPlaceholders returns a target of the link with its placeholders filled in, by the path below the slug or else by
// the link's default. It is valid until the next call.
func (v *visit) fillPlaceholders(target []byte) []byte {
	filler, hasPlaceholders := v.record.Default()
	if !hasPlaceholders {
		return target
	}
	if len(v.subpath) > 0 {
		filler = v.subpath
	}
	v.buffers.filledTarget = v.fillSource(appendFilled(v.buffers.filledTarget[:0], target, filler))
	return v.buffers.filledTarget
}

// appendFilled appends a target with its placeholders filled in. The filler is a part of a path as the visitor sent
// it, checked by isSafeSubpath; in a query it is encoded as the value of one parameter. Targets have no placeholders in
// their host, so the host never changes.
func appendFilled(dst, target, filler []byte) []byte {
	if opensApp(target) { // these have no placeholders
		return append(dst, target...)
	}
	inQuery, inFragment := false, false
	for {
		part, rest, found := bytes.Cut(target, []byte(link.Placeholder))
		dst = append(dst, part...)
		if !found {
			return dst
		}
		inFragment = inFragment || bytes.IndexByte(part, '#') >= 0
		inQuery = inQuery || bytes.IndexByte(part, '?') >= 0
		if inQuery && !inFragment {
			dst = appendAsValue(dst, filler)
		} else {
			dst = appendPercent(dst, filler, &pathSafe)
		}
		target = rest
	}
}

// appendAsValue appends a part of a path as the value of a parameter.
func appendAsValue(dst, part []byte) []byte {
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
func (v *visit) fillSource(target []byte) []byte {
	if !bytes.Contains(target, []byte(link.SourcePlaceholder)) {
		return target
	}
	var room [maxSource]byte
	value := appendPercent(nil, v.source(room[:]), &valueSafe)
	var filled []byte
	for {
		part, rest, found := bytes.Cut(target, []byte(link.SourcePlaceholder))
		filled = append(filled, part...)
		if !found {
			return filled
		}
		parameter := filled[bytes.LastIndexAny(filled, "?&#")+1:]
		if bytes.Contains(bytes.ToUpper(parameter), []byte("%3D")) {
			filled = appendPercent(filled, value, &valueSafe)
		} else {
			filled = append(filled, value...)
		}
		target = rest
	}
}

// source returns where the visitor found the link, as the visit or else the link says it. It may be decoded into room.
func (v *visit) source(room []byte) []byte {
	if source := placement(room, v.query); source != nil {
		return source
	}
	if source := sourceParameter(room, v.query, click.SourceKey); source != nil {
		return source
	}
	if source := sourceParameter(room, v.record.UTM(), click.SourceKey); source != nil {
		return source
	}
	return v.linkSlug()
}
