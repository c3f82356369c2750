package catalog_test

import (
	"testing"

	"suodi/control/state/catalog"
	"suodi/wasm/visit"
)

func TestNearestPlatform(t *testing.T) {
	t.Parallel()
	var ids []string
	for _, e := range visit.Shipped().Entries() {
		ids = append(ids, e.ID)
	}
	for word, want := range map[string]string{
		"twitter": "x", "Twitter": "x", "lark": "feishu", "飞书": "feishu", "weixin": "wechat", "iphone": "ios", "fb": "facebook",
		"wechta": "wechat", "androd": "android", "nothing-like-it": "",
	} {
		if got := catalog.NearestPlatform(word, ids); got != want {
			t.Errorf("%s: got %q, want %q", word, got, want)
		}
	}
}
