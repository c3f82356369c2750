package sealing_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"suodi/control/protocol/sealing"
)

func TestSealAndOpen(t *testing.T) {
	t.Parallel()
	key, text := sealing.NewKey(), []byte("a private key")
	sealed := key.Seal("a.example", text)
	if bytes.Contains(sealed, text) {
		t.Fatal("the sealed text contains the plaintext")
	}
	if got, err := key.Open("a.example", sealed); err != nil || !bytes.Equal(got, text) {
		t.Fatalf("opened %q, %v", got, err)
	}
	if _, err := key.Open("b.example", sealed); err == nil {
		t.Error("it can be opened for another purpose")
	}
	if _, err := sealing.NewKey().Open("a.example", sealed); !errors.Is(err, sealing.ErrOtherKey) {
		t.Errorf("with another key: %v; want ErrOtherKey", err)
	}
	for at := range sealed {
		damaged := bytes.Clone(sealed)
		damaged[at] ^= 1
		if _, err := key.Open("a.example", damaged); err == nil {
			t.Fatalf("it can be opened with byte %d changed", at)
		}
	}
	for size := range sealed {
		if _, err := key.Open("a.example", sealed[:size]); err == nil {
			t.Fatalf("it can be opened when cut to %d bytes", size)
		}
	}
}

func TestFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "key")
	if key, err := sealing.ReadFile(path); key != nil || err != nil {
		t.Fatalf("no file: %v, %v", key, err)
	}
	key := sealing.NewKey()
	if err := key.WriteFile(path); err != nil {
		t.Fatal(err)
	}
	if got, err := sealing.ReadFile(path); err != nil || got.ID() != key.ID() {
		t.Fatalf("read %v, %v", got, err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("mode %v, %v; want 0600", info.Mode(), err)
	}
	if err := os.WriteFile(path, []byte("abc"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := sealing.ReadFile(path); err == nil {
		t.Error("a truncated key is accepted")
	}
}
