package apply

import (
	"encoding"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"suodi/control/lib/datetime"
	"suodi/control/protocol/link"
)

// typing restores values that YAML does not read as their field's type: for YAML, 007
// and 1e3 are numbers and 2031-01-01 is a time, also where the field is a text.
type typing struct {
	// zone returns the time zone of times that name none.
	zone func() (*time.Location, error)
}

// linkTypes are the types of a link's fields by name.
var linkTypes = func() map[string]reflect.Type {
	types := fieldTypes(reflect.TypeFor[link.Link]())
	types["formerly"] = reflect.TypeFor[string]()
	return types
}()

func fieldTypes(t reflect.Type) map[string]reflect.Type {
	types := map[string]reflect.Type{}
	for i := range t.NumField() {
		name, _, _ := strings.Cut(t.Field(i).Tag.Get("json"), ",")
		if name != "" && name != "-" {
			types[name] = t.Field(i).Type
		}
	}
	return types
}

// fields decodes the fields of a thing. types holds the types of known fields.
func (y typing) fields(node *yaml.Node, types map[string]reflect.Type) (map[string]any, error) {
	var fields map[string]any
	if err := node.Decode(&fields); err != nil {
		return nil, err
	}
	return fields, y.overlay(node, types, fields)
}

// overlay replaces decoded values by those of their fields' types.
func (y typing) overlay(node *yaml.Node, types map[string]reflect.Type, fields map[string]any) error {
	for node.Kind == yaml.AliasNode {
		node = node.Alias
	}
	if node.Kind != yaml.MappingNode {
		return nil
	}
	values := map[string]*yaml.Node{}
	collect(node, values)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		typed, err := y.value(name, values[name], types[name], fields[name])
		if err != nil {
			return fmt.Errorf("%s (line %d): %w", name, values[name].Line, err)
		}
		fields[name] = typed
	}
	return nil
}

// collect adds the values of a mapping, then those of mappings that it merges. The first
// value of a name wins.
func collect(node *yaml.Node, values map[string]*yaml.Node) {
	for node.Kind == yaml.AliasNode {
		node = node.Alias
	}
	if node.Kind == yaml.SequenceNode { // of mappings to merge
		for _, one := range node.Content {
			collect(one, values)
		}
		return
	}
	var merged []*yaml.Node
	for i := 0; i+1 < len(node.Content); i += 2 {
		name, value := node.Content[i], node.Content[i+1]
		if name.Tag == "!!merge" {
			merged = append(merged, value)
		} else if values[name.Value] == nil {
			values[name.Value] = value
		}
	}
	for _, value := range merged {
		collect(value, values)
	}
}

// value converts a value to its field's type; t is nil for unknown fields.
func (y typing) value(name string, node *yaml.Node, t reflect.Type, decoded any) (any, error) {
	for node.Kind == yaml.AliasNode {
		node = node.Alias
	}
	for t != nil && t.Kind() == reflect.Pointer && t != reflect.TypeFor[*time.Time]() {
		t = t.Elem()
	}
	switch node.Kind {
	case yaml.ScalarNode:
		return y.scalar(name, node, t, decoded)
	case yaml.SequenceNode:
		list, ok := decoded.([]any)
		if !ok || t == nil || t.Kind() != reflect.Slice {
			return decoded, nil
		}
		for i := range list {
			var err error
			if list[i], err = y.value(name, node.Content[i], t.Elem(), list[i]); err != nil {
				return nil, err
			}
		}
		return list, nil
	}
	if fields, ok := decoded.(map[string]any); ok && t != nil {
		return fields, y.members(node, t, fields)
	}
	return decoded, nil
}

// members converts the members of a struct, or of a map of texts, to their types.
func (y typing) members(node *yaml.Node, t reflect.Type, fields map[string]any) error {
	switch {
	case t.Kind() == reflect.Struct:
		return y.overlay(node, fieldTypes(t), fields)
	case t == reflect.TypeFor[map[string]string]():
		types := map[string]reflect.Type{}
		for name := range fields {
			types[name] = t.Elem()
		}
		return y.overlay(node, types, fields)
	}
	return nil
}

func (y typing) scalar(name string, node *yaml.Node, t reflect.Type, decoded any) (any, error) {
	switch {
	case node.Tag == "!!null":
		return decoded, nil
	case t == reflect.TypeFor[*time.Time](), t == reflect.TypeFor[time.Time]():
		return y.time(name, node.Value)
	case t == reflect.TypeFor[day]():
		return readDay(node.Value)
	case t != nil && (t.Kind() == reflect.String || reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())):
		return node.Value, nil
	case t != nil && t.Kind() == reflect.Slice && !reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()):
		return nil, fmt.Errorf("must be a list such as [%s]", node.Value)
	case t == nil && node.Tag == "!!timestamp":
		return node.Value, nil
	case node.Tag == "!!int" && zeroed.MatchString(node.Value):
		if n, err := strconv.ParseInt(node.Value, 10, 64); err == nil {
			return n, nil
		}
	}
	return decoded, nil
}

// zeroed matches a number with leading zeros, which YAML 1.1 reads as octal.
var zeroed = regexp.MustCompile(`^[-+]?0\d+$`)

// time reads a time. A date means the end of that day, or its beginning in
// fields that begin something.
func (y typing) time(name, text string) (any, error) {
	if text == "" {
		return nil, nil
	}
	zone, err := y.zone()
	if err != nil {
		return nil, err
	}
	// Without Now: relative times would differ at every run.
	at, err := datetime.Parse(text, datetime.Options{Zone: zone, End: name != "not_before" && name != "from"})
	if err != nil {
		return nil, fmt.Errorf("%q %w; %s", text, err, datetime.Hint(err))
	}
	return at.Truncate(time.Second).Format(time.RFC3339), nil
}

// day is the type of fields that hold a date without a time.
type day string

// readDay reads a date in any form that a link's times may have, and returns it as the API writes it.
func readDay(text string) (string, error) {
	if text == "" {
		return "", nil
	}
	at, err := datetime.Parse(text, datetime.Options{})
	if err != nil {
		return "", fmt.Errorf("%q %w; %s", text, err, datetime.Hint(err))
	}
	if !at.Day {
		return "", fmt.Errorf("%q has a time; write only the day, such as 2026-12-01", text)
	}
	return at.Format(time.DateOnly), nil
}

// plain returns fields with the types of decoded JSON.
func plain(fields map[string]any) (plain map[string]any, err error) {
	text, err := json.Marshal(fields)
	if err == nil {
		err = json.Unmarshal(text, &plain)
	}
	return plain, err
}
