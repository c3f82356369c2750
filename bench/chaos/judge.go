package chaos

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"suodi/control/lib/repeat"
	"suodi/control/protocol/link"
)

const (
	propLinear   = "every link's history is linearizable, and no acknowledged write is lost"
	propEnd      = "followers end up with the control plane's links"
	propEdges    = "edges end up with the control plane's links"
	propRecovers = "after a fault, writes are accepted and all nodes and edges recover"
)

// checkTime is how long checking one link's history may take.
const checkTime = 20 * time.Second

// judge waits until the cluster has recovered and checks the invariants.
func (k *kit) judge(ctx context.Context) error {
	k.config.Say("checking the invariants")
	k.summary.Seconds = time.Since(k.history.begin).Seconds()
	if err := k.awaitVoters(ctx); err != nil {
		k.violated(propRecovers, "%v", err)
		return ctx.Err()
	}
	for _, key := range k.history.keys() { // from any node
		k.do(ctx, operation{Client: k.config.Clients, Key: key, Kind: read}, int(sequence.Load()))
	}
	var links map[string]string
	for i, p := range k.nodes {
		have, err := k.list(ctx, p.host)
		if err != nil {
			k.violated(propRecovers, "%s cannot list its links: %v", p.host, err)
			return ctx.Err()
		}
		if n, some := differs(have, links); i > 0 && n > 0 {
			k.violated(propLinear, "%s and %s differ in %d links:%s", k.nodes[i-1].host, p.host, n, some)
		}
		links = have
	}
	k.judgeFollowers(ctx, links)
	k.judgeEdges(ctx, links)
	k.judgeClicks(ctx)
	k.judgeOrders(ctx)
	wrong, open := k.history.check(checkTime)
	for _, key := range wrong {
		k.violated(propLinear, "link %s, see %s.html", key, key)
		if err := k.history.draw(key, filepath.Join(k.config.Dir, key+".html")); err != nil {
			return err
		}
	}
	s := k.summary
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Checked = ctx.Err() == nil
	s.Open, s.Links, s.Changes = open, len(k.history.keys()), k.ledger.count()
	for _, f := range k.followers {
		s.Snapshots += f.snapshots
		s.Breaks += f.breaks
	}
	s.Answered, s.Unanswered = k.visits.answered, k.visits.failed
	return ctx.Err()
}

// list returns the destinations of all links that a node lists, by slug.
func (k *kit) list(ctx context.Context, host string) (map[string]string, error) {
	to, cursor := map[string]string{}, ""
	for deadline := time.Now().Add(recovery); ; {
		var page struct {
			Links []struct {
				Slug, URL string
				State     string
			}
			NextCursor string `json:"next_cursor"`
		}
		status, err := k.call(ctx, host, http.MethodGet, "/v1/links?limit=500&cursor="+url.QueryEscape(cursor), "", nil, &page)
		if err != nil || status != http.StatusOK {
			if time.Now().Before(deadline) && repeat.Sleep(ctx, 200*time.Millisecond) {
				continue
			}
			return nil, failure(status, err)
		}
		for _, l := range page.Links {
			to[l.Slug] = l.URL
		}
		if cursor = page.NextCursor; cursor == "" {
			return to, nil
		}
	}
}

// judgeFollowers waits until all hold the same revision and compares them with
// the links.
func (k *kit) judgeFollowers(ctx context.Context, links map[string]string) {
	deadline := time.Now().Add(recovery)
	for {
		newest := link.Revision{}
		for _, f := range k.followers {
			if _, held := f.Held(); held.Compare(newest) > 0 {
				newest = held
			}
		}
		wrong := ""
		for _, f := range k.followers {
			revision, have, err := f.links()
			if err != nil {
				k.violated(propEnd, "%s has an unreadable entry: %v", f.name, err)
				return
			}
			if n, some := differs(links, have); n > 0 || revision != newest {
				wrong += fmt.Sprintf(" %s is at revision %s, the newest is %s, and %d links differ from the control plane's:%s", f.name, revision, newest, n, some)
			}
		}
		switch {
		case wrong == "":
			return
		case time.Now().After(deadline):
			k.violated(propEnd, "after %s:%s", recovery, wrong)
			return
		case !repeat.Sleep(ctx, 100*time.Millisecond):
			return
		}
	}
}

// judgeEdges visits every link that ever existed at every edge.
func (k *kit) judgeEdges(ctx context.Context, links map[string]string) {
	for _, p := range k.edges {
		deadline := time.Now().Add(recovery)
		for _, slug := range k.history.keys() {
			for {
				answer, err := k.answer(p, slug)
				want, lives := links[slug]
				if err == nil && (lives && answer.Status == http.StatusFound && answer.Location == want || !lives && answer.Status == http.StatusNotFound) {
					break
				}
				if time.Now().After(deadline) || !repeat.Sleep(ctx, 100*time.Millisecond) {
					k.violated(propEdges, "%s responded to /%s with %d (%v), but the control plane has %q", p.host, slug, statusOf(answer), err, want)
					break
				}
			}
		}
	}
}

// save writes the history of a run with violations into the run's folder.
func (k *kit) save() (err error) {
	f, err := os.Create(filepath.Join(k.config.Dir, "history.jsonl"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	return k.history.write(f)
}
