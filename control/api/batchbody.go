package api

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"suodi/control/lib/shape"
)

// sentBatch is the body of a batch, with its rows set aside: decoded all at once, they could take a
// hundred times their size.
type sentBatch struct {
	body []byte
	rows []json.RawMessage // at most one more than maxBatchRows; nil: they were not set aside
	// outline is what the API framework validates: the body with a 0 for each of the rows.
	outline []byte
}

// sentBatchKey is the key of a request's sentBatch in its context.
type sentBatchKey struct{}

// splitBatch sets the rows of a batch aside, if it is valid JSON whose only field is a list of links.
// Any other body is its own outline.
func splitBatch(body []byte) *sentBatch {
	whole := &sentBatch{body: body, outline: body}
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
	return &sentBatch{body: body, rows: rows, outline: []byte(batchOf(slices.Repeat([]string{"0"}, len(rows))))}
}

// batchOf returns the body of a batch with these rows.
func batchOf(rows []string) string { return `{"links":[` + strings.Join(rows, ",") + `]}` }

// sortedRows is sortedKeys for a batch, one row at a time.
func sortedRows(text string) string {
	sent := splitBatch([]byte(text))
	if sent.rows == nil || len(sent.rows) > maxBatchRows {
		return text
	}
	rows := make([]string, len(sent.rows))
	for i, row := range sent.rows {
		rows[i] = string(row)
		if shape.CheckJSON(row, shape.MaxValues) == nil {
			rows[i] = sortedKeys(rows[i])
		}
	}
	return batchOf(rows)
}
