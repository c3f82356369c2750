// Package compare requests short links from services, to compare where they lead. It
// must know nothing of files, nor of what the answers are used for.
package compare

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"suodi/control/lib/retryafter"
	"suodi/control/protocol/link"
)

// Answer is a service's answer to a request for a link.
type Answer struct {
	Status   int
	Location string
	Err      error // why there is no answer

	Requests int           // number of requests sent
	Later    time.Duration // how long the service asks to wait; 0: not at all
}

func (a Answer) String() string {
	if a.Err != nil {
		return a.Err.Error()
	}
	return strings.TrimSpace(fmt.Sprint(a.Status, " ", a.Location))
}

// Differ returns the difference between two answers: "answer" if one is missing,
// "status" or "location"; "" if there is none.
func Differ(a, b Answer) string {
	switch {
	case a.Err != nil || b.Err != nil:
		return "answer"
	case a.Status != b.Status:
		return "status"
	case !a.LeadsTo(b.Location):
		return "location"
	}
	return ""
}

// Alike reports whether visitors notice no difference: both answers redirect to the same
// place, by any kind of redirect, or both fail.
func Alike(a, b Answer) bool {
	return a.Err == nil && b.Err == nil && a.Status/100 == b.Status/100 && a.LeadsTo(b.Location)
}

// LeadsTo reports whether an answer leads to a destination, in any spelling.
func (a Answer) LeadsTo(destination string) bool {
	return canonical(a.Location) == canonical(destination)
}

// canonical returns a destination in the form in which links store it.
func canonical(location string) string {
	if destination, err := link.ParseDestination(location, link.DestinationPolicy{}); err == nil {
		return destination.URL
	}
	return location
}

// Config configures a Service; zero means the default.
type Config struct {
	URL       *url.URL          // base URL of its short links; required
	Transport http.RoundTripper // default http.DefaultTransport
	Timeout   time.Duration     // of a request; default 15 s
	Agent     string            // User-Agent; default Go's
}

// Service is a link service to request over HTTP.
type Service struct {
	base, agent string
	client      http.Client
}

// New returns a service.
func New(config Config) *Service {
	if config.Timeout == 0 {
		config.Timeout = 15 * time.Second
	}
	return &Service{
		base: strings.TrimRight(config.URL.String(), "/"), agent: config.Agent,
		client: http.Client{
			Transport: config.Transport, Timeout: config.Timeout,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
}

// Ask requests a link, with a query unless that is empty. It uses HEAD, so that no click is counted, and GET only if
// that is not allowed. It does not follow redirects and reads no body. host is the Host header; empty: the service's own.
func (s *Service) Ask(ctx context.Context, host string, slug link.Slug, query string) (got Answer) {
	address := s.base + "/" + slug.Escaped()
	if query != "" {
		address += "?" + query
	}
	for i, method := range []string{http.MethodHead, http.MethodGet} {
		request, err := http.NewRequestWithContext(ctx, method, address, nil)
		if err != nil {
			return Answer{Err: err}
		}
		request.Host = host
		if s.agent != "" {
			request.Header.Set("User-Agent", s.agent)
		}
		response, err := s.client.Do(request)
		if err != nil {
			return Answer{Err: errors.New("no answer"), Requests: i + 1}
		}
		_ = response.Body.Close()
		got = Answer{Status: response.StatusCode, Location: response.Header.Get("Location"), Requests: i + 1}
		switch got.Status {
		case http.StatusMethodNotAllowed, http.StatusNotImplemented:
			continue
		case http.StatusTooManyRequests, http.StatusServiceUnavailable:
			got.Later = later(response.Header.Get("Retry-After"))
		}
		return got
	}
	return got
}

// later parses a Retry-After header and bounds it.
func later(header string) time.Duration {
	const usual, longest = 30 * time.Second, 5 * time.Minute
	wait, told := retryafter.Parse(header, time.Now())
	if !told {
		wait = usual
	}
	return min(max(wait, time.Second), longest)
}
