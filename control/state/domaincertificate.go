package state

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxCertificates is how many names the cluster keeps certificates for. All edges hold all of them.
// Changing it makes nodes of two versions apply a command differently.
const MaxCertificates = 1000

// Problems that may delay a certificate, as recorded in its order. Problem types of ACME servers
// are recorded too, without "urn:ietf:params:acme:error:".
const (
	ProblemUnreachable = "unreachable" // the ACME server does not answer
	ProblemNoEdge      = "no-edge"     // no edge is connected that could answer a challenge
	ProblemEdges       = "edges"       // some have not taken the answer
	ProblemDNSProgram  = "dns-program" // it failed, or none is configured
	ProblemChallenge   = "challenge"   // the server offers no usable one
	ProblemKey         = "sealing-key" // encrypted keys cannot be decrypted at present
	ProblemOther       = "other"
)

// The second byte of certificate keys. Changing it breaks compatibility.
const (
	acmeSettings    = 's'
	acmeAccount     = 'a'
	acmeCertificate = 'c'
	acmeChallenge   = 'h'
)

var (
	acmeKey        = []byte{prefixAcme, acmeSettings}
	acmeAccountKey = []byte{prefixAcme, acmeAccount}
)

// Acme holds the settings with which the cluster orders certificates.
type Acme struct {
	*statepb.Acme
	Revision link.Revision // zero: not configured yet
}

// Certificate is a name for which the cluster keeps a certificate.
type Certificate struct {
	*statepb.ManagedCertificate
	Revision link.Revision
}

func certificateKey(name string) []byte {
	return append([]byte{prefixAcme, acmeCertificate}, name...)
}

func challengeKey(name string) []byte {
	return append([]byte{prefixAcme, acmeChallenge}, name...)
}

func (a *applier) putAcme(op *statepb.PutAcme) (*statepb.Outcome, error) {
	old, err := GetAcme(a.batch)
	if err != nil {
		return nil, err
	}
	if out := checkExpected(op.GetExpected(), !old.Revision.IsZero(), old.Revision); out != nil {
		return out, nil
	}
	settings := op.GetAcme()
	settings.UpdatedAt, settings.UpdatedBy = a.command.GetTime(), a.command.GetActor()
	return a.done(), a.set(acmeKey, settings)
}

func (a *applier) putAcmeAccount(op *statepb.PutAcmeAccount) (*statepb.Outcome, error) {
	return a.done(), a.setPlain(acmeAccountKey, op.GetAccount())
}

// putCertificate makes the cluster manage a certificate for a name: a registered domain, or the
// console's own name. Other names are refused.
func (a *applier) putCertificate(op *statepb.PutCertificate) (*statepb.Outcome, error) {
	if op.GetName() == "" {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "name"), nil
	}
	c, err := GetCertificate(a.batch, op.GetName())
	if err != nil {
		return nil, err
	}
	if out := checkExpected(op.GetExpected(), c != nil, revisionOf(c)); out != nil {
		return out, nil
	}
	_, registered, err := a.batch.Get(key(prefixDomain, []byte(op.GetName())))
	switch {
	case err != nil:
		return nil, err
	case registered && op.GetConsole(): // edges would pass all its links' visitors on to the console
		return refuse(statepb.Refusal_REFUSAL_CONSOLE_NAME, op.GetName()), nil
	case !registered && !op.GetConsole():
		return refuse(statepb.Refusal_REFUSAL_UNKNOWN_DOMAIN, op.GetName()), nil
	}
	if c == nil {
		all, err := Certificates(a.batch)
		if err != nil {
			return nil, err
		}
		if len(all) >= MaxCertificates {
			return refuse(statepb.Refusal_REFUSAL_CERTIFICATES_FULL, "certificates"), nil
		}
		c = &Certificate{ManagedCertificate: &statepb.ManagedCertificate{Name: op.GetName(), CreatedAt: a.command.GetTime()}}
	}
	if c.GetChallenge() != op.GetChallenge() {
		c.Order = nil // what held it up may be over
	}
	c.Console, c.Challenge = op.GetConsole(), op.GetChallenge()
	c.UpdatedAt, c.UpdatedBy = a.command.GetTime(), a.command.GetActor()
	return a.done(), a.writeCertificate(c.ManagedCertificate)
}

