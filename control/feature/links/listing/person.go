package listing

import (
	"slices"

	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/control/state/catalog"
	"suodi/raftstore"
)

// MakersNamed returns the ids under which somebody has made links. The name may be an id or a name, of a user
// or a service, also of one that is gone.
func MakersNamed(r raftstore.Reader, view *catalog.View, name string) ([]string, error) {
	user, err := state.FindUser(r, name)
	if err != nil {
		return nil, err
	}
	if user != nil {
		return state.OwnIDs(user.User), nil
	}
	var ids []string
	for id, actor := range view.Actors {
		if id == name || actor == name {
			ids = append(ids, id)
		}
	}
	if len(ids) == 0 {
		return nil, &link.FieldError{
			Field: "person", Value: name,
			Reason: "is not a user or service", Hint: "use an id or a name as shown in lists, or me",
		}
	}
	slices.Sort(ids)
	return ids, nil
}
