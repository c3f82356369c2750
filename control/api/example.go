package api

import (
	"context"
	"net/http"
	"strings"

	"suodi/control/api/endpoint"
)

// Example is an installation of its own with the links of a tea shop, to look at.
type Example interface {
	// Open begins it if it has not begun, in Chinese or English and a time zone, and returns its admin token.
	Open(ctx context.Context, chinese bool, zone string) (token string, err error)
	// Handler returns its API; nil if no example has this token.
	Handler(token string) http.Handler
	// End deletes it.
	End() error
}

const (
	// exampleCookie has the token of the example that a browser sees.
	exampleCookie = "suodi-example"
	// exampleHeader marks what comes from it.
	exampleHeader = "Suodi-Example"
	examplePath   = "/v1/example"
)

type beginExampleInput struct {
	TimeZone string `query:"time_zone" maxLength:"64" doc:"Time zone of the shop, such as Asia/Shanghai; default: UTC."`
}

type exampleOutput struct {
	SetCookie http.Cookie `header:"Set-Cookie"`
}

func showExample(token string) *exampleOutput {
	cookie := http.Cookie{
		Name: exampleCookie, Value: token, Path: "/v1", HttpOnly: true, SameSite: http.SameSiteStrictMode,
	}
	if token == "" {
		cookie.MaxAge = -1
	}
	return &exampleOutput{cookie}
}

func (s *service) registerExamples(to *endpoint.Operations) {
	begin := endpoint.Operation(
		"begin-example", "POST "+examplePath, "sessions",
		"Start a demo in this browser: a tea shop with links, groups and visits",
	)
	begin.DefaultStatus = http.StatusNoContent
	begin.Description = "The example is a separate installation on this node, and ends after two hours. Until then, it answers the browser's other requests, and its responses have the header " + exampleHeader + "."
	endpoint.Register(to, begin, func(ctx context.Context, in *beginExampleInput) (*exampleOutput, error) {
		if s.example == nil {
			return nil, endpoint.Problem(http.StatusServiceUnavailable, "this node does not offer the example")
		}
		if err := endpoint.CheckTimeZone(in.TimeZone); err != nil {
			return nil, err
		}
		token, err := s.example.Open(ctx, endpoint.CallerOf(ctx).ReadsChinese(), in.TimeZone)
		return showExample(token), err
	})
	end := endpoint.Operation(
		"end-example", "DELETE "+examplePath, "sessions",
		"Delete the example",
	)
	end.DefaultStatus = http.StatusNoContent
	endpoint.Register(to, end, func(context.Context, *struct{}) (out *exampleOutput, err error) {
		if s.example != nil {
			err = s.example.End()
		}
		return showExample(""), err
	})
}

// isForExample reports whether the example answers requests for a path. Signing in and out is not part of it.
func isForExample(path string) bool {
	return strings.HasPrefix(path, "/v1/") && path != examplePath && !strings.HasPrefix(path, "/v1/sessions")
}

// withExample answers the requests of browsers that see the example.
func withExample(example Example, next http.Handler) http.Handler {
	if example == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		cookie, err := r.Cookie(exampleCookie)
		if err == nil && isForExample(r.URL.Path) {
			if handler := example.Handler(cookie.Value); handler != nil {
				serveExample(w, r, handler, cookie.Value)
				return
			}
			ended := showExample("").SetCookie
			http.SetCookie(w, &ended)
			if r.Method != http.MethodGet && r.Method != http.MethodHead { // meant for the example, not for real links
				writeProblem(w, r, http.StatusConflict, "the example has ended, so nothing was changed; reload the page")
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

// serveExample lets the example answer a request with its token. Invitations are refused: nobody else can reach it.
func serveExample(w http.ResponseWriter, r *http.Request, example http.Handler, token string) {
	w.Header().Set(exampleHeader, "yes")
	if r.Method == http.MethodPost && r.URL.Path == "/v1/invitations" {
		writeProblem(w, r, http.StatusConflict, "nobody else can join the example; end it to invite colleagues")
		return
	}
	r = r.Clone(r.Context())
	r.Header.Del("Cookie")
	r.Header.Set("Authorization", "Bearer "+token)
	example.ServeHTTP(w, r)
}
