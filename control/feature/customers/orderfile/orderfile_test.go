package orderfile_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"suodi/control/feature/customers/orderfile"
	"suodi/control/feature/transfer/exchange"
)

func TestRows(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ file, want string }{
		"commas":           {"Order, Value,note\na,29.90,x\n\nb\n", "2 a 29.9, 4 b 0"},
		"semicolons":       {"order;value\na;1.234,50\n", "2 a 1234.5"},
		"tabs":             {"order\tvalue\na\t3\tmore\n", "2 a 3"},
		"no order number":  {"order,value\n,1\nb,2\n", "2 wrong, 3 b 2"},
		"not an amount":    {"order,value\na,much\n", "2 wrong"},
		"a date or a time": {"order,at\na,2026-12-01\nb,2026-12-01T08:00:00Z\nc,May\n", "2 a 0, 3 b 0, 4 wrong"},
		"a stray quote":    {"order\na\"a\nb\n", "2 wrong, 3 b 0"},
	} {
		file, err := orderfile.Open(t.Context(), []byte(c.file))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		var rows []string
		for row := range file.Rows(time.Time{}) {
			if row.Err != nil {
				rows = append(rows, fmt.Sprint(row.Line, " wrong"))
			} else {
				rows = append(rows, fmt.Sprint(row.Line, " ", row.Report.Order, " ", row.Report.Value))
			}
		}
		if got := strings.Join(rows, ", "); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestWholeFileIsRefused(t *testing.T) {
	t.Parallel()
	for want, file := range map[string]string{
		"the first line must name": "",
		"line 3 is longer":         "order\na\n\"" + strings.Repeat("b\n", 200_000),
		"line 2 has more":          "order\n" + strings.Repeat(",", exchange.MaxCells),
	} {
		_, err := orderfile.Open(t.Context(), []byte(file))
		if !errors.As(err, new(*orderfile.FileError)) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
