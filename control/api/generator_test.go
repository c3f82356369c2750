package api_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"time"
)

// home is where a client of an agency keeps its things.
type home struct {
	domain, space string
	// word is in all their texts and addresses. Slugs lack it: whoever guesses one learns that it is taken.
	word string
}

// The client whose people read, and the other one. Each has a space on the shared domain, and a domain of its own.
var (
	ourHomes   = []home{{"go.example.com", "a", "ours"}, {"a.example", "", "ours"}}
	theirHomes = []home{{"go.example.com", "b", "treasure"}, {"b.example", "", "treasure"}}
)

type object = map[string]any

func jsonOf(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(text)
}

// generator makes valid things of every kind, in combinations that nobody would think of.
type generator struct {
	*node
	random *rand.Rand
	serial int

	// paths has the paths of what was made, by the beginning of their operations' paths, such as /v1/campaigns/{name}.
	paths map[string][]string
	// links has the slugs of each home, and fields counts the accepted links by the fields that they have.
	links  map[home][]string
	fields map[string]int
	// pages has the keys of shared pages and partners' pages that our client is given, by the path that reads them.
	pages map[string][]string
}

func oneOf[T any](g *generator, choices ...T) T { return choices[g.random.IntN(len(choices))] }

// some returns an object with the required fields, and with one in every few of the others.
func (g *generator) some(required, optional object, few int) object {
	chosen := maps.Clone(required)
	for _, name := range slices.Sorted(maps.Keys(optional)) {
		if g.random.IntN(few) == 0 {
			chosen[name] = optional[name]
		}
	}
	return chosen
}

// name returns a new name with a beginning.
func (g *generator) name(beginning string) string {
	g.serial++
	return fmt.Sprint(beginning, "-", g.serial)
}

// try sends a request that may be refused, as odd ones are, but must not fail.
func (g *generator) try(method, path string, body any, headers ...string) (a *answer, isAccepted bool) {
	g.t.Helper()
	text, isText := body.(string)
	if !isText {
		text = jsonOf(body)
	}
	a = g.do(method, path, text, headers...)
	if a.status >= 500 {
		g.t.Errorf("%s %s: %d %.300s", a.what, text, a.status, a.body)
	}
	return a, a.status < 300
}

// note remembers something that was made, given the pattern of its path and the values for that.
func (g *generator) note(pattern string, values ...any) (path string) {
	parts := strings.Split(pattern, "/")
	for i, part := range parts {
		if strings.HasPrefix(part, "{") {
			parts[i], values = url.PathEscape(fmt.Sprint(values[0])), values[1:]
		}
	}
	path = strings.Join(parts, "/")
	g.paths[pattern] = append(g.paths[pattern], path)
	return path
}

// put makes a thing that is named by its path, with the first of some random bodies that is accepted.
func (g *generator) put(pattern, name string, body func() any, headers ...string) *answer {
	g.t.Helper()
	var a *answer
	for range 20 {
		var isAccepted bool
		a, isAccepted = g.try("PUT", pattern[:strings.Index(pattern, "{")]+name, body(), headers...)
		if isAccepted {
			g.note(pattern, name)
			return a
		}
	}
	g.t.Fatalf("%s is never accepted: %s", a.what, a.body)
	return nil
}

func (h home) place() object {
	if h.space == "" {
		return object{"domain": h.domain}
	}
	return object{"domain": h.domain, "space": h.space}
}

func (h home) isOurs() bool { return slices.Contains(ourHomes, h) }

func (g *generator) text(h home) string {
	return h.word + oneOf(g, "", " 茶 🍵", ` "a", <b> & c`, " =1+1", " {x} %s", strings.Repeat(" long", 8))
}

func (g *generator) day() string {
	return time.Now().AddDate(0, 0, oneOf(g, -400, -3, 0, 1, 30)).Format(time.DateOnly)
}

func (g *generator) outside(h home) string {
	return "https://" + h.word + ".example.org" + oneOf(g, "", "/", "/茶?a=1&b=%20#c", "/%s", "/a?from={source}")
}

// destination returns an address outside, a page of the home's domain, or that of any client's link.
func (g *generator) destination(h home) string {
	other := oneOf(g, slices.Concat(ourHomes, theirHomes)...)
	if len(g.links[other]) == 0 || g.random.IntN(2) == 0 {
		return oneOf(g, g.outside(h), g.outside(h), "/"+h.word+"/", "/"+h.word+"?p=1")
	}
	path := "/" + strings.Replace(oneOf(g, g.links[other]...), "*", "below", 1)
	if other.domain == h.domain {
		return path
	}
	return "https://" + other.domain + path
}

