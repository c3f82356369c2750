package groups

import (
	"cmp"
	"context"
	"encoding/base64"
	"net/http"
	"regexp"
	"strings"
	"time"

	"suodi/control/api/endpoint"
	"suodi/control/feature/links"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
)

// passNames matches names that need no escaping in a URL.
var passNames = regexp.MustCompile(`^[A-Za-z0-9_-]{1,64}$`)

// How long a pass is valid, in hours.
const (
	defaultPassHours = 24
	maxPassHours     = 24 * 366
)

type newPassInput struct {
	links.LinkPath
	Body struct {
		Name  string `json:"name" doc:"Identifies the sale in your shop, such as the order number: up to 64 letters, digits, - and _. A name with other characters can have up to 48 bytes of UTF-8, and is encoded as base64url in the pass."`
		Hours int    `json:"hours,omitempty" doc:"Hours for which the pass is valid; default: 24."`
	}
}

type newPassOutput struct {
	Body struct {
		URL     string    `json:"url" doc:"URL of the live code with the pass, for one member."`
		Expires time.Time `json:"expires"`
	}
}

type passKeyBody struct {
	Key string `json:"key" doc:"Key that signs passes: pass=ENDS.NAME.SIGNATURE, with the expiry in Unix seconds and the HMAC-SHA-256 of ENDS.NAME in hexadecimal."`
}

type passKeyOutput struct{ Body passKeyBody }

func (s *Service) registerPasses(to *endpoint.Operations) {
	create := endpoint.Operation(
		"create-live-pass", "POST /v1/live-codes/{domain}/{slug}/passes", "live codes",
		"Create a pass for a live code that requires one",
	)
	create.Description = "Changes nothing: a pass is a URL with a signature. Suodi does not handle payments: your shop creates a pass once it has been paid."
	endpoint.Register(to, create, s.createPass)
	const key = "/v1/live-codes/{domain}/{slug}/pass-key"
	endpoint.Register(to, endpoint.Operation(
		"get-live-pass-key", "GET "+key, "live codes",
		"Show the key that lets a shop sign passes itself",
	), s.getPassKey)
	renew := endpoint.Operation(
		"renew-live-pass-key", "POST "+key, "live codes",
		"Replace the key, which invalidates all passes",
	)
	renew.Description = "Use this if the key has leaked. Undoing a change to the live code does not restore the old key."
	endpoint.Register(to, renew, s.renewPassKey)
}

// readPassCode returns a live code that requires passes, and its short URL.
func (s *Service) readPassCode(ctx context.Context, path links.LinkPath) (*link.Link, string, error) {
	key, err := path.Key()
	if err != nil {
		return nil, "", err
	}
	l, checker, err := s.readLiveCode(ctx, key)
	if err != nil {
		return nil, "", err
	}
	if !l.Live.Pass {
		return nil, "", endpoint.Problem(http.StatusConflict,
			key.String()+" is open to everybody; set live.pass to require a pass")
	}
	return l, shortURL(checker.View, l), nil
}

func (s *Service) createPass(ctx context.Context, in *newPassInput) (*newPassOutput, error) {
	l, address, err := s.readPassCode(ctx, in.LinkPath)
	if err != nil {
		return nil, err
	}
	name := strings.TrimSpace(in.Body.Name)
	if !passNames.MatchString(name) {
		name = base64.RawURLEncoding.EncodeToString([]byte(name))
	}
	if name == "" || len(name) > link.MaxPassName {
		return nil, endpoint.InvalidField("name", in.Body.Name,
			"must identify the order, in at most 64 letters and digits or 16 Chinese characters")
	}
	hours := cmp.Or(in.Body.Hours, defaultPassHours)
	if hours < 1 || hours > maxPassHours {
		return nil, endpoint.InvalidField("hours", "", "is not a valid number of hours; use 1 to 8784")
	}
	out := &newPassOutput{}
	out.Body.Expires = s.Now().UTC().Truncate(time.Second).Add(time.Duration(hours) * time.Hour)
	out.Body.URL = address + "?" + link.PassParameter + "=" + link.SignPass(l.PassKey, name, out.Body.Expires)
	return out, nil
}

func (s *Service) renewPassKey(ctx context.Context, in *links.LinkChange) (*endpoint.Output[passKeyBody], error) {
	if _, _, err := s.readPassCode(ctx, in.LinkPath); err != nil {
		return nil, err
	}
	renew := func(l *link.Link, _ *catalog.Checker) error {
		l.PassKey = link.NewPassKey()
		return nil
	}
	changed, err := s.links.ChangeLink(ctx, *in, "POST /v1/live-codes/pass-key", nil, renew)
	if err != nil {
		return nil, err
	}
	return endpoint.Answer(resultOf(changed), passKeyBody{Key: changed.Body.PassKey}), nil
}

func (s *Service) getPassKey(ctx context.Context, in *links.LinkPath) (*passKeyOutput, error) {
	l, _, err := s.readPassCode(ctx, *in)
	if err != nil {
		return nil, err
	}
	return &passKeyOutput{Body: passKeyBody{l.PassKey}}, nil
}
