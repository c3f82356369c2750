package state

import (
	"bytes"

	"google.golang.org/protobuf/proto"

	"suodi/control/state/statepb"
	"suodi/raftstore"
)

var clusterKey = key(prefixCluster, []byte{'c'})

func memberKey(id string) []byte { return key(prefixCluster, []byte{'m'}, []byte(id)) }

// putMember stores a node, or its new address. A node with a new data directory has lost its votes,
// and must not join under its old id.
func (a *applier) putMember(op *statepb.PutMember) (*statepb.Outcome, error) {
	m := op.GetMember()
	if m.GetId() == "" || m.GetAddress() == "" || len(m.GetIncarnation()) == 0 {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "member"), nil
	}
	k, old := memberKey(m.GetId()), &statepb.Member{}
	found, err := getPlain(a.batch, k, old)
	if err != nil {
		return nil, err
	}
	if found && (old.GetRemoved() || !bytes.Equal(old.GetIncarnation(), m.GetIncarnation())) {
		return refuse(statepb.Refusal_REFUSAL_OTHER_NODE, m.GetId()), nil
	}
	m.JoinedAt, m.Removed = a.command.GetTime(), false
	if found {
		m.JoinedAt = old.GetJoinedAt()
	}
	return a.done(), a.setPlain(k, m)
}

// removeMember removes a node; its id stays taken.
func (a *applier) removeMember(op *statepb.RemoveMember) (*statepb.Outcome, error) {
	k, m := memberKey(op.GetId()), &statepb.Member{}
	if _, err := getPlain(a.batch, k, m); err != nil {
		return nil, err
	}
	m.Id, m.Removed = op.GetId(), true
	return a.done(), a.setPlain(k, m)
}

func (a *applier) putCluster(op *statepb.PutCluster) (*statepb.Outcome, error) {
	c := op.GetCluster()
	if c.GetVoters() == 0 {
		return refuse(statepb.Refusal_REFUSAL_MALFORMED, "cluster: voters"), nil
	}
	if op.GetInitial() {
		if _, found, err := a.batch.Get(clusterKey); err != nil || found {
			return refuse(statepb.Refusal_REFUSAL_EXISTS, "cluster"), err
		}
	}
	return a.done(), a.setPlain(clusterKey, c)
}

// Members returns all nodes by id, removed ones included.
func Members(r raftstore.Reader) (members []*statepb.Member, err error) {
	err = each(r, memberKey(""), func(_, value []byte) error {
		m := &statepb.Member{}
		members = append(members, m)
		return proto.Unmarshal(value, m)
	})
	return members, err
}

// GetCluster returns the cluster's desired configuration, nil when there is none.
func GetCluster(r raftstore.Reader) (*statepb.Cluster, error) {
	c := &statepb.Cluster{}
	found, err := getPlain(r, clusterKey, c)
	if err != nil || !found {
		return nil, err
	}
	return c, nil
}
