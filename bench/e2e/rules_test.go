package e2e_test

import (
	"bytes"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/maxmind/mmdbwriter"
	"github.com/maxmind/mmdbwriter/mmdbtype"

	"suodi/wasm/visit/samples"
)

// places writes a location database with a network in Germany, one in China, and their numbers.
func places(t *testing.T) (file string) {
	t.Helper()
	tree, err := mmdbwriter.New(mmdbwriter.Options{DatabaseType: "Test", IncludeReservedNetworks: true})
	must(t, err)
	for network, place := range map[string]mmdbtype.Map{
		"198.51.100.0/24": {"country": mmdbtype.Map{"iso_code": mmdbtype.String("DE")}, "autonomous_system_number": mmdbtype.Uint32(64500)},
		"203.0.113.0/24":  {"country": mmdbtype.Map{"iso_code": mmdbtype.String("CN")}, "autonomous_system_number": mmdbtype.Uint32(64501)},
	} {
		_, parsed, err := net.ParseCIDR(network)
		must(t, err)
		must(t, tree.Insert(parsed, place))
	}
	var data bytes.Buffer
	_, err = tree.WriteTo(&data)
	must(t, err)
	file = filepath.Join(t.TempDir(), "places.mmdb")
	must(t, os.WriteFile(file, data.Bytes(), 0o600))
	return file
}

const german, chinese = "198.51.100.7", "203.0.113.7"

