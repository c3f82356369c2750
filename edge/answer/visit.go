package answer

import (
	"net/netip"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/click"
	"suodi/wasm"
)

// visit is the visit in one slot. It is reused, so that visits allocate nothing.
type visit struct {
	answerer *Answerer
	config   *Config

	visitState // is zero between visits

	// These outlast a visit.
	buffers     buffers
	filterRoute filterRoute
	counters    counters
}

// visitState is what is known of a visit, in the order in which the steps find it out. Its slices borrow from the
// request, from the link's record and from the slot's buffers.
type visitState struct {
	request  *Request
	response *Response
	slot     *wasm.Slot  // its Visit has the facts that filters see
	chain    *wasm.Chain // the active filters
	routing  *Routing    // nil until the edge has data
	trace    *trace      // nil unless the visit is being explained

	foresight *foresight // nil unless the visit is being foreseen

	// What the request says.
	headers knownHeaders
	address netip.Addr // the visitor's, once client has determined it
	domain  *domain
	slug    []byte // decoded
	query   []byte // as it was sent
	post    bool   // the method is POST or, on a site, any other than GET and HEAD
	preview bool   // the visitor asks where the link leads, without a redirect
	slashed bool   // the path ends in a slash

	isHop        bool // it is not the visitor's, but the next on a chain of links: see chain.go
	atOldAddress bool // key and record are known

	// The link.
	key       []byte
	record    link.Record
	subpath   []byte  // the path below the link's slug, as it was sent; nil if the slug is the whole path
	slowPath  bool    // the visit takes the slow steps, too
	vacancy   vacancy // what it has found instead, if filters are to see it; the record is then a blank one
	ifMissing bool    // it has found a link that applies only where the origin has nothing

	// What filters and leases have decided.
	boundFilters []boundFilter // of the domain and the link
	verdict      wasm.Outcome
	answers      []*wasm.Answer // of all verdicts so far
	added        []byte         // the query that these add to the link's own targets
	numbered     bool           // the visit has asked for its number
	number       uint64         // from 1; 0: unknown or not needed

	// Where the visit goes.
	target       []byte
	diverted     bool   // the target is not the link's own destination
	routeNumber  int    // of the link's route, from 1, or click.RouteByButton; 0: none
	targetNumber int    // of the split's target, from 1, or the id of a button; 0: none
	deepLink     []byte // opens the target in an app; nil: none

	// Waiting outside the slot.
	checkedPassword *passwordAttempt // the one that the visit waited for before it began again
	waits           leaseWaits       // so far
	awaited         awaited

	// How it ends.
	outcome        outcome
	farewell       outcome // of a visit by the poster of a topic whose groups are closed; else outcomeNone
	farewellReason string  // why that visitor cannot join
	declined       bool    // AnswerAtOnce leaves the visit to Answer
	burstKnown     bool    // it has been asked whether the visitor opens many links
	inBurst        bool    // the visitor does
}

// buffers are a slot's room for what its visits compose.
type buffers struct {
	host         [maxHost]byte          // in lower case
	decodedPath  [4 * link.MaxSlug]byte // normalizing may shorten it to a slug
	key          [maxHost + link.MaxSlug + 2]byte
	prefix       [link.MaxSlug]byte
	unlockToken  [64]byte
	openingTime  [96]byte
	boundFilters [2 * link.MaxFilters]boundFilter
	answers      [maxAnswers]*wasm.Answer
	routeFacts   link.Facts
	forwarding   forwarding
	click        click.Click
	addresses    link.AddressFinder
	hops         hopBuffers

	addressKey      []byte // the key where it may be that of an old address
	foldedSlug      []byte
	filledTarget    []byte // with its placeholders filled in
	target          []byte // with what is forwarded
	forwardedQuery  []byte
	added           []byte
	targetWithAdded []byte
	deepLink        []byte
	intentURL       []byte // what an Android app opens
	intentFallback  []byte
	shortURL        []byte
	reason          []byte // on a page
	cookie          []byte
	clickQuery      []byte
	limitKey        []byte
}

// awaited is what a visit has to wait for outside its slot. At most one field is set.
type awaited struct {
	password *passwordAttempt
	lease    LeaseQueue
	body     bool // which the door has not read yet
}

// history is what a visit takes along when it begins again, perhaps in another slot.
type history struct {
	password *passwordAttempt // that has been checked
	waits    leaseWaits
	// Limits and filters count each visit once: these say what they have counted.
	counted  []wasm.Counted
	verdicts int
}

// begin starts a visit in a slot.
func (v *visit) begin(slot *wasm.Slot, request *Request, response *Response) {
	response.reset()
	v.request = request
	v.response = response
	v.slot = slot
	v.chain = slot.Chain()
	v.routing = v.config.Settings.Routing.Load()
	v.headers.read(request.Headers)
	slot.Visit.More = v
	slot.Visit.Facts = 0
}

// recall continues from what happened before the visit waited.
func (v *visit) recall(past *history) {
	v.checkedPassword = past.password
	v.waits = past.waits
	v.slot.Counted = append(v.slot.Counted, past.counted...)
	v.slot.Verdicts = -past.verdicts
}

// remember keeps what has been counted of a visit that is about to wait.
func (v *visit) remember(past *history) {
	past.counted = append(past.counted[:0], v.slot.Counted...)
	past.verdicts += v.slot.Verdicts
}

// awaits reports whether the visit has to wait and begin again.
func (v *visit) awaits() bool {
	return v.awaited.password != nil || v.awaited.lease != nil || v.awaited.body
}

// end records the visit and releases its slot. It must be deferred: a panic ends this visit alone.
func (v *visit) end() {
	if reason := recover(); reason != nil {
		v.answerPanic(reason)
	}
	switch {
	case v.declined, v.awaits() && v.outcome == outcomeNone: // it begins again
	case v.trace != nil:
		v.endTrace()
	default:
		if v.domain != nil && len(v.domain.headers) > 0 {
			v.addDomainHeaders()
		}
		v.count()
		if v.foresight != nil {
			v.noteFate()
		}
		v.recordClick()
		if v.config.AccessLog != nil {
			v.log()
		}
	}
	slot := v.slot
	v.visitState = visitState{}
	slot.Release()
}

// assumed returns the facts that an explanation assumes in place of the request's; nil if there are none.
func (v *visit) assumed() *feedpb.ExplainVisit {
	if v.trace == nil {
		return nil
	}
	return v.trace.assumed
}

// now returns the time of the visit, by which all steps decide what is open.
func (v *visit) now() time.Time {
	if assumed := v.assumed().GetTime(); assumed != 0 {
		return time.Unix(assumed, 0)
	}
	return v.answerer.now()
}

// keys returns the fleet's keys; nil while its secret is unknown.
func (v *visit) keys() *Keys { return v.config.Settings.Keys.Load() }
