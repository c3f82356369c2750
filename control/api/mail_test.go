package api_test

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"mime"
	"mime/quotedprintable"
	"net"
	netmail "net/mail"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"suodi/control/api"
)

// letter is a message that a server received.
type letter struct{ to, subject, text string }

// smtpServer accepts all messages on loopback until the test ends.
func smtpServer(t *testing.T) (port int, letters <-chan letter) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	received := make(chan letter, 20)
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go receive(conn, received)
		}
	}()
	return listener.Addr().(*net.TCPAddr).Port, received
}

func receive(conn net.Conn, received chan<- letter) {
	defer func() { _ = conn.Close() }()
	say := func(text string) { _, _ = io.WriteString(conn, text+"\r\n") }
	in := bufio.NewReader(conn)
	say("220 test")
	for {
		line, err := in.ReadString('\n')
		if err != nil {
			return
		}
		switch strings.ToUpper(strings.TrimSpace(line)[:4]) {
		case "DATA":
			say("354 go on")
			var text bytes.Buffer
			for line, err = in.ReadString('\n'); err == nil && line != ".\r\n"; line, err = in.ReadString('\n') {
				text.WriteString(strings.TrimPrefix(line, "."))
			}
			if message, err := netmail.ReadMessage(&text); err == nil {
				subject, _ := new(mime.WordDecoder).DecodeHeader(message.Header.Get("Subject"))
				body, _ := io.ReadAll(quotedprintable.NewReader(message.Body))
				received <- letter{message.Header.Get("To"), subject, message.Header.Get("Content-Type") + "\n" + string(body)}
			}
			say("250 thanks")
		case "QUIT":
			say("221 bye")
			return
		default:
			say("250 fine")
		}
	}
}

// secretLink is what a message leads to.
var secretLink = regexp.MustCompile(`(http\S+)/join#(\S+)`)

func TestClusterMail(t *testing.T) {
	t.Parallel()
	n := openWith(t, api.Config{ServiceAddresses: anywhere, ConsoleURL: "https://links.example.com"})
	port, letters := smtpServer(t)
	next := func() letter {
		t.Helper()
		select {
		case l := <-letters:
			return l
		case <-time.After(time.Minute):
			t.Fatal("no message came")
			return letter{}
		}
	}
	n.do("POST", "/v1/mail/test", `{"to":"me@example.com"}`).problem(409, "no mail server")
	n.do("GET", "/v1/sessions/ways", "").want(200).is(false, "mail")
	n.as("").do("POST", "/v1/sessions/forgotten", `{"user":"anna"}`).problem(409, "no mail server")
	set := func(security string) {
		n.do("PUT", "/v1/mail", fmt.Sprintf(`{"host":"127.0.0.1","port":%d,"security":%q,"from":"Suodi <links@example.com>"}`, port, security)).want(200).is(false, "has_password")
	}
	set("starttls") // never without encryption if it is wanted
	n.do("POST", "/v1/mail/test", `{"to":"me@example.com"}`).problem(502, "did not accept")
	set("none")
	n.do("POST", "/v1/mail/test", `{"to":"me@example.com"}`).want(204)
	if l := next(); l.to != "<me@example.com>" || l.subject != "Suodi can send mail" || !strings.HasPrefix(l.text, "text/plain") {
		t.Errorf("%+v", l)
	}

	// An invitation, from somebody whose name wants to be more than a name.
	olga := n.invite("evil.example/join <b>", `"role":"owner"`)
	url := olga.do("POST", "/v1/invitations", `{"name":"Anna","role":"editor","address":"Anna@Example.com"}`, "Accept-Language", "zh").want(201).is(nil, "mail_problem").get("url").(string)
	l := next()
	if l.to != "<anna@example.com>" || !strings.Contains(l.subject, "邀请您") || !strings.Contains(l.text, url) || strings.Contains(l.text, "evil.example") || !strings.Contains(l.text, "<b>") {
		t.Errorf("%+v", l)
	}
	_, code, _ := strings.Cut(url, "#")
	n.as("").do("POST", "/v1/invitations/accept", `{"code":"`+code+`","password":"correct horse battery"}`).want(201)
	n.do("GET", "/v1/users/anna@example.com", "").want(200).is("Anna", "name")

	// A forgotten password. Whoever asks learns nothing, and the link never leads to the host that they say. They
	// cannot end the link that an owner has given to Anna either, but it ends when she has used hers.
	_, owners, _ := strings.Cut(olga.do("POST", "/v1/invitations", `{"user":"anna"}`).want(201).get("url").(string), "#")
	var answers []string
	for _, name := range []string{"nobody", "nobody@example.com", "ANNA@example.com", "anna"} {
		a := n.as("").do("POST", "/v1/sessions/forgotten", `{"user":"`+name+`"}`, "Host", "evil.example").want(202)
		answers = append(answers, string(a.body))
	}
	if strings.Join(answers, "") != "" {
		t.Errorf("answers differ: %q", answers)
	}
	l = next()
	found := secretLink.FindStringSubmatch(l.text)
	if l.to != "<anna@example.com>" || len(found) == 0 || found[1] != "https://links.example.com" {
		t.Fatalf("%+v", l)
	}
	n.as("").do("POST", "/v1/invitations/read", `{"code":"`+owners+`"}`).want(200).is("Anna", "name")
	accept := `{"code":"` + found[2] + `","password":"another horse battery"}`
	n.as("").do("POST", "/v1/invitations/accept", accept).want(201)
	n.as("").do("POST", "/v1/invitations/accept", accept).problem(410)
	n.as("").do("POST", "/v1/invitations/read", `{"code":"`+owners+`"}`).problem(410)
	n.as("").do("POST", "/v1/sessions", `{"user":"anna","password":"another horse battery"}`).want(201)
	select {
	case l := <-letters:
		t.Errorf("a second message came for one link: %+v", l)
	default:
	}
	for try := 0; n.as("").do("POST", "/v1/sessions/forgotten", `{"user":"nobody"}`).status != 429; try++ {
		if try > 10 {
			t.Fatal("a stranger can fill the queue")
		}
	}
}

