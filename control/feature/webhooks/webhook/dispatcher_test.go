package webhook_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/feature/webhooks/webhook"
	"suodi/control/state/statepb"
)

// outbox keeps the events of one webhook in memory. They are numbered from 1 on.
type outbox struct {
	webhook *statepb.Webhook
	inOrder bool // only the oldest can be removed
	// orphanFor is for how long after the first look its author is gone.
	orphanFor time.Duration
	looked    time.Time

	mu      sync.Mutex
	all     []*statepb.Event
	gone    map[uint64]bool
	waiting int
	tries   []*statepb.Delivery
	largest int // size of a record
	sending uint64
	since   time.Time

	slotLink func(ctx context.Context, domain, slug string, slot uint32) string
	mail     func(ctx context.Context, to, subject, text string) error
	noted    chan struct{}
}

func newOutbox(w *statepb.Webhook, events ...*statepb.Event) *outbox {
	return &outbox{webhook: w, all: events, waiting: len(events), gone: map[uint64]bool{}, noted: make(chan struct{}, 10_000)}
}

func (o *outbox) Outboxes(context.Context) ([]webhook.Outbox, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.looked.IsZero() {
		o.looked = time.Now()
	}
	orphaned := time.Since(o.looked) < o.orphanFor
	return []webhook.Outbox{{Webhook: o.webhook, Waiting: uint64(o.waiting), InOrder: o.inOrder, Orphaned: orphaned}}, nil
}

func (o *outbox) Events(_ context.Context, _ *statepb.Webhook, after uint64, most int) (events []webhook.Waiting, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for number := after + 1; number <= uint64(len(o.all)) && len(events) < most; number++ {
		if !o.gone[number] {
			one := webhook.Waiting{Number: number, Event: o.all[number-1]}
			if number == o.sending {
				one.Sending = o.since
			}
			events = append(events, one)
		}
	}
	return events, nil
}

func (o *outbox) Note(_ context.Context, _ *statepb.Webhook, notes webhook.Notes) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	if notes.Sending != o.sending {
		o.sending, o.since = notes.Sending, time.Now()
	}
	size := 0
	defer func() { o.largest = max(o.largest, size) }()
	for _, try := range notes.Tries {
		replicated, err := proto.Marshal(try.Delivery)
		if err != nil {
			return err
		}
		size += len(replicated)
		if try.Done {
			if o.gone[try.Number] || o.inOrder && try.Number > 1 && !o.gone[try.Number-1] {
				return errors.New("it cannot be removed")
			}
			o.gone[try.Number] = true
			o.waiting--
		}
		o.tries = append(o.tries, try.Delivery)
		o.noted <- struct{}{}
	}
	return nil
}

func (o *outbox) Expire(context.Context) error { return nil }

// answering is a transport that calls a function for each request.
type answering func(r *http.Request, body string) (status int, answer string)

func (a answering) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	status, answer := a(r, string(body))
	if status == 0 {
		return nil, errors.New("connection refused")
	}
	return &http.Response{StatusCode: status, Status: http.StatusText(status), Header: http.Header{}, Body: io.NopCloser(strings.NewReader(answer)), Request: r}, nil
}

func (o *outbox) run(t *testing.T, answer answering, tries int) (took time.Duration) {
	t.Helper()
	return o.deliver(t, answer, tries)
}

func (o *outbox) isEmpty() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.waiting == 0
}

// deliver runs a dispatcher in a synctest bubble until it has made a number of attempts, or with 0 until
// no event waits.
func (o *outbox) deliver(t *testing.T, transport http.RoundTripper, tries int) (took time.Duration) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		for _, e := range o.all {
			if e != linkCreated { // which has a fixed time
				e.At = began.UnixNano()
			}
		}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		o.noted = make(chan struct{}, 10_000)
		dispatcher := webhook.New(webhook.Config{Store: o, Transport: transport, SlotLink: o.slotLink, Mail: o.mail})
		go func() { defer close(done); dispatcher.Run(ctx) }()
		for range tries {
			<-o.noted
		}
		for tries == 0 && !o.isEmpty() {
			<-o.noted
		}
		took = time.Since(began)
		cancel()
		<-done
	})
	return took
}

func events(ids ...string) (all []*statepb.Event) {
	for _, id := range ids {
		all = append(all, &statepb.Event{Id: id, Type: "test"})
	}
	return all
}