// TestClusterRules visits links with rules that admins of a large app wanted. Each is bound to a link of its own.
func TestClusterRules(t *testing.T) {
	t.Parallel()
	c := newCluster(t, "--proxies", "127.0.0.0/8", "--country-db", places(t))
	agents := map[string]string{}
	for _, a := range samples.All() {
		agents[a.Name] = a.UserAgent
	}
	var rivals strings.Builder
	for i := range 3000 {
		fmt.Fprintf(&rivals, "rival-%d.example\n", i)
	}
	c.want(http.StatusOK, c.call(http.MethodPut, "/v1/lists/rivals", source{"text/plain", rivals.String()}, nil))

	// visit visits a link. Its headers are pairs; "At" is a time, for which the edge is asked what it would do.
	visit := func(t *testing.T, l made, target, agent string, headers ...string) (does string) {
		t.Helper()
		if len(headers) > 0 && headers[0] == "At" {
			var e struct {
				Status   int
				Location string
			}
			c.want(http.StatusOK, c.call(http.MethodPost, l.path()+"/explain", fields{"time": headers[1]}, &e))
			return strings.TrimSpace(fmt.Sprint(e.Status, " ", e.Location))
		}
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+c.edge+l.request(t)+target, nil)
		must(t, err)
		request.Host = domain
		if agents[agent] != "" {
			agent = agents[agent]
		}
		request.Header.Set("User-Agent", agent)
		for i := 0; i < len(headers); i += 2 {
			request.Header.Set(headers[i], headers[i+1])
		}
		response, err := (&http.Client{Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true}, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}).Do(request)
		must(t, err)
		must(t, response.Body.Close())
		return strings.TrimSpace(fmt.Sprint(response.StatusCode, " ", response.Header.Get("Location")))
	}
	type visitor = []string // what follows the link's address, user agent or sample, headers
	const passes = "302 " + target
	for _, test := range []struct {
		name, when, then string
		link             fields
		hit, miss        visitor
		does             string
	}{
		{"cdn", `visit.header("X-Cdn-Country") == "DE"`, "route\n    to: https://example.org/de", nil, visitor{"", browser, "X-CDN-Country", "DE"}, visitor{"", browser, "X-CDN-Country", "FR"}, "302 https://example.org/de"},
		{"tagged", `"spring" in link.tags`, "deny", fields{"tags": []string{"spring", "tea"}}, visitor{"", browser}, nil, "403"},
		{"campaign", `link.campaign == "夏"`, "deny", fields{"campaign": "夏"}, visitor{"", browser}, nil, "403"},
		{"listed", `visit.referrer_host in lists.rivals`, "deny", nil, visitor{"", browser, "Referer", "https://shop.rival-2999.example/"}, visitor{"", browser, "Referer", "https://notrival-7.example/"}, "403"},
		{"competitor", `visit.referrer_host == "competitor.com"`, "deny", nil, visitor{"", browser, "Referer", "https://www.competitor.com/x"}, visitor{"", browser, "Referer", "https://notcompetitor.com/"}, "403"},
		{"ipad", `visit.hour > 23`, "deny", fields{"allow": []string{"ios"}}, visitor{"", "safari-mac"}, visitor{"", "safari-mac", "Cookie", "ipad=1"}, "403"},
		{"utm", `visit.query.value("utm_source") == "微信"`, "route\n    to: https://example.org/wx?{query}", nil, visitor{"?utm_source=%E5%BE%AE%E4%BF%A1", browser}, visitor{"?utm_source=qq", browser}, "302 https://example.org/wx?utm_source=%E5%BE%AE%E4%BF%A1"},
		{"abroad", `visit.os == "android" && !(visit.country in ["CN", "ZZ"])`, "route\n    to: https://play.google.com/", nil, visitor{"", "chrome-android", "X-Forwarded-For", german}, visitor{"", "chrome-android"}, "302 https://play.google.com/"},
		{"at-home", `visit.os == "android" && visit.country == "CN"`, "route\n    to: https://example.org/apk", nil, visitor{"", "chrome-android", "X-Forwarded-For", chinese}, visitor{"", "chrome-android", "X-Forwarded-For", german}, "302 https://example.org/apk"},
		{"douyin", `visit.platform == "douyin" && visit.os != "ios"`, "guide", nil, visitor{"", "douyin-android"}, visitor{"", "douyin-ios"}, "200"},
		{"scraper", `visit.user_agent.contains("Scrapy") && inCIDR(visit.ip, "203.0.113.0/24")`, "deny", nil, visitor{"", "Scrapy/2.11", "X-Forwarded-For", chinese}, visitor{"", "Scrapy/2.11", "X-Forwarded-For", german}, "403"},
		{"network", `visit.asn in [64501, 64502]`, "deny", nil, visitor{"", browser, "X-Forwarded-For", chinese}, visitor{"", browser, "X-Forwarded-For", german}, "403"},
		{"late", `visit.hour >= 22 || visit.hour < 6`, "deny", nil, visitor{"", "", "At", "2026-12-24T23:00:00Z"}, visitor{"", "", "At", "2026-12-24T12:00:00Z"}, "403"},
		{"harmony", `visit.os == "harmonyos"`, "route\n    to: https://example.org/hap", nil, visitor{"", "huawei-harmonyos-5"}, visitor{"", "chrome-android"}, "302 https://example.org/hap"},
		{"mini", `"miniprogram" in visit.platforms`, "guide", nil, visitor{"", "wechat-ios-miniprogram"}, visitor{"", "wechat-ios"}, "200"},
		{"holidays", `visit.date >= 20261001 && visit.date <= 20261007`, "route\n    to: https://example.org/october", nil, visitor{"", "", "At", "2026-10-07T12:00:00Z"}, visitor{"", "", "At", "2026-10-08T12:00:00Z"}, "302 https://example.org/october"},
		{"old-wechat", `visit.user_agent.matches("MicroMessenger/[0-7][.]")`, "guide", nil, visitor{"", "Mozilla/5.0 (Linux; Android 9; x; wv) Chrome/78 Mobile MicroMessenger/7.0.20"}, visitor{"", "wechat-ios"}, "200"},
		{"weekend", `visit.weekday >= 6`, "deny", nil, visitor{"", "", "At", "2026-12-26T12:00:00Z"}, visitor{"", "", "At", "2026-12-25T12:00:00Z"}, "403"},
		{"zh-in-de", `visit.language.startsWith("zh") && visit.country == "DE"`, "route\n    to: https://example.org/zh", nil, visitor{"", browser, "X-Forwarded-For", german, "Accept-Language", "zh-CN,zh;q=0.9"}, visitor{"", browser, "X-Forwarded-For", german, "Accept-Language", "de"}, "302 https://example.org/zh"},
		{"docs", `visit.path.startsWith("/docs/")`, "route\n    to: https://docs.example.org/{path.2-}", fields{"slug": "docs", "forward": fields{"path": true}}, visitor{"/intro/a%20b", browser}, visitor{"", browser}, "302 https://docs.example.org/intro/a%20b"},
		{"capped", `true`, "deny\n    limit: 2/day\n    exact: true\n    reason: Two a day", nil, visitor{"", browser}, nil, "429"},
	} {
		t.Run(test.name, func(t *testing.T) {
			rules := fmt.Sprintf("name: %s\nrules:\n  - when: %s\n    then: %s\n", test.name, test.when, test.then)
			c.want(http.StatusCreated, c.call(http.MethodPost, "/v1/filters/"+test.name+"?promote=all&chain=no&forecast=0&wait=edges", source{"application/yaml", rules}, nil))
			if test.link == nil {
				test.link = fields{}
			}
			test.link["filters"] = []fields{{"name": test.name}}
			l := c.link(test.link)
			if test.name == "capped" {
				for range 2 {
					if does := visit(t, l, "", browser); does != passes {
						t.Errorf("below the limit: %s", does)
					}
				}
			}
			if does := visit(t, l, test.hit[0], test.hit[1], test.hit[2:]...); does != test.does {
				t.Errorf("it does not apply: %s, want %s", does, test.does)
			}
			if test.miss == nil {
				return
			}
			if does := visit(t, l, test.miss[0], test.miss[1], test.miss[2:]...); does != passes {
				t.Errorf("it applies to others: %s", does)
			}
		})
	}
	t.Run("share", func(t *testing.T) {
		rules := "name: share\nrules:\n  - when: visit.device == \"desktop\" && visit.browser == \"Chrome\" && visit.visitor % 100 < 20\n    then: deny\n"
		c.want(http.StatusCreated, c.call(http.MethodPost, "/v1/filters/share?promote=all&chain=no&forecast=0&wait=edges", source{"application/yaml", rules}, nil))
		one, other := c.link(fields{"filters": []fields{{"name": "share"}}}), c.link(fields{"filters": []fields{{"name": "share"}}})
		hits := 0
		for i := range 200 {
			from := fmt.Sprintf("10.0.%d.1", i)
			does := visit(t, one, "", "chrome-windows", "X-Forwarded-For", from)
			if again := visit(t, other, "", "chrome-windows", "X-Forwarded-For", from); again != does {
				t.Fatalf("%s gets %s on one link, %s on another", from, does, again)
			}
			if does == "403" {
				hits++
			}
		}
		if hits < 15 || hits > 70 { // of 200, 40 are expected
			t.Errorf("%d of 200 visitors are in a share of a fifth", hits)
		}
	})
}
