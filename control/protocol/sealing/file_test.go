package sealing_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"suodi/control/protocol/sealing"
)

func TestKeyFileHasAChecksum(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "key")
	key, err := sealing.ParseKey(bytes.Repeat([]byte{0xab, 0x1f}, sealing.KeySize/2))
	if err != nil {
		t.Fatal(err)
	}
	if err := key.WriteFile(path); err != nil {
		t.Fatal(err)
	}
	written, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for text, isSound := range map[string]bool{
		string(written):                               true,
		strings.ToLower(string(written)):              true, // as older programs wrote it
		strings.Replace(string(written), "1", "3", 1): false,
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		read, err := sealing.ReadFile(path)
		if isSound && (err != nil || read.ID() != key.ID()) || !isSound && err == nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}
