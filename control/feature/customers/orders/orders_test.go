package orders_test

import (
	"strings"
	"testing"
	"time"

	"suodi/control/access/auth"
	"suodi/control/feature/customers/orderfile"
	"suodi/control/feature/customers/orders"
	"suodi/control/protocol/sales"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statetest"
)

func TestCheck(t *testing.T) {
	t.Parallel()
	cluster := statetest.New(t)
	cluster.AddDomain("other.example")
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	oldest := now.AddDate(0, 0, -state.KeepSales)
	ofOther := auth.Grant{Domains: []string{"other.example"}}
	for name, c := range map[string]struct {
		grant   auth.Grant
		report  sales.Report
		refusal string
	}{
		"without a time":      {},
		"the oldest":          {report: sales.Report{At: oldest}},
		"too old":             {report: sales.Report{At: oldest.Add(-time.Second)}, refusal: "two years ago"},
		"a day ahead":         {report: sales.Report{At: now.AddDate(0, 0, 1)}},
		"further ahead":       {report: sales.Report{At: now.Add(25 * time.Hour)}, refusal: "in the future"},
		"an unknown domain":   {report: sales.Report{Domain: "unknown.example"}, refusal: "is not registered"},
		"the sender's domain": {grant: ofOther, report: sales.Report{Domain: "Other.Example"}},
		"another's domain":    {grant: ofOther, refusal: statetest.Domain},
	} {
		checker, err := orders.OpenChecker(t.Context(), cluster, catalog.NewCache(), c.grant)
		if err != nil {
			t.Fatal(err)
		}
		sale, err := checker.Check(t.Context(), c.report, now)
		switch {
		case c.refusal == "" && (err != nil || !sale.GetConfirmed()):
			t.Errorf("%s: %v, %v", name, sale, err)
		case c.refusal != "" && (err == nil || !strings.Contains(err.Error(), c.refusal)):
			t.Errorf("%s: %v, want %q", name, err, c.refusal)
		}
	}
}

// Earlier versions stored #1001 as it was written, whatever the other columns were.
func TestNumbersStoredAsWrittenAreKnown(t *testing.T) {
	t.Parallel()
	cluster, now := statetest.New(t), time.Now()
	checker, err := orders.OpenChecker(t.Context(), cluster, catalog.NewCache(), auth.Grant{})
	if err != nil {
		t.Fatal(err)
	}
	for _, number := range []string{"#1001", "1002"} {
		sale, err := checker.Check(t.Context(), sales.Report{Order: number, Value: 5}, now)
		if err != nil {
			t.Fatal(err)
		}
		cluster.Do(checker.Operation(sale))
	}
	file := strings.ReplaceAll("order,value,date\n#1001,5,@\n#1002,5,@\n#1003,5,@\n", "@", now.UTC().Format(time.DateOnly))
	table, err := orderfile.Read(t.Context(), []byte(file), orderfile.Options{Now: now})
	if err != nil {
		t.Fatal(err)
	}
	plan, err := checker.Plan(t.Context(), table, "", now)
	if err != nil {
		t.Fatal(err)
	}
	if plan.Orders != 3 || plan.Known != 2 {
		t.Errorf("%d of %d orders are known, want 2 of 3", plan.Known, plan.Orders)
	}
}
