package api_test

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/link"
)

var worlds = flag.Uint64("worlds", 2, "how many seeds TestBudgetGeneratedThings tries")

// notReadHere says why reading operations are left out.
var notReadHere = map[string]string{
	"back-up-cluster": "a state in memory has no files",
	"check-domain":    "it asks the internet's DNS",
	"watch-fleet":     "it never ends",
}

// Whatever valid things there are, every way to read them works, and shows a client's people nothing of another client.
// To try more seeds: go test ./control/api -run GeneratedThings -worlds 100
func TestBudgetGeneratedThings(t *testing.T) {
	t.Parallel()
	for seed := range *worlds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			g := generate(open(t), seed)
			g.checkFieldsAreCovered()
			reads := g.reads()
			g.readAsAdmin(reads)
			for _, reader := range g.readers() {
				for _, r := range reads {
					g.read(reader, r).hides(r)
				}
			}
			for path, keys := range g.pages {
				for _, key := range keys {
					g.as("").do("POST", path, jsonOf(object{"key": key})).want(200).lacks("treasure")
				}
			}
		})
	}
}

// checkFieldsAreCovered fails for a field that people can give a link and that no generated link has.
func (g *generator) checkFieldsAreCovered() {
	g.t.Helper()
	for _, field := range link.Fields {
		if field.Set == link.SetAlways && g.fields[field.Name] == 0 && field.Name != "ban_reason" {
			g.t.Errorf("no link has %s; give it a valid value in linkFields", field.Name)
		}
	}
}

// readers returns people and tokens of our client.
func (g *generator) readers() []*node {
	g.t.Helper()
	role := func(place string) string { return `"role":"` + oneOf(g, "editor", "viewer", "member") + `",` + place }
	token := jsonOf(g.some(object{"name": "ours", "scopes": []string{"links:read", "clicks:read"}},
		oneOf(g, object{"space": "a"}, object{"domains": []string{"a.example"}}), 1))
	return []*node{
		g.invite("Owner of the space", `"role":"owner","space":"a"`),
		g.invite("Owner of the domain", `"role":"owner","domain":"a.example"`),
		g.invite("Somebody", role(oneOf(g, `"space":"a"`, `"domain":"a.example"`))),
		g.as(g.do("POST", "/v1/tokens", token).want(201).get("token").(string)),
	}
}

// reading is a request that changes nothing.
type reading struct{ id, method, path, body string }

// parameter is one of an operation, as the API describes it.
type parameter struct {
	Name, In string
	Required bool
	Schema   struct {
		Type any
		Enum []any
	}
}

// valuesOf returns what a parameter of an operation is tried with.
func (g *generator) valuesOf(id string, p parameter) []any {
	if id == "export-links" && p.Name == "format" {
		var formats []any
		for _, format := range exchange.Written() {
			formats = append(formats, format)
		}
		return formats
	}
	if p.Schema.Type == "boolean" {
		return []any{true}
	}
	if len(p.Schema.Enum) > 0 {
		return p.Schema.Enum
	}
	var names, campaigns []any
	for _, h := range slices.Concat(ourHomes, theirHomes) {
		names = append(names, h.domain+"/"+oneOf(g, g.links[h]...))
	}
	for _, path := range g.paths["/v1/campaigns/{name}"] {
		campaigns = append(campaigns, strings.TrimPrefix(path, "/v1/campaigns/"))
	}
	return map[string][]any{
		"domain": {"go.example.com", "a.example", "b.example"}, "space": {"a", "b"}, "tag": {"spring"},
		"campaign": {"spring"},
		"link":     names, "saved": campaigns, "slug": {oneOf(g, g.links[theirHomes[0]]...)}, "q": {"tre", "茶"},
		"host": {"example.org"}, "url": {"https://bad.example/"}, "days": {90}, "limit": {1}, "person": {"me"},
	}[p.Name]
}

