package filters

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/client"
	"suodi/control/feature/filters/vetting"
	"suodi/wasm/guest"
	"suodi/wasm/rules"
)

// maxSource is how much of a file is read, in bytes; the API takes less.
const maxSource = 8 << 20

// stdinName stands for the file - in messages.
const stdinName = "standard input"

// readSource reads a rule set, or a module with the manifest beside it; - is
// standard input.
func readSource(c *command.Line, file string) ([]byte, error) {
	if file == "-" {
		return io.ReadAll(io.LimitReader(c.Stdin, maxSource))
	}
	return ReadFile(file)
}

// ReadFile reads a rule set, or a module with the manifest beside it added to it.
func ReadFile(file string) ([]byte, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // only read
	source, err := io.ReadAll(io.LimitReader(f, maxSource))
	if err != nil || !IsModule(source) {
		return source, err
	}
	return guest.Load(file)
}

// IsModule reports whether a file holds WebAssembly, not a rule set.
func IsModule(source []byte) bool { return bytes.HasPrefix(source, []byte("\x00asm")) }

// MediaType returns the media type of a rule set or module.
func MediaType(source []byte) string {
	if IsModule(source) {
		return "application/wasm"
	}
	return "application/yaml"
}

// Mistaken returns the error for an invalid rule set in the form in which the
// control plane rejects one. what is the detail for errors that have none.
func Mistaken(file, what string, err error) error {
	p := &client.Problem{Title: "failed", Detail: what}
	var wrong *vetting.Mistake
	if errors.As(err, &wrong) {
		p.Detail = wrong.What
	}
	p.Errors = fieldErrors(rules.Errors(err))
	if len(p.Errors) == 0 {
		return fmt.Errorf("%s: %w", nameFile(file), err)
	}
	return command.Refuse(p, DescribeMistakes(p, file))
}

// fieldErrors returns mistakes in the form of the API.
func fieldErrors(mistakes []*rules.Error) (fields []client.FieldError) {
	for _, m := range mistakes {
		fields = append(fields, client.FieldError{Location: fmt.Sprintf("body:%d:%d", m.Line, m.Column), Message: m.Message, Value: m.Snippet})
	}
	return fields
}

// warn prints warnings about conditions that never hold, or always do.
func warn(c *command.Line, file string, warnings []client.FieldError) {
	for _, w := range warnings {
		if w.Location != command.AboutVisits { // Those have been shown with the change.
			c.Say(
				"%s:%s: warning: %s",
				nameFile(file),
				strings.TrimPrefix(w.Location, "body:"),
				output.Printable(w.Message),
			)
		}
	}
}

func nameFile(file string) string {
	if file == "-" {
		return stdinName
	}
	return file
}

// DescribeMistakes lists the errors in a filter as compilers do, each with its
// position and source line.
func DescribeMistakes(p *client.Problem, file string) string {
	file = nameFile(file)
	// The detail of failed tests and of modules repeats them.
	what, _, _ := strings.Cut(p.Detail, "; ")
	if len(p.Errors) == 1 && strings.HasSuffix(what, p.Errors[0].Message) {
		return file + ": " + output.Printable(what)
	}
	var b strings.Builder
	b.WriteString(file + ": " + output.Printable(what))
	for _, f := range p.Errors {
		place, inFile := strings.CutPrefix(f.Location, "body:")
		if inFile {
			place = file + ":" + place
		}
		fmt.Fprintf(&b, "\n%s: %s", place, output.Printable(f.Message))
		if snippet, ok := f.Value.(string); ok && snippet != "" {
			for line := range strings.SplitSeq(snippet, "\n") {
				// Tabs become spaces, so that the caret stays in its column.
				b.WriteString("\n  " + strings.ReplaceAll(output.Printable(strings.ReplaceAll(line, "\t", "    ")), "\uFFFD", "?"))
			}
		}
	}
	return b.String()
}

// completeFiles completes an argument with files of these extensions.
func completeFiles(kinds ...string) cobra.CompletionFunc {
	return func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		return kinds, cobra.ShellCompDirectiveFilterFileExt
	}
}
