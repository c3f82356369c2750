package damagetest_test

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"suodi/control/lib/damagetest"
)

// damaged returns data after a damage.
func damaged(t *testing.T, data []byte, kind damagetest.Kind, seed uint64) ([]byte, error) {
	t.Helper()
	name := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(name, data, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := damagetest.Apply(name, kind, rand.New(rand.NewPCG(seed, 0))); err != nil {
		return nil, err
	}
	return os.ReadFile(name)
}

func TestDamageHitsDataAndIsRepeatable(t *testing.T) {
	t.Parallel()
	text := []byte("the only data in a file that is allocated ahead")
	data := make([]byte, 16*damagetest.BlockSize)
	copy(data[5*damagetest.BlockSize:], text)
	for _, kind := range damagetest.Kinds() {
		for seed := range uint64(10) {
			first, err := damaged(t, data, kind, seed)
			if err != nil || bytes.Contains(first, text) {
				t.Errorf("%s, seed %d: the data is whole, or %v", kind, seed, err)
			}
			if second, _ := damaged(t, data, kind, seed); !bytes.Equal(first, second) {
				t.Errorf("%s, seed %d: the same seed does other damage", kind, seed)
			}
			if isShorter := len(first) < len(data); isShorter != (kind == damagetest.CutEnd) {
				t.Errorf("%s, seed %d: %d of %d bytes are left", kind, seed, len(first), len(data))
			}
		}
	}
}

func TestBlankFileIsReported(t *testing.T) {
	t.Parallel()
	if _, err := damaged(t, make([]byte, 100), damagetest.FlippedByte, 1); !errors.Is(err, damagetest.ErrBlank) {
		t.Errorf("got %v, want ErrBlank", err)
	}
}
