package replay

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"suodi/wasm"
	"suodi/wasm/abi"
)

// answer is what one version gives a visit. It is used again for the next, so that nothing is allocated.
type answer struct {
	// isSeen says that the version was asked at all.
	isSeen   bool
	action   abi.Action
	isBroken bool
	// rule is the number of the one that decided, from 1; 0: none.
	rule       int
	status     int
	url, added []byte
	headers    []wasm.Field
}

// of sets the answer to that of a version for the slot's visit.
func (a *answer) of(slot *wasm.Slot, place int, hasLink bool) *answer {
	*a = answer{url: a.url[:0], added: a.added[:0]}
	chain := slot.Chain()
	if !hasLink && !chain.SeesAllPathsAt(place) {
		return a
	}
	params := chain.ParamsAt(place)
	outcome := slot.Call(chain, place, params)
	if errors.Is(outcome.Err, wasm.ErrNoInstance) { // An earlier line broke it, which says nothing about this one.
		outcome = slot.Explain(chain, place, params).Outcome
	}
	a.isSeen, a.action, a.isBroken = true, outcome.Action, outcome.Err != nil
	a.url = append(a.url, outcome.URL...)
	a.added = append(a.added, outcome.Added...)
	if outcome.Answer != nil {
		a.status, a.headers = outcome.Answer.Status, outcome.Answer.Fields
	}
	if !a.isBroken && (outcome.Action != abi.Pass || outcome.Answer != nil) {
		a.rule = int(slot.Rule(chain, place, params))
	}
	return a
}

// equals reports whether a visitor gets the same, by whichever rule.
func (a *answer) equals(other *answer) bool {
	return a.action == other.action && a.isBroken == other.isBroken && a.status == other.status &&
		bytes.Equal(a.url, other.url) && bytes.Equal(a.added, other.added) && slices.Equal(a.headers, other.headers)
}

// kind is an answer in a word.
type kind struct {
	action   abi.Action
	isBroken bool
}

func (a *answer) kind() kind { return kind{a.action, a.isBroken} }

func (k kind) String() string {
	if k.isBroken {
		return "broken (" + k.action.String() + ")"
	}
	return k.action.String()
}

func (a *answer) String() string {
	text := a.kind().String()
	if a.status != 0 {
		text += fmt.Sprint(" ", a.status)
	}
	if len(a.url) > 0 {
		text += " " + shown(a.url)
	}
	if len(a.added) > 0 {
		text += " +" + shown(a.added)
	}
	for _, header := range a.headers {
		text += " [" + header.Name + "]"
	}
	return text
}

// maxShown is how much of a text from the log is shown, in bytes.
const maxShown = 256

func shown(text []byte) string {
	return strings.ToValidUTF8(string(text[:min(len(text), maxShown)]), "\uFFFD")
}
