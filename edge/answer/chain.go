package answer

import (
	"bytes"

	"suodi/control/protocol/link"
	"suodi/wasm/abi"
)

// A link may lead to a path that another link answers. The edge then makes the visitor's next visit itself, as a hop,
// and redirects to where that leads. Hops take the steps of any visit, filters included, but are no clicks.

// maxHops is how many links are skipped at most.
const maxHops = 32

// hopBuffers are a slot's room for hops.
type hopBuffers struct {
	request  Request
	response Response // what a hop answers is dropped
	target   []byte   // where the hops so far lead
	next     []byte
	key      []byte // of the visit itself, whose buffers hops use
	slug     []byte
}

// shortenChain replaces a target that is a path by the end of the chain of links that begins there.
func (v *visit) shortenChain() {
	if v.post || v.preview || v.verdict.Action != abi.Pass || len(v.answers) > 0 {
		return
	}
	hops := &v.buffers.hops
	hops.key = append(hops.key[:0], v.key...)
	hops.slug = append(hops.slug[:0], v.slug...)
	hops.target = append(hops.target[:0], v.target...)
	v.key, v.slug = hops.key, hops.slug
	for range maxHops {
		if !isPath(hops.target) || v.isItself(hops.target) || !v.hop() {
			break
		}
		if v.trace != nil {
			v.trace.Target.Skipped = append(v.trace.Target.Skipped, string(hops.target))
			v.trace.Target.URL = string(hops.next)
		}
		hops.target, hops.next = hops.next, hops.target
	}
	v.target = hops.target
}

// hop visits the target so far. If that only redirects, it sets the next one.
func (v *visit) hop() (redirects bool) {
	hops := &v.buffers.hops
	target, fragment := cutAt(hops.target, '#')
	hops.request = *v.request
	hops.request.Target = target
	hops.response.reset()

	own := v.visitState
	defer func() { v.visitState = own }() // also if a step panics
	v.visitState = visitState{
		request: &hops.request, response: &hops.response, slot: own.slot, chain: own.chain, routing: own.routing,
		headers: own.headers, address: own.address, waits: leaseWaits{refused: true}, isHop: true,
	}
	if own.trace != nil {
		v.trace = &trace{assumed: own.trace.assumed, address: own.trace.address}
	}
	if v.readKey() == stop || v.lookUp() == stop || !v.maySkip(own.record) || v.checkState() == stop {
		return false
	}
	facts := v.slot.Visit
	defer func() { v.slot.Visit = facts }()
	if v.gatherFacts() == stop || v.runFilters() == stop || v.verdict.Action != abi.Pass || len(v.answers) > 0 {
		return false
	}
	v.chooseOwnTarget()
	hops.next = append(hops.next[:0], v.target...)
	if bytes.IndexByte(v.target, '#') < 0 { // Browsers keep a fragment unless the redirect has another.
		hops.next = append(hops.next, fragment...)
	}
	return !opensApp(v.target) && v.blockedBy(v.target) == nil
}

// maySkip reports whether the link that a hop has found does nothing but redirect, and for as long as the first link
// does: a permanent redirect must not name a target that is only a temporary one.
func (v *visit) maySkip(first link.Record) bool {
	record := v.record
	hasClickID := bytes.HasSuffix(record.UTM(), []byte{'='})
	doesMore := record.HasGates() || record.HasSets() || record.HasFilters() || record.HasTargets() ||
		record.HasCardOrDeepLinks() || hasClickID
	return !doesMore && !v.preview && (isPermanent(record.Status()) || !isPermanent(first.Status()))
}

func isPermanent(status int) bool {
	return status == statusMovedPermanently || status == statusPermanentRedirect
}

// withOneSlash returns a path that begins with exactly one slash: what a visitor has added to it must not make it the
// name of a host. It changes the path's bytes.
func withOneSlash(path []byte) []byte {
	rest := path[1:]
	for link.LeadingSlash(rest) > 0 {
		rest = rest[link.LeadingSlash(rest):]
	}
	return append(path[:1], rest...)
}
