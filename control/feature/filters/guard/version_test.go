package guard_test

import (
	"errors"
	"strings"
	"testing"

	"suodi/control/feature/filters/forecast"
	"suodi/control/feature/filters/guard"
)

func TestCheckVersion(t *testing.T) {
	t.Parallel()
	harmless := `rules: [{when: visit.platform == "wechat", then: guide}]`
	harmful := "rules:\n" + deny(`visit.platform != "wechat"`)
	for _, c := range []struct {
		name, rules string
		forecast    *forecast.Forecast
		reason      string
	}{
		{"few visits, harmless rules", harmless, nil, ""},
		{"few visits, everybody refused", harmful, nil, "known browsers and apps"},
		{"few people diverted", harmless, &forecast.Forecast{People: 1000, Diverted: 10}, ""},
		{"many people diverted", harmless, &forecast.Forecast{People: 1000, Diverted: 900}, "900 of the last 1000"},
		{"edges do not tell", harmless, &forecast.Forecast{Unavailable: "no answer"}, "it is unknown"},
	} {
		s := newShop(t, 0, 0)
		candidate, _ := s.push("x", c.rules)
		err := s.assessor.CheckVersion(t.Context(), candidate, c.forecast)
		risk, isRisky := errors.AsType[*guard.RiskyVersionError](err)
		if c.reason == "" && err != nil || c.reason != "" && (!isRisky || !strings.Contains(risk.Reason, c.reason)) {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}
