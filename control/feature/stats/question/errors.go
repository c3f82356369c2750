package question

import (
	"errors"

	"suodi/control/feature/stats/report"
	"suodi/control/protocol/link"
)

// These errors refuse a filter as a whole. Their texts are for users.
var (
	ErrSeveralSelections = errors.New("slug, tag, space, link, saved and missing cannot be used together; choose one")
	ErrMissingFiltered   = errors.New("visits to missing slugs have no properties to filter by: leave out the other parameters")
	ErrMissingForbidden  = errors.New("missing=true covers all links of a domain, and you can see only some of them; use slug or tag")
)

// ParameterError refuses the value of one of a filter's fields, which it names as requests do.
type ParameterError struct{ Name, Value, Reason string }

func (e *ParameterError) Error() string { return e.Name + " " + e.Reason }

func invalid(name, value, reason string) error { return &ParameterError{name, value, reason} }

// NameError refuses a filter's domain or slug for a reason that package link has found. It does not unwrap to that
// error, which would be taken for one in the fields of a link.
type NameError struct{ Cause error }

func (e *NameError) Error() string { return e.Cause.Error() }

// NotFoundError says that a link or campaign does not exist for the viewer. Its text is for users.
type NotFoundError struct{ error }

func notFound(err error) error { return &NotFoundError{err} }

// UnindexedError says that an answer needs the search index, which this node has not built yet.
type UnindexedError struct{}

func (*UnindexedError) Error() string { return "this node is still building its search index" }

// IsInvalid reports whether a question failed for what it asks, so that asking it again would not help.
func IsInvalid(err error) bool {
	return errors.Is(err, ErrSeveralSelections) || errors.Is(err, ErrMissingFiltered) ||
		errors.Is(err, report.ErrTooLarge) || errors.Is(err, report.ErrTooFine) ||
		errors.As(err, new(*ParameterError)) || errors.As(err, new(*NameError)) ||
		errors.As(err, new(*NotFoundError)) || errors.As(err, new(*link.FieldError))
}
