package bulk

import (
	"context"
	"slices"
	"strings"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// WordLists are words for the lists of a link.
type WordLists struct {
	Tags  []string `json:"tags,omitempty"`
	Allow []string `json:"allow,omitempty"`
	Guard []string `json:"guard,omitempty"`
}

// URLMove replaces the beginning of addresses.
type URLMove struct {
	From string `json:"from" minLength:"1" doc:"Address to replace; addresses below it are changed in the same way."`
	To   string `json:"to" minLength:"1" doc:"New address. If it is below the old one, addresses that already begin with it are left as they are."`
}

// Normalize converts both addresses to their canonical form.
func (m *URLMove) Normalize() error {
	for _, one := range []struct {
		field string
		url   *string
	}{{"move.from", &m.From}, {"move.to", &m.To}} {
		destination, err := link.ParseRedirect(*one.url, link.DestinationPolicy{})
		if err != nil {
			return &link.FieldError{Field: one.field, Value: *one.url, Reason: "is not a valid destination", Hint: "use one like https://example.org/"}
		}
		*one.url = destination.URL
	}
	if strings.HasSuffix(m.From, "/") != strings.HasSuffix(m.To, "/") {
		return &link.FieldError{
			Field:  "move.to",
			Value:  m.To,
			Reason: `must end with a slash if and only if "from" does`,
			Hint:   "the rest of the address is appended to it",
		}
	}
	return nil
}

// Change is applied to each link of an edit.
type Change struct {
	Set         catalog.LinkPatch
	Add, Remove WordLists
	Move        *URLMove // normalized; nil: addresses stay
	Delete      bool     // move the link to the trash, and ignore the other fields
}

// apply returns a link and its changed version.
func (c *Change) apply(ctx context.Context, was *link.Link, links *catalog.Checker) *edited {
	one := &edited{key: was.Key(), was: was}
	if c.Delete {
		return one
	}
	one.is = state.ToLink(state.FromLink(was), was.Revision) // a copy that shares no slices
	one.err = links.Patch(ctx, one.is, &c.Set)
	for _, list := range []struct {
		words       *[]string
		add, remove []string
	}{
		{&one.is.Tags, c.Add.Tags, c.Remove.Tags}, {&one.is.Allow, c.Add.Allow, c.Remove.Allow}, {&one.is.Guard, c.Add.Guard, c.Remove.Guard},
	} {
		words := append(slices.Clone(*list.words), list.add...)
		*list.words = slices.DeleteFunc(words, func(word string) bool { return slices.Contains(list.remove, word) })
	}
	if c.Move != nil {
		one.is.Move(c.Move.From, c.Move.To)
	}
	if one.err == nil {
		one.err = links.Normalize(one.is, was)
	}
	return one
}

// Edit selects links and says how to change them.
type Edit struct {
	ID      string
	Actor   string // id of the token
	Request []byte // SHA-256 of the request: only the same one resumes the edit
	Summary string // for display
	Links   *catalog.Checker
	DryRun  bool

	Query  state.LinkQuery
	Only   []link.Key // limits the edit to these of the matching links; nil: all
	Change Change
	// AsOf skips links that have changed after this revision; zero: skip none.
	AsOf link.Revision
}

// Edited is the result of an edit.
type Edited struct {
	*Job
	Looked    link.Revision // the revision at which the edit began
	First     []EditedLink  // for a dry run: the first links that would change
	Unreached Unreached
}

// EditedLink is a link that an edit changes.
type EditedLink struct {
	Link    string                `json:"link" doc:"Domain and slug."`
	Title   string                `json:"title,omitempty"`
	URL     string                `json:"url" doc:"The link's destination, or its last one if it has been deleted."`
	Action  string                `json:"action" enum:"change,delete,restore"`
	Changes []catalog.FieldChange `json:"changes"`
}

// Edit changes all links that a query matches.
func (j *Jobs) Edit(ctx context.Context, in Edit) (*Edited, error) {
	named := state.NamedLinks(in.Only)
	return j.runEdit(ctx, &in, func(r raftstore.Reader, after link.Key, yield func(*edited) bool) error {
		apply := func(l *link.Link) bool { return yield(in.Change.apply(ctx, l, in.Links)) }
		if in.Only != nil {
			return state.EachNamed(r, in.Query, named, after, apply)
		}
		return state.EachLink(r, in.Query, after, apply)
	})
}

// Undo restores what an edit changed. What was changed since then in other fields stays, and links whose same fields
// were changed again are skipped. It ignores Query and Change of in.
func (j *Jobs) Undo(ctx context.Context, edit string, in Edit) (*Edited, error) {
	return j.runEdit(ctx, &in, func(r raftstore.Reader, after link.Key, yield func(*edited) bool) error {
		var failed error
		err := state.EachEdited(r, edit, after, func(one *state.Edited) bool {
			var former *edited
			if former, failed = undo(r, one, in.Links); failed != nil {
				return false
			}
			return yield(former)
		})
		if failed != nil {
			return failed
		}
		return err
	})
}

// undo returns a link with its version before an edit.
func undo(r raftstore.Reader, one *state.Edited, links *catalog.Checker) (*edited, error) {
	former := &edited{key: one.Key, was: one.Link}
	changed := one.Link != nil && one.Link.Revision != one.Revision
	if one.Link == nil || changed && (one.Kind != state.EditChanged || one.InTrash) {
		former.skip = true
		return former, nil
	}
	switch one.Kind {
	case state.EditDeleted:
		former.is, former.restored = one.Link, true
	case state.EditRestored: // back to the trash
	default:
		after, before, err := state.VersionsAround(r, one)
		if err != nil {
			return nil, err
		}
		if before != nil {
			former.is = state.Revert(one.Link, after, before)
		}
		if former.is == nil {
			former.skip = true
			return former, nil
		}
		former.is.Slug = one.Key.Slug // the domain may have begun to fold case
		former.err = links.Normalize(former.is, new(*former.is))
	}
	return former, nil
}
