package control_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"suodi/control/cluster"
	"suodi/control/lib/await"
)

// A cluster whose voters have not all joined refuses every change of users' data, but creates the
// tokens with which voters join.
func TestClusterFormingRefusesChanges(t *testing.T) {
	t.Parallel()
	c := &testCluster{t: t, dir: t.TempDir(), token: clusterToken, secure: true}
	if _, err := cluster.Init(cluster.InitConfig{Dir: filepath.Join(c.dir, "n1"), NodeID: "n1", Voters: 3}); err != nil {
		t.Fatal(err)
	}
	c.add()
	defer c.stop(0)
	for _, change := range []struct{ method, path, body string }{
		{"POST", "/v1/links", `{"url":"https://example.org/"}`},
		{"POST", "/v1/links/batch", `{"links":[{"url":"https://example.org/"}]}`},
		{"POST", "/v1/imports", `{"slug":"a","url":"https://example.org/"}`},
		{"PUT", "/v1/domains/b.example", `{}`},
		{"PUT", "/v1/domains/go.example.com/files/MP_verify_abcDEF123.txt", "abcDEF123"},
		{"PUT", "/v1/templates/spring", `{"fields":{"tags":["spring"]}}`},
		{"PUT", "/v1/platforms/newapp", `{"zh":"新","en":"New","kind":"app","order":1,"match":["NewApp/"]}`},
		{"POST", "/v1/tokens", `{"name":"ci"}`},
		{"PUT", "/v1/audit/retention", `{"records":5000,"bytes":2000000}`},
	} {
		headers := []string{}
		if strings.Contains(change.path, "/files/") {
			headers = []string{"Content-Type", "application/octet-stream"}
		}
		if status, text, _ := c.try(0, change.method, change.path, change.body, headers...); status != http.StatusServiceUnavailable || !strings.Contains(text, "1 of 3 voters") {
			t.Errorf("%s %s: %d %s; want 503 with the number of voters", change.method, change.path, status, text)
		}
	}
	if c.joinToken("voter") == "" {
		t.Error("no join token")
	}
}

// Any node accepts an import, whichever leads.
func TestClusterImportByAnyNode(t *testing.T) {
	c := newCluster(t, 3, false)
	for i := range c.nodes {
		var file strings.Builder
		for row := range 2500 { // a few entries of the log
			fmt.Fprintf(&file, `{"slug":"i%d-%d","url":"https://example.org/%d"}`+"\n", i, row, row)
		}
		id := fmt.Sprintf("import-%d", i)
		path := fmt.Sprintf("/v1/imports?id=%s&hash=%x", id, sha256.Sum256([]byte(file.String()))) // the hash allows to resume it
		var status int
		var text string
		await.Until(t, "the import is accepted", func() bool {
			status, text, _ = c.try(i, "POST", path, file.String(), "Content-Type", "application/x-ndjson")
			return status != http.StatusServiceUnavailable
		})
		if status != http.StatusOK || !strings.Contains(text, `"created":2500`) || !strings.Contains(text, `"status":"done"`) {
			t.Fatalf("node %d: %d %.300s", i+1, status, text)
		}
		for other := range c.nodes {
			c.ask(other, "GET", fmt.Sprintf("/v1/links/go.example.com/i%d-2499", i), "", 200)
			c.ask(other, "GET", "/v1/imports/"+id, "", 200)
		}
	}
	if text := c.ask(0, "GET", "/v1/audit/verify", "", 200); !strings.Contains(text, `"ok":true`) {
		t.Errorf("the audit log says %s", text)
	}
}

// A backup contains all data that admins own.
func TestClusterBackupHoldsEverything(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, false)
	c.ask(0, "PUT", "/v1/domains/b.example", `{"fold_case":true}`, 200)
	if status, text, _ := c.try(0, "PUT", "/v1/domains/b.example/files/MP_verify_abcDEF123.txt", "abcDEF123", "Content-Type", "application/octet-stream"); status != http.StatusNoContent {
		t.Fatalf("%d %s", status, text)
	}
	c.ask(0, "PUT", "/v1/templates/spring", `{"fields":{"tags":["spring"]}}`, 200)
	c.ask(0, "PUT", "/v1/platforms/newapp", `{"zh":"新","en":"New","kind":"app","order":1,"match":["NewApp/"]}`, 200)
	c.ask(0, "POST", "/v1/tokens", `{"name":"ci","scopes":["links:read"],"domains":["b.example"]}`, 201)
	c.ask(0, "PUT", "/v1/audit/retention", `{"records":5000,"bytes":2000000}`, 200)
	c.ask(0, "POST", "/v1/links", `{"slug":"a","url":"https://example.org/","guard":["wechat"],"template":"spring","password":"open sesame"}`, 201)
	c.ask(0, "POST", "/v1/imports?id=import-01", `{"slug":"b","url":"https://example.org/b","imported_clicks":7}`, 200)
	pushRules(t, c.nodes[0], "x", "wechat")
	c.ask(0, "POST", "/v1/filters/x/promote", "", 200)
	paths := []string{
		"/v1/links", "/v1/domains", "/v1/domains/b.example/files/MP_verify_abcDEF123.txt", "/v1/templates", "/v1/platforms", "/v1/tokens", "/v1/audit/retention",
		"/v1/imports/import-01", "/v1/filters", "/v1/filters/x/history", "/v1/filters/x/versions/1/source", "/v1/chain",
	}
	before := map[string]string{}
	awaitIndex := func() {
		t.Helper()
		await.Until(t, "all links are indexed", func() bool { return !strings.Contains(c.ask(0, "GET", "/v1/links", "", 200), `"preparing"`) })
	}
	awaitIndex()
	for _, path := range paths {
		before[path] = lastUse.ReplaceAllString(c.ask(0, "GET", path, "", 200), "")
	}
	backup := c.ask(0, "GET", "/v1/cluster/backup", "", 200)
	c.stop(0)
	conf := c.configs[0]
	conf.Dir = filepath.Join(c.dir, "restored")
	if _, err := cluster.Restore(cluster.RestoreConfig{Dir: conf.Dir, NodeID: conf.NodeID, Raft: conf.Raft, From: strings.NewReader(backup)}); err != nil {
		t.Fatal(err)
	}
	c.configs[0] = conf
	c.start(0)
	awaitIndex()
	for _, path := range paths {
		if after := lastUse.ReplaceAllString(c.ask(0, "GET", path, "", 200), ""); after != before[path] {
			t.Errorf("%s is %s\nwas %s", path, after, before[path])
		}
	}
	if text := c.ask(0, "GET", "/v1/audit/verify", "", 200); !strings.Contains(text, `"ok":true`) {
		t.Errorf("the audit log says %s", text)
	}
}
