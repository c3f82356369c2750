package sales_test

import (
	"strconv"
	"strings"
	"testing"

	"suodi/control/protocol/sales"
)

// A table's amounts are read by what all of them show.
func TestAmounts(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		comma bool
		table string
		want  string
	}{
		{false, "1,234 12.50", "1234 12.5"},        // China
		{false, "￥1,234 88", "1234 88"},            // without a hint
		{true, "1.234 88", "1234 88"},              // separated by semicolons
		{false, "1.234 12,50", "1234 12.5"},        // Germany
		{false, "1,234 1,234,567", "1234 1234567"}, // thousands only
		{false, "1.234,50€ 7", "1234.5 7"},         // both marks
		{false, "0,125 3", "0.125 3"},              // no thousands begin with 0
		{false, "1,23,456.00 5", "123456 5"},       // India
		{false, "12.50 13.50 1,5", "12.5 13.5 !"},  // mixed
		{false, "29.9 x 1.2.3 -", "29.9 ! ! !"},    // no amounts
	} {
		a, got := &sales.Amounts{Comma: test.comma}, []string{}
		for text := range strings.FieldsSeq(test.table) {
			a.Note(text)
		}
		for text := range strings.FieldsSeq(test.table) {
			value, err := a.Read(text)
			if err != nil {
				got = append(got, "!")
				continue
			}
			got = append(got, strconv.FormatFloat(value, 'f', -1, 64))
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s: got %s, want %s", test.table, got, test.want)
		}
	}
	a := &sales.Amounts{}
	a.Note("1.234,50")
	if got := a.Example(); got != "1.234,50 is 1234.5" {
		t.Error(got)
	}
}
