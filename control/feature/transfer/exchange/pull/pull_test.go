package pull_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/feature/transfer/exchange/pull"
)

const key = "s3cret"

// within calls a handler without a network, so that tests can use synctest.
type within struct{ http.Handler }

func (w within) RoundTrip(r *http.Request) (*http.Response, error) {
	answer := httptest.NewRecorder()
	w.ServeHTTP(answer, r)
	return answer.Result(), nil
}

// service is a fake server for the API of a service.
type service struct {
	name   string
	header string // with the key
	value  string
	// answers by path; nil: bad request.
	answers map[string]func(q query) any
	pages   int
	want    []string // some of the links
	count   int
}

type query func(name string) string

func (q query) number(name string) int {
	n, _ := strconv.Atoi(q(name))
	return n
}

type fields = map[string]any

// between returns the links from first to last, of total.
func between(first, last, total int, one func(n int) any) []any {
	links := []any{}
	for n := first; n < min(last, total); n++ {
		links = append(links, one(n))
	}
	return links
}

var testServices = []service{
	{
		name: "shlink", header: "X-Api-Key", value: key, pages: 2, count: 2, want: []string{"s.example/a https://example.org/a", "t.example/b c https://example.org/b 1 routes"},
		answers: map[string]func(q query) any{
			"/rest/v3/short-urls": func(q query) any {
				link := fields{"shortCode": "a", "shortUrl": "https://s.example/a", "longUrl": "https://example.org/a", "domain": nil, "hasRedirectRules": false}
				if q("page") == "2" {
					link = fields{"shortCode": "b c", "shortUrl": "https://t.example/b%20c", "longUrl": "https://example.org/b", "domain": "t.example", "hasRedirectRules": true}
				}
				return fields{"shortUrls": fields{"data": []any{link}, "pagination": fields{"currentPage": q.number("page"), "pagesCount": 2}}}
			},
			"/rest/v3/short-urls/b c/redirect-rules": func(q query) any {
				if q("domain") != "t.example" {
					return nil
				}
				return fields{"defaultLongUrl": "https://example.org/b", "redirectRules": []any{fields{
					"longUrl": "https://example.org/ios", "priority": 1, "conditions": []any{fields{"type": "device", "matchKey": nil, "matchValue": "ios"}},
				}}}
			},
		},
	},
	{
		name: "yourls", pages: 2, count: 5012, want: []string{"/k0 https://example.org/0", "/k11 https://example.org/11", "/k5011 https://example.org/5011"},
		answers: map[string]func(q query) any{"/yourls-api.php": func(q query) any {
			if q("signature") != key || q("action") != "stats" || q("format") != "json" {
				return nil
			}
			links := fields{}
			for i, l := range between(q.number("start"), q.number("start")+q.number("limit"), 5012, func(n int) any {
				return fields{
					"shorturl": fmt.Sprintf("https://y.example/k%d", n), "url": fmt.Sprintf("https://example.org/%d", n), "title": "T, \"x\"",
					"timestamp": "2020-02-03 04:05:06", "ip": "192.0.2.1", "clicks": strconv.Itoa(n),
				}
			}) {
				links[fmt.Sprintf("link_%d", i+1)] = l
			}
			return fields{"links": links, "stats": fields{"total_links": "5012", "total_clicks": "9"}, "statusCode": 200, "message": "success"}
		}},
	},
	{
		name: "kutt", header: "X-Api-Key", value: key, pages: 2, count: 51, want: []string{"k.example/k0 https://example.org/0", "k.example/k50 https://example.org/50"},
		answers: map[string]func(q query) any{"/api/v2/links": func(q query) any {
			return fields{"total": 51, "limit": q.number("limit"), "skip": q.number("skip"), "data": between(q.number("skip"), q.number("skip")+q.number("limit"), 51, func(n int) any {
				return fields{"address": fmt.Sprintf("k%d", n), "target": fmt.Sprintf("https://example.org/%d", n), "domain": "k.example", "visit_count": n}
			})}
		}},
	},
	{
		name: "bitly", header: "Authorization", value: "Bearer " + key, pages: 3, count: 3, want: []string{"bit.ly/a1 https://example.org/a1", "bit.ly/a2 https://example.org/a2", "bit.ly/b1 https://example.org/b1"},
		answers: map[string]func(q query) any{
			"/v4/groups": func(query) any { return fields{"groups": []any{fields{"guid": "A"}, fields{"guid": "B"}}} },
			"/v4/groups/A/bitlinks": func(q query) any {
				if q("search_after") == "k==" {
					return bitlinks("a2", "")
				}
				return bitlinks("a1", "https://api-ssl.bitly.com/v4/groups/A/bitlinks?size=100&search_after=k%3D%3D")
			},
			"/v4/groups/B/bitlinks": func(query) any { return bitlinks("b1", "") },
		},
	},
	{
		name: "shortio", header: "Authorization", value: key, pages: 3, count: 3, want: []string{"s.example/a https://example.org/a", "s.example/b https://example.org/b 1 routes", "t.example/c https://example.org/c"},
		answers: map[string]func(q query) any{
			"/link_country/lnk_a": func(query) any { return []any{} }, "/link_region/lnk_a": func(query) any { return []any{} },
			"/link_country/lnk_b": func(query) any { return []any{fields{"country": "FR", "originalURL": "https://example.org/fr"}} },
			"/link_region/lnk_b":  func(query) any { return []any{} },
			"/api/domains": func(query) any {
				return []any{fields{"id": 7, "hostname": "s.example"}, fields{"id": 8, "hostname": "t.example"}}
			},
			"/api/links": func(q query) any {
				one := func(domain, path, next string) any {
					return fields{"count": 1, "nextPageToken": next, "links": []any{fields{"idString": "lnk_" + path, "path": path, "originalURL": "https://example.org/" + path, "shortURL": "https://" + domain + "/" + path}}}
				}
				switch q("domain_id") + q("pageToken") {
				case "7":
					return one("s.example", "a", "next")
				case "7next":
					return one("s.example", "b", "")
				case "8":
					return one("t.example", "c", "")
				}
				return nil
			},
		},
	},
	{
		name: "rebrandly", header: "Apikey", value: key, pages: 2, count: 26, want: []string{"rebrand.ly/k0 https://example.org/0", "rebrand.ly/k25 https://example.org/25"},
		answers: map[string]func(q query) any{"/v1/links": func(q query) any {
			first := 0
			if last := q("last"); last != "" {
				n, _ := strconv.Atoi(strings.TrimPrefix(last, "id"))
				first = n + 1
			}
			return between(first, first+q.number("limit"), 26, func(n int) any {
				return fields{"id": fmt.Sprintf("id%d", n), "slashtag": fmt.Sprintf("k%d", n), "destination": fmt.Sprintf("https://example.org/%d", n), "domainName": "rebrand.ly"}
			})
		}},
	},
	{
		name: "dub", header: "Authorization", value: "Bearer " + key, pages: 5, count: 251, want: []string{"dub.sh/k0 https://example.org/0", "dub.sh/k250 https://example.org/250"},
		answers: map[string]func(q query) any{
			"/links/count": func(query) any { return 251 },
			// The newest ids come first, whichever way one reads on. The first link is one in the middle.
			"/links": func(q query) any {
				size, from, to := q.number("pageSize"), 150, 151
				if after := q("startingAfter"); after != "" {
					n, _ := strconv.Atoi(after)
					from, to = max(0, n-size), n
				} else if before := q("endingBefore"); before != "" {
					n, _ := strconv.Atoi(before)
					from, to = n+1, n+1+size
				}
				links := between(from, to, 251, func(n int) any {
					return fields{"id": strconv.Itoa(n), "domain": "dub.sh", "key": fmt.Sprintf("k%d", n), "url": fmt.Sprintf("https://example.org/%d", n), "clicks": n}
				})
				slices.Reverse(links)
				return links
			},
		},
	},
}

