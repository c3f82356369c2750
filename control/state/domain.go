package state

import (
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Domain is a registered short domain.
type Domain struct {
	*statepb.Domain
	Revision link.Revision
}

// putDomain registers or changes a domain. Exactly one domain is the default: the first one, until
// another is made the default.
func (a *applier) putDomain(op *statepb.PutDomain) (*statepb.Outcome, error) {
	d := op.GetDomain()
	old := &statepb.Domain{}
	revision, found, err := get(a.batch, key(prefixDomain, []byte(d.GetName())), old)
	if err != nil {
		return nil, err
	}
	if out := checkExpected(op.GetExpected(), found, revision); out != nil {
		return out, nil
	}
	if !found {
		if c, err := GetCertificate(a.batch, d.GetName()); err != nil || c != nil && c.GetConsole() {
			return refuse(statepb.Refusal_REFUSAL_CONSOLE_NAME, d.GetName()), err
		}
		if err := a.giveCustomerKey(d.GetName()); err != nil {
			return nil, err
		}
	}
	domains, err := Domains(a.batch)
	if err != nil {
		return nil, err
	}
	if d.GetFoldCase() && !old.GetFoldCase() {
		delete(a.folding, d.GetName()) // the links that renaming writes are folded already
		if out, err := a.foldDomain(d.GetName()); out != nil || err != nil {
			return out, err
		}
	}
	delete(a.folding, d.GetName())
	if old.GetOrigin() != nil && d.GetOrigin() == nil {
		a.forgetSite(d.GetName())
	}
	if len(domains) == 0 || old.GetDefault() {
		d.Default = true
	}
	for _, other := range domains {
		if d.GetDefault() && other.GetDefault() && other.GetName() != d.GetName() {
			other.Default = false
			if err := a.writeDomain(other.Domain); err != nil {
				return nil, err
			}
		}
	}
	return a.done(), a.writeDomain(d)
}

func (a *applier) writeDomain(d *statepb.Domain) error {
	value, err := feedDomain(a.batch, d)
	if err != nil {
		return err
	}
	delete(a.chains.domains, d.GetName())
	a.publish(feed.BucketDomains, []byte(d.GetName()), value)
	return a.set(key(prefixDomain, []byte(d.GetName())), d)
}

// Domains returns the registered domains by name.
func Domains(r raftstore.Reader) ([]Domain, error) {
	var domains []Domain
	err := each(r, []byte{prefixDomain}, func(k, value []byte) error {
		d := &statepb.Domain{}
		revision, err := decode(k, value, d)
		domains = append(domains, Domain{Domain: d, Revision: revision})
		return err
	})
	return domains, err
}
