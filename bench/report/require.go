package report

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Requirement is a limit for a figure, such as p99<50ms.
type Requirement struct {
	text     string
	figure   requiredFigure
	relation string
	limit    float64
}

// requiredFigure is one that can be required.
type requiredFigure struct {
	of     func(Subject) float64
	parse  func(string) (float64, error)
	format func(float64) string
}

func latencyFigure(of func(Latency) float64) requiredFigure {
	return requiredFigure{
		of: func(s Subject) float64 { return of(s.latency()) }, format: duration,
		parse: func(text string) (float64, error) {
			limit, err := time.ParseDuration(text)
			return micros(int64(limit)), err
		},
	}
}

func plainFigure(of func(Subject) float64, parse func(string) (float64, error)) requiredFigure {
	return requiredFigure{of: of, parse: parse, format: number}
}

var failedShare = requiredFigure{
	of: func(s Subject) float64 {
		visits, failed := s.counts()
		return 100 * float64(failed) / float64(max(visits+failed, 1))
	},
	parse:  func(text string) (float64, error) { return strconv.ParseFloat(strings.TrimSuffix(text, "%"), 64) },
	format: func(percent float64) string { return number(percent) + "%" },
}

func requiredFigures(parseRate func(string) (float64, error)) map[string]requiredFigure {
	failed := func(s Subject) float64 {
		_, failed := s.counts()
		return float64(failed)
	}
	return map[string]requiredFigure{
		"mean":     latencyFigure(func(l Latency) float64 { return l.Mean }),
		"p50":      latencyFigure(func(l Latency) float64 { return l.P50 }),
		"p90":      latencyFigure(func(l Latency) float64 { return l.P90 }),
		"p99":      latencyFigure(func(l Latency) float64 { return l.P99 }),
		"p99.9":    latencyFigure(func(l Latency) float64 { return l.P999 }),
		"p99.99":   latencyFigure(func(l Latency) float64 { return l.P9999 }),
		"max":      latencyFigure(func(l Latency) float64 { return l.Max }),
		"rate":     plainFigure(Subject.rate, parseRate),
		"capacity": plainFigure(func(s Subject) float64 { return s.row().Capacity }, parseRate),
		"failed": {
			of:     failed,
			parse:  parseRate,
			format: func(count float64) string { return fmt.Sprintf("%.0f", count) },
		},
	}
}

var requirement = regexp.MustCompile(`^ *([a-z0-9.]+) *(<=|>=|<|>|=) *([^ ]+) *$`)

// ParseRequirement reads a requirement, with a function for the numbers in it that are no durations.
func ParseRequirement(text string, parseRate func(string) (float64, error)) (Requirement, error) {
	parts := requirement.FindStringSubmatch(text)
	if parts == nil {
		return Requirement{}, errors.New("must be a figure, <, <=, >, >= or =, and a limit, in quotes: 'p99<50ms'")
	}
	name, limit := parts[1], parts[3]
	known := requiredFigures(parseRate)
	figure, isKnown := known[name]
	if !isKnown {
		names := strings.Join(slices.Sorted(maps.Keys(known)), ", ")
		return Requirement{}, fmt.Errorf("%s is not a figure; use one of %s", name, names)
	}
	if name == "failed" && strings.HasSuffix(limit, "%") {
		figure = failedShare
	}
	value, err := figure.parse(limit)
	if err != nil {
		return Requirement{}, fmt.Errorf("%s is not a limit for %s; write it as in p99<50ms, rate>=20k or failed<0.1%%",
			limit, name)
	}
	return Requirement{text: strings.TrimSpace(text), figure: figure, relation: parts[2], limit: value}, nil
}

func (q Requirement) holds(value float64) bool {
	if value == q.limit {
		return strings.HasSuffix(q.relation, "=")
	}
	return value < q.limit && q.relation[0] == '<' || value > q.limit && q.relation[0] == '>'
}

// Check is what became of a requirement for one subject.
type Check struct {
	Requirement string `json:"requirement"`
	Subject     string `json:"subject"`
	Scenario    string `json:"scenario"`
	Value       string `json:"value"`
	Holds       bool   `json:"holds"`
}

func (c Check) String() string {
	verdict := "holds"
	if !c.Holds {
		verdict = "does not hold"
	}
	return fmt.Sprintf("%s %s: %s has %s", c.Requirement, verdict, c.Subject, c.Value)
}

// Require checks requirements and adds the outcomes to the report. The error names those that do not hold. Where
// servers are compared, they are required of the first.
func (r *Report) Require(requirements []Requirement) error {
	if len(requirements) > 0 && len(r.Subjects) == 0 {
		return errors.New("this report has no figures that can be required")
	}
	var errs []error
	for _, s := range r.Subjects {
		if r.Kind == "peers" && s.Name != r.Subjects[0].Name {
			continue
		}
		for _, q := range requirements {
			value := q.figure.of(s)
			check := Check{q.text, s.Name, s.Scenario, q.figure.format(value), q.holds(value)}
			r.Checks = append(r.Checks, check)
			if !check.Holds {
				errs = append(errs, errors.New(check.String()))
			}
		}
	}
	return errors.Join(errs...)
}
