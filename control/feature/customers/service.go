package customers

import (
	"errors"
	"net/http"
	"sync/atomic"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/api/endpoint"
	"suodi/control/feature/customers/orderfile"
	"suodi/control/feature/customers/orders"
)

// Service answers the feature's requests.
type Service struct {
	*endpoint.Core

	sorted audienceCache
	// reporting counts the requests with an order that are being answered.
	reporting atomic.Int64
}

// New returns the feature for one node.
func New(core *endpoint.Core) *Service {
	return &Service{Core: core, sorted: audienceCache{wanted: make(chan struct{}, 1)}}
}

// Register adds the feature's operations to the API.
func (s *Service) Register(to *endpoint.Operations) {
	to.Explain(problemOf)
	s.registerConversions(to)
	s.registerConversionFiles(to)
	s.registerOrderImports(to)
	s.registerTiers(to)
	s.registerCustomerList(to)
	s.registerCustomerLinks(to)
	s.registerCustomers(to)
}

// problemOf gives the errors of the feature's rules their status.
func problemOf(err error) *huma.ErrorModel {
	var file *orderfile.FileError
	var newer *orders.NewerImportError
	switch {
	case errors.As(err, &file):
		return endpoint.Problem(http.StatusUnprocessableEntity, file.Error())
	case errors.As(err, &newer):
		return endpoint.Problem(http.StatusConflict, newer.Error())
	case errors.Is(err, orders.ErrNoImport):
		return endpoint.Problem(http.StatusNotFound, orders.ErrNoImport.Error())
	}
	return nil
}
