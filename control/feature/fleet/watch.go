package fleet

import (
	"context"
	"reflect"
	"time"

	"github.com/danielgtaylor/huma/v2/sse"

	"suodi/control/lib/repeat"
)

const (
	fleetMinInterval = 100 * time.Millisecond // between events
	fleetMaxInterval = 5 * time.Second
	// fleetPoll is how often the edges of other nodes are polled, since their changes are not
	// notified here.
	fleetPoll = time.Second
)

// watchFleet sends the fleet whenever it changes, until the client disconnects or the node closes.
func (s *Service) watchFleet(ctx context.Context, send sse.Sender) {
	refresh, poll := time.NewTicker(fleetMaxInterval), time.NewTicker(fleetPoll)
	defer refresh.Stop()
	defer poll.Stop()
	var last *fleetBody // It is nil if the next one is sent in any case.
	for {
		fleet, changed, err := s.readFleet(ctx)
		if err != nil {
			s.Log(ctx).Error("cannot read fleet", "error", err)
			return
		}
		if last == nil || !reflect.DeepEqual(fleet.withoutLag(), last.withoutLag()) {
			if send.Data(*fleet) != nil {
				return // The client has disconnected.
			}
			last = fleet
		}
		earliest := time.Now().Add(fleetMinInterval)
		select {
		case <-changed:
		case <-poll.C:
		case <-refresh.C:
			last = nil
		case <-ctx.Done():
			return
		case <-s.Backend.Closing():
			return
		}
		if !repeat.Sleep(ctx, time.Until(earliest)) {
			return
		}
	}
}

// withoutLag returns the fleet without LagSeconds and DataAgeSeconds, which change with time alone.
func (f *fleetBody) withoutLag() fleetBody {
	fleet := fleetBody{Head: f.Head, Certificates: f.Certificates, Lost: f.Lost}
	for _, edge := range f.Edges {
		edge.LagSeconds = 0
		fleet.Edges = append(fleet.Edges, edge)
	}
	for _, worker := range f.Workers {
		worker.DataAgeSeconds = nil
		fleet.Workers = append(fleet.Workers, worker)
	}
	return fleet
}
