package clusters

import (
	"fmt"
	"testing"
	"time"

	"suodi/control/cli/fleet"
	"suodi/control/client"
)

func TestFailingOriginFailsTheStatus(t *testing.T) {
	t.Parallel()
	working := client.OriginServer{Domain: "shop.example", Path: "/blog", URL: "http://10.0.0.7"}
	finding := func(id string, server client.OriginServer) client.Edge {
		return client.Edge{ID: id, IoUring: true, OriginServers: []client.OriginServer{server}}
	}
	edges := &client.Fleet{Edges: []client.Edge{finding("a", working)}}
	if err := checkOrigins(edges); err != nil {
		t.Errorf("with a working server: %v", err)
	}
	failing := working
	failing.FailingSince, failing.Failure = new(time.Now()), "cannot connect"
	edges.Edges = append(edges.Edges, finding("b", failing))
	if got := fmt.Sprint(checkOrigins(edges)); got != "origins of shop.example/blog need attention" {
		t.Errorf("with a failing one: %s", got)
	}
	if found := fleet.Problems(edges); len(found) != 1 || found[0].What[:19] != "FAILING for b since" {
		t.Errorf("the problems are %+v", found)
	}
}

func TestLoopFailsTheStatus(t *testing.T) {
	t.Parallel()
	edges := &client.Fleet{Edges: []client.Edge{
		{LastError: "cannot save links to disk: it is full"},
		{LastError: "it leads back to the edge", FailingSite: "shop.example"},
	}}
	if got := fmt.Sprint(checkOrigins(edges)); got != "origins of shop.example need attention" {
		t.Error(got)
	}
}
