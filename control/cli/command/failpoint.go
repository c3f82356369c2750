package command

import (
	"fmt"
	"time"

	"suodi/control/cli/usage"
	"suodi/control/lib/failpoint"
)

// Failpoints returns the faults that tests inject into a process: those named in
// failpoint.Env, and a clock that is off by the time in failpoint.ClockEnv.
func (c *Line) Failpoints() (step func(name string) error, now func() time.Time, err error) {
	if step, err = failpoint.Parse(c.Getenv(failpoint.Env)); err != nil {
		return nil, nil, usage.New(fmt.Sprintf("%s: %s", failpoint.Env, err))
	}
	if now, err = failpoint.Clock(c.Getenv(failpoint.ClockEnv)); err != nil {
		return nil, nil, usage.New(fmt.Sprintf("%s: %s", failpoint.ClockEnv, err))
	}
	return step, now, nil
}
