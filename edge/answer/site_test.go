package answer_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"suodi/control/protocol/clicks"
	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/edge/answer"
	"suodi/edge/click"
	"suodi/wasm"
	"suodi/wasm/filters"
	classify "suodi/wasm/visit"
)

const (
	siteDomain  = "go.example"
	destination = "https://www.example.org/page"
	elsewhere   = "https://www.example.net/instead"

	iPhone  = "Mozilla/5.0 (iPhone; CPU iPhone OS 17_4 like Mac OS X) AppleWebKit/605.1.15 Version/17.4 Safari/604.1"
	android = "Mozilla/5.0 (Linux; Android 14; Pixel 8) AppleWebKit/537.36 Chrome/123.0.0.0 Mobile Safari/537.36"
)

var explainKey = bytes.Repeat([]byte{7}, 32)

// site is an Answerer with all that it reaches in memory.
type site struct {
	*answer.Answerer
	filters  *wasm.Host
	settings answer.Settings
	links    memoryLinks
	leases   memoryLeases
	clicks   memoryClicks
}

// newSite returns a site with one domain and the link /plain.
func newSite(t *testing.T) *site {
	t.Helper()
	host, err := wasm.NewHost(wasm.Config{})
	check(t, err)
	t.Cleanup(func() { check(t, host.Close()) })
	platform := wasm.Binding{Name: answer.PlatformFilter, Module: filters.Platform, Own: true}
	check(t, host.Install(t.Context(), wasm.Plan{Chain: []wasm.Binding{platform}}))
	classifier, err := classify.NewClassifier(classify.Config{})
	check(t, err)
	domain := &feedpb.Domain{Name: siteDomain, BaseUrl: "https://" + siteDomain, Default: true}
	routing, err := answer.NewRouting([]answer.Domain{{Name: siteDomain, Message: domain}}, classifier.Catalog())
	check(t, err)

	s := &site{filters: host, links: memoryLinks{}}
	s.settings.Routing.Store(routing)
	s.settings.Keys.Store(&answer.Keys{Explain: explainKey, Password: []byte("signs cookies")})
	s.Answerer = answer.New(answer.Config{
		Links:      s.links,
		Settings:   &s.settings,
		Clock:      machineClock{},
		Leases:     &s.leases,
		Sales:      noSales{},
		Countries:  oneCountry{'D', 'E'},
		Filters:    host,
		Classifier: classifier,
		Clicks:     &s.clicks,
	})
	s.put(t, "plain", func(*link.RecordFields) {})
	return s
}

// put adds a link to destination, with some of its fields changed.
func (s *site) put(t *testing.T, slug string, change func(*link.RecordFields)) {
	t.Helper()
	fields := link.RecordFields{
		Kind: link.KindRedirect, State: link.StateActive, Status: 302, Destination: destination,
		Revision: link.Revision{Epoch: 1, Index: 1},
	}
	change(&fields)
	encoded, err := link.EncodeRecord(fields)
	check(t, err)
	record, err := link.CheckRecord(encoded)
	check(t, err)
	s.links[string(link.Key{Domain: siteDomain, Slug: link.Slug(slug)}.Bytes())] = record
}

// newRequest returns a GET request with headers of the form "Name: value".
func newRequest(target string, headers ...string) *answer.Request {
	request := &answer.Request{
		Method: []byte("GET"), Host: []byte(siteDomain), Target: []byte(target),
		Peer: netip.MustParseAddr("192.0.2.1"), Received: time.Now(),
	}
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		request.Headers = append(request.Headers, answer.Header{Name: []byte(name), Value: []byte(value)})
	}
	return request
}

// newPost returns the request that submits a form.
func newPost(target, form string) *answer.Request {
	request := newRequest(target, "Content-Type: application/x-www-form-urlencoded")
	request.Method, request.Body = []byte("POST"), []byte(form)
	return request
}

func (s *site) send(request *answer.Request) *answer.Response {
	response := &answer.Response{}
	s.Answer(request, response)
	return response
}

func (s *site) get(target string, headers ...string) *answer.Response {
	return s.send(newRequest(target, headers...))
}

type memoryLinks map[string]link.Record

func (m memoryLinks) Lookup(key []byte) (link.Record, bool) {
	if bytes.HasSuffix(key, []byte("panics")) {
		panic("the table is broken")
	}
	record, found := m[string(key)]
	return record, found
}

func (memoryLinks) Complete() bool { return true }
func (memoryLinks) Held() (string, link.Revision) {
	return "cluster", link.Revision{Epoch: 1, Index: 1}
}
func (memoryLinks) Fault(any) bool { return false }

// memoryLeases numbers the visits of one link. Its lease arrives when the first visit waits for it.
type memoryLeases struct {
	arrived bool
	taken   uint64
}

func (m *memoryLeases) Take(demand answer.Demand, now time.Time) answer.Grant {
	switch {
	case !m.arrived:
		return answer.Grant{Result: answer.LeasePending, Queue: m}
	case m.UsedUp(demand):
		return answer.Grant{Result: answer.LeaseExhausted, Number: demand.Total + 1, Queue: m}
	}
	grant := answer.Grant{Result: answer.LeaseTaken, Number: m.Next(demand, now), Queue: m}
	if !demand.Peek {
		m.taken++
	}
	return grant
}

func (m *memoryLeases) Next(answer.Demand, time.Time) uint64 { return m.taken + 1 }
func (m *memoryLeases) UsedUp(demand answer.Demand) bool     { return m.taken >= demand.Total }
func (m *memoryLeases) Recheck(answer.Demand, time.Time)     {}
func (m *memoryLeases) Pass()                                {}

func (m *memoryLeases) Wait(time.Time) bool {
	m.arrived = true
	return true
}

// memoryClicks keeps the slug and the status of each click.
type memoryClicks struct {
	mu       sync.Mutex
	recorded []string
}

func (m *memoryClicks) Record(c *click.Click) {
	m.mu.Lock()
	defer m.mu.Unlock()
	_, slug, _ := bytes.Cut(c.Key, []byte{0})
	m.recorded = append(m.recorded, fmt.Sprintf("%s %d", slug, c.Status))
}

func (*memoryClicks) OpensMany(*click.Click) bool { return false }

type machineClock struct{}

func (machineClock) At(here time.Time) time.Time { return here }

type noSales struct{}

func (noSales) Origin(c *click.Click) *clicks.Origin { return &clicks.Origin{At: c.Time} }
func (noSales) Add(*feedpb.Sale) error               { return errors.New("this site stores no sales") }

type oneCountry [2]byte

func (c oneCountry) Place([16]byte) answer.Place { return answer.Place{Country: c} }
func (oneCountry) Unknown() []string             { return nil }

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
