package e2e_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// recipes returns the commands of the manual's recipes, and then those of the page on clicks.
func recipes(t *testing.T) (commands []string) {
	t.Helper()
	links, err := os.ReadFile("../../control/manual/recipes.md")
	must(t, err)
	clicks, err := os.ReadFile("../../control/manual/clicks.md")
	must(t, err)
	questions, _, _ := strings.Cut(string(clicks), "\n## ")
	section := string(links) + questions
	for _, block := range regexp.MustCompile("(?s)```\n(.*?)```").FindAllStringSubmatch(section, -1) {
		for command := range strings.Lines(block[1]) {
			commands = append(commands, strings.TrimSpace(command))
		}
	}
	return commands
}

// TestClusterRecipes runs the manual's recipes and visits the links that they create.
func TestClusterRecipes(t *testing.T) {
	t.Parallel()
	commands := recipes(t)
	if len(commands) < 20 {
		t.Fatalf("the manual has %d recipes", len(commands))
	}
	c := newClusterOf(t, plainProgram)
	must(t, os.WriteFile(filepath.Join(c.dir, "shlink.csv"), []byte("createdAt,domain,shortCode,shortUrl,longUrl,title,tags,visits\n"+
		"2024-01-02T03:04:05+00:00,,abc,https://s.old.example/abc,https://www.example.org/old,Old,news|2024,12\n"), 0o600))
	service := http.NewServeMux()
	service.Handle("/abc", http.RedirectHandler("https://www.example.org/old", http.StatusFound))
	old := httptest.NewServer(service)
	t.Cleanup(old.Close)
	here := strings.NewReplacer("https://s.old.example", old.URL, "http://127.0.0.1:8080", "http://"+c.edge)
	for _, command := range commands {
		cmd := exec.Command("bash", "-c", here.Replace(command))
		cmd.Dir = c.dir
		cmd.Env = append(os.Environ(), "SUODI_ADDR="+c.api, "SUODI_TOKEN="+token, "PATH="+filepath.Dir(plainProgram(t, "suodi"))+":"+os.Getenv("PATH"))
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("$ %s\n%s%v", command, out, err)
		}
	}
	const (
		wechat = "Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Mobile/15E148 MicroMessenger/8.0.49 NetType/WIFI"
		alipay = "Mozilla/5.0 (iPhone; CPU iPhone OS 17_0 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Mobile/15E148 AlipayClient/10.5.0 Language/zh-Hans"
		iphone = "Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/17.5 Mobile/15E148 Safari/604.1"
		phone  = "Mozilla/5.0 (Linux; Android 14; Pixel 8) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Mobile Safari/537.36"
	)
	v := c.visitor(t)
	for _, visit := range []struct {
		path, agent string
		status      int
		tells       string // part of the Location or the page
	}{
		{"/start", browser, http.StatusFound, ".example.org/"},
		{"/item", iphone, http.StatusFound, "https://app.example.org/item/42"},
		{"/item", phone, http.StatusFound, "intent://app.example.org/item/42#Intent;scheme=https;package=org.example.app;"},
		{"/item", browser, http.StatusFound, "https://www.example.org/item/42"},
		{"/open", wechat, http.StatusOK, "Open this in a browser"},
		{"/open", alipay, http.StatusForbidden, "cannot be opened here"},
		{"/open", iphone, http.StatusFound, "https://www.example.org/"},
		{"/docs/a?b=1", browser, http.StatusFound, "https://docs.example.org/a?b=1"},
		{"/jira/ABC-1", browser, http.StatusFound, "https://jira.example.org/browse/ABC-1"},
		{"/jira", browser, http.StatusFound, "https://jira.example.org/browse/HOME"},
		{"/gift", browser, http.StatusFound, "https://shop.example.org/gift"},
	} {
		a := v.get(visit.path, visit.agent, "en")
		if told := a.Location + a.Body; a.Status != visit.status || !strings.Contains(told, visit.tells) {
			t.Errorf("%s as %s: %d %s; want %d %s", visit.path, visit.agent, a.Status, told, visit.status, visit.tells)
		}
	}
	// The event's date may have passed, so visits are explained for given times.
	explained := struct {
		Status   int
		Location string
	}{}
	for at, want := range map[string]int{"2026-12-31T11:59:59Z": http.StatusOK, "2026-12-31T12:00:00Z": http.StatusFound} {
		c.want(http.StatusOK, c.call(http.MethodPost, "/v1/links/"+domain+"/flash/explain", fields{"time": at, "user_agent": browser}, &explained))
		if explained.Status != want {
			t.Errorf("at %s the event answers %+v", at, explained)
		}
	}
}
