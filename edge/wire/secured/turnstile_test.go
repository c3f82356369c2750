package secured

import (
	"errors"
	"io"
	"net"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"
)

// A handshake waits for its turn when its first record is whole, once, and no longer than the patience.
func TestTurnstile(t *testing.T) {
	t.Parallel()
	const record = "\x16\x03\x01\x00\x05hello"
	for _, test := range []struct {
		name     string
		takenFor time.Duration
		want     string
		err      error
	}{
		{"in time", time.Second, record + "more", nil},
		{"too late", time.Minute, record[:len(record)-1], errTooLate},
	} {
		synctest.Test(t, func(t *testing.T) {
			entrance := InTurns(nil, 5*time.Second).(*turnstile)
			entrance.taken <- struct{}{}
			release := time.AfterFunc(test.takenFor, func() { <-entrance.taken })
			defer release.Stop()
			client, server := net.Pipe()
			go func() {
				_, _ = io.WriteString(client, record+"more") // The server may end first.
				_ = client.Close()
			}()
			begun := time.Now()
			got, err := io.ReadAll(iotest.OneByteReader(&queuedConn{Conn: server, turnstile: entrance}))
			_ = server.Close()
			waited := time.Since(begun)
			if string(got) != test.want || !errors.Is(err, test.err) || waited != min(test.takenFor, 5*time.Second) {
				t.Errorf("%s: read %q after %v: %v", test.name, got, waited, err)
			}
		})
	}
}
