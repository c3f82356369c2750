package endpoint

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/access/signin"
	"suodi/control/cluster"
	"suodi/control/cluster/peer"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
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

// MarkOutcomeUnknown marks server errors of requests that may have changed something before they
// failed.
func MarkOutcomeUnknown(ctx huma.Context, _ string, v any) (any, error) {
	model, ok := v.(*huma.ErrorModel)
	changed := CallerOf(ctx.Context()).changed
	if !ok || model.Status < http.StatusInternalServerError || model.Type != OutcomeUnknown && (changed == nil || !changed.Load()) {
		return v, nil
	}
	marked := *model
	if marked.Type != OutcomeUnknown {
		marked.Type = OutcomeUnknown
		marked.Detail += "; the change may have been made"
	}
	marked.Detail += "; " + wayOut(ctx)
	return &marked, nil
}

// wayOut says what to do when it is not known whether a request made its change.
func wayOut(ctx huma.Context) string {
	switch {
	case ctx.Header("Idempotency-Key") != "":
		return "retry with the same Idempotency-Key"
	case slices.Contains([]string{"import-links", "edit-links", "undo-edit"}, ctx.Operation().OperationID):
		return "repeat the request: changes that have already been made are kept"
	}
	return "before trying again, check whether the change was made"
}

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

// NameFields limits the errors of a problem to maxProblems. It repeats those of a failed validation in
// the problem's detail, because many clients show only that.
func NameFields(ctx huma.Context, _ string, v any) (any, error) {
	model, ok := v.(*huma.ErrorModel)
	if ok && model.Status == http.StatusServiceUnavailable {
		ctx.SetHeader("Retry-After", RetryAfter)
	}
	if !ok {
		return v, nil
	}
	omitted := max(0, len(model.Errors)-maxProblems)
	named := *model
	named.Errors = model.Errors[:len(model.Errors)-omitted]
	for _, e := range named.Errors {
		if len(e.Location) > maxLocation {
			e.Location, e.Value = ShortenedLocation(e.Location), nil
		}
		e.Value = shownValue(ctx.Operation(), e.Location, e.Value)
	}
	if model.Detail != "validation failed" || len(model.Errors) == 0 {
		named.Detail += moreProblems(omitted)
		return &named, nil
	}
	messages := make([]string, len(named.Errors))
	for i, e := range named.Errors {
		messages[i] = e.Message
		if e.Location != "" {
			messages[i] = e.Location + ": " + e.Message
		}
	}
	named.Detail = strings.Join(messages, "; ") + moreProblems(omitted)
	if model.Status == http.StatusUnsupportedMediaType {
		named.Detail += "; send JSON with Content-Type: application/json"
	}
	return &named, nil
}

// secretNames are parts of the names of fields whose values errors never repeat.
var secretNames = regexp.MustCompile(`(?i)password|secret|token|key|params`)

// Finding is a value in a problem that the server has found out itself, such as a forecast. Unlike an object that the
// client sent, it is shown whole.
type Finding struct{ Found any }

// shownValue returns as much of a refused value as an error may repeat, because clients log errors: no
// secret, no object or list, which could contain one, and no body that could not be read.
func shownValue(op *huma.Operation, location string, value any) any {
	field := location[strings.LastIndexByte(location, '.')+1:]
	isRobot := len(op.Tags) > 0 && op.Tags[0] == "webhooks" && field == "url" // whoever knows it can post
	if location == "body" || isRobot || secretNames.MatchString(field) {
		return nil
	}
	switch value := value.(type) {
	case string:
		return link.Refuse("", value, "", "").Value
	case bool, float64, int, json.Number:
		return value
	case Finding:
		return value.Found
	}
	return nil
}

