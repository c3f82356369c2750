package state

import (
	"suodi/control/state/statepb"
)

// clickOperations are those on clicks.
var clickOperations = operationTable{
	"add_clicks": {
		apply:      call((*statepb.Operation).GetAddClicks, (*applier).addClicks),
		unaudited:  true,
		background: true,
		version:    ClicksVersion,
		versionOf: func(op *statepb.Operation) uint32 {
			if len(op.GetAddClicks().GetRows()) > 0 {
				return ClickRowsVersion
			}
			if add := op.GetAddClicks(); add.GetMinute() != 0 || add.GetWindow() != 0 || len(add.GetPacked()) > 0 {
				return RecentClicksVersion
			}
			return 1
		},
	},
	"compact_clicks": {
		apply:      call((*statepb.Operation).GetCompactClicks, (*applier).compactClicks),
		unaudited:  true,
		background: true,
		version:    ClicksVersion,
	},
	"expire_clicks": {
		apply:      call((*statepb.Operation).GetExpireClicks, (*applier).expireClicks),
		unaudited:  true,
		background: true,
		version:    ClicksVersion,
		versionOf: func(op *statepb.Operation) uint32 {
			if op.GetExpireClicks().GetRowsBefore() > 0 {
				return ClickRowsVersion
			}
			return 1
		},
	},
	"put_visitor_keys": silent((*statepb.Operation).GetPutVisitorKeys, (*applier).putVisitorKeys, ClicksVersion),
}
