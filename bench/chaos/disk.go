package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"suodi/control/lib/repeat"
)

// Hosts whose data is on a small disk of its own.
const (
	fullHost = "n3"
	fullEdge = "e1"
	diskSize = "256m"
)

// mount mounts a small disk on a folder. It ends with the kit's mount namespace.
func mount(ctx context.Context, dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return command(ctx, "mount", "-t", "tmpfs", "-o", "size="+diskSize, "suodi-chaos", dir)
}

// fill fills the disk of a process for a while. An edge must keep serving, report the
// error, and save everything soon after there is room again. A control node may exit, and
// is restarted once there is room.
func (k *kit) fill(ctx context.Context, p *process, r *rand.Rand) (err error) {
	e := p.run
	if p.host == fullHost {
		p.beginFault()
		defer p.endFault()
		p.expect()
	}
	path := filepath.Join(p.dir, "filler")
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	piece := make([]byte, 64<<10)
	fill := func() (err error) {
		for err == nil {
			_, err = f.Write(piece)
		}
		return err
	}
	if err = fill(); !errors.Is(err, syscall.ENOSPC) {
		return errors.Join(err, f.Close(), os.Remove(path))
	}
	hold(ctx, r)
	if p.host != fullHost {
		told := k.awaitDiskError(ctx, p, true, func() { _ = fill() }) // the edge deletes files, too
		return errors.Join(told, f.Close(), os.Remove(path), k.awaitDiskError(ctx, p, false, func() {}))
	}
	err = errors.Join(f.Close(), os.Remove(path))
	select {
	case <-e.done:
		return errors.Join(err, p.start())
	default: // it still runs and must not exit from here on
		p.mu.Lock()
		e.expected = false
		p.mu.Unlock()
	}
	select {
	case <-e.done: // in between
		return errors.Join(err, p.start())
	default:
		return err
	}
}

// awaitDiskError waits until the fleet's list reports that an edge cannot save its links,
// or, when want is false, that it can again. It calls do before it looks.
func (k *kit) awaitDiskError(ctx context.Context, p *process, want bool, do func()) error {
	deadline := time.Now().Add(recovery)
	for {
		do()
		edge, err := k.listed(ctx, p)
		if err == nil && strings.Contains(edge.LastError, "cannot save links") == want {
			return nil
		}
		if time.Now().After(deadline) || !repeat.Sleep(ctx, 100*time.Millisecond) {
			return fmt.Errorf("edge %s: last error %q; disk error expected: %t: %w", p.host, edge.LastError, want, err)
		}
	}
}

// tear corrupts a table file of a killed edge: it cuts off the end or flips a bit. The
// fault lasts until the feed has sent the lost links again; until then the edge may answer
// 503, but never that a link does not exist.
func (k *kit) tear(ctx context.Context, p *process, r *rand.Rand) error {
	p.beginFault()
	defer p.endFault()
	p.kill()
	logs, _ := filepath.Glob(filepath.Join(p.dir, "table", "changes-*.log")) // the patterns are valid
	bases, _ := filepath.Glob(filepath.Join(p.dir, "table", "base-*.tbl"))
	files := append(logs, bases...)
	if len(files) == 0 {
		return fmt.Errorf("%s has no link files in %s", p.host, p.dir)
	}
	path := files[r.IntN(len(files))]
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if r.IntN(2) == 0 {
		if err := os.Truncate(path, max(0, info.Size()-1-int64(r.IntN(200)))); err != nil {
			return err
		}
		return k.restartAndRepair(ctx, p)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if len(data) > 0 {
		data[r.IntN(len(data))] ^= 1 << r.IntN(8)
	}
	if err := os.WriteFile(path, data, 0o600); err != nil {
		return err
	}
	return k.restartAndRepair(ctx, p)
}

// restartAndRepair starts an edge and waits until it has all links again.
func (k *kit) restartAndRepair(ctx context.Context, p *process) error {
	if err := p.start(); err != nil {
		return err
	}
	return k.awaitLinks(ctx, p)
}
