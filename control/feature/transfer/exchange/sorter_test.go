package exchange_test

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"testing"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/link"
	"suodi/wasm"
	"suodi/wasm/abi"
	"suodi/wasm/rules"
)

const shop = "shop.example"

// compiler admits rule sets as a cluster does, and keeps the last one's module.
type compiler struct {
	t      testing.TB
	module *rules.Module
}

func (*compiler) Number(string) (uint8, bool) { return 0, false }
func (*compiler) IsCrawler(string) bool       { return false }
func (*compiler) IDs() []string               { return nil }
func (*compiler) CheckSite(string) error      { return nil }

func (c *compiler) Admit(set exchange.RuleSet) (mistakes []exchange.Mistake, err error) {
	parsed, err := rules.Parse(set.Source)
	if err == nil {
		c.module, err = rules.Compile(parsed, c)
	}
	for _, mistake := range rules.Errors(err) {
		mistakes = append(mistakes, exchange.Mistake{Line: mistake.Line, Text: mistake.Message})
	}
	if err != nil {
		return mistakes, nil
	}
	failures, err := parsed.Test(c.t.Context(), c.module, c, nil)
	if len(failures) > 0 || err != nil {
		c.t.Errorf("the rule set fails its own tests: %v, %v\n%s", failures, err, set.Source)
	}
	return nil, nil
}

// movedFile is what has become of a server's file on a site.
type movedFile struct {
	rows []exchange.Row
	sets []exchange.RuleSet
	*compiler
}

func move(t testing.TB, name, text string) (movedFile, error) {
	t.Helper()
	moved := movedFile{compiler: &compiler{t: t}}
	r, err := exchange.NewReader(strings.NewReader(text), exchange.Options{
		Name: name, Domain: shop, Filters: moved.compiler, IsSite: func(link.Domain) bool { return true },
	})
	for err == nil {
		var row exchange.Row
		if row, err = r.Read(); err == nil {
			moved.rows = append(moved.rows, row)
		}
	}
	if !errors.Is(err, io.EOF) {
		return moved, err
	}
	moved.sets = r.RuleSets()
	return moved, nil
}

// answers returns status and destination that the rules give some addresses, or "" for one that they pass.
func (m movedFile) answers(addresses []string) (answers []string) {
	host, err := wasm.NewHost(wasm.Config{Slots: 1})
	if err == nil {
		err = host.Install(
			m.t.Context(),
			wasm.Plan{Chain: []wasm.Binding{{Name: "x", Module: m.module.Wasm, Own: true}}},
		)
	}
	if err != nil {
		m.t.Fatal(err)
	}
	defer func() { _ = host.Close() }()
	slot := host.Acquire(0)
	defer slot.Release()
	for _, address := range addresses {
		path, query, _ := strings.Cut(address, "?")
		slot.Visit = abi.Visit{
			Facts: abi.AllFacts, NoLink: true, Host: []byte(shop), Path: []byte(path), Query: []byte(query),
		}
		answer := ""
		if outcome := slot.Call(slot.Chain(), 0, nil); outcome.Answer != nil {
			answer = strings.TrimSpace(fmt.Sprintf("%d %s", outcome.Answer.Status, outcome.URL))
			if outcome.Answer.IfMissing {
				answer += " if missing"
			}
		}
		answers = append(answers, answer)
	}
	return answers
}

