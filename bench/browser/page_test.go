package browser_test

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// browse starts a browser that resolves no names.
func browse(t *testing.T) context.Context {
	t.Helper()
	return browseResolving(t, "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost")
}

// browseResolving starts a browser that resolves names by Chromium's host resolver rules.
func browseResolving(t *testing.T, rules string) context.Context {
	t.Helper()
	program := os.Getenv("CHROMIUM")
	if program == "" {
		program = "chromium"
		if shell := "chromium-headless-shell"; found(shell) { // without windows, for half the processor time
			program = shell
		}
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(program), chromedp.NoSandbox, chromedp.DisableGPU, chromedp.WSURLReadTimeout(patience),
		chromedp.Flag("host-resolver-rules", rules), chromedp.Flag("no-proxy-server", true),
		chromedp.Flag("disable-dev-shm-usage", true), chromedp.Flag("lang", "en-GB"),
	)
	allocator, cancel := chromedp.NewExecAllocator(t.Context(), options...)
	t.Cleanup(cancel)
	ctx, cancel := chromedp.NewContext(allocator)
	t.Cleanup(cancel)
	if err := chromedp.Do(ctx); err != nil {
		t.Fatalf("the browser does not start: %v", err)
	}
	return ctx
}

func found(program string) bool {
	_, err := exec.LookPath(program)
	return err == nil
}

// page is one tab, with cookies and storage of its own.
type page struct {
	t    *testing.T
	ctx  context.Context
	home string // the console's address
	// name has the width and the language, as in 360-zh; narrow: phone layout.
	name   string
	narrow bool
	look   look

	mu    sync.Mutex
	wrong []string // failed scripts and requests to other servers
}

// look is the display and language of a browser.
type look struct {
	width, height int64
	language      string // en or zh
	dark          bool
}

var (
	desk  = look{width: 1440, height: 900, language: "en"}
	phone = look{width: 360, height: 760, language: "en"}
)

func (l look) in(language string) look { l.language = language; return l }

// turned returns the other kind of device, in the other language.
func (l look) turned() look {
	switch l {
	case desk:
		return phone.in("zh")
	case phone:
		return desk.in("zh")
	case desk.in("zh"):
		return phone
	}
	return desk
}

func (l look) String() string {
	name := strconv.FormatInt(l.width, 10) + "-" + l.language
	if l.dark {
		name += "-dark"
	}
	return name
}

// open opens a tab in a browser.
func open(browser context.Context, t *testing.T, home string, how look) *page {
	t.Helper()
	ctx, cancel := chromedp.NewContext(browser, chromedp.WithNewBrowserContext())
	p := &page{t: t, ctx: ctx, home: home, name: how.String(), narrow: how.width < 700, look: how}
	t.Cleanup(func() {
		cancel()
		p.mu.Lock()
		defer p.mu.Unlock()
		for _, wrong := range p.wrong {
			t.Error(wrong)
		}
	})
	// The tab closes with this context, which therefore has no deadline of its own.
	watchdog := time.AfterFunc(patience, cancel)
	if err := chromedp.Listen(ctx, p.watch); err != nil {
		t.Fatalf("the tab does not open: %v", err)
	}
	watchdog.Stop()
	scheme := "light"
	if how.dark {
		scheme = "dark"
	}
	small := how.width < 700
	viewport := []chromedp.EmulateViewportOption{}
	if small {
		viewport = append(viewport, chromedp.EmulateMobile, chromedp.EmulateTouch)
	}
	p.run(
		chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
			_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{
				{Name: "prefers-reduced-motion", Value: "reduce"}, {Name: "prefers-color-scheme", Value: scheme},
			}})
			if err == nil { // several tabs are in use at once
				_, err = cdp.Call(ctx, t, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
			}
			return err
		}),
		chromedp.EmulateViewport(how.width, how.height, viewport...),
		// Storage is per origin: the language is set before the console reads it.
		chromedp.Navigate(home+"/icon.svg"),
	)
	p.value(`localStorage.setItem('language', '` + how.language + `')`)
	return p
}

