package safety_test

import (
	"testing"

	"suodi/control/protocol/safety"
)

func TestLooksLatin(t *testing.T) {
	for host, want := range map[string]bool{
		"аррӏе.com": true, "www.раураӏ.com": true, "ѕсоре-24.example": true, "apple.com": false, "яндекс.com": false,
		"почта.рф": false, "хо.рф": false, "例子.cn": false, "24.example": false, "": false, "localhost": false,
	} {
		if got := safety.LooksLatin(host); got != want {
			t.Errorf("LooksLatin(%q) = %t", host, got)
		}
	}
}

func TestImitated(t *testing.T) {
	own := safety.NewNames("go.example.com", "пример.рф")
	for host, want := range map[string]string{
		"paypal.com": "", "www.paypal.com": "", "example.org": "", "com": "", "": "", "192.0.2.7": "", "paypal.com.example.org": "",
		"paypa1.com": "paypal.com", "login.раураl.com": "paypal.com", "pаypal.com": "paypal.com", "páypal.com": "paypal.com",
		"arnazon.com": "amazon.com", "g00gle.com": "google.com", "githúb.com": "github.com", "vvikipedia.org": "wikipedia.org",
		"ьаidu.com": "baidu.com", "l63.com": "163.com", "weixin.qq.com": "", "ԛԛ.com": "qq.com",
		"go.exarnple.com": "go.example.com", "go.example.com": "", "пpимep.рф": "пример.рф", "пример.рф": "",
	} {
		got := safety.WellKnown().Imitated(host)
		if got == "" {
			got = own.Imitated(host)
		}
		if got != want {
			t.Errorf("%s looks like %q, want %q", host, got, want)
		}
	}
	// No two names may look alike: one would be reported as imitating the other.
	for _, name := range safety.WellKnown() {
		if other := safety.WellKnown().Imitated(name); other != "" {
			t.Errorf("%s looks like %s", name, other)
		}
	}
}

func BenchmarkImitated(b *testing.B) {
	names := safety.WellKnown()
	for b.Loop() {
		names.Imitated("www.shop-12.example")
	}
}
