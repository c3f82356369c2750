package edge

import (
	"context"

	"suodi/control/lib/probe"
)

// openProbe starts the server for load balancers and monitoring of other
// machines.
func (s *Server) openProbe() (err error) {
	admin := s.adminHandler()
	s.probe, err = probe.Open(context.Background(), probe.Config{
		Address: s.config.Probe, Token: s.config.ProbeToken, Daemon: admin, Metrics: admin, Logger: s.config.Logger.With("part", "probe"),
	})
	return err
}
