package fleet

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/protocol/worker"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// workerBody is a worker as the API returns it, without its token.
type workerBody struct {
	Name    string   `json:"name"`
	Domains []string `json:"domains" doc:"The domains that its token may read, sorted."`
	TokenID string   `json:"token_id" doc:"The first eight bytes of the SHA-256 of its token, in hexadecimal."`

	Version        string     `json:"version,omitempty" doc:"Version of the module that asked last."`
	Visits         uint64     `json:"visits" doc:"Visits that it has reported to the connected edges since their processes started."`
	HandedOn       uint64     `json:"handed_on" doc:"How many of these visits it handed on to an edge."`
	AskedAt        *time.Time `json:"asked_at,omitempty" doc:"When it last asked for changes, which it only does while it has visits; absent: it has asked none of the connected edges since their processes started."`
	DataAgeSeconds *float64   `json:"data_age_seconds,omitempty" doc:"Age of the data of its most recent instance, in seconds: it may lack changes that are newer; absent: as for asked_at."`

	CreatedBy string `json:"created_by" doc:"Id of the user or token that created it."`
	Creator   string `json:"created_by_name,omitempty" doc:"Name of that user or token; absent: the name has been erased."`
	endpoint.Changed
}

type newWorkerBody struct {
	Worker workerBody `json:"worker"`
	Token  string     `json:"token" doc:"The worker's token. It is not shown again."`
}

// WorkerFields are what can be changed of a worker.
type WorkerFields struct {
	Domains []string `json:"domains" minItems:"1" maxItems:"1000" doc:"Registered domains that its token may read."`
}

type createWorkerInput struct {
	endpoint.WriteInput
	Body struct {
		Name string `json:"name" pattern:"^[a-z][a-z0-9-]{0,62}$" doc:"Lower-case letters, digits and -, starting with a letter."`
		WorkerFields
		ReplaceToken bool `json:"replace_token,omitempty" doc:"If a worker of this name exists, give it these domains and a new token, which ends its old one. Without this, the request fails with 409."`
	}
	RawBody []byte
}

type listWorkersOutput struct {
	Body struct {
		Workers  []workerBody `json:"workers" doc:"Sorted by name."`
		OldEdges []string     `json:"old_edges" doc:"Ids of the connected edges that are too old to supply workers, or are behind a relay that is too old to say."`
	}
}

func (s *Service) registerWorkers(to *endpoint.Operations) {
	create := endpoint.Operation("create-worker", "POST /v1/workers", "workers", "Create a worker and its token")
	create.DefaultStatus = http.StatusCreated
	create.Description = fmt.Sprintf("There may be %d workers.", state.MaxWorkers)
	endpoint.Register(to, create, s.createWorker)
	list := endpoint.Operation("list-workers", "GET /v1/workers", "workers", "List the workers")
	endpoint.Register(to, list, s.listWorkers)
	get := endpoint.Operation("get-worker", "GET /v1/workers/{name}", "workers", "Get a worker")
	endpoint.Register(to, get, s.getWorker)
	put := endpoint.Operation("put-worker", "PUT /v1/workers/{name}", "workers", "Change a worker's domains")
	put.Description = "The worker must exist, and keeps its token."
	endpoint.Register(to, put, endpoint.PutOne(s.Core, "PUT /v1/workers", s.checkWorker, s.getWorker))
	revoke := endpoint.Operation("revoke-worker", "DELETE /v1/workers/{name}", "workers", "Revoke a worker")
	revoke.DefaultStatus = http.StatusNoContent
	revoke.Description = "Edges refuse its token from then on, and it is no longer listed."
	endpoint.Register(to, revoke, endpoint.DeleteOne(s.Core, "DELETE /v1/workers", deleteWorker))
}

func (s *Service) createWorker(ctx context.Context, in *createWorkerInput) (*endpoint.Created[newWorkerBody], error) {
	if in.IdempotencyKey != "" {
		return nil, endpoint.Problem(http.StatusBadRequest,
			"Idempotency-Key: a worker's token is shown only once, so creating it cannot be retried; leave the header out")
	}
	domains, err := s.checkWorkerDomains(ctx, in.Body.Domains)
	if err != nil {
		return nil, err
	}
	token := worker.NewToken()
	stored := &statepb.Worker{Name: in.Body.Name, TokenHash: worker.TokenHash(token), Domains: domains}
	put := &statepb.PutWorker{Worker: stored, ReplaceToken: in.Body.ReplaceToken}
	op := &statepb.Operation{Operation: &statepb.Operation_PutWorker{PutWorker: put}}
	outcome, result, err := s.Change(ctx, endpoint.NewRequest(in.WriteInput, http.StatusCreated), op)
	if outcome.GetRefusal() == statepb.Refusal_REFUSAL_EXISTS {
		return nil, endpoint.FieldProblem(http.StatusConflict, "name", in.Body.Name,
			"belongs to another worker; choose another, or replace that worker's token with replace_token")
	}
	if err != nil {
		return nil, err
	}
	created, err := s.getWorker(ctx, &endpoint.NamePath{Name: in.Body.Name})
	if err != nil {
		return nil, err
	}
	body := newWorkerBody{Worker: created.Body, Token: token}
	return endpoint.AnswerCreated(result, body, "workers", in.Body.Name), nil
}