func (g *generator) slug() string {
	return g.name(oneOf(g, "s", "S", "茶", "a/b")) + oneOf(g, "", "", "", "", "/*", "/*", "/", ".php?id=5", "%25", ".")
}

// linkFields returns a value for each field of links that is not required.
func (g *generator) linkFields(h home) object {
	when := oneOf(g, object{"countries": []string{"CN"}}, object{"visit": "1-9"}, object{"weekdays": []string{"mon"}})
	entry := g.some(object{"title": g.text(h), "days": []string{"mon", "tue"}},
		object{"url": g.destination(h), "text": g.text(h)}, 2)
	slot := g.some(object{"name": g.text(h)},
		object{"url": g.outside(h), "topic": h.word, "size": 40, "paused": true}, 2)
	shares := []object{{"url": g.destination(h), "weight": 9}, {"url": g.outside(h), "weight": 1}}
	return object{
		"title": g.text(h), "note": g.text(h), "campaign": h.word, "tags": []string{"spring", h.word},
		"aliases": []string{g.slug()}, "external_id": g.name(h.word), "status": oneOf(g, 301, 307, 308),
		"state": oneOf(g, "paused", "archived"), "password": "a long password", "click_parameter": "sclid",
		"allow": []string{"ios", "wechat"}, "guard": []string{"wechat"}, "if_missing": true,
		"not_before": g.day() + "T00:00:00Z", "not_after": g.day() + "T12:00:00+08:00",
		"fallback_url": g.destination(h), "refused": g.destination(h),
		"quota": object{"visits": oneOf(g, 1, 5000)},
		"utm":   object{"source": h.word, "campaign": "spring"},
		"forward": oneOf(g, object{"path": true}, object{"fixed": true},
			object{"query": "visitor_wins"}, object{"default": "x"}),
		"routes":     []object{{"when": when, "to": g.destination(h)}},
		"split":      object{"targets": shares},
		"deep_links": object{"ios": g.outside(h)},
		"preview":    object{"title": g.text(h)},
		"filters":    []object{{"name": "gate", "params": object{"key": "treasure"}}},
		"page":       object{"text": g.text(h), "buttons": []object{{"title": g.text(h), "url": g.outside(h)}}},
		"week":       object{"entries": []object{entry}},
		"live":       object{"slots": []object{slot}, "pass": g.random.IntN(2) == 0},
	}
}

// link makes a link with a field and some others, and perhaps changes it.
func (g *generator) link(h home, field string) {
	g.t.Helper()
	for range 30 {
		optional, required := g.linkFields(h), h.place()
		required["slug"], required["url"], required[field] = g.slug(), g.destination(h), optional[field]
		fields := g.some(required, optional, 12)
		if made, isAccepted := g.try("POST", "/v1/links", fields); isAccepted {
			for name := range fields {
				g.fields[name]++
			}
			g.use(h, made.get("slug").(string), fields)
			return
		}
	}
}

// use gives a new link visits, a history and what goes with its fields.
func (g *generator) use(h home, slug string, fields object) {
	g.t.Helper()
	g.links[h] = append(g.links[h], slug)
	path := g.note("/v1/links/{domain}/{slug}", h.domain, slug)
	g.count(visit{
		domain: h.domain, slug: slug, ago: oneOf(g, 0, 1, 40), people: 2, bots: 1, source: h.word, campaign: "spring",
	})
	g.try("PATCH", path, g.some(object{"note": g.text(h)}, g.linkFields(h), 30))
	if fields["live"] != nil {
		g.note("/v1/live-codes/{domain}/{slug}", h.domain, slug)
	}
	if fields["week"] == nil {
		return
	}
	week := g.note("/v1/weeks/{domain}/{slug}", h.domain, slug)
	if _, isAccepted := g.try("PUT", week+"/entries/0/picture", dot, "Content-Type", "image/gif"); isAccepted {
		picture := g.do("GET", path, "").get("week", "entries", 0, "picture")
		g.note("/v1/weeks/{domain}/{slug}/pictures/{picture}", h.domain, slug, picture)
	}
}

