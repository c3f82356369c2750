package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// once are operations that are sent a single time: they show a secret, which the API does
// not repeat; or start a long job, which has an id of its own; or are answered 503 for
// reasons that a pause does not end, such as that no edge is connected.
var once = map[string]bool{
	"create-invitation": true, "create-token": true, "rotate-token": true, "create-join-token": true, "explain-link": true, "transfer-leadership": true,
	"import-links": true, "edit-links": true, "undo-edit": true, "create-worker": true,
}

// safe are operations that change nothing although their method is not GET.
var safe = map[string]bool{
	"begin-passkey": true, "begin-passkey-session": true, "check-filter": true, "try-filter": true,
	"create-live-pass": true, "decode-qr": true, "explain-link": true, "link-qr-logo": true, "link-qr-placements": true,
	"read-invitation": true, "read-live-slot-code": true, "sign-explain-header": true, "sign-live-slot": true,
}

// repeatable are operations without an idempotency key that have the same effect when they
// are carried out twice: notOnce in control/api's tests has the reasons.
var repeatable = map[string]bool{
	"cancel-edit": true, "cancel-import": true, "end-session": true, "end-sessions": true, "finalize-cluster": true, "remove-node": true, "renew-live-links": true,
	"set-voters": true, "undo-conversion-import": true, "undo-path-redirects": true, "check-site-addresses": true,
	"put-sitemap": true, "announce-link-changes": true,
}

// uploads are how long the API gives the bodies of operations to arrive, where that is
// longer than usual: their BodyReadTimeout in control/api.
var uploads = map[string]string{"create-links": "time.Minute"}

// endless are operations without a timeout: their duration depends on the number of links
// or records. That of export-links matters with older control nodes, which send the header
// only with the first links.
var endless = map[string]bool{
	"import-links": true, "edit-links": true, "undo-edit": true, "edit-blocklist": true, "put-blocklist": true, "put-list": true, "purge-trash": true, "verify-audit": true,
	"export-links": true, "export-clicks": true, "import-conversions": true, "undo-conversion-import": true,
	"redirect-missing-paths": true, "undo-path-redirects": true, "put-sitemap": true, "check-site-addresses": true,
	"export-missing-paths": true,
}

// ofChange are the parameters that client.Change contains.
var ofChange = map[string]bool{"Idempotency-Key": true, "Suodi-Owner": true, "wait": true, "wait_timeout": true}

// pathTypes are the Go types of path parameters that are not plain strings.
var pathTypes = map[string]string{"domain": "link.Domain", "slug": "link.Slug"}

// generate returns the source files for a document, by name.
func generate(api *document) (map[string]string, error) {
	schemas := api.Components.Schemas
	if err := checkNames(schemas); err != nil {
		return nil, err
	}
	patches := map[string]bool{"AnnouncedLink": true} // It describes a patch, although it is posted.
	w := &writer{schemas: schemas, requests: sent(api), patches: patches, types: map[string]string{}}
	var methods []string
	for _, path := range slices.Sorted(maps.Keys(api.Paths)) {
		for _, method := range []string{"get", "post", "put", "patch", "delete"} {
			o := api.Paths[path][method]
			if o == nil || hasEvents(o) {
				continue // client/event.go has these by hand
			}
			methods = append(methods, (&call{writer: w, operation: o, method: method, path: path}).source())
			if body := o.Request.Content["application/json"].Schema; method == "patch" && body != nil {
				w.patches[body.name()] = true
			}
		}
	}
	types, err := w.schemaTypes()
	if err != nil {
		return nil, err
	}
	slices.Sort(methods)
	imports := "import (\n\"context\"\n\"io\"\n\"iter\"\n\"net/http\"\n\"net/url\"\n\"strconv\"\n\"time\"\n\n\"suodi/control/protocol/link\"\n)\n\n"
	return map[string]string{"schemas.go": types, "operations.go": head + imports + strings.Join(methods, "\n")}, nil
}

// sent returns the schemas that occur in requests but in no answer.
func sent(api *document) map[string]bool {
	asked, answered := map[string]bool{}, map[string]bool{}
	for _, methods := range api.Paths {
		for _, o := range methods {
			for _, media := range o.Request.Content {
				api.reach(media.Schema, asked)
			}
			for _, response := range o.Responses {
				for _, media := range response.Content {
					api.reach(media.Schema, answered)
				}
			}
		}
	}
	maps.DeleteFunc(asked, func(name string, _ bool) bool { return answered[name] })
	return asked
}

func hasEvents(o *operation) bool {
	_, found := o.Responses["200"].Content["text/event-stream"]
	return found
}

// call generates the method of one operation.
type call struct {
	*writer
	*operation
	method, path string
}

