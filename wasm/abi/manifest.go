package abi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
)

// Class says what a filter may keep between visits.
type Class string

// The classes a manifest may name.
const (
	Pure     Class = "pure"     // writes nothing
	Restored Class = "restored" // its memory and globals are reset after each visit
	Shared   Class = "shared"   // keeps state from visit to visit
	Go       Class = "go"       // a standard Go reactor
)

// FailMode says what happens to a visit when its filter breaks.
type FailMode string

// The fail modes.
const (
	FailOpen   FailMode = "open"   // as if the filter had passed (the default)
	FailClosed FailMode = "closed" // the visit is refused
)

// Text is a text for visitors in the languages of the pages.
type Text struct {
	Zh string `json:"zh,omitempty" yaml:"zh,omitempty"`
	En string `json:"en,omitempty" yaml:"en,omitempty"`
}

// Reason describes a code of a deny or guide.
type Reason struct {
	Text
	Page Page `json:"page,omitempty"`
}

// Page says which page a deny or guide shows.
type Page string

// The pages.
const (
	PageStandard Page = ""          // the one of the action
	PageNotFound Page = "not-found" // for a deny: as if the link did not exist
	PageTooMany  Page = "too-many"  // for a deny: too many visits, with status 429
)

// Param describes one parameter that a binding may give a filter.
type Param struct {
	Type     string `json:"type"` // string, int or bool
	Required bool   `json:"required,omitempty"`
	Secret   bool   `json:"secret,omitempty"`  // never returned by the API; has no default
	Default  any    `json:"default,omitempty"` // of the type; used when a binding leaves it out
	Doc      string `json:"doc,omitempty"`
}

// Counted is something that a filter has the host count before it decides.
type Counted struct {
	Rule    int    `json:"rule,omitempty"`    // that has it counted, from 1
	Limit   uint32 `json:"limit,omitempty"`   // 0: the visit is only noted
	Seconds uint32 `json:"seconds,omitempty"` // for which the limit holds
	By      string `json:"by,omitempty"`      // address or network; empty: all visits together
	// Exact has all hosts share the limit: without it, each has its own.
	Exact bool `json:"exact,omitempty"`
}

// Rate returns how many visits a second a limit lets through.
func (c Counted) Rate() float64 { return float64(c.Limit) / float64(c.Seconds) }

// AllPaths says in a manifest that the filter also sees visits to paths where no link is.
const AllPaths = "all"

// PatternLimit returns how many patterns a manifest may have that says so about paths.
func PatternLimit(paths string) int {
	if paths == AllPaths {
		return MaxSitePatterns
	}
	return MaxPatterns
}

// MaxCounts is how many counts a filter may have.
const MaxCounts = 32

// Manifest is a filter's description of itself.
type Manifest struct {
	Name   string            `json:"name"`
	ABI    int               `json:"abi"`
	Needs  []string          `json:"needs"`
	Class  Class             `json:"class,omitempty"`
	Fail   FailMode          `json:"fail,omitempty"`
	Params map[string]Param  `json:"params,omitempty"`
	Codes  map[string]Reason `json:"codes,omitempty"` // key: the code in decimal
	Rules  []string          `json:"rules,omitempty"` // what suodi_rule's numbers stand for, from 1
	Asks   []string          `json:"asks,omitempty"`  // what it asks beyond the facts, as Ask says
	Counts []Counted         `json:"counts,omitempty"`

	Patterns []Pattern `json:"patterns,omitempty"` // whose groups its templates have
	Answers  []Answer  `json:"answers,omitempty"`  // which its verdicts name, from 1
	Paths    string    `json:"paths,omitempty"`    // AllPaths, or empty: it sees only visits to links
}

