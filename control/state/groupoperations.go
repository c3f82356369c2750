package state

import (
	"fmt"

	"suodi/control/state/statepb"
)

// groupOperations are those on chat groups: live codes, their members and weeks.
var groupOperations = operationTable{
	"remind_live": silent((*statepb.Operation).GetRemindLive, (*applier).remindLive, LiveVersion),
	"renew_live_secret": {
		apply:   call((*statepb.Operation).GetRenewLiveSecret, (*applier).renewLiveSecret),
		touches: func(*statepb.Operation) entity { return named("links for staff") },
		domains: noDomain,
		summary: func(op *statepb.Operation, _ change) string {
			if len(op.GetRenewLiveSecret().GetReplaced()) == 0 {
				return "the first key to sign them"
			}
			return "all that were sent have ended"
		},
		version: LiveVersion,
	},
	"put_week_picture": {
		apply:   call((*statepb.Operation).GetPutWeekPicture, (*applier).putWeekPicture),
		touches: func(op *statepb.Operation) entity { return unowned(typedLink(op.GetPutWeekPicture())) },
		summary: func(*statepb.Operation, change) string { return "a picture for its week" },
		version: LiveVersion,
	},
	"put_group_members": {
		apply:   call((*statepb.Operation).GetPutGroupMembers, (*applier).putGroupMembers),
		touches: func(op *statepb.Operation) entity { return unowned(typedLink(op.GetPutGroupMembers())) },
		summary: func(op *statepb.Operation, _ change) string {
			return fmt.Sprintf("%d members of group %d", len(op.GetPutGroupMembers().GetMembers())/memberSize, op.GetPutGroupMembers().GetSlot())
		},
		version: LiveVersion,
	},
	"post_to_group": {
		apply:       call((*statepb.Operation).GetPostToGroup, (*applier).postToGroup),
		touches:     func(op *statepb.Operation) entity { return unowned(typedLink(op.GetPostToGroup())) },
		unaudited:   true, // many each morning
		sharesEntry: true,
		version:     groupPostVersion,
	},
}
