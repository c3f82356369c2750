package edge

import (
	"cmp"
	"net"

	"suodi/control/lib/country"
	shared "suodi/control/protocol/clicks"
	"suodi/edge/answer"
	"suodi/edge/click"
	"suodi/edge/clicks"
	"suodi/edge/limit"
	"suodi/edge/sales"
	"suodi/edge/site"
	"suodi/edge/supply"
)

// newAnswerer connects package answer with the edge's parts.
func (s *Server) newAnswerer() *answer.Answerer {
	config := answer.Config{
		ID:             s.config.ID,
		Links:          s.table,
		Settings:       &s.settings,
		Clock:          &s.clock,
		Leases:         s.leases,
		Sales:          saleQueue{Queue: s.sales, site: clickSite{s}},
		Countries:      countries{s.country},
		Filters:        s.host,
		Classifier:     s.classifier,
		Supply:         s.supply,
		LogEvery:       s.config.AccessSample,
		LogAddresses:   s.config.AccessAddresses,
		Proxies:        s.config.Proxies,
		ProxyProtocol:  s.config.ProxyProtocol,
		Rate:           s.config.Rate,
		RatePerAddress: s.config.RatePerAddress,
		LeaseWait:      s.config.LeaseWait,
		Logger:         s.config.Logger,
	}
	if !s.config.ClicksOff {
		config.Clicks = s.clicks
	}
	if s.log != nil {
		config.AccessLog = s.log
	}
	if s.config.TLS != "" {
		config.TLSPort = s.tlsPort
	}
	answerer := answer.New(config)
	s.supply.Use(answerer, config.Clicks)
	return answerer
}

// newSupply returns what serves workers.
func (s *Server) newSupply() *supply.Supply {
	return supply.New(supply.Config{
		Table:      s.table,
		Settings:   &s.settings,
		Classifier: s.classifier,
		Countries:  countries{s.country},
		Choose:     s.origins.Choose,
		Now:        s.clock.Now,
		Logger:     s.loggerOf("supply"),
	})
}

// newOrigins returns what passes requests to the origins of sites.
func (s *Server) newOrigins() *site.Proxy {
	config := s.siteConfig
	config.Private = s.config.PrivateOrigins
	config.Cluster = s.heldCluster
	config.MaxOpen = cmp.Or(config.MaxOpen, maxConnections()/2) // each needs a descriptor beside its visitor's
	if config.Memory == nil {
		config.Memory = limit.Memory
	}
	config.Report = s.notePassed
	config.Logger = s.loggerOf("site")
	return site.New(config)
}

// heldCluster returns the id of the cluster whose links the edge holds.
func (s *Server) heldCluster() string {
	cluster, _ := s.table.Held()
	return cluster
}

// tlsPort returns the port for visitors over TLS; it is empty while the edge does not listen there.
func (s *Server) tlsPort() string {
	_, port, _ := net.SplitHostPort(s.TLSAddress())
	return port
}

// saleQueue implements answer.Sales.
type saleQueue struct {
	*sales.Queue
	site clicks.Site
}

func (q saleQueue) Origin(c *click.Click) *shared.Origin { return clicks.Origin(c, q.site) }

// countries implements answer.Countries.
type countries struct{ *country.Database }

func (c countries) Place(address [16]byte) answer.Place { return answer.Place(c.Lookup(address)) }