// namePattern matches valid names of filters and parameters.
var namePattern = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,62}$`)

// ValidName reports whether a filter or parameter may have this name: lower
// case letters, digits, "-" and "_", a letter first, at most 63 bytes.
func ValidName(name string) bool { return namePattern.MatchString(name) }

// ParseManifest decodes and checks the custom section's bytes.
func ParseManifest(data []byte) (Manifest, error) {
	var m Manifest
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	decoder.UseNumber() // a default that is an integer stays one
	if err := decoder.Decode(&m); err != nil {
		return Manifest{}, fmt.Errorf("manifest: %w", err)
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return Manifest{}, errors.New("manifest: must be a single JSON value")
	}
	return m, m.validate()
}

func (m Manifest) validate() error {
	if !ValidName(m.Name) {
		return fmt.Errorf("manifest: name %q: must be lower-case letters, digits, - and _, starting with a letter, at most 63 characters", m.Name)
	}
	if m.ABI != Version {
		return fmt.Errorf("manifest: abi %d: this host supports %d", m.ABI, Version)
	}
	if _, err := FactsNamed(m.Needs); err != nil {
		return fmt.Errorf("manifest: needs: %w", err)
	}
	if _, err := ParseAsks(m.Asks); err != nil {
		return fmt.Errorf("manifest: asks: %w", err)
	}
	if len(m.Counts) > MaxCounts {
		return fmt.Errorf("manifest: %d counts; the limit is %d", len(m.Counts), MaxCounts)
	}
	for _, c := range m.Counts {
		if c.Limit > 0 && c.Seconds == 0 || c.By != "" && c.By != "address" && c.By != "network" {
			return errors.New("manifest: counts: a limit needs \"seconds\", and \"by\" must be address, network or empty")
		}
		if c.Exact && (c.Limit == 0 || c.Seconds < 60 || c.By != "") {
			return errors.New("manifest: counts: an exact count needs \"limit\" and at least 60 \"seconds\", and cannot have \"by\"")
		}
	}
	if limit := PatternLimit(m.Paths); len(m.Patterns) > limit {
		return fmt.Errorf("manifest: %d patterns; the limit is %d", len(m.Patterns), limit)
	}
	for i := range m.Patterns {
		if err := m.Patterns[i].prepare(); err != nil {
			return fmt.Errorf("manifest: patterns: %w", err)
		}
	}
	if err := m.validateAnswers(); err != nil {
		return err
	}
	if m.Paths != "" && m.Paths != AllPaths {
		return fmt.Errorf("manifest: paths %q: must be all, or left out", m.Paths)
	}
	switch m.Class {
	case "", Pure, Restored, Shared, Go:
	default:
		return fmt.Errorf("manifest: class %q: must be pure, restored, shared or go", m.Class)
	}
	switch m.Fail {
	case "", FailOpen, FailClosed:
	default:
		return fmt.Errorf("manifest: fail %q: must be open or closed", m.Fail)
	}
	for name, p := range m.Params {
		if !ValidName(name) {
			return fmt.Errorf("manifest: parameter name %q: must be lower-case letters, digits, - and _", name)
		}
		if p.Type != "string" && p.Type != "int" && p.Type != "bool" {
			return fmt.Errorf("manifest: parameter %q: type %q: must be string, int or bool", name, p.Type)
		}
		if p.Default != nil && p.Secret {
			return fmt.Errorf("manifest: parameter %q: a secret cannot have a default: anyone can read the manifest", name)
		}
		if p.Default != nil {
			if _, err := p.value(p.Default); err != nil {
				return fmt.Errorf("manifest: parameter %q: default: %w", name, err)
			}
		}
	}
	for code, reason := range m.Codes {
		if reason.Page != PageStandard && reason.Page != PageNotFound && reason.Page != PageTooMany {
			return fmt.Errorf("manifest: code %q: page %q: must be not-found, too-many or none", code, reason.Page)
		}
		if n, err := strconv.ParseUint(code, 10, 32); err != nil || n > MaxCode || strconv.FormatUint(n, 10) != code {
			return fmt.Errorf("manifest: code %q: must be a number from 0 to %d", code, MaxCode)
		}
	}
	return nil
}

func (m Manifest) validateAnswers() error {
	if len(m.Answers) > MaxAnswers {
		return fmt.Errorf("manifest: %d answers; the limit is %d", len(m.Answers), MaxAnswers)
	}
	for i := range m.Answers {
		if err := m.Answers[i].validate(); err != nil {
			return fmt.Errorf("manifest: answer %d: %w", i+1, err)
		}
	}
	return nil
}

// Novelties names what the manifest has that hosts before version 0.4 refuse.
func (m Manifest) Novelties() []string {
	novelties := (m.Facts() & (FactFullVersions | FactMinute)).Names()
	if len(m.Answers) > 0 {
		novelties = append(novelties, "answers")
	}
	if m.Paths != "" {
		novelties = append(novelties, "paths")
	}
	if slices.ContainsFunc(m.Patterns, func(p Pattern) bool { return p.Of == OfQuery }) {
		novelties = append(novelties, "groups of the query")
	}
	return novelties
}

// SiteNovelties returns what the filter uses that only edges from feed.LevelPools on know, as rule sets write it.
func (m Manifest) SiteNovelties() (novelties []string) {
	if slices.ContainsFunc(m.Answers, func(a Answer) bool { return a.IfMissing }) {
		novelties = append(novelties, "if_missing")
	}
	isMerged := func(p Pattern) bool { return p.Of == AskMergedPath }
	asksMerged := slices.ContainsFunc(m.Asked(), func(a Ask) bool { return a.From == AskMergedPath })
	if asksMerged || slices.ContainsFunc(m.Patterns, isMerged) {
		novelties = append(novelties, "merge_slashes")
	}
	return novelties
}

// Summary returns the manifest without the patterns of a site, which may be thousands, and which only hosts need. It
// needs the same facts.
func (m Manifest) Summary() Manifest {
	if len(m.Patterns) > MaxPatterns {
		m.Needs, m.Patterns = m.Facts().Names(), nil
	}
	return m
}

// Facts returns the facts the filter needs.
func (m Manifest) Facts() Facts {
	facts, err := FactsNamed(m.Needs)
	if err != nil {
		return AllFacts
	}
	for _, ask := range m.Asked() {
		facts |= ask.fact
	}
	for _, p := range m.Patterns {
		facts |= p.fact()
	}
	for _, c := range m.Counts {
		if c.By != "" {
			facts |= FactIP
		}
	}
	return facts
}

// Asked returns what the filter asks beyond the facts, in the manifest's order.
func (m Manifest) Asked() []Ask {
	asks, _ := ParseAsks(m.Asks) // validated
	return asks
}
