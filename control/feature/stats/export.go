package stats

import (
	"cmp"
	"context"
	"encoding/csv"
	"encoding/json"
	"io"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/stats/question"
	"suodi/control/feature/stats/report"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/clicks"
	"suodi/control/state/details"
	"suodi/raftstore"
)

type exportClicksInput struct {
	Format string `query:"format" default:"ndjson" enum:"ndjson,csv" doc:"File format: ndjson, with a JSON object for each click, or csv."`
	Limit  int    `query:"limit" minimum:"0" doc:"Maximum number of clicks; 0: all."`
	question.Filter
}

func (s *Service) registerClickExports(to *endpoint.Operations) {
	export := endpoint.Operation(
		"export-clicks", "GET /v1/stats/clicks", "clicks",
		"List clicks one by one",
	)
	export.Description = "Lists clicks, newest first, with the time to the minute and the properties that clicks can be grouped by. Clicks whose details are no longer kept are left out. IP addresses and user agents are not included. A response that ends without its last chunk is incomplete."
	export.Responses = endpoint.TextOf("The clicks.", "application/x-ndjson", "text/csv")
	endpoint.Register(to, export, s.exportClicks)
}

func (s *Service) exportClicks(ctx context.Context, in *exportClicksInput) (*huma.StreamResponse, error) {
	var asked *question.Question
	err := s.askWithoutLinks(ctx, ViewerOf(ctx), in.Filter, func(r raftstore.Reader, q *question.Question) error {
		if in.Missing {
			return endpoint.Problem(http.StatusUnprocessableEntity,
				"visits to missing slugs are only counted, not listed: leave out missing=true")
		}
		asked = q
		return prepareExport(ctx, r, q)
	})
	if err != nil {
		return nil, err
	}
	contentType, newWriter := "application/x-ndjson", newJSONWriter
	if in.Format == "csv" {
		contentType, newWriter = "text/csv; charset=utf-8", newCSVWriter
	}
	return &huma.StreamResponse{Body: func(answer huma.Context) {
		answer.SetHeader("Content-Type", contentType)
		answer.SetHeader("Content-Disposition", `attachment; filename="suodi-clicks.`+in.Format+`"`)
		if err := writeClicks(ctx, newWriter(endpoint.SendHeader(answer)), asked, in.Limit); err != nil {
			s.Log(ctx).Warn("cannot complete export of clicks", "error", err)
			panic(http.ErrAbortHandler) // The client must see that the file is incomplete.
		}
	}}, nil
}

// prepareExport readies a question for listing its clicks. It refuses one that would lack some of its links.
func prepareExport(ctx context.Context, r raftstore.Reader, q *question.Question) error {
	q.Filter = cmp.Or(q.Filter, &report.Filter{}) // Only a question with a filter is answered from details.
	if err := q.AddLinks(ctx, r); err != nil {
		return err
	}
	if err := report.UpdateDetails(r, q.Details); err != nil {
		return err
	}
	if q.Part > 0 && q.Part < 1 {
		return report.ErrTooLarge
	}
	return nil
}

// writeClicks writes the newest clicks of a question. A limit of 0 means all.
func writeClicks(ctx context.Context, file rowWriter, q *question.Question, limit int) error {
	var writeErr error
	written := 0
	readErr := q.Each(ctx, func(at time.Time, click *details.Click) bool {
		writeErr = file.write(append([]string{at.Format(time.RFC3339), string(click.Domain)}, click.Values[:]...))
		written++
		return writeErr == nil && written != limit
	})
	return cmp.Or(writeErr, readErr, file.flush())
}

// columnNames returns the names of an exported click's values.
func columnNames() []string {
	names := []string{"at", "domain"}
	for dimension := range clicks.Dimensions {
		names = append(names, dimension.String())
	}
	return names
}

// rowWriter writes rows with the values of columnNames in a file format.
type rowWriter interface {
	write(row []string) error
	flush() error
}

type csvWriter struct{ file *csv.Writer }

func newCSVWriter(to io.Writer) rowWriter {
	file := csv.NewWriter(to)
	_ = file.Write(columnNames()) // The error is kept, and flush returns it.
	return csvWriter{file}
}

// write escapes formulas, because visitors choose many values, and a spreadsheet must not run them.
func (w csvWriter) write(row []string) error {
	for i := range row {
		row[i] = exchange.EscapeFormula(row[i])
	}
	return w.file.Write(row)
}

func (w csvWriter) flush() error {
	w.file.Flush()
	return w.file.Error()
}

type jsonWriter struct {
	encoder *json.Encoder
	names   []string
}

func newJSONWriter(to io.Writer) rowWriter {
	encoder := json.NewEncoder(to)
	encoder.SetEscapeHTML(false)
	return jsonWriter{encoder, columnNames()}
}

func (w jsonWriter) write(row []string) error {
	object := map[string]string{}
	for i, value := range row {
		if value != "" {
			object[w.names[i]] = value
		}
	}
	return w.encoder.Encode(object)
}

func (jsonWriter) flush() error { return nil }
