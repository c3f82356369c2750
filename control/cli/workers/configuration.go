package workers

import (
	"fmt"
	"regexp"
	"strings"

	"golang.org/x/net/publicsuffix"
)

// compatibilityDate selects the behaviour of the Workers runtime that the shell was tested with.
const compatibilityDate = "2026-06-01"

// deployment is what the runtimes' configurations say.
type deployment struct {
	Name    string   `json:"name"`
	Domains []string `json:"domains"`
	Edges   []string `json:"edges"`
	Listen  string   `json:"listen"`
}

// quote returns a string literal that TOML and Cap'n Proto read alike. They spell control characters differently, so
// the text must have none: names, domains and addresses are checked before.
func quote(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text) + `"`
}

const wranglerTemplate = `# Written by "suodi worker build".
# If you change settings here, later builds only set name and SUODI_EDGES.
name = %s
main = %s
compatibility_date = %s

# Once the worker has its token, remove the # from these lines and deploy again: it then gets the visits.
# Each domain needs a proxied DNS record, and zone_name must be the name of its zone in your Cloudflare account.
# routes = [
%s# ]

[vars]
SUODI_EDGES = %s
`

// wrangler returns a new wrangler.toml. Its routes are comments, because a worker is deployed before it has its token,
// and must not get visits until then.
func (d *deployment) wrangler() string {
	var routes strings.Builder
	for _, domain := range d.Domains {
		fmt.Fprintf(&routes, "#   { pattern = %s, zone_name = %s },\n", quote(domain+"/*"), quote(zoneOf(domain)))
	}
	return fmt.Sprintf(wranglerTemplate,
		quote(d.Name), quote(workerEntry), quote(compatibilityDate), routes.String(), d.quotedEdges())
}

func (d *deployment) quotedEdges() string { return quote(strings.Join(d.Edges, ",")) }

// zoneOf guesses a domain's zone: the name that was registered.
func zoneOf(domain string) string {
	zone, err := publicsuffix.EffectiveTLDPlusOne(domain)
	if err != nil {
		return domain
	}
	return zone
}

var (
	nameLine    = regexp.MustCompile(`(?m)^name *=.*$`)
	edgesLine   = regexp.MustCompile(`(?m)^SUODI_EDGES *=.*$`)
	commentLine = regexp.MustCompile(`(?m)^#.*\n`)
)

// wranglerAfter returns the wrangler.toml that replaces an earlier one. If its owner has changed settings, such as the
// routes, they are kept.
func (d *deployment) wranglerAfter(earlier string) (text string, keepsEdits bool) {
	fresh := d.wrangler()
	edited := replaceFirst(earlier, nameLine, "name = "+quote(d.Name))
	edited = replaceFirst(edited, edgesLine, "SUODI_EDGES = "+d.quotedEdges())
	if earlier == "" || commentLine.ReplaceAllString(edited, "") == commentLine.ReplaceAllString(fresh, "") {
		return fresh, false
	}
	return edited, true
}

func replaceFirst(text string, pattern *regexp.Regexp, replacement string) string {
	at := pattern.FindStringIndex(text)
	if at == nil {
		return text
	}
	return text[:at[0]] + replacement + text[at[1]:]
}

const workerdTemplate = `# Written by "suodi worker build", which replaces it each time.
using Workerd = import "/workerd/workerd.capnp";

const config :Workerd.Config = (
  sockets = [(name = "http", address = %s, http = (), service = "edge")],
  services = [
    (name = "edge", worker = (
      compatibilityDate = %s,
      modules = [
%s        (name = %[4]s, wasm = embed %[4]s),
      ],
      bindings = [
        (name = "SUODI_EDGES", text = %s),
        (name = "SUODI_TOKEN", text = embed %s),
      ],
      globalOutbound = "outbound",
    )),
    (name = "outbound", network = (
      allow = ["public", "private", "local"],
      tlsOptions = (trustBrowserCas = true),
    )),
  ],
);
`

// workerd returns workerd.capnp for a shell's scripts, of which the first is the entry.
func (d *deployment) workerd(scripts []string) string {
	var modules strings.Builder
	for _, name := range scripts {
		fmt.Fprintf(&modules, "        (name = %[1]s, esModule = embed %[1]s),\n", quote(name))
	}
	return fmt.Sprintf(workerdTemplate,
		quote(d.Listen), quote(compatibilityDate), modules.String(), quote(moduleFile),
		d.quotedEdges(), quote(tokenFile))
}
