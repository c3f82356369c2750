package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"suodi/control/lib/repeat"
)

// maxLines is how many lines a control node may log from when its disk broke until it ends.
const maxLines = 20

// moveAway moves the data folder of a control node away for a while.
func (k *kit) moveAway(ctx context.Context, p *process) error {
	away := p.dir + "-away"
	return k.breakDisk(ctx, p,
		func(int) error { return os.Rename(p.dir, away) },
		func() error { return errors.Join(os.RemoveAll(p.dir), os.Rename(away, p.dir)) }) // the node may have made a new one
}

// writeProtect makes the data folder of a control node read-only until the node has ended: the mount
// is in the process's own namespace.
func (k *kit) writeProtect(ctx context.Context, p *process) error {
	return k.breakDisk(ctx, p,
		func(pid int) error {
			return command(ctx, "nsenter", "--target", strconv.Itoa(pid), "--mount", "mount", "--bind", "-o", "ro", p.dir, p.dir)
		},
		func() error { return nil })
}

// breakDisk breaks the disk of a control node. The node must end by itself and say why in a few lines;
// then the disk is repaired and the node started again.
func (k *kit) breakDisk(ctx context.Context, p *process, harm func(pid int) error, repair func() error) error {
	p.beginFault()
	defer p.endFault()
	e := p.expect()
	if e == nil {
		return fmt.Errorf("%s is not running", p.host)
	}
	before := countLines(e.output)
	if err := harm(e.cmd.Process.Pid); err != nil {
		return errors.Join(err, repair())
	}
	var stays error
	select {
	case <-e.done:
	case <-time.After(recovery):
		stays = fmt.Errorf("%s was still running %s after its disk broke: %s", p.host, recovery, tail(e.output))
		p.kill()
	case <-ctx.Done():
		p.kill()
	}
	if said := countLines(e.output) - before; said == 0 || said > maxLines {
		k.violated("a node with a broken disk logs the reason in a few lines", "%s logged %d lines, see %s", p.host, said, e.output)
	}
	return errors.Join(stays, repair(), p.start())
}

func countLines(path string) int {
	text, _ := os.ReadFile(path) // a missing log has none
	return strings.Count(string(text), "\n")
}

// exhaust leaves a control node without free file descriptors for a while. It must not exit.
func (k *kit) exhaust(ctx context.Context, p *process, r *rand.Rand) error {
	p.beginFault()
	defer p.endFault()
	restore, err := limitDescriptors(p.run.cmd.Process.Pid)
	if err != nil {
		return err
	}
	hold(ctx, r)
	hold(ctx, r)
	return restore()
}

// freeze stops a control node for longer than others wait for it. Meanwhile the cluster must accept
// changes, and every edge get them, whichever node it followed.
func (k *kit) freeze(ctx context.Context, p *process, r *rand.Rand) error {
	p.beginFault()
	defer p.endFault()
	p.signal(syscall.SIGSTOP)
	defer p.signal(syscall.SIGCONT)
	repeat.Sleep(ctx, 3*time.Second+time.Duration(r.IntN(3000))*time.Millisecond)
	slug := fmt.Sprintf("frozen-%d", sequence.Add(1))
	if got := k.do(ctx, operation{Client: k.config.Clients, Key: slug, Kind: create, URL: "https://www.example.org/" + slug}, r.IntN(3)); got != done {
		return fmt.Errorf("create %s while %s is frozen: %s", slug, p.host, got)
	}
	for _, edge := range k.edges {
		deadline := time.Now().Add(recovery)
		for {
			answer, err := k.answer(edge, slug)
			if err == nil && answer.Status == 302 {
				break
			}
			if time.Now().After(deadline) || !repeat.Sleep(ctx, 50*time.Millisecond) {
				return fmt.Errorf("edge %s did not receive /%s while %s is frozen: %w",
					edge.host, slug, p.host, failure(statusOf(answer), err))
			}
		}
	}
	return nil
}
