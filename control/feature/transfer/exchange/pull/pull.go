// Package pull reads the links of another service through its API, page by
// page, as files for package exchange. It must know nothing of what the links
// are used for.
package pull

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/lib/repeat"
	"suodi/control/lib/retryafter"
)

// maxPage is the greatest size of an answer, in bytes.
const maxPage = 64 << 20

// Config configures a Source; zero means the default.
type Config struct {
	Service string // one of Services; required
	URL     string // of the service; default its public one, if it has any
	Token   string // API key; required
	HTTP    *http.Client
	// Interval is the least time between two requests; default 200 ms.
	Interval time.Duration
	// Patience is how long a request is retried when the service limits the
	// rate or fails; default 5 min.
	Patience time.Duration
}

// Source is another service's links.
type Source struct {
	config   Config
	service  service
	last     time.Time       // of the last request
	folders  []string        // of Dub; nil: not fetched yet
	noRules  bool            // Shlink is older than 4.0 and has no redirect rules
	noPlaces map[string]bool // kinds of places that Short.io's plan has no targets by
	totals   map[string]int
	read     map[string]bool // links of YOURLS and Kutt
}

// service describes the API of a service.
type service struct {
	format  exchange.Format
	base    string // its public URL
	headers func(token string) (name, value string)
	// next reads the page at a cursor, which is empty for the first. rest is
	// the cursor of the next page, empty for none.
	next func(ctx context.Context, s *Source, cursor string) (page []byte, rest string, err error)
}

// statusError is an answer with an error status.
type statusError struct {
	code int
	text string
}

func (e *statusError) Error() string { return e.text }

// answers reports whether an error is an answer with one of the status codes.
func answers(err error, codes ...int) bool {
	var answer *statusError
	return errors.As(err, &answer) && slices.Contains(codes, answer.code)
}

func bearer(token string) (string, string) { return "Authorization", "Bearer " + token }

var services = map[string]service{
	"shlink":    {exchange.ShlinkJSON, "", func(t string) (string, string) { return "X-Api-Key", t }, shlink},
	"yourls":    {exchange.YOURLSCSV, "", func(string) (string, string) { return "", "" }, yourls},
	"kutt":      {exchange.KuttJSON, "https://kutt.to", func(t string) (string, string) { return "X-API-KEY", t }, kutt},
	"bitly":     {exchange.BitlyJSON, "https://api-ssl.bitly.com", bearer, bitly},
	"shortio":   {exchange.ShortIOJSON, "https://api.short.io", func(t string) (string, string) { return "Authorization", t }, shortIO},
	"rebrandly": {exchange.RebrandlyJSON, "https://api.rebrandly.com", func(t string) (string, string) { return "apikey", t }, rebrandly},
	"dub":       {exchange.DubJSON, "https://api.dub.co", bearer, dub},
}

