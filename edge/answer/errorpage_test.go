package answer_test

import (
	"testing"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
	classify "suodi/wasm/visit"
)

func (s *site) setDomain(t *testing.T, domain *feedpb.Domain) {
	t.Helper()
	domain.Name, domain.BaseUrl, domain.Default = siteDomain, "https://"+siteDomain, true
	routing, err := answer.NewRouting([]answer.Domain{{Name: siteDomain, Message: domain}}, classify.Shipped())
	check(t, err)
	s.settings.Routing.Store(routing)
}

func TestMaintenanceShowsOwnPage(t *testing.T) {
	t.Parallel()
	const page = "<h1>Back soon</h1>"
	s := newSite(t)
	s.install(t, answeringRules)
	s.setDomain(t, &feedpb.Domain{Origin: &feedpb.Origin{Url: "http://10.0.0.5", ErrorPage: page}})
	got := s.get("/cart?hour")
	if got.Status != 503 || string(got.Body) != page || string(got.Field("Retry-After")) != "3600" {
		t.Errorf("during maintenance: %d %q %q", got.Status, got.Fields, got.Body)
	}
	if got := s.get("/cart?gone"); got.Status != 410 || string(got.Body) == page {
		t.Errorf("another refusal: %d %q", got.Status, got.Body)
	}
}

func TestMovedDomainAnswersPendingChallenges(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.setDomain(t, &feedpb.Domain{RedirectTo: "https://new.example"})
	s.settings.Challenges.Store(&answer.Challenges{"token": []byte("proof")})
	if got := s.get("/.well-known/acme-challenge/token"); got.Status != 200 || string(got.Body) != "proof" {
		t.Errorf("%d %q", got.Status, got.Body)
	}
}