// watch records failed scripts and requests to other servers.
func (p *page) watch(event any) {
	note := func(format string, args ...any) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.wrong = append(p.wrong, fmt.Sprintf(format, args...))
	}
	switch e := event.(type) {
	case *network.EventRequestWillBeSent:
		if to, err := url.Parse(e.Request.URL); err == nil && strings.HasPrefix(to.Scheme, "http") && to.Hostname() != "127.0.0.1" && to.Hostname() != "localhost" {
			note("a request leaves for %s", e.Request.URL)
		}
	case *runtime.EventExceptionThrown:
		what := e.ExceptionDetails.Text
		if e.ExceptionDetails.Exception != nil {
			what += " " + e.ExceptionDetails.Exception.Description
		}
		note("a script failed: %s", what)
	}
}

// run runs steps in the page with a time-out.
func (p *page) run(steps ...chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, patience)
	defer cancel()
	if err := chromedp.Do(ctx, steps...); err != nil {
		p.fail("%v", err)
	}
}

// fail ends the test with a screenshot and the text of the page.
func (p *page) fail(format string, args ...any) {
	p.t.Helper()
	p.picture("failed-" + strings.ReplaceAll(p.t.Name(), "/", "-"))
	ctx, cancel := context.WithTimeout(p.ctx, 10*time.Second)
	defer cancel()
	text, _ := chromedp.Run(ctx, chromedp.Evaluate[string](`location.href + '\n' + document.body.innerText.slice(0, 3000)`)) // the tab may be closed
	p.t.Fatalf(format+"\ntext of the page:\n%s", append(args, text)...)
}

// goTo opens an address of the console.
func (p *page) goTo(path string) {
	p.t.Helper()
	p.load(p.home + path)
}

// load loads an address, once a closed dialog has left the history: that would end the loading.
func (p *page) load(address string) {
	p.t.Helper()
	p.await("the end of the dialog's entry in the history", `document.querySelector('dialog[open]') || !history.state?.cover`)
	p.run(navigate(address))
}

// signIn signs in with a token.
func (p *page) signIn(token string) {
	p.t.Helper()
	p.goTo("/")
	p.press("Sign in with a token|用令牌登录")
	p.fill("Token|令牌", token)
	p.press("Sign in|登录")
	p.await("a session", `localStorage.getItem('signed-in')`) // the sign-in page has some of the same texts
	p.sees("New|新建|Links|短链")
}

// finders are JavaScript functions that find elements by name. Names are alternatives separated by |, and
// must match completely.
const finders = `(() => {
	const fits = (text, names) => names.split('|').some((name) => text.replace(/\s+/g, ' ').trim() === name);
	const seen = (e) => e.checkVisibility({ checkVisibilityCSS: true });
	const top = () => [...document.querySelectorAll('dialog[open]')].at(-1) ?? document;
	window.suodi = {
		press(names) {
			return [...top().querySelectorAll('button, a, summary, label:has(input), select')].filter((e) => seen(e) &&
				(fits(e.getAttribute('aria-label') ?? '', names) || fits(e.innerText, names) || fits(e.querySelector('input')?.getAttribute('aria-label') ?? '', names)))[0];
		},
		field(names) {
			const label = [...top().querySelectorAll('label')].find((l) => seen(l) && names.split('|').some((n) => l.innerText.trim().startsWith(n)));
			return label?.control ?? [...top().querySelectorAll('input, textarea, select')].find((e) => seen(e) && fits(e.getAttribute('aria-label') ?? '', names));
		},
		text: () => document.body.innerText.replace(/\s+/g, ' '),
		/** Says where to click an element. Until then, a click that lands elsewhere does nothing. */
		aim(target) {
			target?.scrollIntoView({ block: 'center' });
			const box = target?.getClientRects()[0];
			if (!box) return [];
			suodi.missed = true;
			suodi.aimed?.abort();
			suodi.aimed = new AbortController();
			for (const kind of ['pointerdown', 'mousedown', 'pointerup', 'mouseup', 'click']) {
				window.addEventListener(kind, (event) => {
					const hits = target.contains(event.target);
					if (!hits) {
						event.preventDefault();
						event.stopImmediatePropagation();
					}
					if (kind === 'click') {
						suodi.missed = !hits;
						suodi.aimed.abort();
					}
				}, { capture: true, signal: suodi.aimed.signal });
			}
			return [box.x + box.width / 2, box.y + box.height / 2];
		},
	};
	return true;
})()`

