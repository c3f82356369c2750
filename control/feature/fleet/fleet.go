package fleet

import (
	"context"
	"encoding/hex"
	"net/http"
	"slices"
	"time"
	"unicode/utf8"

	"suodi/control/api/endpoint"
	"suodi/control/feature/domains"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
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
	Supplies     bool     `json:"supplies_workers" doc:"Whether it is new enough to supply workers; false also behind a relay that is too old to say."`
	IOUring      bool     `json:"io_uring" doc:"Whether it handles visitors' connections with io_uring, which takes fewer system calls."`
	Node         string   `json:"node" doc:"The control node that it follows, directly or through relays."`
	Via          []string `json:"via" doc:"Relays between the control node and the edge, starting at the control node; none: the edge follows it directly."`
	Duplicate    bool     `json:"duplicate" doc:"Whether another edge has the same id. Change the id of one of them, unless one is about to replace the other."`

	Visits          uint64       `json:"visits" doc:"Number of visits since its process started."`
	Errors          uint64       `json:"errors" doc:"How many of these visits it could not serve because of its own errors, or that got a status of 500 or more in place of an origin's page."`
	VisitsPerSecond float64      `json:"visits_per_second"`
	ErrorsPerSecond float64      `json:"errors_per_second"`
	RedirectMS      float64      `json:"redirect_ms" doc:"99th percentile of its recent response times for redirects, in milliseconds, not including the network; 0: there were no redirects."`
	LastError       string       `json:"last_error,omitempty" doc:"Its current error."`
	RepairedBuckets uint64       `json:"repaired_buckets" doc:"How many parts of its copy of the links were corrupt and have been fetched again."`
	Filters         []edgeFilter `json:"filters" doc:"The filters that are active on it."`
	AcknowledgedAt  *time.Time   `json:"acknowledged_at,omitempty" doc:"When it acknowledged its revision."`

	FailingSite   string         `json:"failing_site,omitempty" doc:"The domain whose origin last_error is about, if it is about one."`
	OriginServers []originServer `json:"origin_servers,omitempty" doc:"The servers of sites as this edge finds them, failing ones first; 256 at most."`
}

// originServer is the state of a server of a site on an edge.
type originServer struct {
	Domain       string     `json:"domain"`
	Path         string     `json:"path,omitempty" doc:"The path whose requests it gets; absent: those of the whole site."`
	URL          string     `json:"url"`
	FailingSince *time.Time `json:"failing_since,omitempty" doc:"Since when it is left out; absent: it gets requests."`
	Failure      string     `json:"failure,omitempty" doc:"Why it is left out."`
}

func showOriginServers(reported []*feedpb.OriginServer) (servers []originServer) {
	for _, server := range reported {
		shown := originServer{
			Domain: server.GetDomain(), Path: server.GetPath(), URL: server.GetUrl(), Failure: server.GetFailure(),
		}
		if since := server.GetFailingSince(); since != 0 {
			shown.FailingSince = new(time.Unix(0, since).UTC())
		}
		servers = append(servers, shown)
	}
	return servers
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

	SilentNodes []string `json:"silent_nodes,omitempty" doc:"Control nodes that did not respond. Edges that are connected to them are missing from the list."`

	Workers []workerBody `json:"workers" doc:"The edges that run as WebAssembly in somebody else's runtime, sorted by name. They follow changes within seconds, and are not waited for."`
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
	), s.listFleet)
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

func (s *Service) listFleet(ctx context.Context, _ *struct{}) (*fleetOutput, error) {
	fleet, _, err := s.readFleet(ctx)
	if err != nil {
		return nil, err
	}
	return &fleetOutput{Body: *fleet}, nil
}

func (s *Service) forgetEdge(ctx context.Context, in *forgetEdgeInput) (*endpoint.ChangeResult, error) {
	if !utf8.ValidString(in.ID) {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no such lost edge")
	}
	request := endpoint.NewRequest(in.WriteInput, http.StatusNoContent, "DELETE /v1/fleet", in.ID)
	return s.ChangeWithoutBody(ctx, request, &statepb.Operation{
		Operation: &statepb.Operation_ForgetEdge{ForgetEdge: &statepb.ForgetEdge{Id: in.ID}},
	})
}

