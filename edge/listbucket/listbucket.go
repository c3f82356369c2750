// Package listbucket builds block lists and the lists of rules from the entries of the feed's bucket for them. It must
// not know where these are kept, so that workers can use it.
package listbucket

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"unique"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/list"
	"suodi/control/protocol/safety"
)

// Entries are keys and values of the bucket. The values are kept until a list is built.
type Entries = iter.Seq2[string, []byte]

// BlockLists stands for all lists of blocked destinations among the names of lists.
const BlockLists = ""

// partSize is the length of a part's name in a key.
const partSize = len(safety.Part{})

// ListOf returns the name of the list for rules that a key belongs to, or else BlockLists.
func ListOf(key string) string {
	name, _, _ := strings.Cut(key, "\x00")
	name, isNamed := strings.CutPrefix(name, list.KeyOfNamed)
	if !isNamed {
		return BlockLists
	}
	return name
}

// Named returns the lists for rules, even with an error, which names a part that is left out.
func Named(entries Entries) (sets list.Sets, err error) {
	kinds := map[string]list.Kind{} // A list exists if it has a kind.
	parts := map[string]map[safety.Part][]byte{}
	for key, value := range entries {
		name := ListOf(key)
		_, part, _ := strings.Cut(key, "\x00")
		switch {
		case name == BlockLists:
		case "\x00"+part == list.KeyOfKind:
			kinds[name] = list.Kind(value)
		case len(part) == partSize:
			if parts[name] == nil {
				parts[name] = map[safety.Part][]byte{}
			}
			parts[name][safety.Part([]byte(part))] = value
		}
	}
	sets = list.Sets{}
	for name, kind := range kinds {
		builder := list.NewBuilder(kind)
		for part, content := range parts[name] {
			if unreadable := builder.Add(part, content); unreadable != nil {
				err = fmt.Errorf("list %q: %w", name, unreadable)
			}
		}
		sets[unique.Make(name)] = builder.Set()
	}
	return sets, err
}

// Blocked returns the set of what the block lists block, even with an error, which names what is left out.
func Blocked(entries Entries) (*safety.Set, error) {
	lists, readErr := readBlockLists(entries)
	set, buildErr := buildBlocked(lists)
	return set, cmp.Or(buildErr, readErr)
}

// blockList is a list of blocked destinations as the bucket has it.
type blockList struct {
	rule    safety.Rule // is zero if only parts of the list are there
	parts   map[safety.Part][]byte
	reasons map[string]string // by entry, for those that have their own
}

// readBlockLists returns the block lists by name, even with an error.
func readBlockLists(entries Entries) (lists map[string]*blockList, err error) {
	lists = map[string]*blockList{}
	for key, value := range entries {
		if strings.HasPrefix(key, list.KeyOfNamed) {
			continue
		}
		name, part, isPart := strings.Cut(key, "\x00")
		if lists[name] == nil {
			lists[name] = &blockList{parts: map[safety.Part][]byte{}, reasons: map[string]string{}}
		}
		switch {
		case !isPart:
			message := &feedpb.Blocklist{}
			if unreadable := proto.Unmarshal(value, message); unreadable != nil {
				err = fmt.Errorf("block list %q: %w", name, unreadable)
			}
			lists[name].rule = safety.Rule{List: name, Ban: message.GetBan(), Reason: message.GetReason()}
		case len(part) == partSize:
			lists[name].parts[safety.Part([]byte(part))] = value
		case len(part) > partSize && part[0] == list.KeyOfReason:
			lists[name].reasons[part[1:]] = string(value)
		}
	}
	return lists, err
}

// buildBlocked returns the set of what lists block, even with an error. They are added in the order of their names, so
// that the same list takes precedence on all edges.
func buildBlocked(lists map[string]*blockList) (set *safety.Set, err error) {
	builder := safety.NewBuilder()
	for _, name := range slices.Sorted(maps.Keys(lists)) {
		stored := lists[name]
		if stored.rule.List == "" {
			continue
		}
		if !builder.List(stored.rule) {
			err = fmt.Errorf("block list %q: too many block lists; the limit is %d", name, safety.MaxLists)
			break
		}
		for part, content := range stored.parts {
			if unreadable := builder.Add(part, content); unreadable != nil {
				err = fmt.Errorf("block list %q: %w", name, unreadable)
			}
		}
		for entry, reason := range stored.reasons {
			builder.Reason([]byte(entry), reason)
		}
	}
	return builder.Set(), err
}
