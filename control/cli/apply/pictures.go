package apply

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"suodi/control/protocol/link"
)

// keepPictures keeps the current pictures of a week's declared entries. Pictures are set in the
// console, and a file has only those of the day when it was exported. `picture: ""` removes one.
func keepPictures(declared, is map[string]any) map[string]any {
	wanted, _ := declared["week"].(map[string]any)
	had, _ := is["week"].(map[string]any)
	entries, _ := wanted["entries"].([]any)
	there, _ := had["entries"].([]any)
	if len(entries) == 0 || len(there) == 0 {
		return declared
	}
	kept := slices.Clone(entries)
	for i, at := range findEntries(entries, there) {
		if at < 0 {
			continue
		}
		e := maps.Clone(entries[i].(map[string]any))
		if picture := there[at].(map[string]any)["picture"]; picture == nil {
			delete(e, "picture")
		} else if e["picture"] != "" {
			e["picture"] = picture
		}
		kept[i] = e
	}
	declared, wanted = maps.Clone(declared), maps.Clone(wanted)
	wanted["entries"], declared["week"] = kept, wanted
	return declared
}

// findEntries returns for each declared entry the index of the existing one, -1 for a new one.
// Entries match by title and time; of the rest, those with a unique title match, as they were moved.
func findEntries(declared, there []any) []int {
	found := slices.Repeat([]int{-1}, len(declared))
	for _, identify := range []func(link.Entry) link.Entry{
		link.Entry.Identity,
		func(e link.Entry) link.Entry { return link.Entry{Title: e.Identity().Title} },
	} {
		places := map[string][2][]int{} // of declared and of existing entries
		for side, entries := range [2][]any{declared, there} {
			for i, one := range entries {
				e, ok := readEntry(one)
				if !ok || side == 0 && found[i] >= 0 || side == 1 && slices.Contains(found, i) {
					continue
				}
				key := fmt.Sprintf("%q", identify(e))
				both := places[key]
				both[side] = append(both[side], i)
				places[key] = both
			}
		}
		for _, both := range places {
			if len(both[0]) == 1 && len(both[1]) == 1 {
				found[both[0][0]] = both[1][0]
			}
		}
	}
	return found
}

// readEntry reads an entry of a file or the API. The API rejects invalid ones later.
func readEntry(from any) (e link.Entry, ok bool) {
	fields, ok := from.(map[string]any)
	if !ok {
		return e, false
	}
	text, err := json.Marshal(fields)
	return e, err == nil && json.Unmarshal(text, &e) == nil
}
