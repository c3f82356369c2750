package people

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"suodi/control/access/signin"
	"suodi/control/api/endpoint"
	"suodi/control/feature/people/account"
	"suodi/control/state"
	"suodi/raftstore"
)

// A test of a provider is a sign-in that stores nothing and opens no session. Any browser can sign in for it. The
// callback only keeps the provider's code, and the owner who began the test redeems that, so nobody else sees claims.
// The code is in the memory of the node that the browser came back to; other nodes take it from the page's address.

// maxTestAnswers is for how many tests a node keeps the provider's answer.
const maxTestAnswers = 20

// errTestAnswered says that a browser has come back from a test, and goes no further.
var errTestAnswered = errors.New("the provider has answered a test")

// testAnswers are the queries with which browsers have lately come back from tests, oldest first.
type testAnswers struct {
	mu  sync.Mutex
	all []testAnswer
}

type testAnswer struct {
	attempt string // its id
	query   url.Values
}

func (t *testAnswers) put(attempt string, query url.Values) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.all = slices.DeleteFunc(t.all, func(answer testAnswer) bool { return answer.attempt == attempt })
	if len(t.all) == maxTestAnswers {
		t.all = slices.Delete(t.all, 0, 1)
	}
	t.all = append(t.all, testAnswer{attempt, query})
}

// take returns the answer to an attempt, or nil, and forgets it.
func (t *testAnswers) take(attempt string) url.Values {
	t.mu.Lock()
	defer t.mu.Unlock()
	i := slices.IndexFunc(t.all, func(answer testAnswer) bool { return answer.attempt == attempt })
	if i < 0 {
		return nil
	}
	query := t.all[i].query
	t.all = slices.Delete(t.all, i, i+1)
	return query
}

