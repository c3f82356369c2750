package link_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"suodi/control/protocol/link"
)

var shareTexts = []struct{ text, address, title string }{
	{"春茶礼盒 https://tea.example/p/7", "https://tea.example/p/7", "春茶礼盒"},
	{"【山间茶馆】新茶到了🍵，戳👉https://tea.example/p?from=wx，先到先得！", "https://tea.example/p?from=wx", "【山间茶馆】新茶到了🍵"},
	{"2.58 复制打开抖音，看看【山间的作品】采茶 https://v.example/aB3/ k@c.Nw 03/24 Ab:/", "https://v.example/aB3/", "【山间的作品】采茶"},
	{"【淘宝】https://m.example/h.9?tk=Qr MF1234 「龙井 250g」\n点击链接直接打开", "https://m.example/h.9?tk=Qr", "龙井 250g"},
	{"下单https://tea.example/p/7今天有效", "https://tea.example/p/7", "下单"},
	{"百科 https://wiki.example/wiki/绿茶。", "https://wiki.example/wiki/绿茶", "百科"},
	{"Our spring teas (https://tea.example/spring).", "https://tea.example/spring", "Our spring teas"},
	{"Read: https://wiki.example/Tea_(meal)", "https://wiki.example/Tea_(meal)", "Read"},
	{"https://tea.example/price list.pdf", "", ""},
	{" https://tea.example/", "", ""},
	{"tea.example/?next=https://b.example/", "", ""},
	{"weixin://open?text=a b&url=https://b.example/", "", ""},
	{"no address", "", ""},
}

func TestCutShareText(t *testing.T) {
	t.Parallel()
	for _, want := range shareTexts {
		address, title, found := link.CutShareText(want.text)
		if address != want.address || title != want.title || found != (want.address != "") {
			t.Errorf("%q: got %q, %q, want %q, %q", want.text, address, title, want.address, want.title)
		}
		_, err := link.ParseDestination(want.text, link.DestinationPolicy{})
		if found && (err == nil || !strings.HasSuffix(err.Error(), "write "+address)) {
			t.Errorf("%q as a destination: got %v, want an error that offers its address", want.text, err)
		}
	}
	_, err := link.ParseDestination("#小程序://山间茶馆/点单/Ab12", link.DestinationPolicy{})
	if err == nil || !strings.Contains(err.Error(), "mini program") {
		t.Errorf("a mini program's code: %v", err)
	}
}

func FuzzCutShareText(f *testing.F) {
	for _, seed := range shareTexts {
		f.Add(seed.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		address, title, found := link.CutShareText(text)
		if !found {
			return
		}
		isAddress := strings.HasPrefix(address, "http") && !strings.ContainsAny(address, " \n")
		if !isAddress || !strings.Contains(text, address) {
			t.Errorf("%q has the address %q", text, address)
		}
		if utf8.RuneCountInString(title) > link.MaxTitle || strings.Contains(title, "\n") {
			t.Errorf("%q has the title %q", text, title)
		}
	})
}
