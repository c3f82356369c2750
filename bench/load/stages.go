package load

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

const maxRate = 10_000_000

// ParseRate reads visits per second, such as 20000, 20k, 1.5M or 20000/s.
func ParseRate(text string) (float64, error) {
	digits, factor := strings.TrimSuffix(text, "/s"), 1.0
	if rest, found := strings.CutSuffix(digits, "k"); found {
		digits, factor = rest, 1e3
	} else if rest, found := strings.CutSuffix(digits, "M"); found {
		digits, factor = rest, 1e6
	}
	rate, err := strconv.ParseFloat(digits, 64)
	if err != nil || !(rate >= 0) || math.IsInf(rate*factor, 0) {
		return 0, errors.New("must be a number per second, such as 20000, 20k or 20000/s")
	}
	return rate * factor, nil
}

// Stage is a time in which the rate of an open loop goes evenly from that before it to its own. One without a duration
// is a jump.
type Stage struct {
	Duration time.Duration
	Rate     float64
}

// Stages follow each other.
type Stages []Stage

// ParseStages reads stages such as 30s:2k,0s:20k,10s:20k.
func ParseStages(text string) (stages Stages, err error) {
	for written := range strings.SplitSeq(text, ",") {
		length, rate, _ := strings.Cut(strings.TrimSpace(written), ":")
		var stage Stage
		if stage.Duration, err = time.ParseDuration(length); err != nil || stage.Duration < 0 {
			return nil, fmt.Errorf("stage %q: must be a duration and a rate, such as 30s:2k", written)
		}
		if stage.Rate, err = ParseRate(rate); err != nil || stage.Rate > maxRate {
			return nil, fmt.Errorf("stage %q: its rate must be from 0 to 10M, such as in 30s:2k", written)
		}
		stages = append(stages, stage)
	}
	return stages, nil
}

// Duration returns that of all stages.
func (s Stages) Duration() (sum time.Duration) {
	for _, stage := range s {
		sum += stage.Duration
	}
	return sum
}

func (s Stages) String() string {
	var written []string
	for _, stage := range s {
		written = append(written, fmt.Sprintf("%v:%g", stage.Duration, stage.Rate))
	}
	return strings.Join(written, ",")
}

// visits returns how many there are in all stages, which begin at a rate.
func (s Stages) visits(rate float64) (sum float64) {
	for _, stage := range s {
		sum += (rate + stage.Rate) / 2 * stage.Duration.Seconds()
		rate = stage.Rate
	}
	return sum
}

// at returns after how many seconds a number of visits have begun, if the stages begin at a rate; +Inf: never.
func (s Stages) at(rate, visits float64) (seconds float64) {
	for _, stage := range s {
		length := stage.Duration.Seconds()
		within := (rate + stage.Rate) / 2 * length
		switch {
		case visits >= within:
			seconds += length
			visits -= within
			rate = stage.Rate
		case visits == 0:
			return seconds
		default: // This solves rate·t + slope·t²/2 = visits, in a form that needs no slope to divide by.
			slope := (stage.Rate - rate) / length
			return seconds + 2*visits/(rate+math.Sqrt(max(rate*rate+2*slope*visits, 0)))
		}
	}
	return math.Inf(1)
}
