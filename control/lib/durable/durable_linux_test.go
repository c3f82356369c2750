package durable_test

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"suodi/control/lib/durable"
)

// A rename can be lost in a power cut unless the folder is synced as well, so the folder must
// be opened after the rename.
func TestWriteFileSyncsFolder(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	watch, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = unix.Close(watch) }()
	if _, err := unix.InotifyAddWatch(watch, dir, unix.IN_OPEN|unix.IN_MOVED_TO); err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(dir, "token")
	for _, text := range []string{"old", "new"} {
		if err := durable.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(name); err != nil || string(got) != text {
			t.Errorf("the file has %q, %v", got, err)
		}
		events := make([]byte, 4096)
		n, err := unix.Read(watch, events)
		if err != nil {
			t.Fatal(err)
		}
		renamed, synced := false, false
		for events = events[:n]; len(events) >= unix.SizeofInotifyEvent; {
			mask, length := binary.NativeEndian.Uint32(events[4:]), binary.NativeEndian.Uint32(events[12:])
			renamed = renamed || mask&unix.IN_MOVED_TO != 0
			synced = synced || renamed && mask&unix.IN_OPEN != 0 && mask&unix.IN_ISDIR != 0
			events = events[unix.SizeofInotifyEvent+length:]
		}
		if !synced {
			t.Errorf("renamed: %t; its folder was not opened afterwards", renamed)
		}
	}
}
