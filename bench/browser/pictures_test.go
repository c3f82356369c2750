package browser_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"suodi/control/console/example"
)

// maxPicture is the maximum size of a README picture in bytes: they are in the repository.
const maxPicture = 80 << 10

// TestBrowserPictures takes the README's pictures of the console, with the links of a tea shop. `make
// screenshots` saves them in the repository; otherwise they are only checked.
func TestBrowserPictures(t *testing.T) {
	folder, languages := os.Getenv("SUODI_PICTURES"), []string{"en", "zh"}
	if folder == "" {
		folder, languages = t.TempDir(), languages[:1]
	}
	browser := browse(t)
	for _, language := range languages {
		t.Run(language, func(t *testing.T) {
			s, links := start(t), example.Links(language)
			s.ask("PUT", "/v1/domains/"+sampleDomain, `{"default":true,"base_url":"https://t.example","time_zone":"UTC"}`)
			earlier, newest := links[:len(links)-1], links[len(links)-1:]
			s.make(t, earlier)
			s.click(t, earlier)
			p := open(browser, t, s.API, desk.in(language))
			keep := func(name string) { p.keep(filepath.Join(folder, name+"-"+language+".webp")) }
			p.signIn(token)

			if language == "en" {
				p.press("Ask visitors to use a browser")
			}
			p.press("WeChat|微信")
			p.press("Instagram|QQ")
			p.fill("URL|网址", newest[0].URL)
			p.fill("Custom ending|短链后缀", newest[0].Slug)
			p.press("Create|创建")
			p.await("what visitors see", `document.querySelector('ul[aria-busy=false] .view')`)
			p.await("the code", `document.querySelector('aside img')?.naturalWidth > 100`)
			p.await("the warning that the shop's address does not exist, to hide it", `(e => e && (e.style.display = 'none'))(document.querySelector('.unusual'))`)
			keep("new")
			s.click(t, newest)

			p.goTo("/links?sort=clicks")
			p.await("the most clicked link first", `document.querySelector('[role=rowgroup] .slug')?.innerText.endsWith('`+newest[0].Slug+`')`)
			keep("links")
			p.goTo("/links/" + sampleDomain + "/" + earlier[len(earlier)-1].Slug)
			p.await("the chart and whom it is made of", `document.querySelector('figure .now') && document.querySelector('.who li')`)
			p.sees("opens the page|直接打开")
			keep("link")
		})
	}
}

// keep saves a small screenshot of the page.
func (p *page) keep(file string) {
	p.t.Helper()
	quality := int64(75)
	ctx, cancel := context.WithTimeout(p.ctx, patience)
	defer cancel()
	picture, err := chromedp.Run(ctx, chromedp.Action[[]byte](func(ctx context.Context, t *chromedp.Target) ([]byte, error) {
		shot, err := cdp.Call(ctx, t, cdppage.CaptureScreenshot, cdppage.CaptureScreenshotParams{Format: cdppage.CaptureScreenshotFormatWebp, Quality: &quality})
		if err != nil {
			return nil, err
		}
		return shot.Data, nil
	}))
	if err != nil {
		p.fail("picture: %v", err)
	}
	if len(picture) > maxPicture {
		p.t.Errorf("%s has %d KB, over %d", filepath.Base(file), len(picture)>>10, maxPicture>>10)
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		p.t.Fatal(err)
	}
	if err := os.WriteFile(file, picture, 0o644); err != nil {
		p.t.Fatal(err)
	}
}
