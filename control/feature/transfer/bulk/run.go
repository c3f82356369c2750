package bulk

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
)

// The kinds of jobs, as in API paths and messages.
const (
	importKind = "import"
	editKind   = "edit"
)

// run is a job that runs on this node, or a finished dry run.
type run struct {
	*Jobs
	kind  string
	id    string
	actor string // id of the token that began it
	dry   bool
	// compares marks a comparison with another service, which does not count as an
	// import.
	compares bool
	links    *catalog.Checker
	cancel   context.CancelCauseFunc

	bytes atomic.Int64 // read of the file

	mu      sync.Mutex
	job     *statepb.Import    // as returned by the last command; for a dry run, the expected result
	notes   []*statepb.RowNote // for a dry run; those of other jobs are in the state
	ignored []string           // unknown columns, set when the first row has been read

	understood []string // how the file was read
	columns    []exchange.Column
	ruleSets   []RuleSet
	tried      dryRunLinks // for a dry run; has its own lock
	samples    []Sample    // for a dry run
	elsewhere  []Elsewhere // for a dry run
}

// Job is an import or edit, with its progress.
type Job struct {
	*statepb.Import
	DryRun bool
	// The following fields are only set on the node that runs the job.
	Bytes   int64    // read from the file since the import was started or resumed
	Ignored []string // columns that are not fields of links
	// Understood says how ambiguities in the file were interpreted.
	Understood []string
	Columns    []exchange.Column // of a table
	RuleSets   []RuleSet
	// Samples are the first valid rows of a dry run.
	Samples []Sample
	// Elsewhere are the domains of a dry run's links that are not registered here.
	Elsewhere []Elsewhere

	notes []*statepb.RowNote // of a dry run
}

// IsEdit reports whether the job is an edit, not an import.
func (j *Job) IsEdit() bool { return j.GetFormat() == state.EditFormat }

// IsRunning reports whether the job has not ended.
func (j *Job) IsRunning() bool { return j.GetStatus() == statepb.ImportStatus_IMPORT_STATUS_RUNNING }

// current returns a copy of the job.
func (r *run) current() *Job {
	r.mu.Lock()
	defer r.mu.Unlock()
	return &Job{
		Import:     proto.CloneOf(r.job),
		DryRun:     r.dry,
		Bytes:      r.bytes.Load(),
		Ignored:    r.ignored,
		Understood: r.understood,
		Columns:    r.columns,
		RuleSets:   slices.Clone(r.ruleSets),
		notes:      slices.Clone(r.notes),
		Samples:    slices.Clone(r.samples),
		Elsewhere:  r.elsewhereNow(),
	}
}

// begin creates the job in the state, or resumes it.
func (r *run) begin(ctx context.Context, op *statepb.BeginImport) error {
	op.Node = r.node
	return r.follow(r.propose(ctx, r.actor, &statepb.Operation{Operation: &statepb.Operation_BeginImport{BeginImport: op}}))
}

// end records how the job ended, even if the client has disconnected.
func (r *run) end(ctx context.Context, status statepb.ImportStatus, reason string) error {
	if r.dry {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.job.Status, r.job.Reason, r.job.UpdatedAt = status, reason, time.Now().UnixNano()
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	return r.follow(r.propose(ctx, r.actor, endOperation(r.id, status, reason)))
}

func endOperation(id string, status statepb.ImportStatus, reason string) *statepb.Operation {
	return &statepb.Operation{Operation: &statepb.Operation_EndImport{EndImport: &statepb.EndImport{Id: id, Status: status, Reason: reason}}}
}

// follow updates the job from the outcome of a command.
func (r *run) follow(out *statepb.Outcome, err error) error {
	if err == nil {
		err = state.Refused(out)
	}
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.job = out.GetImport()
	return nil
}

// send proposes an operation with some rows.
func (r *run) send(ctx context.Context, op *statepb.ImportLinks) error {
	out, err := r.propose(ctx, r.actor, &statepb.Operation{Operation: &statepb.Operation_ImportLinks{ImportLinks: op}})
	if err != nil {
		return err
	}
	switch out.GetRefusal() {
	case statepb.Refusal_REFUSAL_NO_IMPORT:
		return errCancelled
	case statepb.Refusal_REFUSAL_CHANGED:
		return errChanged
	}
	if err := state.Refused(out); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if now := out.GetImport(); processed(now) > processed(r.job) { // outcomes may arrive out of order
		r.job = now
	}
	return nil
}

// processed returns how many rows a job has processed.
func processed(job *statepb.Import) uint64 {
	return job.GetCreated() + job.GetUpdated() + job.GetUnchanged() + job.GetSkipped() + job.GetFailed()
}
