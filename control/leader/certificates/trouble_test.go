package certificates_test

import (
	"sync/atomic"
	"testing"
	"time"

	"suodi/control/leader/certificates/acmetest"
	"suodi/control/lib/await"
	"suodi/control/state"
	"suodi/control/state/statepb"
	"suodi/control/state/statetest"
)

// newSite returns a site with its ACME server.
func newSite(t *testing.T) (*site, *acmetest.Server) {
	t.Helper()
	s := &site{Cluster: statetest.New(t), t: t, began: time.Now()}
	httpPort, tlsPort := s.answer()
	server := acmetest.New(t, httpPort, tlsPort, 90*24*3600)
	s.done(&statepb.Operation{Operation: &statepb.Operation_PutAcme{PutAcme: &statepb.PutAcme{Acme: &statepb.Acme{
		Directory: server.Directory, Roots: server.Roots, Email: "ops@example.com", TermsAgreed: true,
	}}}})
	return s, server
}

// While disks are full, the progress of an order cannot be stored. Still one certificate is
// ordered, not one at each check.
func TestClusterFullDiskOrdersOnce(t *testing.T) {
	t.Parallel()
	for name, begins := range map[string]string{"before the order": "", "after the order": acmetest.NewOrder} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, server := newSite(t)
			s.order("s.example.com", "")
			var room atomic.Bool
			s.full = func() bool { return !room.Load() && (begins == "" || server.Count(begins) > 0) }
			s.run("")
			for before := range int64(5) {
				if before > 0 {
					s.later(24 * time.Hour)
				}
				await.Until(t, "another failed attempt", func() bool { return s.failures.Load() > before })
				looks := s.looks.Load()
				await.Until(t, "more checks", func() bool { return s.looks.Load() > looks+20 })
			}
			if tries := s.tries.Load(); tries > 5*4 {
				t.Errorf("%d changes were proposed; want one for each of the five times that were due", tries)
			}
			room.Store(true)
			s.later(24 * time.Hour)
			s.valid(server, "s.example.com", "")
			if orders, accounts := server.Count(acmetest.NewOrder), server.Count(acmetest.NewAccount); orders != 1 || accounts != 1 {
				t.Errorf("%d orders and %d accounts for one certificate", orders, accounts)
			}
		})
	}
}

// A new account is registered with an ACME server that was reinstalled at the
// same address.
func TestClusterServerForgetsAccount(t *testing.T) {
	t.Parallel()
	s, server := newSite(t)
	s.order("s.example.com", "")
	s.run("")
	old := s.valid(server, "s.example.com", "")
	server.Forget()
	s.done(&statepb.Operation{Operation: &statepb.Operation_RenewCertificate{RenewCertificate: &statepb.RenewCertificate{Name: "s.example.com"}}})
	s.valid(server, "s.example.com", old)
	if accounts := server.Count(acmetest.NewAccount); accounts != 2 {
		t.Errorf("%d accounts requested; want 2", accounts)
	}
}

// A refused account affects every name: it is not requested once per name.
func TestClusterRefusedAccountIsAskedForOnce(t *testing.T) {
	t.Parallel()
	s, server := newSite(t)
	server.Refuse(acmetest.NewAccount, "invalidContact")
	names := []string{"a.example.com", "b.example.com", "c.example.com", "d.example.com", "e.example.com", "f.example.com"}
	for _, name := range names {
		s.order(name, "")
	}
	s.run("")
	for _, name := range names {
		s.await(name, "failed", func(c *state.Certificate) bool { return c.GetOrder().GetProblem() == "invalidContact" })
	}
	if asked := server.Count(acmetest.NewAccount); asked > 4 {
		t.Errorf("%d requests for six names; want at most one per concurrent order", asked)
	}
	server.Refuse(acmetest.NewAccount, "")
	s.done(&statepb.Operation{Operation: &statepb.Operation_RenewCertificate{RenewCertificate: &statepb.RenewCertificate{Name: "f.example.com"}}})
	s.valid(server, "f.example.com", "")
}

