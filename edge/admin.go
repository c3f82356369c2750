package edge

import (
	"fmt"
	"net/http"
	"net/http/pprof"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"suodi/edge/replica"
)

// adminHandler serves the admin address.
func (s *Server) adminHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		// A restart would not help: the new process could not read its links.
		if trouble := s.diskTrouble(); trouble != "" {
			plain(w, http.StatusOK, "ok, but "+trouble)
			return
		}
		plain(w, http.StatusOK, "ok")
	})
	mux.HandleFunc("GET /readyz", s.ready)
	mux.Handle("GET /metrics", promhttp.HandlerFor(s.registry, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	return mux
}

// What the edge says about its table, in /readyz and in the list of edges.
const (
	lostChanges  = "changes to links were lost on disk; all links get a 503 until the control plane has sent them again"
	damagedLinks = "a few links are damaged on disk; they get a 503 until the control plane has sent them again"
)

// ready tells load balancers whether to send visits here. An edge without a
// connection to the control plane is ready: it serves its copy. One that has lost
// changes is not: it cannot vouch for any link. Nor is one that cannot read its links.
func (s *Server) ready(w http.ResponseWriter, _ *http.Request) {
	health := s.replica.Health()
	troubles := s.troubles(&health)
	switch {
	case s.draining.Load() && !s.leaving.Load(): // while leaving, another process answers and is ready
		plain(w, http.StatusServiceUnavailable, "draining")
	case s.settings.Routing.Load() == nil:
		plain(w, http.StatusServiceUnavailable, "no data from the control plane yet"+because(health.Reason))
	case !s.table.Complete():
		plain(w, http.StatusServiceUnavailable, lostChanges+because(health.Reason))
	case s.disk.isUnreadable.Load():
		plain(w, http.StatusServiceUnavailable, s.diskTrouble())
	case len(troubles) > 0:
		plain(w, http.StatusOK, "ready, but "+strings.Join(troubles, "; "))
	case !health.Connected:
		plain(w, http.StatusOK, "ready, with the last known data: the control plane cannot be reached")
	default:
		_, revision := s.table.Held()
		plain(w, http.StatusOK, fmt.Sprintf("ready at revision %s with %d links", revision, s.table.Links()))
	}
}

// troubles returns what is wrong with an edge that answers nevertheless.
func (s *Server) troubles(h *replica.Health) (all []string) {
	if trouble := s.diskTrouble(); trouble != "" {
		all = append(all, trouble)
	}
	if s.identityErr != nil {
		all = append(all, "without changes from the control plane: "+s.identityErr.Error())
	}
	switch {
	case h.Stale && h.Silence > replica.StaleAfter:
		all = append(all, fmt.Sprintf("stale: no contact with the control plane for %s%s", h.Silence.Round(time.Second), s.rejoin()))
	case h.Stale:
		all = append(all, fmt.Sprintf("stale: some changes from the control plane have been missing for %s%s", h.Behind.Round(time.Second), because(h.Reason)))
	}
	if len(s.table.DamagedBuckets()) > 0 {
		all = append(all, damagedLinks)
	}
	if h.Outdated != nil {
		all = append(all, "a filter has an error: "+h.Outdated.Error())
	}
	return all
}

// because returns a reason as the end of a sentence.
func because(reason error) string {
	if reason == nil {
		return ""
	}
	return ": " + reason.Error()
}

func plain(w http.ResponseWriter, status int, text string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(status)
	_, _ = fmt.Fprintln(w, text) // the client may have disconnected
}
