package up

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"suodi/control/cluster"
	"suodi/control/protocol/identity"
)

// TestCheckInvitation checks that incomplete invitations are rejected, and that a node of
// another cluster keeps its data.
func TestCheckInvitation(t *testing.T) {
	t.Parallel()
	empty, own := t.TempDir(), filepath.Join(t.TempDir(), "own")
	id, err := cluster.Init(cluster.InitConfig{Dir: own, Voters: 1})
	if err != nil {
		t.Fatal(err)
	}
	tokens := map[string]string{}
	for _, of := range []string{id, "another"} {
		token, err := identity.NewToken(of, identity.Pin{})
		if err != nil {
			t.Fatal(err)
		}
		tokens[of] = token.Text()
	}
	for name, test := range map[string]struct {
		invitation, data string
		isMember         bool
		wrong            string
	}{
		"new machine":    {tokens[id] + "@10.0.0.1:7071,10.0.0.2:7071", empty, false, ""},
		"once more":      {tokens[id] + "@10.0.0.1:7071,10.0.0.2:7071", own, true, ""},
		"has its own":    {tokens["another"] + "@10.0.0.1:7071", own, false, "its own cluster"},
		"without a host": {tokens[id], empty, false, "copy the whole command"},
		"cut short":      {tokens[id][9:] + "@10.0.0.1:7071", empty, false, "copy the whole command"},
	} {
		isMember, others, err := checkInvitation(test.invitation, test.data, places{})
		if test.wrong != "" {
			if err == nil || !strings.Contains(err.Error(), test.wrong) {
				t.Errorf("%s: got %v, want %s", name, err, test.wrong)
			}
			continue
		}
		if err != nil || isMember != test.isMember || !slices.Equal(others, []string{"10.0.0.1:7071", "10.0.0.2:7071"}) {
			t.Errorf("%s: got %v, %q, %v", name, isMember, others, err)
		}
	}
	if left, err := os.ReadDir(empty); err != nil || len(left) > 0 {
		t.Errorf("the check created %v, %v", left, err)
	}
}

// TestChooseAddress checks that --address is only required on machines with
// several addresses.
func TestChooseAddress(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		given string
		own   []string
		want  string
		wrong string
	}{
		"only one":  {"", []string{"10.0.0.1"}, "10.0.0.1", ""},
		"several":   {"", []string{"10.0.0.1", "203.0.113.1"}, "", "10.0.0.1, 203.0.113.1"},
		"given":     {"a.example.com", []string{"10.0.0.1", "203.0.113.1"}, "a.example.com", ""},
		"IPv6":      {"[2001:db8::1]", nil, "2001:db8::1", ""},
		"none":      {"", nil, "", "--address"},
		"with port": {"10.0.0.1:7071", nil, "", "without a port"},
	} {
		got, err := chooseAddress(test.given, test.own)
		if got != test.want || (err == nil) != (test.wrong == "") || err != nil && !strings.Contains(err.Error(), test.wrong) {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}
