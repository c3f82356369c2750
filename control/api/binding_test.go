package api_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state"
	"suodi/raftstore"
)

const secretParams = `{"limit":{"type":"int","default":3},"key":{"type":"string","secret":true}}`

func TestChainParams(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.push("x?promote=all", module(manifest("x", secretParams), 0)).want(201).is("int", "params", "limit", "type")
	n.do("GET", "/v1/chain", "").want(200).is("map[limit:3]", "params", "x")
	n.do("PUT", "/v1/chain", `{"filters":["platform","x"],"params":{"x":{"limit":4,"key":"open sesame"}}}`).want(200).is("map[key:*** limit:4]", "params", "x")
	given := func(want string) {
		t.Helper()
		e := n.connect("reader")
		e.await("what is given", func() bool { return string(e.chain().GetBindings()[1].GetParams()) == want })
	}
	n.do("PUT", "/v1/chain", `{"filters":["platform","x"],"params":{"x":{"limit": 5, "key":"***"}}}`).want(200)
	given(`{"key":"open sesame","limit":5}`)
	n.do("PUT", "/v1/chain", `{"filters":["platform","x"]}`).want(200).is("map[key:*** limit:5]", "params", "x")
	for body, want := range map[string]string{
		`{"x":{"limit":"4"}}`:    "params.x.limit",
		`{"x":{"shoe":1}}`:       "params.x.shoe",
		`{"x":[1]}`:              "params.x",
		`{"y":{}}`:               "params.y",
		`{"platform":{"key":1}}`: "params.platform.key",
	} {
		n.do("PUT", "/v1/chain", `{"filters":["platform","x"],"params":`+body+`}`).problem(422, want)
	}
	// Parameters that only the staged version has can be set before it is promoted, and must be valid for it.
	n.push("x", module(manifest("x", `{"limit":{"type":"string","default":"a"},"hat":{"type":"int","default":1}}`), 0)).want(201)
	n.do("PUT", "/v1/chain", `{"filters":["platform","x"],"params":{"x":{"limit":"abc"}}}`).problem(422, "params.x.limit", "not of type int")
	n.do("PUT", "/v1/chain", `{"filters":["platform","x"],"params":{"x":{"hat":"abc"}}}`).problem(422, "params.x.hat", "not of type int")
	n.do("POST", "/v1/filters/x/promote", "").problem(409, "limit", "rename parameters")
	n.do("POST", "/v1/filters/x/promote", `{"canary":{"percent":5}}`).problem(409, "limit", "rename parameters")
	n.do("PUT", "/v1/chain", `{"filters":["platform","x"],"params":{"x":{"limit":5}}}`).want(200).is("map[limit:5]", "params", "x")
	given(`{"limit":5}`) // without defaults of the staged version
	// A version cannot be promoted while required parameters are not set.
	n.push("x", module(manifest("x", `{"limit":{"type":"int"},"shoe":{"type":"int","required":true}}`), 0)).want(201)
	n.do("POST", "/v1/filters/x/promote", "").problem(409, "shoe", "PUT /v1/chain")
	n.do("PUT", "/v1/chain", `{"filters":["platform","x"],"params":{"x":{"limit":6,"shoe":42}}}`).want(200)
	n.do("POST", "/v1/filters/x/promote", "").want(200).is("3", "current").is(nil, "note")
	n.do("PUT", "/v1/chain", `{"filters":["platform","x"],"params":{"x":{}}}`).problem(422, "params.x.shoe", "required")
}

