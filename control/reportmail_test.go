package control_test

import (
	"fmt"
	"net"
	"net/textproto"
	"strings"
	"testing"
	"time"
)

// acceptMail runs a mail server on loopback that refuses addresses at gone.example. It returns its port, and the
// messages that it accepts.
func acceptMail(t *testing.T) (port int, messages <-chan string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	accepted := make(chan string, 10)
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			converse(textproto.NewConn(conn), accepted)
		}
	}()
	return listener.Addr().(*net.TCPAddr).Port, accepted
}

// converse speaks SMTP with one client. A reply that cannot be written makes the next read fail.
func converse(conn *textproto.Conn, accepted chan<- string) {
	defer func() { _ = conn.Close() }()
	_ = conn.PrintfLine("220 test")
	for line, err := conn.ReadLine(); err == nil; line, err = conn.ReadLine() {
		reply := "250 fine"
		switch {
		case strings.Contains(line, "@gone.example"):
			reply = "550 no such mailbox"
		case line == "QUIT":
			reply = "221 bye"
		case line == "DATA":
			_ = conn.PrintfLine("354 go on")
			message, _ := conn.ReadDotBytes()
			accepted <- string(message)
		}
		_ = conn.PrintfLine("%s", reply)
	}
}

// A report reaches a campaign's address although others before it fail, and the campaign says why they do.
func TestClusterReportByMail(t *testing.T) {
	t.Parallel()
	port, messages := acceptMail(t)
	c := config(t.TempDir())
	c.PrivateServices = true
	s := open(t, c)
	server := fmt.Sprintf(`{"host":"127.0.0.1","port":%d,"security":"none","from":"links@example.com"}`, port)
	ask(t, s, "PUT", "/v1/mail", server, 200)
	ask(t, s, "PUT", "/v1/campaigns/spring", `{"title":"Spring tea"}`, 200)
	const path = "/v1/campaigns/spring/recipients"
	ask(t, s, "PUT", path, `{"mail":["a@gone.example","b@gone.example","c@gone.example","boss@example.com"]}`, 200)
	ask(t, s, "POST", "/v1/campaigns/spring/report", "", 202)
	select {
	case message := <-messages:
		if !strings.Contains(message, "To: <boss@example.com>") || !strings.Contains(message, "Subject: Spring tea, ") {
			t.Errorf("the message:\n%s", message)
		}
	case <-time.After(testTimeout):
		t.Fatal("no message came")
	}
	// A mail is sent only once the attempts before it are recorded.
	if got := ask(t, s, "GET", path, "", 200); strings.Count(got, "no such mailbox") != 3 {
		t.Errorf("the recipients: %s", got)
	}
}
