package feed

import (
	"context"
	"errors"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
)

// opinionPatience is how long an edge keeps buckets that differ from its upstream's while no other upstream says
// which are right. By then, a control node whose state is wrong has found that out itself.
const opinionPatience = 2 * time.Minute

const reasonContradicted = "the upstream's links differ from this edge's, and another upstream has the same as the edge"

// difference is a bucket whose hash at the edge is not its upstream's.
type difference struct {
	bucket         uint32
	edge, upstream uint64
}

// bucketHashes returns the hashes of some buckets as the source has them now, for an edge that doubts its upstream.
func (s *Server) bucketHashes(buckets []uint32) (hashes []uint64, at link.Revision, err error) {
	if len(buckets) > maxRepairs {
		return nil, at, status.Errorf(codes.InvalidArgument,
			"look: %d buckets; the limit is %d", len(buckets), maxRepairs)
	}
	snapshot, err := s.config.Source.Snapshot()
	if err != nil {
		return nil, at, err
	}
	defer func() { err = errors.Join(err, snapshot.Close()) }()
	for _, number := range buckets {
		if number >= Buckets {
			return nil, at, status.Errorf(codes.InvalidArgument, "look: there is no bucket %d", number)
		}
		hash, err := hashBucket(snapshot, uint16(number))
		if err != nil {
			return nil, at, err
		}
		hashes = append(hashes, hash)
	}
	return hashes, snapshot.Revision(), nil
}

// confirm returns those of the differing buckets that the edge should take from its upstream. It returns a *moveError
// instead if another upstream sides with the edge and none with the upstream, which may be the one that is damaged.
func (f *follower) confirm(ctx context.Context, differences []difference) (confirmed []uint32, err error) {
	var all []uint32
	for _, d := range differences {
		all = append(all, d.bucket)
	}
	if len(f.config.Upstreams) == 1 {
		return all, nil
	}
	confirmed, ally := weigh(differences, f.upstreams.askOthers(ctx, all))
	switch {
	case ally != nil:
		return nil, &moveError{ally.upstream, reasonContradicted}
	case len(confirmed) > 0:
		f.repairs.doubted = time.Time{}
		return confirmed, nil
	case f.repairs.doubted.IsZero():
		f.repairs.doubted = time.Now()
		f.config.Logger.Warn("buckets differ from the upstream's; waiting for another upstream to say which are right", "buckets", all)
		return nil, nil
	case time.Since(f.repairs.doubted) < f.config.OpinionPatience:
		return nil, nil
	default:
		return all, nil
	}
}

// weigh returns the buckets that some opinion has as the upstream has them, and an opinion that has one of the others
// as the edge has it; nil: none does. Opinions may be of a later revision, since most buckets stay as they are.
func weigh(differences []difference, opinions []sight) (confirmed []uint32, ally *sight) {
	for i, d := range differences {
		isConfirmed := false
		var withEdge *sight
		for _, opinion := range opinions {
			switch opinion.GetHashes()[i] {
			case d.upstream:
				isConfirmed = true
			case d.edge:
				withEdge = &opinion
			}
		}
		if isConfirmed {
			confirmed = append(confirmed, d.bucket)
		} else if withEdge != nil {
			ally = withEdge
		}
	}
	return confirmed, ally
}

// askOthers returns the answers of those upstreams, other than the followed one, that keep up with their cluster and
// have hashes of the buckets. Older ones have none.
func (u *upstreams) askOthers(ctx context.Context, buckets []uint32) (opinions []sight) {
	u.mu.Lock()
	followed := u.followed
	u.mu.Unlock()
	answers := make([]sight, len(u.config.Upstreams))
	var looks sync.WaitGroup
	for i := range answers {
		if i != followed {
			looks.Go(func() { answers[i] = u.ask(ctx, i, &feedpb.LookRequest{Buckets: buckets}, firstPatience) })
		}
	}
	looks.Wait()
	for _, answer := range answers {
		if len(answer.GetHashes()) == len(buckets) && answer.GetStanding() != feedpb.Standing_STANDING_BEHIND {
			opinions = append(opinions, answer)
		}
	}
	return opinions
}
