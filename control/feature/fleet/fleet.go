package fleet

import (
	"context"
	"encoding/hex"
	"net/http"
	"reflect"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2/sse"

	"suodi/control/api/endpoint"
	"suodi/control/feature/domains"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// staleAfter is how long an edge may lag before it is considered stale.
const staleAfter = 10 * time.Second

// edgeBody is a connected edge as the API returns it.
type edgeBody struct {
	ID          string        `json:"id"`
	Version     string        `json:"version" doc:"Version of suodi-edge that it runs."`
	ConnectedAt time.Time     `json:"connected_at"`
	Revision    link.Revision `json:"revision" doc:"Last revision it acknowledged."`

	LagRevisions uint64   `json:"lag_revisions" doc:"Index of the newest revision minus the index of the edge's revision."`
	LagSeconds   float64  `json:"lag_seconds" doc:"Age of the oldest change that it has not acknowledged, in seconds; 0: it is up to date."`
	Stale        bool     `json:"stale" doc:"Whether its data may have been out of date for 10 seconds or more."`
	Relay        bool     `json:"relay" doc:"Whether it relays the feed to other edges."`
	IOUring      bool     `json:"io_uring" doc:"Whether it handles visitors' connections with io_uring, which takes fewer system calls."`
	Node         string   `json:"node" doc:"The control node that it follows, directly or through relays."`
	Via          []string `json:"via" doc:"Relays between the control node and the edge, starting at the control node; none: the edge follows it directly."`
	Duplicate    bool     `json:"duplicate" doc:"Whether another edge has the same id. Change the id of one of them, unless one is about to replace the other."`

	Visits          uint64       `json:"visits" doc:"Number of visits since its process started."`
	Errors          uint64       `json:"errors" doc:"How many of these visits it could not serve because of its own errors."`
	VisitsPerSecond float64      `json:"visits_per_second"`
	ErrorsPerSecond float64      `json:"errors_per_second"`
	RedirectMS      float64      `json:"redirect_ms" doc:"99th percentile of its recent response times for redirects, in milliseconds, not including the network; 0: there were no redirects."`
	LastError       string       `json:"last_error,omitempty" doc:"Its current error."`
	RepairedBuckets uint64       `json:"repaired_buckets" doc:"How many parts of its copy of the links were corrupt and have been fetched again."`
	Filters         []edgeFilter `json:"filters" doc:"The filters that are active on it."`
	AcknowledgedAt  *time.Time   `json:"acknowledged_at,omitempty" doc:"When it acknowledged its revision."`
}

// edgeFilter is the status of a filter on an edge.
type edgeFilter struct {
	Name    string `json:"name"`
	Version uint32 `json:"version"`
	Hash    string `json:"hash" doc:"SHA-256 of its module, in hexadecimal."`
	Canary  bool   `json:"canary,omitempty"`
	Error   string `json:"error,omitempty" doc:"Why the edge cannot run it."`
}

type fleetBody struct {
	Head link.Revision `json:"head" doc:"The revision that edges should have."`
	// Certificates are only those that need attention, so there are few.
	Certificates []domains.ManagedCertificate `json:"certificates" doc:"Managed certificates that could not be issued or renewed, or have expired."`

	Edges []edgeBody `json:"edges" doc:"The edges connected to any node of the cluster that responds, directly or through relays, sorted by id."`
	Lost  []lostEdge `json:"lost" doc:"Edges that disappeared without being shut down properly, sorted by id. They are listed until they return or are removed, for 30 days at most."`
}

// lostEdge is an edge that is not connected any more.
type lostEdge struct {
	ID      string    `json:"id"`
	Version string    `json:"version" doc:"Version of suodi-edge that it ran when it was first seen."`
	Since   time.Time `json:"since" doc:"When it was last connected."`
	Expired bool      `json:"expired" doc:"Whether its certificate expired too long ago to be renewed: to return, the edge needs a join token for its id."`
}

type forgetEdgeInput struct {
	endpoint.WriteInput
	ID string `path:"id" doc:"The lost edge's id, percent-encoded."`
}

type fleetOutput struct {
	Body fleetBody
}

func (s *Service) registerFleet(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-fleet", "GET /v1/fleet", "fleet",
		"List the edges",
	),
		func(ctx context.Context, _ *struct{}) (*fleetOutput, error) {
			body, _, err := s.readFleet(ctx)
			if err != nil {
				return nil, err
			}
			return &fleetOutput{Body: *body}, nil
		})
	remove := endpoint.Operation(
		"remove-edge", "DELETE /v1/fleet/{id}", "fleet",
		"Remove a lost edge from the list",
	)
	remove.DefaultStatus = http.StatusNoContent
	remove.Description = "If the edge reconnects, it is listed again. To keep it out, revoke its certificates."
	endpoint.Register(to, remove, s.forgetEdge)
	events := endpoint.Operation(
		"watch-fleet", "GET /v1/fleet/events", "fleet",
		"Watch the connected edges",
	)
	events.Description = "Server-sent events, each with the full response of GET /v1/fleet: one immediately, one whenever something has changed " +
		"(ten a second at most), and one every five seconds."
	endpoint.RegisterEvents(to, events, map[string]any{"fleet": fleetBody{}}, s.watchFleet)
}

const (
	fleetMinInterval = 100 * time.Millisecond // between events
	fleetMaxInterval = 5 * time.Second
	// fleetPoll is how often the edges of other nodes are polled, since their changes are not
	// notified here.
	fleetPoll = time.Second
)

