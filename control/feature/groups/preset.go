package groups

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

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

// presets are the built-in kinds of groups, in the order in which members go through them. A link
// template with the field live replaces the preset of the same name, or adds another one.
var presets = []presetBody{
	{Name: "entry"}, {Name: "benefit"}, {Name: "flash", Lasts: 72}, {Name: "repurchase"}, {Name: "partners"}, {Name: "vip", Pass: true}, {Name: "paid", Pass: true},
}

func presetsOf(r raftstore.Reader) ([]presetBody, error) {
	all := slices.Clone(presets)
	templates, err := state.Templates(r, "", 0)
	for _, t := range templates {
		live := liveOf(&t)
		if live == nil {
			continue
		}
		own := presetBody{Name: t.GetName(), Title: cmp.Or(t.GetTitle(), t.GetName()), Lasts: live.Lasts, Pass: live.Pass, Own: true}
		if at := slices.IndexFunc(all, func(p presetBody) bool { return p.Name == own.Name }); at >= 0 {
			all[at] = own
		} else {
			all = append(all, own)
		}
	}
	return all, err
}

// liveOf returns the field live of a template; nil: it has none, so it is not a kind of group.
func liveOf(t *state.Template) *link.Live {
	fields := struct{ Live *link.Live }{}
	if t == nil || json.Unmarshal(t.GetFields(), &fields) != nil {
		return nil
	}
	return fields.Live
}

// FillKind sets Lasts and Pass of a live code to those of its kind, unless given, the JSON fields of
// the link, contains them: a group of the kind paid must not be open to everybody by accident.
func (s *Service) FillKind(ctx context.Context, live *link.Live, given []byte) error {
	if live == nil || strings.TrimSpace(live.Kind) == "" {
		return nil
	}
	explicit := struct {
		Live struct {
			Lasts *int
			Pass  *bool
		}
	}{}
	if err := json.Unmarshal(given, &explicit); err != nil {
		return err
	}
	return s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
		all, err := presetsOf(r)
		at := slices.IndexFunc(all, func(p presetBody) bool { return p.Name == strings.TrimSpace(live.Kind) })
		if err != nil || at < 0 {
			return err
		}
		if explicit.Live.Lasts == nil {
			live.Lasts = cmp.Or(all[at].Lasts, live.Lasts)
		}
		if explicit.Live.Pass == nil {
			live.Pass = all[at].Pass || live.Pass
		}
		return nil
	})
}

// withPreset completes the fields of a new live code with those of its kind.
func (s *Service) withPreset(ctx context.Context, fields *links.NewLink) (*links.NewLink, error) {
	live := fields.Live
	live.Kind = strings.TrimSpace(live.Kind)
	if live.Kind == "" {
		return fields, nil
	}
	t, err := s.links.Template(ctx, live.Kind)
	if err != nil {
		return nil, err
	}
	if liveOf(t) == nil {
		if at := slices.IndexFunc(presets, func(p presetBody) bool { return p.Name == live.Kind }); at >= 0 {
			live.Lasts, live.Pass = cmp.Or(live.Lasts, presets[at].Lasts), live.Pass || presets[at].Pass
		}
		return fields, nil
	}
	own, err := json.Marshal(map[string]any{"live": live})
	if err != nil {
		return nil, err
	}
	merged, err := catalog.MergeTemplate(t, own)
	if err != nil {
		return nil, err
	}
	filled := &links.NewLink{}
	if err := json.Unmarshal(merged, filled); err != nil {
		return nil, err
	}
	filled.Domain, filled.Slug, filled.URL, filled.Template = cmp.Or(fields.Domain, filled.Domain), fields.Slug, fields.URL, t.GetName()
	filled.Title, filled.Space = cmp.Or(fields.Title, filled.Title), cmp.Or(fields.Space, filled.Space)
	return filled, nil
}
