package fleet

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/cluster"
	"suodi/control/state/statepb"
)

// Cluster manages the nodes of the control plane. Any node accepts changes and forwards them to the
// leader.
type Cluster interface {
	// Describe returns the status of the cluster as this node sees it. It waits at most a second
	// for the other nodes.
	Describe(ctx context.Context) (*cluster.Status, error)
	// RemoveNode removes a node permanently.
	RemoveNode(ctx context.Context, id string) error
	// Lead makes a node the leader; when id is empty, any other node.
	Lead(ctx context.Context, id string) error
	// SetVoters sets how many voters there should be.
	SetVoters(ctx context.Context, voters int) error
	// Finalization returns the operation that finalizes an upgrade, after which older versions of
	// the program cannot be started; nil when there is nothing to finalize.
	Finalization(ctx context.Context) (*statepb.Operation, error)
	// Backup returns a consistent copy of all data of the cluster, and its size in bytes. The
	// caller must close it.
	Backup(ctx context.Context) (io.ReadCloser, int64, error)
}

// ClusterStatus is the cluster as the API returns it.
type ClusterStatus cluster.Status

type clusterOutput struct {
	Body *ClusterStatus
}

type nodeInput struct {
	ID string `path:"id" maxLength:"128"`
}

type leadInput struct {
	Body struct {
		Node string `json:"node,omitempty" maxLength:"128" doc:"Id of the new leader; default: any other voter."`
	}
}

type votersInput struct {
	Body struct {
		Voters int `json:"voters" enum:"1,3,5,7" doc:"Number of control nodes that vote."`
	}
}

func (s *Service) registerCluster(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"get-cluster", "GET /v1/cluster", "cluster",
		"Show the control nodes",
	), s.getCluster)
	endpoint.Register(to, endpoint.Operation(
		"remove-node", "DELETE /v1/cluster/nodes/{id}", "cluster",
		"Remove a control node permanently",
	), s.removeNode)
	endpoint.Register(to, endpoint.Operation(
		"transfer-leadership", "POST /v1/cluster/leader", "cluster",
		"Transfer leadership to another control node",
	), s.transferLeadership)
	endpoint.Register(to, endpoint.Operation(
		"set-voters", "PUT /v1/cluster/voters", "cluster",
		"Set the number of control nodes that vote",
	), s.setVoters)
	finalize := endpoint.Operation(
		"finalize-cluster", "POST /v1/cluster/finalize", "cluster",
		"Finalize an upgrade",
	)
	finalize.Description = "Activates the newest cluster version that all control nodes support, and the features that depend on it. " +
		"After that, older releases can no longer use the data. This happens automatically 24 hours after the last node is upgraded."
	endpoint.Register(to, finalize, s.finalizeCluster)
	backup := endpoint.Operation(
		"back-up-cluster", "GET /v1/cluster/backup", "cluster",
		"Back up all cluster data",
	)
	backup.Description = "A consistent copy of all data, including secrets, with checksums. `suodi cluster restore` creates a cluster from it."
	backup.Responses = endpoint.FileOf("The backup.", "application/octet-stream")
	endpoint.Register(to, backup, s.backUpCluster)
}

func (s *Service) getCluster(ctx context.Context, _ *struct{}) (*clusterOutput, error) {
	status, err := s.nodes.Describe(ctx)
	if err != nil {
		return nil, err
	}
	for i, hint := range status.Hints {
		status.Hints[i] = endpoint.ToReader(ctx, hint)
	}
	return &clusterOutput{Body: (*ClusterStatus)(status)}, nil
}

// changeCluster makes a change that is not a command, and answers with the cluster as it is then. The backend does not
// see such a change, so a dry run has to end here.
func (s *Service) changeCluster(ctx context.Context, change func() error) (*clusterOutput, error) {
	if endpoint.CallerOf(ctx).IsDryRun() {
		return nil, endpoint.ErrDryRun
	}
	if err := change(); err != nil {
		return nil, err
	}
	return s.getCluster(ctx, nil)
}

func (s *Service) removeNode(ctx context.Context, in *nodeInput) (*clusterOutput, error) {
	return s.changeCluster(ctx, func() error { return s.nodes.RemoveNode(ctx, in.ID) })
}

func (s *Service) transferLeadership(ctx context.Context, in *leadInput) (*clusterOutput, error) {
	return s.changeCluster(ctx, func() error { return s.nodes.Lead(ctx, in.Body.Node) })
}

func (s *Service) setVoters(ctx context.Context, in *votersInput) (*clusterOutput, error) {
	return s.changeCluster(ctx, func() error { return s.nodes.SetVoters(ctx, in.Body.Voters) })
}

func (s *Service) finalizeCluster(ctx context.Context, _ *struct{}) (*clusterOutput, error) {
	operation, err := s.nodes.Finalization(ctx)
	if err != nil {
		return nil, err
	}
	if operation != nil {
		command := &statepb.Command{Actor: endpoint.Actor(ctx), Operations: []*statepb.Operation{operation}}
		if _, err := s.Backend.Propose(ctx, command); err != nil {
			return nil, err
		}
	}
	return s.getCluster(ctx, nil)
}

func (s *Service) backUpCluster(ctx context.Context, _ *struct{}) (*huma.StreamResponse, error) {
	backup, size, err := s.nodes.Backup(ctx)
	if err != nil {
		return nil, err
	}
	now := s.Now() // Backups are dated by the cluster's time.
	return &huma.StreamResponse{Body: func(answer huma.Context) {
		answer.SetHeader("Content-Type", "application/octet-stream")
		answer.SetHeader("Content-Length", strconv.FormatInt(size, 10))
		answer.SetHeader("Date", now.UTC().Format(http.TimeFormat))
		// If it fails, the client notices by the length.
		_, err := io.Copy(answer.BodyWriter(), backup)
		if err := errors.Join(err, backup.Close()); err != nil {
			s.Log(ctx).Warn("cannot complete backup", "error", err)
		}
	}}, nil
}