// patternFiles have only rules. Each line of their answers has an address, and its status and destination if any.
var patternFiles = []struct{ name, text, answers string }{
	{".htaccess", `
RewriteRule ^admin - [L]
RewriteRule ^$ /home [R=302,L]
RewriteRule ^([a-z]+)/([0-9]+)\.html$ /$1/item?id=$2 [R=301,L,QSA]
RewriteCond %{QUERY_STRING} (?:^|&)id=(\d+)
RewriteRule ^(a|b)\.php$ /$1/%1? [R=301,L]
RewriteCond %{HTTP_HOST} ^(\w+)\.example$ [OR]
RewriteCond %{HTTP_HOST} ^other\.
RewriteRule ^to(/.*)$ https://%1.example.org$1 [R=308,L,NC]
RewriteRule \.bak$ - [G]
RedirectMatch 301 "^/two words/(\d+)" /n/$1`, `
/admin/1.html
/?a=1 302 /home?a=1
/tea/7.html?x=1 301 /tea/item?id=7&x=1
/b.php?z=1&id=42 301 /b/42
/TO/caf%C3%A9 308 https://shop.example.org/caf%C3%A9
/a/b.bak 410
/two%20words/3 301 /n/3`},
	{"nginx.conf", `server {
  server_name shop.example;
  location ~ ^/p/(?<id>\d+)$ { return 301 /product/$id$is_args$args; }
  location /p/ { return 302 /products; }
  location = /find { if ($arg_q) { return 302 /search/$arg_q; } }
  rewrite ^(/.+)/$ $1 permanent;
  if ($request_uri ~ "^/i\.php\?p=(\d+)") { return 301 https://blog.example.org/$1; }
}`, `
/p/7?a=1 301 /product/7?a=1
/p/x 302 /products
/p/7/ 301 /p/7
//example.com/ 301 /example.com
/find?a=1&q=tea 302 /search/tea
/find
/i.php?p=3 301 https://blog.example.org/3`},
	{"Caddyfile", `shop.example {
	@old path_regexp old ^/old/(\d+)/(.*)$
	redir @old /new/{re.old.2}/{re.old.1} permanent
	@tea {
		path /find*
		query kind=tea
	}
	redir @tea /teas{?query}
	handle /docs/* {
		redir https://docs.example.org{uri} 308
	}
}`, `
/old/1/a/b 301 /new/a/b/1
/Find/x?kind=tea 302 /teas?kind=tea
/find?kind=teapot
/docs/a?b=1 308 https://docs.example.org/docs/a?b=1`},
	{"_redirects", `
/news/:year/:title /blog/:title/:year 302
/store id=:id /item/:id
/news/* /blog/:splat`, `
/news/2024/tea/?a=1 302 /blog/tea/2024?a=1 if missing
/store?id=5 301 /item/5 if missing
/news/a/b/c 301 /blog/a/b/c if missing`},
	{"netlify.toml", `[build]
publish = "public"
[[redirects]]
from = "/a/:name"
to = "https://example.org:8443/b/:name"
query = {v = "1"}
status = 302
force = true`, `
/a/tea?v=1 302 https://example.org:8443/b/tea
/a/tea`},
	{"vercel.json", `{"redirects": [
{"source": "/post/:id(\\d+)/:rest*", "destination": "/p/:id/:rest*", "permanent": true},
{"source": "/old/(.*).html", "destination": "/new/$1"},
{"source": "/s", "has": [{"type": "query", "key": "q"}],
 "missing": [{"type": "query", "key": "x"}], "destination": "/find/:q"}
]}`, `
/post/7/a/b 308 /p/7/a/b
/post/x/a
/old/a.html 307 /new/a
/s?q=tea 307 /find/tea?q=tea
/s?q=tea&x=1`},
	{"firebase.json", `{"hosting": {"redirects": [
{"source": "/blog/:post*", "destination": "https://blog.example.org/:post", "type": 302},
{"source": "**/*.@(htm|asp)", "destination": "/"},
{"regex": "/u/(\\d+)", "destination": "/users/:1", "type": 301}
]}}`, `
/blog/a/b 302 https://blog.example.org/a/b
/a/b.asp 301 /
/u/7 301 /users/7
/u/7/x`},
	{"exceptions.htaccess", `
RewriteCond %{REQUEST_FILENAME} -f
RewriteRule ^img/ - [L]
RewriteCond %{QUERY_STRING} keep
RewriteRule ^shop/cart - [L]
RewriteRule \.png$ /gallery [R=301,L]
RewriteRule ^shop/(.*)$ /store/$1 [R=301,L]
RewriteRule sale /offers [R=301,L]
Redirect 301 /events/ /dates/
RedirectMatch 301 ^/shop/cart/(\d)$ /cart/$1
Redirect 301 /.well-known/old /new`, `
/img/a.png 301 /gallery if missing
/a.png 301 /gallery
/shop/cart/a?keep
/shop//cart/a?keep
/shop/cart/1?keep 301 /cart/1?keep
//shop//cart/a 301 /store/cart/a
/de/sale 301 /offers
/events
/events/a 301 /dates/a
/.well-known/old 301 /new`},
	{"exceptions.conf", `server {
  location ^~ /shop/ { return 301 /store/; }
  location /old/ { location ~ \.php$ { fastcgi_pass php; } }
  location /old/er/ { root /srv; }
  location /shop/cart/ { proxy_pass http://carts; }
  location ~ \.php$ { return 301 /php; }
  location ^~ /app/ { try_files $uri @moved; }
  location @moved { rewrite ^/app/(.*) /apps/$1 permanent; }
  location /private/ { deny all; }
  location /docs/ { if (!-e $request_filename) { return 301 /manual/; } }
}`, `
/shop/tea 301 /store/
/shop/a.php 301 /store/
/old/a.php
/old/er/a.php 301 /php
/shop/cart/pay
/shop/cart/a.php 301 /php
/app/a.php 301 /apps/a.php if missing
/private/a 403
/docs/a 301 /manual/ if missing`},
	{"redirection.csv", `source,target,regex,code,type,hits,title,status
^/old/(.*),/new/$1,1,301,url,0,,active
/gone,/unknown,0,410,error,0,,active
^/tmp/,,1,410,error,0,,active`, `
/old/a?b=1 301 /new/a?b=1
/gone 410
/gone/not
/tmp/a 410`},
}

