package state

import (
	"slices"
	"strings"

	"suodi/control/state/statepb"
)

// importOperations are those on imports, bulk edits, kits and declarations.
var importOperations = operationTable{
	"begin_import": {
		apply: call((*statepb.Operation).GetBeginImport, (*applier).beginImport),
		touches: func(op *statepb.Operation) entity {
			return named(joinParts(op.GetBeginImport().GetName(), op.GetBeginImport().GetId(), op.GetBeginImport().GetNode()))
		},
		domains: noDomain,
		summary: func(op *statepb.Operation, _ change) string { return op.GetBeginImport().GetName() },
	},
	"import_links": {
		apply:     call((*statepb.Operation).GetImportLinks, (*applier).importLinks),
		touches:   func(op *statepb.Operation) entity { return named(op.GetImportLinks().GetId()) },
		creations: func(op *statepb.Operation) int { return len(op.GetImportLinks().GetLinks()) },
		domains: func(op *statepb.Operation) (domains []string) {
			for _, row := range op.GetImportLinks().GetLinks() {
				domains = append(domains, row.GetLink().GetDomain())
			}
			return domains
		},
		versionOf: importVersion,
	},
	"end_import": {
		apply:   call((*statepb.Operation).GetEndImport, (*applier).endImport),
		touches: func(op *statepb.Operation) entity { return named(op.GetEndImport().GetId()) },
		domains: noDomain,
	},
	"change_ownership": {
		apply:   call((*statepb.Operation).GetChangeOwnership, (*applier).changeOwnership),
		version: ownershipVersion,
		versionOf: func(op *statepb.Operation) uint32 {
			if slices.ContainsFunc(op.GetChangeOwnership().GetTake(), func(resource string) bool {
				kind, _, _ := strings.Cut(resource, " ")
				return slices.Contains(lateKinds, kind)
			}) {
				return ownedSecretsVersion
			}
			return 0
		},
	},
	"put_kit_use":    putRow(kitUses, (*statepb.Operation).GetPutKitUse, (*statepb.PutKitUse).GetUse, nil).within(noDomain),
	"delete_kit_use": deleteRow(kitUses, (*statepb.Operation).GetDeleteKitUse).within(noDomain),
}
