package abi

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Limits of a manifest's answers.
const (
	MaxAnswers       = 255
	MaxAnswerHeaders = 16
	MaxHeaderName    = 64   // bytes
	MaxHeaderValue   = 1024 // bytes
	MaxAdded         = 1024 // bytes of Answer.Add, before and after its placeholders are replaced
)

// Answer says more about a verdict than its action does. A verdict names it by its place in the manifest: see
// Verdict.WithAnswer. What does not fit the verdict's action is ignored.
type Answer struct {
	// Status is one of RedirectStatuses for pass, allow and route, and one of RefusalStatuses for deny. 0: the usual.
	Status int `json:"status,omitempty"`
	// Headers are sent with the response, whatever it is.
	Headers map[string]string `json:"headers,omitempty"`
	// Add is a query that pass and allow add to the link's own destination. It may have a template's placeholders.
	Add string `json:"add,omitempty"`
	// App says that a route's URL opens an app. Visitors get a button for it, and one for the link's own destination.
	App bool `json:"app,omitempty"`
	// IfMissing says that on a site a route or a deny applies only if the origin answers 404 or 410.
	IfMissing bool `json:"if_missing,omitempty"`
}

// RedirectStatuses returns the statuses that an answer may give a redirect.
func RedirectStatuses() []int { return []int{301, 302, 303, 307, 308} }

// RefusalStatuses returns the statuses that an answer may give a deny.
func RefusalStatuses() []int { return []int{403, 404, 410, 451, 503} }

// Redirects reports whether the answer has the status of a redirect.
func (a *Answer) Redirects() bool { return a.Status/100 == 3 }

func (a *Answer) validate() error {
	if a.Status != 0 && !slices.Contains(slices.Concat(RedirectStatuses(), RefusalStatuses()), a.Status) {
		return fmt.Errorf("status %d: must be 301, 302, 303, 307, 308, 403, 404, 410, 451 or 503", a.Status)
	}
	if len(a.Headers) > MaxAnswerHeaders {
		return fmt.Errorf("%d headers; the limit is %d", len(a.Headers), MaxAnswerHeaders)
	}
	seen := map[string]bool{}
	for name, value := range a.Headers {
		if err := CheckHeader(name, value); err != nil {
			return err
		}
		if seen[strings.ToLower(name)] {
			return fmt.Errorf("the header %s appears twice", name)
		}
		seen[strings.ToLower(name)] = true
	}
	return checkAdded(a.Add)
}

func checkAdded(query string) error {
	if len(query) > MaxAdded {
		return fmt.Errorf("add is %d bytes long; the limit is %d", len(query), MaxAdded)
	}
	isUnsafe := func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune("#\"<>\\^`|", r) }
	if strings.ContainsFunc(query, isUnsafe) {
		return errors.New("add must be a percent-encoded query, such as utm_source=spring%20sale")
	}
	if _, err := AppendQuery(make([]byte, 0, MaxAdded), []byte(query), &Visit{}, nil); err != nil {
		return fmt.Errorf("add: %w", err)
	}
	return nil
}

// Why filters cannot set some headers.
const (
	leadsElsewhere = "it would send visitors elsewhere than the verdict says; use route"
	setsCookies    = "filters must not mark visitors"
	framesMessage  = "the edge sets the headers that frame and describe a message"
	protectsPages  = "the edge's pages depend on its own"
)

// reservedHeaders are those that no filter may set, in lower case, with the reason.
var reservedHeaders = map[string]string{
	"location": leadsElsewhere, "refresh": leadsElsewhere, "content-location": leadsElsewhere,
	"alt-svc": leadsElsewhere, "x-accel-redirect": leadsElsewhere, "x-sendfile": leadsElsewhere,
	"set-cookie": setsCookies, "set-cookie2": setsCookies, "clear-site-data": setsCookies,
	"connection": framesMessage, "content-encoding": framesMessage, "content-length": framesMessage,
	"content-range": framesMessage, "content-type": framesMessage, "date": framesMessage, "keep-alive": framesMessage,
	"proxy-connection": framesMessage, "te": framesMessage, "trailer": framesMessage,
	"transfer-encoding": framesMessage, "upgrade": framesMessage,
	"content-security-policy": protectsPages, "x-content-type-options": protectsPages,
}

// CheckHeader returns why a filter may not send a header, or nil.
func CheckHeader(name, value string) error {
	isNotToken := func(r rune) bool {
		isLetter := r|0x20 >= 'a' && r|0x20 <= 'z'
		return !isLetter && (r < '0' || r > '9') && r != '-' && r != '_'
	}
	isNotVisible := func(r rune) bool { return r < ' ' || r > '~' }
	reason := reservedHeaders[strings.ToLower(name)]
	switch {
	case name == "" || len(name) > MaxHeaderName || strings.ContainsFunc(name, isNotToken):
		return fmt.Errorf("%.80q is not the name of a header; use at most %d letters, digits, - and _", name, MaxHeaderName)
	case reason != "":
		return fmt.Errorf("filters cannot set the header %s: %s", name, reason)
	case len(value) > MaxHeaderValue:
		return fmt.Errorf("the header %s is %d bytes long; the limit is %d", name, len(value), MaxHeaderValue)
	case value == "" || strings.ContainsFunc(value, isNotVisible):
		return fmt.Errorf("the header %s needs a value of ASCII characters on one line", name)
	}
	return nil
}

// Where a verdict has the number of its answer: a route has room above its URL's length, the others above their code.
const (
	routeAnswerShift = 22
	otherAnswerShift = 32
)

func (v Verdict) answerShift() int {
	if v.Action() == Route {
		return routeAnswerShift
	}
	return otherAnswerShift
}

// WithAnswer returns the verdict with one of the manifest's answers, numbered from 1.
func (v Verdict) WithAnswer(number uint8) Verdict { return v | Verdict(number)<<v.answerShift() }

// CutAnswer is the inverse of WithAnswer; the number is 0 if there is none. It is only for filters whose manifest has
// answers: in others these bits mean nothing.
func (v Verdict) CutAnswer() (without Verdict, number uint8) {
	number = uint8(v >> v.answerShift())
	return v &^ (Verdict(number) << v.answerShift()), number
}
