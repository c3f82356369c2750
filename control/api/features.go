package api

import (
	"context"

	"suodi/control/access/auth"
	"suodi/control/api/endpoint"
	"suodi/control/feature/campaigns"
	"suodi/control/feature/customers"
	"suodi/control/feature/domains"
	"suodi/control/feature/filters"
	"suodi/control/feature/fleet"
	"suodi/control/feature/groups"
	"suodi/control/feature/kits"
	"suodi/control/feature/links"
	"suodi/control/feature/partners"
	"suodi/control/feature/people"
	"suodi/control/feature/sites"
	"suodi/control/feature/stats"
	"suodi/control/feature/transfer"
	"suodi/control/feature/transfer/bulk"
	"suodi/control/feature/webhooks"
)

// features are the things that users do. Each is a package in control/feature.
type features struct {
	links     *links.Service
	stats     *stats.Service
	transfer  *transfer.Service
	domains   *domains.Service
	sites     *sites.Service
	filters   *filters.Service
	groups    *groups.Service
	campaigns *campaigns.Service
	customers *customers.Service
	kits      *kits.Service
	partners  *partners.Service
	people    *people.Service
	webhooks  *webhooks.Service
	fleet     *fleet.Service
}

// newFeatures wires the features together. Each may use only those before it.
func newFeatures(core *endpoint.Core, config Config, permitted func(auth.Grant) []string) features {
	agent := "Suodi/" + config.Version
	var f features
	f.links = links.New(core, config.Named, agent)
	f.stats = stats.New(core, f.links, config.Details)
	f.transfer = transfer.New(core, f.links, transfer.Config{Node: config.Node, Transport: config.Named, Agent: agent})
	f.filters = filters.New(core, filters.Config{GoFilters: config.GoFilters, Patience: config.ForecastPatience})
	f.domains = domains.New(core, f.filters.Guard)
	f.sites = sites.New(core, f.links)
	f.transfer.UseRules(func(ctx context.Context, task *bulk.Import) { f.domains.TakeRules(ctx, f.filters, task) })
	f.groups = groups.New(core, f.links)
	f.links.UseGroups(f.groups)
	f.campaigns = campaigns.New(core, f.stats)
	f.customers = customers.New(core)
	f.kits = kits.New(core, f.links, f.campaigns)
	f.partners = partners.New(core, f.campaigns, f.customers)
	f.people = people.New(core, people.Config{
		Keys:             config.Keys,
		ServiceAddresses: config.ServiceAddresses,
		Permitted:        permitted,
	})
	f.webhooks = webhooks.New(core, config.WebhookAddresses)
	f.fleet = fleet.New(core, f.domains, config.Cluster)
	return f
}

// registerAll registers every operation of the API.
func (s *service) registerAll(to *endpoint.Operations) {
	s.links.Register(to)
	s.stats.Register(to)
	s.transfer.Register(to)
	s.domains.Register(to)
	s.sites.Register(to)
	s.filters.Register(to)
	s.groups.Register(to)
	s.campaigns.Register(to)
	s.customers.Register(to)
	s.kits.Register(to)
	s.partners.Register(to)
	s.people.Register(to)
	s.webhooks.Register(to)
	s.fleet.Register(to)
	s.registerExamples(to)
}
