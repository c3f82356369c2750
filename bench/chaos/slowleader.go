package chaos

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"suodi/control/lib/repeat"
)

const propSlowLeader = "a slow leader hands over"

const (
	// A slow disk is frozen for slowWrite, and then thawed for slowGap, again and again.
	slowWrite = 4 * time.Second
	slowGap   = 10 * time.Millisecond
	// handOverTime is how long changes may fail because of it, and slowAfterwards how long it goes on after that.
	handOverTime   = 20 * time.Second
	slowAfterwards = 15 * time.Second
)

// slowLeader makes each write of the leader take seconds, but none so long that its disk counts as hung.
func (k *kit) slowLeader(ctx context.Context, p *process) error {
	p.beginFault()
	defer p.endFault()
	return k.onLoopDisk(ctx, p, func(disk *loopDisk) error {
		if err := errors.Join(k.awaitVoters(ctx), k.lead(ctx, p)); err != nil {
			return err
		}
		slow, cancel := context.WithTimeout(ctx, handOverTime+slowAfterwards)
		defer cancel()
		var checking sync.WaitGroup
		checking.Go(func() {
			if repeat.Sleep(slow, handOverTime) {
				k.checkChangesSucceed(slow, p)
			}
		})
		err := disk.slowDown(slow)
		cancel()
		checking.Wait()
		return errors.Join(err, k.awaitVoters(ctx))
	})
}

// slowDown lets writes to the disk through only now and then, until ctx ends.
func (d *loopDisk) slowDown(ctx context.Context) error {
	for repeat.Sleep(ctx, slowGap) {
		thaw, err := d.freeze()
		if err != nil {
			return err
		}
		repeat.Sleep(ctx, slowWrite)
		if err := thaw(); err != nil {
			return err
		}
	}
	return nil
}

// checkChangesSucceed makes changes until ctx ends. One counts as failed if no node accepts it at the first attempt.
func (k *kit) checkChangesSucceed(ctx context.Context, slow *process) {
	if err := k.checkHandedOver(ctx, slow); err != nil {
		k.violated(propSlowLeader, "%s after the disk of %s became slow: %v", handOverTime, slow.host, err)
	}
	var changes int
	var longest time.Duration
	for ; repeat.Sleep(ctx, clientPause); changes++ {
		key := fmt.Sprintf("slow-%d", sequence.Add(1))
		begin := time.Now()
		got := k.do(ctx, operation{Client: k.config.Clients, Key: key, Kind: create, URL: lateURL(key)}, changes)
		took := time.Since(begin)
		longest = max(longest, took)
		if got != done || took > time.Duration(len(k.nodes))*attemptTimeout {
			k.violated(propSlowLeader, "while the disk of %s is slow, a change is %s after %s", slow.host, got, took)
		}
	}
	k.config.Say(fmt.Sprintf("          the longest of %d changes took %d ms", changes, longest.Milliseconds()))
}