// installation makes what belongs to nobody in particular.
func (g *generator) installation() {
	g.t.Helper()
	const gate = "name: gate\nparams: {key: {type: string, secret: true}}\n" +
		"rules: [{when: 'visit.header(\"X-Key\") == params.key', then: %s}]\n"
	for _, then := range []string{"deny", "pass"} {
		const path = "/v1/filters/gate?promote=all&chain=no&confirm=gate"
		g.do("POST", path, fmt.Sprintf(gate, then), "Content-Type", "application/yaml").want(201)
	}
	g.note("/v1/filters/{name}", "gate")
	g.note("/v1/platforms/{id}", "wechat")
	g.put("/v1/lists/{name}", "rivals", func() any { return "treasure.example\n" }, "Content-Type", "text/plain")
	g.put("/v1/blocklists/{name}", "bad", func() any { return "bad.example\n" }, "Content-Type", "text/plain")
	g.put("/v1/providers/{name}", "gate", func() any {
		return object{"header": "X-Forwarded-Email", "networks": []string{"10.1.2.3/32"}}
	})
	g.do("PUT", "/v1/acme", `{"terms_agreed":true}`).want(200)
	for _, domain := range []string{"go.example.com", "a.example", "b.example"} {
		required := object{"default": domain == "go.example.com", "origin": "https://origin.example.org"}
		optional := object{
			"fold_case": true, "short_link_habits": true, "time_zone": oneOf(g, "Asia/Shanghai", "Pacific/Kiritimati"),
			"guest_url": "https://links.example.com", "root_url": "https://example.org/", "default_status": 301,
		}
		g.put("/v1/domains/{domain}", domain, func() any { return g.some(required, optional, 2) })
		g.put("/v1/certificates/{name}", domain, func() any { return object{} })
		g.note("/v1/sites/{domain}", domain)
		g.try("PUT", g.note("/v1/domains/{domain}/files/{path}", domain, "apple-app-site-association"), "{}")
	}
	g.put("/v1/spaces/{name}", "a", func() any { return object{"title": "ours"} })
	g.put("/v1/spaces/{name}", "b", func() any { return object{"title": "treasure"} })
}

// post makes a thing that gets an id.
func (g *generator) post(pattern, query string, body any, headers ...string) {
	g.t.Helper()
	if made, isAccepted := g.try("POST", pattern[:strings.Index(pattern, "/{")]+query, body, headers...); isAccepted {
		g.note(pattern, cmp.Or(made.get("id"), made.get("name")))
	}
}

// furnish gives a home that has links one of everything else.
func (g *generator) furnish(h home) {
	g.t.Helper()
	g.campaigns(h)
	g.orders(h)
	name := func() string { return h.domain + "/" + oneOf(g, g.links[h]...) }
	g.put("/v1/templates/{name}", g.name(h.word), func() any {
		return object{"title": g.text(h), "fields": g.some(h.place(), g.linkFields(h), 8)}
	})
	hook := h.word
	if h.space != "" { // One for the shared domain is the agency's: all campaigns there may choose it.
		hook = "agency"
	}
	g.put("/v1/webhooks/{name}", g.name(hook), func() any {
		optional := object{"tag": "spring", "format": oneOf(g, "wecom", "slack"), "paused": true, "batch": 5}
		return g.some(object{"url": "https://hooks.example.org/" + h.word, "domain": h.domain}, optional, 3)
	})
	file := fmt.Sprintf("slug,url,space\n%s,%s,%s\nwrong,%s,\n", g.name("row"), g.outside(h), h.space, h.word)
	g.post("/v1/imports/{id}", "?format=csv&name="+h.word+"&domain="+h.domain, file, "Content-Type", "text/csv")
	g.post("/v1/edits/{id}", "", object{"only": []string{name()}, "set": object{"title": g.text(h)}})
	g.post("/v1/tokens/{id}", "",
		object{"name": g.name(h.word), "scopes": []string{"links:read"}, "domains": []string{h.domain}})
	worker := g.name(h.word)
	g.do("POST", "/v1/workers", jsonOf(object{"name": worker, "domains": []string{h.domain}})).want(201)
	g.note("/v1/workers/{name}", worker)
	kit := fmt.Sprintf("template: 1\nname: %s\ntitle: %[1]s\nlinks: [{slug: kit, url: '/%[1]s', space: '%s'}]",
		h.word, h.space)
	g.post("/v1/kit-uses/{name}", "", object{"file": kit, "domain": h.domain})
	role := `"role":"owner","domain":"` + h.domain + `"`
	if h.space != "" {
		role = `"role":"member","space":"` + h.space + `"`
	}
	g.note("/v1/users/{id}", g.invite(g.name(h.word), role).do("GET", "/v1/me", "").get("id"))
	g.try("POST", "/v1/invitations", `{"name":"`+g.name(h.word)+`",`+role+`}`)
	g.try("POST", "/v1/reports",
		object{"domain": h.domain, "slug": oneOf(g, g.links[h]...), "reason": "spam", "text": h.word})
	g.try("POST", "/v1/links/"+h.domain+"/"+url.PathEscape(oneOf(g, g.links[h]...))+"/rename",
		object{"slug": g.slug()})
	for range 3 {
		slug := oneOf(g, g.links[h]...)
		if _, isDeleted := g.try("DELETE", "/v1/links/"+h.domain+"/"+url.PathEscape(slug), ""); isDeleted {
			g.note("/v1/trash/{domain}/{slug}", h.domain, slug)
		}
	}
}

