package listing

import (
	"encoding/base64"
	"strconv"

	"suodi/control/protocol/clicks"
	"suodi/control/state"
	"suodi/control/state/search"
)

// idLength is the length of a formatted id. A cursor is the id of a page's last link, followed by what the link was
// sorted by: nothing, its slug in base64url, or its clicks in decimal.
var idLength = len(state.FormatID(0))

// splitCursor returns the id that a cursor begins with, and the rest of it.
func splitCursor(cursor string) (id uint64, rest string, ok bool) {
	if len(cursor) < idLength {
		return 0, "", false
	}
	id, err := state.ParseID(cursor[:idLength])
	return id, cursor[idLength:], err == nil
}

func cursorAt(position *search.Position, order Order) string {
	cursor := state.FormatID(position.ID)
	if order == BySlug {
		cursor += base64.RawURLEncoding.EncodeToString([]byte(position.Slug))
	}
	return cursor
}

// position returns where in the index the page begins; nil: it is the first.
func (r Request) position() (*search.Position, error) {
	if r.Order != BySlug && r.Query.After != 0 {
		return &search.Position{ID: r.Query.After}, nil
	}
	if r.Order != BySlug || r.Cursor == "" {
		return nil, nil
	}
	id, rest, ok := splitCursor(r.Cursor)
	slug, err := base64.RawURLEncoding.DecodeString(rest)
	if !ok || err != nil {
		return nil, &CursorError{Cursor: r.Cursor}
	}
	return &search.Position{ID: id, Slug: string(slug)}, nil
}

func clickCursorAt(last *search.Clicked) string {
	return state.FormatID(last.ID) + strconv.FormatUint(last.People, 10)
}

// parseClickCursor returns the link after which a page in the order of clicks begins; nil: it is the first.
func parseClickCursor(cursor string) (*search.Clicked, error) {
	if cursor == "" {
		return nil, nil
	}
	id, rest, ok := splitCursor(cursor)
	people, err := strconv.ParseUint(rest, 10, 64)
	if !ok || err != nil {
		return nil, &CursorError{Cursor: cursor}
	}
	return &search.Clicked{ID: id, Count: clicks.Count{People: people}}, nil
}
