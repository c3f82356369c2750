package e2e_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"suodi/bench"
	"suodi/control/lib/await"
)

// oldSite is a file of rules and the server that they are for. Rule n leads to the host rN.example.org, or to /rN on the
// site itself, so that answers tell which rule was applied.
type oldSite struct {
	host  string
	apply string // the file's name, and for Apache how it is applied
	rules []oldRule
	head  []string // lines before the rules
	// origin is what its domain gets; "": none.
	origin string
	// pages are the paths at which the server has files.
	pages []string
}

type oldRule struct {
	text string
	path string // what visitors request, or the beginning of it
}

// movedSite is where destinations without a host lead.
const movedSite = "https://www.example.org"

// TestClusterMovedRules imports rules made from the documentation of Apache and nginx, and requests the same paths from
// these servers and from an edge. Answers may only differ for rules that the import's report names.
func TestClusterMovedRules(t *testing.T) {
	t.Parallel()
	compareMoved(t, "")
}

// TestClusterMovedSites does the same for domains with an origin, where the edge must also leave alone what the old
// server did not redirect.
func TestClusterMovedSites(t *testing.T) {
	t.Parallel()
	origin := httptest.NewServer(http.NotFoundHandler())
	defer origin.Close()
	compareMoved(t, origin.URL)
}

func movingSeed(t *testing.T) uint64 {
	t.Helper()
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("SUODI_SEED"), "1"), 10, 64)
	must(t, err)
	return seed
}

// makeSites returns sites of each kind, whose domains are to get an origin unless that is empty.
func (r ruleMaker) makeSites(origin string) (sites []oldSite) {
	for _, kind := range []struct {
		file  string
		sites int
		rule  func(to, path string) string
	}{
		{"alias.htaccess", 4, r.redirect},
		{"rewrite.htaccess", 8, r.rewrite},
		{"apache.map", 2, r.textMap},
		{"nginx.map", 4, r.nginxMap},
		{"nginx.conf", 6, r.nginxServer},
	} {
		for n := range kind.sites {
			host := fmt.Sprintf("s%d.%s.example", n, strings.ReplaceAll(kind.file, ".", "-"))
			site := oldSite{host: host, apply: kind.file, origin: origin}
			for n := range 16 {
				path := r.path(site.rules)
				isTaken := slices.ContainsFunc(site.rules, func(r oldRule) bool { return r.path == path })
				if isTaken && strings.HasPrefix(kind.file, "nginx") {
					path += fmt.Sprint("/", n) // nginx refuses duplicates
				}
				site.rules = append(site.rules, oldRule{kind.rule(r.destination(n), path), path})
			}
			if kind.file == "rewrite.htaccess" {
				site.head = []string{"RewriteEngine On", "RewriteBase " + r.of("/", "/sub/")}
			}
			sites = append(sites, site)
		}
	}
	return sites
}

// movedTally counts rules and answers.
type movedTally struct{ rules, refused, asked, named int }

func compareMoved(t *testing.T, origin string) {
	t.Helper()
	seed := movingSeed(t)
	sites := ruleMaker{rand.New(rand.NewPCG(seed, 0))}.makeSites(origin)
	c := newClusterOf(t, plainProgram, "--private-origins", "127.0.0.0/8")
	apache, nginx := startApache(t, sites), startNginx(t, sites)
	var tally movedTally
	for _, site := range sites {
		old := apache
		if strings.HasPrefix(site.apply, "nginx") {
			old = nginx
		}
		tally.compare(t, site, c.moveIn(site), connect(t, old), connect(t, "http://"+c.edge))
	}
	summary := fmt.Sprintf("seed %d: %d rules, of which %d are refused; %d answers, of which %d differ as the report says",
		seed, tally.rules, tally.refused, tally.asked, tally.named)
	if tally.rules <= 300 || 20*tally.refused > tally.rules || tally.named > tally.asked/2 {
		t.Error(summary)
	}
	t.Log(summary)
}

