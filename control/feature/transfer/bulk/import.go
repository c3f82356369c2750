package bulk

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"sync"
	"time"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// File is a file that is being uploaded.
type File interface {
	io.Reader
	// Stop makes reads return, including one that is blocked.
	Stop()
}

// Import has the file to import, and the options.
type Import struct {
	ID      string
	Actor   string           // id of the token
	Links   *catalog.Checker // what rows are checked against; Import sets AcceptRetired
	File    File
	Size    uint64 // of the file in bytes; 0: unknown
	Hash    string // SHA-256 of the file in hexadecimal; "": unknown, and the import cannot be resumed
	Options exchange.Options
	// Parameters identify the import together with the hash and the format: an import is only
	// resumed by a request with the same ones.
	Parameters [][]string
	Conflict   statepb.Conflict
	Template   *state.Template // for fields that rows leave out; nil: none
	Tags       []string        // for new links, besides those in their rows
	// PutRules puts a rule set in force that Options.Filters has admitted, or says what would become of it.
	PutRules func(context.Context, exchange.RuleSet) (RuleSet, error)
	DryRun   bool
	// Compare has a dry run compare the links with another service instead of showing the result; nil: do not.
	Compare *Comparison
}

// RuleSet is what has become of the patterns that a file has for one domain.
type RuleSet struct {
	Filter   string   `json:"filter" doc:"Name of the filter."`
	Domain   string   `json:"domain"`
	Rows     int      `json:"rows" doc:"Number of rows that it has rules of."`
	Outcome  string   `json:"outcome" enum:"created,updated,unchanged,skipped" doc:"What the import did with the filter, or would do."`
	Warnings []string `json:"warnings,omitempty" doc:"How it would refuse or divert many people."`
}

// importRun is a running import.
type importRun struct {
	*run
	reader   *exchange.Reader
	file     *countedFile
	conflict statepb.Conflict
	template *state.Template
	none     link.Link // stands for links that do not exist; never changed
	spare    sync.Pool // of *[]row, for chunks: each takes megabytes
	tags     []string
	order    importOrder
	later    []chunk             // for the end of the import; guarded by run.mu
	ahead    map[link.Key]string // destinations in these chunks, once all others are imported
}

// countedFile counts and hashes the bytes read from a file.
type countedFile struct {
	File
	hash hash.Hash
	job  *run
}

func (f *countedFile) Read(p []byte) (int, error) {
	n, err := f.File.Read(p)
	f.hash.Write(p[:n])
	f.job.bytes.Add(int64(n))
	return n, err
}

// Import runs an import until it ends. Failed rows are reported as notes of the job, not as errors.
func (j *Jobs) Import(ctx context.Context, in Import) (*Job, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	in.Links.AcceptRetired = true
	job := &run{
		Jobs: j, kind: importKind, id: in.ID, actor: in.Actor, dry: in.DryRun, compares: in.Compare != nil, links: in.Links, cancel: cancel,
		job: &statepb.Import{
			Id: in.ID, Name: in.Options.Name, Format: string(in.Options.Format), Size: in.Size, StartedAt: time.Now().UnixNano(), StartedBy: in.Actor,
			Status: statepb.ImportStatus_IMPORT_STATUS_RUNNING,
		},
	}
	if err := j.local.add(job); err != nil {
		return nil, err
	}
	defer j.local.remove(job)
	job.tried.trial.Grant = in.Links.Grant
	defer job.tried.forget()
	m := &importRun{run: job, file: &countedFile{File: in.File, hash: sha256.New(), job: job}, conflict: in.Conflict, template: in.Template, tags: in.Tags}
	var err error
	in.Options.Zone, in.Options.Size = in.Links.TimeZones(), in.Size
	in.Options.Default = m.defaultDomain()
	in.Options.IsSite = func(domain link.Domain) bool { return in.Links.Domains[domain].GetOrigin() != nil }
	if m.reader, err = exchange.NewReader(m.file, in.Options); err != nil {
		if unclear := (*exchange.ColumnsError)(nil); errors.As(err, &unclear) {
			return nil, err
		}
		return nil, &Error{Invalid, err.Error()}
	}
	defer func() { _ = m.reader.Close() }() // it was only read
	m.mu.Lock()
	m.understood, m.columns = m.reader.Understood(), m.reader.Columns()
	m.job.Format = string(m.reader.Format())
	m.mu.Unlock()
	if !in.DryRun {
		if done, err := m.start(ctx, &in); err != nil || done {
			return m.current(), err
		}
	}
	if in.Compare != nil {
		err = m.compareRows(ctx, in.Compare)
	} else {
		err = m.importRows(ctx)
	}
	m.mu.Lock()
	m.understood = m.reader.Understood() // complete by now
	m.mu.Unlock()
	if err == nil && in.Hash != "" && in.Hash != hex.EncodeToString(m.file.hash.Sum(nil)) {
		err = errOtherFile
	}
	if err == nil {
		err = m.putRules(ctx, in.PutRules)
	}
	if err == nil && in.DryRun { // with the hash, the import that follows can be resumed
		m.mu.Lock()
		m.job.File = m.file.hash.Sum(nil)
		m.mu.Unlock()
	}
	if err := m.finish(ctx, err); err != nil {
		return nil, err
	}
	return m.current(), nil
}

