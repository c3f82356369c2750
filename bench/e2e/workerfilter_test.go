package e2e_test

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"
)

// TestClusterWorkerFilters gives a worker filters that it must contain, and one that it must not get.
func TestClusterWorkerFilters(t *testing.T) {
	t.Parallel()
	w := workerTrial{cluster: newClusterOf(t, plainProgram)}
	w.tap = newTap(t, w.edge)
	w.worker = w.startWorker(t, "workerd", "--edge", w.tap.url)
	for _, name := range []string{"trap", "infinite-loop", "recursion", "deep-recursion", "route-to-script"} {
		w.containFilter(name)
	}
	w.withholdImportedRules()
	w.withholdFilter()
}

// withholdImportedRules has a token that is not an admin's import patterns, which puts them into the chain.
func (w workerTrial) withholdImportedRules() {
	var made struct{ Token string }
	scopes := fields{"name": "importer", "scopes": []string{"links:write", "filters:push"}}
	w.want(http.StatusCreated, w.call(http.MethodPost, "/v1/tokens", scopes, &made))
	w.want(http.StatusOK, w.call(http.MethodPut, "/v1/domains/b.example", fields{}, nil))
	env := []string{"SUODI_ADDR=" + w.api, "SUODI_TOKEN=" + made.Token}
	file := filepath.Join(w.t.TempDir(), ".htaccess")
	for host, to := range map[string]string{"b.example": "theirs", domain: "ours"} {
		rule := "RewriteRule ^p/([0-9]+)$ https://" + to + ".example.org/$1 [R=301,L]\n"
		must(w.t, os.WriteFile(file, []byte(rule), 0o600))
		failure := launchTool(w.t, env, plainProgram(w.t, "suodi"), "import", file, "--domain", host)
		if failure != "" {
			w.t.Fatal(failure)
		}
	}
	w.link(fields{"slug": "after-imports"})
	w.worker.await("/after-imports", redirected)
	w.worker.await("/p/7", "301 https://ours.example.org/7")
	if w.tap.hasSupplied("theirs.example.org") || !w.tap.hasSupplied("ours.example.org") {
		w.t.Error("the worker must be sent the rules of its own domain, and no others")
	}
}

// containFilter visits a link with a hostile module, which attacks when a crawler comes.
func (w workerTrial) containFilter(name string) {
	module, err := os.ReadFile(filepath.Join("..", "..", "wasm", "testdata", "hostile", "visit-"+name+".wasm"))
	must(w.t, err)
	path := "/v1/filters/" + name + "?promote=all&chain=no&forecast=0&wait=edges"
	w.want(http.StatusCreated, w.call(http.MethodPost, path, source{"application/wasm", string(module)}, nil))
	w.link(fields{"slug": name, "filters": []fields{{"name": name}}})
	w.worker.await("/"+name, redirected)
	for _, agent := range []string{crawler, crawler, browser} {
		visit := visitTo("/" + name)
		visit.headers = []string{"User-Agent: " + agent}
		got, want := w.worker.ask(visit).outcome(), door{w.t, w.edge}.ask(visit).outcome()
		if got != want {
			w.t.Errorf("%s: the worker answers %s, the edge %s", name, got, want)
		}
	}
}

// withholdFilter binds a filter with a secret to the worker's domain.
func (w workerTrial) withholdFilter() {
	const word, hidden = "open-sesame", "https://secret.example.org/"
	rules := "  - when: visit.query.value(\"word\") != params.word\n    then: deny\n" +
		"params:\n  word: {type: string, secret: true, required: true}\n"
	w.pushRules("gate", rules, false)
	bound := fields{"filters": []fields{{"name": "gate", "params": fields{"word": word}}}}
	w.want(http.StatusOK, w.call(http.MethodPatch, "/v1/domains/"+domain+"?wait=edges", bound, nil))
	w.link(fields{"slug": "gated", "url": hidden})
	w.worker.await("/gated", "403")
	w.worker.await("/gated?word="+word, "302 "+hidden)
	if w.tap.hasSupplied(word) || w.tap.hasSupplied(hidden) {
		w.t.Error("the worker has been sent the secret, or where it leads")
	}
}
