package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"suodi/control/client"
	"suodi/control/protocol/link"
)

const (
	// eventLinks are the links that the measured events are about.
	eventLinks = 100
	// receiverTime is how long the receiver takes for a request, as if it were far away.
	receiverTime = 50 * time.Millisecond
)

// receiver gets the events of a webhook.
type receiver struct {
	mu       sync.Mutex
	got      map[string]bool      // by id: some may arrive twice
	latest   map[string]time.Time // event of each link
	disorder int                  // events that came after a later one of their link
}

func (r *receiver) ServeHTTP(_ http.ResponseWriter, request *http.Request) {
	var event client.WebhookEvent
	err := json.NewDecoder(request.Body).Decode(&event)
	time.Sleep(receiverTime)
	if err != nil || len(event.Links) == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	slug := event.Links[0].Slug
	if !r.got[event.ID] && event.At.Before(r.latest[slug]) {
		r.disorder++
	}
	r.got[event.ID], r.latest[slug] = true, event.At
}

func (r *receiver) counts() (got, disorder int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.got), r.disorder
}

// events measures how fast waiting events reach a receiver that takes 50 ms for each.
func (m *measurement) events(ctx context.Context) error {
	if m.config.Events < 1 {
		return nil
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	r := &receiver{got: map[string]bool{}, latest: map[string]time.Time{}}
	server := &http.Server{Handler: r, ReadHeaderTimeout: callTimeout}
	go func() { _ = server.Serve(listener) }() // until Close
	defer func() { _ = server.Close() }()      // nobody needs the answers any more
	leader, _, err := m.nodes.leader(ctx)
	if err != nil {
		return err
	}
	set := func(paused bool) error {
		return retry(ctx, "a webhook is set", func() error {
			_, _, err := leader.control.PutWebhook(ctx, client.PutWebhookRequest{Name: "bench", Body: client.PutWebhookInput{
				URL: "http://" + listener.Addr().String(), Events: []string{"link.updated"}, Paused: &paused,
			}})
			return err
		})
	}
	if err := set(true); err != nil {
		return err
	}
	m.config.Begin(fmt.Sprintf("changing %d links until %d events are pending", eventLinks, m.config.Events))
	var changing sync.WaitGroup
	failed := make([]error, eventLinks)
	for i := range failed {
		changing.Go(func() { failed[i] = m.changeOften(ctx, leader, fmt.Sprint("event-", i), m.config.Events/eventLinks) })
	}
	changing.Wait()
	if err := errors.Join(append(failed, set(false))...); err != nil {
		return err
	}
	m.config.Begin("delivering the events")
	started := time.Now()
	err = await(ctx, "all events are delivered", func() bool {
		m.result.Events, m.result.Disorder = r.counts()
		return m.result.Events >= m.config.Events/eventLinks*eventLinks
	})
	m.result.EventSeconds = time.Since(started).Seconds()
	return err
}

// changeOften creates a link and changes it some times.
func (m *measurement) changeOften(ctx context.Context, to *node, slug string, times int) error {
	err := retry(ctx, "a link is created", func() error {
		_, _, err := to.control.CreateLink(ctx, client.CreateLinkRequest{
			Change: client.Change{IdempotencyKey: slug}, Body: client.NewLink{URL: target + slug, Slug: &slug},
		})
		return err
	})
	for n := 0; n < times && err == nil; n++ {
		err = retry(ctx, "a link is changed", func() error {
			_, _, err := to.control.UpdateLink(ctx, client.UpdateLinkRequest{
				Domain: domain, Slug: link.Slug(slug), Change: client.Change{IdempotencyKey: fmt.Sprint(slug, " ", n)},
				Body: client.LinkPatch{Title: client.Set(fmt.Sprint(n))},
			})
			return err
		})
	}
	return err
}
