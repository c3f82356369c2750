package answer

import (
	"bytes"
	"net/netip"
	"strconv"
	"strings"

	"suodi/control/protocol/feed/explain"
	"suodi/control/protocol/feed/feedpb"
)

// A site is a domain with an origin. Links and rules answer what they match there, and the door passes all other
// requests to the origin:
//
//	Answer              the response has a Passage with a Site
//	AnswerMissing       if the Passage has IfMissing, and the origin answered 404 or 410
//	EndPassage          once the origin's answer has been sent, or
//	ShowNotPassed       if there is none

// Site is a domain with an origin. It is immutable.
type Site struct {
	Domain string
	Origin *feedpb.Origin
}

// Passage is what a door needs to pass a request to an origin.
type Passage struct {
	Site *Site // nil: the request is answered, not passed
	// Host is the one to ask the origin for: the visitor's or, if that is unknown and only the default domain answers
	// it, that of the domain's own address.
	Host      string
	Client    netip.Addr // the visitor's address
	Encrypted bool       // the visitor's connection is, at least up to a trusted proxy
	// IfMissing says that a link applies if the origin answers 404 or 410: see AnswerMissing.
	IfMissing bool
	// MaxForwards replaces the value of FieldMaxForwards; empty: that stays as it is.
	MaxForwards string
	Account     Account

	isFromProxy    bool // a trusted proxy has sent the request
	hasCredentials bool // the request has an Authorization header

	domain *domain
	line   *LogLine // waits for the status; nil: the request is not logged
}

// HasSites reports whether any domain has an origin. The routing may be nil.
func (r *Routing) HasSites() bool { return r != nil && r.hasSites }

// Sites returns the domains that have an origin, in any order. The routing may be nil.
func (r *Routing) Sites() (sites []*Site) {
	if !r.HasSites() {
		return nil
	}
	for _, d := range r.domains {
		if d.site != nil {
			sites = append(sites, d.site)
		}
	}
	return sites
}

// Scheme returns the one with which the visitor has asked.
func (p *Passage) Scheme() string {
	if p.Encrypted {
		return "https"
	}
	return "http"
}

// IsSite reports whether the domain that answers a Host header has an origin. The routing may be nil.
func (r *Routing) IsSite(header []byte) bool {
	if !r.HasSites() {
		return false
	}
	var room [maxHost]byte
	host, valid := normalizeHost(room[:], header)
	return valid && r.domainOf(host).site != nil
}

// passToOrigin is the answer of a site where it has no link and no rule.
func (v *visit) passToOrigin() flow {
	forwards, isLimited := v.request.forwardsLeft()
	if isLimited && forwards == 0 {
		return v.refuseMethod()
	}
	v.outcome = outcomePassed
	v.response.Status = 0 // the origin chooses it
	v.response.Passage = Passage{
		Site:      v.domain.site,
		Host:      v.hostForOrigin(),
		Client:    v.client(),
		Encrypted: v.isEncrypted(),
		IfMissing: v.ifMissing,

		isFromProxy:    v.isFromProxy(),
		hasCredentials: v.request.header("Authorization") != nil,
		domain:         v.domain,
	}
	if isLimited {
		v.response.Passage.MaxForwards = strconv.FormatUint(forwards-1, 10)
	}
	return stop
}

// hostForOrigin returns Passage.Host. An origin must not be asked for a host of the visitor's choice: it may serve
// other sites, or write the host into the links of its mails.
func (v *visit) hostForOrigin() string {
	host, _ := normalizeHost(v.buffers.host[:], v.request.Host)
	if bytes.Equal(host, v.domain.name) && hasPlainPort(v.request.Host) {
		return string(v.request.Host)
	}
	if _, own, found := strings.Cut(v.domain.baseURL, "://"); found {
		return own
	}
	return v.domain.site.Domain
}

// hasPlainPort reports whether nothing but a port follows the name or address in a Host header.
func hasPlainPort(header []byte) bool {
	afterAddress := header[bytes.LastIndexByte(header, ']')+1:]
	name, port, _ := bytes.Cut(afterAddress, []byte{':'})
	isAddress := len(afterAddress) < len(header)
	return len(bytes.Trim(port, "0123456789")) == 0 && (!isAddress || len(name) == 0)
}

// isKnownMissing reports whether a link that applies only if the origin answers 404 or 410 does so. On a domain without
// an origin everything is missing. Explanations assume that it is, and say so.
func (v *visit) isKnownMissing() bool {
	if v.domain.site != nil && v.trace != nil {
		v.trace.Asks = append(v.trace.Asks, explain.AsksMissing)
		return true
	}
	return v.domain.site == nil || v.request.isMissing
}

// askOriginFirst lets a visit to such a link go on as if there were none. When the door asks again, by AnswerMissing,
// the visit proceeds with the link.
func (v *visit) askOriginFirst() flow {
	v.ifMissing = !v.post // the origin has consumed a body, and may have acted on it
	v.record = nil
	return v.findVacancy(vacancySlug)
}

// AnswerMissing answers a request again that was passed with Passage.IfMissing, and to which the origin answered 404 or
// 410. It reports whether the response replaces the origin's; if not, the link has gone in the meantime.
func (a *Answerer) AnswerMissing(request *Request, response *Response) (replaces bool) {
	request.isMissing, request.isRepeated = true, true
	a.Answer(request, response)
	return response.Passage.Site == nil
}

// checkMethod is the step for a visit to a link with another method than GET or HEAD. A link takes a POST with its
// password, and what clients repeat after its redirect. On a site the rest is the origin's: a redirect would lose a
// form.
func (v *visit) checkMethod() flow {
	hasPassword := v.record.PasswordHash() != nil
	switch {
	case hasPassword && string(v.request.Method) == methodPost:
		if v.request.ReadBody != nil && v.trace == nil {
			v.awaited.body = true
			return stop
		}
		return proceed
	case !hasPassword && keepsMethod(v.record.Status()):
		return proceed
	case v.domain.site == nil:
		return v.refuseMethod()
	}
	v.record = nil
	return v.findVacancy(vacancySlug)
}