func TestPatternsBecomeRules(t *testing.T) {
	t.Parallel()
	for _, file := range patternFiles {
		t.Run(file.name, func(t *testing.T) {
			t.Parallel()
			moved, err := move(t, file.name, file.text)
			if err != nil || len(moved.sets) != 1 {
				t.Fatalf("%d rule sets, %v", len(moved.sets), err)
			}
			for _, row := range moved.rows {
				if !row.IsRule {
					t.Errorf("not a rule: %s", shown(row))
				}
			}
			var addresses, want []string
			for line := range strings.SplitSeq(strings.TrimSpace(file.answers), "\n") {
				address, answer, _ := strings.Cut(line, " ")
				addresses, want = append(addresses, address), append(want, answer)
			}
			if got := moved.answers(addresses); !slices.Equal(got, want) {
				t.Errorf("got  %q\nwant %q\n%s", got, want, moved.sets[0].Source)
			}
		})
	}
}

// said describes a row with what the report says of it.
func said(row exchange.Row) string {
	text := fmt.Sprint(row.Link.Domain, "/", row.Link.Slug, row.Link.Aliases, " ", row.Link.URL)
	if row.IsRule {
		text = "no link"
	}
	for _, loss := range row.Lost {
		text += "; " + loss.Text
	}
	return fmt.Sprint(cmp.Or(row.Err, errors.New(text)))
}

