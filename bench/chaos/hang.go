package chaos

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// loopDiskSize is the size, in bytes, of the disk that is frozen. Its image is sparse.
	loopDiskSize = 4 << 30
	// frozenMost is how long a disk stays frozen, whatever happens to the kit.
	frozenMost = 90 * time.Second
)

// freezeScript freezes the file system at $1, and thaws it when its input ends or after $2 seconds.
const freezeScript = `trap '' HUP INT TERM PIPE
fsfreeze --freeze "$1" || exit
echo frozen
timeout --signal KILL "$2" cat >/dev/null
fsfreeze --unfreeze "$1"`

// loopDisk is a file system that the kit has made in a file. No other kind is ever frozen.
type loopDisk struct {
	image string
	dir   string // where it is mounted
}

// newLoopDisk makes a file system and mounts it at dir. The mount ends with the kit's mount namespace at the latest.
func newLoopDisk(ctx context.Context, dir string) (*loopDisk, error) {
	disk := &loopDisk{image: dir + ".img", dir: dir}
	err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(disk.image, nil, 0o600), os.Truncate(disk.image, loopDiskSize))
	if err == nil {
		err = command(ctx, "mkfs.ext4", "-q", "-E", "lazy_itable_init,lazy_journal_init", disk.image)
	}
	if err == nil {
		err = command(ctx, "mount", "-o", "loop,noinit_itable", disk.image, dir)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("make a disk to freeze: %w", err), os.Remove(disk.image))
	}
	return disk, nil
}

func (d *loopDisk) remove() error {
	return errors.Join(command(context.Background(), "umount", "--lazy", d.dir), os.Remove(d.image))
}

// freeze makes all writes to the disk wait until thaw is called. The process that thaws it has its own session and
// network namespace, so that it outlives the kit and what Supervise kills.
func (d *loopDisk) freeze() (thaw func() error, err error) {
	seconds := strconv.Itoa(int(frozenMost.Seconds()))
	cmd := exec.Command("setsid", "unshare", "--net", "sh", "-c", freezeScript, "freeze", d.dir, seconds)
	var said strings.Builder
	cmd.Stderr = &said
	input, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	output, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	thaw = func() error {
		if err := errors.Join(input.Close(), cmd.Wait()); err != nil {
			return fmt.Errorf("fsfreeze %s: %w: %s", d.dir, err, said.String())
		}
		return nil
	}
	if _, err := bufio.NewReader(output).ReadString('\n'); err != nil {
		return nil, errors.Join(err, thaw())
	}
	return thaw, nil
}

// onLoopDisk runs a process with its data on a loop disk while do runs, and then on its usual one again.
func (k *kit) onLoopDisk(ctx context.Context, p *process, do func(*loopDisk) error) (err error) {
	disk, err := newLoopDisk(ctx, p.dir+"-loop")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, disk.remove()) }()
	data := filepath.Join(disk.dir, "data")
	p.kill()
	err = command(ctx, "cp", "-a", p.dir, data)
	if err == nil {
		err = command(ctx, "mount", "--bind", data, p.dir)
	}
	if err != nil {
		return errors.Join(err, p.start())
	}
	err = p.start()
	if err == nil {
		err = do(disk)
	}
	p.kill()
	ctx = context.WithoutCancel(ctx)
	if failed := command(ctx, "umount", p.dir); failed != nil {
		return errors.Join(err, failed)
	}
	return errors.Join(err, p.empty(), command(ctx, "cp", "-a", data+"/.", p.dir), p.start())
}

// hangDisk freezes the disk of a control node, which leads or follows. The others must go on, the witnesses must
// name the node, and after the thaw it must recover without a restart.
func (k *kit) hangDisk(ctx context.Context, r *rand.Rand, leads bool) error {
	i := r.IntN(len(k.nodes))
	p, leader := k.nodes[i], k.nodes[i]
	if !leads {
		leader = k.nodes[(i+1)%len(k.nodes)]
	}
	p.beginFault()
	defer p.endFault()
	return k.onLoopDisk(ctx, p, func(disk *loopDisk) error {
		if err := errors.Join(k.awaitVoters(ctx), k.lead(ctx, leader)); err != nil {
			return err
		}
		thaw, err := disk.freeze()
		if err != nil {
			return err
		}
		// The checks end before the timed thaw, which would make them pass.
		frozen, cancel := context.WithTimeout(ctx, frozenMost-statusTimeout)
		defer cancel()
		err = k.checkHung(frozen, p, leads)
		return errors.Join(err, thaw(), k.awaitVoters(ctx))
	})
}

// checkHung checks the cluster from the moment at which a node's disk was frozen.
func (k *kit) checkHung(ctx context.Context, p *process, leads bool) error {
	begin := time.Now()
	if err := eventually(ctx, func() error { return k.checkHandedOver(ctx, p) }); err != nil {
		return err
	}
	if err := errors.Join(k.writable(ctx), ctx.Err()); err != nil {
		return fmt.Errorf("write while the disk of %s hangs: %w", p.host, err)
	}
	if leads {
		k.config.Say(fmt.Sprintf("          writes were accepted again after %.1f s", time.Since(begin).Seconds()))
	}
	if err := eventually(ctx, func() error { return k.checkHungNamed(ctx, p) }); err != nil {
		k.violated(propTold, "the disk of %s hangs: %v", p.host, err)
	}
	return nil
}

// checkHandedOver returns an error unless the other control nodes follow a leader that is not p.
func (k *kit) checkHandedOver(ctx context.Context, p *process) error {
	for _, host := range k.others(p) {
		status, err := k.statusOf(ctx, host)
		if err != nil {
			return err
		}
		if slices.Contains([]string{"", p.id}, status.Leader) {
			return fmt.Errorf("%s reports %q as the leader", host, status.Leader)
		}
	}
	return nil
}

// checkHungNamed returns an error unless everything that should name a node whose disk hangs does so.
func (k *kit) checkHungNamed(ctx context.Context, p *process) error {
	if _, err := p.probe(ctx, "/healthz"); err == nil {
		return errors.New("its /healthz succeeds")
	}
	status, err := k.statusOf(ctx, p.host)
	if err != nil {
		return fmt.Errorf("its own status: %w", err)
	}
	if n := healthyVoters(status); n != len(k.nodes)-1 {
		return fmt.Errorf("its own status has %d healthy voters", n)
	}
	return errors.Join(k.checkAlert(ctx, "SuodiDiskHangs", p), k.checkWitnesses(ctx, p))
}
