package edge

import (
	"bytes"
	"net/netip"
	"runtime/debug"
	"time"

	"github.com/valyala/fasthttp"

	"suodi/control/protocol/link"
	"suodi/edge/clicks"
	"suodi/edge/page"
	"suodi/wasm"
	"suodi/wasm/visit"
)

// visitState is the state of one visit. There is one per slot, reused, so that a visit does not
// allocate; its slices borrow from the request and from its own buffers.
type visitState struct {
	server  *Server
	ctx     *fasthttp.RequestCtx
	slot    *wasm.Slot
	routing *routingSnapshot
	chain   *wasm.Chain

	domain   *domain
	slug     []byte
	query    []byte
	address  netip.Addr // the visitor's, set by client
	key      []byte
	record   link.Record
	evidence visit.Evidence
	claims   claims
	bound    [2 * link.MaxFilters]boundFilter
	bindings int // of bound
	outcome  wasm.Outcome
	target   []byte
	answer   answer
	farewell answer // for a topic's poster whose groups are closed; else answerNone
	trace    *trace // nil unless the visit is being explained

	decoded [4 * link.MaxSlug]byte // the path, percent-decoded; normalizing may shorten it
	host    [260]byte              // the host, in lower case
	keyBuf  [260 + link.MaxSlug + 2]byte
	page    []byte

	// Properties of the request beside the slug.
	post    bool // it is a POST
	preview bool // it asks where the link leads, without a redirect
	slashed bool // its path ends in a slash

	slowPath bool // the visit takes the steps on the slow path too

	// The part of the path below the link's slug, as the visitor sent it; nil when the slug is
	// the whole path.
	subpath []byte

	// How the target was chosen.
	ownDestination bool // the target is the link's destination
	routeNumber    int  // number of the link's route, from 1; 0: none
	share          int  // number of the split's target; -1: none
	facts          link.Facts
	forward        forwarding
	built          []byte // buffer for the target
	filled         []byte // buffer for a target with its placeholders filled in

	// The deep link, nil for none, and buffers for it.
	app                      []byte
	appURL, appData, appElse []byte

	given   *attempt // the password that was checked before the visit was restarted
	attempt *attempt // the password to be checked

	numbered bool   // a numbered visit was taken
	number   uint64 // the visit's number, from 1; 0: unknown or not needed

	awaitedLease *countedLink // the link for whose lease the visit must wait
	limitKey     []byte       // buffer for the name of a shared limit
	waits        waits        // for leases, so far

	onLoop   *onLoop // what serves the visit; nil: a goroutine of the HTTP server
	declined bool    // a goroutine must serve the visit instead

	folded    []byte // the case-folded slug
	cookieBuf []byte
	clickBuf  []byte
	queryBuf  []byte
	passBuf   [64]byte
	when      [96]byte
	prefixBuf [link.MaxSlug]byte

	shortURL []byte // as a guide shows it
	route    []byte // the validated URL to which a filter routes the visit

	routeChecked   []byte           // the filter's URL from which route was made
	routeCheckedIn *routingSnapshot // the snapshot it was validated with; nil: none

	click  clicks.Click
	judged bool // it is known whether the visitor opens many links
	many   bool // they do
	count  counters
}

// steps lists the steps of a visit in order. Each step either lets the visit continue or has
// answered it. Slow steps run only for visits whose link has more than a destination, or that ask
// for more than a redirect.
var steps = [...]struct {
	name string
	take func(*visitState) bool
	slow bool
}{
	{"rate", (*visitState).checkRate, false},      // rate limits
	{"key", (*visitState).readKey, false},         // host → domain, path → slug
	{"link", (*visitState).lookUp, false},         // the link's record
	{"state", (*visitState).checkState, false},    // paused, banned, archived, not yet open, expired
	{"facts", (*visitState).gatherFacts, false},   // only those that filters need
	{"filters", (*visitState).runFilters, false},  // until the first verdict other than pass
	{"password", (*visitState).askPassword, true}, // else the form again (200), or 429 after too many: answerAttempt
	{"group", (*visitState).showGroup, true},      // of a live code
	{"page", (*visitState).showLinkPage, true},    // of links
	{"number", (*visitState).takeNumber, true},    // where routes ask for it
	{"target", (*visitState).chooseTarget, false}, // the URL to redirect to
	{"blocked", (*visitState).blockTarget, false}, // unless it is on a block list
	{"app", (*visitState).openApp, true},          // the deep link, if there is one
	{"quota", (*visitState).takeQuota, true},      // takes one visit
	{"preview", (*visitState).showPreview, true},  // only shows the target
	{"farewell", (*visitState).sayFarewell, true}, // of a live code, or a topic of one, that is closed
	{"redirect", (*visitState).redirect, false},
}

// afterLink is the number of the first step after those that mayTakeLong takes.
const afterLink = 3

