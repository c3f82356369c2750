package auth_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"suodi/control/access/auth"
	"suodi/control/protocol/link"
)

func record() *auth.Record {
	return &auth.Record{
		Number: 7, Previous: auth.NoRecord, Time: time.Unix(1_800_000_000, 123), Actor: "0123456789ab", Token: "deploy",
		Address: "192.0.2.1", Request: "r", Operation: "create-link", Revision: link.Revision{Epoch: 1, Index: 42}, Done: 1,
		Entities: []auth.Entity{{Action: "create-link", Name: "go.example.com/缩", After: link.Revision{Epoch: 1, Index: 42}, Summary: "to https://example.org"}},
	}
}

// The hash must not change, or existing logs could not be verified.
func TestSumIsStable(t *testing.T) {
	const want = "4aeb36222afe11c1560d4badebd8cd8d4aa2aeab71dfd7b3744ffec4d3b9067f"
	if got := record().Sum(); got != want {
		t.Errorf("hash %s; want %s", got, want)
	}
}

func TestChain(t *testing.T) {
	first := record()
	first.Hash = first.Sum()
	second := record()
	second.Number, second.Previous = 8, first.Hash
	second.Hash = second.Sum()
	c := auth.NewChain(7, auth.NoRecord)
	for _, r := range []*auth.Record{first, second} {
		if err := c.Add(r); err != nil {
			t.Fatal(err)
		}
	}
	if c.Head() != second.Hash {
		t.Errorf("head %s", c.Head())
	}
	for name, r := range map[string]*auth.Record{
		"last record again": second, "first record again": first,
		"empty record": {},
	} {
		if err := c.Add(r); !errors.Is(err, auth.ErrBroken) {
			t.Errorf("%s: %v", name, err)
		}
	}
	changed := record()
	changed.Hash, changed.Actor = first.Hash, strings.Repeat("0", 12)
	if err := auth.NewChain(7, auth.NoRecord).Add(changed); !errors.Is(err, auth.ErrBroken) {
		t.Errorf("changed: %v", err)
	}
}
