package partners

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns"
	"suodi/control/feature/customers"
	"suodi/control/feature/partners/commission"
	"suodi/control/lib/repeat"
	"suodi/raftstore"
)

// dropInterval is how often a node frees the ledgers of deleted partners. Any node may have deleted them.
const dropInterval = 10 * time.Minute

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	campaigns *campaigns.Service
	customers *customers.Service
	ledgers   *commission.Ledgers
}

// New returns the feature for one node.
func New(core *endpoint.Core, campaigns *campaigns.Service, customers *customers.Service) *Service {
	ledgers := commission.NewLedgers(core.Catalog, core.Now)
	return &Service{Core: core, campaigns: campaigns, customers: customers, ledgers: ledgers}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	to.Explain(problemOf)
	s.registerPartners(to)
	s.registerStatements(to)
	s.registerPayments(to)
}

// problemOf gives the errors of package commission their status.
func problemOf(err error) *huma.ErrorModel {
	var conflict *commission.ConflictError
	if errors.As(err, &conflict) {
		return endpoint.Problem(http.StatusConflict, conflict.Error())
	}
	return nil
}

// KeepLedgers reads all partners' orders, so that the first page after a restart does not have to wait for them. It
// then drops the ledgers of deleted partners, until ctx ends.
func (s *Service) KeepLedgers(ctx context.Context) {
	err := s.Backend.ReadLocal(ctx, func(r raftstore.Reader) error {
		_, err := s.ledgers.Balances(ctx, r, commission.AllDomains, "")
		return err
	})
	if err != nil && ctx.Err() == nil {
		s.Logger.Warn("cannot read what partners are owed", "error", err)
	}
	repeat.Every(ctx, dropInterval, func() {
		if err := s.Backend.ReadLocal(ctx, s.ledgers.DropDeleted); err != nil && ctx.Err() == nil {
			s.Logger.Warn("cannot drop the ledgers of deleted partners, retrying", "error", err)
		}
	})
}
