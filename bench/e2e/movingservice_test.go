package e2e_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// oldService is another link service with its API and its short links. It was written after the service's documents.
type oldService struct {
	name   string
	status int                       // of its redirects
	folds  bool                      // ignores upper and lower case
	passes bool                      // passes on the visitor's query
	api    func(r *http.Request) any // answers of its API; nil: not found
}

const movedDomain = "s.old.example"

// movedLinks are the links of each service. The last is switched off where the service can do that.
var movedLinks = []struct{ slug, url string }{
	{"tea", "https://www.example.org/tea?size=250"}, {"Spring-Fair", "https://www.example.org/fair"}, {"menu", "https://www.example.org/menu#today"},
}

// each makes a list of what one returns for each link.
func each(one func(n int, slug, url string) fields) (list []any) {
	for n, l := range movedLinks {
		list = append(list, one(n, l.slug, l.url))
	}
	return list
}

var oldServices = []oldService{
	{"bitly", http.StatusMovedPermanently, false, false, func(r *http.Request) any {
		switch r.URL.Path {
		case "/v4/groups":
			return fields{"groups": []any{fields{"guid": "g"}}}
		case "/v4/groups/g/bitlinks":
			return fields{"pagination": fields{"total": len(movedLinks)}, "links": each(func(_ int, slug, url string) fields {
				return fields{"id": movedDomain + "/" + slug, "link": "https://" + movedDomain + "/" + slug, "long_url": url, "title": "A \"title\"", "archived": false, "created_at": "2024-05-06T07:08:09+0000"}
			})}
		}
		return nil
	}},
	{"dub", http.StatusFound, true, true, func(r *http.Request) any {
		switch r.URL.Path {
		case "/links/count":
			return len(movedLinks)
		case "/folders":
			return []any{}
		case "/links":
			links := each(func(n int, slug, url string) fields {
				return fields{"id": fmt.Sprint("link_", n), "domain": movedDomain, "key": slug, "url": url, "createdAt": "2024-05-06T07:08:09.000Z", "archived": n == 2}
			})
			if after := r.URL.Query().Get("startingAfter"); after != "" {
				return links[1:]
			} else if r.URL.Query().Get("endingBefore") != "" {
				return []any{}
			}
			return links[:1]
		}
		return nil
	}},
	{"shortio", http.StatusFound, false, true, func(r *http.Request) any {
		switch r.URL.Path {
		case "/api/domains":
			return []any{fields{"id": 7, "hostname": movedDomain, "caseSensitive": true}}
		case "/api/links":
			return fields{"count": len(movedLinks), "links": each(func(n int, slug, url string) fields {
				return fields{"idString": fmt.Sprint("lnk_", n), "path": slug, "originalURL": url, "shortURL": "https://" + movedDomain + "/" + slug, "createdAt": "2024-05-06T07:08:09.000Z"}
			})}
		case "/link_country/lnk_1":
			return []any{fields{"country": "NZ", "originalURL": "https://www.example.org/nz"}}
		}
		return []any{}
	}},
	{"shlink", http.StatusFound, false, true, func(*http.Request) any {
		return fields{"shortUrls": fields{"pagination": fields{"pagesCount": 1, "totalItems": len(movedLinks)}, "data": each(func(_ int, slug, url string) fields {
			return fields{"shortCode": slug, "shortUrl": "https://" + movedDomain + "/" + slug, "longUrl": url, "dateCreated": "2024-05-06T07:08:09+02:00", "hasRedirectRules": false, "forwardQuery": true}
		})}}
	}},
	{"yourls", http.StatusMovedPermanently, false, false, func(*http.Request) any {
		links := fields{}
		for n, l := range movedLinks {
			links[fmt.Sprint("link_", n+1)] = fields{"shorturl": "https://" + movedDomain + "/" + l.slug, "url": l.url, "title": "T", "timestamp": "2024-05-06 07:08:09", "clicks": "3"}
		}
		return fields{"links": links, "stats": fields{"total_links": fmt.Sprint(len(movedLinks))}}
	}},
}

func (s oldService) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	for _, l := range movedLinks {
		if path := r.URL.Path[1:]; path == l.slug || s.folds && strings.EqualFold(path, l.slug) {
			to, err := url.Parse(l.url)
			if query := r.URL.RawQuery; err == nil && s.passes && query != "" {
				to.RawQuery = strings.TrimPrefix(to.RawQuery+"&"+query, "&")
			}
			w.Header().Set("Location", to.String())
			w.WriteHeader(s.status)
			return
		}
	}
	answer := s.api(r)
	if answer == nil || r.Method != http.MethodGet {
		w.WriteHeader(http.StatusNotFound)
		return
	}
	_ = json.NewEncoder(w).Encode(answer) // the client reports what it misses
}

// TestClusterMovedServices follows the manual's page on moving for each service, word for word. In the end, nothing may differ.
func TestClusterMovedServices(t *testing.T) {
	t.Parallel()
	manual, err := os.ReadFile("../../control/manual/moving.md")
	must(t, err)
	blocks := regexp.MustCompile("(?s)```\n(.*?)```").FindAllStringSubmatch(string(manual), -1)
	if len(blocks) != 2 {
		t.Fatalf("the page has %d blocks of commands", len(blocks))
	}
	commands := strings.Split(strings.TrimSpace(blocks[0][1]), "\n")
	c := newClusterOf(t, plainProgram)
	for _, service := range oldServices {
		t.Run(service.name, func(t *testing.T) {
			old := httptest.NewServer(service)
			t.Cleanup(old.Close)
			here := strings.NewReplacer("https://"+movedDomain, old.URL, "http://127.0.0.1:8080", "http://"+c.edge, movedDomain, service.name+".old.example", "SERVICE", service.name, "KEY", "key --from-url "+old.URL)
			run := func(command string) string {
				t.Helper()
				cmd := exec.Command("bash", "-c", here.Replace(command))
				cmd.Dir = c.dir
				cmd.Env = append(os.Environ(), "SUODI_ADDR="+c.api, "SUODI_TOKEN="+token, "PATH="+filepath.Dir(plainProgram(t, "suodi"))+":"+os.Getenv("PATH"))
				out, err := cmd.CombinedOutput()
				if err != nil {
					t.Errorf("$ %s\n%s%v", command, out, err)
				}
				return string(out)
			}
			said := ""
			for _, command := range commands {
				if strings.Contains(command, "verify") {
					if strings.Contains(said, "--fold-case") {
						run(blocks[1][1])
					}
					c.link(fields{"slug": "in-force-after-" + service.name})
				}
				said += run(command)
			}
			if want := fmt.Sprintf("compared %d links, 0 differ", len(movedLinks)); !strings.Contains(said, want) || !strings.Contains(said, "and all were read") {
				t.Errorf("said\n%s\nwant %q", said, want)
			}
		})
	}
}
