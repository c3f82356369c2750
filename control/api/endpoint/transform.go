package endpoint

import (
	"encoding/json"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/protocol/link"
)

// MarkOutcomeUnknown marks server errors of requests that may have changed something before they
// failed.
func MarkOutcomeUnknown(ctx huma.Context, _ string, v any) (any, error) {
	model, ok := v.(*huma.ErrorModel)
	if !ok || model.Status < http.StatusInternalServerError {
		return v, nil
	}
	if model.Type != OutcomeUnknown && !CallerOf(ctx.Context()).mayHaveChanged() {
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

// Headers of problems, whose value is true.
const (
	// RecordedHeader marks a refusal that is stored under the request's idempotency key, so that it is the outcome of
	// every attempt. After any other, an earlier attempt may still make the change.
	RecordedHeader = "Suodi-Recorded"
	// SameParamsHeader marks a dry run that would leave the parameters of filters as they are. It is the only way to
	// learn that of secret ones, and open only to those who could overwrite them.
	SameParamsHeader = "Suodi-Same-Params"
)

// MarkRefusal gives a problem the headers that say more about its request.
func MarkRefusal(ctx huma.Context, _ string, v any) (any, error) {
	model, isProblem := v.(*huma.ErrorModel)
	c := CallerOf(ctx.Context())
	if !isProblem || model.Status >= http.StatusInternalServerError || c.recorded == nil {
		return v, nil
	}
	if c.recorded.Load() {
		ctx.SetHeader(RecordedHeader, "true")
	}
	if model.Type == DryRun && c.same.Load() {
		ctx.SetHeader(SameParamsHeader, "true")
	}
	return v, nil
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

// MarshalJSON implements json.Marshaler, for answers that are not problems.
func (f Finding) MarshalJSON() ([]byte, error) { return json.Marshal(f.Found) }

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