func (tally *movedTally) compare(t *testing.T, site oldSite, reported remarks, before, now *bench.Visitor) {
	t.Helper()
	for n, rule := range site.rules {
		tally.rules++
		if strings.Contains(reported[n], notImported) && !strings.Contains(reported[n], "never applied") {
			tally.refused++
			t.Logf("%s\n  %s", rule.text, reported[n])
		}
		for _, path := range pathsOf(rule.path) {
			there, here := answerOf(t, before, site.host, path), answerOf(t, now, site.host, path)
			by, instead := ruleOf(there), ruleOf(here)
			if by < 0 && (site.origin == "" || instead < 0) { // Short links also answer what resembles them.
				continue
			}
			tally.asked++
			switch {
			case here == there:
			case difference{site, reported, path, there, here, by, instead}.isNamed():
				tally.named++
			default:
				t.Errorf("%s, asked for %s, answers\n  %s by\n  %s\nbut the edge\n  %s by\n  %s\nReported: %s%s", site.apply, path,
					there, site.textOf(by), here, site.textOf(instead), reported[by], reported[instead])
			}
		}
	}
}

func (s oldSite) textOf(rule int) string {
	if rule < 0 {
		return "no rule"
	}
	return s.rules[rule].text
}

// remarks has what an import says of each rule; under wholeFile, of all of them.
type remarks map[int]string

const wholeFile = -2 // -1 is not a rule

// moveIn imports a site's rules as its owner would.
func (c *cluster) moveIn(site oldSite) remarks {
	c.t.Helper()
	c.want(http.StatusOK, c.call(http.MethodPut, "/v1/domains/"+site.host, fields{"origin": site.origin}, nil))
	name := site.apply
	if strings.HasSuffix(name, ".htaccess") {
		name = ".htaccess"
	}
	query := url.Values{"domain": {site.host}, "site": {movedSite}, "name": {name}}
	if site.origin != "" {
		query.Del("site")
	}
	if site.apply == "apache.map" || site.apply == "nginx.map" {
		query.Set("format", strings.ReplaceAll(site.apply, ".", "-"))
	}
	var job struct {
		Understood []string
		Problems   []struct {
			Row               int
			Failed            bool
			Slug, Field, Text string
		}
	}
	c.want(http.StatusOK, c.try(http.MethodPost, "/v1/imports?"+query.Encode(), "", source{"text/plain", strings.Join(site.lines(), "\n") + "\n"}, &job))
	last := len(site.head)
	ruleAt := map[int]int{} // by the line where it ends
	for n, rule := range site.rules {
		last += 1 + strings.Count(rule.text, "\n")
		ruleAt[last] = n
	}
	reported := remarks{wholeFile: strings.Join(job.Understood, "\n")}
	for _, problem := range job.Problems {
		text := problem.Text
		if problem.Failed {
			text = notImported + ": " + text
		}
		reported[ruleAt[problem.Row]] += text + "\n"
	}
	for _, text := range reported {
		if strings.Contains(text, "--fold-case") {
			reported[wholeFile] += "\n" + folded
			c.want(http.StatusOK, c.call(http.MethodPatch, "/v1/domains/"+site.host, fields{"fold_case": true}, nil))
			break
		}
	}
	c.link(fields{"domain": site.host, "slug": "all-is-in-force"})
	return reported
}

// What a report may say of a rule, beside the product's texts.
const (
	notImported = "not imported"
	folded      = "the domain ignores case"
)

// difference is one between the answers to a path: there by the rule by, here by the rule instead, -1 for none.
type difference struct {
	site              oldSite
	reported          remarks
	path, there, here string
	by, instead       int
}

