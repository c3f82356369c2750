package supervisor_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"suodi/control/lib/supervisor"
)

// TestClusterTell checks the notifications, and that failures to notify are logged.
func TestClusterTell(t *testing.T) {
	path := filepath.Join(t.TempDir(), "notify")
	socket, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: path, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("NOTIFY_SOCKET", path)
	var log bytes.Buffer
	logger := slog.New(slog.NewTextHandler(&log, nil))
	for want, tell := range map[string]func(*slog.Logger){
		fmt.Sprintf("READY=1\nMAINPID=%d", os.Getpid()): supervisor.Ready,
		"RELOADING=1\nMONOTONIC_USEC=":                  supervisor.Reloading,
		"STOPPING=1":                                    supervisor.Stopping,
	} {
		tell(logger)
		said := make([]byte, 200)
		n, err := socket.Read(said)
		if err != nil || !strings.HasPrefix(string(said[:n]), want) {
			t.Errorf("got %q, want %q (%v)", said[:n], want, err)
		}
	}
	if log.Len() > 0 {
		t.Errorf("logged %s", &log)
	}
	_ = socket.Close()
	supervisor.Stopping(logger)
	if !strings.Contains(log.String(), "cannot notify systemd") {
		t.Errorf("logged %q", &log)
	}
}
