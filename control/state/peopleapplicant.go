package state

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxApplicants is how many people may wait for an owner's approval. Strangers can apply, so a further one takes
// the place of the oldest instead of being refused: otherwise they could keep colleagues out for good.
const MaxApplicants = 100

// Applicant has signed in at a provider, and waits for an owner to let them in.
type Applicant struct {
	*statepb.Applicant
	Revision link.Revision
}

var applicants = &kind[statepb.Applicant, *statepb.Applicant]{
	one: "applicant", many: "applicants", version: applicantVersion,
	most: MaxApplicants, full: statepb.Refusal_REFUSAL_FULL,
	key:   func(name string) []byte { return peopleKey(tableApplicant, []byte(name)) },
	stamp: func(m *statepb.Applicant) stamped { return stamped{&m.CreatedAt, &m.UpdatedAt, &m.UpdatedBy} },
}

// ApplicantName returns the name under which somebody waits. It covers all that an owner decides by, so that a
// further sign-in cannot change what the approval of a listed name does.
func ApplicantName(m *statepb.Applicant) string {
	facts := fmt.Appendf(nil, "%q %q %q %t %q",
		accountKey(m.GetAccount()), m.GetProvider(), m.GetAddress(), m.GetAddressConfirmed(), m.GetUser())
	sum := sha256.Sum256(facts)
	return "a" + hex.EncodeToString(sum[:10])
}

// HasAccount reports whether an account at a provider is one of a user's.
func HasAccount(u *statepb.User, account *statepb.Identity) bool {
	return slices.ContainsFunc(u.GetIdentities(), func(own *statepb.Identity) bool { return proto.Equal(own, account) })
}

// Applicants returns all who wait, the oldest first.
func Applicants(r raftstore.Reader) (all []Applicant, err error) {
	err = applicants.page(r, "", 0, func(m *statepb.Applicant, at link.Revision) { all = append(all, Applicant{m, at}) })
	slices.SortStableFunc(all, func(a, b Applicant) int { return cmp.Compare(a.GetCreatedAt(), b.GetCreatedAt()) })
	return all, err
}

// GetApplicant returns an applicant, nil when there is none of the name.
func GetApplicant(r raftstore.Reader, name string) (*Applicant, error) {
	m, at, err := applicants.find(r, name)
	if m == nil {
		return nil, err
	}
	return &Applicant{m, at}, err
}

// putApplicant stores an applicant. An account waits only once, so its entry under another name goes.
func (a *applier) putApplicant(op *statepb.PutApplicant) (*statepb.Outcome, error) {
	applicant := op.GetApplicant()
	err := a.removeApplicants(func(other Applicant) bool {
		return other.GetName() != applicant.GetName() && proto.Equal(other.GetAccount(), applicant.GetAccount())
	})
	if err != nil {
		return nil, err
	}
	all, err := Applicants(a.batch)
	if err != nil {
		return nil, err
	}
	waits := slices.ContainsFunc(all, func(other Applicant) bool { return other.GetName() == applicant.GetName() })
	if !waits && len(all) >= MaxApplicants {
		if _, err := applicants.remove(a, all[0].GetName(), nil); err != nil {
			return nil, err
		}
	}
	return applicants.put(a, applicant, nil, func(*statepb.Applicant) {})
}

// removeApplicants removes those who match.
func (a *applier) removeApplicants(match func(Applicant) bool) error {
	all, err := Applicants(a.batch)
	if err != nil {
		return err
	}
	for _, one := range all {
		if !match(one) {
			continue
		}
		if _, err := applicants.remove(a, one.GetName(), nil); err != nil {
			return err
		}
	}
	return nil
}

// endApplications ends the wait of a user's accounts at providers. If the user leaves, or their address changes, so
// does that of accounts that asked to become theirs.
func (a *applier) endApplications(u, was *statepb.User) error {
	moved := u.GetLeftAt() != 0 || u.GetAddress() != was.GetAddress()
	return a.removeApplicants(func(one Applicant) bool {
		hadAddress := was.GetAddress() != "" && one.GetAddress() == was.GetAddress()
		return HasAccount(u, one.GetAccount()) || moved && hadAddress
	})
}

// endApplicationsAt removes those who wait at a provider.
func (a *applier) endApplicationsAt(provider string) error {
	return a.removeApplicants(func(one Applicant) bool { return one.GetProvider() == provider })
}
