package patterns_test

import (
	"strings"
	"testing"

	"suodi/control/feature/transfer/patterns"
)

func TestLocationsNeedNoSpace(t *testing.T) {
	for written, want := range map[string]string{
		"/old": " /old", "= /old": "= /old", "=/old": "= /old", `~*\.asp$`: `~* \.asp$`, "~^/old": "~ ^/old",
	} {
		if kind, text := patterns.SplitLocation(strings.Fields(written)); kind+" "+text != want {
			t.Errorf("%s is read as %q and %q", written, kind, text)
		}
	}
}
