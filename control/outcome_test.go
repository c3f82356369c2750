package control_test

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"suodi/control"
	"suodi/control/api/endpoint"
)

// If a node fails while it commits a change, the answer says that the outcome is unknown. Later
// changes are refused before they are proposed, so their answers do not say that.
func TestClusterOutcomeUnknown(t *testing.T) {
	t.Parallel()
	var broken atomic.Bool
	c := config(t.TempDir())
	c.Step = func(name string) error {
		if broken.Load() && name == "commit state done" {
			return errors.New("the disk is gone")
		}
		return nil
	}
	c.LatestVersion = 4 // with it, no background task proposes anything meanwhile
	s, err := control.Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }() // fails on the broken store
	broken.Store(true)
	if got := ask(t, s, "POST", "/v1/links", `{"url":"https://example.org/"}`, 503); !strings.Contains(got, endpoint.OutcomeUnknown) {
		t.Errorf("the change during which the node fails: %s", got)
	}
	if got := ask(t, s, "POST", "/v1/links", `{"url":"https://example.org/"}`, 503); strings.Contains(got, endpoint.OutcomeUnknown) {
		t.Errorf("the change after that: %s", got)
	}
}
