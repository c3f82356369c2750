package endpoint

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// Problem returns a problem with its details, one for each field.
func Problem(status int, detail string, errs ...*huma.ErrorDetail) *huma.ErrorModel {
	return &huma.ErrorModel{Status: status, Title: http.StatusText(status), Detail: detail, Errors: errs}
}

// InvalidCursor refuses an invalid cursor.
func InvalidCursor(value string) error {
	return Problem(http.StatusBadRequest, "cursor must be the next_cursor of an earlier page",
		&huma.ErrorDetail{Location: "query.cursor", Message: "is not a cursor", Value: value})
}

// RetryAfter is the Retry-After of every 503, in seconds: long enough for an election.
const RetryAfter = "1"

// OutcomeUnknown is the type of problems after which a change may or may not have been
// made. A request that failed with 503 without this type has changed nothing.
const OutcomeUnknown = "urn:suodi:problem:outcome-unknown"

// SlugKept is the type of problems about deleted links whose slug is not free: the link is in the
// trash, or was purged.
const SlugKept = "urn:suodi:problem:slug-kept"

// DryRun is the type of the answer to a request that would be accepted if it were not a dry run.
const DryRun = "urn:suodi:problem:dry-run"

const (
	// maxProblems is how many problems an error lists.
	maxProblems = 20
	// maxLocation is how much of a field's name an error repeats, in bytes: the name of an unknown
	// field is the client's own text.
	maxLocation = 200
)

// moreProblems returns the end of a detail that leaves a number of problems out.
func moreProblems(omitted int) string {
	if omitted == 0 {
		return ""
	}
	return fmt.Sprintf("; further problems: %d", omitted)
}

// ShortenedLocation returns as much of a field's name as an error repeats.
func ShortenedLocation(location string) string {
	if len(location) <= maxLocation {
		return location
	}
	return strings.ToValidUTF8(location[:maxLocation], "") + "…"
}

// FieldProblem returns a problem with one field of the body.
func FieldProblem(status int, field, value, message string) *huma.ErrorModel {
	detail := &huma.ErrorDetail{Location: "body." + field, Message: message}
	if value != "" {
		detail.Value = link.Refuse("", value, "", "").Value
	}
	return Problem(status, field+" "+message, detail)
}

// InvalidField returns the problem with a field of the body whose value is wrong in itself.
func InvalidField(field, value, message string) error {
	return FieldProblem(http.StatusUnprocessableEntity, field, value, message)
}

// fromProblems combines the problems of a link's fields into one.
func fromProblems(problems link.Problems) *huma.ErrorModel {
	return FirstProblems(problems, maxProblems)
}

// FirstProblems is fromProblems that lists at most a number of them.
func FirstProblems(problems link.Problems, most int) *huma.ErrorModel {
	model := Problem(http.StatusUnprocessableEntity, "")
	listed := problems[:min(len(problems), most)]
	for _, p := range listed {
		p = link.Refuse(ShortenedLocation(p.Field), p.Value, p.Reason, p.Hint)
		message := p.Reason
		if p.Hint != "" {
			message += "; " + p.Hint
		}
		detail := &huma.ErrorDetail{Location: "body." + p.Field, Message: message, Value: p.Value}
		model.Errors = append(model.Errors, detail)
		if model.Detail != "" {
			model.Detail += "; "
		}
		model.Detail += p.Error()
	}
	model.Detail += moreProblems(len(problems) - len(listed))
	return model
}

// RefusedLink returns why a link was not stored; nil: it was. The slug that is taken may be one of its aliases.
func RefusedLink(out *statepb.Outcome, aliases []string) error {
	taken, _, _ := strings.Cut(out.GetDetail(), " ")
	i := slices.IndexFunc(aliases, func(alias string) bool { return strings.EqualFold(alias, taken) })
	if !SlugTaken(out) || i < 0 {
		return state.Refused(out)
	}
	reason := "is taken by the link " + taken
	switch out.GetRefusal() {
	case statepb.Refusal_REFUSAL_ALIAS:
		reason = "is taken: " + out.GetDetail()
	case statepb.Refusal_REFUSAL_RESERVED:
		reason = "belongs to a deleted link"
	}
	model := FromError(link.Refuse("aliases["+strconv.Itoa(i)+"]", aliases[i], reason, "choose another"))
	model.Status, model.Title = http.StatusConflict, http.StatusText(http.StatusConflict)
	return model
}

// InPath returns the problem for an error in a name in the request's path.
func InPath(err error) *huma.ErrorModel {
	model := FromError(err)
	for _, e := range model.Errors {
		e.Location = "path." + strings.TrimPrefix(e.Location, "body.")
	}
	return model
}

// NotYoursProblem refuses to change a link that the caller may only see.
func NotYoursProblem(name string) error {
	return Problem(http.StatusForbidden,
		"you cannot change "+name+": it is neither yours nor in a space where you can change links")
}

// QueryProblem returns a problem with one parameter of the query.
func QueryProblem(name, value, message string) error {
	return Problem(http.StatusUnprocessableEntity,
		name+" "+message, &huma.ErrorDetail{Location: "query." + name, Message: message, Value: value})
}

// InQuery returns the problem for an error in a name in the request's query.
func InQuery(err error) *huma.ErrorModel {
	model := FromError(err)
	for _, e := range model.Errors {
		e.Location = "query." + strings.TrimPrefix(e.Location, "body.")
	}
	return model
}

// CheckTimeZone accepts names in the IANA time zone database, but not "Local", which may mean
// another zone on edges.
func CheckTimeZone(name string) error {
	if name == "" {
		return nil
	}
	if _, err := time.LoadLocation(name); err != nil || name == "Local" || len(name) > 64 {
		return FieldProblem(http.StatusUnprocessableEntity, "time_zone", name,
			"is not an IANA time zone; use one like Asia/Shanghai or UTC")
	}
	return nil
}

// ErrInvitationSpent is the answer to a code that is of no use.
var ErrInvitationSpent = Problem(http.StatusGone,
	"this invitation has been used or withdrawn, or has expired; ask for a new one")

// SlugTaken reports whether a link was refused because another link, an alias or a deleted link has its slug.
func SlugTaken(out *statepb.Outcome) bool {
	switch out.GetRefusal() {
	case statepb.Refusal_REFUSAL_EXISTS, statepb.Refusal_REFUSAL_ALIAS, statepb.Refusal_REFUSAL_RESERVED:
		return true
	}
	return false
}
