package state

import (
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxTemplates is how many link templates there may be.
const MaxTemplates = 1000

// Template is a saved set of link fields.
type Template struct {
	*statepb.Template
	Revision link.Revision
}

var templates = &kind[statepb.Template, *statepb.Template]{
	one: "template", many: "templates", owned: true, most: MaxTemplates, full: statepb.Refusal_REFUSAL_FULL,
	key:   func(name string) []byte { return key(prefixTemplate, []byte(name)) },
	stamp: func(t *statepb.Template) stamped { return stamped{&t.CreatedAt, &t.UpdatedAt, &t.UpdatedBy} },
}

// Templates returns link templates by name: those after the name after, and no more than limit. "" and 0
// mean all.
func Templates(r raftstore.Reader, after string, limit int) (all []Template, err error) {
	err = templates.page(r, after, limit, func(t *statepb.Template, at link.Revision) { all = append(all, Template{t, at}) })
	return all, err
}

// GetTemplate returns a link template, nil when there is none of the name.
func GetTemplate(r raftstore.Reader, name string) (*Template, error) {
	t, at, err := templates.find(r, name)
	if t == nil {
		return nil, err
	}
	return &Template{t, at}, err
}
