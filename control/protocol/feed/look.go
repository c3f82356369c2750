package feed

import (
	"context"
	"time"

	"suodi/control/protocol/feed/feedpb"
)

// relayLostAfter is how long a relay may hear no heartbeat before its edges should rather follow
// another server.
const relayLostAfter = 3 * time.Second

// Look says what this server has. It also takes leave of edges that are being stopped.
func (s *Server) Look(ctx context.Context, request *feedpb.LookRequest) (*feedpb.LookResponse, error) {
	if request.GetLeaving() != "" {
		return &feedpb.LookResponse{}, s.leave(ctx, request.GetLeaving(), request.GetBoot())
	}
	head, err := s.config.Source.Head()
	if err != nil {
		return nil, err
	}
	answer := &feedpb.LookResponse{Standing: s.config.Standing(), Head: FromRevision(head)}
	if len(request.GetBuckets()) > 0 {
		if answer.Hashes, head, err = s.bucketHashes(request.GetBuckets()); err != nil {
			return nil, err
		}
		answer.Head = FromRevision(head)
	}
	switch _, last := s.hub.latest(); {
	case !s.config.Relay:
		if s.config.Epoch != nil {
			answer.Epoch = s.config.Epoch()
		}
	case last == nil || time.Since(last.made) > relayLostAfter:
		answer.Standing = feedpb.Standing_STANDING_BEHIND
	default:
		answer.Epoch = last.heartbeat.GetEpoch()
	}
	return answer, nil
}
