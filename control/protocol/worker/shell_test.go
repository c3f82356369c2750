package worker_test

import (
	"errors"
	"testing"

	"suodi/control/protocol/worker"
)

const module = "\x00asm\x01\x00\x00\x00" + "\x01\x01\x00" + "\x00\x15\x11suodi.shell/a.mjs" + "abc"

func TestShell(t *testing.T) {
	t.Parallel()
	files, err := worker.Shell([]byte(module))
	if err != nil || len(files) != 1 || string(files["a.mjs"]) != "abc" {
		t.Errorf("got %q, %v", files, err)
	}
	for length := range len(module) {
		if _, err := worker.Shell([]byte(module[:length])); !errors.Is(err, worker.ErrNotModule) {
			t.Errorf("cut after %d bytes: %v", length, err)
		}
	}
}

func FuzzShell(f *testing.F) {
	f.Add([]byte(module))
	f.Fuzz(func(t *testing.T, module []byte) {
		if files, err := worker.Shell(module); (err == nil) != (len(files) > 0) {
			t.Errorf("%d files, %v", len(files), err)
		}
	})
}
