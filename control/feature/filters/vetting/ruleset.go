package vetting

import (
	"context"

	"suodi/wasm/abi"
	"suodi/wasm/rules"
	"suodi/wasm/visit"
)

// RuleSet is a rule set with the module that it was compiled to for a catalog.
type RuleSet struct {
	*rules.RuleSet
	Module    *rules.Module
	platforms platforms
}

// Mistake is an error in a rule set. rules.Errors returns its parts.
type Mistake struct {
	What string // a clause that says what failed
	Err  error  // from package rules
}

// Error returns what failed, and why.
func (m *Mistake) Error() string { return m.What + ": " + m.Err.Error() }

// Unwrap returns Err.
func (m *Mistake) Unwrap() error { return m.Err }

// Compile compiles a rule set to a module. Its errors are of type *Mistake.
func Compile(source []byte, catalog *visit.Catalog) (*RuleSet, error) {
	known := platforms{catalog}
	set, err := rules.Parse(source)
	if err != nil {
		return nil, &Mistake{"the rule set cannot be read", rules.Mistakes(source, known)}
	}
	module, err := rules.Compile(set, known)
	if err != nil {
		return nil, &Mistake{"the rule set does not compile", err}
	}
	return &RuleSet{set, module, known}, nil
}

// Platforms returns the catalog that it was compiled for.
func (s *RuleSet) Platforms() *visit.Catalog { return s.platforms.Catalog }

// CompileAlone returns the module of a rule set that has only one of the rules, from 0.
func (s *RuleSet) CompileAlone(rule int) ([]byte, error) {
	alone := *s.RuleSet
	alone.Rules, alone.Tests = s.Rules[rule:rule+1], nil
	module, err := rules.Compile(&alone, s.platforms)
	if err != nil {
		return nil, err
	}
	return module.Wasm, nil
}

// Test runs the rule set's own tests, on visits that are classified as on edges, and returns those
// that fail. An error, of type *Mistake, means that the tests could not be run.
func (s *RuleSet) Test(ctx context.Context) ([]rules.Failure, error) {
	classifier, err := visit.NewClassifier(visit.Config{Catalog: s.platforms.Catalog, CacheEntries: 1, Queue: 1})
	if err != nil {
		return nil, &Mistake{"the rule set's tests cannot be run", err}
	}
	asOnEdges := func(_ string, v *abi.Visit) { classify(classifier, v) }
	failures, err := s.RuleSet.Test(ctx, s.Module, s.platforms, asOnEdges)
	if err != nil {
		return nil, &Mistake{"the rule set's tests cannot be run", err}
	}
	return failures, nil
}

// classify fills in the facts that follow from the headers of a test's visit. Without a user agent it is an ordinary
// browser's.
func classify(classifier *visit.Classifier, v *abi.Visit) {
	evidence := visit.Evidence{UserAgent: v.UserAgent, RequestedWith: v.RequestedWith}
	if len(evidence.UserAgent) == 0 {
		evidence.UserAgent = []byte(visit.Ordinary)
	}
	classifier.Classify(&evidence, visit.Derived, v)
}

// platforms is the platform catalog as the rule compiler sees it.
type platforms struct{ *visit.Catalog }

func (p platforms) Number(id string) (uint8, bool) {
	e, ok := p.ByID(id)
	return e.Number, ok && !e.Retired
}

func (p platforms) IsCrawler(id string) bool {
	e, _ := p.ByID(id)
	return visit.IsRobot(id, e.Kind)
}

func (p platforms) IDs() (ids []string) {
	for _, e := range p.Entries() {
		if !e.Retired {
			ids = append(ids, e.ID)
		}
	}
	return ids
}
