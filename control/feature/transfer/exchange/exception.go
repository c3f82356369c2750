package exchange

import (
	"errors"
	"fmt"
	"slices"

	"suodi/control/feature/transfer/patterns"
	"suodi/control/protocol/link"
)

// The sorter never lets a redirect take a page that the old server left alone: it gets the exceptions that came before
// it, or is held back.

var errExcepted = errors.New("has exceptions, which only a rule can have; import it with a token that may push filters")

// scope is where the exceptions of rows apply.
type scope struct {
	domain link.Domain
	// within is a location or a server of nginx; nil in other formats.
	within *patterns.Location
}

// maxExceptions is how many exceptions of rows a scope has. The next one holds back all that follows it.
const maxExceptions = 2000

// sortExceptions keeps the exceptions of a row for the redirects that follow it.
func (s *sorter) sortExceptions(c *candidate, within *patterns.Location, exceptions []patterns.Exception) {
	var doubt error
	for _, e := range exceptions {
		at := scope{s.reader.domainOf(hostOf(&e.Rule)), within}
		if len(s.exceptions[at]) == maxExceptions {
			e = patterns.Exception{Doubt: errPattern}
		}
		e.Row = c.row.Number
		placed, applies := e.On(s.placeOf(at.domain))
		if applies && len(s.exceptions[at]) <= maxExceptions {
			s.exceptions[at] = append(s.exceptions[at], placed)
		}
		if applies && placed.Doubt != nil {
			doubt = placed.Doubt
		}
	}
	if exceptions[0].IsIdle && s.reader.options.Filters != nil {
		c.isRule, c.err = doubt == nil, doubt
	}
}

// applyExceptions takes out of a candidate's rules what the old server did not let them have.
func (s *sorter) applyExceptions(c *candidate, record Record) error {
	within := record.location
	ofRows := s.exceptions[scope{c.domain, within.Server()}]
	if within != within.Server() {
		ofRows = slices.Concat(ofRows, s.exceptions[scope{c.domain, within}])
	}
	if ofHandles := record.handle.exceptions(s.placeOf(c.domain)); len(ofHandles) > 0 {
		ofRows = slices.Concat(ofRows, ofHandles)
	}
	var left []patterns.Rule
	var covered error
	for i := range c.rules {
		ofLocations, err := c.rules[i].Exceptions(s.placeOf(c.domain), &s.budget)
		if err != nil {
			return err
		}
		pieces, isNarrowed, err := patterns.Except(c.rules[i], append(ofLocations, ofRows...), &s.budget)
		if held, isHeld := errors.AsType[patterns.HeldBackError](err); isHeld && !held.IsCovered {
			return err
		}
		if err != nil {
			covered = err
		}
		left = append(left, pieces...)
		c.isNarrowed = c.isNarrowed || isNarrowed
	}
	if len(left) == 0 {
		return covered
	}
	c.rules = left
	return nil
}

// sparingRow is a redirect that applies only where the origin has no page.
type sparingRow struct {
	*sorting
	row   uint64
	rule  patterns.Rule
	reach patterns.Reach
	// isInSet says that the domain's set has its rule.
	isInSet bool
}

// noteSparing keeps those of a candidate's rules that apply only where the origin has no page.
func (s *sorter) noteSparing(c *candidate) {
	isInSet := slices.Contains(s.byRow[c.row.Number], c.sorting)
	for _, rule := range c.rules {
		if !rule.IfMissing() {
			continue
		}
		noted := &sparingRow{sorting: c.sorting, row: c.row.Number, rule: rule, isInSet: isInSet}
		noted.reach = noted.rule.Reach()
		s.sparing[c.domain] = append(s.sparing[c.domain], noted)
		if c.redirect == nil && slices.Contains(rule.Remarks, patterns.SparesAllPages) {
			c.lose(patterns.SparesAllPages)
		}
	}
}

// meetSparing prepares for a redirect that applies whatever the origin has, after some that ask the origin first. If it
// isRule, these need rules too: until the origin has answered, an edge goes on as if their links were not there.
func (s *sorter) meetSparing(c *candidate, isRule bool) {
	if len(s.sparing[c.domain]) == 0 || isRule && s.setOf(c.domain).Len() >= patterns.MaxRules {
		return
	}
	for i := range c.rules {
		if !c.rules[i].IfMissing() {
			s.meetSparingAt(c, c.rules[i].Reach(), isRule)
		}
	}
}

func (s *sorter) meetSparingAt(c *candidate, reach patterns.Reach, isRule bool) {
	// Netlify, too, shows the page once a rule has matched, so there is no difference to name.
	isNamed := s.reader.format == NetlifyRules || s.reader.format == NetlifyTOML
	for _, earlier := range s.sparing[c.domain] {
		if isNamed && !isRule {
			return
		}
		if isNamed && earlier.isInSet || !s.budget.MayOverlap(earlier.reach, reach) {
			continue
		}
		if !isNamed {
			c.lose(fmt.Sprintf("does not apply to pages of the origin that row %d matches, too", earlier.row))
			isNamed = true
		}
		if isRule && !earlier.isInSet {
			s.addSparing(c.domain, earlier)
		}
	}
}

func (s *sorter) addSparing(domain link.Domain, earlier *sparingRow) {
	earlier.isInSet, s.besideLinks[earlier.row] = true, true
	if err := s.setOf(domain).Add(earlier.row, []patterns.Rule{earlier.rule}, &s.budget); err != nil {
		earlier.lose("gives way to later patterns, because it " + err.Error())
	}
}
