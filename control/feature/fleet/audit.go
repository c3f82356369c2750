package fleet

import (
	"bufio"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/access/auth"
	"suodi/control/api/chinese"
	"suodi/control/api/endpoint"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

type listAuditInput struct {
	Token  string    `query:"token" maxLength:"64" doc:"Only changes by this user (id or name) or token (id), or by the control plane itself (system)."`
	Entity string    `query:"entity" maxLength:"2300" doc:"Only changes to this entity, such as go.example.com/slug; a * at the end matches anything that follows. For a large batch, only the first few entities are recorded."`
	From   time.Time `query:"from" doc:"Only records at or after this time."`
	To     time.Time `query:"to" doc:"Only records before this time."`
	Cursor string    `query:"cursor" doc:"next_cursor of the previous page."`
	Limit  int       `query:"limit" default:"50" minimum:"1" maximum:"1000" doc:"Maximum number of records per page."`
}

// auditRecord is a record with the name of who made the change, which records do not have: it can be
// forgotten.
type auditRecord struct {
	*auth.Record
	Name string `json:"actor_name,omitempty" doc:"Name of the user or token, even after removal; absent: the name has been erased, or the control plane made the change. Not part of the record's hash."`
}

type listAuditOutput struct {
	Body struct {
		Records    []auditRecord `json:"records" doc:"Newest first. A page may be short or empty without being the last."`
		NextCursor string        `json:"next_cursor,omitempty" doc:"Cursor for the next page; absent on the last."`
	}
}

// auditState is the result of verifying the log.
type auditState struct {
	OK      bool   `json:"ok" doc:"Whether every record is unchanged and none is missing."`
	Problem string `json:"problem,omitempty" doc:"What is wrong with the first record that fails verification."`
	Records uint64 `json:"records" doc:"Number of records kept."`
	First   uint64 `json:"first" doc:"Number of the oldest record."`
	Anchor  string `json:"anchor" doc:"Hash of the record before the oldest one kept."`
	Head    string `json:"head" doc:"Hash of the newest record. Store it elsewhere to prove later that no record up to this one was changed."`
}

type verifyAuditOutput struct {
	Body auditState
}

// AuditRetention is how much of the log is kept. The bounds are those of package state.
type AuditRetention struct {
	Records int `json:"records" minimum:"1000" maximum:"1000000000" doc:"Maximum number of records kept."`
	Bytes   int `json:"bytes" minimum:"1048576" maximum:"1099511627776" doc:"Maximum size of the records kept, in bytes."`
}

type auditRetentionOutput struct {
	Body AuditRetention
}

type putAuditRetentionInput struct {
	endpoint.WriteInput
	Body    AuditRetention
	RawBody []byte
}

func (s *Service) registerAuditLog(to *endpoint.Operations) {
	endpoint.Register(to, endpoint.Operation(
		"list-audit", "GET /v1/audit", "audit",
		"List the records of the audit log, newest first",
	), s.listAudit)
	endpoint.Register(to, endpoint.Operation(
		"verify-audit", "GET /v1/audit/verify", "audit",
		"Verify that the audit log is complete and unchanged",
	), s.verifyAudit)
	export := endpoint.Operation(
		"export-audit", "GET /v1/audit/export", "audit",
		"Export the audit log as NDJSON, oldest first",
	)
	export.Responses = endpoint.TextOf("One record per line.", "application/x-ndjson")
	endpoint.Register(to, export, s.exportAudit)
	endpoint.Register(to, endpoint.Operation(
		"get-audit-retention", "GET /v1/audit/retention", "audit",
		"Show how much of the audit log is kept",
	), s.getAuditRetention)
	endpoint.Register(to, endpoint.Operation(
		"put-audit-retention", "PUT /v1/audit/retention", "audit",
		"Set how much of the audit log is kept",
	), s.putAuditRetention)
}

// query returns what a request asks for, but for whose changes.
func (in *listAuditInput) query() (state.AuditQuery, error) {
	query := state.AuditQuery{Entity: in.Entity, Limit: in.Limit}
	if !in.From.IsZero() {
		query.From = in.From.UnixNano()
	}
	if !in.To.IsZero() {
		query.To = in.To.UnixNano()
	}
	if in.Cursor != "" {
		before, err := strconv.ParseUint(in.Cursor, 10, 64)
		if err != nil || before == 0 {
			return query, endpoint.InvalidCursor(in.Cursor)
		}
		query.Before = before
	}
	return query, nil
}

// actorsMeant returns the ids that a text may stand for: it is an id itself, a user's name or address, or a part of any
// name, also that of a service or of somebody who has left. An empty text stands for none in particular.
func actorsMeant(r raftstore.Reader, text string, names map[string]string) ([]string, error) {
	if text == "" {
		return nil, nil
	}
	ids := []string{text}
	isID := names[text] != ""
	for id, name := range names {
		if !isID && strings.Contains(strings.ToLower(name), strings.ToLower(text)) {
			ids = append(ids, id)
		}
	}
	user, err := state.FindUser(r, text)
	if user != nil {
		ids = append(ids, user.GetId())
	}
	return ids, err
}

func (s *Service) listAudit(ctx context.Context, in *listAuditInput) (*listAuditOutput, error) {
	query, err := in.query()
	if err != nil {
		return nil, err
	}
	names, err := s.Actors(ctx)
	if err != nil {
		return nil, err
	}
	var records []*auth.Record
	var next uint64
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) (err error) {
		query.Actors, err = actorsMeant(r, in.Token, names)
		if err != nil {
			return err
		}
		records, next, err = state.ListAudit(r, query)
		return err
	})
	if err != nil {
		return nil, err
	}
	out := &listAuditOutput{}
	out.Body.Records = []auditRecord{}
	caller := endpoint.CallerOf(ctx)
	for _, record := range records {
		if caller.InConsole() {
			for i, entity := range record.Entities {
				record.Entities[i].Summary = chinese.Summary(entity.Summary, caller.ReadsChinese())
			}
		}
		out.Body.Records = append(out.Body.Records, auditRecord{Record: record, Name: names[record.Actor]})
	}
	if next != 0 {
		out.Body.NextCursor = strconv.FormatUint(next, 10)
	}
	return out, nil
}

