package endpoint

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash"
	"strings"

	"suodi/control/lib/shape"
	"suodi/control/state/statepb"
)

// WriteInput has the parameters of every change.
type WriteInput struct {
	IdempotencyKey string `header:"Idempotency-Key" maxLength:"255" doc:"Makes retries safe: for 24 hours, the same request with the same key returns the first result."`
	Wait           string `query:"wait" enum:"edges" doc:"edges: respond once every connected edge has the change, or after wait_timeout with 202 and Suodi-Edges-Behind."`
	WaitTimeout    int    `query:"wait_timeout" default:"5" minimum:"1" maximum:"60" doc:"Seconds to wait for edges."`
	// DryRun is read by the middleware.
	DryRun bool   `header:"Suodi-Dry-Run" doc:"true: check the request and change nothing. If it would be accepted, the response is 412 with the type urn:suodi:problem:dry-run."`
	Owner  string `header:"Suodi-Owner" pattern:"^[a-z0-9][a-z0-9._-]{0,62}$" doc:"Declaration that the request is for. It owns what the request creates; changing anything that it does not own fails with 409."`
}

const dryRunHeader = "Suodi-Dry-Run"

// Request is a request for a change.
type Request struct {
	WriteInput
	// Digest identifies the request, apart from its idempotency key.
	Digest [sha256.Size]byte
	// legacyDigest is the digest that earlier releases made: of the body as it was sent.
	legacyDigest [sha256.Size]byte
	// Status is that of a successful response.
	Status int
	// FirstCommand is the number that Change gives its command. It is 0 but for a patch that is tried again.
	FirstCommand int
	// CheckedAgainst is the mark of this node's catalog, if the change was checked against that and not against the
	// latest state. The leader compares it with its own.
	CheckedAgainst []byte
	// Aliases are those that the changed link would have, to name the one that is taken.
	Aliases []string
}

// NewRequest returns a request that is identified by all parts that influence its result, such as
// method and path, If-Match and body.
func NewRequest(in WriteInput, status int, parts ...string) *Request {
	if in.Owner != "" {
		parts = append(parts, "for "+in.Owner)
	}
	r := &Request{WriteInput: in, Status: status, legacyDigest: digestOf(parts)}
	r.Digest = r.legacyDigest
	if in.IdempotencyKey != "" {
		sorted := make([]string, len(parts))
		for i, part := range parts {
			sorted[i] = sortedKeys(part)
		}
		r.Digest = digestOf(sorted)
	}
	return r
}

func digestOf(parts []string) (digest [sha256.Size]byte) {
	h := sha256.New()
	for _, part := range parts {
		h.Write(binary.LittleEndian.AppendUint64(nil, uint64(len(part))))
		hashText(h, part)
	}
	h.Sum(digest[:0])
	return digest
}

// hashText adds a text to a hash piece by piece: it may be a whole uploaded file, which is too large to copy.
func hashText(h hash.Hash, text string) {
	const pieceSize = 32 << 10
	piece := make([]byte, min(len(text), pieceSize))
	for text != "" {
		n := copy(piece, text)
		h.Write(piece[:n])
		text = text[n:]
	}
}

// maxSortedValues is how many values sortedKeys decodes at once: more than any body but a batch may have.
const maxSortedValues = 3 * shape.MaxValues

// sortedKeys returns the JSON of an object with its keys in order and without spaces, and any other text as it
// is: programs may write the same request in another order when they repeat it.
func sortedKeys(text string) string {
	if !strings.HasPrefix(text, "{") || len(text) > MaxBatchBody {
		return text
	}
	if shape.CheckJSON(text, maxSortedValues) != nil { // a large batch, or a file that only looks like JSON
		return sortedRows(text)
	}
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	object := map[string]any{}
	if decoder.Decode(&object) != nil || decoder.More() {
		return text
	}
	sorted, err := json.Marshal(object)
	if err != nil {
		return text
	}
	return string(sorted)
}

// Idempotency returns an idempotency key for the n-th command of a request; nil: the request has
// none.
func (r *Request) Idempotency(ctx context.Context, n int) *statepb.Idempotency {
	if r.IdempotencyKey == "" {
		return nil
	}
	key := sha256.Sum256(fmt.Appendf(nil, "%s\x00%s\x00%d", Actor(ctx), r.IdempotencyKey, n))
	return &statepb.Idempotency{Key: key[:], Request: r.Digest[:]}
}