// readFleet returns the fleet, and a channel that is closed when this node's edges have changed. It reads only this
// node's state: the list must not wait for a leader.
func (s *Service) readFleet(ctx context.Context) (*fleetBody, <-chan struct{}, error) {
	head, changed, err := s.Backend.Fleet()
	if err != nil {
		return nil, nil, err
	}
	certificates, err := s.domains.ReadCertificates(ctx, s.Backend.ReadLocal)
	if err != nil {
		return nil, nil, err
	}
	lost, err := endpoint.Local(ctx, s.Core, s.lostEdges)
	if err != nil {
		return nil, nil, err
	}
	census := s.Backend.Census()
	connected := census.Edges
	workers, err := s.readWorkers(ctx, s.Backend.ReadLocal, connected)
	if err != nil {
		return nil, nil, err
	}
	connections := map[string]int{}
	for _, edge := range connected {
		connections[edge.ID]++
	}
	isInOrder := func(c domains.ManagedCertificate) bool { return c.HeldUp == nil && c.State != "expired" }
	isBack := func(edge lostEdge) bool { return connections[edge.ID] > 0 }
	fleet := &fleetBody{
		Head:         head,
		Certificates: slices.DeleteFunc(certificates, isInOrder),
		Edges:        []edgeBody{},
		Lost:         slices.DeleteFunc(lost, isBack),
		Workers:      workers,
		SilentNodes:  census.Silent,
	}
	now := time.Now()
	for _, edge := range connected {
		body := showEdge(&edge, head, now)
		body.Duplicate = connections[edge.ID] > 1
		fleet.Edges = append(fleet.Edges, body)
	}
	return fleet, changed, nil
}

func (s *Service) lostEdges(r raftstore.Reader) ([]lostEdge, error) {
	known, err := state.KnownEdges(r)
	if err != nil {
		return nil, err
	}
	lost := []lostEdge{}
	for _, edge := range known {
		if edge.GetLostSince() == 0 {
			continue
		}
		expired, err := state.MustRejoin(r, edge.GetId(), s.Now())
		if err != nil {
			return nil, err
		}
		since := endpoint.Time(edge.GetLostSince())
		lost = append(lost, lostEdge{ID: edge.GetId(), Version: edge.GetVersion(), Since: since, Expired: expired})
	}
	return lost, nil
}

func showEdge(edge *feed.Edge, head link.Revision, now time.Time) edgeBody {
	body := edgeBody{
		ID:              edge.ID,
		Version:         edge.Version,
		ConnectedAt:     edge.ConnectedAt.UTC(),
		Revision:        edge.Revision,
		Relay:           edge.Relay,
		Supplies:        edge.Level >= feed.LevelWorkers,
		IOUring:         edge.IOUring,
		Node:            edge.Node,
		Via:             append([]string{}, edge.Via...),
		Visits:          edge.Visits,
		Errors:          edge.Failures,
		VisitsPerSecond: edge.VisitRate,
		ErrorsPerSecond: edge.FailureRate,
		RedirectMS:      edge.RedirectTime.Seconds() * 1e3,
		LastError:       edge.LastError,
		RepairedBuckets: edge.RepairedBuckets,
		Filters:         []edgeFilter{},
		OriginServers:   showOriginServers(edge.OriginServers),
	}
	body.FailingSite = feed.TroubledSite(edge.LastError)
	if edge.Revision.Compare(head) < 0 {
		body.LagRevisions = head.Index - min(edge.Revision.Index, head.Index)
	}
	if !edge.BehindSince.IsZero() {
		lag := now.Sub(edge.BehindSince)
		body.LagSeconds = max(lag.Seconds(), 0)
		body.Stale = lag >= staleAfter
	}
	if !edge.StaleSince.IsZero() { // The node that it follows may lack the same changes.
		body.LagSeconds = max(now.Sub(edge.StaleSince).Seconds(), body.LagSeconds)
		body.Stale = true
	}
	if !edge.AcknowledgedAt.IsZero() {
		body.AcknowledgedAt = new(edge.AcknowledgedAt.UTC())
	}
	for _, filter := range edge.Filters {
		body.Filters = append(body.Filters, edgeFilter{
			Name:    filter.GetName(),
			Version: filter.GetVersion(),
			Hash:    hex.EncodeToString(filter.GetHash()),
			Canary:  filter.GetCanary(),
			Error:   filter.GetError(),
		})
		if filter.GetError() != "" && body.LastError == "" {
			body.LastError = filter.GetName() + ": " + filter.GetError()
		}
	}
	return body
}
