package answer

import (
	"bytes"

	"suodi/edge/page"
)

// opensApp reports whether a target has an app's scheme, such as weixin: or tel:.
func opensApp(target []byte) bool {
	return !bytes.HasPrefix(target, []byte("https:")) && !bytes.HasPrefix(target, []byte("http:")) && !isPath(target)
}

// isPath reports whether a target is on the visited host.
func isPath(target []byte) bool {
	return bytes.HasPrefix(target, []byte{'/'})
}

// findDeepLink finds the URL that opens the destination in an app on the visitor's system. Other targets have none,
// and neither have links with their own card, which answer everybody the same.
func (v *visit) findDeepLink() flow {
	if !v.record.HasCardOrDeepLinks() || v.diverted || v.hasCard() {
		return proceed
	}
	v.deepLink = v.composeDeepLink()
	if v.checkDeepLink(v.deepLink) == stop {
		return stop
	}
	if v.trace != nil {
		v.trace.App = string(v.deepLink)
	}
	return proceed
}

// composeDeepLink returns the link's deep link for the visitor's system; nil if it has none. Bots get none: they could
// not follow it and would drop the link.
func (v *visit) composeDeepLink() []byte {
	if v.slot.Visit.Bot {
		return nil
	}
	switch v.routing.platforms[v.slot.Visit.OS].id {
	case "ios":
		return v.composeIOSLink()
	case "android":
		return v.composeIntent()
	}
	return nil
}

func (v *visit) composeIOSLink() []byte {
	url := v.record.IOSLink()
	if url == nil {
		return nil
	}
	v.buffers.deepLink = v.forwarding().appendTarget(v.buffers.deepLink[:0], url)
	return v.buffers.deepLink
}

func (v *visit) composeIntent() []byte {
	app, url, fallback := v.record.AndroidApp()
	if app == nil {
		return nil
	}
	if url == nil {
		url = v.fillPlaceholders(v.record.Destination())
	}
	if fallback == nil {
		fallback = v.fillPlaceholders(v.record.Destination())
	}
	buffers := &v.buffers
	buffers.intentURL = v.forwarding().appendTarget(buffers.intentURL[:0], url)
	buffers.intentFallback = v.forwarding().appendTarget(buffers.intentFallback[:0], fallback)
	buffers.deepLink = appendIntent(buffers.deepLink[:0], app, buffers.intentURL, buffers.intentFallback)
	return buffers.deepLink
}

// appendIntent appends an intent URL, by which a web page opens an Android app, with a fallback for visitors who have
// not installed it (developer.chrome.com, "Android Intents with Chrome"). Browsers take the last number sign for the
// beginning of the intent's parameters, so nothing in the URL can add to them.
func appendIntent(dst, app, url, fallback []byte) []byte {
	scheme, rest := cutAt(url, ':')
	dst = append(dst, "intent"...)
	dst = append(dst, rest...)
	dst = append(dst, "#Intent;scheme="...)
	dst = append(dst, scheme...)
	dst = append(dst, ";package="...)
	dst = append(dst, app...)
	if bytes.HasPrefix(fallback, []byte("http")) {
		dst = append(dst, ";S.browser_fallback_url="...)
		dst = appendPercent(dst, fallback, &valueSafe)
	}
	return append(dst, ";end"...)
}

// checkDeepLink answers the visit if an address that the deep link opens is blocked.
func (v *visit) checkDeepLink(deepLink []byte) flow {
	switch {
	case deepLink == nil:
		return proceed
	case !bytes.HasPrefix(deepLink, []byte("intent:")):
		return v.checkURL(deepLink)
	case v.checkURL(v.buffers.intentURL) == stop:
		return stop
	}
	return v.checkURL(v.buffers.intentFallback)
}

// isInApp reports whether the visit comes from an app's embedded browser, which opens other apps only after a tap.
func (v *visit) isInApp() bool { return overlap(&v.slot.Visit.Platforms, &v.routing.appsWithBrowser) }

// offerApp answers with a page whose button opens the target in its app: many browsers do not follow redirects to
// apps, or only after a tap.
func (v *visit) offerApp(result outcome) flow {
	return v.show(page.Launch, result, &page.Data{
		Lang: v.language(), ShortURL: borrowString(v.shortURL(v.request.Target)), App: borrowString(v.target),
	})
}

// offerFilterApp offers the app that a filter has routed the visit into, beside the link's own target. Crawlers get
// the same page.
func (v *visit) offerFilterApp() flow {
	if v.checkURL(v.filterRoute.url) == stop {
		return stop
	}
	return v.show(page.Launch, outcomeAppOffered, &page.Data{
		Lang:     v.language(),
		ShortURL: borrowString(v.shortURL(v.request.Target)),
		App:      borrowString(v.filterRoute.url),
		Target:   borrowString(v.target),
	})
}

// offerDeepLink answers with a page that has a button for the deep link and a link to the target.
func (v *visit) offerDeepLink() flow {
	data := page.Data{
		Lang:     v.language(),
		ShortURL: borrowString(v.shortURL(v.request.Target)),
		App:      borrowString(v.deepLink),
		Target:   borrowString(v.target),
	}
	v.nameApp(&data)
	return v.show(page.Open, outcomeAppOffered, &data)
}