func TestWhatIsNotARuleIsALinkOrNamed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, text, last string }{
		{".htaccess", `RewriteRule ^about/$ /team [R=301,L]`, "shop.example/about/[] /team"},
		{".htaccess", `RewriteRule ^about/?$ https://shop.example/team [R=301,L]`, "shop.example/about[about/] /team"},
		{".htaccess", `RewriteRule ^about.html$ /team [R=301,L]`, "shop.example/about.html[] /team"},
		{".htaccess", "RewriteCond %{QUERY_STRING} ^id=5$\nRewriteRule ^p\\.php$ /five? [R]", "shop.example/p.php?id=5[] /five"},
		{".htaccess", `Redirect 301 /terms/ https://example.org/terms.html`, "no link"},
		{".htaccess", "RewriteRule ^a(\\d)$ /b [R]\nRewriteRule ^a1$ /c [R]", "matches what row 1 does"},
		{".htaccess", "Redirect /a1 /c\nRewriteRule ^a(\\d)$ /b [R]\nRewriteRule ^z$ /c [R]", "shop.example/z[] /c"},
		{".htaccess", `RewriteRule ^(?!admin)(.*)$ /b/$1 [R]`, "has (?! in its regular expression"},
		{".htaccess", "RewriteCond %{HTTPS} off\nRewriteRule (.*) https://%{HTTP_HOST}/$1 [R]", "no link; is for visits without HTTPS"},
		{".htaccess", "RewriteCond %{HTTP_HOST} ^www\\.\nRewriteRule ^a(\\d) /b [R]", "applies to other hosts than shop.example"},
		{".htaccess", "RewriteCond %{HTTP_COOKIE} a\nRewriteRule ^a(\\d) /b [R]", "has a condition (RewriteCond %{HTTP_COOKIE})"},
		{".htaccess", `RewriteRule ^to/(\w+)/(\d)$ https://$1.example.org/ [R]`, "into the host of its destination"},
		{".htaccess", `RewriteRule ^(a\d)$ /$1 [R]`, "leads to the address that it is for"},
		{".htaccess", `RewriteRule (a|b)*a(a|b){15}$ /b [R]`, "cannot become a rule: the pattern needs"},
		{".htaccess", "RewriteCond %{REMOTE_ADDR} ^10\nRewriteRule ^a - [L]\nRewriteRule ^a/b$ /c [R]", "is held back: row 2"},
		{".htaccess", "RewriteCond %{REMOTE_ADDR} ^10\nRewriteRule x$ - [L]\nRewriteRule ^a\\d+$ /c [R]", "no link"},
		{".htaccess", "RewriteRule ^(?!a) - [L]\nRewriteRule ^b$ /c [R]", "is held back: row 1"},
		{".htaccess", "RewriteCond %{REQUEST_FILENAME} !-f\nRewriteRule . /i.php [L]\nRewriteRule ^b$ /c [R]", "held back"},
		{".htaccess", "RewriteRule ^a/ /i.php [L]\nRewriteRule ^a/b$ /c [R]", "never applied: row 1"},
		{".htaccess", "RewriteRule ^a/ /i.php [L]\nRedirect /a/b /c", "shop.example/a/b[] /c"},
		{".htaccess", "RewriteEngine On\nRequire all denied", "no link; refuses visitors"},
		{"nginx.conf", "location /a { allow 10.0.0.1; deny all; }", "no link; refuses visitors"},
		{"_redirects", "/app/* /app/index.html 200\n/app/old /new", "never applied: row 1"},
		{"nginx.conf", "rewrite ^/a(/.*)?$ /x permanent;\nlocation = /a/b { return 301 /y; }", "never applied: row 1"},
		{".htaccess", "RewriteCond %{SCRIPT_FILENAME} -f\nRewriteRule a$ - [L]\nRewriteCond %{SCRIPT_FILENAME} -f\n" +
			"RewriteRule b$ - [L]\nRewriteRule ^c - [G]\nRedirectMatch ^/c.*b$ /d", "pages of the origin that row 5 matches"},
		{"nginx.conf", "location ^~ /a/ { return 301 /x; }\nlocation ~ ^/a/?$ { return 301 /y; }", "matches what row 1 does"},
		{"_redirects", "/* /lost 301!", "leads to the address that it is for"},
		{"t.csv", "source,target,regex,code,type,hits,title,status\n^/a(.*),/b,1,301,url,0,,disabled", "is a regular expr"},
		{"nginx.conf", "server { listen 80; return 301 https://$host$request_uri; }", "no link; is for visits without HTTPS"},
		{"Caddyfile", `redir "/tea list.html" "/teas/"`, "shop.example/tea list.html[] /teas/"},
		{"_redirects", "/menu /m\nhttps://former.example/* https://new.example/:splat", "is for the host former.example"},
		{"_redirects", "/menu /m\nhttps://www.shop.example/* https://new.example/:splat", "www.shop.example/*[] https://new"},
		{"netlify.toml", "[[redirects]]\nfrom = '/menu'\nto = '/m'", "shop.example/menu[menu/] /m"},
		{"firebase.json", `{"hosting": [{"redirects": [{"source": "/a", "destination": "/m"}]}]}`, "example/a[] /m"},
	} {
		moved, err := move(t, c.name, c.text)
		if err != nil {
			t.Fatalf("%s: %v", c.text, err)
		}
		if got := said(moved.rows[len(moved.rows)-1]); !strings.Contains(got, c.last) {
			t.Errorf("%s\ngot  %s\nwant %s", c.text, got, c.last)
		}
	}
}

