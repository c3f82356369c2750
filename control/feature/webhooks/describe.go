package webhooks

import (
	"net/http"
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"suodi/control/feature/webhooks/webhook"
)

// DescribeWebhook adds the requests that webhooks receive to the document.
func DescribeWebhook(spec *huma.OpenAPI) {
	text := func(name, doc string) *huma.Param {
		return &huma.Param{Name: name, In: "header", Description: doc, Schema: &huma.Schema{Type: huma.TypeString}}
	}
	one := spec.Components.Schemas.Schema(reflect.TypeFor[webhook.Payload](), true, "")
	several := spec.Components.Schemas.Schema(reflect.TypeFor[webhook.Payloads](), true, "")
	either := &huma.Schema{OneOf: []*huma.Schema{one, several}}
	content := map[string]*huma.MediaType{"application/json": {Schema: either}}
	spec.Webhooks = map[string]*huma.PathItem{"event": {Post: &huma.Operation{
		Method: http.MethodPost, Path: "to your address", // for people, not in the document
		OperationID: "receive-event",
		Summary:     "Receive an event from a webhook in the generic format",
		Tags:        []string{"webhooks"},
		Description: strings.Join([]string{
			"Respond with a status from 200 to 299 within 10 seconds; otherwise the event is sent again, at increasing intervals, for up to a day.",
			"An event may arrive more than once, with the same id, if a response is lost or another control node takes over.",
			"Events for one link arrive in order; with \"order\": \"strict\", all events do.",
			"To verify a delivery, compute the HMAC-SHA256 of Suodi-Timestamp, a full stop and the unchanged body, with the secret as key, and compare it in constant time. Reject timestamps that are more than a few minutes old.",
		}, " "),
		Parameters: []*huma.Param{
			text("Suodi-Event", "Id of the event, or of the last one if there are several."),
			text("Suodi-Timestamp", "When this attempt was made, in Unix seconds."),
			text("Suodi-Signature", "v1= and the signature in hexadecimal; absent if the webhook has no secret."),
		},
		RequestBody: &huma.RequestBody{Required: true, Content: content},
		Responses:   map[string]*huma.Response{"204": {Description: "The event was received."}},
		Security:    []map[string][]string{},
	}}}
}
