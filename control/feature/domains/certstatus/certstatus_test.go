package certstatus_test

import (
	"strings"
	"testing"
	"time"

	"suodi/control/feature/domains/certstatus"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

func TestStatus(t *testing.T) {
	t.Parallel()
	now := time.Date(2030, 5, 6, 12, 0, 0, 0, time.UTC)
	for _, test := range []struct {
		name     string
		notAfter int64
		problem  string
		agreed   bool
		state    string
		hint     string // a part of it; empty: nothing holds it up
	}{
		{"new", 0, "", true, certstatus.Ordering, ""},
		{"a known problem", 0, "caa", true, certstatus.Failing, "CAA record"},
		{"an unknown problem", 0, "serverInternal", true, certstatus.Failing, "renew a.example"},
		{"the terms come first", 0, "caa", false, certstatus.Failing, "--agree-tos"},
		{"valid while renewal fails", now.Unix() + 1, "dns", true, certstatus.Valid, "AAAA"},
		{"ends this instant", now.Unix(), "", true, certstatus.Expired, ""},
	} {
		stored := &statepb.ManagedCertificate{Name: "a.example", NotAfter: test.notAfter}
		stored.Order = &statepb.CertificateOrder{Problem: test.problem}
		certificate := &state.Certificate{ManagedCertificate: stored}
		settings := state.Acme{Acme: &statepb.Acme{TermsAgreed: test.agreed}}
		if got := certstatus.State(certificate, settings, now); got != test.state {
			t.Errorf("%s: it is %s, want %s", test.name, got, test.state)
		}
		obstacle := certstatus.ObstacleOf(certificate, settings)
		if (obstacle == nil) != (test.hint == "") || obstacle != nil && !strings.Contains(obstacle.Hint, test.hint) {
			t.Errorf("%s: held up by %+v, want a hint with %q", test.name, obstacle, test.hint)
		}
	}
}
