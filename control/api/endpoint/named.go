package endpoint

import (
	"context"
	"encoding/hex"
	"net/http"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/catalog"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// Handlers for named objects that are read and replaced as a whole, such as templates.

// NamePath names an object. In texts, {one} is what one object of the operation's tag is called.
type NamePath struct {
	Name string `path:"name" pattern:"^[a-z][a-z0-9_-]{0,62}$" doc:"Name of the {one}: lower-case letters, digits, - and _, starting with a letter."`
}

type DeleteInput struct {
	NamePath
	WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the {one}'s current ETag."`
}

type PutInput[Fields any] struct {
	NamePath
	WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the {one}'s current ETag."`
	Body    Fields
	RawBody []byte
}

// Changed is the end of every object as the API returns it.
type Changed struct {
	CreatedAt time.Time     `json:"created_at"`
	UpdatedAt time.Time     `json:"updated_at"`
	UpdatedBy string        `json:"updated_by" doc:"Id of the user or token that last changed it."`
	Updater   string        `json:"updated_by_name,omitempty" doc:"Name of the user or token, even after removal; absent: the name has been erased."`
	Revision  link.Revision `json:"revision" doc:"Revision of the last change, in the form epoch.index."`
}

func (c Changed) revision() link.Revision { return c.Revision }

func ChangedOf(names map[string]string, m interface {
	GetCreatedAt() int64
	GetUpdatedAt() int64
	GetUpdatedBy() string
}, revision link.Revision,
) Changed {
	return Changed{time.Unix(0, m.GetCreatedAt()).UTC(), time.Unix(0, m.GetUpdatedAt()).UTC(), m.GetUpdatedBy(), names[m.GetUpdatedBy()], revision}
}

// ShowFunc converts a stored object to what the API returns.
type ShowFunc[Stored, Shown any] func(*catalog.View, *Stored) (Shown, error)

// ListAll answers with all objects, in the field of the answer that in returns.
func ListAll[Out, Stored, Shown any](
	s *Core, all func(raftstore.Reader) ([]Stored, error), show ShowFunc[Stored, Shown], in func(*Out) *[]Shown,
) func(context.Context, *struct{}) (*Out, error) {
	return func(ctx context.Context, _ *struct{}) (*Out, error) {
		out, shown := new(Out), []Shown{}
		err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
			view, err := s.Catalog.Read(r)
			if err != nil {
				return err
			}
			stored, err := all(r)
			for i := range stored {
				if err == nil {
					var one Shown
					one, err = show(view, &stored[i])
					shown = append(shown, one)
				}
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		*in(out) = shown
		return out, nil
	}
}

// ObjectPage selects a page of a list of objects.
type ObjectPage struct {
	Cursor string `query:"cursor" doc:"next_cursor of the previous page."`
	Limit  int    `query:"limit" default:"1000" minimum:"1" maximum:"1000" doc:"Maximum number of objects per page."`
}

// ListPage is ListAll for kinds of which there may be many: it reads only those of a page. Page returns
// objects by name: those after the name after, and no more than limit. In also returns the field next_cursor.
func ListPage[Out, Shown any, Stored interface{ GetName() string }](
	s *Core, page func(r raftstore.Reader, after string, limit int) ([]Stored, error), show ShowFunc[Stored, Shown], in func(*Out) (*[]Shown, *string),
) func(context.Context, *ObjectPage) (*Out, error) {
	return func(ctx context.Context, query *ObjectPage) (*Out, error) {
		after, err := hex.DecodeString(query.Cursor)
		if err != nil {
			return nil, InvalidCursor(query.Cursor)
		}
		next := ""
		out, err := ListAll(s, func(r raftstore.Reader) ([]Stored, error) {
			stored, err := page(r, string(after), query.Limit+1)
			if len(stored) > query.Limit {
				stored = stored[:query.Limit]
				next = hex.EncodeToString([]byte(stored[query.Limit-1].GetName()))
			}
			return stored, err
		}, show, func(out *Out) *[]Shown {
			shown, _ := in(out)
			return shown
		})(ctx, nil)
		if err != nil {
			return nil, err
		}
		_, cursor := in(out)
		*cursor = next
		return out, nil
	}
}

// GetOne answers with an object, or 404.
func GetOne[Stored any, Shown interface{ revision() link.Revision }](
	s *Core, called string, find func(raftstore.Reader, string) (*Stored, error), show ShowFunc[Stored, Shown],
) func(context.Context, *NamePath) (*Output[Shown], error) {
	return func(ctx context.Context, in *NamePath) (*Output[Shown], error) {
		var shown Shown
		err := s.Backend.ReadLatest(ctx, func(r raftstore.Reader) error {
			view, err := s.Catalog.Read(r)
			if err != nil {
				return err
			}
			stored, err := find(r, in.Name)
			if err == nil && stored == nil {
				err = Problem(http.StatusNotFound, "there is no "+called+" "+in.Name)
			}
			if err == nil {
				shown, err = show(view, stored)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		return Answer(Found(shown.revision()), shown), nil
	}
}

// PutOne makes the change that check returns, and answers with what get does. Route identifies requests
// with an idempotency key.
func PutOne[Fields, Shown any](
	s *Core, route string, check func(context.Context, *PutInput[Fields], *feedpb.Revision) (*statepb.Operation, error),
	get func(context.Context, *NamePath) (*Output[Shown], error),
) func(context.Context, *PutInput[Fields]) (*Output[Shown], error) {
	return func(ctx context.Context, in *PutInput[Fields]) (*Output[Shown], error) {
		return replace(ctx, s, NewRequest(in.WriteInput, http.StatusOK, route, in.Name, in.IfMatch, string(in.RawBody)), in, check, get)
	}
}

// replace does what PutOne describes for one request.
func replace[Fields, Shown any](
	ctx context.Context, s *Core, r *Request, in *PutInput[Fields],
	check func(context.Context, *PutInput[Fields], *feedpb.Revision) (*statepb.Operation, error), get func(context.Context, *NamePath) (*Output[Shown], error),
) (*Output[Shown], error) {
	expected, err := IfMatch(in.IfMatch)
	if err != nil {
		return nil, err
	}
	op, err := check(ctx, in, expected)
	if err != nil {
		return nil, err
	}
	_, w, err := s.Change(ctx, r, op)
	if err != nil {
		return nil, err
	}
	out, err := get(ctx, &in.NamePath)
	if err != nil {
		return nil, err
	}
	return Answer(w, out.Body), nil
}

// DeleteOne makes the change that remove returns. Route is as for PutOne.
func DeleteOne(s *Core, route string, remove func(name string, expected *feedpb.Revision) *statepb.Operation) func(context.Context, *DeleteInput) (*ChangeResult, error) {
	return func(ctx context.Context, in *DeleteInput) (*ChangeResult, error) {
		expected, err := IfMatch(in.IfMatch)
		if err != nil {
			return nil, err
		}
		_, w, err := s.Change(ctx, NewRequest(in.WriteInput, http.StatusNoContent, route, in.Name, in.IfMatch), remove(in.Name, expected))
		if err != nil {
			return nil, err
		}
		w.ETag = ""
		return &w, nil
	}
}
