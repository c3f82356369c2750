// Package supervisor notifies the service manager about the state of a daemon: systemd,
// or whatever reads the socket in NOTIFY_SOCKET. Without that variable it does nothing.
package supervisor

import (
	"log/slog"
	"os"
	"strconv"

	"github.com/coreos/go-systemd/v22/daemon"
)

// Ready reports that this process is ready, and that it is the service's main process,
// also after it has taken over from another one.
func Ready(logger *slog.Logger) {
	tell(logger, daemon.SdNotifyReady+"\nMAINPID="+strconv.Itoa(os.Getpid()))
}

// Reloading reports that the daemon is reloading its settings, until Ready.
func Reloading(logger *slog.Logger) {
	tell(logger, daemon.SdNotifyReloading+"\n"+daemon.SdNotifyMonotonicUsec())
}

// Stopping reports that the service is stopping.
func Stopping(logger *slog.Logger) { tell(logger, daemon.SdNotifyStopping) }

func tell(logger *slog.Logger, state string) {
	if _, err := daemon.SdNotify(false, state); err != nil {
		logger.Warn("cannot notify systemd", "error", err)
	}
}
