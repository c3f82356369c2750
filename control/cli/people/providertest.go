package people

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// askEvery is how often the server is asked whether the browser has come back.
const askEvery = time.Second

// testResult is the answer to finish-provider-test.
type testResult struct {
	Waiting  bool                       `json:"waiting"`
	LetIn    bool                       `json:"let_in"`
	Problem  string                     `json:"problem"`
	Advice   []string                   `json:"advice"`
	Scopes   []string                   `json:"scopes"`
	IDToken  map[string]json.RawMessage `json:"id_token"`
	UserInfo map[string]json.RawMessage `json:"userinfo"`
	Groups   []string                   `json:"groups"`
	User     string                     `json:"user"`
	NewUser  bool                       `json:"new_user"`
	Roles    []client.RoleFields        `json:"roles"`
}

func testProviderCommand(c *command.Line) *cobra.Command {
	return &cobra.Command{
		Use: "test NAME", Short: "Try a sign-in, and show what the provider sends",
		Long: `Try a sign-in, and show what the provider sends and which roles would follow. The command prints an
address to open in any browser, and waits. Nobody is signed in, and nothing is stored. It fails if
the person would not be let in.`,
		Args: usage.Args("the provider's name"), ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error { return testProvider(cmd.Context(), c, args[0]) },
	}
}

func testProvider(ctx context.Context, c *command.Line, name string) error {
	request := client.BeginProviderTestRequest{Name: name}
	begun, _, err := command.Ask(ctx, c, (*client.Client).BeginProviderTest, request)
	if err != nil {
		return err
	}
	c.Say("the provider must allow the redirect URL %s", begun.RedirectURL)
	c.Say("open this in a browser, and sign in:")
	c.Say("  %s", begun.URL)
	c.Say("waiting; if nothing happens after you have signed in, paste the address of the last page here")
	result, got, err := awaitResult(ctx, c, name, begun.State)
	if err != nil {
		return err
	}
	if c.JSON {
		err = c.WriteAnswer(got)
	} else {
		err = c.Pairs(result.pairs()...)
	}
	if err == nil && !result.LetIn {
		return errors.New("this person would not be let in")
	}
	return err
}

// awaitResult asks for the result of a test until there is one, or the server says that the test has ended.
func awaitResult(ctx context.Context, c *command.Line, name, state string) (*testResult, *client.Response, error) {
	pasted := readAddress(c.Stdin)
	body := map[string]string{"state": state}
	path := "/v1/providers/" + url.PathEscape(name) + "/test/result"
	for {
		result := &testResult{}
		got, err := c.Do(ctx, client.Call{Method: http.MethodPost, Path: path, NoKey: true, Body: body}, result)
		if err != nil || !result.Waiting {
			return result, got, err
		}
		select {
		case body["url"] = <-pasted:
		case <-time.After(askEvery):
		case <-ctx.Done():
			return nil, nil, ctx.Err()
		}
	}
}

// readAddress returns a channel with the first line that is not empty. A read from a terminal cannot be cancelled, so
// its goroutine may last until the program ends.
func readAddress(in io.Reader) <-chan string {
	address := make(chan string, 1)
	go func() {
		for lines := bufio.NewScanner(in); lines.Scan(); {
			if line := strings.TrimSpace(lines.Text()); line != "" {
				address <- line
				return
			}
		}
	}()
	return address
}

func (r *testResult) pairs() [][2]string {
	user := r.User
	if r.NewUser {
		user += " (new)"
	}
	return slices.Concat(
		[][2]string{{"scopes", strings.Join(r.Scopes, " ")}},
		claimPairs("ID token", r.IDToken),
		claimPairs("userinfo", r.UserInfo),
		[][2]string{
			{"groups", strings.Join(r.Groups, ", ")},
			{"user", user},
			{"roles", describe(r.Roles)},
			{"refused", r.Problem},
		},
		linePairs("advice", r.Advice),
	)
}

func claimPairs(label string, claims map[string]json.RawMessage) [][2]string {
	var lines []string
	for _, name := range slices.Sorted(maps.Keys(claims)) {
		lines = append(lines, fmt.Sprintf("%s: %s", name, claims[name]))
	}
	return linePairs(label, lines)
}

// linePairs returns lines with a label before the first.
func linePairs(label string, lines []string) (pairs [][2]string) {
	for _, line := range lines {
		pairs = append(pairs, [2]string{label, line})
		label = ""
	}
	return pairs
}
