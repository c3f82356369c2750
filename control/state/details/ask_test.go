package details

import (
	"fmt"
	"strings"
	"testing"

	"suodi/control/protocol/clicks"
)

// Remembered answers take a limited number of bytes, however long their values are. The newest stay.
func TestRemembersLittle(t *testing.T) {
	t.Parallel()
	remembered, last := answers{}, ""
	for i := range 20 {
		last = fmt.Sprint(i)
		if _, err := remembered.share(t.Context(), last, pastAge, func() (*Answer, error) {
			a := newAnswer()
			a.count(clicks.Referrer, strings.Repeat("x", maxPast/8), clicks.Count{People: 1})
			return a, nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	if n := len(remembered.last); n != 7 || remembered.last[last] == nil {
		t.Errorf("%d answers are remembered; want the last 7", n)
	}
}