// Responses do not contain the secrets of templates, and saving what was returned keeps them.
func TestTemplatesHideSecrets(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.push("x?promote=all&chain=no", module(manifest("x", secretParams), 0)).want(201)
	const path = "/v1/templates/spring"
	put := func(params string) *answer {
		return n.do("PUT", path, `{"fields":{"title":"Spring","filters":[{"name":"x","params":`+params+`}]}}`)
	}
	put(`{"key":"***"}`).problem(422, "none is stored")
	answers := []*answer{
		put(`{"key":"open sesame"}`).want(200), put(`{"key":"***","limit":4}`).want(200), n.do("GET", path, "").want(200), n.do("GET", "/v1/templates", "").want(200),
	}
	for i, a := range answers {
		if strings.Contains(string(a.body), "sesame") || !strings.Contains(string(a.body), `"key":"***"`) {
			t.Errorf("answer %d: %s", i, a.body)
		}
	}
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/","template":"spring"}`).want(201)
	stored := ""
	if err := n.state.ReadLatest(t.Context(), func(r raftstore.Reader) error {
		l, err := state.GetLink(r, link.Key{Domain: "go.example.com", Slug: "a"})
		if err == nil && l != nil {
			stored = string(l.Filters[0].Params)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	if stored != `{"key":"open sesame","limit":4}` {
		t.Errorf("a link from the template has %s", stored)
	}
}

// While a canary runs, parameters must be valid for both versions.
func TestParamsFitCanary(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.push("x?promote=all", module(manifest("x", `{"limit":{"type":"int"}}`), 0)).want(201)
	n.push("x?promote=canary", module(manifest("x", `{"limit":{"type":"int","required":true}}`), 0)).problem(409, "limit", "required")
	n.do("PUT", "/v1/chain", `{"filters":["platform","x"],"params":{"x":{"limit":1}}}`).want(200)
	n.push("x?promote=canary", module(manifest("x", `{"limit":{"type":"int","required":true}}`), 0)).want(201)
	n.do("PUT", "/v1/chain", `{"filters":["platform","x"],"params":{"x":{}}}`).problem(422, "params.x.limit", "required")
	n.do("POST", "/v1/links", `{"url":"https://example.org/","filters":[{"name":"x"}]}`).problem(422, "filters[0].params.limit", "required")
}

// After a promotion, the note lists bindings whose parameters do not fit the version.
func TestMismatches(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.push("x?promote=all&chain=no", module(manifest("x", `{"limit":{"type":"int"}}`), 0)).want(201).is(nil, "note")
	for _, slug := range []string{"a", "b", "c"} {
		n.do("POST", "/v1/links", `{"slug":"`+slug+`","url":"https://example.org/","filters":[{"name":"x","params":{"limit":4}}]}`).want(201)
	}
	n.do("PUT", "/v1/domains/b.example", `{"filters":[{"name":"x"}]}`).want(200)
	n.push("x", module(manifest("x", `{"limit":{"type":"int"},"shoe":{"type":"int","required":true}}`), 0)).want(201)
	n.do("PATCH", "/v1/links/go.example.com/c", `{"filters":[{"name":"x","params":{"limit":4,"shoe":42}}]}`).want(200) // ahead
	n.do("GET", "/v1/filters/x", "").want(200).is(nil, "note")
	note := n.do("POST", "/v1/filters/x/promote", "").want(200).is("2", "current").get("note")
	if want := `bound with params that the running version does not accept: domain b.example, 2 links (parameter "shoe": is required); change them there`; note != want {
		t.Errorf("note %q; want %q", note, want)
	}
	n.do("PUT", "/v1/domains/b.example", `{"filters":[{"name":"x","params":{"shoe":1}}]}`).want(200)
	n.do("DELETE", "/v1/links/go.example.com/a", "").want(204)
	if note, _ := n.do("GET", "/v1/filters/x", "").get("note").(string); !strings.Contains(note, ": 1 link (") {
		t.Errorf("note %q", note)
	}
}

// The value of a secret parameter stays hidden in responses and errors, even if a later version does
// not declare the parameter as secret.
func TestFormerSecretsAreHidden(t *testing.T) {
	t.Parallel()
	n := open(t)
	secret, plain := `{"key":{"type":"string","secret":true}}`, `{"key":{"type":"string"}}`
	n.push("x?promote=all", module(manifest("x", secret), 0)).want(201)
	n.do("PUT", "/v1/chain", `{"filters":["platform","x"],"params":{"x":{"key":"sesame"}}}`).want(200)
	n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/","filters":[{"name":"x","params":{"key":"sesame"}}]}`).want(201)
	n.do("PUT", "/v1/domains/b.example", `{"filters":[{"name":"x","params":{"key":"sesame"}}]}`).want(200)
	n.push("x?promote=all", module(manifest("x", plain), 0)).want(201).is("2", "current").is("true", "params", "key", "secret")
	n.do("POST", "/v1/filters/x/rollback", "").want(200)
	n.push("x", module(manifest("x", plain), 1)).want(201)
	n.do("POST", "/v1/filters/x/promote", "").want(200).is("3", "current")
	for _, path := range []string{"/v1/chain", "/v1/links", "/v1/links/go.example.com/a", "/v1/links/go.example.com/a/history", "/v1/domains", "/v1/domains/b.example"} {
		if a := n.do("GET", path, ""); strings.Contains(string(a.body), "sesame") || a.status == 200 && !strings.Contains(string(a.body), "***") {
			t.Errorf("%s: %d %s", path, a.status, a.body)
		}
	}
	// Sending the hidden value back keeps it.
	n.do("PUT", "/v1/chain", `{"filters":["platform","x"],"params":{"x":{"key":"***"}}}`).want(200).is("map[key:***]", "params", "x")
	e := n.connect("e")
	e.await("the secret", func() bool { return string(e.chain().GetBindings()[1].GetParams()) == `{"key":"sesame"}` })
	n.push("x", module(manifest("x", `{"key":{"type":"int"}}`), 0)).want(201)
	if a := n.do("POST", "/v1/filters/x/promote", "").problem(409, "key"); strings.Contains(string(a.body), "sesame") {
		t.Errorf("the error reveals it: %s", a.body)
	}
	n.push("y", module(manifest("y", `{"key":{"type":"string","secret":true,"default":"sesame"}}`), 0)).problem(422, "a secret cannot have a default")
}

// A filter is not appended to the chain while required parameters are not set.
func TestFilterThatRequiresParams(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.push("x?promote=all", module(manifest("x", `{"shoe":{"type":"int","required":true}}`), 0)).want(201).is("0", "chain").is("1", "current")
	n.push("y?promote=all&chain=no", ruleSet("y", "qq")).want(201).is("0", "chain").is("1", "current")
	n.push("z", ruleSet("z", "qq")).want(201)
	n.do("POST", "/v1/filters/z/promote", `{"chain":false}`).want(200).is("0", "chain").is("1", "current")
	// The choice not to append it is kept until it is changed.
	n.do("POST", "/v1/filters/z/rollback", "").want(200).is("0", "current")
	n.push("z?promote=all", ruleSet("z", "wechat")).want(201).is("0", "chain").is("2", "current")
	n.push("z?promote=all&chain=yes", ruleSet("z", "weibo")).want(201).is("2", "chain").is("3", "current")
	n.push("x?promote=all&chain=yes", module(manifest("x", `{"shoe":{"type":"int","required":true}}`), 1)).problem(409, "shoe", "PUT /v1/chain")
}

func TestLinkFilters(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.push("x", module(manifest("x", secretParams), 0)).want(201)
	made := n.do("POST", "/v1/links", `{"slug":"a","url":"https://example.org/","filters":[{"name":"x","params":{"key":"sesame"}}]}`).
		want(201).is("x", "filters", 0, "name").is("map[key:*** limit:3]", "filters", 0, "params")
	n.do("POST", "/v1/links", `{"url":"https://example.org/"}`).want(201).is("[]", "filters")
	n.push("x?promote=all", module(manifest("x", secretParams), 0)).want(201).is("0", "chain").is("1", "bound", "links")

	stored := func(want string) {
		t.Helper()
		e := n.connect("reader")
		flat := link.AppendKey(nil, []byte("go.example.com"), []byte("a"))
		e.await("params "+want, func() bool {
			record, err := link.CheckRecord(e.entries[entryKey(link.Bucket(flat), flat)])
			if err != nil {
				return false
			}
			f := record.Filters()
			return f.Next() && string(f.Name()) == "x" && string(f.Params()) == want
		})
	}
	stored(`{"key":"sesame","limit":3}`)
	n.do("PATCH", "/v1/links/go.example.com/a", `{"title":"A"}`, "If-Match", made.etag()).want(200).is("map[key:*** limit:3]", "filters", 0, "params")
	stored(`{"key":"sesame","limit":3}`)
	n.do("PATCH", "/v1/links/go.example.com/a", `{"filters":[{"name":"x","params":{"key":"***","limit":9}}]}`).want(200)
	stored(`{"key":"sesame","limit":9}`)

	n.push("greeter", ruleSet("greeter", "qq")).want(201)
	for _, test := range []struct{ filters, at, text string }{
		{`[{"name":"x","params":{"limit":"9"}}]`, "body.filters[0].params.limit", "not of type int"},
		{`[{"name":"y"}]`, "body.filters[0].name", "is not a filter"},
		{`[{"name":"greetr"}]`, "body.filters[0].name", "did you mean greeter?"},
		{`[{"name":"platform"}]`, "body.filters[0].name", "every visit"},
		{`[{"name":"x","params":{"shoe":1}}]`, "body.filters[0].params.shoe", "accepts key, limit"},
		{`[{"name":"x"},{"name":"x"}]`, "body.filters[1].name", "twice"},
		{`[{"name":"x","params":3}]`, "body.filters[0].params", "JSON object"},
		{`[{"name":"x","parms":{}}]`, "body.filters[0]", "parms"},
		{`[` + strings.Repeat(`{"name":"x"},`, 8) + `{"name":"x"}]`, "filters", "8"},
	} {
		n.do("POST", "/v1/links", `{"url":"https://example.org/","filters":`+test.filters+`}`).problem(422, test.at, test.text)
	}
	n.do("POST", "/v1/links", `{"url":"https://example.org/","filters":[{"name":"x","params":{"key":"***"}}]}`).problem(422, "filters[0].params.key", "none is stored")
	batch := n.do("POST", "/v1/links/batch", `{"links":[{"url":"https://example.org/","filters":[{"name":"x"}]},{"url":"https://example.org/","filters":[{"name":"x","params":{"key":1}}]}]}`).want(200)
	batch.is("map[limit:3]", "results", 0, "link", "filters", 0, "params").is("422", "results", 1, "status")

	// Without a version in force, it passes every visit where it is bound, which the note says.
	note := n.do("POST", "/v1/filters/x/rollback", "").want(200).is("0", "current").is("2", "bound", "links").get("note")
	if note, _ := note.(string); !strings.Contains(note, "passes every visit") {
		t.Errorf("note %v", note)
	}
	// A version with other parameters does not change links.
	n.push("x?promote=all&chain=no", module(manifest("x", `{"other":{"type":"bool"}}`), 0)).want(201)
	n.do("PATCH", "/v1/links/go.example.com/a", `{"title":"B"}`).want(200).is("map[key:*** limit:***]", "filters", 0, "params")
	n.do("DELETE", "/v1/links/go.example.com/a", "").want(204)
	n.do("GET", "/v1/filters/x", "").want(200).is("1", "bound", "links")
}

func TestDomainFilters(t *testing.T) {
	t.Parallel()
	n := open(t)
	n.push("x?promote=all", module(manifest("x", secretParams), 0)).want(201)
	n.do("PUT", "/v1/domains/b.example", `{"time_zone":"Asia/Shanghai","filters":[{"name":"x","params":{"key":"sesame"}}]}`).
		want(200).is("Asia/Shanghai", "time_zone").is("map[key:*** limit:3]", "filters", 0, "params")
	n.do("PUT", "/v1/domains/b.example", `{"time_zone":"Asia/Shanghai","filters":[{"name":"x","params":{"key":"***","limit":8}}]}`).want(200)
	n.do("GET", "/v1/domains/b.example", "").want(200).is("map[key:*** limit:8]", "filters", 0, "params")
	n.do("GET", "/v1/filters/x", "").want(200).is("[b.example]", "bound", "domains")
	e := n.connect("e")
	e.await("the domain", func() bool {
		d := &feedpb.Domain{}
		if err := proto.Unmarshal(e.entries[entryKey(feed.BucketDomains, []byte("b.example"))], d); err != nil {
			t.Fatal(err)
		}
		return d.GetTimeZone() == "Asia/Shanghai" && len(d.GetFilters()) == 1 && string(d.GetFilters()[0].GetParams()) == `{"key":"sesame","limit":8}`
	})
	for _, zone := range []string{"Local", "Mars/Olympus", "../etc/passwd", "+08:00", strings.Repeat("x", 100)} {
		n.do("PUT", "/v1/domains/b.example", `{"time_zone":`+quote(zone)+`}`).problem(422, "time_zone", "Asia/Shanghai")
	}
	n.do("PUT", "/v1/domains/b.example", `{"filters":[{"name":"x","params":{"limit":true}}]}`).problem(422, "body.filters[0].params.limit")
	n.do("PUT", "/v1/domains/b.example", `{}`).want(200).is(nil, "time_zone").is(nil, "filters")
	n.do("GET", "/v1/domains", "").want(200).is("b.example", "domains", 0, "name").is("go.example.com", "domains", 1, "name")
}

func TestExplain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := open(t)
		n.do("POST", "/v1/links/go.example.com/a/explain", `{}`).problem(503, "none of the connected edges")
		e := n.connect("e")
		body := `{"user_agent":"Lynx","requested_with":"com.example","country":"CN","ip":"192.0.2.1","language":"zh","referrer":"https://a.example/","query":"a=b","time":"2030-01-02T03:04:05Z"}`
		n.do("POST", "/v1/links/go.example.com/a%2Fb/explain", body).want(200).is("a/b", "slug").is("denied", "answer").is("403", "status").
			is("no phones", "filters", 0, "rule").is("不", "filters", 0, "reason", "zh").is("CN", "facts", "country")
		want := &feedpb.ExplainVisit{
			Domain: "go.example.com", Slug: "a/b", UserAgent: "Lynx", RequestedWith: "com.example", Country: "CN", Ip: "192.0.2.1",
			Language: "zh", Referrer: "https://a.example/", Query: "a=b", Time: time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC).Unix(),
		}
		e.await("the question", func() bool { return proto.Equal(e.asked, want) })
		n.do("POST", "/v1/links/go.example.com/a/explain?edge=e", `{}`).want(200).is("e", "edge")
		n.do("POST", "/v1/links/go.example.com/a/explain?edge=f", `{}`).problem(503, "none of the connected edges")
		n.do("POST", "/v1/links/go.example.com/odd/explain", `{}`).problem(502, "too odd")
		n.do("POST", "/v1/links/go.example.com/a/explain", `{"ip":"1.2.3"}`).problem(422, "ip")
		n.do("POST", "/v1/links/go.example.com/a/explain", `{"country":"China"}`).problem(422, "country")

		// Edges of this fleet accept the header.
		header := n.do("POST", "/v1/explain-header?seconds=60", "").want(200).is("Suodi-Explain", "header")
		key, err := feed.DeriveKey(e.entries[entryKey(feed.BucketChain, []byte(feed.SecretKey))], feed.PurposeExplain)
		if err != nil {
			t.Fatal(err)
		}
		value, _ := header.get("value").(string)
		if err := feed.VerifyExplain(key, value, time.Now()); err != nil {
			t.Error(err)
		}
		if err := feed.VerifyExplain(key, value, time.Now().Add(time.Minute)); err == nil {
			t.Error("it is valid for longer than requested")
		}
		n.do("POST", "/v1/explain-header?seconds=3600", "").problem(422, "seconds")
		n.token = ""
		n.do("POST", "/v1/explain-header", "").problem(401)
	})
}
