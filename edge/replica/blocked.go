package replica

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/safety"
)

// blockList is a list of blocked destinations as the table has it.
type blockList struct {
	rule    safety.Rule // is zero if only parts of the list are in the table
	parts   map[safety.Part][]byte
	reasons map[string]string // by entry, for those that have their own
}

// refreshBlocked applies the block lists in the table. What cannot be read is left out and logged; the rest applies.
func (r *Replica) refreshBlocked() {
	lists, readErr := r.readBlockLists()
	set, buildErr := buildBlocked(lists)
	if err := cmp.Or(buildErr, readErr); err != nil {
		r.logger.Error("cannot apply block list", "error", err)
	}
	r.config.Settings.Blocked.Store(set)
}

// readBlockLists returns the block lists in the table by name, even with an error.
func (r *Replica) readBlockLists() (lists map[string]*blockList, err error) {
	lists = map[string]*blockList{}
	r.table.Each(feed.BucketBlocked, func(key string, value []byte) bool {
		if strings.HasPrefix(key, feed.NamedList) {
			return true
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
		case len(part) > partSize && part[0] == feed.BlockedReason:
			lists[name].reasons[part[1:]] = string(value)
		}
		return true
	})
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
