package visit

import (
	"strconv"
	"sync"

	"suodi/wasm/visit/useragent"
)

// Versions are the names and major versions that uap-core's rules find in a
// user agent. Browser and OS are "Other" if no rule matches; a major version is 0 if it
// is unknown or not a number.
type Versions struct {
	// Known says that the user agent was parsed. If it is false, the other fields are
	// empty: it was not cached, was not parsed yet or is too long.
	Known        bool
	Browser      string
	BrowserMajor uint16
	OS           string
	OSMajor      uint16
}

// parsed is Versions, and the versions that filters see: for a crawler, those of the
// browser that it identifies as (WithoutCrawler). It is read-only.
type parsed struct {
	Versions
	browser               []byte
	browserMajor, osMajor uint16

	family, browserVersion, osVersion []byte
}

// rules are uap-core's rules for browsers and operating systems. Compiling them takes
// some 15 ms, so that is done on first use.
var rules = sync.OnceValue(func() *useragent.Parser {
	p, err := useragent.New()
	if err != nil {
		panic(err) // part of the library
	}
	return p
})

// parse takes a few microseconds once the rules are compiled, twice that for a crawler.
func parse(agent string) *parsed {
	browser, os := rules().Parse(agent)
	p := &parsed{Versions: versionsOf(browser, os)}
	if worn, crawler := WithoutCrawler(agent); crawler {
		browser, os = rules().Parse(worn)
	}
	p.browser, p.browserMajor, p.osMajor = []byte(browser.Family), major(browser.Major), major(os.Major)
	p.family = []byte(Family(browser.Family))
	p.browserVersion = joinVersion(browser.Major, browser.Minor, browser.Patch)
	p.osVersion = joinVersion(os.Major, os.Minor, os.Patch)
	return p
}

func versionsOf(browser useragent.Browser, os useragent.OS) Versions {
	return Versions{
		Known:        true,
		Browser:      browser.Family,
		BrowserMajor: major(browser.Major),
		OS:           os.Family,
		OSMajor:      major(os.Major),
	}
}

func major(version string) uint16 {
	n, err := strconv.ParseUint(version, 10, 16)
	if err != nil {
		return 0
	}
	return uint16(n)
}
