package wasm

import (
	"fmt"
	"maps"
	"slices"

	"suodi/wasm/abi"
)

// Answer is one of a manifest's answers, ready to be sent. It belongs to its filter and must not be changed.
type Answer struct {
	abi.Answer
	// Fields are its headers, sorted, with names in the canonical form of HTTP servers.
	Fields []Field

	add []byte
}

// Field is a header of an answer.
type Field struct{ Name, Value string }

func newAnswers(declared []abi.Answer) []Answer {
	answers := make([]Answer, len(declared))
	for i, answer := range declared {
		answers[i] = Answer{Answer: answer, add: []byte(answer.Add)}
		for _, name := range slices.Sorted(maps.Keys(answer.Headers)) {
			answers[i].Fields = append(answers[i].Fields, Field{Name: canonicalName(name), Value: answer.Headers[name]})
		}
	}
	return answers
}

// canonicalName capitalises the words of a header's name. Package textproto would bring package net along.
func canonicalName(name string) string {
	letters := []byte(name)
	for i, c := range letters {
		beginsWord := i == 0 || letters[i-1] == '-'
		switch {
		case beginsWord && 'a' <= c && c <= 'z':
			letters[i] -= 'a' - 'A'
		case !beginsWord && 'A' <= c && c <= 'Z':
			letters[i] += 'a' - 'A'
		}
	}
	return string(letters)
}

// readAnswer gives an outcome the answer that its verdict names, and returns the verdict without it.
func (s *Slot) readAnswer(outcome *Outcome, verdict abi.Verdict, params []byte) (abi.Verdict, error) {
	f := outcome.Filter
	verdict, number := verdict.CutAnswer()
	if number == 0 {
		return verdict, nil
	}
	if int(number) > len(f.answers) {
		return verdict, fmt.Errorf("%w: answer %d; the manifest has %d", errVerdict, number, len(f.answers))
	}
	answer := &f.answers[number-1]
	outcome.Answer = answer
	keepsTarget := verdict.Action() == abi.Pass || verdict.Action() == abi.Allow
	if len(answer.add) == 0 || !keepsTarget {
		return verdict, nil
	}
	v := &s.Visit
	facts := v.Facts
	v.Patterns = f.module.Manifest.Patterns
	v.Facts &= f.facts // A template must not reveal facts that the filter does not need.
	// A visitor can make a placeholder too long. That is not the filter's fault, so the link is followed as it is.
	outcome.Added, _ = abi.AppendQuery(s.url[:0:abi.MaxAdded], answer.add, v, params)
	v.Facts = facts
	return verdict, nil
}
