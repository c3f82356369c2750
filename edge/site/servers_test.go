package site_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"suodi/control/protocol/feed/feedpb"
	"suodi/edge/answer"
	"suodi/edge/site"
	classify "suodi/wasm/visit"
)

const domain = "shop.example"

// manner is how a server treats requests.
type manner int

const (
	works      manner = iota
	refuses           // connections
	vanishes          // connecting never ends
	hangsUp           // when it has read a request
	isSilent          // when it has read a request
	isUnwell          // its health path says so
	hasBadPage        // it hangs up on /page
)

// farm is a proxy with servers in memory, named by their hosts. It is for a testing/synctest bubble.
type farm struct {
	*site.Proxy
	t    *testing.T
	site *answer.Site

	mu      sync.Mutex
	manners map[string]manner
	seen    []string // the requests for /page, as "server METHOD body"
	dials   int
}

func newFarm(t *testing.T, healthPath string, servers ...string) *farm {
	t.Helper()
	f := &farm{t: t, manners: map[string]manner{}}
	f.Proxy = site.New(site.Config{Cluster: func() string { return "cluster" }, Dial: f.dial})
	t.Cleanup(f.Close)
	f.configure(healthPath, servers...)
	return f
}

func (f *farm) configure(healthPath string, servers ...string) {
	pool := &feedpb.Pool{HealthPath: healthPath}
	for _, server := range servers {
		pool.Urls = append(pool.Urls, "http://"+server)
	}
	message := &feedpb.Domain{Default: true, Origin: &feedpb.Origin{Pools: []*feedpb.Pool{pool}, IdleSeconds: 600}}
	routing, err := answer.NewRouting([]answer.Domain{{Name: domain, Message: message}}, classify.Shipped())
	if err != nil {
		f.t.Fatal(err)
	}
	f.Update(routing)
	f.site = routing.Sites()[0]
}

func (f *farm) set(server string, m manner) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.manners[server] = m
}

func (f *farm) mannerOf(server string) manner {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.manners[server]
}

func (f *farm) dial(ctx context.Context, _, address string) (net.Conn, error) {
	server, _, _ := strings.Cut(address, ":")
	f.mu.Lock()
	f.dials++
	f.mu.Unlock()
	switch f.mannerOf(server) {
	case refuses:
		return nil, syscall.ECONNREFUSED
	case vanishes:
		<-ctx.Done()
		return nil, ctx.Err()
	default:
		edgeEnd, serverEnd := net.Pipe()
		go f.serve(server, serverEnd) // it ends with the edge's end
		return edgeEnd, nil
	}
}

func (f *farm) serve(server string, conn net.Conn) {
	defer func() { _ = conn.Close() }()
	request, err := http.ReadRequest(bufio.NewReader(conn))
	if err != nil {
		return
	}
	body, _ := io.ReadAll(request.Body)
	isPage := request.URL.Path == "/page"
	if isPage {
		f.mu.Lock()
		f.seen = append(f.seen, strings.TrimSpace(fmt.Sprintf("%s %s %.9s", server, request.Method, body)))
		f.mu.Unlock()
	}
	status := http.StatusOK
	switch m := f.mannerOf(server); {
	case m == hangsUp, m == hasBadPage && isPage:
		return
	case m == isSilent:
		_, _ = io.Copy(io.Discard, conn)
		return
	case m == isUnwell && !isPage:
		status = http.StatusServiceUnavailable
	}
	_, _ = fmt.Fprintf(conn, "HTTP/1.1 %d A\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok", status)
}

// visit implements site.Visit.
type visit struct {
	response answer.Response
	caller   site.Caller
	status   int
}

func (v *visit) Response() *answer.Response { return &v.response }
func (v *visit) Caller() *site.Caller       { return &v.caller }
func (*visit) IsLast() bool                 { return false }
func (*visit) MakeLast()                    {}
func (*visit) AnswerMissing() (int, bool)   { return 0, false }
func (v *visit) End(status int, _ bool)     { v.status = status }

// ask passes a request for /page.
func (f *farm) ask(method, body string) *visit {
	v := &visit{response: answer.Response{Passage: answer.Passage{Site: f.site, Host: domain}}}
	f.Pass(httptest.NewRecorder(), httptest.NewRequest(method, "/page", strings.NewReader(body)), v)
	return v
}

// want checks the status of a request, how long it takes at most, and which servers get it.
func (f *farm) want(method, body string, status int, within time.Duration, seen string) {
	f.t.Helper()
	began := time.Now()
	got := f.ask(method, body).status
	took := time.Since(began)
	f.mu.Lock()
	defer f.mu.Unlock()
	if gotSeen := strings.Join(f.seen, ", "); got != status || took > within || gotSeen != seen {
		f.t.Errorf("%s: %d after %s from %q, want %d within %s from %q",
			method, got, took, gotSeen, status, within, seen)
	}
	f.seen = nil
}

// wantFailing checks which servers are reported as failing after some time.
func (f *farm) wantFailing(after time.Duration, want string) {
	f.t.Helper()
	time.Sleep(after)
	synctest.Wait()
	var failing []string
	for _, server := range f.Servers() {
		if server.GetFailingSince() != 0 {
			failing = append(failing, strings.TrimPrefix(server.GetUrl(), "http://"))
		}
	}
	if got := strings.Join(failing, " "); got != want {
		f.t.Errorf("%q are failing, want %q", got, want)
	}
}

