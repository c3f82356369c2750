package clicks_test

import (
	"testing"

	"suodi/control/protocol/clicks"
)

func TestOwnLinks(t *testing.T) {
	t.Parallel()
	key, err := clicks.NewOwnKey(make([]byte, 32))
	other, failed := clicks.NewOwnKey([]byte("another key, which has 32 bytes!"))
	if err != nil || failed != nil {
		t.Fatal(err, failed)
	}
	for _, number := range []uint32{1, 77, 1<<32 - 1} {
		value := key.Seal(number)
		if got := key.Open([]byte(value)); got != number {
			t.Errorf("%d became %s and %d", number, value, got)
		}
		pass := []byte(key.SealPass(number, 20_000, "code"))
		if who, ends, elsewhere, none := key.Open(pass), key.PassEnds([]byte("code"), pass), key.PassEnds([]byte("other"), pass), key.PassEnds([]byte("code"), []byte(value)); who != number || ends != 20_001*86_400 || elsewhere != 0 || none != 0 {
			t.Errorf("the pass of %d is that of %d until %d, %d elsewhere, %d without one", number, who, ends, elsewhere, none)
		}
		if got := other.Open([]byte(value)); got != 0 {
			t.Errorf("another key opens it: %d", got)
		}
		for _, wrong := range []string{"", value[1:], value + "A", "A" + value[1:], value[:21] + "_"} {
			if got := key.Open([]byte(wrong)); wrong != value && got != 0 {
				t.Errorf("%q names %d", wrong, got)
			}
		}
	}
}

func BenchmarkOwnKey(b *testing.B) {
	key, _ := clicks.NewOwnKey(make([]byte, 32))
	value := []byte(key.Seal(77))
	for b.Loop() {
		key.Open(value)
	}
}