// serve runs a visit's steps. A visit that submits a password is restarted once the password has
// been checked, and so is one that needs a quota lease once the lease has been requested: neither
// occupies a slot while it waits.
func (s *Server) serve(ctx *fasthttp.RequestCtx) {
	var given *attempt
	for waited := (waits{}); ; {
		attempt, awaited := s.serveOnce(ctx, nil, given, &waited)
		switch {
		case attempt != nil:
			s.passwords.check(attempt)
			given = attempt
		case awaited != nil:
			s.leases.await(awaited, &waited)
		default:
			return
		}
		ctx.Response.Header.DelAllCookies() // the restarted visit sets them again
	}
}

// serveOnce runs a visit's steps once. t is set to explain the visit, given is a
// password that has been checked, and waited is how the visit has waited for leases. It returns a
// password to check or a link whose lease to wait for; the visit is then not answered yet.
func (s *Server) serveOnce(ctx *fasthttp.RequestCtx, t *trace, given *attempt, waited *waits) (attempt *attempt, awaited *countedLink) {
	slot := s.host.Acquire(ctx.ConnID())
	v := &s.visits[slot.Index]
	why := v.begin(s, ctx, slot, given)
	if v.trace = t; t == nil {
		v.trace = s.startTrace(why)
	}
	v.waits, slot.Counted, slot.Verdicts = *waited, append(slot.Counted, waited.counted...), -waited.verdicts
	defer v.end()
	v.take(0)
	if v.attempt != nil || v.awaitedLease != nil {
		waited.counted = append(waited.counted[:0], slot.Counted...)
		waited.verdicts += slot.Verdicts
	}
	return v.attempt, v.awaitedLease
}

// take takes the steps from a number on, until one has answered the visit.
func (v *visitState) take(from int) {
	for i := from; i < len(steps); i++ {
		if steps[i].slow && !v.slowPath {
			continue
		}
		if v.trace != nil {
			if !v.takeTraced(steps[i].name, steps[i].take) {
				break
			}
		} else if !steps[i].take(v) {
			break
		}
	}
	if v.trace == nil && v.slot.Visit.Facts != 0 && v.attempt == nil && v.awaitedLease == nil {
		v.server.samples.take(v)
	}
}

func (v *visitState) takeTraced(name string, take func(*visitState) bool) bool {
	defer v.trace.step(name, time.Now())
	return take(v)
}

// begin resets the slot's state for a new visit. It returns the header that requests an explanation.
func (v *visitState) begin(s *Server, ctx *fasthttp.RequestCtx, slot *wasm.Slot, given *attempt) (why []byte) {
	v.server, v.ctx, v.slot, v.routing = s, ctx, slot, s.routing.Load()
	v.chain, slot.Visit.More = slot.Chain(), v
	v.answer, v.farewell, v.bindings = answerNone, answerNone, 0
	v.post, v.preview, v.subpath = false, false, nil
	v.ownDestination, v.routeNumber, v.share, v.app = true, 0, -1, nil
	v.numbered, v.number = false, 0
	v.judged, v.many = false, false
	v.given, v.attempt, v.awaitedLease = given, nil, nil
	v.address, v.slug, v.query = netip.Addr{}, nil, nil
	v.waits, v.onLoop, v.declined = waits{}, nil, false
	v.slot.Visit.Facts = 0
	return readEvidence(&v.evidence, &v.claims, &ctx.Request.Header)
}

// end records the visit and releases the slot. If serving panicked, the visit gets a 500 and the
// others go on; if reading the record faulted on disk, it gets a 503.
func (v *visitState) end() {
	reason := recover()
	if reason != nil {
		v.declined = false
		if v.onLoop != nil {
			v.onLoop.plain = v.onLoop.plain[:0]
		}
	}
	switch {
	case reason == nil:
	case v.server.table.Fault(reason):
		v.record = nil // reading it would fault again
		v.ctx.Response.Reset()
		v.showUnavailable(answerUnusable)
	default:
		v.server.config.Logger.Error("visit panicked", "reason", reason, "stack", string(debug.Stack()))
		v.ctx.Response.Reset()
		v.ctx.SetStatusCode(fasthttp.StatusInternalServerError)
		v.answer = answerPanic
	}
	switch {
	case v.declined || (v.attempt != nil || v.awaitedLease != nil) && v.answer == answerNone: // it is restarted
	case v.trace == nil:
		v.recordVisit()
	default:
		v.endTrace()
	}
	if v.server.leaving.Load() {
		v.ctx.SetConnectionClose()
	}
	if v.onLoop != nil {
		v.onLoop.served = !v.declined
	}
	slot := v.slot
	v.ctx, v.slot, v.routing, v.chain, v.domain, v.record, v.trace = nil, nil, nil, nil, nil, nil, nil
	v.given, v.attempt, v.awaitedLease = nil, nil, nil
	slot.Release()
}

// recordVisit counts the visit and writes it to the access log.
func (v *visitState) recordVisit() {
	v.tally()
	v.recordClick()
	if v.server.log != nil {
		v.server.log.record(v)
	}
}

