package api_test

import (
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// A request may make the heap grow by so many bytes, which leaves a node room for garbage within 300 MB.
const maxGrowth = 200 << 20

// largeBodies are the limits of the operations that accept more than 1 MiB of JSON, in bytes.
var largeBodies = map[string]int{
	"create-links": 8 << 20, "put-live-slot-members": 30_000 * 131, "link-qr-placements": 2 << 20,
	"create-kit-use": 1920 << 10, "check-filter": 3 << 20, "try-filter": 8<<20/3*4 + 3<<20,
}

// bodySchema is what the test needs of a schema.
type bodySchema struct {
	Ref        string `json:"$ref"`
	Items      json.RawMessage
	Properties map[string]bodySchema
}

// hostileRequest is an input for an operation.
type hostileRequest struct {
	route
	input
	query, contentType string
}

// hostileRequests returns inputs for every operation that has a body, by the types that the API's
// description gives for it.
func (n *node) hostileRequests(t *testing.T) (all []hostileRequest) {
	var spec struct {
		Paths map[string]map[string]struct {
			RequestBody struct {
				Content map[string]struct{ Schema bodySchema }
			}
		}
		Components struct{ Schemas map[string]bodySchema }
	}
	if err := json.Unmarshal(n.do("GET", "/openapi.json", "").want(200).body, &spec); err != nil {
		t.Fatal(err)
	}
	for _, r := range n.routes() {
		content := spec.Paths[r.path][strings.ToLower(r.method)].RequestBody.Content
		add := func(query, contentType string, inputs []input) {
			for _, in := range inputs {
				all = append(all, hostileRequest{r, in, query, contentType})
			}
		}
		has := func(contentType string) bool { return slices.Contains(slices.Collect(maps.Keys(content)), contentType) }
		switch {
		case len(content) == 0:
		case has("application/json"):
			schema := content["application/json"].Schema
			if schema.Ref != "" {
				schema = spec.Components.Schemas[strings.TrimPrefix(schema.Ref, "#/components/schemas/")]
			}
			add("", "application/json", n.bodiesOf(r, schema))
		case has("application/x-ndjson"):
			for format, inputs := range importInputs() {
				add("?format="+format, "application/octet-stream", inputs)
			}
		case has("text/csv"):
			add("", "text/csv", textInputs())
		case has("text/plain"):
			add("", "text/plain", append(textInputs(), listInputs()...))
		case has("application/yaml"):
			add("", "application/yaml", yamlInputs(250<<10, "name: none\nrules:"))
		case has("image/png"):
			add("", "image/png", pictureInputs(t))
		case has("application/octet-stream"):
			add("", "application/octet-stream", jsonInputs(64<<10, []string{"a"}))
		default:
			t.Errorf("%s accepts a type of body for which this test has no inputs", r.id)
		}
	}
	return all
}

// bodiesOf returns the inputs for an operation that takes JSON.
func (n *node) bodiesOf(r route, schema bodySchema) []input {
	size := max(1<<20, largeBodies[r.id])
	// An operation that accepts more has to be tried with more.
	if got := n.attempt(hostileRequest{route: r}, strings.Repeat(" ", size+1)); got.status != http.StatusRequestEntityTooLarge {
		n.t.Errorf("%s answers %d to more than %d bytes; add its limit to largeBodies", r.id, got.status, size)
	}
	var lists []string
	for name, property := range schema.Properties {
		if property.Items != nil {
			lists = append(lists, name)
		}
	}
	inputs := jsonInputs(size, lists)
	switch r.id {
	case "create-links":
		inputs = append(inputs, batchInputs(size)...)
	case "create-kit-use":
		inputs = append(inputs, kitInputs()...)
	}
	return inputs
}

// attempt sends a body. Unlike do, it neither copies nor decodes it.
func (n *node) attempt(h hostileRequest, body string) *answer {
	n.t.Helper()
	r, err := http.NewRequestWithContext(n.t.Context(), h.method, n.url+h.in("go.example.com")+h.query, strings.NewReader(body))
	if err != nil {
		n.t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+n.token)
	r.Header.Set("Content-Type", h.contentType)
	r.Header.Set("Idempotency-Key", h.id+h.name)
	response, err := n.client.Do(r)
	if err != nil {
		n.t.Fatalf("%s: %v", h.id, err)
	}
	defer func() { _ = response.Body.Close() }()
	got, err := io.ReadAll(response.Body)
	if err != nil {
		n.t.Fatalf("%s: %v", h.id, err)
	}
	return &answer{t: n.t, what: h.id, status: response.StatusCode, body: got}
}

// Whatever a body holds, the memory that it takes is bounded, and its error is short.
func TestBudgetRequestMemory(t *testing.T) {
	n := open(t)
	n.do("PUT", "/v1/domains/go.example.com", `{"default":true}`)
	for _, h := range n.hostileRequests(t) {
		body := h.make()
		if len(body) > 1<<20 || h.contentType != "application/json" {
			runtime.GC() // else what making the body left behind would hide the growth
		}
		peak := watchHeap()
		got := n.attempt(h, body)
		growth := peak()
		runtime.KeepAlive(body)
		t.Logf("%s%s with %s: %d MiB, status %d", h.id, h.query, h.name, growth>>20, got.status)
		if growth > maxGrowth {
			t.Errorf("%s%s with %s takes %d MiB", h.id, h.query, h.name, growth>>20)
		}
		var refused struct{ Errors []struct{} }
		_ = json.Unmarshal(got.body, &refused) // only problems are of interest
		if got.status >= 500 || got.status >= 400 && (len(refused.Errors) > 20 || len(got.body) > 16<<10) {
			t.Errorf("%s%s with %s: %d with %d problems in %d bytes: %.200s",
				h.id, h.query, h.name, got.status, len(refused.Errors), len(got.body), got.body)
		}
	}
}

// A picture that is too large is told the same limit, whether it is read or not.
func TestOneLimitForPictures(t *testing.T) {
	t.Parallel()
	n := open(t)
	for _, path := range []string{"/v1/weeks/a.example/a/entries/0/picture", "/v1/live-codes/a.example/a/slots/1/read"} {
		method := http.MethodPost
		if strings.HasSuffix(path, "picture") {
			method = http.MethodPut
		}
		request := hostileRequest{route: route{method: method, path: path}, contentType: "image/png"}
		got := n.attempt(request, strings.Repeat("x", 17<<20))
		if got.status != http.StatusRequestEntityTooLarge || !strings.Contains(string(got.body), "more than 5242880 bytes") {
			t.Errorf("%s: %d %s", path, got.status, got.body)
		}
	}
}