// Services lists the services that can be read.
func Services() []string {
	names := make([]string, 0, len(services))
	for name := range services {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// New returns a source.
func New(config Config) (*Source, error) {
	s, ok := services[config.Service]
	switch {
	case !ok:
		return nil, fmt.Errorf("service %q is unknown; choose from %s", config.Service, strings.Join(Services(), ", "))
	case config.Token == "":
		return nil, errors.New("the service requires an API key")
	case config.URL == "" && s.base == "":
		return nil, fmt.Errorf("the URL of %s is missing", config.Service)
	case config.URL == "":
		config.URL = s.base
	}
	u, err := url.Parse(config.URL)
	if err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" || u.RawQuery != "" || u.User != nil {
		return nil, fmt.Errorf("%q is not the address of a service; write it like https://s.example", config.URL)
	}
	config.URL = strings.TrimRight(config.URL, "/")
	if config.HTTP == nil {
		config.HTTP = &http.Client{Timeout: time.Minute}
	}
	client := *config.HTTP
	// The key must not be sent to where a redirect leads.
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	config.HTTP = &client
	if config.Interval == 0 {
		config.Interval = 200 * time.Millisecond
	}
	if config.Patience == 0 {
		config.Patience = 5 * time.Minute
	}
	return &Source{config: config, service: s, noPlaces: map[string]bool{}, read: map[string]bool{}}, nil
}

// Format returns the format of the concatenated pages.
func (s *Source) Format() exchange.Format { return s.service.format }

// Totals returns how many links the service says it has, by the part of them that pages since New belong to. It is empty
// for a service that does not say.
func (s *Source) Totals() map[string]int { return s.totals }

// say notes how many links a part of the service has.
func (s *Source) say(part string, links int) {
	if s.totals == nil {
		s.totals = map[string]int{}
	}
	s.totals[part] = links
}

// Next reads the page at a cursor, which is empty for the first one, and returns
// the cursor of the next page, empty for none. The same cursor returns the same
// page, unless the service's links changed. Pages of YOURLS and Kutt leave out
// links that this Source has read: a new one may repeat up to 10 at a cursor.
func (s *Source) Next(ctx context.Context, cursor string) (page []byte, rest string, err error) {
	if cursor == "" {
		clear(s.read)
	}
	return s.service.next(ctx, s, cursor)
}

// get requests a path and decodes the answer into result. It retries when the
// service limits the rate or fails.
func (s *Source) get(ctx context.Context, path string, query url.Values, result any) ([]byte, error) {
	return s.getWith(ctx, path, query, nil, result)
}

// getWith is get with headers beside that of the key.
func (s *Source) getWith(ctx context.Context, path string, query url.Values, headers map[string]string, result any) ([]byte, error) {
	deadline := time.Now().Add(s.config.Patience)
	for pause := time.Second; ; pause = min(2*pause, time.Minute) {
		if !repeat.Sleep(ctx, time.Until(s.last.Add(s.config.Interval))) {
			return nil, ctx.Err()
		}
		s.last = time.Now()
		body, wait, err := s.once(ctx, path, query, headers)
		if err == nil {
			if !json.Valid(body) {
				body = mended(body)
			}
			if err := json.Unmarshal(body, result); err != nil {
				return nil, fmt.Errorf("the response from %s does not look like one from %s: %w", s.config.URL, s.config.Service, err)
			}
			return body, nil
		}
		if wait < 0 || time.Now().Add(max(wait, pause)).After(deadline) {
			return nil, err
		}
		if !repeat.Sleep(ctx, max(wait, pause)) {
			return nil, ctx.Err()
		}
	}
}

// mended returns JSON without what breaks texts in it: control characters, and backslashes that escape nothing. Some
// services send titles as they found them.
func mended(body []byte) []byte {
	whole, inside := make([]byte, 0, len(body)), false
	for i := 0; i < len(body); i++ {
		c := body[i]
		switch {
		case c == '"':
			inside = !inside
		case inside && c < ' ':
			c = ' '
		case inside && c == '\\' && i+1 < len(body) && strings.IndexByte(`"\/bfnrtu`, body[i+1]) >= 0:
			whole, i = append(whole, c), i+1
			c = body[i]
		case inside && c == '\\':
			whole = append(whole, c)
		}
		whole = append(whole, c)
	}
	return whole
}

// once sends one request. After an error, wait is how long to wait before a
// retry, negative if a retry is useless.
func (s *Source) once(ctx context.Context, path string, query url.Values, headers map[string]string) (body []byte, wait time.Duration, err error) {
	address := s.config.URL + path
	if len(query) > 0 {
		address += "?" + query.Encode()
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, -1, err
	}
	request.Header.Set("Accept", "application/json")
	request.Header.Set("User-Agent", "suodi-import")
	if name, value := s.service.headers(s.config.Token); name != "" {
		request.Header.Set(name, value)
	}
	for name, value := range headers {
		request.Header.Set(name, value)
	}
	response, err := s.config.HTTP.Do(request)
	if err != nil {
		if ctx.Err() != nil {
			return nil, -1, ctx.Err()
		}
		// The wrapping error has the URL, which contains the key of YOURLS.
		return nil, 0, fmt.Errorf("%s did not respond: %w", s.config.URL, errors.Unwrap(err))
	}
	defer func() { _ = response.Body.Close() }() // it was only read
	body, err = io.ReadAll(io.LimitReader(response.Body, maxPage))
	switch code := response.StatusCode; {
	case err != nil:
		return nil, 0, fmt.Errorf("%s closed the connection: %w", s.config.URL, err)
	case code == http.StatusOK:
		return body, 0, nil
	case code == http.StatusTooManyRequests || code >= 500:
		wait, _ := retryafter.Parse(response.Header.Get("Retry-After"), time.Now())
		return nil, min(wait, time.Hour), fmt.Errorf("%s returned %s", s.config.URL, response.Status)
	case code == http.StatusUnauthorized || code == http.StatusForbidden:
		return nil, -1, &statusError{code, fmt.Sprintf("%s rejected the key (%s)", s.config.URL, response.Status)}
	default:
		return nil, -1, &statusError{code, fmt.Sprintf("%s returned %s for %s; is it %s?", s.config.URL, response.Status, path, s.config.Service)}
	}
}

// number parses a numeric cursor, 0 for the first page.
func number(cursor string) int {
	n, err := strconv.Atoi(cursor)
	if err != nil || n < 0 {
		return 0
	}
	return n
}
