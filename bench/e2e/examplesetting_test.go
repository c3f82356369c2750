package e2e_test

import (
	"bufio"
	"cmp"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The keys of these tables are the beginnings of examples, so that pages can be split and reordered.

// notRun says why examples cannot run in a page's setting.
var notRun = map[string]string{
	"suodi serve":                      "it starts a node, which runs until it is stopped; TestClusterManual starts those of cluster.md",
	"suodi cluster remove":             "it needs three nodes; TestClusterManual runs it",
	"suodi up ":                        "it installs services on the machine",
	"suodi config check":               "it reads the machine's own /etc/suodi",
	"suodi certificate ":               "it needs a certificate authority that can reach the edge under the domain's name",
	"suodi domain check":               "it asks the internet's DNS for the domain, and connects to what that answers",
	"suodi provider test":              "it waits for a person to sign in with a browser",
	"suodi provider applicant approve": "it needs a person who has signed in with a browser",
	"suodi worker build":               "it needs the edge as WebAssembly, which takes minutes to build; TestClusterWorkerLife runs it",
	"suodi backup restore --at":        "no backup is from that day",
	"suodi order undo 7":               "no import has that number",
}

// failures has what examples print that are meant to fail, or that find something wrong.
var failures = map[string]string{
	"suodi link create https://example.com/ --guard wechta": "wechat",
}

// preparations are scripts that make what examples take for granted. Each runs once for a page. A script leaves the
// id of what it has made in the file id.
var preparations = map[string]string{
	"suodi link qr SLUG":                "suodi link create https://example.org/ --slug SLUG",
	"suodi stats start":                 "suodi link create https://example.org/ --slug start",
	"suodi stats hello":                 "suodi link create https://example.org/ --slug hello",
	"suodi stats --saved spring":        needsCampaign,
	"suodi campaign recipients":         needsCampaign,
	"suodi campaign report":             needsCampaign,
	"suodi link edit":                   needsEdit,
	"suodi link update go.example.com/": needsPeople,
	"suodi user set":                    needsPeople,
	"suodi user remove":                 needsPeople,
	"suodi link create /":               needsSite,
	"suodi link list --chains --domain": needsSite,
	"suodi site ":                       needsSite,
	"suodi link create 'weixin:":        "suodi domain set go.example.com --app-schemes weixin",
	"suodi import suodi-SERVICE":        needsPull,
	"suodi import verify suodi-SERVICE": needsPull + "; suodi import suodi-SERVICE.pull --domain s.old.example",
	"suodi import --from":               "suodi domain set s.old.example",
	"suodi import shlink.csv":           "suodi domain set s.old.example",
	"suodi import verify shlink.csv":    "suodi domain set s.old.example; suodi import shlink.csv",
	"suodi import verify":               "suodi link create https://example.org/",
	"suodi filter rollback app-links":   "suodi filter push app-links.yaml --promote",
	"suodi filter run my-filter":        needsModule,
	"suodi filter push my-filter":       needsModule,
	"suodi filter promote my-filter":    needsModule + "; suodi filter push my-filter/filter.wasm",
	"suodi provider set":                "suodi space set brand",
	"suodi mail test":                   needsMail,
	"suodi backup list":                 "suodi backup now",
	"suodi backup verify":               "suodi backup now",
	"suodi cluster restore today.suodi": "suodi cluster backup today.suodi",
	"suodi template export":             needsTemplateLinks,
	"suodi template use tea.yaml": needsTemplateLinks +
		"; test -s tea.yaml || suodi template export tea --link go.example.com/fuli --ask 'Shop?=Tea' > tea.yaml",
	"suodi template undo": "suodi template use benefits --answer shop=Tea --answer site=example.org --answer app=WeChat" +
		" --json | " + firstID,
}

const (
	firstID       = `grep -o '"id": *"[^"]*"' | head -n 1 | cut -d '"' -f 4 > id`
	needsMail     = "suodi mail set --host smtp.example.com --user '' --from links@example.com" // The mock has no TLS.
	needsCampaign = needsMail + "; suodi webhook set team https://qyapi.weixin.qq.com/team; suodi campaign set spring --tag spring"
	needsEdit     = "suodi link create https://old.example/a --tag spring;" +
		" suodi link edit --tag spring --set title=Spring --yes --json | " + firstID
	needsPeople = "suodi space set brand; suodi link create https://example.org/ --slug spring; for name in Anna Li; do" +
		` code=$(suodi user invite $name --role editor | grep -o '#[^ ]*' | cut -c 2-);` +
		` curl -sS --json '{"code": "'$code'", "password": "correct horse battery"}'` +
		` $SUODI_ADDR/v1/invitations/accept; done`
	needsSite = "suodi domain set shop.example.com --origin http://10.0.0.5:8080;" +
		" suodi link create https://example.org/"
	needsPull          = "suodi domain set s.old.example; suodi import --from SERVICE --from-token KEY --domain s.old.example --dry-run"
	needsModule        = "test -d my-filter || suodi filter new my-filter --lang c; make -C my-filter"
	needsTemplateLinks = "for slug in members week fuli; do suodi link create https://shop.example.com/ --slug $slug; done;" +
		" for name in tea fuli; do suodi campaign set $name --tag $name; done"
)

// readersFiles are those that examples name.
var readersFiles = map[string]string{
	"links.csv":       "slug,url\ntea,https://www.example.org/tea\n",
	"december.csv":    "order,value,currency\n1001,29.90,EUR\n",
	"down.html":       "<h1>We will be back in a moment</h1>\n",
	"assetlinks.json": "[]\n",
	"new-sitemap.xml": "<urlset><url><loc>https://shop.example.com/tea/green</loc></url></urlset>\n",
	"old-sitemap.xml": "<urlset><url><loc>https://shop.example.com/green-tea.html</loc></url></urlset>\n",
	"app-links.yaml": "name: app-links\nrules:\n" +
		"  - {when: 'visit.device == \"desktop\" && visit.slug.startsWith(\"app-\")', then: deny}\n",
	"shlink.csv": "createdAt,domain,shortCode,shortUrl,longUrl,title,tags,visits\n" +
		"2024-01-02T03:04:05+00:00,,tea,https://s.old.example/tea,https://www.example.org/tea?size=250,Tea,news,12\n",
}

// setting is where the examples of one page run: a cluster, a folder, and mocks of the other services that they name.
type setting struct {
	*cluster
	folder string
	env    []string
	// here replaces these services by their mocks, and fills in placeholders.
	here     *strings.Replacer
	prepared map[string]bool
}

func newSetting(t *testing.T) *setting {
	t.Helper()
	s := &setting{folder: t.TempDir(), prepared: map[string]bool{}, cluster: &cluster{
		t: t, program: plainProgram, flags: []string{"--private-origins", "127.0.0.0/8"}, dir: t.TempDir(),
		api: "http://" + freeAddress(t), edge: freeAddress(t),
		feed: freeAddress(t), raft: freeAddress(t), admin: freeAddress(t),
	}}
	for name, content := range readersFiles {
		must(t, os.WriteFile(filepath.Join(s.folder, name), []byte(content), 0o600))
	}
	web, old := httptest.NewServer(http.HandlerFunc(anyService)), httptest.NewServer(oldServices[0])
	t.Cleanup(web.Close)
	t.Cleanup(old.Close)
	s.here = strings.NewReplacer(
		"https://qyapi.weixin.qq.com", web.URL, "https://login.example.com", web.URL, "http://10.0.0.5:8080", web.URL,
		"https://"+movedDomain, old.URL, "SERVICE", oldServices[0].name,
		"--from-token KEY", "--from-token key --from-url "+old.URL,
		"smtp.example.com", mailServer(t)+" --security none", "http://127.0.0.1:8080", "http://"+s.edge,
		"suodi link edit", "suodi link edit --yes", // The reader is asked at a terminal.
		"undo ID", "undo $(cat id)", "undo 编号", "undo $(cat id)",
	)
	key, err := s.shell("suodi backup key 2>/dev/null")
	must(t, err)
	s.env = []string{
		"SUODI_BACKUP=" + t.TempDir(), "SUODI_BACKUP_KEY=" + strings.TrimSpace(key),
		"PASSWORD=a password", "SECRET=a secret",
	}
	s.startControl(append([]string{"SUODI_PRIVATE_SERVICES=yes", "SUODI_PRIVATE_WEBHOOKS=yes"}, s.env...)...)
	s.startEdge()
	s.awaitFeed()
	s.want(http.StatusOK, s.call(http.MethodPut, "/v1/domains/go.example.com", fields{"default": true}, nil))
	return s
}

// anyService is a chat's robot, a site's origin, and a provider of single sign-on as far as it is asked in advance.
func anyService(w http.ResponseWriter, r *http.Request) {
	answer := fields{"errcode": 0}
	if realm, isProvider := strings.CutSuffix(r.URL.Path, "/.well-known/openid-configuration"); isProvider {
		issuer := "http://" + r.Host + realm
		answer = fields{
			"issuer": issuer, "authorization_endpoint": issuer + "/auth", "token_endpoint": issuer + "/token",
			"jwks_uri": issuer + "/keys",
		}
	}
	_ = json.NewEncoder(w).Encode(answer) // The client reports what it misses.
}

// mailServer starts a server that accepts every letter, and returns its address.
func mailServer(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			takeLetters(conn)
		}
	}()
	t.Cleanup(func() {
		must(t, listener.Close())
		<-ended
	})
	return listener.Addr().String()
}

func takeLetters(conn net.Conn) {
	defer func() { _ = conn.Close() }() // The client reports what it misses, here and below.
	say := func(text string) { _, _ = io.WriteString(conn, text+"\r\n") }
	answers := map[string]string{"DATA": "354 go on", "QUIT": "221 bye"}
	say("220 test")
	isInLetter := false
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		verb, _, _ := strings.Cut(lines.Text(), " ")
		if isInLetter && lines.Text() != "." {
			continue
		}
		isInLetter = verb == "DATA"
		say(cmp.Or(answers[verb], "250 ok"))
	}
}
