package webhook_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"suodi/control/feature/webhooks/webhook"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// about returns events of links, in the order of their slugs.
func about(slugs ...string) (all []*statepb.Event) {
	for i, slug := range slugs {
		all = append(all, &statepb.Event{
			Id: fmt.Sprintf("%s%d", slug, i), Type: "link.updated", Count: 1, Links: []*statepb.EventLink{{Domain: "go.example.com", Slug: slug}},
		})
	}
	return all
}

func parallel() *statepb.Webhook {
	return &statepb.Webhook{Name: "h", Url: "https://hooks.example/", Format: webhook.Generic, Parallel: true}
}

// Events of different links are delivered at once, those of one link in order.
func TestParallelDeliveries(t *testing.T) {
	var slugs []string
	for i := range 1000 {
		slugs = append(slugs, string([]rune{'a' + rune(i%20), 'a' + rune(i/20%4)}))
	}
	o := newOutbox(parallel(), about(slugs...)...)
	var mu sync.Mutex
	last, flying, most := map[string]int{}, 0, 0
	took := o.run(t, func(r *http.Request, _ string) (int, string) {
		id := r.Header.Get("Suodi-Event")
		mu.Lock()
		flying++
		most = max(most, flying)
		mu.Unlock()
		time.Sleep(50 * time.Millisecond)
		mu.Lock()
		defer mu.Unlock()
		flying--
		number := 0
		if _, err := fmt.Sscan(id[2:], &number); err != nil {
			t.Error(err)
		}
		if before, ok := last[id[:2]]; ok && before >= number {
			t.Errorf("%s came after number %d", id, before)
		}
		last[id[:2]] = number
		return 204, ""
	}, len(slugs))
	if took > 2*time.Second || most > 64 || o.waiting != 0 {
		t.Errorf("took %s with up to %d requests at once; %d wait", took, most, o.waiting)
	}
}

// An event that a receiver refuses holds up only later ones of its link.
func TestRefusedLink(t *testing.T) {
	o := newOutbox(parallel(), about("a", "b", "a", "c", "d")...)
	var mu sync.Mutex
	var received []string
	tries := 0
	o.run(t, func(r *http.Request, _ string) (int, string) {
		mu.Lock()
		defer mu.Unlock()
		if id := r.Header.Get("Suodi-Event"); id != "a0" {
			received = append(received, id)
		} else if tries++; tries < 4 {
			return 500, ""
		} else {
			received = append(received, id)
		}
		return 204, ""
	}, 8)
	if got := strings.Join(received[3:], " "); got != "a0 a2" || len(received) != 5 {
		t.Errorf("received %v", received)
	}
}

// A combined event, which does not name all its links, waits for earlier events, and later ones for it.
func TestCombinedEvent(t *testing.T) {
	events := about("a", "b", "c")
	events[1].Count = 40
	o := newOutbox(parallel(), events...)
	var mu sync.Mutex
	flying := 0
	o.run(t, func(*http.Request, string) (int, string) {
		mu.Lock()
		flying++
		if flying > 1 {
			t.Error("requests at once")
		}
		mu.Unlock()
		time.Sleep(time.Second)
		mu.Lock()
		defer mu.Unlock()
		flying--
		return 204, ""
	}, 3)
}

// A receiver that is away gets few requests, and everything once it is back.
func TestReceiverAway(t *testing.T) {
	var slugs []string
	for i := range 300 {
		slugs = append(slugs, fmt.Sprintf("x%d.", i))
	}
	o := newOutbox(parallel(), about(slugs...)...)
	var mu sync.Mutex
	began, failed := time.Time{}, 0
	o.run(t, func(*http.Request, string) (int, string) {
		mu.Lock()
		defer mu.Unlock()
		if began.IsZero() {
			began = time.Now()
		}
		if time.Since(began) < time.Hour {
			failed++
			return 0, ""
		}
		return 204, ""
	}, 0)
	if failed > 30 {
		t.Errorf("%d attempts within an hour", failed)
	}
}

// A webhook may get several events in a request. One that is refused is found and does not take others
// along.
func TestSeveralEventsInARequest(t *testing.T) {
	hook := parallel()
	hook.Batch = 10
	var slugs []string
	for i := range 25 {
		slugs = append(slugs, string(rune('a'+i)))
	}
	o := newOutbox(hook, about(slugs...)...)
	var mu sync.Mutex
	got, requests, refused := map[string]bool{}, 0, 0
	o.run(t, func(_ *http.Request, raw string) (int, string) {
		mu.Lock()
		defer mu.Unlock()
		var body webhook.Payloads
		if err := json.Unmarshal([]byte(raw), &body); err != nil || len(body.Events) == 0 || len(body.Events) > 10 {
			t.Errorf("%v: %s", err, raw)
		}
		requests++
		for _, e := range body.Events {
			if e.ID == "d3" && refused < 2 {
				refused++
				return 400, ""
			}
		}
		for _, e := range body.Events {
			got[e.ID] = true
		}
		return 204, ""
	}, 25+10+1)
	if len(got) != 25 || requests > 3+10+1 {
		t.Errorf("%d events in %d requests", len(got), requests)
	}
}

