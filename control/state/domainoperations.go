package state

import (
	"time"

	"suodi/control/state/statepb"
)

// domainOperations are those on domains and the certificates that the cluster orders.
var domainOperations = operationTable{
	"put_domain": {
		apply:     callOn((*statepb.Operation).GetPutDomain, (*statepb.PutDomain).GetDomain, (*applier).putDomain),
		touches:   func(op *statepb.Operation) entity { return domainEntity(op.GetPutDomain().GetDomain().GetName()) },
		summary:   changedFields,
		versionOf: domainVersion,
	},
	"put_domain_file": {
		apply: callOn((*statepb.Operation).GetPutDomainFile, (*statepb.PutDomainFile).GetFile, (*applier).putDomainFile),
		touches: func(op *statepb.Operation) entity {
			return named(op.GetPutDomainFile().GetDomain() + "/" + op.GetPutDomainFile().GetFile().GetPath())
		},
	},
	"delete_domain_file": {
		apply:   call((*statepb.Operation).GetDeleteDomainFile, (*applier).deleteDomainFile),
		touches: func(op *statepb.Operation) entity { return named(op.GetDeleteDomainFile().GetDomain()) },
	},
	"put_acme": {
		apply:   callOn((*statepb.Operation).GetPutAcme, (*statepb.PutAcme).GetAcme, (*applier).putAcme),
		touches: func(*statepb.Operation) entity { return acmeEntity() },
		summary: changedFields,
		domains: func(*statepb.Operation) []string { return allDomains },
		version: CertificatesVersion,
	},
	"put_acme_account": {
		apply:     callOn((*statepb.Operation).GetPutAcmeAccount, (*statepb.PutAcmeAccount).GetAccount, (*applier).putAcmeAccount),
		unaudited: true,
		version:   CertificatesVersion,
	},
	"put_certificate": {
		apply:   call((*statepb.Operation).GetPutCertificate, (*applier).putCertificate),
		touches: func(op *statepb.Operation) entity { return named(op.GetPutCertificate().GetName()) },
		domains: func(op *statepb.Operation) []string {
			if op.GetPutCertificate().GetConsole() {
				return allDomains
			}
			return []string{op.GetPutCertificate().GetName()}
		},
		version: CertificatesVersion,
	},
	"delete_certificate": {
		apply:   call((*statepb.Operation).GetDeleteCertificate, (*applier).deleteCertificate),
		touches: func(op *statepb.Operation) entity { return named(op.GetDeleteCertificate().GetName()) },
		domains: func(op *statepb.Operation) []string { return []string{op.GetDeleteCertificate().GetName()} },
		version: CertificatesVersion,
	},
	"renew_certificate": {
		apply:   call((*statepb.Operation).GetRenewCertificate, (*applier).renewCertificate),
		touches: func(op *statepb.Operation) entity { return named(op.GetRenewCertificate().GetName()) },
		domains: func(op *statepb.Operation) []string { return []string{op.GetRenewCertificate().GetName()} },
		version: CertificatesVersion,
	},
	"note_order":    silent((*statepb.Operation).GetNoteOrder, (*applier).noteOrder, CertificatesVersion),
	"put_challenge": silent((*statepb.Operation).GetPutChallenge, (*applier).putChallenge, CertificatesVersion),
	"store_certificate": {
		apply:   call((*statepb.Operation).GetStoreCertificate, (*applier).storeCertificate),
		touches: func(op *statepb.Operation) entity { return named(op.GetStoreCertificate().GetName()) },
		summary: func(op *statepb.Operation, _ change) string {
			return "until " + time.Unix(op.GetStoreCertificate().GetNotAfter(), 0).UTC().Format(time.RFC3339)
		},
		version: CertificatesVersion,
	},
}
