package endpoint

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"suodi/control/lib/shape"
)

const (
	// MaxBatchBody is the size of a batch of links at most, in bytes.
	MaxBatchBody = 8 << 20
	// maxBatchRows is how many links a batch may have. The schema of its body says so, too.
	maxBatchRows = 10_000
)

// SentBatch is the body of a batch, with its rows set aside: decoded all at once, they could take a
// hundred times their size.
type SentBatch struct {
	Body []byte
	Rows []json.RawMessage // at most one more than maxBatchRows; nil: they were not set aside
	// Outline is what the API framework validates: the body with a 0 for each of the rows.
	Outline []byte
}

// SentBatchKey is the key of a request's SentBatch in its context.
type SentBatchKey struct{}

// SplitBatch sets the rows of a batch aside, if it is valid JSON whose only field is a list of links.
// Any other body is its own outline.
func SplitBatch(body []byte) *SentBatch {
	whole := &SentBatch{Body: body, Outline: body}
	if !isUnicode(body) || !json.Valid(body) {
		return whole
	}
	decoder := json.NewDecoder(bytes.NewReader(body))
	for _, want := range []json.Token{json.Delim('{'), "links", json.Delim('[')} {
		if token, err := decoder.Token(); err != nil || token != want {
			return whole
		}
	}
	var rows []json.RawMessage
	for decoder.More() && len(rows) <= maxBatchRows {
		var row json.RawMessage
		if decoder.Decode(&row) != nil {
			return whole
		}
		rows = append(rows, row)
	}
	rest := bytes.TrimSpace(body[decoder.InputOffset():])
	rest = bytes.TrimSpace(bytes.TrimPrefix(rest, []byte("]")))
	if len(rows) <= maxBatchRows && string(rest) != "}" {
		return whole
	}
	return &SentBatch{Body: body, Rows: rows, Outline: []byte(batchOf(slices.Repeat([]string{"0"}, len(rows))))}
}

// batchOf returns the body of a batch with these rows.
func batchOf(rows []string) string { return `{"links":[` + strings.Join(rows, ",") + `]}` }

// sortedRows is sortedKeys for a batch, one row at a time.
func sortedRows(text string) string {
	sent := SplitBatch([]byte(text))
	if sent.Rows == nil || len(sent.Rows) > maxBatchRows {
		return text
	}
	rows := make([]string, len(sent.Rows))
	for i, row := range sent.Rows {
		rows[i] = string(row)
		if shape.CheckJSON(row, shape.MaxValues) == nil {
			rows[i] = sortedKeys(rows[i])
		}
	}
	return batchOf(rows)
}
