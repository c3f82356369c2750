package e2e_test

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"suodi/control/lib/await"
)

// frontServer is a server that the manual puts in front of an edge and a site.
type frontServer struct {
	language      string // of its block in the manual
	takesPassword bool
	start         func(t *testing.T, dir, address string, config []string)
}

var frontServers = map[string]frontServer{
	"nginx": {"nginx", true, func(t *testing.T, dir, address string, config []string) {
		t.Helper()
		text := strings.Replace(strings.Join(config, "\n"), "listen 80;", "listen "+address+";", 1)
		write(t, filepath.Join(dir, "nginx.conf"), []string{
			"daemon off; master_process off; pid nginx.pid; error_log stderr; events {}",
			"http { access_log off; client_body_temp_path body; proxy_temp_path proxy;", text, "}",
		})
		startServer(t, address, "nginx", "-p", dir, "-c", filepath.Join(dir, "nginx.conf"))
	}},
	"Caddy": {"caddyfile", false, func(t *testing.T, dir, address string, config []string) {
		t.Helper()
		_, port, err := net.SplitHostPort(address)
		must(t, err)
		head := []string{
			"{", "admin off", "auto_https off", "storage file_system " + dir, "}",
			"http://" + domain + ":" + port + " {", "bind 127.0.0.1",
		}
		file := filepath.Join(dir, "Caddyfile")
		write(t, file, append(head, config[1:]...))
		startServer(t, address, "env", "XDG_CONFIG_HOME="+dir, "XDG_DATA_HOME="+dir, "caddy", "run", "--config", file)
	}},
	"Traefik": {"yaml", true, func(t *testing.T, dir, address string, config []string) {
		t.Helper()
		program := filepath.Join("..", "..", ".tools", "traefik", "bin", "traefik") // make deps puts it there
		if _, err := os.Stat(program); err != nil {
			program = "traefik"
		}
		write(t, filepath.Join(dir, "dynamic.yaml"), config)
		startServer(t, address, program, "--entrypoints.web.address="+address,
			"--providers.file.filename="+filepath.Join(dir, "dynamic.yaml"),
			"--global.checknewversion=false", "--global.sendanonymoususage=false")
	}},
}

// TestClusterFrontServers runs the configurations of the manual's page on servers that stay in front.
func TestClusterFrontServers(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile(filepath.Join("..", "..", "control", "manual", "front-servers.md"))
	must(t, err)
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // the sum shows what is missing
		_, _ = io.WriteString(w, siteAnswer(r.Method, r.Host+r.RequestURI, string(body)))
	}))
	defer site.Close()
	c := newClusterOf(t, plainProgram, "--proxies", "127.0.0.1")
	c.link(fields{"slug": "sale"})
	c.link(fields{"slug": "locked", "password": "open sesame"})
	ours := strings.NewReplacer(
		"127.0.0.1:8080", c.edge, "127.0.0.1:3000", site.Listener.Addr().String(), "shop.example.com", domain)

	fronts := map[string]front{}
	for name, server := range frontServers {
		_, block, _ := strings.Cut(string(page), "```"+server.language+"\n")
		block, _, found := strings.Cut(block, "\n```")
		if !found {
			t.Fatalf("the manual has no configuration of %s", name)
		}
		f := front{t: t, name: name, address: freeAddress(t)}
		server.start(t, serverFolder(t), f.address, strings.Split(ours.Replace(block), "\n"))
		await.Until(t, name+" has its routes", func() bool { return f.ask("GET", "/sale", "") == "302 "+target })
		if server.takesPassword {
			f.want("POST", "/locked", "password=open+sesame", "303 "+target)
		}
		f.wantSite()
		fronts[name] = f
	}
	c.node.kill()
	for _, f := range fronts {
		f.wantSite()
		f.want("GET", "/sale", "", "200 "+siteAnswer("GET", domain+"/sale", ""))
	}
}

func siteAnswer(method, address, body string) string {
	return fmt.Sprintf("the site got %s %.60s %x", method, address, sha256.Sum256([]byte(body)))
}

// front is a running frontServer.
type front struct {
	t             *testing.T
	name, address string
}

// ask returns the status of an answer, and its Location or else its body.
func (f front) ask(method, path, body string) string {
	f.t.Helper()
	request, err := http.NewRequestWithContext(f.t.Context(), method, "http://"+f.address+path, strings.NewReader(body))
	must(f.t, err)
	request.Host = domain
	request.Header.Set("User-Agent", browser)
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	must(f.t, err)
	text, err := io.ReadAll(response.Body)
	must(f.t, err)
	must(f.t, response.Body.Close())
	if location := response.Header.Get("Location"); location != "" {
		text = []byte(location)
	}
	return fmt.Sprintf("%d %s", response.StatusCode, text)
}

func (f front) want(method, path, body, want string) {
	f.t.Helper()
	if got := f.ask(method, path, body); got != want {
		f.t.Errorf("%s answers %s %.60s with %.200q, want %q", f.name, method, path, got, want)
	}
}

// wantSite checks that the site gets all that is not a link, whichever way the edge refuses it.
func (f front) wantSite() {
	f.t.Helper()
	for _, c := range []struct{ method, path, body string }{
		{"GET", "/", ""},
		{"GET", "/robots.txt", ""},
		{"GET", "/favicon.ico", ""},
		{"GET", "/.well-known/security.txt", ""},
		{"GET", "/pages/tea?size=large", ""},
		{"GET", "/%C4%E3", ""},
		{"POST", "/cart", "item=7"},
		{"POST", "/sale", "item=7"},
		{"DELETE", "/cart/7", ""},
		{"POST", "/upload", strings.Repeat("0123456789", 50_000)},
	} {
		f.want(c.method, c.path, c.body, "200 "+siteAnswer(c.method, domain+c.path, c.body))
	}
}
