package sales_test

import (
	"testing"

	"suodi/control/protocol/sales"
)

// Shops' numbers are ids, often with zeros in front; what says who somebody is, is refused.
func TestCheckCustomer(t *testing.T) {
	t.Parallel()
	for id, isFine := range map[string]bool{
		"": true, "C-1042": true, "0000100001": true, "0010000001": true,
		"V13800138000X": true, "20241380013800012": true,
		"１３８００１３８０００": false, "138–0013–8000": false, "+86 (138) 0013/8000": false, "13800138000.0": false, "13800138000/13900139000": false, "王小明 138 0013 8000": false, "Anna <anna@example.com>": false, "1.38E+10": false,
		"13800138000": false, "+44 20 7946 0958": false, "0044 20 7946 0958": false, "li@example.com": false, " x": false,
	} {
		if wrong := sales.CheckCustomer("customer", id); (wrong == nil) != isFine {
			t.Errorf("%q: %v", id, wrong)
		}
	}
}
