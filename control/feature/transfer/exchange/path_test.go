package exchange_test

import (
	"strings"
	"testing"

	"suodi/control/feature/transfer/exchange"
	"suodi/control/protocol/link"
)

func TestOldAddressesKeepTheirMeaning(t *testing.T) {
	for _, test := range []struct {
		from           string
		onSite, others link.Slug
	}{
		{"/tea/", "tea/", "tea"},
		{"https://shop.example/tea/", "tea/", "tea"},
		{"https://shop.example/tea/?id=1", "tea/?id=1", "tea/?id=1"},
		{"/tea?name=a%26b", "tea?name=a%26b", "tea?name=a%26b"},
		{"/100%25", "100%25", "100%25"},
		{"https://shop.example/why%3F%E8%8C%B6", "why%3F茶", "why%3F茶"},
	} {
		for isSite, want := range map[bool]link.Slug{true: test.onSite, false: test.others} {
			options := exchange.Options{Default: "shop.example", IsSite: func(link.Domain) bool { return isSite }}
			reader, err := exchange.NewReader(
				strings.NewReader("slug,url\n"+test.from+",https://example.org/\n"),
				options,
			)
			if err != nil {
				t.Fatal(err)
			}
			row, err := reader.Read()
			if err != nil || row.Err != nil || row.Link.Slug != want {
				t.Errorf("%s, on a site %t: got %q (%v, %v), want %q", test.from, isSite, row.Link.Slug, err, row.Err, want)
			}
		}
	}
}