// An issued certificate is downloaded, however often that fails.
func TestClusterIssuedCertificateIsFetched(t *testing.T) {
	t.Parallel()
	s, server := newSite(t)
	server.Refuse(acmetest.Download, "rateLimited")
	s.order("s.example.com", "")
	s.run("")
	for failures := range uint32(3) {
		if failures > 0 {
			s.later(24 * time.Hour)
		}
		noted := s.await("s.example.com", "failed", func(c *state.Certificate) bool { return c.GetOrder().GetFailures() > failures }).GetOrder()
		if noted.GetUrl() == "" || noted.GetLastChallenge() != "" {
			t.Fatalf("stored order: %v", noted)
		}
	}
	server.Refuse(acmetest.Download, "")
	s.later(24 * time.Hour)
	s.valid(server, "s.example.com", "")
	if orders := server.Count(acmetest.NewOrder); orders != 1 {
		t.Errorf("%d orders for one certificate", orders)
	}
}

// A stored failure is cleared when the certificate needs no order.
func TestClusterTroubleIsOver(t *testing.T) {
	t.Parallel()
	s, server := newSite(t)
	s.order("s.example.com", "")
	s.run("")
	s.valid(server, "s.example.com", "")
	s.done(&statepb.Operation{Operation: &statepb.Operation_NoteOrder{NoteOrder: &statepb.NoteOrder{
		Name: "s.example.com", Order: &statepb.CertificateOrder{Problem: "invalidContact", Failures: 3, RetryAt: 1},
	}}})
	s.later(24 * time.Hour)
	s.await("s.example.com", "cleared of its failure", func(c *state.Certificate) bool { return c.GetOrder().GetProblem() == "" })
	if orders := server.Count(acmetest.NewOrder); orders != 1 {
		t.Errorf("%d orders for one certificate", orders)
	}
}

// What fails while the leader's clock is a year ahead is tried again when the clock has been
// corrected, and not a year later.
func TestClusterClockWasAhead(t *testing.T) {
	t.Parallel()
	const year = 365 * 24 * time.Hour
	s, server := newSite(t)
	s.run("")
	jump := func(refused string) {
		server.Refuse(refused, "rateLimited")
		s.later(year)
	}
	correct := func(refused string) {
		t.Helper()
		s.await("s.example.com", "failed", func(c *state.Certificate) bool { return c.GetOrder().GetProblem() == "rateLimited" })
		server.Refuse(refused, "")
		s.later(-year)
	}

	jump(acmetest.NewAccount)
	s.order("s.example.com", "")
	correct(acmetest.NewAccount)
	old := s.valid(server, "s.example.com", "")
	if waited := s.Now().Sub(s.began); waited > 24*time.Hour {
		t.Errorf("retried %s after the clock was corrected", waited)
	}

	jump(acmetest.NewOrder)
	correct(acmetest.NewOrder)
	c := s.await("s.example.com", "present", func(c *state.Certificate) bool { return c != nil })
	s.later(time.Unix(c.GetRenewAt(), 0).Sub(s.Now()))
	s.valid(server, "s.example.com", old)
}

// Orders that the ACME server never finishes do not keep other names from their certificates, and are
// replaced.
func TestClusterStuckOrders(t *testing.T) {
	t.Parallel()
	s, server := newSite(t)
	stuck := []string{"a.example.com", "b.example.com", "c.example.com", "d.example.com"} // as many as run at a time
	for _, name := range stuck {
		s.order(name, "")
	}
	resume := server.Stall()
	stop := s.run("")
	await.Until(t, "the orders are finalized", func() bool { return server.Count(acmetest.Finalize) == len(stuck) })
	stop() // the next leader resumes them
	resume()
	s.order("late.example.com", "")
	s.orderTimeout = time.Second
	s.run("")
	s.valid(server, "late.example.com", "")
	for _, name := range stuck {
		s.valid(server, name, "")
	}
}