func revisionOf(c *Certificate) link.Revision {
	if c == nil {
		return link.Revision{}
	}
	return c.Revision
}

func (a *applier) deleteCertificate(op *statepb.DeleteCertificate) (*statepb.Outcome, error) {
	c, out, err := a.certificateFor(op.GetName())
	if out != nil || err != nil {
		return out, err
	}
	if out := checkExpected(op.GetExpected(), true, c.Revision); out != nil {
		return out, nil
	}
	a.batch.Delete(certificateKey(op.GetName()))
	a.publish(feed.BucketChain, feed.CertificateKey(op.GetName()), nil)
	return a.done(), a.writeChallenge(op.GetName(), nil)
}

// certificateFor returns the certificate of a name, or the refusal if there is none.
func (a *applier) certificateFor(name string) (*Certificate, *statepb.Outcome, error) {
	c, err := GetCertificate(a.batch, name)
	if err == nil && c == nil {
		return nil, refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "certificate for "+name), nil
	}
	return c, nil, err
}

func (a *applier) renewCertificate(op *statepb.RenewCertificate) (*statepb.Outcome, error) {
	c, out, err := a.certificateFor(op.GetName())
	if out != nil || err != nil {
		return out, err
	}
	c.RenewAt = 0
	if c.Order != nil {
		c.Order.RetryAt = 0
	}
	return a.done(), a.set(certificateKey(op.GetName()), c.ManagedCertificate)
}

func (a *applier) noteOrder(op *statepb.NoteOrder) (*statepb.Outcome, error) {
	c, out, err := a.certificateFor(op.GetName())
	if out != nil || err != nil {
		return out, err
	}
	c.Order = op.GetOrder()
	if op.GetRenewAt() != 0 {
		c.RenewAt = op.GetRenewAt()
	}
	return a.done(), a.set(certificateKey(op.GetName()), c.ManagedCertificate) // edges do not need it
}

func (a *applier) putChallenge(op *statepb.PutChallenge) (*statepb.Outcome, error) {
	if _, out, err := a.certificateFor(op.GetName()); out != nil || err != nil {
		return out, err
	}
	return a.done(), a.writeChallenge(op.GetName(), op.GetChallenge())
}

// writeChallenge makes edges answer an ACME server's challenge for a name; nil ends that.
func (a *applier) writeChallenge(name string, challenge *feedpb.AcmeChallenge) error {
	k := challengeKey(name)
	if challenge == nil {
		if _, found, err := a.batch.Get(k); err != nil || !found {
			return err
		}
		a.batch.Delete(k)
		a.publish(feed.BucketChain, feed.ChallengeKey(name), nil)
		return nil
	}
	value, err := proto.MarshalOptions{Deterministic: true}.Marshal(challenge)
	if err != nil {
		return err
	}
	a.batch.Set(k, value)
	a.publish(feed.BucketChain, feed.ChallengeKey(name), value)
	return nil
}

func (a *applier) storeCertificate(op *statepb.StoreCertificate) (*statepb.Outcome, error) {
	c, out, err := a.certificateFor(op.GetName())
	if out != nil || err != nil {
		return out, err
	}
	if len(op.GetChain()) == 0 || len(op.GetKey()) == 0 {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "certificate"), nil
	}
	c.Chain, c.Key, c.Order = op.GetChain(), op.GetKey(), nil
	c.NotBefore, c.NotAfter, c.RenewAt = op.GetNotBefore(), op.GetNotAfter(), op.GetRenewAt()
	c.StoredAt = a.command.GetTime()
	if err := a.writeChallenge(op.GetName(), nil); err != nil {
		return nil, err
	}
	return a.done(), a.writeCertificate(c.ManagedCertificate)
}