// isNamed reports whether the import's report names just this difference.
func (d difference) isNamed() bool {
	asked, _, _ := strings.Cut(d.path, "?")
	path := func(rule int) string {
		if rule < 0 {
			return ""
		}
		return (&url.URL{Path: d.site.rules[rule].path}).EscapedPath()
	}
	for _, one := range []struct {
		rule  int
		text  string
		about func() bool
	}{
		{d.by, "there, which servers decode", func() bool {
			return d.sameBut(func(to string) string { return strings.ReplaceAll(to, "%2F", "/") })
		}},
		{d.by, notImported, func() bool { return d.instead != d.by }},
		{wholeFile, folded, func() bool {
			return d.instead != d.by && !strings.HasPrefix(asked, path(d.instead)) && strings.HasPrefix(strings.ToLower(asked), strings.ToLower(path(d.instead)))
		}},
		{wholeFile, "/new//page", func() bool {
			return d.sameBut(func(to string) string { return twoSlashes.ReplaceAllString(to, "$1/") })
		}},
		{wholeFile, "links match both", func() bool { return strings.HasSuffix(asked, "/") && asked == path(d.instead)+"/" }},
		{wholeFile, "links ignore a slash", func() bool { return asked == path(d.instead)+"/" }},
		{wholeFile, "that path itself", func() bool {
			return d.by < 0 && strings.EqualFold(strings.TrimSuffix(asked, "/"), path(d.instead))
		}},
		{wholeFile, "the longest wins", func() bool { return d.instead != d.by && strings.HasPrefix(path(d.instead), path(d.by)) }},
		{d.by, "Apache adds the rest of the path", func() bool { return strings.HasPrefix(d.there, d.here) }},
		{d.by, "escapes more characters in the rest of the path", func() bool {
			return d.sameBut(func(to string) string { return strings.ReplaceAll(unescaped(to), "+", " ") })
		}},
		{d.by, "escapes the visitor's query twice", func() bool { return d.sameBut(unescaped) }},
		{d.by, "Apache adds the visitor's query", func() bool {
			return d.sameBut(func(to string) string {
				parts := strings.FieldsFunc(to, func(c rune) bool { return strings.ContainsRune("?#&", c) })
				slices.Sort(parts)
				return strings.Join(parts, " ")
			})
		}},
		{d.by, "longer paths that begin with the same letters", func() bool { return d.instead != d.by && !strings.HasPrefix(asked+"/", path(d.by)+"/") }},
		{d.by, "gets a second slash", func() bool {
			return d.sameBut(func(to string) string { return twoSlashes.ReplaceAllString(to, "$1/") })
		}},
		{d.instead, "which the old server tried first", func() bool { return d.instead != d.by }},
		{d.by, "with just a trailing slash", func() bool { return strings.HasSuffix(asked, "/") }},
		{d.instead, "with just a trailing slash", func() bool { return strings.HasSuffix(asked, "/") }},
	} {
		if strings.Contains(d.reported[one.rule], one.text) && one.about() {
			return true
		}
	}
	return false
}

// sameBut reports whether the answers are the same after a change to both, which stays: a report may name several
// differences.
func (d *difference) sameBut(change func(string) string) bool {
	d.there, d.here = change(d.there), change(d.here)
	return d.there == d.here
}

// unescaped decodes a text until nothing is left to decode.
func unescaped(text string) string {
	plain, err := url.PathUnescape(text)
	if err != nil || plain == text {
		return text
	}
	return unescaped(plain)
}

var twoSlashes = regexp.MustCompile(`([^:])//+`)

var appliedRule = regexp.MustCompile(`^\d+ https?://(?:www\.example\.org/)?r(\d+)\b`)

// ruleOf returns which rule an answer tells of, -1 for none.
func ruleOf(answer string) int {
	found := appliedRule.FindStringSubmatch(answer)
	if found == nil {
		return -1
	}
	n, err := strconv.Atoi(found[1])
	if err != nil {
		return -1
	}
	return n
}

var (
	bareHost  = regexp.MustCompile(`^(https?://[^/?#]+)([?#]|$)`)
	hexDigits = regexp.MustCompile(`%[0-9a-fA-F]{2}`)
)

func connect(t *testing.T, server string) *bench.Visitor {
	t.Helper()
	v, err := bench.NewVisitor(server, patience)
	must(t, err)
	t.Cleanup(func() { _ = v.Close() }) // the server may have closed it already
	return v
}

// answerOf returns status and destination, without differences that no browser makes.
func answerOf(t *testing.T, v *bench.Visitor, host, path string) string {
	t.Helper()
	answer, err := v.Visit(bench.Visit{Host: host, Target: path, UserAgent: browser})
	if err != nil {
		t.Fatalf("visit of %s%s: %v", host, path, err)
	}
	if answer.Status == http.StatusSeeOther {
		answer.Status = http.StatusFound
	}
	to := strings.Replace(answer.Location, "http://"+host, movedSite, 1)
	if strings.HasPrefix(to, "/") {
		to = movedSite + to
	}
	to = bareHost.ReplaceAllString(to, "$1/$2")
	to = hexDigits.ReplaceAllStringFunc(to, strings.ToUpper)
	return fmt.Sprint(answer.Status, " ", strings.ReplaceAll(to, " ", "%20"))
}

