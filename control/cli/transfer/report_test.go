package transfer

import (
	"strings"
	"testing"
)

// A file's name may come from anybody, and the hint is pasted into a shell.
func TestResumeHintIsQuoted(t *testing.T) {
	t.Parallel()
	m := &importing{name: "links (1); $(id).csv", hash: "00"}
	const want = "suodi import 'links (1); $(id).csv' --resume"
	if got := m.interrupted().Error(); !strings.HasSuffix(got, want) {
		t.Errorf("the hint is %q, want %q", got, want)
	}
}
