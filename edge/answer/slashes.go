package answer

import "bytes"

var doubledSlash = []byte("//")

// hasDoubledSlashes reports whether a visit to a site asks for a page by a path that web servers read as a shorter one.
func (v *visit) hasDoubledSlashes() bool {
	return v.domain.site != nil && !v.post && bytes.Contains(v.request.path(), doubledSlash)
}

// lookUpMerged looks for a link with one slash for each run of them. Without one, the visit goes on with its path as it
// was sent.
func (v *visit) lookUpMerged() flow {
	sent, sentSlug := v.request, bytes.Clone(v.slug)
	path, query := cutAt(sent.Target, '?')
	for bytes.Contains(path, doubledSlash) {
		path = bytes.ReplaceAll(path, doubledSlash, []byte{'/'})
	}
	merged := *sent
	merged.Target = append(path, query...)
	v.request = &merged
	isFound := v.findsLink()
	v.request = sent
	switch {
	case !isFound:
		v.slug, v.subpath = sentSlug, nil
		return v.findVacancy(vacancySlug)
	case v.atOldAddress:
		return v.takeOldAddress()
	}
	return v.takeRecord(v.record)
}

// findsLink sets the record of the link that answers the request on a site, if there is one.
func (v *visit) findsLink() bool {
	if v.domain.forms != nil && v.findOldAddress() {
		return true
	}
	slug, _ := decodeSlug(v.buffers.decodedPath[:0], v.request.path()[1:])
	if len(slug) == 0 || !isOrdinaryPath(v.request.Target) {
		return false
	}
	v.slug = slug
	record, isFound := v.lookUpSlug(slug)
	if !isFound && v.domain.hasPrefixes {
		record, _, isFound = v.lookUpPrefix()
	}
	v.record = record
	return isFound && record != nil
}
