package state

import (
	"strconv"

	"suodi/control/state/statepb"
)

// saleOperations are those on orders, customers and partners.
var saleOperations = operationTable{
	"add_sales": {
		apply: call((*statepb.Operation).GetAddSales, (*applier).addSales),
		domains: func(op *statepb.Operation) (domains []string) {
			for _, sale := range op.GetAddSales().GetSales() {
				domains = append(domains, sale.GetDomain())
			}
			return domains
		},
		unaudited:   true,
		sharesEntry: true,
		version:     saleVersion,
		versionOf:   salesVersion,
	},
	"import_orders": {
		apply: callOn(
			(*statepb.Operation).GetImportOrders, (*statepb.ImportOrders).GetRecord, (*applier).importOrders,
		),
		domains: func(op *statepb.Operation) []string { return op.GetImportOrders().GetRecord().GetDomains() },
		summary: func(op *statepb.Operation, _ change) string {
			return strconv.Itoa(int(op.GetImportOrders().GetRecord().GetOrders()))
		},
		version: OrderImportVersion,
	},
	"undo_order_import": {
		apply: call((*statepb.Operation).GetUndoOrderImport, (*applier).undoOrderImport),
		touches: func(op *statepb.Operation) entity {
			return named(strconv.FormatUint(op.GetUndoOrderImport().GetId(), 10))
		},
		domains: func(op *statepb.Operation) []string { return op.GetUndoOrderImport().GetDomains() },
		version: OrderImportVersion,
	},
	"revert_orders": {
		apply:     call((*statepb.Operation).GetRevertOrders, (*applier).revertOrders),
		domains:   func(op *statepb.Operation) []string { return op.GetRevertOrders().GetDomains() },
		unaudited: true,
		version:   OrderImportVersion,
	},
	"change_customers": {
		apply:   call((*statepb.Operation).GetChangeCustomers, (*applier).changeCustomers),
		domains: func(op *statepb.Operation) []string { return []string{op.GetChangeCustomers().GetDomain()} },
		summary: func(op *statepb.Operation, _ change) string {
			return [...]string{"add", "forget", "merge"}[min(op.GetChangeCustomers().GetChange(), 2)]
		}, // but not whom
		version: customerVersion,
	},
	"put_tiers": {
		apply:   callOn((*statepb.Operation).GetPutTiers, (*statepb.PutTiers).GetTiers, (*applier).putTiers),
		touches: func(op *statepb.Operation) entity { return named(op.GetPutTiers().GetDomain()) },
		domains: func(op *statepb.Operation) []string { return []string{op.GetPutTiers().GetDomain()} },
		version: customerVersion,
	},
	"put_partner":    putRow(partners, (*statepb.Operation).GetPutPartner, (*statepb.PutPartner).GetPartner, keepPartner).within(noDomain).needing(partnerVersion),
	"delete_partner": deleteRow(partners, (*statepb.Operation).GetDeletePartner).within(noDomain),
	"settle_commissions": {
		apply:   call((*statepb.Operation).GetSettleCommissions, (*applier).settleCommissions),
		touches: func(op *statepb.Operation) entity { return named(op.GetSettleCommissions().GetPartner()) },
		domains: noDomain,
		summary: func(op *statepb.Operation, _ change) string {
			return strconv.Itoa(len(op.GetSettleCommissions().GetKeys()))
		},
		version: customerVersion,
	},
}
