package exchange_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/link"
)

const isRelative = "is relative; specify the site that it belongs to, such as site=https://www.example.com, " +
	"or import into a domain that has an origin"

// Rules and rows must do here what they do on the server that they come from.
func TestMovingIn(t *testing.T) {
	t.Parallel()
	for _, one := range []struct {
		name, text string // name of the file
		want       []string
	}{
		// The rest of the path goes where the rule has it.
		{"_redirects", "/guides/* https://example.org/get?file=:splat", []string{"1 /guides/* https://example.org/get?file=%s link_wins 301 -url"}},
		{"_redirects", "/p/* https://example.org/p-:splat\n/q/* https://example.org/q/:splat 302", []string{
			"1 /p/* https://example.org/p-%s link_wins 301", "2 /q/* https://example.org/q/ link_wins 302",
		}},
		{".htaccess", "RewriteRule ^find/(.*)$ https://example.org/search?path=a/$1 [R=301,L]", []string{"1 /find/* https://example.org/search?path=a/%s 301 -url"}},
		{".htaccess", "RewriteRule ^app/(.*)$ https://example.org/#/$1 [R=301,NE]\nRewriteRule ^b$ https://example.org/#b [R]", []string{
			"1 /app/* https://example.org/#/%s link_wins 301 -url", "2 /b https://example.org/%23b link_wins 302 -url",
		}},
		// All paths to one address.
		{"_redirects", "/old/* /new", []string{`1 ! url "/new" ` + isRelative + " fixed"}},
		{".htaccess", "RedirectMatch 301 ^/blog/.*$ https://example.org/", []string{"1 /blog/* https://example.org/ append 301 fixed"}},
		{"list.csv", "go.example.com/old/,https://example.org/new/,301,FALSE,FALSE,TRUE", []string{"1 go.example.com/old https://example.org/new/ 301 fixed"}},
		{".htaccess", `RewriteRule ^blog(/.*)?$ https://blog.example.org$1 [R]
RewriteRule ^shop(.*)$ https://shop.example.org/$1 [R]
RewriteRule old\.html https://example.org/new [R]
RewriteRule ^b(/.*)?$ https://example.org/?p=$1 [R]`, []string{
			"1 /blog https://blog.example.org link_wins 302", "2 /shop https://shop.example.org/ link_wins 302 -pattern -url", "3 /old.html https://example.org/new link_wins 302 -pattern fixed",
			"4 ! is a regular expression; write a rule for each path that it should match",
		}},
		// Case, spaces, relative destinations.
		{".htaccess", "RewriteRule ^Flyer$ https://example.org/flyer [R=301,NC]", []string{"1 /Flyer https://example.org/flyer link_wins 301 -NC"}},
		{".htaccess", `RewriteRule ^report$ https://example.org/my\ report.pdf [R]`, []string{"1 /report https://example.org/my%20report.pdf link_wins 302"}},
		{".htaccess", "RewriteBase /shop\nRewriteRule ^rel$ new.html [R]\nRewriteRule ^page$ page.php", []string{
			`2 ! url "/shop/new.html" ` + isRelative,
			"3 ! rewrites to a file on the site instead of redirecting",
		}},
		// The first rule that fits applies.
		{"_redirects", "/g https://example.org/1\n/g https://example.org/2", []string{
			"1 /g https://example.org/1 link_wins 301", "2 ! never applied: row 1 comes first and matches the same path",
		}},
		{".htaccess", "RewriteRule ^wood/(.*)$ https://example.org/$1 [R]\nRewriteRule ^wood/elm$ https://example.org/elm [R]\nRedirect 302 /wood/elm https://example.org/elm", []string{
			"1 /wood/* https://example.org/ link_wins 302", "2 ! never applied: row 1 comes first and matches the same path", "3 ! never applied: row 1 comes first and matches the same path",
		}},
		{".htaccess", "Redirect 302 /elm https://example.org/elm\nRedirect 302 /oak https://example.org/oak\nRewriteRule ^elm$ https://example.org/new [R]", []string{
			"1 ! never applied: row 3 comes first and matches the same path", "2 /oak https://example.org/oak append 302", "3 /elm https://example.org/new link_wins 302",
		}},
		{"nginx.map", "~^/wood https://example.org/1;\n~^/wood/elm$ https://example.org/2;\n/wood/oak https://example.org/3;", []string{
			"1 /wood https://example.org/1 -pattern fixed", "2 ! never applied: row 1 comes first and matches the same path", "3 /wood/oak https://example.org/3",
		}},
		// A query that the rule has itself replaces the visitor's, and what Apache puts behind it cannot come along.
		{".htaccess", "Redirect 301 /a.php https://example.org/?p=1\nRedirectMatch ^/b$ https://example.org/?p=2\nRewriteRule ^c$ https://example.org/?p=3 [R,QSA]", []string{
			"1 /a.php https://example.org/?p=1 301 -url fixed", "2 /b https://example.org/?p=2 302", "3 /c https://example.org/?p=3 append 302 -QSA",
		}},
		// Other servers.
		{"nginx.conf", "server {\n  server_name go.example.com;\n  location = /a { return 301 https://example.org/a; }\n  location /b/ {\n    return 302 https://example.org$request_uri;\n  }\n" +
			"  rewrite ^/c$ https://example.org/c permanent;\n  rewrite ^/d/(.*)$ /e/$1 last;\n  location / { try_files $uri /index.php; }\n  if ($http_cookie) { return 301 https://example.org/; }\n  location /f { return 404; }\n}\n" +
			"map $uri $to {\n  default '';\n  /g https://example.org/g;\n}", []string{
			"3 go.example.com/a https://example.org/a 301", "5 go.example.com/b/* https://example.org/b/ append 302", "7 go.example.com/c https://example.org/c append 301",
			"8 ! rewrites to a file on the site instead of redirecting", "10 ! is inside if ($http_cookie), so it may not apply to all visitors; move it outside if it does, or create the link by hand",
			"11 ! returns an error or nothing instead of redirecting", "15 /g https://example.org/g",
		}},
		{"nginx.conf", "http {\n  server {\n    server_name a.example www.a.example;\n    location = /a { return 301 https://example.org/a; }\n  }\n  server {\n    location = /b { return 301 https://example.org/b; }\n    location = /c { return; }\n  }\n}", []string{
			"4 a.example/a https://example.org/a 301 -site", "7 /b https://example.org/b 301", "8 ! returns an error or nothing instead of redirecting",
		}},
		{"Caddyfile", "a.example, b.example {\n\tredir /docs https://example.org/docs\n}", []string{"2 a.example/docs https://example.org/docs 302 -site"}},
		{"Caddyfile", ":80 {\n\tredir /docs https://example.org/docs\n}", []string{"2 /docs https://example.org/docs 302"}},
		{"Caddyfile", "go.example.com {\n\tredir /docs https://example.org/docs permanent\n\tredir /a/* https://example.org{uri}\n\thandle /x {\n\t\tredir https://example.org/x\n\t}\n\tredir @phones https://example.org/m\n}", []string{
			"2 go.example.com/docs https://example.org/docs 301", "3 go.example.com/a/* https://example.org/a/ append 302",
			"5 go.example.com/x https://example.org/x 302 -pattern", "7 ! is for some visitors only; create it by hand, with a route",
		}},
		{"vercel.json", `{"rewrites":[{"source":"/r","destination":"/s"}],"redirects":[{"source":"/a","destination":"https://example.org/a","permanent":true},{"source":"/b/:rest*","destination":"https://example.org/c/:rest*"},{"source":"/d/:id","destination":"https://example.org/"}]}`, []string{
			"1 /a https://example.org/a link_wins 308", "2 /b/* https://example.org/c/ link_wins 307", "3 ! is a pattern; write a rule for each path that it should match",
		}},
		{"dub.json", `[{"key":"a","url":"https://example.org/","disabledAt":"2026-05-31T18:00:00Z"},{"key":"_root","url":"https://example.org/"}]`, []string{
			"1 /a https://example.org/ visitor_wins paused", "2 ! is for the bare domain, which cannot be a link; make it the domain's root URL",
		}},
		{"yourls.sql", "CREATE TABLE `yourls_url` (`keyword` varchar(100), `url` text, `title` text, `clicks` int(10), PRIMARY KEY (`keyword`));\nINSERT INTO `yourls_url` VALUES ('a', 0x68747470733A2F2F6578616D706C652E6F72672F, _binary 'A', 88), ('b',x'68747470733A2F2F6578616D706C652E6F72672F','x''ab',1);", []string{
			"1 /a https://example.org/ A ×88", "2 /b https://example.org/ x'ab ×1",
		}},
		{"yourls.sql", "INSERT INTO `yourls_log` VALUES (1,'agent; insert into url values (0x61,0x62)');\nINSERT INTO `yourls_url` VALUES ('a','https://example.org/a','A; it''s','2025-02-01 09:00:00','192.0.2.1',1);", []string{
			"1 /a https://example.org/a A; it's at 2025-02-01 ×1",
		}},
		// No text ends an import.
		{"list.csv", "source_url,target_url,status_code,preserve_query_string\ngo.example.com/a, ,,\ngo.example.com/b,https://example.org/b,,", []string{"2 ! is not a rule; write a path and a destination", "3 go.example.com/b https://example.org/b 301"}},
		{"t.csv", "slug,url,title,tags\na,https://example.org/,\x1b[1mTea,\"x\ty\"", []string{"2 /a https://example.org/ [1mTea x y"}},
		// Tables as people keep them.
		{"t.csv", "from,to\ngo.example.com/autumn,https://example.org/autumn", []string{"2 go.example.com/autumn https://example.org/autumn"}},
		{"t.csv", "old_url,new_url,status\nhttps://go.example.com/a,https://example.org/a,publish\nhttps://go.example.com/b,https://example.org/b,draft", []string{
			"2 go.example.com/a https://example.org/a active", "3 go.example.com/b https://example.org/b paused",
		}},
		{"t.csv", "/shop,https://shop.example.com/\n/b,https://example.org/b", []string{"1 /shop https://shop.example.com/", "2 /b https://example.org/b"}},
		{"t.csv", "Short name,Landing page\ntea,https://example.org/tea", []string{"2 /tea https://example.org/tea"}},
		{"t.csv", "Custom ending,Leads to,Opens at,Ends on\ntea,https://example.org/tea,2031-05-01 09:00,2031-05-31 18:00", []string{"2 /tea https://example.org/tea from 2031-05-01 until 2031-05-31"}},
	} {
		rows, _ := read(t, strings.NewReader(one.text), exchange.Options{Name: one.name})
		var got []string
		for _, row := range rows {
			text := shown(row)
			if row.Link.Forward.Fixed {
				text += " fixed"
			}
			got = append(got, text)
		}
		if !slices.Equal(got, one.want) {
			t.Errorf("%s\n%s\n got %q\nwant %q", one.name, one.text, got, one.want)
		}
	}
}

