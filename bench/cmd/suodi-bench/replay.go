package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"suodi/bench/load"
	"suodi/bench/report"
	"suodi/control/lib/buildinfo"
)

func (in invocation) replay() *cobra.Command {
	var c connections
	var out output
	var t timing
	var speed float64
	cmd := &cobra.Command{
		Use:   "replay LOG URL",
		Short: "Send the requests of an access log again, and compare the answers",
		Long: `Sends the GET requests of an access log at their own pace or faster, and reports
the answers whose status differs from the log's. It reads the logs of Suodi's edges and
the combined format of nginx and Apache, also gzipped. The visits count as clicks.

The exit status is 1 if more than 1% differ; add --require failed=0 to allow none.`,
		Example: "  suodi-bench replay access.log http://127.0.0.1:8080 --host go.example --speed 10",
		Args:    arguments(2, 2, "a log and a URL are required"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !(speed > 0) {
				return fmt.Errorf("%w: --speed: must be more than 0", errUsage)
			}
			config, _, err := c.config(args[1])
			if err != nil {
				return err
			}
			read := func(log io.Reader) (*load.Replay, error) { return load.ReadReplay(cmd.Context(), log, speed) }
			if config.Replay, err = readFile(args[0], read); err != nil {
				return err
			}
			config.KeepsHosts = c.host == ""
			r := report.New("replay", in.args, buildinfo.Version())
			warnOfReplay(r, config.Replay)
			t.rounds = 1
			if err := in.runRounds(cmd.Context(), []load.Config{config}, t, r); err != nil {
				return err
			}
			return out.write(in, r)
		},
	}
	flags := cmd.Flags()
	flags.Float64Var(&speed, "speed", 1, "`factor` by which it is faster than the log")
	t.startFlag(flags)
	c.flags(flags)
	flags.Lookup("host").Usage = "`NAME` for the Host header and TLS; default: each line's, else the host in the URL"
	out.flags(flags)
	return cmd
}

func warnOfReplay(r *report.Report, replay *load.Replay) {
	if replay.Skipped > 0 {
		r.Warn(fmt.Sprintf("lines that are no GET requests, or cannot be read, were left out: %d", replay.Skipped))
	}
	if replay.IsCut {
		r.Warn(fmt.Sprintf("only the first %d requests of the log were sent", load.MaxReplayed))
	}
	if replay.IsSampled {
		r.Warn("the log has only a sample of the visits, so the load was lower than the real one; raise --speed")
	}
}
