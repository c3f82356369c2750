package answer

import (
	"bytes"

	"suodi/control/protocol/link"
)

// findOldAddress looks for the old address that answers the request, on a domain that has some. They come before
// slugs, because they say more about a request: they match its query, or a slash that slugs would ignore.
func (v *visit) findOldAddress() (found bool) {
	forms, target := v.domain.forms, v.request.Target
	if !isOrdinaryPath(target) || !forms.MayMatch(target) {
		return false
	}
	var record link.Record
	slug := v.buffers.addresses.Find(forms, v.domain.foldsCase, target, func(slug []byte) bool {
		v.buffers.addressKey = link.AppendKey(v.buffers.addressKey[:0], v.domain.name, slug)
		record, found = v.config.Links.Lookup(v.buffers.addressKey)
		return found
	})
	switch {
	case found:
		v.slug, v.key, v.record = slug, v.buffers.addressKey, record
	case v.config.Links.Complete():
		return false
	}
	v.atOldAddress = true // An incomplete table may have lost it, so no other link may answer.
	return true
}

// takeOldAddress is lookUp for a visit to an old address.
func (v *visit) takeOldAddress() flow {
	switch {
	case v.key == nil:
		return v.showUnavailable(outcomeIncomplete)
	case v.record == nil:
		return v.showUnavailable(outcomeUnusable)
	}
	return v.takeRecord(v.record)
}

// spellsOldAddress reports whether a decoded path has what would be taken for an old address's escape or query.
func (v *visit) spellsOldAddress(slug []byte) bool {
	return v.domain.forms != nil && bytes.ContainsAny(slug, "%?")
}

// addsSlash reports whether a link that was found by ignoring the slash at the end of the path leads to that path.
func (v *visit) addsSlash(record link.Record) bool {
	if record == nil {
		return false
	}
	destination, _ := cutAt(record.Destination(), '?')
	return bytes.Equal(destination, v.request.path())
}