func TestCatchAllAlsoTakesTheBareDomain(t *testing.T) {
	t.Parallel()
	const file = "/* https://example.org/home 301!\n"
	moved, err := move(t, "_redirects", file)
	if err != nil {
		t.Fatal(err)
	}
	if got := moved.answers(
		[]string{"/", "/.well-known/a"},
	); moved.rows[0].Link.Slug != "*" || got[0] != "301 https://example.org/home" ||
		got[1] != got[0] {
		t.Errorf("%s, and the rules answer %q", shown(moved.rows[0]), got)
	}
	rows, _ := read(t, strings.NewReader(file), exchange.Options{Name: "_redirects"})
	if !strings.Contains(said(rows[0]), "bare domain") {
		t.Errorf("without filters: %s", said(rows[0]))
	}
}

func TestBudgetMorePatternsThanASetTakes(t *testing.T) {
	var file strings.Builder
	for i := range 5002 {
		fmt.Fprintf(&file, "RewriteRule ^catalogue/part-%d/([0-9]+)/(.*)\\.html$ /shop/%[1]d/$2?id=$1 [R=301,L,NC]\n", i)
	}
	moved, err := move(t, ".htaccess", file.String())
	if err != nil || len(moved.sets) != 1 || moved.sets[0].Rows != 5000 {
		t.Fatalf("%d sets, %v: %s", len(moved.sets), err, said(moved.rows[0]))
	}
	if got := said(moved.rows[5000]); !strings.Contains(got, "comes after 5000 other patterns") {
		t.Errorf("the next row: %s", got)
	}
	last := (&url.URL{Path: "/catalogue/part-4999/7/café.html"}).EscapedPath()
	if got := moved.answers([]string{last}); got[0] != "301 /shop/4999/caf%C3%A9?id=7" {
		t.Errorf("the last rule answers %q", got)
	}
}

// Whatever a file has, its rule set passes the tests that are made for it.
func FuzzPatterns(f *testing.F) {
	for _, file := range patternFiles {
		f.Add(file.name, file.text)
	}
	f.Fuzz(func(t *testing.T, name, text string) {
		moved, _ := move(t, name, text) // The rows before an error count.
		for _, row := range moved.rows {
			if row.Err != nil && strings.Contains(row.Err.Error(), "bug in Suodi") {
				t.Error(row.Err)
			}
		}
	})
}

func TestColumnsTheOtherWayRound(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"https://example.org/tea\ttea\n":                           "1 /tea https://example.org/tea",
		"https://example.org/tea,https://go.example.com/tea\n":     "1 go.example.com/tea https://example.org/tea",
		"https://go.example.com/tea,https://go.example.com/cake\n": "1 go.example.com/tea https://go.example.com/cake 301",
	} {
		if got := readAll(t, text, exchange.Options{Default: "go.example.com"}); !slices.Equal(got, []string{want}) {
			t.Errorf("%q: got %q; want %q", text, got, want)
		}
	}
}

