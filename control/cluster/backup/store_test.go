package backup

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"
)

// A store that stops reading in the middle of a file does not hold a backup for ever, and one that is slow
// may take its time.
func TestStalledStore(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		conn, began := impatient{near}, time.Now()
		go func() { // reads a byte a minute, and then no more
			for range 5 {
				time.Sleep(time.Minute)
				_, _ = far.Read(make([]byte, 1))
			}
		}()
		answer := make(chan error, 1)
		go func() {
			_, err := conn.Read(make([]byte, 1))
			answer <- err
		}()
		for i := range 6 {
			if _, err := conn.Write([]byte{1}); (err != nil) != (i == 5) || err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Fatalf("byte %d: %v", i, err)
			}
		}
		if err := <-answer; !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(began) != 5*time.Minute+stall {
			t.Errorf("waiting for the answer ended after %v: %v", time.Since(began), err)
		}
	})
}

// trusting is a store that takes a bare io.ErrUnexpectedEOF for the end of a file, as clients of object stores do.
type trusting struct{ folder }

func (trusting) Put(_ context.Context, _ string, from io.Reader) error {
	if _, err := io.Copy(io.Discard, from); errors.Unwrap(err) != nil {
		return err
	}
	return nil
}

func TestBrokenOff(t *testing.T) {
	t.Parallel()
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	if err := put(t.Context(), trusting{}, key, "c1/x", func(io.Writer) error { return io.ErrUnexpectedEOF }); err == nil {
		t.Error("a backup that breaks off is stored as a whole one")
	}
}

func TestOpenStore(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"", "s3://bucket/backups", "https://s3.example.com"} {
		if _, err := OpenStore(address, func(string) string { return "x" }); err == nil {
			t.Errorf("%q is taken for a folder or a bucket", address)
		}
	}
}

// What a crash left is deleted, but neither what is being written nor other programs' files. Their folders are not
// read.
func TestSweep(t *testing.T) {
	t.Parallel()
	store, old, young := folder(t.TempDir()), file(full, day(9), 1, 0, 5).name(), file(full, day(0), 1, 0, 9).name()
	for _, name := range []string{old + partial, young + partial, old, "c1/old" + partial, "old" + partial, "lost+found/old" + partial} {
		if err := store.Put(t.Context(), name, strings.NewReader("x")); err != nil {
			t.Fatal(err)
		}
		if name != young+partial {
			if err := os.Chtimes(store.path(name), time.Time{}, time.Now().Add(-2*time.Hour)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := store.Sweep(t.Context(), time.Now().Add(-time.Hour)); err != nil {
		t.Fatal(err)
	}
	left, err := os.ReadDir(store.path("c1"))
	if err != nil || len(left) != 3 {
		t.Errorf("%v: %v are left, want all but the old part", err, left)
	}
	if _, err := os.Stat(store.path("old" + partial)); err != nil {
		t.Error(err)
	}
	if err := store.List(t.Context(), func(name string, _ int64) {
		if strings.Contains(name, "lost") {
			t.Errorf("%s is listed", name)
		}
	}); err != nil {
		t.Error(err)
	}
}
