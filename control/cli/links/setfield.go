package links

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"time"

	"suodi/control/cli/usage"
	"suodi/control/protocol/link"
)

// editable returns the types of the fields that can be changed, and their names
// in the API.
func editable() (fields map[string]reflect.Type, names []string) {
	fields = map[string]reflect.Type{"password": reflect.TypeFor[string]()}
	names = []string{"password"}
	for i := range link.Fields {
		if f := &link.Fields[i]; f.Set == link.SetAlways {
			fields[f.Name], names = f.Type(), append(names, f.Name)
		}
	}
	return fields, names
}

func editableFields() []string {
	_, names := editable()
	return names
}

// fieldsOf returns the types of an object's fields by name.
func fieldsOf(t reflect.Type) map[string]reflect.Type {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	fields := map[string]reflect.Type{}
	for i := 0; t.Kind() == reflect.Struct && i < t.NumField(); i++ {
		if name, _, _ := strings.Cut(t.Field(i).Tag.Get("json"), ","); name != "" && name != "-" {
			fields[name] = t.Field(i).Type
		}
	}
	return fields
}

// setField adds FIELD=VALUE to the body of a request. FIELD may be nested, as
// in utm.source.
func setField(body map[string]any, text string, now time.Time) error {
	path, value, found := strings.Cut(text, "=")
	if !found {
		return fmt.Errorf("%q: must be FIELD=VALUE", text)
	}
	fields, names := editable()
	parts := strings.Split(path, ".")
	for i, part := range parts {
		t := fields[part]
		if t == nil {
			hint := ""
			if near := link.Nearest(part, names); near != "" && i == 0 {
				hint = " (did you mean " + near + "?)"
			}
			return fmt.Errorf("%s: links have no field %s that can be set%s", text, path, hint)
		}
		if i < len(parts)-1 {
			body, fields = objectIn(body, part), fieldsOf(t)
			continue
		}
		parsed, err := fieldValue(t, value, now)
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		body[part] = parsed
	}
	return nil
}

// fieldValue parses the value of a field. An empty text removes the value.
func fieldValue(t reflect.Type, text string, now time.Time) (any, error) {
	named := reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
	switch {
	case t == reflect.TypeFor[*time.Time]() && (text == "" || text == "never" || text == "now"):
		return nil, nil
	case t == reflect.TypeFor[*time.Time]():
		at, zoned, err := usage.ParseZonedTime(text, now)
		if err == nil && !zoned { // each link's domain has its own zone
			return text, nil
		}
		return at, err
	case t.Kind() == reflect.String || named:
		return text, nil
	case t == reflect.TypeFor[[]string]():
		return usage.Words(strings.Split(text, ",")), nil
	case text == "":
		return nil, nil
	}
	if !json.Valid([]byte(text)) {
		return nil, fmt.Errorf("%q is invalid; it must be a number, true, false, null or JSON", text)
	}
	return json.RawMessage(text), nil
}
