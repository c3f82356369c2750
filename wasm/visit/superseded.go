package visit

import (
	"encoding/json"
	"hash/fnv"
	"slices"
)

// superseded lists the fingerprints of shipped entries in earlier releases. When you
// change a shipped entry, add its previous fingerprint.
var superseded = map[string][]uint64{
	"dingtalk":  {0x63991457235f5fff},
	"android":   {0x888b9f6da686be30},
	"harmonyos": {0xc9b3e9c4ca286b6f},
	"mobile":    {0x33c30d4054f9814d},
	"douyin":    {0xf4f9ad58bd1b34d8, 0x5b8b54a5e7dfdca3},
	"toutiao":   {0xc8302c364f526faa},
	"wechat":    {0x2f125e8bb9e33554},
	"wecom":     {0x7a53241a6258a9c1},
	"alipay":    {0xdf0028693624adbb},
	"taobao":    {0xb26b07b430e27b0b},
	"qq":        {0xaf194bff5ab99adf, 0x9c362d93e8bc29d3},
	"weibo":     {0xe4814f7d9f78e684},
	"tiktok":    {0x69e9019955994a75, 0x733bc58e572ec6cb},
	"kuaishou":  {0xced1fb0ed7eb530f},
	"bilibili":  {0x537dddd5ca951abb, 0xc4cfd0b0ae5e7f29},
	"baidu":     {0x71500d154b1e601b, 0xd8fac2a9e147cf46},
	"uc":        {0xd8bd025159d9dfde},
	"telegram":  {0xbe70d1bf7956d5af},
	"line":      {0x1c1c5a48e01fc77},
	"messenger": {0x95c081667a1831b4},
	"instagram": {0xaff60db417f89b2f},
	"threads":   {0x1406ad2d897d4e41},
	"facebook":  {0xd1454dbaa8670d2d},
	"x":         {0x5718ac2060c2eb39},
	"whatsapp":  {0xab2476bb3530683, 0x5bde16c4f174dc5a},
	"linkedin":  {0x6ec932aca5ab6a8b},
	"pinterest": {0x5c41c2ae752db2ba},
	"webview":   {0xf5c069390c62b99f, 0x80df5757ee9f2cac},
	"windows":   {0xed83c026188faabb, 0xd29ef7fa6ea5e668},
	"ios":       {0xe99adac36fed8564},
	"tablet":    {0x48302bf86f291f4b, 0xb9433bf0bfcbb78f},
	"otherbot":  {0xbff4e5e4dbbf0e48, 0xdac523107410e613},
}

// isSuperseded reports whether an entry is exactly as an earlier release shipped it.
func isSuperseded(e *Entry) bool {
	return slices.Contains(superseded[e.ID], fingerprint(e))
}

// followShipped replaces entries that are as an earlier release shipped them by today's,
// so that a cluster of any age knows the newest apps without rewriting its stored catalog.
// An entry stays if another entry already has one of the new packages.
func followShipped(entries []Entry) []Entry {
	owners := map[string]string{}
	for _, e := range entries {
		for _, name := range e.Packages {
			owners[name] = e.ID
		}
	}
	followed := slices.Clone(entries)
	for i := range followed {
		e := &followed[i]
		if !isSuperseded(e) {
			continue
		}
		newer, ok := Shipped().ByID(e.ID)
		if !ok || slices.ContainsFunc(newer.Packages, func(name string) bool { owner := owners[name]; return owner != "" && owner != e.ID }) {
			continue
		}
		*e = newer
	}
	return followed
}

// fingerprint is a hash of the entry's JSON. Changing it breaks compatibility.
func fingerprint(e *Entry) uint64 {
	text, err := json.Marshal(e)
	if err != nil {
		return 0 // strings and numbers: it cannot fail
	}
	h := fnv.New64a()
	_, _ = h.Write(text) // never fails
	return h.Sum64()
}