func (s *Service) verifyAudit(ctx context.Context, _ *struct{}) (*verifyAuditOutput, error) {
	out := &verifyAuditOutput{}
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		log, err := state.VerifyAudit(r)
		if err != nil && !errors.Is(err, auth.ErrBroken) {
			return err
		}
		out.Body = auditState{
			OK: err == nil, Records: log.GetNext() - log.GetFirst(), First: log.GetFirst(),
			Anchor: hex.EncodeToString(log.GetAnchor()), Head: hex.EncodeToString(log.GetHead()),
		}
		if err != nil {
			out.Body.Problem = err.Error()
		}
		return nil
	})
	return out, err
}

// exportAudit streams the log from one view of the state. A response that ends without the
// last chunk is incomplete.
func (s *Service) exportAudit(ctx context.Context, _ *struct{}) (*huma.StreamResponse, error) {
	return &huma.StreamResponse{Body: func(stream huma.Context) {
		w := bufio.NewWriter(stream.BodyWriter())
		encoder := json.NewEncoder(w)
		encoder.SetEscapeHTML(false)
		began := false
		err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
			stream.SetHeader("Content-Type", "application/x-ndjson")
			began = true
			endpoint.SendHeader(stream)
			return state.EachAudit(r, func(record *auth.Record) error {
				if err := ctx.Err(); err != nil {
					return err
				}
				return encoder.Encode(record)
			})
		})
		if err != nil && !began {
			model := endpoint.FromError(err)
			stream.SetStatus(model.GetStatus())
			stream.SetHeader("Content-Type", "application/problem+json")
			err = encoder.Encode(model)
		}
		if err := errors.Join(err, w.Flush()); err != nil {
			panic(http.ErrAbortHandler) // so that the client sees that it is incomplete
		}
	}}, nil
}

func (s *Service) getAuditRetention(ctx context.Context, _ *struct{}) (*auditRetentionOutput, error) {
	out := &auditRetentionOutput{}
	err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		records, size, err := state.AuditKeeps(r)
		out.Body = AuditRetention{Records: int(records), Bytes: int(size)}
		return err
	})
	return out, err
}

func (s *Service) putAuditRetention(
	ctx context.Context, in *putAuditRetentionInput,
) (*endpoint.Output[AuditRetention], error) {
	keep := &statepb.KeepAudit{Records: uint64(in.Body.Records), Bytes: uint64(in.Body.Bytes)}
	operation := &statepb.Operation{Operation: &statepb.Operation_KeepAudit{KeepAudit: keep}}
	request := endpoint.NewRequest(in.WriteInput, http.StatusOK, "PUT /v1/audit/retention", string(in.RawBody))
	result, err := s.ChangeWithoutBody(ctx, request, operation)
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(*result, in.Body), nil
}
