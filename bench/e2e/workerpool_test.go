package e2e_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"suodi/control/lib/await"
)

// namedOrigin answers with its name, but for two paths.
func namedOrigin(t *testing.T, name string) (url string) {
	t.Helper()
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Powered-By", "PHP")
		switch r.URL.Path {
		case "/account":
			w.Header().Set("Location", url+"/sign-in")
			w.WriteHeader(http.StatusFound)
		case "/none":
			w.WriteHeader(http.StatusNotFound)
		}
		_, _ = fmt.Fprint(w, name)
	}))
	t.Cleanup(origin.Close)
	url = origin.URL
	return url
}

// fragileOrigins hang up on every request, and count them.
func fragileOrigins(t *testing.T, requests *atomic.Int64) (urls []string) {
	t.Helper()
	for range 5 {
		origin := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
			requests.Add(1)
			panic(http.ErrAbortHandler)
		}))
		t.Cleanup(origin.Close)
		urls = append(urls, origin.URL)
	}
	return urls
}

// wantSite checks what the site of TestClusterWorkerPassesToPools answers, however many servers it has.
func (d door) wantSite(pages map[string]string) {
	d.t.Helper()
	pages["/account"] = "302 shop, Location: http://" + siteDomain + "/sign-in, Cache-Control: max-age=60"
	pages["/none"] = "404 shop"
	pages["/cart"] = "200 shop, Cache-Control: max-age=60"
	for target, want := range pages {
		visit := visitTo(target)
		visit.host = siteDomain
		for range 3 { // Servers take turns.
			answer := d.ask(visit)
			got := []string{fmt.Sprint(answer.status, " ", answer.body)}
			for _, name := range []string{"Location", "Cache-Control", "X-Powered-By"} {
				if value := answer.header.Get(name); value != "" {
					got = append(got, name+": "+value)
				}
			}
			if strings.Join(got, ", ") != want {
				d.t.Errorf("%s%s: got %q, want %q", d.address, target, got, want)
			}
		}
	}
}

func TestClusterWorkerPassesToPools(t *testing.T) {
	t.Parallel()
	c := newClusterOf(t, plainProgram, "--private-origins", "127.0.0.1")
	set := func(site fields) {
		c.want(http.StatusOK, c.call(http.MethodPut, "/v1/domains/"+siteDomain+"?wait=edges", site, nil))
	}
	shop, dead := namedOrigin(t, "shop"), "http://"+freeAddress(t)
	headers := fields{"Cache-Control": "max-age=60"}
	set(fields{"origin": shop, "headers": headers, "drop_headers": []string{"X-Powered-By"}, "error_page": "Back soon"})
	var workers []door
	for name := range runtimes {
		worker := c.startWorker(t, name, "--edge", newTap(t, c.edge).url)
		worker.wantSite(map[string]string{})
		workers = append(workers, worker)
	}

	var crashes atomic.Int64
	set(fields{"origins": []string{dead, shop}, "headers": headers, "origin_paths": []fields{
		{"path": "/blog", "origins": []string{namedOrigin(t, "blog")}},
		{"path": "/down", "origins": []string{dead}},
		{"path": "/crash", "origins": fragileOrigins(t, &crashes)},
	}})
	blog, crash := visitTo("/blog"), visitTo("/crash")
	blog.host, crash.host = siteDomain, siteDomain
	for _, worker := range workers {
		await.Until(t, "the worker has the pools", func() bool { return worker.ask(blog).body == "blog" })
		worker.wantSite(map[string]string{
			"/blog/post": "200 blog, Cache-Control: max-age=60",
			"/blogroll":  "200 shop, Cache-Control: max-age=60",
			"/down":      "502 Back soon, Cache-Control: no-store",
		})
		status := worker.ask(crash).status
		if got := crashes.Swap(0); status != http.StatusBadGateway || got != 3 {
			t.Errorf("%s: status %d after %d servers have got the request", worker.address, status, got)
		}
	}
}