func TestManyWordsInAPattern(t *testing.T) {
	t.Parallel()
	words := make([]string, 300)
	for i := range words {
		words[i] = fmt.Sprintf("%x", uint32(i+1)*2654435761)
	}
	list := strings.Join(words, "|")
	moved, err := move(t, ".htaccess", "RewriteRule ^docs/([^/]+)/("+list+")\\.html$ /tea/$2/$1 [R=301,L]\n"+
		"RewriteRule ^keep/("+list+")$ - [L]\nRewriteRule ^keep/ /lost [R=301,L]")
	if err != nil || len(moved.sets) != 1 {
		t.Fatalf("%v: %s", err, said(moved.rows[0]))
	}
	got := moved.answers([]string{
		"/docs/de/" + words[299] + ".html", "/keep/" + words[0], "/keep/" + words[299], "/keep/a",
	})
	if want := []string{"301 /tea/" + words[299] + "/de", "", "", "301 /lost"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWithoutRulesALinkIsHeldBackWithItsException(t *testing.T) {
	t.Parallel()
	const file = "location /shop/ { return 301 https://example.org/; }\nlocation /shop/cart/ { proxy_pass http://a; }"
	rows, _ := read(t, strings.NewReader(file), exchange.Options{Name: "nginx.conf"})
	if len(rows) != 1 || !strings.Contains(said(rows[0]), "has exceptions") {
		t.Errorf("rows %v", rows)
	}
}

func TestLinkThatAsksTheOriginComesBeforeALaterRule(t *testing.T) {
	t.Parallel()
	moved, err := move(t, "_redirects", "/a/b /first\n/a/:name /second 301!")
	if err != nil || !moved.rows[0].Link.IfMissing {
		t.Fatalf("%v: %s", err, said(moved.rows[0]))
	}
	got := moved.answers([]string{"/a/b", "/a/c"})
	if !slices.Equal(got, []string{"301 /first if missing", "301 /second"}) {
		t.Errorf("the rules answer %q", got)
	}
}

func TestHeadersOfMovedPages(t *testing.T) {
	t.Parallel()
	for _, header := range []string{
		"Redirect from,Redirect to", "Old path,New path", "old_path,new_path", "旧地址,新地址", "from,to,Old link,New link",
	} {
		moved, err := move(t, "moved.csv", header+"\n/old,/new\n/older,/newer\n")
		if err != nil || len(moved.rows) != 2 || said(moved.rows[0]) != "shop.example/old[] /new" {
			t.Errorf("%s: %v, %v", header, moved.rows, err)
		}
	}
}

func TestFailedLinkTakesItsRuleAlong(t *testing.T) {
	t.Parallel()
	r, err := exchange.NewReader(strings.NewReader("/* https://example.org/:splat\n"), exchange.Options{
		Name: "_redirects", Domain: shop, Filters: &compiler{t: t},
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := r.Read(); err != nil || len(r.RuleSets()) != 1 {
		t.Fatalf("%d rule sets, %v", len(r.RuleSets()), err)
	}
	if r.Withdraw(map[uint64]bool{1: true}); len(r.RuleSets()) != 0 {
		t.Errorf("left behind:\n%s", r.RuleSets()[0].Source)
	}
}

// olderFleet cannot merge slashes.
type olderFleet struct{ compiler }

func (f *olderFleet) Admit(set exchange.RuleSet) ([]exchange.Mistake, error) {
	if strings.Contains(string(set.Source), "merge_slashes") {
		return nil, exchange.TooNewError{Reason: errors.New("these edges are too old")}
	}
	return f.compiler.Admit(set)
}

func TestOlderEdgesGetRulesThatKeepSlashes(t *testing.T) {
	t.Parallel()
	r, err := exchange.NewReader(strings.NewReader(`RewriteRule ^a/(\d) /b/$1 [R]`), exchange.Options{
		Domain: shop, Filters: &olderFleet{compiler{t: t}}, IsSite: func(link.Domain) bool { return true },
	})
	if err != nil {
		t.Fatal(err)
	}
	row, err := r.Read()
	notes := strings.Join(r.Understood(), "\n")
	if err != nil || !row.IsRule || !strings.Contains(notes, "are upgraded") {
		t.Errorf("%s, %v, with the notes:\n%s", said(row), err, notes)
	}
}
