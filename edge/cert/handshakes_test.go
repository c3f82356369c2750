package cert_test

import (
	"crypto/tls"
	"maps"
	"testing"
	"time"

	"suodi/edge/cert"
)

func TestHandshakesAreCounted(t *testing.T) {
	pairs := []cert.Pair{issue(t, t.TempDir(), "a", ecKey(t), time.Hour, "go.example")}
	for isClassic, group := range map[bool]tls.CurveID{false: tls.X25519MLKEM768, true: tls.X25519} {
		store := open(t, cert.Config{Pairs: pairs, IsClassic: isClassic})
		browser := client("go.example")
		browser.ClientSessionCache = tls.NewLRUClientSessionCache(1)
		for range 3 {
			if _, err := shake(t, store, browser); err != nil {
				t.Fatal(err)
			}
		}
		want := map[cert.Handshake]uint64{{Group: group}: 1, {Group: group, IsResumed: true}: 2}
		if got := store.Handshakes(); !maps.Equal(got, want) {
			t.Errorf("classic %t: got %v, want %v", isClassic, got, want)
		}
	}
}
