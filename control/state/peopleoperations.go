package state

import (
	"fmt"
	"strconv"

	"suodi/control/state/statepb"
)

// peopleOperations are those on users, spaces, tokens, sessions and the audit log.
var peopleOperations = operationTable{
	"put_token": {
		apply:   callOn((*statepb.Operation).GetPutToken, (*statepb.PutToken).GetToken, (*applier).putToken),
		touches: func(op *statepb.Operation) entity { return tokenEntity(op.GetPutToken().GetToken().GetId()) },
		people:  true,
		summary: tokenSummary,
		versionOf: func(op *statepb.Operation) uint32 {
			t := op.GetPutToken().GetToken()
			if t.GetSpace() != "" {
				return PlacesVersion
			}
			if t.GetUser() != "" || t.GetSession().GetUser() != "" || t.GetSession().GetAddress() != "" || t.GetSession().GetUntil() != 0 || t.GetSession().GetWaits() || len(t.GetFormer()) > 0 {
				return PeopleVersion
			}
			return 1
		},
	},
	"rotate_token": {
		apply:   call((*statepb.Operation).GetRotateToken, (*applier).rotateToken),
		touches: func(op *statepb.Operation) entity { return named(op.GetRotateToken().GetId()) },
		people:  true,
	},
	"delete_token": {
		apply:   call((*statepb.Operation).GetDeleteToken, (*applier).deleteToken),
		touches: func(op *statepb.Operation) entity { return tokenEntity(op.GetDeleteToken().GetId()) },
		people:  true,
		removes: true,
	},
	"touch_tokens": {
		apply:     call((*statepb.Operation).GetTouchTokens, (*applier).touchTokens),
		unaudited: true,
		forming:   true,
	},
	"note_refused": {
		apply:     call((*statepb.Operation).GetNoteRefused, (*applier).noteRefused),
		unaudited: true, // it writes its record itself
		forming:   true,
	},
	"keep_audit": {
		apply:   call((*statepb.Operation).GetKeepAudit, (*applier).keepAudit),
		touches: func(*statepb.Operation) entity { return named("audit") },
		summary: func(op *statepb.Operation, _ change) string {
			return fmt.Sprintf("%d records, %d bytes", op.GetKeepAudit().GetRecords(), op.GetKeepAudit().GetBytes())
		},
	},
	"put_user": {
		apply: callOn((*statepb.Operation).GetPutUser, (*statepb.PutUser).GetUser, (*applier).putUser),
		touches: func(op *statepb.Operation) entity {
			return userEntity(op.GetPutUser().GetUser().GetId())
		},
		people:    true,
		summary:   changedFields,
		version:   PeopleVersion,
		versionOf: func(op *statepb.Operation) uint32 { return rolesVersion(op.GetPutUser().GetUser().GetRoles()...) },
	},
	"remove_user": {
		apply:   call((*statepb.Operation).GetRemoveUser, (*applier).removeUser),
		touches: func(op *statepb.Operation) entity { return userEntity(op.GetRemoveUser().GetId()) },
		summary: func(op *statepb.Operation, _ change) string {
			switch {
			case op.GetRemoveUser().GetForget():
				return "forgotten"
			case op.GetRemoveUser().GetHeir() != "":
				return "links to " + op.GetRemoveUser().GetHeir()
			}
			return ""
		},
		version: PeopleVersion,
	},
	"put_space": {
		apply: callOn((*statepb.Operation).GetPutSpace, (*statepb.PutSpace).GetSpace, (*applier).putSpace),
		touches: func(op *statepb.Operation) entity {
			name := op.GetPutSpace().GetSpace().GetName()
			return entity{name: name, key: spaces.key(name), message: (*statepb.Space)(nil)}
		},
		summary: changedFields,
		version: PeopleVersion,
	},
	"delete_space": {
		apply:   call((*statepb.Operation).GetDeleteSpace, (*applier).deleteSpace),
		touches: func(op *statepb.Operation) entity { return named(op.GetDeleteSpace().GetName()) },
		version: PeopleVersion,
	},
	"put_invitation": {
		apply: callOn((*statepb.Operation).GetPutInvitation, (*statepb.PutInvitation).GetInvitation, (*applier).putInvitation),
		// The name stays out of the log: whoever it belongs to may want to be forgotten.
		touches: func(op *statepb.Operation) entity { return named(op.GetPutInvitation().GetInvitation().GetId()) },
		people:  true,
		summary: func(op *statepb.Operation, _ change) string {
			i := op.GetPutInvitation().GetInvitation()
			return joinParts(i.GetUser(), i.GetRole().GetRole(), i.GetRole().GetDomain(), i.GetRole().GetSpace())
		},
		version: PeopleVersion,
		versionOf: func(op *statepb.Operation) uint32 {
			return rolesVersion(op.GetPutInvitation().GetInvitation().GetRole())
		},
	},
	"delete_invitation": {
		apply:   call((*statepb.Operation).GetDeleteInvitation, (*applier).withdrawInvitation),
		touches: func(op *statepb.Operation) entity { return named(op.GetDeleteInvitation().GetId()) },
		people:  true,
		version: PeopleVersion,
	},
	"put_session": {
		apply:   callOn((*statepb.Operation).GetPutSession, (*statepb.PutSession).GetSession, (*applier).putSession),
		touches: func(op *statepb.Operation) entity { return named(op.GetPutSession().GetSession().GetId()) },
		version: PeopleVersion,
	},
	"end_sessions": {
		apply: call((*statepb.Operation).GetEndSessions, (*applier).endSessions),
		touches: func(op *statepb.Operation) entity {
			return named(strconv.Itoa(len(op.GetEndSessions().GetHashes())) + " sessions")
		},
		version: PeopleVersion,
	},
	"put_provider": putRow(providers, (*statepb.Operation).GetPutProvider, (*statepb.PutProvider).GetProvider, func(_ *applier, op *statepb.PutProvider, old *statepb.Provider) {
		if op.GetKeepSecret() {
			op.Provider.Secret = old.GetSecret()
		}
	}).needing(providerRolesVersion),
	"delete_provider": deleteRow(providers, (*statepb.Operation).GetDeleteProvider),
	"put_applicant": {
		apply:     callOn((*statepb.Operation).GetPutApplicant, (*statepb.PutApplicant).GetApplicant, (*applier).putApplicant),
		unaudited: true, // strangers could push everything else out of the audit log
		version:   applicantVersion,
	},
	"delete_applicant": deleteRow(applicants, (*statepb.Operation).GetDeleteApplicant),
	"put_mail": putRow(mails, (*statepb.Operation).GetPutMail, (*statepb.PutMail).GetMail, func(_ *applier, op *statepb.PutMail, old *statepb.Mail) {
		if op.GetKeepPassword() {
			op.Mail.Password = old.GetPassword()
		}
	}),
}
