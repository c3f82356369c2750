package exchange_test

import (
	"reflect"
	"strings"
	"testing"

	"suodi/control/feature/transfer/exchange"
)

// TestColumnsOfFields checks that every field can be set by a column.
func TestColumnsOfFields(t *testing.T) {
	for _, field := range exchange.Fields() {
		if field == "url" { // which every row has
			continue
		}
		set := false
		for _, value := range []string{"something", "301", "archived", "true", "2030-01-02", "go.example.com/x", `"{""refused"":""404""}"`} {
			file := "url,Their Name\nhttps://example.org/," + value + "\n"
			rows, _ := read(t, strings.NewReader(file), exchange.Options{Format: exchange.CSV, Columns: map[string]string{"their name": field}})
			plain, _ := read(t, strings.NewReader(file), exchange.Options{Format: exchange.CSV, Columns: map[string]string{"their name": "-"}})
			set = set || rows[0].Err == nil && !reflect.DeepEqual(rows[0].Link, plain[0].Link)
		}
		if !set {
			t.Errorf("a column that is %s has no effect", field)
		}
	}
}

// TestFormerLabels checks that files with the console's former names of fields still say the same.
func TestFormerLabels(t *testing.T) {
	rows, _ := read(t, strings.NewReader("Leads to,Then go to,Only these apps may open it,Ask to open in a browser\nhttps://example.org/,https://example.org/over,qq,wechat\n"), exchange.Options{Format: exchange.CSV})
	if l := rows[0].Link; l.FallbackURL != "https://example.org/over" || strings.Join(l.Allow, " ") != "qq" || strings.Join(l.Guard, " ") != "wechat" {
		t.Errorf("%+v, %v", l, rows[0].Err)
	}
}
