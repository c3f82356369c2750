package control

import (
	"context"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"suodi/control/lib/probe"
)

// openProbe starts the server for load balancers and monitoring on other machines.
func (s *Server) openProbe(ctx context.Context) (err error) {
	s.probe, err = probe.Open(ctx, probe.Config{
		Address: s.config.Probe, Token: s.config.ProbeToken, Daemon: s.admin,
		Metrics: promhttp.HandlerFor(s.registry, promhttp.HandlerOpts{}), Logger: s.config.Logger.With("part", "probe"),
	})
	return err
}