func writeTestPage(w http.ResponseWriter, r *http.Request) {
	text := "The provider has answered. This was a test, so you have not been signed in.\n\n" +
		"The result is where you began the test. If that still waits, paste the address of this page there.\n"
	if endpoint.CallerOf(r.Context()).ReadsChinese() {
		text = "登录服务已回应。这只是测试，您并没有登录。\n\n" +
			"结果在发起测试的地方。如果那里还在等待，请把本页的网址粘贴过去。\n"
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = io.WriteString(w, text) // An error means that the browser has gone.
}

type providerTestBody struct {
	URL      string `json:"url" doc:"The provider's page. Open it in any browser, and sign in."`
	State    string `json:"state" doc:"Ask for the result with it, within 15 minutes."`
	Redirect string `json:"redirect_url" doc:"Address that the provider has to allow for sending people back."`
}

type providerResultInput struct {
	endpoint.NamePath
	Body struct {
		State string `json:"state" maxLength:"200" doc:"Value of \"state\" from the response that began the test."`
		URL   string `json:"url,omitempty" maxLength:"8192" doc:"Address of the page on which the browser has ended. It is only needed if the browser came back to another node."`
	}
}

// providerResultBody is what a provider has sent in a test, and what a sign-in would make of it.
type providerResultBody struct {
	Waiting  bool           `json:"waiting,omitempty" doc:"No browser has come back to this node yet; ask again."`
	LetIn    bool           `json:"let_in" doc:"Whether the person would be signed in."`
	Problem  string         `json:"problem,omitempty" doc:"What the person would be told instead."`
	Advice   []string       `json:"advice,omitempty" doc:"What is missing or has failed, and which switch to turn."`
	Scopes   []string       `json:"scopes,omitempty" doc:"Scopes that were asked for."`
	IDToken  map[string]any `json:"id_token,omitempty" doc:"Claims in the ID token."`
	UserInfo map[string]any `json:"userinfo,omitempty" doc:"Claims from the userinfo endpoint."`
	Groups   []string       `json:"groups,omitempty" doc:"Groups that were found in the claims."`
	User     string         `json:"user,omitempty" doc:"Name of the user that the person is, or would become."`
	NewUser  bool           `json:"new_user,omitempty" doc:"The user does not exist yet."`
	Roles    []RoleFields   `json:"roles,omitempty" doc:"Roles that the user would have."`
}

func (s *Service) registerProviderTests(to *endpoint.Operations) {
	begin := endpoint.Operation(
		"begin-provider-test", "POST /v1/providers/{name}/test", "providers",
		"Start a sign-in that opens no session and changes nothing",
	)
	endpoint.Register(to, begin, s.beginProviderTest)
	finish := endpoint.Operation(
		"finish-provider-test", "POST /v1/providers/{name}/test/result", "providers",
		"Show what a provider has sent in a test, and which roles would follow",
	)
	finish.Description = "The result is returned only once."
	endpoint.Register(to, finish, s.finishProviderTest)
}

// providerTest has what both steps of a test need.
type providerTest struct {
	provider   *state.Provider
	client     *signin.OpenID
	signingKey []byte
}

func (s *Service) prepareTest(ctx context.Context, name string) (*providerTest, error) {
	provider, err := endpoint.Latest(ctx, s.Core, func(r raftstore.Reader) (*state.Provider, error) {
		return state.GetProvider(r, name)
	})
	switch {
	case err != nil:
		return nil, err
	case provider == nil:
		return nil, endpoint.Problem(http.StatusNotFound, "there is no provider "+name)
	case provider.GetIssuer() == "":
		return nil, endpoint.Problem(http.StatusConflict, "a proxy cannot be tested here; open the console through it")
	}
	client, err := s.openIDClient(ctx, provider)
	if err != nil {
		return nil, err
	}
	signingKey, err := s.LiveSecret(ctx)
	return &providerTest{provider, client, signingKey}, err
}

func (s *Service) beginProviderTest(
	ctx context.Context, in *endpoint.NamePath,
) (*struct{ Body providerTestBody }, error) {
	test, err := s.prepareTest(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	attempt := signin.BeginTest(test.signingKey, in.Name, time.Now())
	page, err := s.providers.Page(ctx, test.client, attempt)
	if err != nil {
		return nil, endpoint.Problem(http.StatusBadGateway,
			fmt.Sprintf("the provider cannot be used: %q; check the issuer", clip(err)))
	}
	body := providerTestBody{URL: page, State: attempt.Text, Redirect: test.client.Redirect}
	return &struct{ Body providerTestBody }{body}, nil
}

// clip returns the beginning of an error, which may have a whole page from a provider in it.
func clip(err error) string { return fmt.Sprintf("%.300s", err) }

func (s *Service) finishProviderTest(
	ctx context.Context, in *providerResultInput,
) (*struct{ Body providerResultBody }, error) {
	test, err := s.prepareTest(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	begun, err := signin.ResumeTest(test.signingKey, in.Name, in.Body.State, time.Now())
	if err != nil {
		return nil, endpoint.Problem(http.StatusGone, "the test has taken too long; start it again")
	}
	query := s.testAnswers.take(begun.ID())
	if query == nil && in.Body.URL == "" {
		return &struct{ Body providerResultBody }{providerResultBody{Waiting: true}}, nil
	}
	if query == nil {
		_, pasted, _ := strings.Cut(strings.TrimSpace(in.Body.URL), "?")
		query, _ = url.ParseQuery(pasted) // What cannot be read has no valid state.
	}
	attempt, err := signin.ResumeTest(test.signingKey, in.Name, query.Get("state"), time.Now())
	if err != nil || attempt.ID() != begun.ID() {
		return nil, endpoint.InvalidField("url", "", "is not the address of the page on which this test has ended")
	}
	result, err := s.judgeTest(ctx, test, attempt, query)
	result.Problem = endpoint.ToReader(ctx, result.Problem)
	for i, advice := range result.Advice {
		result.Advice[i] = endpoint.ToReader(ctx, advice)
	}
	return &struct{ Body providerResultBody }{result}, err
}

// judgeTest returns what a sign-in would make of a provider's answer.
func (s *Service) judgeTest(
	ctx context.Context, test *providerTest, attempt signin.Attempt, query url.Values,
) (providerResultBody, error) {
	var hints []string
	claims, err := s.redeem(ctx, test.client, attempt, query)
	if err != nil {
		hints = append(hints, fmt.Sprintf("the exchange with the provider ended with: %q", clip(err)))
		problem := endpoint.FromError(s.providerProblem(ctx, test.provider, err), problemOf)
		return providerResultBody{Problem: problem.Detail, Advice: hints}, nil
	}
	if attempt.IsSecond() {
		hints = append(hints, "the provider has refused the scope for groups, so it was asked again without it")
	}
	if claims.UserInfoRefused {
		hints = append(hints, "the provider does not let this server read userinfo, so only the ID token counts")
	}
	arrival := account.Arrival{Provider: test.provider, Person: claims.Person(test.client.Groups), At: time.Now()}
	result := providerResultBody{
		Advice:   append(hints, arrival.Advice()...),
		Scopes:   claims.Scopes,
		IDToken:  claims.IDToken,
		UserInfo: claims.UserInfo,
		Groups:   arrival.Person.Groups,
	}
	err = s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error { return result.foresee(r, arrival) })
	_, isRefusal := errors.AsType[*account.Refusal](err)
	_, needsApproval := errors.AsType[*account.ApprovalError](err)
	if isRefusal || needsApproval {
		result.Problem = err.Error()
		return result, nil
	}
	return result, err
}

// foresee fills in the user that somebody would be, or returns why they would be refused.
func (b *providerResultBody) foresee(r raftstore.Reader, arrival account.Arrival) error {
	user, err := arrival.Foresee(r)
	if err != nil {
		return err
	}
	b.LetIn, b.User, b.NewUser = true, user.GetName(), user.GetCreatedAt() == 0
	for _, role := range user.GetRoles() {
		b.Roles = append(b.Roles, showRole(role))
	}
	return nil
}
