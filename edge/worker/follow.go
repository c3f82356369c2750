package worker

import (
	"fmt"
	"time"

	"suodi/control/lib/buildinfo"
	"suodi/control/protocol/worker/workerpb"
	"suodi/edge/worker/message"
)

// follower is how far a worker has followed the cluster.
type follower struct {
	settingsHash []byte
	clock        clock
	// unreported are the visits that no native edge has been told of, and polled those of them that a poll has.
	unreported, polled tally
}

type tally struct{ visits, handedOn uint64 }

// clock tells the cluster's time.
type clock struct{ ahead time.Duration }

// At implements answer.Clock.
func (c *clock) At(here time.Time) time.Time { return here.Add(c.ahead) }

// Poll returns the request for changes.
func (w *Worker) Poll() (poll []byte, err error) {
	f := &w.follower
	f.polled = f.unreported
	w.out, err = message.Seal(w.out[:0], &workerpb.Poll{
		ClusterId:    w.shards.cluster,
		After:        w.shards.revision,
		SettingsHash: f.settingsHash,
		Version:      buildinfo.Version(),
		Visits:       f.polled.visits,
		HandedOn:     f.polled.handedOn,
		KnowsPools:   true,
	})
	return w.out, err
}

// TakeChanges applies the answer to the last poll. One that is damaged changes nothing.
func (w *Worker) TakeChanges(sealed []byte) error {
	changes := &workerpb.Changes{}
	if err := message.Open(sealed, changes); err != nil {
		return fmt.Errorf("read changes: %w", err)
	}
	f := &w.follower
	f.unreported.visits -= f.polled.visits
	f.unreported.handedOn -= f.polled.handedOn
	f.polled = tally{}
	f.clock.ahead = time.Until(time.Unix(0, changes.GetTime()))
	w.shards.follow(changes)
	if changes.GetSettings() != nil {
		f.settingsHash = changes.GetSettingsHash()
		w.install(changes.GetSettings())
	}
	return nil
}

// TakeShard keeps a shard that a visit has asked for.
func (w *Worker) TakeShard(sealed []byte) error {
	shard := &workerpb.Shard{}
	if err := message.Open(sealed, shard); err != nil {
		return fmt.Errorf("read a shard: %w", err)
	}
	w.shards.add(shard)
	return nil
}