// FieldProblem returns a problem with one field of the body.
func FieldProblem(status int, field, value, message string) *huma.ErrorModel {
	detail := &huma.ErrorDetail{Location: "body." + field, Message: message}
	if value != "" {
		detail.Value = link.Refuse("", value, "", "").Value
	}
	return Problem(status, field+" "+message, detail)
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
		model.Errors = append(model.Errors, &huma.ErrorDetail{Location: "body." + p.Field, Message: message, Value: p.Value})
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

// FromError converts an error to the problem that clients get. It is the only place that maps the errors of the state,
// the cluster and the feed to status codes; features know their own.
func FromError(err error, features ...ProblemFunc) *huma.ErrorModel {
	var model *huma.ErrorModel
	var problems link.Problems
	var field *link.FieldError
	var domain *auth.DomainError
	var place *auth.PlaceError
	var refused *state.RefusedError
	switch {
	case errors.As(err, &model):
		return model
	case errors.As(err, &problems):
		return fromProblems(problems)
	case errors.As(err, &field):
		return fromProblems(link.Problems{field})
	case errors.As(err, &domain):
		return Problem(http.StatusForbidden, err.Error())
	case errors.As(err, &place):
		return Problem(http.StatusForbidden, err.Error(), &huma.ErrorDetail{Location: "body." + place.Field, Message: err.Error(), Value: place.Value})
	case errors.As(err, &refused):
		return fromRefusal(refused)
	}
	for _, problemOf := range features {
		if model := problemOf(err); model != nil {
			return model
		}
	}
	switch {
	case errors.Is(err, signin.ErrBusy), errors.Is(err, catalog.ErrBusy), errors.Is(err, catalog.ErrManyPasswords):
		return Problem(http.StatusTooManyRequests, err.Error())
	case errors.Is(err, ErrDryRun):
		model = Problem(http.StatusPreconditionFailed, err.Error())
		model.Type = DryRun
		return model
	case errors.Is(err, ErrRevoked):
		return Problem(http.StatusUnauthorized, err.Error())
	case errors.Is(err, raftstore.ErrOutcomeUnknown):
		model = Problem(http.StatusServiceUnavailable, "it is not known whether the change was made")
		model.Type = OutcomeUnknown
		return model
	case errors.Is(err, cluster.ErrForming):
		return Problem(http.StatusServiceUnavailable, err.Error()+"; let the other nodes join (suodi cluster status), then try again")
	case errors.Is(err, cluster.ErrOlderNodes):
		return Problem(http.StatusServiceUnavailable, err.Error())
	case errors.Is(err, cluster.ErrNotFinalized):
		return Problem(http.StatusConflict, err.Error())
	case errors.Is(err, peer.ErrNoRoom):
		return Problem(http.StatusInsufficientStorage, err.Error())
	case errors.Is(err, peer.ErrBusy):
		return Problem(http.StatusServiceUnavailable, err.Error()+"; try again a little later")
	case errors.Is(err, peer.ErrInvalid), errors.Is(err, peer.ErrTaken):
		return Problem(http.StatusConflict, err.Error())
	case errors.Is(err, feed.ErrNoEdge), errors.Is(err, feed.ErrEdgeGone), errors.Is(err, feed.ErrBusy):
		return Problem(http.StatusServiceUnavailable, err.Error()+"; GET /v1/fleet lists the connected edges")
	case errors.Is(err, feed.ErrRefused):
		return Problem(http.StatusBadGateway, err.Error())
	case errors.Is(err, raftstore.ErrTooLarge):
		return Problem(http.StatusRequestEntityTooLarge, "the change is too large for one request; send it in parts")
	case errors.Is(err, raftstore.ErrNotLeader), errors.Is(err, raftstore.ErrClosed), errors.Is(err, raftstore.ErrHalted),
		errors.Is(err, raftstore.ErrHung),
		errors.Is(err, peer.ErrUnreachable), errors.Is(err, context.DeadlineExceeded):
		return Problem(http.StatusServiceUnavailable, "the control plane cannot respond right now ("+err.Error()+"); try again")
	case errors.Is(err, context.Canceled):
		return Problem(499, "the client disconnected")
	default:
		return Problem(http.StatusInternalServerError, err.Error())
	}
}

// fromRefusal returns the problem for a change that the state refused, for FromError only.
func fromRefusal(refused *state.RefusedError) *huma.ErrorModel {
	name := refused.Detail
	switch refused.Refusal {
	case statepb.Refusal_REFUSAL_EXISTS:
		return FieldProblem(http.StatusConflict, "slug", name, "is taken; choose another, or leave it out to have one generated")
	case statepb.Refusal_REFUSAL_ALIAS:
		return FieldProblem(http.StatusConflict, "slug", name, "is taken: "+name+"; choose another, or remove the alias")
	case statepb.Refusal_REFUSAL_EXTERNAL_ID:
		return FieldProblem(http.StatusConflict, "external_id", "", "belongs to "+cmp.Or(name, "another link")+"; POST with find_or_create returns that link")
	case statepb.Refusal_REFUSAL_CYCLE:
		return FieldProblem(http.StatusUnprocessableEntity, "live.next", "", "would send members in a circle: "+name+"; choose another group")
	case statepb.Refusal_REFUSAL_RESERVED:
		return FieldProblem(http.StatusConflict, "slug", name,
			"belongs to a deleted link; DELETE /v1/trash/{domain}/{slug}?release=true frees it")
	case statepb.Refusal_REFUSAL_NOT_FOUND:
		if strings.HasPrefix(name, "anything to tell") {
			return Problem(http.StatusNotFound, "the clicks in this delivery have already been included in a later event")
		}
		return Problem(http.StatusNotFound, "there is no "+name)
	case statepb.Refusal_REFUSAL_CHANGED:
		return Problem(http.StatusPreconditionFailed, "this has been changed in the meantime; read it again and send its new ETag as If-Match")
	case statepb.Refusal_REFUSAL_UNKNOWN_DOMAIN:
		return FieldProblem(http.StatusUnprocessableEntity, "domain", name, "is not registered; PUT /v1/domains/{domain} registers it")
	case statepb.Refusal_REFUSAL_COLLISION:
		return FieldProblem(http.StatusConflict, "fold_case", "true", "would make some slugs too long or identical: "+name+"; delete or rename them first")
	case statepb.Refusal_REFUSAL_TOO_MANY_FILES:
		return Problem(http.StatusConflict, fmt.Sprintf("domain %s already has %d files, the maximum; delete one first", name, state.MaxDomainFiles))
	case statepb.Refusal_REFUSAL_FULL:
		return full(name)
	case statepb.Refusal_REFUSAL_BLOCKLIST_FULL:
		return Problem(http.StatusConflict, "there would be too many "+name+"; delete unused lists")
	case statepb.Refusal_REFUSAL_WEBHOOKS_FULL:
		return Problem(http.StatusConflict, fmt.Sprintf("there are already %d webhooks, the maximum; delete one first", state.MaxWebhooks))
	case statepb.Refusal_REFUSAL_CERTIFICATES_FULL:
		return Problem(http.StatusConflict, fmt.Sprintf("the cluster already manages certificates for %d names, the maximum; delete one first", state.MaxCertificates))
	case statepb.Refusal_REFUSAL_CONSOLE_NAME:
		return Problem(http.StatusConflict, name+" cannot be the name of both the console and short links; use a different name for each")
	case statepb.Refusal_REFUSAL_NO_VERSION:
		return Problem(http.StatusConflict, "filter "+name+" has no such version: nothing is staged or active; push a version, or use one that GET /v1/filters/{name}/versions lists (suodi filter promote NAME --version N)")
	case statepb.Refusal_REFUSAL_KEPT:
		return Problem(http.StatusConflict, name+" is required: it cannot be removed or moved")
	case statepb.Refusal_REFUSAL_IN_USE:
		return Problem(http.StatusConflict, "filter "+name+"; it can be deleted when nothing uses it")
	case statepb.Refusal_REFUSAL_UNKNOWN_FILTER:
		return Problem(http.StatusNotFound, "there is no filter "+name+"; POST /v1/filters/{name} pushes one")
	case statepb.Refusal_REFUSAL_KEY_REUSED:
		return Problem(http.StatusUnprocessableEntity, "the Idempotency-Key was used with a different request; use a new one")
	case statepb.Refusal_REFUSAL_UNKNOWN_PLATFORM:
		return Problem(http.StatusUnprocessableEntity, "platform "+name+" is unknown; GET /v1/platforms lists them")
	case statepb.Refusal_REFUSAL_BUDGET:
		name = strings.Replace(name, "in force", "active", 1) // as nodes of all versions store it
		return Problem(http.StatusConflict, name+"; roll back unused filters with POST /v1/filters/{name}/rollback, or push this one with less memory")
	case statepb.Refusal_REFUSAL_REVOKED:
		return Problem(http.StatusUnauthorized, "the token has been revoked or has expired in the meantime; nothing was changed")
	case statepb.Refusal_REFUSAL_FORBIDDEN:
		return Problem(http.StatusForbidden, "the token does not cover the domains that this affects"+ofDomain(name))
	case statepb.Refusal_REFUSAL_NOT_YOURS:
		return FromError(NotYoursProblem(name))
	case statepb.Refusal_REFUSAL_SOMEBODY:
		return FieldProblem(http.StatusConflict, "name", name, "belongs to somebody else; choose another, or add something to it")
	case statepb.Refusal_REFUSAL_LAST_OWNER:
		return Problem(http.StatusConflict, name+" is the last owner; make somebody else an owner first")
	case statepb.Refusal_REFUSAL_INVITATION_SPENT:
		return ErrInvitationSpent
	case statepb.Refusal_REFUSAL_SPACE_DELETED:
		return Problem(http.StatusConflict, "a deleted space was called "+name+", and its links still refer to it; choose another name")
	case statepb.Refusal_REFUSAL_NO_IMPORT:
		return Problem(http.StatusConflict, "import "+name+" is not running")
	case statepb.Refusal_REFUSAL_OTHER_IMPORT:
		return Problem(http.StatusConflict, "import "+name+" is for a different file or has different parameters; use another id, or the original file and parameters")
	case statepb.Refusal_REFUSAL_OWNED:
		return Problem(http.StatusConflict, name+", and was not changed; PATCH /v1/ownerships/{owner} gives it to another declaration")
	case statepb.Refusal_REFUSAL_UNKNOWN_MODULE:
		return Problem(http.StatusServiceUnavailable, "parts of the uploaded module are missing; push it again")
	default:
		return Problem(http.StatusInternalServerError, "the change was refused: "+refused.Refusal.String())
	}
}

// ofDomain returns ": " and the domain's name, if there is one.
func ofDomain(name string) string {
	if name == "" {
		return ""
	}
	return ": " + name
}

// full returns the problem for a limit that has been reached.
func full(name string) *huma.ErrorModel {
	switch name {
	case "join tokens":
		return Problem(http.StatusConflict, "there are too many join tokens; revoke unused ones with DELETE /v1/join-tokens/{id}")
	case "uploads":
		return Problem(http.StatusTooManyRequests, "there are too many unfinished uploads; try again in an hour")
	case "tokens":
		return Problem(http.StatusConflict, "the maximum number of tokens has been reached; revoke unused ones")
	case "users":
		return Problem(http.StatusConflict, "the maximum number of users has been reached; remove those who no longer need access")
	}
	return Problem(http.StatusConflict, "the maximum number of "+name+" has been reached; delete unused ones")
}

// NotYoursProblem refuses to change a link that the caller may only see.
func NotYoursProblem(name string) error {
	return Problem(http.StatusForbidden, "you cannot change "+name+": it is neither yours nor in a space where you can change links")
}

func QueryProblem(name, value, message string) error {
	return Problem(http.StatusUnprocessableEntity, name+" "+message, &huma.ErrorDetail{Location: "query." + name, Message: message, Value: value})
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
		return FieldProblem(http.StatusUnprocessableEntity, "time_zone", name, "is not an IANA time zone; use one like Asia/Shanghai or UTC")
	}
	return nil
}

// ErrInvitationSpent is the answer to a code that is of no use.
var ErrInvitationSpent = Problem(http.StatusGone, "this invitation has been used or withdrawn, or has expired; ask for a new one")

func SlugTaken(out *statepb.Outcome) bool {
	return out.GetRefusal() == statepb.Refusal_REFUSAL_EXISTS || out.GetRefusal() == statepb.Refusal_REFUSAL_ALIAS || out.GetRefusal() == statepb.Refusal_REFUSAL_RESERVED
}
