package catalog

import (
	"bytes"
	"encoding/json"
	"errors"
)

// Optional is a JSON field that may be absent, null or a value.
type Optional[T any] struct {
	Given bool // false: absent
	Null  bool
	Value T // zero for null
	raw   json.RawMessage
}

// UnmarshalJSON reads a field that is given.
func (o *Optional[T]) UnmarshalJSON(data []byte) error {
	o.Given, o.raw = true, bytes.Clone(data)
	if string(data) == "null" {
		o.Null = true
		return nil
	}
	return json.Unmarshal(data, &o.Value)
}

// Set sets a field to the value, if one is given, and to its zero value for null.
func (o Optional[T]) Set(to *T) {
	if o.Given {
		*to = o.Value
	}
}

// Merge patches an object with the members that are given, as RFC 7396 says.
func (o Optional[T]) Merge(to *T) error {
	if !o.Given {
		return nil
	}
	stored, err := json.Marshal(to)
	if err != nil {
		return err
	}
	var had, given any
	if err := errors.Join(json.Unmarshal(stored, &had), json.Unmarshal(o.raw, &given)); err != nil {
		return err
	}
	merged, err := json.Marshal(mergePatch(had, given))
	if err != nil {
		return err
	}
	var changed T
	if err := json.Unmarshal(merged, &changed); err != nil {
		return err
	}
	*to = changed
	return nil
}

// MergePointer is Merge for an object that is nil for null.
func (o Optional[T]) MergePointer(to **T) error {
	if o.Null {
		*to = nil
	}
	if !o.Given || o.Null {
		return nil
	}
	merged := new(T) // a copy: the object may be shared
	if *to != nil {
		*merged = **to
	}
	*to = merged
	return o.Merge(merged)
}

// mergePatch is the algorithm of RFC 7396, section 2.
func mergePatch(had, given any) any {
	patch, ok := given.(map[string]any)
	if !ok {
		return given
	}
	target, ok := had.(map[string]any)
	if !ok {
		target = map[string]any{}
	}
	for name, value := range patch {
		if value == nil {
			delete(target, name)
			continue
		}
		target[name] = mergePatch(target[name], value)
	}
	return target
}
