package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"

	"suodi/control/lib/buildinfo"
	"suodi/control/lib/logging"
	"suodi/control/lib/supervisor"
	"suodi/edge"
)

// logPatience is how long the program waits for its log when it has started, and when it ends.
const logPatience = 2 * time.Second

// errUsage means that the command line or the configuration is wrong.
var errUsage = errors.New("see suodi-edge --help")

func exitCode(err error) int {
	if errors.Is(err, errUsage) {
		return 2
	}
	return 1
}

// run serves until ctx ends or the edge cannot go on.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) error {
	settings, err := parse(args, stdout, stderr)
	if errors.Is(err, flag.ErrHelp) {
		return nil
	}
	if err != nil || settings.example {
		return err
	}
	if settings.version {
		_, err := fmt.Fprintln(stdout, "suodi-edge", buildinfo.Version())
		return err
	}
	if settings.checkReady {
		return checkReady(settings.Admin)
	}
	var logger *slog.Logger
	log := logging.NewQueue(stderr, func(lines int) {
		logger.Warn("dropped lines of this log, which was too slow", "lines", lines)
	})
	defer log.Flush(logPatience)
	logger, err = settings.logger(log)
	if err != nil {
		return err
	}
	config, err := settings.config(logger)
	if err != nil {
		return err
	}
	if settings.checkConfig {
		return config.Check()
	}
	limitMemory()
	defer runtime.KeepAlive(newBallast(config.TLS != ""))
	server, err := edge.Open(config)
	if err != nil {
		return err
	}
	log.Flush(logPatience)
	// Scripts that start the edge read its addresses from this line.
	where := fmt.Sprintf("edge=%s admin=%s", server.Address(), server.AdminAddress())
	if server.TLSAddress() != "" {
		where += " tls=" + server.TLSAddress()
	}
	if server.RelayAddress() != "" {
		where += " relay=" + server.RelayAddress()
	}
	if _, err := fmt.Fprintln(stdout, "suodi-edge: listening", where); err != nil {
		return errors.Join(err, server.Close())
	}
	hangup, replace := make(chan os.Signal, 1), make(chan os.Signal, 1)
	signal.Notify(hangup, syscall.SIGHUP)
	signal.Notify(replace, syscall.SIGUSR2)
	defer signal.Stop(hangup)
	defer signal.Stop(replace)
	next := &replacement{args: args, logger: logger, ended: make(chan error, 1)}
	supervisor.Ready(logger)
	for {
		select {
		case <-replace:
			if err := next.start(); err != nil {
				logger.Error("cannot start a new process to take over", "error", err)
			}
		case err := <-next.ended:
			next.failed(err)
		case <-hangup:
			if err := server.Reload(); err != nil {
				logger.Error("cannot reload everything", "error", err)
			}
		case <-server.HandedOver():
			return server.Retire(ctx)
		case <-ctx.Done():
			supervisor.Stopping(logger)
			logger.Info("draining", "delay", settings.DrainDelay.String())
			server.Drain()
			return server.Close()
		case err := <-server.Failed():
			return errors.Join(err, server.Close())
		}
	}
}

// checkReady returns an error unless the edge with this admin address is ready.
func checkReady(admin string) error {
	response, err := (&http.Client{Timeout: 5 * time.Second}).Get("http://" + admin + "/readyz")
	if err != nil {
		return err
	}
	text, err := io.ReadAll(io.LimitReader(response.Body, 1000))
	if err = errors.Join(err, response.Body.Close()); err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s is not ready: %s", admin, bytes.TrimSpace(text))
	}
	return err
}

// logger returns a logger to stderr with the configured level and format.
func (s *settings) logger(stderr io.Writer) (*slog.Logger, error) {
	logger, err := logging.New(stderr, s.LogLevel, s.LogFormat)
	if err != nil {
		return nil, fmt.Errorf("%w; %w", err, errUsage)
	}
	return logger, nil
}