// A header in a language that is not known is understood if one column has addresses of the domain.
func TestShortColumnByDomain(t *testing.T) {
	t.Parallel()
	const table = "Ancienne adresse;Redirection vers;Type\nhttps://go.example.com/a;https://example.org/a;301"
	rows, _ := read(t, strings.NewReader(table), exchange.Options{Domain: "go.example.com"})
	if len(rows) != 1 || shown(rows[0]) != "2 go.example.com/a https://example.org/a 301" {
		t.Errorf("rows %v", rows)
	}
	if _, err := exchange.NewReader(strings.NewReader(table), exchange.Options{}); err == nil || !strings.Contains(err.Error(), "for example Redirection vers=url") {
		t.Errorf("error %v", err)
	}
}

// What is written passes the checks of the servers that read it.
func TestExportsThatServersTake(t *testing.T) {
	t.Parallel()
	long := "https://example.org/?q=" + strings.Repeat("0", 4100)
	for _, one := range []struct {
		format exchange.Format
		links  []link.Link
		want   string
		left   uint64
	}{
		{exchange.NginxMap, []link.Link{{Slug: "Tea", URL: "https://example.org/a$b"}, {Slug: "tea", URL: "https://example.org/"}, {Slug: "l", URL: long}}, `/Tea "https://example.org/a%24b";`, 2},
		{exchange.ApacheMap, []link.Link{{Slug: "Tea", URL: "https://example.org/"}, {Slug: "l", URL: long[:1100]}}, "Tea https://example.org/", 1},
		{exchange.NetlifyRules, []link.Link{{Slug: "a/*", URL: "https://example.org/b", Forward: link.Forward{Fixed: true}}}, "/a/* https://example.org/b 302", 0},
		{exchange.NetlifyRules, []link.Link{{Slug: "a", URL: "https://example.org/b", Status: 308}}, "/a https://example.org/b 301", 0},
		{exchange.YOURLSPlugin, []link.Link{{Slug: "a", URL: "https://example.org/b"}}, "source,target,hits\r\n/a/,https://example.org/b,0", 0},
		{exchange.YOURLSCSV, []link.Link{{Slug: "=cmd|'/c calc'!A1", URL: "https://example.org/b"}, {Slug: "=x", URL: "https://example.org/b", Title: "=1+1"}}, "keyword,url,title,timestamp,ip,clicks\r\n=x,https://example.org/b,'=1+1,0001-01-01 00:00:00,,0", 1},
	} {
		var out bytes.Buffer
		w, err := exchange.NewWriter(&out, one.format, func(d link.Domain) string { return "https://" + string(d) })
		if err != nil {
			t.Fatal(err)
		}
		for i := range one.links {
			l := &one.links[i]
			l.Domain = "go.example.com"
			if wrong := l.Normalize(link.DestinationPolicy{}); len(wrong) > 0 {
				t.Fatal(wrong)
			}
			if err := w.Write(l); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Flush(); err != nil {
			t.Fatal(err)
		}
		lines := slices.DeleteFunc(strings.Split(strings.TrimSpace(out.String()), "\n"), func(line string) bool {
			if len(line) > 1023 {
				t.Errorf("%s: a line of %d bytes", one.format, len(line))
			}
			return strings.HasPrefix(line, "#")
		})
		if strings.Join(lines, "\n") != one.want || w.Omitted().Count != one.left {
			t.Errorf("%s: %q, %d left out", one.format, lines, w.Omitted().Count)
		}
	}
}

// A time that a workbook has rounded up is still that of the existing link.
func TestMovedTimesMayBeRounded(t *testing.T) {
	t.Parallel()
	r, err := exchange.NewReader(strings.NewReader("slug,url,created_at\na,https://example.org/,2031-05-06T07:08:10Z"), exchange.Options{})
	if err != nil {
		t.Fatal(err)
	}
	row, err := r.Read()
	if err != nil {
		t.Fatal(err)
	}
	made := time.Date(2031, 5, 6, 7, 8, 9, 700_000_000, time.UTC)
	if r.Keep(&row.Link, &link.Link{CreatedAt: made}); !row.Link.CreatedAt.Equal(made) {
		t.Errorf("made at %v; want %v", row.Link.CreatedAt, made)
	}
}
