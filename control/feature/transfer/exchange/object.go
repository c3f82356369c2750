package exchange

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"suodi/control/protocol/link"
)

// object is a link in an API's answer.
type object map[string]json.RawMessage

// text returns a string, number or boolean as text, "" for missing values and
// anything else.
func (o object) text(name string) string {
	raw, ok := o[name]
	if !ok || len(raw) == 0 {
		return ""
	}
	switch raw[0] {
	case '"':
		var s string
		_ = json.Unmarshal(raw, &s) // the object is valid
		return strings.TrimSpace(s)
	case '{', '[', 'n':
		return ""
	}
	return string(raw)
}

// inner returns a nested object, nil for none.
func (o object) inner(name string) object {
	var inner object
	if isObject(o[name]) {
		_ = json.Unmarshal(o[name], &inner) // the object is valid
	}
	return inner
}

// list returns a list of texts, or of the named text of objects. A single text
// is split at separators.
func (o object) list(name, of string) (texts []string) {
	var items []json.RawMessage
	if json.Unmarshal(o[name], &items) != nil {
		if text := o.text(name); text != "" {
			return strings.FieldsFunc(text, func(c rune) bool { return c == ',' || c == '|' })
		}
		return nil
	}
	for _, item := range items {
		wrapped := object{of: item}
		if isObject(item) {
			wrapped = wrapped.inner(of)
		}
		if text := wrapped.text(of); text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}

// parseObject parses a link of another service's API.
func (r *Reader) parseObject(row *Row, data []byte) error {
	var o object
	if err := json.Unmarshal(data, &o); err != nil {
		return jsonError(err)
	}
	p := &picked{reader: r, row: row, object: o}
	switch r.format {
	case VercelJSON:
		return p.vercel()
	case FirebaseJSON: // Those for one address are found when they are sorted.
		return errPattern
	case ShlinkJSON:
		p.shlink()
	case KuttJSON:
		p.kutt()
	case BitlyJSON:
		p.bitly()
	case DubJSON:
		if o.text("key") == "_root" { // where the bare domain leads
			return errRoot
		}
		p.dub()
	case ShortIOJSON:
		p.shortIO()
	case RebrandlyJSON:
		p.rebrandly()
	}
	p.mapped()
	return firstProblem(p.problems)
}

// picked sets the fields of a row from an object.
type picked struct {
	object
	reader   *Reader
	row      *Row
	problems link.Problems
}

// put sets a field from the named value, if it exists.
func (p *picked) put(field, name string) { p.putText(field, name, p.text(name)) }

func (p *picked) putText(field, name, value string) {
	if value == "" {
		return
	}
	if err := p.reader.set(p.row, column{name: name, field: field}, value); err != nil {
		p.problems = append(p.problems, err)
	}
}

// pairs sets several fields, given as pairs of field and name.
func (p *picked) pairs(pairs ...string) {
	for i := 0; i < len(pairs); i += 2 {
		p.put(pairs[i], pairs[i+1])
	}
}

// losses notes values that cannot be carried over, if they are set.
func (p *picked) losses(text string, names ...string) {
	for _, name := range names {
		if raw := strings.TrimSpace(
			string(p.object[name]),
		); raw != "" && raw != "null" && raw != "false" && raw != `""` && raw != "{}" && raw != "[]" &&
			raw != "0" {
			p.row.lose(name, text)
		}
	}
}

// mapped sets the fields that the options map.
func (p *picked) mapped() {
	for name, field := range p.reader.options.Columns {
		if field != "-" {
			p.put(field, name)
		}
	}
}

func (p *picked) tags(name, of string) { p.row.Link.Tags = p.list(name, of) }

// shlink handles links of GET /rest/v3/short-urls.
func (p *picked) shlink() {
	p.pairs("slug", "shortCode", "domain", "domain", "short_url", "shortUrl", "url", "longUrl", "title", "title", "created_at", "dateCreated")
	p.tags("tags", "name")
	if summary := p.inner("visitsSummary"); summary != nil {
		p.putText("imported_clicks", "visitsSummary", summary.text("total"))
	} else {
		p.put("imported_clicks", "visitsCount")
	}
	meta := p.inner("meta")
	p.putText("not_before", "meta.validSince", meta.text("validSince"))
	p.putText("not_after", "meta.validUntil", meta.text("validUntil"))
	p.putText("quota", "meta.maxVisits", meta.text("maxVisits"))
	if p.text("forwardQuery") == "true" {
		p.row.Link.Forward.Query = "visitor_wins"
	}
	p.shlinkRules()
	devices := p.inner("deviceLongUrls") // of versions before 4.0
	for _, device := range []string{"android", "ios", "desktop"} {
		if to := devices.text(device); to != "" {
			p.row.Link.Routes = append(p.row.Link.Routes, link.Route{When: link.When{OS: slices.Clone(shlinkDevices[device])}, To: to})
		}
	}
}

// kutt handles links of GET /api/v2/links.
func (p *picked) kutt() {
	p.pairs("slug", "address", "url", "target", "title", "description", "created_at", "created_at", "updated_at", "updated_at",
		"imported_clicks", "visit_count", "not_after", "expire_in", "banned", "banned", "password", "password")
	domain := p.text("domain")
	if inner := p.inner("domain"); inner != nil {
		domain = inner.text("address")
	}
	p.putText("domain", "domain", domain)
	p.put("short_url", "link")
}

// bitly handles links of GET /v4/groups/{group}/bitlinks. Custom slugs are in
// custom_bitlinks, and the generated one keeps working beside them.
func (p *picked) bitly() {
	p.pairs("url", "long_url", "title", "title", "created_at", "created_at", "archived", "archived",
		"not_after", "expiration_at")
	p.tags("tags", "name")
	for _, address := range p.list("custom_bitlinks", "link") {
		p.address("custom_bitlinks", address)
	}
	for _, name := range []string{"link", "id"} {
		if address := p.text(name); address != "" {
			p.address(name, address)
			break
		}
	}
	p.losses("are addresses for apps, which are not carried over", "deeplinks")
}

// address adds one of a link's addresses: the first sets domain and slug, others on the
// same domain become aliases.
func (p *picked) address(name, address string) {
	l := &p.row.Link
	if l.Slug == "" {
		p.putText("short_url", name, address)
		return
	}
	domain, slug, err := splitAddress(address)
	switch {
	case err == nil && domain == l.Domain && slug == l.Slug:
	case err == nil && domain == l.Domain && slug != "":
		if !slices.Contains(l.Aliases, string(slug)) {
			l.Aliases = append(l.Aliases, string(slug))
		}
	case name == "custom_bitlinks":
		p.row.lose(name, "has "+strconv.Quote(address)+" on another domain")
	}
}

// dub handles links of GET /links.
func (p *picked) dub() {
	p.pairs("slug", "key", "domain", "domain", "short_url", "shortLink", "url", "url", "title", "title", "imported_clicks", "clicks",
		"created_at", "createdAt", "updated_at", "updatedAt", "not_after", "expiresAt", "fallback_url", "expiredUrl", "archived", "archived",
		"password", "password", "ios", "ios", "android", "android")
	if p.text("disabledAt") != "" {
		p.row.close(link.StatePaused)
	}
	p.tags("tags", "name")
	p.put("note", "comments")
	countries := p.inner("geo") // checked after devices
	for _, country := range slices.Sorted(maps.Keys(countries)) {
		if to := countries.text(country); to != "" {
			p.row.Link.Routes = append(p.row.Link.Routes, link.Route{When: link.When{Countries: []string{country}}, To: to})
		}
	}
	p.row.Link.Forward.Query = "visitor_wins" // as Dub does with every link
	p.losses("is not carried over", "rewrite", "proxy", "testVariants", "folderId", "webhookIds", "leads", "conversions", "sales")
}

// shortIO handles links of GET /api/links.
func (p *picked) shortIO() {
	p.pairs("slug", "path", "url", "originalURL", "title", "title", "archived", "archived", "created_at", "createdAt", "updated_at", "updatedAt",
		"short_url", "shortURL", "domain", "domain", "not_after", "expiresAt", "fallback_url", "expiredURL", "status", "redirectType",
		"imported_clicks", "clicks", "ios", "iphoneURL", "android", "androidURL", "password", "password",
		"quota", "clicksLimit")
	if p.text("hasPassword") == "true" {
		p.put("password", "hasPassword")
	}
	p.tags("tags", "name")
	if p.text("skipQS") != "true" && !strings.Contains(p.text("originalURL"), "shortio_nomerge=1") {
		p.row.Link.Forward.Query = "visitor_wins" // the default of Short.io
	}
	var places []object
	_ = json.Unmarshal(p.object["link_country"], &places) // a file has none
	for _, place := range places {
		p.row.Link.Routes = append(p.row.Link.Routes, link.Route{When: link.When{Countries: []string{place.text("country")}}, To: place.text("originalURL")})
	}
	p.losses("are destinations by region, which are not carried over", "link_region")
	utm := &p.row.Link.UTM
	utm.Source, utm.Medium, utm.Campaign, utm.Term, utm.Content = p.text("utmSource"), p.text(
		"utmMedium",
	), p.text("utmCampaign"), p.text(
		"utmTerm",
	), p.text("utmContent")
	p.losses("is not carried over", "cloaking", "splitURL", "splitPercent", "ttl")
}

// vercel handles the redirects of vercel.json.
func (p *picked) vercel() error {
	l := &p.row.Link
	l.URL, l.Status, l.Forward.Query = p.text("destination"), http.StatusTemporaryRedirect, "link_wins"
	if p.text("permanent") == "true" {
		l.Status = http.StatusPermanentRedirect
	}
	if err := setStatus(p.row, "statusCode", cmp.Or(p.text("statusCode"), strconv.Itoa(l.Status))); err != nil {
		return err
	}
	from := p.text("source")
	path, rest, below := strings.Cut(from, "/:")
	switch {
	case from == "" || l.URL == "":
		return errNoRule
	case p.object["has"] != nil || p.object["missing"] != nil:
		return errConditional
	case below && strings.HasSuffix(rest, "*") && !strings.ContainsAny(rest, "/(") && !strings.ContainsAny(path, "("):
		l.URL = strings.ReplaceAll(l.URL, ":"+rest, ":"+strings.TrimSuffix(rest, "*")) // the * is optional there
		return setBelow(p.row, path+"/", ":"+strings.TrimSuffix(rest, "*"))
	case strings.Contains(from, "("):
		return errRegex
	case below:
		return errPattern
	}
	return setRulePath(p.row, from)
}

// rebrandly handles links of GET /v1/links.
func (p *picked) rebrandly() {
	p.pairs("slug", "slashtag", "url", "destination", "title", "title", "created_at", "createdAt", "updated_at", "updatedAt",
		"imported_clicks", "clicks")
	domain := p.text("domainName")
	if inner := p.inner("domain"); inner != nil {
		domain = inner.text("fullName")
	}
	p.putText("domain", "domain", domain)
	p.put("short_url", "shortUrl")
	p.tags("tags", "name")
	if p.text("forwardParameters") == "true" {
		p.row.Link.Forward.Query = "visitor_wins"
	}
}
