package e2e_test

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"suodi/control/lib/await"
	"suodi/control/lib/qr"
)

// guest is a visitor who scanned the poster, with a connection of its own. Thousands of guests do without
// a goroutine each, whose number the race detector limits.
type guest struct {
	connection net.Conn
	answers    *bufio.Reader
}

// arrive connects visitors to the edges in turn and requests a path.
func arrive(t *testing.T, visitors int, path string, edges ...string) []*guest {
	t.Helper()
	guests := make([]*guest, visitors)
	for i := range guests {
		connection, err := net.Dial("tcp", edges[i%len(edges)])
		must(t, err)
		t.Cleanup(func() { _ = connection.Close() }) // a killed edge has closed it
		guests[i] = &guest{connection, bufio.NewReaderSize(connection, 1<<10)}
		guests[i].ask(path)
	}
	return guests
}

// ask sends a request. Errors show when the answer is read.
func (g *guest) ask(path string) {
	_, _ = fmt.Fprintf(g.connection, "GET %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: %s\r\n\r\n", path, domain, browser)
}

// read returns the answer; status 0 without one.
func (g *guest) read() (status int, body []byte) {
	response, err := http.ReadResponse(g.answers, nil)
	if err != nil {
		return 0, nil
	}
	body, err = io.ReadAll(response.Body)
	if errors.Join(err, response.Body.Close()) != nil {
		return 0, nil
	}
	return response.StatusCode, body
}

// scans counts the codes that visitors were shown, by content.
type scans struct {
	t     *testing.T
	texts map[string]string // by picture
	shown map[string]int    // by text
	lost  int               // visitors without an answer
}

func (s *scans) add(g *guest) (text string) {
	s.t.Helper()
	status, picture := g.read()
	if status == 0 {
		s.lost++
		return ""
	}
	text, known := s.texts[string(picture)]
	if !known {
		found, err := qr.Decode(s.t.Context(), bytes.NewReader(picture), qr.Limits{})
		if err != nil || len(found) != 1 {
			s.t.Fatalf("a visitor is answered %d with no code: %v", status, err)
		}
		text = found[0].Text
		s.texts[string(picture)] = text
	}
	s.shown[text]++
	return text
}

// TestClusterGroupsUnderFaults has 5,000 visitors scan one poster at once, for five groups of 200, while
// an edge and the leader are killed and no places can be leased. No group may be shown more often than it
// has places, and few places may stay empty. Then a group gets another code, which every edge must show.
func TestClusterGroupsUnderFaults(t *testing.T) {
	t.Parallel()
	const (
		groups, places, visitors = 5, 200, 5000
		fallback                 = "https://www.example.org/full"
		poster, picture          = "/members", "/members?_g=code"
		path                     = "/v1/live-codes/" + domain + "/members"
	)
	n := newNodesOf(t, plainProgram) // with the race detector so many visits take a minute
	c := &cluster{t: t, dir: n.dir, api: n.list[0].api}
	upstream := strings.Join([]string{n.list[0].feed, n.list[1].feed, n.list[2].feed}, ",")
	edge := func(id string) (*process, string) {
		listen := freeAddress(t)
		return launch(t, nil, plainProgram(t, "suodi-edge"), "--data", filepath.Join(c.dir, id), "--listen", listen,
			"--admin", freeAddress(t), "--upstream", upstream, "--id", id, "--log-level", "warn"), listen
	}
	killed, first := edge("edge-1")
	_, second := edge("edge-2")
	_, third := edge("edge-3")
	c.awaitEdges(3)
	code := func(group int) string { return fmt.Sprint("https://weixin.qq.com/g/group-", group) }
	var slots []fields
	for group := 1; group <= groups; group++ {
		slots = append(slots, fields{"name": fmt.Sprint("Members ", group), "url": code(group), "size": places})
	}
	c.want(http.StatusCreated, c.call(http.MethodPost, "/v1/live-codes?wait=edges", fields{"slug": "members", "slots": slots, "fallback": fields{"url": fallback}}, nil))
	left := func() (left int) {
		var shown struct{ Slots []struct{ Left int } }
		c.want(http.StatusOK, c.call(http.MethodGet, path, nil, &shown))
		for _, s := range shown.Slots {
			left += s.Left
		}
		return left
	}

	guests := arrive(t, visitors, poster, first, second, third)
	for _, g := range guests {
		if status, page := g.read(); status != http.StatusOK || !bytes.Contains(page, []byte("?_g=code")) {
			t.Fatalf("the poster's page is answered %d: %s", status, page)
		}
	}
	leader := n.leader()
	for _, node := range n.list {
		if node != leader {
			c.api = node.api
		}
	}
	for _, g := range guests {
		g.ask(picture)
	}
	await.Until(t, "a group is filling up", func() bool { return left() < groups*places-places/2 })
	killed.kill()
	await.Until(t, "the next one is", func() bool { return left() < (groups-1)*places })
	leader.process.kill()
	leader.process = nil
	for _, node := range n.running() {
		node.process.signal(syscall.SIGSTOP)
	}
	seen := &scans{t: t, texts: map[string]string{}, shown: map[string]int{}}
	for _, g := range guests {
		seen.add(g)
	}
	t.Logf("of %d at once: %v, %d without an answer", visitors, seen.shown, seen.lost)
	for _, node := range n.running() {
		node.process.signal(syscall.SIGCONT)
	}

	// Later visitors get the places that are left, until no edge has one.
	late := func(edges ...string) (texts []string) {
		for _, g := range arrive(t, 50*len(edges), picture, edges...) {
			texts = append(texts, seen.add(g))
			_ = g.connection.Close()
		}
		return texts
	}
	isFallback := func(text string) bool { return text == fallback }
	n.leader()
	// A killed edge loses at most two blocks, each a quarter of its share.
	const block = (places/3 + 3) / 4
	await.Until(t, "all groups are full", func() bool {
		showsNone := !slices.ContainsFunc(late(second, third), func(text string) bool { return !isFallback(text) })
		for group := 1; group <= groups; group++ {
			showsNone = showsNone && seen.shown[code(group)] >= places-2*block
		}
		return showsNone
	})
	t.Logf("in all: %v", seen.shown)
	for group := 1; group <= groups; group++ {
		if shown := seen.shown[code(group)]; shown > places {
			t.Errorf("group %d has %d places and was shown to %d visitors", group, places, shown)
		}
	}

	_, first = edge("edge-1")
	c.awaitEdges(3)
	began := time.Now()
	c.want(http.StatusOK, c.call(http.MethodPut, path+"/slots/3/code?wait=edges", fields{"codes": []fields{{"url": code(6)}}, "another": true}, nil))
	t.Logf("a new code is at every edge after %s", time.Since(began))
	for _, at := range []string{first, second, third} {
		if texts := late(at); texts[0] != code(6) {
			t.Errorf("after a group got a new code an edge shows %s", texts[0])
		}
	}
}