// ask returns the value of a script, which may use the finders.
func ask[T any](p *page, script string) (T, error) {
	ctx, cancel := context.WithTimeout(p.ctx, patience)
	defer cancel()
	return chromedp.Run(ctx, chromedp.Evaluate[T](`(() => { if (!window.suodi) `+finders+`; return `+script+` })()`))
}

// await waits until a script's value is true.
func (p *page) await(what, script string) {
	p.t.Helper()
	for deadline := time.Now().Add(patience); ; time.Sleep(30 * time.Millisecond) {
		found, err := ask[bool](p, `!!(`+script+`)`)
		if err == nil && found {
			return
		}
		if time.Now().After(deadline) {
			p.fail("%s: not there (%v)", what, err)
		}
	}
}

// click clicks the element that a script finds, and repeats that until the click hits it: the page may move
// under the pointer, and a closing dialog may cover it.
func (p *page) click(what, finder string) {
	p.t.Helper()
	for deadline := time.Now().Add(patience); ; time.Sleep(30 * time.Millisecond) {
		at, err := ask[[]float64](p, `suodi.aim(`+finder+`)`)
		if err == nil && len(at) == 2 {
			p.run(chromedp.MouseClickXY(at[0], at[1]))
			missed, err := ask[bool](p, `!!suodi.missed`)
			if err != nil || !missed { // if the click opened another page, it hit
				return
			}
		}
		if time.Now().After(deadline) {
			p.fail("%s: not there, or takes no click (%v)", what, err)
		}
	}
}

// press clicks the element with one of these names.
func (p *page) press(names string) {
	p.t.Helper()
	p.click(names, `suodi.press(`+strconv.Quote(names)+`)`)
}

// pressWhile calls do between pressing and releasing the mouse button.
func (p *page) pressWhile(names string, do func()) {
	p.t.Helper()
	finder := `suodi.press(` + strconv.Quote(names) + `)`
	p.await(names, finder)
	at, err := ask[[]float64](p, `suodi.aim(`+finder+`)`)
	if err != nil || len(at) != 2 {
		p.fail("%s: gone (%v)", names, err)
	}
	p.run(chromedp.MouseEvent(chromedp.MousePressed, at[0], at[1], chromedp.ButtonLeft, chromedp.ClickCount(1)))
	do()
	p.run(chromedp.MouseEvent(chromedp.MouseReleased, at[0], at[1], chromedp.ButtonLeft, chromedp.ClickCount(1)))
}

// openMenu opens the menu in the page's header. The tab bar has a button of the same name, and is there sooner.
func (p *page) openMenu() {
	p.t.Helper()
	p.click("the page's menu", `document.querySelector('main header .menu button')`)
}

// submit submits the form of the open dialog.
func (p *page) submit() {
	p.t.Helper()
	p.click("the dialog's verb", `document.querySelector('dialog[open] [type=submit]')`)
}

// focus focuses the element that a script finds. Elements behind a dialog cannot be focused.
func (p *page) focus(what, finder string) {
	p.t.Helper()
	p.await(what, `(() => { const e = `+finder+`; e?.focus(); return e && document.activeElement === e; })()`)
}

// fill replaces the text in the field with one of these labels.
func (p *page) fill(names, text string) {
	p.t.Helper()
	p.focus(names, `suodi.field(`+strconv.Quote(names)+`)`)
	p.value(`document.activeElement.select?.()`)
	p.run(chromedp.KeyEvent(kb.Backspace), chromedp.KeyEvent(text))
}

// pick chooses a file for an input.
func (p *page) pick(selector, file string) {
	p.t.Helper()
	p.run(chromedp.SetUploadFiles(chromedp.CSS(selector), []string{file}))
}

// paste pastes a text into the focused element.
func (p *page) paste(text string) {
	p.t.Helper()
	p.await("a paste", `(() => {
		const data = new DataTransfer();
		data.setData('text/plain', `+strconv.Quote(text)+`);
		document.activeElement.dispatchEvent(new ClipboardEvent('paste', { clipboardData: data, bubbles: true, cancelable: true }));
		return true;
	})()`)
}

