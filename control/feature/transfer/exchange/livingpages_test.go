package exchange_test

import (
	"strings"
	"testing"
)

// The last row of each file must say why it takes no page.
func TestWhatNeverAnsweredForTheSiteTakesNoPage(t *testing.T) {
	t.Parallel()
	const (
		site   = "server { server_name shop.example; listen 443 ssl; location / { proxy_pass http://a; } }\n"
		unused = "did not use for this site"
	)
	for _, c := range []struct{ name, text, last string }{
		{"certbot.conf", site + "server { if ($host = shop.example) { return 301 https://$host$request_uri; }\n" +
			"listen 80; listen [::]:80; server_name shop.example; return 404; }", "is for visits without HTTPS"},
		{"a.conf", "server { listen 80 default_server; server_name _; return 403; }\n" + site, unused},
		{"a.conf", "http { " + site + "server { listen 443 ssl; return 301 https://example.org/; } }", unused},
		{"a.conf", site + "server { server_name old.example; return 410; }", unused},
		{"a.conf", "location /a/ { error_page 404 = @app; return 404; }", "returns an error"},
		{"a.conf", "location /a/ { include office.conf; deny all; }", "refuses visitors"},
		{".htaccess", "RewriteEngine Off\nRewriteRule ^a/(.*) /x/$1 [R=301,L]", "comes after RewriteEngine Off"},
		{".htaccess", "<IfModule !mod_rewrite.c>\nRedirectMatch 307 ^/$ /index.php/\n</IfModule>", "is inside <IfModule !"},
	} {
		moved, err := move(t, c.name, c.text)
		if err != nil {
			t.Fatalf("%s: %v", c.text, err)
		}
		if got := said(moved.rows[len(moved.rows)-1]); !strings.Contains(got, c.last) || len(moved.sets) > 0 {
			t.Errorf("%s\ngot  %s, and %d rule sets\nwant %s", c.text, got, len(moved.sets), c.last)
		}
	}
}

func TestServersThatAnsweredForTheSiteAreImported(t *testing.T) {
	t.Parallel()
	const plain, moves = "server { listen 80; server_name shop.example; }\n", " location = /a { return 301 /b; } }"
	for _, text := range []string{
		plain + "server { listen 443 ssl default_server;" + moves,
		plain + "server { server_name www.shop.example; server_name shop.example; listen 80; listen 443;" + moves,
		"server { listen 443 ssl; server_name shop.example; }\nserver { listen 8080; server_name shop.example;" + moves,
		"server { listen 80; server_name old.example;" + moves,
	} {
		moved, err := move(t, "nginx.conf", text)
		if err != nil || said(moved.rows[0]) != "shop.example/a[] /b" {
			t.Errorf("%s: %v, %v", text, moved.rows, err)
		}
	}
}

func TestStatusThatHandsOnIsAnException(t *testing.T) {
	t.Parallel()
	moved, err := move(t, "nginx.conf", `server {
  error_page 418 = @app;
  location /a/ { return 301 /x; }
  location /a/b { return 418; }
  location /a/c { return 404; error_page 404 =200 /index.html; }
}`)
	if err != nil || len(moved.sets) != 1 {
		t.Fatalf("%v: %s", err, said(moved.rows[0]))
	}
	if got := strings.Join(moved.answers([]string{"/a/a", "/a/b", "/a/c"}), ","); got != "301 /x,," {
		t.Errorf("the rules answer %q", got)
	}
}

func TestRedirectionsPartialPatternsAreNamed(t *testing.T) {
	t.Parallel()
	for source, isNamed := range map[string]bool{"^/a": true, "/a/(.*)": true, "^/a/(.*)": false, `^/a\d$`: false} {
		moved, err := move(t, "r.csv", "source,target,regex,code,type,hits,title,status\n"+source+",/b,1,301,url,0,,active")
		if err != nil || strings.Contains(said(moved.rows[0]), "a part of an address") != isNamed {
			t.Errorf("%s: %v, %v", source, moved.rows, err)
		}
	}
}

func TestCaddysOtherHandlesAreExceptions(t *testing.T) {
	t.Parallel()
	moved, err := move(t, "Caddyfile", `shop.example {
  @pictures path *.png
  handle {
    redir https://example.org/
  }
  handle /app/* {
    reverse_proxy app
  }
  handle /app/old/* {
    redir /app/
  }
  handle_path /app/old/files/* {
    file_server
  }
  handle @pictures {
    file_server
  }
}`)
	if err != nil || len(moved.sets) != 1 {
		t.Fatalf("%v: %s", err, said(moved.rows[0]))
	}
	got := moved.answers([]string{"/a", "/app/a", "/app/old/a", "/app/old/files/a", "/a.png"})
	if strings.Join(got, ",") != "302 https://example.org/,,302 /app/,," {
		t.Errorf("the rules answer %q", got)
	}
}

func TestEntriesOfMapsForSomePathsAreNamed(t *testing.T) {
	t.Parallel()
	const use = "if ($to) { return 301 $to; }"
	for server, isNamed := range map[string]bool{
		use + " location /a { root /srv; }":                     false,
		"location /a { root /srv; } location / { " + use + " }": true,
		"location /a { try_files $to =404; }":                   true,
	} {
		moved, err := move(t, "nginx.conf", "map $uri $to { /a/b /c; }\nserver { "+server+" }")
		if err != nil || strings.Contains(said(moved.rows[0]), "is in a map") != isNamed {
			t.Errorf("%s: %v, %v", server, moved.rows, err)
		}
	}
}

func TestTooManyHandlesHoldBackTheirRedirects(t *testing.T) {
	t.Parallel()
	pages := strings.Repeat("handle /a/* {\nfile_server\n}\n", 300)
	moved, err := move(t, "Caddyfile", "shop.example {\n"+pages+"handle /b/* {\nredir /x\n}\n}")
	if err != nil || !strings.Contains(said(moved.rows[0]), "is held back") {
		t.Errorf("%v, %v", moved.rows, err)
	}
}

func TestStatusOfAMapIsNamed(t *testing.T) {
	t.Parallel()
	moved, err := move(t, "nginx.conf", "map $uri $to { /a /c; }\nserver { if ($to) { return 301 $to; } }")
	if err != nil || !strings.Contains(said(moved.rows[1]), "default status and not with this one") {
		t.Errorf("%v, %v", moved.rows, err)
	}
}
