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

// DeleteInput is a request to delete a named object.
type DeleteInput struct {
	NamePath
	WriteInput
	IfMatch string `header:"If-Match" doc:"Fail with 412 unless this is the {one}'s current ETag."`
}

// PutInput is a request to create or replace a named object.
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

// Stamped is a stored object that records when and by whom it was changed.
type Stamped interface {
	GetCreatedAt() int64
	GetUpdatedAt() int64
	GetUpdatedBy() string
}

// ChangedOf returns the stamps of an object at a revision. Names has those of users and tokens, by their ids.
func ChangedOf(names map[string]string, object Stamped, revision link.Revision) Changed {
	return Changed{
		CreatedAt: Time(object.GetCreatedAt()),
		UpdatedAt: Time(object.GetUpdatedAt()),
		UpdatedBy: object.GetUpdatedBy(),
		Updater:   names[object.GetUpdatedBy()],
		Revision:  revision,
	}
}

// ShowFunc converts a stored object to what the API returns.
type ShowFunc[Stored, Shown any] func(*catalog.View, *Stored) (Shown, error)

// GetFunc is the handler that answers with one object.
type GetFunc[Shown any] = func(context.Context, *NamePath) (*Output[Shown], error)

// CheckFunc checks the fields of a request, and returns the operation that stores them if the object still has the
// expected revision. Nil expects none in particular.
type CheckFunc[Fields any] = func(
	ctx context.Context, in *PutInput[Fields], expected *feedpb.Revision,
) (*statepb.Operation, error)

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
			if err != nil {
				return err
			}
			for i := range stored {
				one, err := show(view, &stored[i])
				if err != nil {
					return err
				}
				shown = append(shown, one)
			}
			return nil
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
	s *Core,
	page func(r raftstore.Reader, after string, limit int) ([]Stored, error),
	show ShowFunc[Stored, Shown],
	in func(*Out) (*[]Shown, *string),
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
			if err != nil {
				return err
			}
			if stored == nil {
				return Problem(http.StatusNotFound, "there is no "+called+" "+in.Name)
			}
			shown, err = show(view, stored)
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
	s *Core, route string, check CheckFunc[Fields],
	get GetFunc[Shown],
) func(context.Context, *PutInput[Fields]) (*Output[Shown], error) {
	return func(ctx context.Context, in *PutInput[Fields]) (*Output[Shown], error) {
		request := NewRequest(in.WriteInput, http.StatusOK, route, in.Name, in.IfMatch, string(in.RawBody))
		return replace(ctx, s, request, in, check, get)
	}
}

// replace does what PutOne describes for one request.
func replace[Fields, Shown any](
	ctx context.Context, s *Core, r *Request, in *PutInput[Fields],
	check CheckFunc[Fields], get GetFunc[Shown],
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
func DeleteOne(
	s *Core, route string, remove func(name string, expected *feedpb.Revision) *statepb.Operation,
) func(context.Context, *DeleteInput) (*ChangeResult, error) {
	return func(ctx context.Context, in *DeleteInput) (*ChangeResult, error) {
		expected, err := IfMatch(in.IfMatch)
		if err != nil {
			return nil, err
		}
		request := NewRequest(in.WriteInput, http.StatusNoContent, route, in.Name, in.IfMatch)
		return s.ChangeWithoutBody(ctx, request, remove(in.Name, expected))
	}
}