// pathsOf returns requests that a rule for a path may answer.
func pathsOf(path string) []string {
	escaped := (&url.URL{Path: path}).EscapedPath()
	return []string{
		escaped, escaped + "?x=1&y=%C3%BC", escaped + "/", escaped + "/b", escaped + "/b/c.pdf?x=1", escaped + "/b%20c", escaped + "/12",
		escaped + "er", strings.ToUpper(escaped), "/in" + escaped,
	}
}

// ruleMaker makes rules as the servers' documentation describes them.
type ruleMaker struct{ *rand.Rand }

func (r ruleMaker) of(choices ...string) string { return choices[r.IntN(len(choices))] }

// path returns a path for a rule; now and then one that an earlier rule is for, or one below.
func (r ruleMaker) path(before []oldRule) string {
	if len(before) > 0 && r.IntN(6) == 0 {
		return before[r.IntN(len(before))].path + r.of("", "/b")
	}
	return fmt.Sprint("/", r.of("tea", "Menu", "spring-fair", "café", "shop/oolong", "a.b", "two words", "2031/05"), r.IntN(900)+100, r.of("", "", ".html", ".php"))
}

// destination returns where a rule leads, without what visitors add.
func (r ruleMaker) destination(n int) string {
	return fmt.Sprintf(r.of("https://r%d.example.org", "https://r%d.example.org/", "https://r%d.example.org/new", "https://r%d.example.org/new/", "/r%d", "/r%d/"), n)
}

// redirect returns a directive of mod_alias.
func (r ruleMaker) redirect(to, path string) string {
	status := r.of("", "", "301 ", "302 ", "303 ", "307 ", "308 ", "permanent ", "temp ", "seeother ")
	if r.IntN(3) > 0 {
		if r.IntN(4) == 0 {
			to += r.of("?from=old", "#top")
		}
		return r.of("Redirect "+status, "Redirect "+status, "Redirect "+status, "RedirectPermanent ", "RedirectTemp ") + quoted(path) + " " + to
	}
	pattern := regexp.QuoteMeta(path)
	return "RedirectMatch " + status + r.of(
		quoted("^"+pattern+"$")+" "+to, quoted("^"+pattern+"/?$")+" "+to, quoted("^"+pattern+"/(.*)$")+" "+r.with(to, "$1"), quoted("^"+pattern+"(.*)$")+" "+r.with(to, "$1"),
		quoted("(?i)^"+pattern+"$")+" "+to, quoted(pattern)+" "+to, quoted("^"+pattern+"/.*")+" "+to, quoted("^"+pattern+"/([0-9]+)$")+" "+r.with(to, "$1"),
	)
}

// with adds what a group of a pattern matched to a destination.
func (r ruleMaker) with(to, group string) string {
	return to + r.of("/", "/", "-", "/-", "?q=", "?p=a/", "/x/") + group + r.of("", "", "", "/", ".html", "&y=2")
}

