package state

import (
	"bytes"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/identity"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxCertificates is how many certificates of one node are kept.
const maxCertificates = 64

func identityKey(role, node string) []byte {
	return key(prefixIdentity, []byte{'n'}, []byte(role), []byte{0}, []byte(node))
}

func revokedNodeKey(role, node string) []byte {
	return key(prefixRevoked, []byte{'n'}, []byte(role), []byte{0}, []byte(node))
}

// enrol returns the node that joins with a token, unless another node has its name. A token that
// names its node replaces the node that has the name.
func (a *applier) enrol(t *statepb.JoinToken, name string, repeated bool) (*statepb.NodeIdentity, *statepb.Outcome, error) {
	fresh := &statepb.NodeIdentity{
		Role: t.GetRole(), Node: name, JoinedAt: a.command.GetTime(), JoinedBy: identity.TokenID(t.GetHash()),
	}
	var old []*statepb.NodeIdentity // nodes that had the name
	for _, role := range []identity.Role{identity.Voter, identity.Edge, identity.Relay} {
		node, err := GetIdentity(a.batch, string(role), name)
		switch {
		case err != nil:
			return nil, nil, err
		case node == nil:
		case repeated && string(role) == t.GetRole():
			if node.GetRevokedAt() != 0 { // between two attempts to join
				return nil, refuse(statepb.Refusal_REFUSAL_IDENTITY_REVOKED, name), nil
			}
			fresh = node
		case a.lives(node) && t.GetNode() == "":
			return nil, refuse(statepb.Refusal_REFUSAL_NAME_TAKEN, fmt.Sprintf(
				"%s %q already exists or was revoked; choose another name, or create a token for this name to replace that node", role, name)), nil
		case a.lives(node) || string(role) == t.GetRole():
			old = append(old, node)
		}
	}
	for _, node := range old {
		if err := a.replace(node, t.GetRole()); err != nil {
			return nil, nil, err
		}
	}
	return fresh, nil, nil
}

// lives reports whether a node still holds its name: it was revoked, or has a valid certificate.
func (a *applier) lives(node *statepb.NodeIdentity) bool {
	return node.GetRevokedAt() != 0 || newest(node).GetNotAfter() > a.command.GetTime()
}

// newest returns the last certificate of a node, nil when it has none.
func newest(node *statepb.NodeIdentity) *statepb.NodeCertificate {
	if all := node.GetCertificates(); len(all) > 0 {
		return all[len(all)-1]
	}
	return nil
}

// replace frees a node's name for another node with the given role. If the roles are equal, only
// the old certificates are revoked, one by one, so that the name itself can be used again.
func (a *applier) replace(old *statepb.NodeIdentity, role string) error {
	if old.GetRole() != role {
		if old.GetRevokedAt() == 0 {
			old.RevokedAt, old.RevokedBy, old.Reason = a.command.GetTime(), "system", "replaced by a "+role
		}
		return a.revokeNode(old)
	}
	for _, c := range old.GetCertificates() {
		if err := a.revokeSerial(c); err != nil {
			return err
		}
	}
	a.batch.Delete(revokedNodeKey(old.GetRole(), old.GetNode()))
	return a.publishRevocations()
}

func (a *applier) revokeSerial(c *statepb.NodeCertificate) error {
	if err := a.expireRevocations(); err != nil {
		return err
	}
	return a.setPlain(key(prefixRevoked, []byte(c.GetSerial())), &statepb.Revoked{
		Serial: c.GetSerial(), Until: c.GetNotAfter() + int64(identity.Grace),
	})
}

// revokeNode revokes all certificates of a node, and stores the node.
func (a *applier) revokeNode(node *statepb.NodeIdentity) error {
	if err := a.expireRevocations(); err != nil {
		return err
	}
	revoked := &statepb.Revoked{Role: node.GetRole(), Node: node.GetNode()}
	if err := a.setPlain(revokedNodeKey(node.GetRole(), node.GetNode()), revoked); err != nil {
		return err
	}
	if err := a.setPlain(identityKey(node.GetRole(), node.GetNode()), node); err != nil {
		return err
	}
	return a.publishRevocations()
}

// certify records a node's next certificate.
func (a *applier) certify(node *statepb.NodeIdentity, c *statepb.NodeCertificate) (*statepb.Outcome, error) {
	known, err := a.retention()
	if err != nil {
		return nil, err
	}
	c.IssuedAt, c.RevokedAt = a.command.GetTime(), 0
	all := slices.DeleteFunc(node.GetCertificates(), func(old *statepb.NodeCertificate) bool {
		return old.GetNotAfter()+int64(identity.Grace) < known.ended
	})
	for len(all) >= maxCertificates { // something renews it in a loop
		if err := a.revokeSerial(all[0]); err != nil {
			return nil, err
		}
		if err := a.publishRevocations(); err != nil {
			return nil, err
		}
		all = all[1:]
	}
	node.Certificates = append(all, c)
	out := a.done()
	out.Identity = node
	return out, a.setPlain(identityKey(node.GetRole(), node.GetNode()), node)
}

// issueCertificate records a node's next certificate, if the request was made with its last one: an
// older one is a copy, from a backup or in the wrong hands.
func (a *applier) issueCertificate(op *statepb.IssueCertificate) (*statepb.Outcome, error) {
	c := op.GetCertificate()
	if identity.CheckSerial(c.GetSerial()) != nil || len(c.GetKey()) != 32 || identity.CheckNode(op.GetNode()) != nil {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "certificate"), nil
	}
	if op.GetAdmit() && op.GetRole() != string(identity.Voter) {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "role"), nil
	}
	node, err := GetIdentity(a.batch, op.GetRole(), op.GetNode())
	if err != nil {
		return nil, err
	}
	if node == nil {
		if !op.GetAdmit() {
			return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, op.GetRole()+" "+op.GetNode()), nil
		}
		node = &statepb.NodeIdentity{Role: op.GetRole(), Node: op.GetNode(), JoinedAt: a.command.GetTime(), JoinedBy: "system"}
	}
	last := newest(node)
	repeated := bytes.Equal(last.GetKey(), c.GetKey())
	switch {
	case node.GetRevokedAt() != 0 || last.GetRevokedAt() != 0:
		return refuse(statepb.Refusal_REFUSAL_IDENTITY_REVOKED, op.GetNode()), nil
	case !op.GetAdmit() && !repeated && last.GetSerial() != op.GetPrevious():
		return refuse(statepb.Refusal_REFUSAL_SUPERSEDED, op.GetNode()), nil
	}
	return a.certify(node, c)
}

