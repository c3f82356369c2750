package answer

import "suodi/edge/click"

// outcome is how a visit was answered, as metrics, the access log and explanations name it.
type outcome uint8

const (
	outcomeNone       outcome = iota // not answered yet
	outcomeRedirected                // to its destination or a route
	outcomeGuided                    // told to open the link in a browser
	outcomeRefused
	outcomeNotFound
	outcomePaused
	outcomeExpired
	outcomeRoot       // the bare domain
	outcomeReserved   // a path that is not a slug
	outcomeBadRequest // malformed or too large
	outcomeUnusable   // a record that this program cannot serve
	outcomeEmptyEdge  // the edge has no data yet
	outcomePanic
	outcomeLimited // over a rate limit
	outcomeCountdown
	outcomePassword  // the form
	outcomeThrottled // too many wrong passwords
	outcomeBusy      // too many passwords wait to be checked
	outcomeBanned
	outcomePreviewed
	outcomeAppOffered // the button that opens an app
	outcomeCard       // redirected by a page with the link's own preview card
	outcomeBlocked    // the target is on a block list
	outcomeCircular   // the link redirects to itself
	outcomeIncomplete // the table has lost changes, which may concern this link
	outcomeToHTTPS
	outcomeLiveCode  // the page of a live code
	outcomeGroupCode // a group's code on that page, or a later step of it
	outcomeLinkPage  // a page of links
	outcomePassed    // to the origin of a site
	outcomeMoved     // the whole domain leads to another
	outcomeCount
)

// outcomeNames are labels of metrics: changing one breaks compatibility.
var outcomeNames = [outcomeCount]string{
	outcomeNone:       "none",
	outcomeRedirected: "redirected",
	outcomeGuided:     "guided",
	outcomeRefused:    "refused",
	outcomeNotFound:   "not_found",
	outcomePaused:     "paused",
	outcomeExpired:    "expired",
	outcomeRoot:       "root",
	outcomeReserved:   "reserved",
	outcomeBadRequest: "bad_request",
	outcomeUnusable:   "unusable_record",
	outcomeEmptyEdge:  "empty_edge",
	outcomePanic:      "panic",
	outcomeLimited:    "limited",
	outcomeCountdown:  "countdown",
	outcomePassword:   "password",
	outcomeThrottled:  "throttled",
	outcomeBusy:       "busy",
	outcomeBanned:     "banned",
	outcomePreviewed:  "previewed",
	outcomeAppOffered: "app_offered",
	outcomeCard:       "card",
	outcomeBlocked:    "blocked",
	outcomeCircular:   "circular",
	outcomeIncomplete: "incomplete_table",
	outcomeToHTTPS:    "to_https",
	outcomeLiveCode:   "live_code",
	outcomeGroupCode:  "group_code",
	outcomeLinkPage:   "link_page",
	outcomePassed:     "passed",
	outcomeMoved:      "moved",
}

func (o outcome) String() string { return outcomeNames[o] }

// isFailure reports whether the edge is to blame that the visitor was not served.
func (o outcome) isFailure() bool {
	return o == outcomeUnusable || o == outcomeEmptyEdge || o == outcomePanic || o == outcomeIncomplete
}

// asClick returns the outcome of the click that such a visit is, if it is one.
func (o outcome) asClick() (result click.Outcome, isClick bool) {
	switch o {
	case outcomeRedirected, outcomeAppOffered, outcomeCard, outcomeLiveCode, outcomeLinkPage, outcomeRoot:
		return click.Redirected, true
	case outcomeGuided:
		return click.Guided, true
	case outcomeRefused, outcomeBlocked, outcomeCircular:
		return click.Refused, true
	case outcomeNotFound:
		return click.NotFound, true
	case outcomeExpired:
		return click.Ended, true
	case outcomePassword:
		return click.Asked, true
	case outcomePaused, outcomeBanned, outcomeCountdown:
		return click.Withheld, true
	}
	return 0, false
}
