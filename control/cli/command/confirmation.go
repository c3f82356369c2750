package command

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"suodi/control/cli/usage"
)

// Confirmation decides whether a change is made after its effect was shown: with --yes
// it is, on a terminal the user is asked, otherwise it is not.
type Confirmation struct {
	Line        *Line
	Yes, DryRun bool
}

// Register adds the flags.
func (a *Confirmation) Register(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&a.DryRun, "dry-run", false, "show what would be done, without doing it")
	cmd.Flags().BoolVarP(&a.Yes, "yes", "y", false, "do not ask for confirmation")
}

// CanAsk reports whether somebody is at a terminal to answer.
func (a *Confirmation) CanAsk() bool {
	in, _ := a.Line.Stdin.(*os.File)
	return in != nil && !a.Line.JSON && term.IsTerminal(int(in.Fd()))
}

// Confirmed reports whether to make a change that affects a number of links.
func (a *Confirmation) Confirmed(links int, question string) (bool, error) {
	switch {
	case a.DryRun || links == 0:
		return false, nil
	case a.Yes:
		return true, nil
	case !a.CanAsk():
		return false, usage.New("nothing was changed; add --yes to make the change")
	}
	_, _ = fmt.Fprintf(a.Line.Stderr, "%s [y/N] ", question) // nothing to do if it fails
	answer, err := bufio.NewReader(io.LimitReader(a.Line.Stdin, 1<<10)).ReadString('\n')
	if err != nil && answer == "" {
		a.Line.Say("")
	}
	if answer = strings.ToLower(strings.TrimSpace(answer)); answer == "y" || answer == "yes" {
		return true, nil
	}
	a.Line.Say("nothing was changed")
	return false, nil
}
