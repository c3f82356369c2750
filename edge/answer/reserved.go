package answer

import (
	"bytes"

	"suodi/edge/page"
)

// These paths are not slugs.
const (
	pathReserved  = "/." // begins all paths that are the edge's own
	pathFavicon   = "/favicon.ico"
	pathChallenge = "/.well-known/acme-challenge/" // begins where ACME servers look for proof of a name (RFC 8555, 8.3)
	pathOptOut    = "/.count-me-out"
	pathOptIn     = "/.count-me-in"

	// Browsers and ad networks report sales at the first of these, and the script at the second does it for shops.
	pathSale       = "/.conversion"
	pathSaleScript = "/.conversion.js"
)

// People who manage links can exclude their browser's visits from the statistics of a domain, by this cookie.
const (
	optOutCookie     = "suodi-uncounted"
	optedOut         = optOutCookie + "=1"
	optOutAttributes = "; Path=/; HttpOnly; SameSite=Lax"
)

// isOrdinaryPath reports whether a request target is a path that is not the edge's own, which may store something.
func isOrdinaryPath(target []byte) bool {
	return bytes.HasPrefix(target, []byte{'/'}) && !bytes.HasPrefix(target, []byte(pathReserved))
}

// answerReserved answers the paths that are the edge's own.
func (v *visit) answerReserved(path []byte) flow {
	if found := v.domain.files.at(path); found != nil {
		return v.sendFile(found, "public, max-age=300")
	}
	if string(path) == pathFavicon && v.domain.site == nil {
		return v.send(statusNotFound, cacheNever, outcomeReserved)
	}
	if isOrdinaryPath(path) {
		return proceed
	}
	switch string(path) {
	case pathOptOut:
		v.response.add(fieldSetCookie, optedOut+"; Max-Age=31536000"+optOutAttributes)
		return v.showPage(page.Uncounted, outcomeReserved)
	case pathOptIn:
		v.response.add(fieldSetCookie, optOutCookie+"=; Max-Age=0"+optOutAttributes)
		return v.showPage(page.Counted, outcomeReserved)
	case pathSale:
		return v.answerSale()
	case pathSaleScript:
		return v.sendSaleScript()
	}
	if proof, found := v.challengeProof(path); found {
		return v.sendFile(&file{contentType: typeText, body: proof}, cacheNever)
	}
	return proceed
}

// answerRoot answers a visit to the bare domain.
func (v *visit) answerRoot() flow {
	if len(v.domain.rootURL) > 0 {
		return v.redirectToFallback(v.domain.rootURL, outcomeRoot)
	}
	return v.showPage(page.Root, outcomeRoot)
}

// challengeProof returns what an ACME server expects at a path, if its challenge is pending.
func (v *visit) challengeProof(path []byte) (proof []byte, found bool) {
	token, isChallenge := bytes.CutPrefix(path, []byte(pathChallenge))
	pending := v.config.Settings.Challenges.Load()
	if !isChallenge || pending == nil {
		return nil, false
	}
	proof, found = (*pending)[string(token)]
	return proof, found
}

// sendFile answers with a file that clients must treat as data.
func (v *visit) sendFile(f *file, cache string) flow {
	v.response.add("X-Content-Type-Options", "nosniff")
	v.response.add("Content-Security-Policy", "default-src 'none'; sandbox")
	v.response.setBody(f.contentType, f.body)
	return v.send(statusOK, cache, outcomeReserved)
}
