package answer

import (
	"bytes"

	"suodi/control/protocol/link"
)

// lookUp finds the link's record: by the slug, else by a prefix of the path if the link serves paths below its slug,
// else by the slug without attached text.
func (v *visit) lookUp() flow {
	if v.vacancy != vacancyNone {
		return proceed
	}
	if v.atOldAddress {
		return v.takeOldAddress()
	}
	links := v.config.Links
	wasComplete := links.Complete()
	record, found := v.lookUpSlug(v.slug)
	if found && v.slashed && v.addsSlash(record) {
		found = false
	}
	if !found && v.domain.hasPrefixes {
		var safe bool
		record, found, safe = v.lookUpPrefix()
		if found && !safe {
			return v.showBadRequest(statusBadRequest)
		}
	}
	if !found && !v.domain.isLiteral {
		record, found = v.lookUpBare()
	}
	if !found && v.foresight != nil {
		record, found = v.assumeLink()
	}
	switch {
	case !found && (!wasComplete || !links.Complete()): // a file that was damaged meanwhile may have held the link
		return v.showUnavailable(outcomeIncomplete)
	case !found && v.hasDoubledSlashes():
		return v.lookUpMerged()
	case !found:
		return v.findVacancy(vacancySlug)
	case record == nil: // a newer control plane has written it
		return v.showUnavailable(outcomeUnusable)
	}
	return v.takeRecord(record)
}

// takeRecord makes a record the visit's.
func (v *visit) takeRecord(record link.Record) flow {
	v.record = record
	if mainSlug := record.MainSlug(); mainSlug != nil { // visits by an alias count for the link
		v.buffers.addressKey = link.AppendKey(v.buffers.addressKey[:0], v.domain.name, mainSlug)
		v.key = v.buffers.addressKey
	}
	v.slowPath = v.preview || !record.IsPlain()
	if record.IfMissing() && !v.isKnownMissing() {
		return v.askOriginFirst()
	}
	if v.post {
		return v.checkMethod()
	}
	return proceed
}

func (v *visit) lookUpSlug(slug []byte) (record link.Record, found bool) {
	if len(slug) > link.MaxSlug || v.spellsOldAddress(slug) {
		return nil, false
	}
	v.key = v.appendKey(v.buffers.key[:0], slug)
	return v.config.Links.Lookup(v.key)
}

// appendKey appends the key of a slug, case-folded if the domain's are.
func (v *visit) appendKey(dst, slug []byte) []byte {
	if v.domain.foldsCase {
		v.buffers.foldedSlug = link.AppendFold(v.buffers.foldedSlug[:0], slug)
		slug = v.buffers.foldedSlug
	}
	return link.AppendKey(dst, v.domain.name, slug)
}

// linkSlug returns the slug of the link that was found, which may differ from the one in the request.
func (v *visit) linkSlug() []byte {
	_, slug, _ := bytes.Cut(v.key, []byte{0})
	return slug
}

// lookUpPrefix finds the link with the longest slug that the path begins with, among those that serve paths below
// their slug. It is not safe if the rest of the path could lead out of the destination.
func (v *visit) lookUpPrefix() (record link.Record, found, safe bool) {
	for below := link.LinksBelow(v.buffers.prefix[:0], v.slug); below.Next(); {
		key := v.appendKey(v.buffers.key[:0], below.Slug)
		record, found = v.config.Links.Lookup(key)
		if !found || !below.Prefix && record != nil && !forwardsPath(record) {
			continue
		}
		v.key = key
		if len(below.Rest) > 0 {
			slashes := bytes.Count(below.Slug, []byte{'/'})
			if !below.Prefix {
				slashes++
			}
			v.subpath = afterSlashes(v.request.path(), slashes)
			v.preview = v.preview && string(v.query) == cardQuery // else a plus at the end belongs to the rest
		}
		return record, true, isSafeSubpath(below.Rest)
	}
	return nil, false, false
}

func forwardsPath(record link.Record) bool {
	_, path := record.Forward()
	return path
}

// afterSlashes returns the part of a path after its first slash and a number of further ones, without leading slashes.
// Slashes may be percent-encoded.
func afterSlashes(path []byte, slashes int) []byte {
	path = path[1:]
	for slashes > 0 {
		switch {
		case len(path) == 0:
			return nil
		case path[0] == '/':
			path = path[1:]
			slashes--
		case bytes.HasPrefix(path, []byte("%2F")), bytes.HasPrefix(path, []byte("%2f")):
			path = path[len("%2F"):]
			slashes--
		default:
			path = path[1:]
		}
	}
	return bytes.TrimLeft(path, "/")
}
