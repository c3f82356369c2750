package livecode

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// Preset is a kind of group, with the defaults for live codes of that kind.
type Preset struct {
	Name  string
	Title string // empty for a built-in kind
	Lasts int    // hours for which the live code is open; 0: no limit
	Pass  bool   // visitors need a pass
	Own   bool   // it is a link template
}

// builtIn are the kinds of groups that every cluster has, in the order in which members go through them.
var builtIn = []Preset{
	{Name: "entry"},
	{Name: "benefit"},
	{Name: "flash", Lasts: 72},
	{Name: "repurchase"},
	{Name: "partners"},
	{Name: "vip", Pass: true},
	{Name: "paid", Pass: true},
}

// Presets returns all kinds of groups. A link template with the field live replaces the built-in kind of the same
// name, or adds another one, if it is among those that are seen.
func Presets(r raftstore.Reader, isSeen func(*state.Template) bool) ([]Preset, error) {
	templates, err := state.Templates(r, "", 0)
	if err != nil {
		return nil, err
	}
	presets := slices.Clone(builtIn)
	for _, template := range templates {
		live := liveOf(&template)
		if live == nil || !isSeen(&template) {
			continue
		}
		name := template.GetName()
		title := cmp.Or(template.GetTitle(), name)
		own := Preset{Name: name, Title: title, Lasts: live.Lasts, Pass: live.Pass, Own: true}
		if at := indexOfPreset(presets, name); at >= 0 {
			presets[at] = own
		} else {
			presets = append(presets, own)
		}
	}
	return presets, nil
}

func indexOfPreset(presets []Preset, name string) int {
	return slices.IndexFunc(presets, func(preset Preset) bool { return preset.Name == name })
}

// liveOf returns the field live of a template; nil: it has none, so it is not a kind of group.
func liveOf(template *state.Template) *link.Live {
	fields := struct{ Live *link.Live }{}
	if template == nil || json.Unmarshal(template.GetFields(), &fields) != nil {
		return nil
	}
	return fields.Live
}

// FillKind sets Lasts and Pass of a live code to those of its kind, unless given, the link's fields as JSON, contains
// them: a group of the kind paid must not be open to everybody by accident.
func FillKind(presets []Preset, live *link.Live, given []byte) error {
	var explicit struct {
		Live struct {
			Lasts *int
			Pass  *bool
		}
	}
	if err := json.Unmarshal(given, &explicit); err != nil {
		return err
	}
	at := indexOfPreset(presets, strings.TrimSpace(live.Kind))
	if at < 0 {
		return nil
	}
	if explicit.Live.Lasts == nil {
		live.Lasts = cmp.Or(presets[at].Lasts, live.Lasts)
	}
	if explicit.Live.Pass == nil {
		live.Pass = presets[at].Pass || live.Pass
	}
	return nil
}

// WithPreset completes the fields of a new live code with those of its kind. The template is the one that is named
// like the kind, or nil.
func WithPreset(fields catalog.LinkFields, template *state.Template) (catalog.LinkFields, error) {
	if liveOf(template) != nil {
		return withTemplate(fields, template)
	}
	if at := indexOfPreset(builtIn, fields.Live.Kind); at >= 0 {
		live := *fields.Live
		live.Lasts = cmp.Or(live.Lasts, builtIn[at].Lasts)
		live.Pass = live.Pass || builtIn[at].Pass
		fields.Live = &live
	}
	return fields, nil
}

func withTemplate(fields catalog.LinkFields, template *state.Template) (catalog.LinkFields, error) {
	given, err := json.Marshal(map[string]any{"live": fields.Live})
	if err != nil {
		return fields, err
	}
	merged, err := catalog.MergeTemplate(template, given)
	if err != nil {
		return fields, err
	}
	var filled catalog.LinkFields
	if err := json.Unmarshal(merged, &filled); err != nil {
		return fields, err
	}
	filled.Template = template.GetName()
	filled.Slug = fields.Slug
	filled.URL = fields.URL
	filled.Domain = cmp.Or(fields.Domain, filled.Domain)
	filled.Title = cmp.Or(fields.Title, filled.Title)
	filled.Space = cmp.Or(fields.Space, filled.Space)
	return filled, nil
}