func bitlinks(slug, next string) any {
	return fields{"links": []any{fields{"id": "bit.ly/" + slug, "link": "https://bit.ly/" + slug, "long_url": "https://example.org/" + slug}}, "pagination": fields{"next": next}}
}

func (s service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer := s.answers[r.URL.Path]
	switch {
	case s.header != "" && r.Header.Get(s.header) != s.value, s.header == "" && r.URL.Query().Get("signature") != key:
		w.WriteHeader(http.StatusForbidden)
	case answer == nil:
		w.WriteHeader(http.StatusNotFound)
	default:
		a := answer(r.URL.Query().Get)
		if a == nil {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		_ = json.NewEncoder(w).Encode(a)
	}
}

func source(t *testing.T, name string, handler http.Handler, token string) *pull.Source {
	t.Helper()
	s, err := pull.New(pull.Config{Service: name, URL: "https://y.example", Token: token, HTTP: &http.Client{Transport: within{handler}}})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// pages reads all pages of a service, each with a new source, as after an
// interruption.
func pages(t *testing.T, s service) (file []byte, count int, format exchange.Format) {
	t.Helper()
	for cursor := ""; ; {
		from := source(t, s.name, s, key)
		page, next, err := from.Next(t.Context(), cursor)
		if err != nil {
			t.Fatalf("page at %q: %v", cursor, err)
		}
		file, count = append(append(file, page...), '\n'), count+1
		if next == "" || count == 100 {
			return file, count, from.Format()
		}
		cursor = next
	}
}

// TestServices checks reading all links of every service.
func TestServices(t *testing.T) {
	var names []string
	for _, s := range testServices {
		names = append(names, s.name)
		t.Run(s.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				file, n, format := pages(t, s)
				if n != s.pages {
					t.Errorf("%d pages; want %d", n, s.pages)
				}
				r, err := exchange.NewReader(bytes.NewReader(file), exchange.Options{Format: format})
				if err != nil {
					t.Fatal(err)
				}
				var links []string
				for {
					row, err := r.Read()
					if errors.Is(err, io.EOF) {
						break
					}
					if err != nil || row.Err != nil {
						t.Fatalf("row %d: %v %v", row.Number, err, row.Err)
					}
					shown := fmt.Sprintf("%s/%s %s", row.Link.Domain, row.Link.Slug, row.Link.URL)
					if len(row.Link.Routes) > 0 {
						shown += fmt.Sprintf(" %d routes", len(row.Link.Routes))
					}
					links = append(links, shown)
				}
				slices.Sort(links) // pages of a service that only counts may overlap
				links = slices.Compact(links)
				if len(links) != s.count {
					t.Errorf("%d links; want %d", len(links), s.count)
				}
				for _, want := range s.want {
					if !slices.Contains(links, want) {
						t.Errorf("no %q in %q", want, links)
					}
				}
				if _, _, err := source(t, s.name, s, "wrong").Next(t.Context(), ""); err == nil || !strings.Contains(err.Error(), "rejected the key") {
					t.Errorf("a wrong key: %v", err)
				}
			})
		})
	}
	slices.Sort(names)
	if !slices.Equal(names, pull.Services()) {
		t.Errorf("tested %q of %q", names, pull.Services())
	}
}

