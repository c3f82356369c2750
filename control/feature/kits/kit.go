package kits

import (
	"context"

	"suodi/control/api/endpoint"
	"suodi/control/feature/kits/kit"
	"suodi/control/state"
)

// shippedKit is a kit that comes with Suodi.
type shippedKit struct {
	kit.Kit
	Uses int `json:"uses" doc:"Number of times it has been used here, not counting uses that were undone."`
}

type listKitsOutput struct {
	Body struct {
		Kits []shippedKit `json:"kits"`
	}
}

func (s *Service) registerKits(to *endpoint.Operations) {
	list := endpoint.Operation("list-kits", "GET /v1/kits", "kits", "List the kits that come with Suodi")
	list.Description = "A kit is a file with links, live codes, weeks and campaigns that belong together, and a few questions. The list is in the language of the request."
	endpoint.Register(to, list, s.listKits)
}

// languageOf returns the language of the kits for a request's caller.
func languageOf(ctx context.Context) string {
	if endpoint.CallerOf(ctx).ReadsChinese() {
		return "zh"
	}
	return "en"
}

func (s *Service) listKits(ctx context.Context, _ *struct{}) (*listKitsOutput, error) {
	shipped, err := kit.Shipped()
	if err != nil {
		return nil, err
	}
	uses, err := endpoint.Latest(ctx, s.Core, state.KitUses)
	if err != nil {
		return nil, err
	}
	usesByKit := map[string]int{}
	for _, use := range uses {
		usesByKit[use.GetKit()]++
	}
	out := &listKitsOutput{}
	for _, one := range shipped[languageOf(ctx)] {
		out.Body.Kits = append(out.Body.Kits, shippedKit{Kit: *one, Uses: usesByKit[one.Name]})
	}
	return out, nil
}