// revokeIdentity revokes one certificate, or all certificates of a node.
func (a *applier) revokeIdentity(op *statepb.RevokeIdentity) (*statepb.Outcome, error) {
	if op.GetSerial() != "" {
		return a.revokeCertificate(op)
	}
	node, err := GetIdentity(a.batch, op.GetRole(), op.GetNode())
	if err != nil || node == nil {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, op.GetRole()+" "+op.GetNode()), err
	}
	if node.GetRevokedAt() == 0 {
		node.RevokedAt, node.RevokedBy, node.Reason = a.command.GetTime(), a.command.GetActor(), op.GetReason()
	}
	out := a.done()
	out.Identity = node
	return out, a.revokeNode(node)
}

func (a *applier) revokeCertificate(op *statepb.RevokeIdentity) (*statepb.Outcome, error) {
	nodes, err := Identities(a.batch)
	if err != nil {
		return nil, err
	}
	for _, node := range nodes {
		for _, c := range node.GetCertificates() {
			if c.GetSerial() != op.GetSerial() {
				continue
			}
			if c.GetRevokedAt() == 0 {
				c.RevokedAt = a.command.GetTime()
			}
			if err := a.revokeSerial(c); err != nil {
				return nil, err
			}
			if err := a.setPlain(identityKey(node.GetRole(), node.GetNode()), node); err != nil {
				return nil, err
			}
			out := a.done()
			out.Identity = node
			return out, a.publishRevocations()
		}
	}
	return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "certificate "+op.GetSerial()), nil
}

// expireRevocations deletes the revocations of certificates that have expired.
func (a *applier) expireRevocations() error {
	known, err := a.retention()
	if err != nil {
		return err
	}
	var old [][]byte
	err = each(a.batch, []byte{prefixRevoked}, func(k, value []byte) error {
		revoked := &statepb.Revoked{}
		if err := proto.Unmarshal(value, revoked); err != nil {
			return fmt.Errorf("revoked: %w", err)
		}
		if until := revoked.GetUntil(); until != 0 && until < known.ended {
			old = append(old, bytes.Clone(k))
		}
		return nil
	})
	for _, k := range old {
		a.batch.Delete(k)
	}
	return err
}

// GetIdentity returns a node that has joined, nil when there is none.
func GetIdentity(r raftstore.Reader, role, node string) (*statepb.NodeIdentity, error) {
	found := &statepb.NodeIdentity{}
	if ok, err := getPlain(r, identityKey(role, node), found); !ok {
		return nil, err
	}
	return found, nil
}

// Identities returns the nodes that have joined, by role and name.
func Identities(r raftstore.Reader) ([]*statepb.NodeIdentity, error) {
	var nodes []*statepb.NodeIdentity
	err := each(r, []byte{prefixIdentity, 'n'}, func(_, value []byte) error {
		node := &statepb.NodeIdentity{}
		nodes = append(nodes, node)
		return proto.Unmarshal(value, node)
	})
	return nodes, err
}
