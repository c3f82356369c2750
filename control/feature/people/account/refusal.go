package account

import (
	"suodi/control/state/statepb"
)

// Refusal is a rule's answer to somebody, in words for them.
type Refusal struct {
	Kind   Kind
	Reason string
}

// Kind says why a rule refuses.
type Kind int

const (
	// Forbidden means that the person may not do this, or is not let in.
	Forbidden Kind = iota
	// Conflict means that the person may do this, but not while things are as they are.
	Conflict
)

func (r *Refusal) Error() string { return r.Reason }

func refuse(kind Kind, reason string) error { return &Refusal{Kind: kind, Reason: reason} }

// ApprovalError says that somebody is let in only if an owner approves.
type ApprovalError struct {
	Applicant *statepb.Applicant
	// Answer is what the person is told once they are on the list of applicants.
	Answer error
}

func (e *ApprovalError) Error() string { return e.Answer.Error() }
