package vetting

import (
	"bytes"
	"errors"
	"fmt"
	"unicode/utf8"

	"suodi/wasm/meter"
	"suodi/wasm/rules"
)

// Refusal says why a version or a platform is not accepted, in words for its author.
type Refusal struct {
	Kind    Kind
	Reason  string
	Remarks []Remark
}

// Kind says what a Refusal is about.
type Kind int

const (
	// Invalid means that something is wrong in itself.
	Invalid Kind = iota
	// Conflict means that it does not fit what is stored.
	Conflict
	// TooLarge means that it is longer than its limit.
	TooLarge
)

func (r *Refusal) Error() string { return r.Reason }

func refuse(kind Kind, reason string) *Refusal { return &Refusal{Kind: kind, Reason: reason} }

// Remark is a mistake or a warning about one place in a rule set or a module.
type Remark struct {
	// Place is a line, a line and a column as in 3:14, or an offset in a module as in 0x2a. It is empty for the whole.
	Place   string
	Message string
	// Found is the text or the ModulePlace that is there, or nil.
	Found any
}

// ModulePlace is the location of an error in a module.
type ModulePlace struct {
	Section  string `json:"section"`
	Offset   int    `json:"offset"`
	Function *int   `json:"function,omitempty"`
}

// refuseRules returns the refusal for an error of the compiler, with the places of its mistakes.
func refuseRules(err error) *Refusal {
	refusal := refuse(Invalid, err.Error())
	refusal.Remarks = remarksOn(rules.Errors(err))
	if mistake, ok := errors.AsType[*Mistake](err); ok && len(refusal.Remarks) > 0 {
		refusal.Reason = mistake.What // The remarks have the rest.
	}
	return refusal
}

func remarksOn(mistakes []*rules.Error) []Remark {
	var remarks []Remark
	for _, mistake := range mistakes {
		place := fmt.Sprintf("%d:%d", mistake.Line, mistake.Column)
		remarks = append(remarks, Remark{Place: place, Message: mistake.Message, Found: mistake.Snippet})
	}
	return remarks
}

// refuseModule returns the refusal for a module that is not admitted, with the place of its fault.
func refuseModule(err error) *Refusal {
	refusal := refuse(Invalid, "the module was refused: "+err.Error())
	fault, ok := errors.AsType[*meter.Error](err)
	if !ok {
		return refusal
	}
	place := ModulePlace{Section: fault.Section, Offset: fault.Offset}
	if fault.Function >= 0 {
		place.Function = &fault.Function
	}
	refusal.Remarks = []Remark{{Place: fmt.Sprintf("%#x", fault.Offset), Message: fault.Message, Found: place}}
	return refusal
}

// placeOf returns the line and column at which a text first occurs in a rule set, or else its beginning.
func placeOf(source []byte, text string) string {
	before, _, found := bytes.Cut(source, []byte(text))
	if !found {
		return "1:1"
	}
	line := bytes.Count(before, []byte{'\n'}) + 1
	column := utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:]) + 1
	return fmt.Sprintf("%d:%d", line, column)
}
