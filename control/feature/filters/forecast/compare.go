package forecast

import (
	"strings"

	"suodi/wasm/abi"
)

// MaxExamples is how many visits a forecast shows.
const MaxExamples = 5

// Forecast is the effect that a version would have had on recent visits. It contains no
// IP addresses.
type Forecast struct {
	Visits       int            `json:"visits" doc:"Recent visits that both versions were run on."`
	Changed      int            `json:"changed" doc:"Visits that the two versions would have handled differently."`
	People       int            `json:"people" doc:"How many of the recent visits were by people, not by programs."`
	Diverted     int            `json:"diverted" doc:"People's visits that the new version, unlike the active one, would refuse or send to another address."`
	FromTo       map[string]int `json:"from_to" doc:"The visits handled differently, by what would have changed, such as pass→deny."`
	Affected     []Affected     `json:"affected,omitempty" doc:"The diverted visits by who made them, most frequent first; with refused, the known browsers and apps."`
	Examples     []Example      `json:"examples" doc:"Up to 5 of the visits handled differently, one of each kind if possible."`
	Rules        []RuleMatch    `json:"rules,omitempty" doc:"What each rule of the new version did, in order; absent for modules."`
	Refused      int            `json:"refused,omitempty" doc:"Known browsers and apps that the new version, unlike the active one, would refuse. Present only if there were too few visits to judge by, and it would refuse most."`
	Known        int            `json:"known,omitempty" doc:"With refused: how many known browsers and apps there are."`
	MissingFacts []string       `json:"missing_facts,omitempty" doc:"Facts that the new version uses but the recorded visits lack: decisions that depend on them cannot be forecast."`
	Note         string         `json:"note,omitempty" doc:"Limits of the forecast."`
	Unavailable  string         `json:"unavailable,omitempty" doc:"Why there is no forecast."`

	// IsAssumed says that the version surprises only because of the headers that visits were assumed to have.
	IsAssumed bool `json:"-"`
}

// RuleMatch is how many visits a rule decided.
type RuleMatch struct {
	Name    string `json:"name" doc:"The rule's name, or the beginning of its condition."`
	Line    int    `json:"line" doc:"Line of the rule set where it begins."`
	Visits  int    `json:"visits" doc:"Recent visits whose outcome it decided."`
	Example string `json:"example,omitempty" doc:"The latest visit whose outcome it decided: platform, time and link."`
	Diverts int    `json:"diverts,omitempty" doc:"People's visits that it would refuse or send to another address, unlike the active version; with refused, known browsers and apps."`
	Never   bool   `json:"never,omitempty" doc:"True if its condition does not hold for any recent visit or any known browser, app or crawler."`
	Total   uint64 `json:"total,omitempty" doc:"For a rule that logs or has a limit: all visits that it matched in the active version since the connected edges started or loaded that version."`
	Beyond  uint64 `json:"beyond,omitempty" doc:"How many of the visits that it matched exceeded its limit."`
}

// Example is a visit that would have been decided differently.
type Example struct {
	Platform  string `json:"platform"`
	UserAgent string `json:"user_agent"`
	Country   string `json:"country"`
	Before    string `json:"before"`
	After     string `json:"after"`
}

// LeastPeople is how many visits by people tell something: a version surprises if it diverts more than a fifth of
// as many.
const LeastPeople = 100

// Surprises reports whether the version diverts so many people that it is probably a mistake.
func (f *Forecast) Surprises() bool {
	return f.People >= LeastPeople && 5*f.Diverted > f.People || f.Refused > 0
}

// Compare compares two decisions on each visit. platform returns the name of a platform's number;
// needs are the facts that the new version uses.
func Compare(visits []abi.Visit, before, after []Decision, needs abi.Facts, platform func(uint8) string) Forecast {
	f := Forecast{Visits: len(visits), FromTo: map[string]int{}, Examples: []Example{}}
	var given abi.Facts
	var others []Example
	who := affected{}
	for i := range visits {
		v := &visits[i]
		given |= v.Facts
		if !v.Bot {
			f.People++
			if after[i].diverts(before[i]) {
				f.Diverted++
				who.add(visitorOf(v, platform), before[i], after[i])
			}
		}
		if before[i].equals(after[i]) {
			continue
		}
		f.Changed++
		kind := before[i].String() + "→" + after[i].String()
		f.FromTo[kind]++
		example := show(v, platform)
		example.Before, example.After = before[i].inFull(), after[i].inFull()
		if f.FromTo[kind] == 1 && len(f.Examples) < MaxExamples {
			f.Examples = append(f.Examples, example)
		} else if len(others) < MaxExamples {
			others = append(others, example)
		}
	}
	f.Affected = who.sorted()
	f.Examples = append(f.Examples, others[:min(len(others), MaxExamples-len(f.Examples))]...)
	if len(visits) > 0 {
		f.MissingFacts = (needs &^ given).Names()
	}
	return f
}

func show(v *abi.Visit, platform func(uint8) string) Example {
	example := Example{UserAgent: shown(v.UserAgent)}
	if v.Facts&abi.FactPlatforms != 0 {
		example.Platform = platform(v.Platform)
	}
	if v.Facts&abi.FactCountry != 0 {
		example.Country = strings.ToValidUTF8(string(v.Country[:]), "\uFFFD")
	}
	return example
}