// Events are delivered in order, one at a time, and retried with growing pauses.
func TestOrderAndPauses(t *testing.T) {
	o := newOutbox(&statepb.Webhook{Name: "h", Url: "https://hooks.example/", Format: webhook.Generic}, events("a", "b", "c")...)
	var received []string
	took := o.run(t, func(r *http.Request, _ string) (int, string) {
		received = append(received, r.Header.Get("Suodi-Event"))
		switch {
		case len(received) == 2:
			return 0, ""
		case len(received) > 2 && len(received) < 6:
			return 503, ""
		}
		return 204, ""
	}, 7)
	if got := strings.Join(received, ""); got != "abbbbbc" {
		t.Errorf("received in the order %s", got)
	}
	// Four pauses, doubling from 2 s, each shortened by up to half.
	if took < 15*time.Second || took > 40*time.Second {
		t.Errorf("took %s", took)
	}
	if o.tries[1].GetError() != "connection refused" || o.tries[2].GetStatus() != 503 || o.tries[6].GetError() != "" {
		t.Errorf("recorded %v", o.tries)
	}
}

// shared combines the outboxes of several webhooks.
type shared []*outbox

func (s shared) Outboxes(ctx context.Context) (all []webhook.Outbox, err error) {
	for _, o := range s {
		more, err := o.Outboxes(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, more...)
	}
	return all, nil
}

func (s shared) of(w *statepb.Webhook) *outbox {
	return s[slices.IndexFunc(s, func(o *outbox) bool { return o.webhook == w })]
}

func (s shared) Events(ctx context.Context, w *statepb.Webhook, after uint64, most int) ([]webhook.Waiting, error) {
	return s.of(w).Events(ctx, w, after, most)
}

func (s shared) Note(ctx context.Context, w *statepb.Webhook, notes webhook.Notes) error {
	return s.of(w).Note(ctx, w, notes)
}

func (s shared) Expire(context.Context) error { return nil }

// Two webhooks that post to the same robot share its rate limit.
func TestSharedRobot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hook := func(name string) *outbox {
			o := newOutbox(&statepb.Webhook{Name: name, Url: "https://oapi.dingtalk.example/robot/send?access_token=x", Format: webhook.DingTalk}, events("a", "b", "c", "d")...)
			for _, e := range o.all {
				e.At = time.Now().UnixNano()
			}
			return o
		}
		all := shared{hook("created"), hook("due")}
		var mu sync.Mutex
		var received []time.Time
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		dispatcher := webhook.New(webhook.Config{Store: all, Transport: answering(func(*http.Request, string) (int, string) {
			mu.Lock()
			defer mu.Unlock()
			received = append(received, time.Now())
			return 200, `{"errcode":0}`
		})})
		go func() { defer close(done); dispatcher.Run(ctx) }()
		for _, o := range all {
			for range 4 {
				<-o.noted
			}
		}
		cancel()
		<-done
		for i := 1; i < len(received); i++ {
			if interval := received[i].Sub(received[i-1]); interval < 3*time.Second {
				t.Errorf("message %d is sent %s after the previous one", i+1, interval)
			}
		}
	})
}

// gbk is a transport whose responses have a Chinese reason phrase in GBK.
type gbk struct{ statuses []int }

func (g *gbk) RoundTrip(r *http.Request) (*http.Response, error) {
	status := g.statuses[0]
	g.statuses = g.statuses[1:]
	return &http.Response{
		StatusCode: status, Status: strconv.Itoa(status) + " " + strings.Repeat("\xc7\xeb\xc7\xf3", 200), Header: http.Header{}, Body: http.NoBody, Request: r,
	}, nil
}

// A response that is not UTF-8 is recorded like any other, and does not block the next event.
func TestAnswerInOtherEncoding(t *testing.T) {
	o := newOutbox(&statepb.Webhook{Name: "h", Url: "https://hooks.example/", Format: webhook.Generic}, events("a", "b")...)
	o.deliver(t, &gbk{statuses: []int{500, 200, 200}}, 3)
	if len(o.tries) != 3 || !strings.HasPrefix(o.tries[0].GetError(), "it answered 500 \ufffd") || len(o.tries[0].GetError()) > 300 || o.tries[2].GetError() != "" {
		t.Errorf("recorded %v", o.tries)
	}
}

