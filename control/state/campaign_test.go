package state_test

import (
	"bytes"
	"testing"
	"time"

	"suodi/control/access/auth"
	"suodi/control/protocol/feed"
	"suodi/control/state"
	"suodi/control/state/statepb"
)

// Campaigns from before places get their author's place, both before and after the version is raised. It is fixed then.
func TestUpgradePlacesCampaigns(t *testing.T) {
	t.Parallel()
	const member, editor, mover = "u00000000000a", "u00000000000b", "u00000000000c"
	c := seeded(t)
	c.done(raise(state.PlacesVersion-1), putSpace("a"), putSpace("b"), tokenOf("admin", &statepb.Token{}))
	c.done(putUser(member, "Ann", &statepb.Role{Role: "member", Space: "a"}), putUser(editor, "Al", &statepb.Role{Role: "editor", Domain: "go.example.com"}))
	tests := []struct {
		maker, changer string
		campaign       *statepb.Campaign
		place          auth.Place
		paused         bool
	}{
		{member, member, &statepb.Campaign{Name: "tagged", Tag: "spring"}, auth.Place{Space: "a"}, false},
		{member, member, &statepb.Campaign{Name: "planted", Space: "b"}, auth.Place{Space: "a"}, false},
		{mover, mover, &statepb.Campaign{Name: "left-behind", Space: "a"}, auth.Place{Space: "a"}, true},
		{editor, editor, &statepb.Campaign{Name: "domain", Domain: "go.example.com", Space: "b"}, auth.Place{Domain: "go.example.com"}, false},
		{"admin", member, &statepb.Campaign{Name: "for-a", Space: "a"}, auth.Place{Space: "a"}, false},
		{"admin", member, &statepb.Campaign{Name: "widened"}, auth.Place{}, true},
		{"revoked", "revoked", &statepb.Campaign{Name: "orphan"}, auth.Place{}, true},
	}
	for _, test := range tests {
		put := &statepb.Operation{Operation: &statepb.Operation_PutCampaign{PutCampaign: &statepb.PutCampaign{Campaign: test.campaign}}}
		for _, actor := range []string{test.maker, test.changer} {
			c.apply(&statepb.Command{Actor: actor, Operations: []*statepb.Operation{put}})
		}
	}
	c.now = c.now.Add(time.Hour)
	c.done(putUser(mover, "Mo", &statepb.Role{Role: "member", Space: "b"}))
	compare := func(when string, withPauses bool) {
		for _, test := range tests {
			got, err := state.GetCampaign(c.memory, test.campaign.GetName())
			check(t, err)
			holds, err := state.NewMandates(c.memory, c.now).Holds(got.Mandate())
			check(t, err)
			if !got.Reach.Equal(auth.NewReach(test.place)) || withPauses && holds == test.paused {
				t.Errorf("%s: %s has the place %v, and its mandate holds: %t", when, got.GetName(), got.Reach, holds)
			}
		}
	}
	compare("before", true)
	c.done(raise(state.PlacesVersion))
	compare("after", true)
	c.done(putUser(member, "Ann", &statepb.Role{Role: "member", Space: "b"}))
	compare("after the author has moved", false)
}

// Stored ids of customers were made with the shared key, so domains that exist keep it.
func TestUpgradeKeepsCustomerKey(t *testing.T) {
	t.Parallel()
	c := seeded(t)
	secret := bytes.Repeat([]byte{7}, feed.SecretSize)
	c.done(raise(state.PlacesVersion-1), &statepb.Operation{Operation: &statepb.Operation_PutSecret{PutSecret: &statepb.PutSecret{Secret: secret}}})
	c.done(raise(state.PlacesVersion), putDomain("go.example.com"), putDomain("new.example"))
	shared, err := feed.DeriveKey(secret, feed.PurposeCustomer)
	check(t, err)
	for domain, want := range map[string]bool{"go.example.com": true, "new.example": false} {
		key, err := state.CustomerKey(c.memory, domain)
		check(t, err)
		if bytes.Equal(key, shared) != want {
			t.Errorf("%s: having the shared key must be %t", domain, want)
		}
	}
}
