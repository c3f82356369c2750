package peer

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"suodi/control/protocol/feed/feedpb"
)

// write writes a file into the server's folder.
func (s Setup) write(name string, content string) error {
	return os.WriteFile(filepath.Join(s.Dir, name), []byte(content), 0o600)
}

// writeLinks writes a line for each link.
func (s Setup) writeLinks(name, format string) (err error) {
	f, err := os.OpenFile(filepath.Join(s.Dir, name), os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	w := bufio.NewWriterSize(f, 1<<20)
	err = visitLinks(s.Links, func(path, location string) error {
		_, err := fmt.Fprintf(w, format, path, location)
		return err
	})
	return errors.Join(err, w.Flush())
}

// nginxPasses sends the origin the headers that an edge does, and keeps large answers off the disk.
const nginxPasses = `if ($to != "") { return 302 $to; }
			proxy_pass http://site; proxy_http_version 1.1; proxy_max_temp_file_size 0;
			proxy_set_header Connection ""; proxy_set_header Host $host; proxy_set_header X-Forwarded-Host $host;
			proxy_set_header X-Forwarded-For $remote_addr; proxy_set_header X-Real-IP $remote_addr;
			proxy_set_header X-Forwarded-Proto $scheme;`

// nginxUser names root as root's user, since the group that a build names by default may not exist.
func nginxUser() string {
	if os.Geteuid() != 0 {
		return ""
	}
	return "user root root;\n"
}

// nginx is configured only for redirects. Smaller buffers, postpone_output 0 and no lingering
// close were tried: it then answers a third fewer visits.
func nginx(self string) Server {
	return Server{
		Name: "nginx", Passes: true, WayOut: "make deps; or apt-get install nginx-light", versionFlag: "-V",
		// A distribution's may have an OpenSSL without the browsers' key exchange; make deps gets a current one.
		find: inPath(filepath.Join(filepath.Dir(self), "../.tools/nginx/sbin/nginx"), "nginx", "/usr/sbin/nginx"),
		prepare: func(s Setup) ([]string, error) {
			secure := ""
			if s.Secure != "" {
				secure = fmt.Sprintf(`listen %s ssl backlog=4096;
		ssl_certificate %s; ssl_certificate_key %s;
		ssl_protocols TLSv1.3; ssl_session_tickets on; ssl_session_cache shared:s:16m;`, s.Secure, s.Chain, s.Key)
			}
			upstream, answer := "", `if ($to = "") { return 404; } return 302 $to;`
			if s.Origin != "" {
				upstream = "upstream site { server " + s.Origin + "; keepalive 256; keepalive_requests 1000000000; }"
				answer = nginxPasses
			}
			config := nginxUser() + fmt.Sprintf(`daemon off; master_process off; worker_processes 1;
pid %[1]s/nginx.pid; error_log stderr crit;
worker_rlimit_nofile 65536;
events { worker_connections 32768; multi_accept on; }
http {
	access_log off; server_tokens off; keepalive_requests 1000000000; keepalive_timeout 75s; etag off;
	client_body_temp_path %[1]s/body; proxy_temp_path %[1]s/proxy; fastcgi_temp_path %[1]s/fastcgi; uwsgi_temp_path %[1]s/uwsgi; scgi_temp_path %[1]s/scgi;
	map_hash_max_size %[2]d; map_hash_bucket_size 256;
	map $uri $to { include %[1]s/links.map; }
	%[6]s
	server {
		listen %[3]s backlog=4096;
		%[4]s
		server_name %[5]s;
		location / {
			%[7]s
		}
	}
}
`, s.Dir, max(2048, 2*s.Links), s.Plain, secure, Host, upstream, answer)
			err := errors.Join(s.write("nginx.conf", config), s.writeLinks("links.map", "%s \"%s\";\n"))
			return []string{"-p", s.Dir, "-e", "stderr", "-c", filepath.Join(s.Dir, "nginx.conf")}, err
		},
	}
}

// haproxy does not busy-poll, which would occupy the core that all servers share; other sizes of
// buffers and queues made no difference.
func haproxy() Server {
	return Server{
		Name:        "haproxy",
		versionFlag: "-vv",
		WayOut:      "apt-get install haproxy",
		find:        inPath("haproxy", "/usr/sbin/haproxy"),
		prepare: func(s Setup) ([]string, error) {
			secure := ""
			if s.Secure != "" {
				secure = fmt.Sprintf("bind %s ssl crt %s ssl-min-ver TLSv1.3 alpn http/1.1 backlog 4096", s.Secure, s.Cert)
			}
			config := fmt.Sprintf(`global
  nbthread 1
  maxconn 4096
  tune.ssl.cachesize 100000
defaults
  mode http
  timeout client 75s
  timeout http-request 10s
  timeout http-keep-alive 75s
  timeout connect 5s
  timeout server 5s
frontend redirects
  bind %s backlog 4096
  %s
  http-request set-var(txn.to) path,map_str(%s/links.map)
  http-request redirect location %%[var(txn.to)] code 302 if { var(txn.to) -m found }
  http-request return status 404
`, s.Plain, secure, s.Dir)
			err := errors.Join(s.write("haproxy.cfg", config), s.writeLinks("links.map", "%s %s\n"))
			return []string{"-db", "-f", filepath.Join(s.Dir, "haproxy.cfg")}, err
		},
	}
}

func caddy() Server {
	return Server{
		Name: "caddy", versionFlag: "version", WayOut: "apt-get install caddy", Most: 1000, find: inPath("caddy"),
		Note: "its map is searched linearly on every visit, so it has only 1,000 links, and all visits go to them",
		prepare: func(s Setup) ([]string, error) {
			secure := ""
			if s.Secure != "" {
				secure = fmt.Sprintf(`https://%s {
	tls %s %s {
		protocols tls1.3
		alpn http/1.1
	}
	import redirects
}
`, listener(s.Secure), s.Chain, s.Key)
			}
			config := fmt.Sprintf(`{
	admin off
	auto_https off
	default_sni %[4]s
	log {
		level ERROR
	}
}
(redirects) {
	bind 127.0.0.1
	map {path} {to} {
		import %[1]s/links.map
	}
	redir {to} 302
}
http://%[2]s {
	import redirects
}
%[3]s`, s.Dir, listener(s.Plain), secure, Host)
			err := errors.Join(s.write("Caddyfile", config), s.writeLinks("links.map", "%s \"%s\"\n"))
			return []string{"run", "--adapter", "caddyfile", "--config", filepath.Join(s.Dir, "Caddyfile")}, err
		},
	}
}

// listener returns ":port" of an address: as a Caddy site, it answers every host.
func listener(address string) string { return address[strings.LastIndexByte(address, ':'):] }

// BareCommand is the command of this program that answers every visit in the same way. Its
// arguments are the plain address and, for TLS, another address and the files of the
// certificate chain and the key.
const BareCommand = "bare-server"

func bare(self string) Server {
	return Server{
		Name: "fasthttp", Constant: true, find: func() (string, error) { return self, nil },
		Note: "always the same Location, without a lookup: the upper limit for a Go server on fasthttp",
		prepare: func(s Setup) ([]string, error) {
			args := []string{BareCommand, s.Plain}
			if s.Secure != "" {
				args = append(args, s.Secure, s.Chain, s.Key)
			}
			return args, nil
		},
	}
}

// Another returns an edge of another version for comparison.
func Another(program string) Server {
	s := suodi(program)
	s.Name, s.WayOut = "another", "" // the path is given
	s.find = func() (string, error) {
		_, err := os.Stat(program)
		return program, err
	}
	return s
}

// Uncounted returns our edge without statistics, which nginx does not keep either without an
// access log.
func Uncounted(self string) Server {
	s := suodi(self)
	prepare := s.prepare
	s.Name, s.Note = "suodi, no clicks", "suodi without statistics, which the other servers do not collect"
	s.prepare = func(setup Setup) ([]string, error) {
		args, err := prepare(setup)
		return append(args, "--clicks=false"), err
	}
	return s
}

func suodi(self string) Server {
	return Server{
		Name: "suodi", versionFlag: "--version", Passes: true, WayOut: "make build",
		find: func() (string, error) {
			beside := filepath.Join(filepath.Dir(self), "suodi-edge")
			if _, err := os.Stat(beside); !errors.Is(err, fs.ErrNotExist) {
				return beside, err
			}
			return inPath("suodi-edge")()
		},
		prepare: func(s Setup) ([]string, error) {
			data := filepath.Join(s.Dir, "data")
			// Nothing listens on port 1: the edge serves its links from disk.
			args := []string{
				"--data", data, "--listen", s.Plain, "--admin", cmp.Or(s.Admin, "127.0.0.1:0"),
				"--upstream", cmp.Or(s.Upstream, "127.0.0.1:1"), "--log-level", "error",
			}
			if s.Secure != "" {
				args = append(args, "--tls", s.Secure, "--certificates", s.Chain+":"+s.Key)
			}
			if s.Upstream != "" {
				return args, nil
			}
			var origin *feedpb.Origin
			if s.Origin != "" {
				origin = &feedpb.Origin{Url: "http://" + s.Origin}
				args = append(args, "--private-origins", "127.0.0.1")
			}
			return args, fill(filepath.Join(data, "table"), s.Links, origin, s.workerToken)
		},
	}
}
