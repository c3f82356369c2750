package chaos

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"suodi/control/client"
	"suodi/control/lib/repeat"
)

const (
	propOrders = "every order counts once"
	// sold is the link whose destination gets the clicks' ids, in this parameter.
	sold, clickParameter = "sold", "sclid"
)

// orders counts those that a shop has reported, and of these the accepted ones: by control nodes and by edges.
type orders struct{ tried, accepted, edges atomic.Uint64 }

// sell reports orders until ctx ends, each until it is accepted: to control nodes, and every other one to edges, as ad
// networks and browsers do.
func (k *kit) sell(ctx context.Context) {
	for n := 0; repeat.Sleep(ctx, 100*time.Millisecond); n++ {
		report, accepted := k.confirm, &k.orders.accepted
		if n%2 == 1 {
			report, accepted = k.postBack, &k.orders.edges
		}
		k.orders.tried.Add(1)
		for try := n / 2; !report(ctx, n, try); try++ {
			if !repeat.Sleep(ctx, 100*time.Millisecond) {
				return
			}
		}
		accepted.Add(1)
	}
}

func (k *kit) confirm(ctx context.Context, n, try int) bool {
	k.changing.RLock() // while a backup replaces the cluster, they would be lost
	defer k.changing.RUnlock()
	order := map[string]any{"order": strconv.Itoa(n), "value": 1, "currency": "EUR"}
	status, err := k.call(ctx, k.nodes[try%len(k.nodes)].host, http.MethodPost, "/v1/conversions", "", order, nil)
	return err == nil && status < http.StatusMultipleChoices
}

// postBack visits a link, and reports an order with the id of that click.
func (k *kit) postBack(_ context.Context, n, try int) bool {
	edge := k.edges[try%len(k.edges)]
	click, err := k.answer(edge, sold)
	if err != nil {
		return false
	}
	_, id, _ := strings.Cut(click.Location, clickParameter+"=")
	answer, err := k.get(edge, ".conversion?value=1&currency=EUR&order="+strconv.Itoa(n)+"&click="+id)
	return err == nil && answer.Status == http.StatusNoContent
}

// judgeOrders waits until the edges' orders have arrived, and compares those that each node has with the reported ones,
// and the clicks that it has one by one with the visits: details may be missing, but none counts twice.
func (k *kit) judgeOrders(ctx context.Context) {
	tried, accepted := k.orders.tried.Load(), k.orders.accepted.Load() // the shop has closed
	if !k.summary.had([]string{"cluster restored from a backup"}) {    // which lacks what edges had sent since
		accepted += k.orders.edges.Load()
	}
	k.clicks.mu.Lock()
	visits := k.clicks.tried
	k.clicks.mu.Unlock()
	days := url.Values{"from": {time.Now().AddDate(0, 0, -60).Format(time.DateOnly)}, "to": {time.Now().AddDate(0, 0, 60).Format(time.DateOnly)}}
	for _, p := range k.nodes {
		var results struct{ Now struct{ Orders uint64 } }
		var details struct{ People, Bots uint64 }
		status, err := 0, error(nil)
		for deadline := time.Now().Add(recovery); ; {
			status, err = k.askUntilAnswered(ctx, p, "/v1/results?"+days.Encode(), &results)
			if err != nil || results.Now.Orders >= accepted || time.Now().After(deadline) || k.summary.had(losing) || !repeat.Sleep(ctx, time.Second) {
				break
			}
		}
		if err == nil && status == http.StatusOK {
			status, err = k.askUntilAnswered(ctx, p, "/v1/stats/totals?device=desktop&"+days.Encode(), &details)
		}
		switch got := results.Now.Orders; {
		case err != nil || status != http.StatusOK:
			k.violated(propOrders, "%s returned no figures: %v", p.host, failure(status, err))
		case got > tried || got < accepted && !k.summary.had(losing):
			k.violated(propOrders, "%s has %d orders; %d were accepted and %d reported", p.host, got, accepted, tried)
		case details.People+details.Bots > visits:
			k.violated(propClicks, "%s has the details of %d clicks, but there were %d visits", p.host, details.People+details.Bots, visits)
		}
	}
}

// askUntilAnswered asks a node again while it does not answer. A single answer may take long: it sums up months, and the
// machine may be busy.
func (k *kit) askUntilAnswered(ctx context.Context, p *process, path string, out any) (status int, err error) {
	api, err := k.api(p.host)
	if err != nil {
		return 0, err
	}
	for deadline := time.Now().Add(recovery); ; {
		asking, cancel := context.WithDeadline(ctx, deadline)
		got, err := api.Do(asking, client.Call{Method: http.MethodGet, Path: path, Once: true, Endless: true}, out)
		cancel()
		if got != nil {
			status = got.Status
		}
		if err == nil || time.Now().After(deadline) || !repeat.Sleep(ctx, time.Second) {
			return status, err
		}
	}
}