// A text that a robot refuses does not hold up the others: what it never accepts is given up at once, and
// what it may accept later is repeated.
func TestRobotRefusesOneText(t *testing.T) {
	for answer, want := range map[string]struct {
		refused int
		want    string
		givenUp bool
	}{
		`{"errcode":310000,"errmsg":"keywords not in content"}`: {1, "acd", true},
		`{"errcode":310000,"errmsg":"关键词不匹配"}`:                  {1, "acd", true},
		`{"errcode":430101,"errmsg":"unsafe link"}`:             {1, "acd", true},
		`{"errcode":430104,"errmsg":"unsuitable content"}`:      {1, "acd", true},
		`{"errcode":410100,"errmsg":"send too fast"}`:           {4, "abcd", false},
		`{"errcode":40035,"errmsg":"invalid parameter"}`:        {4, "acdb", false},
	} {
		o := newOutbox(&statepb.Webhook{Name: "h", Url: "https://hooks.example/", Format: webhook.DingTalk}, about("a", "b", "c", "d")...)
		var received []string
		refused := 0
		o.run(t, func(_ *http.Request, raw string) (int, string) {
			slug := raw[strings.Index(raw, "go.example.com/")+15:][:1]
			if slug == "b" && refused < want.refused {
				refused++
				return 200, answer
			}
			received = append(received, slug)
			return 200, `{"errcode":0}`
		}, 0)
		got := strings.Join(received, "")
		if got != want.want || o.tries[1].GetGivenUp() != want.givenUp {
			t.Errorf("%s: received %s, recorded %v", answer, got, o.tries)
		}
	}
}

// Many deliveries that end at once are recorded in parts that the Raft log takes.
func TestManyDeliveriesAtOnce(t *testing.T) {
	hook := parallel()
	hook.Batch = 100
	var slugs []string
	for i := range 6400 {
		slugs = append(slugs, strings.Repeat("x", 200)+strconv.Itoa(i)+".")
	}
	o := newOutbox(hook, about(slugs...)...)
	o.run(t, func(*http.Request, string) (int, string) {
		time.Sleep(time.Minute)
		return 204, ""
	}, 0)
	if o.largest > raftstore.MaxEntrySize/2 {
		t.Errorf("a record has %d bytes", o.largest)
	}
}

// A text that a robot has been refusing for an hour delays no later message.
func TestQuietChat(t *testing.T) {
	o := newOutbox(&statepb.Webhook{Name: "h", Url: "https://hooks.example/", Format: webhook.DingTalk}, about("b")...)
	var began, sent time.Time
	var received time.Duration
	o.run(t, func(_ *http.Request, raw string) (int, string) {
		if began.IsZero() {
			began = time.Now()
		}
		if !strings.Contains(raw, "go.example.com/b") {
			received = time.Since(sent)
		} else if received == 0 {
			if sent.IsZero() && time.Since(began) > time.Hour {
				o.mu.Lock()
				defer o.mu.Unlock()
				o.all, o.waiting, sent = append(o.all, about("z")...), o.waiting+1, time.Now()
				o.all[1].At = sent.UnixNano()
			}
			return 200, `{"errcode":40035,"errmsg":"invalid parameter"}`
		}
		return 200, `{"errcode":0}`
	}, 0)
	if received > 10*time.Second {
		t.Errorf("the next message arrived after %s", received)
	}
}

// A report that is withdrawn while it is being retried is not sent again.
func TestWithdrawnReport(t *testing.T) {
	all := events("report", "next")
	all[0].Campaign = "spring"
	o := newOutbox(&statepb.Webhook{Name: "h", Url: "https://hooks.example/", Format: webhook.Generic}, all...)
	var received []string
	o.run(t, func(r *http.Request, _ string) (int, string) {
		received = append(received, r.Header.Get("Suodi-Event"))
		if len(received) > 1 {
			return 204, ""
		}
		o.mu.Lock()
		defer o.mu.Unlock()
		o.gone[1] = true
		o.waiting--
		return 503, ""
	}, 2)
	if got := strings.Join(received, " "); got != "report next" {
		t.Errorf("received %s", got)
	}
}