// queriesOf returns an operation's queries: one with each value of each parameter, and some with several.
func (g *generator) queriesOf(id string, parameters []parameter) (queries []string) {
	values, required := map[string][]any{}, url.Values{}
	for _, p := range parameters {
		if found := g.valuesOf(id, p); p.In == "query" && len(found) > 0 {
			values[p.Name] = found
		}
		if p.In == "query" && p.Required {
			required.Set(p.Name, fmt.Sprint(values[p.Name][0]))
		}
	}
	queries = append(queries, required.Encode())
	names := slices.Sorted(maps.Keys(values))
	for _, name := range names {
		for _, value := range values[name] {
			query := maps.Clone(required)
			query.Set(name, fmt.Sprint(value))
			queries = append(queries, query.Encode())
			other := oneOf(g, names...)
			query.Set(other, fmt.Sprint(oneOf(g, values[other]...)))
			queries = append(queries, query.Encode())
		}
	}
	return slices.Compact(queries)
}

// pathsOf returns the paths of all that was made for an operation's path.
func (g *generator) pathsOf(pattern string) (paths []string) {
	numbers := strings.NewReplacer("{version}", "1", "{slot}", "1")
	for made := pattern; made != ""; made = made[:strings.LastIndex(made, "/")] {
		for _, path := range g.paths[made] {
			paths = append(paths, path+numbers.Replace(pattern[len(made):]))
		}
		if len(paths) > 0 {
			return paths
		}
	}
	return []string{pattern}
}

// reads returns requests for every reading operation.
func (g *generator) reads() (all []reading) {
	g.t.Helper()
	var description struct {
		Paths map[string]struct {
			Get struct {
				OperationID string
				Parameters  []parameter
			}
		}
	}
	if err := json.Unmarshal(g.do("GET", "/openapi.json", "").want(200).body, &description); err != nil {
		g.t.Fatal(err)
	}
	for _, pattern := range slices.Sorted(maps.Keys(description.Paths)) {
		operation := description.Paths[pattern].Get
		id := operation.OperationID
		if id == "" || notReadHere[id] != "" {
			continue
		}
		paths, queries := g.pathsOf(pattern), g.queriesOf(id, operation.Parameters)
		for i := range max(len(paths), len(queries)) {
			all = append(all, reading{id, "GET", paths[i%len(paths)] + "?" + queries[i%len(queries)], ""})
		}
	}
	for _, h := range slices.Concat(ourHomes, theirHomes) {
		for _, slug := range g.links[h] {
			kit := jsonOf(object{"name": "kit", "links": []string{h.domain + "/" + slug}})
			all = append(all, reading{"export-kit", "POST", "/v1/kits/export", kit})
		}
	}
	return all
}

// read sends a request, which must not fail. An archive in its answer is unpacked.
func (g *generator) read(reader *node, r reading) *answer {
	g.t.Helper()
	a := reader.do(r.method, r.path, r.body)
	if a.status >= http.StatusInternalServerError {
		g.t.Errorf("%s %s: %d %.300s", a.what, r.body, a.status, a.body)
	}
	archive, err := zip.NewReader(bytes.NewReader(a.body), int64(len(a.body)))
	if err != nil { // It is not one.
		return a
	}
	var unpacked bytes.Buffer
	for _, file := range archive.File {
		content, err := file.Open()
		if err == nil {
			_, err = io.Copy(&unpacked, content)
		}
		if err != nil {
			g.t.Errorf("%s: %s: %v", a.what, file.Name, err)
		}
	}
	a.body = unpacked.Bytes()
	return a
}

// readAsAdmin also checks that the generator has made something for each operation to show.
func (g *generator) readAsAdmin(reads []reading) {
	g.t.Helper()
	last, works := map[string]*answer{}, map[string]bool{}
	for _, r := range reads {
		last[r.id] = g.read(g.node, r)
		works[r.id] = works[r.id] || last[r.id].status == http.StatusOK
	}
	for id, a := range last {
		if !works[id] {
			g.t.Errorf("%s never works; have the generator make something for it. %s: %.300s", id, a.what, a.body)
		}
	}
}

// hides checks that an answer has nothing of the other client's. A refusal may repeat a name that was asked for.
func (a *answer) hides(r reading) {
	a.t.Helper()
	text := string(a.body)
	if a.status >= http.StatusBadRequest {
		for _, name := range theirName.FindAllString(r.path, -1) {
			text = strings.ReplaceAll(text, name, "")
		}
	}
	if at := strings.Index(text, "treasure"); at >= 0 {
		a.t.Errorf("%s %s shows %s", a.what, r.body, text[max(at-200, 0):min(at+100, len(text))])
	}
}

var theirName = regexp.MustCompile(`treasure-\d+`)
