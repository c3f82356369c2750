package catalog

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"suodi/control/protocol/link"
	"suodi/control/state"
)

// MaxTemplate bounds the fields of a template, in bytes.
const MaxTemplate = 64 << 10

// notInTemplates are the fields that must differ between links, and other fields of a request that
// apply to a single link.
var notInTemplates = func() []string {
	names := []string{"password", "find_or_create"}
	for _, f := range link.Fields {
		if f.Own {
			names = append(names, f.Name)
		}
	}
	return names
}()

// NormalizeTemplate checks the fields of a template like those of a link, and returns them in their
// stored form. A secret parameter given as *** keeps its value from old, the current fields of the
// template, nil for a new one.
func (c *Checker) NormalizeTemplate(ctx context.Context, fields, old json.RawMessage) ([]byte, error) {
	stored, err := c.normalizeTemplate(ctx, fields, old)
	var wrong link.Problems
	if one := (*link.FieldError)(nil); !errors.As(err, &wrong) && errors.As(err, &one) {
		wrong = link.Problems{one}
	}
	for i, p := range wrong {
		if p.Field != errNoFields.Field {
			inner := *p
			inner.Field = errNoFields.Field + "." + p.Field
			wrong[i] = &inner
		}
	}
	return stored, cmp.Or(wrong.Err(), err)
}

func (c *Checker) normalizeTemplate(ctx context.Context, fields, old json.RawMessage) ([]byte, error) {
	fields, err := c.restoreTemplate(fields, old)
	if err != nil {
		return nil, err
	}
	given := map[string]json.RawMessage{}
	if err := json.Unmarshal(fields, &given); err != nil {
		return nil, errNoFields
	}
	for _, name := range notInTemplates {
		if _, ok := given[name]; ok {
			return nil, &link.FieldError{Field: name, Reason: "cannot be set in a template", Hint: "set it on each link"}
		}
	}
	for _, name := range []string{"not_before", "not_after"} {
		if at := (*time.Time)(nil); given[name] != nil && json.Unmarshal(given[name], &at) != nil {
			return nil, &link.FieldError{
				Field: name, Value: strings.Trim(string(given[name]), `"`), Reason: "would mean different times in different time zones",
				Hint: "write it with a time zone, like 2027-05-31T18:00:00+08:00",
			}
		}
	}
	var compact bytes.Buffer
	if err := json.Compact(&compact, fields); err != nil || compact.Len() > MaxTemplate {
		return nil, &link.FieldError{Field: "fields", Reason: "are larger than 65,536 bytes"}
	}
	decoder := json.NewDecoder(bytes.NewReader(fields))
	decoder.DisallowUnknownFields()
	sample := LinkFields{}
	if err := decoder.Decode(&sample); err != nil {
		return nil, DecodeError(err)
	}
	sample.URL, sample.Slug = "https://example.com/", "x"
	l, err := c.NewLink(ctx, &sample)
	if err != nil {
		return nil, err
	}
	return compact.Bytes(), c.Normalize(l, &link.Link{})
}

var errNoFields = &link.FieldError{Field: "fields", Reason: "must be an object with link fields"}

// ShowTemplate returns the fields of a template with *** for secret parameters.
func (v *View) ShowTemplate(fields json.RawMessage) (json.RawMessage, error) {
	return mapBindings(fields, func(bindings []link.Binding) ([]link.Binding, error) { return v.ShowBindings(bindings), nil })
}

// restoreTemplate is the inverse of ShowTemplate.
func (v *View) restoreTemplate(fields, old json.RawMessage) (json.RawMessage, error) {
	if !bytes.Contains(fields, []byte(hidden)) {
		return fields, nil
	}
	var stored struct {
		Filters []link.Binding `json:"filters"`
	}
	if len(old) > 0 {
		if err := json.Unmarshal(old, &stored); err != nil {
			return nil, err
		}
	}
	return mapBindings(fields, func(bindings []link.Binding) ([]link.Binding, error) {
		for i := range bindings {
			b := &bindings[i]
			_, declared, err := v.filters[b.Filter].params()
			if err != nil {
				return nil, err
			}
			var had []byte
			if at := slices.IndexFunc(stored.Filters, func(o link.Binding) bool { return o.Filter == b.Filter }); at >= 0 {
				had = stored.Filters[at].Params
			}
			params, wrong := restoreSecrets(fmt.Sprintf("filters[%d].params", i), declared, b.Params, had)
			if wrong != nil {
				return nil, wrong
			}
			b.Params = params
		}
		return bindings, nil
	})
}

// mapBindings replaces the filter bindings in the fields of a template, if it has any.
func mapBindings(fields json.RawMessage, replace func([]link.Binding) ([]link.Binding, error)) (json.RawMessage, error) {
	all := map[string]json.RawMessage{}
	if err := json.Unmarshal(fields, &all); err != nil {
		return nil, errNoFields
	}
	var bindings []link.Binding
	if len(all["filters"]) == 0 {
		return fields, nil
	}
	if err := json.Unmarshal(all["filters"], &bindings); err != nil {
		return nil, DecodeError(err)
	}
	bindings, err := replace(bindings)
	if err != nil {
		return nil, err
	}
	if all["filters"], err = json.Marshal(bindings); err != nil {
		return nil, err
	}
	return encodeObject(all), nil
}

// DecodeError names the field that encoding/json refused, as a link.FieldError; it
// returns other errors as they are.
func DecodeError(err error) error {
	var wrong *json.UnmarshalTypeError
	if errors.As(err, &wrong) && wrong.Field != "" {
		field := wrong.Field[strings.LastIndexByte(wrong.Field, '.')+1:]
		return &link.FieldError{Field: field, Reason: "is a " + wrong.Value, Hint: "it must be " + typeName(wrong.Type)}
	}
	// The package has no type for this error.
	if _, name, unknown := strings.Cut(err.Error(), "unknown field "); unknown {
		return &link.FieldError{Field: cmp.Or(strings.Trim(name, `"`), name), Reason: "is not a field of a link"}
	}
	return err
}

// typeName returns the JSON name of a type for messages if it is a kind of string.
func typeName(t reflect.Type) string {
	if t.Kind() == reflect.String {
		return "string"
	}
	return t.String()
}

// MergeTemplate returns the JSON fields of a template overridden by those of a link.
func MergeTemplate(t *state.Template, fields []byte) ([]byte, error) {
	var shared, own any
	if err := json.Unmarshal(t.GetFields(), &shared); err != nil {
		return nil, fmt.Errorf("template %s: %w", t.GetName(), err)
	}
	if err := json.Unmarshal(fields, &own); err != nil {
		return nil, err
	}
	return json.Marshal(mergePatch(shared, own))
}

// FillFromTemplate sets the fields of a link that are zero or empty to those of a
// template.
func FillFromTemplate(l *link.Link, t *state.Template) error {
	shared := link.Link{} // decoded for each link, so that they share no slices
	if err := json.Unmarshal(t.GetFields(), &shared); err != nil {
		return fmt.Errorf("template %s: %w", t.GetName(), err)
	}
	shared.Template = t.GetName()
	own, from := reflect.ValueOf(l).Elem(), reflect.ValueOf(shared)
	for i := range own.NumField() {
		if field := own.Field(i); field.IsZero() || field.Kind() == reflect.Slice && field.Len() == 0 {
			field.Set(from.Field(i))
		}
	}
	return nil
}
