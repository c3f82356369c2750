package edge_test

import (
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/edge"
)

// explainHeader returns a signed header line that requests an explanation.
func explainHeader(t *testing.T) string {
	t.Helper()
	key, err := feed.DeriveKey(fleetSecret, feed.PurposeExplain)
	check(t, err)
	return feed.ExplainHeader + ": " + feed.SignExplain(key, time.Now().Add(time.Minute))
}

// Explanations are subject to the same rate limit as visits.
func TestExplainIsLimited(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		server := newSiteWith(t, func(c *edge.Config) { c.RatePerAddress = 1 })
		putChain(t, server, &feedpb.Chain{})
		for i, want := range []int{200, 200, 429} {
			if r := answerTo(t, server, "/plain", explainHeader(t)); r.StatusCode != want {
				t.Errorf("explanation %d: status %d, want %d", i, r.StatusCode, want)
			}
		}
	})
}

// An edge that is leaving closes connections after explanations, too.
func TestExplainWhenLeaving(t *testing.T) {
	t.Parallel()
	server := newSite(t)
	putChain(t, server, &feedpb.Chain{})
	server.Leave()
	if r := answerTo(t, server, "/plain", explainHeader(t)); r.StatusCode != 200 || !r.Close {
		t.Errorf("status %d, connection closed: %t", r.StatusCode, r.Close)
	}
}

// The control plane checks rights on the link that was found, which need not have the slug that was asked for.
func TestExplainNamesLink(t *testing.T) {
	t.Parallel()
	server := newSiteWith(t, func(*edge.Config) {})
	putChain(t, server, &feedpb.Chain{})
	answerer := server.Replica().(feed.Answerer)
	for asked, want := range map[string]string{"plain": "plain", "plain,": "plain", "nothing-here": ""} {
		found, err := answerer.Explain(t.Context(), &feedpb.ExplainVisit{Domain: siteDomain, Slug: asked})
		check(t, err)
		if found.Link != want {
			t.Errorf("%s: found %q; want %q", asked, found.Link, want)
		}
	}
}
