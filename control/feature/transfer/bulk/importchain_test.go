package bulk

import "testing"

// TestPostpone checks that chunks which are left for the end of an import leave few gaps: the state refuses rows after
// too many.
func TestPostpone(t *testing.T) {
	t.Parallel()
	m, left, gaps, before := &importRun{run: &run{}}, 0, 0, false
	for i := range 3 * maxLater {
		late := m.postpone(chunk{turn: newTurn(nil)}, i%2 == 0)
		if late {
			left++
		}
		if late && !before {
			gaps++
		}
		before = late
	}
	if left != maxLater || gaps != maxGaps {
		t.Errorf("%d chunks are left for the end, in %d places", left, gaps)
	}
}
