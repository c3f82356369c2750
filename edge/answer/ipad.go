package answer

import (
	"bytes"

	"suodi/wasm/abi"
)

// Safari on an iPad sends the same headers as on a Mac, so only the visitor's browser can tell. The page that refuses
// such a visit has a script that finds it out, sets this cookie to 1, and tries again.
const iPadCookie = "ipad"

func (v *visit) saysIPad() bool { return string(v.headers.cookie(iPadCookie)) == "1" }

// mayBeIPad reports whether a visit that the link does not allow seems to come from Safari on a Mac, and would be
// allowed from an iPad. Crawlers with such headers get what people get.
func (v *visit) mayBeIPad() bool {
	if v.routing.platforms[v.slot.Visit.OS].id != "macos" || !isSafari(v.headers.evidence.UserAgent) || v.isAllowed() {
		return false
	}
	allow := abi.Set(v.record.Allow())
	for number := range v.routing.platforms {
		id := v.routing.platforms[number].id
		if (id == "ios" || id == "tablet") && allow.Has(uint8(number)) {
			return true
		}
	}
	return false
}

func isSafari(userAgent []byte) bool {
	return bytes.Contains(userAgent, []byte(" Version/")) && bytes.Contains(userAgent, []byte(" Safari/")) &&
		!bytes.Contains(userAgent, []byte("Chrome/"))
}

// recognizeIPad corrects the facts that follow from a Mac's headers.
func (v *visit) recognizeIPad() {
	facts := &v.slot.Visit
	for number := range v.routing.platforms {
		switch v.routing.platforms[number].id {
		case "macos", "desktop":
			facts.Platforms[number/64] &^= 1 << (number % 64)
		case "ios":
			facts.OS = uint8(number)
			facts.Platforms.Add(uint8(number))
		case "tablet":
			facts.Platforms.Add(uint8(number))
		}
	}
	facts.Device = abi.DeviceTablet
}
