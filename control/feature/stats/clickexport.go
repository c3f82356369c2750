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
	"suodi/control/feature/stats/report"
	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/clicks"
	"suodi/control/state/details"
	"suodi/raftstore"
)

type exportClicksInput struct {
	Format string `query:"format" default:"ndjson" enum:"ndjson,csv" doc:"File format: ndjson, with a JSON object for each click, or csv."`
	Limit  int    `query:"limit" minimum:"0" doc:"Maximum number of clicks; 0: all."`
	ClickFilter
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
	var asked *ClicksAsked
	err := s.askAnything(ctx, endpoint.ViewerOf(ctx), in.ClickFilter, func(r raftstore.Reader, a *ClicksAsked) error {
		if in.Missing {
			return endpoint.Problem(http.StatusUnprocessableEntity, "visits to missing slugs are only counted, not listed: leave out missing=true")
		}
		asked = a
		asked.Filter = cmp.Or(asked.Filter, &report.Filter{})
		err := cmp.Or(s.AddTagged(ctx, r, a), report.UpdateDetails(r, s.details))
		if a.Part > 0 && a.Part < 1 { // some of its links would be missing
			err = cmp.Or(err, report.ErrTooLarge)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return &huma.StreamResponse{Body: func(answer huma.Context) {
		answer.SetHeader("Content-Type", map[string]string{"csv": "text/csv; charset=utf-8", "ndjson": "application/x-ndjson"}[in.Format])
		answer.SetHeader("Content-Disposition", `attachment; filename="suodi-clicks.`+in.Format+`"`)
		write, n := clickWriter(endpoint.SendHeader(answer), in.Format), 0
		var failed error
		err := asked.Each(ctx, func(at time.Time, c *details.Click) bool {
			failed = write(at, c)
			n++
			return failed == nil && n != in.Limit
		})
		if err = cmp.Or(failed, err, write(time.Time{}, nil)); err != nil {
			s.Log(ctx).Warn("cannot complete export of clicks", "error", err)
			panic(http.ErrAbortHandler) // so that the client sees that it is incomplete
		}
	}}, nil
}

// clickWriter returns a function that writes a click; nil: the end. Visitors control many values: a
// spreadsheet must not run one as a formula.
func clickWriter(to io.Writer, format string) func(time.Time, *details.Click) error {
	names := []string{"at", "domain"}
	for d := range clicks.Dimensions {
		names = append(names, d.String())
	}
	values := func(at time.Time, c *details.Click) []string {
		return append([]string{at.Format(time.RFC3339), string(c.Domain)}, c.Values[:]...)
	}
	if format == "csv" {
		w := csv.NewWriter(to)
		_ = w.Write(names) // Flush reports it
		return func(at time.Time, c *details.Click) error {
			if c == nil {
				w.Flush()
				return w.Error()
			}
			cells := values(at, c)
			for i := range cells {
				cells[i] = exchange.EscapeFormula(cells[i])
			}
			return w.Write(cells)
		}
	}
	encoder := json.NewEncoder(to)
	encoder.SetEscapeHTML(false)
	return func(at time.Time, c *details.Click) error {
		if c == nil {
			return nil
		}
		object := map[string]string{}
		for i, value := range values(at, c) {
			if value != "" {
				object[names[i]] = value
			}
		}
		return encoder.Encode(object)
	}
}
