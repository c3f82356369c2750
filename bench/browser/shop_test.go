package browser_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

// TestBrowserShopScript follows the id of a click from a shop's landing page to its checkout on another subdomain.
func TestBrowserShopScript(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/.conversion.js" {
			http.ServeFile(w, r, "../../edge/answer/sale.js")
			return
		}
		_, port, _ := strings.Cut(r.Host, ":")
		_, _ = fmt.Fprintf(w, `<!doctype html><script src="http://go.example:%s/.conversion.js" data-cookie-domain=%q>
			</script>`, port, r.URL.Query().Get("scope"))
	}))
	defer server.Close()
	ctx, cancel := context.WithTimeout(browseResolving(t, "MAP * 127.0.0.1"), patience)
	defer cancel()
	port := server.URL[strings.LastIndex(server.URL, ":"):]
	const reportedClick = `(() => {
		let click = '';
		window.fetch = async (address) => { click = new URL(address).searchParams.get('click'); };
		suodi({order: '1001'});
		return click;
	})()`
	for _, step := range []struct{ host, query, want string }{
		{"www.tea.example", "", ""},
		{"www.tea.example", "sclid=first", "first"},
		{"checkout.tea.example", "", "first"},
		{"coffee.example", "", ""},
		{"tea.example", "sclid=a%3Bnewer+one", "a;newer one"},
		{"checkout.tea.example", "", "a;newer one"},
		{"www.tea.example", "", "a;newer one"},

		// Shops that share their platform's domain keep their clicks apart.
		{"www.one.mall.example", "scope=one.mall.example&sclid=ours", "ours"},
		{"pay.one.mall.example", "scope=one.mall.example", "ours"},
		{"two.mall.example", "scope=none&sclid=theirs", "theirs"},
		{"two.mall.example", "scope=none", "theirs"},
		{"three.mall.example", "", ""},

		{"127.0.0.1", "sclid=local", "local"},
		{"127.0.0.1", "", "local"},
	} {
		if err := chromedp.Do(ctx, navigate("http://"+step.host+port+"/?"+step.query)); err != nil {
			t.Fatal(err)
		}
		got, err := chromedp.Run(ctx, chromedp.Evaluate[string](reportedClick))
		if err != nil || got != step.want {
			t.Errorf("%s/?%s reports the click %q (%v), want %q", step.host, step.query, got, err, step.want)
		}
	}
}