// putRules puts the file's rule sets in force. That comes last: before its links exist, patterns would take their
// addresses, and browsers remember that.
func (m *importRun) putRules(ctx context.Context, put func(context.Context, exchange.RuleSet) (RuleSet, error)) error {
	if err := m.withdrawFailed(ctx); err != nil {
		return err
	}
	for _, set := range m.reader.RuleSets() {
		done, err := put(ctx, set)
		if err != nil {
			return &Error{Conflict, fmt.Sprintf("the links have been imported, but not the rule set %s: %v", set.Name, err)}
		}
		m.mu.Lock()
		m.ruleSets = append(m.ruleSets, done)
		m.mu.Unlock()
	}
	return nil
}

// withdrawFailed takes the rules of rows whose links have failed out of the rule sets.
func (m *importRun) withdrawFailed(ctx context.Context) error {
	job := m.current()
	if len(m.reader.RuleSets()) == 0 || job.GetFailed() == 0 {
		return nil
	}
	if err := m.store.ReadLatest(ctx, func(raftstore.Reader) error { return nil }); err != nil {
		return err // This node may not have the last notes yet.
	}
	failed := map[uint64]bool{}
	err := m.EachNote(ctx, job, func(note *statepb.RowNote) bool {
		failed[note.GetRow()] = failed[note.GetRow()] || note.GetFailed()
		return true
	})
	m.reader.Withdraw(failed)
	return err
}

// request returns the SHA-256 that identifies an import: it is the same for all requests that may
// resume it.
func (in *Import) request(format exchange.Format) []byte {
	h := sha256.New()
	lists := append([][]string{append([]string{in.Hash, string(format)}, in.Parameters[0]...)}, in.Parameters[1:]...)
	for _, list := range lists {
		h.Write(fmt.Appendf(nil, "%d", len(list)))
		for _, text := range list {
			h.Write(fmt.Appendf(nil, ":%d:%s", len(text), text))
		}
	}
	return h.Sum(nil)
}

// start creates or resumes the job; done reports that it was completed before.
func (m *importRun) start(ctx context.Context, in *Import) (done bool, err error) {
	sum, err := hex.DecodeString(in.Hash)
	if err != nil {
		return false, &Error{Invalid, "the hash is not hexadecimal: " + err.Error()}
	}
	format := m.reader.Format()
	if err := m.begin(ctx, &statepb.BeginImport{
		Id: in.ID, Request: in.request(format), File: sum, Name: in.Options.Name, Format: string(format), Size: in.Size,
	}); err != nil {
		return false, err
	}
	job := m.current()
	if job.GetRows() > 0 && in.Hash == "" && job.IsRunning() {
		return false, &Error{Conflict, "import " + in.ID + " was started without a hash and cannot be resumed; use another id"}
	}
	if job.GetStatus() == statepb.ImportStatus_IMPORT_STATUS_DONE {
		_, _ = io.Copy(io.Discard, m.file) // so that the client finishes sending and reads the response
		return true, nil
	}
	return false, nil
}

// finish records how the job ended, given what importing its rows returned, and returns
// the error of the import.
func (m *importRun) finish(ctx context.Context, err error) error {
	var file *fileError
	isFile := errors.As(err, &file)
	status, reason, answer := statepb.ImportStatus_IMPORT_STATUS_DONE, "", error(nil)
	switch {
	case err == nil:
	case errors.Is(err, errOtherFile):
		status, reason = statepb.ImportStatus_IMPORT_STATUS_FAILED, err.Error()
		answer = &Error{Invalid, reason + "; its rows have already been imported"}
	case errors.Is(err, errCancelled):
		status, reason, answer = statepb.ImportStatus_IMPORT_STATUS_STOPPED, "cancelled", &Error{Conflict, "the import was cancelled"}
	case ctx.Err() != nil || isInterrupted(err):
		status, reason, answer = statepb.ImportStatus_IMPORT_STATUS_STOPPED, "the client disconnected", &Error{
			Stalled,
			"the upload of the file was interrupted",
		}
	case isFile:
		status, reason = statepb.ImportStatus_IMPORT_STATUS_FAILED, file.Error()
		answer = &Error{Invalid, fmt.Sprintf("the file cannot be read after row %d: %s", file.row, file)}
	default:
		status, reason, answer = statepb.ImportStatus_IMPORT_STATUS_FAILED, err.Error(), err
	}
	failed := m.end(ctx, status, reason)
	if answer != nil {
		return answer
	}
	return failed
}

// isInterrupted reports whether an error means that the client stopped sending the file.
func isInterrupted(err error) bool {
	var file *fileError
	var timeout interface{ Timeout() bool }
	return errors.As(err, &file) && (errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, &timeout) && timeout.Timeout())
}