// sees waits until one of these texts is on the page.
func (p *page) sees(texts string) {
	p.t.Helper()
	p.await(texts, strconv.Quote(texts)+`.split('|').some((text) => suodi.text().includes(text))`)
}

// hold moves the pointer over the notification of the last action, so that it stays.
func (p *page) hold() {
	p.t.Helper()
	p.await("a note", `document.querySelector('.toast')?.dispatchEvent(new PointerEvent('pointerenter'))`)
}

// glimpses calls do and checks that one of these texts appears, if only for a moment.
func (p *page) glimpses(texts string, do func()) {
	p.t.Helper()
	p.await("somebody who looks", `(() => {
		const look = () => { window.glimpsed ||= `+strconv.Quote(texts)+`.split('|').some((text) => suodi.text().includes(text)); };
		window.glimpsed = false;
		new MutationObserver(look).observe(document.body, { subtree: true, childList: true, characterData: true });
		return true;
	})()`)
	do()
	p.await(texts, `window.glimpsed`)
}

// misses waits until none of these texts is on the page.
func (p *page) misses(texts string) {
	p.t.Helper()
	p.await("no "+texts, `!`+strconv.Quote(texts)+`.split('|').some((text) => suodi.text().includes(text))`)
}

// value returns the value of a script as text.
func (p *page) value(script string) string {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, patience)
	defer cancel()
	value, err := chromedp.Run(ctx, chromedp.Evaluate[string](`String(`+script+`)`))
	if err != nil {
		p.fail("%v", err)
	}
	return value
}

// picture saves a screenshot of the page if SUODI_SCREENSHOTS is set.
func (p *page) picture(name string) {
	p.t.Helper()
	folder := os.Getenv("SUODI_SCREENSHOTS")
	if folder == "" {
		return
	}
	ctx, cancel := context.WithTimeout(p.ctx, patience)
	defer cancel()
	png, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
	if err == nil {
		err = os.MkdirAll(folder, 0o755)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(folder, name+".png"), png, 0o644)
	}
	if err != nil {
		p.t.Errorf("picture %s: %v", name, err)
	}
}

// holds does the checks for every page, and saves a screenshot.
func (p *page) holds(name string) {
	p.t.Helper()
	p.await("the page's heading", `document.querySelector('h1')`)
	p.picture(name)
	axe, err := os.ReadFile(filepath.Join(root, "control/console/web/node_modules/axe-core/axe.min.js"))
	if err != nil {
		p.t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(p.ctx, patience)
	defer cancel()
	if p.value(`typeof axe`) == "undefined" { // half a megabyte
		p.run(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
			_, err := cdp.Call(ctx, t, runtime.Evaluate, runtime.EvaluateParams{Expression: string(axe)})
			return err
		}))
	}
	problems, err := chromedp.Run(ctx, chromedp.Evaluate[[]string](`axe.run(document, { resultTypes: ['violations'] }).then((r) => r.violations
		.filter((v) => v.impact !== 'minor')
		.flatMap((v) => v.nodes.map((n) => v.id + ': ' + v.help + ': ' + n.html.slice(0, 200) + ' ' + (n.any[0]?.message ?? ''))))`, chromedp.EvalAwaitPromise))
	if err != nil {
		p.fail("axe-core: %v", err)
	}
	for _, problem := range problems {
		p.t.Errorf("%s: %s", name, problem)
	}
	if wide := p.value(`document.documentElement.scrollWidth - document.documentElement.clientWidth`); wide != "0" {
		p.t.Errorf("%s: the page is %s px wider than the screen", name, wide)
	}
}

func navigate(address string) chromedp.Action[chromedp.Void] { return chromedp.Navigate(address) }

// choose chooses an option of a list by its value.
func (p *page) choose(names, value string) {
	p.t.Helper()
	p.await(value+" in "+names, `(() => {
		const list = suodi.field(`+strconv.Quote(names)+`);
		if (![...(list?.options ?? [])].some((o) => o.value === `+strconv.Quote(value)+`)) return false;
		list.value = `+strconv.Quote(value)+`;
		return list.dispatchEvent(new Event('change', { bubbles: true }));
	})()`)
}
