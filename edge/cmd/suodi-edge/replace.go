package main

import (
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"slices"

	"suodi/control/lib/supervisor"
)

// replacement starts a new process that takes over from this one, with the program and
// the settings as they are at that time.
type replacement struct {
	args   []string // of this process
	logger *slog.Logger
	ended  chan error // receives why the new process ended before it took over
	busy   bool       // a new process is running
}

// start starts the new process, unless one is running already. It runs with the
// arguments of this process and --take-over.
func (r *replacement) start() error {
	if r.busy {
		r.logger.Warn("another process is already taking over")
		return nil
	}
	path, err := os.Executable() // an upgrade has replaced the program there
	if err != nil {
		return fmt.Errorf("find this program's executable: %w", err)
	}
	args := slices.DeleteFunc(slices.Clone(r.args), func(arg string) bool { return arg == "--take-over" || arg == "-take-over" })
	next := exec.Command(path, append([]string{"--take-over"}, args...)...)
	next.Stdout, next.Stderr = os.Stdout, os.Stderr
	supervisor.Reloading(r.logger)
	if err := next.Start(); err != nil {
		supervisor.Ready(r.logger)
		return err
	}
	r.busy = true
	r.logger.Info("started a new process to take over", "pid", next.Process.Pid)
	go func() { r.ended <- next.Wait() }()
	return nil
}

// failed is called when the new process ended without taking over; this one continues.
func (r *replacement) failed(err error) {
	r.busy = false
	r.logger.Error("new process ended before taking over, this one continues", "error", err)
	supervisor.Ready(r.logger)
}
