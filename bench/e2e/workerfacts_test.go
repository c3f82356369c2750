package e2e_test

import (
	"net/http"
	"testing"
)

func TestClusterWorkerSeesMethodAndScheme(t *testing.T) {
	t.Parallel()
	c := newClusterOf(t, plainProgram)
	c.link(fields{"slug": "plain"})
	c.pushRules("heads", `  - {when: 'visit.method == "HEAD" && visit.scheme == "http"', then: deny}`+"\n", true)
	head := visitTo("/plain")
	head.method = http.MethodHead
	for name := range runtimes {
		between := newTap(t, c.edge)
		worker := c.startWorker(t, name, "--edge", between.url, "--domain", domain)
		worker.await("/plain", redirected)
		if got := worker.ask(head).status; got != http.StatusForbidden || between.count("shards") == 0 {
			t.Errorf("%s: a HEAD gets %d, after %d shards were fetched", name, got, between.count("shards"))
		}
	}
}
