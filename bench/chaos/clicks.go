package chaos

import (
	"context"
	"net/http"
	"net/url"
	"sync"
	"time"

	"suodi/bench"
	"suodi/control/lib/repeat"
)

const propClicks = "every click counts once"

// losing are the faults after which clicks may be missing: their files were lost or never written.
var losing = []string{"torn files of an edge", "full disk on an edge"}

// clicks counts the visits that may have been counted as clicks.
type clicks struct {
	mu sync.Mutex
	// tried are visits that may count as clicks: all, also without an answer, except those to
	// links that do not exist. answered are those that were redirected.
	tried, answered uint64
}

// note records the outcome of a visit; answer is nil when none was received.
func (c *clicks) note(answer *bench.Answer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if answer == nil || answer.Status != http.StatusNotFound {
		c.tried++
	}
	if answer != nil && answer.Status == http.StatusFound {
		c.answered++
	}
}

// judgeClicks waits until clicks are counted and compares them with the visits.
func (k *kit) judgeClicks(ctx context.Context) {
	k.clicks.mu.Lock()
	tried, answered := k.clicks.tried, k.clicks.answered // visitors have stopped
	k.clicks.mu.Unlock()
	counted := uint64(0)
	var failed error
	for deadline := time.Now().Add(recovery); counted < answered; {
		var got uint64
		if got, failed = k.countClicks(ctx); failed == nil {
			counted = got
		}
		if time.Now().After(deadline) || !repeat.Sleep(ctx, 200*time.Millisecond) {
			break
		}
	}
	if counted > tried {
		k.violated(propClicks, "%d clicks were counted for %d visits", counted, tried)
	}
	if counted < answered && !k.summary.had(losing) {
		k.violated(propClicks, "%d clicks were counted for %d redirected visits (%v)", counted, answered, failed)
	}
	k.summary.mu.Lock()
	defer k.summary.mu.Unlock()
	k.summary.Clicks, k.summary.Counted = answered, counted
}

// countClicks returns how many clicks the control plane has counted. It reads the totals, not the
// links' clicks: while a leader's clock is wrong, clicks may count for a day before their link was made.
func (k *kit) countClicks(ctx context.Context) (clicks uint64, err error) {
	const most = 60 // days, more than a clock jumps; each costs a read, which the race detector makes slow
	days := url.Values{"from": {time.Now().AddDate(0, 0, -most).Format(time.DateOnly)}, "to": {time.Now().AddDate(0, 0, most).Format(time.DateOnly)}}
	var total struct{ People, Bots uint64 }
	status, err := k.askUntilAnswered(ctx, k.nodes[0], "/v1/stats/totals?"+days.Encode(), &total)
	if err != nil || status != http.StatusOK {
		return 0, failure(status, err)
	}
	return total.People + total.Bots, nil
}
