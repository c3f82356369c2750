package e2e_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"suodi/bench"
)

var movedFiles = flag.Int("moved-files", 10, "how many files TestClusterMovedPages generates")

// The generated files have few words, so that their rules meet each other and the living pages.
var (
	folders = []string{
		"/shop", "/shop/cart", "/shop/cart/old", "/blog", "/blog/sale", "/img", "/events", "/.hidden",
	}
	leaves = []string{
		"", "/", "s", "/tea", "/12", "/a.html", "/b.html", "/a.php", "/b.php", "/logo.png", "/ginger",
	}
	livingPages = []string{
		frontPage, "/shop/a.html", "/shop/cart/a.php", "/shop/cart/tea", "/blog/a.php", "/blog/sale/a.html", "/blog/12",
		"/img/logo.png", "/events/ginger", "/.hidden/a.html", "/robots.txt",
	}
)

const (
	// frontPage is where requests are rewritten to.
	frontPage = "/front.app"
	// leftAlone is the answer of a server that has neither redirected nor refused.
	leftAlone = "left alone"
)

// TestClusterMovedPages imports files in which redirects have exceptions, and asks Apache, nginx and an edge in front
// of the same pages. The edge never takes what the old server left alone, and differs elsewhere only at named rows.
func TestClusterMovedPages(t *testing.T) {
	t.Parallel()
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !slices.Contains(livingPages, withOneSlash(r.URL.Path)) {
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(origin.Close)
	maker := ruleMaker{rand.New(rand.NewPCG(movingSeed(t), 1))}
	var sites []oldSite
	for n := range *movedFiles {
		sites = append(sites, maker.siteWithPages(n, origin.URL))
	}
	for some := range slices.Chunk(sites, sitesPerCluster) {
		t.Run(some[0].host, func(t *testing.T) {
			t.Parallel()
			compareSitesWithPages(t, some)
		})
	}
}

// sitesPerCluster keeps their rule sets within the filters that a cluster may have in force.
const sitesPerCluster = 50

func compareSitesWithPages(t *testing.T, sites []oldSite) {
	t.Helper()
	c := newClusterOf(t, plainProgram, "--private-origins", "127.0.0.0/8")
	servers := map[string]string{"rewrite.htaccess": startApache(t, sites), "nginx.conf": startNginx(t, sites)}
	var tally movedTally
	for _, site := range sites {
		tally.comparePages(t, site, c.moveIn(site), connect(t, servers[site.apply]), connect(t, "http://"+c.edge))
	}
	summary := fmt.Sprintf("seed %d: %d files, %d rules, of which %d are refused; %d answers, of which %d differ at named rows",
		movingSeed(t), len(sites), tally.rules, tally.refused, tally.asked, tally.named)
	if 4*tally.refused > tally.rules || 10*tally.named > tally.asked {
		t.Error(summary)
	}
	t.Log(summary)
}

func (tally *movedTally) comparePages(t *testing.T, site oldSite, reported remarks, before, now *bench.Visitor) {
	t.Helper()
	namesRefusal := false
	for n, rule := range site.rules {
		tally.rules++
		if strings.Contains(reported[n], notImported) && strings.Contains(rule.text, "example.org") {
			tally.refused++
		}
		namesRefusal = namesRefusal || reported[n] != "" && refusingRule.MatchString(rule.text)
	}
	var unnamed []string
	for _, path := range pathsAmongPages() {
		there, here := pageAnswerOf(t, before, site.host, path), pageAnswerOf(t, now, site.host, path)
		tally.asked++
		isRefusal := there != leftAlone && ruleOf(there) < 0
		switch {
		case there == here:
		case there != leftAlone && reported[ruleOf(there)]+reported[ruleOf(here)] != "", isRefusal && namesRefusal:
			tally.named++
		default:
			unnamed = append(unnamed, fmt.Sprintf("%s: %s, but the edge: %s", path, there, here))
		}
	}
	if len(unnamed) > 0 {
		t.Errorf("%s:\n%s\nReported: %v\n%d answers differ:\n%s", site.host, strings.Join(site.lines(), "\n"),
			reported, len(unnamed), strings.Join(unnamed[:min(len(unnamed), 5)], "\n"))
	}
}

var (
	refusingRule = regexp.MustCompile(`deny all|410|\[[FG]\]`)
	slashes      = regexp.MustCompile(`//+`)
)

func withOneSlash(path string) string { return slashes.ReplaceAllString(path, "/") }

// pageAnswerOf is answerOf, with one answer for all pages, and without the doubled slashes that every report names.
func pageAnswerOf(t *testing.T, v *bench.Visitor, host, path string) string {
	t.Helper()
	answer := answerOf(t, v, host, path)
	switch {
	case answer == "200 " || answer == "404 ":
		return leftAlone
	case strings.Contains(path, "//"):
		return twoSlashes.ReplaceAllString(answer, "$1/")
	}
	return answer
}

func pathsAmongPages() []string {
	paths := []string{"/", "/?keep=1", "/robots.txt", "/favicon.ico", "/.well-known/security.txt"}
	for _, folder := range folders {
		for _, leaf := range leaves {
			paths = append(paths, folder+leaf)
		}
		paths = append(paths, "/de"+folder, "/de"+folder+"/tea", folder+"/tea?keep=1", folder+"/a.html?x=1",
			"/"+folder, "/"+folder+"/a.html", folder+"//tea", folder+"//a.php")
	}
	return paths
}

// siteWithPages returns a site of Apache or nginx, in turns.
func (r ruleMaker) siteWithPages(number int, origin string) oldSite {
	site := oldSite{host: fmt.Sprintf("p%d.example", number), origin: origin, pages: livingPages}
	site.apply, site.head = "rewrite.htaccess", []string{"RewriteEngine On", `RewriteRule ^front\.app$ - [L]`}
	rule := r.apacheAmongPages
	if number%2 == 1 {
		site.apply, rule = "nginx.conf", r.nginxAmongPages
		site.head = []string{servesFiles, "location = " + frontPage + " { " + servesFiles + " }"}
	}
	for len(site.rules) < 10 {
		text, place := rule(fmt.Sprintf("https://r%d.example.org", len(site.rules)), len(site.rules))
		isTaken := place != "" && slices.ContainsFunc(site.rules, func(r oldRule) bool { return r.path == place })
		if !isTaken { // nginx refuses duplicates.
			site.rules = append(site.rules, oldRule{text, place})
		}
	}
	return site
}

// words returns a long list of alternatives, of which the last is asked for.
func (r ruleMaker) words() string {
	var words []string
	for range 30 + r.IntN(60) {
		word := r.of("sen", "oo", "dar", "ma", "roi") + r.of("cha", "long", "jee", "bos")
		words = append(words, word+fmt.Sprint(r.IntN(99)))
	}
	return "(" + strings.Join(append(words, "ginger"), "|") + ")"
}

// pathPattern returns an expression for some paths, and what a destination may add of its groups.
func (r ruleMaker) pathPattern() (pattern, rest string) {
	folder := regexp.QuoteMeta(r.of(folders...))
	choices := [][2]string{
		{"^" + folder + "/(.*)$", "/x/$1"},
		{"^" + folder + "(/.*)?$", "/x$1"},
		{"^" + folder + r.of("", "/", "$", "/$", "/?$", `/a\.html$`, "/tea$", `/a\.php$`), "/"},
		{"^" + folder + "/([0-9]+)$", "/n/$1"},
		{"^" + folder + "/" + r.words() + "$", "/w/$1"},
		{r.of("sale", "cart/", "tea$", `\.php$`, `\.(png|html)$`, `/\.`), "/"},
	}
	choice := choices[r.IntN(len(choices))]
	return choice[0], choice[1]
}

// apacheAmongPages returns a redirect, a refusal or an exception of an .htaccess file.
func (r ruleMaker) apacheAmongPages(to string, number int) (text, place string) {
	whole, rest := r.pathPattern()
	pattern := strings.Replace(whole, "^/", "^", 1)
	if number > 6 && r.IntN(4) == 0 {
		pattern, rest = "^(.*)$", "/all/$1"
	}
	condition := ""
	if r.IntN(3) == 0 {
		condition = "RewriteCond " + r.of("%{REQUEST_FILENAME} !-f", "%{REQUEST_FILENAME} !-f", "%{QUERY_STRING} keep",
			"%{REQUEST_URI} !^"+r.of(folders...)+"/", `%{REQUEST_URI} \.html$`, "%{REMOTE_ADDR} ^127") + "\n"
	}
	switch r.IntN(12) {
	case 0, 1:
		return condition + "RewriteRule " + pattern + r.of(" - [L]", " "+frontPage+" [L]"), ""
	case 2:
		return "RewriteCond %{REQUEST_FILENAME} -f\nRewriteRule " + r.of("^", ".", pattern) + " - [L]", ""
	case 3:
		return condition + "RewriteRule " + pattern + r.of(" - [G]", " - [F]"), ""
	case 4:
		slash := r.of("", "/")
		return "Redirect 301 " + r.of(folders...) + slash + " " + to + "/new" + slash, ""
	case 5:
		return "RedirectMatch 301 " + whole + " " + to + "/", ""
	}
	return condition + "RewriteRule " + pattern + " " + to + rest + " [R=301,L]", ""
}

const servesFiles = "try_files $uri =404;"

// nginxAmongPages returns a directive of a server, and the place that no other location may have.
func (r ruleMaker) nginxAmongPages(to string, number int) (text, place string) {
	pattern, rest := r.pathPattern()
	if r.IntN(7) == 0 {
		replacement := r.of(to+rest+" permanent", to+rest+" permanent", frontPage+" last")
		return "rewrite " + pattern + " " + replacement + ";", ""
	}
	place = r.of(append([]string{""}, folders...)...) + r.of("/", "/", "")
	if place == "" {
		place = "/"
	}
	head, all := r.of("", "", "^~ ")+place, r.of("/", "$request_uri")
	switch r.IntN(6) {
	case 0:
		place = "= " + r.of(folders...) + r.of(leaves...)
		head = place
	case 1, 2:
		head, place, all = "~ "+pattern, "", rest
	}
	redirect := "return 301 " + to + all + ";"
	fallback := fmt.Sprintf("try_files $uri @old%d; } location @old%[1]d { return 301 %s/;", number, to)
	return "location " + head + " { " + r.of(
		redirect, redirect, redirect, redirect, servesFiles, servesFiles,
		"return 200;", "deny all;", "return 410;", fallback,
		"if (!-f $request_filename) { "+redirect+" } "+servesFiles,
		"if ($args ~ keep) { return 200; } return 301 "+to+"/;",
		"if ($remote_addr = 127.0.0.1) { return 200; } return 301 "+to+"/;",
		"rewrite "+pattern+" "+to+rest+" permanent; "+servesFiles,
		"return 301 "+to+"/; "+r.nested(head),
	) + " }", place
}

// nested returns a location that serves pages within another, where nginx allows one.
func (r ruleMaker) nested(outer string) string {
	if strings.HasPrefix(outer, "=") {
		return ""
	}
	return `location ~ \.` + r.of("php", "html") + "$ { " + servesFiles + " }"
}
