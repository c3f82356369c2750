package state

import (
	"suodi/control/state/statepb"
)

// webhookOperations are those on webhooks.
var webhookOperations = operationTable{
	"put_webhook":    putWebhook,
	"delete_webhook": deleteRow(webhooks, (*statepb.Operation).GetDeleteWebhook),
	"note_delivery": {
		apply:     call((*statepb.Operation).GetNoteDelivery, (*applier).noteDelivery),
		unaudited: true,
		versionOf: deliveryVersion,
	},
	"note_deliveries": silent((*statepb.Operation).GetNoteDeliveries, (*applier).noteDeliveries, eventLogVersion),
	"redeliver": {
		apply:   call((*statepb.Operation).GetRedeliver, (*applier).redeliver),
		touches: func(op *statepb.Operation) entity { return named(op.GetRedeliver().GetName()) },
	},
	"test_webhook": {
		apply:   call((*statepb.Operation).GetTestWebhook, (*applier).testWebhook),
		touches: func(op *statepb.Operation) entity { return named(op.GetTestWebhook().GetName()) },
	},
}
