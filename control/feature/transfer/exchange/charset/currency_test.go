package charset_test

import (
	"testing"

	"suodi/control/feature/transfer/exchange/charset"
)

func TestYenSignIsUTF8(t *testing.T) {
	got, err := charset.Detect([]byte("slug,url,title\ntea,https://example.org/tea,Tea ¥30\n"))
	if err != nil || got.String() != charset.UTF8.String() {
		t.Errorf("got %v (%v)", got, err)
	}
}
