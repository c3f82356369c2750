package exchange_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

// A short file must not make an import compile gigabytes of programs.
func TestBudgetExpressionsAreMeasuredFirst(t *testing.T) {
	for _, c := range []struct {
		lines            int
		expression, last string
	}{
		{100, strings.Repeat("[a-z]{1000}", 300), "more than 20000 steps"},
		{5000, "[a-z]{900}", "more regular expressions than one import can hold"},
		{500, `\pL{200}`, "more regular expressions than one import can hold"},
	} {
		var file strings.Builder
		for i := range c.lines {
			fmt.Fprintf(&file, "rewrite \"^/x%d/(%s)$\" /n/$1 permanent;\n", i, c.expression)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		moved, err := move(t, "nginx.conf", file.String())
		runtime.ReadMemStats(&after)
		if err != nil {
			t.Fatal(err)
		}
		allocated := (after.TotalAlloc - before.TotalAlloc) >> 20
		if got := said(moved.rows[len(moved.rows)-1]); !strings.Contains(got, c.last) || allocated > 1000 {
			t.Errorf("%.20s: %s, after %d MiB in all", c.expression, got, allocated)
		}
		t.Logf("%.20s: %d MiB in all", c.expression, allocated)
	}
}
