package state

import (
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/identity"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// maxKnownEdges is how many edges the cluster remembers. Further ones are served, but not listed when
// they are lost.
const maxKnownEdges = 20_000

func knownEdgeKey(id string) []byte { return key(prefixCluster, []byte{'e'}, []byte(id)) }

// KnownEdges returns the edges that have connected and were not stopped in order since, by ID.
func KnownEdges(r raftstore.Reader) (edges []*statepb.KnownEdge, err error) {
	err = each(r, knownEdgeKey(""), func(_, value []byte) error {
		edge := &statepb.KnownEdge{}
		edges = append(edges, edge)
		return proto.Unmarshal(value, edge)
	})
	return edges, err
}

// IsKnownEdge reports whether an edge is recorded, and not as lost.
func IsKnownEdge(r raftstore.Reader, id string) (bool, error) {
	edge := &statepb.KnownEdge{}
	found, err := getPlain(r, knownEdgeKey(id), edge)
	return found && edge.GetLostSince() == 0, err
}

// noteEdges stores what the leader saw of the fleet.
func (a *applier) noteEdges(op *statepb.NoteEdges) (*statepb.Outcome, error) {
	for _, id := range op.GetGone() {
		a.batch.Delete(knownEdgeKey(id))
	}
	there := 0 // counted if an edge is new
	for _, edge := range op.GetEdges() {
		found, err := getPlain(a.batch, knownEdgeKey(edge.GetId()), &statepb.KnownEdge{})
		if err != nil {
			return nil, err
		}
		if !found && there == 0 {
			known, err := KnownEdges(a.batch)
			if err != nil {
				return nil, err
			}
			there = len(known)
		}
		if !found {
			there++
		}
		if there > maxKnownEdges {
			break
		}
		if err := a.setPlain(knownEdgeKey(edge.GetId()), edge); err != nil {
			return nil, err
		}
	}
	return a.done(), nil
}

// forgetEdge removes a lost edge. One that is connected is not lost.
func (a *applier) forgetEdge(op *statepb.ForgetEdge) (*statepb.Outcome, error) {
	edge := &statepb.KnownEdge{}
	found, err := getPlain(a.batch, knownEdgeKey(op.GetId()), edge)
	if err != nil {
		return nil, err
	}
	if !found || edge.GetLostSince() == 0 {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "lost edge "+op.GetId()), nil
	}
	a.batch.Delete(knownEdgeKey(op.GetId()))
	return a.done(), nil
}

// MustRejoin reports whether the certificate of an edge or relay ended too long ago to be renewed.
func MustRejoin(r raftstore.Reader, id string, now time.Time) (bool, error) {
	now, err := CertificateTime(r, now)
	if err != nil {
		return false, err
	}
	for _, role := range []identity.Role{identity.Edge, identity.Relay} {
		node, err := GetIdentity(r, string(role), id)
		if err != nil {
			return false, err
		}
		if last := newest(node); last != nil {
			return now.After(time.Unix(0, last.GetNotAfter()).Add(identity.Grace)), nil
		}
	}
	return false, nil
}