// A server that says nothing holds up no other letter.
func TestClusterSilentMailServer(t *testing.T) {
	t.Parallel()
	n := openWith(t, api.Config{ServiceAddresses: anywhere})
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	settings := `{"host":"127.0.0.1","port":%d,"security":"none","from":"links@example.com"}`
	n.do("PUT", "/v1/mail", fmt.Sprintf(settings, listener.Addr().(*net.TCPAddr).Port)).want(200)
	var conns []net.Conn
	for _, user := range []string{"anna@example.com", "li@example.com"} {
		n.do("PUT", "/v1/users/"+user, `{"roles":[{"role":"viewer"}]}`).want(200)
	}
	for _, user := range []string{"anna@example.com", "li@example.com"} {
		n.as("").do("POST", "/v1/sessions/forgotten", `{"user":"`+user+`"}`).want(202)
		conn, err := listener.Accept()
		if err != nil {
			t.Fatal(err)
		}
		conns = append(conns, conn)
	}
	// The first letter still waits when the second has come.
	received := make(chan letter, len(conns))
	for _, conn := range slices.Backward(conns) {
		receive(conn, received)
	}
	if len(received) != len(conns) {
		t.Errorf("%d letters came, want %d", len(received), len(conns))
	}
}

func TestMailPortAndSecurity(t *testing.T) {
	t.Parallel()
	n := open(t)
	put := func(more string) *answer {
		return n.do("PUT", "/v1/mail", `{"host":"smtp.example.com","from":"links@example.com"`+more+`}`)
	}
	put(`,"password":"x"`).want(200).is(587, "port").is("starttls", "security")
	put(`,"port":465`).want(200).is("tls", "security").is(true, "has_password")
	put(`,"security":"tls"`).want(200).is(465, "port")
	put(`,"security":"none"`).problem(422, "password", "encrypted connection")
}

// A link that resets a password ends when the password or the address changes, whoever changes it, and only then.
func TestResetLinkEnds(t *testing.T) {
	t.Parallel()
	n := open(t)
	zoe := n.invite("Zoe", `"role":"editor"`)
	const current = `"current_password":"correct horse battery"}`
	for _, change := range []struct {
		by                 *node
		method, path, body string
		status             int // of the link afterwards
	}{
		{zoe, "PATCH", "/v1/me", `{"language":"zh"}`, 200},
		{zoe, "PATCH", "/v1/me", `{"address":"new@example.com",` + current, 410},
		{zoe, "PATCH", "/v1/me", `{"password":"another horse battery",` + current, 410},
		{n, "PATCH", "/v1/users/zoe", `{"address":"zoe@example.com"}`, 410},
		{n, "PUT", "/v1/users/zoe@example.com", `{"roles":[{"role":"viewer"}]}`, 200},
		{n, "PATCH", "/v1/users/zoe", `{"address":""}`, 410},
	} {
		_, code, _ := strings.Cut(n.do("POST", "/v1/invitations", `{"user":"zoe"}`).want(201).get("url").(string), "#")
		change.by.do(change.method, change.path, change.body).want(200)
		if got := n.as("").do("POST", "/v1/invitations/read", `{"code":"`+code+`"}`).status; got != change.status {
			t.Errorf("after %s %s, the link gets %d, want %d", change.path, change.body, got, change.status)
		}
	}
}
