package daemon

import (
	"context"
	"errors"
	"os"

	"suodi/control"
	"suodi/control/cli/command"
	"suodi/control/lib/configfile"
	"suodi/control/lib/logging"
)

// Pair is a control node in this process and an edge below it, each run by its
// configuration file.
type Pair struct {
	dev    dev
	out    *lines
	ignore func() // ends what goes on beside them
}

// NewPair returns a pair that does not run yet. It fails when there is no program for the
// edge.
func NewPair(c *command.Line) (*Pair, error) {
	p := &Pair{dev: dev{Line: c}, out: &lines{out: c.Stderr, style: c.Style(c.Stderr)}}
	var err error
	if p.dev.edgePath, err = findEdge(); err != nil {
		return nil, err
	}
	var ignore func()
	p.dev.hangup, ignore = onHangup()
	stop := keepHeap(c)
	p.ignore = func() {
		ignore()
		stop()
	}
	return p, nil
}

// Settings returns the settings that a control node has by its file and the environment.
func Settings(c *command.Line, file string) (value func(key string) string, err error) {
	settings, err := fileSettings(c, file)
	return values(settings), err
}

// OpenControl starts the control node, again when it runs. It joins a cluster with what --join
// takes, unless that is empty.
func (p *Pair) OpenControl(ctx context.Context, file, join string) error {
	if p.dev.node != nil {
		if err := p.dev.node.Close(); err != nil {
			return err
		}
		p.dev.node = nil
	}
	settings, err := fileSettings(p.dev.Line, file)
	if err != nil {
		return err
	}
	if join != "" {
		find(settings, "join").value = join
	}
	config, err := nodeConfig(p.dev.Line, settings)
	if err != nil {
		return err
	}
	value := values(settings)
	if p.dev.logger, err = logging.New(p.out.named("control"), value("log-level"), value("log-format")); err != nil {
		return err
	}
	config.Logger = p.dev.logger
	if err := createCluster(ctx, config, value); err != nil {
		return err
	}
	p.dev.node, err = control.Open(ctx, config)
	if err != nil {
		return explainOpen(err, config.Dir, portsOf(config))
	}
	return nil
}

// StartEdge starts the edge and waits until it serves. What it joins with stands in the
// environment, where others do not see it.
func (p *Pair) StartEdge(ctx context.Context, file, join string) error {
	p.dev.edge = &edge{
		path: p.dev.edgePath, say: p.dev.Say, output: p.out.named("edge"), hangup: make(chan struct{}, 1),
		args: []string{"--config", file},
	}
	if join != "" {
		p.dev.edge.env = append(os.Environ(), configfile.JoinEnv+"="+join)
	}
	if err := p.dev.edge.start(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, readyTimeout, errors.New("timed out after "+readyTimeout.String()))
	defer cancel()
	return p.dev.edge.waitReady(ctx)
}

// Supervise keeps both running until ctx ends or the control node fails.
func (p *Pair) Supervise(ctx context.Context) error { return p.dev.supervise(ctx) }

// Stop ends both in good order.
func (p *Pair) Stop() error {
	defer p.ignore()
	return p.dev.stop()
}
