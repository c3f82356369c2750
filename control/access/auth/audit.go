package auth

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"strings"
	"time"

	"suodi/control/protocol/link"
)

// Record is one entry of the audit log: one command and its result.
//
// A record's hash is the SHA-256, in 64 lower-case hexadecimal digits, of what
// follows. Numbers are big-endian; a text is its length in bytes (u32) and its
// UTF-8; a revision is its epoch (u32) and index (u64), zeros for none. Changing
// this breaks the verification of existing logs.
//
//	"suodi audit record 1\n"
//	number u64
//	previous text                 the hash of the previous record
//	time i64                      nanoseconds since 1970-01-01 UTC
//	actor, token, address, request, operation  five texts
//	revision
//	done u32, refused u32, more u32
//	entities u32                  how many follow, each:
//	  action, name, refusal, summary  four texts
//	  before, after               two revisions
//	  count u32
type Record struct {
	Number    uint64        `json:"number" doc:"Number of the record, from 1, without gaps."`
	Previous  string        `json:"previous" doc:"Hash of the previous record; zeros in the first one."`
	Time      time.Time     `json:"time" doc:"Time of the change, by the cluster's clock."`
	Actor     string        `json:"actor" doc:"Id of the token, or system for the control plane itself."`
	Token     string        `json:"token,omitempty" doc:"Name of the token."`
	Address   string        `json:"address,omitempty" doc:"IP address of the client."`
	Request   string        `json:"request,omitempty" doc:"Id of the request, as in the X-Request-Id of its response."`
	Operation string        `json:"operation,omitempty" doc:"Id of the API operation."`
	Revision  link.Revision `json:"revision" doc:"Revision of the change, in the form epoch.index."`
	Done      uint32        `json:"done" doc:"Number of operations that succeeded."`
	Refused   uint32        `json:"refused" doc:"Number of operations or requests that were refused."`
	Entities  []Entity      `json:"entities" doc:"The first few operations."`
	More      uint32        `json:"more,omitempty" doc:"Number of operations not listed in \"entities\"."`
	Hash      string        `json:"hash" doc:"Hash of all other fields."`
}

// Entity is the result of one operation, or a number of requests refused for the same reason.
type Entity struct {
	Action  string        `json:"action" doc:"Requested action, such as create-link."`
	Name    string        `json:"name,omitempty" doc:"Entity that it applies to, such as go.example.com/slug."`
	Before  link.Revision `json:"before,omitzero" doc:"Revision of the entity before the change; absent: it did not exist."`
	After   link.Revision `json:"after,omitzero" doc:"Revision of the entity after the change; absent: it does not exist, or has no revision."`
	Refusal string        `json:"refusal,omitempty" doc:"Why it was refused; absent: it succeeded."`
	Summary string        `json:"summary,omitempty" doc:"What changed; never a secret."`
	Count   uint32        `json:"count,omitempty" doc:"Number of requests refused for the same reason."`
}

// NoRecord is the previous hash in the first record of a log.
var NoRecord = strings.Repeat("0", 2*sha256.Size)

// Sum returns the hash that the record must have.
func (r *Record) Sum() string {
	h := sha256.New()
	s := recordHasher{h: h}
	s.bytes([]byte("suodi audit record 1\n"))
	s.number(r.Number)
	s.text(r.Previous)
	s.number(uint64(r.Time.UnixNano()))
	for _, t := range [...]string{r.Actor, r.Token, r.Address, r.Request, r.Operation} {
		s.text(t)
	}
	s.revision(r.Revision)
	for _, n := range [...]uint32{r.Done, r.Refused, r.More, uint32(len(r.Entities))} {
		s.short(n)
	}
	for i := range r.Entities {
		e := &r.Entities[i]
		for _, t := range [...]string{e.Action, e.Name, e.Refusal, e.Summary} {
			s.text(t)
		}
		s.revision(e.Before)
		s.revision(e.After)
		s.short(e.Count)
	}
	return hex.EncodeToString(h.Sum(nil))
}

// recordHasher writes the fields of a record, encoded as described at Record, to a hash.
type recordHasher struct {
	h       hash.Hash
	scratch []byte
}

func (s *recordHasher) bytes(b []byte) { s.h.Write(b) }

func (s *recordHasher) number(n uint64) {
	s.scratch = binary.BigEndian.AppendUint64(s.scratch[:0], n)
	s.bytes(s.scratch)
}

func (s *recordHasher) short(n uint32) {
	s.scratch = binary.BigEndian.AppendUint32(s.scratch[:0], n)
	s.bytes(s.scratch)
}

func (s *recordHasher) text(t string) {
	s.scratch = append(binary.BigEndian.AppendUint32(s.scratch[:0], uint32(len(t))), t...)
	s.bytes(s.scratch)
}

func (s *recordHasher) revision(r link.Revision) {
	s.short(r.Epoch)
	s.number(r.Index)
}

// ErrBroken means that records of a log were changed or are missing.
var ErrBroken = errors.New("the audit log is broken")

// Chain verifies the records of a log in their order.
type Chain struct {
	next uint64
	last string
}

// NewChain returns a Chain for a log that begins with the record number first. anchor is the
// hash of the record before it.
func NewChain(first uint64, anchor string) *Chain { return &Chain{next: first, last: anchor} }

// Add verifies the next record. Its error wraps ErrBroken and says what is wrong.
func (c *Chain) Add(r *Record) error {
	switch sum := r.Sum(); {
	case r.Number != c.next:
		return fmt.Errorf("%w: found record %d instead of %d", ErrBroken, r.Number, c.next)
	case r.Previous != c.last:
		return fmt.Errorf("%w: record %d does not follow the previous record, whose hash is %s, not %s", ErrBroken, r.Number, c.last, r.Previous)
	case r.Hash != sum:
		return fmt.Errorf("%w: record %d was changed: its fields have hash %s, not %s", ErrBroken, r.Number, sum, r.Hash)
	}
	c.next, c.last = r.Number+1, r.Hash
	return nil
}

// Head returns the hash of the last record verified.
func (c *Chain) Head() string { return c.last }