// watchFleet sends the fleet whenever it changes, until the client disconnects or the node
// closes.
func (s *Service) watchFleet(ctx context.Context, send sse.Sender) {
	refresh, poll := time.NewTicker(fleetMaxInterval), time.NewTicker(fleetPoll)
	defer refresh.Stop()
	defer poll.Stop()
	var last *fleetBody // last one sent; nil: send the next in any case
	for {
		body, changed, err := s.readFleet(ctx)
		if err != nil {
			s.Log(ctx).Error("cannot read fleet", "error", err)
			return
		}
		if last == nil || !reflect.DeepEqual(body.withoutLag(), last.withoutLag()) {
			if send.Data(*body) != nil {
				return // the client has disconnected
			}
			last = body
		}
		pause := time.NewTimer(fleetMinInterval)
		select {
		case <-changed:
		case <-poll.C:
		case <-refresh.C:
			last = nil
		case <-ctx.Done():
		case <-s.Backend.Closing():
		}
		select {
		case <-pause.C:
		case <-ctx.Done():
			pause.Stop()
			return
		case <-s.Backend.Closing():
			pause.Stop()
			return
		}
	}
}

// withoutLag returns the fleet without LagSeconds, which changes with time alone.
func (f *fleetBody) withoutLag() fleetBody {
	fleet := fleetBody{Head: f.Head, Certificates: f.Certificates, Lost: f.Lost}
	for _, e := range f.Edges {
		e.LagSeconds = 0
		fleet.Edges = append(fleet.Edges, e)
	}
	return fleet
}

func (s *Service) forgetEdge(ctx context.Context, in *forgetEdgeInput) (*endpoint.ChangeResult, error) {
	if !utf8.ValidString(in.ID) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no such lost edge")
	}
	_, w, err := s.Change(ctx, endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/fleet", in.ID),
		&statepb.Operation{Operation: &statepb.Operation_ForgetEdge{ForgetEdge: &statepb.ForgetEdge{Id: in.ID}}})
	if err != nil {
		return nil, err
	}
	w.ETag = ""
	return &w, nil
}

// readLost returns the lost edges, as far as this node knows: the list must not wait for a leader.
func (s *Service) readLost(ctx context.Context) ([]lostEdge, error) {
	lost := []lostEdge{}
	err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		known, err := state.KnownEdges(r)
		for _, edge := range known {
			if edge.GetLostSince() == 0 {
				continue
			}
			expired, err := state.MustRejoin(r, edge.GetId(), s.Now())
			if err != nil {
				return err
			}
			lost = append(lost, lostEdge{ID: edge.GetId(), Version: edge.GetVersion(), Since: endpoint.Time(edge.GetLostSince()), Expired: expired})
		}
		return err
	})
	return lost, err
}

func (s *Service) readFleet(ctx context.Context) (*fleetBody, <-chan struct{}, error) {
	head, changed, err := s.Backend.Fleet()
	if err != nil {
		return nil, nil, err
	}
	all, err := s.domains.ReadCertificates(ctx, s.Backend.ReadLocal)
	if err != nil {
		return nil, nil, err
	}
	lost, err := s.readLost(ctx)
	if err != nil {
		return nil, nil, err
	}
	now := time.Now()
	body := &fleetBody{Head: head, Edges: []edgeBody{}, Lost: lost, Certificates: slices.DeleteFunc(all, func(c domains.ManagedCertificate) bool {
		return c.HeldUp == nil && c.State != "expired"
	})}
	known := map[string]int{}
	for _, e := range s.Backend.Edges() {
		known[e.ID]++
		body.Edges = append(body.Edges, showEdge(&e, head, now))
	}
	for i := range body.Edges {
		body.Edges[i].Duplicate = known[body.Edges[i].ID] > 1
	}
	body.Lost = slices.DeleteFunc(body.Lost, func(e lostEdge) bool { return known[e.ID] > 0 }) // just back
	return body, changed, nil
}

func showEdge(e *feed.Edge, head link.Revision, now time.Time) edgeBody {
	body := edgeBody{
		ID: e.ID, Version: e.Version, ConnectedAt: e.ConnectedAt.UTC(), Revision: e.Revision,
		Relay: e.Relay, IOUring: e.IOUring, Node: e.Node, Via: append([]string{}, e.Via...), Visits: e.Visits, Errors: e.Failures,
		VisitsPerSecond: e.VisitRate, ErrorsPerSecond: e.FailureRate, RedirectMS: e.RedirectTime.Seconds() * 1e3, LastError: e.LastError, RepairedBuckets: e.RepairedBuckets,
		Filters: []edgeFilter{},
	}
	if e.Revision.Compare(head) < 0 {
		body.LagRevisions = head.Index - min(e.Revision.Index, head.Index)
	}
	if !e.BehindSince.IsZero() {
		lag := now.Sub(e.BehindSince)
		body.LagSeconds, body.Stale = max(lag.Seconds(), 0), lag >= staleAfter
	}
	if !e.StaleSince.IsZero() { // the node that it follows may lack the same changes
		body.LagSeconds, body.Stale = max(now.Sub(e.StaleSince).Seconds(), body.LagSeconds), true
	}
	if !e.AcknowledgedAt.IsZero() {
		at := e.AcknowledgedAt.UTC()
		body.AcknowledgedAt = &at
	}
	for _, f := range e.Filters {
		body.Filters = append(body.Filters, edgeFilter{
			Name: f.GetName(), Version: f.GetVersion(), Hash: hex.EncodeToString(f.GetHash()), Canary: f.GetCanary(), Error: f.GetError(),
		})
		if f.GetError() != "" && body.LastError == "" {
			body.LastError = f.GetName() + ": " + f.GetError()
		}
	}
	return body
}
