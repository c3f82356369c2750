// Package unchecked lets tests say what they cannot check on this machine, as without root or io_uring. go test shows
// neither logs nor skips of tests that pass, so a run there would look like a full one. .ci/tier prints the notes
// when it ends.
package unchecked

import (
	"errors"
	"fmt"
	"os"
	"testing"
)

// fileVariable is the environment variable that names the file to which notes are added.
const fileVariable = "SUODI_UNCHECKED"

// Note says what a test that goes on does not check, and why.
func Note(t testing.TB, what string) {
	t.Helper()
	t.Log("not checked: " + what)
	path := os.Getenv(fileVariable)
	if path == "" {
		return
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	_, err = fmt.Fprintln(file, what)
	if err := errors.Join(err, file.Close()); err != nil {
		t.Fatal(err)
	}
}

// Skip is Note for a test that can check nothing here, and ends it.
func Skip(t testing.TB, what string) {
	t.Helper()
	Note(t, what)
	t.SkipNow()
}