// An event that cannot be delivered for a day is given up, and the next one is sent.
func TestGivenUp(t *testing.T) {
	o := newOutbox(&statepb.Webhook{Name: "h", Url: "https://hooks.example/", Format: webhook.Generic}, events("a", "b")...)
	var took time.Duration
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		for _, e := range o.all {
			e.At = began.UnixNano()
		}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		o.noted = make(chan struct{}, 10_000)
		dispatcher := webhook.New(webhook.Config{Store: o, Transport: answering(func(r *http.Request, _ string) (int, string) {
			if r.Header.Get("Suodi-Event") == "a" {
				return 500, ""
			}
			return 200, ""
		})})
		go func() { defer close(done); dispatcher.Run(ctx) }()
		for left := 2; left > 0; {
			<-o.noted
			o.mu.Lock()
			left = o.waiting
			o.mu.Unlock()
		}
		took = time.Since(began)
		cancel()
		<-done
	})
	if took < 24*time.Hour || took > 26*time.Hour {
		t.Errorf("given up after %s", took)
	}
	last := o.tries[len(o.tries)-2:]
	if !last[0].GetGivenUp() || last[1].GetError() != "" {
		t.Errorf("recorded %v", last)
	}
}

// A campaign's weekly report arrives, once, although the robot was away for more than a day.
func TestReportWaits(t *testing.T) {
	o := newOutbox(&statepb.Webhook{Name: "h", Url: "https://hooks.example/", Format: webhook.Generic}, events("report")...)
	delivered := 0
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		o.all[0].At, o.all[0].Type = began.UnixNano(), "campaign.report"
		ctx, cancel := context.WithTimeout(t.Context(), 48*time.Hour)
		defer cancel()
		webhook.New(webhook.Config{Store: o, Transport: answering(func(*http.Request, string) (int, string) {
			if time.Since(began) < 30*time.Hour {
				return 503, ""
			}
			delivered++
			return 200, ""
		})}).Run(ctx)
	})
	if delivered != 1 {
		t.Errorf("delivered %d times", delivered)
	}
}

// A campaign's report arrives in a chat once, although the leader stops before it has recorded that. If sending failed,
// the next leader tries again.
func TestReportArrivesOnce(t *testing.T) {
	for _, test := range []struct {
		format   string
		status   int // of the first attempt
		recorded bool
		later    string // type of the next event
		want     int    // attempts
	}{
		{webhook.WeCom, 200, false, "test", 1},
		{webhook.WeCom, 200, false, "clicks", 1}, // whose links have to be noted
		{webhook.WeCom, 503, true, "test", 2},
		{webhook.Generic, 200, false, "test", 2}, // it is recognized by its id
	} {
		synctest.Test(t, func(t *testing.T) {
			o, attempts := newOutbox(&statepb.Webhook{Name: "h", Url: "https://hooks.example/", Format: test.format}, events("report", "later")...), map[string]int{}
			for _, e := range o.all {
				e.At = time.Now().UnixNano()
			}
			o.all[0].Type, o.all[1].Type = "campaign.report", test.later
			lead := func(ctx context.Context, answer func() int) {
				webhook.New(webhook.Config{Store: o, Transport: answering(func(_ *http.Request, body string) (int, string) {
					attempts[map[bool]string{true: "report", false: "later"}[strings.Contains(body, "report")]]++
					return answer(), ""
				})}).Run(ctx)
			}
			first, stop := context.WithCancel(t.Context())
			go func() {
				if test.recorded {
					<-o.noted
					stop()
				}
			}()
			lead(first, func() int {
				if !test.recorded {
					stop()
				}
				return test.status
			})
			next, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			lead(next, func() int { return 200 })
			if attempts["report"] != test.want || attempts["later"] != 1 || !o.isEmpty() {
				t.Errorf("%s, first answer %d: attempts %v, want %d for the report", test.format, test.status, attempts, test.want)
			}
			if last := o.tries[0]; test.want == 1 && (!last.GetGivenUp() || !strings.Contains(last.GetError(), "probably arrived")) {
				t.Errorf("recorded %v", last)
			}
		})
	}
}

// The events of a webhook whose author is gone wait until it is adopted.
func TestOrphanWaits(t *testing.T) {
	t.Parallel()
	o := newOutbox(&statepb.Webhook{Name: "team", Url: "https://hooks.example.com/", Format: webhook.Generic}, events("a")...)
	o.orphanFor = time.Minute
	if took := o.run(t, func(*http.Request, string) (int, string) { return http.StatusOK, "" }, 0); took < o.orphanFor {
		t.Errorf("delivered after %s", took)
	}
}