// rewrite returns a RewriteRule, and what it depends on.
func (r ruleMaker) rewrite(to, path string) string {
	pattern, group := "^"+regexp.QuoteMeta(path[1:]), ""
	switch r.IntN(9) {
	case 0, 1, 2:
		pattern += "$"
	case 3:
		pattern += "/?$"
	case 4, 5:
		pattern, group = pattern+"/(.*)$", "$1"
	case 6:
		pattern, group = pattern+r.of("/(.+)$", "(.*)$", "(/.*)?$", "/([0-9]+)$", "/([a-z]+)/(.*)$"), "$1"
	case 7:
		pattern = pattern[1:]
	case 8:
		pattern = "^(" + pattern[1:] + ")$"
	}
	if group != "" && r.IntN(5) > 0 {
		to = r.with(to, group)
	} else if r.IntN(3) == 0 {
		to += r.of("?from=old", "?", "#top", "?a=1#top", "/%{REQUEST_URI}", "?%{QUERY_STRING}")
	}
	flags := []string{r.of("R", "R=301", "R=302", "R=307", "R=308", "R=permanent", "r=301", "redirect=302", "R=seeother"), "L"}
	for _, flag := range []string{"NC", "QSA", "QSD", "NE", "END", "B"} {
		if r.IntN(6) == 0 {
			flags = append(flags, flag)
		}
	}
	rule := "RewriteRule " + quoted(pattern) + " " + to + " [" + strings.Join(flags, ",") + "]"
	if r.IntN(8) == 0 {
		rule = r.of(
			"RewriteCond %{QUERY_STRING} ^x=1", "RewriteCond %{REQUEST_URI} !\\.pdf$", "RewriteCond %{HTTP_HOST} ^www\\. [NC]", "RewriteCond %{REQUEST_FILENAME} !-f",
			"RewriteCond %{HTTP_USER_AGENT} Chrome", "RewriteCond %{REQUEST_METHOD} =POST", "RewriteCond %{HTTPS} off",
		) + " \\\n" + rule
		rule = strings.Replace(rule, " \\\n", "\n", 1)
	}
	return rule
}

// textMap returns a line of a text map of mod_rewrite.
func (r ruleMaker) textMap(to, path string) string {
	return strings.ReplaceAll(path[1:], " ", "-") + r.of(" ", "\t", "    ") + to + r.of("", "", "?from=old")
}

// nginxMap returns an entry of a map of $uri.
func (r ruleMaker) nginxMap(to, path string) string {
	pattern := regexp.QuoteMeta(path)
	return r.of(
		quoted(path)+" "+to, quoted(path)+" "+to, quoted(path)+" "+to+"?from=old", quoted("~^"+pattern+"$")+" "+to, quoted("~*^"+pattern+"$")+" "+to,
		quoted("~^"+pattern+"/(.*)$")+" "+quoted(r.with(to, "$1")), quoted("~^"+pattern+"(/.*)?$")+" "+quoted(r.with(to, "$1")), quoted("~"+pattern)+" "+to,
	) + ";"
}

// nginxServer returns a directive of a server.
func (r ruleMaker) nginxServer(to, path string) string {
	pattern := regexp.QuoteMeta(path)
	status := r.of("301", "302", "303", "307", "308")
	flag := r.of("permanent", "redirect")
	return r.of(
		"location = "+quoted(path)+" { return "+status+" "+to+"; }", "location = "+quoted(path)+" { return "+status+" "+to+"$is_args$args; }",
		"location = "+quoted(path)+" { return https://"+strings.TrimPrefix(strings.TrimPrefix(to, "https://"), "/")+"; }", "location "+quoted(path)+" { return "+status+" "+to+"; }",
		"location ^~ "+quoted(path+"/")+" { return "+status+" "+to+"; }", "location "+quoted(path+"/")+" { return "+status+" "+to+"$request_uri; }",
		"location ~* "+quoted("^"+pattern+"$")+" { return "+status+" "+to+"; }", "location ~ "+quoted("^"+pattern+"/(.*)$")+" { return "+status+" "+quoted(r.with(to, "$1"))+"; }",
		"rewrite "+quoted("^"+pattern+"$")+" "+to+" "+flag+";", "rewrite "+quoted("^"+pattern+"/?$")+" "+to+"? "+flag+";",
		"rewrite "+quoted("^"+pattern+"/(.*)$")+" "+quoted(r.with(to, "$1"))+" "+flag+";", "rewrite "+quoted(pattern)+" "+to+" "+flag+";",
	)
}

// quoted quotes a word with spaces.
func quoted(word string) string {
	if strings.ContainsAny(word, " {};") {
		return `"` + word + `"`
	}
	return word
}