// source returns the operation's method, the type of its request, and an iterator if it
// answers in pages.
func (c *call) source() string {
	fields, set := c.parameters()
	body := c.body()
	if body != "" {
		fields += "\tBody " + body + "\n"
		set += ", Body: r.Body"
	}
	name := goName(c.ID)
	argument := ""
	text := ""
	if fields != "" {
		argument = ", r " + name + "Request"
		text = fmt.Sprintf("// %sRequest holds the parameters of %s.\ntype %[1]sRequest struct {\n%[3]s}\n\n", name, name, fields)
	}
	flags := ""
	if once[c.ID] {
		flags += ", Once: true"
	}
	if safe[c.ID] {
		flags += ", Safe: true"
	} else if c.method != "get" && !c.has("Idempotency-Key") {
		flags += ", NoKey: true"
	}
	if repeatable[c.ID] {
		flags += ", Repeatable: true"
	}
	if upload := uploads[c.ID]; upload != "" {
		flags += ", Upload: " + upload
	}
	if endless[c.ID] {
		flags += ", Endless: true"
	}
	result, accept := c.result()
	if accept != "" {
		flags += fmt.Sprintf(", Accept: %q", accept)
	}
	text += comment("", fmt.Sprintf("%s is %s %s: %s", name, strings.ToUpper(c.method), c.path, lower(strings.TrimSpace(c.Summary+". "+c.Description))))
	request := fmt.Sprintf("Call{Method: http.Method%s, Path: %s%s}", goName(c.method), c.pathExpression(), set+flags)
	switch {
	case accept != "":
		text += fmt.Sprintf("func (c *Client) %s(ctx context.Context%s) (body io.ReadCloser, size int64, response *Response, err error) {\nreturn c.Open(ctx, %s)\n}\n", name, argument, request)
	case result == "":
		text += fmt.Sprintf("func (c *Client) %s(ctx context.Context%s) (*Response, error) {\nreturn c.Do(ctx, %s, nil)\n}\n", name, argument, request)
	default:
		text += fmt.Sprintf("func (c *Client) %s(ctx context.Context%s) (*%s, *Response, error) {\nreturn fetch[%[3]s](ctx, c, %s)\n}\n", name, argument, result, request)
	}
	return text + c.pages(name)
}

// has reports whether the operation has a parameter.
func (c *call) has(name string) bool {
	return slices.ContainsFunc(c.Parameters, func(p *parameter) bool { return p.Name == name })
}

// parameters returns the fields of the request's type, and the fields of the call that they set.
func (c *call) parameters() (fields, set string) {
	query := ""
	for _, p := range c.Parameters {
		if ofChange[p.Name] || p.Name == "Content-Type" {
			continue
		}
		kind := c.fieldType("", "", p.Schema)
		if named := pathTypes[p.Name]; p.In == "path" && named != "" {
			kind = named
		}
		field := goName(p.Name)
		text := described(&schema{Description: p.Description, Enum: p.Schema.Enum})
		if p.Name == "If-Match" {
			field, set = "IfMatch", set+", IfMatch: r.IfMatch"
		}
		if p.In == "query" {
			query = ", Query: query(r)"
			kind += fmt.Sprintf(" `query:%q`", p.Name)
		}
		fields += comment("\t", text) + "\t" + field + " " + kind + "\n"
	}
	if slices.ContainsFunc(c.Parameters, func(p *parameter) bool { return ofChange[p.Name] }) {
		fields += "\tChange Change\n"
		set += ", Change: r.Change"
	}
	return fields, query + set
}

// pathExpression returns the Go expression for the path with the request's values.
func (c *call) pathExpression() string {
	var parts []string
	for rest := c.path; rest != ""; {
		before, after, found := strings.Cut(rest, "{")
		parts = append(parts, fmt.Sprintf("%q", before))
		if !found {
			break
		}
		name, tail, _ := strings.Cut(after, "}")
		value := "r." + goName(name)
		i := slices.IndexFunc(c.Parameters, func(p *parameter) bool { return p.Name == name })
		if kind, _ := c.Parameters[i].Schema.Type.split(); kind == "integer" {
			value = "strconv.Itoa(" + value + ")"
		} else if pathTypes[name] != "" {
			value = "url.PathEscape(string(" + value + "))"
		} else {
			value = "url.PathEscape(" + value + ")"
		}
		parts, rest = append(parts, value), tail
	}
	return strings.Join(parts, " + ")
}

// body returns the type of the request's body; empty: it has none.
func (c *call) body() string {
	if media, found := c.Request.Content["application/json"]; found {
		return strings.TrimPrefix(c.fieldType("", "", media.Schema), "*")
	}
	if len(c.Request.Content) > 0 {
		return "Content"
	}
	return ""
}

// result returns the type that the answer's JSON is decoded into, or the media type to
// accept if the answer is not JSON.
func (c *call) result() (kind, accept string) {
	for _, status := range []string{"200", "201"} {
		content := c.Responses[status].Content
		if media, found := content["application/json"]; found && media.Schema != nil && media.Schema.Ref != "" {
			return strings.TrimPrefix(c.fieldType("", "", media.Schema), "*"), ""
		}
		if len(content) > 0 {
			return "", "*/*"
		}
	}
	return "", ""
}

// pages returns the iterator over all pages of a list; empty: the answer has no pages.
func (c *call) pages(name string) string {
	result, _ := c.result()
	s := c.resultSchema()
	if s == nil || s.Properties["next_cursor"] == nil {
		return ""
	}
	for _, field := range slices.Sorted(maps.Keys(s.Properties)) {
		if kind, _ := s.Properties[field].Type.split(); kind != "array" {
			continue
		}
		item := strings.TrimPrefix(c.fieldType(result+goName(field), "", s.Properties[field]), "[]")
		cursor := c.fieldType("", "", s.Properties["next_cursor"])
		all := "All" + strings.TrimPrefix(strings.TrimPrefix(name, "List"), "Get")
		return fmt.Sprintf("\n// %s yields the items of all pages of %s.\nfunc (c *Client) %[1]s(ctx context.Context, r %[2]sRequest) iter.Seq2[%s, error] {\nreturn pages(func(cursor %s) ([]%[3]s, %[4]s, error) {\nr := r // the iterator may be ranged over again\nif cursor != *new(%[4]s) {\nr.Cursor = cursor\n}\npage, _, err := c.%[2]s(ctx, r)\nreturn page.%[5]s, page.NextCursor, err\n})\n}\n",
			all, name, item, cursor, goName(field))
	}
	return ""
}

func (c *call) resultSchema() *schema {
	media := c.Responses["200"].Content["application/json"]
	if media.Schema == nil {
		return nil
	}
	return c.schemas[media.Schema.name()]
}
