package webhook

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"suodi/control/lib/mail"
	"suodi/control/state/statepb"
)

// refusal is an answer that says what is wrong with a message.
type refusal struct {
	why  string
	kind refusalKind
}

// refusalKind says what an error means for other messages.
type refusalKind int

const (
	notRefused  refusalKind = iota
	thisText                // another text may be accepted
	forGood                 // this text never will be
	thisAddress             // mail to other addresses may be accepted, however many fail
)

func (r *refusal) Error() string { return r.why }

// refusalOf returns what an error of an attempt means for other messages.
func refusalOf(err error) refusalKind {
	var r *refusal
	if errors.As(err, &r) {
		return r.kind
	}
	return notRefused
}

// The errors of robots by number, from their services' documentation and answers. Others may concern
// one text, or all.
var (
	// tooFast: all messages must wait.
	tooFast = []int{45009, 45033, 130101, 410100, 660026, 11232}
	// badText: WeCom's for a text that is too long, Feishu's for one without a keyword, and DingTalk's for links,
	// words, pictures and other content that it refuses.
	badText = []int{40058, 45002, 19024, 430101, 430102, 430103, 430104}
)

// dingTalkSecurity is DingTalk's error for a text without a keyword, but also for a wrong signature.
const dingTalkSecurity = 310000

// refusalIn returns the error in a robot's answer, nil for none.
func refusalIn(format string, status int, body []byte) *refusal {
	if format == Generic {
		return nil
	}
	if format == Slack {
		switch {
		case status == http.StatusBadRequest:
			return &refusal{fmt.Sprintf("the robot rejected it: %.100s", body), forGood}
		case status > http.StatusBadRequest && status < http.StatusInternalServerError && status != http.StatusTooManyRequests:
			return &refusal{fmt.Sprintf("the robot rejected it: %d %.100s", status, body), thisText}
		}
		return nil
	}
	var answer struct {
		ErrCode int    `json:"errcode"`
		ErrMsg  string `json:"errmsg"`
		Code    int    `json:"code"`
		Msg     string `json:"msg"`
	}
	if json.Unmarshal(body, &answer) != nil {
		return nil
	}
	code, text := answer.ErrCode, answer.ErrMsg
	if code == 0 {
		code, text = answer.Code, answer.Msg
	}
	if code == 0 {
		return nil
	}
	r := &refusal{fmt.Sprintf("the robot rejected it: %d %.100s", code, text), thisText}
	switch {
	case slices.Contains(tooFast, code):
		r.kind = notRefused
	case slices.Contains(badText, code), code == dingTalkSecurity && (strings.Contains(text, "keyword") || strings.Contains(text, "关键词")):
		r.kind = forGood
	}
	return r
}

// maxAnswer is how much of a response is read, in bytes.
const maxAnswer = 4 << 10

// try sends events in one request and returns the status of the response.
func (d *Dispatcher) try(ctx context.Context, w *statepb.Webhook, waiting []*event) (status int, err error) {
	events := make([]*statepb.Event, 0, len(waiting))
	for _, e := range waiting {
		events = append(events, d.withSlotLinks(ctx, e.Event))
	}
	if w.GetFormat() == Mail {
		return 0, d.mail(ctx, w, events[0])
	}
	r, err := newRequest(ctx, w, events, d.config.Now())
	if err != nil {
		return 0, err
	}
	response, err := d.client.Do(r)
	if err != nil {
		var failed *url.Error
		if errors.As(err, &failed) {
			err = failed.Err // without the URL, which may contain a robot's key
		}
		return 0, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxAnswer))
	if refused := refusalIn(w.GetFormat(), response.StatusCode, body); refused != nil {
		return response.StatusCode, refused
	}
	switch {
	case response.StatusCode < 200 || response.StatusCode > 299:
		return response.StatusCode, fmt.Errorf("it answered %s", response.Status)
	case err != nil:
		return response.StatusCode, fmt.Errorf("its response was cut off: %w", err)
	}
	return response.StatusCode, nil
}

// mail sends an event to the webhook's address, or to its own.
func (d *Dispatcher) mail(ctx context.Context, w *statepb.Webhook, e *statepb.Event) error {
	if d.config.Mail == nil {
		return errors.New("this node is not configured to send mail")
	}
	text := strings.TrimPrefix(messageOf(Mail, e, d.config.Now()), word+" · ")
	subject, _, _ := strings.Cut(text, "\n")
	to := cmp.Or(e.GetMailTo(), strings.TrimPrefix(w.GetUrl(), "mailto:"))
	err := d.config.Mail(ctx, to, subject, text+"\n")
	switch {
	case errors.Is(err, mail.ErrUnconfirmed): // A mailbox would show it twice.
		return &refusal{err.Error(), forGood}
	case err != nil && e.GetMailTo() != "":
		return &refusal{err.Error(), thisAddress}
	}
	return err
}

// withSlotLinks returns an event with new links for its groups. The links are secrets, so stored
// deliveries do not contain them.
func (d *Dispatcher) withSlotLinks(ctx context.Context, e *statepb.Event) *statepb.Event {
	if d.config.SlotLink == nil || !slices.ContainsFunc(e.GetLinks(), func(l *statepb.EventLink) bool { return len(l.GetSlots()) > 0 }) {
		return e
	}
	e = proto.CloneOf(e)
	for _, l := range e.GetLinks() {
		for _, s := range l.GetSlots() {
			s.ReplaceUrl = d.config.SlotLink(ctx, l.GetDomain(), l.GetSlug(), s.GetId())
		}
	}
	return e
}

// maxError is the longest error that is recorded, in bytes.
const maxError = 300

// shorten truncates an error and makes it valid UTF-8: responses may be in any encoding.
func shorten(text string) string {
	text = strings.ToValidUTF8(text, "\ufffd")
	if len(text) <= maxError {
		return text
	}
	return strings.ToValidUTF8(text[:maxError], "")
}
