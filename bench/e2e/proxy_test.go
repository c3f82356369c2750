package e2e_test

import (
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"path/filepath"
	"strings"
	"testing"
)

// TestClusterProxy opens the console through nginx, which asks for a password itself and says who has signed in
// and from where. What visitors say about that in the same headers does not count.
func TestClusterProxy(t *testing.T) {
	t.Parallel()
	c := &cluster{t: t, dir: t.TempDir(), api: "http://" + freeAddress(t)}
	launch(t, []string{"SUODI_TOKEN=" + token}, plainProgram(t, "suodi"), "serve", "--data", filepath.Join(c.dir, "control"),
		"--api", strings.TrimPrefix(c.api, "http://"), "--feed", freeAddress(t), "--raft", freeAddress(t), "--base-url", "http://"+domain,
		"--proxies", "127.0.0.2", "--log-level", "warn")
	dir, address := serverFolder(t), freeAddress(t)
	write(t, filepath.Join(dir, "people"), []string{"mia@example.com:{PLAIN}secret"})
	write(t, filepath.Join(dir, "to-suodi"), []string{
		"proxy_pass " + c.api + "; proxy_bind 127.0.0.2; proxy_set_header Host $http_host; proxy_set_header Authorization '';",
		"proxy_set_header X-Forwarded-Email $remote_user; proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;",
	})
	write(t, filepath.Join(dir, "nginx.conf"), []string{
		"daemon off; master_process off; pid nginx.pid; error_log stderr; events {}", "http { access_log off; server { listen " + address + ";",
		"location / { auth_basic Links; auth_basic_user_file " + dir + "/people; include " + dir + "/to-suodi; }",
		"location /v1/guests/ { include " + dir + "/to-suodi; } } }",
	})
	proxy := "http://" + address
	startServer(t, address, "nginx", "-p", dir, "-c", filepath.Join(dir, "nginx.conf"))
	c.want(http.StatusOK, c.call(http.MethodPut, "/v1/providers/gate", fields{
		"header": "X-Forwarded-Email", "networks": []string{"127.0.0.2"}, "roles": []fields{{"role": "editor"}},
	}, nil))
	c.want(http.StatusOK, c.call(http.MethodPatch, "/v1/domains/"+domain, fields{"guest_url": proxy}, nil))

	jar, err := cookiejar.New(nil)
	must(t, err)
	ask := func(from, method, url, body string) (int, string) {
		t.Helper()
		request, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
		must(t, err)
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set("X-Forwarded-Email", "boss@example.com")
		request.Header.Set("X-Forwarded-For", "192.0.2.1")
		if strings.HasPrefix(url, proxy) {
			request.SetBasicAuth("mia@example.com", "secret")
		}
		dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
		browser := &http.Client{Jar: jar, Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true, DialContext: dialer.DialContext}}
		response, err := browser.Do(request)
		must(t, err)
		text, err := io.ReadAll(response.Body)
		must(t, err)
		must(t, response.Body.Close())
		return response.StatusCode, string(text)
	}
	for _, test := range []struct {
		site, want string
		status     int
	}{{c.api, "no token", http.StatusUnauthorized}, {proxy, `"name":"mia"`, http.StatusOK}} {
		ask("127.0.0.3", http.MethodGet, test.site+"/signin/gate", "")
		if status, me := ask("127.0.0.3", http.MethodGet, test.site+"/v1/me", ""); status != test.status || !strings.Contains(me, test.want) {
			t.Errorf("signed in at %s: %d %s", test.site, status, me)
		}
	}
	if _, sessions := ask("127.0.0.3", http.MethodGet, proxy+"/v1/sessions", ""); !strings.Contains(sessions, `"address":"127.0.0.3"`) {
		t.Errorf("sessions come from elsewhere: %s", sessions)
	}

	// Each guest behind the proxy has an allowance of their own.
	made := func(from string) int {
		status, _ := ask(from, http.MethodPost, proxy+"/v1/guests/links", `{"url":"https://www.example.org/"}`)
		return status
	}
	for n := 0; made("127.0.0.4") != http.StatusTooManyRequests; n++ {
		if n > 10 {
			t.Fatal("nothing limits a guest behind a proxy")
		}
	}
	if status := made("127.0.0.5"); status != http.StatusCreated {
		t.Errorf("another guest gets %d", status)
	}
}