// startServer starts another server, which is stopped at the end of the test, and returns its URL.
func startServer(t *testing.T, address, name string, args ...string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		path, err = exec.LookPath("/usr/sbin/" + name)
	}
	if err != nil {
		t.Fatalf("%v; .ci/deps installs it", err)
	}
	said, err := os.Create(filepath.Join(t.TempDir(), "said"))
	must(t, err)
	cmd := exec.Command(path, args...)
	cmd.Stdout, cmd.Stderr = said, said
	tie(cmd)
	must(t, cmd.Start())
	done := make(chan struct{})
	go func() {
		defer close(done)
		err = cmd.Wait()
	}()
	t.Cleanup(func() {
		_ = cmd.Process.Kill() // it may have ended
		<-done
	})
	await.Until(t, name+" listens", func() bool {
		select {
		case <-done:
			text, _ := os.ReadFile(said.Name()) // the other error matters
			t.Fatalf("%s exited at its start: %v\n%s", name, err, text)
		default:
		}
		conn, err := net.Dial("tcp", address)
		if err == nil {
			_ = conn.Close()
		}
		return err == nil
	})
	return "http://" + address
}

func write(t *testing.T, path string, lines []string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(t, os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o644))
}

func (s oldSite) lines() []string {
	lines := slices.Clone(s.head)
	for _, rule := range s.rules {
		lines = append(lines, rule.text)
	}
	return lines
}

func (s oldSite) writePages(t *testing.T, root string) {
	t.Helper()
	for _, page := range s.pages {
		write(t, filepath.Join(root, page), []string{"a living page"})
	}
}

func startApache(t *testing.T, sites []oldSite) string {
	t.Helper()
	dir, address := serverFolder(t), freeAddress(t)
	config := []string{
		"ServerRoot " + dir, "ServerName old.example", "Listen " + address, "PidFile apache.pid", "ErrorLog apache.log", "Mutex file:" + dir + " default",
		"User nobody", "Group nogroup",
	}
	for _, module := range []string{"mpm_event", "authz_core", "alias", "rewrite"} {
		config = append(config, "LoadModule "+module+"_module /usr/lib/apache2/modules/mod_"+module+".so")
	}
	config = append(config, "<Directory "+dir+">", "AllowOverride All", "Options FollowSymLinks", "Require all granted", "</Directory>")
	for _, site := range sites {
		root := filepath.Join(dir, site.host)
		config = append(config, "<VirtualHost *>", "ServerName "+site.host, "DocumentRoot "+root)
		if site.apply == "apache.map" {
			write(t, filepath.Join(root, "map"), site.lines())
			config = append(config, "RewriteEngine On", "RewriteMap to txt:"+root+"/map", "RewriteCond ${to:$1} .", "RewriteRule ^/(.*)$ ${to:$1} [R,L,UnsafeAllow3F]")
		} else {
			write(t, filepath.Join(root, ".htaccess"), site.lines())
			site.writePages(t, root)
		}
		config = append(config, "</VirtualHost>")
	}
	write(t, filepath.Join(dir, "apache.conf"), config)
	return startServer(t, address, "apache2", "-X", "-f", filepath.Join(dir, "apache.conf"))
}

func startNginx(t *testing.T, sites []oldSite) string {
	t.Helper()
	dir, address := serverFolder(t), freeAddress(t)
	config := []string{
		"daemon off; master_process off; pid nginx.pid; error_log stderr; events {}", "http { access_log off; map_hash_bucket_size 1024; server_names_hash_bucket_size 128;",
		"absolute_redirect on; port_in_redirect off;",
	}
	for n, site := range sites {
		file := filepath.Join(dir, site.host)
		server := "server { listen " + address + "; server_name " + site.host + "; "
		switch site.apply {
		case "nginx.map":
			write(t, file, site.lines())
			config = append(config, fmt.Sprintf("map $uri $to%d { include %s; } %s if ($to%[1]d) { return 302 $to%[1]d; } location / { return 404; } }", n, file, server))
		case "nginx.conf":
			write(t, file, site.lines())
			site.writePages(t, file+".pages")
			config = append(config, server+"root "+file+".pages; include "+file+"; }")
		}
	}
	write(t, filepath.Join(dir, "nginx.conf"), append(config, "}"))
	return startServer(t, address, "nginx", "-p", dir, "-c", filepath.Join(dir, "nginx.conf"))
}

// serverFolder returns a folder that servers can read as another user.
func serverFolder(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for _, one := range []string{dir, filepath.Dir(dir)} {
		must(t, os.Chmod(one, 0o755))
	}
	return dir
}
