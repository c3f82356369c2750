package command

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"suodi/control/cli/output"
	"suodi/control/cli/usage"
	"suodi/control/client"
)

// AboutVisits is the location of the warnings that a change would refuse or divert many people.
const AboutVisits = "visits"

// errDeclined says that somebody was asked for the name of a risky change, and did not type it.
var errDeclined = errors.New("nothing was changed")

// Caution is the flags of a change that decides visits. If it would refuse or divert many people, a person at a
// terminal is asked for its name, and a script gets a warning.
type Caution struct {
	Strict bool
	// Yes are the names of what is changed in any case.
	Yes []string

	// mu lets one change at a time ask.
	mu sync.Mutex
}

// Guard is what a request says about its risk.
type Guard struct {
	Strict  bool
	Confirm string
}

// AddTo returns a query with the guard's parameters.
func (g Guard) AddTo(query url.Values) url.Values {
	all := url.Values{}
	for name, values := range query {
		all[name] = values
	}
	if g.Strict {
		all.Set("strict", "true")
	}
	if g.Confirm != "" {
		all.Set("confirm", g.Confirm)
	}
	return all
}

// Register adds the flags. What says which name --yes takes.
func (g *Caution) Register(cmd *cobra.Command, what string) {
	cmd.Flags().StringSliceVar(&g.Yes, "yes", nil, what+", to make the change even if it would refuse or divert many visitors")
	cmd.Flags().BoolVar(&g.Strict, "strict", false, "fail instead of warning if the change would refuse or divert many visitors")
	usage.Complete(cmd, "yes", cobra.NoFileCompletions)
}

// Send makes the change of something with a name, and shows the warnings of its answer.
func (g *Caution) Send(c *Line, name string, send func(Guard) (*client.Response, error)) (*client.Response, error) {
	mayAsk := !g.Strict && c.IsAtTerminal()
	got, err := send(g.guard(name, g.Strict || mayAsk))
	if mayAsk && isGuardUnknown(err) {
		got, err = send(g.guard(name, false))
	}
	if risks := Risks(err); mayAsk && len(risks) > 0 {
		if !g.ask(c, name, risks) {
			return nil, errDeclined
		}
		got, err = send(g.guard(name, true))
	}
	if err != nil {
		return got, unconfirmed(err, name)
	}
	var answer struct{ Warnings []client.FieldError }
	if json.Unmarshal(got.Body, &answer) == nil {
		warnOf(c, name, risksAmong(answer.Warnings))
	}
	return got, nil
}

// Preview is Send for a request that changes nothing, and whose answer therefore has no warnings. It never asks.
func (g *Caution) Preview(c *Line, name string, send func(Guard) (*client.Response, error)) (*client.Response, error) {
	got, err := send(g.guard(name, true))
	if risks := Risks(err); !g.Strict && (len(risks) > 0 || isGuardUnknown(err)) {
		if got, err = send(g.guard(name, false)); len(Risks(err)) == 0 {
			warnOf(c, name, risks)
		}
	}
	return got, unconfirmed(err, name)
}

// Heed treats a risk that the command has found itself as Send treats those of the control plane. With mayAsk false, a
// person is only warned, too.
func (g *Caution) Heed(c *Line, name, risk string, mayAsk bool) error {
	if g.guard(name, false).Confirm != "" {
		return nil
	}
	if g.Strict {
		detail := risk + "; nothing was changed; to go ahead, confirm with its name"
		problem := &client.Problem{Type: client.NeedsConfirmation, Status: http.StatusConflict, Detail: detail}
		return unconfirmed(problem, name)
	}
	if !mayAsk || !c.IsAtTerminal() {
		warnOf(c, name, []string{risk})
		return nil
	}
	isConfirmed := g.ask(c, name, []string{risk})
	if !isConfirmed {
		return errDeclined
	}
	return nil
}

// Guarded is Caution.Send for an operation of the client.
func Guarded[Answer any](
	c *Line, g *Caution, name string, send func(Guard) (*Answer, *client.Response, error),
) (answer *Answer, got *client.Response, err error) {
	got, err = g.Send(c, name, func(guard Guard) (got *client.Response, err error) {
		answer, got, err = send(guard)
		return got, err
	})
	return answer, got, err
}

func (g *Caution) guard(name string, isStrict bool) Guard {
	g.mu.Lock()
	defer g.mu.Unlock()
	if slices.Contains(g.Yes, name) {
		return Guard{Strict: g.Strict, Confirm: name}
	}
	return Guard{Strict: isStrict}
}

// ask shows the risks, and reports whether the name was typed. That holds for later requests too.
func (g *Caution) ask(c *Line, name string, risks []string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	warnOf(c, name, risks)
	_, _ = fmt.Fprintf(
		c.Stderr,
		"type %s to go ahead: ",
		output.Printable(name),
	) // There is nowhere to report an error.
	typed, _ := bufio.NewReader(io.LimitReader(c.Stdin, 1<<10)).ReadString('\n') // What is incomplete is not the name.
	if strings.TrimSpace(typed) != name {
		return false
	}
	g.Yes = append(g.Yes, name)
	return true
}

// IsAtTerminal reports whether a person both reads the output and types the input.
func (c *Line) IsAtTerminal() bool {
	in, _ := c.Stdin.(*os.File)
	out, _ := c.Stdout.(*os.File)
	return in != nil && out != nil && !c.JSON && term.IsTerminal(int(in.Fd())) && term.IsTerminal(int(out.Fd()))
}

func warnOf(c *Line, name string, risks []string) {
	for _, risk := range risks {
		c.Say("%s: warning: %s", output.Printable(name), output.Printable(risk))
	}
}

// isGuardUnknown reports whether a node of an older version has refused a strict request for being one.
func isGuardUnknown(err error) bool {
	problem, isProblem := errors.AsType[*client.Problem](err)
	return isProblem && problem.Field("query.strict") != nil
}

// Risks returns why a strict request was refused; none for any other error.
func Risks(err error) []string {
	problem, isProblem := errors.AsType[*client.Problem](err)
	if !isProblem {
		return nil
	}
	return risksAmong(problem.Errors)
}

func risksAmong(details []client.FieldError) (risks []string) {
	for _, detail := range details {
		if detail.Location == AboutVisits {
			risks = append(risks, detail.Message)
		}
	}
	return risks
}

// unconfirmed words the refusal of a change that needs a confirmation, with the way out.
func unconfirmed(err error, name string) error {
	problem, isProblem := errors.AsType[*client.Problem](err)
	if !isProblem || problem.Type != client.NeedsConfirmation {
		return err
	}
	return Refuse(problem, output.Printable(problem.Detail)+": --yes "+output.ShellQuote(name))
}
