package model_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"suodi/control/feature/filters/model"
	"suodi/control/state"
	"suodi/edge"
)

const (
	edgeID = "real"
	// originStatus is how the origin answers the pages that it has. No edge does so.
	originStatus = http.StatusNonAuthoritativeInfo
)

// isMissing says which pages the origin does not have.
func isMissing(target string) bool { return len(target)%2 == 0 }

// A real edge, which follows the feed into its own table, and the model answer every request alike.
func TestClusterModelAnswersAsAnEdgeDoes(t *testing.T) {
	const seeds, requests = 6, 1000
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isMissing(r.RequestURI) {
			w.WriteHeader(http.StatusNotFound)
		} else {
			w.WriteHeader(originStatus)
		}
	}))
	defer origin.Close()
	seen := map[model.Outcome]int{}
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			c := newCluster(t, seed)
			c.fill(origin.URL, edgeID)
			for _, outcome := range compareWithRealEdge(c, requests) {
				seen[outcome]++
			}
		})
	}
	for _, outcome := range []model.Outcome{
		"redirected", "previewed", model.Guided, model.Refused, model.NotFound, model.Root, model.Reserved,
		model.Passed, model.BadRequest, model.Paused, model.Banned, model.Expired, model.Countdown, model.Blocked,
	} {
		if seen[outcome] == 0 {
			t.Errorf("no visit has ended as %s; they ended as %v", outcome, seen)
		}
	}
}

// compareWithRealEdge sends some requests to both, and returns their outcomes.
func compareWithRealEdge(c *cluster, requests int) (outcomes []model.Outcome) {
	t, live, modelled := c.t, startEdge(c), c.model()
	var described []string
	for i := range requests {
		request := someRequest(c.random)
		request.SetHeader("Referer", fmt.Sprint("https://from.example/", i))
		request.SetHeader("X-Forwarded-For", request.Address.String())
		request.IsMissing = isMissing(string(request.Target)) && string(request.Method) != http.MethodPost
		described = append(described,
			fmt.Sprintf("%s %s%s %s", request.Method, request.Host, request.Target, request.Headers))

		result := answer(t, modelled, request)
		outcomes = append(outcomes, result.Outcome)
		status, location := live.send(request)
		if result.Outcome == model.Passed && (status == originStatus || status == http.StatusNotFound) {
			status = 0
		}
		if status != result.Status || location != result.Location {
			t.Errorf("%s: the edge answers %d %s, the model %+v", described[i], status, location, result)
		}
	}
	logged := live.stop()
	for i, outcome := range outcomes {
		if got := logged[fmt.Sprint("https://from.example/", i)]; got != outcome {
			t.Errorf("%s: the edge has logged %q, the model says %s", described[i], got, outcome)
		}
	}
	return outcomes
}

// realEdge is an edge on this machine.
type realEdge struct {
	t      *testing.T
	server *edge.Server
	client *http.Transport
	log    string
}

// startEdge returns an edge that has all of a cluster's state in force.
func startEdge(c *cluster) *realEdge {
	t := c.t
	loopback := []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	log := filepath.Join(t.TempDir(), "access.log")
	e := &realEdge{t: t, client: &http.Transport{DisableCompression: true}, log: log}
	var err error
	e.server, err = edge.Open(edge.Config{
		Dir: t.TempDir(), ID: edgeID, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Upstream: []string{serveFeed(c)},
		Proxies: loopback, PrivateOrigins: loopback, AccessLog: e.log, ClicksOff: true,
	})
	check(t, err)
	t.Cleanup(func() { check(t, e.server.Close()) })
	head, err := state.Head(c.view())
	check(t, err)
	for len(c.Edges()) == 0 {
		time.Sleep(5 * time.Millisecond)
	}
	if behind := c.WaitEdges(t.Context(), head); len(behind) > 0 {
		t.Fatalf("%s is behind", behind)
	}
	return e
}

// serveFeed returns an address that leads to the cluster's feed.
func serveFeed(c *cluster) string {
	listener, err := (&net.ListenConfig{}).Listen(c.t.Context(), "tcp", "127.0.0.1:0")
	check(c.t, err)
	var running sync.WaitGroup
	forward := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // It ends when either side closes.
		_ = to.Close()
	}
	running.Go(func() {
		for {
			outer, err := listener.Accept()
			if err != nil {
				return
			}
			inner, err := c.Dial(c.t.Context(), "")
			if err != nil { // The test has ended.
				_ = outer.Close()
				return
			}
			running.Go(func() { forward(inner, outer) })
			running.Go(func() { forward(outer, inner) })
		}
	})
	c.t.Cleanup(func() {
		check(c.t, listener.Close())
		running.Wait()
	})
	return listener.Addr().String()
}

func (e *realEdge) send(request *model.Request) (status int, location string) {
	url := "http://" + e.server.Address() + string(request.Target)
	sent, err := http.NewRequestWithContext(e.t.Context(), string(request.Method), url, nil)
	check(e.t, err)
	sent.Host = string(request.Host)
	sent.Header.Set("User-Agent", "") // This leaves out Go's own.
	for _, header := range request.Headers {
		sent.Header.Set(string(header.Name), string(header.Value))
	}
	response, err := e.client.RoundTrip(sent)
	check(e.t, err)
	_, err = io.Copy(io.Discard, response.Body)
	check(e.t, err)
	check(e.t, response.Body.Close())
	return response.StatusCode, response.Header.Get("Location")
}

// stop closes the edge, and returns the outcomes in its access log by their referrers.
func (e *realEdge) stop() map[string]model.Outcome {
	e.client.CloseIdleConnections()
	check(e.t, e.server.Close())
	log, err := os.ReadFile(e.log)
	check(e.t, err)
	outcomes := map[string]model.Outcome{}
	for text := range bytes.Lines(log) {
		var line struct{ Referrer, Answer string }
		check(e.t, json.Unmarshal(text, &line))
		outcomes[line.Referrer] = model.Outcome(line.Answer)
	}
	return outcomes
}