// now is the time of the visit.
func (v *visitState) now() int64 {
	if v.trace != nil && v.trace.assumed.GetTime() != 0 {
		return v.trace.assumed.GetTime()
	}
	return v.server.now().Unix()
}

// clock is the time of the visit with nanoseconds.
func (v *visitState) clock() time.Time {
	if v.trace != nil && v.trace.assumed.GetTime() != 0 {
		return time.Unix(v.trace.assumed.GetTime(), 0)
	}
	return v.server.now()
}

// lookUp finds the link's record: by the slug, else by a prefix of the path if the link serves
// paths below its slug, else by the slug without attached text.
func (v *visitState) lookUp() bool {
	complete := v.server.links.Complete()
	record, found := v.lookUpSlug(v.slug)
	if !found && v.domain.prefixes {
		var safe bool
		if record, found, safe = v.lookUpPrefix(); found && !safe {
			return v.showBadRequest(fasthttp.StatusBadRequest)
		}
	}
	if !found {
		record, found = v.lookUpBare()
	}
	switch {
	case !found && (!complete || !v.server.links.Complete()): // checked before and after: a damaged file may have held it
		return v.showUnavailable(answerIncomplete)
	case !found:
		return v.showNotFound(answerNotFound)
	case record == nil: // written by a newer control plane: do not guess
		return v.showUnavailable(answerUnusable)
	}
	v.record = record
	if main := record.MainSlug(); main != nil { // visits by an alias count for the link
		v.key = link.AppendKey(v.keyBuf[:0], v.domain.name, main)
	}
	v.slowPath = v.preview || !record.IsPlain()
	if v.post && record.PasswordHash() == nil && !keepsMethod(record.Status()) {
		return v.refuseMethod()
	}
	return true
}

// keepsMethod reports whether clients repeat a POST with its body after a redirect with this
// status.
func keepsMethod(status int) bool {
	return status == fasthttp.StatusTemporaryRedirect || status == fasthttp.StatusPermanentRedirect
}

func (v *visitState) lookUpSlug(slug []byte) (link.Record, bool) {
	if len(slug) > link.MaxSlug {
		return nil, false
	}
	v.key = v.appendKey(v.keyBuf[:0], slug)
	return v.server.links.Lookup(v.key)
}

// appendKey appends the key of a slug, case-folded if the domain is.
func (v *visitState) appendKey(dst, slug []byte) []byte {
	if v.domain.fold {
		v.folded = link.AppendFold(v.folded[:0], slug)
		slug = v.folded
	}
	return link.AppendKey(dst, v.domain.name, slug)
}

// lookUpPrefix finds the link with the longest slug that the path begins with, among those that
// serve paths below their slug. safe is false if the rest of the path could lead out of the
// destination. A plus at the end belongs to the rest.
func (v *visitState) lookUpPrefix() (record link.Record, found, safe bool) {
	for below := link.LinksBelow(v.prefixBuf[:0], v.slug); below.Next(); {
		key := v.appendKey(v.keyBuf[:0], below.Slug)
		record, found := v.server.links.Lookup(key)
		if !found {
			continue
		}
		if !below.Prefix && record != nil {
			if _, path := record.Forward(); !path {
				continue
			}
		}
		v.key = key
		if len(below.Rest) > 0 {
			slashes := bytes.Count(below.Slug, []byte{'/'})
			if !below.Prefix {
				slashes++
			}
			v.subpath, v.preview = afterSlashes(v.path(), slashes), v.preview && string(v.query) == cardQuery
		}
		return record, true, isSafeSubpath(below.Rest)
	}
	return nil, false, false
}

// checkState answers visits to links that do not redirect at the moment.
func (v *visitState) checkState() bool {
	switch v.record.State() {
	case link.StateActive:
	case link.StatePaused:
		return v.showPage(page.Paused, answerPaused)
	case link.StateBanned:
		return v.show(page.Banned, answerBanned, page.Data{Lang: v.lang(), Reason: text(v.record.BanReason())})
	default:
		return v.showExpired()
	}
	if at := v.record.NotBefore(); at != 0 && v.now() < at {
		return v.showCountdown(at)
	}
	if at := v.record.NotAfter(); at != 0 && v.now() >= at {
		return v.showExpired()
	}
	return !v.answerCardPicture()
}

// isOver reports whether the link is archived or has expired.
func (v *visitState) isOver() bool {
	at := v.record.NotAfter()
	return v.record.State() == link.StateArchived || at != 0 && v.now() >= at
}

func (v *visitState) showExpired() bool {
	if next, title, farewell := v.nextGroup(); next != "" {
		return v.show(page.Closed, answerExpired, page.Data{Lang: v.lang(), Title: text(title), Reason: text(farewell), Target: next})
	}
	if fallback := v.record.Fallback(); len(fallback) > 0 {
		return v.redirectTo(fallback, answerExpired)
	}
	if _, live := v.record.LiveCode(); live { // continue to the link's destination
		return true
	}
	return v.showPage(page.Expired, answerExpired)
}