// The second server of a new pool has the first turn.
func TestFailedRequestIsRepeatedIfThatIsSafe(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 40_000)
	for name, c := range map[string]struct {
		manner        manner
		method, body  string
		status        int
		within        time.Duration
		seen, failing string
	}{
		"an unsent POST":    {refuses, "POST", long, 200, 0, "a POST xxxxxxxxx", "b"},
		"a lost server":     {vanishes, "POST", "a=1", 200, 3 * time.Second, "a POST a=1", "b"},
		"a sent POST":       {hangsUp, "POST", "a=1", 502, 0, "b POST a=1", "b"},
		"an empty POST":     {hangsUp, "POST", "", 502, 0, "b POST", "b"},
		"a PATCH":           {isSilent, "PATCH", "a=1", 504, time.Minute, "b PATCH a=1", "b"},
		"a GET":             {hangsUp, "GET", "", 200, 0, "b GET, a GET", "b"},
		"a GET in silence":  {isSilent, "GET", "", 200, time.Minute, "b GET, a GET", "b"},
		"a short PUT":       {hangsUp, "PUT", "a=1", 200, 0, "b PUT a=1, a PUT a=1", "b"},
		"a long PUT":        {hangsUp, "PUT", long, 502, 0, "b PUT xxxxxxxxx", "b"},
		"only one bad page": {hasBadPage, "GET", "", 200, 0, "b GET, a GET", ""},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFarm(t, "", "a", "b")
				f.set("b", c.manner)
				f.want(c.method, c.body, c.status, c.within, c.seen)
				f.wantFailing(6*time.Second, c.failing)
				f.set("b", works)
				f.wantFailing(8*time.Second, "")
			})
		})
	}
}

func TestRequestsGoToTheServerWithTheFewestOpen(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t, "", "a", "b")
		f.want("GET", "", 200, 0, "b GET")
		f.want("GET", "", 200, 0, "a GET")
		f.set("b", isSilent)
		var waiting sync.WaitGroup
		defer waiting.Wait()
		waiting.Go(func() { f.ask("POST", "") })
		synctest.Wait()
		f.want("GET", "", 200, 0, "b POST, a GET")
		f.want("GET", "", 200, 0, "a GET")
		urls, host := f.Choose(&answer.Passage{Site: f.site, Host: domain}, "/")
		if urls[0] != "http://a" || host != domain {
			t.Errorf("a worker is told %q and %q", urls, host)
		}
	})
}

func TestRequestsWaitForARestart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t, "", "a")
		f.set("a", refuses)
		time.AfterFunc(2*time.Second, func() { f.set("a", works) })
		f.want("POST", "a=1", 200, 2500*time.Millisecond, "a POST a=1")
		f.set("a", refuses)
		f.want("GET", "", 502, 5*time.Second, "")
		f.want("GET", "", 502, 0, "")
		f.set("a", works)
		account := f.ask("GET", "").response.Passage.Account
		if account != (answer.Account{Bytes: 2, Server: "http://a", OriginStatus: 200}) {
			t.Errorf("the account is %+v", account)
		}
		f.wantFailing(0, "")
	})
}

func TestAllOf64ServersFail(t *testing.T) {
	t.Parallel()
	var servers []string
	for i := range 64 {
		servers = append(servers, fmt.Sprint("s", i))
	}
	for m, most := range map[manner]int{refuses: 0, vanishes: 0, hangsUp: 3, hasBadPage: 3, isSilent: 2} {
		synctest.Test(t, func(t *testing.T) {
			f := newFarm(t, "", servers...)
			for _, server := range servers {
				f.set(server, m)
			}
			began := time.Now()
			status := f.ask("GET", "").status
			took := time.Since(began)
			if status < 502 || len(f.seen) != most || m != isSilent && took > 15*time.Second {
				t.Errorf("manner %d: status %d after %s from %q", m, status, took, f.seen)
			}
		})
	}
}

func TestHealthIsCheckedWithoutVisitors(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t, "/health", "a", "b")
		f.set("b", isUnwell)
		f.wantFailing(3*time.Second, "b")
		before := f.Servers()[0].String()
		f.configure("/health", "a", "b", "c")
		f.set("c", refuses)
		f.wantFailing(time.Minute, "b c")
		if after := f.Servers()[0].String(); after != before {
			t.Errorf("%s has become %s", before, after)
		}
		for range 3 {
			f.want("GET", "", 200, 0, "a GET")
		}
		f.set("a", refuses)
		f.want("GET", "", 200, 0, "b GET")
		f.wantFailing(0, "a b c")

		f.Update(nil)
		f.wantFailing(0, "")
		dials := f.dials
		f.wantFailing(time.Minute, "")
		if f.dials != dials {
			t.Error("the servers of a removed site are checked")
		}
		f.want("GET", "", 200, 5*time.Second, "b GET") // it was routed before the site was removed
	})
}

func TestFlappingServerStaysOutLonger(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newFarm(t, "/health", "a", "b")
		time.Sleep(time.Second)
		returns := 0
		for range 50 {
			f.set("b", refuses)
			time.Sleep(2 * time.Second)
			f.set("b", works)
			time.Sleep(2 * time.Second)
			if f.Servers()[0].GetFailingSince() == 0 {
				returns++
			}
		}
		if returns == 0 || returns > 10 {
			t.Errorf("it has returned %d times of 50", returns)
		}
		f.wantFailing(34*time.Second, "")
	})
}
