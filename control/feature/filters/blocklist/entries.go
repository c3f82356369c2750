package blocklist

import (
	"fmt"
	"strings"

	"suodi/control/protocol/link"
	"suodi/control/protocol/safety"
	"suodi/control/state/statepb"
)

// maxNotedURL is how much of a blocked URL is kept for display, in bytes: lists only have its hash.
const maxNotedURL = 300

// ParseEntries parses single entries of a block list, and returns a note for each, in which the
// state records when and by whom it was added. Errors are link.FieldErrors for items of the field.
func ParseEntries(field string, texts []string) (entries *safety.List, notes []*statepb.BlockNote, err error) {
	entries = &safety.List{}
	for i, text := range texts {
		wrong := &link.FieldError{Field: fmt.Sprintf("%s[%d]", field, i), Value: text}
		list, bad, _, err := safety.ParseList(strings.NewReader(text))
		switch {
		case err != nil:
			wrong.Reason = err.Error()
		case len(bad) > 0:
			wrong.Reason = bad[0].Reason
		case len(list.Hosts)+len(list.URLs) == 0:
			wrong.Reason, wrong.Hint = "is not a valid entry", "write a host, such as example.com, or a URL"
		}
		if wrong.Reason != "" {
			return nil, nil, wrong
		}
		entries.Hosts, entries.URLs = append(entries.Hosts, list.Hosts...), append(entries.URLs, list.URLs...)
		for _, host := range list.Hosts {
			notes = append(notes, &statepb.BlockNote{Entry: []byte(host)})
		}
		for _, hash := range list.URLs {
			noted := strings.ToValidUTF8(strings.TrimSpace(text[:min(len(text), maxNotedURL)]), "")
			notes = append(notes, &statepb.BlockNote{Entry: hash[:], Text: noted})
		}
	}
	return entries, notes, nil
}

// Edits returns the changes of a list's parts that add some entries and remove others.
func Edits(add, remove *safety.List) (edits []*statepb.PartEdit) {
	removed := remove.Parts()
	for part, content := range add.Parts() {
		edits = append(edits, &statepb.PartEdit{Part: part[:], Add: content, Remove: removed[part]})
		delete(removed, part)
	}
	for part, content := range removed {
		edits = append(edits, &statepb.PartEdit{Part: part[:], Remove: content})
	}
	return edits
}