// TestPatience checks that rate limits and failures are retried at the requested
// time, but not for ever.
func TestPatience(t *testing.T) {
	for _, test := range []struct {
		name   string
		status int
		after  string
		fails  int
		took   time.Duration // at least
		want   string        // of the error; empty: none
	}{
		{"too often", http.StatusTooManyRequests, "7", 2, 14 * time.Second, ""},
		{"too often, until a time in milliseconds", http.StatusTooManyRequests, "946684860000", 1, 59 * time.Second, ""}, // 60 s after synctest begins
		{"fails for a while", http.StatusBadGateway, "", 3, 7 * time.Second, ""},
		{"fails for good", http.StatusInternalServerError, "", 1 << 20, 3 * time.Minute, "returned 500"},
		{"asks to wait longer than Patience", http.StatusServiceUnavailable, "3600", 1, 0, "returned 503"},
		{"not found", http.StatusNotFound, "", 1, 0, "is it dub?"},
		{"redirect", http.StatusFound, "", 1, 0, "returned 302"},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				failed := 0
				s := source(t, "dub", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
					if failed++; failed <= test.fails {
						w.Header().Set("Retry-After", test.after)
						w.Header().Set("Location", "https://elsewhere.example/")
						w.WriteHeader(test.status)
						return
					}
					_, _ = io.WriteString(w, "[]")
				}), key)
				began := time.Now()
				_, _, err := s.Next(t.Context(), "")
				if test.want == "" && err != nil || test.want != "" && (err == nil || !strings.Contains(err.Error(), test.want)) {
					t.Errorf("%v; want %q", err, test.want)
				}
				if took := time.Since(began); took < test.took || took > 6*time.Minute {
					t.Errorf("took %v; want %v", took, test.took)
				}
			})
		})
	}
}

