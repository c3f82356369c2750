package command_test

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"suodi/control/cli/command"
	"suodi/control/cli/output"
	"suodi/control/client"
)

// terminal returns a terminal at which somebody has typed a text.
func terminal(t *testing.T, typed string) *os.File {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	keyboard, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	must(err)
	t.Cleanup(func() { must(keyboard.Close()) })
	must(unix.IoctlSetPointerInt(int(keyboard.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(keyboard.Fd()), unix.TIOCGPTN)
	must(err)
	device, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	must(err)
	t.Cleanup(func() { must(device.Close()) })
	_, err = keyboard.WriteString(typed)
	must(err)
	return device
}

func TestOnlyPeopleAreAsked(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		typed               string
		isPiped, isStrict   bool
		wantMade, wantAsked bool
	}{
		"the name is typed":     {typed: "bad\n", wantMade: true, wantAsked: true},
		"yes is not the name":   {typed: "yes\n", wantAsked: true},
		"the output is piped":   {isPiped: true, wantMade: true},
		"strict does not ask":   {isStrict: true},
		"the input ends at all": {typed: "\x04", wantAsked: true},
	} {
		var said strings.Builder
		device := terminal(t, test.typed)
		line := &command.Line{Printer: output.Printer{Stdin: device, Stdout: device, Stderr: &said}}
		if test.isPiped {
			line.Stdout = io.Discard
		}
		isMade := false
		caution := &command.Caution{Strict: test.isStrict}
		_, err := caution.Send(line, "bad", func(guard command.Guard) (*client.Response, error) {
			if guard.Strict && guard.Confirm != "bad" {
				risks := []client.FieldError{{Location: command.AboutVisits, Message: "it refuses all"}}
				return nil, &client.Problem{Type: client.NeedsConfirmation, Errors: risks}
			}
			isMade = true
			return &client.Response{}, nil
		})
		wasAsked := strings.Contains(said.String(), "bad: warning: it refuses all\ntype bad to go ahead")
		if isMade != test.wantMade || (err == nil) != isMade || wasAsked != test.wantAsked {
			t.Errorf("%s: made %t, %v, said %q", name, isMade, err, said.String())
		}
	}
}

// Somebody who does not type the name has reached the control plane all the same.
func TestDecliningIsNotAFailureToConnect(t *testing.T) {
	t.Parallel()
	device := terminal(t, "no\n")
	line := &command.Line{Printer: output.Printer{Stdin: device, Stdout: device, Stderr: io.Discard}}
	declined := new(command.Caution).Heed(line, "bad", "it refuses all", true)
	if err := new(command.Session).Explain(declined); err == nil || err.Error() != "nothing was changed" {
		t.Errorf("the error is %v", err)
	}
}
