package chaos_test

import (
	"strings"
	"testing"

	"suodi/bench/chaos"
)

// A run that ends before its checks, as when the cluster does not recover, has not shown that anything held.
func TestSummarySaysOnlyWhatWasChecked(t *testing.T) {
	t.Parallel()
	for _, checked := range []bool{false, true} {
		var table strings.Builder
		if err := (&chaos.Summary{Checked: checked}).WriteTable(&table); err != nil {
			t.Fatal(err)
		}
		if held := strings.Contains(table.String(), "\nheld\n"); held != checked {
			t.Errorf("checked %t:\n%s", checked, table.String())
		}
	}
}