// TestDeletedMeanwhile checks that links are read once each, also if others are deleted between two pages and the service
// has no cursors.
func TestDeletedMeanwhile(t *testing.T) {
	for name, answer := range map[string]func(links []int, total int) string{
		"kutt": func(links []int, total int) string {
			var data []string
			for _, n := range links {
				data = append(data, fmt.Sprintf(`{"id":"%d","address":"%[1]d","target":"https://example.org/"}`, n))
			}
			return fmt.Sprintf(`{"total":%d,"data":[%s]}`, total, strings.Join(data, ","))
		},
		"yourls": func(links []int, total int) string {
			var data []string
			for i, n := range links {
				data = append(data, fmt.Sprintf(`"link_%d":{"shorturl":"https://y.example/%d","url":"https://example.org/"}`, i+1, n))
			}
			return fmt.Sprintf(`{"links":{%s},"stats":{"total_links":"%d"}}`, strings.Join(data, ","), total)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				links := make([]int, map[string]int{"kutt": 130, "yourls": 5100}[name])
				for i := range links {
					links[i] = i
				}
				all := len(links)
				s := source(t, name, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					q := query(r.URL.Query().Get)
					first := q.number("skip") + q.number("start")
					_, _ = io.WriteString(w, answer(links[first:min(first+q.number("limit"), len(links))], len(links))) // to a recorder
					links = links[1:]                                                                                   // which has just been read
				}), key)
				var file []byte
				for cursor, more := "", true; more; more = cursor != "" {
					page, next, err := s.Next(t.Context(), cursor)
					if err != nil {
						t.Fatal(err)
					}
					file, cursor = append(append(file, page...), '\n'), next
				}
				r, err := exchange.NewReader(bytes.NewReader(file), exchange.Options{Format: s.Format()})
				if err != nil {
					t.Fatal(err)
				}
				read := map[string]int{}
				for row, err := r.Read(); err == nil; row, err = r.Read() {
					read[string(row.Link.Slug)]++
				}
				for n := range all {
					if times := read[strconv.Itoa(n)]; times != 1 {
						t.Fatalf("link %d was read %d times", n, times)
					}
				}
			})
		})
	}
}

// TestBrokenTitle checks that a title that is not valid in JSON costs no link.
func TestBrokenTitle(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := source(t, "kutt", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = io.WriteString(w, `{"total":1,"data":[{"address":"a","target":"https://example.org/","description":"C:\Tea \"new`+"\n\x01"+`\""}]}`)
		}), key)
		page, _, err := s.Next(t.Context(), "")
		if err != nil || !json.Valid(page) || !strings.Contains(string(page), `C:\\Tea \"new  \"`) || s.Totals()[""] != 1 {
			t.Errorf("%s, %v; %v", page, err, s.Totals())
		}
	})
}

// TestMistakes checks errors, and that they do not contain the key.
func TestMistakes(t *testing.T) {
	for _, test := range []struct {
		config pull.Config
		want   string
	}{
		{pull.Config{Service: "x", Token: key}, `service "x" is unknown; choose from bitly, dub`},
		{pull.Config{Service: "dub"}, "requires an API key"},
		{pull.Config{Service: "shlink", Token: key}, "the URL of shlink is missing"},
		{pull.Config{Service: "shlink", Token: key, URL: "s.example"}, "is not the address"},
		{pull.Config{Service: "shlink", Token: key, URL: "https://me:pw@s.example"}, "is not the address"},
	} {
		if _, err := pull.New(test.config); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%+v: %v; want %q", test.config, err, test.want)
		}
	}
	s := source(t, "yourls", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "<h1>It works!</h1>") }), key)
	if _, _, err := s.Next(t.Context(), ""); err == nil || !strings.Contains(err.Error(), "does not look like one from yourls") || strings.Contains(err.Error(), key) {
		t.Errorf("another server: %v", err)
	}
}

