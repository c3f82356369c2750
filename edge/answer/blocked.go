package answer

import (
	"bytes"
	"strings"

	"suodi/control/protocol/safety"
	"suodi/edge/page"
)

// checkTarget answers a visit whose target is blocked. It follows every step that chooses a target, so blocks apply to
// all links, whoever created them and whenever.
func (v *visit) checkTarget() flow { return v.checkURL(v.target) }

// checkURL answers the visit if a URL is on a block list or would lead the visitor back here.
func (v *visit) checkURL(url []byte) flow {
	if v.isItself(url) {
		return v.showPage(page.Circular, outcomeCircular)
	}
	rule := v.blockedBy(url)
	if rule == nil {
		return proceed
	}
	kind := page.Blocked
	if rule.Ban {
		kind = page.Banned
	}
	return v.show(kind, outcomeBlocked, &page.Data{Lang: v.language(), Reason: rule.Reason})
}

// blockedBy returns the rule of the block list that has a URL; nil if none has.
func (v *visit) blockedBy(url []byte) *safety.Rule {
	blocked := v.config.Settings.Blocked.Load()
	if blocked == nil || isPath(url) {
		return nil
	}
	rule, _, _ := blocked.Match(url)
	return rule
}

// isItself reports whether a canonical URL is the one that the visitor opened, whatever its query. No link may lead to
// one of our domains, but an edge also answers to other names and addresses, which are unknown when a link is created.
// Another path or scheme of the same host may belong to another server.
func (v *visit) isItself(url []byte) bool {
	if isPath(url) { // With another query it may be another page, as when a rule adds a parameter that is missing.
		target, _ := cutAt(url, '#')
		return bytes.Equal(target, v.request.Target)
	}
	scheme := "http://"
	if v.seemsEncrypted() { // a proxy in front may have decrypted it
		scheme = "https://"
	}
	rest, sameScheme := strings.CutPrefix(borrowString(url), scheme)
	if !sameScheme {
		return false
	}
	rest, sameHost := strings.CutPrefix(rest, borrowString(v.request.Host))
	if !sameHost {
		return false
	}
	rest, _, _ = strings.Cut(rest, "#")
	path, _, _ := strings.Cut(rest, "?")
	return path == string(v.request.path())
}
