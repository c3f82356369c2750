package pipe_test

import (
	"errors"
	"io"
	"syscall"
	"testing"

	"suodi/control/lib/pipe"
)

func TestNetwork(t *testing.T) {
	t.Parallel()
	var network pipe.Network
	l, err := network.Listen("")
	if err != nil {
		t.Fatal(err)
	}
	address := l.Addr().String()
	if _, err := network.Dial(t.Context(), "tcp", pipe.Nobody); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("dialling Nobody: %v", err)
	}
	if _, err := network.Listen(address); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("a second listener: %v", err)
	}
	go func() {
		conn, err := l.Accept()
		if err != nil {
			t.Error(err)
			return
		}
		_, _ = io.WriteString(conn, "hello") // the other end checks it
		_ = conn.Close()
	}()
	conn, err := network.Dial(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	if said, err := io.ReadAll(conn); string(said) != "hello" || err != nil {
		t.Errorf("read %q, %v", said, err)
	}

	if err := l.Close(); err != nil {
		t.Error(err)
	}
	if _, err := network.Dial(t.Context(), "tcp", address); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("dialling a closed listener: %v", err)
	}
	if _, err := network.Listen(address); err != nil {
		t.Errorf("at the address of a closed one: %v", err)
	}
}