// writeCertificate stores a certificate and publishes it to edges.
func (a *applier) writeCertificate(c *statepb.ManagedCertificate) error {
	if len(c.GetChain()) > 0 {
		value, err := feedCertificate(c)
		if err != nil {
			return err
		}
		a.publish(feed.BucketChain, feed.CertificateKey(c.GetName()), value)
	}
	return a.set(certificateKey(c.GetName()), c)
}

func feedCertificate(c *statepb.ManagedCertificate) ([]byte, error) {
	return proto.MarshalOptions{Deterministic: true}.Marshal(&feedpb.ManagedCertificate{Chain: c.GetChain(), Key: c.GetKey(), Console: c.GetConsole()})
}

// certificateEntries calls yield with the certificates and challenges as edges hold them, until it
// returns false.
func certificateEntries(r raftstore.Reader, yield func(key, value []byte) bool) (goesOn bool, err error) {
	all, err := Certificates(r)
	if err != nil {
		return false, err
	}
	for _, c := range all {
		if len(c.GetChain()) == 0 {
			continue
		}
		value, err := feedCertificate(c.ManagedCertificate)
		if err != nil || !yield(feed.CertificateKey(c.GetName()), value) {
			return false, err
		}
	}
	challenges, err := Challenges(r)
	if err != nil {
		return false, err
	}
	for _, c := range challenges {
		value, err := proto.MarshalOptions{Deterministic: true}.Marshal(c.AcmeChallenge)
		if err != nil || !yield(feed.ChallengeKey(c.Name), value) {
			return false, err
		}
	}
	return true, nil
}

// GetAcme returns the settings for ordering certificates, empty until they are
// configured.
func GetAcme(r raftstore.Reader) (Acme, error) {
	settings := Acme{Acme: &statepb.Acme{}}
	var err error
	settings.Revision, _, err = get(r, acmeKey, settings.Acme)
	return settings, err
}

// GetAcmeAccount returns the cluster's account, nil when it has none.
func GetAcmeAccount(r raftstore.Reader) (*statepb.AcmeAccount, error) {
	account := &statepb.AcmeAccount{}
	found, err := getPlain(r, acmeAccountKey, account)
	if !found {
		return nil, err
	}
	return account, nil
}

// Certificates returns the names that the cluster keeps certificates for, sorted.
func Certificates(r raftstore.Reader) (all []Certificate, err error) {
	err = each(r, []byte{prefixAcme, acmeCertificate}, func(k, value []byte) error {
		c := &statepb.ManagedCertificate{}
		revision, err := decode(k, value, c)
		all = append(all, Certificate{ManagedCertificate: c, Revision: revision})
		return err
	})
	return all, err
}

// GetCertificate returns the certificate of a name, nil when the cluster keeps none for
// it.
func GetCertificate(r raftstore.Reader, name string) (*Certificate, error) {
	c := &Certificate{ManagedCertificate: &statepb.ManagedCertificate{}}
	revision, found, err := get(r, certificateKey(name), c.ManagedCertificate)
	if err != nil || !found {
		return nil, err
	}
	c.Revision = revision
	return c, nil
}

// Challenge is an ACME challenge that edges answer for a name.
type Challenge struct {
	Name string
	*feedpb.AcmeChallenge
}

// Challenges returns all current challenges.
func Challenges(r raftstore.Reader) (all []Challenge, err error) {
	prefix := []byte{prefixAcme, acmeChallenge}
	err = each(r, prefix, func(k, value []byte) error {
		c := &feedpb.AcmeChallenge{}
		if err := proto.Unmarshal(value, c); err != nil {
			return fmt.Errorf("challenge %q: %w", k, err)
		}
		all = append(all, Challenge{Name: string(k[len(prefix):]), AcmeChallenge: c})
		return nil
	})
	return all, err
}
