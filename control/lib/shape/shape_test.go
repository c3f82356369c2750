package shape_test

import (
	"strings"
	"testing"

	"suodi/control/lib/shape"
)

func TestCountsValues(t *testing.T) {
	t.Parallel()
	for text, values := range map[string]int{
		`[1]`:                        2,
		`[ [ ], { } ]`:               3,
		`{"a": [1, 2], "b": null}`:   5,
		`["a,[{", "\",", "\\", "b"]`: 5,
		`[1, "never closed, \`:       3,
	} {
		if err := shape.CheckJSON(text, values); err != nil {
			t.Errorf("%s with room for %d values: %v", text, values, err)
		}
		if shape.CheckJSON([]byte(text), values-1) == nil {
			t.Errorf("%s has fewer than %d values", text, values)
		}
	}
}

func TestDepth(t *testing.T) {
	t.Parallel()
	nested := func(levels int) string { return strings.Repeat("[", levels) + strings.Repeat("]", levels) }
	if err := shape.CheckJSON(nested(shape.MaxDepth), shape.MaxValues); err != nil {
		t.Error(err)
	}
	if shape.CheckJSON(nested(shape.MaxDepth+1), shape.MaxValues) == nil {
		t.Error("one level too many is accepted")
	}
}
