package orders

import (
	"encoding/json"
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"

	"suodi/control/client"
	"suodi/control/feature/customers/orderfile"
	"suodi/control/feature/transfer/exchange"
)

// The console is tested with the same file, so that both give a customer the same id.
func TestSecrets(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile("testdata/people.json")
	if err != nil {
		t.Fatal(err)
	}
	var people []struct {
		Cell, Country string
		Own           bool
		Secret        *string // absent: it is an id; empty: the country is needed
	}
	if err := json.Unmarshal(file, &people); err != nil {
		t.Fatal(err)
	}
	for _, one := range people {
		want := ""
		if one.Secret != nil {
			want = *one.Secret
		}
		got, err := reading{country: one.Country, own: one.Own}.secretIn(one.Cell)
		if got != want || errors.Is(err, errCountry) != (one.Secret != nil && want == "") {
			t.Errorf("%+v: %q, %v", one, got, err)
		}
	}
}

func TestPeopleAreNotSent(t *testing.T) {
	t.Parallel()
	columns := []client.OrderColumn{{Field: "order"}, {}, {Field: "customer"}, {Field: "item"}, {Field: "value"}}
	people := &hasher{fetchKey: func() ([]byte, error) { return []byte("key"), nil }}
	for row, want := range map[string]string{
		"1|Buyer|13800138000|Cake for Buyer|5":   `^1\|\|[\da-f]{64}\|1\|5$`,
		"2|Buyer|138****8000|Cake|5":             `^2\|\|\*\|1\|5$`,
		"|合计：Buyer|||5":                          `^\|total\|\|\|5$`,
		"3|Buyer|Main Street|13800138000|Cake|5": `^3\|\|\|\|\|\?$`,
	} {
		cells := exchange.CellRow{Cells: strings.Split(row, "|")}
		kept, err := redact(cells, columns, regexp.MustCompile(orderfile.TotalLabel), people)
		if got := strings.Join(kept, "|"); err != nil || !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s is sent as %s, %v", row, got, err)
		}
	}
}
