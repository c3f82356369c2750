package webhook_test

import (
	"context"
	"errors"
	"testing"

	"google.golang.org/protobuf/proto"

	"suodi/control/feature/webhooks/webhook"
	"suodi/control/lib/mail"
	"suodi/control/state/statepb"
)

// Mail that a server has refused is sent again, but not mail that has probably arrived.
func TestUnconfirmedMail(t *testing.T) {
	t.Parallel()
	hook := &statepb.Webhook{Name: "reports", Url: "mailto:anna@example.com", Format: webhook.Mail}
	box := newOutbox(hook, proto.CloneOf(linkCreated))
	sent := 0
	box.mail = func(context.Context, string, string, string) error {
		sent++
		if sent == 1 {
			return errors.New("451 try later")
		}
		return mail.ErrUnconfirmed
	}
	box.deliver(t, answering(nil), 0)
	if sent != 2 || !box.tries[1].GetGivenUp() {
		t.Errorf("it was sent %d times: %v", sent, box.tries)
	}
}
