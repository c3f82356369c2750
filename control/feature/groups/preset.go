package groups

import (
	"context"
	"strings"

	"suodi/control/api/endpoint"
	"suodi/control/feature/groups/livecode"
	"suodi/control/feature/links"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// presetBody is a kind of group, with the defaults for live codes of that kind.
type presetBody struct {
	Name  string `json:"name"`
	Title string `json:"title" doc:"Display name; empty for a built-in kind, which clients translate."`
	Lasts int    `json:"lasts" doc:"Number of hours that the live code is open; 0: no limit."`
	Pass  bool   `json:"pass" doc:"Whether visitors need a pass to see a code."`
	Own   bool   `json:"own" doc:"Whether it is a link template of that name, which you can change with PUT /v1/templates/{name}."`
}

// presets returns the kinds of groups for a request's caller, without other clients' own.
func (s *Service) presets(ctx context.Context, r raftstore.Reader) ([]livecode.Preset, error) {
	view, err := s.Catalog.Read(r)
	if err != nil {
		return nil, err
	}
	return livecode.Presets(r, func(template *state.Template) bool {
		return links.SeesTemplate(endpoint.CallerOf(ctx), view, template)
	})
}

func (s *Service) showPresets(ctx context.Context, r raftstore.Reader) ([]presetBody, error) {
	presets, err := s.presets(ctx, r)
	if err != nil {
		return nil, err
	}
	bodies := make([]presetBody, len(presets))
	for i, preset := range presets {
		bodies[i] = presetBody(preset)
	}
	return bodies, nil
}

// FillKind implements links.Groups.
func (s *Service) FillKind(ctx context.Context, live *link.Live, given []byte) error {
	if live == nil || strings.TrimSpace(live.Kind) == "" {
		return nil
	}
	return s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		presets, err := s.presets(ctx, r)
		if err != nil {
			return err
		}
		return livecode.FillKind(presets, live, given)
	})
}

// withPreset completes the fields of a new live code with those of its kind.
func (s *Service) withPreset(ctx context.Context, fields catalog.LinkFields) (catalog.LinkFields, error) {
	if fields.Live.Kind == "" {
		return fields, nil
	}
	template, err := s.links.Template(ctx, fields.Live.Kind)
	if err != nil {
		return fields, err
	}
	return livecode.WithPreset(fields, template)
}
