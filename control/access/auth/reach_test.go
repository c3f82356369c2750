package auth_test

import (
	"math/rand/v2"
	"testing"

	"suodi/control/access/auth"
)

// Every operation on reaches agrees with what it means for single links.
func TestReachIsASet(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(4, 8))
	pick := func() string { return []string{"", "x", "y"}[random.IntN(3)] }
	someReach := func() *auth.Reach {
		places := make([]auth.Place, random.IntN(4))
		for i := range places {
			places[i] = auth.Place{Domain: pick(), Space: pick(), Maker: pick()}
		}
		return auth.NewReach(places...)
	}
	var links []auth.Place
	for _, domain := range []string{"x", "y", "z"} {
		for _, space := range []string{"", "x", "y"} {
			for _, maker := range []string{"x", "y", "z"} {
				links = append(links, auth.Place{Domain: domain, Space: space, Maker: maker})
			}
		}
	}
	for range 5000 {
		one, other := someReach(), someReach()
		both, viewer, covers := one.Intersect(other), auth.Viewing(one).Within(other), true
		for _, link := range links {
			inBoth := one.Contains(link) && other.Contains(link)
			seen := viewer.Reaches(link.Domain) && viewer.See.Contains(link)
			if both.Contains(link) != inBoth || seen != inBoth || one.Contains(link) && !one.Bounds().Contains(link) {
				t.Fatalf("%v and %v disagree about %v", one, other, link)
			}
			covers = covers && (one.Contains(link) || !other.Contains(link))
		}
		if one.Covers(other) != covers {
			t.Fatalf("%v covers %v: want %t", one, other, covers)
		}
	}
}
