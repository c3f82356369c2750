package main

import (
	"errors"
	"strconv"
	"time"

	"github.com/spf13/pflag"

	"suodi/bench/load"
)

// rateValue is a flag for a number per second.
type rateValue struct{ rate *float64 }

// rateFlag adds one with a default.
func rateFlag(flags *pflag.FlagSet, rate *float64, name string, value float64, usage string) {
	*rate = value
	flags.Var(rateValue{rate}, name, usage)
}

func (v rateValue) String() string { return strconv.FormatFloat(*v.rate, 'f', -1, 64) }

func (rateValue) Type() string { return "rate" }

func (v rateValue) Set(text string) (err error) {
	*v.rate, err = load.ParseRate(text)
	return err
}

// parseStart reads when a load begins: at a time, or at the next full minute or other multiple of a duration.
func parseStart(text string, now time.Time) (time.Time, error) {
	if every, err := time.ParseDuration(text); err == nil && every > 0 {
		return now.Truncate(every).Add(every), nil
	}
	start, err := time.Parse(time.RFC3339, text)
	switch {
	case err != nil:
		return start, errors.New("must be a time such as 2026-12-24T18:00:00Z, or 1m for the next full minute")
	case start.Before(now):
		return start, errors.New("is over; choose a later time")
	}
	return start, nil
}
