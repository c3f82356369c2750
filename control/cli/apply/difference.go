package apply

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/diff"

	"suodi/control/cli/output"
	"suodi/control/protocol/link"
)

// difference is a field whose value differs from the declared one.
type difference struct {
	Field  string `json:"field"`
	Is     any    `json:"is"`
	Wanted any    `json:"wanted"`
	Hidden bool   `json:"hidden,omitempty"` // the values are secrets, and left out
}

// String describes the difference in one line, or as a diff for values of
// several lines.
func (d difference) String() string {
	if d.Hidden {
		return d.Field + ": a different value (hidden)"
	}
	is, _ := d.Is.(string)
	wanted, _ := d.Wanted.(string)
	if strings.Contains(wanted, "\n") {
		text := d.Field + ":"
		lines := string(diff.Diff("is", []byte(is), "wanted", []byte(wanted)))
		for line := range strings.Lines(strings.TrimPrefix(lines, "diff is wanted\n")) {
			text += "\n      " + output.Printable(strings.ReplaceAll(strings.TrimSuffix(line, "\n"), "\t", "    "))
		}
		return text
	}
	return fmt.Sprintf("%s: %s → %s", d.Field, summary(d.Is), summary(d.Wanted))
}

func summary(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Sprint(value)
	}
	return output.Printable(output.Shorten(string(text), output.URLWidth))
}

// differences returns the declared fields whose values differ from the current
// ones.
func differences(wanted, is map[string]any) (list []difference) {
	for _, field := range slices.Sorted(maps.Keys(wanted)) {
		if !equal(wanted[field], is[field]) {
			list = append(list, difference{Field: field, Is: is[field], Wanted: wanted[field]})
		}
	}
	return list
}

// equal reports whether a value matches the declared one, which may be written in
// another way than the API does: empty equals missing, lists of words are in any
// order, URLs and times are compared by meaning, and of objects only the declared
// fields count.
func equal(wanted, is any) bool {
	if isEmpty(wanted) || isEmpty(is) {
		return isEmpty(wanted) && isEmpty(is)
	}
	switch wanted := wanted.(type) {
	case map[string]any:
		is, ok := is.(map[string]any)
		return ok && len(differences(wanted, is)) == 0
	case []any:
		is, ok := is.([]any)
		return ok && (equalSets(wanted, is) || slices.EqualFunc(wanted, is, equal))
	case string:
		is, ok := is.(string)
		return ok && (wanted == is || equalURLs(wanted, is) || equalTimes(wanted, is))
	}
	return fmt.Sprint(wanted) == fmt.Sprint(is)
}

func isEmpty(value any) bool {
	if value == nil {
		return true
	}
	switch v := reflect.ValueOf(value); v.Kind() {
	case reflect.Map, reflect.Slice:
		return v.Len() == 0
	default:
		return v.IsZero()
	}
}

// equalSets compares lists of words, ignoring order and duplicates.
func equalSets(wanted, is []any) bool {
	x, y := words(wanted), words(is)
	return x != nil && y != nil && slices.Equal(x, y)
}

func words(list []any) (words []string) {
	for _, item := range list {
		word, ok := item.(string)
		if !ok {
			return nil
		}
		words = append(words, strings.TrimSpace(word))
	}
	slices.Sort(words)
	return slices.Compact(words)
}

func equalURLs(wanted, is string) bool {
	x, errX := link.ParseDestination(wanted, link.DestinationPolicy{})
	y, errY := link.ParseDestination(is, link.DestinationPolicy{})
	return errX == nil && errY == nil && x.URL == y.URL
}

func equalTimes(wanted, is string) bool {
	x, errX := time.Parse(time.RFC3339, wanted)
	y, errY := time.Parse(time.RFC3339, is)
	return errX == nil && errY == nil && x.Truncate(time.Second).Equal(y)
}