func (s *Service) checkWorker(
	ctx context.Context, in *endpoint.PutInput[WorkerFields], expected *feedpb.Revision,
) (*statepb.Operation, error) {
	domains, err := s.checkWorkerDomains(ctx, in.Body.Domains)
	if err != nil {
		return nil, err
	}
	put := &statepb.PutWorker{Worker: &statepb.Worker{Name: in.Name, Domains: domains}, Expected: expected}
	return &statepb.Operation{Operation: &statepb.Operation_PutWorker{PutWorker: put}}, nil
}

// checkWorkerDomains returns registered domains as they are stored: sorted, and each once.
func (s *Service) checkWorkerDomains(ctx context.Context, given []string) (names []string, err error) {
	registered, err := endpoint.Latest(ctx, s.Core, state.Domains)
	if err != nil {
		return nil, err
	}
	for i, text := range given {
		domain, err := link.ParseDomain(text)
		isIt := func(d state.Domain) bool { return d.GetName() == string(domain) }
		if err != nil || !slices.ContainsFunc(registered, isIt) {
			return nil, endpoint.InvalidField(fmt.Sprintf("domains[%d]", i), text,
				"is not registered; PUT /v1/domains/{domain} registers it")
		}
		names = append(names, string(domain))
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

func deleteWorker(name string, expected *feedpb.Revision) *statepb.Operation {
	remove := &statepb.DeleteWorker{Name: name, Expected: expected}
	return &statepb.Operation{Operation: &statepb.Operation_DeleteWorker{DeleteWorker: remove}}
}

func (s *Service) listWorkers(ctx context.Context, _ *struct{}) (*listWorkersOutput, error) {
	edges := s.Backend.Edges()
	workers, err := s.readWorkers(ctx, s.Backend.ReadLatest, edges)
	if err != nil {
		return nil, err
	}
	out := &listWorkersOutput{}
	out.Body.Workers = workers
	out.Body.OldEdges = append([]string{}, feed.LevelWorkers.Below(edges)...)
	return out, nil
}

func (s *Service) getWorker(ctx context.Context, in *endpoint.NamePath) (*endpoint.Output[workerBody], error) {
	workers, err := s.readWorkers(ctx, s.Backend.ReadLatest, s.Backend.Edges())
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(workers, func(w workerBody) bool { return w.Name == in.Name })
	if i < 0 {
		return nil, endpoint.Problem(http.StatusNotFound, "there is no worker "+in.Name)
	}
	return endpoint.Answer(endpoint.Found(workers[i].Revision), workers[i]), nil
}

// readWorkers returns all workers, with what some edges report of them.
func (s *Service) readWorkers(ctx context.Context, read endpoint.ReadFunc, edges []feed.Edge) ([]workerBody, error) {
	activities := feed.WorkerActivities(edges)
	workers := []workerBody{}
	err := read(ctx, func(r raftstore.Reader) error {
		stored, err := state.Workers(r)
		if err != nil || len(stored) == 0 {
			return err
		}
		view, err := s.Catalog.Read(r)
		if err != nil {
			return err
		}
		for _, w := range stored {
			workers = append(workers, showWorker(w, activities[w.GetName()], view.Actors))
		}
		return nil
	})
	return workers, err
}

// showWorker converts a worker. Actors has the names of users and tokens, by their ids.
func showWorker(w state.Worker, activity feed.WorkerActivity, actors map[string]string) workerBody {
	body := workerBody{
		Name:      w.GetName(),
		Domains:   w.GetDomains(),
		TokenID:   worker.TokenID(w.GetTokenHash()),
		CreatedBy: w.GetCreatedBy(),
		Creator:   actors[w.GetCreatedBy()],
		Changed:   endpoint.ChangedOf(actors, w, w.Revision),
	}
	body.Version = activity.Version
	body.Visits = activity.Visits
	body.HandedOn = activity.HandedOn
	if !activity.AskedAt.IsZero() {
		body.AskedAt = new(activity.AskedAt.UTC())
		body.DataAgeSeconds = new(max(time.Since(activity.DataFrom).Seconds(), 0))
	}
	return body
}
