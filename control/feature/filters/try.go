package filters

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/filters/forecast"
)

const (
	// maxTriedLog is the size of a log that is sent here, in bytes. The command line reads any size where it is.
	maxTriedLog = 8 << 20
	// tryTimeout bounds the work, whatever a packed log unpacks to.
	tryTimeout = 20 * time.Second
)

// TryFields are a rule set that is not pushed yet, and a log to try it on.
type TryFields struct {
	Source string `json:"source" doc:"The rule set, as it would be pushed."`
	Log    []byte `json:"log" doc:"An edge's access log, or one of nginx or Apache in the combined format; it may be gzipped. At most 8 MiB, in base64."`
}

type tryFilterInput struct {
	FilterPath
	Body TryFields
}

// ReplayReport is the answer of trying a rule set on a log.
type ReplayReport forecast.Report

type tryFilterOutput struct{ Body *ReplayReport }

func (s *Service) registerTry(to *endpoint.Operations) {
	try := endpoint.Operation(
		"try-filter", "POST /v1/filters/{name}/try", "filters",
		"Run an access log through the active version and a new rule set, and report which answers change",
	)
	try.Description = "Nothing is stored."
	try.MaxBodyBytes = maxTriedLog/3*4 + maxSourceInJSON
	endpoint.Register(to, try, s.tryFilter)
}

func (s *Service) tryFilter(ctx context.Context, in *tryFilterInput) (*tryFilterOutput, error) {
	tooLong := endpoint.Problem(http.StatusRequestEntityTooLarge,
		"the log is too long to be tried here; send at most 8 MiB, or run suodi filter try where the log is")
	if len(in.Body.Log) > maxTriedLog {
		return nil, tooLong
	}
	candidate, err := s.admitter.AdmitRules(ctx, in.Name, []byte(in.Body.Source))
	if err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, tryTimeout)
	defer cancel()
	report, err := s.forecaster.Replay(limited, candidate, s.Country, bytes.NewReader(in.Body.Log))
	switch {
	case err == nil:
		return &tryFilterOutput{Body: (*ReplayReport)(report)}, nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case errors.Is(err, context.DeadlineExceeded):
		return nil, tooLong
	case errors.Is(err, forecast.ErrNoRequests):
		return nil, endpoint.Problem(http.StatusUnprocessableEntity, err.Error())
	}
	return nil, endpoint.Problem(http.StatusUnprocessableEntity, "the log cannot be tried: "+err.Error())
}
