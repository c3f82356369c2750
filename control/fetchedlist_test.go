package control_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"suodi/control/lib/await"
)

// Nobody is there to confirm what a list's address answers.
func TestClusterFetchedListMeetsTheGuard(t *testing.T) {
	t.Parallel()
	source := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "0.0.0.0/0\n")
	}))
	defer source.Close()
	c := &testCluster{t: t, dir: t.TempDir(), token: clusterToken}
	c.found(1)
	c.configs[0].PrivateWebhooks = true
	c.stop(0)
	c.start(0)
	c.ask(0, "PUT", "/v1/guard", `{"strict":true}`, http.StatusOK)
	const rules = "name: x\nrules: [{when: visit.ip in lists.bad, then: deny}]\n"
	if status, answer, _ := c.try(
		0,
		"POST",
		"/v1/filters/x?promote=all",
		rules,
		"Content-Type",
		"application/yaml",
	); status != http.StatusCreated {
		t.Fatal(answer)
	}
	fetch := func() { c.ask(0, "PUT", "/v1/lists/bad?kind=networks&url="+source.URL, "", http.StatusOK) }
	shows := func(path, text string) bool { return strings.Contains(c.ask(0, "GET", path, "", http.StatusOK), text) }

	fetch()
	await.Until(
		t,
		"the entries are held back",
		func() bool { return shows("/v1/lists/bad", "held back; this change would refuse") },
	)
	if !shows("/v1/lists/bad", `"entries":0`) {
		t.Error("a strict guard has let the entries in")
	}
	c.ask(0, "PUT", "/v1/guard", `{"strict":false}`, http.StatusOK)
	fetch()
	await.Until(t, "the event", func() bool { return shows("/v1/events", "list bad: this change would refuse") })
	if !shows("/v1/lists/bad", `"entries":1`) || shows("/v1/lists/bad", "held back") {
		t.Error("the entries are still held back")
	}
}
