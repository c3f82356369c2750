package endpoint

import (
	"testing"

	"suodi/control/protocol/link"
)

func TestRefusalKeepsHeading(t *testing.T) {
	t.Parallel()
	ctx := WithCaller(t.Context(), Caller{chinese: true})
	for want, refusal := range map[string]*link.FieldError{
		`订单状态 "待成团" 是不认识的状态`:   link.Refuse("订单状态", "待成团", "is not a known state", ""),
		`Total; net "面议" 不是金额`: link.Refuse("Total; net", "面议", "is not an amount", ""),
		`实付 不是金额`:              link.Refuse("实付", "", "is not an amount", ""),
		`金额 "x" 不是金额`:          link.Refuse("amount", "x", "is not an amount", ""),
	} {
		if got := RefusalToReader(ctx, refusal); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
