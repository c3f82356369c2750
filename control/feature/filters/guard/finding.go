package guard

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Finding is a reason to think that a change is a mistake, as a sentence.
type Finding string

// with returns the finding with another clause, unless that is empty.
func (f Finding) with(clause string) Finding {
	if clause == "" {
		return f
	}
	return f + Finding("; "+clause)
}

// Join returns findings as one text.
func Join(findings []Finding) string {
	sentences := make([]string, len(findings))
	for i, finding := range findings {
		sentences[i] = string(finding)
	}
	return strings.Join(sentences, "; ")
}

// toll counts the harm that a change does to some visits.
type toll struct {
	visits int
	// isMadeUp says that stand-ins were counted.
	isMadeUp bool
	// isFew says that few real visits were.
	isFew bool
	// isAtMost says that each visit was taken to come from the worst address of its network.
	isAtMost bool
	// assumptions are the clauses about what the main cause reads and edges do not record.
	assumptions []string

	harms  map[harm]int
	causes map[cause]int
	// refusedBefore and refusedAfter count by whichever filter.
	refusedBefore, refusedAfter int
}

func newToll(a audience) *toll {
	return &toll{isMadeUp: a.isMadeUp, isFew: a.isFew, harms: map[harm]int{}, causes: map[cause]int{}}
}

func (t *toll) count(visit *effect) {
	t.visits++
	t.add(visit.harm, visit.cause)
	if visit.before.isRefused {
		t.refusedBefore++
	}
	if visit.after.isRefused {
		t.refusedAfter++
	}
}

func (t *toll) add(what harm, why cause) {
	if what != unharmed {
		t.harms[what]++
		t.causes[why]++
	}
}

func (t *toll) harmed() (visits int) {
	for _, count := range t.harms {
		visits += count
	}
	return visits
}

// isHeavy reports whether more than a fifth of people are harmed. Stand-ins come from everywhere, unlike anybody's
// visitors, so more than half of them must be, as of few visits.
func (t *toll) isHeavy() bool {
	if t.isFew || t.isMadeUp && t.harms[relabelled] == 0 {
		return 2*t.harmed() > t.visits
	}
	return 5*t.harmed() > t.visits
}

// tipsBalance reports whether the change, however small, is the one after which most people are refused.
func (t *toll) tipsBalance() bool {
	return 2*t.refusedBefore <= t.visits && 2*t.refusedAfter > t.visits
}

// inAll words the balance.
func (t *toll) inAll() string {
	return fmt.Sprintf("together with the other rules, %d would be refused", t.refusedAfter)
}

// finding words the toll, with the clauses about its occasion.
func (t *toll) finding(occasion ...string) Finding {
	text := strings.Join(append([]string{t.amount()}, occasion...), "; ")
	switch why := t.mainCause(); {
	case why.noFilter != "":
		text += "; " + why.noFilter
	case why.rule != "":
		text += fmt.Sprintf("; the cause is the rule %s of the filter %s", strconv.Quote(why.rule), why.filter)
	case why.filter != "":
		text += "; the cause is the filter " + why.filter
	}
	if t.isAtMost {
		text += "; edges record only the network of an address"
	}
	for _, clause := range t.assumptions {
		text += "; " + clause
	}
	if t.isMadeUp {
		text += "; these visits are made up from known browsers and apps, for lack of recent ones"
	}
	return Finding(text)
}

func (t *toll) amount() string {
	what := mixed
	if len(t.harms) == 1 {
		what = slices.Collect(maps.Keys(t.harms))[0]
	}
	if t.isAtMost && what == refused {
		return fmt.Sprintf("this change may refuse up to %d of %d visits by people", t.harmed(), t.visits)
	}
	if t.isAtMost {
		return fmt.Sprintf("this change may refuse, divert or fail on up to %d of %d visits by people",
			t.harmed(), t.visits)
	}
	switch what {
	case refused:
		return fmt.Sprintf("this change would refuse %d of %d visits by people", t.harmed(), t.visits)
	case diverted:
		return fmt.Sprintf("this change would divert %d of %d visits by people", t.harmed(), t.visits)
	case broken:
		return fmt.Sprintf("after this change a filter would fail on %d of %d visits by people", t.harmed(), t.visits)
	case relabelled:
		return fmt.Sprintf("this change would take %d of %d visits by people for another platform than today, so that links and rules treat them differently",
			t.harmed(), t.visits)
	case unharmed, mixed:
	}
	return fmt.Sprintf("this change would refuse, divert or fail on %d of %d visits by people", t.harmed(), t.visits)
}

func (t *toll) mainCause() cause {
	return slices.MinFunc(slices.Collect(maps.Keys(t.causes)), func(a, b cause) int {
		return cmp.Or(t.causes[b]-t.causes[a],
			cmp.Compare(a.filter, b.filter), cmp.Compare(a.rule, b.rule), cmp.Compare(a.noFilter, b.noFilter))
	})
}

func at(moment time.Time) string {
	return fmt.Sprintf("that happens at %s UTC", moment.UTC().Format("2006-01-02 15:04"))
}

// unknown is the finding about a change that could not be forecast.
func unknown(err error) Finding {
	return Finding("it is unknown whether this change would refuse many visitors; " + err.Error())
}
