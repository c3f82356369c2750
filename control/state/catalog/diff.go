package catalog

import (
	"bytes"
	"encoding/json"
	"slices"

	"suodi/control/protocol/link"
)

// FieldChange is a field in which two versions of a link differ.
type FieldChange struct {
	Field  string          `json:"field"`
	Before json.RawMessage `json:"before" doc:"Also null if the value is secret."`
	After  json.RawMessage `json:"after" doc:"Also null if the value is secret."`
	Secret bool            `json:"secret,omitempty" doc:"The values differ in parts that are not shown."`
}

// notCompared are the fields that change with every version, and has_password, which the change of
// "password" covers.
var notCompared = []string{"id", "created_at", "created_by", "updated_at", "revision", "has_password"}

// Diff returns the fields in which two versions of a link differ, in the link's order
// and with secrets left out.
func (v *View) Diff(before, after *link.Link) ([]FieldChange, error) {
	names, was, err := v.shownFields(before)
	if err != nil {
		return nil, err
	}
	_, is, err := v.shownFields(after)
	if err != nil {
		return nil, err
	}
	changes := []FieldChange{}
	for _, name := range names {
		if !slices.Contains(notCompared, name) && !bytes.Equal(was[name], is[name]) {
			changes = append(changes, FieldChange{Field: name, Before: was[name], After: is[name]})
		}
	}
	if before.PasswordHash != after.PasswordHash {
		changes = append(changes, FieldChange{Field: "password", Secret: true})
	}
	if !slices.EqualFunc(before.Filters, after.Filters, equalBindings) &&
		!slices.ContainsFunc(changes, func(c FieldChange) bool { return c.Field == "filters" }) {
		changes = append(changes, FieldChange{Field: "filters", Secret: true})
	}
	return changes, nil
}

func equalBindings(x, y link.Binding) bool {
	return x.Filter == y.Filter && bytes.Equal(x.Params, y.Params)
}

// shownFields returns the names of a link's JSON fields in their order, and their
// values without secrets.
func (v *View) shownFields(l *link.Link) (names []string, values map[string]json.RawMessage, err error) {
	shown := *l
	shown.Filters = v.ShowBindings(l.Filters)
	data, err := json.Marshal(shown)
	if err != nil {
		return nil, nil, err
	}
	if err := json.Unmarshal(data, &values); err != nil {
		return nil, nil, err
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	if _, err := decoder.Token(); err != nil { // the opening brace
		return nil, nil, err
	}
	for decoder.More() {
		name, err := decoder.Token()
		if err != nil {
			return nil, nil, err
		}
		var value json.RawMessage
		if err := decoder.Decode(&value); err != nil {
			return nil, nil, err
		}
		names = append(names, name.(string)) // an object's names are strings
	}
	return names, values, nil
}
