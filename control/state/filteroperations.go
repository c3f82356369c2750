package state

import (
	"strings"

	"suodi/control/state/statepb"
)

// filterOperations are those on filters, their chain, platforms and block lists.
var filterOperations = operationTable{
	"put_platform": {
		apply:   callOn((*statepb.Operation).GetPutPlatform, (*statepb.PutPlatform).GetPlatform, (*applier).putPlatform),
		touches: func(op *statepb.Operation) entity { return platformEntity(op.GetPutPlatform().GetPlatform().GetId()) },
		summary: changedFields, versionOf: platformVersion,
	},
	"put_chunk": {
		apply: call((*statepb.Operation).GetPutChunk, (*applier).putChunk),
	},
	"stage_filter": {
		apply:        call((*statepb.Operation).GetStageFilter, (*applier).stageFilter),
		touches:      func(op *statepb.Operation) entity { return filterEntity(op.GetStageFilter().GetName()) },
		summary:      filterSummary,
		changesChain: true,
		versionOf:    stagedVersion,
	},
	"promote_filter": {
		apply:        call((*statepb.Operation).GetPromoteFilter, (*applier).promoteFilter),
		touches:      func(op *statepb.Operation) entity { return filterEntity(op.GetPromoteFilter().GetName()) },
		summary:      filterSummary,
		changesChain: true,
		versionOf: func(op *statepb.Operation) uint32 {
			if op.GetPromoteFilter().GetVersion() != 0 {
				return FilterReturnVersion
			}
			return 0
		},
	},
	"rollback_filter": {
		apply:        call((*statepb.Operation).GetRollbackFilter, (*applier).rollbackFilter),
		touches:      func(op *statepb.Operation) entity { return filterEntity(op.GetRollbackFilter().GetName()) },
		summary:      filterSummary,
		changesChain: true,
	},
	"delete_filter": {
		apply:        call((*statepb.Operation).GetDeleteFilter, (*applier).deleteFilter),
		touches:      func(op *statepb.Operation) entity { return filterEntity(op.GetDeleteFilter().GetName()) },
		removes:      true,
		changesChain: true,
		version:      FilterReturnVersion,
	},
	"halt_canary": {
		apply:        call((*statepb.Operation).GetHaltCanary, (*applier).haltCanary),
		touches:      func(op *statepb.Operation) entity { return unowned(filterEntity(op.GetHaltCanary().GetName())) },
		summary:      func(op *statepb.Operation, _ change) string { return op.GetHaltCanary().GetReason() },
		changesChain: true,
	},
	"put_chain": {
		apply:        call((*statepb.Operation).GetPutChain, (*applier).putChain),
		touches:      chainEntity,
		summary:      chainSummary,
		changesChain: true,
	},
	"put_guard": {
		apply:   call((*statepb.Operation).GetPutGuard, (*applier).putGuard),
		touches: func(*statepb.Operation) entity { return named("guard") },
		summary: guardSummary,
		version: GuardVersion,
	},
	"note_risk": {
		apply:   call((*statepb.Operation).GetNoteRisk, (*applier).noteRisk),
		touches: func(op *statepb.Operation) entity { return named(op.GetNoteRisk().GetSubject()) },
		summary: func(op *statepb.Operation, _ change) string { return op.GetNoteRisk().GetText() },
		domains: noDomain,
		version: GuardVersion,
	},
	"put_blocklist": {
		apply:   callOn((*statepb.Operation).GetPutBlocklist, (*statepb.PutBlocklist).GetList, (*applier).putBlocklist),
		touches: func(op *statepb.Operation) entity { return blocklistEntity(op.GetPutBlocklist().GetList().GetName()) },
		summary: changedFields, versionOf: namedListVersion,
	},
	"put_blocklist_part": {
		apply: call((*statepb.Operation).GetPutBlocklistPart, (*applier).putBlocklistPart),
		touches: func(op *statepb.Operation) entity {
			return named(strings.TrimPrefix(op.GetPutBlocklistPart().GetName(), listMark))
		},
		versionOf: namedListVersion,
	},
	"edit_blocklist": {
		apply:   callOn((*statepb.Operation).GetEditBlocklist, (*statepb.EditBlocklist).GetList, (*applier).editBlocklist),
		touches: func(op *statepb.Operation) entity { return blocklistEntity(op.GetEditBlocklist().GetList().GetName()) },
		summary: blocklistSummary,
		version: blocklistEditVersion,
		versionOf: func(op *statepb.Operation) uint32 {
			if len(op.GetEditBlocklist().GetNotes()) > 0 {
				return max(blocklistNoteVersion, namedListVersion(op))
			}
			return namedListVersion(op)
		},
	},
	"delete_blocklist": {
		apply: call((*statepb.Operation).GetDeleteBlocklist, (*applier).deleteBlocklist),
		touches: func(op *statepb.Operation) entity {
			e := blocklistEntity(op.GetDeleteBlocklist().GetName())
			return entity{kind: e.kind, name: e.name}
		},
		removes: true, versionOf: namedListVersion,
	},
}