// TestEverywhere checks that links are included which a service lists separately, such
// as archived ones and those in folders and workspaces, and redirect rules that lists do
// not mention.
func TestEverywhere(t *testing.T) {
	t.Parallel()
	one := func(fields string) string { return "[{" + fields + "}]" }
	for _, test := range []struct {
		name    string
		answers map[string]string // by path, query parameter and header
		want    []string
	}{
		{"dub", map[string]string{
			"/folders": `[{"id":"unsorted"},{"id":"f1"}]`, "/links true  ": one(`"domain":"dub.sh","key":"a","url":"https://example.org/a","archived":true},{"domain":"dub.sh","key":"b","url":"https://example.org/b","folderId":"f1"`),
			"/links/count": `[{"folderId":null,"_count":1},{"folderId":"f1","_count":1}]`, "/links true f1 ": one(`"domain":"dub.sh","key":"b","url":"https://example.org/b"`),
		}, []string{"a active", "b active"}},
		{"rebrandly", map[string]string{
			"/v1/links/count": `{"count":1}`, "/v1/workspaces": `[{"id":"w1"},{"id":"w2"}]`, "/v1/links   w1": one(`"id":"1","slashtag":"a","destination":"https://example.org/a"`),
			"/v1/links   w2": one(`"id":"2","slashtag":"b","destination":"https://example.org/b"`),
		}, []string{"a active", "b active"}},
		{"bitly", map[string]string{
			"/v4/groups": `{"groups":[{"guid":"g"}]}`, "/v4/groups/g/bitlinks both  ": `{"links":[{"link":"https://bit.ly/a","long_url":"https://example.org/","archived":true}]}`,
		}, []string{"a active"}},
		{"shlink", map[string]string{
			"/rest/v3/short-urls":                  `{"shortUrls":{"data":[{"shortCode":"a","longUrl":"https://example.org/"},{"shortCode":"b","longUrl":"https://example.org/"}],"pagination":{"pagesCount":1}}}`,
			"/rest/v3/short-urls/a/redirect-rules": `{"redirectRules":[{"longUrl":"https://example.org/ios","priority":1,"conditions":[{"type":"device","matchValue":"ios"}]}]}`,
			"/rest/v3/short-urls/b/redirect-rules": `{"redirectRules":[]}`,
		}, []string{"a active 1 routes", "b active"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := source(t, test.name, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					q := r.URL.Query()
					answer, ok := test.answers[r.URL.Path]
					if !ok {
						answer, ok = test.answers[r.URL.Path+" "+q.Get("showArchived")+q.Get("archived")+" "+q.Get("folderId")+" "+r.Header.Get("workspace")]
					}
					if !ok {
						w.WriteHeader(http.StatusNotFound)
						return
					}
					_, _ = io.WriteString(w, answer) // to a recorder
				}), key)
				var file []byte
				for cursor := ""; ; {
					page, next, err := s.Next(t.Context(), cursor)
					if err != nil {
						t.Fatal(err)
					}
					file = append(append(file, page...), '\n')
					if cursor = next; next == "" {
						break
					}
				}
				r, err := exchange.NewReader(bytes.NewReader(file), exchange.Options{Format: s.Format()})
				if err != nil {
					t.Fatal(err)
				}
				var got []string
				for row, err := r.Read(); err == nil; row, err = r.Read() {
					state := "active"
					if row.Link.State != 0 {
						state = row.Link.State.String()
					}
					line := string(row.Link.Slug) + " " + state
					if n := len(row.Link.Routes); n > 0 {
						line += fmt.Sprintf(" %d routes", n)
					}
					got = append(got, line)
				}
				if !slices.Equal(got, test.want) {
					t.Errorf("%q; want %q", got, test.want)
				}
				said := 0
				for _, links := range s.Totals() {
					said += links
				}
				if test.answers["/links/count"]+test.answers["/v1/links/count"] != "" && said != len(test.want) {
					t.Errorf("it says it has %d links; want %d", said, len(test.want))
				}
			})
		})
	}
}
