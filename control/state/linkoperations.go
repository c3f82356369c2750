package state

import (
	"fmt"
	"strings"

	"suodi/control/state/statepb"
)

// linkOperations are those on links, their trash, health, quotas and templates.
var linkOperations = operationTable{
	"create_link": {
		apply:   call((*statepb.Operation).GetCreateLink, (*applier).createLink),
		touches: func(op *statepb.Operation) entity { return linkEntity(op.GetCreateLink().GetLink()) },
		creates: true,
		summary: func(op *statepb.Operation, _ change) string {
			return "to " + hostOf(op.GetCreateLink().GetLink().GetUrl())
		},
		sharesEntry: true,
		versionOf:   func(op *statepb.Operation) uint32 { return linkVersion(op.GetCreateLink().GetLink()) },
	},
	"update_link": {
		apply:       call((*statepb.Operation).GetUpdateLink, (*applier).updateLink),
		touches:     func(op *statepb.Operation) entity { return linkEntity(op.GetUpdateLink().GetLink()) },
		summary:     updateSummary,
		sharesEntry: true,
		versionOf:   func(op *statepb.Operation) uint32 { return linkVersion(op.GetUpdateLink().GetLink()) },
	},
	"delete_link": {
		apply:       call((*statepb.Operation).GetDeleteLink, (*applier).deleteLink),
		touches:     func(op *statepb.Operation) entity { return typedLink(op.GetDeleteLink()) },
		removes:     true,
		summary:     deletionSummary,
		sharesEntry: true,
		version:     trashVersion,
	},
	"rename_link": {
		apply:     callOn((*statepb.Operation).GetRenameLink, (*statepb.RenameLink).GetLink, (*applier).renameLink),
		touches:   func(op *statepb.Operation) entity { return unowned(linkEntity(op.GetRenameLink())) },
		summary:   func(op *statepb.Operation, _ change) string { return "to " + op.GetRenameLink().GetLink().GetSlug() },
		version:   aliasVersion,
		versionOf: func(op *statepb.Operation) uint32 { return linkVersion(op.GetRenameLink().GetLink()) },
	},
	"restore_link": {
		apply:   call((*statepb.Operation).GetRestoreLink, (*applier).restoreLink),
		touches: func(op *statepb.Operation) entity { return typedLink(op.GetRestoreLink()) },
		summary: func(*statepb.Operation, change) string { return "from the trash" },
		version: trashVersion,
	},
	"purge_trash": {
		apply:   call((*statepb.Operation).GetPurgeTrash, (*applier).purgeTrash),
		touches: func(*statepb.Operation) entity { return named("trash") },
		domains: func(op *statepb.Operation) []string {
			if len(op.GetPurgeTrash().GetDomains()) == 0 {
				return allDomains
			}
			return op.GetPurgeTrash().GetDomains()
		},
		summary: func(_ *statepb.Operation, c change) string {
			return fmt.Sprintf("%d links purged", c.outcome.GetPurged())
		},
		version: trashVersion,
	},
	"keep_trash": {
		apply:   call((*statepb.Operation).GetKeepTrash, (*applier).keepTrash),
		touches: func(*statepb.Operation) entity { return named("trash") },
		summary: func(op *statepb.Operation, _ change) string {
			return fmt.Sprintf("for %d days", op.GetKeepTrash().GetDays())
		},
		version: trashVersion,
	},
	"expire_links": silent((*statepb.Operation).GetExpireLinks, (*applier).expireLinks, 0),
	"note_health":  silent((*statepb.Operation).GetNoteHealth, (*applier).noteHealth, linkCheckVersion),
	"lease_visits": {
		apply:       call((*statepb.Operation).GetLeaseVisits, (*applier).leaseVisits),
		unaudited:   true,
		sharesEntry: true, // it makes no version of a link
	},
	"return_visits": {
		apply:       call((*statepb.Operation).GetReturnVisits, (*applier).returnVisits),
		unaudited:   true,
		sharesEntry: true,
	},
	"put_template":    putRow(templates, (*statepb.Operation).GetPutTemplate, (*statepb.PutTemplate).GetTemplate, nil),
	"delete_template": deleteRow(templates, (*statepb.Operation).GetDeleteTemplate),
	"put_report": putRow(reports, (*statepb.Operation).GetPutReport, (*statepb.PutReport).GetReport, func(_ *applier, op *statepb.PutReport, old *statepb.Report) {
		op.GetReport().Count = old.GetCount() + 1
	}),
	"delete_report": {
		apply: call((*statepb.Operation).GetDeleteReport, func(a *applier, op *statepb.DeleteReport) (*statepb.Outcome, error) {
			return reports.remove(a, op.GetName(), op.GetExpected())
		}),
		touches: func(op *statepb.Operation) entity { return named(op.GetDeleteReport().GetName()) },
		domains: func(op *statepb.Operation) []string {
			domain, _, _ := strings.Cut(op.GetDeleteReport().GetName(), "/")
			return []string{domain}
		},
		version: PeopleVersion,
	},
}
