package exchange

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"suodi/control/feature/transfer/patterns"
	"suodi/control/protocol/link"
)

// RuleSet has those redirects of a file for one domain that links cannot represent.
type RuleSet struct {
	Domain link.Domain
	// Name is that of its filter. It depends on the domain and the file's name alone.
	Name   string
	Source []byte
	// Rows is how many rows it has rules of.
	Rows int
}

// Mistake is what is wrong at a line of a rule set.
type Mistake struct {
	Line int
	Text string
}

// TooNewError refuses a rule set that some nodes or edges are too old for.
type TooNewError struct{ Reason error }

func (e TooNewError) Error() string { return e.Reason.Error() }

// Filters is the cluster as far as rule sets are concerned.
type Filters interface {
	// CheckSite returns why rules cannot lead to a scheme and a host, or nil.
	CheckSite(site string) error
	// Admit returns the mistakes of a rule set, or else why it could not be put in force, or nothing.
	Admit(set RuleSet) ([]Mistake, error)
}

// RuleSets returns the rule sets that Options.Filters has admitted. They are complete once the first record was read.
func (r *Reader) RuleSets() []RuleSet {
	if r.sorter == nil {
		return nil
	}
	return r.sorter.admitted
}

// Withdraw takes the rules out of the rule sets that belong to links of rows which have failed.
func (r *Reader) Withdraw(failed map[uint64]bool) {
	if r.sorter == nil {
		return
	}
	s := r.sorter
	var left []RuleSet
	for _, made := range s.admitted {
		set := s.sets[made.Domain]
		set.Remove(func(row uint64) bool { return failed[row] && s.besideLinks[row] })
		if set.Len() > 0 {
			made, _ = s.write(made.Domain, made.Name)
			left = append(left, made)
		}
	}
	s.admitted = left
}

// gentleRounds is how often only the rules with mistakes are taken out of a set. One that is too large or too slow is
// refused for one rule after the other, so from then on all go that follow the first.
const gentleRounds = 2

// admitAll has each domain's set admitted.
func (s *sorter) admitAll() {
	for _, domain := range slices.Sorted(maps.Keys(s.sets)) {
		name := filterName(domain, s.reader.options.Name)
		for round := 0; s.sets[domain].Len() > 0; round++ {
			if s.admit(domain, name, round >= gentleRounds) {
				break
			}
		}
	}
}

// write returns a domain's set as it is now.
func (s *sorter) write(domain link.Domain, name string) (RuleSet, *patterns.Source) {
	set := s.sets[domain]
	source := set.Source(name, string(domain))
	return RuleSet{Domain: domain, Name: name, Source: source.Text, Rows: len(slices.Compact(set.Rows()))}, source
}

// admit has a set admitted, or takes rules out of it.
func (s *sorter) admit(domain link.Domain, name string, dropsRest bool) (isAdmitted bool) {
	set := s.sets[domain]
	made, source := s.write(domain, name)
	rows := slices.Compact(set.Rows())
	mistakes, err := s.reader.options.Filters.Admit(made)
	if errors.As(err, new(TooNewError)) && set.MergesSlashes {
		set.MergesSlashes, s.found.keepsSlashes = false, true
		return false
	}
	if len(mistakes) == 0 && err == nil {
		s.admitted = append(s.admitted, made)
		return true
	}
	reasons := reasonsByRow(source, rows, mistakes, err)
	var last error
	for _, row := range rows {
		if reasons[row] == nil && dropsRest {
			reasons[row] = last
		}
		last = reasons[row]
		if last != nil {
			s.refuse(row, last)
		}
	}
	set.Remove(func(row uint64) bool { return reasons[row] != nil })
	return false
}

// reasonsByRow returns why some of the rows of a set cannot be rules: all of them, unless a mistake names its line.
func reasonsByRow(source *patterns.Source, rows []uint64, mistakes []Mistake, whole error) map[uint64]error {
	reasons := map[uint64]error{}
	for _, mistake := range mistakes {
		if row := source.RowAt(mistake.Line); row != 0 {
			text, _, _ := strings.Cut(mistake.Text, ", or for many names") // That advice is for other facts than paths.
			reasons[row] = fmt.Errorf("cannot become a rule: %s", text)
		} else {
			whole = errors.New(mistake.Text)
		}
	}
	if whole != nil {
		for _, row := range rows {
			reasons[row] = fmt.Errorf("cannot become a rule: %w", whole)
		}
	}
	return reasons
}

var notInName = regexp.MustCompile(`[^a-z0-9]+`)

// filterName returns the name of the filter for a domain and a file.
func filterName(domain link.Domain, file string) string {
	const longest, hashDigits = 63, 8
	whole := "moved " + string(domain) + " " + strings.ToLower(file)
	name := strings.Trim(notInName.ReplaceAllString(whole, "-"), "-")
	isASCII := !strings.ContainsFunc(whole, func(r rune) bool { return r > '~' })
	if len(name) <= longest && isASCII {
		return name
	}
	hash := fmt.Sprintf("%x", sha256.Sum256([]byte(whole)))
	return name[:min(len(name), longest-hashDigits-1)] + "-" + hash[:hashDigits]
}