func (g *generator) campaigns(h home) {
	g.t.Helper()
	earlier := ""
	for range 3 {
		name := g.name(h.word)
		g.put("/v1/campaigns/{name}", name, func() any {
			return g.some(h.place(), object{"title": g.text(h)}, 2)
		})
		for range 5 { // Its place stays, whatever it chooses later.
			named := []string{h.domain + "/" + oneOf(g, g.links[h]...)}
			chosen := oneOf(g, h.place(), object{"tag": "spring"},
				object{"utm_campaign": "spring"}, object{"links": named})
			g.try("PUT", "/v1/campaigns/"+name, g.some(chosen, object{
				"title": g.text(h), "start": g.day(), "end": g.day(), "compare": earlier,
				"goal": oneOf(g, "clicks", "orders", "members"), "target": 50,
			}, 2))
		}
		earlier = name
		share := g.some(object{"campaign": name}, object{"hide_values": true}, 2)
		page := g.do("POST", "/v1/shares", jsonOf(share)).want(201)
		if h.isOurs() {
			g.pages["/v1/shares/read"] = append(g.pages["/v1/shares/read"], keyOf(page))
		}
	}
}

func (g *generator) orders(h home) {
	g.t.Helper()
	partner := g.put("/v1/partners/{name}", g.name(h.word), func() any {
		return g.some(h.place(), object{"title": g.text(h), "share": 12.5, "payout": g.text(h), "hold": 3}, 2)
	})
	if h.isOurs() {
		g.pages["/v1/partners/read"] = append(g.pages["/v1/partners/read"], keyOf(partner))
	}
	tags := object{"tags": []any{"spring", "partner:" + partner.get("name").(string)}}
	for range 4 {
		slug := oneOf(g, g.links[h]...)
		g.try("PATCH", "/v1/links/"+h.domain+"/"+url.PathEscape(slug), tags)
		order := object{"order": g.name(h.word), "value": oneOf(g, 0, 0.01, 1e6), "currency": oneOf(g, "EUR", "JPY")}
		optional := object{"customer": g.name(h.word), "refunded": 0.01}
		if h.space == "" {
			order["domain"] = h.domain
		} else {
			order["click"] = g.clickID(slug, time.Minute, nil)
		}
		g.try("POST", "/v1/conversions", g.some(order, optional, 2))
	}
	if h.space == "" {
		file := "order,value,currency\n" + g.name(h.word) + ",29.9,EUR\n"
		g.try("POST", "/v1/conversions/file?domain="+h.domain, file, "Content-Type", "text/csv")
	}
}

// generate fills an empty node.
func generate(n *node, seed uint64) *generator {
	n.t.Helper()
	g := &generator{
		node: n, random: rand.New(rand.NewPCG(seed, 0)),
		paths: map[string][]string{}, links: map[home][]string{},
		fields: map[string]int{}, pages: map[string][]string{},
	}
	g.installation()
	homes := slices.Concat(theirHomes, ourHomes)
	for _, field := range slices.Sorted(maps.Keys(g.linkFields(homes[0]))) {
		for _, h := range homes {
			g.link(h, field)
		}
	}
	for _, h := range homes {
		g.furnish(h)
	}
	g.awaitSearches()
	return g
}
