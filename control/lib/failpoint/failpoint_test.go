package failpoint_test

import (
	"errors"
	"strings"
	"testing"

	"suodi/control/lib/failpoint"
)

func TestParse(t *testing.T) {
	t.Parallel()
	if step, err := failpoint.Parse(""); step != nil || err != nil {
		t.Errorf("empty text: a step %t, %v", step != nil, err)
	}
	step, err := failpoint.Parse("write segment=error@3; commit state=panic;slow=sleep:0s")
	if err != nil {
		t.Fatal(err)
	}
	for passing := 1; passing <= 4; passing++ {
		if err := step("write segment"); errors.Is(err, failpoint.ErrInjected) != (passing == 3) {
			t.Errorf("passing %d: %v", passing, err)
		}
	}
	if err := errors.Join(step("slow"), step("another")); err != nil {
		t.Error(err)
	}
	defer func() {
		if p := recover(); p == nil || !strings.Contains(p.(string), "commit state") {
			t.Errorf("recovered %v", p)
		}
	}()
	_ = step("commit state")
}

func TestParseRefuses(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"commit state":        "NAME=ACTION",
		"=kill":               "NAME=ACTION",
		"a=explode":           "must be kill, panic",
		"a=kill@0":            "1 or more",
		"a=kill@x":            "1 or more",
		"a=sleep:long":        "duration",
		"a=error;b=sleep:-1s": "duration",
	} {
		if _, err := failpoint.Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}
