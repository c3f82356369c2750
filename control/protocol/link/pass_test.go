package link_test

import (
	"testing"
	"time"

	"suodi/control/protocol/link"
)

func TestPass(t *testing.T) {
	t.Parallel()
	ends := time.Unix(1_800_000_000, 0)
	// printf '%s' 1800000000.order-17 | openssl dgst -sha256 -hmac key
	const signed = "1800000000.order-17.68b291b0bbb19da0c22fd790b5d1ed1b0f6157da3d139c39eeee1db9e9511f43"
	pass := link.SignPass("key", "order-17", ends)
	if pass != signed {
		t.Errorf("%s, want %s", pass, signed)
	}
	if got := link.PassEnds([]byte("key"), []byte(pass)); got != ends.Unix() {
		t.Errorf("it ends at %d", got)
	}
	for name, bad := range map[string]string{
		"nothing": "", "another end": "2" + pass[1:], "cut off": pass[:len(pass)-1], "no name": link.SignPass("key", "", ends)[:11], "another key": link.SignPass("other", "order-17", ends),
		"only dots": "..", "no number": link.SignPass("key", "a", ends)[1:],
	} {
		if got := link.PassEnds([]byte("key"), []byte(bad)); got != 0 {
			t.Errorf("%s: ends at %d", name, got)
		}
	}
	if link.PassEnds(nil, []byte(link.SignPass("", "a", ends))) != 0 {
		t.Error("a pass without a key is accepted")
	}
	if key := link.NewPassKey(); key == link.NewPassKey() {
		t.Error("two keys are the same")
	}
}
